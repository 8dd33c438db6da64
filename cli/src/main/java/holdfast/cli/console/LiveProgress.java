package holdfast.cli.console;

import holdfast.audit.scan.Progress;
import holdfast.base.text.Plural;
import holdfast.operation.fix.apply.RolloutListener;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A progress line on standard error that shows how many nodes are in each phase and which are slow. */
public final class LiveProgress implements Progress, RolloutListener, AutoCloseable {

    /** A node that stays in one phase for longer is listed as slow. */
    private static final long SLOW_NANOS = 5_000_000_000L;

    private static final long REDRAW_MILLIS = 150;

    /** Rows that have scrolled off the screen cannot be erased. */
    private static final int MOST_ROWS = 20;

    private final Terminal terminal;
    private final boolean shown;
    private final Map<String, Step> steps = new LinkedHashMap<>();
    private int total;
    private List<String> drawn = List.of();
    private Supplier<List<String>> content = this::clippedLine;
    private boolean suspended;
    private @Nullable Thread painter;

    private record Step(Phase phase, long since) {}

    /** The current step of a fix and the time at which its rollback timer fires, or 0 if the timer is not armed. */
    private record Fixing(String step, long since, long firesAt) {}

    private final Map<String, Fixing> fixing = new LinkedHashMap<>();

    LiveProgress(Terminal terminal, boolean shown) {
        this.terminal = terminal;
        this.shown = shown;
    }

    /** Starts drawing. */
    public LiveProgress start(int nodes) {
        synchronized (this) {
            total = nodes;
            if (shown && painter == null) {
                painter = Thread.ofPlatform().daemon().name("progress").start(this::paint);
            }
        }
        return this;
    }

    /** Starts drawing these lines instead, wrapped to the terminal's width. */
    public synchronized void start(Supplier<List<String>> lines) {
        content = () -> lines.get().stream()
                .map(line -> SafeText.of(line).toString())
                .flatMap(line -> Text.wrap(
                        line.substring(0, line.length() - line.stripLeading().length()),
                        line.stripLeading(),
                        terminal.columns() - 1)
                        .stream())
                .map(this::clipped)
                .limit(MOST_ROWS)
                .toList();
        start(0);
    }

    /** Whether anything is drawn, which requires a terminal. */
    public boolean isShown() {
        return shown;
    }

    @Override
    public synchronized void reached(String node, Phase phase) {
        steps.put(node, new Step(phase, System.nanoTime()));
    }

    @Override
    public synchronized void step(String target, String step) {
        Fixing previous = fixing.get(target);
        fixing.put(target, new Fixing(step, System.nanoTime(), previous == null ? 0 : previous.firesAt()));
    }

    @Override
    public synchronized void armed(String target, Duration left) {
        Fixing previous = fixing.get(target);
        long now = System.nanoTime();
        fixing.put(
                target,
                new Fixing(
                        previous == null ? "" : previous.step(),
                        previous == null ? now : previous.since(),
                        now + left.toNanos()));
    }

    @Override
    public synchronized void disarmed(String target) {
        fixing.remove(target);
    }

    @Override
    public void note(String target, String sentence) {
        interrupt(SafeText.format("note: %s: %s", target, sentence));
    }

    /** Prints a line without garbling the progress line. */
    public void interrupt(CharSequence line) {
        interrupt(List.of(SafeText.of(line)));
    }

    /** Like {@link #interrupt(CharSequence)}, for lines that stay together and are not cut. */
    public synchronized void interrupt(List<? extends CharSequence> lines) {
        erase();
        terminal.err().lines(lines);
    }

    private void paint() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.sleep(REDRAW_MILLIS);
                draw();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Hides the progress line during a prompt. */
    public <T> T whileHidden(Supplier<T> prompt) {
        synchronized (this) {
            erase();
            suspended = true;
        }
        try {
            return prompt.get();
        } finally {
            synchronized (this) {
                suspended = false;
            }
        }
    }

    private synchronized void draw() {
        if (suspended) {
            return;
        }
        List<String> rows = content.get();
        if (!rows.equals(drawn)) {
            terminal.err().stream().print(erasure() + String.join("\n", rows));
            terminal.err().flush();
            drawn = rows;
        }
    }

    private List<String> clippedLine() {
        return List.of(clipped(SafeText.of(line()).toString()));
    }

    private String clipped(String line) {
        return line.substring(0, Math.min(line.length(), terminal.columns() - 1));
    }

    private String erasure() {
        return "\r\033[K" + "\033[A\033[K".repeat(Math.max(0, drawn.size() - 1));
    }

    synchronized String line() {
        return fixing.isEmpty() ? line(steps, total, System.nanoTime()) : line(fixing, System.nanoTime());
    }

    private static String line(Map<String, Step> steps, int total, long now) {
        Map<Phase, Long> counts = new EnumMap<>(steps.values().stream()
                .collect(Collectors.groupingBy(Step::phase, () -> new EnumMap<>(Phase.class), Collectors.counting())));
        long done = counts.getOrDefault(Phase.DONE, 0L);
        if (done == total) {
            // With few cores, evaluating a fleet finishes long after collection.
            return "%d/%d nodes  evaluating".formatted(done, total);
        }
        String phases = counts.entrySet().stream()
                .filter(entry -> entry.getKey() != Phase.DONE && entry.getKey() != Phase.WAIT)
                .map(entry -> entry.getKey().label() + " " + entry.getValue())
                .collect(Collectors.joining(", "));
        List<Map.Entry<String, Step>> slow = steps.entrySet().stream()
                .filter(entry -> entry.getValue().phase() != Phase.DONE
                        && entry.getValue().phase() != Phase.WAIT
                        && now - entry.getValue().since() > SLOW_NANOS)
                .sorted(Comparator.comparingLong(entry -> entry.getValue().since()))
                .toList();
        String slowest = slow.stream()
                .limit(3)
                .map(entry -> "%s (%s, %d s)"
                        .formatted(
                                entry.getKey(),
                                entry.getValue().phase().label(),
                                (now - entry.getValue().since()) / 1_000_000_000L))
                .collect(Collectors.joining(", "));
        return "%d/%d nodes%s%s"
                .formatted(
                        done,
                        total,
                        phases.isEmpty() ? "" : "  " + phases,
                        slowest.isEmpty() ? "" : "  slow: " + slowest + Plural.more(slow.size(), 3));
    }

    private static String line(Map<String, Fixing> fixing, long now) {
        return fixing.entrySet().stream()
                        .limit(3)
                        .map(entry -> "%s: %s%s"
                                .formatted(
                                        entry.getKey(),
                                        entry.getValue().step(),
                                        entry.getValue().firesAt() == 0
                                                ? ""
                                                : " (rollback in %d s unless verified)"
                                                        .formatted(Math.max(
                                                                0,
                                                                (entry.getValue()
                                                                                        .firesAt()
                                                                                - now)
                                                                        / 1_000_000_000L))))
                        .collect(Collectors.joining(", "))
                + Plural.more(fixing.size(), 3);
    }

    private void erase() {
        if (!drawn.isEmpty()) {
            terminal.err().stream().print(erasure());
            drawn = List.of();
        }
    }

    @Override
    public void close() {
        Thread thread;
        synchronized (this) {
            thread = painter;
            painter = null;
        }
        if (thread != null) {
            thread.interrupt();
            try {
                thread.join(1000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        synchronized (this) {
            erase();
            terminal.err().flush();
        }
    }
}
