package holdfast.checks.access.fix;

import holdfast.checks.access.common.Access;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessList.AclEntry;
import holdfast.model.access.AclPaths;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** A subject's permissions in the access list, which are added before broader ones are removed. */
public final class ListedPermissions {

    private ListedPermissions() {}

    public static List<AclEntry> of(AccessList list, Principal subject) {
        return list.acl().stream()
                .filter(entry -> entry.subject().equals(subject))
                .toList();
    }

    /** Whether the access list contains the subject. */
    public static boolean contains(AccessList list, Principal subject) {
        return switch (subject.kind()) {
            case USER ->
                subject.id().equals(UserConfig.ROOT)
                        || list.users().stream().anyMatch(user -> user.id().equals(subject.id()));
            case GROUP -> list.groups().stream().anyMatch(group -> group.name().equals(subject.id()));
            case TOKEN -> list.token(subject.id()).isPresent();
        };
    }

    /**
     * Adds the subject's entries, and creates the roles from the list that they need.
     *
     * @return the reason if that is not possible: there are no entries, or pveum would reject one
     */
    public static Optional<String> put(
            PermissionSimulation simulation, UserConfig config, AccessList list, Principal subject) {
        List<AclEntry> entries = of(list, subject);
        if (entries.stream().allMatch(entry -> entry.role().equals(Privileges.NO_ACCESS))) {
            return Optional.of("the access list grants no permissions to %s".formatted(subject));
        }
        for (String role : entries.stream().map(AclEntry::role).distinct().toList()) {
            Optional<SortedSet<String>> privileges = privileges(list, role);
            if (config.role(role).isEmpty() && privileges.isPresent()) {
                Optional<String> blocker = blocker(config, role, privileges.get());
                if (blocker.isPresent()) {
                    return blocker;
                }
                simulation.role(role, privileges.get());
            }
        }
        UserConfig withRoles = simulation.after();
        Optional<String> blocker = entries.stream()
                .flatMap(entry -> blocker(withRoles, entry).stream())
                .findFirst();
        if (blocker.isEmpty()) {
            add(simulation, entries);
        }
        return blocker;
    }

    /** The privileges of a role in the list, if the list has that role. */
    public static Optional<SortedSet<String>> privileges(AccessList list, String role) {
        return list.roles().stream()
                .filter(entry -> entry.name().equals(role))
                .reduce((earlier, later) -> later)
                .map(entry -> new TreeSet<>(entry.privileges()));
    }

    /** Returns why pveum would refuse to create the role or set these privileges. */
    public static Optional<String> blocker(UserConfig config, String role, SortedSet<String> privileges) {
        // pveum neither creates roles with the reserved prefix nor modifies built-in roles.
        if (config.release().isBuiltIn(role) || RESERVED_PREFIX.matcher(role).lookingAt()) {
            return Optional.of("pveum cannot change role %s: the name is reserved for built-in roles".formatted(role));
        }
        List<String> unknown = privileges.stream()
                .filter(privilege -> !config.release().knows(privilege))
                .toList();
        return unknown.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "role %s in the access list has privileges that this Proxmox VE version does not support: %s"
                                .formatted(role, Access.names(unknown)));
    }

    private static final Pattern RESERVED_PREFIX = Pattern.compile("PVE", Pattern.CASE_INSENSITIVE);

    /** Returns why pveum would refuse to add the entry. */
    public static Optional<String> blocker(UserConfig config, AclEntry entry) {
        String description = "access list entry %s on %s for %s".formatted(entry.role(), entry.path(), entry.subject());
        if (!config.exists(entry.subject())) {
            return Optional.of("%s: the %s does not exist"
                    .formatted(description, entry.subject().kind().label()));
        }
        if (config.role(entry.role()).isEmpty()) {
            return Optional.of("%s: the role does not exist".formatted(description));
        }
        return AclPaths.isKnown(entry.path())
                ? Optional.empty()
                : Optional.of("%s: the path is not valid in Proxmox VE".formatted(description));
    }

    public static void add(PermissionSimulation simulation, List<AclEntry> entries) {
        entries.forEach(entry -> simulation.add(entry.path(), entry.subject(), entry.role(), entry.propagate()));
    }
}
