package holdfast.checks.backup;

import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class PmxcfsLogTest {

    private static CheckBench holding(String files) {
        return CheckBench.bench(
                new PmxcfsLog(),
                new FakeSource().outputs("backup.pmxcfs-log", section("open", files) + section("finished", "")));
    }

    @Test
    void logOnDiskPasses() {
        holding("config.db\nconfig.db-shm\nconfig.db-wal").passes().neverPassesUnread();
    }

    @Test
    void deletedLogRequiresManualRestart() {
        holding("config.db\nconfig.db-shm (deleted)\nconfig.db-wal (deleted)")
                .fails("config.db-shm, config.db-wal")
                .advising("systemctl restart pve-cluster")
                .refusesToFix("must be done manually");
    }

    @Test
    void processWithoutLogIsUnknown() {
        holding("").isUnknown("no write-ahead log");
    }
}
