package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class ClusterLimitTest {

    private static final int MEMBERS = 100;

    private static List<ClusterLimit.Permit> wave(ClusterLimit limit) throws InterruptedException {
        List<ClusterLimit.Permit> wave = new ArrayList<>();
        while (limit.hasRoom() && wave.size() < MEMBERS) {
            wave.add(limit.acquire());
        }
        return wave;
    }

    /** Returns the number of concurrent queries in each of five waves, given the server's time per query. */
    private static List<Integer> waves(Duration each) throws InterruptedException {
        return waves(each::multipliedBy);
    }

    private static List<Integer> waves(IntFunction<Duration> responseTime) throws InterruptedException {
        AtomicLong now = new AtomicLong();
        ClusterLimit limit = new ClusterLimit(now::get);
        List<Integer> sizes = new ArrayList<>();
        while (sizes.size() < 5) {
            List<ClusterLimit.Permit> wave = wave(limit);
            now.addAndGet(responseTime.apply(wave.size()).toNanos());
            wave.forEach(ClusterLimit.Permit::close);
            sizes.add(wave.size());
        }
        return sizes;
    }

    @Test
    void limitGrowsForFastServer() throws InterruptedException {
        assertThat(waves(Duration.ofMillis(10))).containsExactly(5, 10, 20, 40, 80);
    }

    @Test
    void limitShrinksWhenServerSlowsDown() throws InterruptedException {
        assertThat(waves(Duration.ofMillis(400))).containsExactly(5, 10, 20, 5, 10);
    }

    @Test
    void hungServerLiftsLimitAfterFirstTimeout() throws InterruptedException {
        AtomicLong now = new AtomicLong();
        ClusterLimit limit = new ClusterLimit(now::get);
        List<ClusterLimit.Permit> first = wave(limit);
        now.addAndGet(ClusterLimit.TIMEOUT.toNanos());
        first.forEach(ClusterLimit.Permit::close);
        assertThat(first).hasSize(ClusterLimit.MIN_LIMIT);
        assertThat(wave(limit)).hasSize(MEMBERS);
    }

    @Test
    void timeoutUnderLoadIsNotTreatedAsHang() throws InterruptedException {
        assertThat(waves(waiting -> waiting > 5 ? ClusterLimit.TIMEOUT : Duration.ZERO))
                .containsExactly(5, 10, 5, 10, 5);
    }

    @Test
    void limitStaysLowForSlowServer() throws InterruptedException {
        assertThat(waves(Duration.ofSeconds(3))).containsOnly(ClusterLimit.MIN_LIMIT);
    }
}
