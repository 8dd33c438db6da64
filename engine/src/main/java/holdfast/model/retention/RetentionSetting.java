package holdfast.model.retention;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A line that limits how much data a node keeps, in a file that a fix writes. Lowering its value deletes data. */
public enum RetentionSetting {
    BACKUPS(Location.BACKUP_SCRIPT, "^keep=['\"]?(\\d{1,6})['\"]?(?:\\h+#.*)?\\h*$"),
    /** Proxmox VE's own stanza. A negative count keeps all files. */
    ACCESS_LOG_FILES(
            Location.LOGROTATE,
            "^[^#\\n]*/var/log/pveproxy/access\\.log[^{]*\\{[^}]*?^[ \\t]*rotate[ \\t=]+(-?\\d{1,9})"),
    JOURNAL_AGE(Location.JOURNALD, "^MaxRetentionSec=(.*)"),
    JOURNAL_SIZE(Location.JOURNALD, "^SystemMaxUse=(.*)"),
    JOURNAL_FILES(Location.JOURNALD, "^SystemMaxFiles=(\\d{1,10})$");

    /** The files with these settings. */
    public static final class Location {
        public static final String BACKUP_SCRIPT = "/etc/holdfast/backup.sh";
        public static final String LOGROTATE = "/etc/logrotate.d/pve";
        public static final String JOURNALD = "/etc/systemd/journald.conf.d/zz-holdfast-retention.conf";

        private Location() {}
    }

    private final String path;

    /** Its first group is the value. */
    private final Pattern line;

    RetentionSetting(String path, String line) {
        this.path = path;
        this.line = Pattern.compile(line, Pattern.MULTILINE);
    }

    static List<RetentionSetting> in(String path) {
        return List.of(values()).stream()
                .filter(setting -> setting.path.equals(path))
                .toList();
    }

    /** Returns the last occurrence, which is the effective one. */
    Optional<MatchResult> find(String text) {
        return line.matcher(text).results().reduce((_, later) -> later);
    }

    /** Returns how much a file's text keeps; empty if it lacks the setting, or the value is not recognized. */
    public Optional<Long> amountIn(String text) {
        return find(text).flatMap(found -> amount(found.group(1).replaceAll("\\s", "")));
    }

    private Optional<Long> amount(String value) {
        return switch (this) {
            case BACKUPS, JOURNAL_FILES -> Optional.of(Long.valueOf(value));
            case ACCESS_LOG_FILES -> Optional.of(value.startsWith("-") ? Long.MAX_VALUE : Long.parseLong(value));
            case JOURNAL_AGE ->
                JournaldUnits.SECONDS
                        .parse(value.equals("infinity") ? "0" : value)
                        .map(seconds -> seconds == 0 ? Long.MAX_VALUE : seconds);
            case JOURNAL_SIZE -> JournaldUnits.BYTES.parse(value);
        };
    }

    /** Returns a file's text with another value; empty if it lacks the setting. */
    public Optional<String> setIn(String text, String value) {
        return find(text).map(found -> text.substring(0, found.start(1)) + value + text.substring(found.end(1)));
    }
}
