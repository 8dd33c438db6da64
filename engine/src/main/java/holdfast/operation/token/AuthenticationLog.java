package holdfast.operation.token;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The token authentication failures that the daemons logged in the last day (pve-http-server and pve-access-control;
 * since pve-manager 8.4.17 and 9.1.5, without the token's id or address). Failures of users stay on the node, because
 * passwords are sometimes typed as user names.
 *
 * @param wrongSecrets the number of {@code invalid token value!} lines
 * @param expired the names of expired tokens, without their users
 */
public record AuthenticationLog(int wrongSecrets, List<String> expired) {

    /** Counts only these lines, and only for the last day. */
    public static final Probe<AuthenticationLog> PROBE = Probe.any(
            "token.authentication-log",
            """
            journal=$(journalctl -q -u pveproxy -u pvedaemon --since=-24h -o cat --no-pager) || exit 1
            printf '%s\\n' "$journal" | grep -a -e 'authentication failure: invalid token value' -e "authentication failure: token '[^']*' access expired" | cut -c1-300 | sort | uniq -c || [ $? = 1 ]
            echo end
            """,
            Duration.ofSeconds(15),
            output -> output.ok() ? parse(output.stdout()) : Reading.unknown("journalctl: %s", output.errorMessage()));

    public AuthenticationLog {
        expired = List.copyOf(expired);
    }

    private static int count(String line) {
        String first = line.strip().split(" ", 2)[0];
        return first.matches("\\d{1,8}") ? Integer.parseInt(first) : 1;
    }

    static Reading<AuthenticationLog> parse(String text) {
        int wrong = 0;
        List<String> expired = new ArrayList<>();
        boolean ended = false;
        for (String line : text.split("\n", -1)) {
            int start = line.indexOf("token '");
            int end = line.indexOf("' access expired");
            if (line.equals("end")) {
                ended = true;
            } else if (line.contains("invalid token value")) {
                wrong += count(line);
            } else if (start >= 0 && end > start) {
                expired.add(line.substring(start + 7, end));
            }
        }
        return ended
                ? Reading.known(new AuthenticationLog(wrong, expired))
                : Reading.unknown("the journal output is incomplete");
    }
}
