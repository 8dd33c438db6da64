package holdfast.cli.options;

import holdfast.base.template.Templates;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that overrides built-in templates. */
public final class TemplatesOption {

    @Option(
            names = "--templates",
            paramLabel = "DIR",
            description =
                    "Directory of custom templates; for example, DIR/sshd/root-login.conf.ftl overrides the built-in one")
    private @Nullable Path directory;

    /** Whether recorded options were applied. They take precedence over the current settings. */
    private boolean recorded;

    /** Copies the option if the command line does not set it. */
    public void unlessGiven(TemplatesOption other) {
        directory = directory == null ? other.directory : directory;
        recorded = true;
    }

    /** Resolves a relative path against this directory. */
    public void startedIn(Path start) {
        directory = directory == null ? null : start.resolve(directory);
    }

    /** Returns the option as arguments with an absolute path. */
    public List<String> arguments() {
        return chosen().map(found -> List.of(
                        "--templates", found.toAbsolutePath().normalize().toString()))
                .orElse(List.of());
    }

    /** Returns the option's value, or else the configured one. */
    private Optional<Path> chosen() {
        return Optional.ofNullable(directory)
                .or(() -> recorded ? Optional.empty() : Settings.ofProcess().file(SettingKey.TEMPLATES));
    }

    /**
     * Loads the templates and validates them as far as possible without values.
     *
     * @throws holdfast.base.problem.ProblemsException with all errors in the custom directory
     */
    public Templates load() {
        return TemplatesIndex.load(chosen());
    }
}
