package holdfast.cli.console;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Advice;
import holdfast.base.text.Clean;
import holdfast.base.yaml.YamlWriter;
import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PolicyOverride;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Turns advice with a policy entry into a YAML block. An approval goes under the override of the cluster that it is for. */
public final class PolicyBlocks {
    /** For output without an inventory. */
    public static final PolicyBlocks NONE = new PolicyBlocks(Map.of(), false);

    private static final int MAX_OVERRIDES = 3;

    /** The key under {@code overrides} for each node and cluster, by its name in the output. */
    private final Map<String, String> keys;

    /** Whether the scan covers the entire fleet, and the policy has no overrides yet. */
    private final boolean isUniform;

    private PolicyBlocks(Map<String, String> keys, boolean isUniform) {
        this.keys = keys;
        this.isUniform = isUniform;
    }

    public static PolicyBlocks of(Inventory inventory, Scan.Result scan) {
        return of(
                inventory,
                scan.clusters().stream().map(ClusterResult::name).toList(),
                scan.clusterHosts(inventory),
                scan.nodes().stream().map(NodeResult::name).toList());
    }

    static PolicyBlocks of(Inventory inventory, List<String> clusters, List<ClusterHosts> members, List<String> nodes) {
        Map<String, String> keys = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            String name = clusters.get(i);
            List<Host> hosts = certain(members.get(i));
            String key = key(inventory, name, hosts);
            keys.merge("cluster " + name, key, (one, other) -> "GROUP");
            hosts.forEach(host -> keys.put(host.name(), key));
        }
        nodes.forEach(node -> inventory
                .host(node)
                .ifPresent(host -> keys.computeIfAbsent(node, name -> key(inventory, name, List.of(host)))));
        return new PolicyBlocks(
                keys,
                inventory.overrides().isEmpty()
                        && inventory.hosts().stream().map(Host::name).allMatch(keys::containsKey));
    }

    /** A host that was not read may only share its short name with a member, and belong to another cluster. */
    private static List<Host> certain(ClusterHosts cluster) {
        return cluster.hosts().stream()
                .filter(host -> cluster.read().containsKey(host.name())
                        || cluster.hosts().stream().anyMatch(witness -> cluster.confirms(witness, host)))
                .toList();
    }

    /** Prefers an override that exists for exactly these hosts, and then the group with the cluster's name. */
    private static String key(Inventory inventory, String cluster, List<Host> hosts) {
        Predicate<List<String>> fits = names -> hosts.stream().allMatch(host -> isNamed(host, names))
                && inventory.hosts().stream()
                                .filter(host -> isNamed(host, names))
                                .limit(hosts.size() + 1L)
                                .count()
                        == hosts.size();
        return inventory.overrides().stream()
                .filter(override -> fits.test(override.names()))
                .map(PolicyOverride::key)
                .findFirst()
                .orElseGet(() -> inventory.groups().containsKey(cluster) && fits.test(List.of(cluster))
                        ? cluster
                        : hosts.stream().map(Host::name).collect(Collectors.joining(", ")));
    }

    private static boolean isNamed(Host host, List<String> names) {
        return names.contains(host.name()) || !Collections.disjoint(names, host.groups());
    }

    /**
     * Returns a step with its policy entry as a block, and any other step unchanged.
     *
     * @param places the nodes and clusters that the step is for
     */
    public String placed(String text, Collection<String> places) {
        String step = Advice.withPolicyBlock(text);
        Advice advice = Advice.of(step);
        List<String> lines = advice.command().lines().toList();
        if (!Advice.isBlock(step) || !isOfCluster(lines)) {
            return step;
        }
        Set<String> wanted = new TreeSet<>();
        // The name of a plan's target can end with a member, as in "cluster lab on pve1".
        places.forEach(place -> Optional.ofNullable(
                        keys.getOrDefault(place, keys.get(place.substring(place.lastIndexOf(' ') + 1))))
                .ifPresent(wanted::add));
        if (wanted.isEmpty() || (isUniform && wanted.containsAll(keys.values()))) {
            return step;
        }
        List<String> nested = new ArrayList<>(List.of(Policies.OVERRIDES + ":"));
        wanted.stream().limit(MAX_OVERRIDES).forEach(key -> {
            nested.add("  " + Clean.line(YamlWriter.line(key), 2000) + ":");
            lines.forEach(line -> nested.add("    " + line));
        });
        if (wanted.size() > MAX_OVERRIDES) {
            nested.add("  # and the same for %d more".formatted(wanted.size() - MAX_OVERRIDES));
        }
        return Advice.block(advice.instruction() + " (merge with the keys that exist)", nested);
    }

    private static boolean isOfCluster(List<String> lines) {
        return lines.size() > 1
                && PolicyKeys.all().stream()
                        .anyMatch(key -> key.scope() == PolicyKeys.Scope.CLUSTER
                                && (lines.get(0) + lines.get(1))
                                        .startsWith(key.path().replace(".", ":  ") + ":"));
    }
}
