package holdfast.operation.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OlderMemberProbeTest {

    @Test
    void refusalComesFromTheModuleThatTheReleaseShouldHave(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root).moving("usr").variable("PERL5LIB", root + "/usr/share/perl5");
        assertThat(OlderMember.PROBE.read(node.read(OlderMember.PROBE)).orThrow())
                .isEmpty();

        node.file("/usr/share/perl5/PVE/AbstractConfig.pm", "use PVE::GuestIdentity;\n");
        assertThat(OlderMember.PROBE.read(node.read(OlderMember.PROBE)).isKnown())
                .isFalse();

        node.file("/usr/share/perl5/PVE/INotify.pm", "sub PVE::INotify::nodename { 'pve1' } 1;")
                .file("/usr/share/perl5/PVE/GuestIdentity.pm", """
                        sub PVE::Cluster::cfs_update {}
                        sub PVE::Cluster::get_nodelist { [qw(pve1 pve2 pve3)] }
                        sub PVE::GuestIdentity::node_identity_unsupported {
                            $_[0] eq "pve2" && { version => "9.2.20", "required-version" => "9.2.33" };
                        }
                        1;
                        """);
        assertThat(OlderMember.PROBE.read(node.read(OlderMember.PROBE)).orThrow())
                .containsExactly(new OlderMember("pve1", "pve2", "9.2.20", "9.2.33"));
    }
}
