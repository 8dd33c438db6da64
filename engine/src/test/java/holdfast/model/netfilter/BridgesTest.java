package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Recorded on Linux 6.1 with bridges set up as in Proxmox VE; guest connections were tested in each case. vmbr0 is not
 * VLAN-aware, vmbr1 is, vmbr2 has no node address, and vnet5 is linked to vmbr0.
 */
final class BridgesTest {

    private static final String LINKS = """
            port ln_vnet5 vnet5
            port pr_vnet5 vmbr0
            nic tap100i0 tap100i0 vmbr0
            nic tap101i0 tap101i0 vmbr1
            nic tap102i0 tap102i0 vmbr1
            nic veth103i0 veth103i0 vmbr1
            nic tap104i0 fwpr104p0 vmbr0
            nic tap105i0 fwpr105p0 vmbr1
            nic tap106i0 tap106i0 vmbr2
            nic tap107i0 fwpr107p0 vmbr1
            nic tap108i0 tap108i0 vnet5
            nic tap109i0 tap109i0 ovs-system
            nic tap110i0 fwpr110p0 -
            bridge vmbr0 0
            bridge vmbr1 1
            bridge vmbr2 0
            bridge vnet5 0
            peer pr_vnet5 ln_vnet5
            peer ln_vnet5 pr_vnet5
            vlan vmbr0.10 10 vmbr0
            vlan vmbr1.10 10 vmbr1
            """;

    private static final String TRUNK =
            "[{\"vlan\":1,\"flags\":[\"PVID\",\"Egress Untagged\"]},{\"vlan\":2,\"vlanEnd\":4094,\"flags\":[]}]";

    private static final String VLANS = """
            [{"ifname":"vmbr1","vlans":[{"vlan":1,"flags":["PVID","Egress Untagged"]},{"vlan":10}]},
            {"ifname":"tap101i0","vlans":[{"vlan":20,"flags":["PVID","Egress Untagged"]}]},
            {"ifname":"tap102i0","vlans":%1$s},
            {"ifname":"veth103i0","vlans":[{"vlan":10,"flags":["PVID","Egress Untagged"]}]},
            {"ifname":"fwpr105p0","vlans":[{"vlan":10,"flags":["PVID","Egress Untagged"]}]},
            {"ifname":"fwpr107p0","vlans":%1$s}]
            """.formatted(TRUNK);

    private static Reading<Bridges> bridges(String links, String vlans) {
        return Bridges.of(Sections.parse("#: links\n%s\n#= 0\n#: vlans\n%s\n#= 0\n".formatted(links, vlans)));
    }

    private static Bridges.Nic nic(Reading<Bridges> bridges, int guest) {
        assertThat(bridges).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<Bridges>) bridges)
                .value().nics().stream()
                        .filter(nic -> nic.guest() == guest)
                        .findFirst()
                        .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        // Without VLAN filtering, the guest's own tags pass through.
        "100, vmbr0 vmbr0.10 vnet5",
        "101, ''",
        // An untagged guest can use all VLANs.
        "102, vmbr1 vmbr1.10",
        "103, vmbr1.10",
        "104, vmbr0 vmbr0.10 vnet5",
        "105, vmbr1.10",
        "106, vmbr2",
        "107, vmbr1 vmbr1.10",
        "108, vmbr0 vmbr0.10 vnet5"
    })
    void reachedLinksMatchKernel(int guest, String links) {
        assertThat(nic(bridges(LINKS, VLANS), guest).reached())
                .isEqualTo(Reading.known(new TreeSet<>(links.isEmpty() ? List.of() : List.of(links.split(" ")))));
    }

    /** SDN adds the bridge's VLAN interface to a separate bridge for the guests. */
    @Test
    void vlanOfOneBridgeCanBePortOfAnother() {
        assertThat(nic(bridges(LINKS + "port vmbr1.10 vnet10\nbridge vnet10 0\n", VLANS), 103)
                        .reached())
                .isEqualTo(Reading.known(new TreeSet<>(List.of("vnet10"))));
    }

    /** A guest connection to its gateway address in a VRF got no response. */
    @Test
    void servicesAreUnreachableInVrf() {
        assertThat(nic(bridges(LINKS + "port vmbr2 vrf_blue\n", VLANS), 106).reached())
                .isEqualTo(Reading.known(new TreeSet<>()));
    }

    @Test
    void openVswitchIsUnknown() {
        assertThat(nic(bridges(LINKS, VLANS), 109).reached())
                .isEqualTo(Reading.unknown("tap109i0 is connected to ovs-system, which is not a Linux bridge"));
        assertThat(nic(bridges(LINKS, VLANS), 110).reached()).isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void missingVlanDataIsUnknown() {
        assertThat(nic(bridges(LINKS, "[]"), 103).reached()).isInstanceOf(Reading.Unknown.class);
        assertThat(nic(bridges(LINKS, "[]"), 106).reached()).isInstanceOf(Reading.Known.class);
        assertThat(Bridges.of(Sections.parse("#: links\n%s\n#= 0\n".formatted(LINKS))))
                .isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void bridgeLoopsTerminate() {
        assertThat(nic(
                                bridges(
                                        "nic tap1i0 tap1i0 a\nbridge a 0\nport x a\nport y a\npeer x y\npeer y x\nvlan a 0 a\nport a a\n",
                                        "[]"),
                                1)
                        .reached())
                .isInstanceOf(Reading.Known.class);
    }
}
