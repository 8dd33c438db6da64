package holdfast.audit.query;

import holdfast.audit.scan.Alias;
import holdfast.audit.scan.Clusters;
import holdfast.audit.scan.Machine;
import holdfast.inventory.Assignment;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which cluster each queried node belongs to. A machine with two inventory names counts once.
 *
 * @param clusters in the order of their first responding members; a standalone node is its own cluster
 * @param unplaced the unreachable nodes that belong to no responding cluster
 * @param aliases the inventory names that were left out
 */
record Placement<N extends Placement.Queried>(
        List<Cluster<N>> clusters, List<N> unplaced, UnreachableMembers unreachable, List<Alias> aliases) {

    /** A node's response, as far as it identifies the node and its cluster. */
    interface Queried {
        Assignment assignment();

        /** Unknown if the node did not respond. */
        Reading<Membership> membership();

        boolean isClustered();

        Optional<CaIdentity> authority();

        Optional<Machine> machine();

        default String name() {
            return assignment().target().name();
        }
    }

    /**
     * One cluster.
     *
     * @param group its responding members
     * @param nodes also the unreachable ones, in inventory order
     */
    record Cluster<N extends Queried>(Clusters.Group<N> group, List<N> nodes) {

        boolean isStandalone() {
            return !group.members().getFirst().isClustered();
        }
    }

    /**
     * Places the nodes.
     *
     * @param missing given a cluster's responding members, returns the others with their addresses
     */
    static <N extends Queried> Placement<N> of(
            List<N> all, Function<List<N>, Map<String, Collection<String>>> missing) {
        List<Alias> aliases = Alias.among(all.stream()
                .filter(node -> node.membership().isKnown())
                .flatMap(node -> node.machine().stream())
                .toList());
        Set<String> repeated = aliases.stream().map(Alias::name).collect(Collectors.toSet());
        List<N> queried =
                all.stream().filter(node -> !repeated.contains(node.name())).toList();
        List<Clusters.Group<N>> groups = new ArrayList<>(Clusters.group(
                queried.stream().filter(Queried::isClustered).toList(),
                node -> node.membership().orThrow(),
                Queried::authority));
        queried.stream()
                .filter(node -> !node.isClustered())
                .forEach(node -> node.membership()
                        .ifKnown(own ->
                                groups.add(new Clusters.Group<>(own.nodeName(), node.authority(), List.of(node)))));
        Map<String, Integer> positions = new HashMap<>();
        queried.forEach(node -> positions.put(node.name(), positions.size()));
        Comparator<N> inventoryOrder = Comparator.comparingInt(node -> positions.getOrDefault(node.name(), 0));
        groups.sort(Comparator.comparing(group -> group.members().getFirst(), inventoryOrder));
        List<N> unanswered =
                queried.stream().filter(node -> !node.membership().isKnown()).toList();
        UnreachableMembers unreachable = UnreachableMembers.of(
                unanswered.stream().map(node -> node.assignment().target()).toList(),
                groups.stream()
                        .map(group -> group.members().getFirst().isClustered()
                                ? missing.apply(group.members())
                                : Map.<String, Collection<String>>of())
                        .toList());
        List<Cluster<N>> clusters = new ArrayList<>();
        for (Clusters.Group<N> group : groups) {
            int index = clusters.size();
            clusters.add(new Cluster<>(
                    group,
                    Stream.concat(
                                    group.members().stream(),
                                    unanswered.stream().filter(node -> unreachable.isIn(index, node.name())))
                            .sorted(inventoryOrder)
                            .toList()));
        }
        return new Placement<>(
                clusters,
                unanswered.stream()
                        .filter(node -> !unreachable.placed().containsKey(node.name()))
                        .toList(),
                unreachable,
                aliases);
    }

    /** The other inventory names of a node. */
    List<String> aliasesOf(String node) {
        return aliases.stream()
                .filter(alias -> alias.of().equals(node))
                .map(Alias::name)
                .toList();
    }
}
