package holdfast.cli.console;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.scan.Scan;
import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.PolicyTargets;
import holdfast.model.policy.PolicyEntries;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyTarget;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renders the policy entries in advice for the console, plans and reports: as commands in a project, and otherwise as YAML.
 * An entry that belongs to a cluster gets that cluster as its target.
 */
public final class PolicyAdvice {

    /** For stored runs, whose entries are rendered already, and for output without an inventory. */
    public static final PolicyAdvice NONE = new PolicyAdvice(() -> new Targets(Map.of(), false), "", Optional.empty());

    private static final int MAX_TARGETS = 3;
    private static final PolicyTarget UNKNOWN_TARGET = PolicyTarget.hosts(List.of(PolicyEntry.Placeholder.HOST.name()));

    /**
     * The target of each node and cluster, by its name in the output.
     *
     * @param isUniform whether the scan covers the entire fleet, and the policy has no overrides yet
     */
    private record Targets(Map<String, PolicyTarget> byPlace, boolean isUniform) {}

    /** Most scans have no entry, and a large fleet has many targets. */
    private final Supplier<Targets> source;

    private final String program;
    private final Optional<String> commandOptions;
    private @Nullable Targets targets;

    /** The entries within the texts of a plan, by the line that stands for each. */
    private final Map<String, PolicyEntry> proposed = new HashMap<>();

    private PolicyAdvice(Supplier<Targets> source, String program, Optional<String> commandOptions) {
        this.source = source;
        this.program = program;
        this.commandOptions = commandOptions;
    }

    /**
     * Creates the renderer for a scan.
     *
     * @param program how the user invokes holdfast, quoted
     * @param commandOptions the options that {@code holdfast policy} needs; empty outside a project
     */
    public static PolicyAdvice of(
            Inventory inventory, Scan.Result scan, String program, Optional<String> commandOptions) {
        List<String> clusters =
                scan.clusters().stream().map(ClusterResult::name).toList();
        List<String> nodes = scan.nodes().stream().map(NodeResult::name).toList();
        return new PolicyAdvice(
                () -> targets(inventory, clusters, scan.clusterHosts(inventory), nodes), program, commandOptions);
    }

    static PolicyAdvice of(
            Inventory inventory,
            List<String> clusters,
            List<ClusterHosts> members,
            List<String> nodes,
            Optional<String> commandOptions) {
        return new PolicyAdvice(() -> targets(inventory, clusters, members, nodes), "holdfast", commandOptions);
    }

    private static Targets targets(
            Inventory inventory, List<String> clusters, List<ClusterHosts> members, List<String> nodes) {
        Map<String, PolicyTarget> byPlace = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            List<String> hosts = certain(members.get(i));
            PolicyTarget target = PolicyTargets.ofCluster(inventory, clusters.get(i), hosts);
            // The name of two clusters does not show which one is meant.
            byPlace.merge("cluster " + clusters.get(i), target, (one, other) -> UNKNOWN_TARGET);
            hosts.forEach(host -> byPlace.put(host, target));
        }
        for (String node : nodes) {
            if (inventory.host(node).isPresent()) {
                byPlace.computeIfAbsent(node, name -> PolicyTargets.ofCluster(inventory, name, List.of(name)));
            }
        }
        boolean isComplete = inventory.hosts().stream().map(Host::name).allMatch(byPlace::containsKey);
        return new Targets(byPlace, isComplete && inventory.overrides().isEmpty());
    }

    /** A host that was not read may only share its short name with a member, and belong to another cluster. */
    private static List<String> certain(ClusterHosts cluster) {
        return cluster.hosts().stream()
                .filter(host -> cluster.read().containsKey(host.name())
                        || cluster.hosts().stream().anyMatch(witness -> cluster.confirms(witness, host)))
                .map(Host::name)
                .toList();
    }

    /** Returns a run whose advice is rendered, for the history and for reports. */
    public Run placed(Run run) {
        return run.with(
                run.nodes().stream()
                        .map(node -> node.withFindings(placed(node.findings(), node.name())))
                        .toList(),
                run.clusters().stream()
                        .map(cluster -> cluster.withFindings(
                                placed(cluster.findings(), cluster.members().getFirst())))
                        .toList());
    }

    private List<Finding> placed(List<Finding> findings, String host) {
        if (findings.stream().noneMatch(PolicyAdvice::hasEntry)) {
            return findings;
        }
        return findings.stream()
                .map(finding -> hasEntry(finding)
                        ? finding.withAdvice(finding.steps().stream()
                                .map(step -> placed(step, List.of(host)))
                                .toList())
                        : finding)
                .toList();
    }

    private static boolean hasEntry(Finding finding) {
        return finding.steps().stream().anyMatch(step -> step.action() instanceof PolicyEntries);
    }

    /**
     * Returns a step with its entries rendered.
     *
     * @param places the nodes and clusters that it is for
     */
    public Advice placed(Advice step, Collection<String> places) {
        if (step.action() instanceof PolicyEntries(var entries)) {
            return step.with(new Advice.OnNode(String.join("\n", render(entries, places))));
        }
        return step;
    }

    /** Registers the entries of a plan, whose texts join them with other lines. */
    public void propose(Collection<PolicyEntry> entries) {
        entries.forEach(entry -> proposed.put(entry.command(), entry));
    }

    /** Returns a text of a plan with its {@linkplain #propose proposed} entries rendered. */
    public String placed(String text, Collection<String> places) {
        return placed(text, places, "");
    }

    /** Like {@link #placed(String, Collection)}, with an indentation for the rendered lines. */
    public String placed(String text, Collection<String> places, String indent) {
        List<String> lines = new ArrayList<>();
        List<PolicyEntry> entries = new ArrayList<>();
        // The empty line ends the last entries.
        for (String line : (text + "\n").split("\n", -1)) {
            Optional<PolicyEntry> entry = Optional.ofNullable(proposed.get(line));
            entry.ifPresent(entries::add);
            if (entry.isEmpty()) {
                render(entries, places).forEach(rendered -> lines.add(indent + rendered));
                entries.clear();
                lines.add(line);
            }
        }
        lines.removeLast();
        return String.join("\n", lines);
    }

    private boolean isForStoredRuns() {
        return program.isEmpty();
    }

    private List<String> render(List<PolicyEntry> entries, Collection<String> places) {
        if (entries.isEmpty() || isForStoredRuns()) {
            return entries.stream().map(PolicyEntry::command).toList();
        }
        List<PolicyTarget> wanted = targetsOf(places);
        List<PolicyEntry> all = new ArrayList<>();
        for (PolicyEntry entry : entries) {
            List<PolicyTarget> own = entry.belongsToCluster() ? wanted : List.of(PolicyTarget.ALL);
            own.stream().limit(MAX_TARGETS).forEach(target -> all.add(entry.on(target)));
        }
        List<String> lines = new ArrayList<>(
                commandOptions.isPresent()
                        ? all.stream()
                                .map(entry -> entry.command(program, commandOptions.get()))
                                .toList()
                        : PolicyEntry.document(all));
        if (wanted.size() > MAX_TARGETS && entries.stream().anyMatch(PolicyEntry::belongsToCluster)) {
            lines.add("# and the same for %d more".formatted(wanted.size() - MAX_TARGETS));
        }
        return lines;
    }

    private List<PolicyTarget> targetsOf(Collection<String> places) {
        if (targets == null) {
            targets = source.get();
        }
        Map<String, PolicyTarget> byPlace = targets.byPlace();
        Set<PolicyTarget> wanted = new HashSet<>();
        for (String place : places) {
            // The name of a plan's target can end with a member, as in "cluster lab on pve1".
            String member = place.substring(place.lastIndexOf(' ') + 1);
            Optional.ofNullable(byPlace.getOrDefault(place, byPlace.get(member)))
                    .ifPresent(wanted::add);
        }
        boolean isEntireFleet = targets.isUniform() && wanted.containsAll(byPlace.values());
        boolean hasOneTarget = targets.isUniform() && new HashSet<>(byPlace.values()).size() <= 1;
        if (wanted.isEmpty() && !hasOneTarget) {
            return List.of(UNKNOWN_TARGET);
        }
        return wanted.isEmpty() || isEntireFleet
                ? List.of(PolicyTarget.ALL)
                : wanted.stream()
                        .sorted(Comparator.comparing(PolicyTarget::key))
                        .toList();
    }
}
