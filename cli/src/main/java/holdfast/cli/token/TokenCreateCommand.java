package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.cli.access.AclPath;
import holdfast.cli.access.PrivilegeName;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.ConfirmOptions;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessList;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.TokenNote;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.TokenAccount;
import holdfast.operation.token.TokenCreator;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenRequest;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a token and verifies it before delivering its secret. */
@Command(
        name = "create",
        sortOptions = false,
        description = {
            "Create an API token with privilege separation and an expiry date.",
            "Assigns the roles, verifies with real API requests that the token authenticates and that a request beyond its permissions is denied, and delivers the secret once. If any step fails, the token is removed."
        },
        exitCodeList = {
            "0:created",
            "2:usage error",
            "3:no node responded",
            "4:failed; no changes remain",
            "5:manual intervention required"
        },
        footer = {
            "",
            "A token cannot exceed its user's permissions, so the user needs the role too. --with-user assigns it to both.",
            "",
            "Examples:",
            "  holdfast token create 'ci@pve!deploy' -l prod --role PVEVMUser --path /pool/web \\",
            "    --owner ops@example.com --purpose 'nightly deploy' --expires 90d --secret-file deploy.secret",
            "  holdfast token create 'metrics@pve!exporter' -l prod --role PVEAuditor --path / \\",
            "    --owner ops@example.com --purpose metrics --secret-command 'vault kv put secret/pve value=-'",
            "  holdfast token create 'power@pve!ups' -l prod --with-user --path /vms \\",
            "    --privileges VM.Audit,VM.PowerMgmt --owner ops@example.com --purpose UPS --secret-file ups.secret"
        })
final class TokenCreateCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "USER@REALM!NAME",
            description = "ID of the new token; the user must already exist, unless --with-user is given",
            converter = TokenId.class)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Principal token;

    @Option(
            names = "--with-user",
            description =
                    "Also create the user if it is missing, and give it the same roles; shows a plan and prompts first")
    @NotRepeated
    private boolean withUser;

    @Option(
            names = "--privileges",
            paramLabel = "PRIVILEGE",
            split = ",",
            description = "With --with-user: create a role with these privileges and assign it on --path",
            converter = PrivilegeName.class,
            completionCandidates = PrivilegeName.class)
    @NotRepeated
    private List<String> privileges = new ArrayList<>();

    @Option(names = "--role", paramLabel = "ROLE", description = "Role to assign on --path (repeatable)")
    @NotRepeated
    private List<String> roles = new ArrayList<>();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "ACL path on which to assign the roles (repeatable)",
            converter = AclPath.class)
    @NotRepeated
    private List<String> paths = new ArrayList<>();

    @Option(names = "--no-propagate", description = "Do not propagate the roles below their paths")
    @NotRepeated
    private boolean noPropagate;

    @Option(
            names = "--expires",
            paramLabel = "DAYS|DATE|never",
            description =
                    "Expiry: a lifetime such as 90d, a last valid day such as 2027-01-31, or never (default: access.token_max_days, limited by the cluster's token-policy)")
    @NotRepeated
    @Nullable
    private String expires;

    @Option(
            names = "--owner",
            paramLabel = "TEXT",
            required = true,
            description = "Person or team responsible for the token")
    @NotRepeated
    private String owner = "";

    @Option(names = "--purpose", paramLabel = "TEXT", required = true, description = "Purpose of the token")
    @NotRepeated
    private String purpose = "";

    @Option(
            names = "--no-privilege-separation",
            description =
                    "Give the token all of its user's permissions (not recommended; cannot be combined with --role)")
    @NotRepeated
    private boolean noPrivilegeSeparation;

    @Mixin
    private SecretSink sink = new SecretSink();

    @Mixin
    private ConfirmOptions plan = new ConfirmOptions();

    @Mixin
    private TokenOptions options;

    private final Environment environment;
    private final Terminal terminal;

    TokenCreateCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        TokenOptions.expiry(expires, 0, environment.now());
        if (withUser) {
            if (roles.isEmpty() == privileges.isEmpty() || paths.isEmpty() || noPrivilegeSeparation) {
                throw new UsageError(
                        "--with-user requires --path and either --role or --privileges, and cannot be combined with --no-privilege-separation");
            }
        } else if (!privileges.isEmpty()) {
            throw new UsageError("--privileges requires --with-user");
        } else if (roles.isEmpty() != paths.isEmpty()) {
            throw new UsageError("--role and --path must be used together");
        }
        if (!withUser) {
            plan.rejectCheckWithout("--with-user");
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
        if (!plan.confirmation().isDryRun()) {
            sink.validate(terminal);
        }
        return TokenContext.run(options, context -> {
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of()));
            try {
                return withUser
                        ? createWithUser(context, cluster)
                        : create(
                                context,
                                cluster,
                                request(context, cluster),
                                files -> new TokenAccount(List.of(), files.config()));
            } catch (TokenException e) {
                return context.failed(e);
            }
        });
    }

    private int createWithUser(TokenContext context, AccessPoll.OfCluster cluster)
            throws TokenException, InterruptedException {
        AccessFiles polled = context.known(cluster).files();
        TokenRequest request = request(context, cluster);
        Optional<AccessList.RoleEntry> role = privileges.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new AccessList.RoleEntry(TokenAccount.roleName(token), List.copyOf(new TreeSet<>(privileges))));
        TokenAccount shown = TokenAccount.plan(polled, request, role);
        Instant now = environment.now();
        List<String> against =
                new ArrayList<>(request.objections(new Permissions(shown.after()), now.getEpochSecond()));
        against.addAll(request.objections(polled.knownTokenPolicy(), now.getEpochSecond()));
        shown.loss(polled.config(), now.getEpochSecond()).ifPresent(against::add);
        if (!against.isEmpty()) {
            throw TokenException.refused(String.join("; ", against));
        }
        List<String> steps = new ArrayList<>();
        shown.steps().forEach(step -> steps.add(step.purpose()));
        steps.add("create token " + token);
        request.grants().forEach(grant -> steps.add("add the ACL entry " + grant.description()));
        OptionalInt ended =
                TokenOperation.review(context, plan.confirmation(), cluster, steps, shown.with(request), now);
        if (ended.isPresent()) {
            return ended.getAsInt();
        }
        return create(context, cluster, request, files -> {
            TokenAccount current = TokenAccount.plan(files, request, role);
            if (!current.steps().equals(shown.steps())
                    || !AccessImpact.between(files.config(), current.with(request), now.getEpochSecond())
                            .equals(AccessImpact.between(polled.config(), shown.with(request), now.getEpochSecond()))) {
                throw TokenException.refused("user.cfg changed after the plan was shown; run the command again");
            }
            return current;
        });
    }

    private int create(
            TokenContext context,
            AccessPoll.OfCluster cluster,
            TokenRequest request,
            TokenCreator.AccountFactory account)
            throws InterruptedException {
        return TokenOperation.run(context, "token create", cluster, (operator, of, access) -> {
            TokenCreator.CreatedToken created = new TokenCreator(operator)
                    .create(
                            account,
                            config -> request,
                            of.policy().get(PolicyKeys.PVEPROXY_PORT),
                            (subject, secret) -> sink.deliver(context.screen(), subject, secret));
            new TokenView(context.screen()).created(created, request, sink.destination(token), operator.unreachable());
            return ExitCode.OK;
        });
    }

    private TokenRequest request(TokenContext context, AccessPoll.OfCluster cluster) {
        Instant now = environment.now();
        return new TokenRequest(
                token,
                TokenOptions.allowedExpiry(
                        expires,
                        cluster.policy().get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS),
                        now,
                        context.known(cluster).files().knownTokenPolicy(),
                        context.notices()),
                !noPrivilegeSeparation,
                new TokenNote(
                        Optional.of(owner),
                        Optional.of(purpose),
                        Optional.of(LocalDate.ofInstant(now, ZoneOffset.UTC)),
                        Optional.empty(),
                        Optional.empty()),
                grants(token, paths));
    }

    private List<UserConfig.Grant> grants(Principal token, List<String> where) {
        List<UserConfig.Grant> grants = new ArrayList<>();
        for (String path : where) {
            for (String role : privileges.isEmpty() ? roles : List.of(TokenAccount.roleName(token))) {
                grants.add(TokenRequest.grant(path, token, role, !noPropagate));
            }
        }
        return grants;
    }
}
