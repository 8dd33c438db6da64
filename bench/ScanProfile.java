import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Prints a scan's CPU time by component. The argument is a JFR recording with jdk.CPUTimeSample events (JDK 25). */
public final class ScanProfile {

    private record Part(String name, Pattern frames) {
        Part(String name, String frames) {
            this(name, Pattern.compile(frames));
        }
    }

    /** A sample belongs to the first part that matches one of its frames. */
    private static final List<Part> PARTS = List.of(
            new Part("history", "holdfast\\.output\\.store\\."),
            new Part("parsing output", "holdfast\\.remote\\.probe\\.Probe\\$\\w+\\.read"),
            new Part("compressing output", "holdfast\\.(remote\\.session\\.PackedOutputs|audit\\.scan\\.Spool)"),
            new Part("evaluation and findings", "holdfast\\.audit\\.scan\\.Assessor"),
            new Part("reporting", "holdfast\\.output\\.report\\."),
            new Part("SSH: key exchange and signatures", "org\\.bouncycastle\\.|.*\\.kex\\."),
            new Part("SSH: cipher", "org\\.apache\\.sshd\\.common\\.(cipher|mac)\\."),
            new Part(
                    "SSH: sockets and protocol",
                    "org\\.apache\\.sshd\\.|holdfast\\.remote\\.node\\.|sun\\.nio\\.ch\\.(EPoll|Async)"),
            new Part("script, framing and collection", "holdfast\\.(remote\\.session|audit\\.scan)\\."),
            new Part("options, inventory, policy", "holdfast\\.|picocli\\."),
            new Part("thread switches and other", ""));

    private ScanProfile() {}

    public static void main(String[] args) throws IOException {
        Map<String, Duration> parts = new HashMap<>();
        Map<String, Duration> methods = new HashMap<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(Path.of(args[0]))) {
            switch (event.getEventType().getName()) {
                case "jdk.CompilerStatistics" ->
                    parts.put("JVM: compiling (wall time)", event.getDuration("totalTimeSpent"));
                case "jdk.GCCPUTime" ->
                    parts.merge(
                            "JVM: collecting garbage",
                            event.getDuration("userTime").plus(event.getDuration("systemTime")),
                            Duration::plus);
                case "jdk.CPUTimeSample" -> sample(event, parts, methods);
                default -> {}
            }
        }
        Duration all = parts.values().stream().reduce(Duration.ZERO, Duration::plus);
        print(parts, all, parts.size());
        System.out.println("  the most expensive holdfast methods, including the libraries that they call:");
        print(methods, all, 10);
    }

    private static void sample(RecordedEvent event, Map<String, Duration> parts, Map<String, Duration> methods) {
        List<String> frames = event.getStackTrace() == null
                ? List.of("")
                : event.getStackTrace().getFrames().stream()
                        .map(frame -> frame.getMethod().getType().getName() + "."
                                + frame.getMethod().getName())
                        .toList();
        if (frames.stream().anyMatch(frame -> frame.startsWith("jdk.jfr."))) {
            return;
        }
        Duration time = event.getDuration("samplingPeriod");
        PARTS.stream()
                .filter(part -> frames.stream()
                        .anyMatch(frame -> part.frames().matcher(frame).lookingAt()))
                .findFirst()
                .ifPresent(part -> parts.merge(part.name(), time, Duration::plus));
        frames.stream()
                .filter(frame -> frame.startsWith("holdfast.") && !frame.contains("$$Lambda"))
                .findFirst()
                .ifPresent(frame -> methods.merge(frame.substring("holdfast.".length()), time, Duration::plus));
    }

    private static void print(Map<String, Duration> times, Duration all, int most) {
        times.entrySet().stream()
                .sorted(Map.Entry.<String, Duration>comparingByValue().reversed())
                .limit(most)
                .forEach(one -> System.out.printf(
                        "  %6d ms %5.1f %%  %s%n",
                        one.getValue().toMillis(), 100.0 * one.getValue().toNanos() / all.toNanos(), one.getKey()));
    }
}
