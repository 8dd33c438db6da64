package holdfast.cli.token;

import holdfast.access.AccessLog;
import holdfast.access.ClusterAccess;
import holdfast.access.Principal;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.DurationConverter;
import holdfast.poll.AccessPoll;
import holdfast.probe.Reading;
import holdfast.token.RejectedRequests;
import holdfast.token.TokenOperator;
import holdfast.token.TokenRevoker;
import holdfast.token.TokenRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Revokes a token immediately, then watches for clients that still use it. */
@Command(
        name = "revoke",
        description = {
            "Revoke a token immediately by deleting its record and secret.",
            "Verifies the removal on every member, then watches the access log for rejected requests and shows their source addresses."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:revoked on every member",
            "1:revoked, but a client is still trying to use it",
            "2:usage error",
            "3:a member could not be checked",
            "4:nothing was changed",
            "5:manual intervention required"
        },
        footer = {
            "",
            "The log records only the address of a rejected request, so addresses that previously used the token are marked. A revocation cannot be undone; a new token has a different secret. The token's ACL entries no longer have any effect, and Proxmox VE drops them with the next change to user.cfg.",
            "",
            "Examples:",
            "  holdfast token revoke 'ci@pve!deploy' -i fleet.yml -l prod",
            "  holdfast token revoke 'ci@pve!deploy' -i fleet.yml -l prod --yes --watch 10m"
        })
final class TokenRevokeCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "USER@REALM!NAME", description = "Token to revoke", converter = TokenId.class)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Principal token;

    @Option(
            names = "--watch",
            paramLabel = "TIME",
            description =
                    "Time to watch the access log afterward, such as 30s or 10m; 0 disables watching (default: 15s)",
            converter = DurationConverter.OfWaiting.class)
    private Duration watch = Duration.ofSeconds(15);

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt for confirmation")
    private boolean yes;

    @Mixin
    private TokenOptions options;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;

    TokenRevokeCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        return options.run(terminal, context -> {
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of(AccessLog.PROBE)));
            ClusterAccess access = context.known(cluster);
            TokenRow row = TokenRow.of(
                            access,
                            cluster.log(),
                            cluster.policy().access().list(access.names()),
                            environment.now().getEpochSecond())
                    .stream()
                    .filter(one -> one.token().id().equals(token.id()))
                    .findFirst()
                    .orElseThrow(() -> new UsageError(
                            "%s has no token %s; nothing was changed".formatted(cluster.name(), token.id())));
            TokenView view = new TokenView(context.screen());
            view.row(row, environment.now());
            if (!TokenOptions.confirmed(
                    context.screen(),
                    yes,
                    "Revoke %s on %s%s?"
                            .formatted(
                                    token.id(),
                                    cluster.name(),
                                    row.inUse() ? " (the policy marks it as in use)" : ""))) {
                context.screen().out().println("nothing was changed");
                return 1;
            }
            return options.operate(context, spec, "token revoke", cluster, (operator, of, known) -> {
                TokenRevoker.Revoked revoked = new TokenRevoker(operator).revoke(token, "token.revoke");
                view.revoked(revoked);
                boolean tried = watchLog(operator, view, revoked, row.addresses(), watch);
                boolean all = view.unselected(cluster) && revoked.unverified().isEmpty();
                return !all ? 3 : tried ? 1 : 0;
            });
        });
    }

    /** Whether a request was rejected from an address that had used the token. */
    private boolean watchLog(
            TokenOperator operator,
            TokenView view,
            TokenRevoker.Revoked revoked,
            SortedSet<String> known,
            Duration duration)
            throws InterruptedException {
        if (duration.isZero()) {
            return false;
        }
        long end = System.nanoTime() + duration.toNanos();
        Map<String, Reading<List<RejectedRequests>>> attempts;
        Set<String> reported = new HashSet<>();
        do {
            Thread.sleep(environment.limits().tokenInterval().toMillis());
            attempts = RejectedRequests.read(operator, revoked.since());
            // Each address is reported once while watching; the counts follow at the end.
            for (String address : addresses(attempts)) {
                if (reported.add(address)) {
                    view.attempt(address, known.contains(address));
                }
            }
        } while (System.nanoTime() < end);
        view.attempts(attempts, known, duration);
        return reported.stream().anyMatch(address -> known.contains(address));
    }

    private static List<String> addresses(Map<String, Reading<List<RejectedRequests>>> attempts) {
        List<String> all = new ArrayList<>();
        attempts.values().forEach(reading -> {
            if (reading instanceof Reading.Known<List<RejectedRequests>>(var rows)) {
                rows.forEach(row -> all.add(row.address()));
            }
        });
        return all;
    }
}
