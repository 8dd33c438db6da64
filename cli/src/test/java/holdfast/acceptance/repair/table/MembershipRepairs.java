package holdfast.acceptance.repair.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.repair.AdviceFollower;
import holdfast.acceptance.repair.QuorumFollower;
import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import java.util.List;
import java.util.stream.Collectors;

/** The changes of a cluster's membership, after which holdfast's advice must lead to GO and a correct inventory. */
final class MembershipRepairs extends RepairTable {

    private static final String INVENTORY = "project/inventory.yml";

    /** "Separate a Node Without Reinstalling", which many notes repeat without its {@code pvecm delnode}. */
    private static final String SEPARATE = """
            systemctl stop pve-cluster corosync
            pmxcfs -l >/dev/null 2>&1
            rm /etc/pve/corosync.conf
            find /etc/corosync /var/lib/corosync -maxdepth 1 -type f -delete
            pid=$(cat /run/pve-cluster.pid)
            kill "$pid"
            tail --pid "$pid" -f /dev/null
            systemctl reset-failed pve-cluster
            systemctl start pve-cluster""";

    @RepairRow(check = "cluster.inventory")
    void memberIsMissingFromTheInventory() {
        cluster.assumeMembers(2);
        writeInventory(cluster.nodes().subList(0, cluster.nodes().size() - 1));

        withSyncOptions(operator).repairs(() -> isScanned(node));
    }

    @RepairRow(check = "cluster.margin")
    void smallClusterGrowsAndShrinks() {
        assumeTrue(cluster.nodes().size() == 3, "needs a cluster of exactly 3 members");
        Node first = cluster.first();
        Node second = cluster.nodes().get(1);
        List<String> links = cluster.fromEveryNode(StagedCluster::linkAddress);
        dissolveCluster();
        writeInventory(List.of(first));
        assertThat(holdfast.runOffline("quorum").code()).isZero();

        first.sh("pvecm create %s --link0 %s".formatted(cluster.marker().cluster(), links.getFirst()));
        join(second, links.get(1));
        inventoryFollower().repairs(() -> isScanned(second));
        new QuorumFollower(holdfast, withDeviceHost(follower("cluster.margin"))).reachesGo();
        assertThat(countsDevice(second)).isTrue();

        second.sh("systemctl stop corosync-qdevice");
        follower("cluster.votes").repairs(() -> countsDevice(second));
        node.sh("systemctl stop corosync-qnetd");
        follower("cluster.votes").repairs(() -> countsDevice(second));

        join(node, links.getLast());
        inventoryFollower().repairs(() -> isScanned(node));
        assertThat(holdfast.runOffline("scan", "--checks=cluster.margin").out()).contains("can lose 0");
        new QuorumFollower(holdfast, follower("cluster.margin")).reachesGo();
        assertThat(countsDevice(second)).isFalse();

        node.sh(SEPARATE);
        first.await("the member is offline", "grep '\"%s\".*\"online\": 0' /etc/pve/.members".formatted(node.name()));
        assertThat(holdfast.runOffline("quorum").out())
                .contains("pvecm delnode " + node.name())
                .doesNotContain("not queried");
        inventoryFollower()
                .repairs(
                        () -> !first.succeeds("grep 'name: %s$' %s".formatted(node.name(), StagedCluster.SHARED_FILE)));
        assertThat(isScanned(node)).isTrue();
        assertThat(holdfast.files().read(INVENTORY)).doesNotContain("ring0_addr: " + links.getLast());

        withDeviceHost(operator).repairs(() -> countsDevice(second));
        assertThat(holdfast.runOffline("quorum", "--all-present", "--wait=90s").code())
                .isZero();
    }

    /** Leaves three standalone nodes, of which the last does not accept root's key of the first. */
    private void dissolveCluster() {
        StagedCluster staged = StagedCluster.of(cluster, cleanUp);
        List<Node> nodes = cluster.nodes();
        assumeTrue(
                staged.onAll("! dpkg -s corosync-qdevice && ! dpkg -s corosync-qnetd"),
                "a package of the QDevice is installed");
        cleanUp.run(nodes, "systemctl restart pvedaemon pveproxy pvestatd");
        cleanUp.restore(nodes, "", "/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow");
        cleanUp.restore(
                nodes, "", "/root/.ssh/known_hosts", "/root/.ssh/known_hosts.old", "/var/lib/pve-cluster/backup");
        staged.saveConfiguration();
        for (Node member : nodes) {
            String before = member.sh("dpkg-query -W -f '${Package} '");
            cleanUp.run(member, """
                    added=$(dpkg-query -W -f '${Package}\\n' | grep -vxF "$(printf '%%s\\n' %s)") || exit 0
                    apt-get -y -o DPkg::Lock::Timeout=60 purge $added""".formatted(before));
        }
        // An operator confirms these host keys at the prompts of pvecm.
        String hostKeys = nodes.stream()
                .map(member -> member.clusterAddress() + " " + member.sh("cat /etc/ssh/ssh_host_rsa_key.pub") + "\n")
                .collect(Collectors.joining());
        cluster.onEveryNode(member -> member.sh("cat >>/root/.ssh/known_hosts", hostKeys));
        cluster.onEveryNode(member -> member.sh(SEPARATE));
        String key = cluster.first().sh("cut -d ' ' -f 2 /root/.ssh/id_rsa.pub");
        node.sh("sed -i '\\|%s|d' /etc/pve/priv/authorized_keys".formatted(key));
    }

    private void join(Node member, String link) {
        Node first = cluster.first();
        first.await("the cluster has quorum", "grep 'quorate.: 1' /etc/pve/.members");
        member.sh("pvecm add %s --use_ssh 1 --link0 %s".formatted(first.clusterAddress(), link));
        first.await(
                "the member is online",
                "grep '\"%s\".*\"online\": 1.*\"ip\"' /etc/pve/.members".formatted(member.name()));
    }

    /** The last node is the QDevice's machine while it is no member. */
    private AdviceFollower withDeviceHost(AdviceFollower follower) {
        String key = cluster.first().sh("cat /root/.ssh/id_rsa.pub");
        return follower.scansAllNodes()
                .does("append the key", host -> host.sh("cat >>/root/.ssh/authorized_keys", key + "\n"))
                .fills("ADDRESS", node.clusterAddress());
    }

    private static boolean countsDevice(Node member) {
        return member.succeeds("corosync-quorumtool -s | grep -E '^ *0 +1 +Qdevice'");
    }

    private AdviceFollower follower(String check) {
        return new AdviceFollower(cluster, holdfast, node, check).scansAllNodes();
    }

    private AdviceFollower inventoryFollower() {
        return withSyncOptions(follower("cluster.inventory"));
    }

    /** The suite may not reach the cluster's own addresses, and must not write to the owner's file of host keys. */
    private AdviceFollower withSyncOptions(AdviceFollower follower) {
        String addresses = cluster.nodes().stream()
                .map(member -> " --address %s=%s".formatted(member.name(), member.address()))
                .collect(Collectors.joining());
        return follower.scansAllNodes().fills("sync", "sync --known-hosts hosts.keys" + addresses);
    }

    /** Writes a group with the cluster's name, as {@code init} does. */
    private void writeInventory(List<Node> members) {
        StringBuilder yaml =
                new StringBuilder("""
                all:
                  children:
                    %s:
                      vars:
                        ansible_user: root
                      hosts:
                """.formatted(cluster.marker().cluster().replaceAll("\\W", "_")));
        for (Node member : members) {
            yaml.append("        '%s':\n          ansible_host: '%s'\n".formatted(member.name(), member.address()));
        }
        holdfast.files().write(INVENTORY, yaml.toString());
    }

    private boolean isScanned(Node member) {
        return holdfast.runOffline("scan", "--checks=cluster.filesystem", "-l", member.name())
                        .code()
                == 0;
    }
}
