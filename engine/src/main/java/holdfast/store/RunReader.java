package holdfast.store;

import holdfast.report.json.JsonParts;
import holdfast.report.json.JsonReader;
import holdfast.result.ClusterResult;
import holdfast.result.Finding;
import holdfast.result.NodeResult;
import holdfast.result.Run;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/** Reassembles a stored run within one transaction. */
final class RunReader implements AutoCloseable {

    private static final int SUBJECTS = 50;

    private final Connection connection;
    private final Link link;
    private final Patch patch = new Patch();
    private final Bodies bodies;
    private final Map<Integer, Map<String, Held>> held = new HashMap<>();
    private final Map<Integer, Finding> whole = new HashMap<>();

    RunReader(Connection connection, Link link) {
        this.connection = connection;
        this.link = link;
        this.bodies = new Bodies(connection);
    }

    private record Held(int content, byte @Nullable [] patch) {}

    /**
     * One subject in a run's roster.
     *
     * @param durationMillis the time spent on the node
     */
    record Seat(int subject, long durationMillis) {}

    /** Parses a roster. */
    static List<Seat> seats(String roster) throws StoreException {
        List<Seat> seats = new ArrayList<>();
        try {
            for (String seat : roster.isEmpty() ? new String[0] : roster.split(" ")) {
                int colon = seat.indexOf(':');
                seats.add(
                        colon < 0
                                ? new Seat(Integer.parseInt(seat), 0)
                                : new Seat(
                                        Integer.parseInt(seat.substring(0, colon)),
                                        Long.parseLong(seat.substring(colon + 1))));
            }
        } catch (NumberFormatException e) {
            throw new StoreException(e, "the list of nodes is invalid");
        }
        return seats;
    }

    /**
     * Reads the run.
     *
     * @throws StoreException if it is corrupt; the caller adds the run id to the message
     */
    Run read(Database database) throws SQLException, StoreException {
        List<Seat> seats = seats(link.roster());
        Map<Integer, String> kinds = new HashMap<>();
        Sql.query(
                connection,
                "SELECT id, kind FROM subject WHERE series = ?",
                List.of(link.series()),
                row -> kinds.put(row.getInt(1), row.getString(2)));
        List<NodeResult> nodes = new ArrayList<>();
        List<ClusterResult> clusters = new ArrayList<>();
        try {
            for (int from = 0; from < seats.size(); from += SUBJECTS) {
                List<Seat> some = seats.subList(from, Math.min(seats.size(), from + SUBJECTS));
                fetch(database, some);
                for (Seat seat : some) {
                    String shell = text(held(seat, Scope.ITSELF));
                    List<Finding> findings = findings(seat, shell);
                    if (Scope.CLUSTER.equals(kinds.get(seat.subject))) {
                        clusters.add(JsonParts.cluster(shell, findings));
                    } else {
                        nodes.add(JsonParts.node(shell, seat.durationMillis, findings));
                    }
                }
            }
            return JsonParts.run(link.body(), nodes, clusters);
        } catch (JsonReader.NoReport e) {
            throw new StoreException(e, "%s", e.why());
        } catch (DataFormatException e) {
            throw new StoreException(e, "a stored finding is corrupt: %s", String.valueOf(e.getMessage()));
        }
    }

    private void fetch(Database database, List<Seat> seats) throws SQLException, StoreException {
        held.clear();
        Sql.queryIn(
                connection,
                database.latest(link.seq()),
                seats.stream().map(Seat::subject).toList(),
                row -> held.computeIfAbsent(row.getInt(2), unused -> new HashMap<>())
                        .put(row.getString(3), new Held(row.getInt(4), row.getBytes(6))));
        Set<Integer> contents = new LinkedHashSet<>();
        for (Seat seat : seats) {
            for (Held one : held.getOrDefault(seat.subject, Map.of()).values()) {
                if (one.patch != null || !whole.containsKey(one.content)) {
                    contents.add(one.content);
                }
            }
        }
        bodies.fetch(contents);
    }

    private List<Finding> findings(Seat seat, String shell)
            throws SQLException, StoreException, DataFormatException, JsonReader.NoReport {
        List<Finding> findings = new ArrayList<>();
        for (String item : Scope.items(JsonParts.checks(shell))) {
            Held one = held(seat, item);
            Finding finding = one.patch == null ? whole.get(one.content) : null;
            if (finding == null) {
                finding = JsonReader.finding(text(one));
                if (one.patch == null) {
                    // Most nodes have identical findings, so share them in memory as on disk.
                    whole.put(one.content, finding);
                }
            }
            findings.add(finding);
        }
        return findings;
    }

    private Held held(Seat seat, String item) throws StoreException {
        Held one = held.getOrDefault(seat.subject, Map.of()).get(item);
        if (one == null) {
            throw new StoreException("a stored node or finding is missing");
        }
        return one;
    }

    private String text(Held one) throws SQLException, StoreException, DataFormatException {
        byte[] body = bodies.of(one.content);
        return new String(one.patch == null ? body : patch.apply(body, one.patch), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        patch.close();
    }
}
