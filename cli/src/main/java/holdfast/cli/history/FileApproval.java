package holdfast.cli.history;

import holdfast.audit.baseline.ApprovedFleet;
import holdfast.audit.baseline.ScanApproval;
import holdfast.audit.check.ConfigNotes;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.cli.baseline.BaselineFile;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KnownAuthorities;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Writes a stored scan to a baseline file. */
record FileApproval(Store store, Run run) {

    /**
     * Writes the file, if the run's project has one or if one is named.
     *
     * @param out replaces the project's file as the destination
     * @return the line that shows what to do with the file
     */
    Optional<String> write(Optional<Path> out, List<ConfigNotes.Change> returnedAccess) throws StoreException {
        Optional<Path> ofProject = BaselineFile.ofRun(run);
        if (out.isEmpty() && ofProject.isEmpty()) {
            return Optional.empty();
        }
        BaselineFile target = BaselineFile.read(out.or(() -> ofProject).orElseThrow());
        ApprovedFleet earlier =
                (out.isEmpty() ? target : ofProject.map(BaselineFile::read).orElse(target)).contentOrEmpty();
        boolean hasChanged = target.write(new ScanApproval(earlier, run).with(configs(earlier), returnedAccess));
        if (ofProject.isEmpty()) {
            return Optional.of("wrote %s; to use it, name it as the baseline in holdfast.yml, and commit both"
                    .formatted(target.path()));
        }
        return Optional.of(hasChanged ? "to commit: " + target.path() : target.path() + " is unchanged");
    }

    private List<ScanApproval.ReadConfig> configs(ApprovedFleet earlier) throws StoreException {
        Map<String, String> keys = store.configBaselines().keysOfHosts(run.id());
        Map<String, List<String>> hostsByKey = new HashMap<>();
        for (NodeResult node : run.nodes()) {
            String key = keys.getOrDefault(node.name(), ConfigIdentity.NOT_RECORDED);
            if (node.state() == NodeResult.State.OK && !key.equals(ConfigIdentity.NOT_RECORDED)) {
                hostsByKey.computeIfAbsent(key, first -> new ArrayList<>()).add(node.name());
            }
        }
        KnownAuthorities known = store.hostAuthorities().read(run.context().series());
        List<ScanApproval.ReadConfig> configs = new ArrayList<>();
        for (Map.Entry<String, List<String>> hosts : hostsByKey.entrySet()) {
            Map<String, String> items = store.configBaselines()
                    .at(run.id(), hosts.getKey())
                    .map(ConfigSnapshot.Approved::items)
                    .orElse(Map.of());
            if (!items.isEmpty()) {
                String key = earlier.approvedKey(
                        known.storageKeysOf(ConfigIdentity.portable(hosts.getKey())), hosts.getValue());
                Set<String> unread = earlier.config(key, hosts.getValue())
                        .map(old -> unreadOwners(old, items))
                        .orElse(Set.of());
                configs.add(new ScanApproval.ReadConfig(
                        key, hosts.getValue(), new ConfigSnapshot(new TreeMap<>(items), unread)));
            }
        }
        return configs;
    }

    /** The history of a new clone has no items of a member that the run did not read, or of that member's guests. */
    private Set<String> unreadOwners(ApprovedFleet.Config old, Map<String, String> items) {
        boolean hasAllHosts = run.context().series().limit().isEmpty()
                && run.unread().stream().noneMatch(old.hosts()::contains);
        if (hasAllHosts) {
            return Set.of();
        }
        Set<String> unread = owners(old.items());
        unread.removeAll(owners(items));
        return unread;
    }

    private static Set<String> owners(Map<String, String> items) {
        Set<String> owners = new HashSet<>();
        items.keySet().forEach(key -> ConfigItem.of(key).owner().ifPresent(owners::add));
        return owners;
    }
}
