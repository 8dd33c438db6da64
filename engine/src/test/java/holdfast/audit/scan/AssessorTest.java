package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.yaml.Yaml;
import holdfast.inventory.Assignment;
import holdfast.model.fact.linux.FileFact;
import holdfast.model.fact.linux.SysctlFact;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.Target;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Readings;
import holdfast.testkit.FactBench;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes share findings only if everything that determines them is the same. */
final class AssessorTest {

    private static final Instant NOW = Instant.parse("2026-03-02T10:00:00Z");
    private static final int POLICIES = 12;
    private static final Policy BASELINE = Policies.builtIn().base();
    private static final Probe<String> A = Probe.command("a", "cat a", Duration.ofSeconds(1), Output::stdout);
    private static final Probe<String> B = Probe.command("b", "cat b", Duration.ofSeconds(1), Output::stdout);

    private final List<String> evaluated = new ArrayList<>();
    private final Interner interner = new Interner();
    private final IdentityHashMap<Policy, ProbePlan> plans = new IdentityHashMap<>();
    private Instant today = NOW;
    private final InstantSource clock = () -> today;
    private final Findings findings = new Findings(
            new Templates(getClass().getClassLoader()),
            clock.withZone(ZoneOffset.UTC),
            true,
            interner,
            new RefusalForecast(interner));
    private List<Check<?>> checks = List.of();
    private Assessor assessor = new Assessor(checks, POLICIES, findings);

    @CheckInfo(
            id = "test.value",
            title = "The value is good",
            problem = "The value is bad",
            severity = Severity.LOW,
            references = {})
    private final class ValueCheck implements Check.OfNode<String> {
        private final Probe<String> probe;

        ValueCheck(Probe<String> probe) {
            this.probe = probe;
        }

        @Override
        public Probe<String> probe(Policy policy) {
            return probe;
        }

        @Override
        public Verdict evaluate(String value, Policy policy) {
            evaluated.add(value);
            return value.contains("bad")
                    ? Verdict.fail("%s with version %s", value, policy.get(PolicyKeys.CHECKS_VERSION))
                    : Verdict.pass("%s", value);
        }
    }

    /** A Proxmox VE node whose probes print "good". */
    private final class Node {
        private final String name;
        private final Map<String, Reading<Output>> outputs = new HashMap<>();
        private Policy policy = BASELINE;
        private Map<String, Instant> asOf = Map.of();
        private Instant now = NOW;

        Node(String name) {
            this.name = name;
            printing("a", "good").printing("b", "good").withPackages("pve-manager 9.0.3 installed");
        }

        Node printing(String probe, String text) {
            outputs.put(probe, Reading.known(new Output(0, text, "")));
            return this;
        }

        Node withPackages(String packages) {
            return printing("node.facts", """
                    #: hostname
                    %s
                    #= 0
                    #: kernel
                    6.14.8
                    #= 0
                    #: packages
                    %s
                    #= 0
                    """.formatted(name, packages));
        }

        List<Finding> findings() {
            Target target =
                    new Target(name, name, OptionalInt.empty(), Optional.empty(), Optional.empty(), false, false);
            Readings readings =
                    new Readings(outputs, Reading.unknown("not measured"), now, new LoginUsed("root", true));
            NodeReader.NodeReading reading = new NodeReader.NodeReading(
                    new Assignment(target, policy),
                    Reading.known(new NodeData(readings, name, Optional.empty(), asOf, Map.of())),
                    NodeResult.State.OK,
                    Optional.empty(),
                    Optional.empty(),
                    1);
            ProbePlan plan = plans.computeIfAbsent(policy, first -> new ProbePlan(checks, first, interner));
            try (Spool spool = new Spool()) {
                return assessor.assessNode(new ScannedNode(reading, plan, spool, interner));
            }
        }

        Finding finding() {
            return findings().getFirst();
        }
    }

    private void select(List<Probe<String>> probes) {
        selectChecks(probes.stream().<Check<?>>map(ValueCheck::new).toList());
    }

    private void selectChecks(List<Check<?>> selected) {
        checks = selected;
        assessor = new Assessor(checks, POLICIES, findings);
    }

    private static Policy policy(String yaml) {
        Problems problems = new Problems();
        Policies policies = Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems);
        problems.throwIfAny();
        return policies.base();
    }

    @Test
    void evaluatesOnlyTheChecksWhoseOutputIsNew() {
        select(List.of(A, B, A, Probe.both(A, B, String::concat)));
        List<Finding> first = new Node("pve1").findings();
        evaluated.clear();

        assertThat(new Node("pve2").printing("b", "bad").findings())
                .extracting(Finding::status)
                .containsExactly(Finding.Status.PASS, Finding.Status.FAIL, Finding.Status.PASS, Finding.Status.FAIL);
        assertThat(new Node("pve3").findings()).isEqualTo(first);
        assertThat(evaluated).containsExactly("bad", "goodbad");
    }

    static Stream<Reading<Output>> otherOutputs() {
        return Stream.of(
                Reading.known(new Output(1, "good", "")),
                Reading.known(new Output(0, "good", "", true)),
                Reading.known(new Output(0, "good, then bad", "")),
                Reading.known(new Output(0, " bad", "")),
                Reading.unknown("the probe timed out"));
    }

    @ParameterizedTest
    @MethodSource("otherOutputs")
    void differentOutputDoesNotInheritAPass(Reading<Output> output) {
        select(List.of(A));
        assertThat(new Node("pve1").finding().status()).isEqualTo(Finding.Status.PASS);
        Node other = new Node("pve2");
        other.outputs.put("a", output);
        assertThat(other.finding().status()).isIn(Finding.Status.FAIL, Finding.Status.UNKNOWN);
    }

    static Stream<Probe<String>> probesThatReadTheTime() {
        Probe<String> both = Probe.both(A, new Probe.Now(), (value, now) -> now.toString());
        return Stream.of(
                both,
                new Probe.Several<>(
                        List.of(A, both), source -> both.read(source).orThrow()),
                Probe.both(A, Probe.attempt(both), (value, now) -> now.orThrow()),
                Probe.both(A, new Probe.Several<>(List.of(), Source::now), (value, now) -> now.toString()));
    }

    @ParameterizedTest
    @MethodSource("probesThatReadTheTime")
    void checkThatReadsMoreThanOutputIsEvaluatedForEachNode(Probe<String> probe) {
        select(List.of(probe, A));
        assertThat(new Node("pve1").finding().message()).isEqualTo("2026-03-02T10:00:00Z");
        Node later = new Node("pve2");
        later.now = NOW.plusSeconds(1);
        assertThat(later.finding().message()).isEqualTo("2026-03-02T10:00:01Z");
    }

    @Test
    void waiverAppliesOnlyToItsNodes() {
        select(List.of(A));
        Policy policy = policy(
                "waivers: [{check: test.value, nodes: [pve2], reason: planned, owner: ops, expires: 2026-04-01}]");
        assertThat(Stream.of("pve1", "pve2", "pve3").map(name -> {
                    Node node = new Node(name).printing("a", "bad");
                    node.policy = policy;
                    return node.finding().status();
                }))
                .containsExactly(Finding.Status.FAIL, Finding.Status.WAIVED, Finding.Status.FAIL);
    }

    @Test
    void waiverThatExpiresDuringAScanIsNotReused() {
        select(List.of(A));
        Node node = new Node("pve1").printing("a", "bad");
        node.policy = policy(
                "waivers: [{check: test.value, nodes: [pve1], reason: planned, owner: ops, expires: 2026-03-02}]");
        assertThat(node.finding().status()).isEqualTo(Finding.Status.WAIVED);
        today = NOW.plus(Duration.ofDays(1));
        assertThat(node.finding().status()).isEqualTo(Finding.Status.FAIL);
    }

    @Test
    void eachNodeHasItsOwnErrorText() {
        select(List.of(A));
        assertThat(Stream.of("one", "two").map(error -> {
                    Node node = new Node("pve1");
                    node.outputs.put("a", Reading.known(new Output(1, "", error)));
                    return node.finding().message();
                }))
                .containsExactly("a: one", "a: two");
    }

    @Test
    void checkForOnePlatformIsSharedBetweenHostNames() {
        selectChecks(List.of(new FactBench(new FileFact())
                .load("applies_to: {proxmox: true}\nrequire: [{file: /a, exists: true}]")
                .check()));
        Finding first = new Node("pve1").printing("fact.file", ">-/a\n=\n").finding();
        assertThat(first.status()).isEqualTo(Finding.Status.FAIL);
        assertThat(new Node("pve2").printing("fact.file", ">-/a\n=\n").finding())
                .isSameAs(first);
    }

    @Test
    void onlyTheCheckWhoseFileDiffersIsEvaluatedAgain() {
        selectChecks(Stream.of("/a", "/b")
                .<Check<?>>map(path -> new FactBench(new FileFact())
                        .load("require: [{file: %s, max_mode: '0600'}]".formatted(path))
                        .check())
                .toList());
        String files = ">-/a\n\t/a\tfile\t420%2$s\n=\n>-/b\n\t/b\tfile\t%1$d%2$s\n=\n";
        String rest = "\t0\t0\troot\troot\t0\t0\t\t0\t!it was not read";
        List<Finding> first = new Node("pve1")
                .printing("fact.file", files.formatted(384, rest))
                .findings();
        List<Finding> second = new Node("pve2")
                .printing("fact.file", files.formatted(420, rest))
                .findings();

        assertThat(first).extracting(Finding::status).containsExactly(Finding.Status.FAIL, Finding.Status.PASS);
        assertThat(second).extracting(Finding::status).containsExactly(Finding.Status.FAIL, Finding.Status.FAIL);
        assertThat(second.getFirst()).isSameAs(first.getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {">-/a\n!Permission denied\n", ">-/a\n", ">-/b\n=\n", ">-/a\n=\nnoise\n"})
    void unreadFileDoesNotInheritAPass(String output) {
        selectChecks(List.of(new FactBench(new FileFact())
                .load("require: [{file: /a, exists: false}]")
                .check()));
        assertThat(new Node("pve1").printing("fact.file", ">-/a\n=\n").finding().status())
                .isEqualTo(Finding.Status.PASS);
        assertThat(new Node("pve2").printing("fact.file", output).finding().status())
                .isEqualTo(Finding.Status.UNKNOWN);
    }

    @Test
    void sameKernelParameterWithOtherFilesDoesNotInheritAPass() {
        selectChecks(List.of(new FactBench(new SysctlFact())
                .load("require: [{sysctl: kernel.a, equals: 1, persistent: false}]")
                .check()));
        String running = ">kernel/a\n\tkey\tkernel/a\t1\trw\n=\n";
        assertThat(new Node("pve1")
                        .printing("fact.sysctl", running + ">:files\n=\n")
                        .finding()
                        .status())
                .isEqualTo(Finding.Status.PASS);
        assertThat(new Node("pve2")
                        .printing("fact.sysctl", running + ">:files\n!unreadable\n")
                        .finding()
                        .status())
                .isEqualTo(Finding.Status.UNKNOWN);
    }

    @Test
    void waiverIsNotInheritedWithAnEqualSubject() {
        selectChecks(List.of(new FactBench(new FileFact())
                .load("require: [{file: /a, exists: true}]")
                .check()));
        Policy policy = policy("waivers: [{check: %s, nodes: [pve2], reason: planned, owner: ops, expires: 2026-04-01}]"
                .formatted(checks.getFirst().id()));
        assertThat(Stream.of("pve1", "pve2", "pve3").map(name -> {
                    Node node = new Node(name).printing("fact.file", ">-/a\n=\n>-/%s\n=\n".formatted(name));
                    node.policy = policy;
                    return node.finding().status();
                }))
                .containsExactly(Finding.Status.FAIL, Finding.Status.WAIVED, Finding.Status.FAIL);
    }

    @Test
    void excerptSeparatesNodesWithOtherSoftware() {
        select(List.of(Probe.both(
                A, NodeFacts.SOFTWARE, (value, node) -> node.pveVersion().orElseThrow())));
        new Node("pve1").finding();
        new Node("pve2").finding();
        new Node("pve3").withPackages("pve-manager 8.4.1 installed").finding();
        assertThat(evaluated).containsExactly("9.0.3", "8.4.1");
    }

    @Test
    void nodesOfAlternatingPoliciesAreEvaluatedOnceForEach() {
        select(List.of(A));
        List<Policy> policies =
                Stream.generate(() -> policy("{}")).limit(POLICIES).toList();
        for (int i = 0; i < 3 * POLICIES; i++) {
            Node node = new Node("pve" + i);
            node.policy = policies.get(i % POLICIES);
            node.finding();
        }
        assertThat(evaluated).hasSize(POLICIES);
    }

    @Test
    void eachPolicyHasItsOwnFindings() {
        select(List.of(A));
        Node pinned = new Node("pve2").printing("a", "bad");
        pinned.policy = policy("checks_version: 1");
        assertThat(new Node("pve1").printing("a", "bad").finding().message()).isEqualTo("bad with version latest");
        assertThat(pinned.finding().message()).isEqualTo("bad with version 1");
    }

    @Test
    void nodeWithoutProxmoxDoesNotShareAPass() {
        select(List.of(A));
        assertThat(new Node("pve1").finding().status()).isEqualTo(Finding.Status.PASS);
        assertThat(new Node("debian").withPackages("").finding().status()).isEqualTo(Finding.Status.SKIP);
    }

    @Test
    void onlyCachedOutputIsDated() {
        select(List.of(A));
        Node cached = new Node("pve2");
        cached.asOf = Map.of("a", NOW.minusSeconds(3600));
        assertThat(new Node("pve1").finding().message()).isEqualTo("good");
        assertThat(cached.finding().message()).isEqualTo("good (as of 2026-03-02 09:00 UTC)");
    }
}
