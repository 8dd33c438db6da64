package holdfast.session;

import holdfast.probe.Perl;
import holdfast.probe.ProbeCommand;
import holdfast.probe.ScriptFile;
import holdfast.text.Shell;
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
 * The one script that reads everything from a node in one round trip. It changes nothing: its only files are
 * the answers themselves, in a private directory on a tmpfs that it removes.
 *
 * <p>All probes run side by side, each for its own time at most, each answer at most {@value #ANSWER_LIMIT} bytes
 * long ({@code ulimit -f} ends a command that prints more). A process that not even KILL ends (a hung
 * {@code /etc/pve} can do that) does not hold the others back: the waiting ends.
 *
 * @param nonce the random word that marks our lines among whatever else the node prints
 * @param commands the probes' commands, each name once
 */
record CollectScript(String nonce, List<ProbeCommand> commands) {

    private static final String COLLECT = ScriptFile.beside(CollectScript.class, "collect.sh");

    private static final String SCRIPTS = ScriptFile.beside(CollectScript.class, "scripts.pl");

    /** No probe has this name: it runs all those that are written in Perl. */
    private static final String PERL = "perl";

    /** It ends what takes too long by itself; when it cannot, it is ended so much later. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** How much of one answer is kept: what pmxcfs allows for one file. */
    static final int ANSWER_LIMIT = 1024 * 1024;

    /** A command without what differs from node to node. */
    private record Asked(String name, String command, Duration limit, boolean hasBefore) {}

    private record Variant(List<Asked> commands, Encoding encoding) {}

    /** What is the same for all nodes of a policy: to quote and encode it takes longer than a login. */
    private static final Map<Variant, byte[]> COMMON = new ConcurrentHashMap<>();

    /** Policies, and what is asked only now and then, make few variants. */
    private static final int MOST_COMMON = 64;

    CollectScript {
        commands = List.copyOf(commands);
        if (commands.stream().map(ProbeCommand::name).distinct().count() != commands.size()) {
            throw new IllegalArgumentException("two probes share a name");
        }
    }

    static CollectScript of(Collection<ProbeCommand> commands) {
        return new CollectScript(RootSession.nonce(), List.copyOf(commands));
    }

    /** The first bytes of our own output; the moment of their arrival dates the node's clock. */
    byte[] marker() {
        return (nonce + " hello ").getBytes(StandardCharsets.UTF_8);
    }

    /** After this long the script gives up waiting and prints what it has. */
    Duration limit() {
        return commands.stream()
                .map(ProbeCommand::limit)
                .max(Duration::compareTo)
                .orElse(Duration.ofSeconds(1))
                .plus(PATIENCE)
                .plusSeconds(4);
    }

    /** More than this cannot be ours. */
    long outputLimit() {
        return 4L * 1024 * 1024 + 64L * 1024 * commands.size();
    }

    /** How long it is, but for the little that this node alone gets. */
    int length() {
        return common(Encoding.PLAIN).length;
    }

    /** The script in two parts: what this node alone gets, and what others get, too. A cut-off copy runs nothing at all. */
    List<byte[]> parts(Encoding encoding) {
        return List.of(encoding.encode(own()), common(encoding));
    }

    private String own() {
        StringBuilder own = new StringBuilder("N=" + nonce + "\n");
        for (int i = 0; i < commands.size(); i++) {
            String before = commands.get(i).before();
            if (!before.isEmpty()) {
                own.append(before(i)).append('=').append(Shell.quote(before)).append('\n');
            }
        }
        return own.toString();
    }

    private byte[] common(Encoding encoding) {
        List<Asked> asked = commands.stream()
                .map(command -> new Asked(
                        command.name(),
                        command.command(),
                        command.limit(),
                        !command.before().isEmpty()))
                .toList();
        if (COMMON.size() >= MOST_COMMON) {
            COMMON.clear();
        }
        return COMMON.computeIfAbsent(new Variant(asked, encoding), variant -> encoding.encode(text(asked)));
    }

    /** The variable with what a command finds in {@code before}. */
    private static String before(int number) {
        return "before_" + number;
    }

    private static String text(List<Asked> commands) {
        StringBuilder text = new StringBuilder(4096);
        text.append("BLOCKS=%d\n".formatted(ANSWER_LIMIT / 512)).append(COLLECT).append("probes() {\n:\n");
        SortedMap<Duration, List<String>> deadlines = new TreeMap<>();
        StringBuilder scripts = new StringBuilder();
        Duration longest = Duration.ZERO;
        for (int i = 0; i < commands.size(); i++) {
            Asked command = commands.get(i);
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
                deadlines
                        .computeIfAbsent(command.limit(), limit -> new ArrayList<>())
                        .add(command.name());
            }
        }
        if (!scripts.isEmpty()) {
            text.append("scripts %s %s%s\n".formatted(Shell.quote(SCRIPTS), Shell.quote(Perl.COMMON), scripts));
            deadlines
                    .computeIfAbsent(longest.plus(PATIENCE), limit -> new ArrayList<>())
                    .add(PERL);
        }
        text.append("}\ndeadlines() {\n:\n");
        Duration passed = Duration.ZERO;
        for (Map.Entry<Duration, List<String>> deadline : deadlines.entrySet()) {
            text.append("after %s %s\n"
                    .formatted(seconds(deadline.getKey().minus(passed)), String.join(" ", deadline.getValue())));
            passed = deadline.getKey();
        }
        return text.append("}\nmain\n").toString();
    }

    private static String seconds(Duration limit) {
        return limit.toMillis() % 1000 == 0
                ? Long.toString(limit.toSeconds())
                : "%d.%03d".formatted(limit.toSeconds(), limit.toMillisPart());
    }
}
