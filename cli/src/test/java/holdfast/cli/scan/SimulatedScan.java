package holdfast.cli.scan;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Runs a scan of simulated nodes. */
final class SimulatedScan {

    private SimulatedScan() {}

    /** Returns the command line. */
    static List<String> words(SimulatedCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "scan",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString()));
        words.addAll(List.of(more));
        return words;
    }

    static Invocation run(SimulatedCluster cluster, String... more) {
        return Program.of(cluster).run(words(cluster, more));
    }

    static JsonNode report(SimulatedCluster cluster, String checks, String... more) {
        List<String> words = words(cluster, "--format", "json", "--checks", checks);
        words.addAll(List.of(more));
        return Program.of(cluster).run(words).json();
    }
}
