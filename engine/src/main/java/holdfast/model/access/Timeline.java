package holdfast.model.access;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Merges logs by time, in bounded memory. A call that one member forwards to another is in the logs of both, and the
 * second has the first member's address. Only the entry with the client's address is kept.
 */
public final class Timeline {

    /** Both members log a call when it ends, in whole seconds, and their clock offsets are rounded. */
    private static final int WINDOW_SECONDS = 3;

    private static final int MAX_PENDING = 50_000;

    private record Head(Activity entry, int index, Iterator<Activity> rest) {}

    /** A call as received by the member that the client connected to. */
    private record Key(String member, String user, String what, String status) {}

    private static final class Pending {
        final Activity entry;
        boolean paired;
        boolean duplicate;

        Pending(Activity entry) {
            this.entry = entry;
        }
    }

    private final Map<String, String> members;
    private final Consumer<Activity> sink;
    private final Deque<Pending> window = new ArrayDeque<>();
    private final Map<Key, Deque<Pending>> received = new HashMap<>();
    private final Map<Key, Deque<Pending>> forwarded = new HashMap<>();

    private Timeline(Map<String, String> members, Consumer<Activity> sink) {
        this.members = members;
        this.sink = sink;
    }

    /**
     * Passes the entries of all logs to the sink, oldest first.
     *
     * @param logs each in the order of time
     * @param members the node name for each address of a member
     */
    public static void merge(List<Iterator<Activity>> logs, Map<String, String> members, Consumer<Activity> sink) {
        Timeline timeline = new Timeline(members, sink);
        PriorityQueue<Head> heads = new PriorityQueue<>(
                Comparator.comparing((Head head) -> head.entry().at()).thenComparingInt(Head::index));
        for (Iterator<Activity> log : logs) {
            if (log.hasNext()) {
                heads.add(new Head(log.next(), heads.size(), log));
            }
        }
        while (!heads.isEmpty()) {
            Head head = heads.remove();
            timeline.add(head.entry());
            if (head.rest().hasNext()) {
                heads.add(new Head(head.rest().next(), head.index(), head.rest()));
            }
        }
        while (!timeline.window.isEmpty()) {
            timeline.release();
        }
    }

    private void add(Activity entry) {
        // The distance is absolute, because a clock may have been set back.
        while (!window.isEmpty()
                && (window.size() >= MAX_PENDING
                        || Math.abs(entry.at().getEpochSecond()
                                        - window.getFirst().entry.at().getEpochSecond())
                                > WINDOW_SECONDS)) {
            release();
        }
        Pending pending = new Pending(entry);
        window.add(pending);
        if (entry.kind() != Activity.Kind.API || pair(pending, forwarded, key(entry.node(), entry), false)) {
            return;
        }
        String sender = sender(entry);
        if (!sender.equals(entry.node())) {
            if (pair(pending, received, key(sender, entry), true)) {
                return;
            }
            forwarded
                    .computeIfAbsent(key(sender, entry), key -> new ArrayDeque<>())
                    .add(pending);
        }
        received.computeIfAbsent(key(entry.node(), entry), key -> new ArrayDeque<>())
                .add(pending);
    }

    /** Pairs an entry with the oldest unpaired candidate, and marks one of them as the duplicate. */
    private static boolean pair(Pending pending, Map<Key, Deque<Pending>> candidates, Key key, boolean isDuplicate) {
        Deque<Pending> waiting = candidates.get(key);
        while (waiting != null && !waiting.isEmpty()) {
            Pending other = waiting.remove();
            if (!other.paired) {
                other.paired = true;
                (isDuplicate ? pending : other).duplicate = true;
                return true;
            }
        }
        return false;
    }

    private void release() {
        Pending oldest = window.remove();
        forget(received, key(oldest.entry.node(), oldest.entry), oldest);
        forget(forwarded, key(sender(oldest.entry), oldest.entry), oldest);
        if (!oldest.duplicate) {
            sink.accept(oldest.entry);
        }
    }

    private static void forget(Map<Key, Deque<Pending>> candidates, Key key, Pending oldest) {
        Deque<Pending> waiting = candidates.get(key);
        if (waiting != null && oldest.equals(waiting.peek())) {
            waiting.remove();
        }
        if (waiting != null && waiting.isEmpty()) {
            candidates.remove(key);
        }
    }

    private String sender(Activity entry) {
        return members.getOrDefault(entry.address(), entry.node());
    }

    private static Key key(String member, Activity entry) {
        return new Key(member, entry.user(), entry.what(), entry.status());
    }
}
