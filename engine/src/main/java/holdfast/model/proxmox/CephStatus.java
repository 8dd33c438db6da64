package holdfast.model.proxmox;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.Value;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Ceph's health and pools. Only monitors that have quorum respond to these queries.
 *
 * @param health {@code HEALTH_OK}, {@code HEALTH_WARN} or {@code HEALTH_ERR}
 * @param warnings the summary of each health check that is not muted, such as {@code noout flag(s) set}
 */
public record CephStatus(String health, List<String> warnings, List<Pool> pools) {

    /**
     * A Ceph pool.
     *
     * @param size the number of replicas or chunks of each object
     * @param minSize how many of them must be available for I/O
     * @param needed how many of them contain the data: k of an erasure-coded pool if the input has it, otherwise 1
     */
    public record Pool(String name, int size, int minSize, int needed) {}

    /**
     * One of Ceph's health checks that currently fails.
     *
     * @param code such as {@code OSD_DOWN}
     */
    public record HealthCheck(String code, String message, boolean muted) {}

    /** Ceph 19.2.6 and 20.2.4 report these until the keys are migrated, which needs all nodes upgraded first. */
    public static final Set<String> KEY_MIGRATION = Set.of(
            "AUTH_INSECURE_KEYS_ALLOWED",
            "AUTH_INSECURE_KEYS_CREATABLE",
            "AUTH_INSECURE_SERVICE_TICKETS",
            "AUTH_INSECURE_CLIENT_KEY_TYPE",
            "AUTH_INSECURE_SERVICE_KEY_TYPE",
            "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE");

    private static final Duration LIMIT = Duration.ofSeconds(15);

    public static final Probe<CephStatus> PROBE = Probe.both(
            Probe.command(
                    "ceph.health",
                    "ceph health -f json --connect-timeout 5",
                    LIMIT,
                    output -> PmxcfsJson.object("ceph health", output.stdout())),
            Probe.command(
                    "ceph.pools",
                    "ceph osd pool ls detail -f json --connect-timeout 5",
                    LIMIT,
                    output -> pools(output.stdout())),
            CephStatus::of);

    public CephStatus {
        warnings = List.copyOf(warnings);
        pools = List.copyOf(pools);
    }

    public boolean healthy() {
        return health.equals("HEALTH_OK");
    }

    private static CephStatus of(Value.Mapping health, List<Pool> pools) {
        String status = PmxcfsJson.text(health, "status");
        if (!status.startsWith("HEALTH_")) {
            throw new IllegalArgumentException("ceph health reports no status");
        }
        return new CephStatus(
                status,
                checks(health).stream()
                        .filter(check -> !check.muted())
                        .map(HealthCheck::message)
                        .toList(),
                pools);
    }

    /** Parses the JSON of {@code ceph health} and {@code ceph osd pool ls detail}. */
    public static CephStatus parse(String health, String pools) {
        return of(PmxcfsJson.object("ceph health", health), pools(pools));
    }

    /** Returns the failing health checks in the JSON of {@code ceph health}. */
    public static List<HealthCheck> checks(String health) {
        return checks(PmxcfsJson.object("ceph health", health));
    }

    private static List<HealthCheck> checks(Value.Mapping health) {
        Value.Mapping checks = PmxcfsJson.inner(health, "checks");
        return checks.entries().keySet().stream()
                .map(code -> new HealthCheck(
                        code,
                        PmxcfsJson.text(PmxcfsJson.inner(PmxcfsJson.inner(checks, code), "summary"), "message"),
                        PmxcfsJson.text(PmxcfsJson.inner(checks, code), "muted").equals("true")))
                .toList();
    }

    private static List<Pool> pools(String json) {
        if (!(Json.read("ceph osd pool ls", json, new Problems()).orElse(null) instanceof Value.Sequence list)) {
            throw new IllegalArgumentException("ceph osd pool ls is not a JSON array");
        }
        List<Pool> pools = new ArrayList<>();
        for (Value item : list.items()) {
            if (!(item instanceof Value.Mapping pool)) {
                throw new IllegalArgumentException("ceph osd pool ls lists a pool that is not a JSON object");
            }
            pools.add(new Pool(
                    PmxcfsJson.text(pool, "pool_name"),
                    Integer.parseInt(PmxcfsJson.text(pool, "size")),
                    Integer.parseInt(PmxcfsJson.text(pool, "min_size")),
                    pool.get("k").isPresent() ? Integer.parseInt(PmxcfsJson.text(pool, "k")) : 1));
        }
        return pools;
    }
}
