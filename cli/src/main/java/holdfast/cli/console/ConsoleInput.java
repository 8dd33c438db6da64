package holdfast.cli.console;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Reasons;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Prompts on the terminal. Java has no console if standard output is redirected, as with {@code | tee}. */
record ConsoleInput(InputStream in, PrintStream err) implements Terminal.Input {

    @Override
    @SuppressWarnings("try") // the interrupt hook is only opened and closed
    public Optional<String> line(String prompt) {
        try (OnInterrupt interrupted =
                OnInterrupt.printing(() -> err.println("\nholdfast: interrupted at the prompt"))) {
            Optional<String> answer = console()
                    .map(console -> Optional.ofNullable(console.readLine("%s", prompt)))
                    .orElseGet(() -> read(prompt));
            if (answer.filter(InvalidUtf8::isIn).isPresent()) {
                throw new UsageError("the answer is not valid UTF-8; set your terminal to UTF-8");
            }
            return answer;
        }
    }

    @Override
    @SuppressWarnings("try")
    public Optional<char[]> secret(String prompt) {
        Optional<Console> console = console();
        if (console.isPresent()) {
            return Optional.ofNullable(console.get().readPassword("%s", prompt));
        }
        if (!stty("-echo")) {
            throw new UsageError(
                    "cannot hide the input, because stty failed; run the command without redirecting its output");
        }
        try (OnInterrupt interrupted = OnInterrupt.printing(() -> stty("echo"))) {
            return read(prompt).map(String::toCharArray);
        } finally {
            stty("echo");
            err.println();
        }
    }

    @SuppressWarnings("SystemConsoleNull") // it is null again since Java 25
    private static Optional<Console> console() {
        return Optional.ofNullable(System.console());
    }

    Optional<String> read(String prompt) {
        err.print(prompt);
        err.flush();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    return Optional.empty();
                }
                line.write(next);
            }
        } catch (IOException e) {
            throw new UsageError("cannot read from the terminal: " + Reasons.of(e));
        }
        return Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    private static boolean stty(String setting) {
        try (Subprocess stty = Subprocess.start(new ProcessBuilder("stty", setting).inheritIO())) {
            return stty.waitFor() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
