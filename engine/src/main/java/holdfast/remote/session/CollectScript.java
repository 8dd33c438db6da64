package holdfast.remote.session;

import holdfast.base.text.Shell;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The script that collects everything from a node in one round trip. It is read-only: its only files hold the probe
 * output, in a private tmpfs directory that it removes.
 *
 * <p>All probes run in parallel, each with its own timeout and at most {@value #PROBE_OUTPUT_LIMIT} bytes of output
 * ({@code ulimit -f} terminates a command that prints more). A process that survives even KILL (possible with a hung
 * {@code /etc/pve}) does not block the others, because the wait is bounded.
 *
 * <p>The node's output is not compressed, because that saves the controller no CPU time.
 *
 * @param nonce the random word that distinguishes our lines from the node's other output
 * @param commands the probes' commands, with unique names
 * @param factor scales their limits
 * @param mounts shell text that prepares a private mount namespace for the probes; empty if they need none
 */
record CollectScript(String nonce, List<ProbeCommand> commands, TimeFactor factor, String mounts) {

    private static final String COLLECT = ScriptFile.beside(CollectScript.class, "collect.sh");

    private static final String SCRIPTS = ScriptFile.beside(CollectScript.class, "scripts.pl");

    /** The reserved name of the process that runs all Perl probes. */
    private static final String PERL = "perl";

    /**
     * The Perl process enforces its probes' timeouts itself. If it fails to, it is terminated after this grace period.
     */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    /** The maximum output retained per probe: the pmxcfs file size limit. */
    static final int PROBE_OUTPUT_LIMIT = 1024 * 1024;

    /** A command without its node-specific parts. */
    private record SharedCommand(String name, String command, Duration limit, boolean hasBefore, boolean isRepeated) {}

    private record Variant(List<SharedCommand> commands, Encoding encoding) {}

    /** Caches the part shared by all nodes with the same policy: quoting and encoding it takes longer than a login. */
    private static final Map<Variant, byte[]> COMMON = new ConcurrentHashMap<>();

    /** Policies and occasional probes produce only a few variants. */
    private static final int MAX_VARIANTS = 64;

    CollectScript {
        commands = List.copyOf(commands);
        if (commands.stream().map(ProbeCommand::name).distinct().count() != commands.size()) {
            throw new IllegalArgumentException("duplicate probe name");
        }
    }

    CollectScript(String nonce, List<ProbeCommand> commands) {
        this(nonce, commands, TimeFactor.NONE, "");
    }

    static CollectScript of(Collection<ProbeCommand> commands, TimeFactor factor) {
        return new CollectScript(RootSession.nonce(), ProbeCommand.merge(commands), factor, "");
    }

    CollectScript after(String setup) {
        return new CollectScript(nonce, commands, factor, setup);
    }

    /** Estimates the bytes that are sent for these commands. Compression leaves about a third. */
    static int estimatedSize(Collection<ProbeCommand> commands) {
        int probes = ProbeCommand.merge(commands).stream()
                .map(ProbeCommand::command)
                .mapToInt(command -> Perl.words(command).orElse(command).length())
                .sum();
        return (COLLECT.length() + SCRIPTS.length() + Perl.COMMON.length() + probes) / 3;
    }

    /** The first bytes of the script's output. Their arrival time is used to measure the node's clock offset. */
    byte[] marker() {
        return (nonce + " hello ").getBytes(StandardCharsets.UTF_8);
    }

    /** The time after which the script stops waiting and prints what it has. */
    Duration limit() {
        return commands.stream()
                .map(ProbeCommand::limit)
                .max(Duration::compareTo)
                .orElse(Duration.ofSeconds(1))
                .multipliedBy(factor.value())
                .plus(GRACE_PERIOD)
                .plusSeconds(4);
    }

    /** The most output that the script can produce. */
    long outputLimit() {
        return 4L * 1024 * 1024 + 64L * 1024 * commands.size();
    }

    /** The script's length, excluding the small node-specific part. */
    int length() {
        return common(Encoding.PLAIN).length;
    }

    /** Returns the script in two parts, node-specific and shared. A truncated script runs nothing. */
    List<byte[]> parts(Encoding encoding) {
        if (mounts.isEmpty()) {
            return List.of(encoding.encode(nodeSpecific()), common(encoding));
        }
        String start = "unshare --mount --propagation slave /bin/sh <<'%s'\n(\n%s\n) </dev/null\n[ $? = 0 ] || exit\n"
                .formatted(nonce, mounts);
        return List.of(encoding.encode(start + nodeSpecific()), common(encoding), encoding.encode(nonce + "\n"));
    }

    private String nodeSpecific() {
        StringBuilder nodeSpecific = new StringBuilder("N=" + nonce + "\n" + factor.preamble());
        for (int i = 0; i < commands.size(); i++) {
            String before = commands.get(i).before();
            if (!before.isEmpty()) {
                nodeSpecific
                        .append(before(i))
                        .append('=')
                        .append(Shell.quote(before))
                        .append('\n');
            }
        }
        return nodeSpecific.toString();
    }

    private byte[] common(Encoding encoding) {
        List<SharedCommand> shared = commands.stream()
                .map(command -> new SharedCommand(
                        command.name(),
                        command.command(),
                        factor.scale(command.limit()),
                        !command.before().isEmpty(),
                        command.recall().equals(CacheMode.TWICE)))
                .toList();
        if (COMMON.size() >= MAX_VARIANTS) {
            COMMON.clear();
        }
        return COMMON.computeIfAbsent(new Variant(shared, encoding), variant -> encoding.encode(text(shared)));
    }

    /** Returns the name of the variable that holds a command's {@code before} value. */
    private static String before(int number) {
        return "before_" + number;
    }

    private static String text(List<SharedCommand> commands) {
        StringBuilder text = new StringBuilder(4096);
        text.append("BLOCKS=%d\n".formatted(PROBE_OUTPUT_LIMIT / 512))
                .append(COLLECT)
                .append("probes() {\n:\n");
        SortedMap<Duration, List<String>> deadlines = new TreeMap<>();
        StringBuilder scripts = new StringBuilder();
        StringBuilder repeats = new StringBuilder();
        Duration longest = Duration.ZERO;
        for (int i = 0; i < commands.size(); i++) {
            SharedCommand command = commands.get(i);
            Optional<String> words = Perl.words(command.command());
            if (words.isPresent()) {
                scripts.append(" \\\n%s %d %s %s \"$N\""
                        .formatted(
                                command.name(),
                                command.limit().toSeconds(),
                                command.hasBefore() ? "\"$%s\"".formatted(before(i)) : "''",
                                words.get()));
                longest = longest.compareTo(command.limit()) < 0 ? command.limit() : longest;
            } else {
                String before = command.hasBefore() ? "before=$%s\nexport before\n".formatted(before(i)) : "";
                text.append("run %s %s\n".formatted(command.name(), Shell.quote(before + command.command())));
                if (command.isRepeated()) {
                    repeats.append("again %s %s\n".formatted(command.name(), Shell.quote(command.command())));
                }
                deadlines
                        .computeIfAbsent(command.limit(), limit -> new ArrayList<>())
                        .add(command.name());
            }
        }
        if (!scripts.isEmpty()) {
            text.append("scripts %s %s%s\n".formatted(Shell.quote(SCRIPTS), Shell.quote(Perl.COMMON), scripts));
            deadlines
                    .computeIfAbsent(longest.plus(GRACE_PERIOD), limit -> new ArrayList<>())
                    .add(PERL);
        }
        text.append("}\ndeadlines() {\n:\n");
        Duration passed = Duration.ZERO;
        for (Map.Entry<Duration, List<String>> deadline : deadlines.entrySet()) {
            text.append("after %s %s\n"
                    .formatted(seconds(deadline.getKey().minus(passed)), String.join(" ", deadline.getValue())));
            passed = deadline.getKey();
        }
        text.append("}\nrepeats() {\n:\n").append(repeats);
        return text.append("}\nmain\n").toString();
    }

    private static String seconds(Duration limit) {
        return limit.toMillis() % 1000 == 0
                ? Long.toString(limit.toSeconds())
                : "%d.%03d".formatted(limit.toSeconds(), limit.toMillisPart());
    }
}
