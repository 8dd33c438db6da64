package holdfast.checks.backup;

import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GuestsTest {

    private static CheckBench on(BackupNode... nodes) {
        return bench(
                new Guests(), Stream.of(nodes).map(BackupNode::source).toArray(holdfast.testkit.FakeSource[]::new));
    }

    private static BackupNode pbs(int id) {
        return new BackupNode(id).server("pbs", "192.0.2.50", "-");
    }

    @Test
    void recentBackupOfEachGuestPasses() {
        on(pbs(1).backup("pbs", 100, 1).backup("pbs", 101, 7))
                .passes("all 2 guests have a backup from the last 8 days")
                .detectsMutations();
    }

    @Test
    void oldOrMissingBackupFails() {
        on(pbs(1).backup("pbs", 100, 9))
                .failsAs(
                        Severity.HIGH,
                        "2 of 2 guests have no backup from the last 8 days on another machine: vm:100, ct:101")
                .showing("vm:100 on pve1: the newest backup is 9 days old")
                .showing("ct:101 on pve2: none")
                .advising("policy add backup.guests_without 100")
                .offersNoFix();
        on(pbs(1).backup("pbs", 100, 3).backup("pbs", 101, 1))
                .under("backup: { guests_days: 2 }")
                .fails("1 of 2 guests has no backup from the last 2 days");
    }

    @Test
    void backupOnSameNodeDoesNotCount() {
        BackupNode one = new BackupNode(1).folder("local").backup("local", 100, 1);
        BackupNode two = new BackupNode(2).folder("local").backup("local", 101, 1);
        on(one, two)
                .fails("2 of 2 guests have no backup from the last 8 days, except on the same node")
                .advising("select a storage on another machine for their job")
                .showing("vm:100 on pve1: backed up on the same node only, 1 day old");
        // A disk of the other member counts as another machine.
        on(
                        new BackupNode(1).folder("local").backup("local", 101, 1),
                        new BackupNode(2).folder("local").backup("local", 100, 1))
                .passes();
    }

    @Test
    void backupServerOnSameNodeDoesNotCount() {
        on(new BackupNode(1)
                        .server("pbs", "192.0.2.11", "-")
                        .backup("pbs", 100, 1)
                        .backup("pbs", 101, 1))
                .fails("1 of 2 guests has no backup from the last 8 days, except on the same node: vm:100");
    }

    @Test
    void newAndExemptGuestsAreExcluded() {
        on(pbs(1).backup("pbs", 101, 1).made(100, 2))
                .passes(
                        "the guest has a backup from the last 8 days on another machine; new guests that do not need one yet: 1");
        on(pbs(1).made(100, 2).made(101, 3)).skips("no guest is older than 8 days");
        on(pbs(1).backup("pbs", 100, 1).backup("pbs", 101, 1).withGuest(102)).passes("all 2 guests");
        on(pbs(1).backup("pbs", 101, 1))
                .under("backup: { guests_without: [100] }")
                .passes("the guest has a backup");
        on(pbs(1))
                .under("backup: { guests_without: [100, 101] }")
                .skips("no guest requires a backup; exempted by policy (backup.guests_without: 100, 101)");
        on(new BackupNode(1).withoutGuests()).skips("there are no guests");
    }

    @Test
    void unreachableStorageIsUnknownUnlessAnotherHasBackup() {
        BackupNode unreachable = pbs(1).row("silent", "pbs", "the storage did not respond");
        on(unreachable)
                .isUnknown(
                        "cannot determine whether vm:100, ct:101 have a recent backup: storage pbs on pve1: the storage did not respond");
        on(unreachable.server("nas", "192.0.2.60", "-").backup("nas", 100, 1).backup("nas", 101, 1))
                .passesThoughUnread("all 2 guests");
    }

    @Test
    void serverOnGuestNodeIsRecognizedFromAnyMember() {
        BackupNode home = new BackupNode(1).row("storage", "pbs", "pbs", "here", "192.0.2.50", "-", "0");
        on(home.backup("pbs", 100, 1), pbs(2).backup("pbs", 100, 1).backup("pbs", 101, 1))
                .fails("1 of 2 guests has no backup from the last 8 days, except on the same node: vm:100");
        on(pbs(2).row("host", "pbs", "pve1").backup("pbs", 100, 1).backup("pbs", 101, 1))
                .fails("same node: vm:100");
    }

    @Test
    void excludedDisksFailUnlessExplicitlyExcludedDataDisks() {
        on(covered().row("excluded", "100", "scsi0", "system"))
                .fails("disks are excluded from the backups of vm:100")
                .showing("scsi0 has backup=0");
        on(covered().row("excluded", "101", "mp0", "default")).fails("ct:101").showing("mp0 has no backup option");
        on(covered().row("excluded", "100", "scsi1", "data")).passes("excluded by backup=0: vm:100 scsi1");
    }

    @Test
    void unusableBackupIsShown() {
        on(pbs(1).row("defect", "pbs", "100", "empty"))
                .fails("vm:100")
                .showing("a backup on pbs is empty or unfinished");
    }

    @Test
    void unknownFileSystemMattersOnlyIfItContainsBackup() {
        on(new BackupNode(1)
                        .folder("x")
                        .row("unplaced", "x", "virtiofs")
                        .backup("x", 100, 1)
                        .backup("x", 101, 1))
                .isUnknown("virtiofs, which may be local or remote");
        on(covered().folder("x").row("unplaced", "x", "virtiofs").backup("x", 100, 1))
                .passes();
    }

    private static BackupNode covered() {
        return pbs(1).backup("pbs", 100, 1).backup("pbs", 101, 1);
    }

    @Test
    void otherMemberDoesNotVouchForABackupOfAnotherGuest() {
        on(
                        pbs(1).row("defect", "pbs", "100", "foreign"),
                        pbs(2).backup("pbs", 100, 1).backup("pbs", 101, 1))
                .fails("1 of 2 guests has no backup")
                .showing("belongs to another guest with the same ID")
                .advising("its own directory or namespace");
    }

    @Test
    void unopenedBackupIsUnknownOnlyIfItWouldCoverTheGuest() {
        BackupNode other = pbs(2).backup("pbs", 100, 1).backup("pbs", 101, 1);
        on(pbs(1).row("defect", "pbs", "100", "unopened", BackupNode.ago(1)), other)
                .isUnknown("vm:100 has a recent backup: a backup on pbs could not be opened");
        on(covered().row("defect", "pbs", "100", "unopened", BackupNode.ago(1))).passes();
        on(pbs(1).row("defect", "pbs", "100", "unopened", BackupNode.ago(9)), other)
                .fails("1 of 2 guests has no backup");
    }

    @Test
    void reusedIdNeedsOnlyABackupJob() {
        on(pbs(1).backup("pbs", 100, 1).made(101, 20).row("defect", "pbs", "101", "foreign", BackupNode.ago(21)))
                .fails("ct:101")
                .advising("make sure that these guests are in a job");
        on(pbs(1).backup("pbs", 100, 1).made(101, 20).row("defect", "pbs", "101", "foreign", BackupNode.ago(19)))
                .fails("ct:101")
                .advising("its own directory or namespace");
    }

    @Test
    void commandLiftsAndRestoresProtection() {
        on(covered().row("excluded", "101", "mp0", "bind", "/tank/a b,mp=/data").row("protected", "101"))
                .fails("ct:101")
                .advising("pct set 101 --protection 0 && pct set 101 --mp0 '/tank/a b,mp=/data,backup=0';"
                        + " pct set 101 --protection 1");
    }

    @Test
    void bindMountFailsWithTheCommandThatAcceptsIt() {
        on(pbs(2).backup("pbs", 100, 1)
                        .backup("pbs", 101, 1)
                        .row("excluded", "101", "mp0", "bind", "/tank/a b,mp=/data"))
                .fails("disks are excluded from the backups of ct:101")
                .advising("pct set 101 --mp0 '/tank/a b,mp=/data,backup=0'");
    }

    @Test
    void rawMountFailsWithTheWaiverForItsSubject() {
        on(pbs(2).backup("pbs", 100, 1).backup("pbs", 101, 1).row("shared", "101", "lxc.mount.entry", "/tank/a"))
                .fails("disks are excluded from the backups of ct:101")
                .advising("waive backup.guests --subject 'ct:101 lxc.mount.entry=/tank/a' --until")
                .withSubjects("excluded-disk ct:101 lxc.mount.entry=/tank/a share");
    }
}
