package holdfast.journal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;

/** Converts I/O errors to exceptions that say what failed and what to do. */
final class Trouble {

    private Trouble() {}

    static JournalException of(IOException problem, String doing, Path path) {
        String reason = reason(problem);
        return new JournalException(
                problem, "cannot %s the journal %s: %s; %s", doing, path, reason, advice(problem, reason));
    }

    private static String reason(IOException problem) {
        return switch (problem) {
            case AccessDeniedException denied -> "permission denied";
            case FileAlreadyExistsException exists -> "the file already exists";
            case NoSuchFileException missing -> "no such file";
            case NotDirectoryException file -> "part of the path is not a directory";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default ->
                Optional.ofNullable(problem.getMessage())
                        .orElse(problem.getClass().getSimpleName());
        };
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
