package holdfast.format.history;

import holdfast.base.text.Digests;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Part of migration 8: moves changes, accepted work and access events out of the table {@code configuration}. */
final class ChangeRowsMigration {

    /** The column {@code cluster}: the kind of row, the group of the item, and the cluster's key. */
    private static final Pattern KEY =
            Pattern.compile("(changes accepted|changes|access) (?:extended |sshd |certificate )?(.*)", Pattern.DOTALL);

    /** The column {@code item} of a change: the run, the step, the kind, the earlier digest, and the item. */
    private static final Pattern CHANGE = Pattern.compile("(\\S+) (\\d{9}) (\\w+) (\\S+) (.*)", Pattern.DOTALL);

    /** The item of an access event: its type, name, fingerprint and node. */
    private static final Pattern EVENT = Pattern.compile("/holdfast/access\t(\\w+)\t(.*?)\t(.*?)\t(.*)");

    private static final Pattern TOKEN = Pattern.compile("/etc/pve/user\\.cfg\tTOKEN\t([^\t]*)\t\t.*");
    private static final Pattern USER_ENABLED = Pattern.compile("/etc/pve/user\\.cfg\tUSER\t([^\t]*)\tenable\t.*");

    private final MigrationSql sql;

    /** Releases up to 0.1.1877 stored the event of a user or token only as a change, and later ones stored it twice. */
    private final Set<List<Object>> storedEvents = new HashSet<>();

    ChangeRowsMigration(MigrationSql sql) {
        this.sql = sql;
    }

    private record Change(
            String cluster,
            long since,
            String run,
            int step,
            String kind,
            String item,
            String digestBefore,
            @Nullable String content) {}

    private record Event(String type, String name, String fingerprint, String node, boolean hasEnded) {}

    void run() throws SQLException {
        sql.query(
                "SELECT cluster, item, since, CASE WHEN present = 1 THEN content END FROM configuration "
                        + "WHERE cluster LIKE 'changes %' OR cluster LIKE 'access %' ORDER BY since DESC",
                row -> move(row.getString(1), row.getString(2), row.getLong(3), row.getString(4)));
    }

    private void move(String storedKey, String storedItem, long since, @Nullable String content) throws SQLException {
        Matcher key = KEY.matcher(storedKey);
        if (!key.matches()) {
            return;
        }
        String kindOfRow = key.group(1);
        String cluster = key.group(2);
        Matcher fields = CHANGE.matcher(storedItem);
        if (kindOfRow.equals("changes accepted")) {
            insertAcceptedWork(cluster, storedItem, since, content);
        } else if (fields.matches()) {
            Change change = new Change(
                    cluster,
                    since,
                    fields.group(1),
                    Integer.parseInt(fields.group(2)),
                    fields.group(3).toUpperCase(Locale.ROOT),
                    fields.group(5),
                    fields.group(4),
                    content);
            if (kindOfRow.equals("changes")) {
                insertChange(change);
            }
            insertEvent(change);
        }
    }

    private void insertAcceptedWork(String cluster, String runAndItem, long since, @Nullable String content)
            throws SQLException {
        String[] parts = runAndItem.split(" ", 2);
        if (parts.length == 2) {
            sql.execute(
                    "INSERT INTO accepted_work VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
                    cluster,
                    parts[0],
                    parts[1],
                    since,
                    content);
        }
    }

    private void insertChange(Change change) throws SQLException {
        sql.insert(
                "config_change",
                change.cluster(),
                change.since(),
                change.run(),
                change.step(),
                change.kind(),
                change.item(),
                change.digestBefore(),
                change.content());
    }

    private void insertEvent(Change change) throws SQLException {
        Event event = event(change).orElse(null);
        if (event == null || !storedEvents.add(List.of(change.cluster(), change.run(), change.step(), event))) {
            return;
        }
        sql.insert(
                "access_event",
                change.cluster(),
                change.since(),
                change.run(),
                change.step(),
                change.kind(),
                event.type(),
                event.name(),
                event.fingerprint(),
                event.node(),
                event.hasEnded() ? 1 : 0);
    }

    /** Returns empty for a change that neither ends nor grants an access. */
    private static Optional<Event> event(Change change) {
        if (change.kind().equals("FOUND")) {
            return Optional.empty();
        }
        boolean isRemoved = change.content() == null;
        Matcher event = EVENT.matcher(change.item());
        if (event.matches()) {
            return Optional.of(new Event(event.group(1), event.group(2), event.group(3), event.group(4), isRemoved));
        }
        Matcher token = TOKEN.matcher(change.item());
        if (token.matches()) {
            return Optional.of(new Event("TOKEN", token.group(1), "", "", isRemoved));
        }
        Matcher user = USER_ENABLED.matcher(change.item());
        boolean wasEnabled = change.digestBefore().equals(Digests.sha256("1"));
        boolean isEnabled = "1".equals(change.content());
        if (user.matches() && wasEnabled != isEnabled) {
            return Optional.of(new Event("USER", user.group(1), "", "", wasEnabled));
        }
        return Optional.empty();
    }
}
