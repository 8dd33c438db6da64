package holdfast.checks.storage;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.Policies;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import holdfast.testkit.Transcripts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pools are recordings. The wear is from real disks, or written in the formats of smartmontools. */
final class WearTest {

    private static final Instant RECORDED = Instant.parse("2026-12-31T06:00:00Z");
    private static final String NO_POOLS = section("pools", "") + finished();

    private static CheckBench with(String disks, String pools, int daysLater) {
        return bench(
                new Wear(),
                new FakeSource()
                        .now(RECORDED.plus(Duration.ofDays(daysLater)))
                        .outputs("storage.wear", section("disks", disks) + finished())
                        .outputs("storage.zfs", pools));
    }

    /** Returns a recording in which the pool tank is three years old. */
    private static String old(String name) {
        return Transcripts.read("zfs/" + name + ".txt").replaceFirst("(?m)^(tank\t.*\t)\\d+$", "$11700000000");
    }

    @Test
    void recentScrubAndLittleWearPass() {
        with("nvme0n1 89\nsda none", old("scrubbed"), 0)
                .passes("1 of 2 SSDs report their wear")
                .detectsMutations();
        with("", old("scrubbing"), 0).passes("within 45 days");
        with("", old("scrubbed").replace("scrub repaired", "thorough scrub repaired"), 0)
                .passes();
        with("", old("rebuilt"), 0).passes();
        with("", Transcripts.read("zfs/never-scrubbed.txt"), 44).passes("scrubbed or created");
        with("sda none", NO_POOLS, 0).skips("no ZFS pool");
    }

    @ParameterizedTest
    @ValueSource(strings = {"never-scrubbed", "scrubbed", "scrub-paused", "resilvered"})
    void overduePoolFails(String name) {
        CheckBench bench = with("", Transcripts.read("zfs/" + name + ".txt"), 46);
        bench.showing("ZFS pool tank has not been scrubbed since 2026-12-31").advising("zpool scrub tank");
        bench.under("storage: { scrub_days: 90 }").passes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"scrub-canceled", "scrub-paused", "resilvering", "resilvered", "error-scrub"})
    void recentOtherScanHidesTheLastScrub(String name) {
        with("", old(name), 0).isUnknown("records only its latest scan");
    }

    @Test
    void suspendedPoolIsUnknownAndHidesNoWornSsd() {
        with("", old("suspended"), 0).doesNotRecognize("different pools");
        with("sda 90", old("suspended"), 0).fails("SSD sda");
    }

    @Test
    void wornSsdFailsAndMissingSmartctlIsUnknown() {
        with("sda 90", NO_POOLS, 0).fails("SSD sda has used 90%");
        with("sda status 127", NO_POOLS, 0).doesNotRecognize("install smartmontools");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Percentage Used:                    104%                                                 | 104
            Percentage used endurance indicator: 3%                                                  | 3
            0x07  0x008  1              12  N--  Percentage Used Endurance Indicator                 | 12
            177 Wear_Leveling_Count     0x0013   007   007   000    Pre-fail  Always       -    1942 | 177=93
            169 Remaining_Lifetime_Perc 0x0000   000   000   000    Old_age   Offline      -    0    | 169=100
            231 SSD_Life_Left 0x0000 095 095 000 a b - 5~244 Average_Erase_Count 0x0000 100 100 000 a b - 52  | 231=5
            231 SSD_Life_Left 0x0000 095 095 000 a b - 5~244 Average_Erase_Count 0x0000 100 100 000 a b - 952 | 231=95
            233 Media_Wearout_Indicator 0x0032   003   003   000    Old_age   Always       -    98   | 233=2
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
                .file("/smart", "=== START OF READ SMART DATA SECTION ===\n" + line.replace('~', '\n') + "\n")
                .program("smartctl", "cat @ROOT@/smart; exit 4")
                .program("zpool", "echo \"$TZ $*\"");

        assertThat(new Wear()
                        .probe(Policies.builtIn().base())
                        .commands()
                        .map(command -> node.run(command).stdout())
                        .collect(Collectors.joining()))
                .contains("disks\nsda " + used + "\n\n", "pools\nrpool\n", "status\nUTC status\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mx500-wrapped                | 161%
            m500-statistics-disagree     | 368% of its rated endurance (3% by its device statistics, 368% by attribute 202)
            intel320-statistics-disagree | 99% of its rated endurance (60% by its device statistics, 99% by attribute 233)
            a400-no-flags                | 100%
            nvme-worn                    | 100%
            sandforce-false-alarm        |
            """)
    void realDiskFailsOnlyIfItIsWorn(String name, String used, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("sys|proc")
                .file("/sys/block/sda/queue/rotational", "0\n")
                .file("/smart", Transcripts.read("smartctl/" + name + ".txt"))
                .program("smartctl", "cat @ROOT@/smart");
        CheckBench bench =
                bench(new Wear(), node.read(new Wear().probe(Policies.builtIn().base())));
        if (used == null) {
            bench.passes("1 of 1 SSD");
        } else {
            bench.fails("has used " + used);
        }
    }
}
