package holdfast.model.access;

import holdfast.model.access.Permissions.EffectivePermissions;
import holdfast.model.access.Permissions.HeldRole;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Whether a user or token has a privilege on a path, and why.
 *
 * @param allowed whether Proxmox VE would allow it
 * @param because a one-sentence summary
 * @param reasons the details, in the order in which Proxmox VE checks them
 */
public record PermissionDecision(boolean allowed, String because, List<String> reasons) {

    public PermissionDecision {
        reasons = List.copyOf(reasons);
    }

    /**
     * Decides as the API does for each request: the user must be enabled and not expired, the token must not be
     * expired, and the entries must grant the privilege.
     *
     * @param subject a user or token
     * @param privilege a privilege of the release, such as {@code VM.PowerMgmt}
     * @param path a normalized path, such as {@code /vms/100}
     * @param now seconds since 1970
     */
    public static PermissionDecision of(
            Permissions permissions, Principal subject, String privilege, String path, long now) {
        return new Evaluation(permissions, subject, privilege, path, now).decide();
    }

    private static final class Evaluation {
        private final Permissions permissions;
        private final UserConfig config;
        private final Principal subject;
        private final String privilege;
        private final String path;
        private final long now;
        private final List<String> reasons = new ArrayList<>();

        Evaluation(Permissions permissions, Principal subject, String privilege, String path, long now) {
            this.permissions = permissions;
            this.config = permissions.config();
            this.subject = subject;
            this.privilege = privilege;
            this.path = path;
            this.now = now;
        }

        private PermissionDecision deny(String because) {
            return new PermissionDecision(false, because, reasons);
        }

        PermissionDecision decide() {
            if (!config.release().knows(privilege)) {
                return deny("this Proxmox VE version does not support the privilege %s".formatted(privilege));
            }
            Optional<User> user = config.user(subject.owner());
            if (user.isEmpty()) {
                return deny("user %s does not exist".formatted(subject.owner()));
            }
            if (!user.get().enabled()) {
                return deny("user %s is disabled".formatted(subject.owner()));
            }
            if (user.get().isExpired(now)) {
                return deny("user %s expired on %s"
                        .formatted(subject.owner(), day(user.get().expires())));
            }
            Optional<Token> token = config.token(subject.id());
            if (subject.kind() == Principal.Kind.TOKEN) {
                if (token.isEmpty()) {
                    return deny("token %s does not exist".formatted(subject.id()));
                }
                if (token.get().isExpired(now)) {
                    return deny(
                            "the token expired on %s".formatted(day(token.get().expires())));
                }
            }
            EffectivePermissions has = permissions.at(subject, path);
            Principal ownUser = Principal.user(subject.owner());
            if (token.isPresent() && token.get().separated()) {
                reasons.add("the token has privilege separation, so both it and its user need the privilege");
                boolean itself = grants("the token", subject, has);
                if (subject.owner().equals(UserConfig.ROOT)) {
                    return itself ? allow() : deny(lacks("the token"));
                }
                boolean owner = grants("user " + subject.owner(), ownUser, permissions.at(ownUser, path));
                return itself && owner ? allow() : deny(lacks(itself ? "user " + subject.owner() : "the token"));
            }
            if (token.isPresent()) {
                reasons.add("the token has no privilege separation, so it has all permissions of %s"
                        .formatted(subject.owner()));
            }
            return grants(subject.owner(), ownUser, has) ? allow() : deny(lacks(subject.owner()));
        }

        private PermissionDecision allow() {
            return new PermissionDecision(true, "%s has %s on %s".formatted(subject, privilege, path), reasons);
        }

        private String lacks(String who) {
            return "%s lacks %s on %s".formatted(who, privilege, path);
        }

        /** Whether the roles of the token or of the user grant the privilege, regardless of the other. */
        private boolean grants(String who, Principal checked, EffectivePermissions effective) {
            List<HeldRole> granting = effective.roles().values().stream()
                    .filter(held -> config.role(held.role())
                            .filter(role -> role.privileges().contains(privilege))
                            .isPresent())
                    .toList();
            for (HeldRole held : granting) {
                reasons.add("%s: %s on %s".formatted(who, held.role(), held.source()));
            }
            if (granting.isEmpty()) {
                HeldRole denied = effective.roles().get(Privileges.NO_ACCESS);
                reasons.add(
                        denied != null
                                ? "%s: blocked by NoAccess on %s".formatted(who, denied.source())
                                : effective.roles().isEmpty()
                                        ? "%s: no role applies on %s".formatted(who, path)
                                        : "%s: no role on this path includes the privilege: %s"
                                                .formatted(
                                                        who,
                                                        effective.roles().values().stream()
                                                                .map(held -> held.role() + " on " + held.source())
                                                                .collect(Collectors.joining("; "))));
                overridden(checked).ifPresent(reasons::add);
            }
            return !granting.isEmpty();
        }

        /** Describes an entry that would grant the privilege if it propagated or were not overridden. */
        private Optional<String> overridden(Principal checked) {
            List<Principal> identities = new ArrayList<>(List.of(checked));
            if (checked.kind() == Principal.Kind.USER) {
                config.groupsOf(checked.id()).forEach(group -> identities.add(Principal.group(group.name())));
            }
            List<String> levels = Permissions.levels(path);
            return config.grants().stream()
                    .filter(grant -> identities.contains(grant.subject()) && levels.contains(grant.path()))
                    .filter(grant -> config.role(grant.role())
                            .filter(role -> role.privileges().contains(privilege))
                            .isPresent())
                    .findFirst()
                    .map(this::why);
        }

        private String why(Grant grant) {
            return !grant.propagate() && !grant.path().equals(path)
                    ? "%s on user.cfg line %d would grant the privilege, but does not propagate to subpaths"
                            .formatted(grant.description(), grant.line())
                    : "%s on user.cfg line %d would grant the privilege, but is overridden by an entry for %s or on a deeper path"
                            .formatted(
                                    grant.description(),
                                    grant.line(),
                                    grant.subject().kind() == Principal.Kind.GROUP
                                            ? "the user itself"
                                            : "the same path");
        }

        private static String day(long epoch) {
            return Instant.ofEpochSecond(epoch).toString().substring(0, 10);
        }
    }
}
