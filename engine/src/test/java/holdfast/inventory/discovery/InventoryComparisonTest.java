package holdfast.inventory.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.discovery.InventoryComparison.Candidate;
import holdfast.inventory.discovery.InventoryComparison.Inside;
import holdfast.inventory.discovery.InventoryComparison.MembershipStatus;
import holdfast.inventory.discovery.InventoryComparison.NotInCluster;
import holdfast.inventory.discovery.InventoryComparison.NotInInventory;
import holdfast.inventory.discovery.InventoryComparison.NotSelected;
import holdfast.inventory.discovery.InventoryComparison.Outside;
import holdfast.inventory.discovery.InventoryComparison.Reason;
import holdfast.inventory.discovery.InventoryComparison.Unclear;
import holdfast.inventory.discovery.InventoryComparison.Unreachable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Differences between an inventory and its clusters. */
class InventoryComparisonTest {

    private static final MembershipStatus NOT_QUERIED = new NotSelected();
    private static final MembershipStatus UNREACHABLE = new Unreachable();
    private static final MembershipStatus STANDALONE = new Outside(true);

    private static Candidate host(String name, String address, String group, MembershipStatus membership) {
        return new Candidate(name, List.of(address), List.of("all", group), membership);
    }

    /** Returns a cluster member that lists the given {@code NAME=ADDRESS} entries. */
    private static MembershipStatus in(String cluster, String node, long version, String... members) {
        Map<String, List<String>> listed = new LinkedHashMap<>();
        for (String member : members) {
            String[] parts = member.split("=", 2);
            listed.put(parts[0], parts.length > 1 ? List.of(parts[1]) : List.of());
        }
        return new Inside("ca-" + cluster, cluster, Optional.of("ca-" + cluster), node, version, listed);
    }

    private static InventoryComparison compare(Candidate... hosts) {
        return InventoryComparison.of(List.of(hosts));
    }

    private static List<String> missing(InventoryComparison found) {
        return found.missing().stream().map(NotInInventory::member).toList();
    }

    private static List<String> nonMembers(InventoryComparison found) {
        return found.notInCluster().stream()
                .map(nonMember -> nonMember.host() + " " + nonMember.reason().label())
                .toList();
    }

    @Test
    void matchingInventoryHasNoDifferences() {
        String[] all = {"pve1=192.0.2.1", "pve2=192.0.2.2"};
        InventoryComparison found = compare(
                host("one.example.com", "192.0.2.1", "lab", in("lab", "pve1", 2, all)),
                host("two.example.com", "192.0.2.2", "lab", in("lab", "pve2", 2, all)));
        assertThat(found.differs()).isFalse();
        assertThat(found.clusters()).isEqualTo(1);
    }

    @Test
    void memberWithoutHostIsMissing() {
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, "pve1=192.0.2.1", "pve2=192.0.2.2", "pve3")));
        assertThat(missing(found)).containsExactly("pve2", "pve3");
        assertThat(found.missing().get(0))
                .isEqualTo(new NotInInventory(
                        "lab", Optional.of("ca-lab"), "pve2", List.of("192.0.2.2"), List.of("pve1")));
        assertThat(found.differs()).isTrue();
    }

    @Test
    void unreadHostMatchesByNameOrAddress() {
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, "pve1", "PVE2", "pve3=2001:db8::3", "pve4")),
                host("pve2.example.com", "pve2.example.com", "lab", NOT_QUERIED),
                host("third", "2001:0db8:0::3", "lab", UNREACHABLE),
                host("pve4", "198.51.100.4", "lab", new Unclear("timed out")));
        assertThat(missing(found)).isEmpty();
        assertThat(nonMembers(found)).isEmpty();
        assertThat(found.unknown()).containsExactly(new InventoryComparison.Unknown("pve4", "timed out"));
    }

    @Test
    void hostThatReportsAnotherNodeNameDoesNotMatchByName() {
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, "pve1", "pve2")),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve1", 2, "pve1", "pve2")));
        assertThat(missing(found)).containsExactly("pve2");
    }

    @Test
    void clustersWithSameNamesAreKeptApart() {
        MembershipStatus one =
                new Inside("a", "lab", Optional.of("a"), "pve1", 2, Map.of("pve1", List.of(), "pve2", List.of()));
        MembershipStatus two =
                new Inside("b", "lab", Optional.of("b"), "pve1", 2, Map.of("pve1", List.of(), "pve2", List.of()));
        InventoryComparison found = compare(
                host("a1", "192.0.2.1", "a", one),
                host("b1", "198.51.100.1", "b", two),
                new Candidate("pve2", List.of("198.51.100.2"), List.of("all", "b"), UNREACHABLE));
        assertThat(found.missing())
                .singleElement()
                .satisfies(member -> assertThat(member.clusterId())
                        .as("the unreachable pve2 is in the group of b")
                        .contains("a"));
    }

    @Test
    void unreachableHostThatNoClusterListsIsReported() {
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, "pve1")),
                host("old", "192.0.2.9", "lab", UNREACHABLE),
                host("elsewhere", "192.0.2.8", "other", UNREACHABLE));
        assertThat(nonMembers(found)).contains("old unlisted");
        assertThat(found.notInCluster().get(0).message()).contains("cluster lab", "group lab");
    }

    @Test
    void hostInMixedGroupIsNotReported() {
        InventoryComparison found = compare(
                host("a1", "192.0.2.1", "dc", in("a", "a1", 1, "a1")),
                host("b1", "192.0.2.2", "dc", in("b", "b1", 1, "b1")),
                host("c", "192.0.2.3", "dc", UNREACHABLE),
                host("d", "192.0.2.4", "dc", STANDALONE));
        assertThat(found.differs()).isFalse();
    }

    @Test
    void standaloneHostInClusterGroupIsReported() {
        String[] all = {"pve1", "pve2"};
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, all)),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve2", 2, all)),
                host("pve3", "192.0.2.3", "lab", STANDALONE),
                host("witness", "192.0.2.4", "lab", new Outside(false)),
                host("spare", "192.0.2.5", "spares", STANDALONE));
        assertThat(nonMembers(found)).containsExactly("pve3 standalone");
    }

    @Test
    void reinstalledMemberIsReported() {
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "x", in("lab", "pve1", 2, "pve1", "pve2=192.0.2.2")),
                host("pve2", "192.0.2.2", "y", STANDALONE));
        assertThat(nonMembers(found)).containsExactly("pve2 standalone");
        assertThat(found.notInCluster().get(0).message()).contains("lists a member with its address");
        assertThat(missing(found)).isEmpty();
    }

    @Test
    void memberOfAnotherClusterInGroupIsReported() {
        String[] all = {"pve1", "pve2"};
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, all)),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve2", 2, all)),
                host("pve3", "192.0.2.3", "lab", in("edge", "pve3", 2, "pve3")));
        assertThat(found.notInCluster()).singleElement().satisfies(nonMember -> {
            assertThat(nonMember.reason()).isEqualTo(Reason.OTHER_CLUSTER);
            assertThat(nonMember.cluster()).isEqualTo("lab");
            assertThat(nonMember.message()).contains("in cluster edge", "the 2 other hosts in group lab");
        });
    }

    @Test
    void removedNodeWithStaleConfigurationIsReported() {
        String[] now = {"pve1", "pve2"};
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 4, now)),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve2", 4, now)),
                host("pve3", "192.0.2.3", "lab", in("lab", "pve3", 3, "pve1", "pve2", "pve3", "pve4")));
        assertThat(found.notInCluster())
                .singleElement()
                .isEqualTo(
                        new NotInCluster(
                                "pve3",
                                Reason.REMOVED,
                                "lab",
                                "the host considers itself node pve3 of cluster lab, but pve1, pve2 do not list it: it was removed and still uses its old configuration, or it missed a configuration change"));
        assertThat(missing(found)).as("its outdated member list is ignored").isEmpty();
    }

    @Test
    void newerConfigurationIdentifiesRemovedNodes() {
        String[] old = {"pve1", "pve2", "pve3"};
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 6, "pve1")),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve2", 4, old)),
                host("pve3", "192.0.2.3", "lab", in("lab", "pve3", 4, old)));
        assertThat(nonMembers(found)).containsExactly("pve2 removed", "pve3 removed");
    }

    @Test
    void joiningMemberIsNotReported() {
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 3, "pve1", "pve2", "pve3")),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve2", 2, "pve1", "pve2")),
                host("pve3", "192.0.2.3", "lab", in("lab", "pve3", 3, "pve1", "pve2", "pve3")));
        assertThat(found.differs()).isFalse();
    }

    @Test
    void oneFalseMemberListCannotOverruleOthers() {
        String[] all = {"pve1", "pve2", "pve3", "liar"};
        String[] many = IntStream.range(0, 20_000).mapToObj(i -> "x" + i).toArray(String[]::new);
        InventoryComparison found = compare(
                host("pve1", "192.0.2.1", "lab", in("lab", "pve1", 2, all)),
                host("pve2", "192.0.2.2", "lab", in("lab", "pve2", 2, all)),
                host("pve3", "192.0.2.4", "lab", in("lab", "pve3", 2, all)),
                host("liar", "192.0.2.3", "lab", in("lab", "liar", 999, many)));
        assertThat(nonMembers(found)).isEmpty();
        assertThat(found.missing()).as("bounded").hasSizeLessThanOrEqualTo(Roster.MEMBER_LIMIT);
    }

    @Test
    void largeFleetIsCompared() {
        List<Candidate> fleet = new ArrayList<>();
        for (int cluster = 0; cluster < 500; cluster++) {
            String prefix = "c" + cluster + "n";
            String[] members = IntStream.range(0, 20).mapToObj(i -> prefix + i).toArray(String[]::new);
            for (int i = 0; i < 19; i++) {
                fleet.add(host(prefix + i, "n" + i, "g" + cluster, in("c" + cluster, prefix + i, 1, members)));
            }
        }
        InventoryComparison found = InventoryComparison.of(fleet);
        assertThat(found.missing()).hasSize(500);
        assertThat(found.notInCluster()).isEmpty();
    }
}
