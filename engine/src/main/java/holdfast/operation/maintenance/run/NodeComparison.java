package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Step;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Records what works on a node before its maintenance, and requires it again before guests return. */
record NodeComparison(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {

    static final String ADVICE = "repair the node, or add --accept-changes to return its guests regardless";

    private static final String STORAGE = "storage ";
    private static final String BOOTED = "the node booted kernel ";

    /** Returns the checkpoint with the node's present state. */
    Checkpoint record(Checkpoint state) throws StopException, InterruptedException {
        return state.with(Checkpoint.Key.WORKING, tracker.retry(this::working))
                .with(Checkpoint.Key.UNFINISHED, tracker.retry(() -> operations.unfinished(node.name())));
    }

    /** Returns the rows of the interfaces and storages that work now. */
    Set<String> working() throws NodeException {
        Set<String> working = new TreeSet<>(operations.interfaces(node.name()));
        working.addAll(storages());
        return working;
    }

    private List<String> storages() throws NodeException {
        return operations.storages(node.name(), Operations.LOCALHOST).keySet().stream()
                .map(STORAGE::concat)
                .toList();
    }

    MountComparison mounts() {
        return new MountComparison(node, operations, tracker);
    }

    /** A storage that a guest serves cannot be active before that guest has started again. */
    void deferStoragesOfGuests() throws StopException, InterruptedException {
        mounts().deferThoseOfGuests();
        List<String> active = tracker.retry(this::storages);
        tracker.add(
                Checkpoint.Key.SERVED_BY_GUESTS,
                tracker.state().get(Checkpoint.Key.WORKING).stream()
                        .filter(row -> row.startsWith(STORAGE) && !active.contains(row))
                        .toList());
    }

    String advice() {
        return request.inPlace() ? "repair that, or add --accept-changes to continue as it is" : ADVICE;
    }

    /** Waits until the node works as before, and runs the kernel for which it was rebooted. */
    void require() throws StopException, InterruptedException {
        await(request.waitLimit(), () -> {
            List<String> differences = unaccepted(differences(false));
            // No wait changes the kernel.
            if (differences.stream().anyMatch(difference -> difference.startsWith(BOOTED))) {
                throw new StopException(String.join("\n", differences) + "\n" + ADVICE);
            }
            return differences;
        });
    }

    /** Stops if a guest has not survived an upgrade in place. It waits only for one that is restarting. */
    void requireGuests() throws StopException, InterruptedException {
        if (tracker.state().has(Checkpoint.Key.RUNNING)) {
            await(request.briefly(), () -> unaccepted(new RunningGuests(node, operations, tracker).differences()));
        }
    }

    /** Waits for the storages and mounts that were not required before the guests returned. */
    void requireStoragesOfGuests() throws StopException, InterruptedException {
        if (tracker.state().has(Checkpoint.Key.SERVED_BY_GUESTS)
                || tracker.state().has(Checkpoint.Key.LATE_MOUNTS)) {
            await(request.waitLimit(), () -> unaccepted(differences(true)));
        }
    }

    /** Returns the differences that remain after a short wait. */
    List<String> remaining() throws StopException, InterruptedException {
        return tracker.unmet(request.briefly(), () -> unaccepted(all(false)));
    }

    private void await(Duration atMost, NodeTracker.Condition differences) throws StopException, InterruptedException {
        tracker.await(atMost, () -> {
            List<String> unmet = new ArrayList<>(differences.unmet());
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
                    Checkpoint.Key.DIFFERENCES,
                    tracker.retry(() -> all(tracker.state().step() == Step.MOVE_BACK)));
            tracker.add(Checkpoint.Key.IGNORED, tracker.state().get(Checkpoint.Key.NOT_RETURNED));
        }
    }

    /** Removes the accepted differences that no longer exist, so that the summary does not report them. */
    void forgetRepaired() throws StopException, InterruptedException {
        List<String> accepted = new ArrayList<>(tracker.state().get(Checkpoint.Key.DIFFERENCES));
        tracker.unmet(Duration.ZERO, () -> {
            if (!accepted.isEmpty() && accepted.retainAll(all(true))) {
                tracker.save(Checkpoint.Key.DIFFERENCES, accepted);
            }
            return List.of();
        });
    }

    /** Describes the storages and bridges of a guest that worked at the gate, and do not now. */
    List<String> missing(String guest, Set<String> now) {
        List<String> before = tracker.state().get(Checkpoint.Key.WORKING);
        // Older journals do not have these, so the guest may need any storage.
        List<String> needs = tracker.state().get(Checkpoint.Key.GUEST_NEEDS).stream()
                .map(row -> List.of(row.split(" ")))
                .filter(row -> row.getFirst().equals(guest))
                .findFirst()
                .orElseGet(() -> before.stream()
                        .filter(row -> row.startsWith(STORAGE))
                        .map(row -> row.substring(STORAGE.length()))
                        .toList());
        List<String> missing = new ArrayList<>();
        for (String name : needs) {
            if (before.contains(STORAGE + name)
                    && !now.contains(STORAGE + name)
                    && !tracker.state().get(Checkpoint.Key.SERVED_BY_GUESTS).contains(STORAGE + name)) {
                missing.add("the storage %s is not active".formatted(name));
            }
            if ((before.contains("up " + name) && !now.contains("up " + name))
                    || (hasUplink(name, before) && !hasUplink(name, now))) {
                missing.add("the bridge %s is down or has no port with a carrier".formatted(name));
            }
        }
        return missing;
    }

    /** Any port counts, because a network card may have been replaced. */
    private static boolean hasUplink(String bridge, Collection<String> rows) {
        return rows.stream()
                .filter(row -> row.startsWith("carrier "))
                .anyMatch(row -> rows.contains("port %s %s".formatted(row.substring("carrier ".length()), bridge)));
    }

    /** Returns the packages that are not fully installed, other than these. */
    List<String> unfinished(List<String> except) throws NodeException {
        return operations.unfinished(node.name()).stream()
                .filter(name -> !except.contains(name))
                .sorted()
                .map("the package %s is not fully installed"::formatted)
                .toList();
    }

    /** Also includes the differences that have a wait of their own. */
    private List<String> all(boolean withGuests) throws NodeException {
        List<String> all = new ArrayList<>(new RunningGuests(node, operations, tracker).differences());
        new CephMaintenance(node, operations, tracker)
                .stopped(operations.status(node.name()))
                .forEach(daemon -> all.add(CephMaintenance.notRunning(daemon)));
        all.addAll(differences(withGuests));
        return all;
    }

    private List<String> differences(boolean withGuests) throws NodeException {
        List<String> missing = new ArrayList<>(tracker.state().get(Checkpoint.Key.WORKING));
        if (!withGuests) {
            missing.removeAll(tracker.state().get(Checkpoint.Key.SERVED_BY_GUESTS));
        }
        missing.removeAll(operations.interfaces(node.name()));
        List<String> differences = new ArrayList<>();
        otherKernel().ifPresent(differences::add);
        try {
            missing.removeAll(storages());
        } catch (NodeException e) {
            if (e.phase() != Phase.PROBE) {
                throw e;
            }
            // The list can hang on a broken storage, and the operator must be able to accept that.
            missing.removeIf(row -> row.startsWith(STORAGE));
            differences.add("the storages cannot be listed (pvesm status)");
        }
        for (String row : missing) {
            String[] words = row.split(" ", -1);
            // An interface that is gone has no carrier and no master.
            if (words[0].equals("up") || row.startsWith(STORAGE) || !missing.contains("up " + words[1])) {
                differences.add(describe(words, missing));
            }
        }
        differences.addAll(mounts().differences(withGuests));
        differences.addAll(unfinished(tracker.state().get(Checkpoint.Key.UNFINISHED)));
        return differences;
    }

    private static String describe(String[] words, List<String> missing) {
        String port = "port " + words[1] + " ";
        return switch (words[0]) {
            case "up" ->
                "the interface %s%s is missing or down"
                        .formatted(
                                words[1],
                                missing.stream()
                                        .filter(row -> row.startsWith(port))
                                        .map(row -> ", a port of %s,".formatted(row.substring(port.length())))
                                        .findFirst()
                                        .orElse(""));
            case "carrier" -> "the interface %s has no carrier".formatted(words[1]);
            case "port" -> "the interface %s is no longer a port of %s".formatted(words[1], words[2]);
            default -> "the storage %s is not active".formatted(words[1]);
        };
    }

    private Optional<String> otherKernel() throws NodeException {
        Optional<String> expected = tracker.state().first(Checkpoint.Key.KERNEL);
        if (expected.isEmpty()
                || tracker.state()
                        .get(Checkpoint.Key.BOOT_ID)
                        .contains(operations.status(node.name()).bootId())) {
            return Optional.empty();
        }
        String running = operations.kernels(node.name()).running();
        if (running.equals(expected.get())) {
            return Optional.empty();
        }
        return Optional.of(
                running.isEmpty()
                        ? "the version of the running kernel could not be read"
                        : BOOTED + running + " instead of " + expected.get());
    }

    List<String> unaccepted(List<String> differences) {
        return differences.stream()
                .filter(difference ->
                        !tracker.state().get(Checkpoint.Key.DIFFERENCES).contains(difference))
                .toList();
    }
}
