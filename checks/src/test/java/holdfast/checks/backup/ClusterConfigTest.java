package holdfast.checks.backup;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Recipient;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterConfigTest {

    private static final String REMOTE = "root@backup.example.com:/srv/pve";
    private static final String RECIPIENT = "A".repeat(40);
    private static final String NAMED = "backup: { to: '%s' }".formatted(REMOTE);

    private static String section(String name, String text) {
        return "#: %s\n%s\n#= 0\n".formatted(name, text);
    }

    /** The probe output of a node. */
    private record Node(String last, String error, String file, String timer, String others) {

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

        Node stricter() {
            String settings = last.replace("keep 14\nrecipients ", "keep 60\nrecipients " + RECIPIENT);
            return new Node(settings, error, file, timer, others);
        }

        Node failed(String why) {
            return new Node(last, why, file, timer, others);
        }

        Node withFile(String found) {
            return new Node(last, error, section("file", found), timer, others);
        }

        Node hanging() {
            return new Node(last, error, "#: file\n\n#= 124\n", timer, others);
        }

        Node withoutTimer() {
            return new Node(last, error, file, "off", others);
        }

        Node withOtherJob(String job) {
            return new Node(last, error, file, timer, job);
        }

        FakeSource source() {
            return source("no");
        }

        FakeSource source(String untested) {
            return new FakeSource()
                    .outputs("backup.destination", "usable")
                    .outputs("backup.age", "/usr/bin/age")
                    .outputs("backup.script", section("script", "withdrawn=no") + section("finished", ""))
                    .outputs("backup.pmxcfs-log", section("open", "config.db\nconfig.db-wal") + section("finished", ""))
                    .outputs(
                            "backup.copies",
                            section("last", last)
                                    + section("trouble", error)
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
        Node.copied(REMOTE, Duration.ofHours(3))
                .bench()
                .passes("backed up to " + REMOTE + ", 3 hours ago")
                .neverPassesUnread();
        Node.copied(REMOTE, Duration.ofHours(1)).bench().passes(", 1 hour ago");
        Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(25))
                .bench()
                .passes()
                .neverPassesUnread();
        Node.copied(REMOTE, Duration.ofHours(3)).bench().under(NAMED).passes();
    }

    @Test
    void scriptThatOmitsPinnedNamesIsReplacedWithItsSettings(@TempDir Path root) {
        String settings = "to='%s'\nkeep=3\nrecipients=''\n".formatted(REMOTE);
        ScriptNode node = new ScriptNode(root).moving("usr").file(DailyBackup.SCRIPT, settings);
        Supplier<CheckBench> check = () -> CheckBench.bench(
                new ClusterConfig(),
                Node.copied(REMOTE, Duration.ofHours(3))
                        .source()
                        .gives(
                                "backup.script",
                                node.run(Script.PROBE.commands().findFirst().orElseThrow())));
        check.get().passes();
        node.file("/usr/local/lib/systemd/network/50-pmx-nic0.link", "[Link]\nName=nic0\n");
        check.get()
                .fails("omits the pinned interface names")
                .fixedBy(steps -> assertThat(keep(steps)).isEqualTo(3));
        check.get().under(NAMED).fixedBy(steps -> assertThat(keep(steps)).isEqualTo(14));
        node.file(DailyBackup.SCRIPT, settings + "for path in etc usr/local/lib/systemd/network; do :; done\n");
        check.get().passes();
    }

    private static int keep(Remedy.Steps steps) {
        return settings(steps).keep();
    }

    private static CheckBench withScript(Node node, String untested, String settings) {
        String script = section("script", "withdrawn=no\nto=%s\n%s".formatted(REMOTE, settings));
        FakeSource source = node.source(untested).outputs("backup.script", script + section("finished", ""));
        return CheckBench.bench(new ClusterConfig(), source).under(NAMED);
    }

    private static DailyBackup.Script settings(Remedy.Steps steps) {
        return (DailyBackup.Script) steps.written().getFirst().model();
    }

    @Test
    void stricterNodePasses() {
        Node.copied(REMOTE, Duration.ofHours(3)).stricter().bench().under(NAMED).passes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep=60", "keep=\"60\"", "keep=60  # two months", "keep=14\nkeep=60"})
    void fixKeepsTheRetentionAndEncryptionOfAnEditedScript(String keep) {
        withScript(Node.copied(REMOTE, Duration.ofHours(3)), "yes", keep + "\nrecipients=" + RECIPIENT)
                .fixedBy(steps -> {
                    assertThat(settings(steps).keep()).isEqualTo(60);
                    assertThat(settings(steps).recipients())
                            .map(Recipient::text)
                            .containsExactly(RECIPIENT);
                    assertThat(steps.notes())
                            .filteredOn(note -> note.contains("--reconcile"))
                            .hasSize(2);
                    assertThat(steps.written()).map(Change.WriteFile::path).doesNotContain(DailyBackup.TIMER);
                });
    }

    @Test
    void fixReplacesARecipientAndRaisesTheRetention() {
        String other = "B".repeat(40);
        withScript(Node.copied(REMOTE, Duration.ofHours(3)).stricter(), "no", "keep=60\nrecipients=" + RECIPIENT)
                .under("backup: { to: '%s', keep: 90, recipients: [%s] }".formatted(REMOTE, other))
                .fixedBy(steps -> {
                    assertThat(settings(steps).keep()).isEqualTo(90);
                    assertThat(settings(steps).recipients())
                            .map(Recipient::text)
                            .containsExactly(other);
                });
    }

    @Test
    void unrecognizedSettingsComeFromTheLastRunOfTheScript() {
        Node old = Node.copied(REMOTE, Duration.ofDays(3)).stricter();
        withScript(old, "yes", "keep=$((2 * 30))").refusesToFix("are not recognized");
        withScript(old, "no", "keep=$((2 * 30))").fixedBy(steps -> {
            assertThat(settings(steps).keep()).isEqualTo(60);
            assertThat(settings(steps).recipients()).hasSize(1);
            assertThat(steps.written()).map(Change.WriteFile::path).contains(DailyBackup.TIMER);
        });
    }

    @Test
    void newScriptKeepsTheBackupsOfARemovedOne() {
        new Node("", "", section("recorded", "47"), "off", "")
                .bench()
                .under(NAMED)
                .fixedBy(steps -> assertThat(keep(steps)).isEqualTo(47));
    }

    @Test
    void fixIsRefusedWithoutDestination() {
        Node.BARE
                .bench()
                .fails("no job backs up this node's configuration")
                .advising("holdfast policy set backup.to USER@HOST:/DIRECTORY")
                .refusesToFix("the policy sets no backup destination");
    }

    @Test
    void fixIsVerifiedByFirstBackup() {
        Node.BARE.bench().under(NAMED).fails("no job backs up").fixedBy(steps -> {
            assertThat(steps.changes())
                    .filteredOn(Change.WriteFile.class::isInstance)
                    .hasSize(3);
            assertThat(steps.changes())
                    .filteredOn(Change.Reload.class::isInstance)
                    .singleElement()
                    .isInstanceOfSatisfying(
                            Change.Reload.class,
                            reload -> assertThat(reload.command()).contains("systemctl start holdfast-backup.service"));
            assertThat(steps.notes()).anySatisfy(note -> assertThat(note).contains("not encrypted"));
        });
    }

    @Test
    void mixedAgeAndGpgRecipientsAreRefused() {
        Node.BARE
                .bench()
                .under("backup: { to: /mnt/usb, recipients: [age1%s, %s] }".formatted("q".repeat(58), "A".repeat(40)))
                .refusesToFix("both age and GPG keys");
    }

    @Test
    void oldBackupIsReportedWithLastError() {
        Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(50))
                .failed("/mnt/pve/nas/holdfast is full: 12 KiB are free, but the backup needs 310 KiB")
                .bench()
                .fails(
                        "the last configuration backup is 50 hours old; the last run failed: /mnt/pve/nas/holdfast is full");
        Node.copied(REMOTE, Duration.ofHours(26)).bench().fails("26 hours old");
        Node.copied(REMOTE, Duration.ofHours(26))
                .bench()
                .under("backup: { max_hours: 48 }")
                .passes();
        Node.BARE
                .failed("Host key verification failed.")
                .bench()
                .fails("no configuration backup has been made yet; the last run failed: Host key verification failed.");
    }

    @Test
    void failedLastRunFailsEvenIfBackupIsRecent() {
        Node.copied(REMOTE, Duration.ofHours(1))
                .failed("the copy of config.db is missing a file from /etc/pve")
                .bench()
                .fails("the last run failed: the copy of config.db is missing a file");
    }

    @Test
    void backupByEarlierScriptDoesNotCount() {
        Node recent = Node.copied(REMOTE, Duration.ofHours(1));
        CheckBench.bench(new ClusterConfig(), recent.source("yes")).fails("has not run since it was changed");
        FakeSource withdrawn =
                recent.source().outputs("backup.script", section("script", "withdrawn=yes") + section("finished", ""));
        CheckBench.bench(new ClusterConfig(), withdrawn)
                .fails("withdrawn version of the backup script")
                .advising("holdfast fix --checks backup.script");
    }

    @Test
    void noBackupCountsWhileWriteAheadLogIsDeleted() {
        Node recent = Node.copied(REMOTE, Duration.ofHours(1));
        FakeSource deleted = recent.source()
                .outputs(
                        "backup.pmxcfs-log",
                        section("open", "config.db\nconfig.db-shm (deleted)\nconfig.db-wal (deleted)")
                                + section("finished", ""));
        CheckBench.bench(new ClusterConfig(), deleted).fails("backups are out of date");
    }

    @Test
    void recordOfMissingBackupIsNotTrusted() {
        Node copied = Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(3));
        copied.withFile("gone").bench().fails("no longer exists");
        copied.withFile("0").bench().fails("has 0 bytes instead of the original 316506");
        copied.withFile("away").bench().fails("the storage is not mounted");
        copied.hanging().bench().isUnknown("did not respond");
        Node.copied("/mnt/pve/nas/holdfast", Duration.ofHours(300))
                .hanging()
                .bench()
                .fails("the last configuration backup is 300 hours old");
        Node.copied(REMOTE, Duration.ofDays(-400)).bench().fails("dated in the future");
    }

    @Test
    void disabledTimerOrPolicyMismatchFails() {
        Node.copied(REMOTE, Duration.ofHours(3)).withoutTimer().bench().fails("holdfast-backup.timer is disabled");
        Node.copied("/mnt/usb", Duration.ofHours(3))
                .bench()
                .under(NAMED)
                .fails("backups are stored in /mnt/usb, but the policy requires " + REMOTE);
        CheckBench copied = Node.copied("/mnt/usb", Duration.ofHours(3)).bench();
        copied.under("backup: { to: /mnt/usb, keep: 30 }")
                .fails("the number of backups to retain is set to 14, but the policy requires 30");
        copied.under("backup: { to: /mnt/usb, recipients: [%s] }".formatted("A".repeat(40)))
                .fails("backups are not encrypted");
    }

    @Test
    void thirdPartyBackupJobIsUnknown() {
        Node.BARE
                .withOtherJob("/etc/cron.d/backup\tproxmox-backup-client\tperhaps")
                .bench()
                .isUnknown("with proxmox-backup-client (/etc/cron.d/backup)");
        Node.BARE
                .withOtherJob("/etc/cron.d/backup\tproxmox-backup-client\twithout")
                .bench()
                .fails("/etc/cron.d/backup backs up /etc but not /etc/pve");
        // If the policy sets a destination, backups must go there.
        Node.BARE
                .withOtherJob("/etc/cron.d/backup\tborg\tperhaps")
                .bench()
                .under(NAMED)
                .fails("no job backs up");
    }

    @Test
    void backupAgeDoesNotChangeFingerprint() {
        Node.copied(REMOTE, Duration.ofHours(50))
                .bench()
                .fails("50 hours old")
                .isTheSameAfter(Node.copied(REMOTE, Duration.ofHours(51)).source());
    }

    @Test
    void oldBackupDoesNotHideDisabledTimer() {
        Node.copied(REMOTE, Duration.ofDays(9)).withoutTimer().bench().withSubjects("too-old", "timer-disabled");
    }

    @Test
    void fixIsRefusedForDirectoryThatTheScriptWouldRefuse(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root).moving("var").file("/var/lib/pve-cluster/config.db", "");
        withDestination(node, root + "/backups").refusesToFix("is on the system disk");
        withDestination(node, root + "/nas/backups").refusesToFix("does not exist");
        withDestination(node, "/dev/shm")
                .fixedBy(steps -> assertThat(steps.changes()).isNotEmpty());
        node.program("findmnt", "echo zfs rpool/data")
                .program("zpool", "echo /dev/sda3")
                .program("lsblk", "echo sda disk");
        withDestination(node, "/dev/shm").refusesToFix("is on the system disk");
        node.program("timeout", "exit 124");
        withDestination(node, "/dev/shm")
                .fixedBy(steps -> assertThat(steps.changes()).isNotEmpty());
    }

    private static CheckBench withDestination(ScriptNode node, String directory) {
        String output = node.run(
                        LocalDestination.probe(directory).commands().findFirst().orElseThrow())
                .stdout();
        return CheckBench.bench(new ClusterConfig(), Node.BARE.source().outputs("backup.destination", output))
                .under("backup: { to: %s }".formatted(directory));
    }
}
