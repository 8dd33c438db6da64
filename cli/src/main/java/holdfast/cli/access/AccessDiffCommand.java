package holdfast.cli.access;

import holdfast.audit.query.AccessRun;
import holdfast.audit.query.WhatIf;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Choice;
import holdfast.cli.options.ResultOptions;
import holdfast.inventory.Host;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessList;
import holdfast.model.access.ConfigEdit;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.output.report.AccessReport;
import holdfast.output.report.ImpactReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares clusters with their access lists. */
@Command(
        name = "diff",
        sortOptions = false,
        description = {
            "Compare each cluster with the policy's access list.",
            "Shows extra, missing and changed users, groups, memberships, tokens, roles and ACL entries."
        },
        exitCodeList = {
            "0:no differences",
            "1:differences found",
            "2:usage, inventory or policy error, or a cluster has no access list",
            "3:unknown"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast access export -o access.yml    # save the current state",
            "  holdfast access diff --policy access.yml",
            "  holdfast access diff --policy policy.yml --policy access.yml --format csv",
            "  holdfast access diff --if proposed.yml"
        })
public final class AccessDiffCommand implements Callable<Integer> {

    static final class Formats extends Choice.OfWords {
        Formats() {
            super("console", "json", "csv");
        }
    }

    private static final String EXPORT_HINT =
            "create one with 'holdfast access export -i INVENTORY -o access.yml' and pass it with '--policy access.yml'";

    @Option(
            names = "--format",
            paramLabel = "console|json|csv",
            description = "Output format (default: from the extension of FILE, or console)",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private String format = "";

    @Option(
            names = "--if",
            paramLabel = "FILE",
            description = "Show who would gain and lose what if each cluster matched the access list in this file")
    @NotRepeated
    private @Nullable Path assumed;

    @Mixin
    private ResultOptions result = new ResultOptions();

    @Mixin
    private AccessOptions options;

    private final Terminal terminal;

    AccessDiffCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        String outputFormat = result.format(format, new Formats());
        Optional<OutputFile> file = result.file();
        if (assumed != null) {
            return whatIf(assumed, terminal, outputFormat, file);
        }
        List<Host> hosts = options.hosts();
        if (hosts.stream()
                .allMatch(host -> host.policy().get(PolicyKeys.ACCESS_LISTS).isEmpty())) {
            throw new UsageError("the policy has no access list; " + EXPORT_HINT);
        }
        AccessRun run = options.query(hosts).withKnownLists();
        List<AccessRun.Compared> found = run.diff();
        String text = switch (outputFormat) {
            case "json" -> AccessReport.diff(run, found);
            case "csv" -> AccessReport.diffCsv(found);
            default -> ResultOptions.render(terminal, file, shown -> new AccessView(shown).diff(run, found));
        };
        boolean written = result.put(terminal, file, text);
        if (outputFormat.equals("csv") || file.isPresent()) {
            new AccessView(terminal).printProblems(run);
        }
        List<AccessRun.Compared> unlisted =
                found.stream().filter(AccessRun.Compared::unlisted).toList();
        if (!unlisted.isEmpty()) {
            terminal.err()
                    .line(
                            "holdfast: the policy has no access list for %s; %s",
                            unlisted.stream().map(one -> one.cluster().name()).collect(Collectors.joining(", ")),
                            EXPORT_HINT);
            return ExitCode.USAGE;
        }
        if (!written || !run.complete()) {
            return ExitCode.INCOMPLETE;
        }
        return found.stream().allMatch(one -> one.differences().isEmpty()) ? ExitCode.OK : ExitCode.NEGATIVE;
    }

    private int whatIf(Path list, Terminal screen, String outputFormat, Optional<OutputFile> file)
            throws InterruptedException {
        Problems problems = new Problems();
        Policy wanted = Policies.read(List.of(list), problems).base();
        problems.throwIfAny();
        if (wanted.get(PolicyKeys.ACCESS_LISTS).isEmpty()) {
            throw new UsageError(
                    "--if: %s has no access list; create one with 'holdfast access export -o FILE'".formatted(list));
        }
        List<AccessList> lists = wanted.get(PolicyKeys.ACCESS_LISTS);
        WhatIf changed = WhatIf.withPolicy(
                options.query(options.hosts(), policy -> policy.with(PolicyKeys.ACCESS_LISTS, lists)),
                (known, policy) -> ConfigEdit.matching(
                        policy.accessList(known)
                                .orThrow()
                                .orElseThrow(() ->
                                        new IllegalArgumentException(list + " has no access list for this cluster")),
                        known.files().config()));
        String text = switch (outputFormat) {
            case "json" -> AccessReport.whatIf(changed);
            case "csv" -> ImpactReport.csv(changed);
            default ->
                ResultOptions.render(screen, file, shown -> {
                    new AccessView(shown).unplaced(changed.run());
                    new AccessView(shown).impacts(changed, true);
                });
        };
        boolean written = result.put(screen, file, text);
        if (outputFormat.equals("csv") || file.isPresent()) {
            new AccessView(screen).printProblems(changed.run());
        }
        if (!written || !changed.run().complete()) {
            return ExitCode.INCOMPLETE;
        }
        return changed.impacts().stream().allMatch(AccessImpact::isEmpty) ? ExitCode.OK : ExitCode.NEGATIVE;
    }
}
