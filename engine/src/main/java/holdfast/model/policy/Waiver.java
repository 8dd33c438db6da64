package holdfast.model.policy;

import holdfast.base.text.Glob;
import java.time.LocalDate;
import java.util.List;

/**
 * Accepts a failure until an expiry date.
 *
 * @param check a check id or glob
 * @param nodes node names or globs
 * @param reason the reason for the waiver
 * @param owner the person or team responsible
 * @param expires the last day on which the waiver is valid
 */
public record Waiver(String check, List<String> nodes, String reason, String owner, LocalDate expires) {
    public Waiver {
        nodes = List.copyOf(nodes);
    }

    /** Whether the waiver matches this check. */
    public boolean isAbout(String id) {
        return Glob.matches(check, id);
    }

    /** Whether the waiver matches a node or cluster with one of these names. */
    public boolean names(List<String> names) {
        return nodes.stream().anyMatch(glob -> names.stream().anyMatch(name -> Glob.matches(glob, name)));
    }

    /**
     * Whether the waiver matches a cluster, by its name or by matching every member. A waiver for one member does not
     * cover a cluster-wide failure.
     */
    public boolean namesCluster(String cluster, List<String> members) {
        return names(List.of(cluster))
                || (!members.isEmpty() && members.stream().allMatch(member -> names(List.of(member))));
    }

    /** Whether the waiver has expired. It is valid through the end of its expiry date. */
    public boolean expiredOn(LocalDate day) {
        return day.isAfter(expires);
    }
}
