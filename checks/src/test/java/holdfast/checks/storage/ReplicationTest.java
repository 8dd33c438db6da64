package holdfast.checks.storage;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplicationTest {

    /** A Friday, 17:00 UTC. */
    private static final long SYNCED = Instant.parse("2026-11-20T17:00:00Z").getEpochSecond();

    private static CheckBench node(String output) {
        return bench(new Replication(), new FakeSource().outputs("storage.replication", output));
    }

    private static CheckBench after(int hours, String options, String state) {
        return node(section("jobs", "local: 100-0\n\ttarget pve2\n" + options)
                + section(
                        "state",
                        "{\"100\":{\"local/pve2\":{\"last_sync\":%d,\"fail_count\":0%s}}}".formatted(SYNCED, state))
                + section("times", "%d 1 0".formatted(SYNCED + 3600L * hours))
                + finished());
    }

    @ParameterizedTest
    @ValueSource(strings = {"guests-pve8", "guests-pve9"})
    void recordedFailingAndOverdueJobsFail(String release) {
        node(Transcripts.read(release + "/replication-faulty.txt"))
                .fails("job 100-0 to pve2 fails")
                .showing("job 101-0 to pve2 is overdue");
    }

    @Test
    void recordedZfsJobsFailUntilTheyHaveSucceeded() {
        node(Transcripts.read("guests-pve9/replication-zfs-failed.txt"))
                .fails("job 101-0 to pve2 fails (it has never succeeded)");
        node(Transcripts.read("guests-pve9/replication-zfs.txt")).passes("2 replication jobs");
    }

    @Test
    void theScheduleDecidesWhenAJobIsOverdue() {
        after(2, "", "").passes("1 replication job").neverPassesUnread();
        after(3, "", "")
                .fails("overdue")
                .isTheSameAfter(new FakeSource()
                        .outputs(
                                "storage.replication",
                                section("jobs", "local: 100-0\n\ttarget pve2\n")
                                        + section("state", "{}")
                                        + section("times", SYNCED + " 1 0")
                                        + finished()));
        after(64, "\tschedule mon..fri 8..17:00\n", "").passes();
        after(66, "\tschedule mon..fri 8..17:00\n", "").fails("overdue");
        after(1, "\tschedule now and then\n", "").isUnknown("unrecognized schedule");
    }

    @Test
    void aRunningJobHasADayAndADisabledOneIsLeftOut() {
        after(20, "", ",\"pid\":77").passes();
        after(30, "", ",\"pid\":77").fails("overdue");
        after(30, "\tdisable 1\n", "").passes("no guest");
    }
}
