package holdfast.format.history;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Part of migration 8: converts the failures that channels have received to version 2 of the notification state, which
 * says what was not recorded. A state is a fingerprint, followed by lines that start with a letter for their kind.
 */
final class ChannelRowsMigration {

    private static final Pattern FINGERPRINT = Pattern.compile("[0-9a-f]{32}");

    private final MigrationSql sql;
    private final List<Failure> failures = new ArrayList<>();

    /** The stored findings of the failures without subjects, by check and fingerprint. */
    private final Map<List<String>, JsonNode> findings = new HashMap<>();

    ChannelRowsMigration(MigrationSql sql) {
        this.sql = sql;
    }

    private record Failure(String series, String channel, String name, List<String> lines) {

        /** The name is the kind of condition, its scope, its subject and its check. */
        String check() {
            return name.substring(name.lastIndexOf('\t') + 1);
        }

        List<String> checkAndFingerprint() {
            return List.of(check(), lines.getFirst());
        }

        boolean lacksSubjects() {
            return lines.stream().noneMatch(line -> line.startsWith("s "));
        }

        boolean lacksChanges() {
            return check().equals("config.drift") && lines.stream().noneMatch(line -> line.startsWith("c "));
        }
    }

    void run() throws SQLException {
        sql.query("SELECT series, channel, name, state FROM notification_state", row -> {
            List<String> lines = List.of(row.getString(4).split("\n", -1));
            if (FINGERPRINT.matcher(lines.getFirst()).matches()) {
                failures.add(new Failure(row.getString(1), row.getString(2), row.getString(3), lines));
            }
        });
        readFindings();
        for (Failure failure : failures) {
            List<String> lines = converted(failure);
            if (!lines.equals(failure.lines())) {
                sql.execute(
                        "UPDATE notification_state SET state = ? WHERE series = ? AND channel = ? AND name = ?",
                        String.join("\n", lines),
                        failure.series(),
                        failure.channel(),
                        failure.name());
            }
        }
    }

    private void readFindings() throws SQLException {
        List<Failure> incomplete =
                failures.stream().filter(Failure::lacksSubjects).toList();
        Set<List<String>> wanted =
                Set.copyOf(incomplete.stream().map(Failure::checkAndFingerprint).toList());
        for (String check : incomplete.stream().map(Failure::check).distinct().toList()) {
            sql.query(
                    """
                    SELECT t.body, c.patch
                    FROM slot s JOIN change c ON c.slot = s.id JOIN content t ON t.id = c.content
                    WHERE s.item = ? ORDER BY c.run""",
                    row -> {
                        JsonNode finding = StoredJson.read(row.getBytes(1), row.getBytes(2));
                        List<String> key =
                                List.of(check, finding.path("fingerprint").asString(""));
                        if (wanted.contains(key)) {
                            findings.put(key, finding);
                        }
                    },
                    check);
        }
    }

    private List<String> converted(Failure failure) {
        List<String> lines = new ArrayList<>(failure.lines());
        // Version 1 ended a list of received changes with this line, to distinguish it from none being recorded.
        lines.removeIf("c -"::equals);
        JsonNode finding = findings.get(failure.checkAndFingerprint());
        if (failure.lacksSubjects() && finding != null) {
            lines.add("r " + finding.path("severity").asString(""));
            lines.add("m " + finding.path("message").asString("").replace('\n', ' '));
        }
        if (failure.lacksChanges()) {
            lines.add("c not-recorded");
        }
        return lines;
    }
}
