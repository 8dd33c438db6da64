package holdfast.cli.settings;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Where settings are looked up.
 *
 * @param workingDirectory the directory from which the project file is searched upward
 * @param home the user's home directory
 * @param userFile the user's settings file, whether or not it exists
 */
record SettingsLocations(
        Path workingDirectory, Optional<Path> home, Optional<Path> userFile, Map<String, String> environment) {

    SettingsLocations {
        environment = Map.copyOf(environment);
    }

    static SettingsLocations ofProcess() {
        Map<String, String> environment = System.getenv();
        Optional<Path> home = absolute(environment.getOrDefault("HOME", ""));
        String chosen = System.getProperty(Settings.PROPERTY, "");
        Optional<Path> userFile = chosen.isEmpty()
                ? absolute(environment.getOrDefault("XDG_CONFIG_HOME", ""))
                        .or(() -> home.map(path -> path.resolve(".config")))
                        .map(path -> path.resolve("holdfast/config.yml"))
                : Optional.of(Path.of(chosen));
        return new SettingsLocations(Path.of("").toAbsolutePath(), home, userFile, environment);
    }

    /** The XDG specification requires relative paths to be ignored. */
    private static Optional<Path> absolute(String text) {
        try {
            return Optional.of(Path.of(text)).filter(Path::isAbsolute);
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    SettingsLocations in(Path directory) {
        return new SettingsLocations(directory, home, userFile, environment);
    }
}
