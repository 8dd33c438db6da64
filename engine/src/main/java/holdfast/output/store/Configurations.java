package holdfast.output.store;

import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores the versions of each cluster's configuration, so that a scan can compare it with that of any approved run. */
public final class Configurations {

    /** Precedes the cluster's key in the rows of changes. A new table would lock older versions out of a shared history. */
    private static final String CHANGES = "changes ";

    /** Precedes it in the rows of extended items, which older versions would report as removed. */
    private static final String EXTENDED = "extended ";

    private final Transactions transactions;
    private final Connection connection;

    Configurations(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Returns a cluster's configuration as it was last seen when a run was stored; empty if the run did not include it.
     *
     * @throws StoreException if the database cannot be read
     */
    public Optional<ConfigSnapshot.Approved> at(String run, String cluster) throws StoreException {
        return transactions.reading("read", () -> {
            List<ChainEntry> found = new ArrayList<>();
            ChainEntry.each(connection, "WHERE kind = 'run' AND run = ?", List.of(run), found::add);
            if (found.isEmpty() || !transactions.has("configuration")) {
                return Optional.empty();
            }
            ChainEntry entry = found.getFirst();
            try {
                // A run that did not show the differences cannot approve them.
                if (!JsonParts.run(entry.body()).checks().contains("config.drift")) {
                    return Optional.empty();
                }
            } catch (JsonReader.InvalidReportException e) {
                throw new StoreException("run %s is damaged: check the history with holdfast history verify", run);
            }
            return Optional.of(new ConfigSnapshot.Approved(
                    run, Instant.ofEpochMilli(entry.at()), items(cluster, entry.seq()), changes(cluster, entry.seq())));
        });
    }

    /**
     * Stores what has changed, for the run that is added next.
     *
     * @throws StoreException if the database cannot be written
     */
    public void add(Map<String, ConfigSnapshot> byCluster) throws StoreException {
        transactions.writing("written", () -> {
            long next = Sql.number(connection, "SELECT MAX(seq) FROM entry") + 1;
            try (PreparedStatement insert = connection.prepareStatement(
                    "INSERT INTO configuration VALUES (?, ?, ?, ?, ?) ON CONFLICT (cluster, item, since) "
                            + "DO UPDATE SET present = excluded.present, content = excluded.content")) {
                for (Map.Entry<String, ConfigSnapshot> cluster : byCluster.entrySet()) {
                    for (String item : cluster.getValue().changedSince(items(cluster.getKey(), next))) {
                        String content = cluster.getValue().items().get(item);
                        String key = (ConfigSnapshot.isExtended(item) ? EXTENDED : "") + cluster.getKey();
                        Sql.bind(
                                insert,
                                List.of(
                                        key,
                                        item,
                                        next,
                                        content == null ? 0 : 1,
                                        Objects.requireNonNullElse(content, "")));
                        insert.executeUpdate();
                    }
                }
            }
            return next;
        });
    }

    /**
     * Stores the changes of the fix or undo that is added next, in order.
     *
     * @throws StoreException if the database cannot be written
     */
    public void addChanges(List<ConfigChange> changes) throws StoreException {
        transactions.writing("written", () -> {
            long next = Sql.number(connection, "SELECT MAX(seq) FROM entry") + 1;
            for (int i = 0; i < changes.size(); i++) {
                ConfigChange change = changes.get(i);
                Sql.update(
                        connection,
                        "INSERT INTO configuration VALUES (?, ?, ?, ?, ?)",
                        CHANGES + (isExtended(change) ? EXTENDED : "") + change.cluster(),
                        "%s %09d %s %s %s"
                                .formatted(
                                        change.run(),
                                        i,
                                        change.kind().name().toLowerCase(Locale.ROOT),
                                        change.before(),
                                        change.item()),
                        next,
                        change.after().isPresent() ? 1 : 0,
                        change.after().orElse(""));
            }
            return next;
        });
    }

    private static boolean isExtended(ConfigChange change) {
        return ConfigSnapshot.isExtended(change.item()) || change.kind().compareTo(ConfigChange.Kind.UNDO) > 0;
    }

    private List<ConfigChange> changes(String cluster, long after) throws SQLException, StoreException {
        List<ConfigChange> changes = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT item, present, content FROM configuration WHERE cluster IN (?, ?) AND since > ? ORDER BY since, item",
                List.of(CHANGES + cluster, CHANGES + EXTENDED + cluster, after),
                row -> {
                    String[] key = row.getString(1).split(" ", 5);
                    changes.add(new ConfigChange(
                            cluster,
                            key[0],
                            Stream.of(ConfigChange.Kind.values())
                                    .filter(kind -> kind.name().equalsIgnoreCase(key[2]))
                                    .findFirst()
                                    .orElse(ConfigChange.Kind.FOUND),
                            key[4],
                            key[3],
                            row.getInt(2) == 1 ? Optional.of(row.getString(3)) : Optional.empty()));
                });
        return changes;
    }

    private Map<String, String> items(String cluster, long seq) throws SQLException, StoreException {
        Map<String, String> items = new HashMap<>();
        Sql.query(
                connection,
                "SELECT item, content FROM configuration c WHERE cluster IN (?, ?) AND present = 1 AND since = "
                        + "(SELECT MAX(since) FROM configuration v WHERE v.cluster = c.cluster AND v.item = c.item AND v.since <= ?)",
                List.of(cluster, EXTENDED + cluster, seq),
                row -> items.put(row.getString(1), row.getString(2)));
        return items;
    }

    /** Removes the replaced versions that no remaining run has seen, and the changes that precede all runs. */
    static void prune(Connection connection) throws SQLException {
        Database.run(
                connection,
                "DELETE FROM configuration WHERE cluster LIKE '" + CHANGES
                        + "%' AND since < (SELECT MIN(seq) FROM entry WHERE kind = 'run')");
        Database.run(
                connection,
                "DELETE FROM configuration WHERE EXISTS (SELECT 1 FROM configuration n WHERE n.cluster = configuration.cluster "
                        + "AND n.item = configuration.item AND n.since > configuration.since AND NOT EXISTS "
                        + "(SELECT 1 FROM entry WHERE kind = 'run' AND seq >= configuration.since AND seq < n.since))");
    }
}
