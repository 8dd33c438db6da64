package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Phase;
import holdfast.remote.node.ssh.config.Timeouts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdmissionTest {

    private static final int SMALL_SCRIPT = 1000;
    private static final int SCAN_SCRIPT = 90_000;

    private final AtomicLong now = new AtomicLong();

    private void pass(Duration time) {
        now.addAndGet(time.toNanos());
    }

    private List<Admission.Slot> fill(Admission admission) throws InterruptedException {
        List<Admission.Slot> places = new ArrayList<>();
        while (admission.hasRoom()) {
            places.add(admission.enter());
        }
        return places;
    }

    @Test
    void connectionsNeverExceedConfiguredLimit() throws Exception {
        Admission admission = new Admission(3, SMALL_SCRIPT, now::get);
        List<Admission.Slot> places = fill(admission);
        assertThat(places).hasSize(3);
        places.forEach(place -> place.reached(Phase.PROBE));
        assertThat(admission.hasRoom()).as("they are still being read").isFalse();
        places.get(0).close();
        assertThat(admission.hasRoom()).isTrue();
    }

    @Test
    void completedLoginFreesSlotForNextLogin() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        List<Admission.Slot> places = fill(admission);
        assertThat(places).hasSizeBetween(8, 100);
        places.get(0).reached(Phase.PROBE);
        assertThat(admission.hasRoom()).isTrue();
    }

    @Test
    void unreachableAndQueuedNodesDoNotBlockLogins() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        List<Admission.Slot> places = fill(admission);
        int logins = places.size();
        places.get(0).reached(Phase.WAIT);
        assertThat(fill(admission)).hasSize(1);
        places.forEach(place -> place.reached(Phase.CONNECT));
        pass(Duration.ofSeconds(3));
        List<Admission.Slot> more = fill(admission);
        assertThat(more).as("none of the connecting nodes responds").hasSize(logins - 1);
        more.get(0).close();
        places.get(0).reached(Phase.HOST_KEY);
        assertThat(admission.hasRoom()).as("one node has responded after all").isFalse();
    }

    /** Starts as many logins as allowed and completes them shortly afterward. */
    private List<Admission.Slot> loggedIn(Admission admission) throws InterruptedException {
        List<Admission.Slot> places = fill(admission);
        pass(Duration.ofMillis(200));
        places.forEach(place -> place.reached(Phase.PROBE));
        return places;
    }

    @Test
    void loginLimitGrowsOnlyAfterFastLoginsUnderLoad() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        for (int expected : List.of(32, 32, 48, 72)) {
            assertThat(loggedIn(admission)).hasSize(expected);
        }
    }

    @Test
    void loginsDelayedByScriptUploadsAreNotConsideredDead() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        List<Admission.Slot> sending = loggedIn(admission);
        fill(admission).forEach(place -> place.reached(Phase.CONNECT));
        pass(Duration.ofSeconds(3));
        assertThat(admission.hasRoom()).isFalse();
        sending.subList(1, 32).forEach(Admission.Slot::close);
        assertThat(fill(admission)).as("one slow node is left").hasSize(32);
    }

    @Test
    void longRunningScriptsDoNotExcuseStalledLogins() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        loggedIn(admission).forEach(Admission.Slot::scriptArrived);
        fill(admission).forEach(place -> place.reached(Phase.CONNECT));
        pass(Duration.ofSeconds(2));
        assertThat(fill(admission)).hasSize(32);
    }

    @Test
    void stalledLoginIsDeadIfLaterOneSucceeds() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        admission.enter().reached(Phase.CONNECT);
        pass(Duration.ofMillis(1));
        assertThat(loggedIn(admission)).hasSize(31);
        pass(Duration.ofSeconds(2));
        assertThat(fill(admission)).hasSize(32);
    }

    /** A connection in {@link #longestLogin}, with the number of its messages that the link has carried. */
    private record Message(Admission.Slot slot, long begun, int number) {}

    /** Simulates 300 nodes behind one queue. Each sends five small messages to log in, and then its script. */
    private Duration longestLogin(int mbits, int scriptBytes) throws InterruptedException {
        Admission admission = new Admission(1000, scriptBytes, now::get);
        Deque<Message> link = new ArrayDeque<>();
        long longest = 0;
        for (int done = 0; done < 300; ) {
            for (Admission.Slot slot : fill(admission)) {
                slot.reached(Phase.CONNECT);
                link.add(new Message(slot, now.get(), 0));
            }
            Message next = link.remove();
            now.addAndGet((next.number() == 5 ? scriptBytes : 500) * 8000L / mbits);
            if (next.number() == 5) {
                next.slot().scriptArrived();
                next.slot().close();
                done++;
                continue;
            }
            if (next.number() == 4) {
                next.slot().reached(Phase.PROBE);
                longest = Math.max(longest, now.get() - next.begun());
            }
            link.add(new Message(next.slot(), next.begun(), next.number() + 1));
        }
        return Duration.ofNanos(longest);
    }

    @ParameterizedTest
    @CsvSource({"1, 90000", "2, 90000", "4, 90000", "1, 150000", "1, 30000"})
    void scriptsNeverDelayLoginUntilItsTimeout(int mbits, int scriptBytes) throws Exception {
        assertThat(longestLogin(mbits, scriptBytes))
                .isLessThan(Timeouts.standard().connect());
    }

    @Test
    void uploadLimitFollowsWhatTheLinkRecentlyCarried() throws Exception {
        Admission admission = new Admission(1000, SCAN_SCRIPT, now::get);
        for (int expected : List.of(6, 6, 12, 24)) {
            List<Admission.Slot> sending = loggedIn(admission);
            assertThat(sending).hasSize(expected);
            assertThat(fill(admission)).hasSize(1).allSatisfy(Admission.Slot::close);
            sending.forEach(Admission.Slot::scriptArrived);
        }
        pass(Duration.ofSeconds(6));
        assertThat(fill(admission)).hasSize(6);
    }

    @Test
    void loginBehindScriptThatJustArrivedIsNotConsideredDead() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        List<Admission.Slot> sending = loggedIn(admission);
        fill(admission).forEach(place -> place.reached(Phase.CONNECT));
        pass(Duration.ofSeconds(4));
        sending.forEach(Admission.Slot::scriptArrived);
        assertThat(admission.hasRoom()).isFalse();
    }

    @Test
    void hungLoginShellsDoNotBlockOtherNodes() throws Exception {
        Admission admission = new Admission(1000, SCAN_SCRIPT, now::get);
        loggedIn(admission);
        pass(Duration.ofSeconds(15));
        assertThat(fill(admission)).hasSize(6);
    }

    @Test
    void unreachableSiteIsNotTreatedAsSlowLink() throws Exception {
        Admission admission = new Admission(1000, SCAN_SCRIPT, now::get);
        for (int expected : List.of(6, 6, 12, 24, 32)) {
            List<Admission.Slot> places = fill(admission);
            assertThat(places).hasSize(expected);
            places.forEach(place -> place.reached(Phase.CONNECT));
            pass(Duration.ofSeconds(2));
        }
    }

    @Test
    void limitOfOneIsStrict() throws Exception {
        Admission admission = new Admission(1, SMALL_SCRIPT, now::get);
        Admission.Slot place = admission.enter();
        place.reached(Phase.CONNECT);
        pass(Duration.ofSeconds(60));
        assertThat(admission.hasRoom()).isFalse();
        place.close();
        assertThat(admission.hasRoom()).isTrue();
    }

    @Test
    void noOtherLoginStartsDuringPasswordPrompt() throws Exception {
        Admission admission = new Admission(1000, SMALL_SCRIPT, now::get);
        fill(admission);
        pass(Duration.ofMinutes(5));
        assertThat(admission.hasRoom()).isFalse();
    }

    @Test
    void unreachableNodesCountTowardLimit() throws Exception {
        Admission admission = new Admission(500, SMALL_SCRIPT, now::get);
        int all = 0;
        for (int i = 0; i < 100; i++) {
            List<Admission.Slot> places = fill(admission);
            places.forEach(place -> place.reached(Phase.CONNECT));
            all += places.size();
            pass(Duration.ofSeconds(3));
        }
        assertThat(all).isEqualTo(500);
    }

    /** Simulates a machine that handles the given number of logins per second. Any excess slows all of them down. */
    private static double settled(int perSecond, double quickest) {
        LoginLimit pace = new LoginLimit();
        for (int i = 0; i < 3000; i++) {
            double seconds = Math.max(quickest, pace.limit() / (double) perSecond);
            pace.recordLogin((long) (seconds * 1e9), true);
        }
        return pace.limit();
    }

    @Test
    void loginLimitAdaptsToMachineCapacity() {
        // With 0.2 s of latency and 300 logins per second, 60 concurrent logins are enough.
        assertThat(settled(300, 0.2)).isBetween(45.0, 200.0);
        // At 20 logins per second, no login takes longer than three seconds.
        assertThat(settled(20, 0.2)).isBetween(8.0, 60.0);
        assertThat(settled(4, 0.2)).isBetween(8.0, 12.0);
    }

    @Test
    void clusterMembersAreQueriedConcurrently() throws Exception {
        assertThat(fill(new Admission(500, SMALL_SCRIPT, now::get))).hasSize(32);
    }

    @Test
    void highLatencyIsNotMistakenForLoad() {
        LoginLimit pace = new LoginLimit();
        for (int i = 0; i < 2000; i++) {
            pace.recordLogin(i < 200 ? 5_000_000 : 300_000_000, true);
        }
        assertThat(pace.limit()).isGreaterThan(100);
    }

    @Test
    void everyNodeIsProcessedOnceWithinLimit() throws Exception {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        List<Integer> nodes = IntStream.range(0, 1000).boxed().toList();
        List<Integer> results = Parallel.onNodes(40, List.of(), nodes, (node, ticket) -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            ticket.reached(Phase.CONNECT);
            Thread.sleep(1);
            ticket.reached(Phase.PROBE);
            Thread.sleep(2);
            running.decrementAndGet();
            return -node;
        });
        assertThat(results).isEqualTo(nodes.stream().map(node -> -node).toList());
        assertThat(most.get()).isBetween(2, 40);
    }

    @Test
    void nodesThatStallAfterTheLoginDoNotHoldUpOthers() throws Exception {
        Admission admission = new Admission(1000, SCAN_SCRIPT, now::get);
        loggedIn(admission);

        assertThat(loggedIn(admission)).hasSize(1);
        assertThat(loggedIn(admission)).hasSize(5);
    }
}
