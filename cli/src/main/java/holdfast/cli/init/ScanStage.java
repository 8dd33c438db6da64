package holdfast.cli.init;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Shell;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.scan.ScanCommand;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The last stage of {@code init}: records the baseline if there is none, and prints the commands that follow. */
record ScanStage(InitContext init, Surveyed surveyed) {
    /** Returns the exit code. */
    int run() throws IOException, InterruptedException {
        Fleet fleet = surveyed.fleet();
        boolean needsBaseline = !(surveyed.task() instanceof Surveyed.AddClusters)
                && !init.baseline().exists(fleet.sources());
        if (surveyed.task() instanceof Surveyed.AddClusters(var names)) {
            init.out()
                    .line(
                            "The baseline is unchanged. After the fix, review the differences of all clusters, and approve them:");
            init.out().line("  %s scan --since approved", ProgramName.asTyped());
            init.out()
                    .line(
                            "  %s approve last --why %s",
                            ProgramName.asTyped(), Shell.quote("added " + String.join(", ", names)));
        }
        init.out().blankLine();
        if (init.options().force && !needsBaseline) {
            init.out()
                    .line(
                            "The baseline is unchanged. To review the differences: %s scan --since approved",
                            ProgramName.asTyped());
        }
        int scanned = needsBaseline ? recordBaseline(fleet) : ExitCode.OK;
        // A baseline can be approved with unknown results.
        boolean hasBaseline = scanned == ExitCode.OK
                || (scanned == ExitCode.INCOMPLETE && init.baseline().exists(fleet.sources()));
        if (hasBaseline) {
            printNextSteps(fleet);
        }
        return scanned;
    }

    private int recordBaseline(Fleet fleet) throws IOException, InterruptedException {
        Project project = init.project();
        if (fleet.isAdopted() && !isLimitInEffect(fleet)) {
            init.out().line("next: record the baseline in the project's directory, where its limit applies:");
            init.out()
                    .line(
                            "  cd %s && %s init --trust",
                            Shell.word(project.directory().toString()), ProgramName.asTyped());
            return ExitCode.INCOMPLETE;
        }
        InventoryLoader files = init.inventory()
                .loader(init.environment(), fleet, surveyed.files().isTrusted());
        if (ProjectWriter.isSame(project.directory(), Path.of("")) && !project.hasForeignSettings()) {
            files.enterProject();
        }
        ScanCommand scan = ScanCommand.of(init.environment(), files, init.ssh(), init.options().store);
        return new FirstScan(init.baseline(), scan, init.out(), this::inProject).run(fleet, init.options().why);
    }

    private String inProject(String subcommand) {
        Path directory = init.project().directory();
        String command = ProgramName.asTyped() + " " + subcommand;
        return ProjectWriter.isSame(directory, Path.of(""))
                ? command
                : "(cd %s && %s)".formatted(Shell.word(directory.toString()), command);
    }

    private boolean isLimitInEffect(Fleet fleet) {
        Optional<String> written =
                Settings.in(init.project().directory()).get(SettingKey.LIMIT).map(Setting::value);
        return Settings.limitOf(fleet.sources()).map(Setting::value).equals(written);
    }

    private void printNextSteps(Fleet fleet) throws InterruptedException {
        Terminal terminal = init.environment().terminal();
        if (terminal.canPrompt() && surveyed.operator().isEmpty() && fleet.dependsOnRoot()) {
            init.out().line("warning: the policy has no administrator account, so holdfast fix cannot harden SSH.");
            init.out().line("To add one: %s init --admin-user NAME", ProgramName.asTyped());
        }
        init.backupTrial().run(fleet, surveyed.nodes());
        new CommandsAfterInit(init.ssh(), init.options().store, init.options().inventory, terminal.out())
                .print(
                        init.project(),
                        fleet,
                        surveyed.nodes(),
                        surveyed.operator().isPresent());
    }
}
