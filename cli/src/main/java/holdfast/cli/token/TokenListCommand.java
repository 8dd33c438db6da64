package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Environment;
import holdfast.cli.options.FormatOption;
import holdfast.model.access.AccessLog;
import holdfast.operation.token.SeenFrom;
import holdfast.operation.token.TokenRow;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists all API tokens with their details. */
@Command(
        name = "list",
        sortOptions = false,
        description = {
            "List all API tokens.",
            "Shows each token's owner, purpose, permissions, expiry date, secret age, last use and source addresses."
        },
        exitCodeList = {
            "0:success",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a cluster or node could not be queried"
        },
        footer = {
            "",
            "Owner, purpose and age come from the policy's access list, or from the token's comment:",
            "owner=ops purpose=\"nightly backups\" created=2026-10-01 rotated=2026-11-01. The last use comes from the access log, which Proxmox VE retains for about a week.",
            "",
            "Examples:",
            "  holdfast token list",
            "  holdfast token list --seen-from 192.0.2.7",
            "  holdfast token list --format json"
        })
final class TokenListCommand implements Callable<Integer> {

    @Mixin
    private SeenFromOption seenFrom = new SeenFromOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private TokenOptions options;

    private final Environment environment;

    TokenListCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        return TokenContext.run(options, context -> {
            AccessPoll.Result polled = context.query(List.of(AccessLog.PROBE));
            Instant now = environment.now();
            Map<AccessPoll.OfCluster, List<TokenRow>> rows = new LinkedHashMap<>();
            boolean complete = polled.unplaced().isEmpty();
            for (AccessPoll.OfCluster cluster : polled.clusters()) {
                if (cluster.access()
                        instanceof
                        holdfast.remote.probe.Reading.Known<holdfast.model.access.ClusterAccess>(var access)) {
                    List<TokenRow> all =
                            TokenRow.of(access, cluster.log(), context.list(cluster, access), now.getEpochSecond());
                    Optional<SeenFrom> seen = seenFrom.search(context, cluster);
                    complete &= seen.stream().allMatch(found -> found.gaps().isEmpty());
                    rows.put(cluster, seen.map(found -> found.among(all)).orElse(all));
                }
            }
            if (format.json()) {
                context.screen().out().document(TokenReport.list(polled, rows, now));
            } else {
                new TokenView(context.screen()).list(polled, rows, now);
            }
            return !complete || rows.size() < polled.clusters().size() ? ExitCode.INCOMPLETE : ExitCode.OK;
        });
    }
}
