package holdfast.fix;

import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.node.Target;
import holdfast.session.RootSession;
import holdfast.session.Sessions;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** New logins, the only proof that a door is open: by this run's user and by break-glass users. */
final class Logins {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration RELOADING = Duration.ofSeconds(3);
    private static final Pattern SILENCE =
            Pattern.compile("refused|timed out|no answer|no route to host", Pattern.CASE_INSENSITIVE);

    /** Waits between two attempts. */
    interface Sleeper {
        void sleep(long millis) throws InterruptedException;
    }

    private final Sessions sessions;
    private final LongSupplier nanoTime;
    private final Sleeper sleeper;

    Logins(Sessions sessions) {
        this(sessions, System::nanoTime, Thread::sleep);
    }

    Logins(Sessions sessions, LongSupplier nanoTime, Sleeper sleeper) {
        this.sessions = sessions;
        this.nanoTime = nanoTime;
        this.sleeper = sleeper;
    }

    /**
     * This run's own user by a new connection, to the point of being root; empty when it worked.
     *
     * @param until when it is of no use any more that somebody answers, as {@link System#nanoTime} tells it
     */
    Optional<String> own(Target target, long until) throws InterruptedException {
        return root(sessions, target, false, until);
    }

    /**
     * A break-glass user by a new connection, with a key, to the point of being root; empty when it worked.
     *
     * @param user other than root
     * @param self the user that this run logs in as: the password for sudo is theirs alone
     * @param until as above
     */
    Optional<String> breakGlass(Target target, String user, String self, long until) throws InterruptedException {
        Target other = target.as(user);
        return root(user.equals(self) ? sessions : sessions.withoutPassword(), other, true, until);
    }

    private Optional<String> root(Sessions sessions, Target target, boolean byKey, long until)
            throws InterruptedException {
        try (RootSession session = open(sessions, target, until)) {
            if (byKey && !session.login().byKey()) {
                return Optional.of("a password opened the door, not a key");
            }
            RootSession.Answer answer = session.run("id -u", LIMIT, 1024);
            return answer.ok() ? Optional.empty() : Optional.of("a script did not run as root");
        } catch (NodeException e) {
            return Optional.of(e.why());
        }
    }

    /** A new login of this run's own user. */
    RootSession open(Target target, long until) throws NodeException, InterruptedException {
        return open(sessions, target, until);
    }

    /**
     * A busy node, a link that is away for a moment, or an sshd that reads its files anew (it closes its socket for
     * that, sshd(8)) does not answer or refuses the connection: that is tried again. Nothing else is: a failed login is
     * held against our address (PerSourcePenalties, sshd_config(5)).
     */
    private RootSession open(Sessions sessions, Target target, long until) throws NodeException, InterruptedException {
        long reloading = nanoTime.getAsLong() + RELOADING.toNanos();
        while (true) {
            try {
                return sessions.openUrgently(target, phase -> {});
            } catch (NodeException e) {
                long now = nanoTime.getAsLong();
                boolean moment = now - reloading < 0;
                if (e.phase() != Phase.CONNECT || !(moment || (isSilence(e) && now - until < 0))) {
                    throw e;
                }
                sleeper.sleep(moment ? 300 : 2000);
            }
        }
    }

    private static boolean isSilence(NodeException problem) {
        for (Throwable cause = problem.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof TimeoutException) {
                return true;
            }
            if (cause instanceof SocketException) {
                return SILENCE.matcher(problem.why()).find();
            }
        }
        return false;
    }

    /** Whether ssh on a node says that nobody answered, and not that somebody was turned away. */
    static boolean isSilence(String said) {
        return SILENCE.matcher(said).find();
    }
}
