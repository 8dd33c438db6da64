package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Phase;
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
final class TunnelLimiterTest {

    private static final Duration STANDSTILL = Duration.ofSeconds(20);

    private final AtomicLong now = new AtomicLong();
    private final TunnelLimiter tunnels = new TunnelLimiter(now::get);

    /** Starts as many logins as are currently allowed. */
    private List<TunnelLimiter.Slot> begin() {
        List<TunnelLimiter.Slot> all = free();
        all.forEach(turn -> turn.reached(Phase.CONNECT));
        return all;
    }

    private List<TunnelLimiter.Slot> free() {
        return Stream.generate(tunnels::tryEnter)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    /** Opens as many connections as are allowed. */
    private List<TunnelLimiter.Slot> fill() {
        List<TunnelLimiter.Slot> all = new ArrayList<>();
        for (List<TunnelLimiter.Slot> some = begin(); !some.isEmpty(); some = begin()) {
            some.forEach(TunnelLimiter.Slot::loggedIn);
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
            List<TunnelLimiter.Slot> all = fill();
            sizes.add(all.size());
            all.forEach(TunnelLimiter.Slot::release);
        }
        return sizes;
    }

    private static FutureTask<TunnelLimiter.Slot> waiting(Callable<TunnelLimiter.Slot> enter) throws Exception {
        FutureTask<TunnelLimiter.Slot> task = new FutureTask<>(enter);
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
        assertThat(rounds(7)).containsExactly(10, 20, 40, 80, 160, TunnelLimiter.MAX_LIMIT, TunnelLimiter.MAX_LIMIT);
        assertThat(begin()).hasSize(TunnelLimiter.MIN_LIMIT);
    }

    @Test
    void waitersGetFreedSlotsWithinLimit() throws Exception {
        List<TunnelLimiter.Slot> first = begin();
        List<FutureTask<TunnelLimiter.Slot>> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            all.add(waiting(() -> tunnels.enter(STANDSTILL)));
        }
        first.subList(0, 3).forEach(TunnelLimiter.Slot::release);
        first.getFirst().release();
        for (FutureTask<TunnelLimiter.Slot> one : all) {
            assertThat(one.get()).isNotIn(first);
        }
        assertThat(begin()).isEmpty();
    }

    @Test
    void unreachableHostsDoNotBlockLogins() {
        begin();
        now.addAndGet(TunnelLimiter.SLOW.toNanos());
        assertThat(rounds(2)).containsExactly(10, 20);
    }

    @Test
    void loginWaitingForPromptIsNotConsideredDead() {
        TunnelLimiter.Slot first = free().getFirst();
        first.reached(Phase.CONNECT);
        first.reached(Phase.AUTHENTICATE);
        now.addAndGet(TunnelLimiter.SLOW.toNanos());
        assertThat(begin()).isEmpty();
    }

    @Test
    void loginsSlowedByOtherTrafficReduceLimit() {
        rounds(3);
        List<TunnelLimiter.Slot> before = begin();
        before.forEach(TunnelLimiter.Slot::loggedIn);
        List<TunnelLimiter.Slot> slow = begin();
        now.addAndGet(TunnelLimiter.SLOW.toNanos());
        assertThat(begin()).isEmpty();

        slow.forEach(TunnelLimiter.Slot::loggedIn);
        slow.forEach(TunnelLimiter.Slot::release);
        before.forEach(TunnelLimiter.Slot::release);
        assertThat(rounds(2)).containsExactly(15, 30);
    }

    @Test
    void connectionRefusedUnderLoadIsRetriedAtLowLoad() throws Exception {
        rounds(2);
        List<TunnelLimiter.Slot> all = fill();
        all.getLast().release();
        assertThat(all.getLast().refused()).isTrue();
        assertThat(begin()).isEmpty();
        all.forEach(TunnelLimiter.Slot::release);
        FutureTask<TunnelLimiter.Slot> again = waiting(() -> tunnels.enterAmongFew(STANDSTILL));

        now.addAndGet(TunnelLimiter.SLOW.toNanos());
        again.get().release();
        assertThat(again.get().refused()).isFalse();
    }

    /** A fix keeps its session open while it verifies the change over a new one. */
    @Test
    void urgentLoginBypassesLimitAndThrottlesOthers() throws InterruptedException {
        rounds(2);
        List<TunnelLimiter.Slot> all = fill();
        TunnelLimiter.Slot urgent = tunnels.enterUrgently();
        urgent.loggedIn();
        all.forEach(TunnelLimiter.Slot::release);
        assertThat(rounds(2)).containsOnly(TunnelLimiter.MIN_LIMIT - 1);
        urgent.release();
        assertThat(rounds(2)).containsExactly(10, 20);
    }

    @Test
    void urgentLoginsAreLimitedButNotBlockedByDeadHosts() throws Exception {
        for (int i = 0; i < TunnelLimiter.MIN_LIMIT; i++) {
            tunnels.enterUrgently().reached(Phase.CONNECT);
        }
        FutureTask<TunnelLimiter.Slot> next = waiting(tunnels::enterUrgently);
        now.addAndGet(TunnelLimiter.SLOW.toNanos());
        assertThat(next.get()).isNotNull();
    }

    @Test
    void stallAdmitsOneMoreConnection() throws InterruptedException {
        fill();
        now.addAndGet(STANDSTILL.toNanos());
        tunnels.enter(STANDSTILL).release();
        assertThat(begin()).as("the earlier connections are still open").isEmpty();
    }
}
