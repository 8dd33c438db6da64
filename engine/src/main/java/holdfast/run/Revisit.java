package holdfast.run;

import holdfast.memory.KeptAnswer;
import holdfast.probe.Output;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Recall;
import holdfast.session.Readings;
import holdfast.text.Digests;
import holdfast.text.Reasons;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines which probes must run again on a previously scanned machine. Cached output came from the node and is
 * trusted no more than fresh output.
 */
final class Revisit {

    /** Longer outputs are not cached, because those of an entire fleet must fit in the history database. */
    private static final int LONGEST = 64 * 1024;

    /** The maximum length of a command's {@code before} value. */
    private static final int WORDS = 4096;

    /** The signature that {@code inputs} of {@code sections.pl} prints. */
    private static final Pattern INPUTS = Pattern.compile("#: inputs\n(\\d{1,18})\n");

    /** Command digests, cached because all nodes with the same policy run the same commands. */
    private static final Map<String, String> QUESTIONS = new ConcurrentHashMap<>();

    private final Map<String, KeptAnswer> earlier;
    private final Instant now;
    private final List<ProbeCommand> due = new ArrayList<>();
    private final List<ProbeCommand> recalling = new ArrayList<>();
    private final Map<String, Reading<Output>> standing = new HashMap<>();
    private final Map<String, Instant> asOf = new HashMap<>();

    /**
     * Plans a collection.
     *
     * @param earlier the machine's cached outputs, by probe name
     * @param now the time of this scan
     */
    Revisit(Collection<ProbeCommand> commands, Map<String, KeptAnswer> earlier, Instant now) {
        this.earlier = new HashMap<>(earlier);
        this.now = now;
        for (ProbeCommand command : commands) {
            if (!(command.recall() instanceof Recall.Nothing)) {
                recalling.add(command);
                this.earlier.computeIfPresent(
                        command.name(), (name, kept) -> kept.question().equals(question(command)) ? kept : null);
            }
            KeptAnswer last = this.earlier.get(command.name());
            if (last == null) {
                due.add(command);
                continue;
            }
            switch (command.recall()) {
                case Recall.Nothing nothing -> due.add(command);
                case Recall.Daily daily -> {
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
                case Recall.Continued continued -> due.add(goingOn(command, continued, last));
            }
        }
    }

    private void reuse(ProbeCommand command, KeptAnswer last) {
        standing.put(command.name(), Reading.known(new Output(0, last.text(), "")));
        asOf.put(command.name(), last.at());
    }

    private static LocalDate day(Instant time) {
        return time.atZone(ZoneOffset.UTC).toLocalDate();
    }

    private static String question(ProbeCommand command) {
        return QUESTIONS.computeIfAbsent(
                command.command(), text -> Digests.sha256(text).substring(0, 32));
    }

    private static ProbeCommand goingOn(ProbeCommand command, Recall.Continued continued, KeptAnswer last) {
        String before = continued.before().apply(last.text());
        return before.isEmpty() || before.length() > WORDS ? command : command.given(before);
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
            KeptAnswer last = earlier.get(command.name());
            if (last != null
                    && command.before().startsWith("inputs=")
                    && fresh.output(command) instanceof Reading.Known<Output>(var answer)
                    && answer.exit() == Recall.Daily.UNCHANGED) {
                reuse(command, last);
            }
        }
        Map<String, Reading<Output>> others = new HashMap<>(standing);
        for (ProbeCommand command : recalling) {
            KeptAnswer last = earlier.get(command.name());
            if (last != null
                    && command.recall() instanceof Recall.Continued continued
                    && fresh.output(command) instanceof Reading.Known<Output>(var answer)
                    && answer.ok()) {
                others.put(command.name(), together(continued, last, answer));
            }
        }
        return fresh.with(others);
    }

    private static Reading<Output> together(Recall.Continued continued, KeptAnswer last, Output answer) {
        try {
            return Reading.known(new Output(
                    0, continued.together().apply(last.text(), answer.stdout()), answer.stderr(), answer.truncated()));
        } catch (RuntimeException e) {
            return Reading.unknown(
                    "the output is inconsistent with that of the previous scan: %s", Reasons.ofParser(e));
        }
    }

    private static boolean lasts(Recall recall, String answer) {
        try {
            return !(recall instanceof Recall.Daily daily) || daily.lasts().test(answer);
        } catch (RuntimeException e) {
            // Output that cannot be parsed is not worth caching.
            return false;
        }
    }

    /** Returns the outputs to cache for later scans. */
    Map<String, KeptAnswer> kept(Readings complete) {
        Map<String, KeptAnswer> kept = new HashMap<>();
        for (ProbeCommand command : recalling) {
            if (!standing.containsKey(command.name())
                    && complete.output(command) instanceof Reading.Known<Output>(var answer)
                    && answer.ok()
                    && !answer.truncated()
                    && answer.stdout().length() <= LONGEST
                    && answer.stdout().indexOf(0) < 0
                    && lasts(command.recall(), answer.stdout())) {
                kept.put(command.name(), new KeptAnswer(question(command), now, answer.stdout()));
            } else if (command.recall() instanceof Recall.Daily && !standing.containsKey(command.name())) {
                // Replaces an earlier output from the same day, which is now known to be outdated.
                kept.put(command.name(), new KeptAnswer("", now, ""));
            }
        }
        return kept;
    }
}
