package holdfast.cli.access;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Text;
import holdfast.cli.options.FormatOption;
import holdfast.inventory.Host;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.operation.grant.RecordedGrant;
import holdfast.operation.journal.JournalException;
import holdfast.output.report.json.JsonOutput;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the temporary grants that are in effect, by any operator. */
@Command(
        name = "grants",
        sortOptions = false,
        description = "List the active temporary grants.",
        exitCodeList = {
            "0:all clusters were read",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a cluster could not be read"
        },
        footer = {"", "Examples:", "  holdfast access grants", "  holdfast access grants -l prod --format json"})
public final class AccessGrantsCommand implements Callable<Integer> {

    @Mixin
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private AccessOptions options;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Environment environment;

    private record Row(String cluster, TemporaryRole role, List<String> users, List<String> paths) {}

    AccessGrantsCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<Host> hosts = options.hosts();
        Notices notices = new Notices(environment, options.screen.quiet);
        AccessPoll.Result polled = options.ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> new AccessPoll(sessions, options.forks.reads(), progress).query(nodes));
        Map<String, String> unread = new LinkedHashMap<>(polled.unplaced());
        List<Row> rows = new ArrayList<>();
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            switch (cluster.access()) {
                case Reading.Unknown<ClusterAccess>(var why) -> unread.put(cluster.name(), why);
                case Reading.Known<ClusterAccess>(var access) ->
                    rows.addAll(rows(cluster.name(), access.files().config()));
            }
            cluster.divergentMembers()
                    .forEach(member -> unread.put(member, "its user.cfg differs from that of the other members"));
        }
        Printer out = environment.terminal().out();
        if (format.json()) {
            out.document(json(rows, unread.isEmpty()));
        } else if (!rows.isEmpty()) {
            out.lines(table(rows));
            out.line("to end one early: %s access revoke GRANT", ProgramName.asTyped());
        } else if (unread.isEmpty()) {
            out.line("no active grants");
        }
        unread.forEach((name, why) -> notices.error("the grants on %s are unknown: %s".formatted(name, why)));
        return unread.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private static List<Row> rows(String cluster, UserConfig config) {
        return TemporaryRole.all(config).stream()
                .map(role -> new Row(
                        cluster,
                        role,
                        role.entries(config).stream()
                                .map(entry -> entry.subject().toString())
                                .distinct()
                                .toList(),
                        role.entries(config).stream()
                                .map(UserConfig.Grant::path)
                                .distinct()
                                .toList()))
                .toList();
    }

    private List<String> table(List<Row> rows) {
        List<List<String>> table =
                new ArrayList<>(List.of(List.of("grant", "cluster", "user", "path", "ends", "role and reason")));
        Map<TemporaryRole, String> typed = typedReasons();
        for (Row row : rows) {
            String end = row.role().end() + (row.role().end().isBefore(environment.now()) ? " (OVERDUE)" : "");
            table.add(Stream.of(
                            row.role().id(),
                            row.cluster(),
                            Plural.list(row.users(), 3),
                            Plural.list(row.paths(), 3),
                            end,
                            typed.getOrDefault(row.role(), row.role().label()))
                    .map(cell -> Clean.line(cell, TextSize.NAME))
                    .toList());
        }
        return Text.table(table, Integer.MAX_VALUE);
    }

    /** Only the machine that made a grant has its complete reason. */
    private Map<TemporaryRole, String> typedReasons() {
        Map<TemporaryRole, String> reasons = new LinkedHashMap<>();
        try {
            RecordedGrant.notRevoked(environment.runs(), environment.runs().all(broken -> {})).stream()
                    .filter(grant -> !grant.reason().isEmpty())
                    .forEach(grant -> reasons.put(grant.role(), grant.role().label(grant.reason())));
        } catch (JournalException e) {
            new Notices(environment, false).accept(e.why());
        }
        return reasons;
    }

    private record Document(String schema, boolean complete, List<GrantJson> grants) {}

    private record GrantJson(
            String id,
            String cluster,
            String role,
            Instant endsAt,
            Collection<String> users,
            Collection<String> paths) {}

    private static String json(List<Row> rows, boolean isComplete) {
        List<GrantJson> grants = rows.stream()
                .map(row -> new GrantJson(
                        row.role().id(),
                        row.cluster(),
                        row.role().name(),
                        row.role().end(),
                        row.users(),
                        row.paths()))
                .toList();
        return JsonOutput.render(new Document("holdfast.grants/1", isComplete, grants));
    }
}
