package holdfast.lab.embedded;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Changes the state of a simulated corosync, and publishes the result on its members. */
record CorosyncFaults(Corosync state) {
    boolean has(EmbeddedNode node) {
        return state.nodes.contains(node);
    }

    void links(int count) {
        state.links = count;
        state.publish();
    }

    void options(List<String> lines) {
        state.options = List.copyOf(lines);
        state.publish();
    }

    void votes(EmbeddedNode node, int count) {
        state.votes.put(id(node), count);
        state.publish();
    }

    void device(String chosen) {
        state.algorithm = Optional.of(chosen);
        state.publish();
    }

    void secauth(boolean on) {
        state.secauth = on;
        state.publish();
    }

    void partition(List<? extends EmbeddedNode> island) {
        Set<Integer> inside = island.stream().map(this::id).collect(Collectors.toSet());
        state.cutOffMembers.clear();
        state.cutOffMembers.addAll(inside);
        state.publish();
    }

    void heal() {
        state.cutOffMembers.clear();
        state.cuts.clear();
        state.stopped.clear();
        state.expected.clear();
        state.device.clear();
        state.oldConfiguration.clear();
        state.oldFile.clear();
        state.removed.clear();
        state.nodes.forEach(node -> node.file("/state/corosync", "active\n"));
        state.publish();
    }

    void stop(EmbeddedNode node) {
        state.stopped.add(id(node));
        node.file("/state/corosync", "inactive\n");
        state.publish();
    }

    void start(EmbeddedNode node) {
        state.stopped.remove(id(node));
        node.file("/state/corosync", "active\n");
        state.publish();
    }

    void cutLink(int link, EmbeddedNode node, Optional<EmbeddedNode> other) {
        state.cuts.add(new Corosync.Cut(link, id(node), other.map(this::id)));
        state.publish();
    }

    void lowerExpected(EmbeddedNode node, int count) {
        // Corosync propagates the value to all members of the partition.
        state.partitionOf(id(node)).forEach(member -> state.expected.put(member, count));
        state.publish();
    }

    void cutDevice(List<? extends EmbeddedNode> from) {
        from.forEach(node -> state.device.put(id(node), Corosync.Device.CUT_OFF));
        state.publish();
    }

    void cutDeviceFromAll() {
        cutDevice(state.nodes);
    }

    void stopDevice(EmbeddedNode node) {
        state.device.put(id(node), Corosync.Device.STOPPED);
        state.publish();
    }

    void keepOldConfiguration(EmbeddedNode node) {
        state.oldFile.add(id(node));
        runOldConfiguration(node);
    }

    void runOldConfiguration(EmbeddedNode node) {
        state.version++;
        state.oldConfiguration.add(id(node));
        state.publish();
    }

    void remove(EmbeddedNode node) {
        state.removed.put(id(node), state.version);
        state.version++;
        state.publish();
    }

    private int id(EmbeddedNode node) {
        int index = state.nodes.indexOf(node);
        if (index < 0) {
            throw new IllegalArgumentException(node.name() + " is not a member of " + state.cluster);
        }
        return index + 1;
    }
}
