package holdfast.operation.grant;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.accounts.NodeKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinuxRemovalTest {

    private static NodeKeys.KeyLine key(String path, String... accounts) {
        return new NodeKeys.KeyLine("SHA256:a", path, List.of(accounts), NodeKeys.Kind.PLAIN, "");
    }

    @Test
    void keysAreRemovedFromEveryAccountThatIsNotExpired() {
        Traces traces = new Traces(
                List.of(new Traces.Account("local", 1001, "-1"), new Traces.Account("ldap", 20001, "directory")),
                List.of(),
                List.of(),
                List.of());
        NodeKeys found = new NodeKeys(
                List.of(
                        key("/home/local/keys", "local"),
                        key("/home/ldap/keys", "ldap"),
                        key("/etc/ssh/keys", "local", "root")),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
        assertThat(new LinuxRemoval(List.of("local", "ldap"), List.of("SHA256:a")).keyFiles(traces, found))
                .containsExactly("/etc/ssh/keys", "/home/ldap/keys");
    }
}
