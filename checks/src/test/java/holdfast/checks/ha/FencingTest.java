package holdfast.checks.ha;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.model.proxmox.MemberLoad;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.RecordedMember;
import holdfast.testkit.Transcripts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FencingTest {

    private static final String MANAGED = "vm: 100\n\tstate started\n";
    private static final String STORAGES = "nfs: nas\n\nlvmthin: local-lvm\n\nzfspool: tank\n";

    /** Returns one of three members, with an active HA agent and a running guest. */
    private static FakeSource member(String name, String managed, String watchdog, String disk, String replication) {
        return RecordedMember.of("quorate", name)
                .outputs("cluster.corosync", corosync(3650, 4380))
                .outputs("cluster.files", files("healthy", 0))
                .outputs(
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

    private static String corosync(int token, int consensus) {
        String timeouts = "runtime.config.totem.token (u32) = %d\nruntime.config.totem.consensus (u32) = %d\n"
                .formatted(token, consensus);
        return section("map", Transcripts.corosync("quorate/corosync-cmapctl.txt") + timeouts) + finished();
    }

    private static CheckBench withCorosync(String output) {
        return bench(
                new Fencing(),
                member("pve1", MANAGED, "open\narmed\n", "nas", ""),
                member("pve2", MANAGED, "open\narmed\n", "nas", "").outputs("cluster.corosync", output));
    }

    @Test
    void timeoutsAboveLimitFail() {
        withCorosync(corosync(20_000, 25_000)).passes();
        withCorosync(corosync(20_550, 24_660))
                .fails("add up to 45.2 s on pve2")
                .withSubjects("corosync-timeouts pve2")
                .advising("token_coefficient");
    }

    @Test
    void missingTimeoutsAreUnknown() {
        withCorosync(corosync(1, 2).replace("totem.consensus", "totem.other"))
                .isUnknown("token and consensus timeouts");
    }

    /** Returns the status files of a real cluster, read this many seconds after the manager wrote its status. */
    static String files(String state, int age) {
        List<String> json =
                status(state).lines().filter(line -> line.startsWith("{")).toList();
        long written = Long.parseLong(json.getFirst().replaceAll(".*\"timestamp\":(\\d+).*", "$1"));
        return absent("corosync.conf")
                + section("vmlist", "{\"version\": 1}\n")
                + section("manager", json.getFirst())
                + section("agents", "pve1\t%s\npve2\t%s\npve3\t%s\n".formatted(json.get(1), json.get(2), json.get(3)))
                + section("now", Long.toString(written + age))
                + section("authority", "", 2)
                + finished();
    }

    private static String status(String state) {
        return Transcripts.read("ha/%s.stdout".formatted(state));
    }

    private static CheckBench withStatus(String files) {
        return bench(
                new Fencing(),
                member("pve1", MANAGED, "open\narmed\n", "nas", "").outputs("cluster.files", files));
    }

    /** Runs the check on three members; the replacement applies to the load output of pve1, where the guest runs. */
    private static CheckBench withLoad(String state, String before, String after) {
        FakeSource[] members = Stream.of("pve1", "pve2", "pve3")
                .map(name ->
                        member(name, MANAGED, "open\narmed\n", "nas", "").outputs("cluster.files", files(state, 0)))
                .toArray(FakeSource[]::new);
        String load = ((Reading.Known<Output>) members[0].output(
                        MemberLoad.PROBE.commands().findFirst().orElseThrow()))
                .value()
                .stdout();
        assertThat(load).contains(before);
        members[0].outputs("cluster.member-load", load.replace(before, after));
        return bench(new Fencing(), members);
    }

    private static CheckBench on(String watchdog, String disk, String replication) {
        return bench(
                new Fencing(),
                member("pve1", MANAGED, watchdog, disk, replication),
                member("pve2", MANAGED, "open\narmed\n", "nas", replication));
    }

    @Test
    void armedWatchdogWithSharedOrReplicatedDisksPasses() {
        on("open\narmed\n", "nas", "").passes().neverPassesUnread().detectsMutations();
        on("open\narmed\n", "tank", "local: 100-0\n\ttarget pve3\n").passes();
    }

    @Test
    void clusterWithoutHaGuestsIsSkipped() {
        bench(new Fencing(), member("pve1", "", "", "local-lvm", "")).skips("HA manages no guests");
        bench(new Fencing(), member("pve1", "vm: 100\n\tstate ignored\n", "", "local-lvm", ""))
                .skips("HA manages no guests");
    }

    @Test
    void memberWithoutArmedWatchdogFails() {
        on("", "nas", "")
                .failsAs(Severity.HIGH, "watchdog-mux is not running on pve1")
                .advising("on pve1: systemctl status watchdog-mux")
                .refusesToFix("can reset the node");
        on("open\n", "nas", "").fails("the HA agent (LRM) is active on pve1, but no watchdog is armed there");
    }

    @ParameterizedTest
    @CsvSource({
        "healthy, lrm pve3 (idle, ",
        "maintenance, lrm pve3 (maintenance mode, ",
        "disarmed, fencing disarmed, HA is disarmed",
        "daemons-stopped, lrm pve1 (restart mode, the HA agent (LRM) on pve1 is not running"
    })
    void resultAgreesWithHaManagerStatus(String state, String printed, String fault) {
        assertThat(status(state)).contains(printed);
        if (fault == null) {
            withStatus(files(state, 0)).passes();
        } else {
            withStatus(files(state, 0)).fails(fault);
        }
    }

    @Test
    void staleStatusMeansHaIsDown() {
        withStatus(files("healthy", 30)).passes();
        withStatus(files("healthy", 31)).fails("no HA manager (CRM) is active").showing("LRM) on pve2 is not running");
    }

    @Test
    void agentWithoutLockFails() {
        withStatus(files("healthy", 0).replace("\"state\":\"active\"", "\"state\":\"wait_for_agent_lock\""))
                .fails("on pve1 does not hold its lock");
    }

    @Test
    void errorStateFailsAndUnrecognizedStateIsUnknown() {
        String healthy = files("healthy", 0);
        withStatus(healthy.replace("started", "error")).fails("vm:100 on pve1 is in HA state error");
        withStatus(healthy.replace("started", "paused")).doesNotRecognize("vm:100 is 'paused'");
    }

    @Test
    void rulesBridgesAndDevicesCanPinGuestToNode() {
        String pin = "node-affinity: pin\n\tnodes %s\n\tresources vm:100\n\tstrict 1\n";
        withLoad("healthy", absent("rules"), section("rules", pin.formatted("pve1")))
                .fails("vm:100 (HA rule or group)");
        withLoad("healthy", absent("rules"), section("rules", pin.formatted("pve1,pve3")))
                .passes();
        withLoad("maintenance", absent("rules"), section("rules", pin.formatted("pve1,pve3")))
                .fails("vm:100");
        withLoad(
                        "healthy",
                        absent("rules"),
                        section(
                                "rules",
                                pin.formatted("pve1,pve2")
                                        + "\nresource-affinity: apart\n\taffinity negative\n\tresources vm:100,vm:200\n"))
                .fails("vm:100 (HA rule or group)");
        withLoad("healthy", "nfs: nas", "#nfs: old\n\nnfs: nas").passes();
        withLoad("healthy", "scsi0:", "net0: virtio=0,bridge=vmbr7\nscsi0:").fails("vm:100 (bridge vmbr7)");
        withLoad("healthy", "scsi0:", "hostpci0: mapping=gpu\nscsi0:").fails("vm:100 (mapping gpu)");
        withLoad("healthy", "scsi0:", "usb0: host=1-2\nscsi0:").fails("vm:100 (local device usb0)");
        withLoad("healthy", absent("rules"), section("rules", "zone-affinity: a\n"))
                .doesNotRecognize("zone-affinity");
    }

    @Test
    void guestOnLocalDiskCannotBeRecovered() {
        on("open\narmed\n", "local-lvm", "")
                .fails("on another member: vm:100 (local-lvm) on pve1")
                .refusesToFix("an administrator must decide where the guests run");
        on("open\narmed\n", "tank", "local: 101-0\n\ttarget pve3\n").fails("vm:100 (tank) on pve1");
    }

    @Test
    void unreadableMemberIsUnknown() {
        bench(
                        new Fencing(),
                        member("pve1", MANAGED, "open\narmed\n", "nas", ""),
                        member("pve2", MANAGED, "open\n", "nas", "").fails("cluster.member-load", 124, ""))
                .isUnknown("pve2");
    }

    @Test
    void replicationJobThatNeverSucceededDoesNotCount() {
        on("open\narmed\n", "tank", "local: 100-0\n\ttarget pve2\n")
                .fails("vm:100 (tank: no up-to-date replica) on pve1")
                .advising("pvesr status");
        on("open\narmed\n", "local-lvm", "local: 100-0\n\ttarget pve3\n").fails("vm:100 (local-lvm) on pve1");
    }

    @Test
    void localIsoImageIsReportedWithoutSharedStorage() {
        on("open\narmed\n", "local:iso/debian.iso,media=cdrom\nscsi1: nas", "")
                .fails("vm:100 (ISO image in local) on pve1")
                .advising("qm set '100' --scsi0 none,media=cdrom");
    }

    @Test
    void unarmedWatchdogDoesNotHideLocalDisk() {
        on("open\n", "local-lvm", "").fails("no watchdog is armed").fails("cannot restart these guests");
    }

    @Test
    void stoppedWatchdogDoesNotHideUnrecoverableGuest() {
        on("", "local-lvm", "")
                .fails("watchdog-mux is not running")
                .showing("further fault")
                .showing("vm:100");
    }
}
