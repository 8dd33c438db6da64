package holdfast.model.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.Membership.MemberNode;
import holdfast.model.proxmox.Membership.Members;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DepartedMemberTest {

    private static final List<Membership> WITHOUT_THIRD = cluster(/* isThirdOnline= */ false);

    private static List<Membership> cluster(boolean isThirdOnline) {
        Map<String, MemberNode> nodes = Map.of(
                "pve1", new MemberNode(1, true, Optional.of("192.0.2.11")),
                "pve3", new MemberNode(3, isThirdOnline, Optional.of("192.0.2.13")));
        return List.of(node("pve1", Reading.known(new Members("pve1", Optional.of("lab"), true, nodes))));
    }

    private static Membership standalone(String name) {
        return node(name, Reading.known(new Members(name, Optional.empty(), false, Map.of())));
    }

    private static Membership node(String name, Reading<Members> members) {
        return new Membership(name, Optional.empty(), Optional.empty(), members);
    }

    @Test
    void nodeNeedsTheNameOfAMemberAndTheAuthorityOfTheCluster() {
        assertThat(DepartedMember.hasLeft(standalone("pve3"), true, WITHOUT_THIRD))
                .isTrue();
        assertThat(DepartedMember.hasLeft(standalone("pve3"), false, WITHOUT_THIRD))
                .isFalse();
        assertThat(DepartedMember.hasLeft(standalone("pve4"), true, WITHOUT_THIRD))
                .isFalse();
    }

    @Test
    void copyOfAMemberThatIsOnlineHasNotLeft() {
        assertThat(DepartedMember.hasLeft(standalone("pve3"), true, cluster(/* isThirdOnline= */ true)))
                .isFalse();
    }

    @Test
    void nodeWhosePmxcfsIsStoppedHasNotLeft() {
        assertThat(DepartedMember.hasLeft(node("pve3", Reading.unknown("stopped")), true, WITHOUT_THIRD))
                .isFalse();
    }
}
