package holdfast.cli.replay;

import holdfast.remote.probe.OfferedAlgorithms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.databind.json.JsonMapper;

/**
 * The probe output of one cluster.
 *
 * @param origin what the nodes were: genuine Proxmox VE with its version, or the container lab
 * @param recordedAt where a replay's clock starts, so that certificates and tokens never expire
 */
public record Recording(String origin, Instant recordedAt, NavigableMap<String, Node> nodes) {

    /** Relative to the module, which is the working directory of its tests. */
    static final Path DIRECTORY = Path.of("src/test/resources/recordings");

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Map<String, Recording> LOADED = new ConcurrentHashMap<>();

    /**
     * One node.
     *
     * @param key the fingerprint of the key that logged in
     * @param probes by {@link CollectProtocol#key}
     */
    record Node(String user, String key, OfferedAlgorithms offered, NavigableMap<String, Output> probes) {}

    /** The streams are lists of lines, so that a new recording gives a readable diff. */
    record Output(int status, List<String> stdout, List<String> stderr) {

        static Output of(int status, String stdout, String stderr) {
            return new Output(status, lines(stdout), lines(stderr));
        }

        private static List<String> lines(String text) {
            return text.isEmpty() ? List.of() : List.of(text.split("\n", -1));
        }

        String out() {
            return String.join("\n", stdout);
        }

        String err() {
            return String.join("\n", stderr);
        }

        Output edited(UnaryOperator<String> edit) {
            return of(status, edit.apply(out()), edit.apply(err()));
        }
    }

    static Recording named(String name) {
        return LOADED.computeIfAbsent(name, key -> JSON.readValue(DIRECTORY.resolve(name + ".json"), Recording.class));
    }

    /** With other node names, and the edit applied to every key fingerprint and output. */
    Recording edited(Map<String, String> names, UnaryOperator<String> edit) {
        NavigableMap<String, Node> edited = new TreeMap<>();
        nodes.forEach((name, node) -> {
            NavigableMap<String, Output> probes = new TreeMap<>();
            node.probes().forEach((key, output) -> probes.put(key, output.edited(edit)));
            edited.put(
                    names.getOrDefault(name, name),
                    new Node(node.user(), edit.apply(node.key()), node.offered(), probes));
        });
        return new Recording(origin, recordedAt, edited);
    }

    /** All recorded output. */
    String text() {
        StringBuilder text = new StringBuilder();
        nodes.values()
                .forEach(node -> node.probes()
                        .values()
                        .forEach(output -> text.append(output.out() + "\n" + output.err() + "\n")));
        return text.toString();
    }

    void write(Path file) {
        DefaultIndenter indenter = new DefaultIndenter(" ", "\n");
        DefaultPrettyPrinter printer =
                new DefaultPrettyPrinter().withArrayIndenter(indenter).withObjectIndenter(indenter);
        try {
            Files.writeString(file, JSON.writer().with(printer).writeValueAsString(this) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
