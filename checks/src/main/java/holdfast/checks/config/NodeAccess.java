package holdfast.checks.config;

import holdfast.model.access.AccessEvent;
import holdfast.model.access.AccessEvent.Access;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.operation.access.AccessEvents;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one member contributes to {@link ReturnedAccess}.
 *
 * @param keys those that its accounts accept now
 * @param recorded the events in its own records
 * @param policy its own policy
 */
record NodeAccess(Set<Access> keys, List<AccessEvent> recorded, AccessLedger ledger, Policy policy) {

    private static final Probe<Map.Entry<Set<Access>, List<AccessEvent>>> ON_NODE = Probe.both(
            ConfigFiles.KEYS, AccessEvents.IF_READABLE, Map::entry);

    private static final Probe<AccessLedger> LEDGER = new Probe.Several<>(List.of(), Source::accessLedger);

    static Probe<NodeAccess> probe(Policy policy) {
        return Probe.both(ON_NODE, LEDGER, (node, ledger) -> new NodeAccess(node.getKey(), node.getValue(), ledger, policy));
    }

    /** Whether this member's policy approves the key. */
    boolean lists(Access key) {
        for (Admin admin : policy.host().accounts()) {
            if (admin.name().equals(key.name()) && admin.fingerprints().contains(key.fingerprint())) {
                return true;
            }
        }
        return policy.sshd().authorizedKeys().contains(key.fingerprint());
    }
}
