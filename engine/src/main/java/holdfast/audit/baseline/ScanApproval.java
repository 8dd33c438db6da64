package holdfast.audit.baseline;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Computes the baseline that accepts a scan. Whatever the scan did not read stays as it was approved before. */
public final class ScanApproval {

    /**
     * The configuration that a scan has read from a cluster or a standalone node.
     *
     * @param key as in {@link ApprovedFleet.Config}
     */
    public record ReadConfig(String key, List<String> hosts, ConfigSnapshot snapshot) {}

    private final ApprovedFleet earlier;
    private final Run run;
    private final Map<String, NodeResult> scanned = new HashMap<>();
    private final boolean hasAllHosts;

    public ScanApproval(ApprovedFleet earlier, Run run) {
        this.earlier = earlier;
        this.run = run;
        this.hasAllHosts = run.context().series().limit().isEmpty();
        run.nodes().forEach(node -> scanned.put(node.name(), node));
    }

    /**
     * Returns the new baseline.
     *
     * @param configs those that replace the approved ones
     * @param returnedAccess the ended access that is accepted although it is back
     */
    public ApprovedFleet with(List<ReadConfig> configs, List<ConfigNotes.Change> returnedAccess) {
        Set<String> checks = new HashSet<>(run.checks());
        if (!run.context().series().isComplete()) {
            checks.addAll(earlier.checks());
        }
        Map<String, String> returned = new HashMap<>(earlier.returnedAccess());
        returnedAccess.forEach(change -> returned.putIfAbsent(change.id(), change.text()));
        return new ApprovedFleet(checks, nodes(checks), clusters(checks), configs(configs), returned);
    }

    /** Whether {@code config.drift} has compared these hosts with all of their items, and has found no change at all. */
    public boolean isUnchanged(ReadConfig config) {
        List<Finding> findings = new ArrayList<>();
        for (ClusterResult cluster : run.clusters()) {
            if (cluster.members().stream().anyMatch(config.hosts()::contains)) {
                findings.addAll(cluster.findings());
            }
        }
        for (String host : config.hosts()) {
            Optional.ofNullable(scanned.get(host)).ifPresent(node -> findings.addAll(node.findings()));
        }
        boolean hasAllItems = earlier.config(config.key(), config.hosts())
                .filter(approved -> approved.hosts().equals(Set.copyOf(config.hosts())))
                .filter(approved -> approved.caKey().isPresent()
                        == config.snapshot().items().containsKey(ConfigSnapshot.AUTHORITY))
                .isPresent();
        return hasAllItems && findings.stream().anyMatch(ConfigFindings::isWithoutAnyChange);
    }

    /** Whether a host still belongs to the fleet, as far as this scan shows. */
    private boolean remains(String host) {
        return !hasAllHosts || scanned.containsKey(host);
    }

    private boolean wasLeftOut(String host) {
        NodeResult node = scanned.get(host);
        return node == null ? !hasAllHosts : node.isMissing();
    }

    private Map<String, ApprovedFleet.Node> nodes(Set<String> checks) {
        Map<String, ApprovedFleet.Node> nodes = new HashMap<>(earlier.nodes());
        nodes.keySet().removeIf(name -> !remains(name));
        for (NodeResult node : run.nodes()) {
            ApprovedFleet.Node old = nodes.getOrDefault(
                    node.name(), new ApprovedFleet.Node(Optional.empty(), Optional.empty(), Map.of()));
            nodes.put(
                    node.name(),
                    node.state() != NodeResult.State.OK
                            ? old
                            : new ApprovedFleet.Node(
                                    node.facts().map(NodeFacts::hostname).or(old::hostname),
                                    node.cluster(),
                                    results(old.results(), node.findings(), checks)));
        }
        return nodes;
    }

    private List<ApprovedFleet.Cluster> clusters(Set<String> checks) {
        List<ApprovedFleet.Cluster> clusters = new ArrayList<>();
        List<ApprovedFleet.Cluster> unseen = new ArrayList<>(earlier.clusters());
        for (ClusterResult cluster : run.clusters()) {
            Optional<ApprovedFleet.Cluster> old = earlier.cluster(cluster);
            boolean lacksMembers = old.filter(
                            approved -> approved.members().stream().anyMatch(this::wasLeftOut))
                    .isPresent();
            if (!lacksMembers) {
                old.ifPresent(unseen::remove);
                clusters.add(new ApprovedFleet.Cluster(
                        cluster.name(),
                        cluster.lineage().caKey().or(cluster::id),
                        Set.copyOf(cluster.members()),
                        results(old.map(ApprovedFleet.Cluster::results).orElse(Map.of()), cluster.findings(), checks)));
            }
        }
        unseen.stream()
                .filter(cluster -> cluster.members().stream().anyMatch(this::wasLeftOut))
                .forEach(clusters::add);
        return clusters;
    }

    private Map<String, ApprovedResult> results(
            Map<String, ApprovedResult> old, List<Finding> findings, Set<String> checks) {
        Map<String, ApprovedResult> results = new HashMap<>(old);
        results.keySet().retainAll(checks);
        run.checks().forEach(results::remove);
        for (Finding finding : findings) {
            ApprovedResult result = isRecordable(finding) ? ApprovedResult.of(finding) : old.get(finding.check());
            if (result != null) {
                results.put(finding.check(), result);
            }
        }
        return results;
    }

    /** Whether a finding describes the nodes, and not the circumstances of its run. */
    static boolean isRecordable(Finding finding) {
        return !ApprovedFleet.CHECKS_OF_APPROVAL.contains(finding.check())
                && !finding.isUnsettled()
                && !finding.gap().timedOut()
                && !finding.gap().isPartial()
                && !finding.isWaivedAsOffline()
                && !finding.has(SkipReason.COLLECTING);
    }

    private List<ApprovedFleet.Config> configs(List<ReadConfig> read) {
        Set<String> readHosts = new HashSet<>();
        read.forEach(config -> readHosts.addAll(config.hosts()));
        Map<String, ApprovedFleet.Config> byKey = new HashMap<>();
        for (ApprovedFleet.Config old : earlier.configs()) {
            Set<String> others = new HashSet<>(old.hosts());
            others.removeIf(host -> readHosts.contains(host) || !remains(host));
            if (!others.isEmpty()) {
                byKey.put(old.key(), new ApprovedFleet.Config(old.key(), others, old.items(), old.userEntries()));
            }
        }
        for (ReadConfig config : read) {
            Map<String, String> items = new HashMap<>(earlier.config(config.key(), config.hosts())
                    .filter(old -> old.key().equals(config.key()))
                    .map(ApprovedFleet.Config::items)
                    .orElse(Map.of()));
            for (String item : config.snapshot().changedSince(items)) {
                items.compute(item, (key, old) -> config.snapshot().items().get(key));
            }
            Set<String> hosts = new HashSet<>(config.hosts());
            Optional.ofNullable(byKey.get(config.key())).ifPresent(unread -> hosts.addAll(unread.hosts()));
            byKey.put(config.key(), new ApprovedFleet.Config(config.key(), hosts, items, Map.of()));
        }
        return List.copyOf(byKey.values());
    }
}
