package holdfast.cli.maintain;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Shows what nodes wait for: redrawn on a terminal, and otherwise logged after a change and once a minute. */
final class WaitDisplay {

    private static final Duration REPEAT = Duration.ofMinutes(1);

    private record Wait(String label, List<String> unmet, Instant deadline) {}

    private record Logged(String kind, Instant at) {}

    private final InstantSource time;
    private final boolean isLive;
    private final Consumer<List<String>> log;
    private final Map<String, Wait> waits = new TreeMap<>();
    private final Map<String, Logged> logged = new HashMap<>();

    WaitDisplay(InstantSource time, boolean isLive, Consumer<List<String>> log) {
        this.time = time;
        this.isLive = isLive;
        this.log = log;
    }

    /** Replaces a node's wait, which has ended if nothing is unmet. The label names the node and its step. */
    void update(String node, String label, List<String> unmet, Instant deadline) {
        // The terminal's painter calls lines() while it holds the lock that the log needs.
        List<String> due = record(node, new Wait(label, unmet, deadline));
        if (!due.isEmpty()) {
            log.accept(due);
        }
    }

    private synchronized List<String> record(String node, Wait wait) {
        if (wait.unmet().isEmpty()) {
            waits.remove(node);
            logged.remove(node);
            return List.of();
        }
        waits.put(node, wait);
        // A changed count is not worth another entry.
        String kind = String.join("\n", wait.unmet()).replaceAll("(?m)(?<= |^)\\d+ ", "");
        Logged last = logged.get(node);
        if (isLive
                || (last != null
                        && last.kind().equals(kind)
                        && time.instant().isBefore(last.at().plus(REPEAT)))) {
            return List.of();
        }
        logged.put(node, new Logged(kind, time.instant()));
        return lines(wait);
    }

    /** Returns all current waits. */
    synchronized List<String> lines() {
        return waits.values().stream().flatMap(wait -> lines(wait).stream()).toList();
    }

    private List<String> lines(Wait wait) {
        long left =
                Math.max(0, Duration.between(time.instant(), wait.deadline()).toSeconds());
        List<String> lines = new ArrayList<>();
        lines.add("%s  waiting, %s left: %s"
                .formatted(
                        wait.label(),
                        left < 60 ? left + " s" : "%d min %02d s".formatted(left / 60, left % 60),
                        Clean.line(wait.unmet().getFirst(), TextSize.VALUE)));
        wait.unmet().stream().skip(1).forEach(line -> lines.add("    " + Clean.line(line, TextSize.VALUE)));
        return lines;
    }
}
