package holdfast.operation.maintenance;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The guests of a node before its maintenance.
 *
 * @param moves what happens to each running guest, in start order
 * @param locks the lock of each running guest that has one, such as {@code backup}
 * @param startedAtBoot the stopped guests that a boot starts
 * @param needs the storages and bridges of each running guest
 * @param starts whether the running guests can start on the node again
 * @param startsElsewhere whether they can start on each other member
 */
public record GuestPlan(
        List<GuestMove> moves,
        Map<String, String> locks,
        List<String> startedAtBoot,
        Map<String, Set<String>> needs,
        GuestStarts starts,
        Map<String, GuestStarts> startsElsewhere,
        GuestPlacement placement) {

    static final GuestPlan NONE =
            new GuestPlan(List.of(), Map.of(), List.of(), Map.of(), GuestStarts.NONE, Map.of(), GuestPlacement.NONE);
}
