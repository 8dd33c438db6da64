package holdfast.base.template;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.yaml.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The user's custom templates. They are read once, so that the applied change cannot differ from the plan. */
final class CustomTemplates {

    /** The maximum template size in bytes. */
    private static final int LIMIT = 64 << 10;

    private static final int MAX_FILES = 1000;

    /**
     * A custom template.
     *
     * @param file the path, based on the directory as the user gave it
     */
    record CustomTemplate(Path file, String source) {}

    private CustomTemplates() {}

    /** Returns every file by its relative path, such as {@code sshd/root-login.conf.ftl}. */
    static Map<String, CustomTemplate> read(Path directory, Problems problems) {
        Map<String, CustomTemplate> found = new TreeMap<>();
        try (Stream<Path> walk = Files.walk(directory, 4)) {
            Path root = directory.toRealPath();
            List<Path> files = walk.filter(path -> !path.equals(directory))
                    .filter(path -> !isHidden(directory.relativize(path)))
                    .filter(path -> Files.isSymbolicLink(path) || !Files.isDirectory(path))
                    .limit(MAX_FILES + 1L)
                    .sorted()
                    .toList();
            if (files.size() > MAX_FILES) {
                problems.add(
                        SourceLocation.in(directory.toString()),
                        "contains more than 1000 files, which is too many for a template directory");
                return Map.of();
            }
            files.forEach(file -> read(root, file, problems)
                    .ifPresent(source ->
                            found.put(directory.relativize(file).toString(), new CustomTemplate(file, source))));
        } catch (IOException | UncheckedIOException e) {
            problems.add(
                    SourceLocation.in(directory.toString()),
                    Files.isDirectory(directory)
                            ? "cannot be read: " + e.getMessage()
                            : "not a directory; --templates requires a directory with files such as sshd/root-login.conf.ftl");
        }
        return found;
    }

    /** Whether the file is a dotfile or backup left by an editor or version control. */
    private static boolean isHidden(Path relative) {
        for (Path part : relative) {
            if (part.toString().startsWith(".") || part.toString().endsWith("~")) {
                return true;
            }
        }
        return false;
    }

    private static Optional<String> read(Path root, Path file, Problems problems) {
        SourceLocation where = SourceLocation.in(file.toString());
        try {
            Path real = file.toRealPath();
            if (!real.startsWith(root)) {
                problems.add(where, "this symbolic link points outside the template directory; copy the file instead");
                return Optional.empty();
            }
            if (!Files.isRegularFile(real)) {
                problems.add(where, "not a regular file");
                return Optional.empty();
            }
            byte[] bytes;
            try (InputStream input = Files.newInputStream(real)) {
                bytes = input.readNBytes(LIMIT + 1);
            }
            if (bytes.length > LIMIT) {
                problems.add(where, "exceeds the template size limit of 64 KiB");
                return Optional.empty();
            }
            return TextFile.decode(bytes, file.toString(), problems);
        } catch (IOException e) {
            problems.add(where, "cannot be read: " + e.getMessage());
        }
        return Optional.empty();
    }
}
