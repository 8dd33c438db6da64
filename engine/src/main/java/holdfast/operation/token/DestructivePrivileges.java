package holdfast.operation.token;

import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The privileges with which a token can destroy data, stop guests or reconfigure a node, and what each one permits. */
public final class DestructivePrivileges {

    /** A privilege on the paths of a token's entries. */
    public record Kept(String privilege, List<String> paths, String permits) {}

    /** A privilege has an effect only on the paths that its objects are in. */
    private record Effect(String objects, String permits) {}

    private static final String GUESTS = "/|/(vms|pool)(/.*)?";
    private static final String NODES = "/|/nodes(/.*)?";

    private static final Map<String, Effect> EFFECTS = new TreeMap<>(Map.of(
            "Datastore.Allocate",
                    new Effect(
                            "/|/(storage|pool)(/.*)?",
                            "deleting disks and pruning backups, and on /storage itself removing storages"),
            "VM.Allocate", new Effect(GUESTS, "deleting guests"),
            "VM.Backup", new Effect(GUESTS, "deleting and restoring backups, on storages with Datastore.AllocateSpace"),
            "VM.Config.Disk", new Effect(GUESTS, "detaching and deleting disks"),
            "VM.PowerMgmt", new Effect(GUESTS, "stopping guests"),
            "VM.Snapshot", new Effect(GUESTS, "deleting snapshots and rolling guests back"),
            "VM.Snapshot.Rollback", new Effect(GUESTS, "rolling guests back"),
            "Sys.Console", new Effect("/", "stopping any guest through HA"),
            "Sys.Modify", new Effect(NODES, "changing the network, the firewall and the backup jobs"),
            "Sys.PowerMgmt", new Effect(NODES, "shutting down nodes")));

    static final Set<String> NAMES = Set.copyOf(EFFECTS.keySet());

    private DestructivePrivileges() {}

    static List<Kept> in(UserConfig config, Principal token, List<Grant> entries) {
        Permissions permissions = new Permissions(config);
        List<Kept> kept = new ArrayList<>();
        EFFECTS.forEach((privilege, effect) -> {
            List<String> paths = entries.stream()
                    .map(Grant::path)
                    .filter(path -> path.matches(effect.objects()))
                    .filter(path -> permissions.at(token, path).has(privilege))
                    .distinct()
                    .toList();
            if (!paths.isEmpty()) {
                kept.add(new Kept(privilege, paths, effect.permits()));
            }
        });
        return kept;
    }
}
