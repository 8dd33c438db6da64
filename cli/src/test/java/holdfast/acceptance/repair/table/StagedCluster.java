package holdfast.acceptance.repair.table;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.CleanUp;
import holdfast.acceptance.Node;
import holdfast.acceptance.TestCluster;
import holdfast.base.text.Shell;
import java.util.List;

/** Stages faults of corosync and pmxcfs, records their clean-up, and shows them with the cluster's own programs. */
record StagedCluster(TestCluster cluster, CleanUp cleanUp) {

    static final String SHARED_FILE = "/etc/pve/corosync.conf";
    static final String COPY = SHARED_FILE + ".new";

    private static final String DATABASE = "/var/lib/pve-cluster/config.db";
    private static final String SAVED_DATABASE = "/var/lib/holdfast-acceptance-config.db";
    private static final String AWAIT_QUORUM =
            "timeout 300 sh -c 'until grep -q \"quorate.: 1\" /etc/pve/.members; do sleep 1; done'";
    private static final String START = """
            systemctl reset-failed pve-cluster corosync || :
            systemctl start pve-cluster corosync
            """ + AWAIT_QUORUM;

    /** Ends the row as "not run" unless the cluster can lose a member, and no watchdog would reset one. */
    static StagedCluster of(TestCluster cluster, CleanUp cleanUp) {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
        return new StagedCluster(cluster, cleanUp);
    }

    /**
     * Saves all of {@code /etc/pve} and {@code /etc/corosync}. Running members never return to a lower version of
     * either, so the clean-up stops corosync on all of them first.
     */
    void saveConfiguration() {
        List<Node> nodes = cluster.nodes();
        cleanUp.restore(nodes, "", SAVED_DATABASE);
        cluster.onEveryNode(node -> node.sh("umask 077; sqlite3 %s '.backup %s'".formatted(DATABASE, SAVED_DATABASE)));
        cleanUp.run(nodes, """
                systemctl stop pve-cluster
                rm -f %1$s-wal %1$s-shm
                cp %2$s %1$s
                %3$s
                systemctl start pve-ha-crm pve-ha-lrm""".formatted(DATABASE, SAVED_DATABASE, START));
        cleanUp.restore(nodes, "", "/etc/corosync");
        cleanUp.run(nodes, "systemctl stop corosync");
    }

    /** Edits the cluster's corosync.conf with a script of sed, as the Administration Guide describes it. */
    void editConfiguration(String sedScript) {
        Node first = cluster.first();
        first.sh("cp %1$s %2$s\n%3$s\nmv %2$s %1$s".formatted(SHARED_FILE, COPY, editOfCopy(sedScript)));
        String checksum = first.sh("sha256sum <" + SHARED_FILE);
        cluster.onEveryNode(node -> node.await(
                "the edit has arrived",
                "[ \"$(sha256sum </etc/corosync/corosync.conf)\" = '%s' ]".formatted(checksum)));
    }

    /** Returns the script that edits the copy, and increases its version. */
    static String editOfCopy(String sedScript) {
        return """
                version=$(sed -n 's/^ *config_version: *//p' %1$s)
                text=$(sed -e %2$s -e "s/config_version:.*/config_version: $((version + 1))/" %1$s)
                printf '%%s\\n' "$text" >%1$s""".formatted(COPY, Shell.quote(sedScript));
    }

    void stopCorosync(List<Node> nodes) {
        cleanUp.run(nodes, START);
        nodes.forEach(node -> node.sh("systemctl stop corosync"));
    }

    /** Records that the clean-up has to start the node's cluster services. */
    void restartsServices(Node node) {
        cleanUp.run(node, START);
    }

    /** The suite's own connections must not use the network that a row interrupts. */
    void assumeSecondNetwork() {
        Node node = cluster.last();
        assumeFalse(
                interfaceOf(node, node.address()).equals(interfaceOf(node, linkAddress(node))),
                "needs a second network");
    }

    static String linkAddress(Node node) {
        return node.sh("corosync-cfgtool -s | awk '$1 == \"addr\" { print $3; exit }'");
    }

    private static String interfaceOf(Node node, String address) {
        return node.sh("ip -o address show to %s | awk '{ print $2; exit }'".formatted(address));
    }

    /** Takes down the interface of the member's first link, and returns its name. */
    String takeLinkDown(Node node) {
        assumeSecondNetwork();
        String device = interfaceOf(node, linkAddress(node));
        cleanUp.run(node, "ifup %s\n%s".formatted(device, AWAIT_QUORUM));
        node.sh("ip link set %s down".formatted(device));
        return device;
    }

    /** Returns the script of sed that adds a link through the addresses at which the suite reaches the members. */
    String secondLink() {
        assumeSecondNetwork();
        assumeFalse(cluster.first().succeeds("grep ring1_addr " + SHARED_FILE), "the cluster has a second link");
        StringBuilder script = new StringBuilder("/^totem {/a\\  interface {\\n    linknumber: 1\\n  }");
        for (Node node : cluster.nodes()) {
            script.append("\n/ name: %s$/a\\    ring1_addr: %s".formatted(node.name(), node.address()));
        }
        return script.toString();
    }

    /** Whether every member has quorum, and counts the votes of all. */
    boolean hasAllVotes() {
        return onAll(
                "corosync-quorumtool -s | awk '/^Quorate/ { q = $2 } /^Nodes/ { n = $2 } END { exit !(q == \"Yes\" && n == %d) }'"
                        .formatted(cluster.nodes().size()));
    }

    boolean onAll(String script) {
        return !cluster.fromEveryNode(node -> node.succeeds(script)).contains(false);
    }

    static boolean canWrite(Node node) {
        return node.succeeds(
                "timeout -s KILL 10 sh -c 'test -L /etc/pve/local && touch /etc/pve/acceptance && rm /etc/pve/acceptance' >/dev/null 2>&1");
    }
}
