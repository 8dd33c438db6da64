package holdfast.model.quorum;

import holdfast.base.text.Shell;
import holdfast.model.quorum.RejoinFault.Cause;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The part of a {@link QuorumAssessment} that concerns corosync's configuration, and the members' return after a restart. */
final class ConfigAssessment {

    final List<String> against = new ArrayList<>();
    final List<String> unknown = new ArrayList<>();
    final List<String> next = new ArrayList<>();
    final List<String> notes = new ArrayList<>();

    private final ClusterState cluster;
    private final QuorumQuery query;
    private final Rejoin rejoin;
    private Optional<ConfigAdvice> advice = Optional.empty();

    ConfigAssessment(ClusterState cluster, QuorumQuery query, Rejoin rejoin) {
        this.cluster = cluster;
        this.query = query;
        this.rejoin = rejoin;
        if (query.requiresRejoin()) {
            assessFaults();
            assessUnread();
            if (!rejoin.warnings().isEmpty()) {
                notes.addAll(rejoin.warnings());
                notes.add("to see the repair of these services: holdfast scan --checks host.boots");
            }
        } else if (!cluster.divergences(query.without()).isEmpty()) {
            // The result is a NO-GO already. A fault in a file is the better explanation.
            List<RejoinFault> inFiles =
                    rejoin.faults().stream().filter(RejoinFault::isInFile).toList();
            against.addAll(rejoin.describeWithDifferences(inFiles, cluster, query.without()));
        }
    }

    /** Whether the steps already say how this absent member returns. */
    boolean repairs(String member) {
        return cluster.idOf(member).stream()
                .mapToObj(cluster::queried)
                .flatMap(Optional::stream)
                .anyMatch(view ->
                        advice.filter(steps -> steps.restarts(view.node())).isPresent());
    }

    private void assessFaults() {
        List<RejoinFault> blocking =
                rejoin.faults().stream().filter(this::blocks).toList();
        List<RejoinFault> warnings =
                rejoin.faults().stream().filter(fault -> !blocks(fault)).toList();
        against.addAll(rejoin.describeWithDifferences(blocking, cluster, query.without()));
        boolean hasCorosyncFault = rejoin.faults().stream().anyMatch(fault -> fault.cause() != Cause.HOST);
        if (hasCorosyncFault
                || rejoin.isSharedFileRejected()
                || !cluster.divergences(query.without()).isEmpty()) {
            advice = Optional.of(new ConfigAdvice(cluster, rejoin));
            next.addAll(advice.get().steps());
        }
        overrides(blocking).forEach(fault -> next.add(fault.advice()));
        notes.addAll(Rejoin.describe(warnings));
        if (!warnings.isEmpty() && against.isEmpty()) {
            String node = warnings.stream()
                    .map(RejoinFault::node)
                    .filter(this::isNamed)
                    .findFirst()
                    .orElse(warnings.getFirst().node());
            notes.add("to see the repair: holdfast quorum --without %s --all-present".formatted(Shell.word(node)));
        }
    }

    /** Returns the options that would pass over these faults, and over a fault of the shared file. */
    private List<IgnoredFault> overrides(List<RejoinFault> blocking) {
        List<IgnoredFault> overrides = new ArrayList<>();
        if (query.without().isEmpty()) {
            return overrides;
        }
        blocking.stream()
                .filter(fault -> fault.cause() != Cause.SHARED_FILE)
                .forEach(fault -> overrides.add(Rejoin.of(fault)));
        if (rejoin.sharedFault().isPresent()) {
            for (int id : new TreeSet<>(query.without())) {
                cluster.queried(id).ifPresent(view -> overrides.add(rejoin.ofSharedFile(view.node())));
            }
        }
        return overrides;
    }

    private boolean blocks(RejoinFault fault) {
        if (fault.cause() == Cause.HOST) {
            // Before a reboot, the complete check host.boots decides.
            return false;
        }
        if (fault.cause() == Cause.SHARED_FILE) {
            return true;
        }
        if (isNamed(fault.node())) {
            // Without that option, a broken member can be taken down for its repair.
            return query.allPresent();
        }
        return fault.isInFile() || query.without().isEmpty();
    }

    private void assessUnread() {
        if (rejoin.sharedError() instanceof Reading.Unknown<?>(var why)
                && cluster.referenceMember().isPresent()) {
            unknown.add(
                    "could not determine whether corosync accepts %s: %s".formatted(StartingMember.SHARED_FILE, why));
            next.add("on any member: corosync -t -c " + StartingMember.SHARED_FILE);
        }
        cluster.names().forEach((id, name) -> {
            Optional<ClusterState.MemberView> view = cluster.queried(id);
            boolean isNamed = query.without().contains(id);
            boolean hasResponded = view.filter(known -> known.state().isKnown()).isPresent();
            // Nothing is to be predicted for a member that is down already.
            boolean isConcerned = isNamed
                    ? hasResponded || cluster.isPresent(name)
                    : hasResponded && query.without().isEmpty();
            if (isConcerned) {
                Optional<String> why = view.isEmpty()
                        ? Optional.of("it was not queried")
                        : Optional.ofNullable(rejoin.unread().get(view.get().node()));
                why.ifPresent(reason -> reportUnread(name, reason, isNamed && query.allPresent()));
                if (why.isPresent() && hasResponded && isNamed && query.allPresent()) {
                    next.add(Rejoin.ofUnread(view.orElseThrow().node()).advice());
                }
                view.map(known -> rejoin.unexamined().get(known.node()))
                        .ifPresent(line -> notes.add(
                                "the next boot of %s was not fully examined, because a line was not recognized: %s"
                                        .formatted(name, line)));
            }
        });
    }

    private void reportUnread(String name, String why, boolean decides) {
        String sentence = "could not determine whether %s would rejoin after a restart: %s".formatted(name, why);
        if (decides) {
            unknown.add(sentence);
            next.add(
                    "make sure that %s can be queried; to take it down regardless, omit --all-present".formatted(name));
        } else {
            notes.add(sentence);
        }
    }

    private boolean isNamed(String node) {
        return cluster.idOf(node).stream().anyMatch(query.without()::contains);
    }
}
