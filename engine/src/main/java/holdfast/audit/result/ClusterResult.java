package holdfast.audit.result;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of a run for one cluster.
 *
 * @param name the corosync cluster name
 * @param id the SHA-256 of its CA certificate; empty if no member could read it
 * @param lineage what identifies it across renewals of that certificate
 * @param members the inventory names of the selected members, including all aliases of a machine
 * @param count the corosync vote count; empty if no member reported it
 * @param findings the findings of the cluster-scope checks
 * @param changes the cluster-wide changes that a fix planned or applied; empty after a scan
 */
public record ClusterResult(
        String name,
        Optional<String> id,
        Lineage lineage,
        List<String> members,
        Optional<Count> count,
        List<Finding> findings,
        List<AppliedChange> changes) {

    public ClusterResult {
        members = List.copyOf(members);
        findings = List.copyOf(findings);
        changes = List.copyOf(changes);
    }

    /** Creates the result of a cluster of which only one ID is known. */
    public ClusterResult(
            String name,
            Optional<String> id,
            List<String> members,
            Optional<Count> count,
            List<Finding> findings,
            List<AppliedChange> changes) {
        this(name, id, new Lineage(Optional.empty(), List.of()), members, count, findings, changes);
    }

    /**
     * The key of a CA, and its earlier certificates.
     *
     * @param caKey empty if no member could read it, or if the run has not recorded it
     * @param earlierIds the SHA-256 of each
     */
    public record Lineage(Optional<String> caKey, List<String> earlierIds) {}

    /** Returns the key and all known certificates of its CA. Two results that share one of them have the same CA. */
    public List<String> allIds() {
        return Stream.of(id.stream(), lineage.caKey().stream(), lineage.earlierIds().stream())
                .flatMap(ids -> ids)
                .toList();
    }

    /** Returns a copy with these cluster-wide changes. */
    public ClusterResult withChanges(List<AppliedChange> made) {
        return new ClusterResult(name, id, lineage, members, count, findings, made);
    }

    /** Returns a copy in which these members are not selected. */
    public ClusterResult without(Set<String> hosts) {
        List<String> rest =
                members.stream().filter(member -> !hosts.contains(member)).toList();
        return new ClusterResult(name, id, lineage, rest, count, findings, changes);
    }

    /** Returns a copy with these findings. */
    public ClusterResult withFindings(List<Finding> found) {
        return new ClusterResult(name, id, lineage, members, count, found, changes);
    }

    /**
     * The corosync vote count.
     *
     * @param quorate whether any partition has quorum
     * @param votes the votes present in that partition
     * @param expected the configured votes
     * @param quorum the votes required for quorum
     * @param margin the number of votes that can still be lost
     */
    public record Count(boolean quorate, int votes, int expected, int quorum, int margin) {}
}
