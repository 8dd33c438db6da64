package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.Quorum;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A configured member whose vote is missing, with an explanation and the next command to run.
 *
 * @param name the member
 * @param kind what is known about it
 */
record Absence(String name, Kind kind) {

    enum Kind {
        /** The member responded, and corosync is not running on it. */
        STOPPED,
        /** The member responded, and its corosync sees no member of this partition. */
        ISOLATED,
        /** The member responded, but its corosync could not be queried. */
        COROSYNC_UNRESPONSIVE,
        /** The member is up, but the login failed. */
        LOGIN_FAILED,
        /** The node responded, and is standalone. */
        DEPARTED,
        /** The member did not respond: it is down or disconnected. */
        UNREACHABLE,
        NOT_QUERIED
    }

    /** Returns the members outside a member's partition, except those that are to be taken down anyway. */
    static List<Absence> of(ClusterState cluster, ClusterState.RespondingMember from, Set<Integer> without) {
        List<Absence> absences = new ArrayList<>();
        cluster.names().forEach((id, name) -> {
            if (!from.sees().contains(id) && !without.contains(id)) {
                Kind withoutView = cluster.departed(name).isPresent() ? Kind.DEPARTED : Kind.NOT_QUERIED;
                absences.add(
                        new Absence(name, cluster.queried(id).map(Absence::kind).orElse(withoutView)));
            }
        });
        return absences;
    }

    /** Whether the host is known to be running, and can vote again. */
    boolean isUp() {
        return !isSilent() && kind != Kind.DEPARTED;
    }

    boolean isSilent() {
        return kind == Kind.UNREACHABLE || kind == Kind.NOT_QUERIED;
    }

    private static Kind kind(ClusterState.MemberView view) {
        if (!(view.state() instanceof Reading.Known(var state))) {
            return view.failure() == ClusterState.QueryFailure.UNREACHABLE ? Kind.UNREACHABLE : Kind.LOGIN_FAILED;
        }
        if (state.count().isKnown()) {
            return Kind.ISOLATED;
        }
        return Quorum.stopped(state.count()) ? Kind.STOPPED : Kind.COROSYNC_UNRESPONSIVE;
    }

    private static Map<Kind, List<String>> byKind(List<Absence> absences) {
        return absences.stream()
                .collect(Collectors.groupingBy(
                        Absence::kind,
                        () -> new EnumMap<>(Kind.class),
                        Collectors.mapping(Absence::name, Collectors.toList())));
    }

    /** Describes the absent members, as the end of a sentence; empty if none are missing. */
    static Optional<String> describe(List<Absence> absences) {
        List<String> clauses = new ArrayList<>();
        byKind(absences).forEach((kind, members) -> clauses.add(describe(kind, members)));
        return clauses.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", clauses));
    }

    private static String describe(Kind kind, List<String> members) {
        String names = String.join(", ", members);
        String subject = names + Plural.of(members.size(), " is", " are");
        String guests = Plural.of(members.size(), "its guests", "their guests");
        return switch (kind) {
            case STOPPED -> "corosync is stopped on " + names;
            case ISOLATED -> "%s up but isolated: %s may still be running".formatted(subject, guests);
            case COROSYNC_UNRESPONSIVE -> subject + " up, but corosync is not responding there";
            case LOGIN_FAILED -> subject + " up, but could not be queried";
            case DEPARTED ->
                names + Plural.of(members.size(), " has", " have") + " left the cluster without pvecm delnode";
            case UNREACHABLE -> subject + " offline and did not respond";
            case NOT_QUERIED -> subject + " missing";
        };
    }

    /** Returns the steps that bring the members back, or remove them. */
    static List<CharSequence> remedies(List<Absence> absences, ClusterState cluster) {
        List<CharSequence> remedies = new ArrayList<>();
        byKind(absences).forEach((kind, members) -> remedies.addAll(remedy(kind, members, cluster)));
        List<String> down =
                absences.stream().filter(Absence::isSilent).map(Absence::name).toList();
        if (absences.stream().allMatch(Absence::isUp)) {
            return remedies;
        }
        if (!cluster.isQuorate()) {
            remedies.addAll(VoteAdvice.removalWithoutQuorum(cluster));
        } else if (!down.isEmpty()) {
            remedies.add("if a member is permanently gone, remove it by running this on another member: pvecm delnode "
                    + (down.size() == 1 ? down.getFirst() : "NAME"));
        }
        return remedies;
    }

    private static List<? extends CharSequence> remedy(Kind kind, List<String> members, ClusterState cluster) {
        String names = String.join(", ", members);
        return switch (kind) {
            case STOPPED -> List.of("on %s: systemctl start corosync".formatted(names));
            case ISOLATED ->
                LinkAdvice.ofCutOff(
                        cluster,
                        cluster.responding().stream()
                                .filter(member ->
                                        members.stream().anyMatch(member.state().name()::equalsIgnoreCase))
                                .toList());
            case COROSYNC_UNRESPONSIVE ->
                List.of(
                        "on %s: systemctl status corosync".formatted(names),
                        "if corosync still does not respond, on %s: systemctl restart corosync".formatted(names));
            case LOGIN_FAILED ->
                List.of(
                        "see the error shown for each member; on the console of %s: systemctl status corosync pve-cluster"
                                .formatted(names));
            case DEPARTED -> cluster.isQuorate() ? removals(cluster) : List.of();
            case UNREACHABLE, NOT_QUERIED ->
                List.of("if this is a reboot, wait for %s (--wait 15m); otherwise check power, network and console"
                        .formatted(names));
        };
    }

    /** Returns the steps that remove the departed members from a cluster with quorum. */
    static List<String> removals(ClusterState cluster) {
        String member = cluster.referenceMember().orElseThrow().node();
        return cluster.departed().stream()
                .flatMap(departed -> departed.removal(member).stream())
                .toList();
    }
}
