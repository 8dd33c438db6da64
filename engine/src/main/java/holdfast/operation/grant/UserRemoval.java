package holdfast.operation.grant;

import holdfast.base.text.Shell;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Group;
import holdfast.model.access.UserConfig.User;
import holdfast.operation.fix.plan.PlannedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Takes a user's access out of one {@code user.cfg}. The user stays, disabled, so that its name is not reused. */
record UserRemoval(UserConfig config, Principal user) {

    UserConfig after() {
        ConfigEdit edit = new ConfigEdit(config).memberships(user.id(), List.of());
        config.user(user.id()).ifPresent(account -> edit.user(user.id(), false, account.expires()));
        entries().forEach(grant -> edit.withdraw(grant.path(), user, grant.role()));
        tokens().forEach(edit::remove);
        return edit.result();
    }

    List<Principal> tokens() {
        return config.tokensOf(user.id()).stream()
                .map(token -> Principal.token(token.id()))
                .toList();
    }

    private List<Grant> entries() {
        return config.grants().stream()
                .filter(grant -> grant.subject().equals(user))
                .toList();
    }

    /** Disabling comes first, because it ends all access. Tokens come last, because a rollback cannot restore them. */
    List<PlannedCommand> steps() {
        List<PlannedCommand> steps = new ArrayList<>();
        if (!config.exists(user)) {
            return steps;
        }
        Principal own = config.nativeForm(user);
        String modify = "%spveum user modify %s ".formatted(Pveum.LOCALE, Shell.quote(own.id()));
        if (config.user(user.id()).filter(User::enabled).isPresent()) {
            steps.add(WritableCluster.step(
                            "disable " + user,
                            modify + "--enable 0",
                            "enable " + user + (tokens().isEmpty() ? "" : " (its revoked tokens cannot be restored)"),
                            modify + "--enable 1")
                    .declaring(AccessEdits.disable(user)));
        }
        List<String> groups =
                config.groupsOf(user.id()).stream().map(Group::name).toList();
        if (!groups.isEmpty()) {
            String names = "@" + String.join(", @", groups);
            steps.add(WritableCluster.step(
                            "remove %s from %s".formatted(user, names),
                            modify + "--groups ''",
                            "add %s to %s".formatted(user, names),
                            groups.stream()
                                    .map(group -> "if %s; then groups=$groups,%s; fi\n"
                                            .formatted(WritableCluster.has("group", group), group))
                                    .collect(Collectors.joining(
                                            "",
                                            "groups=\n",
                                            "[ -z \"$groups\" ] || " + modify + "--append 1 --groups=\"${groups#,}\"")))
                    .declaring(AccessEdits.leaveGroups(user)));
        }
        for (Grant grant : entries()) {
            // The role of a temporary grant can end at any time.
            String ifRoleExists = config.release().isBuiltIn(grant.role())
                    ? ""
                    : "! %s || ".formatted(WritableCluster.has("role", grant.role()));
            steps.add(WritableCluster.step(
                            "remove the ACL entry " + grant.description(),
                            ifRoleExists + Pveum.withdraw(grant.path(), own, grant.role()),
                            "restore the ACL entry " + grant.description(),
                            ifRoleExists + Pveum.grant(grant.path(), own, grant.role(), grant.propagate()))
                    .declaring(AccessEdits.grant(grant).reversed()));
        }
        for (Principal token : tokens()) {
            Principal exact = config.nativeForm(token);
            // The second write drops the token's entries, so that a new token of that name cannot inherit them.
            steps.add(WritableCluster.step(
                            "revoke token " + token,
                            "! %s || { %s && %s; }"
                                    .formatted(Pveum.exists(exact), Pveum.remove(exact), Pveum.REWRITE_CONFIG),
                            "",
                            "")
                    .declaring(AccessEdits.remove(token))
                    .revokingToken());
        }
        return steps;
    }

    /** Another administrator that can log in; {@code root@pam} if it is enabled. */
    Optional<Principal> otherAdministrator(AccessFiles files, List<Principal> leaving, long now) {
        Permissions permissions = new Permissions(config);
        return config.users().values().stream()
                .filter(other -> other.isActive(now) && !leaving.contains(Principal.user(other.id())))
                .filter(other -> other.id().equals(UserConfig.ROOT) || hasCredentials(other, files))
                .map(other -> Principal.user(other.id()))
                .filter(permissions::isAdministrator)
                .min(java.util.Comparator.comparing(other -> !other.id().equals(UserConfig.ROOT)));
    }

    private static boolean hasCredentials(User other, AccessFiles files) {
        return switch (other.realm()) {
            case "pve" -> files.passwords().matches(ids -> ids.contains(other.id()));
            case "pam" -> files.withoutLinuxAccount().matches(ids -> !ids.contains(other.id()));
            default -> files.realm(other.realm()).isPresent();
        };
    }
}
