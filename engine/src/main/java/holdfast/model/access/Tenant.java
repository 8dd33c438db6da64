package holdfast.model.access;

import java.util.List;
import java.util.Optional;

/**
 * A party that shares a cluster with others, and its resources.
 *
 * @param name its name in reports
 * @param members groups, users and tokens
 * @param pools its pools, including their members and nested pools
 * @param storages the storages that it may use
 * @param paths additional ACL paths, including everything below them
 * @param limits the resources that its guests may have in total
 */
public record Tenant(
        String name,
        List<Principal> members,
        List<String> pools,
        List<String> storages,
        List<String> paths,
        Limits limits) {

    /** A tenant's limits; an empty one is unlimited. */
    public record Limits(Optional<Integer> memoryGib, Optional<Integer> cores, Optional<Integer> diskGib) {}

    public Tenant {
        members = List.copyOf(members);
        pools = List.copyOf(pools);
        storages = List.copyOf(storages);
        paths = List.copyOf(paths);
    }

    /** Whether a guest is in one of its pools, or below one of its paths. */
    public boolean owns(int guest, UserConfig config) {
        return paths.stream().anyMatch(path -> isBelow("/vms/" + guest, path))
                || config.pools().values().stream()
                        .anyMatch(pool -> pool.guests().contains(guest) && owns(pool));
    }

    /** Whether a pool is one of its pools, or nested in one. */
    public boolean owns(UserConfig.Pool pool) {
        return pools.stream().anyMatch(name -> isBelow(pool.name(), name));
    }

    /** Whether a path or pool name equals another or is below it. */
    public static boolean isBelow(String path, String above) {
        return path.equals(above) || path.startsWith(above.endsWith("/") ? above : above + "/");
    }
}
