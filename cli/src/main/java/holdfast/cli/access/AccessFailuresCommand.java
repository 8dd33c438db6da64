package holdfast.cli.access;

import holdfast.audit.query.FailedLoginsPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.options.Connections;
import holdfast.cli.options.DateOrDuration;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ScreenOptions;
import holdfast.inventory.Host;
import holdfast.model.access.FailedLogins;
import holdfast.model.access.FailedLogins.Breach;
import holdfast.model.access.FailedLogins.Failure;
import holdfast.output.report.FailedLoginsReport;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists failed logins by source address and user. */
@Command(
        name = "failures",
        sortOptions = false,
        description = {
            "List failed logins by source address and user.",
            "Counts the SSH, web interface, API and API token failures in each node's journal."
        },
        exitCodeList = {
            "0:all nodes were read",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node could not be read, or its search ended early"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast access failures",
            "  holdfast access failures --since 2h -l pve1 --format json"
        })
public final class AccessFailuresCommand implements Callable<Integer> {

    private static final int MAX_ROWS = 40;

    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("MM-dd HH:mm", Locale.ROOT);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = DateOrDuration.Past.class,
            description =
                    "Period to cover, such as 2h or 7d, or its first day as YYYY-MM-DD (default: ${DEFAULT-VALUE})")
    @NotRepeated
    private Duration since = Duration.ofHours(24);

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    @Mixin
    private Connections ssh;

    private final Environment environment;
    private final Terminal terminal;

    /** A failure and the node that logged it. */
    private record Row(String node, Failure failure) {}

    AccessFailuresCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        ssh.options.validate();
        Notices notices = new Notices(environment, view.quiet);
        List<Host> hosts = inventory.selectMembers(notices);
        int hours = (int) Math.max(1, (since.toMinutes() + 59) / 60);
        List<FailedLoginsPoll.OfNode> nodes = ssh.on(
                hosts,
                notices,
                (sessions, members, progress) ->
                        new FailedLoginsPoll(sessions, forks.reads(), progress).query(members, hours));
        if (format.json()) {
            terminal.out().document(FailedLoginsReport.of(nodes));
        } else {
            show(terminal, nodes, hours);
        }
        return nodes.stream().allMatch(AccessFailuresCommand::isComplete) ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private static boolean isComplete(FailedLoginsPoll.OfNode node) {
        return node.logins().matches(logins -> !logins.endedEarly());
    }

    private static void show(Terminal screen, List<FailedLoginsPoll.OfNode> nodes, int hours) {
        List<Row> rows = new ArrayList<>();
        int omitted = 0;
        for (FailedLoginsPoll.OfNode node : nodes) {
            String name = node.node();
            switch (node.logins()) {
                case Reading.Unknown<FailedLogins>(var why) ->
                    screen.out().line("%s %s: %s", screen.paint("unknown", Terminal.WARNING_COLOR), name, why);
                case Reading.Known<FailedLogins>(var logins) -> {
                    logins.failures().forEach(failure -> rows.add(new Row(name, failure)));
                    omitted += logins.omitted();
                    logins.gap()
                            .ifPresent(gap -> screen.out()
                                    .line("%s %s: %s", screen.paint("incomplete", Terminal.WARNING_COLOR), name, gap));
                    for (Breach breach : logins.breaches()) {
                        screen.out()
                                .line(
                                        "%s on %s: %s from %s at %s, after %d failures within an hour",
                                        screen.paint("password accepted", Terminal.WARNING_COLOR),
                                        name,
                                        orPlaceholder(breach.user(), "unknown user"),
                                        breach.address(),
                                        formatTime(breach.time()),
                                        breach.failures());
                    }
                }
            }
        }
        rows.sort(Comparator.comparingLong((Row row) -> row.failure().count()).reversed());
        long readNodes =
                nodes.stream().filter(AccessFailuresCommand::isComplete).count();
        if (readNodes == 0 && rows.isEmpty()) {
            return;
        }
        if (rows.isEmpty()) {
            screen.out()
                    .line(
                            "no failed SSH, web interface, API or token logins on %s in the last %d h",
                            readNodes == 1 ? "this node" : readNodes + " nodes", hours);
            return;
        }
        List<List<String>> table = new ArrayList<>();
        table.add(List.of("failed", "source", "user", "method", "node", "first and last seen"));
        rows.stream()
                .limit(MAX_ROWS)
                .forEach(row -> table.add(List.of(
                        "%6d".formatted(row.failure().count()),
                        orPlaceholder(row.failure().address(), "?"),
                        orPlaceholder(row.failure().user(), "(unknown user)"),
                        row.failure().method().label,
                        row.node(),
                        "%s  %s"
                                .formatted(
                                        formatTime(row.failure().first()),
                                        formatTime(row.failure().last())))));
        screen.out().lines(Text.table(table, screen.columns()));
        int more = Math.max(0, rows.size() - MAX_ROWS) + omitted;
        if (more > 0) {
            screen.out().line("and %d more with fewer failures", more);
        }
    }

    private static String orPlaceholder(String text, String otherwise) {
        return text.equals(FailedLogins.UNKNOWN) ? otherwise : Clean.line(text, TextSize.NAME);
    }

    private static String formatTime(Instant instant) {
        return TIME_FORMAT.format(instant.atZone(ZoneId.systemDefault()));
    }
}
