package holdfast.operation.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class OperatorCommandTest {

    private final String origin = UUID.randomUUID().toString();

    @TempDir
    private Path directory;

    /** Interrupts once the command has created the file {@code started}. */
    private final Pacing pacing = new Pacing() {
        @Override
        public Instant now() {
            return Instant.EPOCH;
        }

        @Override
        public void pause() {}

        @Override
        public void checkInterrupt() throws InterruptedException {
            if (Files.exists(directory.resolve("started"))) {
                throw new InterruptedException();
            }
        }
    };

    @Test
    void exitStatusIsReturned() throws Exception {
        assertThat(OperatorCommand.run(origin, "exit $CODE", directory, Map.of("CODE", "7"), pacing))
                .isEqualTo(7);
        assertThat(OperatorCommand.stillRunning(origin)).isEmpty();
    }

    @Test
    void interruptedCommandKeepsRunningAndIsFound() throws Exception {
        String command = "echo $$ >started; while [ -e started ]; do sleep 0.1; done";
        assertThatThrownBy(() -> OperatorCommand.run(origin, command, directory, Map.of(), pacing))
                .isInstanceOf(InterruptedException.class);
        assertThat(OperatorCommand.stillRunning(origin))
                .singleElement()
                .asString()
                .contains("still running as process "
                        + Files.readString(directory.resolve("started")).strip());
        assertThat(OperatorCommand.stillRunning("another-run")).isEmpty();

        Files.delete(directory.resolve("started"));
        while (!OperatorCommand.stillRunning(origin).isEmpty()) {
            Thread.sleep(50);
        }
    }
}
