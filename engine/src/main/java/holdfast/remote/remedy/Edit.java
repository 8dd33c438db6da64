package holdfast.remote.remedy;

import java.util.List;
import java.util.Optional;

/**
 * A structured edit of a file that administrators and other programs also write. Unrelated lines, comments and their
 * order are preserved. Implementations are pure records, so that equal edits from several checks are merged.
 */
public interface Edit {

    /**
     * Returns the content after the edit, unchanged if there is nothing to do.
     *
     * @param current the current content; empty if the file does not exist
     * @throws EditException if the file cannot be parsed well enough to edit it
     */
    String apply(Optional<String> current) throws EditException;

    /** Describes the edit in one imperative sentence without a final period. */
    String purpose();

    /** Whether the file is removed instead of edited. */
    default boolean removesFile() {
        return false;
    }

    /** The octal mode of the file if the edit creates it. */
    default String mode() {
        return "0644";
    }

    /** Whether the check accepts this mode, instead of {@link #mode}, for a new file. */
    default boolean allowsMode(String mode) {
        return true;
    }

    /** Describes each condition of {@link #allowsMode}, if it rejects any mode. */
    default List<String> modeLimits() {
        return List.of(mode());
    }

    /** Whether the path may contain a symbolic link. Where a user can create one, it could point to any file. */
    default boolean followsLinks() {
        return true;
    }
}
