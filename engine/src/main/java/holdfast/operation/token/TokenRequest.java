package holdfast.operation.token;

import holdfast.base.text.Plural;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.Pveum;
import holdfast.model.access.TokenNote;
import holdfast.model.access.TokenPolicy;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A token to create.
 *
 * @param token its full id
 * @param expires seconds since 1970, 0 for never
 * @param separated whether it has privilege separation
 * @param note the metadata for its comment
 * @param grants its ACL entries; their subjects and lines are ignored
 */
public record TokenRequest(
        Principal token, long expires, boolean separated, TokenNote note, List<UserConfig.Grant> grants) {

    public TokenRequest {
        grants = List.copyOf(grants);
    }

    /** One role on one path for the token. */
    public static UserConfig.Grant grant(String path, Principal token, String role, boolean propagate) {
        return new UserConfig.Grant(path, token, role, propagate, 0);
    }

    /**
     * The reasons why the token cannot be created; empty if it can.
     *
     * @param now seconds since 1970
     */
    public List<String> objections(Permissions permissions, long now) {
        UserConfig config = permissions.config();
        List<String> why = new ArrayList<>();
        Optional<User> user = config.user(token.owner());
        if (user.isEmpty()) {
            why.add("user %s does not exist; create it first: pveum user add %s"
                    .formatted(token.owner(), token.owner()));
        } else if (!user.get().isActive(now)) {
            why.add("user %s is disabled or expired, so the token would not work".formatted(token.owner()));
        }
        if (config.token(token.id()).isPresent()) {
            why.add("token %s already exists; to replace it, run: holdfast token rotate %s"
                    .formatted(token.id(), token.id()));
        }
        if (expires != 0 && expires <= now) {
            why.add("the expiry date %s is in the past"
                    .formatted(Instant.ofEpochSecond(expires).toString().substring(0, 10)));
        }
        for (UserConfig.Grant grant : grants) {
            Optional<Role> role = config.role(grant.role());
            if (role.isEmpty()) {
                why.add("role %s does not exist".formatted(grant.role()));
            } else if (separated
                    && user.isPresent()
                    && !token.owner().equals(UserConfig.ROOT)
                    && !isCopied(config, grant)) {
                Set<String> lacking = new TreeSet<>(role.get().privileges());
                lacking.removeAll(permissions
                        .at(Principal.user(token.owner()), grant.path())
                        .privileges()
                        .keySet());
                if (!lacking.isEmpty() && !grant.role().equals(Privileges.NO_ACCESS)) {
                    why.add(
                            "a token cannot exceed its user's permissions, and %1$s lacks %3$s on %2$s; grant the role to the user first: %4$s"
                                    .formatted(
                                            token.owner(),
                                            grant.path(),
                                            some(lacking),
                                            Pveum.grant(
                                                    grant.path(),
                                                    Principal.user(token.owner()),
                                                    grant.role(),
                                                    grant.propagate())));
                }
            }
        }
        return why;
    }

    /**
     * Why the cluster's token policy would refuse it, and what to do; empty if it is accepted.
     *
     * @param now seconds since 1970
     */
    public List<String> objections(TokenPolicy policy, long now) {
        List<String> why = new ArrayList<>();
        List<String> settings = policy.againstExpiry(0, expires, now);
        if (!settings.isEmpty()) {
            why.add("%s does not allow a token that %s; omit --expires to use an allowed expiry date"
                    .formatted(
                            TokenPolicy.describe(settings),
                            expires == 0 ? "never expires" : "expires at " + Instant.ofEpochSecond(expires)));
        }
        if (!separated && policy.requireSeparation()) {
            why.add("%s does not allow a token without privilege separation; %s"
                    .formatted(
                            TokenPolicy.describe(policy.againstFullPrivileges()),
                            note.replaces().isPresent()
                                    ? "enable privilege separation for the old token first: holdfast fix --checks access.token-privilege-separation"
                                    : "use --role and --path instead of --no-privilege-separation"));
        }
        return why;
    }

    /**
     * Whether the entry is copied from the replaced token. Such entries are accepted even if they are not fully
     * effective.
     */
    private boolean isCopied(UserConfig config, UserConfig.Grant grant) {
        return note.replaces().isPresent()
                && config.grants().stream()
                        .anyMatch(one -> one.path().equals(grant.path())
                                && one.role().equals(grant.role())
                                && one.subject()
                                        .equals(Principal.token(token.owner() + "!"
                                                + note.replaces().get())));
    }

    private static String some(Set<String> privileges) {
        return Plural.list(privileges, 6);
    }
}
