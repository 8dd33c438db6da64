package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.NodeResource;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Step;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records what works on a node before its maintenance, and requires it again before guests return. */
record NodeComparison(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {

    static final String ADVICE = "repair the node, or add --accept-changes to return its guests regardless";

    /** Returns the checkpoint with the node's present state. */
    Checkpoint record(Checkpoint state) throws StopException, InterruptedException {
        return state.with(CheckpointKey.WORKING, tracker.retry(this::working))
                .with(CheckpointKey.UNFINISHED, List.copyOf(tracker.retry(() -> operations.unfinished(node.name()))));
    }

    /** Returns the interfaces and storages that work now. */
    List<NodeResource> working() throws NodeException {
        List<NodeResource> working = new ArrayList<>(interfaces());
        working.addAll(storages());
        return working;
    }

    private List<NodeResource> interfaces() throws NodeException {
        return operations.interfaces(node.name()).stream()
                .sorted()
                .map(NodeResource::parse)
                .toList();
    }

    private List<NodeResource> storages() throws NodeException {
        return operations.storages(node.name(), Operations.LOCALHOST).keySet().stream()
                .sorted()
                .map(NodeResource.Kind.STORAGE::of)
                .toList();
    }

    MountComparison mounts() {
        return new MountComparison(node, operations, tracker);
    }

    /** A storage that a guest serves cannot be active before that guest has started again. */
    void deferStoragesOfGuests() throws StopException, InterruptedException {
        mounts().deferThoseOfGuests();
        List<NodeResource> active = tracker.retry(this::storages);
        tracker.add(
                CheckpointKey.SERVED_BY_GUESTS,
                tracker.state().get(CheckpointKey.WORKING).stream()
                        .filter(resource -> resource.isStorage() && !active.contains(resource))
                        .map(NodeResource::name)
                        .toList());
    }

    String advice() {
        return request.inPlace() ? "repair that, or add --accept-changes to continue as it is" : ADVICE;
    }

    /** Waits until the node works as before, and runs the kernel for which it was rebooted. */
    void require() throws StopException, InterruptedException {
        await(request.waitLimit(), () -> {
            List<NodeDifference> differences = unaccepted(differences(false));
            // No wait changes the kernel.
            if (differences.stream().anyMatch(difference -> difference.kind() == NodeDifference.Kind.KERNEL)) {
                throw new StopException(String.join("\n", NodeDifference.describeAll(differences)) + "\n" + ADVICE);
            }
            return differences;
        });
    }

    /** Stops if a guest has not survived an upgrade in place. It waits only for one that is restarting. */
    void requireGuests() throws StopException, InterruptedException {
        RunningGuests guests = new RunningGuests(node, operations, tracker);
        if (guests.isRecorded()) {
            await(request.briefly(), () -> unaccepted(guests.differences()));
        }
    }

    /** Waits for the storages and mounts that were not required before the guests returned. */
    void requireStoragesOfGuests() throws StopException, InterruptedException {
        if (tracker.state().has(CheckpointKey.SERVED_BY_GUESTS)
                || tracker.state().has(CheckpointKey.LATE_MOUNTS)) {
            await(request.waitLimit(), () -> unaccepted(differences(true)));
        }
    }

    /** Returns the differences that remain after a short wait. */
    List<NodeDifference> remaining() throws StopException, InterruptedException {
        List<NodeDifference> remaining = new ArrayList<>();
        List<String> unmet = tracker.unmet(request.briefly(), () -> {
            remaining.clear();
            remaining.addAll(unaccepted(all(false)));
            return NodeDifference.describeAll(remaining);
        });
        boolean isUnreadable = remaining.isEmpty() && !unmet.isEmpty();
        return isUnreadable ? unmet.stream().map(NodeDifference.Kind.OTHER::of).toList() : remaining;
    }

    private void await(Duration atMost, NodeTracker.Attempt<List<NodeDifference>> differences)
            throws StopException, InterruptedException {
        tracker.await(atMost, () -> {
            List<String> unmet = new ArrayList<>(NodeDifference.describeAll(differences.result()));
            if (!unmet.isEmpty()) {
                unmet.add(advice());
            }
            return unmet;
        });
    }

    /**
     * Begins a resumed or aborted run. With {@code --accept-changes}, it accepts the differences that exist now, and no
     * later one, and gives up on the guests whose return has failed.
     */
    void review() throws StopException, InterruptedException {
        forgetRepaired();
        if (request.acceptChanges()) {
            // Interfaces and storages of a node that is still booting, and packages of a running upgrade, are no
            // changes.
            tracker.await(() -> operations.status(node.name()).notUp());
            new JobRunner(operations, tracker).awaitEarlier(List.of(node.name()));
            tracker.add(
                    CheckpointKey.DIFFERENCES,
                    tracker.retry(() -> all(tracker.state().step() == Step.MOVE_BACK)));
            tracker.add(CheckpointKey.IGNORED, tracker.state().get(CheckpointKey.NOT_RETURNED));
        }
    }

    /** Removes the accepted differences that no longer exist, so that the summary does not report them. */
    void forgetRepaired() throws StopException, InterruptedException {
        List<NodeDifference> accepted = tracker.state().get(CheckpointKey.DIFFERENCES);
        if (accepted.isEmpty()) {
            return;
        }
        tracker.unmet(Duration.ZERO, () -> {
            List<NodeDifference> present = all(true);
            List<NodeDifference> kept =
                    accepted.stream().filter(one -> one.isAmong(present)).toList();
            if (!kept.equals(accepted)) {
                tracker.save(CheckpointKey.DIFFERENCES, kept);
            }
            return List.of();
        });
    }

    /** Describes the storages and bridges of a guest that worked before the maintenance, and do not now. */
    List<String> missing(String guest, List<NodeResource> now) {
        List<NodeResource> before = tracker.state().get(CheckpointKey.WORKING);
        List<NodeResource> lost =
                before.stream().filter(resource -> !now.contains(resource)).toList();
        List<String> missing = new ArrayList<>();
        for (String name : tracker.state().get(CheckpointKey.GUEST_NEEDS).getOrDefault(guest, List.of())) {
            if (lost.contains(NodeResource.Kind.STORAGE.of(name))
                    && !isServedByGuest(NodeResource.Kind.STORAGE.of(name))) {
                missing.add(NodeDifference.Kind.STORAGE.of(name).describe());
            }
            if (lost.contains(NodeResource.Kind.UP.of(name)) || (hasUplink(name, before) && !hasUplink(name, now))) {
                missing.add("the bridge %s is down or has no port with a carrier".formatted(name));
            }
        }
        return missing;
    }

    private boolean isServedByGuest(NodeResource resource) {
        return resource.isStorage()
                && tracker.state().get(CheckpointKey.SERVED_BY_GUESTS).contains(resource.name());
    }

    /** Any port counts, because a network card may have been replaced. */
    private static boolean hasUplink(String bridge, List<NodeResource> working) {
        return working.stream()
                .filter(resource -> resource.kind() == NodeResource.Kind.PORT
                        && resource.bridge().equals(bridge))
                .anyMatch(port -> working.contains(NodeResource.Kind.CARRIER.of(port.name())));
    }

    /** Returns the packages that are not fully installed, other than these. */
    List<NodeDifference> unfinished(List<String> except) throws NodeException {
        return operations.unfinished(node.name()).stream()
                .filter(name -> !except.contains(name))
                .sorted()
                .map(NodeDifference.Kind.PACKAGE::of)
                .toList();
    }

    /** Also includes the differences that have a wait of their own. */
    private List<NodeDifference> all(boolean withGuests) throws NodeException {
        List<NodeDifference> all = new ArrayList<>(new RunningGuests(node, operations, tracker).differences());
        all.addAll(new CephMaintenance(node, operations, tracker).stopped(operations.status(node.name())));
        all.addAll(differences(withGuests));
        return all;
    }

    private List<NodeDifference> differences(boolean withGuests) throws NodeException {
        List<NodeResource> missing = new ArrayList<>(tracker.state().get(CheckpointKey.WORKING));
        if (!withGuests) {
            missing.removeIf(this::isServedByGuest);
        }
        missing.removeAll(interfaces());
        List<NodeDifference> differences = new ArrayList<>();
        otherKernel().ifPresent(differences::add);
        try {
            missing.removeAll(storages());
        } catch (NodeException e) {
            if (e.phase() != Phase.PROBE) {
                throw e;
            }
            // The list can hang on a broken storage, and the operator must be able to accept that.
            missing.removeIf(NodeResource::isStorage);
            differences.add(NodeDifference.Kind.STORAGES_UNKNOWN.of(""));
        }
        for (NodeResource resource : missing) {
            // An interface that is gone has no carrier and no bridge either.
            boolean isImplied =
                    (resource.kind() == NodeResource.Kind.CARRIER || resource.kind() == NodeResource.Kind.PORT)
                            && missing.contains(NodeResource.Kind.UP.of(resource.name()));
            if (!isImplied) {
                differences.add(lossOf(resource, missing));
            }
        }
        differences.addAll(mounts().differences(withGuests));
        differences.addAll(unfinished(tracker.state().get(CheckpointKey.UNFINISHED)));
        return differences;
    }

    private static NodeDifference lossOf(NodeResource resource, List<NodeResource> missing) {
        String name = resource.name();
        return switch (resource.kind()) {
            case UP -> new NodeDifference(NodeDifference.Kind.INTERFACE, name, bridgeOf(name, missing));
            case CARRIER -> NodeDifference.Kind.CARRIER.of(name);
            case PORT -> new NodeDifference(NodeDifference.Kind.PORT, name, resource.bridge());
            case STORAGE -> NodeDifference.Kind.STORAGE.of(name);
        };
    }

    private static String bridgeOf(String port, List<NodeResource> resources) {
        return resources.stream()
                .filter(resource -> resource.kind() == NodeResource.Kind.PORT
                        && resource.name().equals(port))
                .map(NodeResource::bridge)
                .findFirst()
                .orElse("");
    }

    private Optional<NodeDifference> otherKernel() throws NodeException {
        Optional<String> expected = tracker.state().get(CheckpointKey.KERNEL);
        if (expected.isEmpty() || !hasRebooted()) {
            return Optional.empty();
        }
        String running = operations.kernels(node.name()).running();
        if (running.equals(expected.get())) {
            return Optional.empty();
        }
        return Optional.of(
                running.isEmpty()
                        ? NodeDifference.Kind.KERNEL_UNKNOWN.of("")
                        : new NodeDifference(NodeDifference.Kind.KERNEL, running, expected.get()));
    }

    private boolean hasRebooted() throws NodeException {
        return !tracker.state()
                .get(CheckpointKey.BOOT_ID)
                .equals(Optional.of(operations.status(node.name()).bootId()));
    }

    List<NodeDifference> unaccepted(List<NodeDifference> differences) {
        List<NodeDifference> accepted = tracker.state().get(CheckpointKey.DIFFERENCES);
        return differences.stream()
                .filter(difference -> !difference.isAmong(accepted))
                .toList();
    }
}
