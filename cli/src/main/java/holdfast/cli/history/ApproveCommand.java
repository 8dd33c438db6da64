package holdfast.cli.history;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.DateOrDuration;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.output.store.Approval;
import holdfast.output.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Marks the state that a run found as the desired state. */
@Command(
        name = "approve",
        sortOptions = false,
        description = "Approve a stored run as the baseline for later scans.",
        footer = {
            "",
            "Approving a run does not accept its failures. To accept a failure until a given date, add a waiver to the policy.",
            "",
            "Examples:",
            "  holdfast approve last --why 'after the November hardening'",
            "  holdfast approve last --why 'quarterly access review' --for 90d",
            "  holdfast approve 20261122T045259Z-a1b2c3 --why 'change 4711'",
            "  holdfast approve last --why 'first baseline' --out baseline.yml",
            "  holdfast scan --since approved --fail-on-drift"
        })
public final class ApproveCommand implements Callable<Integer> {

    private static final int SHOWN_ROUTINE = 5;

    @Parameters(
            paramLabel = "RUN",
            description =
                    "Run ID, a unique prefix of one, or 'last' for the latest scan (in a project: of that project)")
    private String wanted = "";

    @Option(names = "--why", required = true, paramLabel = "TEXT", description = "Reason for the approval")
    @NotRepeated
    private String why = "";

    @Option(names = "--who", paramLabel = "NAME", description = "Name of the approver (default: the operator)")
    @NotRepeated
    @Nullable
    private String who;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = DateOrDuration.Future.class,
            description = "Require the next review after this time, such as 90d, or after a day as YYYY-MM-DD")
    @NotRepeated
    @Nullable
    private Duration valid;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the baseline to FILE, to keep it in Git (default: the baseline setting)")
    @NotRepeated
    private @Nullable Path out;

    @Mixin
    private StoreOptions options;

    /** Another command approves the run, and the operator has not reviewed its findings. */
    private boolean isAutomatic;

    private final Environment environment;
    private final Terminal terminal;

    ApproveCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    /** Returns the command that approves this run in the name of the operator. */
    public static ApproveCommand of(Environment environment, StoreOptions store, Run run, String why) {
        ApproveCommand approve = new ApproveCommand(environment);
        approve.options = store;
        approve.wanted = run.id();
        approve.why = why;
        approve.isAutomatic = true;
        return approve;
    }

    @Override
    public Integer call() {
        String name =
                who == null ? RunIdentity.attribution(environment, List.of()).operator() : who.strip();
        if (why.isBlank() || name.isBlank()) {
            throw new UsageError("an approval requires a reason and an approver, for example: --why 'change 4711'");
        }
        if (wanted.equals(RunLookup.APPROVED) || wanted.contains("/") || wanted.endsWith(".json")) {
            throw new UsageError("only a stored run can be approved: specify 'last' or an ID from 'holdfast history'");
        }
        try (Archive archive = Archive.existing(options, new Notices(environment, false))) {
            Run run = archive.runs().run(wanted);
            if (!run.command().equals("scan")) {
                throw new UsageError(
                        "run %s was created by '%s'; only a scan can be approved, because only a scan records the state of all selected nodes"
                                .formatted(run.id(), Clean.line(run.command(), TextSize.NAME)));
            }
            Baseline.requireSettled(run.findings(), "run %s cannot be approved".formatted(run.id()));
            Optional<Instant> until = Optional.ofNullable(valid).map(environment.now()::plus);
            List<ConfigNotes.Change> returned = isAutomatic ? List.of() : ConfigFindings.returnedAccess(run);
            // The file comes first, so that an error in it leaves the history as it was.
            Optional<String> written = new FileApproval(archive.store(), run).write(Optional.ofNullable(out), returned);
            Optional<Approval> replaced = archive.store().approved(run.context().series());
            Attribution by = RunIdentity.attribution(environment, run.context().inventory());
            archive.store().approve(run.id(), by.withOperator(name), why, environment.now(), until);
            if (!isAutomatic) {
                archive.store()
                        .accessEvents()
                        .settle(
                                run.id(),
                                returned.stream().map(ConfigNotes.Change::id).toList());
            }
            show(run, name, until);
            written.ifPresent(terminal.out()::line);
            if (replaced.isPresent()
                    && archive.store().read(replaced.get().run()).startedAt().isAfter(run.startedAt())) {
                warnOfLaterRun(replaced.get().run());
            }
            return ExitCode.OK;
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    private void show(Run run, String name, Optional<Instant> until) {
        Counts counts = run.counts();
        terminal.out()
                .line(
                        "approved run %s (started %s) by %s: %s",
                        run.id(), run.startedAt().truncatedTo(ChronoUnit.SECONDS), name, why);
        until.ifPresent(
                end -> terminal.out().line("  access.review fails from %s on", end.truncatedTo(ChronoUnit.SECONDS)));
        Series series = run.context().series();
        terminal.out().line("  %s", series.text());
        terminal.out()
                .line(
                        "  %s; %d passed, %d failed, %d unknown, %d waived",
                        Plural.count(counts.nodes(), "node"),
                        counts.of(Finding.Status.PASS),
                        counts.of(Finding.Status.FAIL),
                        counts.of(Finding.Status.UNKNOWN),
                        counts.of(Finding.Status.WAIVED));
        ConfigFindings.of(run).forEach(this::showAccepted);
        terminal.out()
                .line(
                        !series.isComplete()
                                ? "  partial scan (%s): only scans with the same selection are compared with it"
                                        .formatted(series.selection())
                                : "  use --since approved to compare later scans with this run");
    }

    private void showAccepted(ConfigFindings.Placed drift) {
        Finding finding = drift.finding();
        ConfigNotes notes = ConfigFindings.notes(finding);
        List<String> changes = new ArrayList<>();
        boolean settles = !isAutomatic && finding.status() == Finding.Status.FAIL;
        for (ConfigNotes.Change change : notes.open()) {
            if (change.isReturnedAccess() && !settles) {
                terminal.out().wrapped("  not accepted: ", change.withAuthor());
            } else {
                changes.add(change.withAuthor());
            }
        }
        if (ConfigFindings.hasUnrecordedChanges(finding)) {
            changes.add(finding.message());
        }
        if (!notes.accepted().isEmpty()) {
            changes.add("routine: " + Plural.list(notes.accepted(), SHOWN_ROUTINE));
        }
        if (!changes.isEmpty()) {
            terminal.out().line("  accepted on %s:", drift.place());
            changes.forEach(change -> terminal.out().wrapped("    - ", change));
        }
    }

    private void warnOfLaterRun(String id) {
        terminal.out()
                .line(
                        "warning: this replaces the approval of a later run, so the changes in between are drift again; to restore it:");
        terminal.out()
                .line(
                        "  holdfast approve %s --why %s%s",
                        id, SafeText.uncut(Shell.word(Clean.line(why))), SafeText.uncut(options.typed()));
    }
}
