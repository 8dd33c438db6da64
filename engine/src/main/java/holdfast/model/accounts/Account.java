package holdfast.model.accounts;

import holdfast.remote.probe.FieldSyntax;
import java.util.List;

/**
 * An account on a node.
 *
 * @param shell its login shell; empty if that is not executable or refuses logins
 * @param isExpired whether the account has expired
 * @param hasExpiredPassword whether its password must be changed at the next login
 * @param isSystem whether it has no shell, or a user id outside the range for regular users
 * @param samePassword accounts with the same password hash
 * @param privilegedGroups its groups that are equivalent to root
 * @param groups all its groups; only for accounts that were requested by name
 * @param expires its expiry date in the format of {@code chage -E}: days since 1970, or -1
 */
public record Account(
        String name,
        long uid,
        @FieldSyntax(".*") String shell,
        Password password,
        boolean isExpired,
        boolean hasExpiredPassword,
        boolean isSystem,
        List<String> samePassword,
        List<String> privilegedGroups,
        List<String> groups,
        String expires) {

    public enum Password {
        EMPTY,
        SET,
        /** It starts with "!", which also blocks key logins where sshd does not use PAM. */
        LOCKED,
        /** It starts with "*". */
        NONE,
        /** It is stored elsewhere, such as in a directory. */
        UNKNOWN
    }

    public Account {
        samePassword = samePassword.stream().distinct().toList();
        privilegedGroups = privilegedGroups.stream().distinct().toList();
        groups = groups.stream().distinct().toList();
    }

    public boolean isRoot() {
        return uid == 0;
    }

    public boolean hasPassword() {
        return password != Password.LOCKED && password != Password.NONE;
    }

    public boolean hasShell() {
        return !shell.isEmpty();
    }
}
