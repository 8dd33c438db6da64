package holdfast.operation.token;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessList.RoleEntry;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.operation.journal.Entry.CommandChange;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.UndoScript;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes that give a new token's user the token's roles. What already exists is reused, so that an undo leaves it
 * alone.
 *
 * @param steps the commands to run before the token is created
 * @param after the configuration after these steps
 */
public record TokenAccount(List<CommandChange> steps, UserConfig after) {

    public TokenAccount {
        steps = List.copyOf(steps);
    }

    /** The name of the role that holds a token's own list of privileges. */
    public static String roleName(Principal token) {
        return "token-" + token.id().replaceAll("[^A-Za-z0-9._-]", "-");
    }

    /**
     * Plans the missing user, role and ACL entries.
     *
     * @param role a role to create
     * @throws TokenException if something that exists conflicts with them
     */
    public static TokenAccount plan(AccessFiles files, TokenRequest request, Optional<RoleEntry> role)
            throws TokenException {
        UserConfig config = files.config();
        Principal user = Principal.user(request.token().owner());
        Principal own = config.nativeForm(user);
        ConfigEdit edit = new ConfigEdit(config);
        List<CommandChange> steps = new ArrayList<>();
        if (!config.exists(user)) {
            steps.add(addUser(files, user));
            edit.user(user.id(), true, 0);
        }
        if (role.isPresent() && isMissing(config, role.get())) {
            steps.add(addRole(role.get()));
            edit.role(role.get().name(), role.get().privileges());
        }
        // The privileges of root@pam do not come from ACL entries.
        for (Grant wanted : user.id().equals(UserConfig.ROOT) ? List.<Grant>of() : request.grants()) {
            Grant entry = TokenRequest.grant(wanted.path(), user, wanted.role(), wanted.propagate());
            if (isMissing(config, entry)) {
                steps.add(step(
                                "add the ACL entry " + entry.description(),
                                Pveum.grant(entry.path(), own, entry.role(), entry.propagate()),
                                "remove the ACL entry %s, unless the user now has a newer token"
                                        .formatted(entry.description()),
                                // Either write also drops the entries of the removed token.
                                "! %s || if %s; then %s; else %s%s; fi"
                                        .formatted(
                                                Pveum.exists(own),
                                                hasNewerToken(config, own, request.token()),
                                                Pveum.REWRITE_CONFIG,
                                                config.release().isBuiltIn(entry.role())
                                                        ? ""
                                                        : "! %s || ".formatted(exists(entry.role())),
                                                Pveum.withdraw(entry.path(), own, entry.role())))
                        .declaring(AccessEdits.grant(entry)));
                edit.grant(entry.path(), user, entry.role(), entry.propagate());
            }
        }
        return new TokenAccount(steps, edit.result());
    }

    /** The configuration once the token exists too. */
    public UserConfig with(TokenRequest request) {
        ConfigEdit edit = new ConfigEdit(after).token(request.token(), request.separated(), request.expires());
        request.grants().forEach(grant -> edit.grant(grant.path(), request.token(), grant.role(), grant.propagate()));
        return edit.result();
    }

    /** A reason to refuse: a user's own entry overrides its roles from groups and parent paths. */
    public Optional<String> loss(UserConfig before, long now) {
        return AccessImpact.between(before, after, now).affected().stream()
                .flatMap(some -> some.effect().losses().stream()
                        .map(lost ->
                                "the user's new ACL entry would override other roles, so %s would lose %s on %s; use a separate user for the token"
                                        .formatted(
                                                some.subjects().getFirst(),
                                                Plural.list(lost.privileges(), 3),
                                                lost.path())))
                .findFirst();
    }

    /** A command that tests for a token that was created later, and may therefore depend on the user's new entries. */
    private static String hasNewerToken(UserConfig config, Principal user, Principal token) {
        String start = "token:" + user.id() + "!";
        return "grep -aF -e %s -e %s /etc/pve/user.cfg | cut -d: -f2 | cut -d'!' -f2 | grep -qvxF %s"
                .formatted(
                        Shell.quoteLatin1(start),
                        Shell.quote(start),
                        Stream.concat(
                                        Stream.of(token.id()),
                                        config.tokensOf(token.owner()).stream().map(UserConfig.Token::id))
                                .map(id -> "-e " + Shell.quote(id.substring(id.lastIndexOf('!') + 1)))
                                .collect(Collectors.joining(" ")));
    }

    private static CommandChange addUser(AccessFiles files, Principal user) throws TokenException {
        // In any other realm, the owner of that name could log in and use the token's privileges.
        if (!user.id().matches("[A-Za-z0-9][A-Za-z0-9._-]*@pve") || !Principal.isUser(user.id())) {
            throw TokenException.refused(
                    "--with-user creates users only in the pve realm, with up to 60 ASCII letters, digits, '.', '_' and '-'; choose such a name, or create the user first: pveum user add "
                            + Shell.quote(user.id()));
        }
        UserConfig config = files.config();
        if (!(files.passwords() instanceof Reading.Known<SortedSet<String>>(var passwords))) {
            throw TokenException.refused(
                    "cannot determine whether %s has an old password; check /etc/pve/priv/shadow.cfg".formatted(user));
        }
        if (passwords.contains(user.id())
                || !config.groupsOf(user.id()).isEmpty()
                || config.grants().stream().anyMatch(grant -> grant.subject().equals(user))) {
            throw TokenException.refused(
                    "a new user %s would inherit the ACL entries, groups or password of a deleted user; remove those, or choose another name"
                            .formatted(user));
        }
        String id = Shell.quote(user.id());
        String comment = "Created by holdfast for API tokens";
        return step(
                        "create user %s without a password".formatted(user),
                        Pveum.LOCALE + "pveum user add %s --comment %s".formatted(id, Shell.quote(comment)),
                        "delete user %s, unless it now has other tokens, ACL entries, groups or a password"
                                .formatted(user),
                        """
                ! %s ||
                    grep -v '^user:' /etc/pve/user.cfg | tr ':,!' '\\n\\n\\n' | grep -qxF %s ||
                    grep -qs %s /etc/pve/priv/shadow.cfg ||
                    %spveum user delete %s""".formatted(
                                Pveum.exists(user),
                                id,
                                Shell.quote("^%s\\(@pve\\)\\?:"
                                        .formatted(user.id().replace("@pve", "").replace(".", "\\."))),
                                Pveum.LOCALE,
                                id))
                .declaring(AccessEdits.addUser(user, comment));
    }

    private static CommandChange addRole(RoleEntry role) {
        String name = Shell.quote(role.name());
        return step(
                        "create role %s with %s".formatted(role.name(), String.join(", ", role.privileges())),
                        Pveum.LOCALE
                                + "pveum role add %s --privs %s"
                                        .formatted(name, Shell.quote(String.join(",", role.privileges()))),
                        "delete role %s, unless another ACL entry now uses it".formatted(role.name()),
                        """
                ! %s ||
                    grep '^acl:' /etc/pve/user.cfg | cut -d: -f5 | tr , '\\n' | grep -qxF %s ||
                    %spveum role delete %s""".formatted(exists(role.name()), name, Pveum.LOCALE, name))
                .declaring(AccessEdits.role(role.name(), role.privileges()));
    }

    private static boolean isMissing(UserConfig config, RoleEntry role) throws TokenException {
        for (String privilege : role.privileges()) {
            if (!config.release().knows(privilege)) {
                throw TokenException.refused("this Proxmox VE release has no privilege %s; remove it from --privileges"
                        .formatted(privilege));
            }
        }
        Optional<UserConfig.Role> present = config.role(role.name());
        if (present.isPresent() && !present.get().privileges().equals(Set.copyOf(role.privileges()))) {
            throw TokenException.refused(
                    "role %s exists with other privileges; use it with --role, or choose another token name"
                            .formatted(role.name()));
        }
        return present.isEmpty();
    }

    private static boolean isMissing(UserConfig config, Grant entry) throws TokenException {
        for (Grant present : config.grants()) {
            if (present.path().equals(entry.path())
                    && present.subject().equals(entry.subject())
                    && present.role().equals(entry.role())) {
                if (entry.propagate() && !present.propagate()) {
                    throw TokenException.refused(
                            "the ACL entry %s exists; add --no-propagate, or change that entry first"
                                    .formatted(present.description()));
                }
                return false;
            }
        }
        return true;
    }

    private static String exists(String role) {
        return "grep -qF %s /etc/pve/user.cfg".formatted(Shell.quote("role:" + role + ":"));
    }

    private static CommandChange step(String purpose, String command, String undoPurpose, String undo) {
        return new CommandChange(command, purpose, new UndoScript(undoPurpose, undo).text(), List.of());
    }
}
