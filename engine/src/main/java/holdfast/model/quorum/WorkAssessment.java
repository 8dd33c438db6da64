package holdfast.model.quorum;

import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** The part of a {@link QuorumAssessment} that concerns the members on which holdfast itself is working. */
final class WorkAssessment {

    final List<String> against = new ArrayList<>();
    final List<String> unknown = new ArrayList<>();
    final List<String> next = new ArrayList<>();
    final List<String> notes = new ArrayList<>();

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
            case Reading.Unknown<Optional<String>>(var why) -> undetermined(activity, why);
            case Reading.Known<Optional<String>>(var member) ->
                member.ifPresentOrElse(name -> assess(activity, name), () -> notes.add(activity.description()));
        }
    }

    private void assess(RunActivity activity, String member) {
        OptionalInt id = cluster.idOfMember(member);
        if (id.isEmpty()) {
            undetermined(activity, "the cluster has no member named " + member);
            return;
        }
        if (query.without().contains(id.getAsInt())) {
            notes.add(activity.description());
            return;
        }
        String sentence = "%s counts as absent: %s".formatted(member, activity.description());
        if (needsEveryVote) {
            against.add(sentence);
            next.addAll(activity.steps());
        } else {
            notes.add(sentence);
        }
    }

    private void undetermined(RunActivity activity, String why) {
        unknown.add("%s, and the member that it works on is unknown: %s".formatted(activity.description(), why));
        next.addAll(activity.steps());
    }

    private void assessUnread() {
        cluster.work()
                .unreadMaintenance()
                .ifPresent(why -> unknown.add("could not determine whether a maintenance is in progress: " + why));
        new TreeMap<>(cluster.work().unreadNodes()).forEach((node, why) -> {
            if (cluster.idOf(node).stream().noneMatch(query.without()::contains)) {
                unknown.add("could not determine whether holdfast is changing %s: %s".formatted(node, why));
            }
        });
    }
}
