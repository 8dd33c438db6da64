package holdfast.operation.maintenance.run;

import holdfast.base.text.Shell;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What an abort could not restore, each with the command that does it on a node. */
final class Leftovers {

    private Leftovers() {}

    static List<String> of(MaintainedNode node, Checkpoint state, Operations operations) throws InterruptedException {
        List<String> left = new ArrayList<>();
        String member = Shell.word(node.member());
        if (state.has(CheckpointKey.NOOUT)) {
            List<String> osds = state.get(CheckpointKey.NOOUT);
            left.add("noout on %s; to clear it: ceph osd unset-group noout %s"
                    .formatted(
                            String.join(", ", osds),
                            osds.stream().map(Shell::word).collect(Collectors.joining(" "))));
        }
        boolean isInMaintenance = state.has(CheckpointKey.HA_MAINTENANCE);
        if (isInMaintenance) {
            left.add(
                    "HA maintenance mode; when the node can run HA's guests again: ha-manager crm-command node-maintenance disable "
                            + member);
        }
        Optional<Map<String, String>> hosts = hosts(node, operations);
        for (GuestMove move : state.guests()) {
            Optional<String> host = hosts.map(running -> running.get(move.guest()));
            if (host.equals(Optional.of(node.name()))) {
                continue;
            }
            String where = host.map("runs on %s"::formatted)
                    .orElse(hosts.isPresent() && !node.isPartial() ? "is not running" : "may not be back");
            boolean isStopped = move.action() == GuestMove.Action.SHUTDOWN;
            left.add("%s %s; %s"
                    .formatted(
                            move.guest(),
                            where,
                            isStopped
                                    ? "to start it: " + new Job.Start(move.guest()).command()
                                    : move.managed() && isInMaintenance
                                            ? "HA returns it when the maintenance mode ends"
                                            : "to return it, on the member that has it: " + migration(move, member)));
        }
        return left;
    }

    private static String migration(GuestMove move, String member) {
        return move.guest().startsWith("ct:")
                ? "pct migrate %d %s --restart".formatted(Job.id(move.guest()), member)
                : "qm migrate %d %s --online --with-local-disks".formatted(Job.id(move.guest()), member);
    }

    private static Optional<Map<String, String>> hosts(MaintainedNode node, Operations operations)
            throws InterruptedException {
        try {
            return Optional.of(operations.cluster(node).running());
        } catch (NodeException e) {
            return Optional.empty();
        }
    }
}
