package holdfast.inventory;

import holdfast.base.text.Digests;
import holdfast.remote.cached.KnownClusters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Assigns hosts to shards. Cluster members stay together, shards have similar sizes, and adding or removing a host
 * moves few others: each unit goes to its highest-ranked shard that has room (rendezvous hashing with bounded loads).
 *
 * @param count the number of shards
 * @param shards the 1-based shard numbers, by host name
 */
public record ShardAssignment(int count, Map<String, Integer> shards) {

    /** The largest group that is treated as a cluster. Proxmox VE clusters rarely have more members. */
    private static final int LARGEST_GROUP = 32;

    /** How much larger than average a shard may be, so that few hosts are displaced. */
    private static final double SLACK = 1.05;

    public ShardAssignment {
        shards = Map.copyOf(shards);
    }

    /**
     * Assigns hosts to shards.
     *
     * @param groups used to infer the clusters of hosts missing from {@code known}
     */
    public static ShardAssignment of(
            Collection<String> hosts, Collection<Inventory.Group> groups, KnownClusters known, int count) {
        List<List<String>> units = units(new LinkedHashSet<>(hosts), groups, known);
        Map<List<String>, Long> seeds = new HashMap<>();
        units.forEach(unit -> seeds.put(unit, seed(unit)));
        units.sort(Comparator.<List<String>>comparingInt(List::size)
                .reversed()
                .thenComparing(unit -> seeds.getOrDefault(unit, 0L))
                .thenComparing(List::getFirst));
        double average = (double) hosts.size() / count;
        int room = Math.max((int) Math.ceil(average), (int) (average * SLACK));
        int[] loads = new int[count];
        Map<String, Integer> shards = new HashMap<>();
        for (List<String> unit : units) {
            int shard = shard(seeds.getOrDefault(unit, 0L), unit.size(), loads, room);
            loads[shard] += unit.size();
            unit.forEach(host -> shards.put(host, shard + 1));
        }
        return new ShardAssignment(count, shards);
    }

    /** Returns the highest-ranked shard among those with room, otherwise among the least loaded. */
    private static int shard(long seed, int size, int[] loads, int room) {
        int best = -1;
        for (int shard = 0; shard < loads.length; shard++) {
            if (loads[shard] + size <= room && (best < 0 || prefers(seed, shard, best))) {
                best = shard;
            }
        }
        if (best >= 0) {
            return best;
        }
        best = 0;
        for (int shard = 1; shard < loads.length; shard++) {
            if (loads[shard] < loads[best] || (loads[shard] == loads[best] && prefers(seed, shard, best))) {
                best = shard;
            }
        }
        return best;
    }

    private static boolean prefers(long seed, int shard, int other) {
        return Long.compareUnsigned(mixed(seed, shard), mixed(seed, other)) > 0;
    }

    /** The SplitMix64 finalizer, which is identical on every machine and Java version. */
    private static long mixed(long seed, int shard) {
        long mixed = seed + (shard + 1) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /** A cluster that gains or loses a member stays in its shard, unless that member is the first by name. */
    private static long seed(List<String> unit) {
        return Long.parseUnsignedLong(
                Digests.sha256(unit.getFirst().toLowerCase(Locale.ROOT)).substring(0, 16), 16);
    }

    // ------------------------------------------------------------------ units that stay together

    /** Returns the units, each sorted by name, ignoring case. */
    private static List<List<String>> units(
            Set<String> hosts, Collection<Inventory.Group> groups, KnownClusters known) {
        Map<String, String> leaders = new HashMap<>();
        Map<String, String> firstOf = new HashMap<>();
        known.clusterOf().forEach((host, cluster) -> {
            if (hosts.contains(host)) {
                String first = firstOf.putIfAbsent(cluster, host);
                if (first != null) {
                    join(leaders, first, host);
                }
            }
        });
        for (Set<String> group : clusters(hosts, groups)) {
            // Scan results take precedence; a new host joins the others in its group.
            String first = group.stream()
                    .filter(known.clusterOf()::containsKey)
                    .sorted()
                    .findFirst()
                    .orElseGet(() -> group.iterator().next());
            group.stream().filter(host -> !known.hosts().contains(host)).forEach(host -> join(leaders, first, host));
        }
        Map<String, List<String>> units = new LinkedHashMap<>();
        hosts.forEach(host -> units.computeIfAbsent(leader(leaders, host), key -> new ArrayList<>())
                .add(host));
        units.values().forEach(unit -> unit.sort(NAMES));
        return new ArrayList<>(units.values());
    }

    private static final Comparator<String> NAMES = Comparator.<String, String>comparing(
                    name -> name.toLowerCase(Locale.ROOT))
            .thenComparing(name -> name);

    /** Returns the groups that may be clusters: not too large, and not merely a union of smaller groups. */
    private static List<Set<String>> clusters(Set<String> hosts, Collection<Inventory.Group> groups) {
        List<Set<String>> possible = new ArrayList<>();
        for (Inventory.Group group : groups) {
            Set<String> members = new LinkedHashSet<>(group.hosts());
            members.retainAll(hosts);
            if (members.size() > 1
                    && members.size() <= LARGEST_GROUP
                    && !group.name().equals("all")
                    && !group.name().equals("ungrouped")) {
                possible.add(members);
            }
        }
        possible.sort(Comparator.comparingInt(Set::size));
        Map<String, Integer> smallest = new HashMap<>();
        possible.forEach(group -> group.forEach(host -> smallest.putIfAbsent(host, group.size())));
        possible.removeIf(group -> group.stream().allMatch(host -> smallest.getOrDefault(host, 0) < group.size()));
        return possible;
    }

    private static String leader(Map<String, String> leaders, String host) {
        String at = host;
        for (String next = leaders.get(at); next != null; next = leaders.get(at)) {
            at = next;
        }
        return at;
    }

    private static void join(Map<String, String> leaders, String one, String other) {
        String first = leader(leaders, one);
        String second = leader(leaders, other);
        if (!first.equals(second)) {
            leaders.put(second, first);
        }
    }

    // ------------------------------------------------------------------ as text

    /** Serializes the assignment for later runs, one line per host. */
    public String text() {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(shards)
                .forEach((host, shard) ->
                        text.append(shard).append(' ').append(host).append('\n'));
        return text.toString();
    }

    /** Parses the output of {@link #text} for the given number of shards. */
    public static ShardAssignment read(String text, int count) {
        Map<String, Integer> shards = new HashMap<>();
        text.lines().forEach(line -> {
            int space = line.indexOf(' ');
            shards.put(line.substring(space + 1), Integer.parseInt(line.substring(0, space)));
        });
        return new ShardAssignment(count, shards);
    }

    /**
     * Returns the hosts of a shard. A host added to the inventory since the assignment goes to its highest-ranked
     * shard.
     */
    public List<Host> of(int shard, List<Host> hosts) {
        return hosts.stream().filter(host -> shard == shardOf(host.name())).toList();
    }

    int shardOf(String host) {
        Integer shard = shards.get(host);
        return shard != null ? shard : shard(seed(List.of(host)), 1, new int[count], Integer.MAX_VALUE) + 1;
    }
}
