package holdfast.model.quorum;

import holdfast.model.record.NodeWork;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the runs of holdfast are doing in a cluster, according to all members that were read.
 *
 * @param unreadNodes why a member's own lock is unknown, by inventory name
 * @param unreadMaintenance why it is unknown whether a maintenance holds the cluster's lock
 */
public record ClusterWork(
        List<RunActivity> activities, Map<String, String> unreadNodes, Optional<String> unreadMaintenance) {

    static final ClusterWork NONE = new ClusterWork(List.of(), Map.of(), Optional.empty());

    public ClusterWork {
        activities = List.copyOf(activities);
        unreadNodes = Map.copyOf(unreadNodes);
    }

    /**
     * Joins the members' reports.
     *
     * @param reports by inventory name
     */
    static ClusterWork of(List<ClusterState.RespondingMember> responding, Map<String, MemberWork> reports) {
        List<NodeWork> locks = new ArrayList<>();
        Map<String, String> unreadNodes = new LinkedHashMap<>();
        List<RunActivity> activities = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        boolean isMaintenanceKnown = false;
        for (ClusterState.RespondingMember member : responding) {
            MemberWork report = reports.getOrDefault(member.node(), MemberWork.unknown("it was not queried"));
            switch (report.changes()) {
                case Reading.Known(var work) -> work.ifPresent(locks::add);
                case Reading.Unknown(var why) -> unreadNodes.put(member.node(), why);
            }
            // Without quorum, a member's /etc/pve can be outdated.
            if (!member.count().quorate()) {
                continue;
            }
            isMaintenanceKnown |= report.maintenance().isKnown();
            switch (report.maintenance()) {
                case Reading.Known(var maintenance) -> maintenance.ifPresent(activities::add);
                case Reading.Unknown(var why) -> errors.add(member.node() + ": " + why);
            }
        }
        NodeWork.pendingAmong(locks).forEach(change -> activities.add(RunActivity.of(change)));
        return new ClusterWork(
                activities.stream().distinct().toList(),
                unreadNodes,
                isMaintenanceKnown ? Optional.empty() : errors.stream().findFirst());
    }
}
