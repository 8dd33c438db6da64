package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares a node's guests, and their connections to bridges, before and after an upgrade in place. */
record RunningGuests(MaintainedNode node, Operations operations, NodeTracker tracker) {

    private static final String GUEST_PORT = "(?:tap|veth|fwpr|fwln)(\\d+)[ipo]\\d+";

    /** Call this last before each attempt at the upgrade, because users may start, stop and migrate guests until then. */
    void record() throws StopException, InterruptedException {

        Set<String> rows = tracker.retry(this::rows);
        // Other bridges, such as Docker's, gain and lose ports by themselves.
        Set<String> bridges = rows.stream()
                .filter(row -> row.matches(GUEST_PORT + " .*"))
                .map(RunningGuests::bridge)
                .collect(Collectors.toSet());
        rows.removeIf(row -> row.contains(" ") && !bridges.contains(bridge(row)));
        tracker.add(Checkpoint.Key.RUNNING, rows);
    }

    private static String bridge(String row) {
        return row.substring(row.indexOf(' ') + 1);
    }

    /** Returns the IDs of the guests that run and are not paused, and the rows {@code PORT BRIDGE}. */
    private Set<String> rows() throws NodeException {
        Set<String> rows = new TreeSet<>(operations.status(node.name()).guests());
        if (rows.stream().anyMatch(guest -> guest.startsWith("vm:"))) {
            rows.removeAll(operations.suspended(node.name()).keySet());
        }
        rows.addAll(operations.ports(node.name()));
        return rows;
    }

    List<String> differences() throws NodeException {
        List<String> before = tracker.state().get(Checkpoint.Key.RUNNING);
        if (before.isEmpty()) {
            return List.of();
        }
        Set<String> now = rows();
        List<String> differences = new ArrayList<>();
        for (String row : before.stream().filter(row -> !now.contains(row)).toList()) {
            String[] words = row.split(" ", -1);
            String id = ":" + words[0].replaceFirst("^" + GUEST_PORT + "$", "$1");
            Optional<String> owner =
                    before.stream().filter(guest -> guest.endsWith(id)).findFirst();
            if (words.length == 1) {
                differences.addFirst(row + " no longer runs on this node");
            } else if (owner.map(now::contains).orElse(true)) {
                differences.add("the interface %s%s is down or no longer a port of %s"
                        .formatted(words[0], owner.map(" of "::concat).orElse(""), words[1]));
            }
        }
        return differences;
    }
}
