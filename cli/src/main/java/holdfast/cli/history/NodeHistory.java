package holdfast.cli.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import holdfast.audit.query.RecordsPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Text;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.model.record.NodeRecord;
import holdfast.output.report.json.JsonOutput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code history --from-nodes}: the runs that the nodes have a record of, by any operator. */
final class NodeHistory {

    /** A cluster must be cut as in the records, or it would be listed twice. */
    private static final int STORED_CLUSTER_NAME_LENGTH = NodeRecord.STORED_TARGET_LENGTH - "cluster ".length();

    @Option(
            names = "--from-nodes",
            description =
                    "List the runs that the nodes have a record of, by any operator; the options below select the nodes")
    @NotRepeated
    private boolean isRequested;

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private Connections ssh;

    private final Environment environment;

    /** What a node reports about a run. For another node, a record can only report the run as incomplete. */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    private record RunOnNode(
            String id,
            String startedAt,
            String command,
            String operator,
            String controller,
            String outcome,
            Optional<String> commit,
            Optional<String> job,
            Optional<String> why) {}

    /** A row of the table, and an object of the JSON. Nodes that disagree about a run get separate rows. */
    private record Row(@JsonUnwrapped RunOnNode run, Set<String> nodes, Set<String> notCompleted) {}

    NodeHistory(Environment environment) {
        this.environment = environment;
    }

    boolean isRequested() {
        if (!isRequested && (inventory.options.limit != null || !inventory.options.sources.isEmpty())) {
            throw new UsageError("--inventory and --limit require --from-nodes");
        }
        return isRequested;
    }

    /**
     * Lists the latest runs, and returns the exit code.
     *
     * @param run the beginning of the IDs to show
     */
    int list(Optional<String> run, Optional<String> command, int last, boolean json) throws InterruptedException {
        ssh.options.validate();
        Notices notices = new Notices(environment, false);
        RecordsPoll found = ssh.on(
                inventory.selectMembers(notices),
                notices,
                (sessions, nodes, progress) -> RecordsPoll.query(sessions, nodes, forks.reads(), progress));
        List<Row> all = rows(found).stream()
                .filter(row -> row.run().id().startsWith(run.orElse("")))
                .filter(row -> command.stream().allMatch(row.run().command()::equals))
                .sorted(Comparator.comparing(row -> row.run().id()))
                .toList();
        // A node that could not be read may have the run.
        if (run.isPresent() && all.isEmpty() && found.unread().isEmpty()) {
            throw new UsageError("run '%s' not found on %s; to list the recorded runs, omit the run ID"
                    .formatted(
                            Clean.line(run.get(), TextSize.NAME),
                            Plural.count(found.nodes().size(), "node")));
        }
        List<Row> shown = all.subList(Math.max(0, all.size() - last), all.size());
        Printer out = environment.terminal().out();
        if (json) {
            out.document(JsonOutput.render(shown));
        } else if (!shown.isEmpty()) {
            out.lines(table(shown));
        } else if (!found.nodes().isEmpty()) {
            out.line(
                    "no such runs are recorded on %s",
                    Plural.count(found.nodes().size(), "node"));
        }
        found.unread()
                .forEach((node, why) -> notices.error("the records of %s could not be read: %s".formatted(node, why)));
        return found.unread().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private static List<Row> rows(RecordsPoll found) {
        Map<String, Set<String>> missed = missed(found);
        Map<RunOnNode, Row> rows = new LinkedHashMap<>();
        for (RecordsPoll.OfNode node : found.nodes()) {
            for (NodeRecord record : node.records()) {
                Set<String> left = missed.getOrDefault(record.run(), Set.of());
                RunOnNode run = new RunOnNode(
                        record.run(),
                        started(record.run()),
                        record.command(),
                        record.operator(),
                        record.controller(),
                        outcome(record, node, left),
                        record.by().commit(),
                        record.by().job(),
                        Optional.of(record.why()).filter(why -> !why.isEmpty()));
                rows.computeIfAbsent(run, first -> new Row(run, new LinkedHashSet<>(), left))
                        .nodes()
                        .add(node.name());
            }
        }
        return List.copyOf(rows.values());
    }

    /** Returns what each run did not complete, according to any node. */
    private static Map<String, Set<String>> missed(RecordsPoll found) {
        Map<String, Set<String>> missed = new HashMap<>();
        for (RecordsPoll.OfNode node : found.nodes()) {
            for (NodeRecord record : node.records()) {
                Set<String> left = missed.computeIfAbsent(record.run(), first -> new TreeSet<>());
                left.addAll(record.missed());
                // A run that was killed could not record this on the other nodes.
                if (record.state() == NodeRecord.State.OPEN || record.state() == NodeRecord.State.ROLLED_BACK) {
                    left.add(
                            record.part().equals("-cluster")
                                    ? "cluster " + Clean.line(node.cluster().name(), STORED_CLUSTER_NAME_LENGTH)
                                    : node.name());
                }
            }
        }
        return missed;
    }

    private static String outcome(NodeRecord record, RecordsPoll.OfNode node, Set<String> missed) {
        return switch (record.state()) {
            case CONFIRMED ->
                record.undoneBy(node.records()).isPresent()
                        ? "undone"
                        : missed.isEmpty() ? "applied" : "partly-applied";
            case ROLLED_BACK -> "rolled-back";
            case OPEN -> "unfinished";
            case NONE -> "";
        };
    }

    /** The ID begins with the time at which the run started. */
    private static String started(String id) {
        return id.replaceFirst("(....)(..)(..)T(..)(..)(..)Z.*", "$1-$2-$3T$4:$5:$6Z");
    }

    private static List<String> table(List<Row> rows) {
        List<List<String>> table =
                new ArrayList<>(List.of(List.of("run", "started (UTC)", "command", "operator", "outcome", "nodes")));
        for (Row row : rows) {
            RunOnNode run = row.run();
            table.add(List.of(
                    run.id(),
                    run.startedAt().substring(0, 16).replace('T', ' '),
                    run.command().isEmpty() ? "?" : run.command(),
                    run.operator() + "@" + run.controller(),
                    run.outcome().isEmpty() ? "-" : run.outcome(),
                    Plural.list(row.nodes(), 5)
                            + (run.outcome().equals("partly-applied")
                                    ? "; not completed: " + Plural.list(row.notCompleted(), 5)
                                    : "")));
        }
        List<String> aligned = Text.table(table, Integer.MAX_VALUE);
        List<String> lines = new ArrayList<>(List.of(aligned.getFirst()));
        for (int i = 0; i < rows.size(); i++) {
            RunOnNode run = rows.get(i).run();
            lines.add(aligned.get(i + 1));
            run.why().ifPresent(why -> lines.add("  why: " + why));
            run.commit().ifPresent(commit -> lines.add("  commit: " + commit));
            run.job().ifPresent(job -> lines.add("  job: " + job));
        }
        return lines;
    }
}
