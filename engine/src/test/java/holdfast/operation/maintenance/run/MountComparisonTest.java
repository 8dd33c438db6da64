package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.journal.Entry;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.LockProgress;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.Mount;
import holdfast.operation.maintenance.MountUse;
import holdfast.operation.maintenance.Remark;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A storage that was mounted by hand, from the plan to the return of the guests. */
@NullUnmarked
final class MountComparisonTest extends SimulatedRuns {
    private static final Mount BY_HAND = new Mount("/mnt/nas", false, true, false);
    private static final MaintenanceRequest ASSUMING = with(EVERYTHING, "assumedMounts", List.of("/mnt/nas"));
    private final SimulatedFleet.Node node = fleet.nodes.get("a1");
    private final SimulatedFleet.Guest guest = fleet.addGuest("vm:100", "a1", false);

    @BeforeEach
    void loseMountAtBoot() {
        guest.movable = false;
        guest.storage = "nas";
        node.nasMount = BY_HAND;
        node.afterBoot = () -> node.nasMount = null;
    }

    @Test
    void manualMountOfGuestRefusesOnlyReboot() throws InterruptedException {
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("vm:100", "/etc/fstab", "--assume-mounted /mnt/nas");
        assertThat(plan(request(MaintenanceRequest.Reboot.NEVER, null, false, MaintenanceRequest.Unmovable.SHUTDOWN))
                        .getFirst()
                        .refusals())
                .isEmpty();
    }

    @Test
    void guestStartsOnlyAfterItsMountHasReturned() throws InterruptedException {
        assertThat(reasons(start(ASSUMING))).contains("/mnt/nas is not mounted");
        assertThat(fleet.started).doesNotContain("start-100");
        assertThat(LockProgress.parse(fleet.progress.get("a"))
                        .orElseThrow()
                        .checkpoint()
                        .get(CheckpointKey.MOUNTS))
                .contains(new MountUse("nas", "/mnt/nas"));

        node.nasMount = BY_HAND;
        assertThat(statuses(resume(ASSUMING, false))).containsOnly("DONE");
        assertRestored("after the mount");
    }

    @Test
    void guestStartsOnlyAfterTheKeyOfItsStorageIsLoaded() throws InterruptedException {
        Mount unlocked = new Mount("/dev/zvol/tank/secret", false, true, false);
        node.nasMount = unlocked;
        node.afterBoot = () -> node.nasMount = new Mount(unlocked.point(), false, false, false);
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .singleElement()
                .asString()
                .contains(
                        "the key of the ZFS dataset tank/secret", "load-key -a", "--assume-mounted " + unlocked.point())
                .doesNotContain("fstab");

        MaintenanceRequest assuming = with(EVERYTHING, "assumedMounts", List.of(unlocked.point()));
        assertThat(reasons(start(assuming))).contains("zfs load-key tank/secret");
        assertThat(fleet.started).doesNotContain("start-100");

        node.nasMount = unlocked;
        assertThat(statuses(resume(assuming, false))).containsOnly("DONE");
    }

    @Test
    void abortLeavesOnlyGuestsOfLostMount() throws InterruptedException {
        SimulatedFleet.Guest other = fleet.addGuest("vm:101", "a1", false);
        start(ASSUMING);
        assertThat(reasons(resume(accepting(ASSUMING), true)))
                .contains("vm:100 was not returned: /mnt/nas is not mounted");
        assertThat(guest.running).isFalse();
        assertThat(other.node).isEqualTo("a1");
        assertThat(fleet.locks).isEmpty();
    }

    @Test
    void mountThatNoGuestNeedsDelaysNoGuest() throws InterruptedException {
        guest.storage = "local";
        assertThat(plan(EVERYTHING).getFirst().remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("/mnt/nas");
        assertThat(statuses(start(EVERYTHING))).startsWith("STOPPED MOVE_BACK");
        assertThat(guest.running).isTrue();
    }

    @Test
    void newMountThatHidesStorageIsDifference() throws InterruptedException {
        node.nasMount = null;
        node.afterBoot = () -> node.nasMount = BY_HAND;
        assertThat(reasons(start(EVERYTHING))).contains("the storage nas was on the root file system");
    }

    @Test
    void runWithoutRecordOfMountsResumes() throws InterruptedException {
        start(ASSUMING);
        fleet.journal.replaceAll(entry -> entry instanceof Entry.Checkpoint saved
                ? Checkpoint.of(saved).without(CheckpointKey.MOUNTS).entry(fleet.now(), saved.target())
                : entry);
        assertThat(statuses(resume(EVERYTHING, false))).containsOnly("DONE");
    }

    @Test
    void unreadableMountsKeepOnlyTheirGuestsFromAbort() throws InterruptedException {
        SimulatedFleet.Guest other = fleet.addGuest("vm:101", "a1", false);
        node.afterBoot = () -> node.mountsAreUnreadable = true;
        start(ASSUMING);
        assertThat(reasons(resume(accepting(ASSUMING), true))).contains("vm:100 was not returned");
        assertThat(other.node).isEqualTo("a1");
    }

    @Test
    void guestWaitsForMountThatAnotherGuestServes() throws InterruptedException {
        SimulatedFleet.Guest server = fleet.addGuest("vm:101", "a1", false);
        server.movable = false;
        server.serves = "nas";
        assertThat(reasons(start(ASSUMING))).contains("vm:100 cannot return yet: /mnt/nas is not mounted");
        assertThat(fleet.started).contains("start-101").doesNotContain("start-100");

        node.nasMount = BY_HAND;
        assertThat(statuses(resume(ASSUMING, false))).containsOnly("DONE");
    }

    @Test
    void guestWhoseHookscriptMountsItsStorageStartsWithoutIt() throws InterruptedException {
        start(with(EVERYTHING, "assumedStarts", List.of("100")));
        assertThat(fleet.started).contains("start-100");
    }

    @Test
    void unusedStorageMayGetItsDiskBackAtBoot() throws InterruptedException {
        guest.storage = "local";
        node.nasMount = null;
        node.afterBoot = () -> node.nasMount = BY_HAND;
        assertThat(statuses(start(EVERYTHING))).containsOnly("DONE");
    }
}
