package holdfast.output.notify;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Runs a local program with text on its standard input and a timeout. */
final class DeliveryProcess {

    private DeliveryProcess() {}

    /**
     * Runs the program.
     *
     * @throws NotifyException if it fails to start, times out or exits with a non-zero status
     */
    static void run(List<String> command, String input, Duration limit, String name)
            throws NotifyException, InterruptedException {
        try (Subprocess process = Subprocess.start(new ProcessBuilder(command).redirectErrorStream(true))) {
            Subprocess.Capture output = process.captureOutput();
            Thread.ofVirtual().start(() -> {
                try {
                    process.write(input);
                } catch (IOException e) {
                    // The program need not read all of its input; its exit status decides.
                }
            });
            int status = process.waitFor(limit);
            if (status != 0) {
                String last =
                        output.text().lines().reduce((one, other) -> other).orElse("");
                throw new NotifyException(
                        "%s exited with status %d%s",
                        name, status, last.isBlank() ? "" : ": " + Clean.line(last, TextSize.VALUE));
            }
        } catch (TimeoutException e) {
            throw new NotifyException(
                    "%s timed out after %d s and was terminated; change it to queue the notification and exit immediately",
                    name, limit.toSeconds());
        } catch (IOException e) {
            throw new NotifyException(
                    "%s could not be started: %s", name, Clean.line(String.valueOf(e.getMessage()), TextSize.VALUE));
        }
    }
}
