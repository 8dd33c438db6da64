package holdfast.operation.maintenance.run;

import static holdfast.audit.scan.Runs.finding;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding.Status;
import holdfast.model.proxmox.MigrationPrecondition.Disk;
import holdfast.model.proxmox.StartupOrder;
import holdfast.model.quorum.MoveObstacle;
import holdfast.operation.maintenance.CephRecovery;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.GuestPlanner;
import holdfast.operation.maintenance.OpenFinding;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.QuorumServer;
import holdfast.operation.maintenance.SshOperations;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.ScriptFile;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The parsers, on output that was recorded on Proxmox VE 9.2 with Ceph 18. */
class NodeOutputTest {

    private static final String CEPH = ScriptFile.beside(NodeOutputTest.class, "ceph-status.json");
    private static final String OSDS = ScriptFile.beside(NodeOutputTest.class, "osds.txt");
    private static final String SIMULATION = ScriptFile.beside(NodeOutputTest.class, "simulation.txt");
    private static final String TASKS =
            "[{\"id\":\"103\",\"node\":\"pve3\",\"starttime\":1798326077,\"status\":\"RUNNING\",\"type\":\"qmigrate\"}]";

    @Test
    void cephIsCleanDespiteNoout() {
        assertThat(CephRecovery.parse(CEPH, OSDS))
                .isEqualTo(new CephRecovery(List.of(), List.of(), Set.of(), Set.of("noout osd.2")));
        assertThat(CephRecovery.parse(CEPH.replace("active+clean", "active+clean+scrubbing+deep"), OSDS)
                        .faults())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            active+clean     | active+undersized+degraded | 17 placement groups
            active+clean     | stale+active+clean         | 17 placement groups
            pgs_by_state     | renamed                    | 17 placement groups
            "available":true | "available":false          | no active manager
            "num_mons":3     | "num_mons":4               | out of quorum
            HEALTH_WARN      | HEALTH_ERR                 | HEALTH_ERR
            osd.1 up         | osd.1 down                 | osd.1 is down
            """)
    void cephIsNotClean(String recorded, String changed, String fault) {
        assertThat(CephRecovery.parse(CEPH.replace(recorded, changed), OSDS.replace(recorded, changed))
                        .faults())
                .singleElement()
                .asString()
                .contains(fault);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "OSD_OUT_OF_ORDER_FULL"                                                     | HEALTH_ERR: OSD_OUT_OF_ORDER_FULL
            "AUTH_INSECURE_SERVICE_KEY_TYPE"                                            |
            "OSD_FLAGS":{"severity":"HEALTH_WARN"},"AUTH_INSECURE_SERVICE_TICKETS"      |
            "AUTH_INSECURE_SERVICE_TICKETS":{"severity":"HEALTH_ERR"},"OSD_FULL"        | HEALTH_ERR: OSD_FULL
            "AUTH_INSECURE_GLOBAL_ID_RECLAIM"                                           | HEALTH_ERR: AUTH_INSECURE_GLOBAL_ID_RECLAIM
            """)
    void onlyErrorsOfKeyMigrationAreAccepted(String checks, @Nullable String fault) {
        String status = ScriptFile.beside(NodeOutputTest.class, "ceph-status-error.json");
        assertThat(CephRecovery.parse(status.replace("\"OSD_OUT_OF_ORDER_FULL\"", checks), OSDS)
                        .faults())
                .isEqualTo(fault == null ? List.of() : List.of("Ceph reports " + fault + "; see ceph health detail"));
    }

    @Test
    void likelyCauseComesBeforePlacementGroups() {
        CephRecovery ceph = CephRecovery.parse(
                CEPH.replace("active+clean", "active+undersized+degraded"),
                "flags noout,norecover,sortbitwise\n" + OSDS.replace("osd.1 up", "osd.1 down"));

        assertThat(ceph.faults())
                .satisfiesExactly(
                        flag -> assertThat(flag).endsWith("ceph osd unset norecover"),
                        osd -> assertThat(osd).isEqualTo("osd.1 is down"),
                        groups -> assertThat(groups).contains("17 placement groups"));
        assertThat(ceph.unavailable()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"undersized+degraded+peered", "stale+active+clean", "unknown"})
    void placementGroupsAreNotActive(String state) {
        assertThat(CephRecovery.parse(CEPH.replace("active+clean", state), OSDS).unavailable())
                .containsExactly("Ceph has 17 placement groups that are not active");
    }

    @Test
    void destroyedOsdIsRecognized() throws IOException {
        assertThat(recorded("destroyed")).isEqualTo(CephRecovery.ABSENT);
    }

    @Test
    void deadOsdLeavesPlacementGroupsActive() throws IOException {
        CephRecovery ceph = recorded("dead");

        assertThat(ceph.faults())
                .containsExactly("osd.0 is down", "Ceph has 8 placement groups that are not active+clean");
        assertThat(ceph.unavailable()).isEmpty();
    }

    @Test
    void blockingFlagsAreNoFaultWhileCephIsClean() throws IOException {
        CephRecovery ceph = recorded("flags");

        assertThat(ceph.faults()).isEmpty();
        assertThat(ceph.blockingFlags(List.of("osd.0")))
                .map(flag -> flag.replaceFirst(".*: ceph osd ", ""))
                .containsExactly("unset norecover", "unset nobackfill", "unset-group noup osd.0");
    }

    private static CephRecovery recorded(String state) throws IOException {
        Process awk = new ProcessBuilder("/bin/sh", "-c", CephRecovery.OSD_COLUMNS).start();
        try (OutputStream input = awk.getOutputStream()) {
            input.write(ScriptFile.beside(NodeOutputTest.class, "osd-dump-%s.txt".formatted(state))
                    .getBytes(UTF_8));
        }
        return CephRecovery.parse(
                ScriptFile.beside(NodeOutputTest.class, "ceph-status-%s.json".formatted(state)),
                new String(awk.getInputStream().readAllBytes(), UTF_8));
    }

    @Test
    void diskMustFitOnItsOwnNodeAtFullSize() {
        GuestMove move = new GuestMove(
                "vm:100", false, StartupOrder.NONE, new GuestMove.Stays(new MoveObstacle.Stated("unplaced")));
        List<Disk> thin = List.of(new Disk("local-lvm:vm-100-disk-0", 100, 40, true));
        Map<String, Long> home = new HashMap<>(Map.of("local-lvm", 100L));
        GuestMove first = GuestPlanner.returning(move, "pve2", thin, home);
        assertThat(first.disks()).isEqualTo(Map.of("local-lvm", 100L));
        assertThat(GuestPlanner.returning(move, "pve2", thin, home)
                        .obstacle()
                        .orElseThrow()
                        .text())
                .contains("could not return");
    }

    @Test
    void incompleteOutputIsRejected() {
        assertThatThrownBy(() -> CephRecovery.parse(CEPH, "")).hasMessageContaining("different numbers");
        assertThatThrownBy(() -> CephRecovery.parse(CEPH, OSDS.replace("exists", "other")))
                .hasMessageContaining("unrecognized");
        assertThatThrownBy(() -> PackageChange.simulated("")).hasMessageContaining("no summary");
        assertThatThrownBy(() -> PackageChange.simulated(SIMULATION + "Remv ?\n"))
                .hasMessageContaining("unrecognized");
        assertThatThrownBy(() -> SshOperations.tasks("pve3", true, "")).hasMessageContaining("not a JSON array");
    }

    @Test
    void simulationListsChanges() {
        assertThat(PackageChange.simulated(SIMULATION))
                .hasSize(3)
                .startsWith(new PackageChange("pve-cluster", "9.1.6+roll1", "9.1.6+roll3"))
                .allMatch(change -> change.refusal().isEmpty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Remv proxmox-ve [9.0.0]                                      | would remove proxmox-ve
            Remv proxmox-backup-server [4.0.14-1]                        | would remove proxmox-backup-server
            Inst base-files [12.4+deb12u5] (13.8 Debian:13/stable [all]) | major release of base-files
            Inst ceph-base [18.2.4-pve3] (19.2.0-pve2 Proxmox [amd64])   | major release of ceph-base
            """)
    void harmfulChangeIsRefused(String line, String reason) {
        assertThat(PackageChange.simulated(SIMULATION + line).getLast().refusal())
                .get()
                .asString()
                .contains(reason);
    }

    @Test
    void consolesAndOtherMembersWorkDoNotBlock() throws NodeException {
        assertThat(SshOperations.tasks("pve3", false, TASKS))
                .containsExactly("the task qmigrate 103 is running on pve3");
        assertThat(SshOperations.tasks("pve3", true, TASKS.replace("qmigrate", "qmclone")))
                .hasSize(1);
        assertThat(SshOperations.tasks("pve3", false, TASKS.replace("qmigrate", "qmclone")))
                .isEmpty();
        assertThat(SshOperations.tasks("pve3", false, TASKS.replace("qmigrate", "srvrestart")))
                .hasSize(1);
        assertThat(SshOperations.tasks("pve3", true, TASKS.replace("qmigrate", "vncproxy")))
                .isEmpty();
    }

    @Test
    void quorumServerIsNeededWhileAMemberIsAbsent() {
        String healthy = ScriptFile.beside(NodeOutputTest.class, "qnetd-healthy.txt");
        String absent = ScriptFile.beside(NodeOutputTest.class, "qnetd-absent.txt");
        assertThat(QuorumServer.parse("")).isEmpty();
        assertThat(QuorumServer.parse("active\n")).contains(new QuorumServer(List.of()));
        assertThat(QuorumServer.parse("active\n" + healthy)).contains(new QuorumServer(List.of()));
        assertThat(QuorumServer.parse("active\n" + healthy.replace("g9", "other") + absent)
                        .orElseThrow()
                        .obstacles())
                .singleElement()
                .asString()
                .contains("cluster g9, in which a member is absent");
    }

    @Test
    void unrecognizedQuorumServerOutputIsNotSafe() {
        assertThatThrownBy(() -> QuorumServer.parse("active\nCan't connect")).hasMessageContaining("not recognized");
        assertThat(QuorumServer.parse("active\nCluster \"g9\":\n").orElseThrow().obstacles())
                .hasSize(1);
    }

    @Test
    void pendingRebootIsSeenDespiteWaiverOrPinnedChecks() {
        String pinned = "new and not counted, would fail: another kernel is selected";
        assertThat(Stream.of(
                                finding(Gate.RUNNING, Severity.HIGH, Status.WAIVED, "waived"),
                                finding(Gate.RUNNING, Severity.HIGH, Status.SKIP, pinned),
                                finding(Gate.RUNNING, Severity.HIGH, Status.SKIP, "does not apply"),
                                finding(Gate.RUNNING, Severity.HIGH, Status.PASS, "current"),
                                finding("sshd.crypto", Severity.HIGH, Status.WAIVED, "weak cipher"))
                        .flatMap(finding -> OpenFinding.of(finding).stream()))
                .containsExactly(
                        SimulatedFleet.finding(Gate.RUNNING, true, false, "waived", List.of()),
                        SimulatedFleet.finding(Gate.RUNNING, true, false, pinned, List.of()));
    }
}
