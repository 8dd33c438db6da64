package holdfast.model.quorum;

import static holdfast.model.quorum.StartingMember.SHARED_FILE;

import java.util.List;

/** The steps of an edit of {@code /etc/pve/corosync.conf}. They use a copy, because all members load each write at once. */
public final class SharedFileEdit {

    private static final String COPY = SHARED_FILE + ".new";

    private SharedFileEdit() {}

    /** Returns the steps on the cluster's reference member, or on any if no votes were read. */
    public static List<String> steps(ClusterState cluster, String edit) {
        String node = cluster.referenceMember()
                .map(ClusterState.RespondingMember::node)
                .orElse("one member");
        // A member can have quorum alone only because of the setting that the edit removes.
        return steps("while all members are online", node, edit + ", and increase config_version by 1");
    }

    /** @param edit includes the change of {@code config_version} */
    static List<String> steps(String node, String edit) {
        return steps("while the cluster has quorum", node, edit);
    }

    private static List<String> steps(String condition, String node, String edit) {
        return List.of(
                "%s, on %s: cp %s %s".formatted(condition, node, SHARED_FILE, COPY),
                "in that copy, " + edit,
                "on %3$s, test the copy, and move it into place: corosync -t -c %1$s && mv %1$s %2$s"
                        .formatted(COPY, SHARED_FILE, node));
    }
}
