package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.base.yaml.YamlEditor;
import holdfast.base.yaml.YamlWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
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
        if (entry.operation() == PolicyEntry.Operation.UNSET) {
            return unset(files, entry);
        }
        ListItems list = listOf(files, entry);
        // One part at a time, because each can be in another item or layer. An administrator has only one item.
        boolean isDivided = (entry.operation() == PolicyEntry.Operation.REMOVE || entry.isFor(PolicyKeys.HOST_ADMINS))
                && entry.definition().orElseThrow().syntax() instanceof ValueSyntax.Maps;
        Optional<PolicyFiles> edited = Optional.of(files);
        for (String value : entry.values()) {
            for (String item : isDivided ? list.divided(entry.yaml(value)) : List.of(value)) {
                PolicyEntry one = new PolicyEntry(entry.operation(), entry.key(), List.of(item), entry.target());
                Set<Object> parts = list.partsOf(one.yaml(item));
                edited = edited.flatMap(present -> entry.operation() == PolicyEntry.Operation.ADD
                        ? add(present, one, parts)
                        : remove(present, one, parts));
            }
        }
        return edited;
    }

    /** Returns what to write manually if {@link #apply} fails. A list is complete, so that pasting it loses no item. */
    public static PolicyEntry asManualEdit(PolicyFiles files, PolicyEntry entry) {
        if (entry.operation() == PolicyEntry.Operation.SET || entry.operation() == PolicyEntry.Operation.UNSET) {
            return entry;
        }
        int index = candidates(files, entry).getFirst();
        PolicyEntry placed = inExistingOverride(files, index, entry);
        PolicyEntry common = entry.on(PolicyTarget.ALL);
        String items =
                files.items(index, placed).stream().map(YamlEditor::flow).collect(Collectors.joining(", ", "[", "]"));
        PolicyFiles alone =
                new PolicyFiles(List.of("policy.yml"), List.of(YamlEditor.nested(common.path(), items) + "\n"));
        return new PolicyEditor(List.of())
                .apply(alone, common)
                .filter(edited -> !edited.equals(alone))
                .map(edited -> textsOf(edited, 0, common))
                .map(values -> new PolicyEntry(PolicyEntry.Operation.SET, entry.key(), values, placed.target()))
                .orElse(entry);
    }

    private static ListItems listOf(PolicyFiles files, PolicyEntry entry) {
        return new ListItems(entry, files.names().getLast());
    }

    /** Whether a removal wrote an override, so that the hosts which it did not name still have the item. */
    public boolean hasKeptItemForOtherHosts() {
        return hasKeptItemForOtherHosts;
    }

    /** Reports a value that the key does not accept. A relative path is resolved like one in the last file. */
    public static void validate(PolicyFiles files, PolicyEntry entry, Problems problems) {
        boolean removesListed = entry.operation() == PolicyEntry.Operation.REMOVE
                && IntStream.range(0, files.texts().size())
                        .anyMatch(index -> textsOf(files, index, entry).containsAll(entry.values()));
        if (entry.operation() == PolicyEntry.Operation.UNSET || removesListed) {
            return;
        }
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

    private static Set<Object> items(Policies policies, PolicyEntry entry, List<String> host) {
        return new ListItems(entry, "policy")
                .partsOf(policies.forHost(host.getFirst(), host.subList(1, host.size()))
                        .base());
    }

    /** Whether a policy has a part of one of an entry's items. */
    public static boolean hasItemOf(Policy policy, PolicyEntry entry) {
        ListItems list = new ListItems(entry, "policy");
        return entry.values().stream()
                .anyMatch(value -> !Collections.disjoint(list.partsOf(policy), list.partsOf(entry.yaml(value))));
    }

    private static Optional<PolicyFiles> unset(PolicyFiles files, PolicyEntry entry) {
        PolicyFiles edited = files;
        for (int index = 0; index < files.texts().size(); index++) {
            String text = files.texts().get(index);
            Optional<String> shorter = YamlEditor.remove(
                    text, inExistingOverride(files, index, entry).path());
            if (shorter.isEmpty() || !(files.isEditable(index) || shorter.get().equals(text))) {
                return Optional.empty();
            }
            edited = edited.with(index, shorter.get());
        }
        return Optional.of(edited);
    }

    private Optional<PolicyFiles> set(PolicyFiles files, PolicyEntry entry) {
        int index = candidates(files, entry).getFirst();
        PolicyEntry placed = inExistingOverride(files, index, entry);
        String text = files.texts().get(index);
        Optional<String> present = YamlEditor.find(text, placed.path()).map(YamlEditor::flow);
        Object wanted = settingOf(files, entry, entry.yaml(), new Problems());
        Problems ofPresent = new Problems();
        if (present.filter(yaml -> settingOf(files, entry, yaml, ofPresent).equals(wanted) && ofPresent.isEmpty())
                .isPresent()) {
            return Optional.of(files);
        }
        // An invalid value can be of another type, such as a text in place of a list.
        return YamlEditor.set(text, placed.path(), entry.yaml())
                .filter(edited -> YamlEditor.find(edited, placed.path())
                        .filter(value -> !value.isNull())
                        .isPresent())
                .or(() -> YamlEditor.remove(text, placed.path())
                        .filter(any -> !ofPresent.isEmpty())
                        .flatMap(rest -> YamlEditor.add(rest, placed.path(), entry.yaml())))
                .filter(edited -> files.isEditable(index))
                .map(edited -> files.with(index, edited));
    }

    private Optional<PolicyFiles> add(PolicyFiles files, PolicyEntry entry, Set<Object> parts) {
        if (hasEffect(files, files, entry, parts)) {
            return Optional.of(files);
        }
        for (int index : candidates(files, entry)) {
            Optional<PolicyFiles> edited =
                    addTo(files, index, entry).filter(after -> hasEffect(files, after, entry, parts));
            if (edited.isPresent()) {
                return edited;
            }
        }
        return Optional.empty();
    }

    private static Optional<PolicyFiles> addTo(PolicyFiles files, int index, PolicyEntry entry) {
        PolicyEntry placed = inExistingOverride(files, index, entry);
        String text = files.texts().get(index);
        return withFurtherKey(text, files.items(index, placed), placed)
                .or(() -> YamlEditor.add(text, placed.path(), entry.yaml()))
                .filter(edited -> files.isEditable(index))
                .map(edited -> files.with(index, edited));
    }

    /** Adds a key to the item of an administrator who is already listed. */
    private static Optional<String> withFurtherKey(String text, List<Value> listed, PolicyEntry entry) {
        if (!entry.isFor(PolicyKeys.HOST_ADMINS)) {
            return Optional.empty();
        }
        Value added = YamlEditor.find(entry.values().getFirst(), List.of()).orElseThrow();
        for (int i = 0; i < listed.size(); i++) {
            if (ShortRemovals.nameOf(listed.get(i)).equals(ShortRemovals.nameOf(added))) {
                List<Value> keys = new ArrayList<>(ListItems.valuesOf(listed.get(i), "keys"));
                keys.addAll(ListItems.valuesOf(added, "keys"));
                return YamlEditor.replaceItem(text, entry.path(), i, ListItems.with(listed.get(i), "keys", keys));
            }
        }
        return Optional.empty();
    }

    /** An override cannot take an item away, so an item of a wider layer moves to an override for its other hosts. */
    private Optional<PolicyFiles> remove(PolicyFiles files, PolicyEntry entry, Set<Object> parts) {
        if (parts.isEmpty()) {
            return removeInvalid(files, entry);
        }
        PolicyFiles edited = files;
        for (int index = files.texts().size() - 1; index >= 0; index--) {
            for (PolicyTarget layer : files.layers(index).reversed()) {
                if (isInherited(edited, entry, parts, layer)) {
                    Optional<PolicyFiles> shorter = removeFrom(edited, index, entry.on(layer), parts);
                    if (shorter.isEmpty()) {
                        return shorter;
                    }
                    edited = shorter.get();
                }
            }
        }
        List<String> others = hostsThatLost(files, edited, entry, parts);
        hasKeptItemForOtherHosts |= !others.isEmpty();
        PolicyEntry kept =
                new PolicyEntry(PolicyEntry.Operation.ADD, entry.key(), entry.values(), PolicyTarget.hosts(others));
        return (others.isEmpty() ? Optional.of(edited) : add(edited, kept, parts))
                .filter(after -> hasEffect(files, after, entry, parts));
    }

    /** An invalid item has no meaning, so its text is compared. */
    private static Optional<PolicyFiles> removeInvalid(PolicyFiles files, PolicyEntry entry) {
        for (int index = 0; index < files.texts().size(); index++) {
            int file = index;
            int position = textsOf(files, file, entry).indexOf(entry.values().getFirst());
            if (position >= 0 && files.isEditable(file)) {
                return YamlEditor.removeItem(files.texts().get(file), entry.path(), position)
                        .map(text -> files.with(file, text));
            }
        }
        return Optional.empty();
    }

    private static List<String> textsOf(PolicyFiles files, int index, PolicyEntry entry) {
        return files.items(index, entry).stream()
                .map(item -> item instanceof Value.Scalar scalar ? scalar.text() : YamlEditor.flow(item))
                .toList();
    }

    /** Whether a host of the target still has the item, and this layer applies to it. */
    private boolean isInherited(PolicyFiles files, PolicyEntry entry, Set<Object> parts, PolicyTarget layer) {
        Policies policies = files.read(new Problems());
        List<List<String>> affected = new ArrayList<>(hostsFor(entry.target()));
        if (entry.target().isAll()) {
            affected.addAll(hostsFor(layer));
        }
        return affected.stream()
                .anyMatch(host -> entry.target().includes(host)
                        && layer.includes(host)
                        && items(policies, entry, host).containsAll(parts));
    }

    private static Optional<PolicyFiles> removeFrom(
            PolicyFiles files, int index, PolicyEntry entry, Set<Object> parts) {
        String text = files.texts().get(index);
        List<Value> listed = files.items(index, entry);
        ListItems list = listOf(files, entry);
        for (int i = listed.size() - 1; i >= 0; i--) {
            if (list.partsOf(YamlEditor.flow(listed.get(i))).containsAll(parts)) {
                Optional<String> shorter = replaced(
                                text,
                                entry.path(),
                                listed.get(i),
                                list.without(listed.get(i), parts.iterator().next()))
                        .filter(any -> files.isEditable(index));
                if (shorter.isEmpty()) {
                    return Optional.empty();
                }
                // An empty list at the top level can replace that of an earlier file. In an override, it has no effect.
                text = entry.target().isAll() ? shorter.get() : YamlEditor.removeIfEmpty(shorter.get(), entry.path());
            }
        }
        return Optional.of(files.with(index, text));
    }

    /** Replaces an item with none, one or two. An earlier replacement may have moved it. */
    private static Optional<String> replaced(String text, List<String> path, Value item, List<Value.Mapping> rest) {
        int position = YamlEditor.positionOf(text, path, item);
        if (rest.isEmpty()) {
            return YamlEditor.removeItem(text, path, position);
        }
        Optional<String> edited = YamlEditor.replaceItem(text, path, position, rest.getFirst());
        return rest.size() == 1
                ? edited
                : edited.flatMap(first -> YamlEditor.add(first, path, "- " + YamlEditor.flow(rest.getLast())));
    }

    private List<String> hostsThatLost(PolicyFiles before, PolicyFiles after, PolicyEntry entry, Set<Object> parts) {
        Policies old = before.read(new Problems());
        Policies now = after.read(new Problems());
        return inventory.stream()
                .filter(host -> !entry.target().includes(host))
                .filter(host -> items(old, entry, host).containsAll(parts)
                        && !items(now, entry, host).containsAll(parts))
                .map(List::getFirst)
                .toList();
    }

    /** Whether each host of the target has its earlier items with or without this one, and every other host has the same. */
    private boolean hasEffect(PolicyFiles before, PolicyFiles after, PolicyEntry entry, Set<Object> parts) {
        Policies old = before.read(new Problems());
        Policies now = after.read(new Problems());
        for (List<String> host : hostsFor(entry.target())) {
            Set<Object> expected = items(old, entry, host);
            if (entry.target().includes(host) && entry.operation() == PolicyEntry.Operation.ADD) {
                expected.addAll(parts);
            } else if (entry.target().includes(host)) {
                expected.removeAll(parts);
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
