package holdfast.operation.fix.planning;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Alias;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reduces each machine to one inventory name, so that nothing is planned twice. If its names have conflicting settings,
 * the fix is refused and the operator must resolve the conflict.
 */
final class AliasMerger {

    /** The maximum number of policy keys to list; the rest are counted. */
    private static final int KEYS = 3;

    private final Scan.Result scanned;
    private final Map<String, Integer> indexes = new LinkedHashMap<>();

    /** Maps each alias to the machine's primary name. */
    private final Map<String, String> primaryNames = new LinkedHashMap<>();

    private AliasMerger(Scan.Result scanned) {
        this.scanned = scanned;
        for (int i = 0; i < scanned.nodes().size(); i++) {
            indexes.put(scanned.nodes().get(i).name(), i);
        }
        scanned.aliases().forEach(alias -> primaryNames.put(alias.name(), alias.of()));
    }

    static Scan.Result of(Scan.Result scanned) {
        return scanned.aliases().isEmpty() ? scanned : new AliasMerger(scanned).result();
    }

    private Scan.Result result() {
        Map<String, List<Alias>> aliases = scanned.aliases().stream()
                .collect(Collectors.groupingBy(Alias::of, LinkedHashMap::new, Collectors.toList()));
        List<NodeResult> nodes = new ArrayList<>();
        List<Scan.Seen> seen = new ArrayList<>();
        indexes.forEach((name, index) -> {
            if (!primaryNames.containsKey(name)) {
                NodeResult node = scanned.nodes().get(index);
                nodes.add(aliases.containsKey(name) ? merged(node, aliases.getOrDefault(name, List.of())) : node);
                seen.add(scanned.seen().get(index));
            }
        });
        return new Scan.Result(
                nodes, scanned.clusters().stream().map(this::once).toList(), seen, scanned.aliases(), scanned.uses());
    }

    private ClusterResult once(ClusterResult cluster) {
        return new ClusterResult(
                cluster.name(),
                cluster.id(),
                cluster.lineage(),
                cluster.members().stream()
                        .map(member -> primaryNames.getOrDefault(member, member))
                        .distinct()
                        .toList(),
                cluster.count(),
                cluster.findings(),
                cluster.changes());
    }

    private NodeResult merged(NodeResult node, List<Alias> aliases) {
        List<String> names = new ArrayList<>(List.of(node.name()));
        aliases.forEach(alias -> names.add(alias.name()));
        Optional<Remedy.Refused> policyConflict = aliases.stream()
                .flatMap(alias -> policyConflict(alias).stream())
                .findFirst();
        return node.withFindings(node.findings().stream()
                .map(finding -> merged(finding.check(), names, policyConflict).orElse(finding))
                .toList());
    }

    /** Returns the finding of a check that fails under any of the names; empty if it fails under none. */
    private Optional<Finding> merged(String check, List<String> names, Optional<Remedy.Refused> policyConflict) {
        Map<String, Finding> found = new LinkedHashMap<>();
        names.forEach(name -> node(name).findings().stream()
                .filter(finding -> finding.check().equals(check))
                .forEach(finding -> found.put(name, finding)));
        List<Finding> failed = found.values().stream()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .toList();
        // A refusal under one name applies to the machine.
        Optional<Finding> worst = failed.stream()
                .filter(finding -> finding.remedy().orElse(null) instanceof Remedy.Refused)
                .findFirst()
                .or(() -> failed.stream().findFirst());
        Optional<Remedy.Refused> refusal = policyConflict.or(() -> waived(found));
        return worst.map(finding -> finding.remedy().orElse(null) instanceof Remedy.Steps && refusal.isPresent()
                ? finding.withRemedy(refusal.get())
                : finding);
    }

    private static Optional<Remedy.Refused> waived(Map<String, Finding> found) {
        return found.entrySet().stream()
                .filter(one -> one.getValue().status() == Finding.Status.WAIVED)
                .map(Map.Entry::getKey)
                .findFirst()
                .map(name -> new Remedy.Refused(
                        "%s are the same machine, and this check is waived for %s"
                                .formatted(String.join(" and ", found.keySet()), name),
                        List.of("add all of these hosts to the waiver, or remove %s from it".formatted(name)),
                        Optional.empty()));
    }

    private Optional<Remedy.Refused> policyConflict(Alias alias) {
        List<String> keys = differences(policy(alias.of()), policy(alias.name()));
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        String named = Plural.list(keys, KEYS);
        return Optional.of(new Remedy.Refused(
                "%s and %s are the same machine, but their policies differ in %s"
                        .formatted(alias.of(), alias.name(), named),
                List.of("assign both hosts the same policy, or exclude one with --limit"),
                Optional.empty()));
    }

    /** Returns the keys in which two policies differ, in the order of the policy reference. */
    static List<String> differences(Policy one, Policy other) {
        List<String> left = Policies.canonical(one);
        List<String> right = Policies.canonical(other);
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            if (!left.get(i).equals(right.get(i))) {
                keys.add(left.get(i).substring(0, left.get(i).indexOf(':')));
            }
        }
        return keys;
    }

    private NodeResult node(String name) {
        return scanned.nodes().get(index(name));
    }

    private Policy policy(String name) {
        return scanned.seen().get(index(name)).assignment().policy();
    }

    private int index(String name) {
        return Objects.requireNonNull(indexes.get(name));
    }
}
