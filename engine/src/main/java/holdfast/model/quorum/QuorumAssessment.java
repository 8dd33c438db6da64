package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.proxmox.SystemState;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes an {@link QuorumDecision}. Any blocking fact gives a NO-GO, however few members responded. A GO requires responses
 * from enough members to form a quorum. Anything else is unknown.
 */
public final class QuorumAssessment {

    private final ClusterState cluster;
    private final QuorumQuery query;
    private final DecisionDetails facts;
    private final ConfigAssessment config;
    private final List<String> against = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();

    /** The repairs of members whose watchdog is about to reset them. They precede all other steps. */
    private final List<String> urgent = new ArrayList<>();

    private final Set<String> next = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private boolean missingReported;

    private QuorumAssessment(ClusterState cluster, QuorumQuery query, Rejoin rejoin) {
        this.cluster = cluster;
        this.query = query;
        this.facts = new DecisionDetails(cluster, query.without());
        this.config = new ConfigAssessment(cluster, query, rejoin);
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
        return member.count()
                .matches(count -> count.quorate()
                        && count.total() >= count.highestExpected()
                        && member.votes()
                                .map(votes -> votes.total() >= votes.configured()
                                        && againstLosing(member, Map.of()).isPresent())
                                .orElse(count.needsLocalVote()));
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
        if (member.count() instanceof Reading.Unknown<holdfast.model.proxmox.Quorum>(var why)) {
            return Optional.of("could not determine whether the cluster has quorum: " + why);
        }
        QuorumAssessment alone = new QuorumAssessment(
                new ClusterState(List.of(new ClusterState.MemberView(member.name(), Reading.known(member)))),
                new QuorumQuery(Set.of(), false, 0, 0, false, 0),
                Rejoin.NOT_EXAMINED);
        // A single member's report does not show what happened to the others.
        alone.missingReported = true;
        alone.notQuorate();
        alone.loweredManually();
        alone.files(MemberState::filesProblem);
        alone.configurations();
        return alone.against.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", alone.against));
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
            case Reading.Unknown<Votes>(var why) ->
                Optional.of("could not determine whether the cluster would keep quorum: " + why);
            case Reading.Known<Votes>(var votes) -> {
                OptionalInt own = member.count()
                        .map(count -> count.members().stream()
                                .filter(voter -> voter.local() && voter.id() != 0)
                                .mapToInt(holdfast.model.proxmox.Quorum.Voter::id)
                                .findFirst())
                        .orElse(OptionalInt.empty());
                if (own.isEmpty()) {
                    yield Optional.of("corosync did not identify this node's vote");
                }
                Set<Integer> lost = new TreeSet<>(Set.of(own.getAsInt()));
                StringBuilder transitions = new StringBuilder();
                for (Votes.Voter voter : votes.present()) {
                    SystemState state = peers.getOrDefault(voter.name(), SystemState.RUNNING);
                    if (state != SystemState.RUNNING) {
                        lost.add(voter.id());
                        transitions.append("; ").append(countsAsAbsent(voter.name(), state));
                    }
                }
                Forecast forecast = votes.forOthers(lost);
                yield forecast.quorate()
                        ? Optional.empty()
                        : Optional.of(
                                "the cluster would lose quorum without this node: " + forecast.because() + transitions);
            }
        };
    }

    private static String countsAsAbsent(String member, SystemState state) {
        return "%s is %s and counts as absent".formatted(member, state.description());
    }

    private QuorumDecision decide() {
        Optional<ClusterState.RespondingMember> reference = cluster.referenceMember();
        Optional<Votes> votes = cluster.votes().toOptional();
        Optional<Forecast> forecast = Optional.empty();
        List<String> arithmetic = new ArrayList<>();
        if (reference.isEmpty()) {
            noVoteCount();
            configurations();
        } else {
            notQuorate();
            partitions();
            loweredManually();
            files(state -> state.pmxcfsFault().or(state::filesProblem));
            configurations();
            enough(reference.get(), votes);
            unresponsive(reference.get());
            boolean lacksVotes;
            if (query.without().isEmpty()) {
                margin(reference.get(), votes, arithmetic);
                lacksVotes = votes.isPresent() && lacksMarginDuringWork(votes.get(), arithmetic);
            } else {
                forecast = forecast(votes, arithmetic);
                lacksVotes = forecast.filter(left -> !left.quorate()).isPresent();
            }
            absent(votes);
            transitions(forecast);
            work(lacksVotes);
            cluster.former().forEach(former -> notes.add(former.describe()));
            cluster.queried()
                    .forEach(view -> view.aliases()
                            .forEach(alias -> notes.add("%s is the same machine as %s and was counted once"
                                    .formatted(alias, view.node()))));
            links();
            clocks();
            device(votes);
            if (reference.get().count().twoNode()) {
                notes.add(VoteAdvice.TWO_NODE + ". Replace it with a QDevice: holdfast checks cluster.margin");
            }
            highAvailability(forecast, votes);
        }
        Decision decision =
                !against.isEmpty() ? Decision.NO_GO : !unknown.isEmpty() ? Decision.CANNOT_TELL : Decision.GO;
        List<String> reasons = switch (decision) {
            case GO -> arithmetic;
            case CANNOT_TELL -> unknown;
            case NO_GO -> against;
        };
        if (decision == Decision.NO_GO) {
            notes.addAll(unknown);
        }
        if (decision == Decision.GO) {
            next.clear();
        }
        List<String> steps = new ArrayList<>(urgent);
        steps.addAll(next);
        return new QuorumDecision(
                decision,
                reasons,
                List.copyOf(steps),
                List.copyOf(notes),
                reference.map(responder -> facts.count(responder, votes)),
                votes.flatMap(facts::deviceView),
                facts.members(reference),
                forecast,
                facts.losses(reference));
    }

    /** The members that are to be lost need not be healthy. */
    private List<ClusterState.RespondingMember> staying() {
        return cluster.responding().stream()
                .filter(responder -> !leaves(responder))
                .toList();
    }

    private boolean leaves(ClusterState.RespondingMember responder) {
        return cluster.idOf(responder.node()).stream().anyMatch(query.without()::contains);
    }

    // ------------------------------------------------------------------ reasons for a NO-GO

    /** There is no quorum if corosync is stopped on so many members that the rest cannot form one. */
    private void noVoteCount() {
        List<String> stopped = new ArrayList<>();
        Set<Integer> ids = new TreeSet<>();
        Optional<CorosyncConf> conf = Optional.empty();
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state() instanceof Reading.Known<MemberState>(var state)
                    && holdfast.model.proxmox.Quorum.stopped(state.count())) {
                stopped.add(view.node());
                cluster.idOf(view.node()).ifPresent(ids::add);
                conf = conf.or(() -> state.membership().corosync());
            }
        }
        int gone = conf.stream()
                .flatMap(known -> known.nodes().stream())
                .filter(node -> ids.contains(node.id()))
                .mapToInt(CorosyncConf.ConfNode::votes)
                .sum();
        int all = conf.map(CorosyncConf::votes).orElse(0);
        if (gone > 0 && all - gone < all / 2 + 1 && !conf.orElseThrow().rules().twoNode()) {
            against.add("no quorum: corosync is stopped on %s".formatted(String.join(", ", stopped)));
        } else {
            unknown.add("no member reported a corosync vote count"
                    + (cluster.unresponsive().isEmpty()
                            ? ""
                            : ": "
                                    + cluster.unresponsive().stream()
                                            .map(unresponsive -> unresponsive.node() + ": " + unresponsive.why())
                                            .collect(Collectors.joining("; "))));
        }
        stopped.removeIf(config::repairs);
        if (!stopped.isEmpty()) {
            next.add("on %s: systemctl start corosync".formatted(String.join(", ", stopped)));
        }
    }

    private void notQuorate() {
        List<ClusterState.RespondingMember> lost = staying().stream()
                .filter(responder -> !responder.count().quorate())
                .toList();
        if (lost.isEmpty()) {
            // Only the members to be lost responded, so nothing is known about the rest.
            if (staying().isEmpty()) {
                unknown.add("only the members you plan to take down responded, so the state of the others is unknown");
            }
            return;
        }
        boolean all = cluster.responding().stream()
                .noneMatch(responder -> responder.count().quorate());
        ClusterState.RespondingMember first = lost.get(0);
        against.add((all
                        ? "not quorate: "
                        : names(lost) + Plural.of(lost.size(), " is", " are") + " not quorate, but other members are: ")
                + "%d of %d votes, %d needed"
                        .formatted(
                                first.count().total(),
                                first.count().expected(),
                                first.count().needed())
                + (waits(first) ? "; wait_for_all: no quorum until all members have been seen once" : "")
                + missing());
    }

    /** Describes the members whose votes are missing. Appended only to the first message about votes. */
    private String missing() {
        List<Absence> absences = cluster.referenceMember()
                .map(responder -> Absence.of(cluster, responder, query.without()))
                .orElse(List.of());
        next.addAll(Absence.remedies(
                absences.stream()
                        .filter(absence -> !config.repairs(absence.name()))
                        .toList(),
                cluster));
        if (missingReported) {
            return "";
        }
        missingReported = true;
        return Absence.describe(absences).map(words -> "; " + words).orElse("");
    }

    private static boolean waits(ClusterState.RespondingMember responder) {
        return responder.state().settings().matches(RunningCorosync.Settings::waitingForAll)
                && responder.count().flags().contains("WaitForAll");
    }

    private void partitions() {
        List<ClusterState.Partition> partitions = cluster.partitions().stream()
                .filter(partition -> partition.members().stream().anyMatch(responder -> !leaves(responder)))
                .toList();
        if (partitions.size() > 1) {
            against.add("the cluster is partitioned: "
                    + partitions.stream().map(cluster::describe).collect(Collectors.joining("; ")));
        }
    }

    private void loweredManually() {
        List<ClusterState.RespondingMember> lowered = cluster.lowered().stream()
                .filter(responder -> !leaves(responder))
                .toList();
        if (!lowered.isEmpty()) {
            ClusterState.RespondingMember first = lowered.get(0);
            against.add(
                    "corosync on %s expects %s, but %d are configured: the value was lowered with 'pvecm expected', so the cluster may be in a split-brain state"
                                    .formatted(
                                            names(lowered),
                                            Plural.count(first.count().expected(), "vote"),
                                            first.configured().orElse(0))
                            + missing());
            int configured = first.configured().orElse(0);
            // corosync rejects a value that would make it lose quorum (votequorum.c).
            next.add(
                    first.count().total() > configured / 2
                            ? "confirm that no other partition of the cluster is running, then on any member: pvecm expected %d"
                                    .formatted(configured)
                            : "once %d votes are present again, on any member: pvecm expected %d"
                                    .formatted(configured / 2 + 1, configured));
        }
    }

    /** A hung pmxcfs blocks writes on all members after the next membership change (dfsm.c). */
    private void files(Function<MemberState, Optional<String>> problemOf) {
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            if (responder.count().quorate()) {
                problemOf.apply(responder.state()).ifPresent(problem -> {
                    String sentence = responder.node() + ": " + problem;
                    if (leaves(responder)) {
                        notes.add(sentence);
                    } else {
                        against.add(sentence);
                        boolean isUrgent = responder.state().pmxcfs().matches(Pmxcfs::isRepairUrgent);
                        (isUrgent ? urgent : next).addAll(repairFiles(responder.node(), responder.state()));
                    }
                });
            }
        }
    }

    private static List<String> repairFiles(String node, MemberState state) {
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

    private void configurations() {
        against.addAll(config.against);
        unknown.addAll(config.unknown);
        next.addAll(config.next);
        notes.addAll(config.notes);
    }

    // ------------------------------------------------------------------ requirements for a GO

    /** The responding members must form a quorum and be a majority of the members they see. */
    private void enough(ClusterState.RespondingMember reference, Optional<Votes> votes) {
        if (votes.isEmpty()) {
            if (reference.state().settings() instanceof Reading.Unknown<?>(var why)) {
                unknown.add(
                        "%s did not report its running corosync configuration: %s".formatted(reference.node(), why));
            } else if (cluster.votes() instanceof Reading.Unknown<?>(var why)) {
                unknown.add(why);
            }
            return;
        }
        if (!reference.count().quorate()) {
            return;
        }
        Set<Integer> responded = new TreeSet<>();
        cluster.responding().stream()
                .filter(responder -> responder.count().quorate()
                        && responder.count().ringId().equals(reference.count().ringId()))
                .forEach(responder -> cluster.idOf(responder.node()).ifPresent(responded::add));
        int own = votes.get().present().stream()
                .filter(voter -> responded.contains(voter.id()))
                .mapToInt(Votes.Voter::votes)
                .sum();
        int device = votes.get().total()
                - votes.get().present().stream().mapToInt(Votes.Voter::votes).sum();
        List<Votes.Voter> staying = votes.get().present().stream()
                .filter(voter -> !query.without().contains(voter.id()))
                .toList();
        // If all remaining members responded, the members to be lost do not matter.
        if (!query.without().isEmpty()
                && !staying.isEmpty()
                && staying.stream().allMatch(voter -> responded.contains(voter.id()))) {
            return;
        }
        if (own + device < reference.count().needed() || 2 * own <= votes.get().total() - device) {
            unknown.add("only %s responded, with %d of %d votes: too few to determine the cluster state"
                    .formatted(namesOf(responded), own, votes.get().configured()));
        }
    }

    /**
     * A member that corosync counts but that cannot be queried is not assumed healthy: a hung pmxcfs on it blocks every
     * write to {@code /etc/pve} after the next membership change, and corosync does not detect this.
     */
    private void unresponsive(ClusterState.RespondingMember reference) {
        for (int id : reference.sees()) {
            Optional<ClusterState.MemberView> view =
                    query.without().contains(id) ? Optional.empty() : cluster.queried(id);
            if (view.isEmpty()) {
                continue;
            }
            String node = view.get().node();
            switch (view.get().state()) {
                case Reading.Unknown<MemberState>(var ignored) -> {
                    if (view.get().failure() == ClusterState.QueryFailure.LOGIN_HANGS) {
                        unknown.add(
                                "the login to %s hangs; for root, this can mean that /etc/pve is hung, in which case losing a member would block writes to /etc/pve on all nodes"
                                        .formatted(node));
                        next.add("on the console of %s (guests keep running): systemctl restart pve-cluster"
                                .formatted(node));
                        next.add("or connect as another user: -e ansible_user=NAME -b");
                    } else {
                        unknown.add(
                                "%s did not respond, although corosync counts it as present: the state of its /etc/pve is unknown"
                                        .formatted(node));
                        if (view.get().failure() == ClusterState.QueryFailure.LOGIN_FAILED) {
                            // pam_nologin, which sshd reports as a refused key.
                            next.add(
                                    "if %s is shutting down or booting, only root can log in; wait for it with --wait 15m"
                                            .formatted(node));
                        }
                        next.add("restore access to %s; see the error shown for that member".formatted(node));
                    }
                }
                case Reading.Known<MemberState>(var state) -> {
                    if (state.count() instanceof Reading.Unknown<holdfast.model.proxmox.Quorum>(var why)) {
                        state.filesProblem()
                                .ifPresentOrElse(
                                        problem -> {
                                            against.add(node + ": " + problem);
                                            next.addAll(repairFiles(node, state));
                                        },
                                        () -> unknown.add("%s did not report a vote count: %s".formatted(node, why)));
                    }
                }
            }
        }
    }

    private void margin(ClusterState.RespondingMember reference, Optional<Votes> votes, List<String> arithmetic) {
        QuorumDecision.Count count = facts.count(reference, votes);
        if (!count.quorate()) {
            return;
        }
        String sum = "%d of %d votes present, %d needed".formatted(count.present(), count.configured(), count.needed());
        String shared = cluster.deviceMember()
                .map(member -> "; " + VoteAdvice.deviceOn(member))
                .orElse("");
        if (votes.filter(Votes::single).isPresent()) {
            arithmetic.add("%s; this is the only member, so no other node depends on its vote".formatted(sum));
            return;
        }
        if (count.margin() < query.minMargin()) {
            against.add("%s%s: %s, but the policy requires a margin of %d (cluster.min_margin)%s"
                    .formatted(
                            sum,
                            conservativeCount(reference, count.margin()),
                            spareVotes(count.margin()),
                            query.minMargin(),
                            shared + missing()));
            suggestSpareVotes(votes);
            return;
        }
        if (query.minMargin() > 0 && votes.isPresent()) {
            List<Votes.CriticalVoter> pillars = votes.get().criticalVoters();
            if (!pillars.isEmpty()) {
                against.add("%s, but losing %s alone would break quorum: %s"
                                .formatted(
                                        sum,
                                        pillars.stream()
                                                .map(Votes.CriticalVoter::label)
                                                .collect(Collectors.joining(" or ")),
                                        pillars.get(0).because())
                        + missing());
                suggestSpareVotes(votes);
                return;
            }
        }
        arithmetic.add("%s, %s%s".formatted(sum, spareVotes(count.margin()), shared));
    }

    /** Applies the policy's margin to the votes of the members that holdfast is not changing. */
    private boolean lacksMarginDuringWork(Votes votes, List<String> arithmetic) {
        Set<Integer> changing = cluster.beingChanged();
        boolean risksVote = votes.present().stream().map(Votes.Voter::id).anyMatch(changing::contains);
        if (!risksVote || !votes.quorate() || votes.single()) {
            return false;
        }
        Forecast left = votes.forOthers(changing);
        int spare = left.votes() - left.needed();
        String sentence = "without %s: %s".formatted(namesOf(changing), left.because());
        if (!left.quorate()) {
            against.add(sentence);
        } else if (spare < query.minMargin()) {
            against.add("%s: %s, but the policy requires a margin of %d (cluster.min_margin)"
                    .formatted(sentence, spareVotes(spare), query.minMargin()));
        } else {
            arithmetic.add(sentence);
            return false;
        }
        return true;
    }

    /** If one member counts fewer votes than the others, its count applies. */
    private String conservativeCount(ClusterState.RespondingMember reference, int margin) {
        return cluster.responding().stream()
                .filter(responder -> !leaves(responder)
                        && responder.count().quorate()
                        && responder.count().margin() == margin
                        && margin < reference.count().margin())
                .findFirst()
                .map(responder -> responder.count().total() < reference.count().total()
                        ? ", but %s counts only %d"
                                .formatted(responder.node(), responder.count().total())
                        : ", but %s needs %d"
                                .formatted(responder.node(), responder.count().needed()))
                .orElse("");
    }

    /** Suggests how to gain spare votes, other than from the missing members. */
    private void suggestSpareVotes(Optional<Votes> votes) {
        votes.ifPresent(known -> {
            List<String> notCounting = known.device().isEmpty()
                    ? List.of()
                    : known.present().stream()
                            .filter(voter ->
                                    !voter.deviceVote() && !query.without().contains(voter.id()))
                            .map(Votes.Voter::name)
                            .toList();
            if (!notCounting.isEmpty()) {
                next.add("on %s: systemctl restart corosync-qdevice".formatted(String.join(", ", notCounting)));
                next.add("if the problem persists, on the QDevice host: systemctl status corosync-qnetd");
            }
            if (known.deviceMember().isPresent()) {
                next.addAll(VoteAdvice.MOVE_DEVICE);
            }
            // A cluster with two votes can never spare one.
            if (known.configured() < 3 && !known.rules().twoNode()) {
                next.add(
                        "quorum requires all %d configured votes; add a third member or a QDevice: pvecm qdevice setup ADDRESS"
                                .formatted(known.configured()));
            }
            if (query.without().size() > 1
                    && query.without().stream()
                            .allMatch(id -> known.without(Set.of(id)).quorate())) {
                next.add("take the members down one at a time, waiting for each to rejoin (--plan suggests an order)");
            }
        });
    }

    private static String spareVotes(int margin) {
        return margin <= 0 ? "no votes to spare" : Plural.count(margin, "vote") + " to spare";
    }

    private Optional<Forecast> forecast(Optional<Votes> votes, List<String> arithmetic) {
        if (votes.isEmpty()) {
            return Optional.empty();
        }
        Set<Integer> lost = new TreeSet<>(query.without());
        lost.addAll(cluster.countedAsAbsent());
        Forecast forecast = votes.get().forOthers(lost);
        String sentence = "without %s: %s".formatted(namesOf(lost), forecast.because());
        if (forecast.quorate()) {
            arithmetic.add(sentence);
            if (votes.get().rules().waitForAll()) {
                notes.add("wait_for_all: if quorum is lost, it returns only after all members have been seen once");
            }
        } else if (votes.get().quorate()) {
            against.add(sentence + missing());
            suggestSpareVotes(votes);
        }
        return Optional.of(forecast);
    }

    /** A member that is shutting down or booting has a vote, but must not be relied on when another one is taken down. */
    private void transitions(Optional<Forecast> forecast) {
        boolean decides = query.allPresent() || !query.without().isEmpty();
        boolean forbids =
                query.allPresent() || forecast.filter(left -> !left.quorate()).isPresent();
        Map<Integer, SystemState> others = new TreeMap<>(cluster.inTransition());
        others.keySet().removeAll(query.without());
        others.forEach((id, state) -> {
            String name = namesOf(Set.of(id));
            if (forbids) {
                against.add(countsAsAbsent(name, state));
                next.add(
                        state == SystemState.SCHEDULED
                                ? "wait until %1$s has rebooted, or cancel that, on %1$s: shutdown -c".formatted(name)
                                : "wait until %s is up (--wait 15m); to list its pending jobs, on %s: systemctl list-jobs"
                                        .formatted(name, name));
            } else {
                notes.add(decides ? countsAsAbsent(name, state) : "%s is %s".formatted(name, state.description()));
            }
        });
        for (ClusterState.RespondingMember member : staying()) {
            if (decides && member.state().system() instanceof Reading.Unknown<SystemState>(var why)) {
                unknown.add(
                        "could not determine whether %s is shutting down or booting: %s".formatted(member.node(), why));
                next.add("on %s: systemctl is-system-running".formatted(member.node()));
            }
        }
    }

    private void work(boolean lacksVotes) {
        WorkAssessment work = new WorkAssessment(cluster, query, lacksVotes);
        against.addAll(work.against);
        unknown.addAll(work.unknown);
        next.addAll(work.next);
        notes.addAll(work.notes);
    }

    // ------------------------------------------------------------------ notes

    private void absent(Optional<Votes> votes) {
        votes.ifPresent(known -> {
            List<String> absent = known.absent().stream()
                    .filter(voter -> !query.without().contains(voter.id()))
                    .map(Votes.Voter::name)
                    .toList();
            if (!absent.isEmpty()) {
                String sentence = "%s %s missing: %d of %d votes present"
                        .formatted(
                                String.join(", ", absent),
                                Plural.of(absent.size(), "is", "are"),
                                cluster.referenceMember()
                                        .map(responder -> responder.count().total())
                                        .orElse(0),
                                known.configured());
                if (query.allPresent()) {
                    against.add(sentence + ", but --all-present requires all votes" + missing());
                } else if (!missingReported) {
                    notes.add(sentence + missing());
                }
            }
        });
        Map<Integer, String> names = cluster.names();
        Set<String> notQueried = new LinkedHashSet<>();
        names.forEach((id, name) -> {
            if (cluster.queried(id).isEmpty()) {
                notQueried.add(name);
            }
        });
        if (!notQueried.isEmpty()) {
            notes.add("not queried: %s (not in the inventory, or excluded by --limit)"
                    .formatted(String.join(", ", notQueried)));
        }
    }

    private void links() {
        LinkAssessment links = new LinkAssessment(cluster, query);
        against.addAll(links.against);
        unknown.addAll(links.unknown);
        next.addAll(links.next);
        notes.addAll(links.notes);
    }

    private void clocks() {
        double lowest = Double.POSITIVE_INFINITY;
        double highest = Double.NEGATIVE_INFINITY;
        String slow = "";
        String fast = "";
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state() instanceof Reading.Known<MemberState>(var state)
                    && state.clock() instanceof Reading.Known<ClockOffset>(var clock)) {
                // Subtract the measurement uncertainty, to report only a definite skew.
                if (clock.millis() + clock.uncertaintyMillis() < lowest) {
                    lowest = clock.millis() + clock.uncertaintyMillis();
                    slow = view.node();
                }
                if (clock.millis() - clock.uncertaintyMillis() > highest) {
                    highest = clock.millis() - clock.uncertaintyMillis();
                    fast = view.node();
                }
            }
        }
        if (highest - lowest > query.maxSkewMillis() && !slow.equals(fast)) {
            notes.add("the clocks of %s and %s are %.1f s apart".formatted(slow, fast, (highest - lowest) / 1000));
        }
    }

    private void device(Optional<Votes> votes) {
        votes.flatMap(facts::deviceView).ifPresent(device -> {
            if (!device.notCounting().isEmpty()) {
                notes.add("the QDevice's %s %s not counted by %s"
                        .formatted(
                                Plural.of(device.votes(), "vote", "votes"),
                                Plural.of(device.votes(), "is", "are"),
                                String.join(", ", device.notCounting())));
            }
        });
    }

    private void highAvailability(Optional<Forecast> forecast, Optional<Votes> votes) {
        switch (cluster.highAvailability()) {
            case Reading.Unknown<HighAvailability>(var why) ->
                notes.add("the HA status could not be read, so the fencing risk is unknown: " + why);
            case Reading.Known<HighAvailability>(var ha) -> {
                List<String> moving = ha.services().stream()
                        .filter(HighAvailability.Service::moving)
                        .map(service -> "%s (%s, %s)".formatted(service.id(), service.node(), service.state()))
                        .toList();
                if (!moving.isEmpty()) {
                    notes.add("HA is moving or recovering %s".formatted(listed(moving)));
                }
                ha.nodes().forEach((node, state) -> {
                    if (state.equals("fence") || state.equals("unknown")) {
                        notes.add("HA state of %s: %s".formatted(node, state));
                    }
                });
                cluster.names().values().stream()
                        .filter(ha::inMaintenance)
                        .forEach(node -> notes.add(
                                "%s is in HA maintenance mode: it still votes but accepts no guests".formatted(node)));
                // Without quorum every armed watchdog fires, including on the remaining members.
                if (forecast.isPresent() && !forecast.get().quorate() && votes.isPresent()) {
                    List<String> armed = votes.get().present().stream()
                            .filter(voter -> !query.without().contains(voter.id()))
                            .map(Votes.Voter::name)
                            .filter(ha::fences)
                            .toList();
                    if (!armed.isEmpty()) {
                        notes.add("HA would also reset %s: without quorum, the watchdog fires after about a minute"
                                .formatted(String.join(", ", armed)));
                    }
                }
            }
        }
    }

    static String listed(List<String> all) {
        return Plural.list(all, 8);
    }

    private String namesOf(Set<Integer> ids) {
        Map<Integer, String> names = cluster.names();
        return new TreeSet<>(ids)
                .stream().map(id -> names.getOrDefault(id, "node " + id)).collect(Collectors.joining(", "));
    }

    private static String names(List<ClusterState.RespondingMember> responding) {
        return responding.stream().map(ClusterState.RespondingMember::node).collect(Collectors.joining(", "));
    }
}
