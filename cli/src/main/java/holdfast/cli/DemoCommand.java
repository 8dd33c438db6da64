package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.ColourOption;
import holdfast.cli.options.RunOptions;
import holdfast.cli.settings.Settings;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.store.ExecutableDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts three simulated nodes in this process and runs a real scan against them. */
@Command(
        name = "demo",
        description = "Start three misconfigured simulated nodes locally and scan them over SSH.",
        exitCodeList = {"0:success: the scan found the problems built into the demo", "3:some results are unknown"},
        footer = {
            "",
            "Examples:",
            "  holdfast demo",
            "  holdfast demo --keep    # keep the nodes running to try fix and other commands"
        })
final class DemoCommand implements Callable<Integer> {

    @Option(names = "--keep", description = "Keep the nodes running until Ctrl-C")
    private boolean keep;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show the evidence for each finding")
    private boolean verbose;

    @Mixin
    private ColourOption colours = new ColourOption();

    private final Environment environment;
    private final Terminal terminal;

    DemoCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.setProperty(Settings.PROPERTY, "none");
        String program = RunOptions.program();
        prepare();
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.closeAtExit();
            terminal.out()
                    .println("Started a simulated three-node cluster on 127.0.0.1. Each node has deliberate problems.");
            terminal.out()
                    .println("This is a real scan over SSH; the nodes' output is modeled on real Proxmox VE nodes.");
            terminal.out().println();
            List<String> where = List.of(
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString());
            List<String> words = new ArrayList<>(where);
            words.add(0, "scan");
            String scanCommand = program + " " + String.join(" ", words);
            // Keep simulated nodes out of the user's history.
            words.addAll(List.of("--store", "none", "--called-as", keep ? scanCommand + " -u ops -b" : ""));
            if (verbose) {
                words.add("-v");
            }
            if (colours.off) {
                words.add("--no-color");
            }
            int code = Main.run(environment, words.toArray(String[]::new));
            terminal.out().println();
            // On a busy machine a check may time out, but the nodes are still usable.
            if (code > ExitCode.NEGATIVE && !(keep && code == ExitCode.INCOMPLETE)) {
                return code;
            }
            if (keep) {
                suggest(program, scanCommand, where, cluster);
                terminal.out().flush();
                Thread.currentThread().join();
            }
            nextSteps(program);
            return ExitCode.OK;
        }
    }

    private static void prepare() throws InterruptedException {
        if (!SimulatedCluster.hasPerlLibrary()) {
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

    private void nextSteps(String program) {
        terminal.out()
                .println("To try fixing these problems, keep the nodes running: %s demo --keep".formatted(program));
        terminal.out().println("To scan your own nodes (uses your SSH key; nothing is changed or installed):");
        terminal.out().println("  %s scan -i root@pve1.example.com,".formatted(program));
        terminal.out()
                .println(
                        "  %s inventory discover root@pve1.example.com -o lab.yml     # inventory for the entire cluster"
                                .formatted(program));
    }

    private void suggest(String program, String scanCommand, List<String> where, SimulatedCluster cluster) {
        terminal.out().println("The nodes keep running until you press Ctrl-C. Try these in another terminal:");
        terminal.out().println("  %s -v".formatted(scanCommand));
        // Log in as ops: as root, the plan would refuse the changes that lock root out.
        String fix = "%s fix %s -u ops -b".formatted(program, String.join(" ", where));
        terminal.out().println("  %s --check --diff     # preview the changes".formatted(fix));
        terminal.out().println("  %s                    # apply them after confirmation".formatted(fix));
        terminal.out()
                .println("  %s quorum %s --without pve2    # is it safe to take pve2 down?"
                        .formatted(program, String.join(" ", where)));
        terminal.out()
                .println("  %s access matrix %s    # effective permissions and their ACL entries"
                        .formatted(program, String.join(" ", where)));
        terminal.out()
                .println("  %s token list %s    # API tokens with owner, purpose and age"
                        .formatted(program, String.join(" ", where)));
        terminal.out()
                .println("  %s inventory discover pve1 -F %s    # discover the cluster from one node"
                        .formatted(program, cluster.sshConfig()));
        terminal.out().println("  %s --since last    # run twice to see what changed".formatted(scanCommand));
        terminal.out().println("  %s report show last --format html -o demo.html".formatted(program));
        terminal.out().println("  %s history                    # list the runs; to undo one:".formatted(program));
        terminal.out().println("  %s undo RUN -F %s".formatted(program, cluster.sshConfig()));
    }
}
