package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Shell;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.ConfirmOptions;
import holdfast.model.access.AccessList;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.Principal;
import holdfast.model.access.TokenCalls;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.Rotation;
import holdfast.operation.token.TokenCreator;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenRequest;
import holdfast.operation.token.TokenRevoker;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Rotates a token with an overlap. */
@Command(
        name = "rotate",
        sortOptions = false,
        description = {
            "Rotate a token without downtime (run this command twice).",
            "The first run creates a second token with the same permissions and delivers its secret once; both tokens then work. The second run revokes the old token if the access log shows that only the new one is in use, or if --finish is given."
        },
        exitCodeList = {
            "0:the new token was created, or the old one was revoked",
            "1:not finished: clients have not switched to the new token yet",
            "2:usage error",
            "3:no node responded, or --due found a token of unknown age",
            "4:failed; no changes remain",
            "5:manual intervention required"
        },
        footer = {
            "",
            "Each new token is named with a numeric suffix: deploy, deploy-r2, deploy-r3.",
            "",
            "Examples:",
            "  holdfast token rotate 'ci@pve!deploy' -l prod --secret-file deploy.secret",
            "  holdfast token rotate 'ci@pve!deploy' -l prod",
            "  holdfast token rotate 'ci@pve!deploy' -l prod --finish",
            "  holdfast token rotate --due -l prod --secret-dir secrets"
        })
final class TokenRotateCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "USER@REALM!NAME",
            description = "Token to rotate",
            converter = TokenId.class)
    @Nullable
    private Principal token;

    @Option(
            names = "--due",
            description =
                    "Rotate every token whose secret has reached its rotate_days or access.token_rotation_days; shows a plan and prompts first")
    @NotRepeated
    private boolean due;

    @Option(
            names = "--finish",
            description =
                    "Revoke the old token now, regardless of the access log; prompts in a terminal if the log shows no use of the new token")
    @NotRepeated
    private boolean finish;

    @Option(
            names = "--expires",
            paramLabel = "DAYS|DATE|never",
            description =
                    "Expiry of the new token: 90d, 2027-01-31 or never (default: the old token's lifetime, limited by access.token_max_days and the cluster's token-policy)")
    @NotRepeated
    @Nullable
    private String expires;

    @Mixin
    private SecretSink sink = new SecretSink();

    @Mixin
    private ConfirmOptions plan = new ConfirmOptions();

    @Mixin
    private TokenOptions options;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;

    TokenRotateCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        TokenOptions.expiry(expires, 0, environment.now());
        Principal named = token;
        boolean isValidSelection = due ? named == null && !finish : named != null;
        if (!isValidSelection) {
            throw new UsageError("specify either a token (USER@REALM!NAME) or --due; --finish requires a token");
        }
        if (named != null) {
            plan.rejectCheckWithout("--due");
            return TokenContext.run(options, context -> rotate(context, named, Optional.empty()));
        }
        if (!plan.confirmation().isDryRun()) {
            sink.validateForSeveral(terminal);
        }
        return TokenContext.run(options, this::rotateDue);
    }

    /** Each token is a run of its own, so one failure neither stops nor reverts the others. */
    private int rotateDue(TokenContext context) throws InterruptedException {
        AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of()));
        DueRotations rotations = DueRotations.of(context.known(cluster), cluster.policy(), environment.now());
        TokenView view = new TokenView(context.screen());
        rotations
                .undated()
                .forEach(id -> view.print(
                        "skipped %s: the age of its secret is unknown; set created in the access list, or rotate it by name"
                                .formatted(id)));
        int code = rotations.undated().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
        if (rotations.steps().isEmpty()) {
            view.print("no token is due on " + cluster.name());
            return code;
        }
        try {
            OptionalInt ended = TokenOperation.review(
                    context,
                    plan.confirmation(),
                    cluster,
                    rotations.steps().stream()
                            .map(DueRotations.Step::description)
                            .toList(),
                    rotations.after(),
                    environment.now());
            if (ended.isPresent()) {
                return ExitCode.combine(code, ended.getAsInt());
            }
        } catch (TokenException e) {
            return context.failed(e);
        }
        for (DueRotations.Step step : rotations.steps()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                code = ExitCode.combine(code, rotate(context, step.token(), Optional.of(step)));
            } catch (UsageError | ClusterUnavailableException e) {
                context.screen().err().line("holdfast: %s was not rotated: %s", step.token(), e.getMessage());
                code = ExitCode.combine(code, ExitCode.CHANGE_FAILED);
            }
        }
        return code;
    }

    private int rotate(TokenContext context, Principal token, Optional<DueRotations.Step> planned)
            throws InterruptedException {
        Probe<TokenCalls> calls = TokenCalls.probe(Rotation.family(token.tokenName()));
        AccessPoll.OfCluster cluster = context.singleCluster(context.query(List.of(calls)));
        ClusterAccess access = context.known(cluster);
        Token old = access.files()
                .config()
                .token(token.id())
                .orElseThrow(() -> new UsageError(
                        "%s has no token %s; nothing was changed".formatted(cluster.name(), token.id())));
        Optional<Token> successor = Rotation.pendingSuccessor(access.files().config(), old);
        if (planned.isPresent()
                && (planned.get().started() != successor.isPresent()
                        || !successor
                                .map(next -> Principal.token(next.id()))
                                .orElseGet(
                                        () -> Rotation.successor(access.files().config(), old))
                                .equals(planned.get().successor()))) {
            throw new UsageError(
                    "the tokens of %s changed after the plan was shown; run the command again".formatted(old.user()));
        }
        if (successor.isPresent()) {
            unusable(access, successor.get()).ifPresent(why -> {
                throw new UsageError(
                        "%s was created to replace %s, but %s; run holdfast token revoke %s, then rotate again; nothing was changed"
                                .formatted(
                                        successor.get().id(),
                                        old.id(),
                                        why,
                                        Shell.quote(successor.get().id())));
            });
            return finish(context, cluster, calls, old, successor.get());
        }
        Optional<Token> predecessor =
                old.note().replaces().flatMap(name -> access.files().config().token(old.user() + "!" + name));
        if (predecessor.isPresent()) {
            throw new UsageError(
                    "%s is still replacing %s; finish that rotation first with holdfast token rotate '%s'; nothing was changed"
                            .formatted(
                                    old.id(),
                                    predecessor.get().id(),
                                    predecessor.get().id()));
        }
        if (finish) {
            throw new UsageError("no rotation of %s is in progress; omit --finish to start one; nothing was changed"
                    .formatted(token.id()));
        }
        sink.validate(context.screen());
        return begin(context, cluster, old);
    }

    /** Returns why a token cannot authenticate. Its clients then still depend on the old token. */
    private Optional<String> unusable(ClusterAccess access, Token token) {
        if (token.isExpired(environment.now().getEpochSecond())) {
            return Optional.of("has expired");
        }
        return access.files().secrets().matches(secrets -> !secrets.contains(token.id()))
                ? Optional.of("has no secret")
                : Optional.empty();
    }

    private int begin(TokenContext context, AccessPoll.OfCluster cluster, Token old) throws InterruptedException {
        return TokenOperation.run(context, "token rotate", cluster, (operator, of, access) -> {
            Instant now = environment.now();
            Optional<AccessList.TokenEntry> entry = context.list(of, access).flatMap(list -> list.token(old.id()));
            TokenRequest[] request = new TokenRequest[1];
            TokenCreator.CreatedToken result = new TokenCreator(operator)
                    .create(
                            config -> {
                                Token current = config.token(old.id())
                                        .orElseThrow(() ->
                                                TokenException.refused("%s no longer exists".formatted(old.id())));
                                Principal next = Rotation.successor(config, current);
                                request[0] = new TokenRequest(
                                        next,
                                        TokenOptions.allowedExpiry(
                                                expires,
                                                lifetime(current, of.policy().get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS)),
                                                now,
                                                access.files().knownTokenPolicy(),
                                                context.notices()),
                                        current.separated(),
                                        Rotation.note(
                                                current,
                                                entry.flatMap(AccessList.TokenEntry::owner),
                                                entry.flatMap(AccessList.TokenEntry::purpose),
                                                LocalDate.ofInstant(now, ZoneOffset.UTC)),
                                        config.grants().stream()
                                                .filter(grant -> grant.subject().equals(Principal.token(old.id())))
                                                .map(grant -> TokenRequest.grant(
                                                        grant.path(), next, grant.role(), grant.propagate()))
                                                .toList());
                                return request[0];
                            },
                            of.policy().get(PolicyKeys.PVEPROXY_PORT),
                            (subject, secret) -> sink.deliver(context.screen(), subject, secret));
            TokenView view = new TokenView(context.screen());
            view.created(
                    result,
                    java.util.Objects.requireNonNull(request[0]),
                    sink.destination(result.token()),
                    operator.unreachable());
            view.next("%s still works. Once its clients use the new secret, repeat this command to revoke it"
                    .formatted(old.id()));
            return ExitCode.OK;
        });
    }

    /** The old token's intended lifetime if known, at most the policy's limit. */
    private static int lifetime(Token old, int limit) {
        if (old.expires() == 0) {
            return limit;
        }
        return old.note()
                .secretSince()
                .map(since -> ChronoUnit.DAYS.between(
                        since, LocalDate.ofInstant(Instant.ofEpochSecond(old.expires()), ZoneOffset.UTC)))
                .filter(days -> days >= 1 && days < limit)
                .map(Long::intValue)
                .orElse(limit);
    }

    private int finish(
            TokenContext context, AccessPoll.OfCluster cluster, Probe<TokenCalls> calls, Token old, Token successor)
            throws InterruptedException {
        TokenView view = new TokenView(context.screen());
        Rotation.Readiness readiness = switch (cluster.logs(calls)) {
            case Reading.Known<List<TokenCalls>>(var logs) ->
                Rotation.readiness(TokenCalls.merge(logs), old, successor, cluster.ownAddresses());
            case Reading.Unknown<List<TokenCalls>>(var why) ->
                new Rotation.Readiness(
                        false, "cannot determine whether %s is in use: %s".formatted(successor.id(), why));
        };
        view.print(readiness.because());
        if (!readiness.ready() && !finish) {
            if (due) {
                view.next("repeat this command later, or revoke it anyway:");
                view.command("holdfast token rotate %s --finish%s"
                        .formatted(
                                Shell.quote(old.id()),
                                Arguments.typed(spec).targets().quoted()));
            } else {
                view.next("repeat this command later, or add --finish to revoke %s anyway".formatted(old.id()));
            }
            // The run that created it may have been interrupted before the secret was delivered.
            view.next("if you never received the secret of %s, do not finish; revoke it, then rotate again:"
                    .formatted(successor.id()));
            view.command("holdfast token revoke " + Shell.quote(successor.id())
                    + Arguments.typed(spec).targets().quoted());
            return ExitCode.NEGATIVE;
        }
        boolean isUsed = cluster.logs(calls)
                .matches(logs -> !Rotation.uses(TokenCalls.merge(logs), successor, cluster.ownAddresses())
                        .isEmpty());
        if (!isUsed
                && context.screen().canPrompt()
                && !plan.confirmation()
                        .confirms(
                                context.screen(),
                                "Revoke %s? Clients that still use it will fail.".formatted(old.id()))) {
            view.print("nothing was changed");
            return ExitCode.NEGATIVE;
        }
        return TokenOperation.run(context, "token rotate", cluster, (operator, of, access) -> {
            TokenRevoker.Revoked revoked = new TokenRevoker(operator).revoke(Principal.token(old.id()), "token.rotate");
            view.revoked(revoked);
            try {
                operator.comment(
                        Principal.token(successor.id()),
                        Rotation.finished(successor.note()).comment());
            } catch (TokenException e) {
                // The old token is revoked, which is what matters. A stale marker in a comment is harmless.
                context.notices()
                        .accept("the comment of %s still contains replaces=%s: %s"
                                .formatted(successor.id(), old.name(), e.why()));
            }
            return view.unselected(cluster) && revoked.isComplete() ? ExitCode.OK : ExitCode.INCOMPLETE;
        });
    }
}
