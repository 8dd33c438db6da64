package holdfast.checks.backup;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.change.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClusterConfigTest {

    private static final String ELSEWHERE = "root@backup.example.com:/srv/pve";
    private static final String NAMED = "backup: { to: '%s' }".formatted(ELSEWHERE);

    private static String section(String name, String text) {
        return "#: %s\n%s\n#= 0\n".formatted(name, text);
    }

    /** The probe output of a node. */
    private record Node(String last, String trouble, String file, String timer, String others) {

        static final Node BARE = new Node("", "", "", "off", "");

        static Node copied(String to, Duration ago) {
            return new Node(
                    "made %s\nto %s\nfile holdfast-pve1-20261220T041500Z.tar.gz\nsize 316506\nkeep 14\nrecipients \n"
                            .formatted(new FakeSource().now().minus(ago), to),
                    "",
                    to.startsWith("/") ? section("file", "316506") : "",
                    "on",
                    "");
        }

        Node troubled(String why) {
            return new Node(last, why, file, timer, others);
        }

        Node there(String found) {
            return new Node(last, trouble, section("file", found), timer, others);
        }

        Node hanging() {
            return new Node(last, trouble, "#: file\n\n#= 124\n", timer, others);
        }

        Node untimed() {
            return new Node(last, trouble, file, "off", others);
        }

        Node beside(String job) {
            return new Node(last, trouble, file, timer, job);
        }

        FakeSource source() {
            return source("no");
        }

        FakeSource source(String untested) {
            return new FakeSource()
                    .answers("backup.script", section("script", "withdrawn=no") + section("finished", ""))
                    .answers("backup.pmxcfs-log", section("open", "config.db\nconfig.db-wal") + section("finished", ""))
                    .answers(
                            "backup.copies",
                            section("last", last)
                                    + section("trouble", trouble)
                                    + file
                                    + section("timer", timer)
                                    + section("untested", untested)
                                    + section("others", others)
                                    + section("finished", ""));
        }

        CheckBench bench() {
            return CheckBench.bench(new ClusterConfig(), source());
        }
    }

    @Test
    void recentOffNodeBackupPasses() {
        Node.copied(ELSEWHERE, Duration.ofHours(3))
                .bench()
                .passes("backed up to " + ELSEWHERE + ", 3 hours ago")
                .neverPassesUnread();
        Node.copied(ELSEWHERE, Duration.ofHours(1)).bench().passes(", 1 hour ago");
        Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(25))
                .bench()
                .passes()
                .neverPassesUnread();
        Node.copied(ELSEWHERE, Duration.ofHours(3)).bench().under(NAMED).passes();
    }

    @Test
    void fixIsRefusedWithoutDestination() {
        Node.BARE
                .bench()
                .fails("no job backs up this node's configuration")
                .advising("backup: { to: 'root@backup.example.com:/srv/pve' }")
                .refusesToMend("the policy sets no backup destination");
    }

    @Test
    void fixIsVerifiedByFirstBackup() {
        Node.BARE.bench().under(NAMED).fails("no job backs up").mendedBy(steps -> {
            assertThat(steps.changes())
                    .filteredOn(Change.WriteFile.class::isInstance)
                    .hasSize(3);
            assertThat(steps.changes())
                    .filteredOn(Change.Reload.class::isInstance)
                    .singleElement()
                    .isInstanceOfSatisfying(
                            Change.Reload.class,
                            reload -> assertThat(reload.command()).contains("systemctl start holdfast-backup.service"));
            assertThat(steps.notes())
                    .anySatisfy(note -> assertThat(note).contains("not encrypted"))
                    .anySatisfy(note -> assertThat(note).endsWith("ssh-copy-id root@backup.example.com"));
        });
    }

    @Test
    void mixedAgeAndGpgRecipientsAreRefused() {
        Node.BARE
                .bench()
                .under("backup: { to: /mnt/usb, recipients: [age1%s, %s] }".formatted("q".repeat(58), "A".repeat(40)))
                .refusesToMend("both age and GPG keys");
    }

    @Test
    void oldBackupIsReportedWithLastError() {
        Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(50))
                .troubled("/mnt/pve/nas/holdfast is full: 12 KiB are free, but the backup needs 310 KiB")
                .bench()
                .fails(
                        "the last configuration backup is 50 hours old; the last run failed: /mnt/pve/nas/holdfast is full");
        Node.copied(ELSEWHERE, Duration.ofHours(26)).bench().fails("26 hours old");
        Node.copied(ELSEWHERE, Duration.ofHours(26))
                .bench()
                .under("backup: { max_hours: 48 }")
                .passes();
        Node.BARE
                .troubled("Host key verification failed.")
                .bench()
                .fails("no configuration backup has been made yet; the last run failed: Host key verification failed.");
    }

    @Test
    void failedLastRunFailsEvenIfBackupIsRecent() {
        Node.copied(ELSEWHERE, Duration.ofHours(1))
                .troubled("the copy of config.db is missing a file from /etc/pve")
                .bench()
                .fails("the last run failed: the copy of config.db is missing a file");
    }

    @Test
    void backupByEarlierScriptDoesNotCount() {
        Node recent = Node.copied(ELSEWHERE, Duration.ofHours(1));
        CheckBench.bench(new ClusterConfig(), recent.source("yes")).fails("has not run since it was changed");
        FakeSource withdrawn =
                recent.source().answers("backup.script", section("script", "withdrawn=yes") + section("finished", ""));
        CheckBench.bench(new ClusterConfig(), withdrawn)
                .fails("withdrawn version of the backup script")
                .advising("holdfast fix --checks backup.script");
    }

    @Test
    void noBackupCountsWhileWriteAheadLogIsDeleted() {
        Node recent = Node.copied(ELSEWHERE, Duration.ofHours(1));
        FakeSource deleted = recent.source()
                .answers(
                        "backup.pmxcfs-log",
                        section("open", "config.db\nconfig.db-shm (deleted)\nconfig.db-wal (deleted)")
                                + section("finished", ""));
        CheckBench.bench(new ClusterConfig(), deleted).fails("backups are out of date");
    }

    @Test
    void recordOfMissingBackupIsNotTrusted() {
        Node copied = Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(3));
        copied.there("gone").bench().fails("no longer exists");
        copied.there("0").bench().fails("has 0 bytes instead of the original 316506");
        copied.there("away").bench().fails("the storage is not mounted");
        copied.hanging().bench().cannotTell("did not respond");
        Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(300))
                .hanging()
                .bench()
                .fails("the last configuration backup is 300 hours old");
        Node.copied(ELSEWHERE, Duration.ofDays(-400)).bench().fails("dated in the future");
    }

    @Test
    void disabledTimerOrPolicyMismatchFails() {
        Node.copied(ELSEWHERE, Duration.ofHours(3)).untimed().bench().fails("holdfast-backup.timer is disabled");
        Node.copied("/mnt/usb", Duration.ofHours(3))
                .bench()
                .under(NAMED)
                .fails("backups are stored in /mnt/usb, but the policy requires " + ELSEWHERE);
        CheckBench copied = Node.copied("/mnt/usb", Duration.ofHours(3)).bench();
        copied.under("backup: { to: /mnt/usb, keep: 30 }")
                .fails("the number of retained backups is 14, but the policy requires 30");
        copied.under("backup: { to: /mnt/usb, recipients: [%s] }".formatted("A".repeat(40)))
                .fails("backups are not encrypted");
    }

    @Test
    void thirdPartyBackupJobIsUnknown() {
        Node.BARE
                .beside("/etc/cron.d/backup\tproxmox-backup-client\tperhaps")
                .bench()
                .cannotTell("with proxmox-backup-client (/etc/cron.d/backup)");
        Node.BARE
                .beside("/etc/cron.d/backup\tproxmox-backup-client\twithout")
                .bench()
                .fails("/etc/cron.d/backup backs up /etc but not /etc/pve");
        // If the policy sets a destination, backups must go there.
        Node.BARE
                .beside("/etc/cron.d/backup\tborg\tperhaps")
                .bench()
                .under(NAMED)
                .fails("no job backs up");
    }

    @Test
    void backupAgeDoesNotChangeFingerprint() {
        Node.copied(ELSEWHERE, Duration.ofHours(50))
                .bench()
                .fails("50 hours old")
                .isTheSameAfter(Node.copied(ELSEWHERE, Duration.ofHours(51)).source());
    }
}
