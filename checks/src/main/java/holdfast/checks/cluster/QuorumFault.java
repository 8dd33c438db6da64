package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Manual;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.VoteAdvice;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;

/** A reason why {@link CorosyncQuorum} fails. */
sealed interface QuorumFault {

    /** Returns the failure without the members' views, which are the same for all faults. */
    Verdict.Fail failure();

    static List<QuorumFault> find(ClusterState cluster) {
        List<QuorumFault> faults = new ArrayList<>();
        List<RespondingMember> lost = cluster.responding().stream()
                .filter(member -> !member.count().quorate())
                .toList();
        if (!lost.isEmpty()) {
            faults.add(new Lost(cluster, lost));
        }
        List<String> stopped = cluster.queried().stream()
                .filter(view ->
                        view.state().matches(state -> Quorum.stopped(state.count()) && isPmxcfsInquorate(state)))
                .map(ClusterState.MemberView::node)
                .toList();
        if (!stopped.isEmpty()) {
            faults.add(new CorosyncStopped(cluster, stopped));
        }
        List<String> behind = cluster.responding().stream()
                .filter(member -> member.count().quorate() && isPmxcfsInquorate(member.state()))
                .map(RespondingMember::node)
                .toList();
        if (!behind.isEmpty()) {
            faults.add(new PmxcfsNotQuorate(behind));
        }
        return faults;
    }

    private static boolean isPmxcfsInquorate(MemberState state) {
        return state.membership().members().matches(members -> !members.quorate());
    }

    /** corosync on these members reports no quorum. */
    record Lost(ClusterState cluster, List<RespondingMember> members) implements QuorumFault {
        @Override
        public Verdict.Fail failure() {
            return fail("%s: %s; /etc/pve is read-only without quorum", describeScope(), describeVotes())
                    .comparedOn("no-quorum", MemberProbes.nodes(members))
                    .comparedOn("wait-for-all", waitsForAll())
                    .expected("quorate on every member")
                    .actual("not quorate on " + MemberProbes.names(members))
                    .remedy(remedy());
        }

        private Quorum count() {
            return members.getFirst().count();
        }

        private boolean waitsForAll() {
            return count().flags().contains("WaitForAll");
        }

        private String describeScope() {
            return members.size() == cluster.responding().size()
                    ? "the cluster has no quorum"
                    : "quorum is lost on %s but not on the other members".formatted(MemberProbes.names(members));
        }

        private String describeVotes() {
            Quorum count = count();
            String votes = "%d of %d votes are present and %d are needed"
                    .formatted(count.total(), count.expected(), count.needed());
            // Enough votes but no quorum: not all members have been seen since corosync started.
            return count.total() >= count.needed() && waitsForAll()
                    ? votes + ", and wait_for_all requires every member to have joined once"
                    : votes;
        }

        private Remedy remedy() {
            String needed = Plural.count(Math.max(1, count().needed() - count().total()), "more vote");
            String absent = String.join(", ", members.getFirst().absent());
            String providers = absent.isEmpty() ? "" : ", which %s can provide".formatted(absent);
            return MemberProbes.refused(
                    "the cluster needs " + needed + providers, advice().toArray(CharSequence[]::new));
        }

        private List<CharSequence> advice() {
            List<CharSequence> steps = new ArrayList<>(VoteAdvice.ofRespondingAbsent(cluster));
            String silent = String.join(", ", VoteAdvice.silentAbsent(cluster));
            if (!silent.isEmpty()) {
                steps.add(
                        "bring the missing members back online, and check on %s: systemctl status corosync pve-cluster"
                                .formatted(silent));
                steps.add(Advice.or("repair their links: corosync-cfgtool -s"));
            }
            steps.add("do not run 'pvecm expected' while the other partition may be running: it causes split-brain");
            if (!cluster.isQuorate()) {
                // A scan does not show the advice of cluster.votes if an unreachable node explains that failure.
                steps.addAll(VoteAdvice.removalWithoutQuorum(cluster));
            }
            return steps;
        }
    }

    /** A stopped corosync reports no votes, but the node responded and its pmxcfs reports that quorum is lost. */
    record CorosyncStopped(ClusterState cluster, List<String> nodes) implements QuorumFault {
        @Override
        public Verdict.Fail failure() {
            String names = String.join(", ", nodes);
            return fail("corosync is stopped on %s, where quorum is lost and /etc/pve is read-only", names)
                    .comparedOn("corosync-stopped", nodes)
                    .expected("quorate on every member")
                    .actual("corosync is stopped on " + names)
                    .remedy(remedy(names));
        }

        private Remedy remedy(String names) {
            List<CharSequence> advice = new ArrayList<>();
            advice.add("on %s: systemctl start corosync".formatted(names));
            advice.add("if corosync does not start or stops again, check its log on %s: journalctl -u corosync"
                    .formatted(names));
            advice.add(Advice.holdfast(
                    "if the log names corosync.conf or the key, see their repair", "scan --checks cluster.config"));
            if (cluster.responding().isEmpty()) {
                advice.add("if the node no longer belongs to a cluster, follow 'A node has left its cluster' in "
                        + Manual.page("guides/recover.md"));
            }
            return MemberProbes.refused(
                    "corosync must be running on %s".formatted(names), advice.toArray(CharSequence[]::new));
        }
    }

    /** corosync becomes quorate a few seconds before pmxcfs does. Until then, /etc/pve is read-only. */
    record PmxcfsNotQuorate(List<String> nodes) implements QuorumFault {
        @Override
        public Verdict.Fail failure() {
            String names = String.join(", ", nodes);
            return fail("corosync is quorate, but pmxcfs on %s is not: /etc/pve is read-only there", names)
                    .comparedOn("pmxcfs-not-quorate", nodes)
                    .expected("quorate in /etc/pve/.members")
                    .actual("\"quorate\": 0")
                    .remedy(MemberProbes.refused(
                            "the votes are present, but pmxcfs on %s has not registered them".formatted(names),
                            "scan again in a few seconds",
                            "if the problem persists, on %s (guests keep running): systemctl restart pve-cluster"
                                    .formatted(names)));
        }
    }
}
