package holdfast.checks.config;

import holdfast.model.access.UserEntry;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes routine work on guests and users. Anything else is not routine. */
final class RoutineChanges {

    private final GuestChanges guests;
    private final List<String> exemptions;

    RoutineChanges(GuestChanges guests, Policy policy) {
        this.guests = guests;
        this.exemptions = Stream.of(
                        policy.get(PolicyKeys.GUESTS_UNCONFINED),
                        policy.get(PolicyKeys.GUESTS_WITHOUT_FIREWALL),
                        policy.get(PolicyKeys.BACKUP_GUESTS_WITHOUT))
                .flatMap(List::stream)
                .toList();
    }

    boolean isRoutine(ItemDifference difference) {
        boolean isGone = difference.after() == null;
        String key = difference.item().key();
        return switch (difference.subject()) {
            case ItemDifference.Release release -> false;
            case ItemDifference.OfUsers users -> isRoutine(users, isGone);
            case ItemDifference.ListedGuest guest ->
                isGone ? hasLeft(guest.id()) : !guest.isExclusion() && guests.isLaterThanApproval(guest.id());
            case ItemDifference.Section section ->
                key.equals(ItemChange.JOBS) && isGone && hadOnlyFormerGuests(difference);
            // Without an entry, the file was only written in another order.
            case ItemDifference.Plain plain -> key.equals(ConfigSnapshot.USERS);
            case ItemDifference.OfPackage ofPackage -> false;
        };
    }

    private boolean isRoutine(ItemDifference.OfUsers users, boolean isGone) {
        UserEntry entry = users.entry();
        return switch (entry.kind()) {
            // The name of a new user is a part of its creation.
            case USER ->
                users.whole().isEmpty()
                        && List.of(UserEntry.NAME, UserEntry.COMMENT).contains(entry.part());
            case POOL_GUEST ->
                isGone ? hasLeft(entry.part()) : guests.isOrdinaryNew(entry.part()) && !isExempt(entry.subject());
            case ACL -> isGone && wasDestroyed(entry.path().replaceFirst("^/vms/", ""));
            default -> false;
        };
    }

    /** Explains the devices or the firewall file of a new or removed guest. It names the guest once, instead of each line. */
    Optional<String> ofGuest(ItemChange change) {
        if (!(change.item() instanceof ConfigItem.OfGuest item)) {
            return Optional.empty();
        }
        if (change.after() == null && !guests.exists(item.id())) {
            return Optional.of("guest %s removed".formatted(item.id()));
        }
        String text = change.after();
        boolean hasOwnRules =
                item instanceof ConfigItem.GuestFirewall && text != null && !guests.isCopyOfTemplate(text);
        return guests.isOrdinaryNew(item.id()) && !hasOwnRules
                ? Optional.of("guest %s %s".formatted(item.id(), guests.isReplaced(item.id()) ? "replaced" : "created"))
                : Optional.empty();
    }

    /** Purging a guest removes a backup job that has no other guest. */
    private boolean hadOnlyFormerGuests(ItemDifference job) {
        List<String> listed = ItemChange.ids(ItemChange.values(job.before()).get("vmid"));
        return !listed.isEmpty() && listed.stream().allMatch(this::hasLeft);
    }

    private boolean wasDestroyed(String id) {
        return guests.isRemoved(id) || guests.isReplaced(id);
    }

    /** A job can still list a guest that was destroyed long ago. */
    private boolean hasLeft(String id) {
        return guests.isReplaced(id) || (id.matches("\\d+") && !guests.exists(id));
    }

    private boolean isExempt(String pool) {
        return exemptions.stream().anyMatch(entry -> ("pool:" + pool + "/").startsWith(entry + "/"));
    }
}
