package holdfast.operation.maintenance;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The order in which guests leave a node. Shutdowns come as late as possible, so that a failed migration costs no downtime.
 *
 * @param beforeHa the moves before HA maintenance mode is enabled
 * @param byHa the guests that HA then moves
 */
public record DrainOrder(List<GuestMove> beforeHa, List<GuestMove> byHa, List<GuestMove> afterHa) {
    public static DrainOrder of(List<GuestMove> inStartOrder) {
        // The sort is stable, so the guests that are interrupted keep their shutdown order.
        List<GuestMove> own = inStartOrder.reversed().stream()
                .filter(move -> !move.isMovedByHa())
                .sorted(Comparator.comparing(GuestMove::interrupts))
                .toList();
        // HA would try to move every guest that it manages, so those that cannot move must be stopped before.
        int early = 0;
        for (int i = 0; i < own.size(); i++) {
            if (own.get(i).managed()) {
                early = i + 1;
            }
        }
        return new DrainOrder(
                own.subList(0, early),
                inStartOrder.reversed().stream().filter(GuestMove::isMovedByHa).toList(),
                own.subList(early, own.size()));
    }

    public List<GuestMove> all() {
        return Stream.of(beforeHa, byHa, afterHa).flatMap(List::stream).toList();
    }
}
