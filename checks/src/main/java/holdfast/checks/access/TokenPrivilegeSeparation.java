package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.FixBlockers;
import holdfast.checks.access.fix.ListedPermissions;
import holdfast.checks.access.fix.PermissionSimulation;
import holdfast.model.access.AccessList;
import holdfast.model.access.AclPaths;
import holdfast.model.access.PathIndex;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Without privilege separation, a token has all current and future permissions of its user. */
@CheckInfo(
        id = "access.token-privilege-separation",
        title = "Every API token has privilege separation",
        problem = "An API token inherits all of its user's permissions",
        severity = Severity.HIGH,
        tags = {"tokens"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "pve-access-control src/PVE/RPCEnvironment.pm, permissions()"
        })
public final class TokenPrivilegeSeparation implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access, policy, _ -> true));
    }

    @Override
    public Verdict evaluateFixed(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(
                members, access -> evaluate(access, policy, token -> isCoveredByFix(access, policy, token)));
    }

    private static boolean isCoveredByFix(Access access, Policy policy, Token token) {
        boolean lacksAccessList = access.list(policy).matches(Optional::isEmpty);
        return !lacksAccessList || !needsApproval(access, policy, token);
    }

    private static boolean needsApproval(Access access, Policy policy, Token token) {
        return access.isAdministrative(Principal.user(token.user()))
                && !access.isListed(Principal.token(token.id()), policy);
    }

    private static Verdict evaluate(Access access, Policy policy, Predicate<Token> examined) {
        List<Token> tokens = access.liveTokens().stream()
                .filter(token -> !token.separated())
                .filter(examined)
                .toList();
        if (tokens.isEmpty()) {
            return pass(
                            "all unexpired API tokens have privilege separation (%s)",
                            count(access.liveTokens().size(), "token", "tokens"))
                    .examining(access.liveTokens());
        }
        List<Violation> violations = tokens.stream()
                .map(token -> new Unseparated(access, token).violation())
                .toList();
        Verdict.Fail failure = failFor(
                        "API tokens without privilege separation inherit all of their user's permissions", violations)
                .expected("privsep 1, and ACL entries for the token itself");
        return planFix(access, policy, tokens).on(failure);
    }

    // ------------------------------------------------------------------ the fix

    /** The maximum number of lost privileges listed in a note. */
    private static final int MAX_NAMES = 3;

    private static AdvisedRemedy planFix(Access access, Policy policy, List<Token> tokens) {
        Reading<Optional<AccessList>> list = access.list(policy);
        if (list instanceof Reading.Unknown(var why)) {
            return AdvisedRemedy.refused(
                    "the fix needs the access list to determine each token's permissions; " + why,
                    "scan again to determine the required permissions");
        }
        List<Principal> subjects =
                tokens.stream().map(token -> Principal.token(token.id())).toList();
        if (access.exceedsLookupLimit(subjects)) {
            return AdvisedRemedy.refused(
                    "there are too many tokens and paths to evaluate",
                    "check user.cfg for unneeded tokens and ACL entries");
        }
        return list.orThrow()
                .map(known -> fromAccessList(access, known, tokens))
                .orElseGet(() -> withoutList(access, policy, tokens));
    }

    /** The entries of a token without privilege separation have no effect, so adding them first breaks nothing. */
    private static AdvisedRemedy fromAccessList(Access access, AccessList list, List<Token> tokens) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        for (Token token : tokens) {
            separate(simulation, access.config(), list, token)
                    .ifPresent(why -> blockers.addUndefined(Principal.token(token.id()), why, accessListAdvice(token)));
        }
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        Permissions after = new Permissions(simulation.after());
        List<String> notes = new ArrayList<>();
        List<Change.Precondition> losses = new ArrayList<>();
        for (Token token : tokens) {
            Optional<String> loss = loss(access, after, token);
            if (loss.isPresent()) {
                losses.add(Change.Precondition.ends(loss.get(), ""));
            } else {
                notes.add("%s keeps all of its permissions through its own ACL entries".formatted(token.id()));
            }
        }
        return simulation.toRemedy(access, notes).ending(losses);
    }

    /**
     * Adds a token's entries from the list, then enables privilege separation.
     *
     * @return the reason if that is not possible
     */
    static Optional<String> separate(PermissionSimulation simulation, UserConfig config, AccessList list, Token token) {
        if (list.token(token.id()).filter(entry -> !entry.separated()).isPresent()) {
            return Optional.of("the access list disables privilege separation for %s".formatted(token.id()));
        }
        Optional<String> blocker = ListedPermissions.put(simulation, config, list, Principal.token(token.id()));
        if (blocker.isEmpty() && !token.separated()) {
            simulation.separate(token);
        }
        return blocker;
    }

    private static String accessListAdvice(Token token) {
        return "define the token's permissions in the access list, on the narrowest path: tokens: [{ id: '%1$s', privilege_separation: true }], acl: [{ path: PATH, subject: '%1$s', role: ROLE }]"
                .formatted(Clean.line(token.id()));
    }

    private static Optional<String> loss(Access access, Permissions after, Token token) {
        Principal subject = Principal.token(token.id());
        List<String> lost = new ArrayList<>();
        for (String place : access.pathsOf(subject)) {
            Set<String> privileges = new TreeSet<>(
                    access.permissions().at(subject, place).privileges().keySet());
            privileges.removeAll(after.at(subject, place).privileges().keySet());
            if (!privileges.isEmpty()) {
                lost.add("%s (%s)".formatted(place, Plural.list(privileges, MAX_NAMES)));
            }
        }
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        String shown = lost.stream().limit(MAX_NAMES).collect(Collectors.joining("; "));
        String more = lost.size() > MAX_NAMES ? "; and more" : "";
        return Optional.of("%s keeps the permissions from the access list and loses privileges on %s: %s%s"
                .formatted(token.id(), count(lost.size(), "path", "paths"), shown, more));
    }

    /** Only an approved token gets the entries of an administrator. The other tokens do not wait for that decision. */
    private static AdvisedRemedy withoutList(Access access, Policy policy, List<Token> tokens) {
        List<Token> undecided = tokens.stream()
                .filter(token -> needsApproval(access, policy, token))
                .toList();
        List<Token> ready = tokens.stream()
                .filter(token -> !needsApproval(access, policy, token))
                .toList();
        if (!ready.isEmpty()) {
            List<String> remarks = undecided.stream()
                    .map(token -> "not changed: " + whyUndecided(token))
                    .toList();
            AdvisedRemedy copies = fromUserEntries(access, ready, remarks);
            return new AdvisedRemedy(
                    copies.remedy(),
                    Stream.concat(copies.commands().stream(), undecided.stream().map(PveumAdvice::separate))
                            .toList());
        }
        FixBlockers blockers = new FixBlockers();
        undecided.forEach(token -> blockers.add(whyUndecided(token), PveumAdvice.separate(token)));
        List<String> ids = undecided.stream().map(Token::id).toList();
        blockers.advise(PolicyEntry.addAll(PolicyKeys.ACCESS_ADMINISTRATORS, ids)
                .step("or, if the token must be an administrator, approve it in the policy"));
        return blockers.refused();
    }

    private static String whyUndecided(Token token) {
        return "%s belongs to administrator %s: copying the user's entries would make the token an administrator, and it is not in access.administrators"
                .formatted(token.id(), token.user());
    }

    /** Copies the user's current entries, so that the token's permissions stay the same. */
    private static AdvisedRemedy fromUserEntries(Access access, List<Token> tokens, List<String> remarks) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        List<String> notes = new ArrayList<>(remarks);
        for (Token token : tokens) {
            List<Grant> grants = grantsToCopy(access, token);
            Optional<Grant> invalid = grants.stream()
                    .filter(grant -> !AclPaths.isKnown(grant.path()))
                    .findFirst();
            if (invalid.isPresent()) {
                String why = "%s has the entry %s, which pveum cannot copy because the path is not valid"
                        .formatted(token.user(), invalid.get().description());
                blockers.add(why, Advice.holdfast("remove that entry first", "fix --checks access.orphaned-acls"));
            } else {
                copy(grants, token, simulation);
                simulation.separate(token);
                notes.add(describeCopy(grants, token));
            }
        }
        if (blockers.isEmpty()) {
            refuseLostPrivileges(access, new Permissions(simulation.after()), tokens, blockers);
        }
        return blockers.isEmpty() ? simulation.toRemedy(access, notes) : blockers.refused();
    }

    private static List<Grant> grantsToCopy(Access access, Token token) {
        if (token.user().equals(UserConfig.ROOT)) {
            // root@pam has all privileges without an entry.
            return List.of(new Grant(
                    "/", Principal.user(UserConfig.ROOT), Privileges.ADMINISTRATOR, /* propagate= */ true, 0));
        }
        return grantsOf(access, token);
    }

    private record RoleOnPath(String path, String role) {}

    private static void copy(List<Grant> grants, Token token, PermissionSimulation simulation) {
        // A user's entry and a group's entry on the same path may differ in propagation.
        Map<RoleOnPath, Boolean> propagation = new LinkedHashMap<>();
        for (Grant grant : grants) {
            propagation.merge(new RoleOnPath(grant.path(), grant.role()), grant.propagate(), Boolean::logicalOr);
        }
        Principal subject = Principal.token(token.id());
        propagation.forEach((entry, propagate) -> simulation.add(entry.path(), subject, entry.role(), propagate));
    }

    private static String describeCopy(List<Grant> grants, Token token) {
        if (grants.isEmpty()) {
            return "%s still has no permissions: %s has no ACL entries".formatted(token.id(), token.user());
        }
        return "%s keeps its current permissions because the ACL entries of %s are copied to it (%s); narrow them afterward"
                .formatted(token.id(), token.user(), count(grants.size(), "entry", "entries"));
    }

    private static void refuseLostPrivileges(
            Access access, Permissions after, List<Token> tokens, FixBlockers blockers) {
        Permissions before = access.permissions();
        SortedSet<String> paths = new TreeSet<>(access.paths().all());
        paths.addAll(after.listedPaths());
        PathIndex index = new PathIndex(paths);
        for (Token token : tokens) {
            Principal subject = Principal.token(token.id());
            Predicate<String> isUnchanged = path -> before.at(subject, path)
                    .privileges()
                    .equals(after.at(subject, path).privileges());
            // A token never has more privileges than its user, whose entries stay the same.
            Optional<String> changed = before.reached(subject, index).stream()
                    .filter(isUnchanged.negate())
                    .findFirst();
            if (changed.isPresent()) {
                String why =
                        "with privilege separation and the ACL entries of %s, %s would lose privileges on %s, because one of the token's own unused entries would take effect there"
                                .formatted(token.user(), token.id(), changed.get());
                blockers.add(
                        why,
                        "review the token's entries: pveum acl list",
                        "remove that entry, or grant the token the required role on that path");
            }
        }
    }

    /**
     * The entries of the token's user, direct and through groups. NoAccess need not be copied, because a token never
     * has more than its user.
     */
    private static List<Grant> grantsOf(Access access, Token token) {
        Set<Principal> identities = new HashSet<>();
        identities.add(Principal.user(token.user()));
        access.config().groupsOf(token.user()).forEach(group -> identities.add(Principal.group(group.name())));
        return access.config().grants().stream()
                .filter(grant -> identities.contains(grant.subject()))
                .filter(grant -> !grant.role().equals(Privileges.NO_ACCESS))
                .toList();
    }

    // ------------------------------------------------------------------ messages

    /**
     * A token without privilege separation.
     *
     * @param grants the entries that it inherits from its user
     */
    private record Unseparated(Token token, boolean isOfAdministrator, List<Grant> grants) {

        Unseparated(Access access, Token token) {
            this(token, access.isAdministrative(Principal.user(token.user())), grantsOf(access, token));
        }

        Violation violation() {
            String name = token.id() + (isOfAdministrator ? " (its user is an administrator)" : "");
            String evidence = line(token.line(), "token %s, privsep 0; %s".formatted(token.id(), describeGrants()));
            Severity severity = isOfAdministrator ? Severity.CRITICAL : Severity.HIGH;
            return new Violation(id(), name, evidence, List.of(), Optional.of(severity));
        }

        private ViolationId id() {
            return ViolationId.of("no-privilege-separation", token.id())
                    .with("administrator", isOfAdministrator)
                    .with("acl", grants);
        }

        private String describeGrants() {
            if (grants.isEmpty()) {
                return token.user().equals(UserConfig.ROOT)
                        ? "root@pam has full access"
                        : token.user() + " has no ACL entries";
            }
            String entries = grants.stream()
                    .limit(5)
                    .map(grant -> "%s (line %s)".formatted(grant.description(), grant.line()))
                    .collect(Collectors.joining("; "));
            return "its user has " + entries;
        }
    }
}
