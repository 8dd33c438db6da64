package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Clean;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.TextSize;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.SudoPassword;
import holdfast.remote.node.Target;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A session with root privileges on one node. Runs one script at a time. */
public final class RootSession implements AutoCloseable {

    /** How long the output may take to arrive after a script has ended on the node. */
    private static final Duration GRACE = Duration.ofSeconds(20);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Connection connection;
    private final Target target;
    private Become become;
    private final Optional<Secret> sudoPassword;
    private final Clock time;
    private final TimeFactor factor;

    /** Why the target's password is not used; reported only if sudo requires one. */
    private @Nullable NodeException passwordError;

    private @Nullable SharedSessions shared;

    /** Whether a script is running, or did not run to its end. */
    private volatile boolean isBusy;

    private RootSession(
            Connection connection,
            Target target,
            Become become,
            Optional<Secret> sudoPassword,
            Clock time,
            TimeFactor factor) {
        this.connection = connection;
        this.target = target;
        this.become = become;
        this.sudoPassword = sudoPassword;
        this.time = time;
        this.factor = factor;
    }

    /** See {@link Sessions#open}. Closes the connection on failure. */
    static RootSession open(
            Connection connection,
            Target target,
            Optional<Secret> sudoPassword,
            Clock time,
            TimeFactor factor,
            Consumer<Phase> progress)
            throws NodeException {
        try {
            boolean root = connection.user().equals("root");
            Become become = Become.NOT_NEEDED;
            if (target.become() && !root) {
                become = sudoPassword.isEmpty() ? Become.SUDO_WITHOUT_PASSWORD : Become.SUDO_WITH_PASSWORD;
            }
            RootSession session = new RootSession(connection, target, become, sudoPassword, time, factor);
            if (become == Become.SUDO_WITH_PASSWORD) {
                progress.accept(Phase.BECOME);
                session.tryPassword();
            } else if (become == Become.SUDO_WITHOUT_PASSWORD
                    && target.sudoPassword().isPresent()) {
                progress.accept(Phase.BECOME);
                session.offer(target.sudoPassword().get());
            }
            return session;
        } catch (NodeException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Returns a random word that distinguishes our lines from the node's other output. */
    static String nonce() {
        byte[] random = new byte[16];
        RANDOM.nextBytes(random);
        return "holdfast-" + HexFormat.of().formatHex(random);
    }

    /**
     * The result of a script.
     *
     * @param exit its exit status
     * @param output both output streams, decoded as UTF-8 with malformed bytes replaced
     */
    public record ScriptResult(int exit, String output) {
        public boolean ok() {
            return exit == 0;
        }
    }

    /**
     * Runs a script as root. The script is a single compound command, so a truncated copy runs nothing.
     *
     * @param body POSIX shell code; every untrusted value in it must be quoted with {@code Shell.quote}
     * @param limit the timeout after which it is terminated on the node
     * @param outputLimit the maximum output in bytes; more is an error
     * @throws NodeException if the script did not start, did not finish, or did not run as root; its effects on the
     *     node are then unknown
     */
    public ScriptResult run(String body, Duration limit, long outputLimit) throws NodeException {
        String nonce = nonce();
        String script = """
                main() {
                printf '\\n%%s hello %%s\\n' %1$s "$(id -u)"
                [ "$(id -u)" = 0 ] || exit 0
                umask 022
                ( trap '' HUP
                %2$s
                ) 2>&1 </dev/null
                printf '\\n%%s end %%s\\n' %1$s "$?"
                }
                main
                """.formatted(nonce, body);
        Execution execution = execute(
                nonce,
                Encoding.PLAIN,
                List.of(Encoding.PLAIN.encode(script)),
                new byte[0],
                () -> {},
                limit,
                outputLimit + 4096);
        String text = new String(execution.stdout(), ISO_8859_1);
        int hello = text.indexOf(nonce + " hello ");
        if (hello < 0) {
            throw notStarted(execution);
        }
        int start = text.indexOf('\n', hello);
        String uid = start < 0
                ? ""
                : text.substring(hello + nonce.length() + 7, start).strip();
        if (!uid.matches("\\d{1,9}")) {
            throw new NodeException(Phase.PROBE, "cannot determine which user runs scripts on %s", target.name());
        }
        if (Integer.parseInt(uid) != 0) {
            throw notRoot(Integer.parseInt(uid));
        }
        Matcher end = Pattern.compile("\\n" + nonce + " end (\\d{1,3})\\n").matcher(text);
        if (!end.find(start)) {
            throw new NodeException(
                    Phase.PROBE,
                    "the script on %s did not finish: %s",
                    target.name(),
                    execution.ended() != null
                            ? Clean.line(execution.ended(), TextSize.VALUE)
                            : "timed out after %d s, or its output was lost".formatted(limit.toSeconds()));
        }
        // The newline before our last line is not part of the output.
        String output = text.substring(start + 1, Math.max(start + 1, end.start()));
        return new ScriptResult(Integer.parseInt(end.group(1)), new String(output.getBytes(ISO_8859_1), UTF_8));
    }

    /** Multiplies a limit for reading or verifying by the time factor. */
    public Duration scaled(Duration limit) {
        return factor.scale(limit);
    }

    /** Like {@link #run}, for a script that reads or verifies. The time factor scales its limits. */
    public ScriptResult query(String body, Duration limit, long outputLimit) throws NodeException {
        return run(factor.preamble() + body, factor.scale(limit), outputLimit);
    }

    /** Runs probe commands in parallel, as one read-only script. */
    public Readings collect(Collection<ProbeCommand> commands) throws NodeException {
        return collect(commands, () -> {});
    }

    /**
     * Like {@link #collect(Collection)}, with a callback.
     *
     * @param arrived called when the script has started on the node
     */
    public Readings collect(Collection<ProbeCommand> commands, Runnable arrived) throws NodeException {
        return collect(CollectScript.of(commands, factor), arrived);
    }

    private Readings collect(CollectScript script, Runnable arrived) throws NodeException {
        Encoding encoding = target.local() ? Encoding.PLAIN : Encoding.quickest(script.length());
        Instant before = time.instant();
        long start = System.nanoTime();
        Execution execution = execute(script, encoding, arrived);
        if (encoding != Encoding.PLAIN && execution.exit().orElse(0) == Encoding.NOT_DECODED) {
            // The node has no gzip, or something in between treats all input as text.
            execution = execute(script, Encoding.PLAIN, arrived);
        }
        Frames frames = Frames.parse(script, execution.stdout());
        if (frames.uid().isEmpty()) {
            throw notStarted(execution);
        }
        if (frames.uid().get() != 0) {
            throw notRoot(frames.uid().get());
        }
        if (frames.failure() != null) {
            throw new NodeException(
                    Phase.PROBE,
                    "%s%s",
                    frames.failure(),
                    execution.ended() == null ? "" : " (" + Clean.line(execution.ended(), TextSize.VALUE) + ")");
        }
        Reading<ClockOffset> clock = NodeClock.offset(frames.clock(), execution, start, before);
        return new Readings(frames.outputs(), NodeClock.refined(clock, connection, time), before, login())
                .withTimeouts(frames.timedOut());
    }

    /**
     * Like {@link #collect(Collection)}, in a private mount namespace.
     *
     * @param setup shell text that changes the mounts which the probes see
     */
    public Readings collectAfter(String setup, Collection<ProbeCommand> commands) throws NodeException {
        return collect(CollectScript.of(commands, factor).after(setup), () -> {});
    }

    /** Like {@link #collect}, returning a source to read probes from. */
    public Source read(Collection<ProbeCommand> commands) throws NodeException {
        return collect(commands);
    }

    /** How this session authenticated. */
    public LoginUsed login() {
        return new LoginUsed(
                connection.user(),
                connection.byKey(),
                connection.key(),
                connection.offered(),
                connection.refusedKeys(),
                connection.isTunneled(),
                connection.usesJumpHost(),
                publicKey().filter(key -> key.startsWith("sk-")).isPresent(),
                connection.failedAttempts());
    }

    /** See {@link Connection#refusedPublicKeys}. */
    public List<PublicKeyLine> refusedPublicKeys() {
        return connection.refusedPublicKeys();
    }

    /** See {@link Connection#whyNoKeys}. */
    public Optional<String> whyNoKeys() {
        return connection.whyNoKeys();
    }

    /** See {@link Connection#publicKey}. */
    public Optional<String> publicKey() {
        return connection.publicKey();
    }

    /** The node's verified host key; empty for this machine. */
    public Optional<HostKey> hostKey() {
        return connection.hostKey();
    }

    /** See {@link Connection#servesTls}. */
    public Optional<Boolean> servesTls(int port) {
        return connection.servesTls(port, factor.scale(Duration.ofSeconds(4)));
    }

    /** The remote address. */
    public String address() {
        return connection.address();
    }

    RootSession returningTo(SharedSessions sessions) {
        shared = sessions;
        return this;
    }

    boolean isReusable() {
        return !isBusy && connection.isOpen();
    }

    boolean usesJumpHost() {
        return connection.usesJumpHost();
    }

    @Override
    public void close() {
        if (shared == null || !shared.keep(target, this)) {
            disconnect();
        }
    }

    void disconnect() {
        connection.close();
    }

    private Execution execute(CollectScript script, Encoding encoding, Runnable arrived) throws NodeException {
        return execute(
                script.nonce(),
                encoding,
                script.parts(encoding),
                script.marker(),
                arrived,
                script.limit(),
                script.outputLimit());
    }

    private Execution execute(
            String nonce,
            Encoding encoding,
            List<byte[]> script,
            byte[] marker,
            Runnable onMarker,
            Duration limit,
            long outputLimit)
            throws NodeException {
        String password = switch (become) {
            case NOT_NEEDED, SUDO_WITHOUT_PASSWORD -> "";
            case SUDO_WITH_PASSWORD -> sudoPassword.orElseThrow().reveal() + "\n";
            case SUDO_WITH_PROMPT -> target.sudoPassword().orElseThrow().read().reveal() + "\n";
        };
        List<byte[]> input = new ArrayList<>();
        input.add((password + nonce + "\n").getBytes(UTF_8));
        input.addAll(script);
        isBusy = true;
        Execution execution = connection.execute(new Command(
                become.commandLine(nonce, limit.toSeconds() + 10, encoding),
                input,
                marker,
                onMarker,
                outputLimit,
                limit.plus(GRACE)));
        isBusy = execution.ended() != null;
        return execution;
    }

    private NodeException notRoot(int uid) {
        return new NodeException(
                        Phase.BECOME,
                        "logged in as %s (UID %d), but root is required: to use sudo, add -b, or set ansible_become: true in the inventory",
                        connection.user(),
                        uid)
                .causedBy(Optional.of(LoginFailure.NOT_ROOT));
    }

    private NodeException notStarted(Execution execution) {
        if (become == Become.SUDO_WITH_PROMPT && isRejected(execution)) {
            return target.sudoPassword().orElseThrow().reject();
        }
        if (execution.ended() != null && Thread.currentThread().isInterrupted()) {
            // The script may have started, and the node is not at fault.
            return new NodeException(Phase.PROBE, "interrupted");
        }
        if (execution.ended() != null && execution.connectionLost()) {
            // The script may have started here too: only its output is missing.
            return new NodeException(
                    Phase.PROBE,
                    "%s; try again when %s is reachable",
                    Clean.line(execution.ended(), TextSize.VALUE),
                    target.name());
        }
        String stderr = new String(execution.stderr(), UTF_8).replace(Become.PROMPT, "");
        if (stderr.contains("sudo")) {
            return sudoError(stderr);
        }
        if (execution.truncated()) {
            return new NodeException(
                    Phase.PROBE,
                    "the login shell of %s printed %d bytes before the script started: remove the output from its startup files",
                    connection.user(),
                    execution.stdout().length);
        }
        String reason = execution.ended() != null
                ? execution.ended()
                : execution.exit().isPresent()
                        ? "exit status " + execution.exit().getAsInt()
                        : "no exit status";
        String firstLine = (stderr + "\n" + new String(execution.stdout(), UTF_8))
                .lines()
                .filter(line -> !line.isBlank())
                .findFirst()
                .orElse("");
        String advice = execution.ended() != null
                ? "try again; if the problem persists, check the login shell of %s and its startup files"
                : stderr.contains("password has expired") || stderr.contains("Password change required")
                        ? "the password of %s has expired; on the node's console, set a new one with passwd, or remove the expiry: chage -d \"$(date +%%F)\" -M -1 %<s"
                        : "check for a forced command (command= in authorized_keys, ForceCommand in sshd_config), and check the login shell of %s and its startup files";
        return new NodeException(
                Phase.PROBE,
                "the script did not start on %s (%s%s): %s",
                target.name(),
                Clean.line(reason, TextSize.VALUE),
                firstLine.isEmpty() ? "" : "; output: " + Clean.line(firstLine, TextSize.VALUE),
                advice.formatted(connection.user()));
    }

    /** Tries only once: three wrong passwords can lock the account (pam_faillock). */
    private void tryPassword() throws NodeException {
        Execution execution = connection.execute(new Command(
                "sudo -k -S -p \"\" -- /bin/true",
                (sudoPassword.map(Secret::reveal).orElse("") + "\n").getBytes(UTF_8),
                new byte[0],
                64 * 1024,
                GRACE));
        if (execution.exit().isEmpty() || execution.exit().getAsInt() != 0) {
            throw execution.ended() != null
                    ? new NodeException(
                            Phase.BECOME,
                            "sudo did not complete on %s: %s",
                            target.name(),
                            Clean.line(execution.ended()))
                    : sudoError(new String(execution.stderr(), UTF_8));
        }
    }

    /**
     * Tests the target's password, and keeps using it if sudo asked for it and
     * accepted it. Testing with {@code sudo -n} first would mail a security alert to root at every login (mail_badpass,
     * Debian's default).
     */
    private void offer(SudoPassword password) throws NodeException {
        Lock attempt = password.attempt();
        attempt.lock();
        try {
            Secret secret;
            try {
                secret = password.read();
            } catch (NodeException e) {
                passwordError = e;
                return;
            }
            Execution execution = connection.execute(new Command(
                    Become.PASSWORD_TEST,
                    (secret.reveal() + "\n").getBytes(UTF_8),
                    new byte[0],
                    64 * 1024,
                    factor.scale(GRACE)));
            if (isRejected(execution)) {
                passwordError = password.reject();
            } else if (execution.exit().orElse(-1) != 0) {
                passwordError = notStarted(execution);
            } else if (new String(execution.stderr(), UTF_8).contains(Become.PROMPT)) {
                become = Become.SUDO_WITH_PROMPT;
            }
        } finally {
            attempt.unlock();
        }
    }

    /** A second prompt shows a rejection in every language. With passwd_tries=1, there is only sudo's message. */
    private static boolean isRejected(Execution execution) {
        String stderr = new String(execution.stderr(), UTF_8);
        return stderr.indexOf(Become.PROMPT) != stderr.lastIndexOf(Become.PROMPT) || isIncorrect(stderr);
    }

    private static boolean isIncorrect(String stderr) {
        return stderr.contains("incorrect password")
                || stderr.contains("Sorry, try again")
                || stderr.contains("no password was")
                || stderr.contains("Authentication failed")
                || stderr.contains("incorrect authentication attempt");
    }

    private NodeException sudoError(String stderr) {
        String user = connection.user();
        if (stderr.contains("password is required")
                || stderr.contains("a terminal is required")
                || stderr.contains("authentication is required")) {
            if (passwordError != null) {
                return passwordError;
            }
            return new NodeException(
                            Phase.BECOME,
                            "missing sudo password for %s: use -K, or grant %s NOPASSWD in sudoers",
                            user,
                            user)
                    .causedBy(Optional.of(LoginFailure.SUDO_PASSWORD_MISSING));
        }
        if (isIncorrect(stderr)) {
            return new NodeException(Phase.BECOME, "incorrect sudo password for %s (entered with -K)", user)
                    .causedBy(Optional.of(LoginFailure.SUDO_PASSWORD_INCORRECT));
        }
        if (stderr.contains("not in the sudoers")
                || stderr.contains("not allowed")
                || stderr.contains("may not run")
                || stderr.contains("I'm afraid I can't do that")) {
            return new NodeException(
                    Phase.BECOME,
                    "%s is not allowed to use sudo on this node: add %s to the sudo group, or log in as another user",
                    user,
                    user);
        }
        if (stderr.contains("not found")) {
            return new NodeException(
                    Phase.BECOME, "sudo is not installed on this node: log in as root, or install sudo");
        }
        String firstLine =
                stderr.lines().filter(line -> !line.isBlank()).findFirst().orElse("no output");
        return new NodeException(Phase.BECOME, "sudo failed for %s: %s", user, Clean.line(firstLine, TextSize.VALUE));
    }
}
