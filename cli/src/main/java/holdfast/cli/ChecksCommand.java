package holdfast.cli;

import holdfast.check.Check;
import holdfast.checks.Catalogue;
import holdfast.checks.Pages;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.problem.Problems;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the checks, or describes one. */
@Command(
        name = "checks",
        description = "List all checks, or describe one: its purpose, what it reads, and how to fix it.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        footer = {"", "Examples:", "  holdfast checks", "  holdfast checks sshd.root-login"})
final class ChecksCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "ID", description = "Check ID")
    @Nullable
    private String id;

    private final Terminal terminal;

    ChecksCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        String wanted = id;
        if (wanted == null) {
            int width = Catalogue.ALL.stream()
                    .mapToInt(check -> check.id().length())
                    .max()
                    .orElse(0);
            for (Check<?> check : Catalogue.ALL) {
                terminal.out()
                        .println("%s%s  %-8s  %-7s  %s"
                                .formatted(
                                        check.id(),
                                        " ".repeat(width - check.id().length()),
                                        check.definition().severity().label(),
                                        check instanceof Check.OfCluster ? "cluster" : "node",
                                        check.definition().title()));
            }
            return 0;
        }
        Check<?> check = Catalogue.ALL.stream()
                .filter(one -> one.id().equals(wanted))
                .findFirst()
                .orElseThrow(() -> new UsageError("unknown check '%s' (see 'holdfast checks')%s"
                        .formatted(
                                wanted,
                                Problems.hint(
                                        wanted,
                                        Catalogue.ALL.stream().map(Check::id).toList()))));
        terminal.out().println(Pages.text(check).stripTrailing());
        return 0;
    }
}
