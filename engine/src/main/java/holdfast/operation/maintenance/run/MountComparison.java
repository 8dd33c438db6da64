package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Mount;
import holdfast.operation.maintenance.MountUse;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares a node's mounts with those before its maintenance. Proxmox VE reports an empty mount point as an active storage. */
record MountComparison(MaintainedNode node, Operations operations, NodeTracker tracker) {
    /** A file system that a guest serves cannot be mounted before that guest has started again. */
    void deferThoseOfGuests() throws StopException, InterruptedException {
        List<MountUse> lost = tracker.retry(() -> lost(/* withLate= */ false));
        tracker.add(
                CheckpointKey.LATE_MOUNTS,
                lost.stream()
                        .map(MountUse::point)
                        .filter(point -> !point.equals(Mount.ROOT))
                        .toList());
    }

    List<NodeDifference> differences(boolean withLate) throws NodeException {
        try {
            List<MountUse> lost = lost(withLate);
            return lost.stream().map(use -> difference(use, lost)).distinct().toList();
        } catch (NodeException e) {
            if (e.phase() != Phase.PROBE) {
                throw e;
            }
            // The operator must be able to accept this, as any other difference.
            return List.of(NodeDifference.Kind.MOUNTS_UNKNOWN.of(""));
        }
    }

    private static NodeDifference difference(MountUse use, List<MountUse> lost) {
        Optional<String> dataset = Mount.encryptedDataset(use.point());
        if (dataset.isPresent()) {
            return new NodeDifference(NodeDifference.Kind.ZFS_KEY, dataset.get(), MountUse.users(lost, use.point()));
        }
        return use.point().equals(Mount.ROOT)
                ? NodeDifference.Kind.HIDDEN_STORAGE.of(use.user())
                : new NodeDifference(NodeDifference.Kind.MOUNT, use.point(), MountUse.users(lost, use.point()));
    }

    /** Whether the guest needs a mount that was not required before the first guest returned. */
    boolean hasLateMount(String guest) {
        return recorded().anyMatch(use -> use.user().equals(guest) && isLate(use));
    }

    /** Describes the mounts that a guest needs and that are not in place. */
    List<String> missing(String guest, boolean withLate) {
        if (recorded().noneMatch(use -> use.user().equals(guest))) {
            return List.of();
        }
        try {
            return lost(withLate).stream()
                    .filter(use -> use.user().equals(guest))
                    .map(use -> Mount.encryptedDataset(use.point())
                            .map("the ZFS dataset %s is locked"::formatted)
                            .orElse(use.point() + " is not mounted"))
                    .toList();
        } catch (NodeException e) {
            return List.of("its mounts cannot be read: " + e.why());
        }
    }

    private Stream<MountUse> recorded() {
        return tracker.state().get(CheckpointKey.MOUNTS).stream();
    }

    private boolean isLate(MountUse use) {
        return tracker.state().get(CheckpointKey.LATE_MOUNTS).contains(use.point());
    }

    /** Returns the recorded uses whose file system is not in place now. */
    private List<MountUse> lost(boolean withLate) throws NodeException {
        List<MountUse> recorded =
                recorded().filter(use -> withLate || !isLate(use)).toList();
        if (recorded.isEmpty()) {
            return List.of();
        }
        Map<String, Mount> now = operations.mounts(
                node.name(), recorded.stream().map(MountUse::point).distinct().toList());
        List<MountUse> lost = new ArrayList<>();
        for (MountUse use : recorded) {
            // A storage that was disabled or removed has no mount, and is reported as inactive.
            Mount mount = now.get(use.isGuest() ? use.point() : use.user());
            if (mount != null && !(mount.responds() && mount.point().equals(use.point()))) {
                lost.add(use);
            }
        }
        return lost;
    }
}
