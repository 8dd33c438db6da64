package holdfast.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.base.text.Shell;
import holdfast.cli.ProgramCopy;
import holdfast.lab.container.ExecOutcome;
import holdfast.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A copy of holdfast and of this machine's Java on a node, which an operator starts in an SSH session from this machine. */
public final class HoldfastOnNode implements AutoCloseable {
    public static final String DIRECTORY = "/opt/holdfast-acceptance";

    /** It prompts although its input is a pipe, and keeps its history and settings in {@link #DIRECTORY}. */
    public static final String PROGRAM = DIRECTORY + "/holdfast";

    /** Without a terminal, the end of a session does not end its programs. */
    private static final String END_PROGRAM =
            "pkill -f %s || :".formatted(Shell.quote("^" + DIRECTORY + "/.*/bin/java "));

    private final Workspace workspace;
    private final Client client;
    private final CleanUp cleanUp;
    private final Node node;
    private final Path key;
    private final List<Process> started = new ArrayList<>();

    /** Installs the copy, and records its removal. */
    public HoldfastOnNode(TestCluster cluster, Client client, CleanUp cleanUp, Node node) {
        this.workspace = cluster.workspace();
        this.client = client;
        this.cleanUp = cleanUp;
        this.node = node;
        this.key = cluster.privateKey();
        cleanUp.run(node, "rm -rf " + DIRECTORY);
        cleanUp.restore(node, "", "/root/.ssh/known_hosts");
        install();
    }

    private void install() {
        String javaHome = System.getProperty("java.home");
        ProgramCopy program = program();
        List<String> tar = new ArrayList<>(List.of("tar", "-chPf", "-", "--ignore-failed-read", "--exclude=src.zip"));
        for (String part : List.of("bin/java", "conf", "lib", "release")) {
            tar.add(javaHome + "/" + part);
        }
        program.jars().forEach(jar -> tar.add(jar.toString()));
        tar.add(program.cache().toString());
        String extract = "umask 022; mkdir -p %1$s/project && tar -x --no-same-owner --no-same-permissions -C %1$s"
                .formatted(DIRECTORY);
        workspace.run("sh", "-c", quoted(tar) + " | " + quoted(ssh("root", withKey(), extract)));

        String java = Shell.quote(DIRECTORY + javaHome + "/bin/java");
        assumeTrue(node.succeeds(java + " -version"), "this machine's Java does not run on the nodes");
        List<String> command = program.commandBelow(DIRECTORY, "-Dholdfast.stdin.terminal=true");
        String launcher = """
                #!/bin/sh
                cd %1$s/project || exit
                export XDG_STATE_HOME="${XDG_STATE_HOME:-%1$s/state}" XDG_CONFIG_HOME=%1$s/config
                exec %2$s -Dholdfast.program="$0" -Dholdfast.launcher="$0" %3$s "$@"
                """.formatted(DIRECTORY, java, quoted(command.subList(1, command.size())));
        node.write(PROGRAM, launcher);
        node.sh("chmod 755 " + PROGRAM);
    }

    /** Maven runs the tests before it builds the JAR, so the scenarios on container nodes use a copy of the classes. */
    private static ProgramCopy program() {
        String launcher = System.getProperty(Holdfast.LAUNCHER_PROPERTY);
        if (launcher == null) {
            return ProgramCopy.get();
        }
        // Java starts without a cache if the file is missing.
        Path jar = Path.of(launcher).resolveSibling("cli/target/holdfast.jar");
        return new ProgramCopy(List.of(jar), jar.resolveSibling("no-cache"));
    }

    private static String quoted(List<String> words) {
        return words.stream().map(Shell::quote).collect(Collectors.joining(" "));
    }

    private List<String> withKey() {
        return List.of("-o", "BatchMode=yes", "-i", key.toString());
    }

    private List<String> ssh(String user, List<String> options, String script) {
        List<String> words =
                new ArrayList<>(List.of("ssh", "-F", client.sshConfig().toString(), "-l", user));
        words.addAll(options);
        words.addAll(List.of(node.address(), script));
        return words;
    }

    /** Starts a shell script in a new session with the inventory's key. */
    public Session start(String user, String script) {
        return start(new ProcessBuilder(ssh(user, withKey(), script)), script);
    }

    /** Starts a shell script in a new session with a password. */
    public Session start(String user, String password, String script) {
        Path askPass = workspace.write("ask-pass", "#!/bin/sh\necho " + Shell.quote(password) + "\n");
        workspace.run("chmod", "700", askPass.toString());
        ProcessBuilder ssh = new ProcessBuilder(
                ssh(user, List.of("-o", "PubkeyAuthentication=no", "-o", "NumberOfPasswordPrompts=1"), script));
        ssh.environment().put("SSH_ASKPASS", askPass.toString());
        ssh.environment().put("SSH_ASKPASS_REQUIRE", "force");
        return start(ssh, script);
    }

    private Session start(ProcessBuilder ssh, String script) {
        cleanUp.run(node, END_PROGRAM);
        try {
            Path output = Files.createTempFile(workspace.directory(), "session-", ".out");
            workspace.log("session on %s: %s".formatted(node.name(), script));
            started.add(ssh.redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start());
            return new Session(started.getLast(), output.getFileName().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An operator's session. */
    public final class Session {
        private final Process process;
        private final String output;

        private Session(Process process, String output) {
            this.process = process;
            this.output = output;
        }

        /** Waits until the output has this many lines that start with a text, and returns the last of them. */
        public String awaitLine(String start, int count) {
            Await.within(
                    Node.PATIENCE,
                    "holdfast has printed: " + start,
                    () -> !process.isAlive() || lines(start).size() >= count);
            if (lines(start).size() < count) {
                throw new AssertionError(
                        "holdfast has ended without printing '%s':\n%s".formatted(start, finish().out()));
            }
            return lines(start).get(count - 1);
        }

        /** Returns the lines that start with a text, without their indentation. */
        public List<String> lines(String start) {
            return workspace
                    .read(output)
                    .lines()
                    .map(String::strip)
                    .filter(line -> line.startsWith(start))
                    .toList();
        }

        public ExecOutcome finish() {
            Await.within(Node.PATIENCE.multipliedBy(3), "the session has ended", () -> !process.isAlive());
            return workspace.logged(
                    "output of the session", () -> new ExecOutcome(process.exitValue(), workspace.read(output), ""));
        }
    }

    @Override
    public void close() {
        node.exec(END_PROGRAM);
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
