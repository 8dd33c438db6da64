package holdfast.cli.checks;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.checkfile.CheckFile;
import holdfast.audit.checkfile.CheckSchema;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Reasons;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.Facts;
import holdfast.checks.Library;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.CheckSources;
import holdfast.cli.settings.CheckDirectories;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes an example check file for the user to edit. */
@Command(
        name = "new",
        description = "Write a commented example of a check file.",
        footer = {
            "",
            "Never overwrites a file. See docs/reference/check-files.md for the format, and docs/reference/facts.md for the kinds of facts.",
            "",
            "Examples:",
            "  holdfast checks new site.crontab",
            "  holdfast checks new site.crontab --checks-dir drafts"
        })
final class ChecksNewCommand implements Callable<Integer> {

    private static final int MAX_ID_LENGTH = 80;

    /** A dot file, which is not read as a check. */
    private static final String SCHEMA = ".check.schema.json";

    @Parameters(paramLabel = "AREA.NAME", description = "ID of the new check, such as site.crontab")
    private String id = "";

    @Option(
            names = "--checks-dir",
            paramLabel = "DIR",
            description =
                    "Directory for the file (default: the checks_dir setting, a trusted project's checks.d, or ~/.config/holdfast/checks.d)")
    @NotRepeated
    private @Nullable Path given;

    private final Environment environment;

    ChecksNewCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (id.length() > MAX_ID_LENGTH || !id.matches(CheckFile.ID)) {
            throw new UsageError(
                    "'%s' is not a valid check ID; use AREA.NAME with at most %d lowercase letters, digits and hyphens, such as site.crontab"
                            .formatted(Clean.line(id, TextSize.NAME), MAX_ID_LENGTH));
        }
        Path directory = given == null ? directory(Settings.ofProcess()) : given;
        Path file = directory.resolve(id + ".yml");
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new UsageError("%s already exists; edit it, or choose another ID".formatted(file));
        }
        CheckRegistry registry = new CheckSources(environment)
                .from(given != null && Files.exists(given) ? List.of(given) : List.of())
                .loadOrBuiltIn(note -> {});
        if (registry.find(id).isPresent() || Library.defines(id)) {
            throw new UsageError("%s is already %s; choose another ID"
                    .formatted(
                            id,
                            registry.custom(id)
                                    .map(custom -> "defined at " + custom.where())
                                    .orElse("a built-in check")));
        }
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
            create(file, example());
            if (Files.notExists(directory.resolve(SCHEMA), LinkOption.NOFOLLOW_LINKS)) {
                create(directory.resolve(SCHEMA), CheckSchema.json(Facts.ALL));
            }
        } catch (IOException e) {
            throw new UsageError(
                    "cannot write %s: %s; choose another directory with --checks-dir".formatted(file, Reasons.of(e)));
        }
        Printer out = environment.terminal().out();
        out.line("wrote %s", file);
        out.line(
                given == null
                        ? "edit it before the next scan or fix, which load it automatically"
                        : "scan and fix load it with --checks-dir " + Shell.word(directory.toString()));
        out.line("next: %s checks test %s", ProgramName.asTyped(), Shell.word(file.toString()));
        return ExitCode.OK;
    }

    private static Path directory(Settings settings) {
        return settings.get(SettingKey.CHECKS_DIR)
                .map(setting -> Path.of(setting.value()))
                .filter(path -> !Files.isRegularFile(path))
                .or(() -> CheckDirectories.isProjectTrusted(settings)
                                && (settings.project().isPresent()
                                        || Files.exists(CheckDirectories.ofProject(settings)))
                        ? Optional.of(CheckDirectories.ofProject(settings))
                        : CheckDirectories.ofUser(settings))
                .orElseThrow(() -> new UsageError("there is no settings directory; set HOME, or use --checks-dir"));
    }

    /** Limits the mode, because a file that every user can write is refused. */
    private static void create(Path file, String text) throws IOException {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
        Files.writeString(file, text);
    }

    private String example() throws IOException {
        try (InputStream in = Objects.requireNonNull(ChecksNewCommand.class.getResourceAsStream("example.yml"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("site.example", id);
        }
    }
}
