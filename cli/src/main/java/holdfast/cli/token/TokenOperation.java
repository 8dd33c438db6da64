package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.cli.access.ImpactView;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.inventory.Inventory;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.UserConfig;
import holdfast.model.record.NodeRecord;
import holdfast.operation.journal.JournalException;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenOperator;
import holdfast.remote.cached.ConfigChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** Confirms and journals a change to the tokens of one cluster. */
final class TokenOperation {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CLUSTER_NAME_LENGTH = 100;

    /** pveum waits up to ten seconds for a lock, and there may be one entry per role. */
    private static final Duration ROLLBACK_TIMEOUT = Duration.ofSeconds(60);

    /** The change, which returns the exit code. */
    interface Change {
        int run(TokenOperator operator, AccessPoll.OfCluster cluster, ClusterAccess access)
                throws TokenException, InterruptedException;
    }

    private TokenOperation() {}

    /**
     * Shows the steps and who gains and who loses what.
     *
     * @return the exit code if the command ends here
     * @throws TokenException if no member has quorum
     */
    static OptionalInt review(
            TokenContext context,
            Confirmation confirmation,
            AccessPoll.OfCluster cluster,
            List<String> steps,
            UserConfig after,
            Instant now)
            throws TokenException, InterruptedException {
        try (TokenOperator operator = context.connect(cluster)) {
            operator.requireWritable();
        }
        TokenView view = new TokenView(context.screen());
        view.print("plan for " + cluster.name());
        steps.forEach(view::step);
        view.print("effect on permissions");
        new ImpactView(context.screen())
                .print(AccessImpact.between(context.known(cluster).files().config(), after, now.getEpochSecond()));
        if (confirmation.confirms(context.screen(), "Apply this plan to %s?".formatted(cluster.name()))) {
            return OptionalInt.empty();
        }
        view.print("nothing was changed");
        return OptionalInt.of(confirmation.isDryRun() ? ExitCode.OK : ExitCode.CHANGE_FAILED);
    }

    /**
     * Begins a journal, logs in to the cluster's members, and makes the change.
     *
     * @param command its name in the journal, such as {@code token revoke}
     */
    static int run(TokenContext context, String command, AccessPoll.OfCluster cluster, Change change)
            throws InterruptedException {
        ClusterAccess access = context.known(cluster);
        FleetContext fleet = context.fleet();
        Thread worker = Thread.currentThread();
        try (JournaledRun run = new JournaledRun(fleet, command)) {
            run.onInterrupt(
                    () -> {
                        worker.interrupt();
                        return "rolling back the incomplete operation";
                    },
                    ROLLBACK_TIMEOUT,
                    "stopped waiting for the rollback; check the result with 'holdfast token list'");
            run.begin(JournaledRun.Scope.of(cluster.members()), /* isDryRun= */ false);
            int code;
            List<ConfigChange> changes = new ArrayList<>();
            try (TokenOperator operator = TokenOperator.open(
                    fleet.sessions(),
                    cluster.standalone()
                            ? cluster.members().get(0)
                            : "cluster " + Clean.line(cluster.name(), STORED_CLUSTER_NAME_LENGTH),
                    cluster.assignments(),
                    context.progress(),
                    run::add,
                    NodeRecord.note(run.id(), command, run.author(), Operator.machine()))) {
                try {
                    code = change.run(operator.recordingAccess(run.id()), cluster, access);
                } finally {
                    changes.addAll(operator.configChanges());
                }
            } catch (TokenException e) {
                code = context.failed(e);
            }
            run.end(code).ifPresent(why -> {
                throw new UsageError(why);
            });
            run.release();
            try (Archive archive = fleet.openArchive()) {
                archive.saveConfigChanges(changes);
                run.store(
                        archive,
                        new Run.Context(
                                        Version.number(),
                                        Operator.name(),
                                        Operator.machine(),
                                        fleet.inventory().options.sources,
                                        Inventory.policyDigest(fleet.hosts()),
                                        fleet.limit(),
                                        Series.NONE)
                                .with(fleet.inventory().attribution()));
            }
            return code;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }
}
