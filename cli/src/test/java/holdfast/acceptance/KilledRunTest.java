package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.lab.container.RealCluster;
import holdfast.testkit.Await;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The suite's own safety, on container nodes. A run that closes its sessions without a clean-up is as good as killed. */
@Tag("containers")
@Tag("exhaustive")
final class KilledRunTest {

    private static Supplier<TestCluster> runs(Path directory) {
        Workspace workspace = new Workspace(directory);
        RealCluster lab = LabCluster.prepare();
        String inventory = LabCluster.inventory(lab, workspace);
        return () -> ClusterOpener.open(inventory, workspace, LabCluster.restartCommand(lab, workspace));
    }

    @Test
    void nextRunReopensRootsLoginAndCleansUp(@TempDir Path directory) {
        Supplier<TestCluster> runs = runs(directory);
        try (TestCluster killed = runs.get()) {
            CleanUp cleanUp = new CleanUp(killed);
            Client client = new Client(killed);
            cleanUp.begin();
            cleanUp.removeAdministrator(killed.nodes());
            try (Holdfast holdfast = new Holdfast(killed, client, directory.resolve("scenario"))) {
                holdfast.init("--approve-access", "--admin-user", CleanUp.ADMINISTRATOR);
                holdfast.expect(0, "fix", "--yes", "--checks=host.admin-account,sshd.root-login");
            }
            Await.within(Node.PATIENCE, "root's login is closed", () -> !client.logsIn(killed.last(), "root"));
            assertThatThrownBy(runs::get).isInstanceOf(RefusedException.class);
        }

        try (TestCluster next = runs.get()) {
            CleanUp cleanUp = new CleanUp(next);
            assertThat(cleanUp.isPending()).isTrue();
            assertThat(cleanUp.finish()).isEmpty();
            assertThat(cleanUp.isPending()).isFalse();
        }
    }

    @Test
    void unrecordedChangeIsReportedAndKept(@TempDir Path directory) {
        try (TestCluster cluster = runs(directory).get()) {
            CleanUp cleanUp = new CleanUp(cluster);
            cleanUp.begin();
            cluster.last().write("/etc/unrecorded", "text");

            assertThat(cleanUp.finish()).isNotEmpty().allMatch(line -> line.matches("now: pve3 .* /etc/unrecorded .*"));
            assertThat(cluster.last().has("/etc/unrecorded")).isTrue();
        }
    }
}
