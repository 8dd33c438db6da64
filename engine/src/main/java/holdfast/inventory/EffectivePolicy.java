package holdfast.inventory;

import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlEditor;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PolicyOverride;
import holdfast.model.policy.PolicyText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the policy of a host, with the place that sets each key. */
final class EffectivePolicy {

    private final Policies policies;
    private final Set<String> encryptedFiles;

    /** The {@code holdfast:} maps of each host, lowest precedence first. */
    private final Map<String, List<Value>> layers = new HashMap<>();

    EffectivePolicy(Policies policies, Set<String> encryptedFiles) {
        this.policies = policies;
        this.encryptedFiles = encryptedFiles;
    }

    /** Records the next layer of a host's variables. */
    void add(String host, Map<String, Value> vars) {
        Value layer = vars.get(Variables.HOLDFAST);
        if (layer != null) {
            layers.computeIfAbsent(host, name -> new ArrayList<>()).add(layer);
        }
    }

    List<PolicyOverride> overrides() {
        return policies.overrides();
    }

    /** Returns the names of the hosts for each description. Hosts with the same policy from the same maps are described once. */
    Map<List<String>, List<String>> describe(List<Host> hosts) {
        Map<List<String>, List<String>> namesByLines = new LinkedHashMap<>();
        IdentityHashMap<Policy, Map<List<Value>, List<String>>> namesBySource = new IdentityHashMap<>();
        for (Host host : hosts) {
            namesBySource
                    .computeIfAbsent(host.policy(), _ -> new HashMap<>())
                    .computeIfAbsent(
                            layers.getOrDefault(host.name(), List.of()),
                            _ -> namesByLines.computeIfAbsent(describe(host), _ -> new ArrayList<>()))
                    .add(host.name());
        }
        return namesByLines;
    }

    List<String> describe(Host host) {
        List<String> values = Policies.canonical(host.policy());
        List<String> lines = new ArrayList<>();
        List<PolicyKey<?>> keys = PolicyKeys.all();
        for (int i = 0; i < values.size(); i++) {
            PolicyKey<?> key = keys.get(i);
            List<SourceLocation> places = places(host, key);
            List<String> block = isEncrypted(places) ? List.of() : PolicyText.block(key, host.policy());
            lines.add(Clean.line(line(host, key, places, block.isEmpty() ? values.get(i) : key.path() + ":")));
            block.forEach(row -> lines.add("  " + row));
        }
        return lines;
    }

    private boolean isEncrypted(List<SourceLocation> places) {
        return places.stream().anyMatch(place -> encryptedFiles.contains(place.file()));
    }

    boolean hasPolicy(Host host) {
        return userKeys(host).contains("profile")
                || PolicyKeys.all().stream()
                        .anyMatch(key -> policies.origins(key, host.name(), host.groups())
                                .findAny()
                                .isPresent());
    }

    Set<String> userKeys(Host host) {
        return PolicyKeys.all().stream()
                .filter(key -> !places(host, key).isEmpty())
                .map(PolicyKey::path)
                .collect(Collectors.toSet());
    }

    /** Returns where a key is set, lowest precedence first. */
    private List<SourceLocation> places(Host host, PolicyKey<?> key) {
        // An empty section discards the maps below it.
        boolean isOverridden = find(Optional.ofNullable(host.vars().get(Variables.HOLDFAST)), key)
                .isPresent();
        return Stream.concat(
                        policies.origins(key, host.name(), host.groups()),
                        layers.getOrDefault(host.name(), List.of()).stream()
                                .filter(layer -> isOverridden)
                                .flatMap(layer -> find(Optional.of(layer), key).stream()))
                .toList();
    }

    private String line(Host host, PolicyKey<?> key, List<SourceLocation> places, String value) {
        if (places.isEmpty()) {
            return value;
        }
        List<String> lower = places.subList(0, places.size() - 1).stream()
                .map(Object::toString)
                .toList();
        String effect = switch (key.plain(host.policy())) {
            case Collection<?> list ->
                policiesOf(host).isOverride(places.getLast()) ? "; extends the list in " : "; replaces the list in ";
            case Map<?, ?> map -> "; merged over ";
            default -> "; overrides ";
        };
        return "%s  # %s%s"
                .formatted(
                        isEncrypted(places) ? key.path() + ": (encrypted)" : value,
                        places.getLast(),
                        lower.isEmpty() ? "" : effect + String.join(", ", lower));
    }

    private static Optional<SourceLocation> find(Optional<Value> layer, PolicyKey<?> key) {
        Optional<Value> found = layer;
        for (String name : key.path().split("\\.", 2)) {
            found = found.flatMap(value -> value instanceof Value.Mapping map ? map.get(name) : Optional.empty());
        }
        return found.map(Value::where);
    }

    /** Returns where the inventory replaces the value that the policy files give a host. */
    Optional<SourceLocation> replacedAt(Host host, String key) {
        return Optional.ofNullable(host.vars().get(Variables.HOLDFAST))
                .flatMap(map -> YamlEditor.find(map, List.of(key.split("\\.", 2))))
                .map(Value::where);
    }

    Policies policiesOf(Host host) {
        return policies.forHost(host.name(), host.groups());
    }
}
