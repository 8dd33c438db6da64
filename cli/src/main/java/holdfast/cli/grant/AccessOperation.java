package holdfast.cli.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.scan.Progress;
import holdfast.base.problem.ExitCode;
import holdfast.cli.access.AccessOptions;
import holdfast.cli.baseline.BaselineOptions;
import holdfast.cli.baseline.ProjectBaseline;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.fix.ChangeOperation;
import holdfast.cli.fix.DirectChange;
import holdfast.cli.history.Archive;
import holdfast.cli.history.EarlierAuthorities;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.model.record.NodeRecord;
import holdfast.model.record.NodeWork;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.grant.AccessChange;
import holdfast.operation.grant.AccessPlan;
import holdfast.operation.grant.FollowUp;
import holdfast.operation.grant.GrantVerification;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Probe;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A change of access: previewed, applied like a fix, and verified.
 *
 * @param command its name in the journal
 * @param maxFail how many targets may fail before the rest are skipped
 * @param endsAccess whether it is a revocation or an offboarding
 * @param accept the command that accepts what is listed for review; empty if the operator has accepted it
 */
record AccessOperation(
        String command, AccessChange change, Share maxFail, boolean endsAccess, Optional<String> accept) {

    int run(CommandSpec spec, AccessChangeOptions options) throws InterruptedException {
        return run(spec, options, Optional.empty());
    }

    /** With {@code baselineOptions}, the confirmed changes are added to the project's baseline file. */
    int run(CommandSpec spec, AccessChangeOptions options, Optional<BaselineOptions> baselineOptions)
            throws InterruptedException {
        AccessOptions access = options.access;
        Terminal screen = options.environment.terminal();
        options.confirmation().requireTerminal(screen, "apply the changes");
        Notices notices = new Notices(options.environment, access.screen.quiet);
        List<Host> hosts = access.hosts();
        Optional<ProjectBaseline> baseline = baselineOptions.map(given -> given.open(access.inventory.options.sources));
        return access.ssh.on(hosts, notices, (sessions, nodes, progress) -> {
            try (JournaledRun run = new JournaledRun(
                    new FleetContext(
                            spec, screen, notices, access.inventory, access.ssh, options.store, hosts, sessions),
                    command)) {
                EarlierAuthorities earlier =
                        new EarlierAuthorities(options.store, access.inventory.options.sources, notices);
                AccessPlan plan = plan(sessions, earlier.addTo(nodes), access.forks.reads(), progress);
                progress.close();
                AccessChangeView view = new AccessChangeView(screen);
                view.preview(plan);
                if (!plan.refusals().isEmpty()) {
                    view.refusals(plan);
                    return ExitCode.NEGATIVE;
                }
                if (!options.confirmation().isDryRun() && !plan.targets().isEmpty()) {
                    view.announce(plan, accept.isPresent());
                }
                return apply(run, options, plan, nodes, view, baseline);
            }
        });
    }

    private AccessPlan plan(Sessions sessions, List<Assignment> nodes, int forks, Progress progress)
            throws InterruptedException {
        List<Probe<?>> probes = new ArrayList<>(change.probes());
        probes.add(NodeWork.PROBE);
        return change.plan(new AccessPoll(sessions, forks, progress, probes).query(nodes), sessions);
    }

    private int apply(
            JournaledRun run,
            AccessChangeOptions options,
            AccessPlan plan,
            List<Assignment> nodes,
            AccessChangeView view,
            Optional<ProjectBaseline> baseline)
            throws InterruptedException {
        FleetContext fleet = run.fleet();
        int forks = options.access.forks.reads();
        try (Archive archive = fleet.openArchive()) {
            ChangeOperation.Result done = execute(run, options, plan);
            archive.saveConfigChanges(done.configChanges());
            view.outcomes(run.id(), done);
            int verified = options.confirmation().isDryRun() || done.declined()
                    ? ExitCode.OK
                    : view.verifications(GrantVerification.run(due(plan, done), fleet.sessions(), forks));
            // The person could log in and make changes until now.
            AccessPlan left = change.canBeRepeated() && done.touched()
                    ? plan.updatedBy(plan(fleet.sessions(), nodes, forks, Progress.NONE))
                    : plan;
            if (!options.confirmation().isDryRun() && !done.declined()) {
                noteUnfinished(run, left, nodes, forks);
            }
            int code = ExitCode.combine(verified, code(left, done, accept.isPresent()));
            view.remaining(left, accept);
            boolean isSaved = options.confirmation().isDryRun()
                    || baseline.isEmpty()
                    || baseline.get().afterChanges(done.configChanges(), nodes, fleet.notices());
            return run.finish(isSaved ? code : ExitCode.withUnsavedResult(code), archive);
        }
    }

    /** A scan needs this to find an account or key that only a skipped member has. */
    private void noteUnfinished(JournaledRun run, AccessPlan plan, List<Assignment> nodes, int forks)
            throws InterruptedException {
        if (plan.skipped().isEmpty() || change.unfinishedNote().isEmpty()) {
            return;
        }
        String note = NodeRecord.note(run.id(), command, run.author(), Operator.machine(), change.unfinishedNote());
        List<Target> reached = nodes.stream()
                .map(Assignment::target)
                .filter(target -> !plan.skipped().containsKey(target.name()))
                .toList();
        Parallel.map(forks, reached, target -> {
                    try (RootSession session = run.fleet().sessions().open(target)) {
                        session.run(note, Duration.ofSeconds(20), 1000);
                        return Optional.<String>empty();
                    } catch (NodeException e) {
                        return Optional.of(
                                "%s could not record what remains to be done: %s".formatted(target.name(), e.why()));
                    }
                })
                .forEach(error -> error.ifPresent(run.fleet().notices()::error));
    }

    private ChangeOperation.Result execute(JournaledRun run, AccessChangeOptions options, AccessPlan plan)
            throws InterruptedException {
        FleetContext fleet = run.fleet();
        List<String> skipped =
                fleet.hostNames().stream().filter(plan.skipped()::containsKey).toList();
        return new DirectChange(
                        options.confirmation(), options.diff, options.access.forks.changes(), maxFail, endsAccess)
                .execute(run, plan.targets(), skipped);
    }

    /** The verifications of the nodes whose changes were all applied. A failure rolls nothing back: that could restore access. */
    private static List<GrantVerification> due(AccessPlan plan, ChangeOperation.Result done) {
        return plan.verifications().stream()
                .filter(test -> done.outcomes().stream()
                        .allMatch(outcome -> outcome.state() == State.APPLIED
                                || !outcome.plan().verifiedOn().contains(test.node())))
                .toList();
    }

    private static int code(AccessPlan plan, ChangeOperation.Result done, boolean unreviewed) {
        int outcome = done.outcomes().stream()
                .mapToInt(one -> switch (one.state()) {
                    case UNCONFIRMED -> ExitCode.UNCONFIRMED;
                    case ROLLED_BACK -> ExitCode.CHANGE_FAILED;
                    case REFUSED, NOT_TOUCHED -> ExitCode.NEGATIVE;
                    case APPLIED, UNCHANGED -> one.isUnflushed() ? ExitCode.INCOMPLETE : ExitCode.OK;
                })
                .reduce(ExitCode.OK, ExitCode::combine);
        boolean unknown = !plan.skipped().isEmpty() || plan.leaves(FollowUp.Kind.UNKNOWN);
        boolean manual = plan.leaves(FollowUp.Kind.STEP) || (unreviewed && plan.leaves(FollowUp.Kind.REVIEW));
        return ExitCode.combine(
                outcome, unknown ? ExitCode.INCOMPLETE : done.declined() || manual ? ExitCode.NEGATIVE : ExitCode.OK);
    }
}
