package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.model.access.Principal;
import holdfast.model.access.TokenNote;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.ApiCall;
import holdfast.operation.token.TokenCreator;
import holdfast.operation.token.TokenOperator;
import holdfast.operation.token.TokenRequest;
import holdfast.operation.token.TokenRevoker;
import holdfast.remote.node.Secret;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a revocation drill. */
@Command(
        name = "drill",
        sortOptions = false,
        description = {
            "Run a revocation drill and measure how long it takes.",
            "Creates a temporary token that has no permissions and expires in ten minutes, verifies that every member accepts it, revokes it, and polls until every member rejects it."
        },
        exitCodeList = {
            "0:rejected by every member",
            "2:usage error",
            "3:a member could not be queried",
            "4:nothing was changed",
            "5:manual intervention required"
        },
        footer = {
            "",
            "Proxmox VE deliberately delays the response to a rejected request by three seconds. The measured times include this delay.",
            "",
            "Examples:",
            "  holdfast token drill -l prod",
            "  holdfast token drill -l prod --of ci@pve"
        })
final class TokenDrillCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Option(
            names = "--of",
            paramLabel = "USER@REALM",
            description =
                    "User that owns the temporary token; the token inherits none of its permissions (default: ${DEFAULT-VALUE})")
    @NotRepeated
    private String user = "root@pam";

    @Mixin
    private TokenOptions options;

    private final Environment environment;

    TokenDrillCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (!Principal.isUser(user)) {
            throw new UsageError("--of must be a user such as root@pam, not '%s'".formatted(user));
        }
        return TokenContext.run(options, context -> {
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of()));
            return TokenOperation.run(context, "token drill", cluster, (operator, of, access) -> {
                Instant now = environment.now();
                int port = of.policy().get(PolicyKeys.PVEPROXY_PORT);
                Principal token = Principal.token(user + "!holdfast-drill-" + now.getEpochSecond());
                TokenRequest request = new TokenRequest(
                        token,
                        now.plus(Duration.ofMinutes(10)).getEpochSecond(),
                        true,
                        new TokenNote(
                                Optional.of("holdfast"),
                                Optional.of("revocation drill, safe to remove"),
                                Optional.of(LocalDate.ofInstant(now, ZoneOffset.UTC)),
                                Optional.empty(),
                                Optional.empty()),
                        List.of());
                AtomicReference<Secret> delivered = new AtomicReference<>();
                TokenCreator.CreatedToken created = new TokenCreator(operator)
                        .create(config -> request, port, (subject, secret) -> delivered.set(secret));
                TokenView view = new TokenView(context.screen());
                view.print("created %s: %s".formatted(token.id(), String.join("; ", created.verified())));
                long start = System.nanoTime();
                TokenRevoker.Revoked revoked = new TokenRevoker(operator).revoke(token, "token.drill");
                Map<String, Duration> refused = refused(operator, token, created.secret(), port, start);
                view.drilled(revoked, refused, of.members());
                return refused.size() == of.members().size()
                                && revoked.unflushed().isEmpty()
                        ? ExitCode.OK
                        : ExitCode.INCOMPLETE;
            });
        });
    }

    /** Measures how long after the revocation each member first rejects the token. */
    private static Map<String, Duration> refused(
            TokenOperator operator, Principal token, Secret secret, int port, long start) throws InterruptedException {
        Map<String, Duration> refused = new LinkedHashMap<>();
        boolean waiting = true;
        while (waiting && System.nanoTime() - start < TIMEOUT.toNanos()) {
            waiting = false;
            for (Map.Entry<String, Reading<ApiCall.Status>> response :
                    operator.call(token, secret, ApiCall.VERSION, port).entrySet()) {
                if (response.getValue().matches(status -> status.code() == 401)) {
                    refused.putIfAbsent(response.getKey(), Duration.ofNanos(System.nanoTime() - start));
                } else {
                    waiting = true;
                }
            }
        }
        return refused;
    }
}
