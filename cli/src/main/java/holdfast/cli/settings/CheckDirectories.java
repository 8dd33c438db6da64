package holdfast.cli.settings;

import holdfast.base.text.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Where check files are read without an option, and which ones are trusted. A check runs as root on every node. */
public final class CheckDirectories {

    /** The name of a directory of check files. */
    public static final String NAME = "checks.d";

    private CheckDirectories() {}

    /** Returns the user's directory, whether or not it exists. */
    public static Optional<Path> ofUser(Settings settings) {
        return settings.userFile().map(file -> file.toAbsolutePath().resolveSibling(NAME));
    }

    /** Returns the directory next to the project file or else in the working directory, whether or not it exists. */
    public static Path ofProject(Settings settings) {
        return settings.project()
                .map(file -> file.resolveSibling(NAME))
                .orElse(Path.of(NAME).toAbsolutePath());
    }

    public static boolean isProjectTrusted(Settings settings) {
        return isTrusted(settings, settings.project().orElse(Path.of("").toAbsolutePath()));
    }

    /** Returns the existing directories that are always read. */
    public static List<Path> standard(Settings settings) {
        List<Path> directories = new ArrayList<>();
        ofUser(settings).filter(Files::exists).ifPresent(directories::add);
        if (Files.exists(ofProject(settings)) && isProjectTrusted(settings)) {
            directories.add(ofProject(settings));
        }
        return directories;
    }

    /**
     * Returns why a check file or a directory of them is unsafe, and what to do. As with a project file, another owner
     * is accepted below a trusted directory.
     */
    public static Optional<String> unsafe(Settings settings, Path path) throws IOException {
        Path real = path.toRealPath();
        Path parent = real.getParent();
        for (Path entry : Files.isDirectory(real) || parent == null ? List.of(real) : List.of(real, parent)) {
            if (SettingsReader.isWorldWritable(entry)) {
                return Optional.of(
                        "%s is writable by every user, but checks run as root on the nodes; run: chmod o-w %s"
                                .formatted(entry, Shell.word(entry.toString())));
            }
            if (!SettingsReader.hasSafeOwner(entry) && !isTrusted(settings, entry)) {
                return Optional.of(
                        "%s is owned by another user, but checks run as root on the nodes; change its owner to you or root, or add its directory to the trust setting"
                                .formatted(entry));
            }
        }
        return Optional.empty();
    }

    private static boolean isTrusted(Settings settings, Path path) {
        return SettingsReader.isTrusted(path, settings.trust().orElse(null));
    }
}
