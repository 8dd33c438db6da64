package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import holdfast.lab.container.ExecOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A Git repository, and runners that keep nothing. Each job runs {@code deploy/holdfast-job} in a new, world-writable
 * clone, and receives only the saved plan and the proposed baseline of the jobs before it.
 */
public final class Pipeline {

    public static final String PROPOSAL = "proposed-baseline.yml";

    private static final List<String> ARTIFACTS = List.of("plan.json", PROPOSAL);

    private final TestCluster cluster;
    private final Workspace home;
    private final Workspace repository;
    private final Path sshConfig;
    private final Map<String, String> artifacts = new HashMap<>();
    private int jobs;

    public Pipeline(TestCluster cluster, Client client, Workspace home) {
        this.cluster = cluster;
        this.home = home;
        this.repository = new Workspace(home.directory().resolve("repository"));
        // A job has its key in an agent.
        this.sshConfig = home.write(
                "job_ssh_config",
                cluster.workspace()
                        .read(client.sshConfig().toString())
                        .replaceAll("(?m)^ *(IdentitiesOnly|IdentityAgent) .*\n", ""));
        String program = Holdfast.program().stream().map(Shell::word).collect(Collectors.joining(" "));
        Path launcher =
                home.write("bin/holdfast", "#!/bin/sh\nexec setpriv --pdeathsig KILL %s \"$@\"\n".formatted(program));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        repository.write(".gitignore", "");
        git("init", "-q");
    }

    /** Merges a change of one file, which starts a new pipeline. */
    public void commit(String file, String content) {
        repository.write(file, content);
        git("add", "--all");
        git("-c", "user.name=Ann", "-c", "user.email=ann@example.com", "commit", "-q", "--allow-empty", "-m", file);
        artifacts.clear();
    }

    /** Merges the baseline that the last job has proposed. */
    public void commitProposal() {
        commit("baseline.yml", result(PROPOSAL));
    }

    public String committed(String file) {
        return repository.read(file);
    }

    /** Returns a file that the last job has left in its checkout. */
    public String result(String file) {
        return home.read("job-" + jobs + "/" + file);
    }

    /** Runs a job, and requires its exit code. Returns its log. */
    public String run(int code, Map<String, String> variables, String... words) {
        ProcessBuilder job = job(variables, words);
        ExecOutcome outcome = cluster.workspace().run(job, "");

        Workspace checkout = new Workspace(job.directory().toPath());
        for (String file : ARTIFACTS) {
            if (Files.exists(checkout.directory().resolve(file))) {
                artifacts.put(file, checkout.read(file));
            }
        }
        String log = outcome.out() + outcome.err();
        assertThat(outcome.exit()).as(log).isEqualTo(code);
        assertThat(log).as("files that a job has edited").doesNotContain("to commit:");
        return log;
    }

    /** Starts a job, and kills its processes after the wait, as the loss of its runner does. */
    public void runUntil(Runnable wait, String... words) throws IOException {
        Process process = job(Map.of(), words)
                .redirectErrorStream(true)
                .redirectOutput(home.directory().resolve("killed-job.log").toFile())
                .start();
        try {
            wait.run();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    private ProcessBuilder job(Map<String, String> variables, String... words) {
        Workspace checkout = new Workspace(home.directory().resolve("job-" + ++jobs));
        git("clone", "-q", ".", checkout.directory().toString());
        artifacts.forEach(checkout::write);
        cluster.workspace().run("chmod", "-R", "a+w", checkout.directory().toString());

        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", script().toString()));
        command.addAll(List.of(words));
        ProcessBuilder job =
                new ProcessBuilder(command).directory(checkout.directory().toFile());
        Map<String, String> environment = job.environment();
        environment.keySet().removeIf(key -> key.matches("(HOLDFAST|ANSIBLE|SSH|CI|GITLAB|GITHUB|GIT)_.*"));
        environment.merge("PATH", home.directory().resolve("bin").toString(), (old, first) -> first + ":" + old);
        environment.put("HOLDFAST_SSH_CONFIG", sshConfig.toString());
        if (!words[0].equals("validate")) {
            environment.put("SSH_KEY", cluster.privateKey().toString());
        }
        environment.putAll(variables);
        return job;
    }

    private static Path script() {
        Path launcher = Path.of(System.getProperty(Holdfast.LAUNCHER_PROPERTY, "../holdfast"));
        return launcher.toAbsolutePath().resolveSibling("deploy/holdfast-job");
    }

    private void git(String... words) {
        List<String> command =
                new ArrayList<>(List.of("git", "-C", repository.directory().toString()));
        command.addAll(List.of("-c", "commit.gpgSign=false", "-c", "core.hooksPath=/dev/null"));
        command.addAll(List.of(words));
        ExecOutcome outcome = cluster.workspace().run(command.toArray(String[]::new));
        assertThat(outcome.exit()).as(outcome.err()).isZero();
    }
}
