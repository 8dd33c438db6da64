package holdfast.cli.token;

import holdfast.access.Principal;
import holdfast.access.TokenNote;
import holdfast.access.UserConfig;
import holdfast.cli.access.AclPath;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.poll.AccessPoll;
import holdfast.text.Clean;
import holdfast.token.TokenCreator;
import holdfast.token.TokenRequest;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a token and verifies it before delivering its secret. */
@Command(
        name = "create",
        description = {
            "Create an API token with privilege separation and an expiry date.",
            "Assigns the roles, verifies with real API requests that the token authenticates and that a request beyond its permissions is denied, and delivers the secret once. If any step fails, the token is removed."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:created",
            "2:usage error",
            "3:no node responded",
            "4:failed; no changes remain",
            "5:manual intervention required"
        },
        footer = {
            "",
            "A token cannot exceed its user's permissions, so the user needs the role too.",
            "",
            "Examples:",
            "  holdfast token create 'ci@pve!deploy' -i fleet.yml -l prod --role PVEVMUser --path /pool/web \\",
            "    --owner ops@example.com --purpose 'nightly deploy' --expires 90d --secret-file deploy.secret",
            "  holdfast token create 'metrics@pve!exporter' -i fleet.yml -l prod --role PVEAuditor --path / \\",
            "    --owner ops@example.com --purpose metrics --secret-command 'vault kv put secret/pve value=-'"
        })
final class TokenCreateCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "USER@REALM!NAME",
            description = "ID of the new token; the user must already exist",
            converter = TokenId.class)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Principal token;

    @Option(names = "--role", paramLabel = "ROLE", description = "Role to assign on --path (repeatable)")
    private List<String> roles = new ArrayList<>();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "ACL path on which to assign the roles (repeatable)",
            converter = AclPath.class)
    private List<String> paths = new ArrayList<>();

    @Option(names = "--no-propagate", description = "Do not propagate the roles below their paths")
    private boolean noPropagate;

    @Option(
            names = "--expires",
            paramLabel = "DAYS|DATE|never",
            description =
                    "Expiry: a lifetime such as 90d, a last valid day such as 2027-01-31, or never (default: access.token_max_days, limited by the cluster's token-policy)")
    @Nullable
    private String expires;

    @Option(
            names = "--owner",
            paramLabel = "TEXT",
            required = true,
            description = "Person or team responsible for the token")
    private String owner = "";

    @Option(names = "--purpose", paramLabel = "TEXT", required = true, description = "Purpose of the token")
    private String purpose = "";

    @Option(
            names = "--no-privilege-separation",
            description =
                    "Give the token all of its user's permissions (not recommended; cannot be combined with --role)")
    private boolean noPrivilegeSeparation;

    @Mixin
    private SecretSink sink = new SecretSink();

    @Mixin
    private TokenOptions options;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;

    TokenCreateCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        TokenOptions.expiry(expires, 0, environment.now());
        if (roles.isEmpty() != paths.isEmpty()) {
            throw new UsageError("--role and --path must be used together");
        }
        if (noPrivilegeSeparation && !roles.isEmpty()) {
            throw new UsageError(
                    "--role cannot be combined with --no-privilege-separation: the token would inherit its user's permissions");
        }
        for (String role : roles) {
            if (!Principal.isGroup(role)) {
                throw new UsageError("--role: '%s' is not a valid role name".formatted(role));
            }
        }
        for (String text : List.of(owner, purpose)) {
            if (text.isBlank() || text.length() > 200 || !text.equals(Clean.line(text))) {
                throw new UsageError("--owner and --purpose must each be a single line of 1 to 200 characters");
            }
        }
        sink.validate(options.access.screen.on(terminal));
        return options.run(terminal, context -> {
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of()));
            return options.operate(context, spec, "token create", cluster, (operator, of, access) -> {
                Instant now = environment.now();
                TokenRequest request = new TokenRequest(
                        token,
                        TokenOptions.allowedExpiry(
                                expires,
                                of.policy().access().tokenMaxDays(),
                                now,
                                access.files().knownTokenPolicy(),
                                context.notices()),
                        !noPrivilegeSeparation,
                        new TokenNote(
                                Optional.of(owner),
                                Optional.of(purpose),
                                Optional.of(LocalDate.ofInstant(now, ZoneOffset.UTC)),
                                Optional.empty(),
                                Optional.empty()),
                        grants(token, paths));
                TokenCreator.CreatedToken created = new TokenCreator(operator)
                        .create(
                                config -> request,
                                of.policy().pveproxy().port(),
                                (subject, secret) -> sink.deliver(context.screen(), subject, secret));
                new TokenView(context.screen()).created(created, request, sink.destination(), operator.unreachable());
                return 0;
            });
        });
    }

    private List<UserConfig.Grant> grants(Principal token, List<String> where) {
        List<UserConfig.Grant> grants = new ArrayList<>();
        for (String path : where) {
            for (String role : roles) {
                grants.add(TokenRequest.grant(path, token, role, !noPropagate));
            }
        }
        return grants;
    }
}
