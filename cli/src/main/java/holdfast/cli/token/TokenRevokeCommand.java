package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.cli.access.ImpactView;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.options.DurationConverter;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessLog;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.RejectedRequests;
import holdfast.operation.token.RevokedSecrets;
import holdfast.operation.token.SeenFrom;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenOperator;
import holdfast.operation.token.TokenRevoker;
import holdfast.operation.token.TokenRow;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Revokes a token immediately, then watches for clients that still use it. */
@Command(
        name = "revoke",
        sortOptions = false,
        description = {
            "Revoke a token immediately by deleting its record and secret.",
            "Verifies on every member that the secret is denied, then watches the access log for rejected requests and shows their source addresses."
        },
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
            "  holdfast token revoke 'ci@pve!deploy' -l prod",
            "  holdfast token revoke 'ci@pve!deploy' -l prod --yes --watch 10m",
            "  holdfast token revoke --seen-from 192.0.2.7 -l prod"
        })
final class TokenRevokeCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "USER@REALM!NAME",
            description = "Token to revoke",
            converter = TokenId.class)
    private @Nullable Principal token;

    @Mixin
    private SeenFromOption seenFrom = new SeenFromOption();

    @Option(
            names = {"-C", "--check"},
            description = "Show what would be revoked, and change nothing")
    @NotRepeated
    private boolean check;

    @Option(
            names = "--watch",
            paramLabel = "TIME",
            description =
                    "Time to watch the access log afterward, such as 30s or 10m; 0 disables watching (default: 15s)",
            converter = DurationConverter.OfWaiting.class)
    @NotRepeated
    private Duration watch = Duration.ofSeconds(15);

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt for confirmation")
    @NotRepeated
    private boolean yes;

    @Mixin
    private TokenOptions options;

    private final Environment environment;

    TokenRevokeCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (seenFrom.isGiven() == (token != null)) {
            throw new UsageError("token revoke requires either a token such as 'ci@pve!deploy' or --seen-from ADDRESS");
        }
        return TokenContext.run(options, context -> {
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of(AccessLog.PROBE)));
            ClusterAccess access = context.known(cluster);
            List<TokenRow> all = TokenRow.of(
                    access,
                    cluster.log(),
                    context.list(cluster, access),
                    environment.now().getEpochSecond());
            Optional<SeenFrom> seen = seenFrom.search(context, cluster);
            List<TokenRow> rows = seen.map(found -> found.among(all)).orElseGet(() -> List.of(named(all, cluster)));
            int searched = seen.stream().allMatch(found -> found.gaps().isEmpty()) ? ExitCode.OK : ExitCode.INCOMPLETE;
            if (rows.isEmpty()) {
                context.screen().out().line("no existing token was used from there; nothing was changed");
                return searched;
            }
            show(context.screen(), rows, access.files().config());
            if (!new Confirmation(check, yes).confirms(context.screen(), prompt(rows, cluster))) {
                context.screen().out().line("nothing was changed");
                return check ? searched : ExitCode.CHANGE_FAILED;
            }
            return ExitCode.combine(searched, revoke(context, cluster, rows));
        });
    }

    private TokenRow named(List<TokenRow> all, AccessPoll.OfCluster cluster) {
        String id = Objects.requireNonNull(token).id();
        return all.stream()
                .filter(row -> row.token().id().equals(id))
                .findFirst()
                .orElseThrow(
                        () -> new UsageError("%s has no token %s; nothing was changed".formatted(cluster.name(), id)));
    }

    private void show(Terminal screen, List<TokenRow> rows, UserConfig config) {
        ConfigEdit edit = new ConfigEdit(config);
        for (TokenRow row : rows) {
            new TokenView(screen).row(row, environment.now());
            edit.remove(Principal.token(row.token().id()));
        }
        screen.out().line("Effect (a revoked token cannot be restored):");
        new ImpactView(screen)
                .print(AccessImpact.between(
                        config, edit.result(), environment.now().getEpochSecond()));
    }

    private static String prompt(List<TokenRow> rows, AccessPoll.OfCluster cluster) {
        long inUse = rows.stream().filter(TokenRow::inUse).count();
        return "Revoke %s on %s%s?"
                .formatted(
                        rows.size() == 1 ? rows.getFirst().token().id() : rows.size() + " tokens",
                        cluster.name(),
                        inUse == 0
                                ? ""
                                : " (the policy marks %s as in use)".formatted(rows.size() == 1 ? "it" : inUse));
    }

    /** Revokes each token in its own run, so that a failure does not leave the others valid. */
    private int revoke(TokenContext context, AccessPoll.OfCluster cluster, List<TokenRow> rows)
            throws InterruptedException {
        TokenView view = new TokenView(context.screen());
        SortedSet<String> addresses = new TreeSet<>();
        rows.forEach(row -> addresses.addAll(row.addresses()));
        List<Principal> tokens =
                rows.stream().map(row -> Principal.token(row.token().id())).toList();
        UserConfig config = context.known(cluster).files().config();
        List<String> remaining = new ArrayList<>();
        int worst = ExitCode.OK;
        try (TokenOperator reader = context.connect(cluster);
                RevokedSecrets secrets = new RevokedSecrets(
                        reader, tokens.stream().map(config::nativeForm).toList())) {
            for (Principal one : tokens) {
                int code = TokenOperation.run(context, "token revoke", cluster, (operator, of, known) -> {
                    TokenRevoker.Revoked revoked = new TokenRevoker(operator).revoke(one, "token.revoke");
                    view.revoked(revoked);
                    int result = view.unselected(cluster) && revoked.isComplete() ? ExitCode.OK : ExitCode.INCOMPLETE;
                    if (!one.equals(tokens.getLast())) {
                        return result;
                    }
                    // The calls take seconds, so they follow the last revocation.
                    Map<String, String> since = new LinkedHashMap<>(revoked.since());
                    var responses = secrets.call(cluster.policy().get(PolicyKeys.PVEPROXY_PORT));
                    responses.forEach((node, reading) -> {
                        reading.ifKnown(member -> since.replace(node, member.clock()));
                    });
                    result = ExitCode.combine(result, new DenialView(view).print(tokens, remaining, responses));
                    return ExitCode.combine(
                            result,
                            watchLog(operator, view, since, addresses, watch) ? ExitCode.NEGATIVE : ExitCode.OK);
                });
                if (code >= ExitCode.CHANGE_FAILED) {
                    remaining.add(one.id());
                }
                worst = ExitCode.combine(worst, code);
            }
        } catch (TokenException e) {
            return context.failed(e);
        }
        if (remaining.isEmpty() || remaining.size() == rows.size()) {
            return worst;
        }
        context.screen().err().line("holdfast: not revoked: %s; run the command again", SafeText.join(", ", remaining));
        return ExitCode.UNCONFIRMED;
    }

    /** Whether a request was rejected from an address that had used the token. */
    private boolean watchLog(
            TokenOperator operator,
            TokenView view,
            Map<String, String> since,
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
            attempts = RejectedRequests.read(operator, since);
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
            reading.ifKnown(rows -> rows.forEach(row -> all.add(row.address())));
        });
        return all;
    }
}
