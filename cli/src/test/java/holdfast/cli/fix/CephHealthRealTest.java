package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Program;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ceph.health} with Debian 12's Ceph monitor. */
@Tag("containers")
@Tag("exhaustive")
final class CephHealthRealTest {

    @Test
    void reportsCephsOwnCodesAndAHungMonitorIsUnknown(@TempDir Path directory) {
        try (RealCluster cluster = RealCluster.standalone(1, Release.BOOKWORM)) {
            RealNode node = cluster.node("pve1");
            node.startCephMonitor();
            node.sh("ceph osd set noout 2>&1");
            node.await("the warning", "ceph health | grep -q noout");
            List<String> scan = new ArrayList<>(new RealFix(cluster, directory)
                    .arguments("ops", "{}", "--checks", "ceph.health", "--format", "json"));
            scan.set(0, "scan");
            Program program = Program.in(directory.resolve("state"));

            assertThat(program.run(scan).out()).contains("OSDMAP_FLAGS");
            node.sh("kill -STOP $(pidof ceph-mon)");
            assertThat(program.run(scan).with("unknown")).containsExactly("pve1 ceph.health");
        }
    }
}
