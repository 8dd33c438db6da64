package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Set;

/** What {@code holdfast quorum} and the cluster checks both say about missing and unreliable votes. */
public final class VoteAdvice {

    public static final String ADD_DEVICE =
            "add a QDevice on a machine outside the cluster: pvecm qdevice setup ADDRESS";

    public static final List<String> MOVE_DEVICE =
            List.of("while all members are online, remove the QDevice: pvecm qdevice remove", "then " + ADD_DEVICE);

    public static final String TWO_NODE =
            "two_node is set: if the network between the members fails, both stay quorate and accept changes."
                    + " HA relies on a member without quorum fencing itself, so it can start a guest on both";

    /** corosync does not accept a QDevice together with two_node. */
    public static final List<String> REPLACE_TWO_NODE = List.of(
            "while both members are online, remove two_node and wait_for_all from /etc/pve/corosync.conf, and increment config_version",
            "then " + ADD_DEVICE);

    private VoteAdvice() {}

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
        return List.of(
                "if %s is permanently gone, make sure that it is powered off and never starts again".formatted(gone),
                "only then, restore quorum and remove it; on %s: pvecm expected %d && sleep 10 && pvecm delnode %s"
                        .formatted(
                                present.node(), present.count().total(), Shell.word(Clean.line(gone, TextSize.NAME))));
    }
}
