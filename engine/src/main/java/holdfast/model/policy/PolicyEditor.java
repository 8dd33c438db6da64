package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.base.yaml.YamlEditor;
import holdfast.base.yaml.YamlWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Applies a {@link PolicyEntry} to the policy files. It does not predict how the layers merge: it reads each possible edit
 * again, and accepts one that has the requested effect on the target and none on the other hosts.
 */
public final class PolicyEditor {

    /** Stands for a host that is added to the inventory later. No real host name starts with a space. */
    private static final String NEW_HOST = " new host";

    private final List<List<String>> inventory;
    private boolean hasKeptItemForOtherHosts;

    /** Takes the name and then the groups of each host of the inventory. */
    public PolicyEditor(List<List<String>> inventory) {
        this.inventory = List.copyOf(inventory);
    }

    /**
     * Returns the edited files; empty if no safe edit was found.
     *
     * @param entry has passed {@link #validate}
     */
    public Optional<PolicyFiles> apply(PolicyFiles files, PolicyEntry entry) {
        if (entry.operation() == PolicyEntry.Operation.SET) {
            return set(files, entry);
        }
        Optional<PolicyFiles> edited = Optional.of(files);
        for (String value : entry.values()) {
            PolicyEntry one = new PolicyEntry(entry.operation(), entry.key(), List.of(value), entry.target());
            Object item = item(files, one, one.yaml());
            edited = edited.flatMap(present -> entry.operation() == PolicyEntry.Operation.ADD
                    ? add(present, one, item)
                    : remove(present, one, item));
        }
        return edited;
    }

    /** Whether a removal wrote an override, so that the hosts which it did not name still have the item. */
    public boolean hasKeptItemForOtherHosts() {
        return hasKeptItemForOtherHosts;
    }

    /** Reports a value that the key does not accept. A relative path is resolved like one in the last file. */
    public static void validate(PolicyFiles files, PolicyEntry entry, Problems problems) {
        settingOf(files, entry, entry.yaml(), problems);
        for (String value : entry.values()) {
            List<String> parts = List.of(value.split(",", -1));
            Problems ofParts = new Problems();
            settingOf(files, entry, YamlWriter.line(parts), ofParts);
            if (entry.isList() && parts.size() > 1 && ofParts.isEmpty()) {
                problems.add(
                        SourceLocation.in(entry.key()),
                        "'%s' is a list; give each item as an argument of its own".formatted(value));
            }
        }
    }

    /** Whether the files give a host exactly the value that an entry sets. */
    public static boolean hasValueOf(Policies ofHost, PolicyEntry entry) {
        Optional<PolicyReader.Setting> effective = ofHost.setting(entry.key());
        PolicyFiles place = new PolicyFiles(
                List.of(effective.map(setting -> setting.where().file()).orElse("")), List.of(""));
        return effective
                .map(PolicyReader.Setting::value)
                .equals(Optional.of(settingOf(place, entry, entry.yaml(), new Problems())));
    }

    private static Object settingOf(PolicyFiles files, PolicyEntry entry, String yaml, Problems problems) {
        String text = YamlEditor.nested(entry.on(PolicyTarget.ALL).path(), yaml);
        return Yaml.read(files.names().getLast(), text, problems)
                .map(document -> PolicyReader.read(document, "", problems).get(entry.key()))
                .map(PolicyReader.Setting::value)
                .orElse(List.of());
    }

    /** Returns the only item of a list in the form of the policy, in which two spellings of a network are equal. */
    private static Object item(PolicyFiles files, PolicyEntry entry, String list) {
        String text = YamlEditor.nested(entry.on(PolicyTarget.ALL).path(), list);
        Policies alone = new PolicyFiles(List.of(files.names().getLast()), List.of(text)).read(new Problems());
        return items(alone, entry, List.of(NEW_HOST)).stream().findFirst().orElse(list);
    }

    private static Set<Object> items(Policies policies, PolicyEntry entry, List<String> host) {
        return items(
                policies.forHost(host.getFirst(), host.subList(1, host.size())).base(), entry);
    }

    /** Whether a policy has one of an entry's items. */
    public static boolean hasItemOf(Policy policy, PolicyEntry entry) {
        return !Collections.disjoint(items(policy, entry), itemsOf(entry));
    }

    private static Set<Object> itemsOf(PolicyEntry entry) {
        String text = YamlEditor.nested(entry.on(PolicyTarget.ALL).path(), entry.yaml());
        return items(new PolicyFiles(List.of("policy"), List.of(text)).read(new Problems()), entry, List.of(NEW_HOST));
    }

    /** The order of an item's ports or sources has no meaning. */
    private static Object unordered(Object value) {
        return switch (value) {
            case Collection<?> items ->
                items.stream().map(PolicyEditor::unordered).collect(Collectors.toSet());
            case Map<?, ?> fields ->
                fields.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, field -> unordered(field.getValue())));
            default -> value;
        };
    }

    private static Set<Object> items(Policy policy, PolicyEntry entry) {
        return entry.definition().orElseThrow().get().apply(policy) instanceof Collection<?> all
                ? all.stream().map(PolicyEditor::unordered).collect(Collectors.toCollection(LinkedHashSet::new))
                : new LinkedHashSet<>();
    }

    private Optional<PolicyFiles> set(PolicyFiles files, PolicyEntry entry) {
        int index = candidates(files, entry).getFirst();
        PolicyEntry placed = inExistingOverride(files, index, entry);
        String text = files.texts().get(index);
        Optional<String> present = YamlEditor.find(text, placed.path()).map(YamlEditor::flow);
        Object wanted = settingOf(files, entry, entry.yaml(), new Problems());
        if (present.filter(yaml -> settingOf(files, entry, yaml, new Problems()).equals(wanted))
                .isPresent()) {
            return Optional.of(files);
        }
        return YamlEditor.set(text, placed.path(), entry.yaml())
                .filter(edited -> files.isEditable(index))
                .map(edited -> files.with(index, edited));
    }

    private Optional<PolicyFiles> add(PolicyFiles files, PolicyEntry entry, Object item) {
        if (hasEffect(files, files, entry, item)) {
            return Optional.of(files);
        }
        for (int index : candidates(files, entry)) {
            Optional<PolicyFiles> edited =
                    addTo(files, index, entry).filter(after -> hasEffect(files, after, entry, item));
            if (edited.isPresent()) {
                return edited;
            }
        }
        return Optional.empty();
    }

    private static Optional<PolicyFiles> addTo(PolicyFiles files, int index, PolicyEntry entry) {
        return YamlEditor.add(
                        files.texts().get(index),
                        inExistingOverride(files, index, entry).path(),
                        entry.yaml())
                .filter(edited -> files.isEditable(index))
                .map(edited -> files.with(index, edited));
    }

    /** An override cannot take an item away, so an item of a wider layer moves to an override for its other hosts. */
    private Optional<PolicyFiles> remove(PolicyFiles files, PolicyEntry entry, Object item) {
        PolicyFiles edited = files;
        for (int index = files.texts().size() - 1; index >= 0; index--) {
            for (PolicyTarget layer : files.layers(index).reversed()) {
                if (isInherited(edited, entry, item, layer)) {
                    Optional<PolicyFiles> shorter = removeFrom(edited, index, entry.on(layer), item);
                    if (shorter.isEmpty()) {
                        return shorter;
                    }
                    edited = shorter.get();
                }
            }
        }
        List<String> others = hostsThatLost(files, edited, entry, item);
        hasKeptItemForOtherHosts |= !others.isEmpty();
        PolicyEntry kept =
                new PolicyEntry(PolicyEntry.Operation.ADD, entry.key(), entry.values(), PolicyTarget.hosts(others));
        return (others.isEmpty() ? Optional.of(edited) : add(edited, kept, item))
                .filter(after -> hasEffect(files, after, entry, item));
    }

    /** Whether a host of the target still has the item, and this layer applies to it. */
    private boolean isInherited(PolicyFiles files, PolicyEntry entry, Object item, PolicyTarget layer) {
        Policies policies = files.read(new Problems());
        List<List<String>> affected = new ArrayList<>(hostsFor(entry.target()));
        if (entry.target().isAll()) {
            affected.addAll(hostsFor(layer));
        }
        return affected.stream()
                .anyMatch(host -> entry.target().includes(host)
                        && layer.includes(host)
                        && items(policies, entry, host).contains(item));
    }

    private static Optional<PolicyFiles> removeFrom(PolicyFiles files, int index, PolicyEntry entry, Object item) {
        String text = files.texts().get(index);
        List<Value> listed = YamlEditor.find(text, entry.path()).orElse(null) instanceof Value.Sequence list
                ? list.items()
                : List.of();
        for (int i = listed.size() - 1; i >= 0; i--) {
            if (item(files, entry, "[" + YamlEditor.flow(listed.get(i)) + "]").equals(item)) {
                Optional<String> shorter =
                        YamlEditor.removeItem(text, entry.path(), i).filter(any -> files.isEditable(index));
                if (shorter.isEmpty()) {
                    return Optional.empty();
                }
                // An empty list at the top level can replace that of an earlier file. In an override, it has no effect.
                text = entry.target().isAll() ? shorter.get() : YamlEditor.removeIfEmpty(shorter.get(), entry.path());
            }
        }
        return Optional.of(files.with(index, text));
    }

    private List<String> hostsThatLost(PolicyFiles before, PolicyFiles after, PolicyEntry entry, Object item) {
        Policies old = before.read(new Problems());
        Policies now = after.read(new Problems());
        return inventory.stream()
                .filter(host -> !entry.target().includes(host))
                .filter(host -> items(old, entry, host).contains(item)
                        && !items(now, entry, host).contains(item))
                .map(List::getFirst)
                .toList();
    }

    /** Whether each host of the target has its earlier items with or without this one, and every other host has the same. */
    private boolean hasEffect(PolicyFiles before, PolicyFiles after, PolicyEntry entry, Object item) {
        Policies old = before.read(new Problems());
        Policies now = after.read(new Problems());
        for (List<String> host : hostsFor(entry.target())) {
            Set<Object> expected = items(old, entry, host);
            if (entry.target().includes(host) && entry.operation() == PolicyEntry.Operation.ADD) {
                expected.add(item);
            } else if (entry.target().includes(host)) {
                expected.remove(item);
            }
            if (!expected.equals(items(now, entry, host))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the inventory's hosts, and a host that the target would include later, such as a new member of its group. */
    private List<List<String>> hostsFor(PolicyTarget target) {
        List<List<String>> all = new ArrayList<>(inventory);
        List<String> later = new ArrayList<>(List.of(NEW_HOST, "all"));
        later.addAll(target.names());
        if (target.isAll() || target.isGroup() || inventory.stream().noneMatch(target::includes)) {
            all.add(later);
        }
        return all;
    }

    /** Returns the files in which to try an edit: first those that set the key for this target, the last one first. */
    private static List<Integer> candidates(PolicyFiles files, PolicyEntry entry) {
        List<Integer> indexes = new ArrayList<>(
                IntStream.range(0, files.texts().size()).boxed().toList().reversed());
        indexes.sort(Comparator.comparing(index -> YamlEditor.find(
                        files.texts().get(index),
                        inExistingOverride(files, index, entry).path())
                .isEmpty()));
        return indexes;
    }

    /** An override can have the same names in another order. */
    private static PolicyEntry inExistingOverride(PolicyFiles files, int index, PolicyEntry entry) {
        Set<String> names = Set.copyOf(entry.target().names());
        return files.layers(index).stream()
                .filter(layer -> Set.copyOf(layer.names()).equals(names))
                .findFirst()
                .map(entry::on)
                .orElse(entry);
    }
}
