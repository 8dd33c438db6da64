package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.operation.token.ApiCall;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenOperator;
import holdfast.remote.node.Secret;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verifies a secret with real API requests. */
@Command(
        name = "verify",
        sortOptions = false,
        description = {
            "Verify a token's secret.",
            "Makes two real API requests on every member: one that must succeed, and one that must be denied because the token lacks the privilege. Changes nothing."
        },
        exitCodeList = {
            "0:authenticated, and denied where expected",
            "1:not authenticated, or allowed without the required privilege",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a member did not respond"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast token verify 'ci@pve!deploy' -l prod --secret-from deploy.secret",
            "  vault kv get -field=value secret/ci | holdfast token verify 'ci@pve!deploy' --secret-from -"
        })
final class TokenVerifyCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "USER@REALM!NAME", description = "Token to verify", converter = TokenId.class)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Principal token;

    @Option(
            names = "--secret-from",
            paramLabel = "FILE",
            required = true,
            description = "File that contains the secret (- for standard input); the secret is not stored")
    @NotRepeated
    private String secretFrom = "";

    @Mixin
    private TokenOptions options;

    @Override
    public Integer call() throws InterruptedException {
        Secret secret = TokenDiagnoseCommand.secret(secretFrom);
        return TokenContext.run(options, context -> {
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of()));
            UserConfig config = context.known(cluster).files().config();
            Permissions permissions = new Permissions(config);
            Principal own = config.nativeForm(token);
            Optional<ApiCall> forbidden = cluster.sources().values().stream()
                    .flatMap(source ->
                            source.then(Membership.PROBE::read).stream().map(Membership::nodeName))
                    .findFirst()
                    .flatMap(node -> ApiCall.forbidden(permissions, token, node));
            int port = cluster.policy().get(PolicyKeys.PVEPROXY_PORT);
            try (TokenOperator operator = TokenOperator.open(
                    context.sessions(), cluster.name(), cluster.assignments(), context.progress(), entry -> {}, "")) {
                int code = report(context, ApiCall.VERSION, 200, operator.call(own, secret, ApiCall.VERSION, port));
                // Authorization can be tested only if authentication succeeded.
                if (code == ExitCode.OK && forbidden.isPresent()) {
                    code = report(context, forbidden.get(), 403, operator.call(own, secret, forbidden.get(), port));
                }
                return code == ExitCode.OK && !operator.unreachable().isEmpty() ? ExitCode.INCOMPLETE : code;
            } catch (TokenException e) {
                throw new ClusterUnavailableException(e.why());
            }
        });
    }

    private static int report(
            TokenContext context, ApiCall call, int expected, Map<String, Reading<ApiCall.Status>> responses) {
        TokenView view = new TokenView(context.screen());
        int code = ExitCode.OK;
        List<String> matching = new ArrayList<>();
        for (Map.Entry<String, Reading<ApiCall.Status>> response : responses.entrySet()) {
            switch (response.getValue()) {
                case Reading.Unknown<ApiCall.Status>(var why) -> {
                    view.print(
                            "%s: no response to the request for %s: %s".formatted(response.getKey(), call.path(), why));
                    code = code == ExitCode.NEGATIVE ? ExitCode.NEGATIVE : ExitCode.INCOMPLETE;
                }
                case Reading.Known<ApiCall.Status>(var status) -> {
                    if (status.code() == expected) {
                        matching.add(response.getKey());
                    } else {
                        view.print("%s returned %s for %s; expected status %d"
                                .formatted(response.getKey(), status, call.description(), expected));
                        code = ExitCode.NEGATIVE;
                    }
                }
            }
        }
        if (!matching.isEmpty()) {
            view.print("status %d for %s: %s".formatted(expected, call.description(), String.join(", ", matching)));
        }
        return code;
    }
}
