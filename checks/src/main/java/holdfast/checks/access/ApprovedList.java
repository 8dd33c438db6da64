package holdfast.checks.access;

import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.FixBlockers;
import holdfast.checks.access.fix.ListedAccounts;
import holdfast.checks.access.fix.ListedPermissions;
import holdfast.checks.access.fix.Losses;
import holdfast.checks.access.fix.PermissionSimulation;
import holdfast.model.access.AccessDiff;
import holdfast.model.access.AccessDiff.Difference;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessList.AclEntry;
import holdfast.model.access.AclPaths;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reports what was added, removed or changed compared with the approved access list in the policy. */
@CheckInfo(
        id = "access.approved-list",
        title = "Users, tokens, roles and permissions match the access list",
        problem = "Users, tokens, roles or permissions differ from the access list",
        severity = Severity.MEDIUM,
        tags = {"accounts", "acl", "tokens"},
        references = {"policy access.lists", "Proxmox VE Administration Guide, User Management"},
        headlines = {
            @Headline(subject = "more-\\w+", text = "There is access that the access list does not approve"),
            @Headline(subject = "less-\\w+", text = "An entry of the access list is missing"),
            @Headline(subject = "otherwise-\\w+", text = "An entry differs from the access list")
        })
public final class ApprovedList implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(
                members, List.of(Observed.USERS, Observed.TOKENS, Observed.ACL), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) -> unknown("%s", why);
            case Reading.Known<Optional<AccessList>>(var list) ->
                list.isEmpty()
                        ? notConfigured("the policy has no access list for this cluster (access.lists)")
                        : evaluate(access, policy, list.get());
        };
    }

    private static Verdict evaluate(Access access, Policy policy, AccessList list) {
        Map<Difference, String> identities = AccessDiff.withIdentities(list, access.config());
        List<Difference> differences = List.copyOf(identities.keySet());
        if (differences.isEmpty()) {
            return pass(
                    "%s, %s and %s match the access list",
                    count(access.config().users().size(), "user", "users"),
                    count(access.config().tokens().size(), "token", "tokens"),
                    count(access.config().grants().size(), "ACL entry", "ACL entries"));
        }
        return planFix(access, policy, list)
                .on(failFor(
                                "differences from the access list",
                                identities.entrySet().stream()
                                        .map(one -> violationOf(one.getKey(), one.getValue()))
                                        .toList())
                        .expected("no differences from the access list"));
    }

    // ------------------------------------------------------------------ the fix

    /**
     * Restores roles and ACL entries from the list, and creates its accounts if the policy allows that. Deletions, and
     * the memberships and settings of existing users and tokens, are left to the operator.
     */
    private static AdvisedRemedy planFix(Access access, Policy policy, AccessList list) {
        UserConfig config = access.config();
        PermissionSimulation simulation = new PermissionSimulation(config);
        FixBlockers blockers = new FixBlockers();
        ListedAccounts accounts = new ListedAccounts(access, list);
        if (policy.get(PolicyKeys.ACCESS_CREATE_LISTED)) {
            accounts.create(simulation, blockers);
            if (!blockers.isEmpty()) {
                return blockers.refused();
            }
        } else if (accounts.areMissing()) {
            blockers.advise(PolicyEntry.set(PolicyKeys.ACCESS_CREATE_LISTED, true)
                    .step("to let the fix create the missing groups and pve users, add to the policy"));
        }
        accounts.manualMemberships().forEach(blockers::advise);
        AccessDiff.of(list, simulation.after()).stream()
                .filter(difference -> difference.what() != AccessDiff.ObjectType.ACL)
                .forEach(difference -> planObject(config, list, difference, simulation, blockers));
        // An entry may refer to a role that this same fix creates.
        UserConfig withRoles = simulation.after();
        Map<EntryKey, AclEntry> wanted = new LinkedHashMap<>();
        list.acl().forEach(entry -> wanted.put(new EntryKey(entry.path(), entry.subject(), entry.role()), entry));
        Set<AclEntry> existing = new HashSet<>();
        config.grants()
                .forEach(grant ->
                        existing.add(new AclEntry(grant.path(), grant.subject(), grant.role(), grant.propagate())));
        List<AclEntry> missing = wanted.values().stream()
                .filter(entry -> !existing.contains(entry))
                .toList();
        missing.forEach(entry -> ListedPermissions.blocker(withRoles, entry)
                .ifPresentOrElse(
                        why -> blockers.add(why, "create the missing object, or remove the entry from the access list"),
                        () -> ListedPermissions.add(simulation, List.of(entry))));
        List<Grant> extra = config.grants().stream()
                .filter(grant -> !wanted.containsKey(new EntryKey(grant.path(), grant.subject(), grant.role())))
                .toList();
        for (Grant grant : extra) {
            removalBlocker(config, list, grant)
                    .ifPresentOrElse(
                            why -> blockers.add(
                                    "%s is not in the access list but cannot be removed: %s"
                                            .formatted(grant.description(), why),
                                    config.exists(grant.subject())
                                            ? Advice.holdfast(
                                                    "approve intended changes by updating the access list",
                                                    "access export")
                                            : Advice.holdfast("", "fix --checks access.orphaned-acls")),
                            () -> simulation.remove(grant));
        }
        Access after = access.with(simulation.after());
        for (Grant grant : blockers.isEmpty() ? restricting(access, extra, after) : List.<Grant>of()) {
            blockers.add(
                    "%s is not in the access list, but its removal would grant privileges that it now withholds"
                            .formatted(grant.description()),
                    Advice.holdfast("approve intended changes by updating the access list", "access export"));
        }
        if (!extra.isEmpty() && !after.hasAdministrator()) {
            blockers.add(
                    "no administrator would be able to log in after the fix",
                    PveumAdvice.modifyUser(UserConfig.ROOT, "--enable 1 --expire 0"));
        }
        config.users().keySet().stream()
                .map(Principal::user)
                .filter(user ->
                        access.isListed(user, policy) && access.isAdministrative(user) && !after.isAdministrative(user))
                .forEach(user -> blockers.add(
                        "%s is in access.administrators but would lose administrator privileges, because the access list does not grant them"
                                .formatted(user),
                        "grant %s an administrator role in the access list".formatted(user)));
        if (blockers.isEmpty()) {
            AccessDiff.of(list, simulation.after())
                    .forEach(left -> blockers.add(
                            "%s %s requires a manual change: %s"
                                    .formatted(left.what().label(), left.id(), describe(left)),
                            Advice.holdfast(
                                    "make the change manually, or approve the current state", "access export")));
        }
        if (!blockers.isEmpty()) {
            // Subjects with pending replacement entries are skipped: the fix must add those first.
            extra.stream()
                    .filter(grant -> config.exists(grant.subject())
                            && ListedPermissions.of(list, grant.subject()).stream()
                                    .allMatch(existing::contains))
                    .forEach(grant -> blockers.advise("if this is not intended, run: " + PveumAdvice.deleteAcl(grant)));
            return blockers.refused();
        }
        List<String> notes = new ArrayList<>();
        notes.add("missing entries are added first, then extra entries are removed");
        extra.forEach(grant -> notes.add("%s will be removed: the access list does not grant it to %s"
                .formatted(grant.description(), grant.subject())));
        return accounts.described(simulation.toRemedy(access, notes), missing).ending(Losses.of(access, after));
    }

    /** Plans the change to a user, group, token or role, or records why it is manual. */
    private static void planObject(
            UserConfig config,
            AccessList list,
            Difference difference,
            PermissionSimulation simulation,
            FixBlockers blockers) {
        Optional<Token> unseparated = config.token(difference.id()).filter(token -> !token.separated());
        if (difference.what() == AccessDiff.ObjectType.ROLE && TemporaryRole.isOne(difference.id())) {
            blockers.add(
                    "role %s belongs to a temporary grant, which the fix neither ends nor recreates"
                            .formatted(difference.id()),
                    "wait until the grant has ended, and keep its role out of the access list");
        } else if (difference.what() == AccessDiff.ObjectType.ROLE && difference.kind() != AccessDiff.Kind.MORE) {
            role(config, list, difference.id(), simulation, blockers);
        } else if (difference.what() == AccessDiff.ObjectType.TOKEN
                && difference.kind() == AccessDiff.Kind.OTHERWISE
                && unseparated.isPresent()
                && !ListedPermissions.of(list, Principal.token(difference.id())).isEmpty()) {
            simulation.separate(unseparated.get());
        } else {
            blockers.add(
                    "%s %s requires a manual change: %s"
                            .formatted(difference.what().label(), difference.id(), describe(difference)),
                    removalCommand(config, difference)
                            .map("if this is not intended, run: "::concat)
                            .orElse("change %s %s to match the access list"
                                    .formatted(difference.what().label(), difference.id())),
                    Advice.holdfast("approve intended changes by updating the access list", "access export"));
        }
    }

    private record EntryKey(String path, Principal subject, String role) {}

    private static void role(
            UserConfig config, AccessList list, String name, PermissionSimulation simulation, FixBlockers blockers) {
        // If the list has no such role, it is a built-in role that a line of user.cfg modifies.
        SortedSet<String> privileges = ListedPermissions.privileges(list, name).orElseGet(TreeSet::new);
        ListedPermissions.blocker(config, name, privileges)
                .ifPresentOrElse(
                        why -> blockers.add(why, "review the role in user.cfg, or change it in the access list"),
                        () -> simulation.role(name, privileges));
    }

    /** Returns the extra entries that override a wider one, as NoAccess does. */
    private static List<Grant> restricting(Access access, List<Grant> extra, Access after) {
        PermissionSimulation removal = new PermissionSimulation(access.config());
        extra.forEach(removal::remove);
        Permissions without = new Permissions(removal.after());
        List<Grant> restricting = new ArrayList<>();
        for (Grant grant : extra) {
            List<Principal> holders = grant.subject().kind() == Principal.Kind.GROUP
                    ? access.permissions().usersOf(grant.subject()).stream()
                            .map(Principal::user)
                            .toList()
                    : List.of(grant.subject());
            for (Principal holder : holders) {
                Set<String> gained = new HashSet<>(
                        without.at(holder, grant.path()).privileges().keySet());
                gained.retainAll(after.permissions()
                        .at(holder, grant.path())
                        .privileges()
                        .keySet());
                gained.removeAll(access.permissions()
                        .at(holder, grant.path())
                        .privileges()
                        .keySet());
                if (!gained.isEmpty()) {
                    restricting.add(grant);
                    break;
                }
            }
        }
        return restricting;
    }

    /** Returns why an entry that is not in the list must not be removed. */
    private static Optional<String> removalBlocker(UserConfig config, AccessList list, Grant grant) {
        if (list.acl().isEmpty()) {
            return Optional.of("the access list grants no permissions");
        }
        if (!config.exists(grant.subject())) {
            return Optional.of(
                    "pveum cannot remove the entries of a user or group that does not exist; see access.orphaned-acls");
        }
        if (!ListedPermissions.contains(list, grant.subject())) {
            return Optional.of("%s is not in the access list".formatted(grant.subject()));
        }
        return AclPaths.isKnown(grant.path())
                ? Optional.empty()
                : Optional.of(
                        "the path is not valid in Proxmox VE, so the removal could not be undone; see access.orphaned-acls");
    }

    // ------------------------------------------------------------------ messages

    private static String describe(Difference difference) {
        return switch (difference.kind()) {
            case MORE -> "not in the access list (%s)".formatted(difference.actual());
            case LESS -> "missing (%s)".formatted(difference.expected());
            case OTHERWISE -> "%s instead of %s".formatted(difference.actual(), difference.expected());
        };
    }

    private static Violation violationOf(Difference difference, String identity) {
        String what = "%s %s".formatted(difference.what().label(), difference.id());
        String key = difference.kind().label() + "-" + difference.what().label();
        return new Violation(
                ViolationId.of(key, identity),
                "%s %s"
                        .formatted(
                                switch (difference.kind()) {
                                    case MORE -> "+";
                                    case LESS -> "-";
                                    case OTHERWISE -> "~";
                                },
                                what),
                line(difference.line(), "%s: %s".formatted(what, describe(difference))),
                List.of(Advice.holdfast(
                        "review the differences with 'holdfast access diff', or approve them", "access export")),
                Optional.of(difference.administrative() ? Severity.HIGH : Severity.MEDIUM));
    }

    /** The command that removes an extra object. Missing objects get none: they may have been deleted on purpose. */
    private static Optional<String> removalCommand(UserConfig config, Difference difference) {
        if (difference.kind() != AccessDiff.Kind.MORE) {
            return Optional.empty();
        }
        return switch (difference.what()) {
            case USER -> Optional.of(PveumAdvice.modifyUser(difference.id(), "--enable 0"));
            case GROUP -> Optional.of("pveum group delete %s".formatted(PveumAdvice.quote(difference.id())));
            case MEMBER -> Optional.empty();
            case TOKEN -> config.token(difference.id()).map(token -> PveumAdvice.removeToken(config, token));
            case ROLE -> Optional.of("pveum role delete %s".formatted(PveumAdvice.quote(difference.id())));
            case ACL ->
                config.grants().stream()
                        .filter(grant -> "%s on %s for %s"
                                .formatted(grant.role(), grant.path(), grant.subject())
                                .equals(difference.id()))
                        .findFirst()
                        .map(PveumAdvice::deleteAcl);
        };
    }
}
