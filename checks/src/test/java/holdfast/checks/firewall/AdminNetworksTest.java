package holdfast.checks.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Members;
import holdfast.remote.remedy.EditException;
import holdfast.testkit.CheckBench;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AdminNetworksTest {

    private final ExposureTest node = new ExposureTest();

    private CheckBench under(String networks) {
        return node.node(new AdminNetworks()).under("firewall: { admin_networks: [%s] }".formatted(networks));
    }

    @Test
    void localNetworkPassesAndAnEmptyListIsSkipped() {
        under("172.29.77.0/25").passes().detectsMutations();
        under("").skips("lists no firewall.admin_networks");
    }

    @Test
    void networkWithoutARuleIsAddedToTheManagementSet() {
        under("172.29.77.0/24, 203.0.113.0/24")
                .fails("blocks SSH from 203.0.113.0/24,")
                .fixedBy(steps -> assertThat(steps.advice().toString()).contains("management", "203.0.113.0/24"));
    }

    @Test
    void listedSourceGetsARuleForSshAlone() throws EditException {
        PlannedNode planned = new PlannedNode();
        planned.policy += "\nsshd: { root_login_from: [10.5.0.40] }";
        planned.controller = "10.5.0.40";
        assertThat(planned.edited("host.fw")).contains("IN ACCEPT -source 10.5.0.40 -p tcp -dport 22 ");
        assertThat(planned.edited("cluster.fw")).doesNotContain("10.5.0.40");

        planned.enabled = true;
        planned.scan(new AdminNetworks()).fails("10.5.0.40").advising("-source 10.5.0.40 -p tcp -dport 22");
        planned.compiled = List.of("-s 10.5.0.40/32 -p tcp -m tcp --dport 22 -j RETURN");
        planned.scan(new AdminNetworks()).passes();
        planned.scan(new Exposure()).passes("also approves tcp 22 from 10.5.0.40");
        planned.compiled = List.of("-s 10.5.0.40/32 -p tcp -m tcp --dport 8006 -j RETURN");
        planned.scan(new Exposure()).fails("10.5.0.40 can reach tcp 8006");
    }

    private static PlannedNode withSecondNetwork() {
        PlannedNode planned = new PlannedNode();
        planned.address = "10.0.0.11";
        planned.members = Members.list("pve1");
        planned.read = List.of(Members.member(1, "10.10.10.1", ""), Members.member(2, "10.10.10.2", ""));
        return planned;
    }

    @Test
    void migrationNetworkMustAdmitTheOtherMembers() {
        PlannedNode planned = withSecondNetwork();
        planned.enabled = true;
        planned.policy = "{}";
        planned.datacenter = "migration: secure,network=10.10.10.0/24";
        planned.scan(new AdminNetworks()).fails("the members in 10.10.10.0/24").advising("10.10.10.0/24 (migration");
        planned.compiled = List.of("-s 10.10.10.2/32 -p tcp -m tcp --dport 22 -j RETURN");
        planned.scan(new AdminNetworks()).passes();
        planned.read = planned.read.subList(0, 1);
        planned.scan(new AdminNetworks()).isUnknown("addresses of pve2");
    }

    @Test
    void planNamesAFurtherNetworkThatMembersLose() {
        PlannedNode planned = withSecondNetwork();
        assertThat(planned.ends()).anyMatch(line -> line.contains("between the members through 10.10.10.0/24"));
        planned.read = List.of(Members.member(1, "10.10.10.1", ""), Members.member(2, "10.10.10.1", ""));
        assertThat(planned.ends()).noneMatch(line -> line.contains("between the members"));
    }

    @Test
    void blockedWebInterfaceIsNamedInThePass() {
        node.hostRule("-s 203.0.113.0/24 -p tcp -m tcp --dport 22 -j RETURN");

        under("203.0.113.0/24").passes("blocks the web interface (port 8006) for 203.0.113.0/24");
        under("172.29.77.0/25").passes("blocks no required network");
    }

    @Test
    void ruleMustCoverTheEntireNetwork() {
        node.hostRule("-s 203.0.113.0/25 -p tcp -m tcp --dport 22 -j RETURN");

        under("203.0.113.0/25").passes();
        under("203.0.113.0/24").fails("blocks SSH");
    }
}
