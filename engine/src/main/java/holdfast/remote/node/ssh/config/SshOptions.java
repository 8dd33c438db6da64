package holdfast.remote.node.ssh.config;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The SSH options from the command line.
 *
 * @param configFiles the user's SSH configuration, then the system's; missing files are ignored
 * @param hostKeys how to treat unknown host keys
 * @param projectKeys the keys that identify the hosts of a project
 * @param timeouts the timeouts per phase
 * @param askPassword {@code -k}: prompt for a password and allow password and keyboard-interactive authentication
 * @param prompter prompts the user
 * @param environment the process environment
 * @param notices receives each distinct warning about ignored or skipped items once, on any thread
 * @param routes the routes that replace those of the inventory
 */
public record SshOptions(
        List<Path> configFiles,
        HostKeys hostKeys,
        ProjectKeys projectKeys,
        Timeouts timeouts,
        boolean askPassword,
        Prompter prompter,
        SshEnvironment environment,
        Consumer<String> notices,
        RouteOverrides routes) {

    public SshOptions {
        configFiles = List.copyOf(configFiles);
    }

    /** Strict host keys, standard timeouts, keys only, no prompts. */
    public static SshOptions of(SshEnvironment environment, Consumer<String> notices) {
        return new SshOptions(
                defaultConfigFiles(environment),
                HostKeys.STRICT,
                ProjectKeys.NONE,
                Timeouts.standard(),
                false,
                Prompter.none(),
                environment,
                notices,
                RouteOverrides.NONE);
    }

    /** The files that ssh reads without {@code -F}. */
    static List<Path> defaultConfigFiles(SshEnvironment environment) {
        return List.of(environment.sshDirectory().resolve("config"), Path.of("/etc/ssh/ssh_config"));
    }

    public SshOptions withConfigFiles(List<Path> files) {
        return new SshOptions(
                files, hostKeys, projectKeys, timeouts, askPassword, prompter, environment, notices, routes);
    }

    public SshOptions withHostKeys(HostKeys mode) {
        return new SshOptions(
                configFiles, mode, projectKeys, timeouts, askPassword, prompter, environment, notices, routes);
    }

    public SshOptions withTimeouts(Timeouts limits) {
        return new SshOptions(
                configFiles, hostKeys, projectKeys, limits, askPassword, prompter, environment, notices, routes);
    }

    public SshOptions withAskPassword(boolean enabled) {
        return new SshOptions(
                configFiles, hostKeys, projectKeys, timeouts, enabled, prompter, environment, notices, routes);
    }

    public SshOptions withPrompter(Prompter other) {
        return new SshOptions(
                configFiles, hostKeys, projectKeys, timeouts, askPassword, other, environment, notices, routes);
    }

    public SshOptions withProjectKeys(ProjectKeys keys) {
        return new SshOptions(
                configFiles, hostKeys, keys, timeouts, askPassword, prompter, environment, notices, routes);
    }

    public SshOptions withRoutes(RouteOverrides own) {
        return new SshOptions(
                configFiles, hostKeys, projectKeys, timeouts, askPassword, prompter, environment, notices, own);
    }
}
