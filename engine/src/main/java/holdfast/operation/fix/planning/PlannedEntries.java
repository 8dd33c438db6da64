package holdfast.operation.fix.planning;

import holdfast.base.text.PublicKeyLine;
import holdfast.inventory.Assignment;
import holdfast.model.record.EntryChange;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the fix of one check does to the keys and entries in one file.
 *
 * @param removedKeys fingerprints
 */
record PlannedEntries(
        TargetPlan target, PlannedCheck check, PlannedFile file, Set<String> removedKeys, List<EntryChange> changes) {

    /** Omits the files in which no entry changes. */
    static List<PlannedEntries> of(TargetPlan target) {
        List<PlannedEntries> all = new ArrayList<>();
        for (PlannedFile file : target.files()) {
            for (PlannedCheck check : target.checks()) {
                of(target, check, file).ifPresent(all::add);
            }
        }
        return all;
    }

    private static Optional<PlannedEntries> of(TargetPlan target, PlannedCheck check, PlannedFile file) {
        List<Change> steps = check.changes().stream()
                .filter(step -> step.paths().anyMatch(file.named()::equals))
                .toList();
        if (steps.isEmpty() || file.keptOnNode()) {
            return Optional.empty();
        }
        Optional<String> alone = editedAlone(file, steps);
        Set<String> keys = keys(file.before());
        keys.removeAll(keys(alone));
        keys.removeAll(keys(file.after()));
        List<EntryChange> changes = new ArrayList<>(EntryChange.ofFile(file.path(), file.before(), alone));
        changes.retainAll(EntryChange.ofFile(file.path(), file.before(), file.after()));
        return keys.isEmpty() && changes.isEmpty()
                ? Optional.empty()
                : Optional.of(new PlannedEntries(target, check, file, keys, changes));
    }

    /** Several checks can edit one file, and only the one that changes an entry is to be refused. */
    private static Optional<String> editedAlone(PlannedFile file, List<Change> steps) {
        Optional<String> text = file.before();
        for (Change step : steps) {
            if (!(step instanceof Change.EditFile edit) || edit.edit().removesFile()) {
                return file.after();
            }
            try {
                text = Optional.of(edit.edit().apply(text));
            } catch (EditException e) {
                return file.after();
            }
        }
        return text;
    }

    private static Set<String> keys(Optional<String> text) {
        Set<String> fingerprints = new LinkedHashSet<>();
        PublicKeyLine.in(text.orElse("")).forEach(key -> fingerprints.add(key.fingerprint()));
        return fingerprints;
    }

    /** The node on which the check failed. */
    Assignment node() {
        return target.verifiedOn().stream()
                .filter(node -> node.target().name().equals(check.node()))
                .findFirst()
                .orElse(target.executor());
    }

    /** Returns the hosts that the file applies to. */
    List<String> hosts() {
        return isShared(file.path())
                ? target.verifiedOn().stream().map(node -> node.target().name()).toList()
                : List.of(check.node());
    }

    static boolean isShared(String path) {
        return path.startsWith("/etc/pve/") && !path.startsWith("/etc/pve/nodes/");
    }

    /** The target of a refusal. */
    String place() {
        return isShared(file.path()) ? target.target() : check.node();
    }
}
