package holdfast.operation.maintenance;

import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Records what works on a node before its maintenance, and requires it again before guests return. */
record NodeComparison(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {

    static final String ADVICE = "repair the node, or add --accept-changes to return its guests as it is";

    private static final String STORAGE = "storage ";
    private static final String BOOTED = "the node booted kernel ";

    /** Returns the checkpoint with the node's present state. */
    Checkpoint record(Checkpoint state) throws StopException, InterruptedException {
        Set<String> working = new TreeSet<>(tracker.retry(() -> operations.interfaces(node.name())));
        working.addAll(tracker.retry(this::storages));
        return state.with(Checkpoint.Key.WORKING, working)
                .with(Checkpoint.Key.UNFINISHED, tracker.retry(() -> operations.unfinished(node.name())));
    }

    private List<String> storages() throws NodeException {
        return operations.storages(node.name(), Operations.LOCALHOST).keySet().stream()
                .map(STORAGE::concat)
                .toList();
    }

    /** A storage that a guest serves cannot be active before that guest has started again. */
    void deferStoragesOfGuests() throws StopException, InterruptedException {
        List<String> active = tracker.retry(this::storages);
        tracker.add(
                Checkpoint.Key.SERVED_BY_GUESTS,
                tracker.state().get(Checkpoint.Key.WORKING).stream()
                        .filter(row -> row.startsWith(STORAGE) && !active.contains(row))
                        .toList());
    }

    /** Waits until the node works as before, and runs the kernel for which it was rebooted. */
    void require() throws StopException, InterruptedException {
        await(request.waitLimit(), () -> {
            List<String> differences = differences(false);
            // No wait changes the kernel.
            if (differences.stream().anyMatch(difference -> difference.startsWith(BOOTED))) {
                throw new StopException(String.join("\n", differences) + "\n" + ADVICE);
            }
            return differences;
        });
    }

    /** Waits for the storages that the node's own guests serve. */
    void requireStoragesOfGuests() throws StopException, InterruptedException {
        if (tracker.state().has(Checkpoint.Key.SERVED_BY_GUESTS)) {
            await(request.waitLimit(), () -> differences(true));
        }
    }

    /** Returns the differences that remain after this time. */
    List<String> remaining(Duration atMost) throws InterruptedException {
        List<String> found = new ArrayList<>();
        try {
            tracker.await(atMost, () -> {
                List<String> differences = differences(false);
                found.clear();
                found.addAll(differences);
                return differences;
            });
            return List.of();
        } catch (StopException e) {
            return found.isEmpty() ? List.of(String.valueOf(e.getMessage())) : found;
        }
    }

    private void await(Duration atMost, NodeTracker.Condition differences) throws StopException, InterruptedException {
        tracker.await(atMost, () -> {
            List<String> unmet = new ArrayList<>(differences.unmet());
            if (!unmet.isEmpty()) {
                unmet.add(ADVICE);
            }
            return unmet;
        });
    }

    /** Accepts the differences that exist now, and no later one. */
    void accept() throws StopException, InterruptedException {
        tracker.add(
                Checkpoint.Key.DIFFERENCES,
                tracker.retry(() -> differences(tracker.state().step() == Step.MOVE_BACK)));
    }

    /** Returns the packages that are not fully installed, other than these. */
    List<String> unfinished(List<String> except) throws NodeException {
        return unaccepted(operations.unfinished(node.name()).stream()
                .filter(name -> !except.contains(name))
                .sorted()
                .map("the package %s is not fully installed"::formatted)
                .toList());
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
        differences.addAll(unfinished(tracker.state().get(Checkpoint.Key.UNFINISHED)));
        return unaccepted(differences);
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

    private List<String> unaccepted(List<String> differences) {
        return differences.stream()
                .filter(difference ->
                        !tracker.state().get(Checkpoint.Key.DIFFERENCES).contains(difference))
                .toList();
    }
}
