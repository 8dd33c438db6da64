package holdfast.acceptance;

import holdfast.remote.probe.ScriptFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The files and settings of {@code state.sh}. Each line starts with the name of its node. */
public record ClusterState(Set<String> lines) {

    private static final String SCRIPT = ScriptFile.beside(ClusterState.class, "state.sh");
    private static final Duration SETTLING = Duration.ofSeconds(45);

    public static ClusterState of(TestCluster cluster) {
        return read(cluster, SCRIPT + "state");
    }

    /** Also has the records that holdfast keeps of its runs. */
    public static ClusterState withRuns(TestCluster cluster) {
        return read(cluster, SCRIPT + "state_with_runs");
    }

    /** Combines the output of a script on all nodes. */
    static ClusterState read(TestCluster cluster, String script) {
        Set<String> lines = new TreeSet<>();
        for (List<String> ofNode : cluster.fromEveryNode(node -> linesOf(node, script))) {
            lines.addAll(ofNode);
        }
        return new ClusterState(lines);
    }

    private static List<String> linesOf(Node node, String script) {
        return node.readUnlogged(script)
                .lines()
                .map(line -> node.name() + " " + line)
                .toList();
    }

    /** The text that the script has printed on one node. */
    String textOf(Node node) {
        String prefix = node.name() + " ";
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            if (line.startsWith(prefix)) {
                text.append(line.substring(prefix.length())).append('\n');
            }
        }
        return text.toString();
    }

    public List<String> differencesTo(ClusterState later) {
        List<String> differences = new ArrayList<>();
        for (String line : lines) {
            if (!later.lines.contains(line)) {
                differences.add("before: " + line);
            }
        }
        for (String line : later.lines) {
            if (!lines.contains(line)) {
                differences.add("now: " + line);
            }
        }
        return differences;
    }

    /** Waits for services such as the firewall to follow their files, and returns the differences that remain. */
    static List<String> remainingDifferences(ClusterState before, Supplier<ClusterState> now) {
        long end = System.nanoTime() + SETTLING.toNanos();
        List<String> differences = before.differencesTo(now.get());
        while (!differences.isEmpty() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            differences = before.differencesTo(now.get());
        }
        return differences;
    }

    /** As {@link #differencesTo} the present state, after a wait for the services. */
    public List<String> remainingDifferences(TestCluster cluster) {
        return remainingDifferences(this, () -> of(cluster));
    }
}
