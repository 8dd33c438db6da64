package holdfast.operation.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A running corosync-qnetd, which gives other clusters their QDevice vote.
 *
 * @param obstacles why a cluster may need that vote now
 */
public record QuorumServer(List<String> obstacles) {

    private static final Pattern CLUSTER = Pattern.compile("Cluster \"(.*)\":");
    private static final Pattern MEMBERS =
            Pattern.compile("Configured node list:\\s*(.*)\\n\\s*Membership node list:\\s*(.*)");

    /**
     * Parses the word {@code active}, followed by the output of {@code corosync-qnetd-tool -l}.
     *
     * @return empty if the service is not running
     */
    public static Optional<QuorumServer> parse(String text) {
        if (text.isBlank()) {
            return Optional.empty();
        }
        List<String> obstacles = new ArrayList<>();
        for (String part : text.replaceFirst("^active\\s*", "").split("(?m)^(?=Cluster )")) {
            Matcher name = CLUSTER.matcher(part);
            if (name.lookingAt()) {
                if (!isComplete(part)) {
                    obstacles.add(
                            "the node is the QDevice server of cluster %s, in which a member is absent; restore that member first"
                                    .formatted(name.group(1)));
                }
            } else if (!part.isBlank()) {
                throw new IllegalArgumentException("the output of corosync-qnetd-tool was not recognized");
            }
        }
        return Optional.of(new QuorumServer(obstacles));
    }

    private static boolean isComplete(String cluster) {
        List<Boolean> views = MEMBERS.matcher(cluster)
                .results()
                .map(lists -> ids(lists.group(1)).equals(ids(lists.group(2))))
                .toList();
        return !views.isEmpty() && !views.contains(false);
    }

    private static Set<String> ids(String list) {
        return Set.copyOf(List.of(list.strip().split(",\\s*")));
    }
}
