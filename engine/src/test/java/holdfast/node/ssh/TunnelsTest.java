package holdfast.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waiting for one of our own tunnels is never a node's trouble, and never for ever. */
@Timeout(30)
final class TunnelsTest {

    private static final Duration STANDSTILL = Duration.ofSeconds(20);

    private final AtomicLong now = new AtomicLong();
    private final Tunnels tunnels = new Tunnels(now::get);

    /** As many as may begin their login now. */
    private List<Tunnels.Turn> begin() {
        return Stream.generate(tunnels::tryEnter)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    /** As many as may be in. */
    private List<Tunnels.Turn> fill() {
        List<Tunnels.Turn> all = new ArrayList<>();
        for (List<Tunnels.Turn> some = begin(); !some.isEmpty(); some = begin()) {
            some.forEach(Tunnels.Turn::loggedIn);
            all.addAll(some);
        }
        return all;
    }

    @Test
    void fewLogInAtATimeAndManyAreIn() {
        List<Tunnels.Turn> first = begin();
        assertThat(first).hasSize(Tunnels.FEW);
        first.forEach(Tunnels.Turn::loggedIn);
        assertThat(fill()).hasSize(Tunnels.MOST - Tunnels.FEW);
        first.getFirst().leave();
        first.getFirst().leave();
        assertThat(begin()).hasSize(1);
    }

    @Test
    void whoWaitsGetsOneWhenAnotherIsIn() throws Exception {
        List<Tunnels.Turn> first = begin();
        FutureTask<Tunnels.Turn> waiting = new FutureTask<>(() -> tunnels.enter(STANDSTILL));
        Thread thread = Thread.ofPlatform().daemon().start(waiting);
        assertThat(thread.join(Duration.ofMillis(250))).isFalse();
        first.getFirst().loggedIn();
        assertThat(waiting.get()).isNotIn(first);
        assertThat(begin()).isEmpty();
    }

    @Test
    void deadHostsKeepNobodyFromLoggingIn() {
        begin();
        now.addAndGet(Tunnels.SILENCE.toNanos());
        List<Tunnels.Turn> living = begin();
        assertThat(living).hasSize(Tunnels.FEW);
        living.forEach(Tunnels.Turn::loggedIn);
        assertThat(begin()).hasSize(Tunnels.FEW);
    }

    @Test
    void loginsThatMayStandBehindOthersScriptsAreNotTakenForDead() {
        begin().forEach(Tunnels.Turn::loggedIn);
        begin();
        now.addAndGet(Tunnels.SILENCE.toNanos());
        assertThat(begin()).isEmpty();
    }

    @Test
    void eachRefusalMakesThemFewerUntilItIsTheHostsOwn() {
        List<Integer> tried = new ArrayList<>();
        for (boolean again = true; again; ) {
            List<Tunnels.Turn> all = fill();
            tried.add(all.size());
            again = all.getLast().backOff();
            all.forEach(Tunnels.Turn::leave);
        }
        assertThat(tried).startsWith(Tunnels.MOST).endsWith(Tunnels.FEW).doesNotHaveDuplicates();
        assertThat(fill())
                .as("one forbidden host slows no others down for good")
                .hasSize(Tunnels.MOST);
    }

    /** A fix holds a node's session while it waits for the proof through a new one. */
    @Test
    void whereAllStandStillOneMoreGoesIn() throws InterruptedException {
        fill();
        now.addAndGet(STANDSTILL.toNanos());
        tunnels.enter(STANDSTILL).leave();
        assertThat(begin()).as("those that began are still in").isEmpty();
    }
}
