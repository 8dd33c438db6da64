package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Each printed format scans a node, and fails visibly if Java cannot start. */
@Tag("containers")
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ScheduleFormatsRealTest {

    private static final String SAM = "cd /home/sam && runuser -u sam -- env XDG_RUNTIME_DIR=/run/user/4000 ";
    private static final String SCAN = " -- -i fleet.yml -t sshd --time-factor 5 --report json=/home/sam/report.json";
    private static final String PRINT = Controller.PROGRAM + " schedule print --randomized-delay 0 ";

    /** Java exits with 1 if it gets this. */
    private static final String BROKEN_JAVA = "JAVA_TOOL_OPTIONS=-XX:+UseG1GC";

    private RealCluster lab;
    private RealNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        lab = Controller.start(1, Release.BOOKWORM, directory);
        node = lab.nodes().getFirst();
        node.sh("useradd -m -u 4000 sam && install -d -m 700 /home/sam/.ssh");
        node.writeFile("/home/sam/.ssh/lab", Files.readString(lab.keys().privateKey()));
        node.writeFile("/home/sam/.ssh/known_hosts", Files.readString(lab.knownHosts()));
        node.writeFile(
                "/home/sam/fleet.yml",
                "all: { hosts: { pve1: { ansible_host: %s, ansible_user: ops, ansible_become: true, ansible_ssh_private_key_file: ~/.ssh/lab } } }\n"
                        .formatted(node.address()));
        node.sh(
                "cd /home/sam && chmod 600 .ssh/lab && cp -p .ssh/lab .ssh/locked && ssh-keygen -qp -N secret -f .ssh/locked && echo secret >passphrase"
                        + " && sed s/lab/locked/ fleet.yml >locked.yml && chown -R sam: .");
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private void assertHasScanned() {
        assertThat(node.readFile("/home/sam/report.json")).contains("sshd.root-login", "\"fail\"");
        node.sh("rm /home/sam/report.json");
    }

    /** Saves each printed unit under the path in the comment above it. */
    private void save(String as, String options) {
        node.sh(as
                + "sh -ec '%s%s >/tmp/units.$$; awk \"/^# \\//{file=\\$2; system(\\\"mkdir -p \\$(dirname \\\" file \\\")\\\"); next} {print >file}\" /tmp/units.$$'"
                        .formatted(PRINT, options));
    }

    @Test
    void systemUnitFailsIfJavaCannotStart() {
        save("cd /home/sam && ", "--name system --user sam" + SCAN);
        node.sh("systemctl daemon-reload; systemctl start holdfast-system");
        assertHasScanned();

        node.writeFile(
                "/etc/systemd/system/holdfast-system.service.d/java.conf",
                "[Service]\nEnvironment=" + BROKEN_JAVA + "\n");
        assertThat(node.exec("systemctl daemon-reload; systemctl start holdfast-system")
                        .exit())
                .isNotZero();
        assertThat(node.exec(Controller.PROGRAM + " schedule status system").out())
                .contains("Java did not start");
    }

    @Test
    void userUnitScansWithAPassphraseAndNamesItIfItIsMissing() {
        // The image has no pam_systemd, which sets this variable.
        node.writeFile(
                "/etc/systemd/system/user@.service.d/runtime.conf",
                "[Service]\nEnvironment=XDG_RUNTIME_DIR=/run/user/%i\n");
        node.sh("systemctl daemon-reload; systemctl start user@4000");
        String scan = SCAN.replace("fleet.yml", "locked.yml");
        String start = SAM + "sh -c 'systemctl --user daemon-reload; systemctl --user start holdfast-user'";

        save(SAM, "--name user --user-unit --credential holdfast.passphrase=passphrase" + scan);
        assertThat(node.exec(start).exit())
                .as(node.exec("journalctl -o cat _UID=4000").out())
                .isZero();
        assertHasScanned();

        save(SAM, "--name user --user-unit --credential other=passphrase" + scan);
        assertThat(node.exec(start).exit()).isNotZero();
        assertThat(node.sh("journalctl --sync; journalctl -o cat _UID=4000").replaceAll("\\s+", " "))
                .contains("the credential holdfast.passphrase is missing from /run/user/4000/credentials/");

        node.writeFile(
                "/home/sam/.config/systemd/user/holdfast-user.service.d/java.conf",
                "[Service]\nEnvironment=" + BROKEN_JAVA + "\n");
        save(SAM, "--name user --user-unit" + SCAN);
        assertThat(node.exec(start).exit()).isNotZero();
    }

    @Test
    void cronScansAndLogsAFailure() {
        node.install("cron");
        node.sh("systemctl start cron");
        String entry = node.sh(SAM + PRINT + "--format cron --name cron" + SCAN)
                .replaceFirst("(?m)^(?:@\\w+|(?:[0-9*]+ ){4}[0-9*]+) ", "* * * * * ");
        String failures = "journalctl -q -o cat -t holdfast-cron";

        node.writeFile("/tmp/crontab", entry);
        node.sh("crontab -u sam /tmp/crontab");
        await("[ -s /home/sam/report.json ]");
        node.sh("crontab -u sam -r; flock /home/sam/.holdfast-cron.lock true");
        assertHasScanned();
        assertThat(node.sh(failures)).isEmpty();

        node.writeFile("/tmp/crontab", BROKEN_JAVA + "\n" + entry);
        node.sh("crontab -u sam /tmp/crontab");
        await(failures + " | grep -q 'failed with exit code 1'");
        node.sh("crontab -u sam -r");
    }

    /** cron starts a job once a minute. */
    private void await(String condition) {
        boolean isMet = false;
        for (int i = 0; i < 120 && !isMet; i++) {
            isMet = node.exec(condition + " || { sleep 2; false; }").exit() == 0;
        }
        assertThat(isMet).as(condition).isTrue();
    }
}
