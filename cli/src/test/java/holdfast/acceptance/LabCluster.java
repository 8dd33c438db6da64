package holdfast.acceptance;

import holdfast.base.text.Shell;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import java.time.Duration;

/** Prepares the lab's container nodes as an owner prepares a test cluster. */
final class LabCluster {

    private static final String MARKER = "cluster: lab\nstorages:\nvmids: 9000-9019\n";

    private LabCluster() {}

    static TestCluster open(Workspace workspace) {
        RealCluster lab = prepare();
        return ClusterOpener.open(inventory(lab, workspace), workspace, restartCommand(lab, workspace));
    }

    /** The lab's guests are only files, but the suite would refuse them. */
    static RealCluster prepare() {
        RealCluster lab = SharedCluster.fresh(Release.TRIXIE);
        lab.node("pve1")
                .sh("cd /etc/pve && rm nodes/*/qemu-server/*.conf nodes/*/lxc/*.conf ha/resources.cfg jobs.cfg"
                        + " && echo 'user:root@pam:1:0:::root@example.com::' >user.cfg"
                        + " && rm -f priv/token.cfg priv/shadow.cfg priv/tfa.cfg");
        lab.onEveryNode(node -> {
            node.writeFile(Marker.PATH, MARKER);
            node.shortenDelays();
            node.useMirror();
            node.sh("rm -f /run/watchdog-mux.active /etc/pve/ha/manager_status");
        });
        return lab;
    }

    static String inventory(RealCluster lab, Workspace workspace) {
        String hostKeys = "      vars:\n        ansible_ssh_common_args: -F /dev/null -o UserKnownHostsFile=%s\n"
                .formatted(lab.knownHosts());
        return workspace
                .write("lab.yml", lab.inventory("root").replace("      vars:\n", hostKeys))
                .toString();
    }

    /** A container stays off after a reboot. */
    static RestartCommand restartCommand(RealCluster lab, Workspace workspace) {
        StringBuilder command = new StringBuilder("case $HOLDFAST_NODE in ");
        for (RealNode node : lab.nodes()) {
            command.append("%s) docker start %s ;; ".formatted(node.name(), Shell.quote(node.containerId())));
        }
        return new RestartCommand(command + "esac", Duration.ZERO, workspace);
    }
}
