package holdfast.checks.host;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.fact.Observation;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RootPasswordTest {

    private static Verdict enhanced(String state, int days) {
        Observation root =
                Observation.of("user root", Map.of("password", state, "password_age", Long.toString(days * 86_400L)));
        return new RootPassword()
                .evaluate(
                        Reading.known(List.of(root)),
                        Policies.builtIn("enhanced").base());
    }

    @Test
    void theAgeLimitAppliesOnlyToAPasswordThatWorks() {
        assertThat(enhanced("set", 365)).isInstanceOf(Verdict.Pass.class);
        assertThat(enhanced("set", 366)).isInstanceOf(Verdict.Fail.class);
        assertThat(enhanced("locked", 999)).isInstanceOf(Verdict.Pass.class);
        assertThat(enhanced("empty", 0))
                .isInstanceOfSatisfying(
                        Verdict.Fail.class, fail -> assertThat(fail.severity()).contains(Severity.CRITICAL));
    }
}
