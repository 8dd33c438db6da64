package holdfast.checks.network;

import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import holdfast.testkit.SectionOutput;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BondsTest {

    private static FakeSource node(int links, String bonds) {
        return NetworkFixture.member(
                1, links, "192.0.2.11 1500 vmbr0 bond0.5 bond0 eno1 eno2\n198.51.100.11 1500 eno5", bonds, "");
    }

    @Test
    void completeBondPassesAndNoBondIsSkipped() {
        bench(new Bonds(), node(1, "bond0 2 802.3ad eno1=up eno2=up"))
                .passesThoughUnread("all members of 1 bond work")
                .detectsMutations();
        bench(new Bonds(), node(1, "bond0 0 balance-rr")).skips("no bond");
    }

    @Test
    void stoppedCorosyncDoesNotMatterWithoutUnsuitableBond() {
        String stopped = SectionOutput.section("map", "Failed to initialize the cmap API", 1)
                + SectionOutput.section("links", "Could not initialize", 1)
                + SectionOutput.finished();
        bench(new Bonds(), node(1, "").outputs("cluster.corosync", stopped)).skips("no bond");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bond0 2 active-backup eno1=up eno2=down    | 1 of 2 working members: eno2 is down
            bond0 0 802.3ad eno1=up eno2=unaggregated  | eno2 is not in the active LACP aggregator
            bond0 2 ovs eno1=up                        | 1 configured member is not in the bond
            bond0 2 missing                            | 0 of 2 working members
            """)
    void lostMemberFails(String bond, String message) {
        bench(new Bonds(), node(1, bond)).fails(message).offersNoFix();
    }

    @Test
    void unsuitableModeFailsOnlyBelowCorosyncsOnlyLink() {
        bench(new Bonds(), node(1, "bond0 2 balance-alb eno1=up eno2=up"))
                .fails("corosync's only link uses bond0, which has the mode balance-alb");
        bench(new Bonds(), node(2, "bond0 2 balance-alb eno1=up eno2=up")).passesThoughUnread("1 bond");
        bench(new Bonds(), node(1, "bond1 2 balance-alb eno3=up eno4=up")).passesThoughUnread("1 bond");
        bench(new Bonds(), node(1, "bond0 2 balance-rr eno1=up eno2=up").unavailable("cluster.corosync", "timed out"))
                .isUnknown("interfaces of corosync");
    }

    @Test
    void scriptCountsConfiguredMembersOfLinuxAndOpenVswitchBonds(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("sys")
                .file(
                        "/etc/network/interfaces",
                        "source interfaces.d/*\nauto bond0\niface bond0 inet manual\n  bond_slaves eno1 \\\n eno2 # old\n")
                .file(
                        "/etc/network/interfaces.d/more",
                        "iface eno3\n bond-master bond0\niface bond1\n ovs_bonds a b\niface spare\n bond-slaves c d\n")
                .file("/sys/class/net/bonding_masters", "bond0\n")
                .file("/sys/class/net/bond0/mtu", "9000\n")
                .file("/sys/class/net/bond0/lower_eno1", "")
                .file("/sys/class/net/bond0/bonding/mode", "802.3ad 4\n")
                .file("/sys/class/net/bond0/bonding/slaves", "eno1 eno2\n")
                .file("/sys/class/net/bond0/bonding/ad_aggregator", "1\n")
                .program("ip", "echo '4: bond0    inet 192.0.2.11/24 scope global bond0'")
                .program("ovs-appctl", "printf 'member a: enabled\\n  active member\\n\\nmember b: disabled\\n'");
        for (String member : List.of("1", "2")) {
            node.file("/sys/class/net/eno%s/carrier".formatted(member), "1\n")
                    .file("/sys/class/net/eno%s/bonding_slave/mii_status".formatted(member), "up\n")
                    .file("/sys/class/net/eno%s/bonding_slave/ad_aggregator_id".formatted(member), member);
        }

        assertThat(node.run(Devices.PROBE.commands().findFirst().orElseThrow()).stdout())
                .contains(
                        "192.0.2.11 9000 bond0 eno1\n",
                        "bond0 3 802.3ad/slow eno1=up eno2=unaggregated\nbond1 2 ovs a=up b=down\n\n");

        node.file("/sys/class/net/bond0/bonding/lacp_rate", "fast 1\n")
                .file("/sys/class/net/a/upper_ovs-system", "")
                .file("/sys/class/net/a/carrier", "1\n")
                .program("ovs-appctl", "echo no such bond; exit 2");
        assertThat(node.run(Devices.PROBE.commands().findFirst().orElseThrow()).stdout())
                .contains("bond0 3 802.3ad ", "bond1 2 ovs a=up\n");
    }

    @Test
    void slowLacpFailsUnlessALinkAvoidsTheBond() {
        String bond = "bond0 2 802.3ad/slow eno1=up eno2=up";
        bench(new Bonds(), node(1, bond)).fails("the slow LACP rate");
        bench(new Bonds(), node(2, bond)).passesThoughUnread("1 bond");
        bench(
                        new Bonds(),
                        NetworkFixture.member(
                                1, 2, "192.0.2.11 1500 bond0.5 bond0\n198.51.100.11 1500 bond0.6 bond0", bond, ""))
                .fails("every corosync link uses bond0");
    }

    @Test
    void adviceForMissingMemberAppliesTheCorrection() {
        bench(new Bonds(), node(1, "bond0 2 active-backup eno1=up")).advising("apply the file: ifreload -a");
    }
}
