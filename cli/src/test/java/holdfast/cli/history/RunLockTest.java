package holdfast.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class RunLockTest {

    @TempDir
    private Path state;

    /** Another process, which prints whether the lock is held, and then tests it until its input has data. */
    static final class Reader {
        public static void main(String[] args) throws IOException {
            RunLock lock = new RunLock(Path.of(args[0]), args[1]);
            System.out.println(lock.isHeld());
            while (System.in.available() == 0) {
                lock.isHeld();
            }
        }

        private Reader() {}
    }

    private RunLock lock(String origin) {
        return new RunLock(state.resolve("maintenance.lock"), origin);
    }

    private static Process reader(RunLock lock) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Reader.class.getName(),
                        lock.file().toString(),
                        lock.origin())
                .start();
    }

    private static String firstLine(Process process) throws IOException {
        try (BufferedReader out = process.inputReader(UTF_8)) {
            return out.readLine();
        }
    }

    @Test
    void testingTheLockDoesNotReleaseIt() throws IOException {
        RunLock lock = lock("run");
        assertThat(lock.acquire()).isTrue();
        assertThat(lock("run").isHeld()).isTrue();
        assertThat(lock("other").isHeld()).isFalse();
        assertThat(lock("run").acquire()).isFalse();
        Process reader = reader(lock);
        try {
            assertThat(firstLine(reader)).isEqualTo("true");
        } finally {
            reader.destroyForcibly();
            lock.release();
        }
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void testingTheLockNeverMakesAResumeFail() throws IOException {
        RunLock lock = lock("run");
        Process reader = reader(lock);
        try {
            assertThat(firstLine(reader)).isEqualTo("false");
            for (int i = 0; i < 20_000; i++) {
                assertThat(lock.acquire()).isTrue();
                lock.release();
            }
            assertThat(reader.isAlive()).isTrue();
        } finally {
            reader.destroyForcibly();
        }
    }
}
