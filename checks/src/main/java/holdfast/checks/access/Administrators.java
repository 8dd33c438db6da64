package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.names;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.FixBlockers;
import holdfast.checks.access.fix.ListedPermissions;
import holdfast.checks.access.fix.Losses;
import holdfast.checks.access.fix.PermissionSimulation;
import holdfast.model.access.AccessList;
import holdfast.model.access.Permissions.HeldRole;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Group;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Permissions.Modify, Sys.Modify or Realm.Allocate on {@code /} is enough to obtain all privileges. */
@CheckInfo(
        id = "access.administrators",
        title = "Only approved accounts have administrator privileges",
        problem = "Unapproved accounts have administrator privileges",
        severity = Severity.HIGH,
        tags = {"accounts", "acl"},
        references = {
            "Proxmox VE Administration Guide, User Management, Permission Management",
            "policy access.administrators",
            "pve-access-control src/PVE/AccessControl.pm, roles(); src/PVE/RPCEnvironment.pm, permissions()"
        })
public final class Administrators implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.ADMINISTRATORS), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        Map<Principal, Violation> violations = violations(access, policy);
        if (violations.isEmpty()) {
            long administrators = access.config().users().keySet().stream()
                    .filter(user -> access.isAdministrative(Principal.user(user)))
                    .count();
            return pass(
                    "%s on /, limited to root@pam and access.administrators",
                    count(administrators, "administrator", "administrators"));
        }
        return planFix(access, policy, violations.keySet())
                .on(failFor(
                                "administrators on / that are not in access.administrators",
                                List.copyOf(violations.values()))
                        .expected(
                                policy.get(PolicyKeys.ACCESS_ADMINISTRATORS).isEmpty()
                                        ? "only root@pam (access.administrators is empty)"
                                        : "root@pam, %s".formatted(names(policy.get(PolicyKeys.ACCESS_ADMINISTRATORS))))
                        .comparedOn("allowed", policy.get(PolicyKeys.ACCESS_ADMINISTRATORS)));
    }

    static Map<Principal, Violation> violations(Access access, Policy policy) {
        UserConfig config = access.config();
        Map<Principal, Violation> violations = new LinkedHashMap<>();
        Set<String> throughGroups = new TreeSet<>();
        for (Group group : config.groups().values()) {
            Principal subject = Principal.group(group.name());
            if (access.isAdministrative(subject) && !isListed(access, group, policy)) {
                throughGroups.addAll(group.members());
                violations.put(
                        subject,
                        violationOf(
                                access,
                                subject,
                                group.members().isEmpty()
                                        ? " (no members)"
                                        : " (%s)".formatted(names(List.copyOf(group.members()))),
                                ""));
            }
        }
        for (User user : config.users().values()) {
            Principal subject = Principal.user(user.id());
            if (access.isAdministrative(subject)
                    && !access.isListed(subject, policy)
                    && !(throughGroups.contains(user.id()) && isOnlyThroughGroups(access, subject))) {
                violations.put(subject, violationOf(access, subject, "", remark(access, user)));
            }
        }
        for (Token token : config.tokens().values()) {
            Principal subject = Principal.token(token.id());
            // The token's own entries count, even if its user currently lacks the privileges.
            if (!administratorRoles(access, subject).isEmpty() && !access.isListed(subject, policy)) {
                violations.put(subject, violationOf(access, subject, "", remark(access, token)));
            }
        }
        return violations;
    }

    // ------------------------------------------------------------------ the fix

    private static AdvisedRemedy planFix(Access access, Policy policy, Set<Principal> violations) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) ->
                AdvisedRemedy.refused(
                        "the fix requires an access list; " + why,
                        "scan again to determine the replacement permissions");
            case Reading.Known<Optional<AccessList>>(var list) ->
                list.map(known -> narrowed(access, policy, known, violations))
                        .orElseGet(
                                () -> AdvisedRemedy.refused(
                                        "the policy has no access list that specifies which permissions these accounts should have instead"));
        };
    }

    /** Adds the permissions from the access list first, then removes the administrator entries. */
    private static AdvisedRemedy narrowed(Access access, Policy policy, AccessList list, Set<Principal> violations) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        for (Principal subject : violations) {
            narrow(access, simulation, list, subject)
                    .ifPresent(why -> blockers.addUndefined(
                            subject,
                            why,
                            PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, subject)
                                    .step(
                                            "define its permissions in the policy's access.lists, as in acl: [{ path: PATH, subject: '%s', role: ROLE }], or approve it in the policy"
                                                    .formatted(Clean.line(subject.toString())))));
        }
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        Access after = access.with(simulation.after());
        for (Principal left : violations(after, policy).keySet()) {
            blockers.add(
                    "%s would remain an administrator through the entry on %s"
                            .formatted(
                                    left,
                                    administratorRoles(after, left).stream()
                                            .map(HeldRole::source)
                                            .distinct()
                                            .collect(Collectors.joining("; "))),
                    left.kind() == Principal.Kind.USER
                            ? leaveAdministratorGroups(after, left)
                            : PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, left)
                                    .step(
                                            "remove the entry that makes the account an administrator, or approve it in the policy"));
        }
        subjects(access)
                .filter(subject -> access.isListed(subject, policy)
                        && access.isAdministrative(subject)
                        && !after.isAdministrative(subject))
                .forEach(subject -> blockers.add(
                        "approved administrator %s would lose administrator privileges".formatted(subject),
                        Stream.concat(
                                        Stream.of("assign the role directly to %s: %s"
                                                .formatted(
                                                        subject,
                                                        PveumAdvice.addAcl(
                                                                "/", subject, Privileges.ADMINISTRATOR, true))),
                                        violations.stream()
                                                .filter(group -> group.kind() == Principal.Kind.GROUP)
                                                .flatMap(group -> removeUnapprovedMembers(access, policy, group)))
                                .toArray(String[]::new)));
        if (!after.hasAdministrator()) {
            blockers.add(
                    "no administrator would be able to log in after the fix",
                    PveumAdvice.modifyUser(UserConfig.ROOT, "--enable 1 --expire 0"));
        }
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        List<String> notes = new ArrayList<>();
        notes.add("%s: the permissions from the access list are added first, then the administrator entries are removed"
                .formatted(names(violations.stream().map(Principal::toString).toList())));
        return simulation.toRemedy(access, notes).ending(Losses.of(access, after));
    }

    private static Stream<Principal> subjects(Access access) {
        return Stream.concat(
                access.config().users().keySet().stream().map(Principal::user),
                Stream.concat(
                        access.config().groups().keySet().stream().map(Principal::group),
                        access.config().tokens().keySet().stream().map(Principal::token)));
    }

    /**
     * Replaces the subject's administrator entries with its entries from the access list.
     *
     * @return the reason if that is not possible
     */
    private static Optional<String> narrow(
            Access access, PermissionSimulation simulation, AccessList list, Principal subject) {
        UserConfig config = access.config();
        if (!ListedPermissions.contains(list, subject)) {
            return Optional.of("%s is not in the access list".formatted(subject));
        }
        Optional<String> blocker = ListedPermissions.of(list, subject).stream()
                .filter(entry -> entry.path().equals("/") && isAdministrative(config, entry.role(), entry.propagate()))
                .map(entry -> "the access list grants %s on / to %s, which is not in access.administrators"
                        .formatted(entry.role(), subject))
                .findFirst()
                .or(() -> config.token(subject.id())
                        .map(token -> TokenPrivilegeSeparation.separate(simulation, config, list, token))
                        .orElseGet(() -> ListedPermissions.put(simulation, config, list, subject)));
        if (blocker.isEmpty()) {
            config.grants().stream()
                    .filter(grant -> grant.subject().equals(subject)
                            && grant.path().equals("/")
                            && isAdministrative(config, grant.role(), grant.propagate()))
                    .forEach(simulation::remove);
        }
        return blocker;
    }

    private static boolean isAdministrative(UserConfig config, String role, boolean propagate) {
        return config.role(role)
                .filter(known -> Privileges.areAdministrativeOnRoot(known.privileges(), propagate))
                .isPresent();
    }

    /** Commands that remove unapproved members from a group that others still need. */
    private static Stream<String> removeUnapprovedMembers(Access access, Policy policy, Principal group) {
        return access.permissions().usersOf(group).stream()
                .filter(member -> !policy.get(PolicyKeys.ACCESS_ADMINISTRATORS).contains(member))
                .map(member -> setGroups(access, member, Set.of(group.id())));
    }

    /** The command that removes a user from all administrator groups. */
    private static String leaveAdministratorGroups(Access access, Principal user) {
        return setGroups(
                access,
                user.id(),
                access.config().groupsOf(user.id()).stream()
                        .map(Group::name)
                        .filter(group -> access.isAdministrative(Principal.group(group)))
                        .collect(Collectors.toSet()));
    }

    private static String setGroups(Access access, String user, Set<String> without) {
        return PveumAdvice.modifyUser(
                user,
                "--groups %s"
                        .formatted(PveumAdvice.quote(access.config().groupsOf(user).stream()
                                .map(Group::name)
                                .filter(group -> !without.contains(group))
                                .collect(Collectors.joining(",")))));
    }

    // ------------------------------------------------------------------ violations

    /** Whether the policy lists the group itself or all of its members. */
    private static boolean isListed(Access access, Group group, Policy policy) {
        return access.isListed(Principal.group(group.name()), policy)
                || (!group.members().isEmpty()
                        && group.members().stream()
                                .allMatch(member -> access.isListed(Principal.user(member), policy)));
    }

    private static boolean isOnlyThroughGroups(Access access, Principal user) {
        return administratorRoles(access, user).stream()
                .flatMap(held -> held.grants().stream())
                .allMatch(grant -> grant.subject().kind() == Principal.Kind.GROUP);
    }

    private static boolean isOnlyDirect(List<HeldRole> administratorRoles, Principal subject) {
        return administratorRoles.stream()
                .flatMap(held -> held.grants().stream())
                .allMatch(grant -> grant.subject().equals(subject));
    }

    private static List<HeldRole> administratorRoles(Access access, Principal subject) {
        return access.permissions().at(subject, "/").roles().values().stream()
                .filter(held -> isAdministrative(access.config(), held.role(), held.propagate()))
                .toList();
    }

    private static String remark(Access access, User user) {
        return !user.enabled() ? " (disabled)" : user.isExpired(access.now()) ? " (expired)" : "";
    }

    private static String remark(Access access, Token token) {
        return token.isExpired(access.now())
                ? " (expired)"
                : access.isAdministrative(Principal.token(token.id()))
                        ? ""
                        : " (currently limited by the permissions of %s)".formatted(token.user());
    }

    private static ViolationId fault(Access access, Principal subject, List<HeldRole> administratorRoles) {
        ViolationId fault = ViolationId.of("unlisted-administrator", subject).with("acl", administratorRoles);
        UserConfig config = access.config();
        return switch (subject.kind()) {
            case GROUP -> fault.with("member", access.permissions().usersOf(subject));
            case USER -> {
                User user = config.user(subject.id()).orElseThrow();
                yield fault.with("enable", user.enabled()).with("expired", user.isExpired(access.now()));
            }
            case TOKEN -> {
                Token token = config.token(subject.id()).orElseThrow();
                yield fault.with("privsep", token.separated())
                        .with("expired", token.isExpired(access.now()))
                        .with("effective", access.isAdministrative(subject));
            }
        };
    }

    /** The name of a custom role does not show why its holder is an administrator. */
    private static String decisivePrivileges(Access access, List<HeldRole> roles) {
        return roles.stream()
                .filter(held -> !access.config().release().isBuiltIn(held.role()))
                .map(held -> " (role %s has %s)"
                        .formatted(
                                held.role(),
                                access.config().role(held.role()).stream()
                                        .flatMap(role -> role.privileges().stream())
                                        .filter(privilege ->
                                                Privileges.areAdministrativeOnRoot(Set.of(privilege), held.propagate()))
                                        .sorted()
                                        .collect(Collectors.joining(" and "))))
                .collect(Collectors.joining());
    }

    private static Violation violationOf(Access access, Principal subject, String members, String remark) {
        List<HeldRole> administratorRoles = administratorRoles(access, subject);
        Optional<Token> unseparated = access.config().token(subject.id()).filter(token -> !token.separated());
        List<CharSequence> advice = new ArrayList<>();
        if (!access.config().user(UserConfig.ROOT).orElseThrow().isActive(access.now())) {
            advice.add("root@pam is disabled or expired: first make sure that another administrator can log in");
        }
        if (unseparated.isPresent()) {
            // The token inherits the privileges from its user, who may be an approved administrator.
            advice.add(PveumAdvice.separate(unseparated.get()));
        } else {
            administratorRoles.stream()
                    .flatMap(held -> held.grants().stream())
                    .filter(grant -> grant.subject().equals(subject))
                    .forEach(grant -> advice.add(PveumAdvice.narrow("replace the entry with a narrower one", grant)));
            if (subject.kind() == Principal.Kind.USER && !isOnlyDirect(administratorRoles, subject)) {
                advice.add(
                        "remove the user from the administrator groups: " + leaveAdministratorGroups(access, subject));
            }
        }
        advice.add(PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, subject)
                .step("or, if this is intended, approve the account with 'holdfast init' or in the policy"));
        return new Violation(
                fault(access, subject, administratorRoles),
                subject + members + remark + decisivePrivileges(access, administratorRoles),
                "%s: %s%s"
                        .formatted(
                                subject,
                                administratorRoles.stream()
                                        .map(held -> "%s on %s".formatted(held.role(), held.source()))
                                        .collect(Collectors.joining("; ")),
                                unseparated.isPresent() ? ", inherited from its user (no privilege separation)" : ""),
                advice,
                Optional.empty());
    }
}
