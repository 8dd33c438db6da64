package holdfast.output.store;

import holdfast.audit.result.Series;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.KnownAuthorities.Origin;
import holdfast.remote.cached.KnownAuthorities.Sighting;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the CA certificates that hosts have had, and their keys. */
public final class HostAuthorities {

    private static final String UPSERT = """
            INSERT INTO host_authority (series, host, cluster, ca_key) VALUES (?, ?, ?, ?)
            ON CONFLICT (series, host, cluster) DO UPDATE SET ca_key = excluded.ca_key""";

    private final Transactions transactions;

    HostAuthorities(Transactions transactions) {
        this.transactions = transactions;
    }

    /**
     * Returns what the scans of all fleets have seen.
     *
     * @param series one of the fleet that asks
     * @throws StoreException if the database cannot be read
     */
    public KnownAuthorities read(Series series) throws StoreException {
        return transactions.reading("read", () -> known(series));
    }

    KnownAuthorities known(Series series) throws SQLException, StoreException {
        Map<String, String> fleets = new HashMap<>();
        List<Sighting> all = new ArrayList<>();
        Sql.query(transactions.connection, "SELECT * FROM host_authority ORDER BY cluster, host", List.of(), row -> {
            String fleet = fleets.computeIfAbsent(
                    row.getString("series"), text -> Series.parse(text).fleet());
            all.add(Sighting.of(
                    row.getString("cluster"),
                    Optional.ofNullable(row.getString("ca_key")),
                    row.getString("host"),
                    fleet.equals(series.fleet()) ? Origin.THIS_FLEET : Origin.OTHER_FLEET));
        });
        return KnownAuthorities.of(all);
    }

    /**
     * Returns the digests in the latest configuration under a storage key.
     *
     * @throws StoreException if the database cannot be read
     */
    public KeyedDigests digests(String cluster) throws StoreException {
        return transactions.reading(
                "read", () -> KeyedDigests.of(new ConfigVersions(transactions).at(cluster, Long.MAX_VALUE)));
    }

    /**
     * Stores what a scan has seen.
     *
     * @throws StoreException if the database cannot be written
     */
    public void add(Series series, Collection<Sighting> seen) throws StoreException {
        transactions.writing("written", () -> {
            for (Sighting one : seen) {
                Sql.update(
                        transactions.connection,
                        UPSERT,
                        series.plain().text(),
                        one.host(),
                        one.storageKey(),
                        one.caKey());
            }
            return seen.size();
        });
    }
}
