package holdfast.remote.session;

import holdfast.base.text.Shell;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The script that collects everything from a node in one round trip. It is read-only: its only files hold the probe
 * output, in a private tmpfs directory that it removes.
 *
 * <p>All probes run in parallel, each with its own timeout and at most {@value #PROBE_OUTPUT_LIMIT} bytes of output
 * ({@code ulimit -f} terminates a command that prints more). A process that survives even KILL (possible with a hung
 * {@code /etc/pve}) does not block the others, because the wait is bounded.
 *
 * <p>The Perl probes run in forks of one interpreter, so each part of their library is sent and compiled once.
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

    private static final PerlScript SCRIPTS = PerlScript.beside(CollectScript.class, "scripts.pl");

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
        Set<String> library = runnerLibrary();
        int length = COLLECT.length() + SCRIPTS.body().length();
        for (ProbeCommand probe : ProbeCommand.merge(commands)) {
            Optional<Perl.Call> call = Perl.parse(probe.command());
            call.map(Perl.Call::library).ifPresent(library::addAll);
            length += call.map(Perl.Call::words).orElse(probe.command()).length();
        }
        return (length + library.stream().mapToInt(String::length).sum()) / 3;
    }

    /** Returns a new set with the quoted parts of the library that {@code scripts.pl} itself requires. */
    private static Set<String> runnerLibrary() {
        return SCRIPTS.library().stream().map(Shell::quote).collect(Collectors.toCollection(LinkedHashSet::new));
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
        Set<String> library = runnerLibrary();
        StringBuilder scripts = new StringBuilder();
        StringBuilder repeats = new StringBuilder();
        Duration longest = Duration.ZERO;
        for (int i = 0; i < commands.size(); i++) {
            SharedCommand command = commands.get(i);
            Optional<Perl.Call> call = Perl.parse(command.command());
            if (call.isPresent()) {
                library.addAll(call.get().library());
                scripts.append(" \\\n%s %d %s %s \"$N\""
                        .formatted(
                                command.name(),
                                command.limit().toSeconds(),
                                command.hasBefore() ? "\"$%s\"".formatted(before(i)) : "''",
                                call.get().words()));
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
            // Adjacent quoted words are one word.
            String runner = String.join("", library) + Shell.quote(SCRIPTS.body());
            text.append("scripts %s%s\n".formatted(runner, scripts));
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
