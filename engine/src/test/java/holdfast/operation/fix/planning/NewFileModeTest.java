package holdfast.operation.fix.planning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Matcher;
import holdfast.model.fact.ValueType;
import holdfast.model.fact.linux.ReplaceContent;
import holdfast.operation.fix.plan.PlanException;
import holdfast.remote.remedy.Change;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewFileModeTest {

    private static final String FILE = "/etc/site.conf";
    private static final String DROP_IN = "/etc/ssh/sshd_config.d/10-site.conf";

    private static Change edit(String path, String mode, boolean isExplicit) {
        return new Change.EditFile(path, new ReplaceContent("a", mode, isExplicit), false);
    }

    @Test
    void sshdDropInIsPrivateUnlessTheCheckStatesAMode() throws PlanException {
        assertThat(NewFileMode.of(DROP_IN, List.of(edit(DROP_IN, "0644", false))))
                .isEqualTo("0600");
        assertThat(NewFileMode.of(DROP_IN, List.of(edit(DROP_IN, "0644", true))))
                .isEqualTo("0644");
    }

    private static Condition limit(Matcher matcher, String mode) {
        return new Condition(new Attribute("mode", ValueType.MODE, ""), matcher, List.of(mode));
    }

    private static Change limited(String path, Matcher matcher, String mode) {
        return new Change.EditFile(path, new ReplaceContent("a", mode, List.of(limit(matcher, mode))), false);
    }

    @ParameterizedTest
    @CsvSource({"AT_MOST, 0600", "AT_LEAST, 0644"})
    void sshdDropInIsPrivateIfTheLimitAllowsIt(Matcher matcher, String expected) throws PlanException {
        assertThat(NewFileMode.of(DROP_IN, List.of(limited(DROP_IN, matcher, "0644"))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "AT_MOST, 0644, AT_MOST, 0640, 0640",
        "AT_MOST, 0640, AT_MOST, 0644, 0640",
        "AT_MOST, 0640, AT_MOST, 0604, 0600",
        "AT_LEAST, 0400, AT_LEAST, 0440, 0440",
        "AT_LEAST, 0640, AT_LEAST, 0604, 0644",
        "AT_LEAST, 0400, AT_MOST, 0666, 0400",
        "AT_MOST, 0644, NOT_EQUALS, 0644, 0640",
        "AT_MOST, 0755, AT_LEAST, 0700, 0755"
    })
    void modeSatisfiesTheLimitsOfAllChecks(
            Matcher first, String firstMode, Matcher second, String secondMode, String expected) throws PlanException {
        assertThat(NewFileMode.of(FILE, List.of(limited(FILE, first, firstMode), limited(FILE, second, secondMode))))
                .isEqualTo(expected);
    }

    @Test
    void sshdDropInGetsOnlyThePermissionsThatALaterCheckNeeds() throws PlanException {
        List<Change> changes = List.of(edit(DROP_IN, "0644", false), limited(DROP_IN, Matcher.AT_LEAST, "0640"));

        assertThat(NewFileMode.of(DROP_IN, changes)).isEqualTo("0640");
    }

    @Test
    void contradictoryLimitsAreRefused() {
        List<Change> changes = List.of(
                edit(FILE, "0644", false),
                limited(FILE, Matcher.AT_MOST, "0600"),
                new Change.EditFile(
                        FILE,
                        new ReplaceContent(
                                "a", "0640", List.of(limit(Matcher.AT_LEAST, "0640"), limit(Matcher.AT_MOST, "0600"))),
                        false));

        assertThatThrownBy(() -> NewFileMode.of(FILE, changes))
                .hasMessageEndingWith("site.conf: at most 0600; at least 0640");
    }

    @Test
    void modeOfALaterStepApplies() throws PlanException {
        assertThat(NewFileMode.of(FILE, List.of(edit(FILE, "0644", false), edit(FILE, "0600", true))))
                .isEqualTo("0600");
    }

    @Test
    void differentModesAreRefused() {
        assertThatThrownBy(() -> NewFileMode.of(FILE, List.of(edit(FILE, "0640", true), edit(FILE, "0600", true))))
                .isInstanceOf(PlanException.class)
                .hasMessageContaining("different modes for /etc/site.conf: 0640; 0600");
    }
}
