package holdfast.operation.journal;

import holdfast.base.text.Reasons;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/** Converts I/O errors to exceptions that say what failed and what to do. */
final class JournalErrors {

    private JournalErrors() {}

    static JournalException of(IOException problem, String action, Path path) {
        String reason = Reasons.of(problem);
        return new JournalException(
                problem, "cannot %s the journal %s: %s; %s", action, path, reason, advice(problem, reason));
    }

    private static String advice(IOException problem, String reason) {
        if (reason.contains("No space left") || reason.contains("quota")) {
            return "free some space, or set XDG_STATE_HOME to a directory on another disk";
        }
        if (problem instanceof FileAlreadyExistsException || problem instanceof NotDirectoryException) {
            return "move the conflicting file, or set XDG_STATE_HOME to another directory";
        }
        return "check the permissions, or set XDG_STATE_HOME to a directory that you own";
    }
}
