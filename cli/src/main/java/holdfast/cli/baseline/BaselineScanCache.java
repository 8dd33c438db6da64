package holdfast.cli.baseline;

import holdfast.audit.baseline.ApprovedFleet;
import holdfast.audit.baseline.ScanApproval;
import holdfast.audit.scan.ScanCache;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.ProbeCommand;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives a scan its approvals from a baseline file, and everything else from the history. The history's approved runs and
 * fixes play no part, so every clone finds the same drift.
 */
final class BaselineScanCache implements ScanCache {

    private final ScanCache history;
    private final Optional<BaselineFile> file;
    private final Instant approvedAt;
    private final Optional<Review> committedReview;
    private final Queue<ScanApproval.ReadConfig> read = new ConcurrentLinkedQueue<>();

    private final KnownAuthorities approvedAuthorities;

    /** The key in the file, by the present storage key of a cluster. */
    private final Map<String, String> approvedKeys = new ConcurrentHashMap<>();

    /** Without a file, it only collects the configuration. */
    BaselineScanCache(ScanCache history, Optional<BaselineFile> file) {
        this.history = history;
        this.file = file;
        this.approvedAuthorities = approved().authorities();
        Optional<Path> existing =
                file.filter(named -> named.content().isPresent()).map(BaselineFile::path);
        this.approvedAt = existing.flatMap(LastCommit::ofChange).orElse(Instant.EPOCH);
        this.committedReview = existing.map(LastCommit::ofReview);
    }

    /** Returns the configuration that the finished scan has read. */
    List<ScanApproval.ReadConfig> read() {
        return List.copyOf(read);
    }

    Map<String, String> approvedKeys() {
        return Map.copyOf(approvedKeys);
    }

    private ApprovedFleet approved() {
        return file.map(BaselineFile::contentOrEmpty).orElse(ApprovedFleet.EMPTY);
    }

    @Override
    public ClusterIdentity recognize(ClusterIdentity present, List<String> hosts, Supplier<KeyedDigests> digests) {
        ClusterIdentity recorded = approvedAuthorities.identify(present);
        List<String> proven = approvedAuthorities.withUnrecordedKey(recorded, hosts).stream()
                .flatMap(key -> approved().config(key, hosts).stream())
                .filter(config -> KeyedDigests.of(config.items()).haveSameKeyAs(digests.get()))
                .map(config -> ConfigIdentity.authority(config.key()))
                .toList();
        ClusterIdentity cluster = history.recognize(recorded.having(proven), hosts, digests);
        approved()
                .config(cluster.storageKeys(), hosts)
                .ifPresent(config -> approvedKeys.put(cluster.storageKey(), config.key()));
        return cluster;
    }

    @Override
    public KnownAuthorities authorities() {
        return history.authorities().plus(approvedAuthorities);
    }

    /** Returns the later of an approval on this machine and a committed review. */
    @Override
    public Optional<Review> review() {
        return Stream.concat(history.review().stream(), committedReview.stream())
                .max(Comparator.comparing(Review::at));
    }

    @Override
    public Optional<ConfigSnapshot.Approved> approvedConfig(Optional<ClusterIdentity> cluster, List<String> hosts) {
        if (file.isEmpty()) {
            return history.approvedConfig(cluster, hosts);
        }
        List<String> keys = keys(cluster, hosts);
        return approved().config(keys, hosts).map(config -> config.asApproved(approvedAt, keys, List.of()));
    }

    @Override
    public AccessLedger accessLedger(Optional<ClusterIdentity> cluster, List<String> hosts) {
        AccessLedger stored = history.accessLedger(cluster, hosts);
        if (file.isEmpty() || hosts.isEmpty()) {
            return stored;
        }
        Set<String> settled =
                new HashSet<>(file.get().contentOrEmpty().returnedAccess().keySet());
        List<String> present = keys(cluster, hosts);
        SequencedSet<String> keys = new LinkedHashSet<>(stored.clusters());
        keys.addAll(approvedAuthorities.storageKeysOfHosts(ConfigIdentity.name(present.getLast()), hosts));
        keys.addAll(present);
        // A new approval must still count when only the file is left.
        keys.addLast(approved().approvedKey(present, hosts));
        return new AccessLedger(List.copyOf(keys), stored.events(), settled);
    }

    @Override
    public void keepConfig(
            Optional<ClusterIdentity> cluster,
            List<String> hosts,
            ConfigSnapshot config,
            Optional<ConfigSnapshot.Accepted> accepted) {
        read.add(new ScanApproval.ReadConfig(approved().approvedKey(keys(cluster, hosts), hosts), hosts, config));
        history.keepConfig(cluster, hosts, config, accepted.filter(work -> file.isEmpty()));
    }

    private static List<String> keys(Optional<ClusterIdentity> cluster, List<String> hosts) {
        return cluster.map(ClusterIdentity::storageKeys)
                .orElseGet(() -> List.of(ConfigIdentity.portable(ConfigIdentity.withoutCa("", hosts.getFirst()))));
    }

    @Override
    public ApiUsageHistory ofCluster(ClusterIdentity cluster) {
        return history.ofCluster(cluster);
    }

    @Override
    public Map<String, CachedProbeResult> ofMachine(String machine, Collection<ProbeCommand> commands) {
        return history.ofMachine(machine, commands);
    }

    @Override
    public void keep(String machine, Map<String, CachedProbeResult> outputs) {
        history.keep(machine, outputs);
    }
}
