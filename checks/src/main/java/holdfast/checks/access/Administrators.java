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
import holdfast.model.access.UserConfig.Grant;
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
import java.util.Objects;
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
        List<String> approved = policy.get(PolicyKeys.ACCESS_ADMINISTRATORS);
        String expected = approved.isEmpty()
                ? "only root@pam (access.administrators is empty)"
                : "root@pam, %s".formatted(names(approved));
        Verdict.Fail failure = failFor(
                        "administrators on / that are not in access.administrators", List.copyOf(violations.values()))
                .expected(expected)
                .comparedOn("allowed", approved);
        return planFix(access, policy, violations.keySet()).on(failure);
    }

    static Map<Principal, Violation> violations(Access access, Policy policy) {
        Map<Principal, Violation> violations = new LinkedHashMap<>();
        for (Principal subject : unapproved(access, policy)) {
            violations.put(subject, new Unapproved(access, subject).violation());
        }
        return violations;
    }

    /** Returns the groups, users and tokens that are administrators without approval. */
    private static List<Principal> unapproved(Access access, Policy policy) {
        UserConfig config = access.config();
        List<Principal> unapproved = new ArrayList<>();
        Set<String> reportedWithGroup = new TreeSet<>();
        for (Group group : config.groups().values()) {
            Principal subject = Principal.group(group.name());
            if (access.isAdministrative(subject) && !isListed(access, group, policy)) {
                reportedWithGroup.addAll(group.members());
                unapproved.add(subject);
            }
        }
        for (User user : config.users().values()) {
            Principal subject = Principal.user(user.id());
            if (access.isAdministrative(subject)
                    && !access.isListed(subject, policy)
                    && !(reportedWithGroup.contains(user.id()) && isOnlyThroughGroups(access, subject))) {
                unapproved.add(subject);
            }
        }
        for (Token token : config.tokens().values()) {
            Principal subject = Principal.token(token.id());
            // The token's own entries count, even if its user currently lacks the privileges.
            if (!administratorRoles(access, subject).isEmpty() && !access.isListed(subject, policy)) {
                unapproved.add(subject);
            }
        }
        return unapproved;
    }

    // ------------------------------------------------------------------ the fix

    private static AdvisedRemedy planFix(Access access, Policy policy, Set<Principal> violations) {
        return switch (access.list(policy)) {
            case Reading.Unknown(var why) ->
                AdvisedRemedy.refused(
                        "the fix requires an access list; " + why,
                        "scan again to determine the replacement permissions");
            case Reading.Known(var list) when list.isPresent() -> narrowed(access, policy, list.get(), violations);
            case Reading.Known(var _) ->
                AdvisedRemedy.refused(
                        "the policy has no access list that specifies which permissions these accounts should have instead");
        };
    }

    /** Adds the permissions from the access list first, then removes the administrator entries. */
    private static AdvisedRemedy narrowed(Access access, Policy policy, AccessList list, Set<Principal> violations) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        for (Principal subject : violations) {
            narrow(access, simulation, list, subject)
                    .ifPresent(why -> blockers.addUndefined(subject, why, definitionAdvice(subject)));
        }
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        Access after = access.with(simulation.after());
        for (Principal subject : unapproved(after, policy)) {
            Unapproved remaining = new Unapproved(after, subject);
            blockers.add(remaining.whyRemaining(), remaining.removalAdvice());
        }
        List<Principal> demoted = subjects(access)
                .filter(subject -> access.isListed(subject, policy) && access.isAdministrative(subject))
                .filter(subject -> !after.isAdministrative(subject))
                .toList();
        for (Principal subject : demoted) {
            blockers.add(
                    "approved administrator %s would lose administrator privileges".formatted(subject),
                    retentionAdvice(access, policy, subject, violations));
        }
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

    private static CharSequence definitionAdvice(Principal subject) {
        String step =
                "define its permissions in the policy's access.lists, as in acl: [{ path: PATH, subject: '%s', role: ROLE }], or approve it in the policy"
                        .formatted(Clean.line(subject.toString()));
        return PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, subject).step(step);
    }

    /** The steps that keep the privileges which an approved administrator has through an unapproved group. */
    private static String[] retentionAdvice(
            Access access, Policy policy, Principal approved, Set<Principal> violations) {
        String command = PveumAdvice.addAcl("/", approved, Privileges.ADMINISTRATOR, /* propagate= */ true);
        Stream<String> removals = violations.stream()
                .filter(subject -> subject.kind() == Principal.Kind.GROUP)
                .flatMap(group -> removeUnapprovedMembers(access, policy, group));
        return Stream.concat(Stream.of("assign the role directly to %s: %s".formatted(approved, command)), removals)
                .toArray(String[]::new);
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
                .map(member -> leaveGroups(access, member, Set.of(group.id())));
    }

    /** The command that removes a user from all administrator groups. */
    private static String leaveAdministratorGroups(Access access, Principal user) {
        Set<String> groups = access.config().groupsOf(user.id()).stream()
                .map(Group::name)
                .filter(group -> access.isAdministrative(Principal.group(group)))
                .collect(Collectors.toSet());
        return leaveGroups(access, user.id(), groups);
    }

    private static String leaveGroups(Access access, String user, Set<String> groups) {
        String remaining = access.config().groupsOf(user).stream()
                .map(Group::name)
                .filter(group -> !groups.contains(group))
                .collect(Collectors.joining(","));
        return PveumAdvice.modifyUser(user, "--groups %s".formatted(PveumAdvice.quote(remaining)));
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

    private static List<HeldRole> administratorRoles(Access access, Principal subject) {
        return access.permissions().at(subject, "/").roles().values().stream()
                .filter(held -> isAdministrative(access.config(), held.role(), held.propagate()))
                .toList();
    }

    /**
     * A group, user or token that is an administrator without approval.
     *
     * @param roles the roles on {@code /} that make it one
     */
    private record Unapproved(Access access, Principal subject, List<HeldRole> roles) {

        Unapproved(Access access, Principal subject) {
            this(access, subject, administratorRoles(access, subject));
        }

        Violation violation() {
            return new Violation(
                    id(), subject + remark() + decisivePrivileges(), evidence(), advice(), Optional.empty());
        }

        private ViolationId id() {
            ViolationId id = ViolationId.of("unlisted-administrator", subject).with("acl", roles);
            return switch (subject.kind()) {
                case GROUP -> id.with("member", access.permissions().usersOf(subject));
                case USER -> id.with("enable", user().enabled()).with("expired", user().isExpired(access.now()));
                case TOKEN ->
                    id.with("privsep", token().separated())
                            .with("expired", token().isExpired(access.now()))
                            .with("effective", access.isAdministrative(subject));
            };
        }

        private String remark() {
            return switch (subject.kind()) {
                case GROUP -> groupRemark();
                case USER -> userRemark();
                case TOKEN -> tokenRemark();
            };
        }

        private String groupRemark() {
            List<String> members =
                    List.copyOf(Objects.requireNonNull(access.config().groups().get(subject.id()))
                            .members());
            return members.isEmpty() ? " (no members)" : " (%s)".formatted(names(members));
        }

        private String userRemark() {
            if (!user().enabled()) {
                return " (disabled)";
            }
            return user().isExpired(access.now()) ? " (expired)" : "";
        }

        private String tokenRemark() {
            if (token().isExpired(access.now())) {
                return " (expired)";
            }
            return access.isAdministrative(subject)
                    ? ""
                    : " (currently limited by the permissions of %s)".formatted(token().user());
        }

        /** The name of a custom role does not show why its holder is an administrator. */
        private String decisivePrivileges() {
            return roles.stream()
                    .filter(held -> !access.config().release().isBuiltIn(held.role()))
                    .map(held -> " (role %s has %s)".formatted(held.role(), administrativePrivileges(held)))
                    .collect(Collectors.joining());
        }

        private String administrativePrivileges(HeldRole held) {
            return access.config().role(held.role()).stream()
                    .flatMap(role -> role.privileges().stream())
                    .filter(privilege -> Privileges.areAdministrativeOnRoot(Set.of(privilege), held.propagate()))
                    .sorted()
                    .collect(Collectors.joining(" and "));
        }

        private String evidence() {
            String entries = roles.stream()
                    .map(held -> "%s on %s".formatted(held.role(), held.source()))
                    .collect(Collectors.joining("; "));
            String inheritance =
                    unseparatedToken().isPresent() ? ", inherited from its user (no privilege separation)" : "";
            return "%s: %s%s".formatted(subject, entries, inheritance);
        }

        private List<CharSequence> advice() {
            List<CharSequence> advice = new ArrayList<>();
            if (!access.config().user(UserConfig.ROOT).orElseThrow().isActive(access.now())) {
                advice.add("root@pam is disabled or expired: first make sure that another administrator can log in");
            }
            // Such a token inherits the privileges from its user, who may be an approved administrator.
            unseparatedToken()
                    .ifPresentOrElse(
                            token -> advice.add(PveumAdvice.separate(token)), () -> advice.addAll(narrowingAdvice()));
            advice.add(PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, subject)
                    .step("or, if this is intended, approve the account with 'holdfast init' or in the policy"));
            return advice;
        }

        private List<CharSequence> narrowingAdvice() {
            List<CharSequence> advice = new ArrayList<>();
            List<Grant> grants =
                    roles.stream().flatMap(held -> held.grants().stream()).toList();
            grants.stream()
                    .filter(grant -> grant.subject().equals(subject))
                    .forEach(grant -> advice.add(PveumAdvice.narrow("replace the entry with a narrower one", grant)));
            boolean inheritsFromGroup =
                    grants.stream().anyMatch(grant -> !grant.subject().equals(subject));
            if (subject.kind() == Principal.Kind.USER && inheritsFromGroup) {
                advice.add(
                        "remove the user from the administrator groups: " + leaveAdministratorGroups(access, subject));
            }
            return advice;
        }

        /** Why the fix is refused, if the subject is still an administrator after it. */
        String whyRemaining() {
            String sources = roles.stream().map(HeldRole::source).distinct().collect(Collectors.joining("; "));
            return "%s would remain an administrator through the entry on %s".formatted(subject, sources);
        }

        CharSequence removalAdvice() {
            if (subject.kind() == Principal.Kind.USER) {
                return leaveAdministratorGroups(access, subject);
            }
            return PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, subject)
                    .step("remove the entry that makes the account an administrator, or approve it in the policy");
        }

        private Optional<Token> unseparatedToken() {
            return access.config().token(subject.id()).filter(token -> !token.separated());
        }

        private User user() {
            return access.config().user(subject.id()).orElseThrow();
        }

        private Token token() {
            return access.config().token(subject.id()).orElseThrow();
        }
    }
}
