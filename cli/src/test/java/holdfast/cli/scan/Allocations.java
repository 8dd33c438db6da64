package holdfast.cli.scan;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * The memory that a process allocated, according to JFR.
 *
 * @param bytes by the holdfast package that allocated them, directly or through a library
 */
record Allocations(Map<String, Long> bytes) {

    /**
     * The JVM options for a recording. JFR reports each buffer that a thread allocates, so small buffers make the count
     * nearly exact.
     */
    static List<String> recordedTo(Path file) {
        return List.of(
                "-XX:TLABSize=8k",
                "-XX:-ResizeTLAB",
                "-Xlog:jfr+startup=off",
                "-XX:StartFlightRecording:settings=none,filename=" + file
                        + ",+jdk.ObjectAllocationInNewTLAB#enabled=true,+jdk.ObjectAllocationInNewTLAB#stackTrace=true"
                        + ",+jdk.ObjectAllocationOutsideTLAB#enabled=true,+jdk.ObjectAllocationOutsideTLAB#stackTrace=true");
    }

    static Allocations read(Path file) throws IOException {
        Map<String, Long> bytes = new HashMap<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
            if (event.hasField("allocationSize")) {
                bytes.merge(
                        allocator(event),
                        event.getLong(event.hasField("tlabSize") ? "tlabSize" : "allocationSize"),
                        Long::sum);
            }
        }
        return new Allocations(bytes);
    }

    private static String allocator(RecordedEvent event) {
        return Stream.ofNullable(event.getStackTrace())
                .flatMap(stack -> stack.getFrames().stream())
                .map(frame -> frame.getMethod().getType().getName())
                .filter(type -> type.startsWith("holdfast."))
                .findFirst()
                .map(type -> type.replaceFirst("\\.[A-Z].*", ""))
                .orElse("libraries");
    }

    /** The allocation per additional node, compared with a scan of {@code fewer} fewer nodes. */
    Allocations perNode(Allocations smaller, int fewer) {
        Map<String, Long> more = new HashMap<>(bytes);
        smaller.bytes.forEach((allocator, size) -> more.merge(allocator, -size, Long::sum));
        more.replaceAll((allocator, size) -> size / fewer);
        return new Allocations(more);
    }

    long total() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The ten packages that allocate the most. */
    List<Map.Entry<String, Long>> largest() {
        return bytes.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(10)
                .toList();
    }
}
