package holdfast.cli.fix;

import holdfast.access.Principal;
import holdfast.cli.access.AccessOptions;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.fix.InventoryLogins;
import holdfast.fix.Plan;
import holdfast.inventory.Host;
import holdfast.journal.Entry.State;
import holdfast.lifecycle.AccessChange;
import holdfast.lifecycle.AccessPlan;
import holdfast.lifecycle.FollowUp;
import holdfast.lifecycle.Verification;
import holdfast.poll.AccessPoll;
import holdfast.result.Run;
import holdfast.run.Progress;
import holdfast.session.Sessions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options and the workflow of the commands that change access: preview, apply like a fix, and verify. */
final class AccessChangeOptions {

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    private boolean check;

    @Option(
            names = {"-v", "-D", "--diff"},
            description = "Show the exact commands, and a diff for each file")
    private boolean diff;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    private boolean yes;

    @Mixin
    AccessOptions access;

    @Mixin
    private StoreOptions store;

    private final Environment environment;

    AccessChangeOptions(Environment environment) {
        this.environment = environment;
    }

    /** pveum would read a leading hyphen as an option, and a comma or semicolon as a separator. */
    static Principal user(String id) {
        if (!Principal.isUser(id) || !id.matches("[^-,;\\p{Cntrl}][^,;\\p{Cntrl}]*")) {
            throw new UsageError("'%s' is not a valid user; use the form alice@pve".formatted(id));
        }
        return Principal.user(id);
    }

    /**
     * Plans, applies and verifies a change.
     *
     * @param command its name in the journal
     * @param maxFail how many targets may fail before the rest are skipped
     * @param accept the command that accepts what is listed for review; empty if the operator has accepted it
     */
    int run(CommandSpec spec, String command, AccessChange change, String maxFail, Optional<String> accept)
            throws InterruptedException {
        FixOptions fixing = new FixOptions();
        fixing.check = check;
        fixing.diff = diff;
        fixing.yes = yes;
        fixing.maxFail = maxFail;
        fixing.restartsNothing = true;
        fixing.validate(environment.terminal());
        RunOptions options = new RunOptions();
        options.forks = access.forks;
        options.screen = access.screen;
        Terminal screen = access.screen.on(environment.terminal());
        AccessChangeView view = new AccessChangeView(screen);
        Notices notices = new Notices(environment, access.screen.quiet);
        List<Host> hosts = access.hosts();
        Instant started = environment.now();
        String id = RunOptions.runId(started);
        var registry = environment.builtInChecks().get();
        return access.ssh.on(hosts, notices, (sessions, nodes, progress) -> {
            AccessPlan plan = change.plan(
                    new AccessPoll(sessions, access.forks.reads(), progress, change.probes()).query(nodes), sessions);
            progress.close();
            view.preview(plan);
            if (!plan.refusals().isEmpty()) {
                view.refusals(plan);
                return 1;
            }
            if (!check && !plan.targets().isEmpty()) {
                view.announce(plan, accept.isPresent());
            }
            try (ChangeOperation operation = new ChangeOperation(
                            screen, notices, registry, options, fixing, spec, id, command, started, List.of());
                    Archive archive = Archive.open(store, false, notices)) {
                ChangeOperation.Result done = operation.execute(
                        new Plan(plan.targets(), List.of(), List.of()),
                        sessions,
                        InventoryLogins.READ_ONLY,
                        scope(hosts, plan));
                view.outcomes(id, done);
                int verified = verify(plan, done, sessions, view);
                AccessPlan left = plan;
                if (change.canBeRepeated() && done.touched()) {
                    // The person could log in and make changes until now.
                    AccessPoll again = new AccessPoll(sessions, access.forks.reads(), Progress.NONE, change.probes());
                    left = plan.updatedBy(change.plan(again.query(nodes), sessions));
                }
                int code = Math.max(verified, code(left, done, accept.isPresent()));
                view.remaining(left, accept);
                Run.Context context = options.context(access.inventory, hosts, registry, "");
                return operation.finishWithoutReport(
                        new Run(id, command, started, environment.now(), context, List.of(), List.of(), List.of()),
                        code,
                        archive);
            }
        });
    }

    private ChangeOperation.Scope scope(List<Host> hosts, AccessPlan plan) {
        List<String> names = hosts.stream().map(Host::name).toList();
        return new ChangeOperation.Scope(
                RunOptions.absolute(access.inventory.sources),
                access.inventory.limit == null ? "" : access.inventory.limit,
                List.of(),
                names,
                Optional.empty(),
                names.stream().filter(plan.skipped()::containsKey).toList(),
                Stream.concat(access.ssh.arguments().stream(), access.inventory.arguments().stream())
                        .toList(),
                Path.of("").toAbsolutePath());
    }

    /** Verifies the nodes whose changes were all applied. A failure rolls nothing back: that could restore access. */
    private int verify(AccessPlan plan, ChangeOperation.Result done, Sessions sessions, AccessChangeView view)
            throws InterruptedException {
        if (check || done.declined()) {
            return 0;
        }
        List<Verification> due = plan.verifications().stream()
                .filter(test -> done.outcomes().stream()
                        .allMatch(outcome -> outcome.state() == State.APPLIED
                                || !outcome.plan().verifiedOn().contains(test.node())))
                .toList();
        return view.verifications(Verification.run(due, sessions, access.forks.reads()));
    }

    private static int code(AccessPlan plan, ChangeOperation.Result done, boolean unreviewed) {
        int outcome = done.outcomes().stream()
                .mapToInt(one -> switch (one.state()) {
                    case UNCONFIRMED -> 5;
                    case ROLLED_BACK -> 4;
                    case REFUSED, NOT_TOUCHED -> 1;
                    case APPLIED, UNCHANGED -> 0;
                })
                .max()
                .orElse(0);
        boolean unknown = !plan.skipped().isEmpty() || plan.leaves(FollowUp.Kind.UNKNOWN);
        boolean manual = plan.leaves(FollowUp.Kind.STEP) || (unreviewed && plan.leaves(FollowUp.Kind.REVIEW));
        return Math.max(outcome, unknown ? 3 : done.declined() || manual ? 1 : 0);
    }
}
