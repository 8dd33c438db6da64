package holdfast.model.access;

import holdfast.remote.probe.Probe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves the policy's lists of exempted guests, whose entries are IDs or {@code pool:NAME}.
 *
 * @param pools each guest's own pool, by guest ID
 */
public record GuestPools(Map<String, String> pools) {

    private static final String POOL = "pool:";
    private static final Probe<GuestPools> NOT_READ =
            new Probe.Several<>(List.of(), source -> new GuestPools(Map.of()));
    private static final Probe<GuestPools> PROBE = new Probe.Excerpt<>(AccessFiles.PROBE, files -> of(files.config()));

    /** Reads the pools only if the list names one. */
    public static Probe<GuestPools> probe(List<String> exempt) {
        return exempt.stream().anyMatch(entry -> entry.startsWith(POOL)) ? PROBE : NOT_READ;
    }

    private static GuestPools of(UserConfig config) {
        Map<String, String> pools = new HashMap<>();
        config.pools().forEach((name, pool) -> pool.guests().forEach(guest -> pools.put(guest.toString(), name)));
        return new GuestPools(pools);
    }

    /** Returns the guest as a result names its exemption; empty if the list does not include it. */
    public Optional<String> exemption(List<String> exempt, String id) {
        return exempt.contains(id)
                ? Optional.of(id)
                : Optional.ofNullable(pools.get(id))
                        .map(POOL::concat)
                        .filter(exempt::contains)
                        .map(pool -> id + " in " + pool);
    }
}
