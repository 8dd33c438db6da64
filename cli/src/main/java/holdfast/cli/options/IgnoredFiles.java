package holdfast.cli.options;

import holdfast.base.problem.ProblemsException;
import holdfast.cli.console.Terminal;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.UnsafeFile;
import java.nio.file.Path;
import java.util.Map;

/** The project's files that exist, but of which nothing applies. */
public final class IgnoredFiles {

    private IgnoredFiles() {}

    /**
     * Returns each file with the reason and what to do.
     *
     * @param searchesAnsibleConfig false if an option selects Ansible's configuration
     */
    public static Map<Path, String> of(Settings settings, boolean searchesAnsibleConfig) {
        Map<Path, String> files = settings.ignoredFiles();
        if (searchesAnsibleConfig) {
            AnsibleOptions.skippedConfigFile().ifPresent(file -> files.put(file, UnsafeFile.explain(file)));
        }
        return files;
    }

    /** Prints a note for each file, even in quiet mode, because the command then works with other settings. */
    public static void print(Terminal terminal, boolean searchesAnsibleConfig) {
        Settings settings;
        try {
            settings = Settings.ofProcess();
        } catch (ProblemsException e) {
            // A command that needs the settings reports these errors.
            settings = Settings.NONE;
        }
        of(settings, searchesAnsibleConfig)
                .forEach((file, why) -> terminal.err().line("note: ignoring %s: %s", file, why));
    }
}
