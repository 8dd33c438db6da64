package holdfast.cli.console;

import holdfast.base.problem.Problems;
import holdfast.base.text.Reasons;
import holdfast.base.yaml.DecodedText;
import holdfast.base.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** A user's file that is rewritten with its original encoding, byte order mark and line endings. */
public record EditedFile(Path path, DecodedText original) {

    public static EditedFile read(Path path) {
        try {
            Problems problems = new Problems();
            DecodedText text = TextFile.decodeForEdit(Files.readAllBytes(path), path.toString(), problems)
                    .orElse(DecodedText.EMPTY);
            problems.throwIfAny();
            return new EditedFile(path, text);
        } catch (IOException e) {
            throw new UsageError("cannot read %s: %s".formatted(path, Reasons.of(e)));
        }
    }

    /** Returns the content as it was read, with LF line endings. */
    public String text() {
        return original.text();
    }

    public void requireWritable() {
        if (!Files.isWritable(path)) {
            throw new UsageError("%s is not writable; change its permissions, or edit it manually".formatted(path));
        }
    }

    /** Replaces the content, unless the file has changed since it was read. */
    public void write(String content) {
        requireWritable();
        replace(text(), content);
    }

    /** Restores the original content, unless the file has changed since {@link #write}. */
    public void restore(String written) {
        replace(written, text());
    }

    private void replace(String before, String after) {
        try {
            // The directory of a symbolic link need not be writable.
            new OutputFile("file", Files.isSymbolicLink(path) ? path.toRealPath() : path)
                    .check(true)
                    .edit(present -> Arrays.equals(present, original.encode(before)), original.encode(after));
        } catch (IOException e) {
            throw new UsageError("cannot write %s: %s".formatted(path, Reasons.of(e)));
        }
    }
}
