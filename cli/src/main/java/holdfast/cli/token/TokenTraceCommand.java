package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.FormatOption;
import holdfast.model.access.Principal;
import holdfast.operation.token.Trace;
import holdfast.remote.probe.Probe;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows a token's recent activity. */
@Command(
        name = "trace",
        sortOptions = false,
        description = {
            "Show the recent activity of a token, or of a user and its tokens, on all nodes.",
            "Lists API requests and tasks, source addresses and denied requests, for incident response."
        },
        exitCodeList = {
            "0:success",
            "2:usage, inventory or policy error; no node was contacted",
            "3:the log of a node could not be read"
        },
        footer = {
            "",
            "Only the last 2,000 matching log lines are read from each node. Proxmox VE retains the access log for about a week. Requests with a wrong secret are logged without a name and cannot be traced.",
            "",
            "Examples:",
            "  holdfast token trace 'ci@pve!deploy' -l prod",
            "  holdfast token trace 'ci@pve!deploy' -l prod --format json"
        })
final class TokenTraceCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "TOKEN|USER",
            description = "Token or user, such as 'ci@pve!deploy' or alice@pve")
    private String id = "";

    @Option(
            names = "--last",
            paramLabel = "N",
            description = "Show the last N requests and tasks (default: ${DEFAULT-VALUE})")
    @NotRepeated
    private int last = 30;

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private TokenOptions options;

    @Override
    public Integer call() throws InterruptedException {
        Principal who = Principal.parse(id)
                .filter(subject -> subject.kind() != Principal.Kind.GROUP)
                .orElseThrow(() ->
                        new UsageError("'%s' is not a valid token (such as 'ci@pve!deploy') or user (such as alice@pve)"
                                .formatted(id)));
        if (last < 1 || last > 100_000) {
            throw new UsageError("--last must be between 1 and 100000, not " + last);
        }
        Probe<Trace> probe = Trace.probe(who);
        return TokenContext.run(options, context -> {
            AccessPoll.Result polled = context.query(List.of(probe));
            TokenTraces traces = TokenTraces.of(polled, probe);
            if (format.json()) {
                context.screen()
                        .out()
                        .document(TokenReport.trace(
                                who,
                                traces.rows(),
                                traces.unread(),
                                traces.truncated() ? Optional.of(Trace.LIMIT) : Optional.empty()));
            } else {
                new TokenView(context.screen()).trace(who, traces, last);
            }
            return traces.unread().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
        });
    }
}
