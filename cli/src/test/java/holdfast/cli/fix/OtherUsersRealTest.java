package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixes from check files on a node that others use. Each test verifies the effect on those users. */
@Tag("containers")
@Tag("exhaustive")
final class OtherUsersRealTest {

    @TempDir
    private Path directory;

    private RealNode node;
    private RealFix fix;

    @BeforeEach
    void start() {
        RealCluster cluster = SharedCluster.fresh(Release.BOOKWORM);
        node = cluster.node("pve1");
        fix = new RealFix(cluster, directory);
    }

    private Invocation fix(String checks) {
        return fix.fix("ops", "{}", "--yes", "-l", "pve1", "--checks", checks);
    }

    private Invocation fixCustom(String file) throws IOException {
        Path checks = Files.writeString(directory.resolve("site.yml"), file);
        return fix.fix("ops", "{}", "--yes", "-l", "pve1", "--checks-dir", checks.toString(), "--checks", "site.*");
    }

    private static List<String> applied(Invocation run) throws JournalException {
        assertThat(FixBench.ended(FixBench.journal(run), State.APPLIED))
                .as(run.out())
                .isNotEmpty();
        return FixBench.journal(run).planned().values().stream()
                .flatMap(target -> target.checks().stream())
                .toList();
    }

    private static String text(Invocation run) {
        return run.out().replaceAll("\\s+", " ").strip();
    }

    @Test
    void fixKeepsEveryUserWorkingAndRefusesOnlyWhatWouldHarmOrFail() throws JournalException {
        node.install("cron ldap-utils");
        node.sh("""
                printf 'root\\nplain\\n' >/etc/cron.allow; echo '0 3 * * * true' | runuser -u plain -- crontab -
                printf '#!/bin/sh\\nldapsearch -VV 2>/dev/null\\n' >/usr/local/bin/keys; chmod 755 /usr/local/bin/keys
                printf 'AuthorizedKeysCommand /usr/local/bin/keys\\nAuthorizedKeysCommandUser nobody\\n' >/etc/ssh/sshd_config.d/30-a.conf
                echo 'MaxStartups 10:30:100' >/etc/ssh/sshd_config.d/40-a.conf; systemctl restart ssh
                echo 'Defaults!/usr/sbin/smartctl !logfile' >/etc/sudoers.d/monitor; chmod 440 /etc/sudoers.d/monitor
                echo 'export TMOUT=1200' >>~plain/.bashrc
                echo '* hard core unlimited' >/etc/security/limits.d/zz-debug.conf
                printf 'Debian \\377\\n' >/etc/issue.net
                echo '0 4 * * * plain cat /etc/crontab' >/etc/cron.d/inventory
                chown root:root /etc/shadow; chmod 644 /etc/shadow
                echo root:correct-horse | chpasswd; echo correct-horse | runuser -u plain -- su -c true 2>&1
                """);
        node.await("su in the journal", "journalctl -q -t su | grep -q '(to root) plain'");

        Invocation fixed = fix(
                "cis.cron-users,cis.crontab-permissions,cis.cron-daily-permissions,cis.client-ldap,cis.sshd-pending-logins,cis.sshd-keepalive,cis.sudo-log,"
                        + "cis.shell-timeout,cis.core-limit,cis.banner-network,cis.shadow-permissions,cis.su-restricted");

        assertThat(applied(fixed))
                .containsExactlyInAnyOrder(
                        "cis.cron-users", "cis.cron-daily-permissions", "cis.sshd-keepalive", "cis.shadow-permissions");
        assertThat(text(fixed))
                .contains(
                        "may need ldap-utils: /etc/ssh/sshd_config.d/30-a.conf:1",
                        "MaxStartups is set in /etc/ssh/sshd_config.d/40-a.conf:1",
                        "set in /etc/sudoers.d/monitor:1",
                        "set or unset TMOUT: /home/plain/.bashrc:",
                        "/etc/security/limits.d/zz-debug.conf:1",
                        "do not run as root use /etc/crontab: /etc/cron.d/inventory:1",
                        "/etc/issue.net is not valid UTF-8",
                        "would lose su as their route to root: plain")
                .doesNotContain("fixable by holdfast");
        assertThat(node.sh("""
                        exec 2>&1; set -e; as() { runuser -u plain -- "$@"; }
                        as crontab -l; as cat /etc/crontab; as chage -l plain; as /usr/local/bin/keys; as bash -lic true
                        echo correct-horse | as su -c true; crontab -r -u plain
                        """)).contains("0 3 * * * true").doesNotContain("readonly");
    }

    @Test
    void ownerOfACrontabIsNamedAndTheSummaryNamesWhoLosesAnAccess() throws JournalException {
        node.install("cron");
        node.sh("echo '0 3 * * * true' | runuser -u carl -- crontab -; echo 'declare -irx TMOUT=900' >>/etc/profile");

        Invocation fixed = fix("cis.cron-users,cis.su-restricted,cis.shell-timeout");

        assertThat(applied(fixed)).containsExactly("cis.su-restricted");
        assertThat(text(fixed)).contains("carl", "plain");
        assertThat(node.sh("runuser -u carl -- crontab -l; crontab -r -u carl")).contains("0 3 * * * true");
    }

    @Test
    void suStaysIfNoAccountHasSudo() {
        node.sh("echo root:correct-horse | chpasswd; echo 'root ALL=(ALL) ALL' >/etc/sudoers");

        assertThat(text(fix.fix("root", "{}", "--yes", "-l", "pve1", "--checks", "cis.su-restricted")))
                .contains("carl, noisy, ops, plain");
    }

    @Test
    void lockoutKeepsTheDefaultLimitAndOnlyAKeyLoginLiftsIt() throws JournalException {
        node.sh("echo carl:correct-horse | chpasswd");
        Invocation fixed = fix("cis.pam-faillock,cis.pam-pwhistory,cis.lockout-*");
        assertThat(applied(fixed)).contains("cis.pam-faillock", "cis.lockout-attempts");
        assertThat(fixed.out()).doesNotContain("has no effect until");
        String wrong = "echo wrong | runuser -u plain -- su carl -c true";
        String correct = "echo correct-horse | runuser -u plain -- su carl -c true";

        node.sh("for n in 1 2 3; do ! %s || exit 1; done 2>&1".formatted(wrong));
        // Like cron, this runs the account stack without a password.
        node.sh("su carl -c true");
        node.sh("! %s 2>&1".formatted(correct));
        fix.canLogIn(node, "carl");
        node.sh(correct + " 2>&1");

        node.sh("echo carl:another-horse | chpasswd; test -s /etc/security/opasswd");
        fix.undo(fixed);
        assertThat(node.sh("cut -d : -f 1 /etc/security/opasswd")).contains("carl");
    }

    @Test
    void packageAndUnitThatAreInUseAreRefused() throws IOException {
        node.install("ldap-utils");
        node.sh("""
                printf '[Service]\\nExecStart=/usr/local/lib/sync-users\\n' >/etc/systemd/system/sync-users.service
                echo 'ldapsearch -x' >/usr/local/lib/sync-users
                printf '[Service]\\nExecStart=perl -MIO::Socket -e "$$s = IO::Socket::INET->new(LocalPort => 7007, Listen => 1); sleep"\\n' >/etc/systemd/system/app.service
                systemctl start app
                """);
        node.await("the service", "ss -Hltn sport = 7007 | grep -q .");
        node.sh("systemd-run -q --unit app-client bash -c 'exec 3<>/dev/tcp/127.0.0.1/7007; sleep 600'");
        node.await("the client", "ss -Htn sport = 7007 | grep -q .");
        String checks = """
                - {id: site.package, title: a, severity: low, require: [{package: ldap-utils, installed: false}], fix: auto}
                - {id: site.unit, title: b, severity: low, require: [{unit: app.service, active: false}], fix: auto}
                """;

        assertThat(text(fixCustom(checks))).contains("/usr/local/lib/sync-users:1", "127.0.0.1", "7007");

        node.sh("rm /usr/local/lib/sync-users; systemctl stop app-client");
        assertThat(fixCustom(checks).code()).isZero();
    }

    @Test
    void rollbackByTheTimerNamesItsCauseAndTheCommandThatAppliesTheRest() throws IOException, JournalException {
        // The second verification of site.never runs the command of the timer, as if the timer had fired.
        Invocation failed = fixCustom("""
                - id: site.limit
                  title: a
                  severity: low
                  require: [{file: /etc/vzdump.conf, matches: '^bwlimit'}]
                  fix: [{line: 'bwlimit: 9', in: /etc/vzdump.conf}]
                - id: site.never
                  title: b
                  severity: low
                  require:
                    - command: |
                        if [ -e /etc/never ] && ! mkdir /run/never 2>&1; then
                          rmdir /run/never; sh "/var/lib/holdfast/$(sed -n 's/^run=//p' /var/lib/holdfast/lock)/rollback" guard >&2
                        fi
                      timeout: 60s
                      equals: never
                  fix: [{run: touch /etc/never, undo: rm /etc/never}]
                """);
        String id = FixBench.journal(failed).id();

        assertThat(failed.code()).isEqualTo(4);
        assertThat(text(failed))
                .contains("could lock you out", "the rollback timer expired", "because site.never still fails")
                .endsWith("fix --resume %s --checks '!site.never'".formatted(id));

        Invocation rest =
                failed.program().run("fix", "--resume", id, "--checks", "!site.never", "--skip-tags", "time", "--yes");
        assertThat(applied(rest)).containsExactly("site.limit");
        assertThat(text(rest)).contains("guarded: does not affect node logins");
    }
}
