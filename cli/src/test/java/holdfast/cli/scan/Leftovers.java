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
 * What this process holds at a moment.
 *
 * @param threads by their names, virtual ones among them
 * @param sockets open ones, those that listen among them
 * @param files all open files
 * @param processes that it has started, and these have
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

    /** Nothing but a dump lists virtual threads. */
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

    /** How many connections to these ports of this machine somebody still holds. */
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
            // Closed in between, as the one that lists them is.
            return "";
        }
    }
}
