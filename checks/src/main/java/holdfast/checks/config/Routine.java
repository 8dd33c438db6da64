package holdfast.checks.config;

import holdfast.model.access.UserEntry;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.GuestSettings;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes routine work on guests and users. Anything else is not routine. */
final class Routine {

    private final Set<String> approvedGuests;
    private final boolean knowsAllGuests;
    private final Set<String> presentGuests;
    private final Set<List<String>> networks;
    private final Map<String, String> now;
    private final List<String> exemptions;

    /** Takes the approved and the present items, and the VMIDs of all present guests. */
    Routine(Map<String, String> approved, Map<String, String> now, Set<String> presentGuests, Policy policy) {
        this.now = now;
        this.knowsAllGuests = approved.containsKey(ConfigSnapshot.GUESTS);
        this.presentGuests = presentGuests;
        this.approvedGuests = Stream.concat(
                        ItemChange.lines(approved.get(ConfigSnapshot.GUESTS)).stream(),
                        approved.keySet().stream()
                                .filter(item -> !item.contains(":/"))
                                .flatMap(item -> ConfigSnapshot.ownerOf(item).stream()))
                .collect(Collectors.toSet());
        this.networks = approved.entrySet().stream()
                .filter(item -> isGuest(item.getKey()))
                .flatMap(item -> networks(item.getValue()))
                .collect(Collectors.toSet());
        this.exemptions = Stream.of(
                        policy.guests().unconfined(),
                        policy.guests().withoutFirewall(),
                        policy.backup().guestsWithout())
                .flatMap(List::stream)
                .toList();
    }

    boolean isRoutine(Difference difference) {
        String item = difference.item();
        if (item.equals(ConfigSnapshot.USERS)) {
            // Without an entry, the file was only written in another order.
            return difference
                    .entry()
                    .map(entry -> isRoutine(entry, difference.after() == null))
                    .orElse(true);
        }
        if (item.equals(ItemChange.JOBS)) {
            return onlyLostRemovedGuests(difference);
        }
        return ConfigSnapshot.ownerOf(item)
                .filter(id -> !item.contains(":/") && (isRemoved(id) || (isGuest(item) && isOrdinaryNew(id))))
                .isPresent();
    }

    private boolean isRoutine(UserEntry entry, boolean isGone) {
        return switch (entry.kind()) {
            case USER -> entry.part().equals(UserEntry.NAME) || entry.part().equals(UserEntry.COMMENT);
            case POOL_GUEST ->
                isGone ? isRemoved(entry.part()) : isOrdinaryNew(entry.part()) && !isExempt(entry.subject());
            case ACL -> isGone && isRemoved(entry.path().replaceFirst("^/vms/", ""));
            default -> false;
        };
    }

    /** Names a new or removed guest once, instead of each of its devices and firewall rules. */
    String describe(Difference routine) {
        return ConfigSnapshot.ownerOf(routine.item())
                .filter(id -> !routine.item().contains(":/"))
                .map(id -> "guest %s %s".formatted(id, isRemoved(id) ? "removed" : "created"))
                .orElse(routine.text());
    }

    /** Purging a guest removes it from the lists of backup jobs, and removes a job that has no other guest. */
    private boolean onlyLostRemovedGuests(Difference difference) {
        List<String> part = List.of(difference.part().split(" ", -1));
        boolean isList = part.size() == 3 && List.of("vmid", "exclude").contains(part.getLast());
        if (!isList && (part.size() != 2 || difference.after() != null)) {
            return false;
        }
        List<String> old = ids(
                isList
                        ? difference.before()
                        : ItemChange.values(difference.before()).get("vmid"));
        List<String> left = ids(difference.after());
        return !old.isEmpty()
                && old.containsAll(left)
                && old.stream().allMatch(id -> left.contains(id) || isRemoved(id));
    }

    private static List<String> ids(@Nullable String list) {
        return list == null ? List.of() : List.of(list.split(",", -1));
    }

    private boolean isExempt(String pool) {
        return exemptions.stream().anyMatch(entry -> ("pool:" + pool + "/").startsWith(entry + "/"));
    }

    private boolean isRemoved(String id) {
        return approvedGuests.contains(id) && !presentGuests.contains(id);
    }

    /** An older approval lacks the guests without a network device, so it cannot show that one of those is new. */
    private boolean isOrdinaryNew(String id) {
        Optional<String> devices = Optional.ofNullable(now.getOrDefault("vm:" + id, now.get("ct:" + id)));
        return !approvedGuests.contains(id)
                && presentGuests.contains(id)
                && devices.map(text -> networks(text).allMatch(networks::contains))
                        .orElse(knowsAllGuests);
    }

    private static boolean isGuest(String item) {
        return !item.contains("/");
    }

    private static Stream<List<String>> networks(String devices) {
        return devices.lines()
                .map(line -> new GuestSettings.Nic("", line.substring(line.indexOf(' ') + 1), false))
                .map(nic -> List.of(
                        nic.option("bridge").orElse(""),
                        nic.option("tag").orElse(""),
                        Stream.of(nic.option("trunks").orElse("").split(";", -1))
                                .sorted()
                                .collect(Collectors.joining(";")),
                        nic.option("firewall").orElse("0")));
    }
}
