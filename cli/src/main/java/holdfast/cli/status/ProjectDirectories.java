package holdfast.cli.status;

import holdfast.cli.settings.Settings;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the projects below a directory. */
final class ProjectDirectories {

    /** Enough for {@code sites/acme}, and quick in a home directory. */
    private static final int DEPTH = 2;

    private ProjectDirectories() {}

    /** Returns the directories with a project's settings, in alphabetical order. */
    static List<Path> below(Path directory) {
        return below(directory, DEPTH).sorted().toList();
    }

    private static Stream<Path> below(Path directory, int depth) {
        return subdirectories(directory).flatMap(child -> {
            if (Settings.isProject(child)) {
                return Stream.of(child);
            }
            return depth > 1 ? below(child, depth - 1) : Stream.empty();
        });
    }

    /** A directory that cannot be listed has none. */
    private static Stream<Path> subdirectories(Path directory) {
        return Stream.ofNullable(directory.toFile().listFiles())
                .flatMap(Stream::of)
                .filter(entry -> !entry.isHidden())
                .map(File::toPath)
                .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS));
    }
}
