package holdfast.cli.options;

import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.model.policy.Admin;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Secret;
import holdfast.remote.node.local.LocalConnector;
import holdfast.remote.node.ssh.SshConnector;
import holdfast.remote.node.ssh.config.ProjectKeys;
import holdfast.remote.node.ssh.config.Prompter;
import holdfast.remote.node.ssh.config.SshConfigException;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.node.ssh.config.Timeouts;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Connects to nodes. A command that includes this class as a mixin gets the connection options. */
public final class Connections {

    @Mixin
    public final SshOptionGroup options = new SshOptionGroup();

    /** The command that connects; null if no command line was parsed for it. */
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private final Environment environment;

    /** The login name of each host that takes it from the user setting. */
    private Map<String, String> personalLogins = Map.of();

    /** The file that lists each host. */
    private final Map<String, String> inventoryFiles = new ConcurrentHashMap<>();

    /** The administrator accounts in each host's policy. */
    private final Map<String, List<Admin>> admins = new ConcurrentHashMap<>();

    /** The addresses of the hosts for which connections were last set up. */
    private Set<String> addresses = Set.of();

    private boolean confirmsHostKeys;

    public Connections(Environment environment) {
        this.environment = environment;
    }

    /** Sets whether to prompt for an unknown host key. */
    public void confirmHostKeys(boolean confirms) {
        confirmsHostKeys = confirms;
    }

    /**
     * Returns the hosts with their connection parameters.
     *
     * @param notices receives the options that the inventory overrides
     * @param facts receives the connection parameters taken from Ansible's configuration
     */
    public List<Assignment> assignments(List<Host> hosts, Consumer<String> notices, Consumer<String> facts) {
        Login login = options.login(hosts);
        Map<String, String> personal = new HashMap<>();
        for (Host host : hosts) {
            inventoryFiles.put(host.name(), host.where().file());
            admins.put(host.name(), host.policy().adminAccounts());
            if (options.user == null && host.access().user().isEmpty()) {
                login.user().ifPresent(user -> personal.put(host.name(), user));
            }
        }
        personalLogins = personal;
        List<Assignment> assignments =
                hosts.stream().map(host -> host.assignment(login)).toList();
        LoginNotices.reportOverridden(options, hosts, notices);
        LoginNotices.reportAnsibleSettings(hosts, login, facts);
        return assignments;
    }

    /** Prompts for the sudo password, and continues as with {@code -K}. Returns false for an empty answer. */
    public boolean promptForSudoPassword() {
        boolean isEntered = secrets(new Notices(environment, true)).replaceSudoPassword();
        options.askBecomePassword |= isEntered;
        return isEntered;
    }

    /** Prompts for the password of {@code USER@HOST}, and continues as with {@code -k}. Returns false for an empty answer. */
    public boolean promptForPassword(String login) {
        boolean isEntered = secrets(new Notices(environment, true)).replacePassword(login);
        options.askPassword |= isEntered;
        return isEntered;
    }

    private LoginSecrets secrets(Notices notices) {
        return new LoginSecrets(environment, notices.progress(), confirmsHostKeys);
    }

    /**
     * Prompts for the sudo password, if needed, and sets up the connections. No node is contacted yet.
     *
     * @param hosts their project supplies the host keys; without any, the project in the working directory does
     */
    public Sessions sessions(List<Host> hosts, Notices notices) {
        return sessions(hosts, notices, timeouts());
    }

    private Sessions sessions(List<Host> hosts, Notices notices, Timeouts timeouts) {
        options.useProjectOf(hosts);
        addresses = hosts.stream()
                .map(host -> host.access().host().orElse(host.name()))
                .collect(Collectors.toSet());
        return sessions(notices, timeouts, SshEnvironment.ofThisProcess(), secrets(notices));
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
        Optional<Secret> sudoPassword =
                options.askBecomePassword ? Optional.of(secrets(notices).sudoPassword()) : Optional.empty();
        Connector remote = environment.connector().apply(() -> sshConnector(notices, timeouts, process, prompter));
        return new Sessions(
                new RootLoginHint(
                        new RoutingConnector(remote, new LocalConnector()),
                        environment::runs,
                        target -> target.user()
                                .filter(name -> name.equals(personalLogins.get(target.name())))
                                .isPresent(),
                        target -> Optional.ofNullable(inventoryFiles.get(target.name()))
                                .map(file -> Path.of(file).toAbsolutePath().normalize()),
                        target -> admins.getOrDefault(target.name(), List.of())),
                sudoPassword,
                environment.clock(),
                options.timeFactor());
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
        try (Sessions sessions = sessions(hosts, notices, timeouts);
                LiveProgress progress = notices.progress().start(hosts.size())) {
            return work.run(sessions, nodes, progress);
        }
    }

    private Timeouts timeouts() {
        return environment.limits().ssh().scaled(options.timeoutScale());
    }

    /** Returns the sync that reaches the same nodes. It has no limit, because the other members verify a new key. */
    private String syncCommand() {
        String sync = ProjectKeys.NONE.syncCommand();
        // The files of a timer or a pod that has credentials exist only while it runs.
        if (command == null || Credentials.ofProcess().directory().isPresent()) {
            return sync;
        }
        return sync + Arguments.typed(command).targets().without("--limit").quoted();
    }

    private SshConnector sshConnector(Notices notices, Timeouts timeouts, SshEnvironment process, Prompter prompter) {
        SshOptions ssh = SshOptions.of(process, notices)
                .withTimeouts(timeouts)
                .withAskPassword(options.askPassword)
                .withHostKeys(options.hostKeys())
                .withRoutes(options.routes())
                .withProjectKeys(new ProjectKeys(options.projectHostKeys(), addresses, syncCommand()))
                .withPrompter(prompter);
        Optional<Path> configuration = options.configuration();
        if (configuration.isPresent()) {
            ssh = ssh.withConfigFiles(List.of(configuration.get()));
        }
        try {
            return SshConnector.of(ssh);
        } catch (SshConfigException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }
}
