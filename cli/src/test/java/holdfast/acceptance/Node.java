package holdfast.acceptance;

import holdfast.base.text.Shell;
import holdfast.lab.container.ExecOutcome;
import holdfast.remote.probe.ScriptFile;
import holdfast.testkit.Await;
import java.time.Duration;

/** A member of the test cluster. Commands run as root, in a session that does not depend on new logins. */
public final class Node {

    /** The limit only ends a hung scenario. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    private final RootSession session;
    private final Survey survey;
    private final Workspace workspace;

    Node(RootSession session, Survey survey, Workspace workspace) {
        this.session = session;
        this.survey = survey;
        this.workspace = workspace;
    }

    /** The name in Proxmox VE, and in the inventory that holdfast gets. */
    public String name() {
        return survey.name();
    }

    /** The address at which this machine reaches the node. */
    public String address() {
        return survey.address();
    }

    /** The address at which the other members reach the node. */
    public String clusterAddress() {
        return survey.one("cluster-address");
    }

    public int port() {
        return survey.port();
    }

    /** This machine's address, as the node sees it. */
    public String controllerAddress() {
        return survey.controllerAddress();
    }

    Survey survey() {
        return survey;
    }

    RootSession session() {
        return session;
    }

    /** Runs a shell script, whatever its exit status. */
    public ExecOutcome exec(String script) {
        return exec(script, script, "");
    }

    private ExecOutcome exec(String label, String script, String input) {
        connect();
        return workspace.logged(name() + "# " + label, () -> session.run(script, input));
    }

    private void connect() {
        Await.within(
                PATIENCE, "root can log in to " + name(), () -> session.open().isEmpty());
    }

    /** For output that is too long for the log. */
    String readUnlogged(String script) {
        connect();
        return output(script, session.run(script, ""));
    }

    public boolean succeeds(String script) {
        return exec(script).exit() == 0;
    }

    /** Runs a shell script with {@code set -e}, requires success, and returns its output without surrounding space. */
    public String sh(String script) {
        return sh(script, "");
    }

    /** Also passes an input, which is not logged. */
    public String sh(String script, String input) {
        return output(script, exec(script, "set -e\n" + script, input));
    }

    /** Calls a function in one of the kit's scripts. */
    String call(String file, String function, String... arguments) {
        StringBuilder call = new StringBuilder(function);
        for (String argument : arguments) {
            call.append(' ').append(Shell.quote(argument));
        }
        // An argument that is a script would fill the log.
        String label = file + ": " + call.toString().replaceAll("(?s)\n.*\n", " … ");
        return output(label, exec(label, ScriptFile.beside(Node.class, file) + call, ""));
    }

    private String output(String script, ExecOutcome outcome) {
        if (outcome.exit() != 0) {
            throw new AssertionError("%s: exit %d from: %s\n%s%s"
                    .formatted(name(), outcome.exit(), script, outcome.out(), outcome.err()));
        }
        return outcome.out().strip();
    }

    public void write(String path, String content) {
        sh("cat >" + Shell.quote(path), content);
    }

    public boolean has(String path) {
        return succeeds("test -e " + Shell.quote(path));
    }

    public boolean hasProgram(String program) {
        return succeeds("command -v " + Shell.quote(program));
    }

    /** Waits until a script succeeds. */
    public void await(String what, String script) {
        // The node repeats the script, which keeps the log short.
        String polling = "for attempt in $(seq 10); do (%s\n) >/dev/null 2>&1 && exit; sleep 0.5; done; exit 1"
                .formatted(script);
        Await.within(PATIENCE, what + " on " + name(), () -> succeeds(polling));
    }

    /** Starts an orderly reboot, and returns when root's session has ended. See {@link TestCluster#awaitNodes}. */
    public void reboot() {
        // The session can end before the command does, so its exit status means nothing.
        exec("systemctl reboot");
        Await.within(PATIENCE, name() + " has shut down", () -> !session.isOpen());
    }

    @Override
    public String toString() {
        return name();
    }
}
