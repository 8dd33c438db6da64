package holdfast.operation.fix.node;

import holdfast.operation.fix.node.HealthItem.Method;
import java.util.ArrayList;
import java.util.List;

/**
 * What a test shows, regardless of the member that ran it. A login or a request between two members can be tested on either of them.
 *
 * @param names the two members, or else the node and the arguments of its item
 */
public record HealthSubject(Method method, List<String> names) {

    public HealthSubject {
        names = List.copyOf(names);
    }

    /** Root's login from one member to another. */
    public static HealthSubject login(String from, String to) {
        return new HealthSubject(Method.SSH, List.of(from, to));
    }

    private static HealthSubject proxy(String from, String to) {
        return new HealthSubject(Method.PROXY, List.of(from, to));
    }

    /** A member's request to its own API, which {@code ALLOW_FROM} can deny while it admits the other members. */
    private static HealthSubject ownApi(HealthItem item) {
        return proxy(item.from(), item.from());
    }

    /** Returns what a successful test of the item on this node shows. */
    public static List<HealthSubject> shownBy(HealthItem item, String node) {
        return switch (item.method()) {
            case SSH, SSH_FROM_PEER -> List.of(login(item.from(), item.to()));
            case SSH_BOTH_DIRECTIONS -> List.of(login(item.from(), item.to()), login(item.to(), item.from()));
            case PROXY ->
                item.usesOwnApi()
                        ? List.of(proxy(item.from(), item.to()), ownApi(item))
                        : List.of(proxy(item.from(), item.to()));
            default -> {
                List<String> names = new ArrayList<>(item.arguments());
                names.addFirst(node);
                yield List.of(new HealthSubject(item.method(), names));
            }
        };
    }

    /** Returns what must work for a test of the item on this node to succeed. */
    public static List<HealthSubject> neededFor(HealthItem item, String node) {
        List<HealthSubject> needed = new ArrayList<>(shownBy(item, node));
        if (item.method() == Method.PROXY) {
            // A node tests the proxying to itself by connecting to the other member's API, which needs the opposite
            // direction too.
            needed.add(proxy(item.to(), item.from()));
        }
        return needed;
    }
}
