package holdfast.cli.policy;

import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Plural;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import holdfast.model.policy.PolicyEditor;
import holdfast.model.policy.PolicyEntry;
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
        Optional<SourceLocation> inInventory = inventory.replacesPolicyAt(host, entry.key());
        if (inInventory.isPresent()) {
            return Optional.of("this has no effect, because the inventory replaces %s at %s"
                    .formatted(entry.key(), inInventory.get()));
        }
        Policies own = after.forHost(host.name(), host.groups());
        if (entry.operation() == PolicyEntry.Operation.UNSET) {
            return own.placeOf(entry.key()).map(place -> "%s still sets %s".formatted(place, entry.key()));
        }
        if (entry.operation() != PolicyEntry.Operation.SET) {
            return Optional.empty();
        }
        if (PolicyEditor.hasValueOf(own, entry)) {
            return Optional.empty();
        }
        String places = after.origins(entry.definition().orElseThrow(), host.name(), host.groups())
                .map(Object::toString)
                .collect(Collectors.joining(", "));
        return Optional.of(
                entry.isList()
                        ? "other items stay, because the list is merged from %s; to take one away, use holdfast policy remove"
                                .formatted(places)
                        : "this has no effect, because %s takes precedence; to change it for a host, add --host NAME"
                                .formatted(own.placeOf(entry.key()).orElseThrow()));
    }

    /** Compares the policy of each host of the target. A list that the inventory replaces does not change. */
    RemovalNotes ofRemovals(Policies before) {
        RemovalNotes notes = new RemovalNotes();
        for (Host host : inventory.hosts()) {
            if (!entry.target().includes(nameAndGroups(host))) {
                continue;
            }
            if (inventory.replacesPolicyAt(host, entry.key()).isPresent()) {
                notes.compare(entry, host.name(), host.policy(), host.policy());
            } else {
                notes.compare(
                        entry,
                        host.name(),
                        before.forHost(host.name(), host.groups()).base(),
                        after.forHost(host.name(), host.groups()).base());
            }
        }
        return notes;
    }
}
