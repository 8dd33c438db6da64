package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import holdfast.acceptance.Guest;
import holdfast.acceptance.Guest.Kind;
import holdfast.acceptance.Guests.Storage;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** One member has all guests, and is rebooted. Each kind of guest on each storage has its own line in the result. */
// Container nodes have no guests, so ./verify would prepare a cluster only to skip this class.
@Tag("exhaustive")
final class PatchNightScenarioTest extends Scenario {

    private static final String SINCE_LAST_BOOT = "/run/holdfast-acceptance-before-patch-night";

    private final List<DynamicTest> results = new ArrayList<>();
    private final Map<String, Guest> running = new LinkedHashMap<>();

    @TestFactory
    List<DynamicTest> patchNightReturnsTheGuests() {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
        Node member = cluster.last();
        startGuests(member);
        assumeFalse(running.isEmpty(), "no storage of the marker can hold a guest");
        cleanUp.endMaintenance(member);
        long start = Long.parseLong(member.sh("touch " + SINCE_LAST_BOOT + "; date +%s"));

        Invocation night = holdfast.start(
                        "maintain",
                        "--yes",
                        "-l",
                        member.name(),
                        "--reboot=always",
                        "--local-disks",
                        "--restart-containers",
                        "--wait=15m")
                .finishAfterReboots();

        assertThat(night.code()).as(night.out() + night.err()).isZero();
        cluster.awaitNodes();
        assertThat(member.has(SINCE_LAST_BOOT))
                .as("the member was not rebooted")
                .isFalse();
        assertThat(member.has("/etc/pve/priv/holdfast-maintenance"))
                .as("the lock remains")
                .isFalse();
        assertThat(member.sh("ha-manager status")).doesNotContain("maintenance");
        running.forEach((name, guest) -> results.add(dynamicTest(name, () -> assertReturned(guest, member, start))));
        return results;
    }

    private void startGuests(Node member) {
        List<Storage> storages = guests.storages();
        for (Storage storage : storages) {
            start("a VM", Kind.VM, storage, member);
            start("a container", Kind.CONTAINER, storage, member);
        }
        // The clean-up must end HA before it removes a guest, so the HA guests are created before any is handed over.
        List<Guest> managed = new ArrayList<>();
        for (Storage storage : storages) {
            if (storage.shared()) {
                start("an HA guest", Kind.VM, storage, member).ifPresent(managed::add);
            } else {
                notRun("an HA guest", storage, "the storage is not shared");
            }
        }
        if (!managed.isEmpty()) {
            guests.manageWithHa(managed, member);
        }
    }

    private Optional<Guest> start(String subject, Kind kind, Storage storage, Node member) {
        Optional<String> obstacle = guests.obstacle(kind, storage);
        if (obstacle.isPresent()) {
            notRun(subject, storage, obstacle.get());
            return Optional.empty();
        }
        Guest guest = guests.start(kind, storage, member);
        running.put(name(subject, storage), guest);
        return Optional.of(guest);
    }

    private void notRun(String subject, Storage storage, String reason) {
        results.add(dynamicTest(name(subject, storage), () -> abort(reason)));
    }

    /** The name of a storage can contain an address, so the result has its position in the marker. */
    private String name(String subject, Storage storage) {
        int position = cluster.marker().storages().indexOf(storage.name()) + 1;
        return "… %s on storage %d (%s)".formatted(subject, position, storage.type());
    }

    private void assertReturned(Guest guest, Node member, long start) {
        assertThat(guest.runsOn(member)).as("the guest runs on its member").isTrue();
        List<String> tasks = guests.tasksSince(start, guest);
        if (guest.kind() == Kind.VM) {
            assertThat(tasks).containsSubsequence("qmigrate", "qmigrate").doesNotContain("qmshutdown", "qmstop");
        } else {
            assertThat(tasks).containsSubsequence("vzmigrate", "vzmigrate");
        }
    }
}
