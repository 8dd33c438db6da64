package holdfast.operation.grant;

import holdfast.model.access.AccessImpact;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The role and ACL entries of a grant. A user's entry overrides the roles from groups and parent paths, so the grant
 * must carry those too.
 *
 * @param privileges those of the temporary role
 * @param kept the privileges among them that are included only so that the user does not lose them
 * @param earlier the roles of earlier grants on parent paths, which need an entry on this path to stay in effect
 * @param after the configuration while the grant is active
 */
record GrantEntries(SortedSet<String> privileges, SortedSet<String> kept, List<String> earlier, UserConfig after) {

    static GrantEntries of(UserConfig config, Principal user, Set<String> wanted, String path, String role, long now) {
        UserConfig permanent = TemporaryRole.without(config);
        String below = (path.equals("/") ? path : path + "/") + "*";
        SortedSet<String> kept = new TreeSet<>();
        UserConfig plain = new ConfigEdit(permanent)
                .role(role, wanted)
                .grant(path, user, role, true)
                .result();
        if (loses(AccessImpact.between(permanent, plain, now), user)) {
            kept.addAll(new Permissions(permanent).at(user, below).privileges().keySet());
            kept.removeAll(wanted);
        }
        SortedSet<String> privileges = new TreeSet<>(wanted);
        privileges.addAll(kept);
        // These entries name the earlier grant's role, so they end with that grant.
        List<String> earlier = new Permissions(config)
                .at(user, below).roles().values().stream()
                        .filter(held -> TemporaryRole.isOne(held.role()))
                        .filter(held -> held.grants().stream()
                                .noneMatch(grant -> grant.path().equals(path)))
                        .map(Permissions.HeldRole::role)
                        .toList();
        ConfigEdit edit = new ConfigEdit(config).role(role, privileges).grant(path, user, role, true);
        earlier.forEach(other -> edit.grant(path, user, other, true));
        return new GrantEntries(privileges, kept, earlier, edit.result());
    }

    /** Whether the entries of earlier grants, which outlast this role, would then override other roles. */
    boolean losesAtEnd(UserConfig before, Principal user, String role, long now) {
        return loses(
                AccessImpact.between(
                        before, new ConfigEdit(after).removeRole(role).result(), now),
                user);
    }

    static boolean loses(AccessImpact impact, Principal user) {
        return impact.on(user).filter(effect -> !effect.losses().isEmpty()).isPresent();
    }
}
