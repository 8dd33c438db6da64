package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.WritableMember;
import holdfast.base.text.Clean;
import holdfast.inventory.Assignment;
import holdfast.model.access.ClusterAccess;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.MemberState;
import holdfast.model.record.NodeWork;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.fix.planning.DirectPlans;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A cluster or standalone node whose {@code /etc/pve} can be changed now.
 *
 * @param name unique among the selected clusters
 * @param access the files of the quorate members
 * @param members the selected members that have quorum; never empty
 * @param others the other selected members, with the reasons
 */
record WritableCluster(String name, ClusterAccess access, List<Member> members, Map<String, String> others) {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CLUSTER_NAME_LENGTH = 100;

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_PURPOSE_LENGTH = 300;

    /** pveum waits up to ten seconds for a lock, and a step may run it several times. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    record Member(Assignment node, Membership membership, Source source) {
        String name() {
            return node.target().name();
        }

        boolean hasPendingChange() {
            return read(NodeWork.PROBE).matches(work -> work.own().isPresent());
        }

        <T> Reading<T> read(Probe<T> probe) {
            return probe.read(source);
        }
    }

    /** Requires {@link MemberState#PROBE} and {@link NodeWork#PROBE} in the poll. */
    static Reading<WritableCluster> of(AccessPoll.OfCluster cluster, AccessPoll.Result all) {
        List<Member> members = new ArrayList<>();
        Map<String, String> others = new LinkedHashMap<>();
        Map<String, Reading<ClusterAccess.OfMember>> files = new LinkedHashMap<>();
        for (Assignment node : cluster.assignments()) {
            Reading<Member> reading = cluster.sources()
                    .getOrDefault(node.target().name(), Reading.unknown("no data was collected"))
                    .then(source ->
                            WritableMember.of(source).map(writable -> new Member(node, writable.membership(), source)));
            switch (reading) {
                case Reading.Unknown<Member>(var why) ->
                    others.put(node.target().name(), why);
                case Reading.Known<Member>(var member) -> {
                    members.add(member);
                    files.put(member.name(), member.read(ClusterAccess.PROBE));
                }
            }
        }
        // The first member makes the changes, and one with a pending change would refuse them.
        members.sort(Comparator.comparing(Member::hasPendingChange));
        if (members.isEmpty()) {
            // A member that responded knows the cause, such as the lack of quorum.
            String why = others.entrySet().stream()
                    .min(Comparator.comparing(other -> cluster.unreachable().containsKey(other.getKey())))
                    .orElseThrow()
                    .getValue();
            return Reading.unknown("cluster %s is not writable: %s", cluster.name(), why);
        }
        boolean ambiguous = all.clusters().stream()
                        .filter(other -> other.name().equals(cluster.name()))
                        .count()
                > 1;
        String name = Clean.line(cluster.name(), STORED_CLUSTER_NAME_LENGTH)
                + (ambiguous ? " of " + cluster.members().getFirst() : "");
        return ClusterAccess.of(files)
                .then(access -> access.others().values().stream().anyMatch(differing -> differing.contains("user.cfg"))
                        ? Reading.unknown("user.cfg differs between the members of cluster %s", name)
                        : Reading.known(new WritableCluster(name, access, members, others)));
    }

    /** The node names of the cluster's members that are not among {@link #members}. */
    List<String> absent() {
        return members.getFirst().membership().memberNames().stream()
                .filter(node -> members.stream()
                        .noneMatch(member -> member.membership().nodeName().equals(node)))
                .sorted()
                .toList();
    }

    TargetPlan plan(DirectPlans.Steps steps) {
        return DirectPlans.onCluster(
                name,
                members.stream().map(Member::node).toList(),
                members.getFirst().membership(),
                steps);
    }

    /** A step that has no undo of its own if {@code undo} is empty. */
    static PlannedCommand step(String purpose, String command, String undoPurpose, String undo) {
        return new PlannedCommand(
                command,
                Clean.line(purpose, STORED_PURPOSE_LENGTH),
                undo.isEmpty() ? "" : new UndoScript(undoPurpose, undo).text(),
                List.of(),
                TIMEOUT,
                false);
    }

    /** A command that tests whether {@code user.cfg} has a role or group. Their names need no quoting. */
    static String has(String kind, String name) {
        return "grep -qF %s:%s: /etc/pve/user.cfg".formatted(kind, name);
    }
}
