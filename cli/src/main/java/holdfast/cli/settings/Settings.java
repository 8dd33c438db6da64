package holdfast.cli.settings;

import holdfast.base.problem.Problems;
import holdfast.remote.node.ProjectKeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings that apply when no option overrides them. */
public final class Settings {

    /** The system property that names the user's settings file; {@code none} disables the settings. */
    public static final String PROPERTY = "holdfast.config";

    /** The name of a project's settings file. */
    public static final String PROJECT = "holdfast.yml";

    /** The name of the file next to it that has one user's settings for the project, and is not shared. */
    public static final String PERSONAL = "holdfast.local.yml";

    /** No settings. */
    public static final Settings NONE = new Settings(
            Map.of(), Optional.empty(), Optional.empty(), List.of(), Map.of(), new Problems(), false, Optional.empty());

    private final Map<SettingKey, Setting> effective;
    private final Optional<Path> userFile;
    private final Optional<Path> project;
    private final List<String> ignored;
    private final Map<Path, String> ignoredFiles;
    private final Problems errors;
    private final boolean trusted;
    private final Optional<Path> untrustedHostKeys;

    /**
     * Creates the settings.
     *
     * @param userFile the user's file, whether or not it exists
     * @param project the project's file
     * @param ignored what was found but ignored, and why
     * @param ignoredFiles the project files of which no setting applies, with the reason
     * @param errors the errors in the project's file
     * @param trusted whether that file may set any key
     * @param untrustedHostKeys the file that its {@code known_hosts} names, if it may not
     */
    Settings(
            Map<SettingKey, Setting> effective,
            Optional<Path> userFile,
            Optional<Path> project,
            List<String> ignored,
            Map<Path, String> ignoredFiles,
            Problems errors,
            boolean trusted,
            Optional<Path> untrustedHostKeys) {
        this.effective = effective.isEmpty() ? Map.of() : new EnumMap<>(effective);
        this.userFile = userFile;
        this.project = project;
        this.ignored = List.copyOf(ignored);
        this.ignoredFiles = new LinkedHashMap<>(ignoredFiles);
        this.errors = errors;
        this.trusted = trusted;
        this.untrustedHostKeys = untrustedHostKeys;
    }

    /**
     * Reads this process's settings.
     *
     * @throws holdfast.base.problem.ProblemsException with all errors in the user's file and in variables
     */
    public static Settings ofProcess() {
        return System.getProperty(PROPERTY, "").equals("none")
                ? NONE
                : new SettingsReader(SettingsLocations.ofProcess()).read();
    }

    /**
     * Reads this process's settings as they would be if the project were trusted. The caller must run nothing that they
     * name.
     *
     * @param errors receives all errors; the valid settings are still returned
     */
    public static Settings forValidation(Problems errors) {
        return System.getProperty(PROPERTY, "").equals("none")
                ? NONE
                : new SettingsReader(SettingsLocations.ofProcess()).readForValidation(errors);
    }

    /** Whether this directory itself has a project's settings, valid or not. */
    public static boolean isProject(Path directory) {
        Path file = directory.resolve(PROJECT);
        return Files.isRegularFile(file) && SettingsReader.holdsSettings(file);
    }

    /**
     * Reads this process's settings for a run on these inventory sources. A project's channels are only for its own
     * hosts, so for any others, the notification settings are those of the user.
     *
     * @param sources empty if the command line names none
     */
    public static Settings notifyingAbout(List<String> sources) {
        Settings here = ofProcess();
        if (here.project.isEmpty() || sources.stream().allMatch(here::isOwnSource)) {
            return here;
        }
        Map<SettingKey, Setting> effective = new HashMap<>(here.effective);
        effective.keySet().removeIf(SettingKey::isForNotifications);
        new SettingsReader(SettingsLocations.ofProcess()).readWithoutProject().forEach(effective::putIfAbsent);
        return new Settings(
                effective,
                here.userFile,
                here.project,
                here.ignored,
                here.ignoredFiles,
                here.errors,
                here.trusted,
                here.untrustedHostKeys);
    }

    /** A project whose inventory is set elsewhere, as in ansible.cfg, has every file that no other project has. */
    private boolean isOwnSource(String source) {
        boolean namesInventory = Stream.ofNullable(effective.get(SettingKey.INVENTORY))
                .anyMatch(inventory -> inventory.level() == Setting.Level.PROJECT);
        if (source.contains(",") || (namesInventory && hasInventoryFile(source))) {
            return hasInventoryFile(source);
        }
        Optional<Path> owner = projectAround(Path.of(source));
        return owner.isEmpty() ? !namesInventory : owner.equals(project.map(Path::getParent));
    }

    /** Returns the directory of the nearest project at or above a path. */
    public static Optional<Path> projectAround(Path path) {
        return in(path).project.map(Path::getParent);
    }

    /** Returns a setting that belongs to an inventory, unless another source has replaced that inventory. */
    public Optional<Setting> ofOwnInventory(SettingKey key) {
        Optional<Setting.Level> level = get(SettingKey.INVENTORY).map(Setting::level);
        return get(key).filter(setting -> level.equals(Optional.of(setting.level())));
    }

    /** Reads the settings that a command in this directory has. */
    public static Settings in(Path directory) {
        return new SettingsReader(SettingsLocations.ofProcess()
                        .in(directory.toAbsolutePath().normalize()))
                .read();
    }

    /**
     * Returns a value from the settings that name exactly these inventory files: those of this process, or else those of
     * the project that contains the files. An inventory thus has the same series and user from any directory.
     */
    public static Optional<String> ofInventory(List<String> sources, SettingKey key) {
        if (key == SettingKey.LIMIT) {
            return limitOf(sources).map(Setting::value);
        }
        if (sources.isEmpty()
                || (sources.getFirst().contains(",") && key != SettingKey.BASELINE)
                || System.getProperty(PROPERTY, "").equals("none")) {
            return Optional.empty();
        }
        return around(sources)
                .map(locations -> new SettingsReader(locations).read().effective)
                .filter(settings -> Stream.ofNullable(settings.get(SettingKey.INVENTORY))
                        .anyMatch(inventory -> real(inventory.values()).equals(real(sources))))
                .flatMap(settings -> Stream.ofNullable(settings.get(key))
                        // A variable or a more specific file can replace the inventory that the value was set for.
                        .filter(value -> !key.belongsToInventory()
                                || value.level()
                                        == settings.getOrDefault(SettingKey.INVENTORY, value)
                                                .level()))
                .map(Setting::value)
                .findFirst();
    }

    /**
     * Returns the host keys for the hosts in these inventory files. Those of the inventory's own project apply from any
     * directory, and replace those of the project in the working directory.
     */
    public static List<ProjectKeyFile> hostKeysOf(List<String> inventoryFiles) {
        Settings here = ofProcess();
        if (inventoryFiles.isEmpty() || System.getProperty(PROPERTY, "").equals("none")) {
            return here.hostKeys();
        }
        return inventoryFiles.stream()
                .distinct()
                .flatMap(file -> here.ownerOf(file).hostKeys().stream())
                .distinct()
                .toList();
    }

    /** Returns the settings of the project that the first of these files belongs to, or else those of this process. */
    public static Settings ofOwner(List<String> inventoryFiles) {
        boolean hasNoProject =
                inventoryFiles.isEmpty() || System.getProperty(PROPERTY, "").equals("none");
        return hasNoProject ? ofProcess() : ofProcess().ownerOf(inventoryFiles.getFirst());
    }

    private Settings ownerOf(String inventoryFile) {
        if (inventoryFile.contains(",") || hasInventoryFile(inventoryFile)) {
            return this;
        }
        Settings nearest = in(Path.of(real(List.of(inventoryFile)).getFirst()).resolveSibling("."));
        boolean hasOwnKeys = nearest.untrustedHostKeys.isPresent()
                || Stream.ofNullable(nearest.effective.get(SettingKey.KNOWN_HOSTS))
                        .anyMatch(setting -> setting.level() == Setting.Level.PROJECT);
        return hasOwnKeys || nearest.hasInventoryFile(inventoryFile) ? nearest : this;
    }

    private boolean hasInventoryFile(String file) {
        return Stream.ofNullable(effective.get(SettingKey.INVENTORY))
                .anyMatch(inventory -> includes(inventory.values(), file));
    }

    /** Returns the files of host keys that these settings name, an untrusted project's first. */
    public List<ProjectKeyFile> hostKeys() {
        List<ProjectKeyFile> files = new ArrayList<>();
        untrustedHostKeys.ifPresent(file -> files.add(new ProjectKeyFile(file, /* isTrusted= */ false)));
        get(SettingKey.KNOWN_HOSTS)
                .ifPresent(setting -> files.add(new ProjectKeyFile(Path.of(setting.value()), /* isTrusted= */ true)));
        return files;
    }

    /** Whether the settings that name exactly these inventory files request sudo. */
    public static boolean requestsSudo(List<String> sources) {
        return ofInventory(sources, SettingKey.BECOME).filter(Setting::meansOn).isPresent();
    }

    /**
     * Returns the limit from the settings file whose inventory these sources include, however the command got them.
     *
     * @throws holdfast.base.problem.ProblemsException if that project has errors, which may hide its limit
     */
    public static Optional<Setting> limitOf(List<String> sources) {
        if (sources.isEmpty() || System.getProperty(PROPERTY, "").equals("none")) {
            return Optional.empty();
        }
        return sources.stream()
                .flatMap(source -> around(List.of(source)))
                .distinct()
                .flatMap(locations -> new SettingsReader(locations)
                                .limit(inventory ->
                                        inventory.values().stream().allMatch(part -> includes(sources, part)))
                                .stream())
                .findFirst();
    }

    private static boolean includes(List<String> sources, String part) {
        String path = real(List.of(part)).getFirst() + "/";
        return sources.stream()
                .anyMatch(source -> path.startsWith(real(List.of(source)).getFirst() + "/"));
    }

    /** Returns where settings for an inventory can be: here, and at its files. */
    private static Stream<SettingsLocations> around(List<String> sources) {
        SettingsLocations here = SettingsLocations.ofProcess();
        return sources.getFirst().contains(",")
                ? Stream.of(here)
                : Stream.of(
                        here,
                        here.in(Path.of(sources.getFirst())
                                .toAbsolutePath()
                                .resolveSibling(".")
                                .normalize()));
    }

    /** Returns inventory sources with their links resolved. */
    public static List<String> real(List<String> sources) {
        try {
            List<String> paths = new ArrayList<>();
            for (String source : sources) {
                paths.add(Path.of(source).toRealPath().toString());
            }
            return paths;
        } catch (IOException e) {
            // A host list is no file.
            return sources;
        }
    }

    /**
     * Returns the effective setting for a key.
     *
     * @throws holdfast.base.problem.ProblemsException with all errors in the project's file, if that file could affect the
     *     key
     */
    public Optional<Setting> get(SettingKey key) {
        Optional<Setting> setting = Optional.ofNullable(effective.get(key));
        if ((trusted || key.isHarmless())
                && setting.filter(found -> found.level() == Setting.Level.VARIABLE)
                        .isEmpty()) {
            errors.throwIfAny();
        }
        return setting;
    }

    /** Returns a setting whose value is a single file. */
    public Optional<Path> file(SettingKey key) {
        return get(key).map(setting -> setting.files().getFirst());
    }

    /** Returns the trusted paths, which errors in the project's file cannot affect. */
    Optional<Setting> trust() {
        return Optional.ofNullable(effective.get(SettingKey.TRUST));
    }

    public Optional<Path> userFile() {
        return userFile;
    }

    public Optional<Path> project() {
        return project;
    }

    /** Returns a note for everything that was found but ignored. */
    public List<String> ignored() {
        List<String> notes = new ArrayList<>(ignored);
        ignoredFiles.forEach((file, why) -> notes.add("ignoring %s: %s".formatted(file, why)));
        return notes;
    }

    /** Returns the project files of which no setting applies, with the reason. They are not among the {@link #notices}. */
    public Map<Path, String> ignoredFiles() {
        return new LinkedHashMap<>(ignoredFiles);
    }

    /** Returns one note for each source of these settings, except for the project in the working directory. */
    public List<String> notices(Collection<Setting> used) {
        Map<String, List<String>> bySource = new LinkedHashMap<>();
        for (Setting setting : used) {
            String file = setting.source().replaceFirst(":\\d+$", "");
            if (file.equals(Path.of(PROJECT).toAbsolutePath().toString())) {
                continue;
            }
            bySource.computeIfAbsent(file, source -> new ArrayList<>())
                    .add("%s %s".formatted(setting.key().label(), String.join(", ", setting.values())));
        }
        List<String> notices = new ArrayList<>();
        bySource.forEach((source, descriptions) ->
                notices.add("using %s from %s".formatted(String.join(", ", descriptions), source)));
        notices.addAll(ignored);
        return notices;
    }
}
