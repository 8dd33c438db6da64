package holdfast.model.quorum;

import java.util.List;

/** What {@code holdfast quorum} and {@code cluster.margin} both say about spare votes that cannot be relied on. */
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
}
