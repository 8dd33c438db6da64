package holdfast.checks.storage;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.Policies;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outputs are written in the formats of OpenZFS (zpool_main.c) and smartmontools. The scan is on 22 November 2026. */
final class WearTest {

    private static final String OLD = "rpool\t1700000000\t";

    private static CheckBench with(String disks, String pools) {
        return bench(
                new Wear(),
                new FakeSource()
                        .outputs("storage.wear", section("disks", disks) + finished())
                        .outputs("storage.scrubs", section("pools", pools) + finished()));
    }

    @Test
    void recentScrubAndLittleWearPass() {
        with(
                        "nvme0n1 89\nsda none",
                        OLD + "scrub repaired 0B in 1 days 02:03:04 with 0 errors on Sun Nov  8 02:27:05 2026")
                .passes("1 of 2 SSDs report their wear")
                .detectsMutations();
        with("", OLD + "scrub in progress since Sat Nov 21 00:24:01 2026").passes("within 45 days");
        with("", "new\t1793000000\tnone requested").passes("scrubbed or created");
        with("sda none", "").skips("no ZFS pool");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "none requested",
                "scrub repaired 0B in 00:00:41 with 0 errors on Sun Sep 13 00:24:42 2026",
                "scrub paused since Sun Sep 13 00:24:42 2026",
                "resilvered (mirror-0) 1.20G in 00:00:09 with 0 errors on Sun Sep 13 00:24:42 2026"
            })
    void overduePoolFails(String scan) {
        with("", OLD + scan).fails("ZFS pool rpool has not been scrubbed since").advising("zpool scrub rpool");
        with("", OLD + "scrub repaired 0B in 00:00:41 with 0 errors on Sun Sep 13 00:24:42 2026")
                .under("storage: { scrub_days: 90 }")
                .passes();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"scrub canceled on", "resilver in progress since", "resilvered 1G in 00:00:09 with 0 errors on"})
    void recentOtherScanHidesTheLastScrub(String scan) {
        with("", OLD + scan + " Sun Nov 15 10:00:00 2026").isUnknown("records only its latest scan");
    }

    @Test
    void wornSsdFailsAndMissingSmartctlIsUnknown() {
        with("sda 90", "").fails("SSD sda has used 90%");
        with("sda status 127", "").doesNotRecognize("install smartmontools");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Percentage Used:                    104%                                                 | 104
            Percentage used endurance indicator: 3%                                                  | 3
            0x07  0x008  1              12  N--  Percentage Used Endurance Indicator                 | 12
            177 Wear_Leveling_Count     0x0013   007   007   000    Pre-fail  Always       -    1942 | 93
            173 Wear_Leveling_Count     0x0032   198   198   000    Old_age   Always       -    42   | none
            230 Media_Wearout_Indicator 0x0032   002   002   ---    Old_age   Always       -    532  | none
            233 Media_Wearout_Indicator 0x0000   000   000   000    Old_age   Offline      -    4410 | none
            0x07  0x008  1             255  N--  Percentage Used Endurance Indicator                 | none
            SMART support is: Unavailable                                                            | none
            """)
    void scriptReadsWearOfSsdsOnly(String line, String used, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("sys|proc")
                .file("/sys/block/sda/queue/rotational", "0\n")
                .file("/sys/block/sdb/queue/rotational", "1\n")
                .file("/proc/spl/kstat/zfs/rpool/state", "ONLINE\n")
                .file("/smart", "=== START OF READ SMART DATA SECTION ===\n" + line + "\n")
                .program("smartctl", "cat @ROOT@/smart; exit 4")
                .program("zpool", "printf '  pool: rpool\\n state: ONLINE\\nconfig:\\n'")
                .program("zfs", "echo 1700000000");

        assertThat(new Wear()
                        .probe(Policies.builtIn().base())
                        .commands()
                        .map(command -> node.run(command).stdout())
                        .collect(Collectors.joining()))
                .contains("disks\nsda " + used + "\n\n", OLD + "none requested\n");
    }
}
