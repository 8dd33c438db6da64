package holdfast.checks.access;

import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.text.Plural.count;

import holdfast.access.AccessList;
import holdfast.access.AclPaths;
import holdfast.access.Permissions;
import holdfast.access.Principal;
import holdfast.access.Privileges;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Grant;
import holdfast.access.UserConfig.Token;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.text.Clean;
import holdfast.text.Plural;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Without privilege separation a token may whatever its user may, now and later. */
@CheckInfo(
        title = "Every API token has privilege separation",
        problem = "An API token may do all that its user may",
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
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, access -> judge(access, policy));
    }

    private static Verdict judge(Access access, Policy policy) {
        List<Token> tokens =
                access.liveTokens().stream().filter(token -> !token.separated()).toList();
        if (tokens.isEmpty()) {
            return pass(
                    "each of %s has privilege separation",
                    count(access.liveTokens().size(), "token", "tokens"));
        }
        return mending(access, policy, tokens)
                .on(failFor(
                                "tokens without privilege separation may all that their users may",
                                tokens.stream()
                                        .map(token -> violationOf(access, token))
                                        .toList())
                        .expected("privsep 1, and ACL entries for the token itself"));
    }

    // ------------------------------------------------------------------ the fix

    /** How many rights that go are named in a note. */
    private static final int NAMED = 3;

    private static Mending mending(Access access, Policy policy, List<Token> tokens) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) ->
                Mending.refused(
                        "what a token needs stands in the access list, and " + why,
                        "scan again: until then nobody can tell what it would lose");
            case Reading.Known<Optional<AccessList>>(var list) ->
                access.isTooMuch(tokens.size())
                        ? Mending.refused(
                                "what they may is more than is looked through",
                                "look at user.cfg: somebody has blown it up")
                        : list.map(known -> asListed(access, known, tokens)).orElseGet(() -> asUsed(access, tokens));
        };
    }

    /** An entry of a token without privilege separation has no effect, so that putting it there breaks nothing. */
    private static Mending asListed(Access access, AccessList list, List<Token> tokens) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        for (Token token : tokens) {
            separate(simulation, access.config(), list, token).ifPresent(why -> blockers.add(why, toList(token)));
        }
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        Permissions after = new Permissions(simulation.after());
        return simulation.mending(
                access,
                tokens.stream().map(token -> narrowed(access, after, token)).toList());
    }

    /**
     * Gives a token what the list has for it, and then no more than that.
     *
     * @return why it cannot be done
     */
    static Optional<String> separate(PermissionSimulation simulation, UserConfig config, AccessList list, Token token) {
        if (list.token(token.id()).filter(entry -> !entry.separated()).isPresent()) {
            return Optional.of("the access list says that %s has no privilege separation".formatted(token.id()));
        }
        Optional<String> blocker = ListedRights.put(simulation, config, list, Principal.token(token.id()));
        if (blocker.isEmpty() && !token.separated()) {
            simulation.separate(token);
        }
        return blocker;
    }

    private static String toList(Token token) {
        return "say in the access list what it needs, on the narrowest path: tokens: [{ id: '%1$s', privilege_separation: true }], acl: [{ path: PATH, subject: '%1$s', role: ROLE }]"
                .formatted(Clean.line(token.id()));
    }

    private static String narrowed(Access access, Permissions after, Token token) {
        Principal subject = Principal.token(token.id());
        List<String> lost = new ArrayList<>();
        for (String place : access.places()) {
            Set<String> privileges = new TreeSet<>(
                    access.permissions().at(subject, place).privileges().keySet());
            privileges.removeAll(after.at(subject, place).privileges().keySet());
            if (!privileges.isEmpty()) {
                lost.add("%s (%s)".formatted(place, Plural.list(privileges, NAMED)));
            }
        }
        return lost.isEmpty()
                ? "%s keeps all that it may, by entries of its own".formatted(token.id())
                : "%s keeps what the access list gives it, and loses rights on %s: %s%s"
                        .formatted(
                                token.id(),
                                count(lost.size(), "path", "paths"),
                                lost.stream().limit(NAMED).collect(Collectors.joining("; ")),
                                lost.size() > NAMED ? "; and more" : "");
    }

    /** Without a list: what its user has now, so that it may afterwards exactly what it may now. */
    private static Mending asUsed(Access access, List<Token> tokens) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        List<String> notes = new ArrayList<>();
        for (Token token : tokens) {
            if (access.isAdministrative(Principal.user(token.user()))) {
                blockers.add(
                        "%s is a token of %s, who may everything: a copy of that would be an administrator's entry for a token, and what it needs stands in no access list"
                                .formatted(token.id(), token.user()),
                        toList(token));
                continue;
            }
            List<Grant> grants = grantsOf(access, token);
            Optional<Grant> odd = grants.stream()
                    .filter(grant -> !AclPaths.isKnown(grant.path()))
                    .findFirst();
            if (odd.isPresent()) {
                blockers.add(
                        "%s has %s, which Proxmox VE asks for nowhere and pveum adds to nobody"
                                .formatted(token.user(), odd.get().words()),
                        "remove it first: holdfast fix --checks access.orphaned-acls");
                continue;
            }
            // A user's entry and one of a group of his on the same path may differ in whether they count below.
            Map<List<String>, Boolean> below = new LinkedHashMap<>();
            grants.forEach(
                    grant -> below.merge(List.of(grant.path(), grant.role()), grant.propagate(), Boolean::logicalOr));
            below.forEach((place, propagate) ->
                    simulation.add(place.get(0), Principal.token(token.id()), place.get(1), propagate));
            simulation.separate(token);
            notes.add(
                    grants.isEmpty()
                            ? "%s may nothing, as before: %s has no ACL entry".formatted(token.id(), token.user())
                            : "%s gets copies of what %s has (%s), and may what it may now; the next step is to narrow them"
                                    .formatted(token.id(), token.user(), count(grants.size(), "entry", "entries")));
        }
        Permissions after = new Permissions(simulation.after());
        for (Token token : blockers.isEmpty() ? tokens : List.<Token>of()) {
            Principal subject = Principal.token(token.id());
            SortedSet<String> places = access.places();
            places.addAll(after.listedPaths());
            places.stream()
                    .filter(place -> !access.permissions()
                            .at(subject, place)
                            .privileges()
                            .equals(after.at(subject, place).privileges()))
                    .findFirst()
                    .ifPresent(place -> blockers.add(
                            "with privilege separation and what %s has, %s would lose rights on %s: an entry of its own there, without effect so far, would count"
                                    .formatted(token.user(), token.id(), place),
                            "look what it has: pveum acl list",
                            "take its own entry away, or give it what it needs there"));
        }
        return blockers.isEmpty() ? simulation.mending(access, notes) : blockers.refused();
    }

    /** What its user has, himself and by his groups. Denials need no copy: a token never has what its user has not. */
    private static List<Grant> grantsOf(Access access, Token token) {
        Set<Principal> identities = new HashSet<>();
        identities.add(Principal.user(token.user()));
        access.config().groupsOf(token.user()).forEach(group -> identities.add(Principal.group(group.name())));
        return access.config().grants().stream()
                .filter(grant -> identities.contains(grant.subject()))
                .filter(grant -> !grant.role().equals(Privileges.NO_ACCESS))
                .toList();
    }

    // ------------------------------------------------------------------ words

    private static Violation violationOf(Access access, Token token) {
        Principal user = Principal.user(token.user());
        boolean administrative = access.isAdministrative(user);
        List<Grant> grants = grantsOf(access, token);
        return new Violation(
                Fault.of("no-privilege-separation", token.id())
                        .with("administrator", administrative)
                        .with("acl", grants),
                token.id() + (administrative ? " (its user is an administrator)" : ""),
                line(
                        token.line(),
                        "token %s, privsep 0; %s"
                                .formatted(
                                        token.id(),
                                        grants.isEmpty()
                                                ? user.id().equals(UserConfig.ROOT)
                                                        ? "root@pam may everything"
                                                        : token.user() + " has no ACL entry"
                                                : "its user has "
                                                        + grants.stream()
                                                                .limit(5)
                                                                .map(grant -> "%s (line %s)"
                                                                        .formatted(grant.words(), grant.line()))
                                                                .collect(Collectors.joining("; ")))),
                List.of(),
                Optional.of(administrative ? Severity.CRITICAL : Severity.HIGH));
    }
}
