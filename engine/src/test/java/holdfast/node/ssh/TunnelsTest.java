package holdfast.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.node.Phase;
import holdfast.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waiting for a free tunnel is never reported as a node failure and never blocks indefinitely. */
@Timeout(30)
final class TunnelsTest {

    private static final Duration STANDSTILL = Duration.ofSeconds(20);

    private final AtomicLong now = new AtomicLong();
    private final Tunnels tunnels = new Tunnels(now::get);

    /** Starts as many logins as are currently allowed. */
    private List<Tunnels.Turn> begin() {
        List<Tunnels.Turn> all = free();
        all.forEach(turn -> turn.reached(Phase.CONNECT));
        return all;
    }

    private List<Tunnels.Turn> free() {
        return Stream.generate(tunnels::tryEnter)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    /** Opens as many connections as are allowed. */
    private List<Tunnels.Turn> fill() {
        List<Tunnels.Turn> all = new ArrayList<>();
        for (List<Tunnels.Turn> some = begin(); !some.isEmpty(); some = begin()) {
            some.forEach(Tunnels.Turn::loggedIn);
            all.addAll(some);
        }
        return all;
    }

    /**
     * Returns the number of concurrent connections in each of {@code count} rounds of opening and closing all of them.
     */
    private List<Integer> rounds(int count) {
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<Tunnels.Turn> all = fill();
            sizes.add(all.size());
            all.forEach(Tunnels.Turn::leave);
        }
        return sizes;
    }

    private static FutureTask<Tunnels.Turn> waiting(Callable<Tunnels.Turn> enter) throws Exception {
        FutureTask<Tunnels.Turn> task = new FutureTask<>(enter);
        Thread thread = Thread.ofPlatform().daemon().start(task);
        Await.until(
                "the thread waits or has entered",
                () -> task.isDone()
                        || thread.getState() == Thread.State.WAITING
                        || thread.getState() == Thread.State.TIMED_WAITING);
        assertThat(task).isNotDone();
        return task;
    }

    @Test
    void connectionLimitGrowsButLoginLimitStaysLow() {
        assertThat(rounds(7)).containsExactly(10, 20, 40, 80, 160, Tunnels.MOST, Tunnels.MOST);
        assertThat(begin()).hasSize(Tunnels.FEW);
    }

    @Test
    void waitersGetFreedSlotsWithinLimit() throws Exception {
        List<Tunnels.Turn> first = begin();
        List<FutureTask<Tunnels.Turn>> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            all.add(waiting(() -> tunnels.enter(STANDSTILL)));
        }
        first.subList(0, 3).forEach(Tunnels.Turn::leave);
        first.getFirst().leave();
        for (FutureTask<Tunnels.Turn> one : all) {
            assertThat(one.get()).isNotIn(first);
        }
        assertThat(begin()).isEmpty();
    }

    @Test
    void unreachableHostsDoNotBlockLogins() {
        begin();
        now.addAndGet(Tunnels.SLOW.toNanos());
        assertThat(rounds(2)).containsExactly(10, 20);
    }

    @Test
    void loginWaitingForPromptIsNotConsideredDead() {
        Tunnels.Turn first = free().getFirst();
        first.reached(Phase.CONNECT);
        first.reached(Phase.AUTHENTICATE);
        now.addAndGet(Tunnels.SLOW.toNanos());
        assertThat(begin()).isEmpty();
    }

    @Test
    void loginsSlowedByOtherTrafficReduceLimit() {
        rounds(3);
        List<Tunnels.Turn> before = begin();
        before.forEach(Tunnels.Turn::loggedIn);
        List<Tunnels.Turn> slow = begin();
        now.addAndGet(Tunnels.SLOW.toNanos());
        assertThat(begin()).isEmpty();

        slow.forEach(Tunnels.Turn::loggedIn);
        slow.forEach(Tunnels.Turn::leave);
        before.forEach(Tunnels.Turn::leave);
        assertThat(rounds(2)).containsExactly(15, 30);
    }

    @Test
    void connectionRefusedUnderLoadIsRetriedAtLowLoad() throws Exception {
        rounds(2);
        List<Tunnels.Turn> all = fill();
        all.getLast().leave();
        assertThat(all.getLast().refused()).isTrue();
        assertThat(begin()).isEmpty();
        all.forEach(Tunnels.Turn::leave);
        FutureTask<Tunnels.Turn> again = waiting(() -> tunnels.enterAmongFew(STANDSTILL));

        now.addAndGet(Tunnels.SLOW.toNanos());
        again.get().leave();
        assertThat(again.get().refused()).isFalse();
    }

    /** A fix keeps its session open while it verifies the change over a new one. */
    @Test
    void urgentLoginBypassesLimitAndThrottlesOthers() throws InterruptedException {
        rounds(2);
        List<Tunnels.Turn> all = fill();
        Tunnels.Turn proof = tunnels.enterUrgently();
        proof.loggedIn();
        all.forEach(Tunnels.Turn::leave);
        assertThat(rounds(2)).containsOnly(Tunnels.FEW - 1);
        proof.leave();
        assertThat(rounds(2)).containsExactly(10, 20);
    }

    @Test
    void urgentLoginsAreLimitedButNotBlockedByDeadHosts() throws Exception {
        for (int i = 0; i < Tunnels.FEW; i++) {
            tunnels.enterUrgently().reached(Phase.CONNECT);
        }
        FutureTask<Tunnels.Turn> next = waiting(tunnels::enterUrgently);
        now.addAndGet(Tunnels.SLOW.toNanos());
        assertThat(next.get()).isNotNull();
    }

    @Test
    void stallAdmitsOneMoreConnection() throws InterruptedException {
        fill();
        now.addAndGet(STANDSTILL.toNanos());
        tunnels.enter(STANDSTILL).leave();
        assertThat(begin()).as("the earlier connections are still open").isEmpty();
    }
}
