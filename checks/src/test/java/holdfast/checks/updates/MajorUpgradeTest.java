package holdfast.checks.updates;

import static holdfast.testkit.CheckBench.bench;

import holdfast.model.policy.Policies;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MajorUpgradeTest {

    private static final String SCHEDULER = "FAIL: systemd unit 'pvescheduler.service' is in state 'inactive'\n";

    private static FakeSource node(String failures) {
        return new FakeSource()
                .outputs(
                        "updates.major-upgrade",
                        failures
                                + "WARNINGS: 2\nFAILURES: %d\n"
                                        .formatted(failures.lines().count()));
    }

    @Test
    void warningsAreOnlyCounted() {
        bench(new MajorUpgrade(), node(""), node(""))
                .passes("no failure and 4 warnings on 2 nodes")
                .detectsMutations();
    }

    @Test
    void equalFailuresAreShownOnce() {
        bench(
                        new MajorUpgrade(),
                        node(SCHEDULER),
                        node(SCHEDULER + "FAIL: Less than 5 GB free space on root file system\n"))
                .fails("pve1, pve2: systemd unit 'pvescheduler.service' is in state 'inactive'; pve2: Less than 5 GB");
    }

    @ParameterizedTest
    @CsvSource({
        "echo PASS: fine, summary of pve8to9 is missing",
        "echo WARNINGS: 0; echo FAILURES: 1, does not match",
        "echo died; exit 255, died"
    })
    void checklistWithoutMatchingSummaryIsUnknown(String script, String why, @TempDir Path root) {
        MajorUpgrade check = new MajorUpgrade();
        bench(
                        check,
                        new ScriptNode(root)
                                .program("pve8to9", script)
                                .read(check.probe(Policies.builtIn().base())))
                .isUnknown(why);
    }
}
