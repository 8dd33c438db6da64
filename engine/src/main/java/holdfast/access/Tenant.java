package holdfast.access;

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
}
