package holdfast.acceptance;

import holdfast.base.problem.ProblemsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The program behind {@code ./verify --against}. It exits with 0 for a pass, 1 for a failure, and 2 for a refusal. */
@Command(name = "./verify --against")
final class AcceptanceRun implements Callable<Integer> {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(30);

    @Parameters(index = "0", paramLabel = "INVENTORY", description = "Inventory with all members of one test cluster")
    private String inventory = "";

    @Parameters(index = "1..*", paramLabel = "SCENARIO", description = "Run only these scenarios or classes")
    private String[] scenarios = {};

    @Option(
            names = "--restart",
            paramLabel = "COMMAND",
            description = "Shell command that starts the node HOLDFAST_NODE if it stays off")
    private String restart = "";

    private final Path launcher = Path.of(System.getProperty(Holdfast.LAUNCHER_PROPERTY, "holdfast"));
    private final Instant start = Instant.now();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new AcceptanceRun()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        try {
            Launcher junit = LauncherFactory.create();
            TestPlan plan = ScenarioSelection.plan(junit, List.of(scenarios));
            Workspace workspace = createWorkspace();
            try (TestCluster cluster =
                    ClusterOpener.open(inventory, workspace, new RestartCommand(restart, RESTART_DELAY, workspace))) {
                return run(cluster, junit, plan) ? 0 : 1;
            }
        } catch (RefusedException | ProblemsException e) {
            System.err.println("verify: " + e.getMessage());
            return 2;
        }
    }

    private boolean run(TestCluster cluster, Launcher junit, TestPlan plan) {
        Workspace workspace = cluster.workspace();
        System.out.println("verify: testing the cluster %s; the log is %s"
                .formatted(cluster.marker().cluster(), workspace.logFile()));
        ResultTable table = new ResultTable(System.out::println, workspace::log);
        CleanUp cleanUp = new CleanUp(cluster);
        if (cleanUp.isPending()) {
            table.add("Clean-up after a killed run", cleanUp.finish());
        }
        Map<String, String> description = describe(cluster);

        Scenario.runOn(cluster);
        junit.execute(plan, table);

        String result = table.render(description, Duration.between(start, Instant.now()));
        System.out.println("\n" + result);
        System.out.println("verify: this result has no addresses or secrets, and is saved in "
                + workspace.write("result.md", result));
        if (table.hasFailure()) {
            System.out.println("verify: FAILED. For the causes, search for FAILED in " + workspace.logFile());
        } else if (!table.isSuccess()) {
            System.out.println("verify: no scenario could run on this cluster. The table has the reasons.");
        }
        return table.isSuccess();
    }

    private Map<String, String> describe(TestCluster cluster) {
        String clone = launcher.toAbsolutePath().resolveSibling(".").toString();
        String commit = cluster.workspace()
                .run("git", "-C", clone, "describe", "--always", "--dirty", "--exclude=*")
                .out()
                .strip();
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put("Date", LocalDate.ofInstant(start, ZoneOffset.UTC).toString());
        rows.put(
                "holdfast",
                "commit %s, on Java %d".formatted(commit, Runtime.version().feature()));
        rows.put("Scenarios", scenarios.length == 0 ? "all" : "a selection");
        rows.putAll(Versions.of(cluster.fromEveryNode(node -> new Survey(node.call("versions.sh", "versions")))));
        return rows;
    }

    /** The log has addresses, and the secrets of test accounts. */
    private Workspace createWorkspace() throws IOException {
        Path runs = Files.createDirectories(launcher.toAbsolutePath().resolveSibling(".holdfast/acceptance"));
        String time = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z-'").format(start.atOffset(ZoneOffset.UTC));
        return new Workspace(Files.createTempDirectory(
                runs, time, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
    }
}
