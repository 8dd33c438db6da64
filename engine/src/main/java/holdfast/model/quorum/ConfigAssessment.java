package holdfast.model.quorum;

import holdfast.base.text.Shell;
import holdfast.model.quorum.RejoinFault.Cause;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;

/** The part of a {@link QuorumAssessment} that concerns corosync's configuration, and the members' return after a restart. */
final class ConfigAssessment {

    final QuorumFindings findings = new QuorumFindings();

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
                rejoin.warnings().forEach(findings::addNote);
                findings.addNote("to see the repair of these services: holdfast scan --checks host.boots");
            }
        } else if (!cluster.divergences(query.without()).isEmpty()) {
            // The result is a NO-GO already. A fault in a file is the better explanation.
            List<RejoinFault> inFiles =
                    rejoin.faults().stream().filter(RejoinFault::isInFile).toList();
            rejoin.describeWithDifferences(inFiles, cluster, query.without()).forEach(findings::addObstacle);
        }
    }

    /** Whether the steps already say how this absent member returns. */
    boolean repairs(String member) {
        OptionalInt id = cluster.idOf(member);
        if (advice.isEmpty() || id.isEmpty()) {
            return false;
        }
        Optional<ClusterState.MemberView> view = cluster.queried(id.getAsInt());
        return view.isPresent() && advice.get().restarts(view.get().node());
    }

    private void assessFaults() {
        List<RejoinFault> blocking =
                rejoin.faults().stream().filter(this::blocks).toList();
        List<RejoinFault> warnings =
                rejoin.faults().stream().filter(fault -> !blocks(fault)).toList();
        rejoin.describeWithDifferences(blocking, cluster, query.without()).forEach(findings::addObstacle);
        boolean hasCorosyncFault = rejoin.faults().stream().anyMatch(fault -> fault.cause() != Cause.HOST);
        if (hasCorosyncFault
                || rejoin.isSharedFileRejected()
                || !cluster.divergences(query.without()).isEmpty()) {
            advice = Optional.of(new ConfigAdvice(cluster, rejoin));
            advice.get().steps().forEach(findings::addStep);
        }
        overrides(blocking).forEach(fault -> findings.addStep(fault.advice()));
        Rejoin.describe(warnings).forEach(findings::addNote);
        if (!warnings.isEmpty() && findings.obstacles().isEmpty()) {
            String node = warnings.stream()
                    .map(RejoinFault::node)
                    .filter(this::isTakenDown)
                    .findFirst()
                    .orElse(warnings.getFirst().node());
            findings.addNote(
                    "to see the repair: holdfast quorum --without %s --all-present".formatted(Shell.word(node)));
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
        if (isTakenDown(fault.node())) {
            // Without that option, a broken member can be taken down for its repair.
            return query.allPresent();
        }
        return fault.isInFile() || query.without().isEmpty();
    }

    private void assessUnread() {
        if (rejoin.sharedError() instanceof Reading.Unknown(var why)
                && cluster.referenceMember().isPresent()) {
            findings.addUnknown(
                    "could not determine whether corosync accepts %s: %s".formatted(StartingMember.SHARED_FILE, why));
            findings.addStep("on any member: corosync -t -c " + StartingMember.SHARED_FILE);
        }
        cluster.names().forEach((id, name) -> {
            if (needsPrediction(id, name)) {
                assessUnread(id, name);
            }
        });
    }

    /** Nothing is to be predicted for a member that is down already. */
    private boolean needsPrediction(int id, String name) {
        if (query.without().contains(id)) {
            return hasResponded(id) || cluster.isPresent(name);
        }
        return hasResponded(id) && query.without().isEmpty();
    }

    private boolean hasResponded(int id) {
        return cluster.queried(id).filter(view -> view.state().isKnown()).isPresent();
    }

    private void assessUnread(int id, String name) {
        Optional<String> node = cluster.queried(id).map(ClusterState.MemberView::node);
        Optional<String> whyUnread =
                node.isEmpty() ? Optional.of("it was not queried") : node.map(rejoin.unread()::get);
        whyUnread.ifPresent(why -> reportUnread(id, name, why));
        Optional<String> unrecognized = node.map(rejoin.unexamined()::get);
        if (unrecognized.isPresent()) {
            findings.addNote("the next boot of %s was not fully examined, because a line was not recognized: %s"
                    .formatted(name, unrecognized.get()));
        }
    }

    private void reportUnread(int id, String name, String why) {
        String sentence = "could not determine whether %s would rejoin after a restart: %s".formatted(name, why);
        boolean mustRejoin = query.without().contains(id) && query.allPresent();
        if (!mustRejoin) {
            findings.addNote(sentence);
            return;
        }
        findings.addUnknown(sentence);
        findings.addStep(
                "make sure that %s can be queried; to take it down regardless, omit --all-present".formatted(name));
        if (hasResponded(id)) {
            findings.addStep(
                    Rejoin.ofUnread(cluster.queried(id).orElseThrow().node()).advice());
        }
    }

    private boolean isTakenDown(String node) {
        return cluster.isAmong(node, query.without());
    }
}
