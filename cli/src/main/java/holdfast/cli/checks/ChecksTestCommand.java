package holdfast.cli.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.checkfile.CaseResult;
import holdfast.audit.checkfile.DataCheck;
import holdfast.audit.framework.Framework;
import holdfast.audit.framework.FrameworkFile;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.text.Plural;
import holdfast.checks.Library;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.CheckFiles;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.scan.HostArguments;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Validates check files, runs their test cases, and shows what they read on a node. */
@Command(
        name = "test",
        sortOptions = false,
        description =
                "Validate check and framework files, run their test cases, and optionally run the checks on a node.",
        exitCodeList = {
            "0:the files are valid and everything passed",
            "1:a test case failed, or a check fails on a node",
            "2:usage error or invalid file; no node was contacted",
            "3:a node is unreachable or a result is unknown"
        },
        footer = {
            "",
            "With --on, the commands in the files run as root on the node. No fix is applied, and nothing is stored in the history.",
            "",
            "Examples:",
            "  holdfast checks test checks.d/site.crontab.yml",
            "  holdfast checks test checks.d --on pve1"
        })
final class ChecksTestCommand implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "Check or framework file, or a directory of them")
    private List<Path> paths = new ArrayList<>();

    @Option(
            names = "--on",
            paramLabel = "NODE",
            split = ",",
            description =
                    "Also show each fact's value and the result on this host or group, or on [USER@]HOST (repeatable)")
    @NotRepeated
    private List<String> on = new ArrayList<>();

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private Connections ssh;

    @Mixin
    private ForksOption forks = new ForksOption();

    private final Environment environment;

    ChecksTestCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        CheckRegistry builtIn = environment.builtInChecks().get();
        Problems problems = new Problems();
        CheckFiles files = new CheckFiles(paths, problems);
        Settings settings = Settings.ofProcess();
        if (!on.isEmpty()) {
            files.requireSafe(settings);
        }
        List<DataCheck> checks = files.readForAllFrameworks(builtIn);
        List<DataCheck> installed = files.requireUniqueIn(CheckSources.directories(settings, List.of()), checks);
        problems.throwIfAny();
        if (!files.frameworks().isEmpty()) {
            validate(files.frameworks(), builtIn, Stream.concat(checks.stream(), installed.stream()));
        }
        if (!files.advisories().isEmpty()) {
            print(Plural.count(files.advisories().size(), "advisory is", "advisories are") + " valid");
        }
        if (checks.isEmpty()
                && on.isEmpty()
                && files.frameworks().size() + files.advisories().size() > 0) {
            return ExitCode.OK;
        }
        if (checks.isEmpty()) {
            throw new UsageError("no checks were found; name a check file, or a directory with *.yml or *.yaml files");
        }
        if (on.isEmpty()) {
            return runCases(checks);
        }
        ssh.options.validate();
        List<Host> hosts = inventory.select(HostArguments.of("--on", on).load(inventory, builtIn));
        CheckSources.validate(checks, hosts);
        int cases = runCases(checks);
        return ExitCode.combine(cases, runOn(hosts, checks));
    }

    private void validate(List<FrameworkFile.Source> sources, CheckRegistry builtIn, Stream<DataCheck> checks) {
        CheckRegistry registry =
                builtIn.with(checks.filter(one -> builtIn.find(one.check().id()).isEmpty())
                        .map(CheckSources::custom)
                        .toList());
        List<String> names = sources.stream().map(FrameworkFile.Source::name).toList();
        for (Framework framework :
                Library.read(names, registry, sources).addTo(registry, names).frameworks()) {
            print("framework %s: valid, %s with %s"
                    .formatted(
                            framework.name(),
                            Plural.count(framework.controls().size(), "control"),
                            Plural.count(framework.checks().size(), "check")));
        }
    }

    private int runCases(List<DataCheck> checks) {
        int passed = 0;
        int failed = 0;
        for (DataCheck check : checks) {
            List<CaseResult> results = check.runCases();
            List<CaseResult> wrong =
                    results.stream().filter(result -> !result.passed()).toList();
            print("%s: %s"
                    .formatted(
                            check.check().id(),
                            results.isEmpty()
                                    ? "valid, no test cases"
                                    : "%d of %s passed"
                                            .formatted(
                                                    results.size() - wrong.size(),
                                                    Plural.count(results.size(), "test case"))));
            wrong.forEach(result -> print("  %s: %s: expected %s, but the result is %s: %s"
                    .formatted(result.where(), result.name(), result.expected(), result.actual(), result.message())));
            check.fixNotes().forEach(note -> print("  note: " + note));
            passed += results.size() - wrong.size();
            failed += wrong.size();
        }
        if (checks.size() > 1) {
            print("%s, %s passed, %d failed"
                    .formatted(Plural.count(checks.size(), "check"), Plural.count(passed, "test case"), failed));
        }
        return failed == 0 ? ExitCode.OK : ExitCode.NEGATIVE;
    }

    private int runOn(List<Host> hosts, List<DataCheck> checks) throws InterruptedException {
        Notices notices = new Notices(environment, false);
        inventory.chosen().forEach(notices.once(false));
        Scan.Result result;
        try (Sessions sessions = ssh.sessions(hosts, notices)) {
            result = new Scan(
                            sessions,
                            checks.stream().<Check<?>>map(DataCheck::check).toList(),
                            forks.reads(),
                            notices.progress(),
                            new Templates(TemplatesIndex.class.getClassLoader()))
                    .forFix()
                    .run(ssh.assignments(hosts, notices, notices.once(false)));
        }
        int code = ExitCode.OK;
        for (int i = 0; i < result.nodes().size(); i++) {
            code = ExitCode.combine(
                    code, show(result.nodes().get(i), result.seen().get(i), result.clusters(), checks));
        }
        return code;
    }

    /** Prints a node's facts and results, and returns the exit code for them. */
    private int show(NodeResult node, Scan.Seen seen, List<ClusterResult> clusters, List<DataCheck> checks) {
        if (!(seen.source() instanceof Reading.Known<Source>(Source source))) {
            print("");
            print("%s could not be read: %s"
                    .formatted(
                            node.name(),
                            node.error().map(NodeResult.NodeError::message).orElse("no output")));
            return ExitCode.INCOMPLETE;
        }
        List<Finding> findings = Stream.concat(
                        node.findings().stream(),
                        clusters.stream()
                                .filter(cluster -> cluster.members().contains(node.name()))
                                .flatMap(cluster -> cluster.findings().stream()))
                .toList();
        int code = ExitCode.OK;
        for (DataCheck check : checks) {
            print("");
            print("%s on %s".formatted(check.check().id(), node.name()));
            check.trace(source, seen.assignment().policy()).forEach(line -> print("  " + line));
            for (Finding finding : findings) {
                if (finding.check().equals(check.check().id())) {
                    print("  result: %s: %s".formatted(finding.status().label(), finding.message()));
                    finding.advice().forEach(step -> print("  fix: " + step));
                    code = ExitCode.combine(
                            code,
                            finding.status() == Finding.Status.UNKNOWN
                                    ? ExitCode.INCOMPLETE
                                    : finding.status() == Finding.Status.FAIL ? ExitCode.NEGATIVE : ExitCode.OK);
                }
            }
        }
        return code;
    }

    private void print(String line) {
        environment.terminal().out().line(line);
    }
}
