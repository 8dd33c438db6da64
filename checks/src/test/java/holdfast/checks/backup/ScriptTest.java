package holdfast.checks.backup;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class ScriptTest {

    private static CheckBench node(String script) {
        return CheckBench.bench(
                new Script(), new FakeSource().outputs("backup.script", script + section("finished", "")));
    }

    @Test
    void currentScriptPassesAndNoScriptIsSkipped() {
        node(section("script", "withdrawn=no")).passes().neverPassesUnread();
        node(absent("script")).skips("not installed a backup script");
    }

    @Test
    void withdrawnScriptIsReplacedWithItsOwnSettings() {
        node(section("script", "withdrawn=yes\nto=/mnt/nas/pve\nkeep=3\nrecipients="))
                .fails("damages pmxcfs")
                .fixedBy(steps -> assertThat(steps.written().getFirst().model())
                        .isInstanceOfSatisfying(DailyBackup.Script.class, script -> {
                            assertThat(script.target().text()).isEqualTo("/mnt/nas/pve");
                            assertThat(script.keep()).isEqualTo(3);
                        }));
    }

    @Test
    void invalidSettingsAreNotWrittenBack() {
        node(section("script", "withdrawn=yes\nto=/mnt/$(reboot)\nkeep=3\nrecipients="))
                .refusesToFix("not recognized");
    }
}
