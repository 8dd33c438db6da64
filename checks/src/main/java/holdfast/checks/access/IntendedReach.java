package holdfast.checks.access;

import holdfast.checks.access.GuestReach.GuestPrivilege;
import holdfast.model.access.Tenant;
import holdfast.model.access.UserConfig;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The guests and storages on which an account that is no approved administrator may do harm. */
sealed interface IntendedReach {
    /** Takes a token's scope in the access list, which can be empty. */
    static IntendedReach of(List<String> scope) {
        return scope.isEmpty() ? new Undeclared() : new Declared(scope);
    }

    /** Returns the guests on which a privilege exceeds this reach. */
    Set<Integer> exceededBy(GuestPrivilege privilege, int guests, UserConfig config);

    /** Whether an ACL entry on this path is a cause of that. */
    boolean isTooBroad(String path);

    boolean includesStorage(String storage);

    /** Nothing says what the account is for. It may control some guests, but not those of the entire cluster. */
    record Undeclared() implements IntendedReach {
        @Override
        public Set<Integer> exceededBy(GuestPrivilege privilege, int guests, UserConfig config) {
            return privilege.isEverywhere(guests) ? privilege.on() : Set.of();
        }

        @Override
        public boolean isTooBroad(String path) {
            return GuestReach.EVERYWHERE.contains(path);
        }

        @Override
        public boolean includesStorage(String storage) {
            return false;
        }
    }

    /** The access list limits a token to these paths, and to everything below them. */
    record Declared(List<String> paths) implements IntendedReach {
        @Override
        public Set<Integer> exceededBy(GuestPrivilege privilege, int guests, UserConfig config) {
            Set<Integer> beyond = new TreeSet<>(privilege.on());
            beyond.removeIf(guest -> includes("/vms/" + guest)
                    || config.poolOf(guest)
                            .filter(pool -> includes(pool.path()))
                            .isPresent());
            return beyond;
        }

        @Override
        public boolean isTooBroad(String path) {
            return !includes(path);
        }

        @Override
        public boolean includesStorage(String storage) {
            return includes("/storage/" + storage);
        }

        private boolean includes(String path) {
            return paths.stream().anyMatch(above -> Tenant.isBelow(path, above));
        }
    }
}
