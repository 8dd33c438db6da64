package holdfast.acceptance.repair.table;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the check {@code cluster.filesystem}. */
@SuppressWarnings("NullAway.Init")
final class FileSystemRepairs extends RepairTable {

    private static final String KEYS = "/root/.ssh/acceptance_keys";
    private static final String PID = "$(cat /run/pve-cluster.pid)";
    private static final String DATABASE_DIRECTORY = "/var/lib/pve-cluster";

    private StagedCluster staged;

    /** An operator would log in with an administrator's account, whose keys are not in {@code /etc/pve}. */
    @BeforeEach
    void keepLoginWithoutPmxcfs() {
        staged = StagedCluster.of(cluster, cleanUp);
        cleanUp.restore(node, "", KEYS);
        node.sh("""
                cat /root/.ssh/authorized_keys >%1$s
                echo 'AuthorizedKeysFile %1$s' >/etc/ssh/sshd_config.d/00-acceptance.conf
                systemctl reload ssh""".formatted(KEYS));
        cleanUp.run(cluster.nodes(), "systemctl start pve-ha-crm pve-ha-lrm");
        staged.restartsServices(node);
    }

    private boolean acceptsWrites() {
        return StagedCluster.canWrite(node);
    }

    @RepairRow(check = "cluster.filesystem", fault = "unmounted")
    void filesWereWrittenToTheMountPoint() {
        cleanUp.run(node, "rm -rf /root/etc-pve.[0-9]*; mountpoint /etc/pve || rm -f /etc/pve/storage.cfg");
        node.sh("systemctl stop pve-cluster; touch /etc/pve/storage.cfg; systemctl start pve-cluster || :");

        operator.repairs(this::acceptsWrites);
    }

    @RepairRow(check = "cluster.filesystem", fault = "unmounted")
    void nameResolvesToLoopback() {
        String hosts = node.sh("cat /etc/hosts") + "\n";
        cleanUp.restore(node, "", "/etc/hosts");
        node.write("/etc/hosts", hosts.replace(node.clusterAddress(), "127.0.1.1"));
        node.exec("systemctl restart pve-cluster");

        operator.does("in /etc/hosts", member -> member.write("/etc/hosts", hosts))
                .repairs(this::acceptsWrites);
    }

    @RepairRow(check = "cluster.filesystem", fault = "hung")
    void pmxcfsHangs() {
        cleanUp.run(node, "systemctl kill --signal CONT pve-cluster || :");
        node.sh("kill -STOP " + PID);

        operator.repairs(this::acceptsWrites);
    }

    /** The database gets a small file system of its own, so that nothing else on the node runs out of space. */
    @RepairRow(check = "cluster.filesystem", fault = "refuses-writes")
    void diskOfTheDatabaseWasFull() {
        String filler = DATABASE_DIRECTORY + "/filler";
        cleanUp.restore(cluster.first(), "", "/etc/pve/acceptance", "/etc/pve/acceptance-large");
        cleanUp.run(node, """
                if findmnt -t tmpfs %1$s; then systemctl stop pve-cluster; umount %1$s; fi""".formatted(DATABASE_DIRECTORY));
        node.sh("""
                systemctl stop pve-cluster
                cd %1$s
                mount -t tmpfs -o size=64m,mode=700 acceptance %1$s
                cp -a config.db* %1$s
                systemctl start pve-cluster""".formatted(DATABASE_DIRECTORY));
        cluster.awaitMembers();
        node.await("/etc/pve is writable", "timeout 10 touch /etc/pve/acceptance");
        node.exec("cat /dev/zero >" + filler);
        cluster.first().sh("head -c 400000 /dev/urandom >/etc/pve/acceptance-large");

        operator.edits("free space", "rm " + filler)
                .repairs(() -> node.succeeds("corosync-cpgtool | grep -A %d ^pve_dcdb | grep -w %s"
                                .formatted(cluster.nodes().size(), PID))
                        && acceptsWrites());
    }

    @RepairRow(check = "cluster.filesystem", fault = "outside-service")
    void pmxcfsStillRunsInLocalMode() {
        cleanUp.run(node, "systemctl is-active pve-cluster || kill %s || :".formatted(PID));
        node.sh("systemctl stop pve-cluster; pmxcfs -l >/dev/null 2>&1");
        cleanUp.restore(cluster.first(), "", "/etc/pve/acceptance");
        cluster.first().sh("touch /etc/pve/acceptance");

        operator.repairs(() -> node.has("/etc/pve/acceptance"));
    }
}
