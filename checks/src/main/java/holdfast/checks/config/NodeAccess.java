package holdfast.checks.config;

import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.record.AccessEvents;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessEvent.Access;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Source;
import java.time.Instant;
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
record NodeAccess(Set<Access> keys, List<AccessEvent> recorded, AccessLedger ledger, Instant now, Policy policy) {

    private static final Probe<Map.Entry<Set<Access>, List<AccessEvent>>> ON_NODE =
            Probe.both(ConfigFiles.KEYS, AccessEvents.IF_READABLE, Map::entry);

    private static final Probe<Map.Entry<AccessLedger, Instant>> ON_CONTROLLER =
            Probe.both(new Probe.Several<>(List.of(), Source::accessLedger), new Probe.Now(), Map::entry);

    static Probe<NodeAccess> probe(Policy policy) {
        return Probe.both(
                ON_NODE,
                ON_CONTROLLER,
                (node, controller) -> new NodeAccess(
                        node.getKey(), node.getValue(), controller.getKey(), controller.getValue(), policy));
    }

    /** Whether this member's policy approves the key. */
    boolean lists(Access key) {
        for (Admin admin : policy.adminAccounts()) {
            if (admin.name().equals(key.name()) && admin.fingerprints().contains(key.fingerprint())) {
                return true;
            }
        }
        return policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).contains(key.fingerprint());
    }
}
