package holdfast.output.store;

import holdfast.audit.result.Series;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Stores the versions of each cluster's configuration, so that a scan can compare it with that of any approved run. */
public final class Configurations {

    /** Precedes the cluster's key in the rows of changes. A new table would lock older versions out of a shared history. */
    private static final String CHANGES = "changes ";

    /** Precedes the cluster's key in the rows of accepted work, whose items start with the approved run. They are pruned like changes. */
    private static final String ACCEPTED = CHANGES + "accepted ";

    /** Precedes a series in the rows that have the cluster's key of each host. */
    private static final String HOSTS = "hosts ";

    /** Precedes the cluster's key in the rows of ended and granted access. They are never pruned, because a backup can be of any age. */
    private static final String ACCESS = "access ";

    /** The key of the rows with the returned accesses that an operator has approved. */
    private static final String SETTLED = "settled";

    private static final String UPSERT =
            "INSERT INTO configuration VALUES (?, ?, ?, ?, ?) ON CONFLICT (cluster, item, since) "
                    + "DO UPDATE SET present = excluded.present, content = excluded.content";

    private final Transactions transactions;
    private final Connection connection;

    Configurations(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /** Precedes the cluster's key in the rows of a group, whose items older versions would report as removed. */
    private static String prefix(ConfigItem.Group group) {
        return switch (group) {
            case BASIC -> "";
            case SYSTEM -> "extended ";
            case SSHD -> "sshd ";
            case CERTIFICATE -> "certificate ";
        };
    }

    private static List<String> keys(String before, String cluster) {
        return Stream.of(ConfigItem.Group.values())
                .map(group -> before + prefix(group) + cluster)
                .toList();
    }

    /**
     * Returns a cluster's configuration as it was last seen when a run was stored; empty if the run did not include it.
     *
     * @throws StoreException if the database cannot be read
     */
    public Optional<ConfigSnapshot.Approved> at(String run, String cluster) throws StoreException {
        return at(run, new ConfigIdentity(cluster, cluster));
    }

    /**
     * Like {@link #at(String, String)}, for hosts whose key may have changed since.
     *
     * @throws StoreException if the database cannot be read
     */
    public Optional<ConfigSnapshot.Approved> at(String run, ConfigIdentity identity) throws StoreException {
        return transactions.reading("read", () -> {
            Optional<ChainEntry> entry = entry(run);
            if (entry.isEmpty()) {
                return Optional.empty();
            }
            long seq = entry.get().seq();
            List<ConfigChange> changes = changes(run, identity.approved(), seq);
            if (identity.hasChanged()) {
                changes.addAll(changes(run, identity.present(), seq));
            }
            return Optional.of(new ConfigSnapshot.Approved(
                    run,
                    Instant.ofEpochMilli(entry.get().at()),
                    items(keys("", identity.approved()), seq),
                    changes,
                    Optional.of(identity).filter(ConfigIdentity::hasChanged)));
        });
    }

    /**
     * Returns the cluster's key of each host when a run was stored. Older versions did not store them.
     *
     * @throws StoreException if the database cannot be read
     */
    public Map<String, String> keysOfHosts(String run) throws StoreException {
        return transactions.reading("read", () -> {
            Optional<ChainEntry> entry = entry(run);
            return entry.isEmpty()
                    ? Map.of()
                    : items(List.of(HOSTS + entry.get().series()), entry.get().seq());
        });
    }

    /**
     * Returns the keys of the clusters that had a node of this name by the time of a run.
     *
     * @throws StoreException if the database cannot be read
     */
    public List<String> keysWithNode(String run, String node) throws StoreException {
        return transactions.reading("read", () -> {
            List<String> keys = new ArrayList<>();
            Optional<ChainEntry> entry = entry(run);
            if (entry.isPresent()) {
                Sql.query(
                        connection,
                        "SELECT DISTINCT cluster FROM configuration WHERE item = ? AND since <= ?",
                        List.of(node + ":/", entry.get().seq()),
                        row -> keys.add(row.getString(1)));
            }
            return keys;
        });
    }

    /** Returns empty for a run that did not show the differences, because it cannot approve them. */
    private Optional<ChainEntry> entry(String run) throws SQLException, StoreException {
        List<ChainEntry> found = ChainEntry.select(connection, "WHERE kind = 'run' AND run = ?", List.of(run));
        if (found.isEmpty() || !transactions.has("configuration")) {
            return Optional.empty();
        }
        try {
            return JsonParts.run(found.getFirst().body()).checks().contains("config.drift")
                    ? Optional.of(found.getFirst())
                    : Optional.empty();
        } catch (JsonReader.InvalidReportException e) {
            throw new StoreException("run %s is damaged: check the history with holdfast history verify", run);
        }
    }

    /**
     * Stores what has changed, for the run that is added next.
     *
     * @throws StoreException if the database cannot be written
     */
    public void add(Map<String, ConfigSnapshot> byCluster) throws StoreException {
        transactions.writing("written", () -> {
            long next = nextSeq();
            try (PreparedStatement insert = connection.prepareStatement(UPSERT)) {
                for (Map.Entry<String, ConfigSnapshot> cluster : byCluster.entrySet()) {
                    ConfigSnapshot snapshot = cluster.getValue();
                    for (String item : snapshot.changedSince(items(keys("", cluster.getKey()), next))) {
                        String key = prefix(ConfigItem.of(item).group()) + cluster.getKey();
                        put(
                                insert,
                                key,
                                item,
                                next,
                                Optional.ofNullable(snapshot.items().get(item)));
                    }
                }
            }
            return next;
        });
    }

    /**
     * Stores the cluster's key of each host, and the work that was accepted in each cluster, for the run that is added next.
     *
     * @throws StoreException if the database cannot be written
     */
    public void addResults(
            Series series, Map<String, String> keysOfHosts, Map<String, ConfigSnapshot.Accepted> accepted)
            throws StoreException {
        transactions.writing("written", () -> {
            long next = nextSeq();
            Map<String, String> known = items(List.of(HOSTS + series.text()), next);
            try (PreparedStatement insert = connection.prepareStatement(UPSERT)) {
                for (Map.Entry<String, String> host : keysOfHosts.entrySet()) {
                    if (!host.getValue().equals(known.get(host.getKey()))) {
                        put(insert, HOSTS + series.text(), host.getKey(), next, Optional.of(host.getValue()));
                    }
                }
                for (Map.Entry<String, ConfigSnapshot.Accepted> work : accepted.entrySet()) {
                    String key = ACCEPTED + work.getKey();
                    for (Map.Entry<String, Optional<String>> item :
                            work.getValue().items().entrySet()) {
                        String stored = work.getValue().run() + " " + item.getKey();
                        Sql.update(connection, "DELETE FROM configuration WHERE cluster = ? AND item = ?", key, stored);
                        put(insert, key, stored, next, item.getValue());
                    }
                }
            }
            return next;
        });
    }

    private long nextSeq() throws SQLException, StoreException {
        return Sql.number(connection, "SELECT MAX(seq) FROM entry") + 1;
    }

    private static void put(PreparedStatement insert, String key, String item, long since, Optional<String> content)
            throws SQLException {
        Sql.bind(insert, List.of(key, item, since, content.isPresent() ? 1 : 0, content.orElse("")));
        insert.executeUpdate();
    }

    /**
     * Stores the changes of the fix or undo that is added next, in order.
     *
     * @param isAccessEvent selects the changes that {@link #accessLedger} returns, which are never pruned
     *
     * @throws StoreException if the database cannot be written
     */
    public void addChanges(List<ConfigChange> changes, Predicate<ConfigChange> isAccessEvent) throws StoreException {
        transactions.writing("written", () -> {
            long next = nextSeq();
            for (int i = 0; i < changes.size(); i++) {
                ConfigChange change = changes.get(i);
                if (!AccessEvent.isOnlyEvent(change)) {
                    insert(CHANGES + prefix(group(change)), change, i, next);
                }
                if (isAccessEvent.test(change)) {
                    insert(ACCESS, change, i, next);
                }
            }
            return next;
        });
    }

    private void insert(String prefix, ConfigChange change, int position, long since)
            throws SQLException, StoreException {
        Sql.update(
                connection,
                "INSERT INTO configuration VALUES (?, ?, ?, ?, ?)",
                prefix + change.cluster(),
                "%s %09d %s %s %s"
                        .formatted(
                                change.run(),
                                position,
                                change.kind().name().toLowerCase(Locale.ROOT),
                                change.before(),
                                change.item()),
                since,
                change.after().isPresent() ? 1 : 0,
                change.after().orElse(""));
    }

    /**
     * Returns the access that runs have ended and granted in a cluster. Older versions have stored it only among their
     * changes, and only for users and tokens.
     *
     * @throws StoreException if the database cannot be read
     */
    public AccessLedger accessLedger(String cluster) throws StoreException {
        return transactions.reading("read", () -> {
            if (!transactions.has("configuration")) {
                return AccessLedger.EMPTY;
            }
            List<Object> parameters = new ArrayList<>(keys(CHANGES, cluster));
            parameters.addAll(List.of("%" + ConfigSnapshot.USERS + "\t%", ACCESS + cluster));
            List<ConfigChange> changes = new ArrayList<>();
            Sql.query(
                    connection,
                    "SELECT item, present, content FROM configuration WHERE (cluster IN (%s) AND item LIKE ?) OR cluster = ? ORDER BY since, item"
                            .formatted(placeholders(parameters.size() - 2)),
                    parameters,
                    row -> changes.add(ofRun(
                            cluster,
                            row.getString(1),
                            row.getInt(2) == 1 ? Optional.of(row.getString(3)) : Optional.empty())));
            return new AccessLedger(
                    cluster, changes, items(List.of(SETTLED), Long.MAX_VALUE).keySet());
        });
    }

    /**
     * Records that the approval of a run has accepted these returned accesses.
     *
     * @throws StoreException if the database cannot be written
     */
    public void settle(String run, List<String> ids) throws StoreException {
        transactions.writing("written", () -> {
            long next = nextSeq();
            try (PreparedStatement insert = connection.prepareStatement(UPSERT)) {
                for (String id : ids) {
                    put(insert, SETTLED, id, next, Optional.of(run));
                }
            }
            return next;
        });
    }

    /** The oldest versions know only fixes and undos. */
    private static ConfigItem.Group group(ConfigChange change) {
        ConfigItem.Group group = ConfigItem.of(change.item()).group();
        boolean isNewerKind = change.kind().compareTo(ConfigChange.Kind.UNDO) > 0;
        return group == ConfigItem.Group.BASIC && isNewerKind ? ConfigItem.Group.SYSTEM : group;
    }

    private List<ConfigChange> changes(String run, String cluster, long after) throws SQLException, StoreException {
        String accepted = ACCEPTED + cluster;
        List<Object> parameters = new ArrayList<>(keys(CHANGES, cluster));
        parameters.addAll(List.of(accepted, after));
        List<ConfigChange> changes = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT item, present, content, cluster FROM configuration WHERE cluster IN (%s) AND since > ? ORDER BY since, item"
                        .formatted(placeholders(parameters.size() - 1)),
                parameters,
                row -> {
                    Optional<String> text = row.getInt(2) == 1 ? Optional.of(row.getString(3)) : Optional.empty();
                    if (row.getString(4).equals(accepted)) {
                        acceptedFor(run, cluster, row.getString(1), text).ifPresent(changes::add);
                    } else {
                        changes.add(ofRun(cluster, row.getString(1), text));
                    }
                });
        return changes;
    }

    /**
     * A run can be approved days later. Work that scans have accepted meanwhile, under an earlier approval, stays watched.
     * What was compared with a later run can include changes that only its approval covers.
     */
    private static Optional<ConfigChange> acceptedFor(
            String run, String cluster, String stored, Optional<String> text) {
        String[] key = stored.split(" ", 2);
        boolean applies = key[1].equals(ConfigSnapshot.ACCEPTED)
                ? key[0].equals(run)
                : startOf(key[0]).compareTo(startOf(run)) <= 0;
        return Optional.of(new ConfigChange(cluster, "", ConfigChange.Kind.ACCEPTED, key[1], "", text))
                .filter(change -> applies);
    }

    /** A run ID has the time, which sorts as text, and a random part. */
    private static String startOf(String run) {
        return run.split("-", 2)[0];
    }

    private static ConfigChange ofRun(String cluster, String stored, Optional<String> text) {
        String[] key = stored.split(" ", 5);
        ConfigChange.Kind kind = Stream.of(ConfigChange.Kind.values())
                .filter(known -> known.name().equalsIgnoreCase(key[2]))
                .findFirst()
                .orElse(ConfigChange.Kind.FOUND);
        return new ConfigChange(cluster, key[0], kind, key[4], key[3], text);
    }

    private Map<String, String> items(List<String> keys, long seq) throws SQLException, StoreException {
        List<Object> parameters = new ArrayList<>(keys);
        parameters.add(seq);
        Map<String, String> items = new HashMap<>();
        Sql.query(
                connection,
                "SELECT item, content FROM configuration c WHERE cluster IN (%s) AND present = 1 AND since = "
                                .formatted(placeholders(keys.size()))
                        + "(SELECT MAX(since) FROM configuration v WHERE v.cluster = c.cluster AND v.item = c.item AND v.since <= ?)",
                parameters,
                row -> items.put(row.getString(1), row.getString(2)));
        return items;
    }

    private static String placeholders(int count) {
        return String.join(", ", Collections.nCopies(count, "?"));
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
