package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.OwnState;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeated scans in one process do not leak resources; {@code bench/storm} runs 200. */
@Tag("integration")
@Tag("exhaustive")
final class ManyScansTest extends OwnState {

    private static final int SCANS = Integer.getInteger("storm.scans", 20);

    /** Scans during which the JVM is still loading and compiling classes. */
    private static final int WARM_UP = SCANS / 4;

    /** A scan of these nodes allocates several megabytes, of which less than 1% may be retained. */
    private static final long GROWTH = 30_000L * SCANS;

    @Test
    void repeatedScansLeakNothing() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(2).fault(new Fault.CutOff());
            cluster.node(3).fault(new Fault.DropAfter(60));
            for (int i = 0; i < WARM_UP; i++) {
                scan(cluster);
            }
            Leftovers before = Leftovers.now();
            long heap = heap();

            for (int i = WARM_UP; i < SCANS; i++) {
                scan(cluster);
            }

            long grown = heap() - heap;
            Leftovers after = Leftovers.now();
            assertThat(grown).as("bytes of heap in %d scans", SCANS - WARM_UP).isLessThan(GROWTH);
            // A few may still be shutting down.
            assertThat(after.threads()).hasSizeLessThan(before.threads().size() + 5);
            assertThat(after.files()).as("open files").isLessThan(before.files() + 5);
        }
    }

    private static void scan(SimulatedCluster cluster) {
        assertThat(SimulatedScan.report(cluster, "certificate.expiry").get("nodes"))
                .hasSize(3);
    }

    /** The heap in use after garbage collection. */
    private static long heap() {
        System.gc();
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
