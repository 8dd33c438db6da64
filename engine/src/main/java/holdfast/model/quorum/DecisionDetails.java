package holdfast.model.quorum;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.Quorum;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The details that a {@link QuorumDecision} shows with its decision: votes, members, the QDevice and losses.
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
        return votes.device().map(device -> deviceView(device, votes.present()));
    }

    private QuorumDecision.DeviceView deviceView(Votes.Device device, List<Votes.Voter> present) {
        List<String> counting = present.stream()
                .filter(Votes.Voter::deviceVote)
                .map(Votes.Voter::name)
                .toList();
        List<String> notCounting = present.stream()
                .filter(voter -> !voter.deviceVote())
                .map(this::withClientState)
                .toList();
        RunningCorosync.Settings settings = cluster.referenceMember()
                .flatMap(member -> member.state().settings().toOptional())
                .orElseThrow();
        Optional<CorosyncConf.Device> configured = settings.conf().device();
        String algorithm = configured.map(CorosyncConf.Device::algorithm).orElse("");
        String host = configured.map(CorosyncConf.Device::host).orElse("");
        return new QuorumDecision.DeviceView(device.votes(), algorithm, host, counting, notCounting);
    }

    private String withClientState(Votes.Voter voter) {
        return voter.name()
                + clientState(voter.id()).map(state -> " (" + state + ")").orElse("");
    }

    /** The state of a member's QDevice client. */
    private Optional<String> clientState(int id) {
        return cluster.queried(id).flatMap(view -> view.state().toOptional()).map(DecisionDetails::clientState);
    }

    private static String clientState(MemberState member) {
        return switch (member.corosync().then(RunningCorosync::device)) {
            case Reading.Known(var client) -> client.state();
            case Reading.Unknown(var why) -> why;
        };
    }

    /** Returns every configured or queried member. */
    List<QuorumDecision.Member> members(Optional<ClusterState.RespondingMember> reference) {
        List<QuorumDecision.Member> members = new ArrayList<>();
        Set<String> listed = new LinkedHashSet<>();
        cluster.names().forEach((id, name) -> {
            Optional<DepartedMember> departed = cluster.departed(name);
            if (departed.isPresent()) {
                QuorumDecision.View standalone = new QuorumDecision.View.NoResponse("standalone", /* reached= */ true);
                members.add(new QuorumDecision.Member(
                        name, departed.map(DepartedMember::node), standalone, Optional.of(false)));
                return;
            }
            Optional<ClusterState.MemberView> view = cluster.queried(id);
            view.ifPresent(known -> listed.add(known.node()));
            members.add(new QuorumDecision.Member(
                    name,
                    view.map(ClusterState.MemberView::node),
                    view.map(this::view).orElseGet(QuorumDecision.View.NotQueried::new),
                    reference.map(responder -> responder.sees().contains(id))));
        });
        for (ClusterState.MemberView view : cluster.queried()) {
            if (!listed.contains(view.node())) {
                members.add(
                        new QuorumDecision.Member(view.node(), Optional.of(view.node()), view(view), Optional.empty()));
            }
        }
        return members;
    }

    private QuorumDecision.View view(ClusterState.MemberView view) {
        return switch (view.state()) {
            case Reading.Unknown(var why) -> new QuorumDecision.View.NoResponse(why, /* reached= */ false);
            case Reading.Known(var state) -> reportedView(state);
        };
    }

    private static QuorumDecision.View reportedView(MemberState state) {
        if (state.count() instanceof Reading.Unknown(var why)) {
            String reason = Quorum.stopped(state.count()) ? "corosync is stopped" : why;
            return new QuorumDecision.View.NoResponse(reason, /* reached= */ true);
        }
        Quorum count = state.count().orThrow();
        Optional<Long> version =
                state.settings().toOptional().map(settings -> settings.conf().configVersion());
        Optional<String> filesProblem = state.pmxcfsFault().or(state::filesProblem);
        return new QuorumDecision.View.Reported(
                count.quorate(),
                count.total(),
                count.expected(),
                count.ringId(),
                workingLinks(state, count),
                version,
                filesProblem);
    }

    /** Returns how many links reach every other present member. */
    private static OptionalInt workingLinks(MemberState state, Quorum count) {
        if (!(state.corosync().then(RunningCorosync::links) instanceof Reading.Known(var links))) {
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
        Set<Integer> present =
                reference.map(ClusterState.RespondingMember::sees).orElse(Set.of());
        return without.stream().sorted().map(id -> loss(id, present)).toList();
    }

    private QuorumDecision.Loss loss(int id, Set<Integer> present) {
        String name = cluster.nameOf(id);
        boolean isPresent = present.contains(id);
        Reading<List<Guest>> guests = cluster.guests()
                .map(all ->
                        all.stream().filter(guest -> guest.node().equals(name)).toList());
        Reading<HighAvailability> ha = cluster.highAvailability();
        Reading<Boolean> isFenced = ha.map(known -> isPresent && known.fences(name));
        return new QuorumDecision.Loss(name, isPresent, guests, ha.map(known -> known.on(name)), isFenced);
    }
}
