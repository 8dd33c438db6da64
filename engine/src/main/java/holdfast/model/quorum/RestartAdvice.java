package holdfast.model.quorum;

import holdfast.model.proxmox.HighAvailability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a restart of corosync in a quorate cluster needs first, or what it costs. */
final class RestartAdvice {

    private static final String HA_COST =
            "; HA resets members that are without quorum for a minute, unless it is stopped first";

    /** The flags of the options that a reload cannot disable, and with which corosync refuses a QDevice. */
    private static final Set<String> BLOCKING_FLAGS = Set.of("LastManStanding", "AutoTieBreaker", "AllowDownscale");

    private RestartAdvice() {}

    /** Returns the steps for a member whose file is valid. They restart it only if the others keep quorum. */
    static List<String> ofMember(ClusterState cluster, String node) {
        Set<Integer> lost = new HashSet<>(cluster.countedAsAbsent());
        cluster.idOf(node).ifPresent(lost::add);
        boolean canFence = canFence(cluster);
        if (!cluster.votes().matches(votes -> votes.forOthers(lost).quorate())) {
            return List.of(
                    "if the difference persists, undo that change in /etc/pve/corosync.conf and increase config_version",
                    "the change needs a restart of corosync, but no vote is spare: the cluster would lose quorum, and /etc/pve would be read-only until %s rejoins%s"
                            .formatted(node, canFence ? HA_COST : ""));
        }
        List<String> steps = new ArrayList<>();
        if (canFence) {
            steps.add(
                    "if the difference persists, stop HA, which could otherwise reset members; first on every member: systemctl stop pve-ha-lrm");
            steps.add("then on every member: systemctl stop pve-ha-crm");
        }
        steps.add("%s on %s only: systemctl restart corosync"
                .formatted(canFence ? "then" : "if the difference persists,", node));
        if (canFence) {
            steps.add("when %s has rejoined, on every member: systemctl start pve-ha-crm pve-ha-lrm".formatted(node));
        }
        steps.add("repeat this check before you restart another member");
        return steps;
    }

    /** Returns the cost of applying a file with which a member cannot reach those that run the present one. */
    static String ofIncompatibleFile(ClusterState cluster) {
        return "restarts would apply the change instead, but can cost the quorum until most members have restarted%s. To change an address without that, add a link with the new addresses, and then remove the old link"
                .formatted(canFence(cluster) ? HA_COST : "");
    }

    /** Returns the cost of removing two_node, if a member has quorum only through that option. */
    static Optional<String> ofRemovingTwoNode(ClusterState cluster) {
        return cluster.referenceMember()
                .filter(member -> member.count().twoNode() && member.count().total() == 1)
                .map(member ->
                        "without two_node, %s loses quorum until the other member rejoins, so follow the next steps without a pause%s"
                                .formatted(member.node(), canFence(cluster) ? HA_COST : ""));
    }

    /** Returns how the QDevice gets its vote on the members that were started with an option that excludes it. */
    static Optional<String> ofBlockedDevice(ClusterState cluster) {
        List<String> nodes = cluster.responding().stream()
                .filter(member -> member.lacksDevice()
                        && !Collections.disjoint(member.count().flags(), BLOCKING_FLAGS))
                .map(ClusterState.RespondingMember::node)
                .toList();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "the QDevice votes only after a restart of corosync, which can cost the quorum until that member rejoins%s. When that is acceptable, on %s, one at a time: systemctl restart corosync"
                        .formatted(canFence(cluster) ? HA_COST : "", String.join(", ", nodes)));
    }

    /** An unknown state of HA counts as armed. */
    private static boolean canFence(ClusterState cluster) {
        return !cluster.highAvailability().matches(RestartAdvice::isIdle);
    }

    private static boolean isIdle(HighAvailability ha) {
        return ha.agents().keySet().stream().noneMatch(ha::fences)
                && (ha.services().isEmpty() || ha.disarmed());
    }
}
