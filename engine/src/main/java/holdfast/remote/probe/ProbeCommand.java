package holdfast.remote.probe;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * One command of the collection script.
 *
 * @param name unique among all probes, in lowercase with dots and dashes: {@code sshd.effective}
 * @param command POSIX shell text, with every external value quoted by {@code Shell.quote}
 * @param limit its timeout on the node
 * @param recall how its previous output can be reused
 * @param before a summary of the previous output, which the command receives in the shell variable {@code before}, so
 *     that it can print only what is new; may be empty
 * @param subjects arguments that {@link #merge} appends to the command
 * @param sources the main files and commands that it reads, in Markdown, for the pages of the checks; may be empty
 */
public record ProbeCommand(
        String name,
        String command,
        Duration limit,
        CacheMode recall,
        String before,
        List<String> subjects,
        String sources) {

    private static final int MAX_BEFORE_LENGTH = 4096;

    public ProbeCommand {
        subjects = List.copyOf(subjects);
        if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
            throw new IllegalArgumentException("invalid probe name: " + name);
        }
        if (limit.isNegative() || limit.isZero() || limit.compareTo(Duration.ofMinutes(2)) > 0) {
            throw new IllegalArgumentException("a probe's timeout must be positive and at most two minutes");
        }
    }

    public ProbeCommand(String name, String command, Duration limit, CacheMode recall, String before) {
        this(name, command, limit, recall, before, List.of(), "");
    }

    /** Creates a command that runs on every collection. */
    public ProbeCommand(String name, String command, Duration limit) {
        this(name, command, limit, CacheMode.NOTHING, "");
    }

    /** Returns the command to send, with a value for {@code before}. Its output depends on that value, so it is not cached. */
    public ProbeCommand given(String words) {
        return new ProbeCommand(name, command, limit, CacheMode.NOTHING, words, List.of(), sources);
    }

    /** Returns the command that continues from this earlier output, if it is incremental and the output has a summary. */
    public ProbeCommand continuing(String earlier) {
        String summary = recall instanceof CacheMode.Continued continued
                ? continued.before().apply(earlier)
                : "";
        return summary.isEmpty() || summary.length() > MAX_BEFORE_LENGTH ? this : given(summary);
    }

    ProbeCommand reading(List<String> others) {
        return new ProbeCommand(name, command, limit, recall, before, others, sources);
    }

    ProbeCommand recalling(CacheMode mode) {
        return new ProbeCommand(name, command, limit, mode, "", subjects, sources);
    }

    ProbeCommand withSources(String text) {
        return new ProbeCommand(name, command, limit, recall, before, subjects, text);
    }

    /**
     * Returns one command for each name, whose arguments are the subjects of all commands with that name.
     *
     * @throws IllegalStateException if different commands have the same name
     */
    public static List<ProbeCommand> merge(Collection<ProbeCommand> commands) {
        Map<String, ProbeCommand> byName = new LinkedHashMap<>();
        Map<String, Set<String>> arguments = new HashMap<>();
        for (ProbeCommand one : commands) {
            ProbeCommand bare = new ProbeCommand(one.name, one.command, one.limit, one.recall, one.before);
            if (!byName.computeIfAbsent(one.name, name -> bare).equals(bare)) {
                throw new IllegalStateException("two commands share the probe name " + one.name);
            }
            if (!one.subjects.isEmpty()) {
                arguments.computeIfAbsent(one.name, name -> new TreeSet<>()).addAll(one.subjects);
            }
        }
        arguments.forEach((name, all) -> byName.computeIfPresent(
                name,
                (key, one) -> new ProbeCommand(
                        name, Perl.withArguments(one.command, all), one.limit, one.recall, one.before)));
        return List.copyOf(byName.values());
    }
}
