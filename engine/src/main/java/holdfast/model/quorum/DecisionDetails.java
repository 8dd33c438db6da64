package holdfast.model.quorum;

import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.QuorumDevice;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * The details that an {@link QuorumDecision} shows with its decision: votes, members, the QDevice and losses.
 *
 * @param cluster the cluster as its members see it
 * @param without the IDs of the members that are about to be lost
 */
record DecisionDetails(ClusterState cluster, Set<Integer> without) {

    /** The votes, as a member counts them. */
    QuorumDecision.Count count(ClusterState.RespondingMember responder, Optional<Votes> votes) {
        return new QuorumDecision.Count(
                responder.count().quorate(),
                responder.count().total(),
                responder.count().expected(),
                votes.map(Votes::configured)
                        .orElse(responder.configured().orElse(responder.count().expected())),
                responder.count().needed(),
                cluster.margin(responder, without));
    }

    /** Returns the QDevice and the members that count its votes; empty if there is none. */
    Optional<QuorumDecision.DeviceView> deviceView(Votes votes) {
        return votes.device().map(device -> {
            List<String> counting = new ArrayList<>();
            List<String> notCounting = new ArrayList<>();
            for (Votes.Voter voter : votes.present()) {
                if (voter.deviceVote()) {
                    counting.add(voter.name());
                } else {
                    notCounting.add(voter.name()
                            + client(voter.id())
                                    .map(state -> " (" + state + ")")
                                    .orElse(""));
                }
            }
            RunningCorosync.Settings settings = cluster.referenceMember()
                    .flatMap(responder -> responder.state().settings().toOptional())
                    .orElseThrow();
            return new QuorumDecision.DeviceView(
                    device.votes(),
                    settings.conf().device().map(conf -> conf.algorithm()).orElse(""),
                    settings.conf().device().map(conf -> conf.host()).orElse(""),
                    counting,
                    notCounting);
        });
    }

    /** The state of a member's QDevice client. */
    private Optional<String> client(int id) {
        return cluster.queried(id)
                .flatMap(view ->
                        view.state().toOptional().map(state -> state.corosync().then(RunningCorosync::device)))
                .map(reading -> switch (reading) {
                    case Reading.Known<QuorumDevice>(var known) -> known.state();
                    case Reading.Unknown<QuorumDevice>(var why) -> why;
                });
    }

    /** Returns every configured or queried member. */
    List<QuorumDecision.Member> members(Optional<ClusterState.RespondingMember> reference) {
        List<QuorumDecision.Member> members = new ArrayList<>();
        Set<String> listed = new LinkedHashSet<>();
        cluster.names().forEach((id, name) -> {
            Optional<ClusterState.MemberView> view = cluster.queried(id);
            view.ifPresent(known -> listed.add(known.node()));
            members.add(new QuorumDecision.Member(
                    name,
                    view.map(ClusterState.MemberView::node),
                    view.map(this::view).orElseGet(QuorumDecision.View.NotQueried::new),
                    reference.map(responder -> responder.sees().contains(id))));
        });
        cluster.queried().stream()
                .filter(view -> !listed.contains(view.node()))
                .forEach(view -> members.add(new QuorumDecision.Member(
                        view.node(), Optional.of(view.node()), view(view), Optional.empty())));
        return members;
    }

    private QuorumDecision.View view(ClusterState.MemberView view) {
        return switch (view.state()) {
            case Reading.Unknown<MemberState>(var why) -> new QuorumDecision.View.NoResponse(why, false);
            case Reading.Known<MemberState>(var state) ->
                switch (state.count()) {
                    case Reading.Unknown<holdfast.model.proxmox.Quorum>(var why) ->
                        new QuorumDecision.View.NoResponse(
                                holdfast.model.proxmox.Quorum.stopped(state.count()) ? "corosync is stopped" : why,
                                true);
                    case Reading.Known<holdfast.model.proxmox.Quorum>(var count) ->
                        new QuorumDecision.View.Reported(
                                count.quorate(),
                                count.total(),
                                count.expected(),
                                count.ringId(),
                                reaching(state, count),
                                state.settings()
                                        .toOptional()
                                        .map(settings -> settings.conf().configVersion()),
                                state.pmxcfsFault().or(state::filesProblem));
                };
        };
    }

    private static OptionalInt reaching(MemberState state, holdfast.model.proxmox.Quorum count) {
        if (!(state.corosync().then(RunningCorosync::links) instanceof Reading.Known<LinkStates>(var links))) {
            return OptionalInt.empty();
        }
        OptionalInt fewest = count.members().stream()
                .filter(voter -> voter.id() != 0 && voter.id() != links.nodeId())
                .mapToInt(voter -> links.reaching(voter.id()))
                .min();
        return fewest.isEmpty() && links.isolated() ? OptionalInt.of(0) : fewest;
    }

    /** Returns what runs on each member that would be lost. */
    List<QuorumDecision.Loss> losses(Optional<ClusterState.RespondingMember> reference) {
        Map<Integer, String> names = cluster.names();
        return new TreeSet<>(without)
                .stream()
                        .map(id -> loss(
                                names.getOrDefault(id, "node " + id),
                                reference
                                        .map(responder -> responder.sees().contains(id))
                                        .orElse(false)))
                        .toList();
    }

    private QuorumDecision.Loss loss(String name, boolean present) {
        Reading<HighAvailability> ha = cluster.highAvailability();
        return new QuorumDecision.Loss(
                name,
                present,
                cluster.guests()
                        .map(guests -> guests.stream()
                                .filter(guest -> guest.node().equals(name))
                                .toList()),
                ha.map(known -> known.on(name)),
                ha.map(known -> present && known.fences(name)));
    }
}
