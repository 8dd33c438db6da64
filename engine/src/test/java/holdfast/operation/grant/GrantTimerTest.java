package holdfast.operation.grant;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ScriptFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the timer's script in a directory, with a clock that only {@code sleep} advances. */
class GrantTimerTest {

    private static final String STAND_INS = """
            now=1000
            step=0
            date() { echo $((now + step)); }
            cut() { echo $((now - 900)); }
            sleep() { now=$((now + $1)); [ $now -lt 5000 ] || exit 9; [ $now -lt "$back" ] || recover; }
            logger() { :; }
            flush_files() { :; }
            with_pve() { shift; "$@"; }
            systemctl() { :; }
            pveum() {
                echo "$now $1 $2"
                if [ $1 = role ]; then sed -i "/^role:$3:/d" etc/pve/user.cfg; else sed -i /:temporary:/d etc/pve/user.cfg; fi
            }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void install() throws IOException {
        Path pve = Files.createDirectories(root.resolve("etc/pve"));
        Files.createSymbolicLink(pve.resolve("local"), pve);
        Files.writeString(pve.resolve(".members"), "{\"cluster\": {\"quorate\": 1}}");
        Files.writeString(
                pve.resolve("user.cfg"), "role:temporary:VM.Audit:\nacl:1:/:a@pve:temporary:\nacl:1:/:a@pve:Own:\n");
        Files.createFile(
                Files.createDirectories(root.resolve("etc/systemd/system")).resolve("unit"));
    }

    /** Returns the calls of pveum with their times. */
    private String run(int end, String setup) throws IOException, InterruptedException {
        Path script = Files.writeString(
                Files.createDirectory(root.resolve("grants")).resolve("1.sh"),
                STAND_INS + "back=9999\n" + setup + "\n"
                        + ScriptFile.beside(GrantTimer.class, "grant-timer.sh")
                                .replace("/etc/", "etc/")
                                .replace("/run/", ""));
        Process process = new ProcessBuilder("sh", script.toString(), "temporary", Integer.toString(end), "unit")
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(root.resolve("etc/pve/user.cfg")).hasContent("acl:1:/:a@pve:Own:");
        assertThat(root.resolve("etc/systemd/system/unit")).doesNotExist();
        assertThat(root.resolve("grants")).doesNotExist();
        assertThat(root.resolve("unit.deadline")).doesNotExist();
        return output;
    }

    @Test
    void deletesTheRoleAtTheEndAndRemovesItself() throws Exception {
        assertThat(run(1025, "")).isEqualTo("1025 role delete\n1025 user modify\n");
    }

    @Test
    void endsTheGrantImmediatelyAfterALateBoot() throws Exception {
        assertThat(run(500, "")).startsWith("1000 role delete");
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 3600})
    void clockStepDoesNotMoveTheEnd(int step) throws Exception {
        assertThat(run(1100, ": >unit.deadline; back=1010; recover() { step=%d; }".formatted(step)))
                .startsWith("1100 role delete");
    }

    @Test
    void restartedServiceKeepsItsDeadlineAfterAClockStep() throws Exception {
        assertThat(run(1100, "echo 200 >unit.deadline; step=-3600")).startsWith("1100 role delete");
    }

    @Test
    void clockThatWasBehindAtTheBootCountsOnceItIsCorrected() throws Exception {
        assertThat(run(1100, "step=-3600; back=1010; recover() { step=0; }")).startsWith("1100 role delete");
    }

    @Test
    void clockThatIsSetBackAfterARebootDoesNotExtendTheGrant() throws Exception {
        assertThat(run(1100, "back=1010; recover() { step=-3600; }")).startsWith("1100 role delete");
    }

    @Test
    void roleNameInACommentIsNoEntry() throws Exception {
        String comment =
                "echo 'group:g::see temporary:' >>etc/pve/user.cfg; systemctl() { sed -i /^group:/d etc/pve/user.cfg; }";
        assertThat(run(1000, comment)).isEqualTo("1000 role delete\n1000 user modify\n");
    }

    @Test
    void waitsForQuorum() throws Exception {
        assertThat(run(1000, "echo '\"quorate\": 0' >etc/pve/.members; back=1010; recover() { : >etc/pve/.members; }"))
                .startsWith("1010 role delete");
    }

    @Test
    void waitsUntilTheClusterFileSystemIsMounted() throws Exception {
        assertThat(run(1000, "mv etc/pve etc/away; back=1006; recover() { [ -e etc/pve ] || mv etc/away etc/pve; }"))
                .startsWith("1006 role delete");
    }

    @Test
    void staysUntilTheEndOfTheGrantIsOnDisk() throws Exception {
        assertThat(run(1000, "flush_files() { [ $now -ge 1010 ]; }; systemctl() { echo $now removed; }"))
                .endsWith("1010 removed\n");
    }

    @Test
    void writesNothingIfAnotherMemberEndedTheGrant() throws Exception {
        assertThat(run(1000, "sed -i /:temporary:/d etc/pve/user.cfg")).isEmpty();
    }
}
