package holdfast.cli.schedule;

import holdfast.audit.result.Series;
import holdfast.cli.console.Environment;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.settings.CheckDirectories;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an installed service unit runs.
 *
 * @param words the command line, without systemd's quoting
 * @param stateHome the state directory's parent, if the service uses its owner's history
 */
record InstalledService(List<String> words, Optional<Path> stateHome) {

    private static final Pattern WORD = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"|(\\S+)");

    /** Reads a unit; a missing one runs nothing. Its notification commands replace the names of their credentials. */
    static InstalledService read(Path file) throws IOException {
        String unit = Files.exists(file) ? Files.readString(file) : "";
        InstalledService service = of(unit);
        return new InstalledService(
                service.words.stream().map(word -> withCommand(word, unit)).toList(), service.stateHome);
    }

    private static String withCommand(String word, String unit) {
        String before = CommandFiles.CHANNEL + "%d/";
        return word.startsWith(before + CommandFiles.CREDENTIAL)
                ? line(unit, "LoadCredential=%s:".formatted(word.substring(before.length())))
                        .flatMap(file -> CommandFiles.read(Path.of(file)))
                        .map("command="::concat)
                        .orElse(word)
                : word;
    }

    static InstalledService of(String unit) {
        return new InstalledService(
                WORD.matcher(line(unit, "ExecStart=").orElse(""))
                        .results()
                        .map(word -> word.group(1) != null ? word.group(1) : word.group(2))
                        .map(word -> word.replaceAll("\\\\(.)", "$1")
                                .replace("%%", "%")
                                .replace("$$", "$"))
                        .toList(),
                line(unit, "Environment=XDG_STATE_HOME=")
                        .filter(path -> path.startsWith("/"))
                        .map(Path::of));
    }

    /** Returns the rest of the first line with this start. */
    static Optional<String> line(String unit, String start) {
        return unit.lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .findFirst();
    }

    /** Returns the values that the command line has for a setting's option. */
    List<String> values(SettingKey key) {
        if (key.isSwitch()) {
            return words.contains(key.option()) ? List.of("true") : List.of();
        }
        String option = switch (key) {
            case INVENTORY -> "-i";
            case SSH_CONFIG -> "-F";
            case USER -> "-u";
            case FORKS -> "-f";
            default -> key.option();
        };
        return IntStream.range(1, words.size())
                .filter(i -> words.get(i - 1).equals(option))
                .mapToObj(words::get)
                .toList();
    }

    /** Returns the directory with the service's history. */
    Path state(Systemd systemd, Environment environment) {
        return stateHome
                .map(home -> home.resolve("holdfast"))
                .orElseGet(() -> systemd.user() ? environment.state() : Schedule.OWN_STATE);
    }

    /** Returns the location of the service's history. */
    String history(Systemd systemd, Environment environment) {
        return values(SettingKey.STORE).stream()
                .findFirst()
                .orElseGet(
                        () -> state(systemd, environment).resolve("history.db").toString());
    }

    /**
     * Describes the policy files that the service reads, and how it differs from the current settings.
     *
     * @param install the command that installs the timer again
     */
    List<String> describe(Settings settings, String install) {
        List<String> policies = values(SettingKey.POLICY);
        List<String> lines = new ArrayList<>();
        lines.add("policy      "
                + (policies.isEmpty()
                        ? "no file; the built-in profile and the inventory apply"
                        : String.join(", ", policies) + " (read at every run)"));
        policies.stream()
                .filter(file -> Files.notExists(Path.of(file)))
                .forEach(file -> lines.add("missing     " + file));
        List<String> checks = values(SettingKey.CHECKS_DIR);
        if (!checks.isEmpty()) {
            lines.add("checks      " + String.join(", ", checks) + " (read at every run)");
        }
        checks.stream()
                .filter(directory -> Files.notExists(Path.of(directory)))
                .forEach(directory -> lines.add("missing     " + directory));
        Stream.concat(
                        settings.get(SettingKey.CHECKS_DIR).stream().flatMap(setting -> setting.values().stream()),
                        CheckDirectories.standard(settings).stream().map(Path::toString))
                .filter(directory -> !real(checks).containsAll(real(List.of(directory))))
                .forEach(directory ->
                        lines.add("differs     the timer was installed without the checks in " + directory));
        for (SettingKey key : List.of(SettingKey.POLICY, SettingKey.INVENTORY)) {
            settings.get(key)
                    .filter(setting -> !real(setting.values()).equals(real(values(key))))
                    .ifPresent(setting ->
                            lines.add("differs     the timer does not read %s, so edits there have no effect on it"
                                    .formatted(String.join(", ", setting.values()))));
        }
        if (stateHome.isPresent() && hasInventoryOf(settings)) {
            List<SettingKey> keys = new ArrayList<>(ScanArguments.PROJECT_SETTINGS);
            keys.addAll(
                    ScanArguments.copiedSettings(settings.get(SettingKey.NOTIFY).isPresent()));
            if (!keys.contains(SettingKey.NOTIFY)) {
                keys.add(SettingKey.NOTIFY);
            }
            for (SettingKey key : keys) {
                // Policy files that are set were compared above.
                if (!settings.get(key)
                        .map(setting -> key == SettingKey.POLICY || ScanArguments.isWrittenAs(setting, values(key)))
                        .orElse(values(key).isEmpty())) {
                    lines.add("differs     the setting %s has changed since the timer was installed"
                            .formatted(key.label()));
                }
            }
        }
        values(SettingKey.LIMIT).forEach(pattern -> lines.add("limit       " + pattern));
        if (hasOldLimit(settings)) {
            lines.add("differs     the setting limit has changed since the timer was installed");
        }
        if (lines.stream().anyMatch(line -> line.startsWith("differs"))) {
            lines.add("action      to use the current settings: " + install);
        }
        return lines;
    }

    List<String> inventory() {
        return values(SettingKey.INVENTORY);
    }

    /** Whether it scans anything that still exists. Files that this user cannot see count as existing. */
    boolean hasExistingInventory() {
        return inventory().stream().anyMatch(source -> source.contains(",") || !Files.notExists(Path.of(source)));
    }

    boolean belongsTo(ProjectRuns project) {
        // Without a name, the series changes with the project's list of inventory files.
        boolean isUnnamed = values(SettingKey.SERIES).isEmpty();
        return project.includes(series(), inventory()) || (isUnnamed && project.holds(inventory()));
    }

    /** Whether it scans a project that still exists. */
    boolean scansProject() {
        boolean isInProject = inventory().stream()
                .filter(source -> source.startsWith("/"))
                .anyMatch(source -> Settings.projectAround(Path.of(source)).isPresent());
        return hasExistingInventory() && (stateHome.isPresent() || isInProject);
    }

    /** Whether both services scan one fleet. */
    boolean hasFleetOf(InstalledService other) {
        Optional<Path> project =
                other.inventory().stream().findFirst().map(Path::of).flatMap(Settings::projectAround);
        return belongsTo(new ProjectRuns(other.series(), other.inventory(), project));
    }

    private Series series() {
        return Series.parse(values(SettingKey.SERIES).stream().findFirst().orElse(String.join(" ", inventory())));
    }

    boolean hasInventoryOf(Settings settings) {
        return sharedInventory(settings).isPresent();
    }

    /** Returns the inventory of these settings if the service scans the same files. */
    private Optional<List<String>> sharedInventory(Settings settings) {
        return settings.get(SettingKey.INVENTORY)
                .map(Setting::values)
                .filter(files -> real(files).equals(real(values(SettingKey.INVENTORY))));
    }

    /** Whether the service scans the inventory of these settings with another limit. */
    boolean hasOldLimit(Settings settings) {
        return sharedInventory(settings)
                .map(inventory -> settings.ofOwnInventory(SettingKey.LIMIT)
                        .or(() -> Settings.limitOf(inventory))
                        .map(Setting::values)
                        .orElse(List.of()))
                .filter(limit -> !limit.equals(values(SettingKey.LIMIT)))
                .isPresent();
    }

    private static List<String> real(List<String> files) {
        return files.stream()
                .map(file -> {
                    try {
                        return Path.of(file).toRealPath().toString();
                    } catch (IOException | InvalidPathException e) {
                        return file;
                    }
                })
                .toList();
    }
}
