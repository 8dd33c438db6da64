package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import java.util.List;

/**
 * A mount point that a directory storage or a running guest has its files on.
 *
 * @param user the ID of the storage, or a guest such as {@code vm:100}
 */
public record MountUse(String user, String point) {
    public boolean isGuest() {
        return user.contains(":");
    }

    /** Names the users of a mount point. */
    public static String users(List<MountUse> uses, String point) {
        return Plural.list(
                uses.stream()
                        .filter(use -> use.point.equals(point))
                        .map(use -> use.isGuest() ? use.user : "the storage '%s'".formatted(use.user))
                        .toList(),
                8);
    }
}
