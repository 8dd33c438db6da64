package holdfast.quorum;

import holdfast.probe.Reading;
import holdfast.proxmox.Quorum;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A configured member whose vote is missing, and what is known of it: in words for somebody who was woken up, with the
 * next command.
 *
 * @param name the member
 * @param kind what is known
 */
record Absence(String name, Kind kind) {

    enum Kind {
        /** It was asked: corosync does not run there. */
        STOPPED,
        /** It was asked: corosync runs there and hears nobody of this partition. */
        CUT_OFF,
        /** It was asked: it runs, and its corosync could not be asked. */
        MUTE,
        /** It runs, and could not be logged in to. */
        CLOSED,
        /** It did not answer: down, or without its network. */
        SILENT,
        NOT_ASKED
    }

    /** The members that are not in somebody's partition, without those that are to be lost anyway. */
    static List<Absence> of(ClusterState cluster, ClusterState.RespondingMember from, Set<Integer> without) {
        List<Absence> absences = new ArrayList<>();
        cluster.names().forEach((id, name) -> {
            if (!from.sees().contains(id) && !without.contains(id)) {
                absences.add(
                        new Absence(name, cluster.asked(id).map(Absence::kind).orElse(Kind.NOT_ASKED)));
            }
        });
        return absences;
    }

    private static Kind kind(ClusterState.MemberView view) {
        return switch (view.state()) {
            case Reading.Unknown<MemberState> unknown ->
                view.silence() == ClusterState.Silence.UNREACHED ? Kind.SILENT : Kind.CLOSED;
            case Reading.Known<MemberState>(var state) ->
                state.count() instanceof Reading.Known<Quorum>
                        ? Kind.CUT_OFF
                        : Quorum.stopped(state.count()) ? Kind.STOPPED : Kind.MUTE;
        };
    }

    private static Map<Kind, List<String>> byKind(List<Absence> absences) {
        return absences.stream()
                .collect(Collectors.groupingBy(
                        Absence::kind,
                        () -> new EnumMap<>(Kind.class),
                        Collectors.mapping(Absence::name, Collectors.toList())));
    }

    /** What became of them, as the end of a sentence; empty where nobody is missing. */
    static Optional<String> words(List<Absence> absences) {
        List<String> words = new ArrayList<>();
        byKind(absences).forEach((kind, members) -> {
            String names = String.join(", ", members);
            boolean one = members.size() == 1;
            words.add(
                    switch (kind) {
                        case STOPPED -> "corosync is stopped on " + names;
                        case CUT_OFF ->
                            names
                                    + (one
                                            ? " runs but is cut off: its guests may still be running"
                                            : " run but are cut off: their guests may still be running");
                        case MUTE -> names + (one ? " runs" : " run") + ", and corosync there does not answer";
                        case CLOSED -> names + (one ? " runs" : " run") + ", and could not be asked";
                        case SILENT -> names + (one ? " is" : " are") + " away and did not answer";
                        case NOT_ASKED -> names + (one ? " is" : " are") + " missing";
                    });
        });
        return words.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", words));
    }

    /**
     * What brings them back.
     *
     * @param quorate whether the cluster has quorum, without which {@code pvecm delnode} fails
     */
    static List<String> remedies(List<Absence> absences, boolean quorate) {
        List<String> remedies = new ArrayList<>();
        byKind(absences).forEach((kind, members) -> {
            String names = String.join(", ", members);
            remedies.add(
                    switch (kind) {
                        case STOPPED -> "on %s: systemctl start corosync".formatted(names);
                        case CUT_OFF ->
                            "mend the network between them; which links are down, on %s: corosync-cfgtool -s"
                                    .formatted(names);
                        case MUTE -> "on %s: systemctl status corosync".formatted(names);
                        case CLOSED ->
                            "why it could not be asked stands beside it; on the console of %s: systemctl status corosync pve-cluster"
                                    .formatted(names);
                        case SILENT, NOT_ASKED ->
                            "wait for %s in case of a reboot (--wait 15m); otherwise check power, network and console"
                                    .formatted(names);
                    });
            if (kind == Kind.SILENT || kind == Kind.NOT_ASKED) {
                remedies.add(
                        quorate
                                ? "only if a member will never return, remove it on another member: pvecm delnode "
                                        + (members.size() == 1 ? names : "NAME")
                                : "members cannot be removed without quorum; if they will never return, see docs/recovery.md");
            }
        });
        return remedies;
    }
}
