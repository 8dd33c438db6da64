package holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Headlines;
import holdfast.audit.result.Subjects;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.yaml.Yaml;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Evaluates a check against the output of a node or of cluster members, and asserts the result in one line. Also
 * verifies automatically that evaluation is deterministic, and that a passing check no longer passes when part of its
 * input cannot be read.
 */
public final class CheckBench {

    /** Output that no probe prints. */
    private static final List<String> GARBAGE = List.of(
            "",
            "\n\n",
            "\0\1\2\ufffd\u001b]0;title\u0007",
            "<html><body>502 Bad Gateway</body></html>\n",
            "Permission denied\n",
            "#: units\n#= 0\n#: finished\n#= 0\n",
            "{ \"quorate\": 1 }\n");

    /** The number of positions at which every test truncates an output. The checks' own test uses all positions. */
    private static final int SAMPLES = 40;

    private static final Policy BASELINE = Policies.builtIn().base();

    /** The probes that a check reads only to explain or fix a failure. */
    private static final Map<String, List<String>> FOR_FAILURES = Map.of(
            "cluster.config",
            List.of("cluster.members"),
            "sshd.break-glass",
            List.of("service.sshd"),
            "certificate.names",
            List.of(KeyOutput.PROBE, RenewalRules.PROBE_NAME),
            "certificate.served",
            List.of(RenewalRules.PROBE_NAME),
            "pveproxy.tls",
            List.of(KeyOutput.PROBE, RenewalRules.PROBE_NAME),
            "pveproxy.listening",
            List.of(
                    KeyOutput.PROBE,
                    RenewalRules.PROBE_NAME,
                    "proxmox.certificates",
                    "proxmox.pmxcfs",
                    "cluster.corosync-conf",
                    "cluster.members"));

    private final Check<?> check;
    private final List<FakeSource> members;
    private final Policy policy;

    private CheckBench(Check<?> check, List<FakeSource> members, Policy policy) {
        this.check = check;
        this.members = members;
        this.policy = policy;
    }

    /**
     * Creates a bench with the baseline policy.
     *
     * @param members one node, or the members of a cluster: pve1, pve2 and so on
     */
    public static CheckBench bench(Check<?> check, FakeSource... members) {
        return new CheckBench(check, List.of(members), BASELINE);
    }

    /** Returns a bench with this YAML merged over the policy. */
    public CheckBench under(String yaml) {
        Problems problems = new Problems();
        Policies policies = Policies.of(
                Yaml.read("policy.yml", yaml, problems).orElseThrow(() -> new AssertionError("invalid YAML: " + yaml)),
                problems);
        problems.throwIfAny();
        return new CheckBench(check, members, policies.base());
    }

    /** Returns a bench for a runner that keeps nothing. */
    public CheckBench withoutHistory() {
        return new CheckBench(check, members, policy.withoutHistory());
    }

    /** Returns a bench for a run that may remove tokens in use. */
    public CheckBench revokingInUse() {
        return new CheckBench(check, members, policy.revokingInUse());
    }

    public CheckBench passes() {
        return passes("");
    }

    public CheckBench passes(String because) {
        assertEvidence(assertResult(Verdict.Pass.class, because));
        unreadIsNeverAPass(SAMPLES);
        return this;
    }

    /**
     * Asserts a pass despite an unread member or section, because the rest is sufficient. The message must mention it.
     */
    public CheckBench passesThoughUnread(String because) {
        assertEvidence(assertResult(Verdict.Pass.class, because));
        return this;
    }

    /** Each line has an observation and its source, and nothing that differs in the next scan. */
    private static void assertEvidence(Verdict verdict) {
        assertThat(((Verdict.Pass) verdict).evidence())
                .as("evidence of the pass")
                .isNotEmpty()
                .allMatch(line -> line.matches(".+ \\(.+\\)"))
                .noneMatch(line -> line.matches(".*(?:(?<!:)\\d\\d:\\d\\d:\\d\\d[Z. ]|\\bago\\b|\\bdays? left\\b).*"));
    }

    /** Asserts that the evidence of a pass has this line. */
    public CheckBench observed(String line) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Pass.class, pass -> assertThat(pass.evidence()).contains(line));
        return this;
    }

    public CheckBench fails(String because) {
        Verdict verdict = assertResult(Verdict.Fail.class, because);
        if (verdict instanceof Verdict.Fail failed) {
            assertThat(failed.expected()).as("expected value").isNotBlank();
            assertThat(failed.actual()).as("actual value").isNotBlank();
            assertThat(failed.identity())
                    .as("keys for the fingerprint (comparedOn)")
                    .isNotEmpty();
            assertThat(Subjects.of(check.id(), failed.identity()).faults())
                    .as("faults with a @Headline")
                    .allMatch(subject ->
                            new Headlines(check.definition()).ofSubject(subject).isPresent());
            assertThat(failed.advice()).as("advice").isNotEmpty();
            failed.remedy().ifPresent(CheckBench::isWellFormed);
            failed.snippets()
                    .forEach(
                            snippet -> assertThat(new Templates(check.getClass().getClassLoader())
                                            .render(snippet.template(), snippet.model()))
                                    .isNotBlank());
        }
        return this;
    }

    /** Asserts a failure with a severity other than the check's default. */
    public CheckBench failsAs(Severity severity, String because) {
        fails(because);
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.severity()
                                        .orElse(check.definition().severity()))
                                .isEqualTo(severity));
        return this;
    }

    /** Asserts that a later run with this output reports no change. */
    public CheckBench isTheSameAfter(FakeSource... later) {
        assertThat(identity(verdict(List.of(later)))).isEqualTo(identity(evaluated()));
        return this;
    }

    /** Asserts that a later run with this output reports drift. */
    public CheckBench differsAfter(FakeSource... later) {
        assertThat(identity(verdict(List.of(later)))).isNotEqualTo(identity(evaluated()));
        return this;
    }

    /** Asserts the faults that a waiver must name to cover this failure. */
    public CheckBench withSubjects(String... subjects) {
        assertThat(Subjects.of(check.id(), ((Verdict.Fail) evaluated()).identity())
                        .faults())
                .containsExactlyInAnyOrder(subjects);
        return this;
    }

    /** Asserts whether the pass counts as evidence for a control. */
    public CheckBench isEvidence(boolean expected) {
        assertThat(((Verdict.Pass) evaluated()).reason().isEmpty()).isEqualTo(expected);
        return this;
    }

    private static List<Object> identity(Verdict verdict) {
        return verdict instanceof Verdict.Fail fail
                ? List.of(fail.severity(), fail.identity())
                : List.of(verdict.getClass());
    }

    /** Asserts that the failure's evidence contains this text. */
    public CheckBench showing(String evidence) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.evidence())
                                .anySatisfy(line -> assertThat(line).contains(evidence)));
        return this;
    }

    /** Asserts that the failure's evidence does not contain this text. */
    public CheckBench notShowing(String evidence) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.evidence())
                                .noneSatisfy(line -> assertThat(line).contains(evidence)));
        return this;
    }

    /** Asserts that the failure's advice contains this text. */
    public CheckBench advising(String step) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.advice())
                                .anySatisfy(line -> assertThat(line.toString()).contains(step)));
        return this;
    }

    /** Asserts that the failure's advice does not contain this text. */
    public CheckBench notAdvising(String step) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.advice())
                                .noneSatisfy(line -> assertThat(line.toString()).contains(step)));
        return this;
    }

    /** Asserts that the remedy consists of steps, and passes them to the caller. */
    public CheckBench fixedBy(Consumer<Remedy.Steps> steps) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.remedy()).get().isInstanceOfSatisfying(Remedy.Steps.class, steps));
        return this;
    }

    /** Asserts that the fix is refused for this reason. */
    public CheckBench refusesToFix(String why) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.remedy())
                                .get()
                                .isInstanceOfSatisfying(Remedy.Refused.class, refused -> {
                                    assertThat(refused.why()).contains(why);
                                    assertThat(refused.instead())
                                            .as("alternative to the refused fix")
                                            .isNotEmpty();
                                }));
        return this;
    }

    /** Asserts that no automatic fix is offered. */
    public CheckBench offersNoFix() {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        failed -> assertThat(failed.remedy()).isEmpty());
        return this;
    }

    private static void isWellFormed(Remedy remedy) {
        if (remedy instanceof Remedy.Steps steps) {
            assertThat(steps.changes()).as("the steps of a remedy").isNotEmpty();
            assertThat(steps.changes()).allSatisfy(change -> {
                String path = switch (change) {
                    case Change.WriteFile write -> write.path();
                    case Change.EditFile edit -> edit.path();
                    case Change.Validate validate -> "/";
                    case Change.Run run -> "/";
                    case Change.Reload reload -> "/";
                    case Change.Precondition precondition -> "/";
                    case Change.Rescue rescue -> "/";
                    case Change.SideEffect effect -> "/";
                    case Change.Verify verify -> "/";
                    case Change.Description description -> "/";
                    case Change.Lifetime lifetime -> "/";
                };
                assertThat(path).startsWith("/").doesNotContain("..").doesNotContain("/etc/pve/local");
            });
        }
    }

    /** Asserts that the failure offers a file with exactly this text. */
    public CheckBench offers(String path, String text) {
        assertThat(evaluated()).isInstanceOfSatisfying(Verdict.Fail.class, failed -> {
            assertThat(failed.snippets()).isNotEmpty();
            assertThat(failed.snippets().getFirst().path()).isEqualTo(path);
            assertThat(new Templates(check.getClass().getClassLoader())
                            .render(
                                    failed.snippets().getFirst().template(),
                                    failed.snippets().getFirst().model()))
                    .isEqualTo(text);
        });
        return this;
    }

    public CheckBench isUnknown(String because) {
        assertResult(Verdict.Unknown.class, because);
        return this;
    }

    public CheckBench skips(String because) {
        assertResult(Verdict.NotApplicable.class, because);
        return this;
    }

    /** Asserts a pass, but not after any {@link Mutation} of a part that is not declared as {@link IrrelevantInput}. */
    public CheckBench detectsMutations() {
        assertResult(Verdict.Pass.class, "");
        Mutator.assertDetected(List.of(check), members, policy);
        return this;
    }

    /** Asserts that the result is unknown, with this unrecognized input as evidence. */
    public CheckBench doesNotRecognize(String input) {
        assertThat(evaluated())
                .isInstanceOfSatisfying(
                        Verdict.Unknown.class,
                        unknown -> assertThat(unknown.evidence())
                                .anySatisfy(line -> assertThat(line).contains(input)));
        return this;
    }

    /** Like {@link #passes}, but truncates every output at every position. */
    public CheckBench neverPassesUnread() {
        assertResult(Verdict.Pass.class, "");
        unreadIsNeverAPass(Integer.MAX_VALUE);
        return this;
    }

    private Verdict assertResult(Class<? extends Verdict> kind, String because) {
        Verdict verdict = evaluated();
        assertThat(verdict).isInstanceOf(kind);
        assertThat(verdict.because()).contains(because);
        assertThat(evaluated()).as("result of a second evaluation").isEqualTo(verdict);
        return verdict;
    }

    private Verdict evaluated() {
        Verdict verdict = verdict(members);
        if (verdict instanceof Verdict.Fail fail) {
            fail.advice().forEach(AdvisedCommands::verify);
            if (fail.remedy().orElse(null) instanceof Remedy.Steps steps) {
                steps.changes().forEach(CheckBench::declaresItsLoads);
                assertThat(check.probe(policy).commands())
                        .as("the probes from which a fix is planned are never cached for it")
                        .noneMatch(command -> command.recall().isReusedByFix());
            }
        } else if (verdict instanceof Verdict.Unknown unknown) {
            AdvisedCommands.assertDeclared(unknown.loads(), unknown.because());
        }
        return verdict;
    }

    /** An undo has only the command in the journal, and must find the same services in it. */
    private static void declaresItsLoads(Change change) {
        if (change instanceof Change.Reload reload) {
            assertThat(reload.loads()).as(reload.command()).isEqualTo(ServiceLoads.foundIn(reload.command()));
        }
    }

    private void unreadIsNeverAPass(int positions) {
        for (int i = 0; i < members.size(); i++) {
            Function<FakeSource, Verdict> replaced = replacing(members, i);
            FakeSource source = members.get(i).cachingCopy();
            for (ProbeCommand command :
                    check.probe(policy).commands().distinct().toList()) {
                if (!supplementary(check, policy).contains(command.name())) {
                    corrupted(replaced, source, command, positions);
                }
            }
            if (check.probe(policy).commands().findAny().isEmpty()) {
                assertDoesNotPass(replaced, "the clock", members.get(i).copy().clockUnread("not read"));
            }
        }
    }

    /** The commands that only add evidence, and those that a check reads only from the other members' sources. */
    static List<String> supplementary(Check<?> check, Policy policy) {
        Probe<?> probe = check.probe(policy);
        List<String> forFailures = FOR_FAILURES.getOrDefault(check.id(), List.of());
        List<String> own = probe.inputs()
                .filter(input -> !(input instanceof Probe.Members))
                .flatMap(Probe::commands)
                .map(ProbeCommand::name)
                .toList();
        return probe.commands()
                .map(ProbeCommand::name)
                .filter(name -> !own.contains(name) || forFailures.contains(name) || name.equals("sshd.refused-keys"))
                .toList();
    }

    private void corrupted(
            Function<FakeSource, Verdict> replaced, FakeSource source, ProbeCommand command, int positions) {
        String name = command.name();
        assertDoesNotPass(replaced, name + " did not respond", source.copy().unavailable(name, "no response"));
        assertDoesNotPass(replaced, name + " failed", source.copy().fails(name, 1, "command failed"));
        GARBAGE.forEach(noise -> assertDoesNotPass(
                replaced, name + " printed garbage", source.copy().outputs(name, noise)));
        if (source.output(command) instanceof Reading.Known<Output>(var output)) {
            String text = output.stdout();
            assertDoesNotPass(
                    replaced,
                    name + " failed after printing",
                    source.copy().gives(name, new Output(1, text, "failed partway")));
            assertDoesNotPass(
                    replaced,
                    name + " printed too much",
                    source.copy().gives(name, new Output(output.exit(), text, "", true)));
            cuts(text, positions)
                    .forEach(end -> assertDoesNotPass(
                            replaced,
                            "%s cut at %d of %d".formatted(name, end, text.length()),
                            source.copy().gives(name, new Output(output.exit(), text.substring(0, end), ""))));
        }
    }

    /**
     * Returns the truncation positions: all of them, or evenly spaced ones plus the last 20. Trailing newlines do not
     * count.
     */
    private static List<Integer> cuts(String text, int positions) {
        int end = text.stripTrailing().length();
        TreeSet<Integer> cuts = new TreeSet<>();
        if (end <= positions) {
            IntStream.range(0, end).forEach(cuts::add);
        } else {
            IntStream.range(0, positions).forEach(i -> cuts.add((int) ((long) end * i / positions)));
            IntStream.range(Math.max(0, end - 20), end).forEach(cuts::add);
        }
        return List.copyOf(cuts);
    }

    private static void assertDoesNotPass(Function<FakeSource, Verdict> replaced, String what, FakeSource corrupted) {
        Verdict verdict = replaced.apply(corrupted);
        switch (verdict) {
            case Verdict.Fail failed -> {}
            case Verdict.Unknown unknown -> {}
            case Verdict.Pass pass -> fail("%s: still passes: %s", what, pass.because());
            case Verdict.NotApplicable skip -> fail("%s: is skipped: %s", what, skip.because());
        }
    }

    private Verdict verdict(List<FakeSource> sources) {
        if (check instanceof Check.OfNode<?>) {
            assertThat(sources).as("nodes on the bench").hasSize(1);
        }
        return evaluator(check, policy).apply(sources);
    }

    /** Returns the result as a function of one member's source. The other members are parsed only once. */
    private Function<FakeSource, Verdict> replacing(List<FakeSource> sources, int member) {
        Function<List<FakeSource>, Verdict> evaluator = evaluator(check, policy);
        List<FakeSource> all =
                new ArrayList<>(sources.stream().map(FakeSource::cachingCopy).toList());
        return source -> {
            all.set(member, source);
            return evaluator.apply(all);
        };
    }

    /** Evaluates as a scan does. A node check gets the first source. */
    static <F> Function<List<FakeSource>, Verdict> evaluator(Check<F> check, Policy policy) {
        Probe<F> probe = check.probe(policy);
        return sources -> switch (check) {
            case Check.OfNode<F> ofNode -> Evaluator.node(ofNode, probe, sources.getFirst(), policy);
            case Check.OfCluster<F> ofCluster ->
                Evaluator.cluster(
                        ofCluster,
                        own -> probe,
                        IntStream.range(0, sources.size())
                                .mapToObj(
                                        i -> new Evaluator.Read("pve" + (i + 1), Reading.known(sources.get(i)), policy))
                                .toList(),
                        policy);
        };
    }

    /** Returns the fix of a failure, or its refusal. */
    public Remedy remedy() {
        return ((Verdict.Fail) evaluated()).remedy().orElseThrow();
    }
}
