package holdfast.audit.scan;

import holdfast.base.text.Digests;
import holdfast.base.text.Reasons;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.session.Readings;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines which probes must run again on a previously scanned machine. Cached output came from the node and is
 * trusted no more than fresh output.
 */
final class NodeProbeCache {

    /** Longer outputs are not cached, because those of an entire fleet must fit in the history database. */
    private static final int MAX_CACHED_LENGTH = 64 * 1024;

    /** The signature that {@code inputs.pl} prints. */
    private static final Pattern INPUTS = Pattern.compile("#: inputs\n(\\d{1,18})\n");

    /** Command digests, cached because all nodes with the same policy run the same commands. */
    private static final Map<String, String> DIGESTS = new ConcurrentHashMap<>();

    private final Map<String, CachedProbeResult> earlier;
    private final Instant now;
    private final List<ProbeCommand> due = new ArrayList<>();
    private final List<ProbeCommand> recalling = new ArrayList<>();
    private final Map<String, Reading<Output>> reused = new HashMap<>();
    private final Map<String, Instant> asOf = new HashMap<>();
    private final Map<String, CachedProbeResult> histories = new HashMap<>();

    /**
     * Plans a collection.
     *
     * @param earlier the machine's cached outputs, by probe name
     * @param now the time of this scan
     */
    NodeProbeCache(Collection<ProbeCommand> commands, Map<String, CachedProbeResult> earlier, Instant now) {
        this.earlier = new HashMap<>(earlier);
        this.now = now;
        for (ProbeCommand command : commands) {
            if (!(command.recall() instanceof CacheMode.Nothing)) {
                recalling.add(command);
                this.earlier.computeIfPresent(
                        command.name(),
                        (name, kept) -> kept.commandDigest().equals(commandDigest(command)) ? kept : null);
            }
            CachedProbeResult last = this.earlier.get(command.name());
            if (last == null) {
                due.add(command);
                continue;
            }
            switch (command.recall()) {
                case CacheMode.Nothing nothing -> due.add(command);
                case CacheMode.Daily daily -> {
                    Matcher inputs = INPUTS.matcher(last.text());
                    if (!day(last.at()).equals(day(now))) {
                        due.add(command);
                    } else if (inputs.lookingAt()) {
                        due.add(new ProbeCommand(
                                command.name(),
                                command.command(),
                                command.limit(),
                                daily,
                                "inputs=" + inputs.group(1)));
                    } else {
                        reuse(command, last);
                    }
                }
                case CacheMode.Continued continued -> due.add(command.continuing(last.text()));
            }
        }
    }

    private void reuse(ProbeCommand command, CachedProbeResult last) {
        reused.put(command.name(), Reading.known(new Output(0, last.text(), "")));
        asOf.put(command.name(), last.at());
    }

    private static LocalDate day(Instant time) {
        return time.atZone(ZoneOffset.UTC).toLocalDate();
    }

    private static String commandDigest(ProbeCommand command) {
        return DIGESTS.computeIfAbsent(
                command.command(), text -> Digests.sha256(text).substring(0, 32));
    }

    /** The commands that must run. */
    List<ProbeCommand> due() {
        return Collections.unmodifiableList(due);
    }

    /** When each reused output was collected, by probe name. */
    Map<String, Instant> asOf() {
        return Map.copyOf(asOf);
    }

    /** Returns all outputs: fresh, reused, and incrementally continued. */
    Readings complete(Readings fresh) {
        for (ProbeCommand command : due) {
            CachedProbeResult last = earlier.get(command.name());
            if (last != null
                    && command.before().startsWith("inputs=")
                    && fresh.output(command).matches(output -> output.exit() == CacheMode.Daily.UNCHANGED)) {
                reuse(command, last);
            }
        }
        Map<String, Reading<Output>> others = new HashMap<>(reused);
        for (ProbeCommand command : recalling) {
            CachedProbeResult last = earlier.get(command.name());
            if (last != null
                    && command.recall() instanceof CacheMode.Continued continued
                    && fresh.output(command) instanceof Reading.Known<Output>(var output)
                    && output.ok()) {
                others.put(command.name(), together(continued, last, output));
            } else if (command.recall() instanceof CacheMode.Daily daily
                    && daily.dating() != CacheMode.Daily.Dating.NONE
                    && fresh.output(command) instanceof Reading.Known<Output>(var output)
                    && output.ok()
                    && !output.truncated()
                    && output.stdout().indexOf(0) < 0) {
                others.putAll(dated(command.name(), daily, output));
            }
        }
        return fresh.with(others);
    }

    /** Returns the history as a second output, because only outputs are spooled and then stored. */
    private Map<String, Reading<Output>> dated(String probe, CacheMode.Daily daily, Output output) {
        String stdout;
        try {
            stdout = daily.withDated().apply(output.stdout());
        } catch (IllegalArgumentException e) {
            // The check reports output that cannot be parsed.
            return Map.of();
        }
        if (!(Sections.parse(stdout).text(CacheMode.Daily.DATED) instanceof Reading.Known<String>(var text))) {
            return Map.of();
        }
        String name = probe + "." + CacheMode.Daily.FIRST_SEEN;
        FirstSeen seen =
                FirstSeen.of(text.lines().toList(), daily.dating(), Optional.ofNullable(earlier.get(name)), now);
        histories.put(name, seen.history());
        return Map.of(
                probe,
                Reading.known(new Output(0, stdout + seen.section(), output.stderr())),
                name,
                Reading.known(new Output(0, seen.history().text(), "")));
    }

    private static boolean isStorable(Output output) {
        return !output.truncated()
                && output.stdout().length() <= MAX_CACHED_LENGTH
                && output.stdout().indexOf(0) < 0;
    }

    private static Reading<Output> together(CacheMode.Continued continued, CachedProbeResult last, Output output) {
        try {
            return Reading.known(new Output(
                    0, continued.merge().apply(last.text(), output.stdout()), output.stderr(), output.truncated()));
        } catch (RuntimeException e) {
            return Reading.unknown(
                    "the output is inconsistent with the previous scan's output: %s", Reasons.ofParser(e));
        }
    }

    private static boolean isCacheable(CacheMode recall, String output) {
        try {
            return !(recall instanceof CacheMode.Daily daily)
                    || daily.isCacheable().test(output);
        } catch (RuntimeException e) {
            // Output that cannot be parsed is not worth caching.
            return false;
        }
    }

    /** Returns the outputs to cache for later scans. */
    Map<String, CachedProbeResult> kept(Readings complete) {
        Map<String, CachedProbeResult> kept = new HashMap<>(histories);
        for (ProbeCommand command : recalling) {
            if (!reused.containsKey(command.name())
                    && complete.output(command) instanceof Reading.Known<Output>(var output)
                    && output.ok()
                    && isStorable(output)
                    && isCacheable(command.recall(), output.stdout())) {
                kept.put(command.name(), new CachedProbeResult(commandDigest(command), now, output.stdout()));
            } else if (command.recall() instanceof CacheMode.Daily && !reused.containsKey(command.name())) {
                // Replaces an earlier output from the same day, which is now known to be outdated.
                kept.put(command.name(), new CachedProbeResult("", now, ""));
            }
        }
        return kept;
    }
}
