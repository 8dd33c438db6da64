package holdfast.cli.init;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Prompts;
import holdfast.cli.history.Baseline;
import holdfast.cli.options.Connections;
import holdfast.cli.settings.Trust;
import java.io.IOException;
import java.nio.file.Path;

/** What every stage of {@code init} works with. */
record InitContext(InitOptions options, Project project, Prompts prompts, Environment environment) {
    Connections ssh() {
        return options.ssh;
    }

    InventoryChoice inventory() {
        return new InventoryChoice(options.inventory, Boolean.TRUE.equals(options.trust));
    }

    Notices notices() {
        return new Notices(environment, /* quiet= */ false);
    }

    Baseline baseline() {
        return new Baseline(options.store, notices());
    }

    ProjectWriter writer() {
        return new ProjectWriter(
                options.force, options.ssh, environment.terminal().out());
    }

    BackupTrial backupTrial() {
        return new BackupTrial(options.ssh, notices(), environment.terminal());
    }

    Printer out() {
        return environment.terminal().out();
    }

    /** Adds the project to the user's trusted ones, if the option or the operator says so. */
    void offerTrust(boolean isProposed) throws IOException {
        Path settings = project.settings();
        if (!Trust.covers(settings)
                && (options.trust != null ? options.trust : prompts.confirm(Trust.question(settings), isProposed))) {
            out().line(Trust.add(settings));
        }
    }
}
