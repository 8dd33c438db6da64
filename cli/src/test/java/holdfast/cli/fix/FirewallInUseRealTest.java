package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The firewall is enabled on a cluster with a real Ceph monitor, a guest behind NAT and a second SSH port. */
@Tag("containers")
@Tag("exhaustive")
final class FirewallInUseRealTest {

    private static final String CHECK = "firewall.enabled";
    private static final String BRIDGE_NETFILTER = "/proc/sys/net/bridge/bridge-nf-call-iptables";

    /** Only the settings of the container's own network namespace become writable. */
    static final String WRITABLE_SETTINGS =
            "mount --bind /proc/sys/net /proc/sys/net && mount -o remount,bind,rw /proc/sys/net";

    private static final String AS_SHIPPED =
            WRITABLE_SETTINGS + " && ip link add vmbr1 type bridge && echo 0 >" + BRIDGE_NETFILTER;

    /** A container with firewall=1, connected as PVE::Network::tap_plug does it. */
    private static final String NAT_GUEST = """
            set -e
            echo 1 >/proc/sys/net/ipv4/ip_forward
            ip addr add 10.10.10.1/24 dev vmbr1
            iptables-legacy -t nat -A POSTROUTING -s 10.10.10.0/24 -o eth0 -j MASQUERADE
            ip netns add guest
            ip link add fwbr200i0 type bridge
            echo 1 >/proc/sys/net/ipv4/conf/fwbr200i0/arp_ignore
            ip link add veth200i0 master fwbr200i0 type veth peer name eth0 netns guest
            ip link add fwln200i0 master fwbr200i0 type veth peer name fwpr200p0
            ip link set fwpr200p0 master vmbr1
            for link in vmbr1 fwbr200i0 veth200i0 fwln200i0 fwpr200p0; do ip link set $link up; done
            ip -n guest addr add 10.10.10.2/24 dev eth0
            ip -n guest link set eth0 up
            ip -n guest route add default via 10.10.10.1
            """;

    private RealCluster cluster;
    private RealNode ceph;
    private RealFix fix;

    @BeforeEach
    void startCeph(@TempDir Path directory) {
        cluster = SharedCluster.fresh(Release.BOOKWORM);
        ceph = cluster.node("pve1");
        fix = new RealFix(cluster, directory);
        cluster.onEveryNode(node -> node.sh(AS_SHIPPED));
        ceph.startCephMonitor();
    }

    @Test
    void activeServicesKeepWorkingAndUndoRestoresKernelSettings() throws IOException, JournalException {
        RealNode nat = cluster.node("pve2");
        RealNode ssh = cluster.node("pve3");
        nat.sh(NAT_GUEST);
        ssh.sshd("ports.conf", "Port 22\nPort 4185\n");
        Map<RealNode, NodeState> before = NodeState.ofAll(cluster);

        assertThat(fix.fix("ops", "", "--yes", "--checks", CHECK).out().replaceAll("\\s+", " "))
                .contains("guests behind NAT", "-j CT --zone 1", "nothing");
        assertThat(ceph.exec("test -e /etc/pve/firewall/cluster.fw").exit()).isNotZero();

        nat.sh("iptables-legacy -t raw -I PREROUTING -i fwbr+ -j CT --zone 1");
        Invocation fixed = fix.fix("ops", "", "--yes", "--checks", CHECK);
        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
        assertThat(fixed.out() + fixed.err()).doesNotContain("will not be verified");
        cluster.onEveryNode(RealNode::awaitFirewall);
        nat.sh("timeout 5 bash -c 'exec 3<>/dev/tcp/%s/3300'".formatted(ceph.address()));
        nat.sh("ip netns exec guest ping -c 1 -w 5 " + cluster.controller());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(ssh.address(), 4185), 5000);
        }
        assertBridgeNetfilter(cluster, "1");

        fix.undo(fixed);
        assertBridgeNetfilter(cluster, "0");
        before.forEach((node, state) -> state.assertStillOn(node, "undone"));
    }

    @Test
    void blockedCephTriggersRollback() {
        String drop = "INPUT ! -i lo -p tcp --syn -m multiport --dports 3300,6789 -j DROP";
        Outcome outcome = fix.run()
                .at("health check/2", () -> ceph.sh("iptables-legacy -I " + drop))
                .one(fix.plan("", CHECK, cluster.nodes().toArray(RealNode[]::new)));
        ceph.sh("iptables-legacy -D " + drop);

        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
        assertThat(outcome.message()).contains("ceph-mon", "pve1");
        assertBridgeNetfilter(cluster, "0");
    }

    private static void assertBridgeNetfilter(RealCluster cluster, String value) {
        cluster.onEveryNode(node ->
                assertThat(node.readFile(BRIDGE_NETFILTER)).as(node.name()).isEqualTo(value + "\n"));
    }
}
