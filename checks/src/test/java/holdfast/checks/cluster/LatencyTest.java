package holdfast.checks.cluster;

import static holdfast.testkit.CheckBench.bench;

import holdfast.model.proxmox.LinkStatistics;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LatencyTest {

    private static String statistics(int micros, int downs) {
        return Transcripts.read("pve9-links/statistics.txt")
                .replaceFirst("(node2.link0.latency_ave .* )\\d+", "$1" + micros)
                .replaceFirst("(node2.link0.down_count .* )\\d+", "$1" + downs);
    }

    private static FakeSource member(String statistics) {
        return MemberFixture.in("quorate").source().outputs("cluster.link-statistics", statistics);
    }

    @Test
    void latencyUpToTheLimitPasses() {
        bench(new Latency(), member(statistics(5000, 9)))
                .passes("counting link failures needs an earlier scan")
                .neverPassesUnread();
        bench(new Latency(), member(statistics(7200, 1)))
                .under("cluster: { max_latency_ms: 8 }")
                .passes("above 8 ms");
    }

    @Test
    void highLatencyFailsAndItsValueIsNoDrift() {
        bench(new Latency(), member(statistics(5001, 1)))
                .fails("link 0 between pve1 and pve2 has an average latency of 6 ms")
                .isTheSameAfter(member(statistics(40_000, 1)));
    }

    @Test
    void latencyOfDisconnectedLinkIsIgnored() {
        bench(
                        new Latency(),
                        member(statistics(90_000, 1)
                                .replace("node2.link0.connected (u8) = 1", "node2.link0.connected (u8) = 0")))
                .passes();
    }

    @ParameterizedTest
    @CsvSource({"4, 7, 3", "9, 3, 3"})
    void repeatedFailuresSinceLastScanFail(int before, int now, int times) {
        bench(new Latency(), member(LinkStatistics.withPrevious(statistics(200, before), statistics(200, now))))
                .fails("went down %d times since the last scan".formatted(times));
    }

    @Test
    void onlyTheLastScanCounts() {
        String second = LinkStatistics.withPrevious(statistics(200, 1), statistics(200, 8));
        bench(new Latency(), member(LinkStatistics.withPrevious(second, statistics(200, 10))))
                .passes("none went down repeatedly");
    }

    @Test
    void stoppedCorosyncIsUnknown() {
        bench(
                        new Latency(),
                        member(statistics(200, 1)),
                        member("").fails("cluster.link-statistics", 1, "Failed to initialize the cmap API"))
                .isUnknown("pve2");
    }
}
