package holdfast.cli;

import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.ColourOption;
import holdfast.cli.options.RunOptions;
import holdfast.cli.settings.Settings;
import holdfast.lab.embedded.PracticeCluster;
import holdfast.store.ExecutableDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Three practice nodes in this process, and a real scan of them. */
@Command(
        name = "demo",
        description = "Starts three practice nodes on this machine, with faults, and scans them over SSH.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:all worked; the nodes have faults, and the scan found them",
            "3:the scan could not tell something"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast demo",
            "  holdfast demo --keep    # keep the nodes up, to try fix and other commands on them"
        })
final class DemoCommand implements Callable<Integer> {

    @Option(names = "--keep", description = "keep the nodes up until Ctrl-C")
    private boolean keep;

    @Option(
            names = {"-v", "--verbose"},
            description = "show the evidence of each finding")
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
        if (!PracticeCluster.hasPerlLibrary()) {
            throw new UsageError(
                    "the demo cannot start: its simulated nodes need Perl's standard library (real scans do not). On Debian: apt install perl");
        }
        try {
            // The simulated nodes' commands are scripts in a temporary directory.
            System.setProperty("java.io.tmpdir", ExecutableDirectory.temporary().toString());
        } catch (IOException e) {
            throw new UsageError("the demo cannot start: " + e.getMessage());
        }
        try (PracticeCluster cluster = PracticeCluster.start(3).withDemoFaults()) {
            cluster.closeAtExit();
            terminal.out()
                    .println("A practice cluster of three nodes runs in this process, on 127.0.0.1. Each has faults.");
            terminal.out().println("This is a real scan over SSH; the nodes' answers follow those of genuine ones.");
            terminal.out().println();
            List<String> where = List.of(
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString());
            List<String> words = new ArrayList<>(where);
            words.add(0, "scan");
            String again = program + " " + String.join(" ", words);
            // Practice nodes are no part of anybody's history.
            words.addAll(List.of("--store", "none", "--called-as", keep ? again + " -u ops -b" : ""));
            if (verbose) {
                words.add("-v");
            }
            if (colours.off) {
                words.add("--no-color");
            }
            int code = Main.run(environment, words.toArray(String[]::new));
            terminal.out().println();
            // On a busy machine a node may answer too late for a check: it stays worth trying.
            if (code > 1 && !(keep && code == 3)) {
                return code;
            }
            if (keep) {
                terminal.out().println("The nodes stay up until Ctrl-C. Try in another terminal:");
                terminal.out().println("  %s -v".formatted(again));
                // Root would shut itself out: as root the plan says so.
                String fix = "%s fix %s -u ops -b".formatted(program, String.join(" ", where));
                terminal.out().println("  %s --check --diff     # what would be changed".formatted(fix));
                terminal.out().println("  %s                    # change it, after a question".formatted(fix));
                terminal.out()
                        .println("  %s quorum %s --without pve2    # may that node go now?"
                                .formatted(program, String.join(" ", where)));
                terminal.out()
                        .println("  %s access matrix %s    # who may do what, and through which entry"
                                .formatted(program, String.join(" ", where)));
                terminal.out()
                        .println("  %s token list %s    # whose tokens, what for, how old"
                                .formatted(program, String.join(" ", where)));
                terminal.out()
                        .println("  %s inventory discover pve1 -F %s    # find the cluster through one node"
                                .formatted(program, cluster.sshConfig()));
                terminal.out().println("  %s --since last    # twice: what is different now?".formatted(again));
                terminal.out().println("  %s report show last --format html -o practice.html".formatted(program));
                terminal.out()
                        .println("  %s history                    # the runs; what they changed, and back again:"
                                .formatted(program));
                terminal.out().println("  %s undo RUN -F %s".formatted(program, cluster.sshConfig()));
                terminal.out().flush();
                Thread.currentThread().join();
            }
            terminal.out()
                    .println("Next, fix them: %s demo --keep keeps the nodes up and says how.".formatted(program));
            terminal.out()
                    .println("Now your own nodes, root by key as ssh would log in; nothing is changed or installed:");
            terminal.out().println("  %s scan -i root@pve1.example.com,".formatted(program));
            terminal.out()
                    .println(
                            "  %s inventory discover root@pve1.example.com -o lab.yml     # its whole cluster, to be scanned"
                                    .formatted(program));
            return 0;
        }
    }
}
