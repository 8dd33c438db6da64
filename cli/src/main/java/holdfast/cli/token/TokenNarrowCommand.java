package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.ActivityPoll;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.DateOrDuration;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.ActivityFilter;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.operation.token.ApiSchema;
import holdfast.operation.token.CallNeeds;
import holdfast.operation.token.CallsMade;
import holdfast.operation.token.Narrowing;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Proposes the permissions that a token's calls need. */
@Command(
        name = "narrow",
        sortOptions = false,
        description = {
            "Propose narrower permissions for a token, from the calls that it made (read-only).",
            "The API's permission schema on a node determines what each call needs. Where it does not, the current privileges are kept."
        },
        exitCodeList = {
            "0:a proposal was printed, or nothing can be removed",
            "2:usage error, or no such token",
            "3:no proposal: a log or the schema could not be read, or the token made no calls"
        },
        footer = {
            "",
            "A call that the token did not make in the period, such as that of a monthly job, may be denied afterward.",
            "",
            "Examples:",
            "  holdfast token narrow 'ci@pve!deploy' -l prod",
            "  holdfast token narrow 'ci@pve!deploy' --since 24h -l prod"
        })
final class TokenNarrowCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "USER@REALM!NAME", description = "Token to narrow", converter = TokenId.class)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Principal token;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "7d",
            converter = DateOrDuration.Past.class,
            description =
                    "Period to cover, such as 24h or 7d, or its first day as YYYY-MM-DD (default: ${DEFAULT-VALUE})")
    @NotRepeated
    private Duration since = Duration.ofDays(7);

    @Mixin
    private TokenOptions options;

    private final Environment environment;

    TokenNarrowCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        return TokenContext.run(options, context -> {
            Instant now = environment.now();
            ActivityPoll poll =
                    new ActivityPoll(context.sessions(), new ActivityFilter(since, true, token.id(), "", ""), false);
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(poll.probes()));
            UserConfig config = context.known(cluster).files().config();
            UserConfig.Token found = config.token(token.id())
                    .orElseThrow(() -> new UsageError("%s has no token %s".formatted(cluster.name(), token.id())));
            if (found.isExpired(now.getEpochSecond())
                    || config.user(found.user())
                            .filter(user -> user.isActive(now.getEpochSecond()))
                            .isEmpty()) {
                throw noProposal("the token has expired, or its user is disabled or has expired");
            }
            if (!cluster.divergentMembers().isEmpty()) {
                throw noProposal("user.cfg is different on %s; check the cluster with holdfast quorum"
                        .formatted(String.join(", ", cluster.divergentMembers())));
            }
            CallsMade calls = new CallsMade();
            ActivityPoll.Coverage coverage = poll.stream(cluster, calls);
            requireAll(calls, coverage);
            Reading<List<CallNeeds>> schema = ApiSchema.query(
                    context.sessions(),
                    cluster.assignments().getFirst(),
                    calls.counts().keySet());
            if (schema instanceof Reading.Unknown<List<CallNeeds>>(var why)) {
                throw noProposal("the API's permission schema could not be read on %s: %s"
                        .formatted(cluster.members().getFirst(), why));
            }
            NarrowingView view = new NarrowingView(context.screen());
            view.calls(token, now.minus(since), calls, coverage.notes(), schema.orThrow());
            Narrowing narrowing = new Narrowing(config, found, schema.orThrow());
            AccessImpact impact = narrowing.impact(now.getEpochSecond());
            if (impact.on(token).filter(effect -> !effect.gains().isEmpty()).isPresent()) {
                throw noProposal("its entries overlap so that the token would gain privileges; edit them manually");
            }
            view.proposal(found, narrowing, impact);
            return ExitCode.OK;
        });
    }

    private static void requireAll(CallsMade calls, ActivityPoll.Coverage coverage) {
        if (!coverage.gaps().isEmpty()) {
            throw noProposal("a client can call any member, so all access logs are needed: "
                    + String.join("; ", coverage.gaps()));
        }
        if (calls.isTruncated()) {
            throw noProposal("the token made more than %d distinct calls; use a shorter --since"
                    .formatted(CallsMade.MAX_DISTINCT));
        }
        if (calls.counts().isEmpty()) {
            throw noProposal(
                    "the access logs have no accepted call of the token in this period; use a longer --since, or revoke the token if it is unused");
        }
    }

    private static RuntimeException noProposal(String why) {
        return new ClusterUnavailableException("no proposal: " + why);
    }
}
