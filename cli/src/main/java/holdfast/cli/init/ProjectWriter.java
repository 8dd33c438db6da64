package holdfast.cli.init;

import holdfast.cli.console.OutputFile;
import holdfast.cli.history.Baseline;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns the options of {@code init} into the files of a project. */
public record ProjectWriter(boolean force, SshOptionGroup ssh, PrintStream out) {

    public void useKnownHosts(Project project, @Nullable Path knownHosts) {
        Optional<Path> configuration = ssh.configuration();
        // SSH reads only the files of host keys that its configuration names.
        if (knownHosts != null && !isSame(knownHosts, ClusterDiscovery.defaultKnownHosts())) {
            if (configuration.filter(file -> isSame(file, project.sshConfig())).isEmpty()
                    && isMissing(project.sshConfig())) {
                write(project.sshConfig(), Project.sshConfigText(knownHosts, configuration));
            }
            ssh.useConfiguration(project.sshConfig());
        }
    }

    public Map<SettingKey, String> settings(Project project, List<String> sources, Baseline baseline) {
        StoreOptions store = baseline.store();
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        // An inventory that has been scanned keeps its series.
        Settings.ofInventory(sources, SettingKey.SERIES)
                .or(() -> Optional.of(project.newSeries())
                        .filter(name -> store.none() || baseline.last(sources).isEmpty()))
                .ifPresent(name -> settings.put(SettingKey.SERIES, name));

        ssh.key().ifPresent(file -> settings.put(SettingKey.PRIVATE_KEY, absolute(file)));
        ssh.configuration().ifPresent(file -> settings.put(SettingKey.SSH_CONFIG, absolute(file)));
        store.arguments().stream()
                .skip(1)
                .forEach(value -> settings.put(
                        SettingKey.STORE,
                        store.none() || value.startsWith("jdbc:") ? value : absolute(Path.of(value))));
        return settings;
    }

    /** Whether a file is to be written. An existing one is kept, unless {@code --force} was given. */
    public boolean isMissing(Path file) {
        if (force || !Files.exists(file)) {
            return true;
        }
        kept(file);
        return false;
    }

    public void kept(Path file) {
        out.println("left %s unchanged; to regenerate it from the options and prompts, use --force".formatted(file));
    }

    public void write(Path file, String text) {
        new OutputFile("--directory", file).write(text, force);
        out.println("wrote " + file);
    }

    static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    static boolean isSame(Path one, Path other) {
        return absolute(one).equals(absolute(other));
    }
}
