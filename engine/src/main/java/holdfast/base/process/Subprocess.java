package holdfast.base.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** A running program on this machine. Closing it kills the program and its descendants if it has not ended. */
public final class Subprocess implements AutoCloseable {

    /** Time to drain the pipes of a program that has ended. A background process that it started may keep them open. */
    private static final Duration DRAIN = Duration.ofSeconds(1);

    private static final int TAIL = 64 * 1024;

    /** An interpreter line, ELF, and the thin and universal formats of macOS. */
    private static final Pattern PROGRAM =
            Pattern.compile("#![ \\t]*\\S|\\x7fELF|\\xcf\\xfa\\xed\\xfe|\\xca\\xfe\\xba\\xbe");

    private final Process process;

    private Subprocess(Process process) {
        this.process = process;
    }

    public static Subprocess start(ProcessBuilder program) throws IOException {
        return new Subprocess(UserLocale.start(program));
    }

    /**
     * Whether a file is executable and starts like a script or a binary. Java passes any other executable file to
     * {@code /bin/sh}, which would run its data as commands and print it in an error.
     */
    public static boolean isProgram(Path file) {
        // Opening a named pipe would block.
        if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return PROGRAM.matcher(new String(in.readNBytes(64), StandardCharsets.ISO_8859_1))
                    .lookingAt();
        } catch (IOException e) {
            return false;
        }
    }

    /** The exit status, and the standard output and error if they are piped. */
    public record Result(int exitStatus, byte[] output, byte[] errors) {}

    /**
     * Runs a program to completion. A program that exceeds an output limit is killed, and that output is one byte
     * longer than its limit.
     *
     * @throws TimeoutException if the program does not finish in time
     */
    public static Result run(ProcessBuilder program, Duration limit, int maxOutput, int maxErrors)
            throws IOException, InterruptedException, TimeoutException {
        return run(program, "", limit, maxOutput, maxErrors);
    }

    /** Also passes a standard input, unless it is empty. The program must read it at once. */
    public static Result run(ProcessBuilder program, String input, Duration limit, int maxOutput, int maxErrors)
            throws IOException, InterruptedException, TimeoutException {
        try (Subprocess running = start(program)) {
            Capture output = running.new Capture(running.stdout(), maxOutput, true);
            Capture errors = running.new Capture(running.process.getErrorStream(), maxErrors, true);
            if (!input.isEmpty()) {
                running.write(input);
            }
            return new Result(running.waitFor(limit), output.bytes(), errors.bytes());
        }
    }

    public InputStream stdout() {
        return process.getInputStream();
    }

    /** Starts collecting the end of the standard output: its last 64 KiB or more. */
    public Capture captureOutput() {
        return new Capture(stdout(), TAIL, false);
    }

    /** As {@link #captureOutput}, for the standard error. */
    public Capture captureErrors() {
        return new Capture(process.getErrorStream(), TAIL, false);
    }

    /** Writes the standard input and closes it. Blocks while the pipe is full. */
    public void write(String input) throws IOException {
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the exit status. */
    public int waitFor(Duration limit) throws InterruptedException, TimeoutException {
        if (!process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException();
        }
        return process.exitValue();
    }

    /** Waits without a limit, for a program that may prompt the user. */
    public int waitFor() throws InterruptedException {
        return process.waitFor();
    }

    @Override
    public void close() {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** Reads a pipe in the background, so that the program never blocks on it. */
    public final class Capture {

        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        /**
         * Starts reading.
         *
         * @param kills whether more output than {@code maxBytes} kills the program; otherwise the oldest output is
         *     discarded
         */
        private Capture(InputStream in, int maxBytes, boolean kills) {
            Thread.ofVirtual().start(() -> {
                byte[] buffer = new byte[8192];
                try (in) {
                    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                        if (kills && count > maxBytes - bytes.size()) {
                            bytes.write(buffer, 0, maxBytes + 1 - bytes.size());
                            // Process.destroyForcibly would close the other pipe.
                            List<ProcessHandle> started = process.descendants().toList();
                            process.toHandle().destroyForcibly();
                            started.forEach(ProcessHandle::destroyForcibly);
                            break;
                        }
                        append(buffer, count, maxBytes);
                    }
                    ended.complete(true);
                } catch (IOException e) {
                    ended.completeExceptionally(e);
                }
            });
        }

        private synchronized void append(byte[] buffer, int count, int maxBytes) {
            bytes.write(buffer, 0, count);
            if (bytes.size() > 2L * maxBytes) {
                byte[] all = bytes.toByteArray();
                bytes.reset();
                bytes.write(all, all.length - maxBytes, maxBytes);
            }
        }

        /** Returns the output; to be called after the program has ended. */
        public String text() throws IOException, InterruptedException {
            return new String(bytes(), StandardCharsets.UTF_8);
        }

        private byte[] bytes() throws IOException, InterruptedException {
            try {
                ended.get(DRAIN.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                // Anything later comes from a background process.
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            }
            synchronized (this) {
                return bytes.toByteArray();
            }
        }
    }
}
