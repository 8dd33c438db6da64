package holdfast.cli.firewall;

import holdfast.audit.query.FirewallPoll;
import holdfast.audit.query.FirewallPoll.Decision;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Cidr;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ScreenOptions;
import holdfast.inventory.Host;
import holdfast.model.netfilter.Transport;
import holdfast.output.report.FirewallReport;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows whether an address can connect to a port, and which rule decides. */
@Command(
        name = "can",
        sortOptions = false,
        description = {
            "Check whether an address can connect to a port.",
            "Evaluates the rules loaded in each node's kernel, regardless of their origin, and shows the deciding rule."
        },
        exitCodeList = {
            "0:allowed on all selected nodes",
            "1:blocked on at least one node",
            "2:usage, inventory or policy error; no node was contacted",
            "3:unknown"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast firewall can 203.0.113.9 8006",
            "  holdfast firewall can 10.1.2.3 161/udp -l pve1"
        })
public final class FirewallCanCommand implements Callable<Integer> {

    private static final Pattern PORT = Pattern.compile("([1-9]\\d{0,4})(?:/(tcp|udp))?");

    @Parameters(index = "0", paramLabel = "ADDRESS", description = "Source address, such as 203.0.113.9")
    private String address = "";

    @Parameters(index = "1", paramLabel = "PORT", description = "Destination port, such as 8006 or 161/udp")
    private String port = "";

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

    FirewallCanCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        FirewallPoll.FirewallQuery query = query();
        ssh.options.validate();
        Notices notices = new Notices(environment, view.quiet);
        List<Host> hosts = inventory.selectMembers(notices);
        List<FirewallPoll.FirewallResult> results = ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> new FirewallPoll(sessions, forks.reads(), progress).query(nodes, query));
        if (format.json()) {
            terminal.out().document(FirewallReport.can(query, results));
        } else {
            results.forEach(result -> show(terminal, result));
        }
        return switch (FirewallPoll.overall(results)) {
            case YES -> ExitCode.OK;
            case NO -> ExitCode.NEGATIVE;
            case CANNOT_TELL -> ExitCode.INCOMPLETE;
        };
    }

    private static void show(Terminal screen, FirewallPoll.FirewallResult result) {
        String word = result.decision().label();
        SafeText painted = screen.paint(word, result.decision() == Decision.CANNOT_TELL ? Terminal.WARNING_COLOR : "1");
        screen.out().line("%s%s%s: %s", painted, " ".repeat(13 - word.length()), result.node(), result.because());
        result.rule().ifPresent(rule -> screen.out().line("%srule: %s", " ".repeat(13), rule));
    }

    private FirewallPoll.FirewallQuery query() {
        Matcher wanted = PORT.matcher(port);
        if (!wanted.matches() || Integer.parseInt(wanted.group(1)) > 65_535) {
            throw new UsageError("'%s' is not a valid port; use a value such as 8006 or 161/udp".formatted(port));
        }
        return new FirewallPoll.FirewallQuery(
                Cidr.address(address)
                        .orElseThrow(() -> new UsageError(
                                "'%s' is not a valid IP address (example: 203.0.113.9); host names are not resolved because firewall rules match addresses"
                                        .formatted(address))),
                "udp".equals(wanted.group(2)) ? Transport.UDP : Transport.TCP,
                Integer.parseInt(wanted.group(1)));
    }
}
