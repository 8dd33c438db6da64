package holdfast.base.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class SubprocessTest {

    private static final Duration GENEROUS = Duration.ofMinutes(1);

    private static ProcessBuilder shell(String script) {
        return new ProcessBuilder("/bin/sh", "-c", script);
    }

    @Test
    void programThatExceedsOutputLimitIsKilled() throws Exception {
        assertThat(Subprocess.run(shell("exec yes"), GENEROUS, 10_000, 0).output())
                .hasSize(10_001);
        Subprocess.Result exact = Subprocess.run(shell("printf 1234; exit 3"), GENEROUS, 4, 0);
        assertThat(exact.output()).asString(StandardCharsets.UTF_8).isEqualTo("1234");
        assertThat(exact.exitStatus()).isEqualTo(3);
    }

    @Test
    void captureKeepsEndOfLongOutput() throws Exception {
        try (Subprocess process = Subprocess.start(shell("seq 200000; cat"))) {
            Subprocess.Capture output = process.captureOutput();
            process.write("input\n");
            assertThat(process.waitFor(GENEROUS)).isZero();
            assertThat(output.text()).endsWith("\n200000\ninput\n").hasSizeBetween(64 * 1024, 128 * 1024);
        }
    }

    @Test
    void closeAfterTimeoutKillsProgram() throws Exception {
        ProcessHandle program;
        try (Subprocess process = Subprocess.start(shell("echo $$; exec sleep 600"))) {
            String id = new BufferedReader(new InputStreamReader(process.stdout(), StandardCharsets.UTF_8)).readLine();
            program = ProcessHandle.of(Long.parseLong(id)).orElseThrow();
            assertThatThrownBy(() -> process.waitFor(Duration.ZERO)).isInstanceOf(TimeoutException.class);
        }
        assertThat(program.onExit().get(1, TimeUnit.MINUTES).isAlive()).isFalse();
    }
}
