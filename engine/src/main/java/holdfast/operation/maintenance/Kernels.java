package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import java.util.Optional;

/**
 * The kernel versions of a node.
 *
 * @param running empty if it is unknown
 * @param next the one that is selected for the next boot; empty if that is unknown, or the node is a container
 */
public record Kernels(String running, Optional<String> next) {

    /** Says how to recover a node that has not returned from a reboot with these kernels. */
    String bootAdvice() {
        String console = "look at the node's console";
        if (running.isEmpty() || next.orElse(running).equals(running)) {
            return console + ", and resume the run when the node is up";
        }
        String previous = "%s; if kernel %s does not boot or has no network, reset the node and choose %s in the boot menu"
                .formatted(console, next.orElseThrow(), running);
        // proxmox-boot-tool pins only Proxmox kernels.
        String pin = running.endsWith("-pve")
                ? "\nkeep that kernel for later boots: proxmox-boot-tool kernel pin %s && proxmox-boot-tool refresh".formatted(Shell.word(running))
                : "";
        return previous + pin + "\nto continue with the previous kernel, resume the run with --accept-changes";
    }
}
