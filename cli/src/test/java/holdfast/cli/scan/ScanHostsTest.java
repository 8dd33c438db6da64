package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code scan HOST}, on recorded nodes. */
final class ScanHostsTest {

    @Test
    void nameInInventoryLimitsScanAndOmittedMembersAreNamed(@TempDir Path directory) {
        Replay replay = Replay.of(Replay.PVE8_FAULTY, directory);
        Invocation scan = replay.run("scan", "pve1", "-t", "time");
        assertThat(scan.out())
                .contains("1 node:", "members of cluster recorded that were not scanned: pve2, pve3")
                .contains("next: holdfast fix -t time -i %s -l pve1\n".formatted(replay.inventory()));
        assertThat(replay.run("scan", "-t", "time", "pve1", "pve3").out()).contains("2 nodes:", "not scanned: pve2\n");
        assertThat(replay.run("scan", "-t", "time", "pve").out())
                .contains("3 nodes:")
                .doesNotContain("not scanned");
    }

    @Test
    void unreachableMemberIsNotReportedAsOmitted(@TempDir Path directory) {
        assertThat(Replay.of(Replay.PVE8, directory)
                        .down("pve2")
                        .run("scan", "-t", "time")
                        .out())
                .contains("pve2 could not be read")
                .doesNotContain("not scanned");
    }

    @Test
    void hostsNeedNoInventory(@TempDir Path directory) {
        Invocation scan =
                Replay.of(Replay.PVE8_FAULTY, directory).program().run("scan", "ops@pve1", "pve2", "-b", "-t", "time");
        assertThat(scan.out()).as(scan.err()).contains("2 nodes:", "holdfast fix -b -t time -i ops@pve1,pve2,\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pve11 | did you mean pve1?",
                "elsewhere | holdfast scan -i elsewhere,",
                "fleet.yml | holdfast scan -i fleet.yml",
                "sshd.root-login | holdfast scan --checks sshd.root-login",
                ", | HOST is empty",
                "pve1 -l pve2 | use only one of them"
            })
    void wrongArgumentIsExplainedBeforeAnyLogin(String words, String advice, @TempDir Path directory) {
        Replay replay = Replay.of(Replay.PVE8, directory);
        Invocation scan = replay.run(("scan " + words).split(" "));
        assertThat(scan.code()).isEqualTo(2);
        assertThat(scan.err().replaceAll("\\s+", " ")).contains(advice);
        assertThat(replay.logins()).isZero();
    }

    @Test
    void fixAndQuorumTakeHostsToo(@TempDir Path directory) {
        Replay replay = Replay.of(Replay.PVE8, directory);
        Invocation fix = replay.program().run("fix", "root@pve1", "--check", "--checks", "time.skew");
        assertThat(fix.code()).as(fix.err()).isZero();
        Invocation quorum = replay.program().run("quorum", "root@pve1", "root@pve2", "root@pve3");
        assertThat(quorum.out()).as(quorum.err()).contains("pve3");
        assertThat(replay.run("fix", "--check", "elsewhere").err()).contains("fix -i elsewhere,");
    }

    @Test
    void secondNodeAfterWithoutIsNotTakenForAHost(@TempDir Path directory) {
        Replay replay = Replay.of(Replay.PVE8, directory);
        assertThat(replay.run("quorum", "--without", "pve2", "pve3").code()).isEqualTo(2);
        assertThat(replay.run("quorum", "--without=pve2", "pve3").code()).isEqualTo(2);
        assertThat(replay.logins()).isZero();
    }

    @Test
    void jsonListTakesALimit(@TempDir Path directory) {
        Replay replay = Replay.of(Replay.PVE8, directory);
        Invocation list = replay.program()
                .run(
                        "inventory",
                        "list",
                        "--list",
                        "-l",
                        "pve1",
                        "-i",
                        replay.inventory().toString());
        assertThat(list.out()).contains("pve1").doesNotContain("pve2");
    }
}
