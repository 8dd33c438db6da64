package holdfast.netfilter;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** The source addresses at one point in the rules, grouped by the state of their packet. */
final class Crowd {

    private final Map<Packet, AddressSet> groups = new LinkedHashMap<>();

    static Crowd of(Packet packet, AddressSet who) {
        Crowd crowd = new Crowd();
        crowd.add(packet, who);
        return crowd;
    }

    void add(Packet packet, AddressSet who) {
        if (!who.isEmpty()) {
            groups.merge(packet, who, AddressSet::or);
        }
    }

    void add(Crowd others) {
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
