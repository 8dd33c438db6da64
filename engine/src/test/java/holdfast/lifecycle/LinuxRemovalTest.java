package holdfast.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LinuxRemovalTest {

    @Test
    void keysAreRemovedFromEveryAccountThatIsNotExpired() {
        Traces traces = new Traces(
                List.of(new Traces.Account("local", 1001, "-1"), new Traces.Account("ldap", 20001, "directory")),
                List.of(),
                List.of(
                        new Traces.KeyFile("local", 0, "/home/local/keys"),
                        new Traces.KeyFile("ldap", 0, "/home/ldap/keys"),
                        new Traces.KeyFile("root", 1, "/root/keys")),
                List.of());
        assertThat(LinuxRemoval.keyFiles(traces)).containsExactly("/home/ldap/keys", "/root/keys");
    }
}
