package holdfast.cli.access;

import holdfast.audit.query.AccessRun;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Choice;
import holdfast.cli.options.ResultOptions;
import holdfast.inventory.Host;
import holdfast.model.access.AccessList;
import holdfast.model.policy.Policies;
import holdfast.model.policy.PolicyKeys;
import holdfast.output.report.AccessReport;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Exports the current state as an access list. */
@Command(
        name = "export",
        sortOptions = false,
        description = {
            "Export the current users and permissions as a policy file.",
            "Includes the users, groups, tokens, roles and ACL entries of each cluster, but no secrets, passwords or second factors."
        },
        exitCodeList = {
            "0:exported",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a cluster could not be read and was omitted"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast access export -o access.yml",
            "  holdfast access diff --policy access.yml    # shows changes since the export",
            "  holdfast access export -l prod --format json | jq '.access.lists[0].tokens'"
        })
public final class AccessExportCommand implements Callable<Integer> {

    static final class Formats extends Choice.OfWords {
        Formats() {
            super("yaml", "json");
        }
    }

    @Option(
            names = "--format",
            paramLabel = "yaml|json",
            description = "Output format (default: from the extension of FILE, or yaml)",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private String format = "";

    @Mixin
    private ResultOptions result = new ResultOptions();

    @Mixin
    private AccessOptions options;

    private final Terminal terminal;

    AccessExportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        boolean json = result.format(format, new Formats()).equals("json");
        if (!json && result.extension().filter("json"::equals).isPresent()) {
            throw new UsageError(
                    "--output: a policy file ending in .json is read as JSON; use the extension .yml for YAML");
        }
        Optional<OutputFile> file = result.file();
        List<Host> hosts = options.hosts();
        AccessRun run = options.query(hosts);
        AccessView view = new AccessView(terminal);
        List<AccessList> lists = new ArrayList<>();
        boolean complete = run.polled().unplaced().isEmpty();
        view.printProblems(run);
        for (AccessRun.Exported one : run.export()) {
            switch (one.list()) {
                case Reading.Known<AccessList>(var list) -> lists.add(list);
                case Reading.Unknown<AccessList>(var why) -> {
                    complete = false;
                    terminal.err()
                            .line(
                                    "holdfast: %s was omitted from the export: %s",
                                    one.cluster().name(), why);
                }
            }
        }
        if (lists.isEmpty()) {
            terminal.err().line("holdfast: nothing was written: no cluster could be read");
            return ExitCode.INCOMPLETE;
        }
        String text = AccessReport.policy(run, lists, json);
        Optional<String> validate = validate(text, json, lists);
        if (validate.isPresent()) {
            terminal.err().line("holdfast: nothing was written: %s", validate.get());
            return ExitCode.INCOMPLETE;
        }
        return result.put(terminal, file, text) && complete ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    /**
     * Parses the output as a policy before it is written. Returns the reason if it would not be read back unchanged.
     */
    private static Optional<String> validate(String text, boolean json, List<AccessList> lists) {
        Problems problems = new Problems();
        Optional<Value> value =
                json ? Json.read("the access list", text, problems) : Yaml.read("the access list", text, problems);
        List<AccessList> read = value.map(
                        policy -> Policies.of(policy, problems).base().get(PolicyKeys.ACCESS_LISTS))
                .orElseGet(List::of);
        if (text.length() > Yaml.MAX_LENGTH) {
            return Optional.of(
                    "a policy file is limited to %d characters, but the export has %d; export one cluster at a time with -l"
                            .formatted(Yaml.MAX_LENGTH, text.length()));
        }
        if (!problems.isEmpty()) {
            return Optional.of(
                    "the export is not a valid policy: " + problems.list().get(0));
        }
        return read.equals(lists)
                ? Optional.empty()
                : Optional.of(
                        "the exported access list could not be read back unchanged; this is a bug, please report it");
    }
}
