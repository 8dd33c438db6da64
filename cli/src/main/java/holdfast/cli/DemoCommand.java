package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Settings;
import holdfast.lab.embedded.EmbeddedCluster;
import holdfast.lab.embedded.EmbeddedNode;
import holdfast.output.store.ExecutableDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts three simulated nodes in this process and runs real commands against them. */
@Command(
        name = "demo",
        description = "Scan and fix three simulated nodes on this machine.",
        exitCodeList = {"0:success", "3:a command of the demo did not end as expected"},
        footer = {
            "",
            "Examples:",
            "  holdfast demo",
            "  holdfast demo --keep    # keep the nodes running to try fix and other commands"
        })
final class DemoCommand implements Callable<Integer> {

    @Option(names = "--keep", description = "Only scan, and keep the nodes running until Ctrl-C")
    @NotRepeated
    private boolean keep;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show the evidence for each finding")
    @NotRepeated
    private boolean verbose;

    private final Environment environment;
    private final Terminal terminal;

    DemoCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.setProperty(Settings.PROPERTY, "none");
        String program = ProgramName.asTyped();
        prepare();
        try (EmbeddedCluster<EmbeddedNode> cluster = EmbeddedCluster.healthy(3)) {
            cluster.closeAtExit();

            List<String> where = List.of(
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString(),
                    // The group_vars next to an ansible.cfg could redirect the fixes to real hosts.
                    "--no-ansible-config");
            List<String> options = new ArrayList<>(where);
            // As root, the plan would refuse the changes that lock root out.
            options.addAll(List.of("-u", "ops", "-b"));
            if (verbose) {
                options.add("-v");
            }
            if (keep) {
                cluster.addDemoFaults();
                return keepRunning(program, where, options, cluster);
            }
            if (!new DemoTour(environment, cluster, options).run()) {
                return ExitCode.INCOMPLETE;
            }
            terminal.out().line("To try your own commands on these nodes: %s demo --keep", program);
            terminal.out().line("To scan a real node, which changes nothing: %s scan root@HOST", program);
            return ExitCode.OK;
        }
    }

    private int keepRunning(
            String program, List<String> where, List<String> options, EmbeddedCluster<EmbeddedNode> cluster)
            throws InterruptedException {
        terminal.out().line("This is a real scan, over SSH, of three simulated nodes with deliberate faults.");
        terminal.out().blankLine();
        String scanCommand = program + " scan " + String.join(" ", where);
        // Keep simulated nodes out of the user's history.
        List<String> words =
                new ArrayList<>(List.of("scan", "--store", "none", "--called-as", scanCommand + " -u ops -b"));
        words.addAll(options);
        int code = Main.run(environment, words.toArray(String[]::new));
        // On a busy machine a check may time out, but the nodes are still usable.
        if (code <= ExitCode.NEGATIVE || code == ExitCode.INCOMPLETE) {
            terminal.out().blankLine();
            suggest(program, scanCommand, where, cluster);
            terminal.out().flush();
            Thread.currentThread().join();
        }
        return code;
    }

    private static void prepare() throws InterruptedException {
        if (!EmbeddedCluster.hasPerlLibrary()) {
            throw new UsageError(
                    "cannot start the demo: the simulated nodes require Perl's standard library (real scans do not). On Debian: apt install perl");
        }
        try {
            // The simulated nodes' commands are scripts in a temporary directory.
            System.setProperty("java.io.tmpdir", ExecutableDirectory.temporary().toString());
        } catch (IOException e) {
            throw new UsageError("cannot start the demo: " + e.getMessage());
        }
    }

    private void suggest(
            String program, String scanCommand, List<String> where, EmbeddedCluster<EmbeddedNode> cluster) {
        terminal.out().line("The nodes keep running until you press Ctrl-C. Try these in another terminal:");
        terminal.out().line("  %s -v", scanCommand);

        String fix = "%s fix %s -u ops -b".formatted(program, String.join(" ", where));
        terminal.out().line("  %s --check --diff     # preview the changes", fix);
        terminal.out().line("  %s                    # apply them after confirmation", fix);
        terminal.out()
                .line(
                        "  %s quorum %s --without pve2    # is it safe to take pve2 down?",
                        program, String.join(" ", where));
        terminal.out()
                .line(
                        "  %s access matrix %s    # effective permissions and their ACL entries",
                        program, String.join(" ", where));
        terminal.out()
                .line(
                        "  %s token list %s    # API tokens with owner, purpose and age",
                        program, String.join(" ", where));
        terminal.out()
                .line(
                        "  %s inventory discover pve1 -F %s    # discover the cluster from one node",
                        program, cluster.sshConfig());
        terminal.out().line("  %s --since last    # run twice to see what changed", scanCommand);
        terminal.out().line("  %s report show last --format html -o demo.html", program);
        terminal.out().line("  %s history                    # list the runs; to undo one:", program);
        terminal.out().line("  %s undo RUN -F %s", program, cluster.sshConfig());
    }
}
