package holdfast.model.netfilter;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** The source addresses at one point in the rules, grouped by the state of their packet. */
final class PacketGroups {

    private final Map<Packet, AddressSet> groups = new LinkedHashMap<>();

    static PacketGroups of(Packet packet, AddressSet addresses) {
        PacketGroups result = new PacketGroups();
        result.add(packet, addresses);
        return result;
    }

    void add(Packet packet, AddressSet addresses) {
        if (!addresses.isEmpty()) {
            groups.merge(packet, addresses, AddressSet::or);
        }
    }

    void add(PacketGroups others) {
        others.groups.forEach(this::add);
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    int size() {
        return groups.size();
    }

    boolean anyMatch(BiPredicate<Packet, AddressSet> test) {
        for (Map.Entry<Packet, AddressSet> group : groups.entrySet()) {
            if (test.test(group.getKey(), group.getValue())) {
                return true;
            }
        }
        return false;
    }

    void forEach(BiConsumer<Packet, AddressSet> action) {
        groups.forEach(action);
    }
}
