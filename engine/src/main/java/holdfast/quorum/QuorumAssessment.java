package holdfast.quorum;

import holdfast.probe.ClockOffset;
import holdfast.probe.Reading;
import holdfast.proxmox.CorosyncConf;
import holdfast.proxmox.HighAvailability;
import holdfast.proxmox.RunningCorosync;
import holdfast.proxmox.SystemState;
import holdfast.quorum.Answer.Decision;
import holdfast.text.Plural;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * How an {@link Answer} is found. A fact that forbids it makes a NO-GO, however few have answered; a GO needs the word
 * of enough members to be a quorum by themselves; anything else cannot be told.
 */
public final class QuorumAssessment {

    private final ClusterState cluster;
    private final Question question;
    private final AnswerFacts facts;
    private final List<String> against = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();
    private final Set<String> next = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private boolean missingTold;

    private QuorumAssessment(ClusterState cluster, Question question) {
        this.cluster = cluster;
        this.question = question;
        this.facts = new AnswerFacts(cluster, question.without());
    }

    /** May this cluster be touched now, in the way that is asked about? */
    public static Answer on(ClusterState cluster, Question question) {
        return new QuorumAssessment(cluster, question).answer();
    }

    /**
     * Why a member must not be touched now, by its own word alone: what is wrong with its quorum, its {@code /etc/pve}
     * or its configuration, or that the others would not survive its loss. Empty when it may be touched.
     *
     * @param peers the other members' states by name; one that is shutting down or booting counts as absent
     */
    public static Optional<String> against(MemberState member, Map<String, SystemState> peers) {
        return againstWriting(member).or(() -> shuttingDown(member)).or(() -> againstLosing(member, peers));
    }

    private static Optional<String> shuttingDown(MemberState member) {
        return member.system().equals(Reading.known(SystemState.STOPPING))
                ? Optional.of("this node is shutting down")
                : Optional.empty();
    }

    /**
     * Why nothing must be written to {@code /etc/pve} through a member, by its own word alone: what is wrong with its
     * quorum, its {@code /etc/pve} or its configuration. What restarts nothing costs no vote, so it does not matter what
     * the cluster would survive: a leaked token is revoked in a cluster of two, too.
     */
    public static Optional<String> againstWriting(MemberState member) {
        if (member.count() instanceof Reading.Unknown<holdfast.proxmox.Quorum>(var why)) {
            return Optional.of("it is not known whether the cluster is quorate: " + why);
        }
        QuorumAssessment alone = new QuorumAssessment(
                new ClusterState(List.of(new ClusterState.MemberView(member.name(), Reading.known(member)))),
                new Question(Set.of(), false, 0, 0));
        // One member's word alone does not tell what became of the others.
        alone.missingTold = true;
        alone.notQuorate();
        alone.loweredByHand();
        alone.files();
        alone.configurations();
        return alone.against.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", alone.against));
    }

    /**
     * Why no service of a member must be made to read its files anew, by the member's own word alone. That costs no vote, so
     * a healthy cluster of two may have it. Where a vote is missing already nobody knows why, and perhaps the change before
     * this one took it: then it is as careful as {@link #against}.
     */
    public static Optional<String> againstReloading(MemberState member, Map<String, SystemState> peers) {
        Optional<String> shut = againstWriting(member).or(() -> shuttingDown(member));
        if (shut.isPresent()) {
            return shut;
        }
        boolean complete = member.votes() instanceof Reading.Known<Votes>(var votes)
                && votes.total() >= votes.configured()
                && peers.values().stream().allMatch(SystemState.RUNNING::equals);
        return complete ? Optional.empty() : againstLosing(member, peers);
    }

    private static Optional<String> againstLosing(MemberState member, Map<String, SystemState> peers) {
        return switch (member.votes()) {
            case Reading.Unknown<Votes>(var why) ->
                Optional.of("it is not known what the cluster would survive: " + why);
            case Reading.Known<Votes>(var votes) -> {
                OptionalInt own = member.count() instanceof Reading.Known<holdfast.proxmox.Quorum>(var count)
                        ? count.members().stream()
                                .filter(voter -> voter.local() && voter.id() != 0)
                                .mapToInt(holdfast.proxmox.Quorum.Voter::id)
                                .findFirst()
                        : OptionalInt.empty();
                if (own.isEmpty()) {
                    yield Optional.of("corosync does not tell which vote is this node's own");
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
                        : Optional.of("losing this node would cost the cluster its quorum: " + forecast.because()
                                + transitions);
            }
        };
    }

    private static String countsAsAbsent(String member, SystemState state) {
        return "%s is %s and counts as absent".formatted(member, state.description());
    }

    private Answer answer() {
        Optional<ClusterState.RespondingMember> reference = cluster.referenceMember();
        Optional<Votes> votes =
                cluster.votes() instanceof Reading.Known<Votes>(var known) ? Optional.of(known) : Optional.empty();
        Optional<Forecast> forecast = Optional.empty();
        List<String> arithmetic = new ArrayList<>();
        if (reference.isEmpty()) {
            nobodyCounts();
        } else {
            notQuorate();
            partitions();
            loweredByHand();
            files();
            configurations();
            enough(reference.get(), votes);
            silent(reference.get());
            if (question.without().isEmpty()) {
                margin(reference.get(), votes, arithmetic);
            } else {
                forecast = forecast(votes, arithmetic);
            }
            absent(votes);
            transitions(forecast);
            cluster.former().forEach(former -> notes.add(former.words()));
            cluster.asked()
                    .forEach(view -> view.aliases()
                            .forEach(alias -> notes.add("%s is %s: one machine and one member, which was counted once"
                                    .formatted(alias, view.node()))));
            links();
            clocks();
            device(votes);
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
        return new Answer(
                decision,
                reasons,
                List.copyOf(next),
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
        return cluster.idOf(responder.node()).stream().anyMatch(question.without()::contains);
    }

    // ------------------------------------------------------------------ what forbids it

    /** Where corosync is stopped on so many members that the others cannot be a quorum, there is none. */
    private void nobodyCounts() {
        List<String> stopped = new ArrayList<>();
        Set<Integer> ids = new TreeSet<>();
        Optional<CorosyncConf> conf = Optional.empty();
        for (ClusterState.MemberView view : cluster.asked()) {
            if (view.state() instanceof Reading.Known<MemberState>(var state)
                    && holdfast.proxmox.Quorum.stopped(state.count())) {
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
            unknown.add("no member told corosync's count"
                    + (cluster.silent().isEmpty()
                            ? ""
                            : ": "
                                    + cluster.silent().stream()
                                            .map(silent -> silent.node() + ": " + silent.why())
                                            .collect(Collectors.joining("; "))));
        }
        if (!stopped.isEmpty()) {
            next.add("on %s: systemctl start corosync".formatted(String.join(", ", stopped)));
        }
    }

    private void notQuorate() {
        List<ClusterState.RespondingMember> lost = staying().stream()
                .filter(responder -> !responder.count().quorate())
                .toList();
        if (lost.isEmpty()) {
            // All that answered are to be lost, so nobody can tell of the rest.
            if (staying().isEmpty()) {
                unknown.add("every member that answered is to be lost, so none tells of those that stay");
            }
            return;
        }
        boolean all = cluster.responding().stream()
                .noneMatch(responder -> responder.count().quorate());
        ClusterState.RespondingMember first = lost.get(0);
        against.add((all
                        ? "not quorate: "
                        : names(lost) + Plural.of(lost.size(), " is", " are") + " not quorate, others are: ")
                + "%d of %d votes, %d needed"
                        .formatted(
                                first.count().total(),
                                first.count().expected(),
                                first.count().needed())
                + (waits(first) ? "; wait_for_all: no quorum before all members were seen once" : "")
                + missing());
    }

    /** What became of the members whose votes are missing: the end of the first sentence about votes, and told once. */
    private String missing() {
        List<Absence> absences = cluster.referenceMember()
                .map(responder -> Absence.of(cluster, responder, question.without()))
                .orElse(List.of());
        boolean quorate =
                cluster.responding().stream().anyMatch(member -> member.count().quorate());
        next.addAll(Absence.remedies(absences, quorate));
        if (missingTold) {
            return "";
        }
        missingTold = true;
        return Absence.words(absences).map(words -> "; " + words).orElse("");
    }

    private static boolean waits(ClusterState.RespondingMember responder) {
        return responder.state().settings() instanceof Reading.Known<RunningCorosync.Settings>(var settings)
                && settings.waitingForAll()
                && responder.count().flags().contains("WaitForAll");
    }

    private void partitions() {
        List<ClusterState.Partition> partitions = cluster.partitions().stream()
                .filter(partition -> partition.members().stream().anyMatch(responder -> !leaves(responder)))
                .toList();
        if (partitions.size() > 1) {
            against.add("the members see different clusters: "
                    + partitions.stream().map(cluster::words).collect(Collectors.joining("; ")));
        }
    }

    private void loweredByHand() {
        List<ClusterState.RespondingMember> lowered = cluster.lowered().stream()
                .filter(responder -> !leaves(responder))
                .toList();
        if (!lowered.isEmpty()) {
            ClusterState.RespondingMember first = lowered.get(0);
            against.add(
                    "corosync on %s expects %d votes where %d are configured: somebody ran 'pvecm expected', and this quorum may be one half of a split"
                                    .formatted(
                                            names(lowered),
                                            first.count().expected(),
                                            first.configured().orElse(0))
                            + missing());
            int configured = first.configured().orElse(0);
            // corosync refuses a number that would cost it its quorum (votequorum.c).
            next.add(
                    first.count().total() > configured / 2
                            ? "once it is sure that no other part of the cluster is alive, on any member: pvecm expected %d"
                                    .formatted(configured)
                            : "when %d votes are there again, on any member: pvecm expected %d"
                                    .formatted(configured / 2 + 1, configured));
        }
    }

    /** A pmxcfs that hangs holds up the writes of all members after the next change of membership (dfsm.c). */
    private void files() {
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            if (responder.count().quorate()) {
                responder.state().filesTrouble().ifPresent(trouble -> {
                    String sentence = responder.node() + ": " + trouble;
                    if (leaves(responder)) {
                        notes.add(sentence);
                    } else {
                        against.add(sentence);
                        next.add(restartFiles(responder.node()));
                    }
                });
            }
        }
    }

    private static String restartFiles(String node) {
        return "ask again in some seconds; if it stays so (its guests run on), on %s: systemctl restart pve-cluster"
                .formatted(node);
    }

    private void configurations() {
        List<String> divergences = cluster.divergences(question.without());
        against.addAll(divergences);
        if (!divergences.isEmpty()) {
            next.add("ask again in some seconds: a changed corosync.conf is on its way to all members");
            next.add("if it stays so, on each member: diff /etc/pve/corosync.conf /etc/corosync/corosync.conf");
            next.add("then on the member that differs: systemctl restart corosync");
        }
    }

    // ------------------------------------------------------------------ what makes it a GO

    /** Those who answered must be a quorum by themselves, and most of what they see. */
    private void enough(ClusterState.RespondingMember reference, Optional<Votes> votes) {
        if (votes.isEmpty()) {
            unknown.add("%s did not tell what corosync runs with: %s"
                    .formatted(
                            reference.node(),
                            reference.state().settings() instanceof Reading.Unknown<?>(var why) ? why : "no reason"));
            return;
        }
        if (!reference.count().quorate()) {
            return;
        }
        Set<Integer> answered = new TreeSet<>();
        cluster.responding().stream()
                .filter(responder -> responder.count().quorate()
                        && responder.count().ringId().equals(reference.count().ringId()))
                .forEach(responder -> cluster.idOf(responder.node()).ifPresent(answered::add));
        int own = votes.get().present().stream()
                .filter(voter -> answered.contains(voter.id()))
                .mapToInt(Votes.Voter::votes)
                .sum();
        int device = votes.get().total()
                - votes.get().present().stream().mapToInt(Votes.Voter::votes).sum();
        List<Votes.Voter> staying = votes.get().present().stream()
                .filter(voter -> !question.without().contains(voter.id()))
                .toList();
        // Where all that stay have answered, nobody else decides: not those that are to be lost.
        if (!question.without().isEmpty()
                && !staying.isEmpty()
                && staying.stream().allMatch(voter -> answered.contains(voter.id()))) {
            return;
        }
        if (own + device < reference.count().needed() || 2 * own <= votes.get().total() - device) {
            unknown.add("only %s answered, with %d of %d votes: too few to speak for the cluster"
                    .formatted(namesOf(answered), own, votes.get().configured()));
        }
    }

    /**
     * A member that corosync counts in and that cannot be asked is not taken for healthy: a pmxcfs that hangs there holds
     * up every write to {@code /etc/pve} from the next change of membership on, and corosync knows nothing of it.
     */
    private void silent(ClusterState.RespondingMember reference) {
        for (int id : reference.sees()) {
            Optional<ClusterState.MemberView> view =
                    question.without().contains(id) ? Optional.empty() : cluster.asked(id);
            if (view.isEmpty()) {
                continue;
            }
            String node = view.get().node();
            switch (view.get().state()) {
                case Reading.Unknown<MemberState>(var ignored) -> {
                    if (view.get().silence() == ClusterState.Silence.LOGIN_HANGS) {
                        unknown.add(
                                "the login to %s hangs, as root's does where /etc/pve hangs: then nobody could write to /etc/pve after a loss"
                                        .formatted(node));
                        next.add("its guests run on; on the console of %s: systemctl restart pve-cluster"
                                .formatted(node));
                        next.add("or ask it as another user: -e ansible_user=NAME -b");
                    } else {
                        unknown.add(
                                "%s does not answer, though corosync counts it in: whether /etc/pve works there is not known"
                                        .formatted(node));
                        if (view.get().silence() == ClusterState.Silence.CLOSED) {
                            // pam_nologin, which sshd reports as a refused key.
                            next.add(
                                    "if %s is shutting down or booting, only root can log in; wait for it with --wait 15m"
                                            .formatted(node));
                        }
                        next.add("mend the way to %s; why it does not answer stands beside it".formatted(node));
                    }
                }
                case Reading.Known<MemberState>(var state) -> {
                    if (state.count() instanceof Reading.Unknown<holdfast.proxmox.Quorum>(var why)) {
                        state.filesTrouble()
                                .ifPresentOrElse(
                                        trouble -> {
                                            against.add(node + ": " + trouble);
                                            next.add(restartFiles(node));
                                        },
                                        () -> unknown.add("%s did not tell its count: %s".formatted(node, why)));
                    }
                }
            }
        }
    }

    private void margin(ClusterState.RespondingMember reference, Optional<Votes> votes, List<String> arithmetic) {
        Answer.Count count = facts.count(reference, votes);
        if (!count.quorate()) {
            return;
        }
        String sum = "%d of %d votes present, %d needed".formatted(count.present(), count.configured(), count.needed());
        if (votes.filter(Votes::single).isPresent()) {
            arithmetic.add("%s, and it is the only member: nobody else's quorum depends on it".formatted(sum));
            return;
        }
        if (count.margin() < question.minMargin()) {
            against.add("%s%s: %s, and the policy wants room for %d (cluster.min_margin)%s"
                    .formatted(
                            sum,
                            careful(reference, count.margin()),
                            mayLose(count.margin()),
                            question.minMargin(),
                            missing()));
            room(votes);
            return;
        }
        if (question.minMargin() > 0 && votes.isPresent()) {
            List<Votes.Pillar> pillars = votes.get().pillars();
            if (!pillars.isEmpty()) {
                against.add("%s, but the loss of %s alone would cost quorum: %s"
                                .formatted(
                                        sum,
                                        pillars.stream()
                                                .map(Votes.Pillar::label)
                                                .collect(Collectors.joining(" or ")),
                                        pillars.get(0).because())
                        + missing());
                room(votes);
                return;
            }
        }
        arithmetic.add("%s, %s".formatted(sum, mayLose(count.margin())));
    }

    /** Where one member counts fewer votes than the others do, its count decides. */
    private String careful(ClusterState.RespondingMember reference, int margin) {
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

    /** Where more votes to spare can come from, beside the members that are missing. */
    private void room(Optional<Votes> votes) {
        votes.ifPresent(known -> {
            List<String> deaf = known.device().isEmpty()
                    ? List.of()
                    : known.present().stream()
                            .filter(voter ->
                                    !voter.deviceVote() && !question.without().contains(voter.id()))
                            .map(Votes.Voter::name)
                            .toList();
            if (!deaf.isEmpty()) {
                next.add("on %s: systemctl restart corosync-qdevice".formatted(String.join(", ", deaf)));
                next.add("if it stays so, on the QDevice's host: systemctl status corosync-qnetd");
            }
            // Two votes can spare none, whatever is done.
            if (known.configured() < 3 && !known.rules().twoNode()) {
                next.add(
                        "%d votes are configured, and all are needed; a third member makes room, or a QDevice: pvecm qdevice setup ADDRESS"
                                .formatted(known.configured()));
            }
            if (question.without().size() > 1
                    && question.without().stream()
                            .allMatch(id -> known.without(Set.of(id)).quorate())) {
                next.add("take them down one at a time, each back before the next (--plan shows an order)");
            }
        });
    }

    private static String mayLose(int margin) {
        return margin <= 0 ? "none may go" : "%d more may go".formatted(margin);
    }

    private Optional<Forecast> forecast(Optional<Votes> votes, List<String> arithmetic) {
        if (votes.isEmpty()) {
            return Optional.empty();
        }
        Set<Integer> lost = new TreeSet<>(question.without());
        lost.addAll(cluster.inTransition().keySet());
        Forecast forecast = votes.get().forOthers(lost);
        String sentence = "without %s: %s".formatted(namesOf(lost), forecast.because());
        if (forecast.quorate()) {
            arithmetic.add(sentence);
            if (votes.get().rules().waitForAll()) {
                notes.add(
                        "wait_for_all: should quorum be lost meanwhile, it comes back only when all members were seen once");
            }
        } else if (votes.get().quorate()) {
            against.add(sentence + missing());
            room(votes);
        }
        return Optional.of(forecast);
    }

    /** A member that is shutting down or booting has a vote, but must not be relied on when another one is taken down. */
    private void transitions(Optional<Forecast> forecast) {
        boolean decides = question.allPresent() || !question.without().isEmpty();
        boolean forbids = question.allPresent()
                || forecast.filter(left -> !left.quorate()).isPresent();
        Map<Integer, SystemState> others = new TreeMap<>(cluster.inTransition());
        others.keySet().removeAll(question.without());
        others.forEach((id, state) -> {
            String name = namesOf(Set.of(id));
            if (forbids) {
                against.add(countsAsAbsent(name, state));
                next.add("wait until %s is up (--wait 15m); to list its pending jobs, on %s: systemctl list-jobs"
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

    // ------------------------------------------------------------------ what is worth knowing

    private void absent(Optional<Votes> votes) {
        votes.ifPresent(known -> {
            List<String> absent = known.absent().stream()
                    .filter(voter -> !question.without().contains(voter.id()))
                    .map(Votes.Voter::name)
                    .toList();
            if (!absent.isEmpty()) {
                String sentence = "%s %s missing: %d of %d votes are there"
                        .formatted(
                                String.join(", ", absent),
                                Plural.of(absent.size(), "is", "are"),
                                cluster.referenceMember()
                                        .map(responder -> responder.count().total())
                                        .orElse(0),
                                known.configured());
                if (question.allPresent()) {
                    against.add(sentence + ", and --all-present wants them all" + missing());
                } else if (!missingTold) {
                    notes.add(sentence + missing());
                }
            }
        });
        Map<Integer, String> names = cluster.names();
        Set<String> unasked = new LinkedHashSet<>();
        names.forEach((id, name) -> {
            if (cluster.asked(id).isEmpty()) {
                unasked.add(name);
            }
        });
        if (!unasked.isEmpty()) {
            notes.add("not asked: %s (not in the inventory, or left out by --limit)"
                    .formatted(String.join(", ", unasked)));
        }
    }

    private void links() {
        // Of members that are cut off it was said already, and of them every link is down.
        Set<String> cutOff = cluster.referenceMember().stream()
                .flatMap(responder -> responder.absent().stream())
                .collect(Collectors.toSet());
        Map<String, List<ClusterState.DeadLink>> byLink = cluster.deadLinks().stream()
                .filter(dead -> cutOff.contains(dead.from()) == cutOff.contains(dead.to()))
                .collect(Collectors.groupingBy(
                        dead -> "link %d".formatted(dead.link()), java.util.TreeMap::new, Collectors.toList()));
        byLink.forEach((link, dead) -> notes.add("%s is down between %s"
                .formatted(
                        link,
                        dead.stream()
                                .map(ClusterState.DeadLink::between)
                                .distinct()
                                .collect(Collectors.joining(", ")))));
    }

    private void clocks() {
        double lowest = Double.POSITIVE_INFINITY;
        double highest = Double.NEGATIVE_INFINITY;
        String slow = "";
        String fast = "";
        for (ClusterState.MemberView view : cluster.asked()) {
            if (view.state() instanceof Reading.Known<MemberState>(var state)
                    && state.clock() instanceof Reading.Known<ClockOffset>(var clock)) {
                // Only what is sure: the reading's own uncertainty is taken off.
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
        if (highest - lowest > question.maxSkewMillis() && !slow.equals(fast)) {
            notes.add("the clocks of %s and %s are %.1f s apart".formatted(slow, fast, (highest - lowest) / 1000));
        }
    }

    private void device(Optional<Votes> votes) {
        votes.flatMap(facts::deviceView).ifPresent(device -> {
            if (!device.deaf().isEmpty()) {
                notes.add("the QDevice's %s %s not counted by %s"
                        .formatted(
                                Plural.of(device.votes(), "vote", "votes"),
                                Plural.of(device.votes(), "is", "are"),
                                String.join(", ", device.deaf())));
            }
        });
    }

    private void highAvailability(Optional<Forecast> forecast, Optional<Votes> votes) {
        switch (cluster.highAvailability()) {
            case Reading.Unknown<HighAvailability>(var why) ->
                notes.add("HA could not be read, so fencing is not told: " + why);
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
                        notes.add("HA's view of %s: %s".formatted(node, state));
                    }
                });
                cluster.names().values().stream()
                        .filter(ha::inMaintenance)
                        .forEach(node -> notes.add(
                                "%s is in HA maintenance mode: it keeps its vote and takes no guests".formatted(node)));
                // Without quorum every armed watchdog goes off, on the survivors too.
                if (forecast.isPresent() && !forecast.get().quorate() && votes.isPresent()) {
                    List<String> armed = votes.get().present().stream()
                            .filter(voter -> !question.without().contains(voter.id()))
                            .map(Votes.Voter::name)
                            .filter(ha::fences)
                            .toList();
                    if (!armed.isEmpty()) {
                        notes.add("HA would reset %s, too: without quorum a watchdog goes off after about a minute"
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
