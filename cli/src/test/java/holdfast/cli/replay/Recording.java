package holdfast.cli.replay;

import holdfast.remote.probe.OfferedAlgorithms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.databind.json.JsonMapper;

/**
 * The probe output of one cluster.
 *
 * @param origin what the nodes were: Proxmox VE with its version and any substitutes
 * @param recordedAt where a replay's clock starts, so that certificates and tokens never expire
 * @param probeOrigins by name, for the probes that were recorded later, carried over, or taken from the container lab
 */
public record Recording(
        String origin,
        Instant recordedAt,
        NavigableMap<String, String> probeOrigins,
        NavigableMap<String, Node> nodes) {

    /** Starts the origin of output that an earlier script printed. {@code release/common.sh} searches the files for it. */
    private static final String CARRIED_OVER = "carried over";

    /** Starts the origin of output from the stand-ins, and is searched for in the same way. */
    static final String LAB = "container lab";

    /** Relative to the module, which is the working directory of its tests. */
    static final Path DIRECTORY = Path.of("src/test/resources/recordings");

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Map<String, Recording> LOADED = new ConcurrentHashMap<>();

    Recording(String origin, Instant recordedAt, NavigableMap<String, Node> nodes) {
        this(origin, recordedAt, new TreeMap<>(), nodes);
    }

    /**
     * One node.
     *
     * @param key the fingerprint of the key that logged in
     * @param probes by {@link CollectProtocol#key}
     */
    record Node(String user, String key, OfferedAlgorithms offered, NavigableMap<String, Output> probes) {

        /** A view of one probe's output, whatever its digest. */
        Map<String, Output> outputs(String probe) {
            return probes.subMap(probe + " ", probe + "!");
        }
    }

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
        return new Recording(origin, recordedAt, probeOrigins, edited);
    }

    /**
     * With one probe's output from another recording of nodes with the same names. The clock stays. If the output lists
     * the key of the source's login, that key becomes the login's, because it would otherwise be an unapproved key.
     */
    Recording withProbe(String probe, Recording source) {
        Recording merged = with(
                probe,
                "%s, at %s".formatted(source.origin, source.recordedAt),
                node -> Objects.requireNonNull(source.nodes.get(node), node).outputs(probe));
        merged.nodes.replaceAll((name, node) -> {
            String key = Objects.requireNonNull(source.nodes.get(name)).key();
            boolean isListed = node.outputs(probe).values().stream()
                    .anyMatch(output -> output.out().contains(key));
            return isListed ? new Node(node.user(), key, node.offered(), node.probes()) : node;
        });
        return merged;
    }

    /** With a probe's old output under its new key, marked as carried over. */
    Recording carriedOver(String key) {
        String probe = key.substring(0, key.indexOf(' '));
        return with(
                probe,
                carriedOverFrom(probeOrigins.getOrDefault(probe, origin)),
                node -> Objects.requireNonNull(nodes.get(node)).outputs(probe).values().stream()
                        .collect(Collectors.toMap(output -> key, output -> output)));
    }

    /** Without the output under other keys, and without the origins of probes that then have none. */
    Recording only(Set<String> keys) {
        Recording kept =
                new Recording(origin, recordedAt, new TreeMap<>(probeOrigins), edited(Map.of(), text -> text).nodes);
        kept.nodes.values().forEach(node -> node.probes().keySet().retainAll(keys));
        kept.probeOrigins.keySet().removeIf(probe -> kept.keys(probe).isEmpty());
        return kept;
    }

    static String carriedOverFrom(String origin) {
        return origin.startsWith(CARRIED_OVER) ? origin : CARRIED_OVER + " from an earlier script on " + origin;
    }

    /** Whether output with this origin prevents a release. */
    static boolean isMarked(String origin) {
        return origin.startsWith(CARRIED_OVER) || origin.startsWith(LAB);
    }

    /** Fails for an origin that {@code release/check} would accept, although it does not name the recording's release. */
    static void requireOrigin(String name, String origin) {
        String release = "Proxmox VE " + name.charAt(3);
        if (!isMarked(origin) && !origin.startsWith(release)) {
            throw new AssertionError(
                    "output for %s must come from \"%s…\", but its origin is \"%s\". Without that release, run: lab/record --lab PROBE,…"
                            .formatted(name, release, origin));
        }
    }

    static AssertionError noOutput(String probe) {
        return new AssertionError(
                "no node has output for the probe %s. The container lab supplies a new probe: lab/record --lab %<s"
                        .formatted(probe));
    }

    /** @param command records the missing output on Proxmox VE */
    static AssertionError lacks(String name, Collection<String> keys, String command) {
        return new AssertionError("""
                The recording %s has no output for %s.
                A probe was added or changed. Record again on Proxmox VE, as lab/README.md explains:
                    %s
                Without Proxmox VE, take the output of a new probe from the container lab:
                    lab/record --lab PROBE,…
                Or reuse the old output of a changed probe:
                    lab/record --carry-over""".formatted(name, keys, command));
    }

    private Recording with(String probe, String from, Function<String, Map<String, Output>> outputsByNode) {
        if (nodes.keySet().stream().map(outputsByNode).allMatch(Map::isEmpty)) {
            throw noOutput(probe);
        }
        NavigableMap<String, Node> copies = edited(Map.of(), text -> text).nodes;
        copies.forEach((name, node) -> {
            node.outputs(probe).clear();
            node.probes().putAll(outputsByNode.apply(name));
        });
        NavigableMap<String, String> origins = new TreeMap<>(probeOrigins);
        origins.put(probe, from);
        return new Recording(origin, recordedAt, origins, copies);
    }

    /** The keys under which any node has output of a probe. */
    Set<String> keys(String probe) {
        return nodes.values().stream()
                .flatMap(node -> node.outputs(probe).keySet().stream())
                .collect(Collectors.toSet());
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
