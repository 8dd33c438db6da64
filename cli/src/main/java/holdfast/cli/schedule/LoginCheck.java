package holdfast.cli.schedule;

import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.options.Credentials;
import holdfast.inventory.Login;
import holdfast.output.schedule.Schedule;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.Prompter;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Logs in to the nodes as the timer will: without a terminal, and without this session's SSH agent. */
final class LoginCheck implements Prompter {

    private static final int FORKS = 32;

    private final Terminal terminal;
    private final boolean mayPrompt;
    private volatile @Nullable Path lockedKey;
    private volatile @Nullable Secret passphrase;

    /**
     * Creates the check.
     *
     * @param mayPrompt whether a key's passphrase can be prompted for and stored
     */
    LoginCheck(Terminal terminal, boolean mayPrompt) {
        this.terminal = terminal;
        this.mayPrompt = mayPrompt;
    }

    /**
     * Returns the passphrase that the logins needed, if any.
     *
     * @throws UsageError if a node refuses the login, or none can be reached
     */
    Optional<Secret> run(ScanArguments.Parsed scan, Schedule schedule, Notices notices) throws InterruptedException {
        Connections ssh = scan.ssh();
        Login login = ssh.options.login();
        List<Target> targets = scan.inventory().select(scan.inventory().load()).stream()
                .map(host -> host.target(login))
                .toList();
        targets.stream()
                .filter(Target::local)
                .forEach(target -> notices.accept(
                        "%s has a local connection, and the timer's sandbox will make many of its results unknown or wrong; schedule its scan on another machine"
                                .formatted(target.name())));
        // Only the timer can read such a credential, so its first run tests the sudo passwords.
        boolean skipsSudo = ssh.options.askBecomePassword
                || schedule.credentials().stream()
                        .anyMatch(one -> one.id().equals(Credentials.VAULT_PASSWORD)
                                && (one.encrypted() || !Files.isReadable(one.file())));
        ssh.options.askBecomePassword = false;
        List<Failure> failures;
        try (Sessions sessions = ssh.unattendedSessions(notices, schedule.agentSocket(), this)) {
            failures = Parallel.map(FORKS, targets, target -> login(sessions, target, skipsSudo)).stream()
                    .flatMap(Optional::stream)
                    .toList();
        }
        // An unreachable node may be back at night, but a refused login stays refused.
        List<Failure> lasting = failures.stream()
                .filter(failure -> failures.size() == targets.size()
                        || List.of(Phase.HOST_KEY, Phase.AUTHENTICATE, Phase.BECOME)
                                .contains(failure.phase()))
                .toList();
        if (lasting.isEmpty()) {
            return Optional.ofNullable(passphrase);
        }
        Path locked = lockedKey;
        if (locked != null && !mayPrompt) {
            throw new UsageError(
                    "the SSH key %s has a passphrase, which a timer cannot enter; nothing was installed. To store the passphrase encrypted, run this command in a terminal without --yes or --user-unit, or use --credential %s=FILE"
                            .formatted(locked, Credentials.PASSPHRASE));
        }
        lasting.stream().limit(5).forEach(failure -> notices.error(failure.why()));
        throw new UsageError("the timer could not log in; nothing was installed"
                + (locked == null && lasting.stream().anyMatch(failure -> failure.phase() == Phase.AUTHENTICATE)
                        ? ". A timer cannot use this session's SSH agent: set private_key in holdfast.yml to a key file that the nodes accept, or name a permanent agent with --agent-socket"
                        : "")
                + (lasting.stream().anyMatch(failure -> failure.phase() == Phase.BECOME)
                        ? ". Give the timer the sudo password with --credential %s=FILE or, if it is in Ansible Vault, the vault password with --credential %s=FILE"
                                .formatted(Credentials.SUDO_PASSWORD, Credentials.VAULT_PASSWORD)
                        : ""));
    }

    private record Failure(Phase phase, String why) {}

    private static Optional<Failure> login(Sessions sessions, Target target, boolean skipsSudo) {
        try (RootSession session = sessions.open(target)) {
            if (!skipsSudo) {
                session.run("true", Duration.ofSeconds(20), 1024);
            }
            return Optional.empty();
        } catch (NodeException e) {
            return Optional.of(new Failure(e.phase(), target.name() + ": " + e.why()));
        }
    }

    @Override
    public Secret password(String login) throws IOException {
        throw new IOException("a timer cannot enter it");
    }

    @Override
    public Secret passphrase(Path keyFile, int attempt) throws IOException {
        Path earlier = lockedKey;
        lockedKey = keyFile;
        if (!mayPrompt || (earlier != null && !earlier.equals(keyFile))) {
            throw new IOException(
                    mayPrompt ? "a timer can store the passphrase of only one key" : "a timer cannot enter it");
        }
        if (attempt == 1) {
            terminal.out()
                    .line(
                            "The timer needs the passphrase of %s. It will be stored encrypted, readable only by root and the timer.",
                            keyFile);
        }
        Secret entered =
                Secret.of(terminal.readPassword(attempt == 1 ? "passphrase" : "passphrase (incorrect, try again)"));
        passphrase = entered;
        return entered;
    }
}
