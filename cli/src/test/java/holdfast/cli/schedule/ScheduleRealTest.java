package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.container.ExecOutcome;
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

/** Real systemd timers that start the real program, hardened and as a dynamic user. */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("exhaustive")
final class ScheduleRealTest {

    private static final String PROGRAM = Controller.PROGRAM;
    private static final String SCAN =
            " -- -i /etc/holdfast/fleet.yml -F /etc/holdfast/ssh_config --private-key %d/ssh-key -t sshd";

    private RealCluster lab;
    private RealNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        lab = Controller.start(1, Release.BOOKWORM, directory);
        node = lab.nodes().getFirst();
        node.writeFile("/root/key", Files.readString(lab.keys().privateKey()));
        node.writeFile("/etc/holdfast/known_hosts", Files.readString(lab.knownHosts()));
        node.writeFile("/etc/holdfast/ssh_config", "Host *\n  UserKnownHostsFile /etc/holdfast/known_hosts\n");
        node.writeFile(
                "/etc/holdfast/fleet.yml",
                "all: { hosts: { pve1: { ansible_host: %s, ansible_user: ops, ansible_become: true } } }\n"
                        .formatted(node.address()));
        node.sh("chmod 600 /root/key; chmod -R a+rX /etc/holdfast");
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private ExecOutcome holdfast(String arguments) {
        return node.exec("cd /etc/holdfast && " + PROGRAM + " " + arguments);
    }

    private String property(String unit, String name) {
        return node.sh("systemctl show --value -p " + name + " " + unit).strip();
    }

    private long starts(String service) {
        return node.sh("journalctl -o cat --no-pager -u " + service)
                .lines()
                .filter(line -> line.startsWith("Starting "))
                .count();
    }

    @Test
    void timerIsInstalledRunsScanAndIsRemovedCompletely() {
        // Relative paths, as typed in /etc/holdfast.
        ExecOutcome installed =
                holdfast("schedule install --name nightly --on-calendar 04:30 --credential ssh-key=/root/key"
                        + " -- -i fleet.yml -F ssh_config --private-key %d/ssh-key -t sshd"
                        + " --report html=/var/lib/holdfast/reports/fleet.html");
        assertThat(installed.exit()).as(installed.out() + installed.err()).isZero();
        node.sh("[ ! -L /var/lib/holdfast ]");
        assertThat(property("holdfast-nightly.timer", "ActiveState")).isEqualTo("active");
        assertThat(property("holdfast-nightly.timer", "UnitFileState")).isEqualTo("enabled");
        assertThat(property("holdfast-nightly.service", "DynamicUser")).isEqualTo("yes");

        // Findings do not fail the unit. The history and report are in the service's private state directory.
        ExecOutcome started = node.exec("systemctl start holdfast-nightly.service");
        assertThat(started.exit())
                .as(node.exec("journalctl -o cat --no-pager -u holdfast-nightly")
                        .out())
                .isZero();
        assertThat(property("holdfast-nightly.service", "ExecMainStatus")).isEqualTo("10");
        assertThat(property("holdfast-nightly.service", "Result")).isEqualTo("success");
        node.sh(
                "test -s /var/lib/private/holdfast-schedule/history.db && test -s /var/lib/holdfast-schedule/reports/fleet.html");
        assertThat(node.readFile("/etc/systemd/system/holdfast-nightly.service"))
                .doesNotContain("PRIVATE KEY");

        ExecOutcome status = holdfast("schedule status nightly");
        assertThat(status.out()).doesNotContain("modified", "unmanaged");
        assertThat(status.exit()).isZero();

        long before = starts("holdfast-nightly.service");
        node.sh("systemctl start --no-block holdfast-nightly.service; systemctl start holdfast-nightly.service");
        assertThat(starts("holdfast-nightly.service")).isEqualTo(before + 1);

        // An incomplete scan fails the unit.
        node.sh("sed -i 's/ansible_host: [0-9.]*/ansible_host: 127.0.0.1, ansible_port: 9/' /etc/holdfast/fleet.yml");
        assertThat(node.exec("systemctl start holdfast-nightly.service").exit()).isNotZero();
        assertThat(property("holdfast-nightly.service", "ExecMainStatus")).isEqualTo("3");
        ExecOutcome failed = holdfast("schedule status");
        ExecOutcome overview = holdfast("status --format json");
        node.sh("sed -i 's/ansible_host: [0-9.]*, ansible_port: 9/ansible_host: " + node.address()
                + "/' /etc/holdfast/fleet.yml");
        assertThat(failed.exit()).isEqualTo(1);
        assertThat(failed.out()).contains("pve1 could not be read", "journalctl _SYSTEMD_INVOCATION_ID=");
        String hint = failed.out().replaceFirst("(?s).*(journalctl _SYSTEMD_INVOCATION_ID=\\w+).*", "$1");
        assertThat(node.sh(hint)).contains("pve1 could not be read");
        assertThat(overview.out()).contains("\"name\" : \"nightly\"", "\"failed\" : true", "pve1 could not be read");

        // A manual edit is not lost.
        node.sh("sed -i 's/^Nice=5$/Nice=10/' /etc/systemd/system/holdfast-nightly.service");
        assertThat(holdfast("schedule status nightly").out())
                .contains("modified    /etc/systemd/system/holdfast-nightly.service");
        ExecOutcome again = holdfast("schedule install --name nightly --credential ssh-key=/root/key" + SCAN);
        assertThat(again.exit()).isEqualTo(2);
        assertThat(again.err()).contains("drop-in");
        ExecOutcome kept = holdfast("schedule remove nightly");
        assertThat(kept.exit()).isEqualTo(2);
        assertThat(kept.err()).contains("--force");
        assertThat(property("holdfast-nightly.timer", "ActiveState")).isEqualTo("active");

        ExecOutcome removed = holdfast("schedule remove nightly --force");
        assertThat(removed.exit()).as(removed.out() + removed.err()).isZero();
        assertThat(removed.out()).contains("/var/lib/holdfast-schedule");
        assertThat(
                        node.sh(
                                "ls /etc/systemd/system /etc/systemd/system/timers.target.wants /var/lib/systemd/timers;"
                                        + " systemctl list-units --all --no-legend 'holdfast-nightly*'; systemctl --failed --no-legend"))
                .doesNotContain("holdfast-nightly");
        node.sh("test -s /var/lib/private/holdfast-schedule/history.db");
    }

    @Test
    void ordinaryUserGoesFromInitToWorkingTimer() {
        node.sh(
                "useradd -m sam && echo 'sam ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/sam"
                        + " && install -d -o sam -m 700 /home/sam/.ssh /home/sam/fleet"
                        + " && install -o sam -m 600 /root/key /home/sam/.ssh/lab && install -o sam /etc/holdfast/known_hosts /home/sam/.ssh/");
        String sam = "cd /home/sam/fleet && runuser -u sam -- ";
        try {
            ExecOutcome init = node.exec(
                    sam + PROGRAM + " init ops@" + node.address() + " -b --private-key ../.ssh/lab --trust --yes");
            assertThat(init.out()).contains("schedule install");
            // On a lab node some results can be unknown, which is not the subject of this test.
            node.writeFile("/etc/systemd/system/holdfast-own.service.d/lab.conf", "[Service]\nSuccessExitStatus=3\n");

            ExecOutcome installed = node.exec(sam + PROGRAM + " schedule install --name own --approve");
            assertThat(installed.exit()).as(installed.out() + installed.err()).isZero();
            assertThat(property("holdfast-own.service", "User")).isEqualTo("sam");
            String show = installed
                    .out()
                    .lines()
                    .filter(line -> line.contains(" report show "))
                    .toList()
                    .getLast();
            assertThat(node.exec("cd / && runuser -u sam -- " + show).err()).isEmpty();
            assertThat(node.exec(sam + PROGRAM + " schedule status own").out())
                    .contains("policy      /home/sam/fleet/policy.yml", "/home/sam/.local/state/holdfast/history.db")
                    .doesNotContain("differs");

            // Through sudo, the timer is the same. A failed first run is an error.
            node.writeFile(
                    "/etc/systemd/system/holdfast-own.service.d/lab.conf",
                    "[Service]\nInaccessiblePaths=/home/sam/fleet\n");
            ExecOutcome failed = node.exec(sam + "sudo " + PROGRAM + " schedule install --name own");
            assertThat(failed.exit()).as(failed.out() + failed.err()).isEqualTo(1);
            assertThat(failed.err()).contains("policy.yml");
            assertThat(property("holdfast-own.service", "User")).isEqualTo("sam");

            node.sh(sam + "ssh-keygen -q -p -N secret -f ../.ssh/lab");
            assertThat(node.exec(sam + PROGRAM + " schedule install --name own").err())
                    .contains("has a passphrase");
        } finally {
            holdfast("schedule remove own");
            node.sh("rm -rf /etc/sudoers.d/sam /etc/systemd/system/holdfast-own.service.d");
        }
    }

    @Test
    void failedInstallationLeavesNoUnits() {
        node.writeFile(
                "/etc/systemd/system/holdfast-broken.timer.d/odd.conf", "[Timer]\nOnCalendar=\nOnCalendar=nonsense\n");
        ExecOutcome installed = holdfast("schedule install --name broken --credential ssh-key=/root/key" + SCAN);
        assertThat(installed.exit()).isEqualTo(2);
        assertThat(installed.err()).contains("holdfast-broken.timer");
        assertThat(node.exec("ls /etc/systemd/system/holdfast-broken.service /etc/systemd/system/holdfast-broken.timer")
                        .out())
                .isEmpty();
        node.sh("rm -r /etc/systemd/system/holdfast-broken.timer.d; systemctl daemon-reload");
    }

    @Test
    void filesUnreadableByServiceUserAreReportedBeforeInstalling() {
        node.sh("mkdir -p /root/closed && chmod 700 /root/closed && cp /etc/holdfast/fleet.yml /root/closed/");
        ExecOutcome installed =
                holdfast("schedule install --name closed -- -i /root/closed/fleet.yml --private-key /root/key");
        assertThat(installed.exit()).isEqualTo(2);
        assertThat(installed.err()).contains("/root/closed/fleet.yml", "/root/key", "--credential NAME=/root/key");
        assertThat(node.exec("ls /etc/systemd/system/holdfast-closed.timer").exit())
                .isNotZero();
    }

    @Test
    void namedUserComparesWithApprovedRunInOwnHistory() {
        node.sh("useradd --system --home-dir /var/lib/watcher --create-home watcher;"
                + " install -d -o watcher -m 700 /var/lib/watcher/state;"
                + " install -o watcher -m 600 /root/key /var/lib/watcher/key");
        String as = "setpriv --reuid=watcher --regid=watcher --clear-groups env XDG_STATE_HOME=/var/lib/watcher/state ";
        String scan = "-i /etc/holdfast/fleet.yml -F /etc/holdfast/ssh_config --private-key /var/lib/watcher/key"
                + " -t sshd --store /var/lib/watcher/state/history.db";
        assertThat(node.exec(as + PROGRAM + " scan " + scan).exit()).isEqualTo(1);
        ExecOutcome approved =
                node.exec(as + PROGRAM + " approve last --why first --store /var/lib/watcher/state/history.db");
        assertThat(approved.exit()).as(approved.out() + approved.err()).isZero();
        ExecOutcome installed = holdfast(
                "schedule install --name drift --user watcher -- " + scan + " --since approved --fail-on-drift");
        assertThat(installed.exit()).as(installed.out() + installed.err()).isZero();
        ExecOutcome started = node.exec("systemctl start holdfast-drift.service");
        assertThat(started.exit())
                .as(node.exec("journalctl -o cat --no-pager -u holdfast-drift").out())
                .isZero();
        assertThat(property("holdfast-drift.service", "ExecMainStatus")).isEqualTo("0");
        assertThat(holdfast("schedule remove drift").exit()).isZero();
    }
}
