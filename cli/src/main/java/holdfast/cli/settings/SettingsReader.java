package holdfast.cli.settings;

import holdfast.cli.settings.Setting.Level;
import holdfast.problem.Problems;
import holdfast.problem.Where;
import holdfast.text.Clean;
import holdfast.yaml.TextFile;
import holdfast.yaml.Value;
import holdfast.yaml.Value.Kind;
import holdfast.yaml.Value.Mapping;
import holdfast.yaml.Value.Scalar;
import holdfast.yaml.Value.Sequence;
import holdfast.yaml.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads settings from the user's file, the environment and the nearest project file, and reports all errors. */
final class SettingsReader {

    private static final String PROJECT = "holdfast.yml";
    private static final Pattern TOP_KEY = Pattern.compile("(?m)^['\"]?([\\w-]+)['\"]?\\s*:");

    private final Surroundings around;
    private final Problems problems = new Problems();
    private final List<String> ignored = new ArrayList<>();

    SettingsReader(Surroundings around) {
        this.around = around;
    }

    /**
     * Reads the settings.
     *
     * @throws holdfast.problem.ProblemsException with all errors
     */
    Settings read() {
        Map<Key, Setting> own =
                around.own().filter(Files::exists).map(this::own).orElseGet(() -> new EnumMap<>(Key.class));
        Map<Key, Setting> inForce = variables();
        problems.throwIfAny();
        Optional<Path> project = project();
        boolean trusted = project.isPresent() && isTrusted(project.get(), own.get(Key.TRUST));
        project.ifPresent(file -> project(file, trusted).forEach(inForce::putIfAbsent));
        own.forEach(inForce::putIfAbsent);
        return new Settings(inForce, around.own(), project, ignored, problems, trusted);
    }

    /** Reads the user's file. As with ssh, it is ignored if others can write it, because it can run programs. */
    private Map<Key, Setting> own(Path file) {
        if (!isOwn(file)) {
            ignored.add(
                    "ignoring %s: it is owned by another user, or it or its directory is writable by others (chmod go-w)"
                            .formatted(file));
            return new EnumMap<>(Key.class);
        }
        return file(file, Level.USER, true);
    }

    private Map<Key, Setting> variables() {
        Map<Key, Setting> settings = new EnumMap<>(Key.class);
        for (Key key : Key.values()) {
            String text = around.environment().getOrDefault(key.variable(), "");
            // Trust can be granted only in a file: a variable may come from the directory itself (direnv).
            if (text.isBlank() || key == Key.TRUST) {
                continue;
            }
            if (key == Key.FORKS && !Key.isForks(text)) {
                problems.add(
                        Where.in(key.variable()),
                        "expects %s, not \"%s\"".formatted(key.form().wanted(), Clean.line(text, 80)));
                continue;
            }
            settings.put(key, new Setting(key, List.of(text), Level.VARIABLE, key.variable(), true));
        }
        List<String> known = Arrays.stream(Key.values()).map(Key::variable).toList();
        around.environment().keySet().stream()
                .filter(name -> name.startsWith("HOLDFAST_") && !known.contains(name))
                .sorted()
                // Other variables belong to the launcher or are passed to notification commands.
                .forEach(name -> Problems.didYouMean(
                                name.substring("HOLDFAST_".length()),
                                known.stream()
                                        .map(one -> one.substring("HOLDFAST_".length()))
                                        .toList())
                        .ifPresent(near -> ignored.add("ignoring unknown variable %s; did you mean HOLDFAST_%s?"
                                .formatted(Clean.line(name, 80), near))));
        return settings;
    }

    /**
     * Finds the nearest project file and resolves links, so that paths are relative to the trusted file and not to a
     * link.
     */
    private Optional<Path> project() {
        for (Path at = around.here(); at != null; at = at.getParent()) {
            Path file = at.resolve(PROJECT);
            if (Files.isRegularFile(file)) {
                try {
                    return Optional.of(file.toRealPath());
                } catch (IOException e) {
                    ignored.add("ignoring %s: cannot resolve its real path".formatted(file));
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isTrusted(Path file, @Nullable Setting trust) {
        return trust != null && trust.values().stream().anyMatch(directory -> lies(file, directory));
    }

    private Map<Key, Setting> project(Path file, boolean trusted) {
        String remedy = "to trust it, add \"trust: %s\" to %s"
                .formatted(file.getParent(), around.own().map(Path::toString).orElse("~/.config/holdfast/config.yml"));
        if (!trusted && !isOwn(file)) {
            ignored.add(
                    "ignoring %s: it is owned by another user, or it or its directory is writable by others (chmod go-w); %s"
                            .formatted(file, remedy));
            return Map.of();
        }
        if (!holdsSettings(file)) {
            ignored.add(
                    "ignoring %s: it contains no known settings (%s)".formatted(file, String.join(", ", Key.labels())));
            return Map.of();
        }
        Map<Key, Setting> settings = file(file, Level.PROJECT, trusted);
        List<String> refused = settings.keySet().stream()
                .filter(key -> !trusted && !key.isHarmless())
                .map(Key::label)
                .toList();
        if (!refused.isEmpty()) {
            ignored.add("%s is not trusted and cannot set %s; %s".formatted(file, String.join(", ", refused), remedy));
            settings.keySet().removeIf(key -> !key.isHarmless());
        }
        return settings;
    }

    /** An inventory or policy may have the same file name. */
    private static boolean holdsSettings(Path file) {
        return TextFile.read(file, new Problems())
                .map(text -> TOP_KEY.matcher(text).results().map(found -> found.group(1)))
                .map(keys -> keys.anyMatch(key -> Key.of(key).isPresent()
                        || !Problems.hint(key, Key.labels()).isEmpty()))
                // An unreadable file is reported as an error.
                .orElse(true);
    }

    /** Whether a file is below a directory, after resolving links. */
    private static boolean lies(Path file, String directory) {
        try {
            Path parent = file.toRealPath().getParent();
            return parent != null && parent.startsWith(Path.of(directory).toRealPath());
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether only the user and root can have written the file. */
    private static boolean isOwn(Path file) {
        try {
            Path directory = file.toRealPath().getParent();
            return directory != null && isOwnEntry(file.toRealPath()) && isOwnEntry(directory);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isOwnEntry(Path path) throws IOException {
        Path self = Path.of("/proc/self");
        Object owner = Files.getAttribute(path, "unix:uid");
        return (owner.equals(0) || !Files.exists(self) || owner.equals(Files.getAttribute(self, "unix:uid")))
                && !Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_WRITE);
    }

    private Map<Key, Setting> file(Path file, Level level, boolean trusted) {
        Map<Key, Setting> settings = new EnumMap<>(Key.class);
        Optional<Value> document =
                TextFile.read(file, problems).flatMap(text -> Yaml.read(file.toString(), text, problems));
        if (document.isEmpty() || document.get().isNull()) {
            return settings;
        }
        if (!(document.get() instanceof Mapping map)) {
            problems.add(
                    document.get().where(),
                    "expected one setting per line, such as \"inventory: fleet.yml\", but found "
                            + document.get().what());
            return settings;
        }
        map.entries().forEach((label, entry) -> {
            Optional<Key> key = Key.of(label);
            if (key.isEmpty()) {
                String hint = Problems.hint(label, Key.labels());
                problems.add(
                        entry.where(),
                        "unknown setting \"%s\"%s"
                                .formatted(
                                        Clean.line(label, 80),
                                        hint.isEmpty()
                                                ? "; valid settings: " + String.join(", ", Key.labels())
                                                : hint));
            } else if (key.get() == Key.TRUST && level == Level.PROJECT) {
                problems.add(entry.where(), "a project cannot trust itself; set trust in your own config.yml");
            } else {
                List<String> values = values(key.get(), entry.value(), file);
                if (!values.isEmpty()) {
                    String source = "%s:%d".formatted(file, entry.where().line());
                    settings.put(key.get(), new Setting(key.get(), values, level, source, trusted));
                }
            }
        });
        return settings;
    }

    private List<String> values(Key key, Value value, Path file) {
        List<Value> items = value instanceof Sequence list && key.form().several() ? list.items() : List.of(value);
        List<String> values = new ArrayList<>();
        for (Value item : items) {
            if (item instanceof Scalar scalar
                    && !scalar.text().isBlank()
                    && scalar.kind() != Kind.NULL
                    && scalar.kind() != Kind.VAULT
                    && (key != Key.FORKS || Key.isForks(scalar.text()))) {
                found(key, scalar, file).ifPresent(values::add);
            } else {
                String what = item instanceof Scalar scalar && !scalar.isNull() && scalar.kind() != Kind.VAULT
                        ? "\"%s\"".formatted(Clean.line(scalar.text(), 80))
                        : item.what();
                problems.add(
                        item.where(),
                        "%s expects %s, not %s"
                                .formatted(key.label(), key.form().wanted(), what));
            }
        }
        return values;
    }

    /** Resolves paths relative to the file that contains them. */
    private Optional<String> found(Key key, Scalar scalar, Path file) {
        String text = scalar.text().strip();
        try {
            return Optional.of(
                    switch (key.form()) {
                        case FILE, FILES -> path(text, file);
                        case SOURCES -> text.contains(",") ? text : path(text, file);
                        case STORE -> text.startsWith("jdbc:") || text.equals("none") ? text : path(text, file);
                        case WAYS -> way(text, file);
                        case FORKS, TEXT, TEXTS -> text;
                    });
        } catch (InvalidPathException e) {
            problems.add(scalar.where(), "\"%s\" is not a valid path".formatted(Clean.line(text, 80)));
            return Optional.empty();
        }
    }

    private String way(String text, Path file) {
        for (String before : List.of("webhook=@", "command=")) {
            String to = text.startsWith(before) ? text.substring(before.length()) : "";
            // A program without a slash is looked up in PATH.
            if (to.startsWith("./") || to.startsWith("../") || to.startsWith("~/")) {
                String[] words = to.split(" ", 2);
                return before + path(words[0], file) + (words.length == 1 ? "" : " " + words[1]);
            }
            if (before.endsWith("@") && !to.isEmpty()) {
                return before + path(to, file);
            }
        }
        return text;
    }

    private String path(String text, Path file) {
        if (text.equals("~") || text.startsWith("~/")) {
            return around.home().map(home -> home + text.substring(1)).orElse(text);
        }
        return file.toAbsolutePath().resolveSibling(text).normalize().toString();
    }
}
