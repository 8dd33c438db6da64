package holdfast.model.quorum;

import holdfast.remote.probe.Reading;
import java.util.OptionalInt;
import java.util.TreeMap;

/** The part of a {@link QuorumAssessment} that concerns the members on which holdfast itself is working. */
final class WorkAssessment {

    final QuorumFindings findings = new QuorumFindings();

    private final ClusterState cluster;
    private final QuorumQuery query;
    private final boolean needsEveryVote;

    /** @param lacksVotes whether too few votes remain without the members that count as absent */
    WorkAssessment(ClusterState cluster, QuorumQuery query, boolean lacksVotes) {
        this.cluster = cluster;
        this.query = query;
        this.needsEveryVote = lacksVotes || query.allPresent();
        cluster.work().activities().forEach(this::assess);
        assessUnread();
    }

    private void assess(RunActivity activity) {
        switch (activity.member()) {
            case Reading.Unknown(var why) -> undetermined(activity, why);
            case Reading.Known(var member) ->
                member.ifPresentOrElse(name -> assess(activity, name), () -> findings.addNote(activity.description()));
        }
    }

    private void assess(RunActivity activity, String member) {
        OptionalInt id = cluster.idOfMember(member);
        if (id.isEmpty()) {
            undetermined(activity, "the cluster has no member named " + member);
            return;
        }
        if (query.without().contains(id.getAsInt())) {
            findings.addNote(activity.description());
            return;
        }
        String sentence = "%s counts as absent: %s".formatted(member, activity.description());
        if (needsEveryVote) {
            findings.addObstacle(sentence);
            activity.steps().forEach(findings::addStep);
        } else {
            findings.addNote(sentence);
        }
    }

    private void undetermined(RunActivity activity, String why) {
        findings.addUnknown(
                "%s, and the member that it works on is unknown: %s".formatted(activity.description(), why));
        activity.steps().forEach(findings::addStep);
    }

    private void assessUnread() {
        cluster.work()
                .unreadMaintenance()
                .ifPresent(
                        why -> findings.addUnknown("could not determine whether a maintenance is in progress: " + why));
        new TreeMap<>(cluster.work().unreadNodes()).forEach((node, why) -> {
            if (!cluster.isAmong(node, query.without())) {
                findings.addUnknown("could not determine whether holdfast is changing %s: %s".formatted(node, why));
            }
        });
    }
}
