package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.OwnState;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.PracticeCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scan after scan in one process takes no more of it; {@code bench/storm} lets there be 200. */
@Tag("integration")
@Tag("exhaustive")
final class ManyScansTest extends OwnState {

    private static final int SCANS = Integer.getInteger("storm.scans", 20);

    /** What Java loads and compiles by and by. */
    private static final int WARM_UP = SCANS / 4;

    /** A scan of these nodes takes some megabytes: of what it needed, not a hundredth may stay. */
    private static final long GROWTH = 30_000L * SCANS;

    @Test
    void nothingGrows() throws IOException {
        try (PracticeCluster cluster = PracticeCluster.start(3)) {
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
            // One or two may still be on their way out.
            assertThat(after.threads()).hasSizeLessThan(before.threads().size() + 5);
            assertThat(after.files()).as("open files").isLessThan(before.files() + 5);
        }
    }

    private static void scan(PracticeCluster cluster) {
        assertThat(PracticeScan.report(cluster, "certificate.expiry").get("nodes"))
                .hasSize(3);
    }

    /** What is in use once all that nobody needs is gone. */
    private static long heap() {
        System.gc();
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
