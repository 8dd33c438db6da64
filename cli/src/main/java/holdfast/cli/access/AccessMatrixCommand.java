package holdfast.cli.access;

import holdfast.audit.query.AccessRun;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.Choice;
import holdfast.cli.options.ResultOptions;
import holdfast.inventory.Host;
import holdfast.model.access.Principal;
import holdfast.output.report.AccessPage;
import holdfast.output.report.AccessReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the permission matrix. */
@Command(
        name = "matrix",
        sortOptions = false,
        description = {
            "Show which users and tokens have which roles on which paths.",
            "Lists each role with the ACL entry that grants it. Group permissions are shown for each member."
        },
        exitCodeList = {
            "0:success",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a cluster could not be read, or the output is incomplete"
        },
        footer = {
            "",
            "Without --path or --effective, shows the paths that have ACL entries. A role also applies below its path unless the row is marked as not propagated.",
            "",
            "Examples:",
            "  holdfast access matrix -l prod",
            "  holdfast access matrix --path /vms/100    # who can access guest 100?",
            "  holdfast access matrix --privilege Permissions.Modify    # who can grant permissions?",
            "  holdfast access matrix --effective -o access.html"
        })
public final class AccessMatrixCommand implements Callable<Integer> {

    static final class Formats extends Choice.OfWords {
        Formats() {
            super("console", "json", "csv", "html");
        }
    }

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            description =
                    "Show only this user or token, a glob such as '*@ldap', or the members of @group (repeatable)")
    @NotRepeated
    private List<String> subjects = new ArrayList<>();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "Show the effective permissions on this path, including inherited ones (repeatable)",
            converter = AclPath.class)
    @NotRepeated
    private List<String> paths = new ArrayList<>();

    @Option(
            names = "--privilege",
            paramLabel = "PRIVILEGE",
            description = "Show only roles that include this privilege",
            converter = PrivilegeName.class,
            completionCandidates = PrivilegeName.class)
    @NotRepeated
    @Nullable
    private String privilege;

    @Option(names = "--effective", description = "Show the effective permissions on every guest and storage")
    @NotRepeated
    private boolean effective;

    @Option(
            names = "--format",
            paramLabel = "console|json|csv|html",
            description = "Output format (default: from the extension of FILE, or console)",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private String format = "";

    @Mixin
    private ResultOptions result = new ResultOptions();

    @Mixin
    private AccessOptions options;

    private final Terminal terminal;

    AccessMatrixCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        String outputFormat = result.format(format, new Formats());
        AccessRun.MatrixFilter wanted = wanted();
        Optional<OutputFile> file = result.file();
        List<Host> hosts = options.hosts();
        AccessRun run = options.query(hosts);
        List<AccessRun.Matrix> found = run.matrix(wanted);
        String text = switch (outputFormat) {
            case "json" -> AccessReport.matrix(run, wanted, found);
            case "csv" -> AccessReport.matrixCsv(found);
            case "html" -> AccessPage.of(run, found, Version.number());
            default -> ResultOptions.render(terminal, file, shown -> new AccessView(shown).matrix(run, found));
        };
        boolean written = result.put(terminal, file, text);
        if (outputFormat.equals("csv") || file.isPresent()) {
            new AccessView(terminal).printProblems(run);
            for (AccessRun.Matrix one : found) {
                one.gaps()
                        .forEach(gap -> terminal.err()
                                .line(
                                        "holdfast: the output for %s is incomplete: %s",
                                        one.cluster().name(), gap));
            }
        }
        boolean complete =
                run.complete() && found.stream().allMatch(one -> one.gaps().isEmpty());
        return written && complete ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private AccessRun.MatrixFilter wanted() {
        if (effective && !paths.isEmpty()) {
            throw new UsageError("--effective covers every guest and storage and cannot be combined with --path");
        }
        for (String subject : subjects) {
            if (subject.startsWith("@") ? !Principal.isGroup(subject.substring(1)) : !subject.matches("[^\\s:/]+")) {
                throw new UsageError("--subject must be a user, token, glob or @group, not '%s'".formatted(subject));
            }
        }
        return new AccessRun.MatrixFilter(
                subjects, paths.stream().distinct().toList(), Optional.ofNullable(privilege), effective);
    }
}
