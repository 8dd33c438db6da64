package holdfast.model.retention;

import holdfast.model.retention.RetentionSetting.Location;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;

/** Keeps an undo or a rollback from deleting backups or logs. Each of them restores a file without lowering a retention. */
public final class HigherRetention {

    private static final String JOURNALD_LINE =
            "#.*|\\[Journal]|(Storage|MaxRetentionSec|SystemMaxUse|SystemMaxFiles)=.*";

    private HigherRetention() {}

    /**
     * Returns the earlier content of a file, with each retention that is higher in the present one. An empty content
     * stands for a missing file.
     */
    public static Optional<String> keptIn(String path, Optional<String> earlier, Optional<String> present) {
        if (present.isEmpty()) {
            return earlier;
        }
        if (earlier.isEmpty()) {
            // A fix creates the drop-in only to raise limits. Without the backup script, no backup is deleted.
            return path.equals(Location.JOURNALD) ? present.map(HigherRetention::journaldLimits) : earlier;
        }
        String text = earlier.get();
        for (RetentionSetting setting : RetentionSetting.in(path)) {
            text = raised(setting, text, present.get());
        }
        return Optional.of(text);
    }

    /** A custom template can have other settings too. */
    private static String journaldLimits(String dropIn) {
        return dropIn.lines().filter(line -> line.matches(JOURNALD_LINE)).collect(Collectors.joining("\n", "", "\n"));
    }

    private static String raised(RetentionSetting setting, String earlier, String present) {
        Optional<MatchResult> before = setting.find(earlier);
        Optional<MatchResult> now = setting.find(present);
        if (now.isEmpty()) {
            // A fix omits the age limit if the node has none.
            return setting == RetentionSetting.JOURNAL_AGE && before.isPresent()
                    ? earlier.replace(before.get().group() + "\n", "")
                    : earlier;
        }
        if (before.isEmpty()) {
            // A fix adds a line to the drop-in only to raise a limit of journald's other files.
            boolean isOfDropIn = RetentionSetting.in(Location.JOURNALD).contains(setting);
            return isOfDropIn ? earlier.stripTrailing() + "\n" + now.get().group() + "\n" : earlier;
        }
        boolean isHigher =
                setting.amountIn(present).orElse(0L) > setting.amountIn(earlier).orElse(0L);
        return isHigher ? setting.setIn(earlier, now.get().group(1)).orElseThrow() : earlier;
    }
}
