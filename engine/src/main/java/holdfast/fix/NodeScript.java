package holdfast.fix;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.change.Change;
import holdfast.change.WithdrawnContent;
import holdfast.probe.ScriptFile;
import holdfast.text.Shell;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Builds the scripts that change a node from the calls of {@code steps.sh}; values are quoted, texts sent whole. */
final class NodeScript {

    /** Where the state of runs is on a node. */
    static final String BASE = "/var/lib/holdfast";

    private static final String STEPS = ScriptFile.beside(NodeScript.class, "steps.sh");
    private static final String ROLLBACK = ScriptFile.beside(NodeScript.class, "rollback.sh")
            .replace(
                    "\nwithdrawn_markers=\n",
                    "\nwithdrawn_markers=%s\n"
                            .formatted(Shell.quote(WithdrawnContent.ALL.stream()
                                    .map(WithdrawnContent::marker)
                                    .collect(Collectors.joining("\n")))));
    private static final String RELOAD = ScriptFile.beside(NodeScript.class, "reload.sh");

    /** The services that execute themselves anew when they are reloaded (PVE/Daemon.pm). */
    private static final Pattern DAEMON =
            Pattern.compile("\\b(pve-firewall|pveproxy|spiceproxy|pvedaemon|pvestatd)\\b");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final StringBuilder text;

    /** @param run the name of a target's state: letters, digits and dashes */
    NodeScript(String run) {
        if (!run.matches("[A-Za-z0-9-]{1,64}")) {
            throw new IllegalArgumentException("not a run's id: " + run);
        }
        text = new StringBuilder("BASE=")
                .append(BASE)
                .append("\nR=")
                .append(run)
                .append('\n')
                .append(STEPS);
    }

    /**
     * The name of the directory that keeps a target's state: one node may serve a run twice, for itself and as the
     * member that makes its cluster's changes.
     */
    static String state(String run, boolean ofCluster) {
        return ofCluster ? run + "-cluster" : run;
    }

    /** A call with quoted arguments. */
    NodeScript call(String function, String... arguments) {
        line(function, arguments).append('\n');
        return this;
    }

    /** A call with bytes on its standard input, sent as Base64. */
    NodeScript callWithBytes(String content, String function, String... arguments) {
        return heredoc(
                Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(content.getBytes(UTF_8)),
                function,
                arguments);
    }

    /** A call with a script of ours on its standard input. */
    NodeScript callWithScript(String script, String function, String... arguments) {
        return heredoc(script, function, arguments);
    }

    /** Puts the rollback script where the run keeps its state. */
    NodeScript storeRollback() {
        return callWithScript(ROLLBACK, "store", "rollback");
    }

    /** The same for a run that was cut off: where there is no room for it, the script that is there serves. */
    NodeScript renewRollback() {
        return callWithScript(ROLLBACK, "renew", "rollback");
    }

    /** The script that makes services read their files, one reload after the other; empty without any. */
    static String reloads(List<Change.Reload> reloads) {
        if (reloads.isEmpty()) {
            return "";
        }
        StringBuilder script = new StringBuilder(RELOAD);
        for (Change.Reload reload : reloads) {
            List<String> daemons = DAEMON.matcher(reload.command())
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .toList();
            daemons.forEach(daemon -> script.append("await_handler %s.service 200\n".formatted(daemon)));
            script.append(reload.command()).append(" || status=1\n");
            daemons.forEach(daemon -> script.append("reloaded %s.service\n".formatted(daemon)));
        }
        return script.append("exit $status\n").toString();
    }

    /** The file's number as its directory is named. */
    static String number(int index) {
        return "%03d".formatted(index);
    }

    private NodeScript heredoc(String body, String function, String... arguments) {
        byte[] random = new byte[8];
        RANDOM.nextBytes(random);
        String end = "end-" + HexFormat.of().formatHex(random);
        line(function, arguments).append(" <<'").append(end).append("'\n").append(body);
        if (!body.endsWith("\n")) {
            text.append('\n');
        }
        text.append(end).append('\n');
        return this;
    }

    private StringBuilder line(String function, String... arguments) {
        text.append(function);
        for (String argument : arguments) {
            text.append(' ').append(Shell.quote(argument));
        }
        return text;
    }

    String text() {
        return text.toString();
    }

    /** The value of the first line {@code @KEY VALUE} in an answer. */
    static Optional<String> value(String output, String key) {
        return output.lines()
                .filter(line -> line.startsWith("@" + key + " "))
                .map(line -> line.substring(key.length() + 2))
                .findFirst();
    }
}
