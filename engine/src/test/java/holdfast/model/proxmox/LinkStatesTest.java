package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import holdfast.testkit.Transcripts;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinkStatesTest {

    private static final String TWO = Transcripts.corosync("two-links-one-down/corosync-cfgtool-s.txt");

    @Test
    void realProxmox8OutputIsParsed() {
        assertThat(LinkStates.parse(Transcripts.read("quorate/corosync-cfgtool-s.stdout"))
                        .links())
                .singleElement()
                .satisfies(link -> {
                    assertThat(link.number()).isZero();
                    assertThat(link.peers()).hasSize(3).containsValue("localhost");
                });
    }

    @Test
    void linkDownToOneMemberIsParsed() {
        LinkStates links = LinkStates.parse(TWO);
        assertThat(links.nodeId()).isEqualTo(1);
        assertThat(links.links())
                .containsExactly(
                        new LinkStates.Link(0, "192.0.2.11", Map.of(1, "localhost", 2, "connected", 3, "connected")),
                        new LinkStates.Link(
                                1, "198.51.100.11", Map.of(1, "localhost", 2, "connected", 3, "disconnected")));
        assertThat(links.reaching(1)).isEqualTo(2);
        assertThat(links.reaching(2)).isEqualTo(2);
        assertThat(links.reaching(3)).isEqualTo(1);
        assertThat(links.reaching(4)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "debian13/"})
    void memberThatLostLinkReachesNoPeerOnIt(String release) {
        LinkStates links =
                LinkStates.parse(Transcripts.corosync(release + "two-links-one-down-on-3/corosync-cfgtool-s.txt"));
        assertThat(links.nodeId()).isEqualTo(3);
        assertThat(links.links().get(1).reaches(1)).isFalse();
        assertThat(links.links().get(1).reaches(2)).isFalse();
        assertThat(links.links().get(1).reaches(3)).isTrue();
    }

    @Test
    void otherTransportIsRejected() {
        assertThatThrownBy(() -> LinkStates.parse(
                        "Local node ID 1, transport udpu\nLINK ID 0 udp\n\taddr\t= 192.0.2.11\n\tstatus\t= OK\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lists no links");
        assertThatThrownBy(() -> LinkStates.parse(Transcripts.corosync("corosync-stopped/corosync-cfgtool-s.err")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("does not start with the local node ID");
    }

    /** Truncated output never reaches more peers, and the framing detects the truncation. */
    @Test
    void truncatedOutputNeverShowsMoreLinks() {
        LinkStates complete = LinkStates.parse(TWO);
        for (int end = 0; end < TWO.length(); end++) {
            try {
                LinkStates cut = LinkStates.parse(TWO.substring(0, end));
                for (int id = 1; id <= 3; id++) {
                    assertThat(cut.reaching(id)).as("cut at %d", end).isLessThanOrEqualTo(complete.reaching(id));
                }
                assertThat(cut.links()).hasSizeLessThanOrEqualTo(2);
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).startsWith("corosync-cfgtool");
            }
        }
    }

    @Test
    void arbitraryTextThrowsOnlyIllegalArgument() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            try {
                assertThat(LinkStates.parse(text).links()).isNotEmpty();
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).startsWith("corosync-cfgtool");
            }
        });
    }

    @Test
    void modifiedByteThrowsOnlyIllegalArgument() {
        Property.tries(1000).forAll(Gen.ints(), Gen.chars(), (position, replacement) -> {
            int at = Math.floorMod(position, TWO.length());
            try {
                assertThat(LinkStates.parse(TWO.substring(0, at) + replacement + TWO.substring(at + 1))
                                .reaching(3))
                        .isLessThanOrEqualTo(2);
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).startsWith("corosync-cfgtool");
            }
        });
    }
}
