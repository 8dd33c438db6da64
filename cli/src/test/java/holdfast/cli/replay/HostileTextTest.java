package holdfast.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Clean;
import holdfast.cli.Invocation;
import holdfast.cli.Main;
import holdfast.cli.Program;
import holdfast.cli.console.Terminal;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.report.ReportFormat;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Text from a node cannot control the terminal, forge a line or fill the screen, in any output of any command. */
@Tag("slow")
final class HostileTextTest {

    /** Shows that the text has arrived in an output. */
    private static final String MARK = "EVIL";

    /** Hides text, rings the bell, starts a control sequence in one character, and reverses the text direction. */
    private static final String CONTROLS = MARK + "\033[8m\007\u009b\u202e\u2066";

    private static final String LINE_BREAKS = "\rFORGED\u2028FORGED\nFORGED";
    private static final String FLOOD = "W".repeat(12_000);

    /** A file that the advice puts into a command. */
    private static final String LONG_FILE = "/usr/bin/" + CONTROLS + "/long".repeat(1000);

    private static final Pattern OWN_COLOR = Pattern.compile("\033\\[(?:[012]|3\\d)(?:;(?:1|3\\d))?m");

    private static final Map<String, Pattern> FAULTS = Map.of(
            "a control character", Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}&&[^\n\t]]"),
            "a forged line", Pattern.compile("(?m)^FORGED"),
            "an uncut value", Pattern.compile("W{10000}"),
            "holdfast's own color as text", Pattern.compile("\\\\x1b\\[0m"));

    /** These print their result in colors on a terminal. */
    private static final List<String> VIEWS = List.of(
            "quorum --without pve2",
            "access matrix",
            "access can root@pam Sys.Modify /",
            "access failures",
            "token list",
            "firewall can 192.0.2.1 22");

    private static final List<String> OTHER_OUTPUTS = List.of(
            "status",
            "quorum --format json",
            "access matrix --format json",
            "access matrix --format csv",
            "access matrix --format html",
            "access export",
            "access failures --format json",
            "token list --format json",
            "firewall can 192.0.2.1 22 --format json");

    private final Recording recording = Recording.named(Replay.PVE9_FAULTY);
    private final List<String> faults = new ArrayList<>();
    private final List<String> reached = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void namesAndCommentsAreSafe() {
        String comment = CONTROLS + "%0D%0AFORGED" + FLOOD;
        Replay replay =
                edited(output -> output.edited(text -> text.replace("\"recorded\"", "\"c" + jsonControls() + "\"")
                        .replaceAll("(cluster_name(?::| \\(str\\) =)) recorded", "$1 c" + CONTROLS)
                        .replace("anna.admin", "anna" + CONTROLS)
                        .replace("!forever:0:0::", "!forever:0:0:" + comment + ":")
                        .replace("faults.conf", CONTROLS + ".conf")
                        .replace("/usr/bin/zless", LONG_FILE)
                        .replace("/mnt/nas/hf", "/mnt/" + CONTROLS)
                        .replace("rpcbind", CONTROLS)
                        .replace("# holdfast: ping", "# " + CONTROLS + FLOOD)));

        runEverything(replay, replay.program());

        assertThat(faults).isEmpty();
        assertThat(reached).contains("scan", "quorum --without pve2", "access matrix", "token list");
        assertThat(plain(replay.program(), "report", "show", "last"))
                .as("a command is quoted and complete")
                .contains("dpkg -S '%s'".formatted(Clean.line(LONG_FILE)));
    }

    @Test
    void unrecognizedLinesAreSafe() {
        String line = Matcher.quoteReplacement(CONTROLS + "\rFORGED" + FLOOD + "\n");
        Replay replay =
                edited(output -> output.edited(text -> text.replaceAll("(?m)(?<=.\n)(?<!finished\n)^(?=#= )", line)));

        runEverything(replay, replay.program());

        assertThat(faults).isEmpty();
        assertThat(reached).contains("scan");
    }

    @Test
    void errorsOfProbesAndConnectionsAreSafe() {
        String error = CONTROLS + LINE_BREAKS + FLOOD;
        Replay replay = edited(_ -> Recording.Output.of(1, "", error));
        Program program = replay.program().intercepting((method, arguments) -> {
            if (method.equals("open")
                    && arguments.getFirst() instanceof Target node
                    && node.host().equals("pve2")) {
                throw new NodeException(Phase.CONNECT, "%s", error);
            }
            return Optional.empty();
        });

        runEverything(replay, program);

        assertThat(faults).isEmpty();
        assertThat(reached).contains("scan", "quorum --without pve2", "access matrix", "token list");
    }

    /** A plan reads files, which a recording does not have. */
    @Test
    @Tag("integration")
    void planIsSafe() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            cluster.node(1)
                    .file("/etc/ssh/sshd_config.d/" + CONTROLS + ".conf", "PermitRootLogin yes\n")
                    .file(
                            "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf",
                            "# Written by holdfast\nMaxAuthTries 9\n%s\rFORGED yes\n".formatted(CONTROLS));
            List<String> words = new ArrayList<>(List.of("fix", "--check", "--diff", "-v", "--checks", "sshd.*"));
            words.addAll(TokenNodes.with(cluster));

            examineView("fix", Program.of(cluster), words.toArray(String[]::new));
        }

        assertThat(faults).isEmpty();
        assertThat(reached).contains("fix");
    }

    private static String jsonControls() {
        return CONTROLS.replace("\033", "\\u001b").replace("\007", "\\u0007");
    }

    /** Edits the output of every probe. The nodes still identify themselves, or nothing else would be evaluated. */
    private Replay edited(UnaryOperator<Recording.Output> edit) {
        NavigableMap<String, Recording.Node> nodes = new TreeMap<>();
        recording.nodes().forEach((name, node) -> {
            NavigableMap<String, Recording.Output> probes = new TreeMap<>(node.probes());
            probes.replaceAll((key, output) -> key.matches("(node|holdfast)\\..*") ? output : edit.apply(output));
            nodes.put(name, new Recording.Node(node.user(), node.key(), node.offered(), probes));
        });
        return new Replay("hostile", new Recording("", recording.recordedAt(), nodes), directory);
    }

    private void runEverything(Replay replay, Program program) {
        examine("scan", plain(program, replay.words("scan")));
        examine("scan -v", colored(program, replay.words("scan", "-v", "--all", "--since", "last")));
        // These are the two other screens of a scan, without the time of another scan.
        examine("report show", colored(program, "report", "show", "last"));
        examine("report show -v", plain(program, "report", "show", "last", "-v"));
        for (String command : VIEWS) {
            examineView(command, program, replay.words(command.split(" ")));
        }
        for (String command : OTHER_OUTPUTS) {
            examine(command, plain(program, replay.words(command.split(" "))));
        }
        List<String> stored = new ArrayList<>(List.of("history", "history export"));
        ReportFormat.labels().forEach(format -> stored.add("report show last --format " + format));
        for (String command : stored) {
            examine(command, plain(program, command.split(" ")));
        }
    }

    private void examineView(String command, Program program, String... words) {
        examine(command, plain(program, words));
        examine(command + " in colors", colored(program, words));
    }

    private void examine(String command, String output) {
        // CSV ends its lines with CR LF, and can start with a byte order mark.
        String text = command.contains("csv") ? output.replace("\r\n", "\n").replaceFirst("^\ufeff", "") : output;
        assertThat(text).as(command).doesNotContain("holdfast: internal error", "try: holdfast");
        if (text.contains(MARK)) {
            reached.add(command);
        }
        FAULTS.forEach((fault, pattern) -> {
            Matcher found = pattern.matcher(text);
            if (found.find()) {
                String before = text.substring(Math.max(0, found.start() - 100), found.start());
                faults.add("'%s' prints %s after: %s\n".formatted(command, fault, Clean.line(before)));
            }
        });
    }

    private static String plain(Program program, String... words) {
        Invocation result = program.run(words);
        return result.out() + result.err();
    }

    /** Returns what a color terminal receives, without holdfast's own colors. */
    private static String colored(Program program, String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream screen = new PrintStream(bytes, true, UTF_8);
        Main.run(program.environment(new Terminal(screen, screen, true, false, true, true, 100)), words);
        return OWN_COLOR.matcher(bytes.toString(UTF_8)).replaceAll("");
    }
}
