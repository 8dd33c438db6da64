package holdfast.cli.baseline;

import holdfast.audit.baseline.ApprovedFleet;
import holdfast.checks.config.OwnChanges;
import holdfast.inventory.Assignment;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RoutineChangeRule;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Adds what a fix, an undo or an offboarding has declared and confirmed to the configuration in a baseline file.
 *
 * @param approvedKeys the key in the file for each cluster that the run has scanned, by its present storage key
 */
record ChangeApproval(List<ConfigChange> changes, List<Assignment> nodes, Map<String, String> approvedKeys) {

    ApprovedFleet addTo(ApprovedFleet fleet) {
        boolean acceptsRoutine = nodes.stream()
                .allMatch(node -> node.policy().get(PolicyKeys.CONFIG_ROUTINE_CHANGES) == RoutineChangeRule.ACCEPT);
        Map<String, List<ConfigChange>> byKey = changesByApprovedKey(fleet);
        List<ApprovedFleet.Config> configs = new ArrayList<>();
        for (ApprovedFleet.Config config : fleet.configs()) {
            List<ConfigChange> own = byKey.getOrDefault(config.key(), List.of());
            if (own.isEmpty()) {
                configs.add(config);
            } else {
                OwnChanges after = OwnChanges.appliedTo(
                        config.asApproved(Instant.EPOCH, List.of(config.key()), own), acceptsRoutine);
                configs.add(new ApprovedFleet.Config(config.key(), config.hosts(), after.items(), after.userEntries()));
            }
        }
        return fleet.with(configs);
    }

    private Map<String, List<ConfigChange>> changesByApprovedKey(ApprovedFleet fleet) {
        Map<String, String> keys = new HashMap<>(approvedKeys);
        return changes.stream()
                .filter(change -> !AccessEvent.isOnlyEvent(change))
                .map(ChangeApproval::asDeclared)
                .collect(Collectors.groupingBy(
                        change -> keys.computeIfAbsent(change.cluster(), cluster -> approvedKey(fleet, cluster))));
    }

    /** The commit of the file approves a change of access, so the policy need not accept it as routine work. */
    private static ConfigChange asDeclared(ConfigChange change) {
        return change.kind() == ConfigChange.Kind.ACCESS
                ? new ConfigChange(
                        change.cluster(),
                        change.run(),
                        ConfigChange.Kind.FIX,
                        change.item(),
                        change.before(),
                        change.after())
                : change;
    }

    /** The file keeps its key when the CA is renewed. Adding changes under that key approves no other CA. */
    private String approvedKey(ApprovedFleet fleet, String cluster) {
        List<String> hosts = nodes.stream().map(node -> node.target().name()).toList();
        List<String> candidates = fleet.authorities().storageKeysOfHosts(ConfigIdentity.name(cluster), hosts);
        return candidates.size() == 1 ? candidates.getFirst() : cluster;
    }
}
