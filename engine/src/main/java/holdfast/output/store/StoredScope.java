package holdfast.output.store;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Identifies a node or cluster within a series.
 *
 * @param kind {@link #NODE} or {@link #CLUSTER}, except in {@link Defaults#SUBJECT}
 * @param name the inventory name or the corosync cluster name
 * @param identity the cluster id, since two clusters can have the same name; empty for nodes
 */
record StoredScope(String kind, String name, String identity) {

    static final String NODE = "node";
    static final String CLUSTER = "cluster";

    /** The item that holds the subject's own record. */
    static final String ITSELF = "";

    /** Adds the subject to the digest of a run. */
    void feed(MessageDigest digest, long durationMillis, Digest result) {
        Digest.feed(digest, kind);
        Digest.feed(digest, name);
        Digest.feed(digest, identity);
        Digest.feed(digest, Long.toString(durationMillis));
        digest.update(result.bytes());
    }

    /**
     * The results of a run for one subject.
     *
     * @param subject the node or cluster
     * @param durationMillis the time spent on the node; 0 for a cluster
     * @param subjectJson the JSON of the subject without its findings
     * @param findings the findings, in order
     */
    record SubjectResult(StoredScope subject, long durationMillis, String subjectJson, List<Finding> findings) {

        /** Returns the item names of the findings, in order. */
        List<String> items() {
            return StoredScope.items(findings.stream().map(Finding::check).toList());
        }
    }

    interface ResultConsumer {
        void accept(SubjectResult result) throws SQLException, StoreException;
    }

    /** Passes every node, then every cluster, to the consumer. */
    static void each(Run run, ResultConsumer consumer) throws SQLException, StoreException {
        Set<StoredScope> seen = new HashSet<>();
        for (NodeResult node : run.nodes()) {
            consumer.accept(new SubjectResult(
                    unique(new StoredScope(NODE, node.name(), ""), seen),
                    node.durationMillis(),
                    JsonParts.node(node),
                    node.findings()));
        }
        for (ClusterResult cluster : run.clusters()) {
            consumer.accept(new SubjectResult(
                    unique(new StoredScope(CLUSTER, cluster.name(), cluster.id().orElse("")), seen),
                    0,
                    JsonParts.cluster(cluster),
                    cluster.findings()));
        }
    }

    /** Makes a subject unique. Two clusters can have the same name and no readable id. */
    private static StoredScope unique(StoredScope subject, Set<StoredScope> seen) {
        StoredScope one = subject;
        for (int number = 2; !seen.add(one); number++) {
            one = new StoredScope(subject.kind, subject.name, subject.identity + "#" + number);
        }
        return one;
    }

    /** Returns the item names for checks: their ids, with a number appended to duplicates. */
    static List<String> items(List<String> checks) {
        Map<String, Integer> seen = new HashMap<>();
        List<String> items = new ArrayList<>(checks.size());
        for (String check : checks) {
            int number = seen.merge(check, 1, Integer::sum);
            items.add(number == 1 ? check : check + "#" + number);
        }
        return items;
    }

    /**
     * Returns the item names of a stored subject.
     *
     * @throws JsonReader.InvalidReportException if the record is invalid
     */
    static List<String> items(byte[] subjectJson) throws JsonReader.InvalidReportException {
        return items(JsonParts.checks(new String(subjectJson, StandardCharsets.UTF_8)));
    }

    /** Returns the key shared by records that differ only in their measurements. */
    static Digest similarityKey(String kind, String what) {
        return Digest.of((kind + "\n" + what).getBytes(StandardCharsets.UTF_8));
    }
}
