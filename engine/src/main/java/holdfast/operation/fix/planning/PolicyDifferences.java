package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares the files that earlier fixes wrote on the nodes with what the present policy and templates would write. It
 * does not compare two policies. A file that the fix of a failed check rewrites anyway is omitted. Every {@code fix}
 * names the files that differ, and {@code fix --reconcile} plans their steps.
 */
public final class PolicyDifferences {
    /**
     * A file that differs.
     *
     * @param change what a reconciliation changes, in the imperative
     */
    public record Difference(String node, String check, String path, String change) {}

    /** Files that could not be compared. */
    public record Unknown(String node, String why) {}

    /**
     * The results for one node.
     *
     * @param refusals of the plain fixes, by check
     */
    private record NodeDifferences(
            List<Reconciliation> reconciliations, List<Unknown> unknown, Map<String, Remedy.Refused> refusals) {}

    private final Sessions sessions;
    private final Templates templates;
    private final Inventory inventory;
    private final List<Check.WithFiles<?>> checks = new ArrayList<>();
    private final Map<String, NodeDifferences> byNode = new LinkedHashMap<>();

    private PolicyDifferences(Sessions sessions, Templates templates, Inventory inventory) {
        this.sessions = sessions;
        this.templates = templates;
        this.inventory = inventory;
    }

    /** Reads the files of the selected checks from each node of a scan, and compares them. */
    public static PolicyDifferences of(
            Scan.Result scan,
            List<Check<?>> selected,
            Sessions sessions,
            Templates templates,
            Inventory inventory,
            int forks)
            throws InterruptedException {
        PolicyDifferences result = new PolicyDifferences(sessions, templates, inventory);
        for (Check<?> check : selected) {
            if (check instanceof Check.WithFiles<?> withFiles) {
                result.checks.add(withFiles);
            }
        }
        List<Integer> indexes = IntStream.range(0, scan.nodes().size()).boxed().toList();
        List<NodeDifferences> found = Parallel.map(
                forks,
                indexes,
                i -> result.compare(scan.nodes().get(i), scan.seen().get(i)));
        indexes.forEach(i -> result.byNode.put(scan.nodes().get(i).name(), found.get(i)));
        return result;
    }

    /** Returns a copy without the files of these hosts. */
    public PolicyDifferences without(Set<String> hosts) {
        PolicyDifferences rest = new PolicyDifferences(sessions, templates, inventory);
        rest.byNode.putAll(byNode);
        rest.byNode.keySet().removeAll(hosts);
        return rest;
    }

    public List<Difference> all() {
        List<Difference> all = new ArrayList<>();
        byNode.forEach((node, found) -> {
            for (Reconciliation one : found.reconciliations()) {
                one.changes()
                        .forEach((path, change) ->
                                all.add(new Difference(node, one.finding().check(), path, change)));
            }
        });
        return all;
    }

    public List<Unknown> unknown() {
        return byNode.values().stream().flatMap(node -> node.unknown().stream()).toList();
    }

    private NodeDifferences compare(NodeResult node, Scan.Seen seen) {
        NodeDifferences found = new NodeDifferences(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>());
        Map<Check.WithFiles<?>, Finding> evaluated = new LinkedHashMap<>();
        for (Check.WithFiles<?> check : checks) {
            node.findings().stream()
                    .filter(finding -> finding.check().equals(check.id()))
                    // A waiver accepts the present state, and an unknown result is reported already.
                    .filter(finding ->
                            finding.status() != Finding.Status.WAIVED && finding.status() != Finding.Status.UNKNOWN)
                    .filter(finding -> !finding.has(SkipReason.NOT_APPLICABLE))
                    .forEach(finding -> evaluated.put(check, finding));
        }
        if (evaluated.isEmpty() || !seen.source().isKnown()) {
            return found;
        }
        Map<String, PresentFiles> present;
        try (RootSession session = sessions.open(seen.assignment().target())) {
            Set<String> userKeys =
                    inventory.host(node.name()).map(inventory::userKeys).orElse(Set.of());
            present = OwnFileReader.read(session, List.copyOf(evaluated.keySet()), userKeys);
        } catch (NodeException e) {
            found.unknown().add(new Unknown(node.name(), Clean.line(e.why(), TextSize.VALUE)));
            return found;
        } catch (PlanException e) {
            found.unknown().add(new Unknown(node.name(), e.reason().why()));
            return found;
        }
        evaluated.forEach((check, finding) -> {
            PresentFiles files = Objects.requireNonNull(present.get(check.id()));
            Reconciliation.fixOf(finding)
                    .flatMap(fix ->
                            new ReplacedSettings(check.ownFiles(), files, templates).againstPlainFix(check.id(), fix))
                    .ifPresent(refusal -> found.refusals().put(check.id(), refusal));
            try {
                compare(check, finding, seen, files).ifPresent(found.reconciliations()::add);
            } catch (PlanException e) {
                found.unknown()
                        .add(new Unknown(
                                node.name(),
                                Clean.line(check.id() + ": " + e.reason().why(), TextSize.MESSAGE)));
            } catch (EditException | IllegalArgumentException e) {
                found.unknown()
                        .add(new Unknown(node.name(), Clean.line(check.id() + ": " + e.getMessage(), TextSize.VALUE)));
            }
        });
        return found;
    }

    private <F> Optional<Reconciliation> compare(
            Check.WithFiles<F> check, Finding finding, Scan.Seen seen, PresentFiles present)
            throws EditException, PlanException {
        Source source = seen.source().orThrow();
        Policy policy = seen.assignment().policy();
        Remedy remedy = check.probe(policy)
                .read(source)
                .toOptional()
                .flatMap(facts -> check.reconcile(facts, policy, present))
                .orElse(null);
        // A check that fails for lack of its files needs its own fix.
        if (remedy == null || (finding.failing() && present.byPath().isEmpty())) {
            return Optional.empty();
        }
        Optional<Remedy.Refused> refusal = Optional.empty();
        Remedy.Steps steps;
        if (remedy instanceof Remedy.Refused refused) {
            // A refusal can include the steps that would run once its reasons are resolved. They still show what
            // differs.
            Optional<Remedy.Steps> postponedSteps = refused.then();
            if (postponedSteps.isEmpty()) {
                if (finding.failing()) {
                    return Optional.empty();
                }
                throw new PlanException(RefusalReason.of(refused));
            }
            refusal = Optional.of(refused);
            steps = postponedSteps.get();
        } else {
            steps = (Remedy.Steps) remedy;
        }
        Map<String, String> changes = new FileComparison(check.ownFiles(), present, templates).differences(steps);
        changes.replaceAll((path, change) -> Clean.line(change, TextSize.MESSAGE));
        Optional<Remedy.Steps> fix = Reconciliation.fixOf(finding);
        List<String> removed = Reconciliation.removed(steps);
        // A file that the check's own fix writes is no difference, unless the policy no longer wants it.
        Reconciliation.exactFixOf(finding)
                .map(Reconciliation::paths)
                .ifPresent(fixed -> changes.keySet().removeIf(path -> fixed.contains(path) && !removed.contains(path)));
        if (changes.isEmpty() && fix.isEmpty()) {
            return Optional.empty();
        }
        if (fix.isEmpty() && steps.isComplete() && Evaluator.fixed(check, source, policy) instanceof Verdict.Fail) {
            refusal = Optional.of(Remedy.refused(
                    "the check fails for another reason, so a change of its files could not be verified",
                    Advice.holdfast("resolve that failure first", "scan --checks " + check.id())));
        }
        return Optional.of(new Reconciliation(
                finding,
                new ReplacedSettings(check.ownFiles(), present, templates).namedIn(steps),
                refusal,
                changes,
                present,
                !templates.customNames().isEmpty()));
    }

    /**
     * Returns a scan in which the findings have the steps that reconcile their files.
     *
     * @param overwritten the files whose manual edits the operator discards
     * @param refusalOfNode returns a refusal if the node's policy may be incomplete or ambiguous
     */
    public Scan.Result addTo(
            Scan.Result scan, Set<String> overwritten, Function<String, Optional<Remedy.Refused>> refusalOfNode) {
        List<NodeResult> nodes = new ArrayList<>();
        for (NodeResult node : scan.nodes()) {
            List<Finding> findings = new ArrayList<>(node.findings());
            for (Reconciliation one :
                    Objects.requireNonNull(byNode.get(node.name())).reconciliations()) {
                // Find the finding by its check: since the comparison, a new scan or a dispute can have replaced it.
                int index = findings.stream()
                        .map(Finding::check)
                        .toList()
                        .indexOf(one.finding().check());
                Optional<Remedy.Refused> refusal = refusalOfNode.apply(node.name());
                if (refusal.isEmpty()
                        && findings.get(index).fixable() != one.finding().fixable()) {
                    refusal = Optional.of(Remedy.refused("the result changed while the plan was made", "try again"));
                }
                if (refusal.isEmpty()) {
                    findings.remove(index);
                    findings.addAll(index, one.findings(overwritten));
                } else if (!one.changes().isEmpty()) {
                    findings.add(one.finding().withRemedy(refusal.get()));
                }
            }
            nodes.add(node.withFindings(findings));
        }
        return new Scan.Result(nodes, scan.clusters(), scan.seen(), scan.aliases(), scan.uses());
    }

    /** Returns a scan without the fixes that only a reconciliation may apply. */
    public Scan.Result withheldFrom(Scan.Result scan) {
        List<NodeResult> nodes = new ArrayList<>();
        for (NodeResult node : scan.nodes()) {
            Map<String, Remedy.Refused> refusals =
                    Objects.requireNonNull(byNode.get(node.name())).refusals();
            List<Finding> findings = new ArrayList<>();
            for (Finding finding : node.findings()) {
                Remedy.Refused refusal = refusals.get(finding.check());
                findings.add(refusal != null && finding.fixable() ? finding.withRemedy(refusal) : finding);
            }
            nodes.add(node.withFindings(findings));
        }
        return new Scan.Result(nodes, scan.clusters(), scan.seen(), scan.aliases(), scan.uses());
    }
}
