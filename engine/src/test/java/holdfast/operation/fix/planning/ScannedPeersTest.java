package holdfast.operation.fix.planning;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.fix.plan.Peers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ScannedPeersTest {

    private static final Peers FIRST = new Peers(
            "pve1",
            Optional.of("10.0.0.1"),
            List.of(new Peers.Peer("pve2", "10.0.0.2"), new Peers.Peer("pve3", "10.0.0.3")));
    private static final Peers SECOND = member("pve2", "10.0.0.2");
    private static final Peers THIRD = member("pve3", "10.0.0.3");

    private static Peers member(String name, String address) {
        return new Peers(name, Optional.of(address), List.of());
    }

    @Test
    void membersThatWereEachScannedOnceAreKnown() {
        assertThat(ScannedPeers.isOneHostEach(List.of(FIRST, SECOND, THIRD))).isTrue();
    }

    @Test
    void oneScannedMemberOfACloneMakesAllPeersAmbiguous() {
        assertThat(ScannedPeers.isOneHostEach(List.of(FIRST, SECOND, THIRD, THIRD)))
                .isFalse();
    }

    @Test
    void memberOfARenumberedCloneIsNotThePeerWithItsName() {
        assertThat(ScannedPeers.isOneHostEach(List.of(FIRST, SECOND, member("pve3", "10.9.0.3"))))
                .isFalse();
    }

    @Test
    void peerThatWasNotReadLeavesRoomForAClone() {
        assertThat(ScannedPeers.isOneHostEach(List.of(FIRST, SECOND))).isFalse();
    }
}
