package holdfast.cli.history;

import holdfast.audit.query.RecordsPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Text;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.model.record.NodeRecord;
import java.io.PrintStream;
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
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code history --from-nodes}: the runs that the nodes have a record of, by any operator. */
final class NodeHistory {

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

    /** Nodes that disagree about a run get separate rows. For another node, a record can only report the run as incomplete. */
    private record Row(
            String id, String command, String operator, String controller, String outcome, Set<String> missed) {}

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
        Map<String, Set<String>> missed = missed(found);
        Map<Row, Set<String>> nodes = new LinkedHashMap<>();
        for (RecordsPoll.OfNode node : found.nodes()) {
            for (NodeRecord record : node.records()) {
                Set<String> left = missed.getOrDefault(record.run(), Set.of());
                Row row = new Row(
                        record.run(),
                        record.command(),
                        record.operator(),
                        record.controller(),
                        outcome(record, node, left),
                        left);
                nodes.computeIfAbsent(row, first -> new LinkedHashSet<>()).add(node.name());
            }
        }
        List<Row> all = nodes.keySet().stream()
                .filter(row ->
                        row.id().startsWith(run.orElse("")) && command.stream().allMatch(row.command()::equals))
                .sorted(Comparator.comparing(Row::id))
                .toList();
        // A node that could not be read may have the run.
        if (run.isPresent() && all.isEmpty() && found.unread().isEmpty()) {
            throw new UsageError("run '%s' not found on %s; to list the recorded runs, omit the run ID"
                    .formatted(
                            Clean.line(run.get(), 100),
                            Plural.count(found.nodes().size(), "node")));
        }
        List<Row> shown = all.subList(Math.max(0, all.size() - last), all.size());
        PrintStream out = environment.terminal().out();
        if (json) {
            out.println(json(shown, nodes));
        } else if (!shown.isEmpty()) {
            table(shown, nodes).forEach(out::println);
        } else if (!found.nodes().isEmpty()) {
            out.println(
                    "no such runs are recorded on " + Plural.count(found.nodes().size(), "node"));
        }
        found.unread()
                .forEach((node, why) ->
                        notices.error("the records of %s could not be read: %s".formatted(node, Clean.line(why, 400))));
        return found.unread().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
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
                                    ? "cluster " + Clean.line(node.cluster().name(), 52)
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
    private static String started(Row row) {
        return row.id().replaceFirst("(....)(..)(..)T(..)(..)(..)Z.*", "$1-$2-$3T$4:$5:$6Z");
    }

    private static List<String> table(List<Row> rows, Map<Row, Set<String>> nodes) {
        List<List<String>> table =
                new ArrayList<>(List.of(List.of("run", "started (UTC)", "command", "operator", "outcome", "nodes")));
        rows.forEach(row -> table.add(List.of(
                row.id(),
                started(row).substring(0, 16).replace('T', ' '),
                row.command().isEmpty() ? "?" : row.command(),
                row.operator() + "@" + row.controller(),
                row.outcome().isEmpty() ? "-" : row.outcome(),
                Plural.list(nodes.getOrDefault(row, Set.of()), 5)
                        + (row.outcome().equals("partly-applied")
                                ? "; not completed: " + Plural.list(row.missed(), 5)
                                : ""))));
        return Text.table(table, Integer.MAX_VALUE);
    }

    private static String json(List<Row> rows, Map<Row, Set<String>> nodes) {
        ArrayNode list = JsonMapper.shared().createArrayNode();
        for (Row row : rows) {
            ObjectNode one = list.addObject()
                    .put("id", row.id())
                    .put("startedAt", started(row))
                    .put("command", row.command())
                    .put("operator", row.operator())
                    .put("controller", row.controller())
                    .put("outcome", row.outcome());
            nodes.getOrDefault(row, Set.of()).forEach(one.putArray("nodes")::add);
            row.missed().forEach(one.putArray("notCompleted")::add);
        }
        return list.toPrettyString();
    }
}
