package holdfast.cli.scan;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.PracticeCluster;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Runs a scan of simulated nodes. */
final class PracticeScan {

    private PracticeScan() {}

    /** Returns the command line. */
    static List<String> words(PracticeCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "scan",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString()));
        words.addAll(List.of(more));
        return words;
    }

    static Invocation run(PracticeCluster cluster, String... more) {
        return Program.of(cluster).run(words(cluster, more));
    }

    static JsonNode report(PracticeCluster cluster, String checks, String... more) {
        List<String> words = words(cluster, "--format", "json", "--checks", checks);
        words.addAll(List.of(more));
        return Program.of(cluster).run(words).json();
    }
}
