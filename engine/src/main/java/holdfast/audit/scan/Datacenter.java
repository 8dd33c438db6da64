package holdfast.audit.scan;

import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.probe.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The scanned nodes that share one {@code /etc/pve} and are evaluated as a unit: the members of a cluster, or a single
 * node that is standalone or whose membership is unknown.
 *
 * @param nodes in inventory order
 * @param identity its CA and its name, since a cloned node has the CA of the original
 */
record Datacenter(
        List<ScannedNode> nodes, Optional<Clusters.Group<ScannedNode>> cluster, Optional<ClusterIdentity> identity) {

    /** Returns the digests of the first member that has some; see {@link ConfigFiles#DIGESTS_OF_CA}. */
    KeyedDigests digestsOfCa() {
        return nodes.stream()
                .flatMap(node -> node.source(ApiUsageHistory.NONE).then(ConfigFiles.DIGESTS_OF_CA::read).stream())
                .filter(digests -> !digests.all().isEmpty())
                .findFirst()
                .orElseGet(() -> KeyedDigests.of(Map.of()));
    }

    List<String> hosts() {
        return nodes.stream().map(ScannedNode::name).toList();
    }

    /** Unpacks the data of the members; empty for a node that is not in a cluster. */
    List<Source> sources() {
        return cluster.isEmpty()
                ? List.of()
                : nodes.stream()
                        .flatMap(node -> node.source(ApiUsageHistory.NONE).stream())
                        .toList();
    }

    /** Returns the distinct policies, by the names of their nodes, so that the order of the inventory has no effect. */
    List<Policy> policies() {
        return nodes.stream()
                .sorted(Comparator.comparing(ScannedNode::name))
                .map(node -> node.probePlan)
                .distinct()
                .map(ProbePlan::policy)
                .toList();
    }

    /** Groups nodes into datacenters: clusters in the order of their first members, then the other nodes. */
    static List<Datacenter> among(List<ScannedNode> scanned) {
        List<Datacenter> all = new ArrayList<>();
        for (Clusters.Group<ScannedNode> group : Clusters.group(
                scanned.stream().filter(node -> node.clustered().isPresent()).toList(),
                node -> node.clustered().orElseThrow(),
                node -> node.cluster.authority())) {
            all.add(new Datacenter(
                    group.members(),
                    Optional.of(group),
                    group.authority().map(authority -> new ClusterIdentity(authority, group.name()))));
        }
        for (ScannedNode node : scanned) {
            if (node.clustered().isEmpty()) {
                all.add(new Datacenter(
                        List.of(node),
                        Optional.empty(),
                        node.membership
                                .toOptional()
                                .flatMap(known -> node.cluster
                                        .authority()
                                        .map(authority -> new ClusterIdentity(authority, known.nodeName())))));
            }
        }
        return all.size() == 1 ? all : withoutSharedKeys(all, new HashSet<>(ScannedNode.machines(scanned)));
    }

    /**
     * Removes the identities of clones with the same name and CA, whose stored API usage could not be distinguished later.
     */
    private static List<Datacenter> withoutSharedKeys(List<Datacenter> all, Set<ScannedNode> machines) {
        Set<String> taken = new HashSet<>();
        Set<String> shared = new HashSet<>();
        for (Datacenter one : all) {
            if (one.nodes.stream().anyMatch(machines::contains)) {
                one.identity
                        .map(Datacenter::keyAndName)
                        .filter(key -> !taken.add(key))
                        .ifPresent(shared::add);
            }
        }
        return all.stream()
                .map(one -> new Datacenter(
                        one.nodes, one.cluster, one.identity.filter(own -> !shared.contains(keyAndName(own)))))
                .toList();
    }

    private static String keyAndName(ClusterIdentity identity) {
        return identity.authority().key() + " " + identity.name();
    }
}
