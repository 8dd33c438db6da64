package holdfast.checks.sshd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConfigLinesTest {

    @Test
    void oversizedMatchBlocksAreRejected() {
        String name = "a".repeat(2000);
        ConfigLines written =
                ConfigLines.parse("f\t1\tMatch User *" + name + "b\n" + "f\t2\tPermitRootLogin yes\n".repeat(100));
        Sshd.Caller caller = new Sshd.Caller(name, "192.0.2.1", "", Sshd.Kind.MATCH, Map.of(), List.of());
        assertThatThrownBy(() -> written.winner("permitrootlogin", "yes", caller))
                .hasMessageContaining("too long to evaluate");
    }
}
