package holdfast.cli.policy;

import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Plural;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import holdfast.model.policy.PolicyEditor;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says where an edit of the policy files does not have the effect that its command suggests. */
record EntryNotes(PolicyEntry entry, Inventory inventory, Policies after) {

    private static final int SHOWN = 5;

    static List<String> nameAndGroups(Host host) {
        return Stream.concat(Stream.of(host.name()), host.groups().stream()).toList();
    }

    List<String> all() {
        Map<String, List<String>> hostsByCause = new LinkedHashMap<>();
        for (Host host : inventory.hosts()) {
            if (entry.target().includes(nameAndGroups(host))) {
                hidingLayer(host)
                        .ifPresent(cause -> hostsByCause
                                .computeIfAbsent(cause, first -> new ArrayList<>())
                                .add(host.name()));
            }
        }
        List<String> notes = new ArrayList<>();
        hostsByCause.forEach((cause, hosts) -> notes.add("for %s, %s".formatted(Plural.list(hosts, SHOWN), cause)));
        return notes;
    }

    private Optional<String> hidingLayer(Host host) {
        PolicyKeys.Key key = entry.definition().orElseThrow();
        Optional<SourceLocation> inInventory = inventory.replacesPolicyAt(host, entry.key());
        if (inInventory.isPresent()) {
            return Optional.of("this has no effect, because the inventory replaces %s at %s"
                    .formatted(entry.key(), inInventory.get()));
        }
        if (entry.operation() != PolicyEntry.Operation.SET) {
            return Optional.empty();
        }
        Policies own = after.forHost(host.name(), host.groups());
        if (PolicyEditor.hasValueOf(own, entry)) {
            return Optional.empty();
        }
        String places = after.origins(key, host.name(), host.groups())
                .map(Object::toString)
                .collect(Collectors.joining(", "));
        return Optional.of(
                entry.isList()
                        ? "other items stay, because the list is merged from %s; to take one away, use holdfast policy remove"
                                .formatted(places)
                        : "this has no effect, because %s takes precedence; to change it for a host, add --host NAME"
                                .formatted(own.placeOf(entry.key()).orElseThrow()));
    }

    /** Whether the inventory still gives a host of the target an item that was to be removed. */
    boolean isStillEffective() {
        return entry.operation() == PolicyEntry.Operation.REMOVE
                && inventory.hosts().stream()
                        .filter(host -> entry.target().includes(nameAndGroups(host)))
                        .filter(host ->
                                inventory.replacesPolicyAt(host, entry.key()).isPresent())
                        .anyMatch(host -> PolicyEditor.hasItemOf(host.policy(), entry));
    }
}
