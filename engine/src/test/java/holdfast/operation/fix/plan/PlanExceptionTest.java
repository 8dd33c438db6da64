package holdfast.operation.fix.plan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.PolicyEntries;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.remote.remedy.Advice;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlanExceptionTest {

    private static List<Advice> merged(List<CharSequence> some, List<CharSequence> more) {
        return new RefusalReason("one", some)
                .and(new RefusalReason("other", more))
                .instead();
    }

    @Test
    void mergedStepsKeepTheirOrderAndShareBlocks() {
        assertThat(merged(
                        List.of(Advice.block("paste", List.of("a", "b")), "remove"),
                        List.of(Advice.block("paste", List.of("a", "c")), "allow", "remove")))
                .map(Advice::toString)
                .containsExactly("paste:\na\nb\nc", "allow", "remove");
    }

    @Test
    void mergedPolicyEntriesStayEntries() {
        PolicyEntry first = PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, "ann");
        PolicyEntry second = PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, "bob");
        assertThat(merged(List.of(first.step("add")), List.of(second.step("add"))))
                .map(PolicyEntries::of)
                .containsExactly(List.of(first, second));
    }
}
