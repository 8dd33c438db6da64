package holdfast.cli.settings;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import holdfast.base.yaml.Yaml;
import holdfast.cli.settings.Setting.Level;
import holdfast.remote.node.local.ThisMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads settings from the user's file, the environment and the nearest project file, and reports all errors. */
final class SettingsReader {

    private static final Pattern KEY = Pattern.compile("(?m)(?:^|[{,])[ \\t]*+['\"]?([\\w-]+)['\"]?\\s*:");

    private final SettingsLocations locations;
    private final Problems problems = new Problems();
    private final List<String> ignored = new ArrayList<>();

    /** The project files of which no setting applies, with the reason and what to do. */
    private final Map<Path, String> ignoredFiles = new LinkedHashMap<>();

    /** The settings of each file that was read. */
    private final List<Map<SettingKey, Setting>> files = new ArrayList<>();

    /** The project files that others may have written, with the reason why they are ignored. */
    private final Map<Path, String> unsafe = new LinkedHashMap<>();

    /** The host keys of an untrusted project. They can reject a host, but never vouch for one. */
    private Optional<Path> untrustedHostKeys = Optional.empty();

    /** Whether an error hides which inventory a limit belongs to. */
    private boolean hasUnreadLimit;

    /** Whether the settings are only examined, so that none has to be withheld. */
    private boolean isValidating;

    SettingsReader(SettingsLocations locations) {
        this.locations = locations;
    }

    /**
     * Reads the settings.
     *
     * @throws holdfast.base.problem.ProblemsException with all errors
     */
    Settings read() {
        Map<SettingKey, Setting> userSettings = locations
                .userFile()
                .filter(Files::exists)
                .map(this::userSettings)
                .orElseGet(() -> new EnumMap<>(SettingKey.class));
        Map<SettingKey, Setting> effective = variables();
        if (!isValidating) {
            problems.throwIfAny();
        }
        Optional<Path> project = project();
        boolean trusted = project.isPresent() && isTrusted(project.get(), userSettings.get(SettingKey.TRUST));
        project.stream()
                .flatMap(file -> Stream.of(file.resolveSibling(Settings.PERSONAL), file))
                .filter(Files::isRegularFile)
                .forEach(file -> project(file, trusted).forEach(effective::putIfAbsent));
        userSettings.forEach(effective::putIfAbsent);
        addFurtherChannel(effective);
        return new Settings(
                effective,
                locations.userFile(),
                project,
                ignored,
                ignoredFiles,
                isValidating ? new Problems() : problems,
                trusted,
                untrustedHostKeys);
    }

    /** Reads the settings that apply outside any project. */
    Map<SettingKey, Setting> readWithoutProject() {
        Map<SettingKey, Setting> effective = variables();
        locations
                .userFile()
                .filter(Files::exists)
                .map(this::userSettings)
                .orElse(Map.of())
                .forEach(effective::putIfAbsent);
        addFurtherChannel(effective);
        return effective;
    }

    /** Returns the channel of a variable that starts with a plus sign, and so does not replace those of the files. */
    private Optional<String> furtherChannel() {
        return Optional.ofNullable(locations.environment().get(SettingKey.NOTIFY.variable()))
                .filter(text -> text.startsWith("+"))
                .map(text -> text.substring(1));
    }

    private void addFurtherChannel(Map<SettingKey, Setting> effective) {
        SettingKey key = SettingKey.NOTIFY;
        furtherChannel().ifPresent(channel -> {
            Optional<Setting> ofFile = Optional.ofNullable(effective.get(key));
            List<String> all = Stream.concat(
                            ofFile.stream().flatMap(setting -> setting.values().stream()), Stream.of(channel))
                    .distinct()
                    .toList();
            String source = ofFile.map(setting -> setting.source() + " and ").orElse("") + key.variable();
            effective.put(key, new Setting(key, all, Level.VARIABLE, source, true));
        });
    }

    /** Reads every setting, trusted or not, and adds the errors to {@code errors}. */
    Settings readForValidation(Problems errors) {
        isValidating = true;
        Settings settings = read();
        errors.addAll(problems);
        return settings;
    }

    /** Reads the limit of the most specific file that names the inventory and has one. */
    Optional<Setting> limit(Predicate<Setting> isInventory) {
        read();
        // Obeying such a file could hide nodes, and ignoring it would select the guests.
        unsafe.forEach((file, why) -> {
            Map<SettingKey, Setting> settings = new SettingsReader(locations).file(file, Level.PROJECT, false);
            if (settings.containsKey(SettingKey.LIMIT)
                    && Stream.ofNullable(settings.get(SettingKey.INVENTORY)).anyMatch(isInventory)) {
                problems.add(SourceLocation.in(file.toString()), "cannot apply the limit in this file: " + why);
                problems.throwIfAny();
            }
        });
        List<Map<SettingKey, Setting>> naming = files.stream()
                .filter(file ->
                        Stream.ofNullable(file.get(SettingKey.INVENTORY)).anyMatch(isInventory))
                .toList();
        if (hasUnreadLimit || !naming.isEmpty()) {
            problems.throwIfAny();
        }
        return naming.stream()
                .flatMap(file -> Stream.ofNullable(file.get(SettingKey.LIMIT)))
                .min(Comparator.comparing(Setting::level));
    }

    /** Reads the user's file. As with ssh, it is ignored if others can write it, because it can run programs. */
    private Map<SettingKey, Setting> userSettings(Path file) {
        if (!hasSafeOwnership(file)) {
            ignored.add(
                    "ignoring %s: it is owned by another user, or it or its directory is writable by others (chmod go-w)"
                            .formatted(file));
            return new EnumMap<>(SettingKey.class);
        }
        return file(file, Level.USER, true);
    }

    private Map<SettingKey, Setting> variables() {
        Map<SettingKey, Setting> settings = new EnumMap<>(SettingKey.class);
        for (SettingKey key : SettingKey.values()) {
            String text = locations.environment().getOrDefault(key.variable(), "");
            // Trust can be granted only in a file: a variable may come from the directory itself (direnv).
            if (text.isBlank() || key == SettingKey.TRUST || key.belongsToInventory()) {
                continue;
            }
            if (key == SettingKey.NOTIFY && furtherChannel().isPresent()) {
                continue;
            }
            if (!key.accepts(text)) {
                problems.add(
                        SourceLocation.in(key.variable()),
                        "expects %s, not \"%s\"".formatted(key.form().wanted(), Clean.line(text, TextSize.NAME)));
                continue;
            }
            settings.put(key, new Setting(key, List.of(text), Level.VARIABLE, key.variable(), true));
        }
        List<String> known =
                Arrays.stream(SettingKey.values()).map(SettingKey::variable).toList();
        locations.environment().keySet().stream()
                .filter(name -> name.startsWith("HOLDFAST_") && !known.contains(name))
                .sorted()
                // Other variables belong to the launcher or are passed to notification commands.
                .forEach(name -> Problems.didYouMean(
                                name.substring("HOLDFAST_".length()),
                                known.stream()
                                        .map(one -> one.substring("HOLDFAST_".length()))
                                        .toList())
                        .ifPresent(near -> ignored.add("ignoring unknown variable %s; did you mean HOLDFAST_%s?"
                                .formatted(Clean.line(name, TextSize.NAME), near))));
        return settings;
    }

    /**
     * Finds the nearest project file and resolves links, so that paths are relative to the trusted file and not to a
     * link.
     */
    private Optional<Path> project() {
        for (Path at = locations.workingDirectory(); at != null; at = at.getParent()) {
            Path file = at.resolve(Settings.PROJECT);
            Path misnamed = at.resolve("holdfast.yaml");
            if (!Files.exists(file) && Files.isRegularFile(misnamed) && holdsSettings(misnamed)) {
                ignoredFiles.put(
                        misnamed,
                        "to use its settings, rename it to %s: mv %s %s"
                                .formatted(
                                        Settings.PROJECT,
                                        Shell.word(misnamed.toString()),
                                        Shell.word(file.toString())));
            }
            if (Files.isRegularFile(file)) {
                try {
                    return Optional.of(file.toRealPath());
                } catch (IOException e) {
                    ignoredFiles.put(file, "cannot resolve its real path");
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    static boolean isTrusted(Path file, @Nullable Setting trust) {
        return trust != null && trust.values().stream().anyMatch(directory -> isBelow(file, directory));
    }

    private Map<SettingKey, Setting> project(Path file, boolean trusted) {
        String remedy = "to trust it, run 'holdfast config --trust', or add \"trust: %s\" to %s"
                .formatted(
                        file.getParent(),
                        locations.userFile().map(Path::toString).orElse("~/.config/holdfast/config.yml"));
        if (!trusted && !hasSafeOwnership(file)) {
            String why = UnsafeFile.explain(file);
            unsafe.put(file, why);
            ignoredFiles.put(file, why);
            if (!isValidating) {
                return Map.of();
            }
        }
        if (file.endsWith(Settings.PROJECT)
                && TextFile.read(file, new Problems()).filter(String::isBlank).isPresent()) {
            // A failed write leaves such a file, and ignoring it would drop the limit and the policy.
            problems.add(SourceLocation.in(file.toString()), "the file is empty; restore its settings, or delete it");
            hasUnreadLimit = true;
            return Map.of();
        }
        if (!holdsSettings(file)) {
            String why = "it contains no known settings (%s)".formatted(String.join(", ", SettingKey.labels()));
            if (file.endsWith(Settings.PERSONAL)) {
                ignored.add("ignoring %s: %s".formatted(file, why));
            } else {
                ignoredFiles.put(file, why);
            }
            return Map.of();
        }
        Map<SettingKey, Setting> settings = file(file, Level.PROJECT, trusted);
        hasUnreadLimit |= !settings.containsKey(SettingKey.INVENTORY)
                && topKeys(file).orElse(List.of()).contains(SettingKey.LIMIT.label());
        List<String> refused = settings.keySet().stream()
                .filter(key -> !trusted && !key.isHarmless())
                .map(SettingKey::label)
                .toList();
        if (!refused.isEmpty() && !isValidating) {
            ignored.add("%s is not trusted and cannot set %s; %s".formatted(file, String.join(", ", refused), remedy));
            Optional<Path> hostKeys = Optional.ofNullable(settings.get(SettingKey.KNOWN_HOSTS))
                    .map(setting -> Path.of(setting.value()))
                    .filter(Files::isRegularFile);
            untrustedHostKeys = untrustedHostKeys.or(() -> hostKeys);
            settings.keySet().removeIf(key -> !key.isHarmless());
        }
        return settings;
    }

    /** An inventory or policy may have the same file name. */
    static boolean holdsSettings(Path file) {
        return topKeys(file)
                .map(keys -> keys.stream()
                        .anyMatch(key -> SettingKey.of(key).isPresent()
                                || !Problems.hint(key, SettingKey.labels()).isEmpty()))
                // An unreadable file is reported as an error.
                .orElse(true);
    }

    /** In a file that is not valid YAML, the depth of a key is unknown, so all keys count. */
    private static Optional<List<String>> topKeys(Path file) {
        return TextFile.read(file, new Problems())
                .map(text -> Yaml.read(file.toString(), text, new Problems())
                        .map(document -> document instanceof Mapping map
                                ? List.copyOf(map.entries().keySet())
                                : List.<String>of())
                        .orElseGet(() -> KEY.matcher(text)
                                .results()
                                .map(found -> found.group(1))
                                .toList()));
    }

    /** Whether a file is at or below a path, after resolving links. */
    private static boolean isBelow(Path file, String directory) {
        try {
            return file.toRealPath().startsWith(Path.of(directory).toRealPath());
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether only the user and root can have written the file. */
    static boolean hasSafeOwnership(Path file) {
        try {
            Path directory = file.toRealPath().getParent();
            return directory != null && isSafeEntry(file.toRealPath()) && isSafeEntry(directory);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isSafeEntry(Path path) throws IOException {
        return hasSafeOwner(path) && !isWorldWritable(path);
    }

    static boolean hasSafeOwner(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid").equals(0) || isOwn(path);
    }

    static boolean isOwn(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid").equals(userId());
    }

    private static int userId() throws IOException {
        // On Linux, Java reports the UID 0 for a user without an entry in passwd, as in a container.
        Path self = Path.of("/proc/self");
        return Files.exists(self) ? (Integer) Files.getAttribute(self, "unix:uid") : (int) ThisMachine.userId();
    }

    static boolean isWorldWritable(Path path) throws IOException {
        return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_WRITE);
    }

    private Map<SettingKey, Setting> file(Path file, Level level, boolean trusted) {
        Map<SettingKey, Setting> settings = new EnumMap<>(SettingKey.class);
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
            Optional<SettingKey> key = SettingKey.of(label);
            if (key.isEmpty()) {
                String hint = Problems.hint(label, SettingKey.labels());
                problems.add(
                        entry.where(),
                        "unknown setting \"%s\"%s"
                                .formatted(
                                        Clean.line(label, TextSize.NAME),
                                        hint.isEmpty()
                                                ? "; valid settings: " + String.join(", ", SettingKey.labels())
                                                : hint));
            } else if (key.get() == SettingKey.TRUST && level == Level.PROJECT) {
                problems.add(entry.where(), "a project cannot trust itself; set trust in your own config.yml");
            } else if ((key.get() == SettingKey.LIMIT || key.get() == SettingKey.BASELINE)
                    && map.get(SettingKey.INVENTORY.label()).isEmpty()) {
                problems.add(
                        entry.where(), label + " applies to the inventory in the same file; add \"inventory: FILE\"");
            } else {
                List<String> values = values(key.get(), entry.value(), file);
                if (!values.isEmpty()) {
                    String source = "%s:%d".formatted(file, entry.where().line());
                    settings.put(key.get(), new Setting(key.get(), values, level, source, trusted));
                }
            }
        });
        files.add(settings);
        return settings;
    }

    private List<String> values(SettingKey key, Value value, Path file) {
        List<Value> items = value instanceof Sequence list && key.form().several() ? list.items() : List.of(value);
        List<String> values = new ArrayList<>();
        for (Value item : items) {
            if (item instanceof Scalar scalar
                    && !scalar.text().isBlank()
                    && scalar.kind() != Kind.NULL
                    && scalar.kind() != Kind.VAULT
                    && key.accepts(scalar.text())) {
                found(key, scalar, file).ifPresent(values::add);
            } else {
                String what = item instanceof Scalar scalar && !scalar.isNull() && scalar.kind() != Kind.VAULT
                        ? "\"%s\"".formatted(Clean.line(scalar.text(), TextSize.NAME))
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
    private Optional<String> found(SettingKey key, Scalar scalar, Path file) {
        String text = scalar.text().strip();
        try {
            return Optional.of(
                    switch (key.form()) {
                        case FILE, FILES -> path(text, file);
                        case SOURCES -> text.contains(",") ? text : path(text, file);
                        case STORE -> text.startsWith("jdbc:") || text.equals("none") ? text : path(text, file);
                        case CHANNELS -> channel(text, file);
                        case FORKS, FACTOR, SERIES, PATTERN, USER, ROUTES, SWITCH, TEXT, TEXTS -> text;
                    });
        } catch (InvalidPathException e) {
            problems.add(scalar.where(), "\"%s\" is not a valid path".formatted(Clean.line(text, TextSize.NAME)));
            return Optional.empty();
        }
    }

    private String channel(String text, Path file) {
        for (String before : List.of("webhook=@", "command=@", "command=")) {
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
            return locations.home().map(home -> home + text.substring(1)).orElse(text);
        }
        return file.toAbsolutePath().resolveSibling(text).normalize().toString();
    }
}
