package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.BridgePort;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.NodeDifference;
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
        Set<String> guests = tracker.retry(this::guests);
        List<BridgePort> ports = new ArrayList<>(tracker.retry(this::ports));
        // Other bridges, such as Docker's, gain and lose ports by themselves.
        Set<String> guestBridges = ports.stream()
                .filter(port -> port.name().matches(GUEST_PORT))
                .map(BridgePort::bridge)
                .collect(Collectors.toSet());
        ports.removeIf(port -> !guestBridges.contains(port.bridge()));
        if (!guests.isEmpty() || !ports.isEmpty()) {
            tracker.save(
                    tracker.state().adding(CheckpointKey.RUNNING, guests).adding(CheckpointKey.GUEST_PORTS, ports));
        }
    }

    boolean isRecorded() {
        return tracker.state().has(CheckpointKey.RUNNING) || tracker.state().has(CheckpointKey.GUEST_PORTS);
    }

    /** Returns the guests that run and are not paused. */
    private Set<String> guests() throws NodeException {
        Set<String> guests = new TreeSet<>(operations.status(node.name()).guests());
        if (guests.stream().anyMatch(guest -> guest.startsWith("vm:"))) {
            guests.removeAll(operations.suspended(node.name()).keySet());
        }
        return guests;
    }

    private List<BridgePort> ports() throws NodeException {
        return operations.ports(node.name()).stream()
                .sorted()
                .map(BridgePort::parse)
                .toList();
    }

    List<NodeDifference> differences() throws NodeException {
        if (!isRecorded()) {
            return List.of();
        }
        Set<String> guests = guests();
        List<BridgePort> ports = ports();
        List<NodeDifference> differences = new ArrayList<>();
        for (String guest : tracker.state().get(CheckpointKey.RUNNING)) {
            if (!guests.contains(guest)) {
                differences.addFirst(NodeDifference.Kind.GUEST.of(guest));
            }
        }
        for (BridgePort port : tracker.state().get(CheckpointKey.GUEST_PORTS)) {
            Optional<String> owner = ownerOf(port);
            boolean leftWithItsGuest = owner.isPresent() && !guests.contains(owner.get());
            if (!ports.contains(port) && !leftWithItsGuest) {
                differences.add(new NodeDifference(
                        NodeDifference.Kind.GUEST_PORT, port.name(), port.bridge(), owner.orElse("")));
            }
        }
        return differences;
    }

    private Optional<String> ownerOf(BridgePort port) {
        String id = ":" + port.name().replaceFirst("^" + GUEST_PORT + "$", "$1");
        return tracker.state().get(CheckpointKey.RUNNING).stream()
                .filter(guest -> guest.endsWith(id))
                .findFirst();
    }
}
