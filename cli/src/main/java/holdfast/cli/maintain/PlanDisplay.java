package holdfast.cli.maintain;

import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Shows what is being planned for each node: redrawn on a terminal, and otherwise logged. */
final class PlanDisplay {
    private final int nodes;
    private final Consumer<String> log;
    private final Map<String, String> current = new ConcurrentSkipListMap<>();
    private final AtomicInteger planned = new AtomicInteger();

    PlanDisplay(int nodes, Consumer<String> log) {
        this.nodes = nodes;
        this.log = log;
    }

    /** An empty activity means that the node's plan is complete. */
    void update(String node, String activity) {
        if (activity.isEmpty()) {
            current.remove(node);
            planned.incrementAndGet();
        } else {
            String line = "%s  plan  %s".formatted(node, activity);
            current.put(node, line);
            log.accept(line);
        }
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(current.values());
        lines.addFirst("%d of %s planned".formatted(planned.get(), Plural.count(nodes, "node")));
        return lines;
    }
}
