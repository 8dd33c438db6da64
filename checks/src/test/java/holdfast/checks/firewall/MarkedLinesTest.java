package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.base.text.Cidr;
import holdfast.checks.Queries;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.model.policy.InputPolicy;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lines that a fix has marked follow the policy and the members. */
@Tag("slow")
final class MarkedLinesTest {
    private static final String OFFICE = "203.0.113.0/24";
    private static final List<String> NETWORKS =
            List.of("192.0.2.0/24", "192.0.2.0/25", "192.0.2.200", "198.51.100.0/24", "10.0.0.0/8", "10.1.1.0/24");

    private PlannedNode node = member();

    private static PlannedNode member() {
        PlannedNode node = new PlannedNode();
        node.sockets = listening("tcp", "0.0.0.0:2222", "sshd") + listening("udp", "0.0.0.0:123", "chronyd");
        members(node, List.of(1, 2, 3), 0);
        return node;
    }

    /** Each member has a second link outside the subnet. pmxcfs has never seen the member {@code unseen}. */
    private static void members(PlannedNode node, List<Integer> numbers, int unseen) {
        StringBuilder conf =
                new StringBuilder("totem {\n cluster_name: lab\n config_version: 1\n version: 2\n}\nnodelist {\n");
        List<String> listed = new ArrayList<>();
        for (int n : numbers) {
            conf.append(
                    " node {\n name: pve%1$d\n nodeid: %1$d\n quorum_votes: 1\n ring0_addr: 10.1.0.1%1$d\n ring1_addr: 10.1.1.1%1$d\n }\n"
                            .formatted(n));
            listed.add("  \"pve%1$d\": { \"id\": %1$d, \"online\": %2$s}"
                    .formatted(n, n == unseen ? "0" : "1, \"ip\": \"10.1.0.1%d\"".formatted(n)));
        }
        node.corosync = section("corosync.conf", conf + "}\nquorum {\n provider: corosync_votequorum\n}\n");
        node.members =
                "{\n\"nodename\": \"pve1\",\n\"version\": 5,\n\"cluster\": { \"name\": \"lab\", \"version\": 1, \"nodes\": %d, \"quorate\": 1 },\n\"nodelist\": {\n%s\n  }\n}\n"
                        .formatted(numbers.size(), String.join(",\n", listed));
    }

    private void admins(String... others) {
        node.policy = "firewall: { admin_networks: [%s, %s] }"
                .formatted(OFFICE, String.join(", ", others))
                .replace(", ]", "]");
    }

    private void enable() throws EditException {
        node.check = Optional.of(new Enabled());
        apply();
        node.clusterFw = node.clusterFw.replaceFirst("\\[OPTIONS]\\s+enable: 1\\s+", "");
        node.enabled = true;
    }

    private void apply() throws EditException {
        String cluster = node.edited("cluster.fw");
        node.hostFw = node.edited("host.fw");
        node.clusterFw = cluster;
    }

    /** Plans both checks from the same state, as a fix does, and returns whether one of them failed. */
    private boolean fix() throws EditException {
        List<Change> changes = new ArrayList<>();
        for (Check.OfNode<?> check : List.<Check.OfNode<?>>of(new Exposure(), new AdminNetworks())) {
            if (node.fails(check)) {
                node.check = Optional.of(check);
                changes.addAll(node.steps().changes());
            } else {
                node.scan(check).passes();
            }
        }
        for (Change change : changes) {
            if (change instanceof Change.EditFile file && file.path().endsWith("cluster.fw")) {
                node.clusterFw = file.edit().apply(Optional.of(node.clusterFw));
            } else if (change instanceof Change.EditFile file) {
                node.hostFw = file.edit().apply(Optional.of(node.hostFw));
            }
        }
        return !changes.isEmpty();
    }

    private List<String> admitted() {
        ReachModel reach = new ReachModel(
                FirewallFile.parse(Kind.CLUSTER, node.clusterFw),
                FirewallFile.parse(Kind.HOST, node.hostFw),
                Cidr.parse("10.1.0.0/24"),
                false,
                InputPolicy.DROP);
        List<String> admitted = new ArrayList<>();
        for (String address :
                "192.0.2.5 192.0.2.130 192.0.2.200 198.51.100.7 203.0.113.9 10.7.0.1 10.1.0.99 10.1.1.99 10.1.0.12 10.1.1.12 10.1.0.13 10.1.1.13 10.1.0.14 10.1.1.14"
                        .split(" ")) {
            for (String service : List.of("tcp 22", "tcp 2222", "tcp 8006", "udp 123", "ping 0")) {
                String[] words = service.split(" ");
                if (reach.decide(words[0], Cidr.parse(address).orElseThrow(), Integer.parseInt(words[1]))
                        instanceof ReachModel.Decision.Allowed) {
                    admitted.add(service + " from " + address);
                }
            }
        }
        return admitted;
    }

    @Test
    void anySequenceOfPoliciesAndMembersEndsAsANewCluster() {
        Property.tries(10).<Integer>forAll(Random::nextInt, seed -> {
            Random random = new Random(seed);
            node = member();
            for (int step = 0; step < 4; step++) {
                String[] networks =
                        NETWORKS.stream().filter(any -> random.nextInt(3) == 0).toArray(String[]::new);
                List<Integer> numbers = List.of(List.of(1, 2), List.of(1, 2, 3), List.of(1, 4), List.of(1, 2, 3, 4))
                        .get(random.nextInt(4));
                admins(networks);
                members(node, numbers, 0);
                if (step == 0) {
                    enable();
                }
                fix();
                assertThat(fix()).as("a second run").isFalse();

                PlannedNode old = node;
                List<String> admitted = admitted();
                node = member();
                admins(networks);
                members(node, numbers, 0);
                enable();
                assertThat(admitted).as("%s%s", old.clusterFw, old.hostFw).isEqualTo(admitted());
                node = old;
            }
        });
    }

    @Test
    void narrowedNetworkIsReplacedAndThePlanSaysSo() throws EditException {
        admins("192.0.2.0/24");
        enable();
        admins("192.0.2.0/25");
        node.check = Optional.of(new Exposure());
        assertThat(node.ends())
                .anyMatch(line -> line.contains("tcp 8006") && line.contains("192.0.2.128/25"))
                .contains("ping from 192.0.2.0/24");
        assertThat(Queries.compared(node.steps()).grants()).contains("ping from 192.0.2.0/25");
        apply();
        assertThat(node.clusterFw)
                .contains("192.0.2.0/25 # holdfast: admin network")
                .doesNotContain("192.0.2.0/24");
    }

    @Test
    void marksAreRecognizedAfterProxmoxHasRewrittenTheFile() throws EditException {
        admins("192.0.2.0/24");
        enable();
        node.clusterFw = node.clusterFw.replaceAll("(?m)^(IN .*) #", "$1 -log nolog #");
        admins();
        fix();
        assertThat(node.clusterFw).doesNotContain("192.0.2.0");
    }

    @Test
    void emptyListRemovesNothing() throws EditException {
        admins("192.0.2.0/24");
        enable();
        node.policy = "firewall: { admin_networks: [] }";
        node.scan(new Exposure()).passes();
    }

    @Test
    void routeOfThisLoginStaysWhileOtherNetworksAreRemoved() throws EditException {
        admins("192.0.2.0/24");
        enable();
        node.policy = "firewall: { admin_networks: [198.51.100.0/24] }";
        node.check = Optional.of(new Exposure());
        assertThat(node.steps().isComplete()).isFalse();
        apply();
        assertThat(node.clusterFw).doesNotContain("192.0.2.0");
        assertThat(admitted())
                .contains("tcp 22 from 203.0.113.9", "tcp 2222 from 203.0.113.9", "tcp 22 from 198.51.100.7");
        assertThat(node.refusal())
                .contains("this machine connects from 203.0.113.9")
                .doesNotContain("pvesh delete");
    }

    @Test
    void entryOfTheOwnerStaysAndBlocksNoOtherRemoval() throws EditException {
        admins("192.0.2.0/24");
        enable();
        // The kernel has the office's network, whose mark the owner has removed.
        node.clusterFw = node.clusterFw
                .replaceAll("(?m)^(203.0.113.0/24) #.*", "$1 # office")
                .replaceAll("(?m)^IN .*203.0.113.*\\n", "");
        node.controller = "198.51.100.7";
        node.policy = "firewall: { admin_networks: [198.51.100.0/24] }";
        node.check = Optional.of(new Exposure());
        apply();
        assertThat(node.clusterFw).contains("203.0.113.0/24 # office").doesNotContain("192.0.2.0");
        assertThat(node.refusal()).contains("203.0.113.0/24 in the IP set 'management'");
    }

    @Test
    void networkThatMayHaveAnOfflineMemberStays() throws EditException {
        admins("10.0.0.0/8");
        enable();
        admins();
        members(node, List.of(1, 2, 3), 3);
        node.check = Optional.of(new Exposure());
        assertThat(node.refusal()).contains("10.0.0.0/8 keeps its access", "member pve3");
    }

    @Test
    void offlineMemberKeepsItsLines() throws EditException {
        admins();
        enable();
        node.clusterFw = node.clusterFw.replace(
                "[IPSET management]\n", "[IPSET management]\n10.5.0.13 # holdfast: member pve3\n");
        members(node, List.of(1, 2, 3), 3);
        assertThat(fix()).isFalse();
    }

    @Test
    void ownersRuleForOtherIcmpTypesCausesNoEndlessFailure() throws EditException {
        admins();
        enable();
        node.clusterFw = node.clusterFw.replace("[RULES]\n", "[RULES]\nIN DROP -p icmp -icmp-type timestamp-request\n");
        assertThat(fix()).isFalse();
        admins("192.0.2.0/24");
        assertThat(fix()).isTrue();
        assertThat(fix()).isFalse();
    }

    @Test
    void ownersFirewallGetsNoPingRule() throws EditException {
        node.enabled = true;
        node.clusterFw = "[IPSET management]\n203.0.113.0/24\n";
        admins();
        assertThat(fix()).isFalse();
    }

    @Test
    void closingAListeningPublicPortNeedsADecision() {
        node.sockets += listening("tcp", "0.0.0.0:443", "nginx");
        node.policy = "firewall: { admin_networks: [203.0.113.0/24], public_ports: [443, 8443] }";
        assertThat(node.refusal())
                .contains("would close tcp 443 (nginx)", "--type in --action ACCEPT --enable 1 --proto tcp --dport 443")
                .doesNotContain("8443", "private_services");
        node.hostFw = "[RULES]\nIN ACCEPT -p tcp -dport 443\n";
        node.compiled = List.of("-p tcp -m tcp --dport 443 -j RETURN");
        assertThat(node.plan()).isInstanceOf(Remedy.Steps.class);
    }
}
