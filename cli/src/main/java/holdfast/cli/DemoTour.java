package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.lab.embedded.EmbeddedCluster;
import holdfast.lab.embedded.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the demo's commands against its simulated nodes.
 *
 * @param options those that every command gets, and that are not printed
 */
record DemoTour(Environment environment, EmbeddedCluster<EmbeddedNode> cluster, List<String> options) {
    private static final String FIX = "fix --tags sshd,firewall --yes";

    /** Returns whether each command ended as the text above it says. */
    boolean run() throws IOException {
        EmbeddedNode first = cluster.node(1);
        first.file(
                        "/etc/ssh/sshd_config",
                        first.read("/etc/ssh/sshd_config")
                                .replace("PasswordAuthentication no", "PasswordAuthentication yes"))
                .file("/state/pve-firewall", "inactive")
                .file(
                        "/state/journal",
                        "%d.0 pve1 sshd[900]: Accepted publickey for ops from 127.0.0.1 port 50000 ssh2\n"
                                .formatted(environment.now().getEpochSecond()));

        Files.writeString(policy(), "firewall: { admin_networks: [192.0.2.0/24] }\n");
        if (!step(
                "Real commands, over SSH, against three simulated nodes on this machine.", "scan", ExitCode.NEGATIVE)) {
            return false;
        }
        first.refuseLoginsWhile(
                () -> !first.matching("/etc/ssh/sshd_config.d/00-holdfast-*").isEmpty());
        boolean isRolledBack = step(
                "Try one fix. The demo makes pve1 refuse new logins after the change.",
                "fix --tags sshd --yes",
                ExitCode.CHANGE_FAILED);
        first.refuseLoginsWhile(() -> false);
        return isRolledBack
                && step("pve1 behaves normally again. Fix SSH and the firewall.", FIX, ExitCode.OK)
                && step("A second run changes nothing.", FIX, ExitCode.OK)
                && step("Can the cluster spare pve2 for a reboot?", "quorum --without pve2", ExitCode.OK);
    }

    private Path policy() {
        return cluster.directory().resolve("demo.yml");
    }

    private boolean step(String comment, String command, int expected) {
        Terminal terminal = environment.terminal();
        terminal.out().line("# %s", comment);
        terminal.out().line(terminal.bold("$ holdfast " + command));
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(options);
        words.addAll(List.of("--policy", policy().toString()));
        if (!words.getFirst().equals("quorum")) {
            words.addAll(List.of("--store", "none", "--called-as", ""));
        }
        // The journals stay in the cluster's directory, which is deleted with it.
        int code = Main.run(environment.withState(cluster.directory().resolve("state")), words.toArray(String[]::new));
        terminal.out().blankLine();
        if (code != expected) {
            terminal.err()
                    .line(
                            "holdfast: the demo stopped, because that command exited with %d instead of %d. If this machine is busy, try again later.",
                            code, expected);
        }
        return code == expected;
    }
}
