import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs holdfast and records each thread's CPU time, and the main thread's stack every millisecond. A regular profiler
 * would distort the result, because the JVM uses little of its cache while one is attached.
 */
public final class StartProfile {

    private StartProfile() {}

    public static void main(String[] args) throws IOException {
        Path notes = Path.of(System.getProperty("notes"));
        String boot = "boot " + nanoseconds(Path.of("/proc/self/task/"));
        Thread main = Thread.currentThread();
        List<StackTraceElement[]> samples = new ArrayList<>();
        if (Boolean.getBoolean("samples")) {
            Thread sampler = new Thread(() -> {
                try {
                    while (true) {
                        Thread.sleep(1);
                        if (main.getState() == Thread.State.RUNNABLE) {
                            synchronized (samples) {
                                samples.add(main.getStackTrace());
                            }
                        }
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            sampler.setDaemon(true);
            sampler.start();
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try (PrintStream out = new PrintStream(Files.newOutputStream(notes))) {
                out.println(boot);
                try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
                    for (Path thread : threads.toList()) {
                        out.println("thread " + nanoseconds(thread) + " "
                                + Files.readString(thread.resolve("comm")).strip());
                    }
                }
                synchronized (samples) {
                    for (StackTraceElement[] sample : samples) {
                        Set<String> methods = new LinkedHashSet<>();
                        for (StackTraceElement frame : sample) {
                            methods.add(frame.getClassName() + "." + frame.getMethodName());
                        }
                        methods.forEach(method -> out.println("within " + method));
                    }
                }
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }));
        holdfast.cli.Main.main(args);
    }

    /** Returns the CPU time of one thread or of all threads. */
    private static long nanoseconds(Path thread) throws IOException {
        if (Files.exists(thread.resolve("schedstat"))) {
            return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
        }
        long all = 0;
        try (Stream<Path> threads = Files.list(thread)) {
            for (Path one : threads.toList()) {
                all += nanoseconds(one);
            }
        }
        return all;
    }
}
