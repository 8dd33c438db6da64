package holdfast.model.quorum;

import holdfast.model.quorum.ClusterState.MemberView;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The part of a {@link QuorumAssessment} that decides whether enough members have responded for a GO. */
record ResponseAssessment(ClusterState cluster, QuorumQuery query, QuorumFindings findings) {

    void assess(RespondingMember reference, Optional<Votes> votes) {
        if (votes.isEmpty()) {
            reportUnknownVotes(reference);
        } else if (reference.count().quorate()) {
            requireEnoughResponses(reference, votes.get());
        }
        for (int id : reference.sees()) {
            if (!query.without().contains(id)) {
                cluster.queried(id).ifPresent(this::requireResponse);
            }
        }
    }

    private void reportUnknownVotes(RespondingMember reference) {
        if (reference.state().settings() instanceof Reading.Unknown(var why)) {
            findings.addUnknown(
                    "%s did not report its running corosync configuration: %s".formatted(reference.node(), why));
        } else if (cluster.votes() instanceof Reading.Unknown(var why)) {
            findings.addUnknown(why);
        }
    }

    /** The responding members must form a quorum and be a majority of the members they see. */
    private void requireEnoughResponses(RespondingMember reference, Votes votes) {
        Set<Integer> responded = respondedInPartition(reference.count().ringId());
        List<Integer> staying = votes.present().stream()
                .map(Votes.Voter::id)
                .filter(id -> !query.without().contains(id))
                .toList();
        // If all remaining members responded, the members to be lost do not matter.
        if (!query.without().isEmpty() && !staying.isEmpty() && responded.containsAll(staying)) {
            return;
        }
        int respondedVotes = votes.present().stream()
                .filter(voter -> responded.contains(voter.id()))
                .mapToInt(Votes.Voter::votes)
                .sum();
        int memberVotes = votes.present().stream().mapToInt(Votes.Voter::votes).sum();
        int deviceVotes = votes.total() - memberVotes;
        boolean formQuorum = respondedVotes + deviceVotes >= reference.count().needed();
        boolean areMajority = 2 * respondedVotes > memberVotes;
        if (!formQuorum || !areMajority) {
            findings.addUnknown("only %s responded, with %d of %d votes: too few to determine the cluster state"
                    .formatted(cluster.namesOf(responded), respondedVotes, votes.configured()));
        }
    }

    private Set<Integer> respondedInPartition(String ringId) {
        Set<Integer> ids = new TreeSet<>();
        for (RespondingMember member : cluster.responding()) {
            if (member.count().quorate() && member.count().ringId().equals(ringId)) {
                cluster.idOf(member.node()).ifPresent(ids::add);
            }
        }
        return ids;
    }

    /**
     * A member that corosync counts but that cannot be queried is not assumed healthy: a hung pmxcfs on it blocks every
     * write to {@code /etc/pve} after the next membership change, and corosync does not detect this.
     */
    private void requireResponse(MemberView view) {
        if (view.state() instanceof Reading.Known(var state)) {
            requireVoteCount(view.node(), state);
        } else if (view.failure() == ClusterState.QueryFailure.LOGIN_HANGS) {
            reportHangingLogin(view.node());
        } else {
            reportNoResponse(view.node(), view.failure());
        }
    }

    private void requireVoteCount(String node, MemberState state) {
        if (!(state.count() instanceof Reading.Unknown(var why))) {
            return;
        }
        Optional<String> problem = state.filesProblem();
        if (problem.isPresent()) {
            findings.addObstacle(node + ": " + problem.get());
            QuorumAssessment.repairFiles(node, state).forEach(findings::addStep);
        } else {
            findings.addUnknown("%s did not report a vote count: %s".formatted(node, why));
        }
    }

    private void reportHangingLogin(String node) {
        findings.addUnknown(
                "the login to %s hangs; for root, this can mean that /etc/pve is hung, in which case losing a member would block writes to /etc/pve on all nodes"
                        .formatted(node));
        findings.addStep("on the console of %s (guests keep running): systemctl restart pve-cluster".formatted(node));
        findings.addStep("or connect as another user: -e ansible_user=NAME -b");
    }

    private void reportNoResponse(String node, ClusterState.QueryFailure failure) {
        findings.addUnknown(
                "%s did not respond, although corosync counts it as present: the state of its /etc/pve is unknown"
                        .formatted(node));
        if (failure == ClusterState.QueryFailure.LOGIN_FAILED) {
            // pam_nologin, which sshd reports as a refused key.
            findings.addStep("if %s is shutting down or booting, only root can log in; wait for it with --wait 15m"
                    .formatted(node));
        }
        findings.addStep("restore access to %s; see the error shown for that member".formatted(node));
    }
}
