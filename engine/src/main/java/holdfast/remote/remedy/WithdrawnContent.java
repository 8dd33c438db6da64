package holdfast.remote.remedy;

import java.util.List;
import java.util.Optional;

/**
 * File content that an earlier release wrote and that damages a node. No fix, rollback or undo ever writes it.
 *
 * @param marker text within one line that identifies it
 * @param harm what it does, as a predicate
 * @param check the id of the check whose fix replaces it
 */
public record WithdrawnContent(String marker, String harm, String check) {

    public static final WithdrawnContent BACKUP_SCRIPT = new WithdrawnContent(
            "\"$database\" '.timeout 10000' '.backup config.db'",
            "opens the live config.db with SQLite, which damages pmxcfs",
            "backup.script");

    public static final List<WithdrawnContent> ALL = List.of(BACKUP_SCRIPT);

    /** The withdrawn content in a file, if there is any. */
    public static Optional<WithdrawnContent> in(Optional<String> text) {
        return text.flatMap(content ->
                ALL.stream().filter(one -> content.contains(one.marker())).findFirst());
    }
}
