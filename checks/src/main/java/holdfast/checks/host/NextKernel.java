package holdfast.checks.host;

import holdfast.base.text.PackageVersion;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.proxmox.PinnedKernel;
import holdfast.remote.probe.Probe;
import java.util.Optional;

/**
 * The kernel that {@link Boots} expects at the next boot, for the checks of other areas.
 *
 * @param isContainer whether the node runs on another machine's kernel
 * @param next empty if no kernel is installed
 */
public record NextKernel(
        boolean isContainer, String running, Optional<String> next, boolean isPinned, Optional<String> newest) {

    public static final Probe<NextKernel> PROBE = Probe.both(
            Startup.PROBE,
            NodeFacts.PROBE,
            (startup, node) -> new NextKernel(
                    startup.host().isContainer(),
                    node.kernel(),
                    KernelBoot.next(startup),
                    startup.pinned().isPresent(),
                    KernelBoot.newest(startup)));

    /** A default entry in GRUB counts as a pin. */
    public Optional<PinnedKernel> outdatedPin() {
        return newest.filter(kernel -> !isContainer
                        && next.equals(Optional.of(running))
                        && PackageVersion.ORDER.compare(kernel, running) > 0)
                .map(kernel -> new PinnedKernel(running, kernel));
    }
}
