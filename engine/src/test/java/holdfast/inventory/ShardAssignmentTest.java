package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.KnownClusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShardAssignmentTest {

    private static List<String> hosts(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> "Pve" + i).toList();
    }

    private static Inventory.Group group(String name, String... hosts) {
        return new Inventory.Group(name, List.of(hosts), List.of());
    }

    private static ShardAssignment of(List<String> hosts, int count) {
        return ShardAssignment.of(hosts, List.of(), KnownClusters.NONE, count);
    }

    private static List<Long> sizes(ShardAssignment division) {
        return IntStream.rangeClosed(1, division.count())
                .mapToObj(shard -> division.shards().values().stream()
                        .filter(one -> one == shard)
                        .count())
                .toList();
    }

    @Test
    void everyHostHasOneShardAndShardsAreBalanced() {
        assertThat(sizes(of(hosts(1000), 8)))
                .allMatch(size -> size <= 131)
                .satisfies(sizes -> assertThat(
                                sizes.stream().mapToLong(Long::longValue).sum())
                        .isEqualTo(1000));
        assertThat(sizes(of(hosts(3), 3))).containsExactly(1L, 1L, 1L);
        assertThat(sizes(of(hosts(1), 3))).containsExactlyInAnyOrder(0L, 0L, 1L);
        assertThat(sizes(of(List.of(), 2))).containsExactly(0L, 0L);
    }

    @Test
    void orderAndCaseOfNamesDoNotMatter() {
        List<String> shuffled = new ArrayList<>(hosts(200));
        Collections.shuffle(shuffled, new Random(1));
        assertThat(of(shuffled, 5)).isEqualTo(of(hosts(200), 5));
        Map<String, Integer> lower = of(
                        hosts(200).stream()
                                .map(name -> name.toLowerCase(Locale.ROOT))
                                .toList(),
                        5)
                .shards();
        of(hosts(200), 5)
                .shards()
                .forEach((host, shard) -> assertThat(lower).containsEntry(host.toLowerCase(Locale.ROOT), shard));
    }

    @Test
    void addingHostMovesFewOthers() {
        for (int count : List.of(999, 1000, 1040)) {
            Map<String, Integer> before = of(hosts(count), 8).shards();
            Map<String, Integer> after = of(hosts(count + 1), 8).shards();
            assertThat(before.entrySet().stream()
                            .filter(host -> !host.getValue().equals(after.get(host.getKey())))
                            .count())
                    .isLessThan(count / 20);
        }
    }

    @Test
    void groupStaysTogetherUnlessItHasSubgroups() {
        List<String> hosts = hosts(40);
        ShardAssignment division = ShardAssignment.of(
                hosts,
                List.of(
                        group("all", hosts.toArray(String[]::new)),
                        group("prod", "Pve1", "Pve2", "Pve3", "Pve4"),
                        group("lab", "Pve1", "Pve2"),
                        group("fab", "Pve3", "Pve4"),
                        group("many", hosts.subList(4, 40).toArray(String[]::new))),
                KnownClusters.NONE,
                20);
        assertThat(division.shards().get("Pve1")).isEqualTo(division.shards().get("Pve2"));
        assertThat(division.shards().get("Pve3")).isEqualTo(division.shards().get("Pve4"));
        assertThat(sizes(division)).allMatch(size -> size <= 2);
    }

    @Test
    void knownClustersOverrideGroupsAndNewHostJoinsItsGroup() {
        List<String> hosts = hosts(9);
        KnownClusters known =
                new KnownClusters(Map.of("Pve1", "a", "Pve2", "a", "Pve3", "a"), Set.copyOf(hosts.subList(0, 8)));
        ShardAssignment division = ShardAssignment.of(
                hosts,
                List.of(group("lab", "Pve1", "Pve2", "Pve9"), group("alone", "Pve4", "Pve5", "Pve6", "Pve7", "Pve8")),
                known,
                3);
        assertThat(List.of("Pve1", "Pve2", "Pve3", "Pve9").stream()
                        .map(division.shards()::get)
                        .distinct())
                .hasSize(1);
        assertThat(sizes(division)).containsExactlyInAnyOrder(4L, 3L, 2L);
    }

    @Test
    void storedAssignmentIsReusedAndCoversNewHosts() {
        ShardAssignment first = of(hosts(50), 4);
        ShardAssignment read = ShardAssignment.read(first.text(), 4);
        assertThat(read).isEqualTo(first);
        assertThat(hosts(60).subList(50, 60).stream().map(read::shardOf).collect(Collectors.toSet()))
                .isSubsetOf(1, 2, 3, 4)
                .hasSizeGreaterThan(1);
    }
}
