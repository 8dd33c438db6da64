package holdfast.model.access;

import holdfast.base.text.Cidr;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;

/**
 * The approved access to a cluster. {@code access export} writes it, a policy contains it, and {@code access diff}
 * compares with it.
 *
 * @param cluster the name of a cluster or standalone node, or its CA (see {@link ListSelection}); empty if the list
 *     applies to every cluster with this policy
 * @param users all users; {@code root@pam} is optional because it cannot be removed
 * @param roles the custom roles
 * @param acl all ACL entries
 */
public record AccessList(
        Optional<String> cluster,
        List<UserEntry> users,
        List<GroupEntry> groups,
        List<TokenEntry> tokens,
        List<RoleEntry> roles,
        List<AclEntry> acl) {

    /**
     * An approved user.
     *
     * @param expires the last valid day in UTC; empty for never
     */
    public record UserEntry(String id, boolean enabled, Optional<LocalDate> expires) {}

    public record GroupEntry(String name, List<String> members) {
        public GroupEntry {
            members = List.copyOf(members);
        }
    }

    /**
     * An approved token.
     *
     * @param owner the responsible person or team
     * @param purpose what it is used for
     * @param scope the paths that it is meant for
     * @param created the date of its creation
     * @param rotated the date of its current secret
     * @param expires the last valid day in UTC; empty for never
     * @param separated whether it has privilege separation
     * @param inUse whether a client depends on it, so that a fix removes it only on explicit request
     * @param from its allowed source networks; empty if unspecified
     * @param rotateDays the maximum age of its secret; empty for the policy's limit
     */
    public record TokenEntry(
            String id,
            Optional<String> owner,
            Optional<String> purpose,
            List<String> scope,
            Optional<LocalDate> created,
            Optional<LocalDate> rotated,
            Optional<LocalDate> expires,
            boolean separated,
            boolean inUse,
            List<Cidr> from,
            Optional<Integer> rotateDays) {
        public TokenEntry {
            scope = List.copyOf(scope);
            from = List.copyOf(from);
        }

        /** Creates an entry without source networks and without its own rotation limit. */
        public TokenEntry(
                String id,
                Optional<String> owner,
                Optional<String> purpose,
                List<String> scope,
                Optional<LocalDate> created,
                Optional<LocalDate> rotated,
                Optional<LocalDate> expires,
                boolean separated,
                boolean inUse) {
            this(id, owner, purpose, scope, created, rotated, expires, separated, inUse, List.of(), Optional.empty());
        }

        TokenEntry withRotateDays(Optional<Integer> days) {
            return new TokenEntry(id, owner, purpose, scope, created, rotated, expires, separated, inUse, from, days);
        }
    }

    public record RoleEntry(String name, List<String> privileges) {
        public RoleEntry {
            privileges = List.copyOf(privileges);
        }
    }

    public record AclEntry(String path, Principal subject, String role, boolean propagate) {}

    public AccessList {
        users = List.copyOf(users);
        groups = List.copyOf(groups);
        tokens = List.copyOf(tokens);
        roles = List.copyOf(roles);
        acl = List.copyOf(acl);
    }

    /** Looks up a token's entry. */
    public Optional<TokenEntry> token(String id) {
        return tokens.stream().filter(token -> token.id().equals(id)).findFirst();
    }
}
