package holdfast.base.text;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.NoSuchElementException;
import java.util.Objects;

/** Describes exceptions for users, without Java class names. */
public final class Reasons {

    private Reasons() {}

    /** Returns why a file operation failed. The caller names the file. */
    public static String of(Exception problem) {
        return switch (problem) {
            case UncheckedIOException wrapper when wrapper.getCause() != null -> of(wrapper.getCause());
            case AccessDeniedException denied -> "permission denied";
            case FileAlreadyExistsException exists -> "the file already exists";
            case NoSuchFileException missing -> "no such file";
            case NotDirectoryException file -> "part of the path is not a directory";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> Objects.requireNonNullElse(problem.getMessage(), "I/O error");
        };
    }

    /** Returns why a parser rejected its input. */
    public static String ofParser(Throwable problem) {
        return switch (problem) {
            case StackOverflowError overflow -> "the data is too long or nested too deeply";
            case NumberFormatException number -> "invalid number";
            case IndexOutOfBoundsException index -> "a value is missing";
            case NoSuchElementException element -> "a value is missing";
            // The JVM's own messages ("Cannot invoke ...") name classes; those from requireNonNull are readable.
            case NullPointerException absent
            when String.valueOf(absent.getMessage()).startsWith("Cannot ") -> "a value is missing";
            default -> Objects.requireNonNullElse(problem.getMessage(), "unexpected format");
        };
    }
}
