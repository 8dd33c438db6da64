package holdfast.acceptance.repair.table;

import holdfast.acceptance.Node;
import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import holdfast.acceptance.repair.WithoutRow;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks of logins and migrations between members. */
@WithoutRow(
        check = "cluster.versions",
        reason = "It needs an older release of pve-qemu-kvm, and the clean-up cannot reverse the advised upgrade")
final class MemberLoginRepairs extends RepairTable {

    private static final String CHECK = "cluster.member-login";
    private static final String AUTHORIZED_KEYS = "/etc/pve/priv/authorized_keys";

    @BeforeEach
    void requireCluster() {
        cluster.assumeMembers(2);
        operator.scansAllNodes();
    }

    private static String ssh(Node target) {
        return "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "
                + target.clusterAddress();
    }

    private void configureSshd(String lines) {
        node.write("/etc/ssh/sshd_config.d/50-hardening.conf", lines);
        node.sh("systemctl reload ssh");
    }

    @RepairRow(check = CHECK, fault = "login-denied")
    void rootMayLogInOnlyFromTheAdministrator() {
        configureSshd("Match Address *,!%s\nPermitRootLogin no\n".formatted(node.controllerAddress()));

        operator.repairs(() -> cluster.first().succeeds(ssh(node) + " true"));
    }

    @RepairRow(check = CHECK, fault = "login-denied")
    void keyOfAMemberWasRemoved() {
        cleanUp.restore(node, "", AUTHORIZED_KEYS);
        node.sh("""
                keys=$(grep -vF "$(cut -d ' ' -f 2 /root/.ssh/id_rsa.pub)" %1$s)
                printf '%%s\\n' "$keys" >%1$s""".formatted(AUTHORIZED_KEYS));

        operator.repairs(() -> node.succeeds(ssh(cluster.first()) + " true"));
    }

    @RepairRow(check = CHECK, fault = "login-denied")
    void linkToTheClustersKeysWasReplaced() {
        cleanUp.restore(node, "", AUTHORIZED_KEYS, "/root/.ssh", "/root/authorized_keys.kept");
        node.sh("rm /root/.ssh/authorized_keys; cat >/root/.ssh/authorized_keys", cluster.publicKey() + "\n");

        operator.repairs(() -> cluster.first().succeeds(ssh(node) + " true"));
    }

    @RepairRow(check = CHECK, fault = "connection-refused")
    void sshdWasRestartedWithATypo() {
        cleanUp.run(node, "systemctl reset-failed ssh; systemctl start ssh");
        cleanUp.restore(node, "", "/etc/ssh/sshd_config");
        node.sh("echo 'PasswordAuthentification no' >>/etc/ssh/sshd_config; ! systemctl restart ssh");

        operator.edits("correct any line", "sed -i /^PasswordAuthentification/d /etc/ssh/sshd_config")
                .repairs(() -> cluster.first().succeeds(ssh(node) + " true"));
    }

    @RepairRow(check = CHECK, fault = "migration-tunnel-failed")
    void forwardingIsDisabled() {
        // Only VMs migrate through a tunnel.
        int vmid = cluster.marker().firstVmid();
        cleanUp.run(node, "rm -f /etc/pve/local/qemu-server/%d.conf".formatted(vmid));
        node.sh("qm create %d --name holdfast-acceptance".formatted(vmid));
        configureSshd("AllowTcpForwarding no\n");
        String tunnel = "%s -W 127.0.0.1:%d </dev/null | grep ^SSH-".formatted(ssh(node), node.port());

        operator.repairs(() -> cluster.first().succeeds(tunnel));
    }

    @RepairRow(check = CHECK, fault = "console-failed")
    void terminalsAreDisabled() {
        configureSshd("PermitTTY no\n");

        operator.repairs(() -> cluster.first().succeeds(ssh(node) + " -tt tty"));
    }

    @RepairRow(check = "cluster.migration-encryption")
    void migrationIsInsecure() {
        cleanUp.restore(node, "", "/etc/pve/datacenter.cfg");
        node.sh("pvesh set /cluster/options --migration type=insecure");

        operator.repairs(() -> node.succeeds("pvesh get /cluster/options --output-format json | grep -w secure"));
    }
}
