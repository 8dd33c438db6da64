package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.ProgramCopy;
import holdfast.lab.container.ExecOutcome;
import holdfast.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs holdfast as a process without a terminal, in a project directory of the scenario. Its history, settings and SSH
 * configuration are in the workspace, so the owner's are neither read nor changed.
 */
public final class Holdfast implements AutoCloseable {

    /** The launcher of this clone. It needs the JAR, which {@code ./verify --against} builds. */
    static final String LAUNCHER_PROPERTY = "holdfast.acceptance.launcher";

    private static final int UNKNOWN_RESULTS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(45);

    /** A test machine is often overloaded, which delays corosync and makes clock measurements imprecise. */
    private static final String TOLERANCES = "cluster: { max_latency_ms: 60000 }\ntime: { max_skew_ms: 20000 }\n";

    private final TestCluster cluster;
    private final Client client;
    private final Workspace home;
    private final List<Process> started = new ArrayList<>();
    private final List<Holdfast> colleagues = new ArrayList<>();
    private boolean usesProject;
    private Path key;

    Holdfast(TestCluster cluster, Client client, Path directory) {
        this.cluster = cluster;
        this.client = client;
        home = new Workspace(directory);
        key = cluster.privateKey();
        home.write("project/.keep", "");
        home.write("inventory.yml", inventory());
        usePolicy("");
    }

    private String inventory() {
        StringBuilder yaml = new StringBuilder("all:\n  vars: { ansible_user: root }\n  hosts:\n");
        for (Node node : cluster.nodes()) {
            yaml.append("    '%s': { ansible_host: '%s' }\n".formatted(node.name(), node.address()));
        }
        return yaml.toString();
    }

    /** Returns another person's holdfast, with its own history and an empty directory for a clone of the project. */
    public Holdfast colleague(String name) {
        Holdfast other = new Holdfast(cluster, client, home.directory().resolve(name));
        other.usesProject = true;
        colleagues.add(other);
        try {
            Files.delete(other.home.directory().resolve("project/.keep"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return other;
    }

    /** Logs in with this key from now on. */
    public void useKey(Path privateKey) {
        key = privateKey;
    }

    /** The directory of this scenario, for files that it gives to holdfast. */
    public Workspace files() {
        return home;
    }

    /** Sets the policy of the following commands. It must not have the keys {@code cluster} and {@code time}. */
    public void usePolicy(String yaml) {
        home.write("policy.yml", TOLERANCES + yaml + "\n");
    }

    /** Lets the following commands plan a maintenance in a cluster that has no spare vote. */
    public void requireNoSpareVote() {
        home.write("policy.yml", TOLERANCES.replace("cluster: {", "cluster: { min_margin: 0,"));
    }

    /**
     * Writes a trusted project with this policy, and settings for the login. Commands then need no options, so they can
     * run with {@link #runOffline} just as holdfast has printed them.
     */
    public void useProject(String policy) {
        usesProject = true;
        String tolerances = TOLERANCES
                .lines()
                .filter(line -> !("\n" + policy).contains("\n" + line.substring(0, line.indexOf(' '))))
                .collect(Collectors.joining("\n", "", "\n"));
        home.write("project/policy.yml", tolerances + policy + "\n");
        home.write("project/inventory.yml", inventory());
        home.write("project/holdfast.yml", "inventory: inventory.yml\npolicy: policy.yml\n");
        home.write(
                "config/holdfast/config.yml",
                "trust: '%s'\nssh_config: '%s'\nprivate_key: '%s'\ntime_factor: 3\n"
                        .formatted(home.directory().resolve("project"), client.sshConfig(), key));
    }

    /** Runs {@code init}. The following commands use the inventory and the policy that it has written. */
    public Invocation init(String... options) {
        usesProject = true;
        List<String> words =
                new ArrayList<>(List.of("init", "root@" + cluster.first().address(), "--yes", "--trust"));
        words.addAll(List.of(
                "--known-hosts",
                cluster.workspace().directory().resolve("known_hosts").toString()));
        for (Node node : cluster.nodes()) {
            words.addAll(List.of("--address", node.name() + "=" + node.address()));
        }
        words.addAll(List.of(options));
        Invocation init = run(words.toArray(String[]::new));
        assertThat(init.code()).as(init.out() + init.err()).isIn(0, UNKNOWN_RESULTS);
        home.write("project/policy.yml", home.read("project/policy.yml") + TOLERANCES);
        return init;
    }

    /** Runs {@code init} as an owner does: with an administrator account, and this machine as the admin network. */
    public void initWithAdministrator() {
        init(
                "--approve-access",
                "--admin-network=" + cluster.first().controllerAddress(),
                "--admin-user",
                CleanUp.ADMINISTRATOR,
                "--backup-to=none",
                "--update-channel=none",
                "--mail=none");
    }

    /** Runs a command that connects to the nodes, and requires an exit code. */
    public Invocation expect(int code, String... words) {
        Invocation run = run(words);
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    /** Runs a command that connects to the nodes. Adds the options for the inventory and the login. */
    public Invocation run(String... words) {
        return start(words).finish();
    }

    /** Runs a command that takes no inventory. */
    public Invocation runOffline(String... words) {
        return launch(List.of(words)).finish();
    }

    /** Scans with these checks, and returns the report. */
    public Invocation scan(String checks) {
        return run("scan", "--checks", checks, "--format", "json");
    }

    /** As {@link #run}, but does not wait. */
    public Running start(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-F", client.sshConfig().toString()));
        all.addAll(List.of("--private-key", key.toString(), "--time-factor", "3"));
        if (!usesProject) {
            all.addAll(List.of("-i", home.directory().resolve("inventory.yml").toString()));
            all.addAll(
                    List.of("--policy", home.directory().resolve("policy.yml").toString()));
        }
        return launch(all);
    }

    private Running launch(List<String> words) {
        String name = "holdfast-" + (started.size() + 1);
        // If the suite is killed, holdfast must not change a node during the next run's clean-up.
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
        command.addAll(program());
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.directory().resolve("project").toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(home.directory().resolve(name + ".out").toFile())
                .redirectError(home.directory().resolve(name + ".err").toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.matches("(HOLDFAST|ANSIBLE|SSH)_.*"));
        environment.put("XDG_STATE_HOME", home.directory().resolve("state").toString());
        environment.put("XDG_CONFIG_HOME", home.directory().resolve("config").toString());
        cluster.workspace().log("holdfast " + String.join(" ", words));
        try {
            started.add(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Running(started.getLast(), name);
    }

    /** Maven runs the tests before it builds the JAR, so the scenarios on container nodes use a copy of the classes. */
    static List<String> program() {
        String launcher = System.getProperty(LAUNCHER_PROPERTY);
        return launcher == null ? ProgramCopy.get().command() : List.of(launcher);
    }

    /** A command that was started. */
    public final class Running {

        private final Process process;
        private final String name;

        private Running(Process process, String name) {
            this.process = process;
            this.name = name;
        }

        public boolean isAlive() {
            return process.isAlive();
        }

        /** Whether its progress has had this text so far. */
        public boolean hasPrinted(String text) {
            return home.read(name + ".err").contains(text);
        }

        /** Ends the process with SIGKILL, so that it cannot react. */
        public Invocation kill() {
            process.destroyForcibly();
            return finish();
        }

        /** Waits for the end of a command that reboots nodes, and restarts those that stay off. */
        public Invocation finishAfterReboots() {
            Await.within(LIMIT, "holdfast has ended", () -> {
                cluster.watchNodes();
                return !process.isAlive();
            });
            return finish();
        }

        public Invocation finish() {
            Await.within(LIMIT, "holdfast has ended", () -> !process.isAlive());
            ExecOutcome outcome = cluster.workspace()
                    .logged(
                            "output of holdfast, also in " + home.directory().resolve(name + ".out"),
                            () -> new ExecOutcome(
                                    process.exitValue(), home.read(name + ".out"), home.read(name + ".err")));
            return new Invocation(
                    outcome.exit(),
                    outcome.out(),
                    outcome.err(),
                    Program.in(home.directory().resolve("state/holdfast")));
        }
    }

    /** A failed scenario can leave a command running, which must not change a node during the clean-up. */
    @Override
    public void close() {
        colleagues.forEach(Holdfast::close);
        // For a process that ended long ago, onExit would wait for whichever process has its ID now.
        started.stream()
                .filter(Process::isAlive)
                .forEach(process -> process.destroyForcibly().onExit().join());
    }
}
