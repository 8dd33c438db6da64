package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.yaml.Yaml;
import holdfast.checks.certificate.Expiry;
import holdfast.checks.certificate.Served;
import holdfast.checks.pveproxy.Listening;
import holdfast.checks.time.Synchronized;
import holdfast.lab.container.ExecOutcome;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Applies the proposed remedies manually, in the order that {@link Change} defines. On a real node they must make the
 * check pass, be idempotent, and be reversible by their undo commands.
 */
@Tag("containers")
@Tag("exhaustive")
final class RemediesOnRealNodesTest {

    @ParameterizedTest
    @EnumSource(Release.class)
    void remediesFixChecksAndCanBeUndone(Release release) {
        try (RealCluster lab = RealCluster.standalone(1, release)) {
            RealNode node = lab.node("pve1");
            Policy policy = policy("time: { servers: [" + node.timeSource() + "] }");
            stoppedChronyStarts(node, policy);
            chronyWithoutSourcesGetsPolicyServers(node, policy);
            chronyReplacesTimesyncd(node, policy);
            maskedPveproxyStarts(node, policy);
            certificatesAreRenewedAndServed(node, policy);
        }
    }

    private static void stoppedChronyStarts(RealNode node, Policy policy) {
        node.stopChrony();
        Remedy.Steps steps = assertFixes(new Synchronized(), node, policy);
        undo(node, steps);
        assertThat(node.exec("systemctl is-active chrony").out()).isEqualTo("inactive\n");
        node.sh("systemctl start chrony");
    }

    private static void chronyWithoutSourcesGetsPolicyServers(RealNode node, Policy policy) {
        node.sh("rm /etc/chrony/sources.d/*.sources && systemctl restart chrony");
        assertFixes(new Synchronized(), node, policy);
        assertThat(node.readFile("/etc/chrony/sources.d/holdfast.sources"))
                .endsWith("\nserver " + node.timeSource() + " iburst\n");
    }

    private static void chronyReplacesTimesyncd(RealNode node, Policy policy) {
        node.removeChrony();
        Remedy.Steps steps = assertFixes(new Synchronized(), node, policy);
        assertThat(node.exec("systemctl is-active systemd-timesyncd").out()).isEqualTo("inactive\n");
        undo(node, steps);
        assertThat(node.sh("systemctl is-active systemd-timesyncd")).isEqualTo("active\n");
        assertThat(node.exec("command -v chronyd").exit()).isNotZero();
    }

    private static void maskedPveproxyStarts(RealNode node, Policy policy) {
        node.disableProxy();
        node.stopAndMaskProxy();
        Remedy.Steps steps = assertFixes(new Listening(), node, policy);
        assertThat(node.sh("systemctl is-enabled pveproxy")).isEqualTo("enabled\n");
        undo(node, steps);
        assertThat(node.exec("systemctl is-enabled pveproxy; systemctl is-active pveproxy")
                        .out())
                .isEqualTo("masked\ninactive\n");
        node.sh("systemctl unmask pveproxy");
        assertThat(node.exec("systemctl is-enabled pveproxy").out()).isEqualTo("disabled\n");
        assertFixes(new Listening(), node, policy);
    }

    private static void certificatesAreRenewedAndServed(RealNode node, Policy policy) {
        node.expireNodeCertificate(3);
        assertFixes(new Expiry(), node, policy);
        assertThat(evaluated(new Served(), node, policy)).isInstanceOf(Verdict.Pass.class);
        node.staleServedCertificate();
        assertFixes(new Served(), node, policy);
        node.serveExpiredCertificate();
        node.configureAcme("pve1.example.test");
        assertFixes(new Expiry(), node, policy);
        await(new Served(), node, policy);
    }

    private static Policy policy(String yaml) {
        Problems problems = new Problems();
        Policy policy = Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems)
                .base();
        problems.throwIfAny();
        return policy;
    }

    private static Remedy.Steps assertFixes(Check.OfNode<?> check, RealNode node, Policy policy) {
        assertThat(evaluated(check, node, policy)).isInstanceOf(Verdict.Fail.class);
        Verdict.Fail failed = (Verdict.Fail) evaluated(check, node, policy);
        assertThat(failed.remedy()).get().isInstanceOf(Remedy.Steps.class);
        Remedy.Steps steps = (Remedy.Steps) failed.remedy().orElseThrow();
        apply(node, steps);
        await(check, node, policy);
        apply(node, steps);
        await(check, node, policy);
        return steps;
    }

    private static void apply(RealNode node, Remedy.Steps steps) {
        for (Class<? extends Change> kind :
                List.of(Change.WriteFile.class, Change.Validate.class, Change.Run.class, Change.Reload.class)) {
            steps.changes().stream().filter(kind::isInstance).forEach(change -> {
                switch (change) {
                    case Change.WriteFile write ->
                        node.writeFile(
                                write.path(),
                                new Templates(RemediesOnRealNodesTest.class.getClassLoader())
                                        .render(write.template(), write.model()));
                    case Change.EditFile edit -> throw new AssertionError("no check here edits: " + edit);
                    case Change.Validate validate -> node.sh(validate.command());
                    case Change.Run run -> node.sh(run.command());
                    case Change.Reload reload -> node.sh(reload.command());
                    case Change.Verify verify -> {}
                    case Change.Description description -> {}
                    case Change.Lifetime lifetime -> {}
                    case Change.SideEffect effect ->
                        throw new AssertionError("no check here has side effects: " + effect);
                    case Change.Precondition precondition ->
                        throw new AssertionError("no check here has a precondition");
                    case Change.Rescue rescue -> throw new AssertionError("no check here needs a rescue: " + rescue);
                }
            });
        }
    }

    private static void undo(RealNode node, Remedy.Steps steps) {
        steps.changes().forEach(change -> {
            switch (change) {
                case Change.WriteFile write -> node.sh("rm " + write.path());
                case Change.Run run -> node.sh(run.undo());
                default -> {}
            }
        });
    }

    private static void await(Check.OfNode<?> check, RealNode node, Policy policy) {
        Instant limit = Instant.now().plusSeconds(100);
        Verdict verdict = evaluated(check, node, policy);
        while (!(verdict instanceof Verdict.Pass) && Instant.now().isBefore(limit)) {
            verdict = evaluated(check, node, policy);
        }
        assertThat(verdict).isInstanceOf(Verdict.Pass.class);
    }

    private static <F> Verdict evaluated(Check.OfNode<F> check, RealNode node, Policy policy) {
        return switch (check.probe(policy).read(new DirectSource(node))) {
            case Reading.Known<F>(var facts) -> check.evaluate(facts, policy);
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** Queries a node directly instead of over SSH. */
    private record DirectSource(RealNode node) implements Source {

        @Override
        public Reading<Output> output(ProbeCommand command) {
            ExecOutcome ran = node.exec("export LC_ALL=C\n" + command.command());
            return Reading.known(new Output(ran.exit(), ran.out(), ran.err()));
        }

        @Override
        public Reading<ClockOffset> clock() {
            return Reading.unknown("not queried");
        }

        @Override
        public Instant now() {
            return Instant.now();
        }

        @Override
        public LoginUsed login() {
            return new LoginUsed("root", true);
        }
    }
}
