package holdfast.format.history;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Part of migration 8: determines the cluster of each host for the runs that stored a configuration, but not yet the
 * keys of their hosts. A key is the fingerprint of the CA, a space, and the name of the cluster or standalone node.
 */
final class HostRowsMigration {

    private static final String NOT_RECORDED = "";

    /** Follows the name of a node in the item that records that the node was read. */
    private static final String MEMBER_ITEM = ":/";

    private final MigrationSql sql;

    /** By the name of a node: the keys that have had it, each with the first entry in which it did. */
    private final Map<String, Map<String, Long>> keysByNode = new HashMap<>();

    /** By the id of a subject: the versions of its node or cluster, with only the fields that identify it. */
    private final Map<String, TreeMap<Long, JsonNode>> subjects = new HashMap<>();

    /** By series and host: the key that was inserted last. */
    private final Map<List<String>, String> inserted = new HashMap<>();

    HostRowsMigration(MigrationSql sql) {
        this.sql = sql;
    }

    private record OlderRun(long seq, String series, String roster) {}

    void run() throws SQLException {
        List<OlderRun> runs = new ArrayList<>();
        sql.query("""
                SELECT seq, series, roster FROM entry e
                WHERE kind = 'run' AND body LIKE '%"config.drift"%'
                    AND NOT EXISTS (SELECT 1 FROM host_cluster h WHERE h.series = e.series AND h.since <= e.seq)
                ORDER BY seq""", row -> runs.add(new OlderRun(row.getLong(1), row.getString(2), row.getString(3))));
        if (runs.isEmpty()) {
            return;
        }
        readMemberItems();
        readSubjects(runs.getLast().seq());
        for (OlderRun run : runs) {
            insertHosts(run);
        }
    }

    private void readMemberItems() throws SQLException {
        sql.query(
                "SELECT item, cluster, min(since) FROM config_item WHERE item LIKE ? GROUP BY item, cluster",
                row -> {
                    String item = row.getString(1);
                    String node = item.substring(0, item.length() - MEMBER_ITEM.length());
                    keysByNode.computeIfAbsent(node, first -> new HashMap<>()).put(row.getString(2), row.getLong(3));
                },
                "%" + MEMBER_ITEM);
    }

    private void readSubjects(long lastRun) throws SQLException {
        sql.query(
                """
                SELECT s.subject, c.run, t.body, c.patch
                FROM slot s JOIN change c ON c.slot = s.id JOIN content t ON t.id = c.content
                WHERE s.item = '' AND c.run <= ?""",
                row -> {
                    if (StoredJson.read(row.getBytes(3), row.getBytes(4)) instanceof ObjectNode subject) {
                        subject.retain("name", "facts", "id", "members");
                        subjects.computeIfAbsent(row.getString(1), first -> new TreeMap<>())
                                .put(row.getLong(2), subject);
                    }
                },
                lastRun);
    }

    private void insertHosts(OlderRun run) throws SQLException {
        List<JsonNode> nodesAndClusters = subjectsOf(run);
        Map<String, String> authorities = new HashMap<>();
        for (JsonNode cluster : nodesAndClusters) {
            if (cluster.path("id").isString()) {
                for (JsonNode member : cluster.path("members")) {
                    authorities.put(member.asString(""), cluster.path("id").asString());
                }
            }
        }
        for (JsonNode node : nodesAndClusters) {
            String host = node.path("name").asString("");
            String shortName = node.at("/facts/hostname").asString("").replaceFirst("\\..*", "");
            String key = key(shortName, Optional.ofNullable(authorities.get(host)), run.seq())
                    .orElse(null);
            if (key != null && !key.equals(inserted.put(List.of(run.series(), host), key))) {
                sql.execute(
                        "INSERT INTO host_cluster VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING",
                        run.series(),
                        host,
                        run.seq(),
                        key);
            }
        }
    }

    /** A roster has the id of each subject, which a colon and a duration can follow. */
    private List<JsonNode> subjectsOf(OlderRun run) {
        List<JsonNode> found = new ArrayList<>();
        for (String listed : run.roster().split(" ", -1)) {
            String id = listed.split(":", 2)[0];
            Map.Entry<Long, JsonNode> version =
                    subjects.getOrDefault(id, new TreeMap<>()).floorEntry(run.seq());
            if (version != null) {
                found.add(version.getValue());
            }
        }
        return found;
    }

    /**
     * Another project's node can have the same name, and its files must not appear in this project's reports. So only
     * a unique key counts.
     *
     * @param authority the fingerprint of the CA, which a run has only for clusters
     * @return empty if no configuration was stored for the node
     */
    private Optional<String> key(String node, Optional<String> authority, long seq) {
        List<String> candidates = new ArrayList<>();
        keysByNode.getOrDefault(node, Map.of()).forEach((key, since) -> {
            boolean hasAuthority = authority.isEmpty() || key.startsWith(authority.get() + " ");
            if (since <= seq && hasAuthority) {
                candidates.add(key);
            }
        });
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        String first = candidates.getFirst();
        boolean isCertain = candidates.size() == 1 && (authority.isPresent() || first.endsWith(" " + node));
        return Optional.of(isCertain ? first : NOT_RECORDED);
    }
}
