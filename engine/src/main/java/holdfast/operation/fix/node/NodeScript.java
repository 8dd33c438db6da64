package holdfast.operation.fix.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.DiskFlush;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.model.record.NodeWork;
import holdfast.operation.fix.plan.Stage;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.WithdrawnContent;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds the scripts that change a node from calls to {@code steps.sh}. Arguments are quoted; content is sent as
 * here-documents.
 *
 * <p>These files are in {@code /var/lib/holdfast/RUN} on the node:
 *
 * <pre>{@code
 * holder               local account, labels, reason and start time; the same file as /var/lib/holdfast/lock while the run holds the lock
 * rollback             the rollback script
 * outcome              "confirmed" or "undone"; missing while undecided
 * access               "version 1", then a line for each attribute of an account, token or permission that the run
 *                      changed: "-" (before) or "+" (after), the subject, the attribute and its value, with tabs
 * activated            exists once services may have read the new files
 * restored             exists once the rollback is complete and on disk
 * writes               the files that the commands write; missing if they are unknown
 * unflushed            the error of a flush, after which a revocation or a rollback went on
 * restore.log          what the rollback did with each file
 * files/NNN/path       the file's path
 * files/NNN/content    its previous content, with owner and mode; or
 * files/NNN/absent     the file did not exist
 * files/NNN/retained   what a rollback restores instead, if the run has raised a retention in the file
 * files/NNN/began      exists once holdfast started to change the file
 * files/NNN/after      the digest of the new content
 * files/NNN/made       the first directory that was created for the file
 * files/NNN/restored   exists once a rollback has restored the file; a later edit then stays
 * files/NNN/superseded content that another program wrote during the run
 * commands/NNN/        purpose, command and undo command, each command with its output
 * reload               the script that reloads services
 * services             services that must be running afterwards; services.before applies only to a rollback
 * later                the next run on this node
 * timer                the rollback timer's script; guard.1.pid exists while it runs
 * deadline             the uptime at which the timer fires, and the latest uptime to which that can be moved
 * announced            the file in /etc/pve that announces the change to the other members, while it exists
 * reserve              space reserved for a rollback on a full disk
 * }</pre>
 */
public final class NodeScript {

    /** The directory on a node that contains the state of all runs. */
    public static final String BASE = NodeWork.BASE;

    public static final Duration STEP_LIMIT = Duration.ofSeconds(60);
    public static final int OUTPUT_LIMIT = 256 * 1024;

    private static final String SHARED = PmxcfsMount.FUNCTIONS
            + DiskFlush.FUNCTIONS
            + ScriptFile.beside(NodeScript.class, "exposed.sh")
            + ScriptFile.beside(NodeScript.class, "flush-run.sh")
            + ScriptFile.beside(NodeScript.class, "announce.sh");
    private static final String TIMER = ScriptFile.beside(NodeScript.class, "timer.sh");
    private static final String STEPS =
            SHARED + NodeWork.LOCK_FUNCTIONS + ScriptFile.beside(NodeScript.class, "steps.sh");
    private static final String ROLLBACK = ScriptFile.beside(NodeScript.class, "rollback.sh")
            .replace("# The controller inserts the shared functions here.\n", SHARED)
            .replace(
                    "\nwithdrawn_markers=\n",
                    "\nwithdrawn_markers=%s\n"
                            .formatted(Shell.quote(WithdrawnContent.ALL.stream()
                                    .map(WithdrawnContent::marker)
                                    .collect(Collectors.joining("\n")))));
    private static final String RELOAD = ScriptFile.beside(NodeScript.class, "reload.sh");

    /** The services that re-execute themselves on reload (PVE/Daemon.pm). */
    private static final Pattern DAEMON =
            Pattern.compile("\\b(pve-firewall|pveproxy|spiceproxy|pvedaemon|pvestatd)\\b");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final StringBuilder text;

    /**
     * Starts a script.
     *
     * @param run the name of a target's state directory: letters, digits and dashes
     */
    public NodeScript(String run) {
        if (!run.matches("[A-Za-z0-9-]{1,64}")) {
            throw new IllegalArgumentException("invalid run ID: " + run);
        }
        text = new StringBuilder("BASE=")
                .append(BASE)
                .append("\nR=")
                .append(run)
                .append('\n')
                .append(STEPS);
    }

    /**
     * Returns the name of a target's state directory. A run can change a node once in each stage.
     */
    public static String state(String run, Stage stage) {
        return switch (stage) {
            case ACCOUNT -> run + "-account";
            case CLUSTER -> run + "-cluster";
            case INVENTORY, NODE -> run;
        };
    }

    /** Lets the following calls go on after a failed flush, which they record. */
    public NodeScript despiteFlush() {
        text.append("despite_flush=yes\n");
        return this;
    }

    /** Sets the time limit of each flush in the following calls. */
    public NodeScript flushingWithin(Duration limit) {
        text.append("flush_seconds=").append(limit.toSeconds()).append('\n');
        return this;
    }

    /** Appends a call with quoted arguments. */
    public NodeScript call(String function, String... arguments) {
        line(function, arguments).append('\n');
        return this;
    }

    /** Appends a call with Base64-encoded content on standard input. */
    public NodeScript callWithBytes(String content, String function, String... arguments) {
        return heredoc(
                Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(content.getBytes(UTF_8)),
                function,
                arguments);
    }

    /** Appends a call with a holdfast script on standard input. */
    public NodeScript callWithScript(String script, String function, String... arguments) {
        return heredoc(script, function, arguments);
    }

    /** Stores the rollback script and its timer in the run's state directory. */
    public NodeScript storeRollback() {
        return callWithScript(ROLLBACK, "store", "rollback").callWithScript(TIMER, "store", "timer");
    }

    /** Replaces the rollback script of an interrupted run. The existing script stays if the disk is full. */
    public NodeScript renewRollback() {
        return callWithScript(ROLLBACK, "renew", "rollback");
    }

    /** Returns the script that runs the reloads in order; empty if there are none. */
    public static String reloads(List<Change.Reload> reloads) {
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
            script.append(protectingPve(reload.command())).append(" || status=1\n");
            daemons.forEach(daemon -> script.append("reloaded %s.service\n".formatted(daemon)));
        }
        return script.append("exit $status\n").toString();
    }

    /** Protects one reload alone, so that the others also run while {@code /etc/pve} is not mounted. */
    private static String protectingPve(String command) {
        return !command.contains("/etc/pve")
                ? command
                : "%sprintf %%s %s >\"$0.step\" && run_script 90 \"$0.step\""
                        .formatted(PmxcfsMount.FUNCTIONS, Shell.quote(command + "\n"));
    }

    /** Returns the directory name for the file with this index. */
    public static String number(int index) {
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

    public String text() {
        return text.toString();
    }

    /** Returns the value of the first {@code @KEY VALUE} line in the output. */
    public static Optional<String> value(String output, String key) {
        return output.lines()
                .filter(line -> line.startsWith("@" + key + " "))
                .map(line -> line.substring(key.length() + 2))
                .findFirst();
    }

    /** Returns the {@code @failed} message and the last lines of the preceding output. */
    public static String failureMessage(String output) {
        Optional<String> failed = value(output, "failed").map(text -> text.replaceFirst("^\\S+ ", ""));
        String details = output.lines()
                .filter(line -> !line.startsWith("@") && !line.isBlank())
                .map(String::strip)
                .reduce((one, other) -> one + "; " + other)
                .orElse("");
        String what = failed.orElse("a step failed");
        String tail = details.length() > 600 ? "…" + details.substring(details.length() - 600) : details;
        return Clean.line(tail.isEmpty() ? what : what + ": " + tail, TextSize.MESSAGE);
    }
}
