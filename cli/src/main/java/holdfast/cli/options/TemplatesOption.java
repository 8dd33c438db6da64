package holdfast.cli.options;

import holdfast.base.template.Templates;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that overrides built-in templates. */
public final class TemplatesOption implements SettingsAware {

    @Option(
            names = "--templates",
            paramLabel = "DIR",
            description =
                    "Directory of custom templates; for example, DIR/sshd/root-login.conf.ftl overrides the built-in one")
    @Repeated(value = ValueKind.FILE, journal = Journal.RESUME, hint = Hint.EVERY_FIX)
    private @Nullable Path directory;

    /** Whether recorded options were applied. They take precedence over the current settings. */
    private boolean recorded;

    @Override
    public void beforeRestore() {
        recorded = true;
    }

    @Override
    public Map<String, Optional<?>> valuesInEffect() {
        return Map.of("--templates", chosen());
    }

    /** Returns the option's value, or else the configured one. */
    public boolean hasDirectory() {
        return chosen().isPresent();
    }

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
