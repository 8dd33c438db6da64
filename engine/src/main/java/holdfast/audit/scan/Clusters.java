package holdfast.audit.scan;

import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Groups nodes by cluster. */
public final class Clusters {

    private Clusters() {}

    /**
     * The members of one cluster.
     *
     * @param name the corosync cluster name
     * @param authority its CA; empty if no member could read it
     * @param members in the given order
     */
    public record Group<T>(String name, Optional<CaIdentity> authority, List<T> members) {

        /** Returns the SHA-256 of its CA certificate. */
        public Optional<String> id() {
            return authority.map(CaIdentity::certificate);
        }
    }

    /**
     * Groups by the CA's key, since two clusters may have the same name. Clusters that share a CA, because one was
     * split from the other, are distinguished by name and addresses. A member that cannot read its CA joins the only
     * group with its cluster name or, if there are several, the one with the same addresses in corosync.conf; otherwise
     * it goes into a separate group for that name.
     *
     * @param clustered nodes that are cluster members
     */
    public static <T> List<Group<T>> group(
            List<T> clustered, Function<T, Membership> membershipOf, Function<T, Optional<CaIdentity>> authorityOf) {
        Map<String, CaIdentity> authorities = new HashMap<>();
        Map<String, Set<String>> idsOfName = new HashMap<>();
        Map<List<String>, Set<String>> idsOfAddresses = new HashMap<>();
        for (T node : clustered) {
            authorityOf.apply(node).ifPresent(authority -> {
                String id = authority.key();
                authorities.putIfAbsent(id, authority);
                Membership membership = membershipOf.apply(node);
                idsOfName
                        .computeIfAbsent(name(membership), key -> new HashSet<>())
                        .add(id);
                idsOfAddresses
                        .computeIfAbsent(addresses(membership), key -> new HashSet<>())
                        .add(id);
            });
        }
        Map<T, Optional<String>> idOf = new LinkedHashMap<>();
        for (T node : clustered) {
            Membership membership = membershipOf.apply(node);
            idOf.put(
                    node,
                    authorityOf
                            .apply(node)
                            .map(CaIdentity::key)
                            .or(() -> only(idsOfName.getOrDefault(name(membership), Set.of())))
                            .or(() -> only(idsOfAddresses.getOrDefault(addresses(membership), Set.of()))));
        }
        List<Group<T>> groups = new ArrayList<>();
        Map<Optional<String>, List<Group<T>>> byId = new HashMap<>();
        for (T node : clustered) {
            Membership membership = membershipOf.apply(node);
            String name = name(membership);
            Optional<String> id = idOf.getOrDefault(node, Optional.empty());
            List<Group<T>> ofId = byId.computeIfAbsent(id, first -> new ArrayList<>());
            ofId.stream()
                    .filter(group -> id.isEmpty()
                            ? group.name().equals(name)
                            : group.members().stream()
                                    .anyMatch(other -> isSameCluster(membershipOf.apply(other), membership)))
                    .findFirst()
                    .orElseGet(() -> {
                        Group<T> first = new Group<>(name, id.map(authorities::get), new ArrayList<>());
                        groups.add(first);
                        ofId.add(first);
                        return first;
                    })
                    .members()
                    .add(node);
        }
        return List.copyOf(groups);
    }

    /**
     * Whether two members with the same CA belong to the same cluster. A node that was split off to form a new cluster
     * retains the CA, but the name differs and the member lists do not overlap.
     */
    private static boolean isSameCluster(Membership one, Membership other) {
        return name(one).equals(name(other))
                || addresses(one).isEmpty()
                || addresses(other).isEmpty()
                || addresses(one).stream().anyMatch(addresses(other)::contains);
    }

    private static Optional<String> only(Set<String> ids) {
        return ids.size() == 1 ? ids.stream().findFirst() : Optional.empty();
    }

    private static String name(Membership membership) {
        return membership.clusterName().orElse("");
    }

    private static List<String> addresses(Membership membership) {
        return membership.corosync().stream()
                .flatMap(conf -> conf.nodes().stream())
                .flatMap(node -> node.addresses().stream())
                .sorted()
                .toList();
    }
}
