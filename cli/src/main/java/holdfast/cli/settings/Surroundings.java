package holdfast.cli.settings;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Where settings are looked up.
 *
 * @param here the directory from which the project file is searched upward
 * @param home the user's home directory
 * @param own the user's settings file, whether or not it exists
 */
record Surroundings(Path here, Optional<Path> home, Optional<Path> own, Map<String, String> environment) {

    Surroundings {
        environment = Map.copyOf(environment);
    }

    static Surroundings ofProcess() {
        Map<String, String> environment = System.getenv();
        Optional<Path> home = absolute(environment.getOrDefault("HOME", ""));
        String chosen = System.getProperty(Settings.PROPERTY, "");
        Optional<Path> own = chosen.isEmpty()
                ? absolute(environment.getOrDefault("XDG_CONFIG_HOME", ""))
                        .or(() -> home.map(path -> path.resolve(".config")))
                        .map(path -> path.resolve("holdfast/config.yml"))
                : Optional.of(Path.of(chosen));
        return new Surroundings(Path.of("").toAbsolutePath(), home, own, environment);
    }

    /** The XDG specification requires relative paths to be ignored. */
    private static Optional<Path> absolute(String text) {
        try {
            return Optional.of(Path.of(text)).filter(Path::isAbsolute);
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }
}
