package holdfast.operation.operator;

import holdfast.base.text.Shell;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lists the SSH logins to a node since a position in its journal. A time would not do, because a fix can set the clock.
 */
public record LoginWatch(RootSession session, String cursor) {
    /** Any user can log a line as sshd, so only those of root count. */
    private static final String JOURNAL = "journalctl -q --no-pager _UID=0 -t sshd -t sshd-session";

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int OUTPUT_LIMIT = 1 << 20;

    /** Starts after the present end of the log. Returns empty if sshd does not even log the login of this session. */
    public static Optional<LoginWatch> start(RootSession session) throws NodeException {
        String output = session.query(
                        JOURNAL + " -b -r -o export --output-fields=MESSAGE -n 2000"
                                + " | sed -n -e '/^MESSAGE=Accepted /{s/.*/accepted/p;q}' -e 's/^__CURSOR=//p'",
                        LIMIT,
                        OUTPUT_LIMIT)
                .output();
        List<String> lines = output.lines().toList();
        boolean logsLogins = lines.size() > 1 && lines.getLast().equals("accepted");
        return logsLogins ? Optional.of(new LoginWatch(session, lines.getFirst())) : Optional.empty();
    }

    public List<AcceptedLogin> logins() throws NodeException {
        String command = "%s -o cat --after-cursor=%s | grep '^Accepted ' | tail -n 1000"
                .formatted(JOURNAL, Shell.quote(cursor));
        return session.query(command, LIMIT, OUTPUT_LIMIT)
                .output()
                .lines()
                .flatMap(line -> AcceptedLogin.parse(line).stream())
                .toList();
    }
}
