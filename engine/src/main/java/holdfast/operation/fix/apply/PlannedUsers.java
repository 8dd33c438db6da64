package holdfast.operation.fix.apply;

import holdfast.model.access.UserEntry;
import holdfast.remote.remedy.Effect;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Compares a change of {@code user.cfg} with the edits that the steps of a run declare. */
record PlannedUsers(Map<UserEntry, String> before, Map<UserEntry, String> after, Map<UserEntry, String> planned) {

    static PlannedUsers of(List<Effect> effects, String before, String after) {
        Map<UserEntry, String> planned = UserEntry.all(before, effects);
        if (effects.stream().anyMatch(effect -> effect.kind().editsUsers())) {
            // Proxmox VE drops what it ignores with every write.
            planned.keySet().removeIf(entry -> entry.kind() == UserEntry.Kind.UNRECOGNIZED);
        }
        return new PlannedUsers(UserEntry.all(before), UserEntry.all(after), planned);
    }

    List<UserEntry> changed() {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(entry -> !Objects.equals(before.get(entry), after.get(entry)))
                .toList();
    }

    boolean isPlanned(UserEntry entry) {
        return Objects.equals(after.get(entry), planned.get(entry));
    }

    boolean explainsAll() {
        return changed().stream().allMatch(this::isPlanned);
    }
}
