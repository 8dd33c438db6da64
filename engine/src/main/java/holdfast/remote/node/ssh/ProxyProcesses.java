package holdfast.remote.node.ssh;

import holdfast.base.process.UserLocale;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.probe.ScriptFile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts the {@code ProxyCommand}s of a run, and ends whatever they leave behind, also if holdfast is killed.
 *
 * <p>One shell ends them when its input closes. A shutdown hook would cut the connections that a rollback needs, and
 * would miss a kill.
 */
final class ProxyProcesses {

    private static final String MARK = "HOLDFAST_PROXY_RUN";

    private final SshEnvironment environment;
    private @Nullable Process sweeper;

    ProxyProcesses(SshEnvironment environment) {
        this.environment = environment;
    }

    /** Runs a command as ssh does. It ignores Ctrl-C, because a fix then needs its connections to roll back. */
    Process start(String command) throws IOException {
        // The account of a system timer has no login shell.
        String shell = environment
                .variable()
                .apply("SHELL")
                .filter(path -> !path.matches("|.*/(nologin|false)"))
                .orElse("/bin/sh");
        ProcessBuilder program = new ProcessBuilder(
                "/bin/sh",
                "-c",
                "trap '' INT; exec \"$@\"",
                "sh",
                shell,
                "-c",
                "exec " + command.replaceFirst("^exec\\s+", ""));
        program.environment()
                .keySet()
                .removeIf(name -> environment.variable().apply(name).isEmpty());
        environment
                .variable()
                .apply("SSH_AUTH_SOCK")
                .ifPresent(agent -> program.environment().put("SSH_AUTH_SOCK", agent));
        program.environment().put(MARK, Long.toString(sweeper().pid()));
        return UserLocale.start(program);
    }

    private synchronized Process sweeper() throws IOException {
        if (sweeper == null) {
            sweeper = UserLocale.start(new ProcessBuilder(
                            "/bin/sh",
                            "-c",
                            ScriptFile.beside(ProxyProcesses.class, "end-proxies.sh"),
                            "holdfast",
                            MARK)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD));
        }
        return sweeper;
    }

    synchronized void close() {
        try {
            if (sweeper != null) {
                sweeper.getOutputStream().close();
                sweeper.waitFor(5, TimeUnit.SECONDS);
            }
        } catch (IOException e) {
            // The pipe also closes when this process exits.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
