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
    public String bootAdvice() {
        String console = "look at the node's console, and resume the run when the node is up";
        if (running.isEmpty() || next.orElse(running).equals(running)) {
            return console;
        }
        String previous =
                "if kernel %s does not boot or has no network, reset the node, choose %s in the boot menu, and resume with --accept-changes"
                        .formatted(next.orElseThrow(), running);
        String pin =
                "to keep the previous kernel until you unpin it: update-grub; proxmox-boot-tool kernel pin %s && proxmox-boot-tool refresh"
                        .formatted(Shell.word(running));
        // proxmox-boot-tool pins only Proxmox kernels, and in GRUB only by the IDs of an up-to-date menu.
        return console + "\n" + previous + (running.endsWith("-pve") ? "\n" + pin : "");
    }
}
