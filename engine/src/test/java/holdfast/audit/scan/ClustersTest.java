package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two clusters with the same name are distinguished, even if a member cannot read its CA. */
final class ClustersTest {

    private record Node(String name, Membership membership, Optional<CaIdentity> authority) {}

    private static Node node(String name, String network, String authority) {
        return node(name, "prod", network, authority);
    }

    private static Node node(String name, String cluster, String network, String authority) {
        String conf = """
                totem {
                  cluster_name: %s
                }
                nodelist {
                  node {
                    name: pve1
                    ring0_addr: %s.1
                  }
                  node {
                    name: pve2
                    ring0_addr: %s.2
                  }
                }
                """.formatted(cluster, network, network);
        return new Node(
                name,
                new Membership("pve1", Optional.of(conf), Optional.of(CorosyncConf.parse(conf)), Reading.unknown("no")),
                authority.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new CaIdentity("certificate of " + name, authority)));
    }

    private static List<List<String>> groups(Node... nodes) {
        return Clusters.group(List.of(nodes), Node::membership, Node::authority).stream()
                .map(group -> group.members().stream().map(Node::name).toList())
                .toList();
    }

    @Test
    void nodesAreGroupedByCa() {
        assertThat(groups(node("a", "192.0.2", "x"), node("b", "198.51.100", "y"), node("c", "192.0.2", "x")))
                .containsExactly(List.of("a", "c"), List.of("b"));
    }

    @Test
    void nodeWithoutCaJoinsOnlyClusterWithItsName() {
        assertThat(groups(node("a", "192.0.2", "x"), node("b", "203.0.113", "")))
                .containsExactly(List.of("a", "b"));
    }

    @Test
    void addressesDistinguishClustersWithSameName() {
        assertThat(groups(node("a", "192.0.2", "x"), node("b", "198.51.100", "y"), node("c", "198.51.100", "")))
                .containsExactly(List.of("a"), List.of("b", "c"));
    }

    @Test
    void unmatchedNodeFormsOwnGroup() {
        assertThat(groups(node("a", "192.0.2", "x"), node("b", "198.51.100", "y"), node("c", "203.0.113", "")))
                .containsExactly(List.of("a"), List.of("b"), List.of("c"));
    }

    @Test
    void clustersThatShareCaAreKeptApart() {
        assertThat(groups(
                        node("a", "prod", "192.0.2", "x"),
                        node("b", "lab", "198.51.100", "x"),
                        node("c", "prod", "192.0.2", "x"),
                        node("d", "lab", "198.51.100", "")))
                .containsExactly(List.of("a", "c"), List.of("b", "d"));
        // A name change on a single member does not split the cluster.
        assertThat(groups(node("a", "prod", "192.0.2", "x"), node("b", "lab", "192.0.2", "x")))
                .containsExactly(List.of("a", "b"));
    }
}
