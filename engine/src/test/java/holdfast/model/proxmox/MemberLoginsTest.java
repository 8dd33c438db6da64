package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Sections;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberLoginsTest {

    @ParameterizedTest
    @CsvSource({"1, 15, 6", "10, 150, 60"})
    void timeFactorScalesTheLoginToAnotherMember(String factor, int limit, int connect, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .variable("HOLDFAST_TIME_FACTOR", factor)
                .file("/etc/pve/local", "")
                .file("/etc/pve/.members", """
                        {"nodename": "pve1", "nodelist": {"pve2": { "id": 2, "online": 1, "ip": "192.0.2.12"}}}
                        """)
                .program("timeout", "echo \"timeout $*\"; exit 124");

        assertThat(node.run(MemberLogins.PROBE.commands().findFirst().orElseThrow())
                        .stdout())
                .contains("timeout " + limit + " ssh", "ConnectTimeout=" + connect + " ");
    }

    @ParameterizedTest
    @CsvSource({"pve1, true", "'192.0.2.11,PVE1', true", "pve10, false", "former, false"})
    void hostKeyCountsOnlyUnderThePresentName(String names, boolean isPublished, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .file("/etc/pve/local", "")
                .file("/etc/pve/.members", """
                        {"nodename": "pve1", "nodelist": {"pve2": { "id": 2, "online": 1, "ip": "192.0.2.12"}}}
                        """)
                .file("/etc/ssh/ssh_host_rsa_key.pub", "ssh-rsa AAAAkey root@pve1\n")
                .file("/etc/pve/nodes/pve1/ssh_known_hosts", names + " ssh-rsa AAAAkey\n")
                .program("timeout", "exit 124");

        Sections sections = Sections.parse(
                node.run(MemberLogins.PROBE.commands().findFirst().orElseThrow())
                        .stdout());

        assertThat(sections.text("host-key").isKnown()).isEqualTo(isPublished);
    }
}
