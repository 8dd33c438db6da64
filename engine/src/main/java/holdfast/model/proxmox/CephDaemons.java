package holdfast.model.proxmox;

import holdfast.base.text.Shell;
import holdfast.base.yaml.Value;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ceph daemons, and whether Ceph can tolerate losing them. Parses the output of Quincy to Tentacle: see Monitor.cc,
 * MDSMonitor.cc, DaemonServer.cc and src/ceph.in in the Ceph source.
 *
 * @param ids the daemon IDs by type
 */
public record CephDaemons(Map<Type, Set<String>> ids) {

    /** EBUSY, the exit status of {@code ceph} when stopping is not safe. */
    private static final int BUSY = 16;

    /** Ceph does not respond without monitor quorum; ok-to-stop for OSDs also needs a manager. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private static final String CONNECT_TIMEOUT = " --connect-timeout 5";

    /** IDs that {@code ceph} cannot interpret as anything but a name. */
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}");

    /** The daemon types that can be queried. */
    public enum Type {
        MON("mon", "quorum should be preserved ("),
        OSD("osd", ""),
        MDS("mds", "should be safe to stop ");

        private final String word;
        private final String yes;

        Type(String word, String yes) {
            this.word = word;
            this.yes = yes;
        }

        /** As in {@code osd.3} and in the command's name. */
        public String word() {
            return word;
        }
    }

    /**
     * Ceph's response for a set of daemons.
     *
     * @param possible whether they can be stopped
     * @param message Ceph's message
     */
    public record OkToStop(boolean possible, String message) {}

    public CephDaemons {
        ids = ids.entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> Set.copyOf(entry.getValue())));
    }

    /** All daemons by the host that they run on, in lower case and without a domain, as Ceph lists them itself. */
    public static final Probe<Map<String, CephDaemons>> BY_HOST = Probe.command(
            "ceph.nodes", "ceph node ls -f json" + CONNECT_TIMEOUT, LIMIT, output -> byHost(output.stdout()));

    static Map<String, CephDaemons> byHost(String json) {
        Map<String, Map<Type, Set<String>>> hosts = new HashMap<>();
        Value.Mapping nodes = PmxcfsJson.object("ceph node ls", json);
        for (Type type : Type.values()) {
            Optional<Value> listed = nodes.get(type.word());
            if (listed.isEmpty() && type == Type.MDS) {
                // The section is omitted if there has never been an MDS.
                continue;
            }
            if (!(listed.orElse(null) instanceof Value.Mapping byHost)) {
                throw new IllegalArgumentException("ceph node ls lists no " + type.word());
            }
            byHost.entries().forEach((host, entry) -> {
                if (!(entry.value() instanceof Value.Sequence daemons)) {
                    throw new IllegalArgumentException("ceph node ls has no list for " + host);
                }
                hosts.computeIfAbsent(host(host), name -> new HashMap<>())
                        .computeIfAbsent(type, key -> new TreeSet<>())
                        .addAll(daemons.items().stream().map(CephDaemons::id).toList());
            });
        }
        return hosts.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> new CephDaemons(entry.getValue())));
    }

    private static String id(Value value) {
        if (value instanceof Value.Scalar scalar && ID.matcher(scalar.text()).matches()) {
            return scalar.text();
        }
        throw new IllegalArgumentException("ceph node ls has a daemon without a name");
    }

    /** Normalizes a host name as in {@link #BY_HOST}. */
    public static String host(String name) {
        return name.replaceFirst("\\..*", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the union with other daemons. */
    public CephDaemons and(CephDaemons others) {
        Map<Type, Set<String>> all = new HashMap<>();
        Stream.of(this, others)
                .flatMap(some -> some.ids().entrySet().stream())
                .forEach(entry -> all.computeIfAbsent(entry.getKey(), type -> new TreeSet<>())
                        .addAll(entry.getValue()));
        return new CephDaemons(all);
    }

    /** Those whose name, such as {@code osd.3}, matches. */
    public CephDaemons matching(Predicate<String> name) {
        Map<Type, Set<String>> kept = new HashMap<>();
        ids.forEach((type, all) -> kept.put(
                type,
                all.stream().filter(id -> name.test(type.word() + "." + id)).collect(Collectors.toSet())));
        return new CephDaemons(kept);
    }

    /** Those of the types that occur in {@code others}. */
    public CephDaemons ofTypesIn(CephDaemons others) {
        Map<Type, Set<String>> kept = new HashMap<>(ids);
        kept.keySet().retainAll(others.ids().keySet());
        return new CephDaemons(kept);
    }

    /** Returns the names, such as {@code mon.pve1} and {@code osd.3}, with OSDs in numeric order. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        for (Type type : Type.values()) {
            names(type).forEach(names::add);
        }
        return names;
    }

    private Stream<String> names(Type type) {
        return ids.getOrDefault(type, Set.of()).stream()
                .sorted(java.util.Comparator.comparingInt(String::length)
                        .thenComparing(java.util.Comparator.naturalOrder()))
                .map(id -> type.word() + "." + id);
    }

    /** Queries whether all daemons of one type can be stopped at once. */
    public Probe<OkToStop> okToStop(Type type) {
        List<String> queried = names(type)
                .map(name -> name.substring(type.word().length() + 1))
                .toList();
        return Probe.any(
                "ceph." + type.word() + "-ok-to-stop",
                "ceph %s ok-to-stop %s -f json%s"
                        .formatted(
                                type.word(),
                                queried.stream().map(Shell::quote).collect(Collectors.joining(" ")),
                                CONNECT_TIMEOUT),
                LIMIT,
                output -> word(type, queried, output));
    }

    /**
     * Requires an explicit yes: {@code mon ok-to-stop} also exits with 0 for an unknown monitor. For a no, {@code ceph}
     * prints only the message.
     */
    static Reading<OkToStop> word(Type type, List<String> queried, Output output) {
        List<String> message = Stream.concat(
                        output.stderr().lines(), output.stdout().lines())
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        if (output.exit() == BUSY) {
            return Reading.known(new OkToStop(
                    false,
                    message.stream()
                            .filter(line -> line.startsWith("Error EBUSY: "))
                            .map(line -> line.substring("Error EBUSY: ".length()))
                            .findFirst()
                            .orElse("Ceph reports that the daemons are required")));
        }
        if (!output.ok()) {
            return Reading.unknown("%s", output.errorMessage());
        }
        if (type == Type.OSD) {
            return disks(queried, output.stdout());
        }
        return message.stream()
                .filter(line -> line.startsWith(type.yes))
                .findFirst()
                .map(line -> Reading.known(new OkToStop(true, line)))
                .orElseGet(() -> Reading.unknown("%s", message.isEmpty() ? "ceph returned no output" : message.get(0)));
    }

    private static Reading<OkToStop> disks(List<String> queried, String json) {
        Value.Mapping report = PmxcfsJson.object("ceph osd ok-to-stop", json);
        List<String> about = report.get("osds").orElse(null) instanceof Value.Sequence osds
                ? osds.items().stream().map(CephDaemons::id).toList()
                : List.of();
        Optional<String> left =
                queried.stream().filter(id -> !about.contains(id)).findFirst();
        if (left.isPresent()) {
            return Reading.unknown("the response does not include osd.%s", left.get());
        }
        return switch (PmxcfsJson.text(report, "ok_to_stop")) {
            case "true" -> Reading.known(new OkToStop(true, "ok to stop"));
            case "false" ->
                Reading.known(new OkToStop(
                        false,
                        "%s PGs are or would become offline".formatted(PmxcfsJson.text(report, "num_not_ok_pgs"))));
            default -> Reading.unknown("the response has no valid ok_to_stop value");
        };
    }
}
