package holdfast.checks.access;

import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Member;
import holdfast.audit.check.Verdict;
import holdfast.model.access.TokenPolicy;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.Reading;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.SectionOutput;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EnforcedTokenPolicyTest {

    private static final TokenPolicy STRICT = new TokenPolicy(true, 86_400, true, false);

    private static Verdict evaluate(Reading<TokenPolicy> enforced, Boolean... supported) {
        return new EnforcedTokenPolicy()
                .evaluate(
                        Stream.of(supported)
                                .map(one -> new Member<>(
                                        "pve", Reading.known(new EnforcedTokenPolicy.Facts(one, enforced))))
                                .toList(),
                        Policies.builtIn().base());
    }

    @Test
    void requiresALifetimeAndPrivilegeSeparationOnceEveryMemberSupportsThem() {
        assertThat(evaluate(Reading.known(STRICT), true, true)).isInstanceOf(Verdict.Pass.class);
        assertThat(evaluate(Reading.known(TokenPolicy.NONE), true).because())
                .isEqualTo(
                        "a new token can be valid for more than 365 days; a new token can lack privilege separation");
        assertThat(evaluate(Reading.known(TokenPolicy.NONE), true, false)).isInstanceOf(Verdict.NotApplicable.class);
        assertThat(evaluate(Reading.unknown("unreadable"), true)).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void readsTheVersionAndDatacenterCfg() {
        FakeSource node = AccessFixture.with("")
                .tokenPolicy("max-lifetime=86400,require-privilege-separation=1")
                .source()
                .outputs(
                        "node.facts",
                        section("hostname", "pve1")
                                + section("os-release", "ID=debian")
                                + section("kernel", "7.0")
                                + section("packages", "pve-manager 9.3.1 installed")
                                + SectionOutput.finished());
        CheckBench.bench(new EnforcedTokenPolicy(), node)
                .passesThoughUnread("expire within 365 days")
                .detectsMutations();
    }
}
