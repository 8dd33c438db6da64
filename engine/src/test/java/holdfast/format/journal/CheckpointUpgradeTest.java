package holdfast.format.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.model.proxmox.StartupOrder;
import holdfast.model.quorum.MoveObstacle;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.StoredLines;
import holdfast.operation.maintenance.ApprovedAction;
import holdfast.operation.maintenance.BridgePort;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.LockProgress;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MountUse;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.NodeResource;
import holdfast.operation.maintenance.PackageChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checkpoints of version 1 are read as typed values. */
final class CheckpointUpgradeTest {

    /** Also verifies that the result survives being written in the current version. */
    private static Checkpoint read(Map<String, List<String>> values) {
        Checkpoint read = Checkpoint.of((Entry.Checkpoint)
                StoredLines.read(Map.of("type", "checkpoint", "target", "pve1", "step", "noout", "values", values)));
        assertThat(Checkpoint.of(read.entry(Instant.EPOCH, "pve1"))).isEqualTo(read);
        return read;
    }

    @Test
    void requestIsJoinedFromItsKeys() {
        Checkpoint run = read(Map.of(
                "origin", List.of("first"),
                "attempt", List.of("2"),
                "request", List.of("true", "if-needed", "", "true", "shutdown", "PT30M", "PT3M"),
                "pause", List.of("drained"),
                "deadline", List.of("2027-01-01T05:00:00Z"),
                "local-disks", List.of("true"),
                "allowed-removals", List.of("chrony"),
                "assumed-mounts", List.of("/mnt/my nas")));

        assertThat(run.get(CheckpointKey.ORIGIN)).contains("first");
        assertThat(run.get(CheckpointKey.ATTEMPT)).isEqualTo(2);
        assertThat(run.get(CheckpointKey.REQUEST))
                .contains(new MaintenanceRequest(
                        /* upgrade= */ true,
                        MaintenanceRequest.Reboot.IF_NEEDED,
                        Optional.empty(),
                        /* restartContainers= */ true,
                        MaintenanceRequest.Unmovable.SHUTDOWN,
                        Duration.ofMinutes(30),
                        Duration.ofMinutes(3),
                        /* localDisks= */ true,
                        MaintenanceRequest.Pause.DRAINED,
                        Optional.of(Instant.parse("2027-01-01T05:00:00Z")),
                        /* acceptChanges= */ false,
                        List.of("chrony"),
                        /* inPlace= */ false,
                        List.of(),
                        List.of("/mnt/my nas"),
                        List.of()));
    }

    @Test
    void guestsKeepTheirCourseAndMayNeedAnyStorageIfTheirNeedsWereNotRecorded() {
        Checkpoint node = read(Map.of(
                "guests",
                        List.of(
                                "vm:100 shutdown ha the other members lack memory",
                                "ct:200 restart -,order=1,up=5,copies:local-lvm:100,stays-away pve2"),
                "guest-needs", List.of("ct:200 local-lvm vmbr0"),
                "working", List.of("port eno1 vmbr0", "storage nas"),
                "planned", List.of("ct:200 pve2")));

        assertThat(node.guests())
                .containsExactly(
                        new GuestMove(
                                "vm:100",
                                true,
                                StartupOrder.NONE,
                                new GuestMove.Stays(new MoveObstacle.Stated("the other members lack memory"))),
                        new GuestMove(
                                "ct:200",
                                false,
                                StartupOrder.parse("order=1,up=5"),
                                new GuestMove.Moves("pve2", Map.of("local-lvm", 100L), GuestMove.Return.NODE_TOO_OLD)));
        assertThat(node.get(CheckpointKey.GUEST_NEEDS))
                .isEqualTo(Map.of("vm:100", List.of("nas"), "ct:200", List.of("local-lvm", "vmbr0")));
        assertThat(node.get(CheckpointKey.WORKING))
                .containsExactly(
                        new NodeResource(NodeResource.Kind.PORT, "eno1", "vmbr0"), NodeResource.Kind.STORAGE.of("nas"));
        assertThat(node.get(CheckpointKey.PLANNED)).isEqualTo(Map.of("ct:200", "pve2"));
    }

    @Test
    void rowsBecomeRecords() {
        Checkpoint node = read(Map.of(
                "node", List.of("pve1", "lab", "pve2"),
                "approved", List.of("restart ct:200", "remove chrony"),
                "packages", List.of("sudo  1.9", "chrony 4.3 "),
                "running", List.of("tap100i0 vmbr0", "vm:100"),
                "mounts", List.of("nas /mnt/my nas"),
                "served-by-guests", List.of("storage nas"),
                "ha-maintenance", List.of("pve1")));

        assertThat(node.get(CheckpointKey.NODE)).contains(new MaintainedNode.Identity("pve1", "lab", List.of("pve2")));
        assertThat(node.get(CheckpointKey.APPROVED))
                .containsExactly(
                        new ApprovedAction(ApprovedAction.Action.RESTART, "ct:200"),
                        ApprovedAction.removalOf("chrony"));
        assertThat(node.get(CheckpointKey.PACKAGES))
                .containsExactly(new PackageChange("sudo", "", "1.9"), new PackageChange("chrony", "4.3", ""));
        assertThat(node.get(CheckpointKey.RUNNING)).containsExactly("vm:100");
        assertThat(node.get(CheckpointKey.GUEST_PORTS)).containsExactly(new BridgePort("tap100i0", "vmbr0"));
        assertThat(node.get(CheckpointKey.MOUNTS)).containsExactly(new MountUse("nas", "/mnt/my nas"));
        assertThat(node.get(CheckpointKey.SERVED_BY_GUESTS)).containsExactly("nas");
        assertThat(node.get(CheckpointKey.HA_MAINTENANCE)).isTrue();
    }

    @Test
    void faultsThatWereNotRecordedDifferFromNone() {
        Checkpoint node = read(Map.of("findings", List.of("firewall.enabled fail", "host.boots unknown")));

        assertThat(node.get(CheckpointKey.FAILED_CHECKS)).containsExactly("firewall.enabled");
        assertThat(node.get(CheckpointKey.UNKNOWN_CHECKS)).containsExactly("host.boots");
        assertThat(node.get(CheckpointKey.FAULTS)).isEmpty();
        assertThat(read(Map.of("faults", List.of("0a1b"))).get(CheckpointKey.FAULTS))
                .contains(new CheckpointKey.KnownFaults(List.of("0a1b")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KERNEL           | 6.8.12-1-pve | the node booted kernel 6.8.12-1-pve instead of 6.8.12-9-pve
            KERNEL_UNKNOWN   | ''           | the version of the running kernel could not be read
            INTERFACE        | eno1         | the interface eno1, a port of vmbr0, is missing or down
            INTERFACE        | eno1         | the interface eno1 is missing or down
            CARRIER          | eno1         | the interface eno1 has no carrier
            PORT             | eno1         | the interface eno1 is no longer a port of bond0
            STORAGE          | nas          | the storage nas is not active
            STORAGES_UNKNOWN | ''           | the storages cannot be listed (pvesm status)
            MOUNT            | /mnt/my nas  | /mnt/my nas is not mounted as before, or does not respond; mount it again for vm:100
            HIDDEN_STORAGE   | nas          | the storage nas was on the root file system, and another mount now hides its files
            MOUNTS_UNKNOWN   | ''           | the mounts cannot be read (findmnt)
            PACKAGE          | sudo         | the package sudo is not fully installed
            CEPH_DAEMON      | osd.1        | the Ceph daemon osd.1 is not running
            GUEST            | vm:100       | vm:100 no longer runs on this node
            GUEST_PORT       | tap100i0     | the interface tap100i0 of vm:100 is down or no longer a port of vmbr0
            GUEST_PORT       | eno1         | the interface eno1 is down or no longer a port of vmbr0
            OTHER            | no route     | no route
            """)
    void acceptedSentenceStaysAccepted(NodeDifference.Kind kind, String subject, String sentence) {
        List<NodeDifference> accepted =
                read(Map.of("differences", List.of(sentence))).get(CheckpointKey.DIFFERENCES);

        assertThat(kind.of(subject).isAmong(accepted)).isTrue();
        assertThat(kind.of("another").isAmong(accepted)).isFalse();
        assertThat(NodeDifference.describeAll(accepted)).containsExactly(sentence);
    }

    @Test
    void invalidValueMakesTheLineCorrupt() {
        assertThatThrownBy(() -> read(Map.of("guests", List.of("vm:100"))))
                .hasMessageContaining("not a valid 'checkpoint' entry");
    }

    @Test
    void lockOfVersionOneCanStillBeAborted() {
        LockProgress progress = LockProgress.parse("""
                {"member":"pve1","step":"noout","guests":["vm:100 migrate - pve2"],"paused":["true"],"noout":["osd.0"]}""").orElseThrow();

        assertThat(progress.checkpoint().get(CheckpointKey.NOOUT)).containsExactly("osd.0");
        assertThat(progress.checkpoint().guests().getFirst().target()).contains("pve2");
        assertThat(LockProgress.parse(progress.text())).contains(progress);
    }
}
