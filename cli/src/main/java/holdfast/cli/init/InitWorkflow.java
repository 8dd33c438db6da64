package holdfast.cli.init;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Prompts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The stages of {@code holdfast init}, in their order. None changes a node, and each passes its result to the next.
 *
 * <ol>
 *   <li>Survey: find the hosts, and read what is on them.
 *   <li>Decide who keeps access and where backups go, from the options or by prompting.
 *   <li>Write the policy, and then the settings, which say how holdfast connects and where it sends mail.
 *   <li>Scan the fleet, and approve that run as its baseline.
 * </ol>
 *
 * <p>Each file is written completely or not at all. A later run finds out from the files where an interrupted one has
 * stopped, and continues there.
 */
record InitWorkflow(InitContext init) {
    int run() throws IOException, InterruptedException {
        Instant started = init.environment().now();

        // 1. Survey.
        Optional<Surveyed> found = new SurveyStage(init).run();
        if (found.isEmpty()) {
            return ExitCode.INCOMPLETE;
        }
        Surveyed surveyed = found.get();

        // 2. Decide. This changes no file of the project.
        Decided decided =
                decide(surveyed, Duration.between(started, init.environment().now()));

        // 3. Write. SettingsWriter has questions of its own, such as the mail server. They are asked after the policy
        // has been saved, so that an interruption there does not lose the earlier answers.
        boolean isWritten = new PolicyWriter(init, surveyed).write(decided);
        new SettingsWriter(init, surveyed, decided).write();

        // 4. Scan, and print the commands that follow.
        int scanned = new ScanStage(init, surveyed).run();
        boolean isComplete = surveyed.isComplete() && decided.isComplete() && isWritten;
        return scanned == ExitCode.OK && !isComplete ? ExitCode.INCOMPLETE : scanned;
    }

    /** Chooses which questions this run asks. {@code elapsed} is the time that the survey took; logins in that
     * time are holdfast's own, and are not proposed for the policy. */
    private Decided decide(Surveyed surveyed, Duration elapsed) {
        return switch (surveyed.task()) {
            case Surveyed.AddClusters added -> ask(surveyed, /* isNew= */ true, init.prompts(), elapsed);
            case Surveyed.Revise revise ->
                revise.decides() ? ask(surveyed, /* isNew= */ false, init.prompts(), elapsed) : Decided.NOTHING;
            case Surveyed.SetUp setUp
            when setUp.hasOnlyAddedClusters() || surveyed.files().policies().isEmpty() ->
                ask(surveyed, /* isNew= */ true, init.prompts(), elapsed);
            // An interrupted run that wrote the policy has completed its prompts, so only the options can add to it.
            case Surveyed.SetUp resumed
            when init.options().policy.isGiven() ->
                ask(
                        surveyed,
                        /* isNew= */ false,
                        new Prompts(init.environment().terminal(), /* enabled= */ false),
                        elapsed);
            case Surveyed.SetUp resumed -> {
                init.writer().reportUnchanged(init.project().policy());
                yield Decided.NOTHING;
            }
        };
    }

    /** With {@code isNew}, the surveyed nodes are new to the project. */
    private Decided ask(Surveyed surveyed, boolean isNew, Prompts prompts, Duration elapsed) {
        Survey nodes = surveyed.nodes();
        Optional<EditedFile> file =
                surveyed.files().policies().stream().findFirst().map(EditedFile::read);
        // An unreadable node leaves the revision of an existing policy incomplete. A first policy is complete without
        // it, because the first scan reports that node.
        boolean missesNodes = file.isPresent() && nodes.missesNodes();
        if (file.isPresent() && nodes.isEmpty()) {
            nodes.errors().forEach(init.out()::line);
            return new Decided(file, Optional.empty(), !missesNodes);
        }
        Dialog dialog = new Dialog(
                prompts,
                LocalDate.ofInstant(init.environment().now(), ZoneOffset.UTC),
                elapsed,
                init.backupTrial()::isUsable,
                init.backupTrial()::sharing,
                file.isEmpty() && init.options().mail.leavesSummaryOpen(),
                surveyed.operator());
        PolicyDecisions decisions = new PolicyQuestions(
                        init.options().policy, surveyed.fleet(), file.map(EditedFile::text), dialog)
                .decide(nodes, isNew);
        boolean policyHasEveryAnswer = isNew || decisions.isRecorded();
        return new Decided(file, Optional.of(decisions), /* isComplete= */ !missesNodes && policyHasEveryAnswer);
    }
}
