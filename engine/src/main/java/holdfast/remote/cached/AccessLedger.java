package holdfast.remote.cached;

import java.util.List;
import java.util.Set;

/**
 * What the controller's history has about the access that runs have ended and granted in one cluster. It does not depend
 * on an approved run, and it survives the loss of a node.
 *
 * @param clusters the storage keys that the cluster has had, also with other CAs, and with the present one last
 * @param events oldest first
 * @param settled the IDs of the returned accesses that an operator has approved
 */
public record AccessLedger(List<String> clusters, List<AccessEvent> events, Set<String> settled) {

    public static final AccessLedger EMPTY = new AccessLedger(List.of(""), List.of(), Set.of());
}
