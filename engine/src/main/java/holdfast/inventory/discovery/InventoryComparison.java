package holdfast.inventory.discovery;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An inventory compared with the member lists of the clusters that its hosts belong to.
 *
 * @param clusters the number of clusters read
 * @param missing members without a matching inventory host
 * @param notInCluster hosts that are in no cluster, or not in the expected one
 * @param unknown hosts that responded but whose membership could not be determined
 */
public record InventoryComparison(
        int clusters, List<NotInInventory> missing, List<NotInCluster> notInCluster, List<Unknown> unknown) {

    public InventoryComparison {
        missing = List.copyOf(missing);
        notInCluster = List.copyOf(notInCluster);
        unknown = List.copyOf(unknown);
    }

    /**
     * A cluster member that is not in the inventory.
     *
     * @param cluster the cluster's name, as reported
     * @param clusterId the SHA-256 of its CA certificate
     * @param member the node's name, as reported
     * @param addresses its cluster addresses, as reported
     * @param reportedBy the inventory hosts that list it
     */
    public record NotInInventory(
            String cluster,
            Optional<String> clusterId,
            String member,
            List<String> addresses,
            List<String> reportedBy) {
        public NotInInventory {
            addresses = List.copyOf(addresses);
            reportedBy = List.copyOf(reportedBy);
        }
    }

    /**
     * A host that is not a member of its expected cluster.
     *
     * @param host its name in the inventory
     * @param reason the kind of mismatch
     * @param cluster the expected cluster's name, as reported
     * @param message one sentence
     */
    public record NotInCluster(String host, Reason reason, String cluster, String message) {}

    /** The kind of mismatch. */
    public enum Reason {
        /** The host is unreachable, and the cluster of its group's other hosts does not list it. */
        UNLISTED,
        /** The host reports that it is standalone. */
        STANDALONE,
        /** The host is in a different cluster than its group's other hosts. */
        OTHER_CLUSTER,
        /** The host considers itself a member, but the other members do not list it. */
        REMOVED;

        /** The name used in reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A host whose membership could not be read.
     *
     * @param why the reason, as a sentence
     */
    public record Unknown(String host, String why) {}

    // ------------------------------------------------------------------ inputs

    /**
     * An inventory host.
     *
     * @param name its name in the inventory
     * @param addresses its inventory address and the address that was reached
     * @param groups its groups, {@code all} first, the most specific last
     * @param status its membership status
     */
    public record Candidate(String name, List<String> addresses, List<String> groups, MembershipStatus status) {
        public Candidate {
            addresses = List.copyOf(addresses);
            groups = List.copyOf(groups);
        }
    }

    /** A host's membership status. */
    public sealed interface MembershipStatus {}

    /** The host was not selected for this run. */
    public record NotSelected() implements MembershipStatus {}

    /** The host could not be read at all. */
    public record Unreachable() implements MembershipStatus {}

    /** The host responded, but its membership could not be read. */
    public record Unclear(String why) implements MembershipStatus {}

    /**
     * The host is not in a cluster.
     *
     * @param proxmox whether it runs Proxmox VE and so could be
     */
    public record Outside(boolean proxmox) implements MembershipStatus {}

    /**
     * The host reports that it is in a cluster.
     *
     * @param key the cluster's unique key
     * @param cluster the cluster's name
     * @param id the SHA-256 of its CA certificate
     * @param node the host's node name
     * @param version the version of its cluster configuration
     * @param members the addresses of the members it lists, by name
     */
    public record Inside(
            String key,
            String cluster,
            Optional<String> id,
            String node,
            long version,
            Map<String, List<String>> members)
            implements MembershipStatus {
        public Inside {
            members = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(members));
        }

        private boolean lists(String name) {
            return members.keySet().stream().anyMatch(name::equalsIgnoreCase);
        }
    }

    /** Whether one of these groups is named after the cluster, as {@code init} names it. */
    public static boolean hasGroupOf(String cluster, List<String> groups) {
        String name = cluster.replaceAll("\\W", "_");
        return Stream.of(name, "cluster_" + name, name + "_cluster").anyMatch(groups::contains);
    }

    /** Whether inventory and clusters differ. */
    public boolean differs() {
        return !missing.isEmpty() || !notInCluster.isEmpty();
    }

    // ------------------------------------------------------------------ the comparison

    /** Compares the entire inventory, in order, with what its hosts reported. */
    public static InventoryComparison of(List<Candidate> hosts) {
        return new Work(hosts).compare();
    }

    private static final class Work {

        private final List<Candidate> hosts;
        /** The hosts that report being members, by cluster key. */
        private final Map<String, List<Candidate>> clusters = new LinkedHashMap<>();

        private final Set<Candidate> removed = new HashSet<>();
        private final Map<String, Set<Candidate>> byName = new HashMap<>();
        private final Map<String, Set<Candidate>> byAddress = new HashMap<>();
        /** Hosts that did not report a membership but are listed by a cluster. */
        private final Map<Candidate, String> listedIn = new HashMap<>();

        private final Map<String, Tally> tallies = new HashMap<>();

        Work(List<Candidate> hosts) {
            this.hosts = hosts;
            for (Candidate host : hosts) {
                if (host.status() instanceof Inside inside) {
                    clusters.computeIfAbsent(inside.key(), key -> new ArrayList<>())
                            .add(host);
                }
                Stream.of(host.name(), host.name().replaceFirst("\\..*", ""))
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .forEach(name -> index(byName, name, host));
                Stream.concat(host.addresses().stream(), Stream.of(host.name()))
                        .map(Work::canonical)
                        .forEach(address -> index(byAddress, address, host));
            }
        }

        private static void index(Map<String, Set<Candidate>> index, String key, Candidate host) {
            index.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(host);
        }

        private static String canonical(String address) {
            return Cidr.address(address).map(InetAddress::getHostAddress).orElse(address.toLowerCase(Locale.ROOT));
        }

        InventoryComparison compare() {
            clusters.values()
                    .forEach(members -> members.stream()
                            .filter(member -> isRemoved(member, members))
                            .forEach(removed::add));
            List<NotInInventory> missing = missing();
            tally();
            List<NotInCluster> notInCluster = new ArrayList<>();
            List<Unknown> unknown = new ArrayList<>();
            for (Candidate host : hosts) {
                if (host.status() instanceof Unclear(var why)) {
                    unknown.add(new Unknown(host.name(), why));
                } else {
                    mismatch(host).ifPresent(notInCluster::add);
                }
            }
            return new InventoryComparison(clusters.size(), missing, notInCluster, unknown);
        }

        private static Inside inside(Candidate host) {
            return (Inside) host.status();
        }

        /**
         * Whether most other members do not list this host; on a tie, the newer configuration wins. A single faulty or
         * malicious node cannot outvote a larger cluster.
         */
        private static boolean isRemoved(Candidate host, List<Candidate> members) {
            String name = inside(host).node();
            List<Inside> listing = new ArrayList<>();
            List<Inside> others = new ArrayList<>();
            for (Candidate member : members) {
                if (!member.equals(host)) {
                    (inside(member).lists(name) ? listing : others).add(inside(member));
                }
            }
            return others.size() > listing.size()
                    || (!others.isEmpty() && others.size() == listing.size() && version(others) > version(listing));
        }

        private static long version(List<Inside> members) {
            return members.stream().mapToLong(Inside::version).max().orElse(-1);
        }

        // -------------------------------------------------------------- members without a host

        /** A member, merged from all member lists of its cluster. */
        private record Listed(Inside cluster, String name, Set<String> addresses, Set<String> reportedBy) {}

        private List<NotInInventory> missing() {
            List<Listed> open = new ArrayList<>();
            clusters.values().forEach(members -> open.addAll(listed(members)));
            // Match by address first, for all clusters, because two clusters may use the same node names.
            match(
                    open,
                    member -> candidates(
                            byAddress,
                            member.addresses().stream().map(Work::canonical).toList()),
                    host -> !(host.status() instanceof Inside));
            match(
                    open,
                    member -> candidates(byName, List.of(member.name().toLowerCase(Locale.ROOT))),
                    host -> !(host.status() instanceof Inside) && !(host.status() instanceof Outside));
            return open.stream()
                    .map(member -> new NotInInventory(
                            member.cluster().cluster(),
                            member.cluster().id(),
                            member.name(),
                            List.copyOf(member.addresses()),
                            List.copyOf(member.reportedBy())))
                    .toList();
        }

        /** Returns the members of one cluster that did not respond themselves. */
        private List<Listed> listed(List<Candidate> members) {
            Map<String, Listed> all = new LinkedHashMap<>();
            for (Candidate reporter : members) {
                if (!removed.contains(reporter)) {
                    inside(reporter).members().forEach((name, addresses) -> {
                        Listed listed = all.computeIfAbsent(
                                name.toLowerCase(Locale.ROOT),
                                key -> new Listed(
                                        inside(reporter), name, new LinkedHashSet<>(), new LinkedHashSet<>()));
                        listed.addresses().addAll(addresses);
                        listed.reportedBy().add(reporter.name());
                    });
                }
            }
            members.forEach(member -> all.remove(inside(member).node().toLowerCase(Locale.ROOT)));
            return all.values().stream().limit(Roster.MEMBER_LIMIT).toList();
        }

        private static Set<Candidate> candidates(Map<String, Set<Candidate>> index, Collection<String> keys) {
            return keys.stream()
                    .flatMap(key -> index.getOrDefault(key, Set.of()).stream())
                    .collect(Collectors.toCollection(LinkedHashSet::new));
        }

        /** A possible match between a member and a host, with the number of groups that support it. */
        private record Pair(Listed member, Candidate host, long groups) {}

        /** Removes the members that match a host. Each host matches once, preferring the cluster of its groups. */
        private void match(List<Listed> open, Function<Listed, Set<Candidate>> found, Predicate<Candidate> may) {
            Map<String, Set<String>> groups = new HashMap<>();
            clusters.forEach((key, members) -> groups.put(
                    key,
                    members.stream().flatMap(host -> host.groups().stream()).collect(Collectors.toSet())));
            Set<Listed> done = new HashSet<>();
            open.stream()
                    .flatMap(member -> found.apply(member).stream()
                            .filter(may)
                            .map(host -> new Pair(
                                    member,
                                    host,
                                    host.groups().stream()
                                            .filter(groups.getOrDefault(
                                                    member.cluster().key(), Set.of())::contains)
                                            .count())))
                    .sorted(Comparator.comparingLong(Pair::groups).reversed())
                    .forEach(pair -> {
                        if (!done.contains(pair.member()) && !listedIn.containsKey(pair.host())) {
                            done.add(pair.member());
                            listedIn.put(pair.host(), pair.member().cluster().key());
                        }
                    });
            open.removeAll(done);
        }

        // -------------------------------------------------------------- hosts without a cluster

        /** Counts a group's hosts by cluster. */
        private static final class Tally {
            final Map<String, Integer> inside = new HashMap<>();
            int outside;

            /** Returns the cluster of the other hosts and their count; empty unless there is exactly one. */
            Optional<Map.Entry<String, Integer>> only(Candidate but) {
                Map<String, Integer> others = new HashMap<>(inside);
                int alone = outside;
                switch (but.status()) {
                    case Inside(var key, var n, var i, var o, var v, var m) ->
                        others.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1);
                    case Outside(var proxmox) -> alone -= proxmox ? 1 : 0;
                    case NotSelected none -> {}
                    case Unreachable none -> {}
                    case Unclear none -> {}
                }
                return alone == 0 && others.size() == 1
                        ? others.entrySet().stream().findFirst()
                        : Optional.empty();
            }

            boolean hasOthers(Candidate but) {
                int all = outside + inside.values().stream().mapToInt(i -> i).sum();
                boolean counted =
                        but.status() instanceof Inside || (but.status() instanceof Outside(var proxmox) && proxmox);
                return all > (counted ? 1 : 0);
            }
        }

        private void tally() {
            for (Candidate host : hosts) {
                for (String group : host.groups()) {
                    Tally tally = tallies.computeIfAbsent(group, key -> new Tally());
                    if (host.status() instanceof Inside inside && !removed.contains(host)) {
                        tally.inside.merge(inside.key(), 1, Integer::sum);
                    } else if (host.status() instanceof Outside(var proxmox) && proxmox) {
                        tally.outside++;
                    }
                }
            }
        }

        /** The cluster that all other hosts of a host's most specific group belong to. */
        private record Peers(Inside cluster, int count, String group) {}

        private Optional<Peers> peers(Candidate host) {
            for (int i = host.groups().size() - 1; i >= 0; i--) {
                String group = host.groups().get(i);
                Tally tally = tallies.get(group);
                if (tally != null && tally.hasOthers(host)) {
                    // These two groups are implicit in every inventory.
                    String name = group.equals("all") || group.equals("ungrouped") ? "the inventory" : "group " + group;
                    return tally.only(host)
                            .map(only -> new Peers(
                                    inside(Objects.requireNonNull(clusters.get(only.getKey()))
                                            .get(0)),
                                    only.getValue(),
                                    name));
                }
            }
            return Optional.empty();
        }

        private Optional<NotInCluster> mismatch(Candidate host) {
            return switch (host.status()) {
                case Inside inside
                when removed.contains(host) ->
                    Optional.of(new NotInCluster(
                            host.name(),
                            Reason.REMOVED,
                            inside.cluster(),
                            "the host considers itself node %s of cluster %s, but %s not list it: it was removed and still uses its old configuration, or it missed a configuration change"
                                    .formatted(inside.node(), inside.cluster(), dissenters(host, inside))));
                case Inside inside ->
                    peers(host)
                            .filter(peers ->
                                    peers.count() >= 2 && !peers.cluster().key().equals(inside.key()))
                            .map(peers -> new NotInCluster(
                                    host.name(),
                                    Reason.OTHER_CLUSTER,
                                    peers.cluster().cluster(),
                                    "the host is in cluster %s%s, but the %d other hosts in %s are in cluster %s%s"
                                            .formatted(
                                                    inside.cluster(),
                                                    id(inside, peers.cluster()),
                                                    peers.count(),
                                                    peers.group(),
                                                    peers.cluster().cluster(),
                                                    id(peers.cluster(), inside))));
                case Outside(var proxmox) when proxmox -> standalone(host);
                case Unreachable unreachable
                when !listedIn.containsKey(host) ->
                    peers(host)
                            .map(peers -> new NotInCluster(
                                    host.name(),
                                    Reason.UNLISTED,
                                    peers.cluster().cluster(),
                                    "the host is unreachable, and its name and address match no member of cluster %s, to which the other hosts in %s belong"
                                            .formatted(peers.cluster().cluster(), peers.group())));
                case Outside outside -> Optional.empty();
                case Unreachable unreachable -> Optional.empty();
                case NotSelected notSelected -> Optional.empty();
                case Unclear unclear -> Optional.empty();
            };
        }

        private Optional<NotInCluster> standalone(Candidate host) {
            String key = listedIn.get(host);
            if (key != null) {
                Inside cluster =
                        inside(Objects.requireNonNull(clusters.get(key)).get(0));
                return Optional.of(new NotInCluster(
                        host.name(),
                        Reason.STANDALONE,
                        cluster.cluster(),
                        "the host is standalone, but cluster %s lists a member with its address"
                                .formatted(cluster.cluster())));
            }
            return peers(host)
                    .filter(peers ->
                            peers.count() >= 2 || hasGroupOf(peers.cluster().cluster(), host.groups()))
                    .map(peers -> new NotInCluster(
                            host.name(),
                            Reason.STANDALONE,
                            peers.cluster().cluster(),
                            "the host is standalone, but the %s in %s %s in cluster %s"
                                    .formatted(
                                            peers.count() == 1 ? "other host" : peers.count() + " other hosts",
                                            peers.group(),
                                            Plural.of(peers.count(), "is", "are"),
                                            peers.cluster().cluster())));
        }

        private String dissenters(Candidate host, Inside inside) {
            List<String> names = clusters.getOrDefault(inside.key(), List.of()).stream()
                    .filter(member -> !member.equals(host) && !inside(member).lists(inside.node()))
                    .map(Candidate::name)
                    .toList();
            return names.size() == 1 ? names.get(0) + " does" : Plural.list(names, 4) + " do";
        }

        /** Distinguishes two clusters with the same name by their CA. */
        private static String id(Inside one, Inside other) {
            return one.cluster().equals(other.cluster())
                    ? one.id()
                            .map(id -> " (CA %s…)".formatted(id.substring(0, Math.min(12, id.length()))))
                            .orElse("")
                    : "";
        }
    }
}
