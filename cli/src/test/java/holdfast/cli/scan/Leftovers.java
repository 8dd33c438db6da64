package holdfast.cli.scan;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A snapshot of the resources that this process holds.
 *
 * @param threads thread names, including virtual threads
 * @param sockets open sockets, including listening ones
 * @param files all open files
 * @param processes all descendant processes
 */
record Leftovers(List<String> threads, long sockets, long files, long processes) {

    private static final String NO_FILE = "0";

    static Leftovers now() throws IOException {
        List<String> open;
        try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
            open = all.map(Leftovers::target).toList();
        }
        return new Leftovers(
                threadNames(),
                open.stream().filter(target -> target.startsWith("socket:")).count(),
                open.size(),
                ProcessHandle.current().descendants().count());
    }

    /** Only a thread dump lists virtual threads. */
    private static List<String> threadNames() throws IOException {
        Path directory = Files.createTempDirectory("holdfast-threads").toAbsolutePath();
        Path dump = directory.resolve("dump.json");
        try {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.JSON);
            return JsonMapper.shared().readTree(dump).findValues("threads").stream()
                    .flatMap(JsonNode::valueStream)
                    .map(thread -> thread.path("name").asString())
                    .sorted()
                    .toList();
        } finally {
            Files.deleteIfExists(dump);
            Files.delete(directory);
        }
    }

    /** Counts the open connections to these local ports. */
    static long connections(Set<Integer> ports) throws IOException {
        long held = 0;
        for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
            for (String line :
                    Files.readAllLines(Path.of(table)).stream().skip(1).toList()) {
                // sl local_address rem_address st tx:rx tr:when retrnsmt uid timeout inode (proc(5))
                String[] words = line.strip().split("\\s+");
                int port = Integer.parseInt(words[2].substring(words[2].indexOf(':') + 1), 16);
                held += ports.contains(port) && !words[9].equals(NO_FILE) ? 1 : 0;
            }
        }
        return held;
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            // Closed in the meantime, like the descriptor of the directory listing itself.
            return "";
        }
    }
}
