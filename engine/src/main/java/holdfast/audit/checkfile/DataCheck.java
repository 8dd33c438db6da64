package holdfast.audit.checkfile;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Member;
import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.model.fact.Fact;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Lockout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** A check from a YAML file. */
public final class DataCheck {

    private final Header header;
    private final Mapping source;
    private final Map<String, Fact<?>> facts;
    private final Rules defaults;
    private final List<TestCase> cases;
    private final Check<?> check;

    /** The rules for each set of variables in the policies; hosts share a few of these. */
    private final Map<Fields.Variables, Bound> bound = new ConcurrentHashMap<>();

    /** The parts of a check that do not depend on variables. */
    record Header(
            CheckDefinition definition, String digest, String why, Platform platform, Fields.Variables variables) {}

    private record Bound(Rules rules, List<Problem> problems) {}

    DataCheck(Header header, Mapping source, Map<String, Fact<?>> facts, Rules defaults, List<TestCase> cases) {
        this.header = header;
        this.source = source;
        this.facts = facts;
        this.defaults = defaults;
        this.cases = List.copyOf(cases);
        bound.put(header.variables(), new Bound(defaults, List.of()));
        check = isForCluster(source) ? new OnCluster() : new OnNode();
    }

    static boolean isForCluster(Mapping check) {
        return check.get("scope").orElse(null) instanceof Scalar scope
                && scope.text().equals("cluster");
    }

    /** The check as a value for the registry. */
    public Check<?> check() {
        return check;
    }

    /** The location of its id. */
    public SourceLocation where() {
        return source.get("id").orElseThrow().where();
    }

    /** The SHA-256 of its file, with normalized line ends. */
    public String digest() {
        return header.digest();
    }

    /** The variables that it declares. */
    public Set<String> variables() {
        return header.variables().declared();
    }

    /** The body of its page, as Markdown. */
    public String explanation() {
        return explanation(Optional.empty());
    }

    /** Like {@link #explanation()}, with the description of a fix that the file does not have. */
    public String explanation(Optional<String> otherFix) {
        StringBuilder text = new StringBuilder();
        if (!header.why().isEmpty()) {
            text.append("## Why\n\n").append(header.why()).append("\n\n");
        }
        text.append("## What it requires\n\n");
        if (defaults.unset().isEmpty()) {
            defaults.require()
                    .rules()
                    .forEach(rule -> text.append("- `")
                            .append(rule.definition().replace('`', '\''))
                            .append("`\n"));
        }
        if (!variables().isEmpty()) {
            text.append("\nThe policy can set these variables under `vars`: ")
                    .append(String.join(", ", new TreeSet<>(variables())))
                    .append(".\n");
        }
        defaults.exception()
                .ifPresent(exception -> text.append("\nA failure is an accepted deviation if ")
                        .append(Clean.line(exception.reason()))
                        .append(".\n"));
        if (defaults.unset().isEmpty()) {
            text.append("\n## What it reads\n\n").append(sources()).append('\n');
        }
        text.append("\n## How to fix it\n\n");
        defaults.warnings()
                .forEach(warning -> text.append("After the fix, ")
                        .append(Clean.line(warning))
                        .append(".\n\n"));
        Lockout.cautioned(header.definition().id(), header.definition().tags(), Advice.listOf(defaults.advice()))
                .forEach(step -> text.append(Clean.block(step.toString())).append("\n\n"));
        if (source.get("fix").isEmpty()) {
            return text.append(otherFix.orElse("The check has no automatic fix.\n"))
                    .toString();
        }
        text.append("`holdfast fix` applies the check's fix, guarded by the rollback timer.");
        if (defaults.fixesAutomatically()) {
            text.append("  If the scan marks a finding `manual fix`, follow the steps that it prints instead.");
        }
        return text.append('\n').toString();
    }

    /** The files and commands that show its requirements on a node, as a Markdown list. */
    public String sources() {
        return defaults.require()
                .requirements()
                .map(one -> "- `%s`"
                        .formatted(Clean.line(one.fact().shownBy(one.query()), TextSize.MESSAGE)
                                .replace('`', '\'')))
                .distinct()
                .collect(Collectors.joining("\n"));
    }

    /** Reports the values in a policy's {@code vars} that are invalid for this check. */
    public void validate(Policy policy, Problems problems) {
        bind(policy)
                .problems()
                .forEach(problem -> problems.add(problem.where(), problem.message() + " (with the policy's vars)"));
    }

    /** Describes the parts of the fix that cannot work with the default variables. */
    public List<String> fixNotes() {
        return FixNotes.of(defaults);
    }

    /** Runs the cases under {@code tests:}. */
    public List<CaseResult> runCases() {
        return cases.stream().map(TestCase::run).toList();
    }

    /** Returns printable lines with each requirement's result and the values that it read on a node. */
    public List<String> trace(Source node, Policy policy) {
        return probe(policy).read(node) instanceof Reading.Known<Reading<NodeView>>(Reading.Known<NodeView>(var view))
                ? ValueTrace.lines(view.rules(), view)
                : List.of();
    }

    private Bound bind(Policy policy) {
        return bound.computeIfAbsent(header.variables().overriddenBy(policy.get(PolicyKeys.VARS)), variables -> {
            Problems problems = new Problems();
            return new Bound(Rules.read(source, facts, new Fields(variables, problems)), problems.list());
        });
    }

    private Probe<Reading<NodeView>> probe(Policy policy) {
        Bound own = bind(policy);
        if (own.problems().isEmpty()) {
            return Probe.attempt(NodeView.probe(own.rules(), header.platform(), policy));
        }
        Reading<NodeView> invalid = Reading.unknown(
                "invalid value in the policy's vars: %s", own.problems().getFirst());
        return new Probe.Several<>(List.of(), node -> invalid);
    }

    private final class OnNode implements Check.OfNode<Reading<NodeView>> {

        @Override
        public CheckDefinition definition() {
            return header.definition();
        }

        @Override
        public Probe<Reading<NodeView>> probe(Policy policy) {
            return DataCheck.this.probe(policy);
        }

        @Override
        public Verdict evaluate(Reading<NodeView> node, Policy policy) {
            return switch (node) {
                case Reading.Unknown<NodeView>(var why) -> new Verdict.Unknown(why);
                case Reading.Known<NodeView>(var view) -> view.verdict();
            };
        }
    }

    private final class OnCluster implements Check.OfCluster<Reading<NodeView>> {

        @Override
        public CheckDefinition definition() {
            return header.definition();
        }

        @Override
        public Probe<Reading<NodeView>> probe(Policy policy) {
            return DataCheck.this.probe(policy);
        }

        @Override
        public Verdict evaluate(List<Member<Reading<NodeView>>> members, Policy policy) {
            List<ClusterRules.Participant> participants = new ArrayList<>();
            Map<String, Verdict> others = new LinkedHashMap<>();
            for (Member<Reading<NodeView>> member : members) {
                switch (member.reading().then(node -> node)) {
                    case Reading.Unknown<NodeView>(var why) -> others.put(member.node(), new Verdict.Unknown(why));
                    case Reading.Known<NodeView>(var view) ->
                        view.inapplicable()
                                .ifPresentOrElse(
                                        verdict -> others.put(member.node(), verdict),
                                        () -> participants.add(
                                                new ClusterRules.Participant(member.node(), view.rules(), view)));
                }
            }
            return ClusterRules.evaluate(participants, others);
        }
    }
}
