package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.Quorum;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.proxmox.SystemState;
import holdfast.model.quorum.ClusterState.MemberView;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes a {@link QuorumDecision}. Any blocking fact gives a NO-GO, however few members responded. A GO requires
 * responses from enough members to form a quorum. Anything else is unknown.
 *
 * <p>For example, pve1 is to be taken down in a cluster of three. If pve2 and pve3 report quorum, 2 of 3 votes remain,
 * which is a GO. If they report that pve3 is missing, one vote would remain, which is a NO-GO. If corosync counts pve3
 * but the login to it fails, its {@code /etc/pve} may hang, so the decision is unknown.
 */
public final class QuorumAssessment {

    private final ClusterState cluster;
    private final QuorumQuery query;
    private final ConfigAssessment config;
    private final MissingMembers missing;
    private final QuorumFindings findings = new QuorumFindings();

    private QuorumAssessment(ClusterState cluster, QuorumQuery query, Rejoin rejoin) {
        this.cluster = cluster;
        this.query = query;

        this.config = new ConfigAssessment(cluster, query, rejoin);
        this.missing = new MissingMembers(cluster, query, config, findings);
    }

    /** Decides whether the queried operation is safe on this cluster now. */
    public static QuorumDecision on(ClusterState cluster, QuorumQuery query, Rejoin rejoin) {
        return new QuorumAssessment(cluster, query, rejoin).decide();
    }

    /**
     * Returns why a member must not be changed now, based only on its own report: a problem with its quorum,
     * {@code /etc/pve} or configuration, or that the others would lose quorum without it. Empty if it may be changed.
     *
     * @param peers the other members' states by name; one that is shutting down or booting counts as absent
     */
    public static Optional<String> against(MemberState member, Map<String, SystemState> peers) {
        return againstWriting(member).or(() -> shuttingDown(member)).or(() -> againstLosing(member, peers));
    }

    /** Whether the cluster cannot spare a member although all votes are present. Few checks read more than the count. */
    public static boolean isAlwaysNeeded(MemberState member) {
        if (!(member.count() instanceof Reading.Known(var count))) {
            return false;
        }
        boolean hasAllVotes = count.quorate() && count.total() >= count.highestExpected();
        if (!hasAllVotes) {
            return false;
        }
        return member.votes()
                .map(votes -> votes.total() >= votes.configured()
                        && againstLosing(member, Map.of()).isPresent())
                .orElse(count.needsLocalVote());
    }

    private static Optional<String> shuttingDown(MemberState member) {
        return member.system().equals(Reading.known(SystemState.STOPPING))
                ? Optional.of("this node is shutting down")
                : Optional.empty();
    }

    /**
     * Returns why {@code /etc/pve} must not be written through a member, based only on its own report: a problem with
     * its quorum, {@code /etc/pve} or configuration. A change that restarts nothing risks no vote, so a leaked token
     * can be revoked even in a two-node cluster.
     */
    public static Optional<String> againstWriting(MemberState member) {
        if (member.count() instanceof Reading.Unknown(var why)) {
            return Optional.of("could not determine whether the cluster has quorum: " + why);
        }
        QuorumAssessment alone = new QuorumAssessment(
                new ClusterState(List.of(new ClusterState.MemberView(member.name(), Reading.known(member)))),
                QuorumQuery.STATUS_ONLY,
                Rejoin.NOT_EXAMINED);
        // A single member's report does not show what happened to the others.
        alone.missing.omitDescription();
        alone.assessQuorum();
        alone.assessLoweredVotes();
        alone.assessFiles(MemberState::filesProblem);
        alone.findings.addAll(alone.config.findings);
        List<String> obstacles = alone.findings.obstacles();
        return obstacles.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", obstacles));
    }

    /**
     * Returns why a member's services must not be reloaded, based only on its own report. A reload risks no vote, so it
     * is allowed in a healthy two-node cluster. If a vote is already missing, the previous change may be the cause, so
     * the rules of {@link #against} apply.
     */
    public static Optional<String> againstReloading(MemberState member, Map<String, SystemState> peers) {
        Optional<String> blocked = againstWriting(member).or(() -> shuttingDown(member));
        if (blocked.isPresent()) {
            return blocked;
        }
        boolean complete = member.votes().matches(votes -> votes.total() >= votes.configured())
                && peers.values().stream().allMatch(SystemState.RUNNING::equals);
        return complete ? Optional.empty() : againstLosing(member, peers);
    }

    private static Optional<String> againstLosing(MemberState member, Map<String, SystemState> peers) {
        return switch (member.votes()) {
            case Reading.Unknown(var why) ->
                Optional.of("could not determine whether the cluster would keep quorum: " + why);
            case Reading.Known(var votes) -> againstLosing(member.count().orThrow(), votes, peers);
        };
    }

    private static Optional<String> againstLosing(Quorum count, Votes votes, Map<String, SystemState> peers) {
        Optional<Quorum.Voter> own = count.members().stream()
                .filter(voter -> voter.local() && voter.id() != 0)
                .findFirst();
        if (own.isEmpty()) {
            return Optional.of("corosync did not identify this node's vote");
        }
        Set<Integer> lost = new TreeSet<>(Set.of(own.get().id()));
        StringBuilder transitions = new StringBuilder();
        for (Votes.Voter voter : votes.present()) {
            SystemState state = peers.getOrDefault(voter.name(), SystemState.RUNNING);
            if (state != SystemState.RUNNING) {
                lost.add(voter.id());
                transitions.append("; ").append(countsAsAbsent(voter.name(), state));
            }
        }
        Forecast forecast = votes.forOthers(lost);
        return forecast.quorate()
                ? Optional.empty()
                : Optional.of("the cluster would lose quorum without this node: " + forecast.because() + transitions);
    }

    private static String countsAsAbsent(String member, SystemState state) {
        return "%s is %s and counts as absent".formatted(member, state.description());
    }

    private QuorumDecision decide() {
        Optional<RespondingMember> reference = cluster.referenceMember();
        Optional<Votes> votes = cluster.votes().toOptional();
        Optional<Forecast> forecast = Optional.empty();
        if (reference.isEmpty()) {
            assessWithoutVoteCount();
            findings.addAll(config.findings);
        } else {
            assessPresentState(reference.get(), votes);
            forecast = assessVotes(reference.get(), votes);
            addNotesAndLinks(reference.get(), votes, forecast);
        }
        if (findings.decision() == Decision.NO_GO) {
            findings.unknowns().forEach(findings::addNote);
        } else if (findings.decision() == Decision.GO) {
            // A GO shows no steps.
            Absence.removals(cluster).forEach(findings::addNote);
        }
        DecisionDetails details = new DecisionDetails(cluster, query.without());
        return new QuorumDecision(
                findings.decision(),
                findings.reasons(),
                findings.steps(),
                findings.notes(),
                reference.map(member -> details.count(member, votes)),
                votes.flatMap(details::deviceView),
                details.members(reference),
                forecast,
                details.losses(reference));
    }

    private void assessPresentState(RespondingMember reference, Optional<Votes> votes) {
        assessQuorum();
        assessPartitions();
        assessLoweredVotes();
        assessFiles(state -> state.pmxcfsFault().or(state::filesProblem));
        findings.addAll(config.findings);
        new ResponseAssessment(cluster, query, findings).assess(reference, votes);
    }

    /** Returns the forecast if members are to be taken down. Otherwise, the policy's margin applies. */
    private Optional<Forecast> assessVotes(RespondingMember reference, Optional<Votes> votes) {
        MarginAssessment margin = new MarginAssessment(cluster, query, missing, findings);
        Optional<Forecast> forecast = Optional.empty();
        boolean lacksVotes;
        if (query.without().isEmpty()) {
            margin.assessMargin(reference, votes);
            lacksVotes = votes.isPresent() && margin.lacksMarginDuringWork(votes.get());
        } else {
            forecast = votes.map(margin::assessLoss);
            lacksVotes = losesQuorum(forecast);
        }
        votes.ifPresent(known -> assessAbsentMembers(reference, known));
        noteUnqueriedMembers();
        assessTransitions(forecast);
        findings.addAll(new WorkAssessment(cluster, query, lacksVotes).findings);
        return forecast;
    }

    private void addNotesAndLinks(RespondingMember reference, Optional<Votes> votes, Optional<Forecast> forecast) {
        QuorumNotes notes = new QuorumNotes(cluster, query, findings);
        notes.addFormerMembersAndAliases();
        findings.addAll(new LinkAssessment(cluster, query).findings);
        notes.addClockSkew();
        votes.ifPresent(notes::addUncountedDevice);
        if (reference.count().twoNode()) {
            findings.addNote(VoteAdvice.TWO_NODE + ". Replace it with a QDevice: holdfast checks cluster.margin");
        }
        notes.addHighAvailability();
        if (losesQuorum(forecast)) {
            votes.ifPresent(notes::addFencedMembers);
        }
    }

    private static boolean losesQuorum(Optional<Forecast> forecast) {
        return forecast.isPresent() && !forecast.get().quorate();
    }

    /** The members that are to be lost need not be healthy. */
    private List<RespondingMember> staying() {
        return cluster.responding().stream().filter(this::stays).toList();
    }

    private boolean stays(RespondingMember member) {
        return !cluster.isAmong(member.node(), query.without());
    }

    private void assessWithoutVoteCount() {
        List<MemberView> stopped = cluster.queried().stream()
                .filter(view -> view.state().matches(state -> Quorum.stopped(state.count())))
                .toList();
        List<String> nodes = stopped.stream().map(MemberView::node).toList();
        if (isQuorumImpossibleWithout(stopped)) {
            findings.addObstacle("no quorum: corosync is stopped on %s".formatted(String.join(", ", nodes)));
        } else {
            String errors = cluster.unresponsive().stream()
                    .map(member -> member.node() + ": " + member.why())
                    .collect(Collectors.joining("; "));
            findings.addUnknown("no member reported a corosync vote count" + (errors.isEmpty() ? "" : ": " + errors));
        }
        List<String> toStart =
                nodes.stream().filter(node -> !config.repairs(node)).toList();
        if (!toStart.isEmpty()) {
            findings.addStep("on %s: systemctl start corosync".formatted(String.join(", ", toStart)));
        }
    }

    /** Whether corosync is stopped on so many members that the rest cannot form a quorum. */
    private boolean isQuorumImpossibleWithout(List<MemberView> stopped) {
        Optional<CorosyncConf> conf = stopped.stream()
                .flatMap(view -> view.state().orThrow().membership().corosync().stream())
                .findFirst();
        if (conf.isEmpty() || conf.get().rules().twoNode()) {
            return false;
        }
        Set<Integer> ids = new TreeSet<>();
        stopped.forEach(view -> cluster.idOf(view.node()).ifPresent(ids::add));
        int lost = conf.get().nodes().stream()
                .filter(node -> ids.contains(node.id()))
                .mapToInt(CorosyncConf.ConfNode::votes)
                .sum();
        int all = conf.get().votes();
        return lost > 0 && all - lost < all / 2 + 1;
    }

    private void assessQuorum() {
        List<RespondingMember> staying = staying();
        List<RespondingMember> inquorate =
                staying.stream().filter(member -> !member.count().quorate()).toList();
        if (staying.isEmpty()) {
            findings.addUnknown(
                    "only the members you plan to take down responded, so the state of the others is unknown");
        } else if (!inquorate.isEmpty()) {
            findings.addObstacle(describeInquorate(inquorate) + missing.report());
        }
    }

    private String describeInquorate(List<RespondingMember> members) {
        String scope = cluster.isQuorate()
                ? names(members) + Plural.of(members.size(), " is", " are") + " not quorate, but other members are: "
                : "not quorate: ";
        RespondingMember first = members.getFirst();
        Quorum count = first.count();
        String votes = "%d of %d votes, %d needed".formatted(count.total(), count.expected(), count.needed());
        boolean isWaiting = first.state().settings().matches(RunningCorosync.Settings::waitingForAll)
                && count.flags().contains("WaitForAll");
        return scope + votes + (isWaiting ? "; wait_for_all: no quorum until all members have been seen once" : "");
    }

    private void assessPartitions() {
        List<String> partitions = cluster.partitions().stream()
                .filter(partition -> partition.members().stream().anyMatch(this::stays))
                .map(cluster::describe)
                .toList();
        if (partitions.size() > 1) {
            findings.addObstacle("the cluster is partitioned: " + String.join("; ", partitions));
        }
    }

    private void assessLoweredVotes() {
        List<RespondingMember> lowered =
                cluster.lowered().stream().filter(this::stays).toList();
        if (lowered.isEmpty()) {
            return;
        }
        Quorum count = lowered.getFirst().count();
        int configured = lowered.getFirst().configured().orElse(0);
        String sentence =
                "corosync on %s expects %s, but %d are configured: the value was lowered with 'pvecm expected', so the cluster may be in a split-brain state"
                        .formatted(names(lowered), Plural.count(count.expected(), "vote"), configured);
        findings.addObstacle(sentence + missing.report());
        // corosync rejects a value that would make it lose quorum (votequorum.c).
        String condition = count.total() > configured / 2
                ? "confirm that no other partition of the cluster is running, then"
                : "once %d votes are present again,".formatted(configured / 2 + 1);
        findings.addStep("%s on any member: pvecm expected %d".formatted(condition, configured));
    }

    /** A hung pmxcfs blocks writes on all members after the next membership change (dfsm.c). */
    private void assessFiles(Function<MemberState, Optional<String>> problemOf) {
        for (RespondingMember member : cluster.responding()) {
            if (member.count().quorate()) {
                problemOf.apply(member.state()).ifPresent(problem -> reportFiles(member, problem));
            }
        }
    }

    private void reportFiles(RespondingMember member, String problem) {
        String sentence = member.node() + ": " + problem;
        if (!stays(member)) {
            findings.addNote(sentence);
            return;
        }
        findings.addObstacle(sentence);
        boolean isUrgent = member.state().pmxcfs().matches(Pmxcfs::isRepairUrgent);
        repairFiles(member.node(), member.state()).forEach(isUrgent ? findings::addUrgentStep : findings::addStep);
    }

    private void assessAbsentMembers(RespondingMember reference, Votes votes) {
        List<String> absent = votes.absent().stream()
                .filter(voter -> !query.without().contains(voter.id()))
                .map(Votes.Voter::name)
                .toList();
        if (absent.isEmpty()) {
            return;
        }
        String subject = String.join(", ", absent) + Plural.of(absent.size(), " is", " are");
        String sentence = "%s missing: %d of %d votes present"
                .formatted(subject, reference.count().total(), votes.configured());
        if (query.allPresent()) {
            findings.addObstacle(sentence + ", but --all-present requires all votes" + missing.report());
        } else if (!missing.isDescribed()) {
            findings.addNote(sentence + missing.report());
        }
    }

    private void noteUnqueriedMembers() {
        String names = cluster.names().keySet().stream()
                .filter(id -> cluster.queried(id).isEmpty())
                .map(cluster::nameOf)
                .filter(name -> cluster.departed(name).isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            findings.addNote("not queried: %s (not in the inventory, or excluded by --limit)".formatted(names));
        }
    }

    /** A member that is shutting down or booting has a vote, but must not be relied on when another one is taken down. */
    private void assessTransitions(Optional<Forecast> forecast) {
        boolean needsVotes = query.allPresent() || !query.without().isEmpty();
        boolean isObstacle = query.allPresent() || losesQuorum(forecast);
        Map<Integer, SystemState> others = new TreeMap<>(cluster.inTransition());
        others.keySet().removeAll(query.without());
        others.forEach((id, state) -> {
            String name = cluster.nameOf(id);
            if (isObstacle) {
                findings.addObstacle(countsAsAbsent(name, state));
                findings.addStep(waitFor(name, state));
            } else {
                findings.addNote(
                        needsVotes ? countsAsAbsent(name, state) : "%s is %s".formatted(name, state.description()));
            }
        });
        if (needsVotes) {
            staying().forEach(this::requireSystemState);
        }
    }

    private static String waitFor(String member, SystemState state) {
        return state == SystemState.SCHEDULED
                ? "wait until %1$s has rebooted, or cancel that, on %1$s: shutdown -c".formatted(member)
                : "wait until %1$s is up (--wait 15m); to list its pending jobs, on %1$s: systemctl list-jobs"
                        .formatted(member);
    }

    private void requireSystemState(RespondingMember member) {
        if (member.state().system() instanceof Reading.Unknown(var why)) {
            findings.addUnknown(
                    "could not determine whether %s is shutting down or booting: %s".formatted(member.node(), why));
            findings.addStep("on %s: systemctl is-system-running".formatted(member.node()));
        }
    }

    /** Returns the steps that make {@code /etc/pve} writable on a member. */
    static List<String> repairFiles(String node, MemberState state) {
        List<String> steps = new ArrayList<>(state.pmxcfs().map(Pmxcfs::repair).orElse(List.of()));
        if (steps.isEmpty()) {
            return List.of(
                    "retry in a few seconds; if the problem persists, run on %s (guests keep running): systemctl restart pve-cluster"
                            .formatted(node));
        }
        steps.addFirst("repair %s with the following steps, and run them there unless they name other members"
                .formatted(node));
        return steps;
    }

    static String listed(List<String> all) {
        return Plural.list(all, 8);
    }

    private static String names(List<RespondingMember> responding) {
        return responding.stream().map(RespondingMember::node).collect(Collectors.joining(", "));
    }
}
