package holdfast.cli.init;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.arguments.Argument;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Printer;
import holdfast.cli.history.Baseline;
import holdfast.cli.options.Connections;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the options of {@code init} into the files of a project. */
record ProjectWriter(boolean force, Connections ssh, Printer out) {

    /** Passes an existing SSH configuration to {@code confirm}, unless it is the one that init would write. */
    void useKnownHosts(Project project, @Nullable Path knownHosts, Consumer<Path> confirm) {
        Optional<Path> configuration = ssh.options.configuration();
        // SSH reads only the files of host keys that its configuration names.
        if (knownHosts != null && !isSame(knownHosts, ClusterDiscovery.defaultKnownHosts())) {
            if (configuration.filter(file -> isSame(file, project.sshConfig())).isEmpty()) {
                String text = Project.sshConfigText(knownHosts, configuration);
                if (isMissing(project.sshConfig())) {
                    write(project.sshConfig(), text);
                } else if (!TextFile.read(project.sshConfig(), new Problems()).equals(Optional.of(text))) {
                    confirm.accept(project.sshConfig());
                }
            }
            ssh.options.useConfiguration(project.sshConfig());
        }
    }

    Map<SettingKey, String> settings(Project project, String name, List<String> sources, Baseline baseline) {
        StoreOptions store = baseline.store();
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        // An inventory that has been scanned keeps its series.
        Settings.ofInventory(sources, SettingKey.SERIES)
                .or(() -> Optional.of(project.newSeries())
                        .filter(_ -> store.none() || baseline.last(sources).isEmpty()))
                .ifPresent(series -> settings.put(SettingKey.SERIES, series));

        settings.put(SettingKey.PROJECT_NAME, name);
        ssh.options.key().ifPresent(file -> settings.put(SettingKey.PRIVATE_KEY, absolute(file)));
        ssh.options.configuration().ifPresent(file -> settings.put(SettingKey.SSH_CONFIG, absolute(file)));
        for (Argument given : Arguments.of(store).absolute().all()) {
            settings.put(SettingKey.STORE, given.value().orElseThrow());
        }
        return settings;
    }

    /** Whether a file is to be written. An existing one is kept, unless {@code --force} was given. */
    boolean isMissing(Path file) {
        if (force || !Files.exists(file)) {
            return true;
        }
        reportUnchanged(file);
        return false;
    }

    void reportUnchanged(Path file) {
        out.line("left %s unchanged", file);
    }

    void write(Path file, String text) {
        OutputFile.shared("--directory", file).write(text, force);
        out.line("wrote %s", file);
    }

    /** Returns the values of a file that {@code --force} is about to replace. */
    List<YamlEditor.Leaf> replaced(Path file) {
        return force ? leaves(file) : List.of();
    }

    /** Lists the earlier values that a file no longer has. Those of the inventory, the settings and vars may be secret. */
    void listDropped(Project project, Path file, List<YamlEditor.Leaf> before) {
        Set<YamlEditor.Leaf> after = Set.copyOf(leaves(file));
        List<String> dropped = before.stream()
                .filter(leaf -> !after.contains(leaf))
                .map(leaf -> String.join(".", leaf.path())
                        + (file.equals(project.policy()) && !leaf.path().contains("vars") ? ": " + leaf.value() : ""))
                .distinct()
                .toList();
        if (!dropped.isEmpty()) {
            out.line(
                    "warning: --force dropped or replaced these entries of %s; restore those that you need before the next fix:",
                    file);
            dropped.forEach(entry -> out.line("  %s", entry));
        }
    }

    private static List<YamlEditor.Leaf> leaves(Path file) {
        return TextFile.read(file, new Problems()).map(YamlEditor::leaves).orElse(List.of());
    }

    static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    static boolean isSame(Path one, Path other) {
        return absolute(one).equals(absolute(other));
    }
}
