package holdfast.audit.baseline;

import holdfast.base.text.Digests;
import holdfast.base.yaml.YamlBlocks;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes a baseline as YAML. Everything is sorted, so equal content gives equal bytes. Each node, cluster and
 * configuration item has a key at the top level, because Git shows such a line above each part of a diff.
 */
public final class BaselineWriter {

    private static final String HEADER = """
            # The approved state of the fleet, written by holdfast. To commit a change of this file is to approve it.
            # It contains no secrets, but it shows the nodes' configuration and their known faults. Keep it private.
            """;

    private BaselineWriter() {}

    /** Returns the text in consecutive parts. Each is created when it is needed, so the text is never in memory at once. */
    public static Stream<String> parts(ApprovedFleet fleet) {
        Map<String, Object> start = new LinkedHashMap<>();
        start.put("format", BaselineReader.VERSION);
        start.put("checks", sorted(fleet.checks()));
        if (!fleet.returnedAccess().isEmpty()) {
            start.put("returned access", new TreeMap<>(fleet.returnedAccess()));
        }
        List<Supplier<Map<String, Object>>> parts = new ArrayList<>();
        parts.add(() -> start);
        labelled(
                        fleet.clusters(),
                        ApprovedFleet.Cluster::name,
                        cluster -> cluster.id() + " " + sorted(cluster.members()))
                .forEach((label, cluster) -> parts.add(() -> Map.of("cluster " + label, cluster(cluster))));
        new TreeMap<>(fleet.nodes()).forEach((name, node) -> parts.add(() -> Map.of("node " + name, node(node))));
        labelled(fleet.configs(), config -> ConfigIdentity.name(config.key()), ApprovedFleet.Config::key)
                .forEach((label, config) -> parts.add(() -> withItems(label, config)));
        return Stream.concat(Stream.of(HEADER), parts.stream().map(part -> YamlBlocks.text(part.get())));
    }

    private static Map<String, Object> withItems(String label, ApprovedFleet.Config config) {
        Map<String, Object> entries = new LinkedHashMap<>();
        entries.put("configuration " + label, config(config));
        for (String item : sorted(config.items().keySet())) {
            entries.put("item " + label + " " + item, itemText(config, ConfigItem.of(item)));
        }
        return entries;
    }

    /** A label is a name without spaces. If two things have the same name, a digest of their identity follows it. */
    private static <T> Map<String, T> labelled(List<T> all, Function<T, String> name, Function<T, String> identity) {
        Function<T, String> word = name.andThen(text -> text.replaceAll("[^\\w.-]", "_"));
        Map<String, Integer> counts = new TreeMap<>();
        all.forEach(one -> counts.merge(word.apply(one), 1, Integer::sum));
        Map<String, T> byLabel = new TreeMap<>();
        for (T one : all) {
            String label = word.apply(one);
            boolean isUnique = counts.getOrDefault(label, 0) == 1;
            byLabel.put(
                    isUnique
                            ? label
                            : label + "/" + Digests.sha256(identity.apply(one)).substring(0, 12),
                    one);
        }
        return byLabel;
    }

    private static Map<String, Object> cluster(ApprovedFleet.Cluster cluster) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", cluster.name());
        cluster.id().ifPresent(id -> fields.put("id", id));
        fields.put("members", sorted(cluster.members()));
        fields.put("results", results(cluster.results()));
        return fields;
    }

    private static Map<String, Object> node(ApprovedFleet.Node node) {
        Map<String, Object> fields = new LinkedHashMap<>();
        node.hostname().ifPresent(hostname -> fields.put("hostname", hostname));
        node.cluster().ifPresent(cluster -> fields.put("cluster", cluster));
        fields.put("results", results(node.results()));
        return fields;
    }

    private static Map<String, Object> config(ApprovedFleet.Config config) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("key", config.key());
        fields.put("hosts", sorted(config.hosts()));
        Map<String, String> changed = new TreeMap<>();
        config.userEntries().forEach((entry, value) -> value.ifPresent(text -> changed.put(entry, text)));
        List<String> removed = sorted(config.userEntries().keySet()).stream()
                .filter(entry -> !changed.containsKey(entry))
                .toList();
        if (!config.userEntries().isEmpty()) {
            fields.put("changed entries", changed);
            fields.put("removed entries", removed);
        }
        return fields;
    }

    private static Map<String, Object> results(Map<String, ApprovedResult> results) {
        Map<String, Object> byCheck = new TreeMap<>();
        results.forEach((check, result) -> byCheck.put(check, result(result)));
        return byCheck;
    }

    private static Object result(ApprovedResult result) {
        String status = result.status().label();
        if (result.failure().isEmpty()) {
            return status + result.reason().map(reason -> " " + reason.id()).orElse("");
        }
        ApprovedResult.Failure failure = result.failure().get();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("status", status);
        fields.put("severity", failure.severity().label());
        fields.put("faults", failure.faults());
        if (!failure.details().isEmpty()) {
            fields.put("details", failure.details());
        }
        fields.put("fingerprint", failure.fingerprint());
        return fields;
    }

    private static List<String> sorted(Collection<String> names) {
        return names.stream().sorted().toList();
    }

    /** A fix appends to the list of a node's packages, and a scan reads it in another order. */
    private static String itemText(ApprovedFleet.Config config, ConfigItem item) {
        return item.path().equals(ConfigSnapshot.PACKAGES)
                ? ConfigOrigins.of(config.items(), item.node()).sortedText()
                : config.items().getOrDefault(item.key(), "");
    }
}
