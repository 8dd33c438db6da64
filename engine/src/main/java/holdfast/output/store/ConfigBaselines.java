package holdfast.output.store;

import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import holdfast.output.store.ConfigChangeLog.Sequenced;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads what {@code config.drift} compares with: the watched items of a run, and the expected changes since then. */
public final class ConfigBaselines {

    private final Transactions transactions;

    ConfigBaselines(Transactions transactions) {
        this.transactions = transactions;
    }

    /**
     * Returns a cluster's configuration as it was last seen when a run was stored; empty if the run did not include it.
     *
     * @throws StoreException if the database cannot be read
     */
    public Optional<ConfigSnapshot.Approved> at(String run, String cluster) throws StoreException {
        return at(run, cluster, List.of(cluster));
    }

    /**
     * Like {@link #at(String, String)}, for hosts whose key may have changed since.
     *
     * @param approved their storage key in the run
     * @param present the storage keys of their present cluster, with the present one last
     * @throws StoreException if the database cannot be read
     */
    public Optional<ConfigSnapshot.Approved> at(String run, String approved, List<String> present)
            throws StoreException {
        return transactions.reading("read", () -> {
            ChainEntry entry = entry(run).orElse(null);
            if (entry == null) {
                return Optional.empty();
            }
            Set<String> keys = new LinkedHashSet<>(List.of(approved));
            keys.addAll(present);
            Instant at = Instant.ofEpochMilli(entry.at());
            return Optional.of(ConfigSnapshot.Approved.of(
                    run, at, items(approved, entry), changesAfter(entry, keys), approved, present));
        });
    }

    /**
     * Returns the key of each host's cluster when a run was stored. It can be {@link ConfigIdentity#NOT_RECORDED}.
     *
     * @throws StoreException if the database cannot be read
     */
    public Map<String, String> keysOfHosts(String run) throws StoreException {
        return transactions.reading("read", () -> {
            ChainEntry entry = entry(run).orElse(null);
            return entry == null ? Map.of() : new HostClusters(transactions).at(entry.series(), entry.seq());
        });
    }

    /** A storage key names one certificate. If the run has not recorded its item, a later scan may have. */
    private Map<String, String> items(String cluster, ChainEntry entry) throws SQLException, StoreException {
        ConfigVersions versions = new ConfigVersions(transactions);
        Map<String, String> items = versions.at(cluster, entry.seq());
        if (!items.isEmpty() && !items.containsKey(ConfigSnapshot.AUTHORITY)) {
            items.computeIfAbsent(ConfigSnapshot.AUTHORITY, versions.at(cluster, Long.MAX_VALUE)::get);
        }
        return items;
    }

    /** Within one run, the accepted work precedes the run's own changes. */
    private List<ConfigChange> changesAfter(ChainEntry entry, Set<String> keys) throws SQLException, StoreException {
        List<Sequenced> all = new ArrayList<>();
        for (String cluster : keys) {
            all.addAll(new AcceptedWorkLog(transactions).after(cluster, entry));
            all.addAll(new ConfigChangeLog(transactions).after(cluster, entry.seq()));
        }
        all.sort(Comparator.comparingLong(Sequenced::seq));
        return all.stream().map(Sequenced::change).toList();
    }

    /** Returns empty for a run that did not show the differences, because it cannot approve them. */
    private Optional<ChainEntry> entry(String run) throws SQLException, StoreException {
        List<ChainEntry> found =
                ChainEntry.select(transactions.connection, "WHERE kind = 'run' AND run = ?", List.of(run));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try {
            List<String> checks = JsonParts.run(found.getFirst().body()).checks();
            return checks.contains("config.drift") ? Optional.of(found.getFirst()) : Optional.empty();
        } catch (JsonReader.InvalidReportException e) {
            throw new StoreException("run %s is damaged: check the history with holdfast history verify", run);
        }
    }
}
