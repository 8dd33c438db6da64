package holdfast.cli.options;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Secret;
import holdfast.remote.node.local.LocalConnector;
import holdfast.remote.node.ssh.CredentialException;
import holdfast.remote.node.ssh.HostKeys;
import holdfast.remote.node.ssh.Prompter;
import holdfast.remote.node.ssh.SshConfigException;
import holdfast.remote.node.ssh.SshConnector;
import holdfast.remote.node.ssh.SshEnvironment;
import holdfast.remote.node.ssh.SshOptions;
import holdfast.remote.node.ssh.Timeouts;
import holdfast.remote.session.Sessions;
import holdfast.remote.session.TimeFactor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The connection options. They follow Ansible's and fall back to the OpenSSH configuration. */
public final class SshOptionGroup implements SettingsAware {

    private static final int TIMEOUT = 10;
    private static final String SUDO_PASSWORD = "sudo password";

    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "Log in as USER, unless set in the inventory")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    public @Nullable String user;

    /** Passes the setting on to a timer and to an undo. */
    @Option(
            names = "--project-known-hosts",
            hidden = true,
            description = "Host keys for hosts that you have no key for")
    @Repeated(value = ValueKind.FILE, journal = Journal.UNDO, timer = true, hint = Hint.FIX_AFTER_SCAN)
    private @Nullable Path projectKnownHosts;

    @Option(
            names = {"-p", "--port"},
            paramLabel = "PORT",
            description = "SSH port, unless set in the inventory")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    private @Nullable Integer port;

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

    /** The user setting of the project that the inventory belongs to, once the hosts are known. */
    private Optional<String> inventoryUser = Optional.empty();

    /** Whether the settings of that project request sudo. */
    private boolean inventoryBecomes;

    /** The login name of each host that takes it from the user setting. */
    private Map<String, String> personalLogins = Map.of();

    /** The file that lists each host. */
    private final Map<String, String> inventoryFiles = new ConcurrentHashMap<>();

    /** Whether recorded options were applied. They take precedence over the current settings. */
    private boolean recorded;

    private boolean isUserInherited;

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

    private boolean confirmsHostKeys;

    private final Environment environment;

    public SshOptionGroup(Environment environment) {
        this.environment = environment;
    }

    /** Returns the login name from the settings. */
    public Optional<String> personalUser() {
        return inventoryUser.or(() -> Settings.ofProcess().get(SettingKey.USER).map(Setting::value));
    }

    /** Sets whether to prompt for an unknown host key. */
    public void confirmHostKeys(boolean confirms) {
        confirmsHostKeys = confirms;
    }

    private Optional<Path> projectKnownHosts() {
        return Optional.ofNullable(projectKnownHosts)
                .or(() -> Settings.ofProcess().get(SettingKey.KNOWN_HOSTS).map(setting -> Path.of(setting.value())));
    }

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

    /**
     * Returns the hosts with their connection parameters.
     *
     * @param notices receives the options that the inventory overrides
     * @param facts receives the connection parameters taken from Ansible's configuration
     */
    public List<Assignment> assignments(List<Host> hosts, Consumer<String> notices, Consumer<String> facts) {
        Login login = login(hosts);
        hosts.forEach(host -> inventoryFiles.put(host.name(), host.where().file()));
        personalLogins = hosts.stream()
                .filter(host -> user == null
                        && login.user().isPresent()
                        && host.access().user().isEmpty())
                .collect(Collectors.toMap(Host::name, host -> login.user().orElseThrow(), (first, same) -> first));
        List<Assignment> assignments =
                hosts.stream().map(host -> host.assignment(login)).toList();
        reportOverridden(
                "-u " + user,
                "ansible_user",
                Optional.ofNullable(user).filter(given -> !isUserInherited),
                hosts,
                host -> host.access().user(),
                notices);
        reportOverridden(
                "-p " + port,
                "ansible_port",
                Optional.ofNullable(port).map(String::valueOf),
                hosts,
                host -> host.access().port().stream().mapToObj(String::valueOf).findFirst(),
                notices);
        reportOverridden(
                askBecomePassword ? "-K" : "-b",
                "ansible_become",
                Optional.of("true").filter(value -> become || askBecomePassword),
                hosts,
                host -> host.access().become().map(String::valueOf),
                notices);
        reportOverridden(
                "--private-key "
                        + login.privateKey().map(SshOptionGroup::absolute).orElse(""),
                "ansible_ssh_private_key_file",
                Optional.ofNullable(privateKey).map(SshOptionGroup::absolute),
                hosts,
                host -> host.access().privateKey().map(SshOptionGroup::absolute),
                notices);
        reportAnsibleSettings(hosts, login, facts);
        return assignments;
    }

    /** Reports connection parameters that come from Ansible's configuration, and the file that sets them. */
    private static void reportAnsibleSettings(List<Host> hosts, Login login, Consumer<String> notices) {
        Set<String> parameters = new LinkedHashSet<>();
        Set<String> sources = new LinkedHashSet<>();
        for (Host host : hosts) {
            AnsibleConfig ansible = host.ansible();
            int before = parameters.size();
            if (host.access().user().or(login::user).isEmpty()) {
                ansible.remoteUser().ifPresent(user -> parameters.add("user " + user));
            }
            if (host.access().port().isEmpty() && login.port().isEmpty()) {
                ansible.remotePort().ifPresent(port -> parameters.add("port " + port));
            }
            if (host.access().privateKey().or(login::privateKey).isEmpty()) {
                ansible.privateKey().ifPresent(key -> parameters.add("key " + key));
            }
            if (ansible.become() && host.access().become().isEmpty() && !login.become()) {
                parameters.add("sudo to become root"
                        + ansible.otherBecome()
                                .map(other -> " (%s is not supported)".formatted(other))
                                .orElse(""));
            }
            if (parameters.size() > before) {
                sources.add(ansible.source());
            }
        }
        if (!parameters.isEmpty()) {
            notices.accept("using login settings from %s: %s; use --no-ansible-config to ignore them"
                    .formatted(String.join(", ", sources), String.join(", ", parameters)));
        }
    }

    /**
     * Reports an option that the inventory overrides.
     *
     * @param option the option as typed
     */
    private static void reportOverridden(
            String option,
            String variable,
            Optional<String> given,
            List<Host> hosts,
            Function<Host, Optional<String>> inventory,
            Consumer<String> notices) {
        if (given.isEmpty()) {
            return;
        }
        List<Host> others = hosts.stream()
                .filter(host -> inventory
                        .apply(host)
                        .filter(is -> !is.equals(given.get()))
                        .isPresent())
                .toList();
        if (!others.isEmpty()) {
            Host first = others.get(0);
            notices.accept("%s is ignored for %s%s because the inventory sets %s; to override it, use -e %s=%s"
                    .formatted(
                            option,
                            first.name(),
                            Plural.more(others.size(), 1),
                            first.access().isSecret(variable)
                                    ? "a different value"
                                    : inventory.apply(first).orElse(""),
                            variable,
                            Shell.word(given.get())));
        }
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

    private Optional<Secret> sudoPassword() {
        if (!askBecomePassword) {
            return Optional.empty();
        }
        Optional<Secret> credential = Credentials.ofProcess().secret(Credentials.SUDO_PASSWORD);
        if (credential.isPresent()) {
            return credential;
        }
        Optional<String> missing = missingCredential(Credentials.SUDO_PASSWORD);
        if (missing.isPresent()) {
            throw new UsageError("-K needs the sudo password, but " + missing.get());
        }
        return Optional.of(loginPrompts().secrets().computeIfAbsent(SUDO_PASSWORD, this::readSecret));
    }

    private Optional<String> missingCredential(String name) {
        return Credentials.ofProcess()
                .missing(name)
                .filter(message -> !environment.terminal().canPrompt());
    }

    /** Prompts for the sudo password, and continues as with {@code -K}. Returns false for an empty answer. */
    public boolean promptForSudoPassword() {
        boolean isEntered = replaceSecret(SUDO_PASSWORD, SUDO_PASSWORD);
        askBecomePassword |= isEntered;
        return isEntered;
    }

    /** Prompts for the password of {@code USER@HOST}, and continues as with {@code -k}. Returns false for an empty answer. */
    public boolean promptForPassword(String login) {
        boolean isEntered = replaceSecret(passwordSubject(login), "password for " + login);
        askPassword |= isEntered;
        return isEntered;
    }

    private boolean replaceSecret(String subject, String prompt) {
        Secret secret = readSecret(prompt);
        if (secret.reveal().isEmpty()) {
            return false;
        }
        loginPrompts().secrets().put(subject, secret);
        return true;
    }

    /** A user has the same password on all hosts. */
    private static String passwordSubject(String login) {
        return "user " + login.replaceFirst("@[^@]*$", "");
    }

    private LoginPrompts loginPrompts() {
        return environment.loginPrompts().orElseGet(LoginPrompts::new);
    }

    private Secret readSecret(String prompt) {
        char[] answer = environment.terminal().readPassword(prompt);
        Secret secret = Secret.of(answer);
        Arrays.fill(answer, ' ');
        return secret;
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
                "--project-known-hosts",
                projectKnownHosts());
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

    private static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    /** Prompts for the sudo password, if needed, and sets up the connections. No node is contacted yet. */
    public Sessions sessions(Notices notices) {
        return sessions(notices, timeouts());
    }

    private Sessions sessions(Notices notices, Timeouts timeouts) {
        return sessions(
                notices,
                timeouts,
                SshEnvironment.ofThisProcess(),
                prompter(environment.terminal(), notices.progress()));
    }

    /** Sets up connections as a timer would: without this session's environment, which includes its SSH agent. */
    public Sessions unattendedSessions(Notices notices, Optional<Path> agent, Prompter prompter) {
        SshEnvironment own = SshEnvironment.ofThisProcess();
        return sessions(
                notices,
                timeouts(),
                new SshEnvironment(own.home(), own.user(), name -> switch (name) {
                    case "SSH_AUTH_SOCK" -> agent.map(Path::toString);
                    case "HOME", "USER", "LOGNAME", "SHELL", "PATH" ->
                        own.variable().apply(name);
                    default -> Optional.empty();
                }),
                prompter);
    }

    private Sessions sessions(Notices notices, Timeouts timeouts, SshEnvironment process, Prompter prompter) {
        Optional<Secret> sudoPassword = sudoPassword();
        Connector remote = environment.connector().apply(() -> sshConnector(notices, timeouts, process, prompter));
        return new Sessions(
                new RootLoginHint(
                        new RoutingConnector(remote, new LocalConnector()),
                        environment::runs,
                        target -> target.user()
                                .filter(name -> name.equals(personalLogins.get(target.name())))
                                .isPresent(),
                        target -> Optional.ofNullable(inventoryFiles.get(target.name()))
                                .map(file -> Path.of(file).toAbsolutePath().normalize())),
                sudoPassword,
                environment.clock(),
                timeFactor());
    }

    /** What a command does on its nodes. */
    @FunctionalInterface
    public interface Work<T> {
        T run(Sessions sessions, List<Assignment> nodes, LiveProgress progress) throws InterruptedException;
    }

    /** Runs the work on these hosts with a progress line, and closes the connections. */
    public <T> T on(List<Host> hosts, Notices notices, Work<T> work) throws InterruptedException {
        return on(hosts, notices, timeouts(), work);
    }

    /** Like {@code on}, with a shorter login timeout, for commands that are used when nodes hang. */
    public <T> T urgentlyOn(List<Host> hosts, Notices notices, Work<T> work) throws InterruptedException {
        return on(hosts, notices, timeouts().failFast(), work);
    }

    private <T> T on(List<Host> hosts, Notices notices, Timeouts timeouts, Work<T> work) throws InterruptedException {
        List<Assignment> nodes = assignments(hosts, notices, notices.once(false));
        try (Sessions sessions = sessions(notices, timeouts);
                LiveProgress progress = notices.progress().start(hosts.size())) {
            return work.run(sessions, nodes, progress);
        }
    }

    private Timeouts timeouts() {
        return environment.limits().ssh().scaled(Objects.requireNonNullElse(timeout, TIMEOUT) / (double) TIMEOUT);
    }

    private SshConnector sshConnector(Notices notices, Timeouts timeouts, SshEnvironment process, Prompter prompter) {
        SshOptions options = SshOptions.of(process, notices)
                .withTimeouts(timeouts)
                .withAskPassword(askPassword)
                .withHostKeys(Objects.requireNonNullElse(hostKeys, HostKeys.STRICT))
                .withProjectKnownHosts(projectKnownHosts())
                .withPrompter(prompter);
        Optional<Path> configuration = configuration();
        if (configuration.isPresent()) {
            options = options.withConfigFiles(List.of(configuration.get()));
        }
        try {
            return SshConnector.of(options);
        } catch (SshConfigException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    Prompter prompter(Terminal terminal, LiveProgress progress) {
        return new Prompter() {
            @Override
            public Secret password(String login) throws IOException {
                return prompt(passwordSubject(login), "password for " + login);
            }

            @Override
            public boolean hasPassword(String user) {
                return loginPrompts().secrets().containsKey(passwordSubject(user + "@"));
            }

            @Override
            public boolean confirmsHostKeys() {
                return confirmsHostKeys;
            }

            @Override
            public boolean trusts(String host, String type, String fingerprint) {
                return progress.whileHidden(() -> {
                    terminal.err().println("""
                            The host key of %s is unknown. Its fingerprint is:
                              %s %s
                            Compare it on the host's console:
                              ssh-keygen -lf /etc/ssh/ssh_host_%s_key.pub""".formatted(host, type, fingerprint, type.replaceAll("^ssh-|-.*", "")));
                    String answer = terminal.readLine("Trust this key and continue (yes/no/fingerprint)? ");
                    while (answer.equalsIgnoreCase("y")) {
                        answer = terminal.readLine("Type 'yes', 'no' or the fingerprint: ");
                    }
                    return answer.equalsIgnoreCase("yes") || answer.equals(fingerprint);
                });
            }

            @Override
            public Secret passphrase(Path keyFile, int attempt) throws IOException {
                Optional<Secret> credential = Credentials.ofProcess().secret(Credentials.PASSPHRASE);
                if (credential.isPresent()) {
                    if (attempt > 1) {
                        throw new CredentialException("the credential %s is not its passphrase; correct that file"
                                .formatted(Credentials.PASSPHRASE));
                    }
                    return credential.get();
                }
                Optional<String> missing = missingCredential(Credentials.PASSPHRASE);
                if (missing.isPresent()) {
                    throw new CredentialException(missing.get());
                }
                if (attempt > 1) {
                    loginPrompts().secrets().remove("key " + keyFile);
                }
                return prompt(
                        "key " + keyFile, "passphrase for " + keyFile + (attempt > 1 ? " (incorrect, try again)" : ""));
            }

            private Secret prompt(String subject, String what) throws IOException {
                try {
                    return loginPrompts()
                            .secrets()
                            .computeIfAbsent(subject, missing -> progress.whileHidden(() -> readSecret(what)));
                } catch (UsageError e) {
                    throw new IOException(e.why(), e);
                }
            }
        };
    }

    /** Whether {@code --host-keys} says how to handle an unknown host key. */
    public boolean hasHostKeyRule() {
        return hostKeys != null;
    }
}
