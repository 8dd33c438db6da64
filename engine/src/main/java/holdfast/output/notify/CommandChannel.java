package holdfast.output.notify;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs a user-supplied command with the notice as one line of JSON on standard input. No part of the notice is passed
 * in arguments or the environment.
 *
 * @param command the command for {@code /bin/sh -c}
 * @param limit the timeout
 */
public record CommandChannel(String command, Duration limit) implements Channel {

    /**
     * Runs its argument so that a pipeline fails if any of its programs does. Debian 12's sh cannot do that, so bash stands in,
     * with the same echo. Status 141 means that a program such as head has stopped reading. That is no failure of a single
     * pipeline, but it makes a list of commands skip a step.
     */
    private static final String WITH_PIPEFAIL = """
            if (set -o pipefail) 2>/dev/null; then /bin/sh -o pipefail -c "$1"
            elif command -v bash >/dev/null; then bash --posix -O xpg_echo -o pipefail -c "$1"
            else /bin/sh -c "$1"
            fi
            status=$?
            case $1 in *'&&'* | *'set -e'*) exit "$status" ;; esac
            [ "$status" = 141 ] || exit "$status"
            """;

    @Override
    public void send(Notice notice) throws NotifyException, InterruptedException {
        DeliveryProcess.run(
                List.of("/bin/sh", "-c", WITH_PIPEFAIL, "sh", command), notice.json() + "\n", limit, name());
    }

    /** Checks the shell syntax of the command and that its program exists. */
    @Override
    public void checkConnection() throws NotifyException, InterruptedException {
        DeliveryProcess.run(List.of("/bin/sh", "-n", "-c", command), "", limit, name());
        String first = command.strip().replaceFirst("^\\w+=\\$\\(\\s*", "").split("[\\s;&|<>()]", 2)[0];
        if (PROGRAM.matcher(first).matches()) {
            DeliveryProcess.run(
                    List.of(
                            "/bin/sh",
                            "-c",
                            "command -v \"$1\" >/dev/null || { echo \"$1 not found or not executable\"; exit 127; }",
                            "sh",
                            first),
                    "",
                    limit,
                    name());
        }
    }

    /** A plain program name: not an assignment, and nothing that the shell would expand. */
    private static final Pattern PROGRAM = Pattern.compile("[A-Za-z0-9_./-]+");

    @Override
    public String name() {
        return "the --notify command";
    }

    @Override
    public String destination() {
        return "command\n" + command;
    }
}
