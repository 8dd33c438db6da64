package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What {@code holdfast quorum} and the cluster checks both say about missing and unreliable votes. */
public final class VoteAdvice {

    public static final String TWO_NODE =
            "two_node is set: if the network between the members fails, both stay quorate and accept changes."
                    + " HA relies on a member without quorum fencing itself, so it can start a guest on both";

    private VoteAdvice() {}

    /** corosync does not accept a QDevice together with two_node. */
    public static List<String> replacementOfTwoNode(ClusterState cluster) {
        List<String> steps = new ArrayList<>(SharedFileEdit.steps(
                cluster,
                "remove two_node and wait_for_all, after which quorum needs both members until the QDevice works"));
        steps.addAll(new DeviceAdvice(cluster).addition());
        return steps;
    }

    /** Returns the steps that bring back those members outside the reference member's partition that have responded. */
    public static List<CharSequence> ofRespondingAbsent(ClusterState cluster) {
        return Absence.remedies(absences(cluster).stream().filter(Absence::isUp).toList(), cluster);
    }

    /** Returns the other members outside that partition, about which nothing is known. */
    public static List<String> silentAbsent(ClusterState cluster) {
        return absences(cluster).stream()
                .filter(Absence::isSilent)
                .map(Absence::name)
                .toList();
    }

    private static List<Absence> absences(ClusterState cluster) {
        return cluster.referenceMember()
                .map(member -> Absence.of(cluster, member, Set.of()))
                .orElse(List.of());
    }

    public static String deviceOn(String member) {
        return "the QDevice runs on %s and would be lost with it".formatted(member);
    }

    /** Returns how to remove members that never return from a cluster without quorum, in which pvecm delnode fails. */
    public static List<CharSequence> removalWithoutQuorum(ClusterState cluster) {
        ClusterState.RespondingMember present = cluster.referenceMember().orElseThrow();
        List<Absence> absences = Absence.of(cluster, present, Set.of());
        if (absences.isEmpty()) {
            return List.of();
        }
        if (absences.stream().anyMatch(Absence::isUp)) {
            return List.of("a member can be removed only with quorum, so first reconnect the members that are up");
        }
        List<String> names = absences.stream().map(Absence::name).toList();
        // Each of several removals can cost quorum again, and corosync always expects the votes of a QDevice.
        if (names.size() > 1 || present.conf().flatMap(CorosyncConf::device).isPresent()) {
            return List.of(Advice.holdfast(
                    "if %s will never return, follow the steps for a removal without quorum"
                            .formatted(String.join(", ", names)),
                    "checks cluster.votes"));
        }
        String gone = names.getFirst();
        // pmxcfs becomes quorate a few seconds after corosync.
        String forceQuorum =
                "pvecm expected %d && sleep 10 && ".formatted(present.count().total());
        Optional<DepartedMember> departed = cluster.departed(gone);
        if (departed.isPresent()) {
            return List.copyOf(departed.get().removal(present.node(), forceQuorum));
        }
        return List.of(
                "if %s is permanently gone, make sure that it is powered off and never starts again".formatted(gone),
                "only then, restore quorum and remove it; on %s: %spvecm delnode %s"
                        .formatted(present.node(), forceQuorum, Shell.word(Clean.line(gone, TextSize.NAME))));
    }
}
