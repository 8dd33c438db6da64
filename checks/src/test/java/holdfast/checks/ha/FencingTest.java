package holdfast.checks.ha;

import static holdfast.testkit.Answers.absent;
import static holdfast.testkit.Answers.finished;
import static holdfast.testkit.Answers.section;
import static holdfast.testkit.CheckBench.bench;

import holdfast.check.Severity;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.RecordedMember;
import org.junit.jupiter.api.Test;

final class FencingTest {

    private static final String MANAGED = "vm: 100\n\tstate started\n";
    private static final String STORAGES = "nfs: nas\n\nlvmthin: local-lvm\n\nzfspool: tank\n";

    /** A member of three whose HA agent is active, with a guest that runs there. */
    private static FakeSource member(String name, String managed, String watchdog, String disk, String replication) {
        return RecordedMember.of("quorate", name)
                .answers(
                        "cluster.files",
                        absent("corosync.conf")
                                + section("vmlist", "{\"version\": 1}\n")
                                + absent("manager")
                                + section("agents", name + "\t{\"mode\":\"active\",\"state\":\"active\"}\n")
                                + section("authority", "", 2)
                                + finished())
                .answers(
                        "cluster.member-load",
                        section("ceph-running", "")
                                + section("ceph", "")
                                + section("memory", "MemAvailable: 1024 kB\n")
                                + section("interfaces", "vmbr0\n")
                                + section("watchdog", watchdog)
                                + section("storages", STORAGES)
                                + (managed.isEmpty() ? absent("resources") : section("resources", managed))
                                + absent("groups")
                                + absent("rules")
                                + section("replication", replication)
                                + section("synced", "100 pve3\n")
                                + section("mappings", "")
                                + section("guest vm:100", "scsi0: " + disk + ":vm-100-disk-0\n")
                                + finished());
    }

    private static CheckBench on(String watchdog, String disk, String replication) {
        return bench(
                new Fencing(),
                member("pve1", MANAGED, watchdog, disk, replication),
                member("pve2", MANAGED, "open\narmed\n", "nas", replication));
    }

    @Test
    void anArmedWatchdogAndDisksThatOthersReachPass() {
        on("open\narmed\n", "nas", "").passes().neverPassesUnread();
        on("open\narmed\n", "tank", "local: 100-0\n\ttarget pve3\n").passes();
    }

    @Test
    void withoutGuestsUnderHaThereIsNothingToFence() {
        bench(new Fencing(), member("pve1", "", "", "local-lvm", "")).skips("HA looks after no guest");
    }

    @Test
    void aMemberWhoseWatchdogIsHeldByNobodyIsNotGuarded() {
        on("", "nas", "")
                .failsAs(Severity.HIGH, "watchdog-mux does not run on pve1")
                .advising("on pve1: systemctl status watchdog-mux")
                .refusesToMend("can reset the node");
        on("open\n", "nas", "").fails("HA's agent guards guests on pve1, and no watchdog is armed there");
    }

    @Test
    void anAgentThatWasDisarmedNeedsNoWatchdog() {
        FakeSource disarmed = member("pve1", MANAGED, "open\n", "nas", "")
                .answers(
                        "cluster.files",
                        absent("corosync.conf")
                                + section("vmlist", "{\"version\": 1}\n")
                                + absent("manager")
                                + section("agents", "pve1\t{\"mode\":\"disarm\",\"state\":\"active\"}\n")
                                + section("authority", "", 2)
                                + finished());
        bench(new Fencing(), disarmed).passes();
    }

    @Test
    void aGuestOnALocalDiskCanBeRestartedNowhere() {
        on("open\narmed\n", "local-lvm", "")
                .fails("no other member has their disks: vm:100 (local-lvm) on pve1")
                .refusesToMend("its owner's choice");
        on("open\narmed\n", "tank", "local: 101-0\n\ttarget pve3\n").fails("vm:100 (tank) on pve1");
    }

    @Test
    void aMemberThatDidNotTellIsNotTakenForGuarded() {
        bench(
                        new Fencing(),
                        member("pve1", MANAGED, "open\narmed\n", "nas", ""),
                        member("pve2", MANAGED, "open\n", "nas", "").fails("cluster.member-load", 124, ""))
                .cannotTell("pve2");
    }

    @Test
    void replicationJobThatNeverSucceededIsNoReplica() {
        on("open\narmed\n", "tank", "local: 100-0\n\ttarget pve2\n")
                .fails("vm:100 (tank: no up-to-date replica) on pve1")
                .advising("pvesr status");
        on("open\narmed\n", "local-lvm", "local: 100-0\n\ttarget pve3\n").fails("vm:100 (local-lvm) on pve1");
    }

    @Test
    void localIsoImageIsNamedWithoutTheSharedStorage() {
        on("open\narmed\n", "local:iso/debian.iso,media=cdrom\nscsi1: nas", "")
                .fails("vm:100 (ISO image in local) on pve1")
                .advising("qm set '100' --scsi0 none,media=cdrom");
    }
}
