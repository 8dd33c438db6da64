package holdfast.output.store;

import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The findings that most nodes of a series share. They are stored once, in the slots of {@link #SUBJECT}, and apply to
 * every subject that has no row of its own for the check. The choice affects only the size of the history.
 */
final class Defaults {

    static final StoredScope SUBJECT = new StoredScope("defaults", "", "");

    /** A smaller fleet gains too little. */
    private static final int MIN_NODES = 16;

    private static final int SAMPLE = 32;

    private Defaults() {}

    /** Returns the id of the subject in a series, or 0. Reading and verification must use the same one. */
    static int subject(Connection connection, String series) throws SQLException {
        return (int) Sql.number(
                connection,
                "SELECT min(id) FROM subject WHERE series = ? AND kind = ? AND name = '' AND identity = ''",
                series,
                SUBJECT.kind());
    }

    /** Returns the findings that more than half of an evenly spaced sample of the nodes have, by check. */
    static Map<String, Finding> choose(List<NodeResult> nodes, Function<Finding, Digest> digest) {
        Map<String, Finding> common = new LinkedHashMap<>();
        Map<Digest, Integer> counts = new HashMap<>();
        int sample = nodes.size() < MIN_NODES ? 0 : Math.min(SAMPLE, nodes.size());
        for (int i = 0; i < sample; i++) {
            for (Finding finding : nodes.get(i * nodes.size() / sample).findings()) {
                if (counts.merge(digest.apply(finding), 1, Integer::sum) > sample / 2) {
                    common.put(finding.check(), finding);
                }
            }
        }
        return common;
    }
}
