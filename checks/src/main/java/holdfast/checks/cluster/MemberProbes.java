package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Verdict;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.Quorum;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.MemberState;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The probes for a member's state, as {@code holdfast quorum} compares it. Each check probes only the parts that it evaluates, so
 * that a hung {@code /etc/pve} does not hide corosync's state.
 */
final class MemberProbes {

    private static final String NOT_QUERIED = "not queried";

    /** The vote count. */
    static final Probe<MemberState> COUNT = Probe.both(
            Membership.OF_COROSYNC,
            Probe.attempt(Quorum.PROBE),
            (membership, count) -> state(membership, count, Reading.unknown(NOT_QUERIED)));

    /** The vote count and the quorum state of pmxcfs. */
    static final Probe<MemberState> COUNT_AND_FILES = Probe.both(
            Membership.PROBE,
            Probe.attempt(Quorum.PROBE),
            (membership, count) -> state(membership, count, Reading.unknown(NOT_QUERIED)));

    /** The running corosync configuration. */
    static final Probe<MemberState> RUNNING = Probe.both(
            Membership.OF_COROSYNC,
            Probe.attempt(RunningCorosync.PROBE),
            (membership, corosync) -> state(membership, Reading.unknown(NOT_QUERIED), corosync));

    /** The vote count and the running corosync configuration. */
    static final Probe<MemberState> COUNT_AND_RUNNING = Probe.both(
            COUNT,
            Probe.attempt(RunningCorosync.PROBE),
            (counted, corosync) -> state(counted.membership(), counted.count(), corosync));

    /** Also both corosync.conf files, even if they are invalid, and the state of HA. */
    static final Probe<MemberState> CONFIGURATIONS = Probe.both(
            Probe.both(Membership.EVEN_IF_INVALID, Probe.attempt(Quorum.PROBE), Map::entry),
            Probe.both(Probe.attempt(RunningCorosync.PROBE), Probe.attempt(ClusterFiles.PROBE), Map::entry),
            (counted, configured) -> new MemberState(
                    counted.getKey(),
                    counted.getValue(),
                    configured.getKey(),
                    configured.getValue(),
                    Reading.unknown(NOT_QUERIED),
                    Reading.unknown(NOT_QUERIED),
                    Reading.unknown(NOT_QUERIED)));

    private MemberProbes() {}

    private static MemberState state(Membership membership, Reading<Quorum> count, Reading<RunningCorosync> corosync) {
        return new MemberState(
                membership,
                count,
                corosync,
                Reading.unknown(NOT_QUERIED),
                Reading.unknown(NOT_QUERIED),
                Reading.unknown(NOT_QUERIED),
                Reading.unknown(NOT_QUERIED));
    }

    static ClusterState of(List<Member<MemberState>> members) {
        return new ClusterState(members.stream()
                .map(member -> new ClusterState.MemberView(member.node(), member.reading()))
                .toList());
    }

    /** Returns one line for each member's view, in inventory order. */
    static List<String> evidence(ClusterState cluster) {
        return cluster.queried().stream()
                .map(view -> "%s: %s".formatted(view.node(), describe(view)))
                .toList();
    }

    private static String describe(ClusterState.MemberView view) {
        return switch (view.state().map(MemberState::count)) {
            case Reading.Unknown(var why) -> "could not be queried: " + why;
            case Reading.Known(var count) -> describe(count);
        };
    }

    private static String describe(Reading<Quorum> reading) {
        return switch (reading) {
            case Reading.Unknown(var why) -> why;
            case Reading.Known(var count) -> describe(count);
        };
    }

    private static String describe(Quorum count) {
        String state = count.quorate() ? "quorate" : "not quorate";
        String members = count.members().stream()
                .filter(row -> row.id() != 0)
                .map(Quorum.Voter::name)
                .collect(Collectors.joining(", "));
        return "%s, %s, ring %s, sees %s".formatted(state, votes(count), count.ringId(), members);
    }

    static String votes(Quorum count) {
        String device = count.deviceVotes() > 0 ? ", QDevice included" : "";
        return "%d of %d votes, %d needed%s".formatted(count.total(), count.expected(), count.needed(), device);
    }

    static List<String> nodes(List<RespondingMember> members) {
        return members.stream().map(RespondingMember::node).toList();
    }

    static String names(List<RespondingMember> members) {
        return String.join(", ", nodes(members));
    }

    /** Returns a message suffix that names scanned nodes which are no longer members; empty if there are none. */
    static String former(ClusterState cluster) {
        return cluster.former().stream().map(former -> "; " + former.describe()).collect(Collectors.joining());
    }

    /** Returns unknown if no member reported a vote count. */
    static Optional<Verdict> noResponse(ClusterState cluster) {
        return cluster.responding().isEmpty()
                ? Optional.of(Verdict.unknown(
                        "no member reported its quorum state: %s", String.join("; ", evidence(cluster))))
                : Optional.empty();
    }

    /** Returns unknown if a member reported no vote count, because its view may differ. */
    static Optional<Verdict> unreachable(ClusterState cluster) {
        String why = cluster.unresponsive().stream()
                .map(member -> "%s could not be queried (%s)".formatted(member.node(), member.why()))
                .collect(Collectors.joining("; "));
        return why.isEmpty()
                ? Optional.empty()
                : Optional.of(Verdict.unknown("no fault was found on the other members, but %s", why));
    }

    /** Returns unknown if a member did not report its running corosync configuration. */
    static Optional<Verdict> configUnread(ClusterState cluster) {
        List<String> unread = new ArrayList<>();
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state().then(MemberState::settings) instanceof Reading.Unknown(var reason)) {
                unread.add("%s (%s)".formatted(view.node(), reason));
            }
        }
        String why = String.join("; ", unread);
        return why.isEmpty()
                ? Optional.empty()
                : Optional.of(Verdict.unknown("the running corosync configuration could not be read on %s", why));
    }

    /** Refuses a fix: only members provide votes, and lowering the expected votes manually can cause split-brain. */
    static Remedy refused(String missing, CharSequence... instead) {
        return Remedy.refused("holdfast does not force quorum with 'pvecm expected': " + missing, instead);
    }

    /** Adds each member's view of the votes to a failure, as its evidence and to its fingerprint. */
    static Verdict.Fail withViews(Verdict.Fail failure, ClusterState cluster) {
        Stream<FaultId> views = cluster.responding().stream().map(MemberProbes::viewId);
        Stream<FaultId> missing = cluster.unresponsive().stream().map(member -> FaultId.of("no-view", member.node()));
        return FaultId.addTo(failure, Stream.concat(views, missing)).evidence(evidence(cluster));
    }

    /** The ring id is left out, because it is a counter. */
    private static FaultId viewId(RespondingMember member) {
        Quorum count = member.count();
        return FaultId.of(
                "view",
                member.node(),
                count.quorate(),
                count.total(),
                count.expected(),
                count.needed(),
                count.device(),
                member.sees());
    }
}
