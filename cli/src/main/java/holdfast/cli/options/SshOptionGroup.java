package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.remote.node.JumpRoute;
import holdfast.remote.node.ProjectKeyFile;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.RouteOverrides;
import holdfast.remote.session.TimeFactor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The connection options, and the settings that apply in their place. {@link Connections} connects with them. */
public final class SshOptionGroup implements SettingsAware {

    public static final String UNTRUSTED_KNOWN_HOSTS = "--untrusted-known-hosts";

    private static final int TIMEOUT = 10;

    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "Log in as USER, unless set in the inventory")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    public @Nullable String user;

    /** Passes the setting on to a timer and to an undo. */
    @Option(names = "--project-known-hosts", hidden = true, description = "Host keys that identify the nodes")
    @Repeated(
            value = ValueKind.FILE,
            journal = Journal.UNDO,
            timer = true,
            hint = Hint.FIX_AFTER_SCAN,
            unless = "--inventory")
    private List<Path> projectKnownHosts = new ArrayList<>();

    /** Passes the setting of an untrusted project on to a timer. */
    @Option(
            names = UNTRUSTED_KNOWN_HOSTS,
            hidden = true,
            description = "Host keys that the nodes must present, in addition to a key that you know")
    @Repeated(value = ValueKind.FILE, timer = true, hint = Hint.FIX_AFTER_SCAN)
    private List<Path> untrustedKnownHosts = new ArrayList<>();

    /** The files that list the hosts, once those are known. */
    private List<String> inventoryFiles = List.of();

    private Supplier<List<ProjectKeyFile>> configuredHostKeys = () -> Settings.hostKeysOf(inventoryFiles);

    @Option(
            names = {"-p", "--port"},
            paramLabel = "PORT",
            description = "SSH port, unless set in the inventory")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    @Nullable
    Integer port;

    @Option(
            names = {"-b", "--become"},
            description = "Become root with sudo after logging in")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    public boolean become;

    @Option(
            names = {"-K", "--ask-become-pass"},
            description = "Prompt once for the sudo password (implies -b)")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    public boolean askBecomePassword;

    @Option(
            names = {"-k", "--ask-pass"},
            description = "Prompt for the SSH password (default: keys only)")
    @Repeated(journal = Journal.UNDO, hint = Hint.TARGET)
    public boolean askPassword;

    @Option(
            names = {"--private-key", "--key-file"},
            paramLabel = "FILE",
            description = "Use only this private key, unless the inventory sets one")
    @Repeated(value = ValueKind.SECRET_FILE, journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    public @Nullable Path privateKey;

    @Option(
            names = {"-F", "--ssh-config"},
            paramLabel = "FILE",
            description = "SSH configuration file to use instead of ~/.ssh/config")
    @Repeated(value = ValueKind.FILE, journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    private @Nullable Path sshConfig;

    @Option(
            names = "--proxy-jump",
            paramLabel = "ROUTE",
            description =
                    "Connect through [USER@]HOST[:PORT], or directly with none, in place of the inventory's jump hosts")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    private @Nullable String proxyJump;

    /** The user's own form of each route that this run has written to an inventory. */
    private final Map<String, String> personalRoutes = new LinkedHashMap<>();

    /** The user setting of the project that the inventory belongs to, once the hosts are known. */
    private Optional<String> inventoryUser = Optional.empty();

    /** Whether the settings of that project request sudo. */
    private boolean inventoryBecomes;

    /** Whether recorded options were applied. They take precedence over the current settings. */
    private boolean recorded;

    /** Whether the user is that of a recorded run, and not from this command line. */
    boolean isUserInherited;

    @Option(
            names = "--host-keys",
            paramLabel = "strict|accept-new",
            description = "How to handle unknown host keys (default: strict); changed keys are always rejected",
            converter = Choice.OfHostKeys.class,
            completionCandidates = Choice.OfHostKeys.class)
    @Repeated(journal = Journal.RECORD, timer = true, hint = Hint.TARGET)
    private @Nullable HostKeys hostKeys;

    @Option(
            names = {"-T", "--timeout"},
            paramLabel = "SECONDS",
            description = "Connection timeout; name resolution gets half as long, login twice as long (default: "
                    + TIMEOUT + ")")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    private @Nullable Integer timeout;

    @Option(
            names = "--time-factor",
            paramLabel = "N",
            description = "Multiply the time limits for reading and verifying a slow node by N, 1 to 10 (default: 1)")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    @Nullable
    Integer timeFactor;

    /** Returns the login name from the settings. */
    public Optional<String> personalUser() {
        return inventoryUser.or(() -> Settings.ofProcess().get(SettingKey.USER).map(Setting::value));
    }

    /** Makes the host keys those of the project that these hosts belong to. */
    public void useProjectOf(List<Host> hosts) {
        inventoryFiles =
                hosts.stream().map(host -> host.where().file()).distinct().toList();
    }

    /** Replaces the host keys of the settings, for a project that is being set up. */
    public void useHostKeys(Supplier<List<ProjectKeyFile>> files) {
        configuredHostKeys = files;
    }

    /** Returns the files of host keys. An untrusted one comes first, so that no other file can hide its keys. */
    public List<ProjectKeyFile> projectHostKeys() {
        List<ProjectKeyFile> configured = configuredHostKeys.get();
        List<Path> trusted = projectKnownHosts.isEmpty() ? paths(configured, true) : projectKnownHosts;
        List<Path> untrusted = untrustedKnownHosts.isEmpty() ? paths(configured, false) : untrustedKnownHosts;
        List<ProjectKeyFile> files = new ArrayList<>();
        untrusted.stream()
                .filter(file -> !trusted.contains(file))
                .forEach(file -> files.add(new ProjectKeyFile(file, /* isTrusted= */ false)));
        trusted.forEach(file -> files.add(new ProjectKeyFile(file, /* isTrusted= */ true)));
        return files;
    }

    private static List<Path> paths(List<ProjectKeyFile> files, boolean areTrusted) {
        return files.stream()
                .filter(file -> file.isTrusted() == areTrusted)
                .map(ProjectKeyFile::path)
                .toList();
    }

    /** Reads the settings files, so call it once and not for each host. */
    public Login login() {
        return new Login(
                Optional.ofNullable(user).or(this::personalUser),
                port == null ? OptionalInt.empty() : OptionalInt.of(port),
                key(),
                usesSudo());
    }

    private boolean usesSudo() {
        return become
                || askBecomePassword
                || inventoryBecomes
                || Settings.ofProcess()
                        .get(SettingKey.BECOME)
                        .filter(Setting::isOn)
                        .isPresent();
    }

    /** Returns the login options, with the user setting of the project that these hosts belong to. */
    public Login login(List<Host> hosts) {
        List<String> sources =
                hosts.stream().limit(1).map(host -> host.where().file()).toList();
        inventoryUser = Settings.ofInventory(sources, SettingKey.USER);
        inventoryBecomes = Settings.requestsSudo(sources);
        return login();
    }

    @Override
    public void beforeRestore() {
        recorded = true;
        isUserInherited = user == null;
        // The relative paths of the inventory's keys are resolved against the recorded run's directory, and this one is
        // not.
        privateKey = privateKey == null ? null : privateKey.toAbsolutePath();
    }

    /** Returns the private key from the option or the settings. */
    public Optional<Path> key() {
        return Optional.ofNullable(privateKey)
                .or(() -> recorded ? Optional.empty() : Settings.ofProcess().file(SettingKey.PRIVATE_KEY));
    }

    /** Replaces the SSH configuration file. */
    public void useConfiguration(Path file) {
        sshConfig = file;
    }

    /** Returns the SSH configuration file from the option or the settings, which replaces the user's own. */
    public Optional<Path> configuration() {
        return Optional.ofNullable(sshConfig)
                .or(() -> recorded ? Optional.empty() : Settings.ofProcess().file(SettingKey.SSH_CONFIG));
    }

    /** Returns the routes that replace those of the inventory. */
    public RouteOverrides routes() {
        return routesText()
                .flatMap(RouteOverrides::parse)
                .orElse(RouteOverrides.NONE)
                .with(personalRoutes);
    }

    /** One project's route must not apply to the hosts of another. */
    private Optional<String> routesText() {
        return Optional.ofNullable(proxyJump)
                .or(() -> recorded
                        ? Optional.empty()
                        : Settings.ofOwner(inventoryFiles)
                                .get(SettingKey.PROXY_JUMP)
                                .map(Setting::value));
    }

    /** Keeps the user's aliases and login names in effect for a route that is now in the inventory. */
    public void usePersonal(JumpRoute route) {
        personalRoutes.put(route.shared(), route.personal());
    }

    /** Returns the setting with which later runs take the routes of this one, given its present value. */
    public RouteOverrides routesToStore(RouteOverrides stored) {
        if (personalRoutes.isEmpty()) {
            return Optional.ofNullable(proxyJump).flatMap(RouteOverrides::parse).orElse(stored);
        }
        Map<String, String> differing = new LinkedHashMap<>(personalRoutes);
        differing.entrySet().removeIf(route -> route.getKey().equals(route.getValue()));
        return stored.with(differing);
    }

    /** Validates the options before any node is contacted. */
    public void validate() {
        if (timeout != null && (timeout < 1 || timeout > 600)) {
            throw new UsageError("--timeout must be 1 to 600 seconds, not " + timeout);
        }
        timeFactor();
        if (port != null && (port < 1 || port > 65_535)) {
            throw new UsageError("--port must be 1 to 65535, not " + port);
        }
        requireReadable("--private-key", key().orElse(null));
        requireReadable("--ssh-config", configuration().orElse(null));
        if (proxyJump != null && !SettingKey.PROXY_JUMP.accepts(proxyJump)) {
            throw new UsageError("--proxy-jump: expected %s, not '%s'".formatted(RouteOverrides.FORMAT, proxyJump));
        }
        if (user != null && !SettingKey.USER.accepts(user)) {
            throw new UsageError("--user: '" + user + "' is not a valid user name");
        }
    }

    private static void requireReadable(String option, @Nullable Path file) {
        if (file == null) {
            return;
        }
        if (!Files.exists(file)) {
            throw new UsageError("%s: %s does not exist".formatted(option, file));
        }
        // As with ssh, /dev/null means none.
        if (!(Files.isRegularFile(file) || file.equals(Path.of("/dev/null"))) || !Files.isReadable(file)) {
            throw new UsageError("%s: cannot read %s; check its owner and permissions".formatted(option, file));
        }
    }

    @Override
    public Map<String, Optional<?>> valuesInEffect() {
        return Map.of(
                "--user",
                login().user(),
                "--become",
                Optional.of(usesSudo() && !askBecomePassword),
                "--private-key",
                key(),
                "--ssh-config",
                configuration(),
                "--proxy-jump",
                routesText(),
                "--project-known-hosts",
                Optional.of(paths(projectHostKeys(), true)));
    }

    public TimeFactor timeFactor() {
        if (timeFactor == null) {
            return Settings.ofProcess()
                    .get(SettingKey.TIME_FACTOR)
                    .map(setting -> new TimeFactor(Integer.parseInt(setting.value())))
                    .orElse(TimeFactor.NONE);
        }
        if (timeFactor < 1 || timeFactor > TimeFactor.MAX) {
            throw new UsageError("--time-factor must be 1 to %d, not %d".formatted(TimeFactor.MAX, timeFactor));
        }
        return new TimeFactor(timeFactor);
    }

    /** Whether {@code --host-keys} says how to handle an unknown host key. */
    public boolean hasHostKeyRule() {
        return hostKeys != null;
    }

    HostKeys hostKeys() {
        return Objects.requireNonNullElse(hostKeys, HostKeys.STRICT);
    }

    /** Returns the factor by which {@code --timeout} scales the time limits of a connection. */
    double timeoutScale() {
        return Objects.requireNonNullElse(timeout, TIMEOUT) / (double) TIMEOUT;
    }
}
