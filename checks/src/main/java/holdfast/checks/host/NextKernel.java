package holdfast.checks.host;

import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import java.util.Optional;

/**
 * The kernel that {@link Boots} expects at the next boot, for the checks of other areas.
 *
 * @param isContainer whether the node runs on another machine's kernel
 * @param next empty if no kernel is installed
 */
public record NextKernel(boolean isContainer, String running, Optional<String> next, boolean isPinned) {

    public static final Probe<NextKernel> PROBE = Probe.both(
            Startup.PROBE,
            NodeFacts.PROBE,
            (startup, node) -> new NextKernel(
                    startup.isContainer(),
                    node.kernel(),
                    KernelBoot.next(startup),
                    startup.pinned().isPresent()));
}
