package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.output.report.json.JsonReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Shared helpers for tests of fixes on embedded nodes. */
public final class FixBench {

    static final String ROOT_LOGIN = "/etc/ssh/sshd_config.d/00-holdfast-root-login.conf";
    private static final Pattern TO_UNDO = Pattern.compile("holdfast (?:undo|history) ([0-9TZa-f-]+)");
    private static final Schema SCHEMA = JsonSchemas.at(JsonReport.SCHEMA_RESOURCE);

    private FixBench() {}

    /** Runs a command as ops, with sudo. */
    static Invocation run(SimulatedCluster cluster, String verb, String... more) {
        List<String> words = new ArrayList<>(List.of(
                verb,
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "-u",
                "ops",
                "-b"));
        words.addAll(List.of(more));
        return Program.of(cluster).run(words);
    }

    /** Runs a fix without the confirmation prompt. */
    static Invocation fix(SimulatedCluster cluster, String... more) {
        return run(
                cluster,
                "fix",
                Stream.concat(Stream.of("--yes"), Stream.of(more)).toArray(String[]::new));
    }

    static Invocation dry(SimulatedCluster cluster, String... more) {
        return run(
                cluster,
                "fix",
                Stream.concat(Stream.of("--check", "--diff"), Stream.of(more)).toArray(String[]::new));
    }

    /** Returns the report of a fix with {@code --format json}, validated against the shipped schema. */
    static JsonNode report(Invocation run) {
        assertThat(SCHEMA.validate(run.out(), InputFormat.JSON))
                .as("against the shipped schema: %s", run.out())
                .extracting(Error::toString)
                .isEmpty();
        return run.json();
    }

    /** Returns the journal of the run that the output names. Reading it verifies the hash chain. */
    static RecordedRun journal(Invocation run) throws JournalException {
        Matcher id = TO_UNDO.matcher(run.out());
        assertThat(id.find()).as(run.out() + run.err()).isTrue();
        return run.program().runs().read(id.group(1));
    }

    static RecordedRun newest(SimulatedCluster cluster) throws JournalException {
        String id = Program.of(cluster)
                .runs()
                .all(broken -> {
                    throw new AssertionError(broken);
                })
                .stream()
                .max(Comparator.comparing(run -> run.started().at()))
                .orElseThrow()
                .id();
        return Program.of(cluster).runs().read(id);
    }

    /** Returns the targets that ended in the given state, in journal order. */
    static List<String> ended(RecordedRun run, Entry.State state) {
        return run.targets().stream()
                .filter(target -> run.stateOf(target).filter(state::equals).isPresent())
                .toList();
    }

    /** Returns every configuration file of the node, with mode and content. */
    public static SortedMap<String, String> configuration(SimulatedNode node) {
        SortedMap<String, String> files = new TreeMap<>();
        for (Map.Entry<String, String> file : node.snapshot().entrySet()) {
            if (file.getKey().startsWith("/etc/")) {
                files.put(file.getKey(), file.getValue());
            }
        }
        return files;
    }
}
