package holdfast.checks.config;

import holdfast.base.text.Plural;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The approved configuration with the changes of the confirmed fixes since then.
 *
 * @param runs the runs that changed the items which differ from the approved ones, the latest first
 */
record ExpectedConfig(Map<String, String> items, List<String> runs) {

    private static final int SHOWN = 3;

    static ExpectedConfig of(ConfigSnapshot.Approved approved) {
        Map<String, String> items = new HashMap<>(approved.items());
        Set<List<String>> earlier = new HashSet<>();
        List<ConfigChange> applied = new ArrayList<>();
        for (ConfigChange change : approved.changes()) {
            String item = change.item();
            String after = ConfigChange.digest(change.after().orElse(null));
            // A fix of an already modified file keeps that modification. An undo may only restore an expected text.
            if (change.before().equals(ConfigChange.digest(items.get(item)))
                    && (change.kind() == ConfigChange.Kind.FIX || earlier.contains(List.of(item, after)))) {
                earlier.add(List.of(item, change.before()));
                change.after().ifPresentOrElse(text -> items.put(item, text), () -> items.remove(item));
                applied.addFirst(change);
                if (Objects.equals(items.get(item), approved.items().get(item))) {
                    applied.removeIf(reverted -> reverted.item().equals(item));
                }
            }
        }
        return new ExpectedConfig(
                items, applied.stream().map(ConfigChange::run).distinct().toList());
    }

    /** The clause that follows the approved run in a message; empty without fixes. */
    String exception() {
        return runs.isEmpty()
                ? ""
                : ", except for the changes of holdfast %s %s"
                        .formatted(Plural.of(runs.size(), "run", "runs"), Plural.list(runs, SHOWN));
    }
}
