package holdfast.fix;

import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.node.Target;
import holdfast.proxmox.MemberLogins;
import holdfast.session.RootSession;
import holdfast.session.Sessions;
import holdfast.text.Clean;
import java.net.SocketException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** New logins, the only proof that a door is open: by this run's user, by break-glass users, between members. */
final class Logins {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration RELOADING = Duration.ofSeconds(3);
    private static final Pattern SILENCE =
            Pattern.compile("refused|timed out|no answer|no route to host", Pattern.CASE_INSENSITIVE);

    private final Sessions sessions;

    Logins(Sessions sessions) {
        this.sessions = sessions;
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

    private static Optional<String> root(Sessions sessions, Target target, boolean byKey, long until)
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
    private static RootSession open(Sessions sessions, Target target, long until)
            throws NodeException, InterruptedException {
        long reloading = System.nanoTime() + RELOADING.toNanos();
        while (true) {
            try {
                return sessions.openUrgently(target, phase -> {});
            } catch (NodeException e) {
                long now = System.nanoTime();
                boolean moment = now - reloading < 0;
                if (e.phase() != Phase.CONNECT || !(moment || (isSilence(e) && now - until < 0))) {
                    throw e;
                }
                Thread.sleep(moment ? 300 : 2000);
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

    /**
     * Root's logins between members, as migration does them: from this member to each other one and, over it, back.
     *
     * @return for each other member nothing, or why it does not work
     */
    static Map<String, Optional<String>> betweenMembers(RootSession session, Peers peers) throws NodeException {
        if (peers.others().isEmpty()) {
            return Map.of();
        }
        StringBuilder script = new StringBuilder(MemberLogins.PEER_SSH);
        // Names and addresses were validated when they were read: letters, digits, dashes, and IP literals.
        script.append("d=$(mktemp -d) || exit 1\n");
        for (Peers.Peer peer : peers.others()) {
            String back = peers.address()
                    .map(own ->
                            "n=%s a=%s; f=/etc/pve/nodes/$n/ssh_known_hosts; if [ -e $f ]; then timeout 12 ssh -e none -o BatchMode=yes -o ConnectTimeout=6 -o ConnectionAttempts=2 -o HostKeyAlias=$n -o UserKnownHostsFile=$f -o GlobalKnownHostsFile=none root@$a -- true; else timeout 12 ssh -e none -o BatchMode=yes -o ConnectTimeout=6 -o ConnectionAttempts=2 -o HostKeyAlias=$n root@$a -- true; fi"
                                    .formatted(peers.name(), own))
                    .orElse("true");
            script.append(
                    "( if out=$(peer_ssh %1$s %2$s '%3$s' 2>&1); then echo '@peer %1$s ok'; else echo \"@peer %1$s $(printf '%%s' \"$out\" | tail -n 1)\"; fi >\"$d/%1$s\" ) &\n"
                            .formatted(peer.name(), peer.address(), back));
        }
        script.append("wait\ncat \"$d\"/*\nrm -rf \"$d\"\n");
        RootSession.Answer answer = session.run(script.toString(), Duration.ofSeconds(40), 64 * 1024);
        if (!answer.ok()) {
            // A proof that could not be tried excuses nobody.
            throw new NodeException(
                    Phase.PROBE,
                    "the logins between members could not be tried: %s",
                    Clean.line(answer.output().strip(), 200));
        }
        return answers(peers, answer.output());
    }

    /** For each other member nothing, or why it does not work. */
    static Map<String, Optional<String>> answers(Peers peers, String output) {
        Map<String, Optional<String>> results = new LinkedHashMap<>();
        for (Peers.Peer peer : peers.others()) {
            results.put(
                    peer.name(),
                    NodeScript.value(output, "peer " + peer.name())
                            // ssh says nothing where its time is over.
                            .filter(said -> !said.isBlank())
                            .map(said -> said.equals("ok") ? Optional.<String>empty() : Optional.of(said))
                            .orElse(Optional.of("no answer")));
        }
        return results;
    }
}
