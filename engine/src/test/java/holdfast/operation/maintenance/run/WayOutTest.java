package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code --abort --accept-changes} ends a run, whichever condition stays false. */
@NullUnmarked
class WayOutTest extends SimulatedRuns {

    private static final String DEAD = "the Ceph daemon osd.1 is not running";

    private SimulatedFleet.Node first;

    @BeforeEach
    void addGuests() {
        busyCluster();
        first = fleet.nodes.get("a1");
    }

    private static SimulatedFleet.Node node(SimulatedFleet fleet) {
        return fleet.nodes.get("a1");
    }

    private static void killOsd(SimulatedFleet.Node node) {
        node.hasOsd = false;
        node.osdIsIn = true;
    }

    private static Arguments fault(String name, String returned, Consumer<SimulatedFleet> damage) {
        return Arguments.of(name, returned, damage);
    }

    /** Each fault begins with the reboot and lasts. vm:100 is under HA, and vm:101 is not. */
    static Stream<Arguments> faults() {
        String both = "vm:100 vm:101";
        return Stream.of(
                fault("node stays down", "", fleet -> fleet.after(35, () -> node(fleet).system = "off")),
                fault("boot hangs", "", fleet -> fleet.after(35, () -> node(fleet).system = "starting")),
                fault("login is refused", "", fleet -> node(fleet).refusesLogin = true),
                fault("node has no quorum", "", fleet -> node(fleet).hasQuorum = false),
                fault(
                        "cluster has no quorum",
                        "",
                        fleet -> fleet.nodes.values().forEach(node -> node.hasQuorum = false)),
                fault("other member is down", both, fleet -> fleet.nodes.get("a3").system = "off"),
                fault("unit has failed", both, fleet -> node(fleet).failedUnits.add("new.service")),
                fault("OSD is dead", both, fleet -> killOsd(node(fleet))),
                fault("OSD of another member is dead", both, fleet -> killOsd(fleet.nodes.get("a3"))),
                fault("OSD never finishes starting", both, fleet -> {
                    killOsd(node(fleet));
                    node(fleet).osdIsStarting = true;
                }),
                fault(
                        "Ceph stays degraded",
                        both,
                        fleet -> fleet.after(5, () -> fleet.cephCleanAt.put("a", Instant.MAX))),
                fault("placement groups are inactive", "", fleet -> fleet.cephIsInactive = true),
                fault("Ceph has no quorum", "", fleet -> fleet.cephHasQuorum = false),
                fault("HA service is stopped", "vm:101", fleet -> node(fleet).stoppedHaServices = Set.of("pve-ha-lrm")),
                fault("HA does not see the node", both, fleet -> node(fleet).haState = "unknown"),
                fault("HA never settles", "", fleet -> fleet.guests.get("vm:100").moving = true),
                fault("member with the guests is down", "", fleet -> fleet.nodes.get("a2").system = "off"),
                fault(
                        "unused interface is missing",
                        both,
                        fleet -> node(fleet).interfaces.clear()),
                fault(
                        "package is half installed",
                        both,
                        fleet -> node(fleet).unfinished.add("zfs")),
                fault("kernel is wrong", both, fleet -> node(fleet).kernel = "6.1"),
                fault(
                        "unused storage is missing",
                        both,
                        fleet -> node(fleet).storages.remove("nas")),
                fault(
                        "storage of the guests is missing",
                        "",
                        fleet -> node(fleet).storages.remove("local")),
                fault("node rejects guests", "", fleet -> node(fleet).rejectsGuests = true),
                fault("migration hangs", "vm:100", fleet -> fleet.jobsHang = true));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void runEndsAndListsWhatRemains(String name, String returned, Consumer<SimulatedFleet> damage)
            throws InterruptedException {
        first.afterBoot = () -> damage.accept(fleet);
        assertThat(start(EVERYTHING).getFirst().status()).isEqualTo(NodeOutcome.Status.STOPPED);

        List<NodeOutcome> outcomes = resume(accepting(EVERYTHING), true);

        assertThat(statuses(outcomes)).containsExactly("ABORTED", "NOT_STARTED", "NOT_STARTED");
        assertThat(MaintenanceState.replay(fleet.journal).step(fleet.all().getFirst()))
                .isEqualTo(Step.GATE);
        fleet.restart(Duration.ofMinutes(5));
        String left = String.join(
                "\n",
                outcomes.stream()
                        .flatMap(outcome -> Stream.concat(
                                outcome.stillSet().stream(), outcome.remarks().get(Remark.GUEST_CHANGES).stream()))
                        .toList());
        for (String guest : List.of("vm:100", "vm:101")) {
            assertThat(fleet.guests.get(guest).node.equals("a1")).as(guest).isEqualTo(returned.contains(guest));
            assertThat(left.contains(guest)).as(left).isEqualTo(!returned.contains(guest));
        }
        assertThat(left.contains("node-maintenance disable a1")).as(left).isEqualTo(first.haMaintenance);
        assertThat(left.contains("unset-group noout osd.1")).as(left).isEqualTo(first.noout);
        assertThat(left.contains("--abort run")).as(left).isEqualTo(fleet.locks.containsValue("own"));
        assertThat(reasons(outcomes)).doesNotContain("--resume", "--accept-changes", "abort again");
        assertThat(fleet.violations).isEmpty();
        assertThat(fleet.reboots).containsExactly("a1");
    }

    @Test
    void flagsAreLeftToAnotherRunThatHasTheLock() throws InterruptedException {
        first.afterBoot = () -> fleet.locks.put("a", "another run");
        start(EVERYTHING);

        NodeOutcome outcome = resume(accepting(EVERYTHING), true).getFirst();

        assertThat(outcome.status()).isEqualTo(NodeOutcome.Status.ABORTED);
        assertThat(outcome.reasons()).singleElement().asString().contains("another run has taken");
        assertThat(outcome.stillSet()).isEmpty();
        assertThat(first.noout && first.haMaintenance).isTrue();
    }

    @Test
    void guestReturnsOnlyToBridgeWithUplink() throws InterruptedException {
        for (List<String> ports : List.of(List.<String>of(), List.of("port eth2 vmbr1", "carrier eth2"))) {
            addGuests();
            fleet.guests.get("vm:101").bridge = "vmbr1";
            first.afterBoot = () -> {
                first.interfaces.removeIf(row -> row.contains("eth1"));
                first.interfaces.addAll(ports);
            };
            start(EVERYTHING);

            assertThat(reasons(resume(accepting(EVERYTHING), true)).contains("the bridge vmbr1"))
                    .isEqualTo(ports.isEmpty());
            assertThat(fleet.guests.get("vm:101").node).isEqualTo(ports.isEmpty() ? "a2" : "a1");
        }
    }

    @Test
    void lockThatRemainedWithoutQuorumIsReleasedLater() throws InterruptedException {
        first.afterBoot = () -> fleet.nodes.values().forEach(node -> node.hasQuorum = false);
        start(EVERYTHING);
        resume(accepting(EVERYTHING), true);
        assertThat(fleet.locks).isNotEmpty();
        fleet.nodes.values().forEach(node -> node.hasQuorum = true);

        assertThat(resume(EVERYTHING, true))
                .allMatch(outcome -> outcome.stillSet().isEmpty());
        assertThat(fleet.locks).isEmpty();
    }

    @Test
    void deadOsdStopsRunAndAbortAtOnce() throws InterruptedException {
        first.afterBoot = () -> killOsd(first);
        assertThat(reasons(start(EVERYTHING))).startsWith(DEAD).contains("abort the run with --accept-changes");
        Instant stopped = fleet.now();

        assertThat(reasons(resume(accepting(EVERYTHING), false)))
                .startsWith(DEAD)
                .doesNotContain("add --accept-changes");
        assertThat(reasons(resume(EVERYTHING, true))).startsWith(DEAD);

        assertThat(fleet.now()).isEqualTo(stopped);
        fleet.restart(Duration.ofMinutes(5));
        assertThat(first.haMaintenance).isTrue();
        assertThat(fleet.guests.values()).noneMatch(guest -> guest.node.equals("a1"));
        NodeOutcome ended = resume(accepting(EVERYTHING), true).getFirst();
        assertThat(ended.remarks().get(Remark.DIFFERENCES)).containsExactly(DEAD);
        assertThat(ended.remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .startsWith("Ceph is not clean");
        assertRestored("");
        assertThat(plan(EVERYTHING).get(1).refusals()).contains("Ceph is recovering");
    }

    @Test
    void abortStopsForDeadOsdOfAnotherMember() throws InterruptedException {
        first.afterBoot = () -> killOsd(fleet.nodes.get("a3"));
        start(EVERYTHING);

        assertThat(reasons(resume(EVERYTHING, true))).startsWith("the Ceph daemon osd.3 is not running");
    }

    @Test
    void startingOsdIsAwaitedAndShownFirst() throws InterruptedException {
        first.afterBoot = () -> {
            killOsd(first);
            first.osdIsStarting = true;
            fleet.after(600, () -> first.hasOsd = true);
        };

        assertThat(statuses(start(EVERYTHING))).containsOnly("DONE");
        assertThat(waits).contains(List.of("the Ceph daemon osd.1 is starting", "Ceph is recovering"));
    }

    @Test
    void repairedDifferenceIsNotReported() throws InterruptedException {
        first.afterBoot = () -> killOsd(first);
        start(EVERYTHING);
        resume(accepting(EVERYTHING), false);
        first.hasOsd = true;

        List<NodeOutcome> outcomes = resume(EVERYTHING, false);

        assertThat(statuses(outcomes)).containsOnly("DONE");
        assertThat(outcomes.getFirst().remarks().get(Remark.DIFFERENCES)).isEmpty();
    }

    @Test
    void guestWithoutItsStorageDoesNotKeepOthersAway() throws InterruptedException {
        fleet.guests.get("vm:101").storage = "nas";
        first.afterBoot = () -> first.storages.remove("nas");
        start(EVERYTHING);

        NodeOutcome outcome = resume(accepting(EVERYTHING), true).getFirst();

        assertThat(outcome.reasons()).containsExactly("vm:101 was not returned: the storage nas is not active");
        assertThat(outcome.stillSet()).singleElement().asString().contains("runs on a2", "qm migrate 101 a1");
        assertThat(fleet.guests.get("vm:100").node).isEqualTo("a1");
    }

    @Test
    void abortOnlyReportsGuestThatOperatorHasStopped() throws InterruptedException {
        first.afterBoot = () -> first.failedUnits.add("new.service");
        start(EVERYTHING);
        fleet.guests.get("vm:101").running = false;

        NodeOutcome outcome = resume(EVERYTHING, true).getFirst();

        assertThat(outcome.status()).isEqualTo(NodeOutcome.Status.ABORTED);
        assertThat(outcome.remarks().get(Remark.GUEST_CHANGES))
                .containsExactly("vm:101 is no longer running; to start it: qm start 101");
    }

    @Test
    void runWhoseLockIsGoneCanOnlyBeAborted() throws InterruptedException {
        first.afterBoot = () -> first.failedUnits.add("new.service");
        assertThat(start(EVERYTHING)).noneMatch(NodeOutcome::lostLock);
        fleet.locks.clear();

        assertThat(resume(EVERYTHING, false).getFirst().lostLock()).isTrue();
        assertThat(resume(EVERYTHING, true)).noneMatch(NodeOutcome::lostLock);
        assertRestored("");
    }

    @Test
    void interruptKeepsUnmetConditions() throws InterruptedException {
        first.afterBoot = () -> {
            first.refusesLogin = true;
            fleet.interruptAt = fleet.now().plusSeconds(300);
        };

        assertThat(start(EVERYTHING).getFirst().reasons())
                .singleElement()
                .asString()
                .startsWith("interrupted while waiting: a1 responds, but refuses the login");
    }

    @Test
    void adviceForRefusedLoginAppearsOnlyIfTheRebootDoesNotEnd() throws InterruptedException {
        first.afterBoot = () -> first.refusesLogin = true;

        assertThat(reasons(start(EVERYTHING))).contains("the key was refused");
        assertThat(waits.toString()).contains("refuses the login").doesNotContain("the key was refused");
    }
}
