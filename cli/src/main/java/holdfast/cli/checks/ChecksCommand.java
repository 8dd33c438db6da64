package holdfast.cli.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Manual;
import holdfast.checks.Pages;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.FrameworkOption;
import holdfast.output.report.CoverageReport;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the checks, or describes one. */
@Command(
        name = "checks",
        description = "List all checks, describe one, or write and test your own.",
        subcommands = {ChecksNewCommand.class, ChecksTestCommand.class},
        footer = {
            "",
            "Examples:",
            "  holdfast checks",
            "  holdfast checks sshd.root-login",
            "  holdfast checks --framework cis     # how each control is covered",
            "  holdfast checks new site.crontab    # see docs/guides/write-a-check.md"
        })
public final class ChecksCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "ID", description = "Check to describe: its purpose, and how to fix it")
    @Nullable
    private String id;

    @Mixin
    private CheckSources sources;

    @Mixin
    private FrameworkOption frameworks = new FrameworkOption();

    @Mixin
    private FormatOption format = new FormatOption();

    private final Environment environment;

    ChecksCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Printer out = environment.terminal().out();
        CheckRegistry registry =
                frameworks.addTo(sources.load(), List.of(), id == null ? List.of() : List.of(id), sources);
        sources.ignored(List.of()).forEach(new Notices(environment, false));
        String wanted = id;
        if (wanted == null && !registry.frameworks().isEmpty()) {
            if (format.json()) {
                out.document(CoverageReport.render(registry.frameworks()));
            } else {
                new CoverageView(environment.terminal()).show(registry.frameworks());
            }
            return ExitCode.OK;
        }
        if (format.json()) {
            throw new UsageError(
                    "--format json shows only the coverage of a framework; use it with --framework and without a check ID");
        }
        if (wanted == null) {
            int width = registry.ids().stream().mapToInt(String::length).max().orElse(0);
            for (Check<?> check : registry.all()) {
                out.line(
                        "%s%s  %-8s  %-7s  %s",
                        check.id(),
                        " ".repeat(width - check.id().length()),
                        check.definition().severity().label(),
                        check instanceof Check.OfCluster ? "cluster" : "node",
                        check.definition().title());
            }
            return ExitCode.OK;
        }
        Check<?> check = registry.find(wanted)
                .orElseThrow(() -> new UsageError("unknown check '%s' (see 'holdfast checks')%s"
                        .formatted(wanted, CheckSelection.hint(wanted, registry))));
        String page = Manual.withLinksFrom("reference/checks", Pages.text(registry, check));
        out.line(SafeText.block(page).stripTrailing());
        return ExitCode.OK;
    }
}
