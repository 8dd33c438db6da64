package holdfast.audit.query;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.query.UnreachableMembers.MemberMatch;
import holdfast.remote.node.Target;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Matches unreachable nodes to cluster members. */
final class UnreachableMembersTest {

    private static final Map<String, Collection<String>> ONE = Map.of("pve3", List.of("10.0.0.3", "fd00::3"));
    private static final Map<String, Collection<String>> TWO = Map.of("pve3", List.of("10.0.1.3"));

    private static Target node(String name, String host, int port) {
        return new Target(name, host, OptionalInt.of(port), Optional.empty(), Optional.empty(), false, false);
    }

    private static UnreachableMembers of(Target... unreachable) {
        return UnreachableMembers.of(List.of(unreachable), List.of(ONE, TWO));
    }

    @Test
    void addressTakesPrecedenceOverName() {
        UnreachableMembers unreachable = of(node("a", "10.0.0.3", 22), node("pve3", "10.0.1.3", 22));
        assertThat(unreachable.placed())
                .containsOnlyKeys("a", "pve3")
                .containsEntry("a", new MemberMatch(0, "pve3", true));
        assertThat(unreachable.isIn(1, "pve3")).isTrue();
        assertThat(of(node("a", "FD00:0::3", 22)).isIn(0, "a")).isTrue();
    }

    @Test
    void nameMissingFromTwoClustersIsAmbiguous() {
        assertThat(of(node("pve3", "pve3.example", 22)).placed()).isEmpty();
    }

    @Test
    void twoMachinesCannotBeOneMember() {
        UnreachableMembers ports = of(node("a", "10.0.0.3", 22), node("b", "10.0.0.3", 2222));
        assertThat(ports.placed()).isEmpty();
        assertThat(ports.disputed()).containsOnlyKeys("a", "b");
        // One machine listed under two names can be.
        assertThat(of(node("a", "10.0.0.3", 22), node("b", "10.0.0.3", 22)).placed())
                .containsOnlyKeys("a", "b");
    }
}
