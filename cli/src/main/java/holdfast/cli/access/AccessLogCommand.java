package holdfast.cli.access;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.ActivityPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Cidr;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Choice;
import holdfast.cli.options.DateOrDuration;
import holdfast.model.access.AclPaths;
import holdfast.model.access.ActivityFilter;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.Principal;
import holdfast.remote.probe.Reading;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the logs of all members as one timeline. */
@Command(
        name = "log",
        sortOptions = false,
        description = {
            "Show which account changed what, when and from where.",
            "Merges the access logs and task indexes of all members and the cluster log, corrected for the members' clocks."
        },
        exitCodeList = {
            "0:all logs were read",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a log could not be read completely"
        },
        footer = {
            "",
            "Proxmox VE logs neither the parameters of a call nor changes made with pveum or an editor on a node.",
            "",
            "Examples:",
            "  holdfast access log",
            "  holdfast access log --since 7d --path /vms/100",
            "  holdfast access log --by alice@pve --reads --format csv"
        })
public final class AccessLogCommand implements Callable<Integer> {

    private static final Pattern API_PATH = Pattern.compile("/(?:access|cluster|nodes|pools)(?:/[^/\\s\\p{Cc}?]+)*");

    static final class Formats extends Choice.OfWords {
        Formats() {
            super("console", "json", "csv");
        }
    }

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = DateOrDuration.Past.class,
            description =
                    "Period to cover, such as 2h or 7d, or its first day as YYYY-MM-DD (default: ${DEFAULT-VALUE})")
    @NotRepeated
    private Duration since = Duration.ofHours(24);

    @Option(names = "--by", paramLabel = "USER", description = "Show only this token, or this user and its tokens")
    @NotRepeated
    private @Nullable String by;

    @Option(names = "--from", paramLabel = "ADDRESS", description = "Show only API calls from this IP address")
    @NotRepeated
    private @Nullable String from;

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "Show only this ACL path or API path, such as /vms/100 or /cluster/firewall")
    @NotRepeated
    private @Nullable String path;

    @Option(names = "--reads", description = "Include GET calls")
    @NotRepeated
    private boolean reads;

    @Option(
            names = "--format",
            paramLabel = "console|json|csv",
            description = "Output format (default: console)",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private String format = "";

    @Mixin
    private AccessOptions options;

    private final Environment environment;

    AccessLogCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        Terminal screen = environment.terminal();
        ActivityFilter filter = new ActivityFilter(
                since,
                reads,
                by == null ? "" : account(by),
                from == null ? "" : address(from),
                path == null ? "" : path(path));
        return options.ssh.on(
                options.hosts(), new Notices(environment, options.screen.quiet), (sessions, nodes, progress) -> {
                    ActivityPoll poll = new ActivityPoll(sessions, filter, from == null);
                    AccessPoll.Result polled =
                            new AccessPoll(sessions, options.forks.reads(), progress, poll.probes()).query(nodes);
                    progress.close();
                    try {
                        return show(new ActivityView(screen, format), poll, polled);
                    } catch (UncheckedIOException e) {
                        screen.err().line("holdfast: failed to write the output");
                        return ExitCode.INCOMPLETE;
                    }
                });
    }

    private int show(ActivityView view, ActivityPoll poll, AccessPoll.Result polled) {
        List<String> gaps = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        polled.unplaced().forEach((node, why) -> gaps.add(node + ": " + why));
        view.start();
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            ActivityPoll.Coverage coverage = view.cluster(cluster, sink -> poll.stream(cluster, sink));
            gaps.addAll(coverage.gaps());
            notes.addAll(coverage.notes());
            if (by != null
                    && cluster.access() instanceof Reading.Known<ClusterAccess>(var access)
                    && access.files().config().user(by).isEmpty()
                    && access.files().config().token(by).isEmpty()) {
                notes.add("%s does not currently exist in %s".formatted(by, cluster.name()));
            }
        }
        view.end(gaps, notes);
        return gaps.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private static String account(String text) {
        if (!Principal.isUser(text) && !Principal.isToken(text)) {
            throw new UsageError("--by must be a user such as alice@pve or a token such as 'ci@pve!deploy', not '%s'"
                    .formatted(text));
        }
        return text;
    }

    private static String address(String text) {
        return Optional.of(text)
                .filter(address -> !address.contains("/"))
                .flatMap(Cidr::parse)
                .map(Cidr::shortest)
                .orElseThrow(() ->
                        new UsageError("--from must be an IP address such as 192.0.2.7, not '%s'".formatted(text)));
    }

    private static String path(String text) {
        String normal = text.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
        if (!AclPaths.isKnown(normal) && !API_PATH.matcher(normal).matches()) {
            throw new UsageError(
                    "--path must be an ACL path such as /vms/100 or an API path such as /cluster/firewall, not '%s'"
                            .formatted(text));
        }
        return normal;
    }
}
