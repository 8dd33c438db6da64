package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.Permissions.EffectivePermissions;
import holdfast.model.access.Permissions.HeldRole;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A token with privilege separation has only the privileges that its user also has. Entries beyond those have no
 * effect.
 */
@CheckInfo(
        id = "access.ineffective-tokens",
        title = "API token permissions are also granted to the token's user",
        problem = "An API token's ACL entry has no effect because its user lacks the privileges",
        severity = Severity.LOW,
        tags = {"tokens", "hygiene"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "pve-access-control src/PVE/RPCEnvironment.pm, permissions()"
        })
public final class IneffectiveTokens implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluateEverywhere(members, List.of(Observed.TOKENS, Observed.ACL), IneffectiveTokens::evaluate);
    }

    private static Verdict evaluate(Access access) {
        List<Violation> ineffective = new ArrayList<>();
        for (Token token : access.liveTokens()) {
            withoutEffect(access, token).forEach(grant -> ineffective.add(violationOf(access, token, grant)));
        }
        if (ineffective.isEmpty()) {
            Verdict.Pass pass =
                    pass("no API token has an ACL entry that is ineffective because its user lacks the privileges")
                            .examining(access.config().tokens().values());
            return withoutPermissions(access).map(pass::noting).orElse(pass);
        }
        return failFor("token ACL entries that have no effect because the user lacks the privileges", ineffective)
                .expected("the same permissions for a token and its user");
    }

    /** The web interface creates a token with privilege separation and without ACL entries. That is harmless, but useless. */
    private static Optional<String> withoutPermissions(Access access) {
        Set<Principal> granted =
                access.config().grants().stream().map(Grant::subject).collect(Collectors.toSet());
        List<Token> tokens = new ArrayList<>();
        for (Token token : access.liveTokens()) {
            boolean hasNone = token.separated()
                    ? !granted.contains(Principal.token(token.id()))
                    : !access.permissions().hasAnyPrivilege(Principal.user(token.user()));
            if (hasNone) {
                tokens.add(token);
            }
        }
        if (tokens.isEmpty()) {
            return Optional.empty();
        }
        Token first = tokens.getFirst();
        String others = tokens.size() == 1 ? "has" : "and %d more have".formatted(tokens.size() - 1);
        Principal subject = first.separated() ? Principal.token(first.id()) : Principal.user(first.user());
        return Optional.of(
                "the token %s %s no permissions, so requests are denied or return empty lists; grant a role: %s"
                        .formatted(
                                Clean.line(first.id(), TextSize.NAME),
                                others,
                                PveumAdvice.addAcl("PATH", subject, "ROLE", /* propagate= */ true)));
    }

    /**
     * The token's entries that apply on some path, but of which the user's permissions leave no privilege on any path.
     */
    static List<Grant> withoutEffect(Access access, Token token) {
        Principal subject = Principal.token(token.id());
        List<Grant> given = access.config().grants().stream()
                .filter(grant -> grant.subject().equals(subject))
                .toList();
        if (given.isEmpty()) {
            return List.of();
        }
        if (!token.separated()) {
            // Its entries are ignored, but they show what the token is meant to do, and its user needs those privileges
            // too.
            Token separated = token.asSeparated();
            return withoutEffect(access.with(access.config().with(separated)), separated);
        }
        Set<Grant> ineffective = new LinkedHashSet<>();
        Set<Grant> useful = new LinkedHashSet<>();
        for (String place : access.pathsOf(subject)) {
            EffectivePermissions effective = access.permissions().at(subject, place);
            for (HeldRole held : effective.roles().values()) {
                Set<String> privileges = access.config()
                        .role(held.role())
                        .map(Role::privileges)
                        .<Set<String>>map(all -> all)
                        .orElse(Set.of());
                if (!privileges.isEmpty()) {
                    boolean none = Collections.disjoint(
                            privileges, effective.privileges().keySet());
                    (none ? ineffective : useful).addAll(held.grants());
                }
            }
            if (useful.containsAll(given)) {
                return List.of();
            }
        }
        return given.stream()
                .filter(grant -> ineffective.contains(grant) && !useful.contains(grant))
                .toList();
    }

    private static Violation violationOf(Access access, Token token, Grant grant) {
        return violation(
                ViolationId.of("ineffective-token-acl", grant),
                "%s on %s".formatted(token.id(), grant.path()),
                line(
                        grant.line(),
                        "%s has no effect: user %s has none of these privileges on that path"
                                .formatted(grant.description(), token.user())),
                needed(access, token, grant),
                "otherwise, remove the entry: " + PveumAdvice.deleteAcl(grant));
    }

    private static CharSequence needed(Access access, Token token, Grant grant) {
        Principal user = Principal.user(token.user());
        SortedMap<String, Boolean> roles = new TreeMap<>();
        // A user's own entry overrides roles inherited from above or from a group.
        access.permissions().at(user, grant.path()).roles().values().stream()
                .filter(held -> held.pool().isEmpty())
                .forEach(held -> roles.put(held.role(), held.propagate()));
        roles.put(grant.role(), grant.propagate());
        if (roles.containsKey(Privileges.NO_ACCESS)) {
            return "if the token needs the role, first find out why %s has NoAccess on that path"
                    .formatted(token.user());
        }
        return grant.path().equals("/") && isAdministrative(access, grant)
                ? PveumAdvice.narrow("if the token is needed, grant it and its user a narrower role", grant)
                : "if the token needs the role, grant it to the user too: "
                        + PveumAdvice.chain(roles.entrySet().stream()
                                .map(role -> PveumAdvice.addAcl(grant.path(), user, role.getKey(), role.getValue()))
                                .toList());
    }

    private static boolean isAdministrative(Access access, Grant grant) {
        return access.config()
                .role(grant.role())
                .filter(role -> Privileges.areAdministrativeOnRoot(role.privileges(), grant.propagate()))
                .isPresent();
    }
}
