package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Guest connections over real kernel bridges, set up as in Proxmox VE. {@link BridgesTest} covers VLANs. */
@Tag("netns")
final class BridgesKernelTest {

    private static final int PORT = 8006;

    @ParameterizedTest
    @CsvSource({
        "the node's own bridge, ip link set tap100i0 master vmbr0, vmbr0, true",
        "a bridge without an address, ip link set tap100i0 master vmbr1, vmbr1, false",
        "a guest with a firewall, ip link add fwbr100i0 type bridge; ip link add fwln100i0 type veth peer name fwpr100p0; ip link set fwbr100i0 up; ip link set fwln100i0 master fwbr100i0 up; ip link set fwpr100p0 master vmbr0 up; ip link set tap100i0 master fwbr100i0, vmbr0, true",
        "two bridges with a cable, ip link add end0 type veth peer name end1; ip link set end0 master vmbr0 up; ip link set end1 master vmbr1 up; ip link set tap100i0 master vmbr1, vmbr0 vmbr1, true"
    })
    void predictedReachabilityMatchesKernel(String what, String plugged, String reached, boolean through)
            throws Exception {
        try (TwoHosts hosts = new TwoHosts(List.of(PORT))) {
            hosts.on("""
                    ip link set eth0 down; ip addr flush dev eth0; ip link set eth0 name tap100i0; ip link set tap100i0 up
                    for bridge in vmbr0 vmbr1; do ip link add $bridge type bridge; ip link set $bridge up; done
                    ip addr add %s/30 dev vmbr0
                    %s
                    """.formatted(TwoHosts.ADDRESS, plugged));
            KernelRules rules = rules(hosts);
            assertThat(rules.bridges()).isInstanceOfSatisfying(Reading.Known.class, known -> {
                Reading<SortedSet<String>> links =
                        ((Bridges) known.value()).nics().getFirst().reached();
                assertThat(links).as(what).isEqualTo(Reading.known(new TreeSet<>(List.of(reached.split(" ")))));
            });
            assertThat(rules.packetFilter()).isInstanceOfSatisfying(Reading.Known.class, known -> {
                PacketFilter filter = (PacketFilter) known.value();
                assertThat(List.of(reached.split(" ")))
                        .as("addresses that the node responds to")
                        .anyMatch(link ->
                                !through || !filter.routedThrough(link, false).isEmpty())
                        .allMatch(link ->
                                through || filter.routedThrough(link, false).isEmpty());
            });
            boolean got = false;
            for (int look = 0; look < (through ? 20 : 3) && !got; look++) {
                got = hosts.call(List.of("192.0.2.2"), TwoHosts.ADDRESS, List.of(PORT))
                        .getFirst();
            }
            assertThat(got).as(what).isEqualTo(through);
        }
    }

    private static KernelRules rules(TwoHosts hosts) throws Exception {
        Probe.Command<KernelRules> probe = (Probe.Command<KernelRules>) KernelRules.PROBE;
        Reading<KernelRules> rules =
                probe.parse().apply(new Output(0, hosts.on(probe.command().command()), ""));
        assertThat(rules).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<KernelRules>) rules).value();
    }
}
