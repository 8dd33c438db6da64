package holdfast.checks.access;

import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.text.Plural.count;

import holdfast.access.AccessDiff;
import holdfast.access.AccessDiff.Difference;
import holdfast.access.AccessList;
import holdfast.access.AccessList.AclEntry;
import holdfast.access.AclPaths;
import holdfast.access.Principal;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** What was approved stands in the policy; what has come, gone or changed since then is told. */
@CheckInfo(
        title = "Users, tokens, roles and rights are those of the access list",
        problem = "Users, tokens, roles or rights differ from the access list",
        severity = Severity.MEDIUM,
        tags = {"accounts", "acl", "tokens"},
        references = {
            "policy access.lists, as holdfast access export writes it",
            "Proxmox VE Administration Guide, User Management"
        })
public final class ApprovedList implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, access -> judge(access, policy));
    }

    private static Verdict judge(Access access, Policy policy) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) -> unknown("%s", why);
            case Reading.Known<Optional<AccessList>>(var list) ->
                list.isEmpty()
                        ? notApplicable("the policy has no access list for this cluster (access.lists)")
                        : judge(access, policy, list.get());
        };
    }

    private static Verdict judge(Access access, Policy policy, AccessList list) {
        Map<Difference, String> identities = AccessDiff.withIdentities(list, access.config());
        List<Difference> differences = List.copyOf(identities.keySet());
        if (differences.isEmpty()) {
            return pass(
                    "%s, %s and %s are as the access list has them",
                    count(access.config().users().size(), "user", "users"),
                    count(access.config().tokens().size(), "token", "tokens"),
                    count(access.config().grants().size(), "ACL entry", "ACL entries"));
        }
        return mending(access, policy, list, differences)
                .on(failFor(
                                "it differs from the access list",
                                identities.entrySet().stream()
                                        .map(one -> violationOf(one.getKey(), one.getValue()))
                                        .toList())
                        .expected("what the access list says"));
    }

    // ------------------------------------------------------------------ the fix

    /**
     * Roles and entries as the list has them. What was made or deleted, who is in which group, and what a user or token is by
     * itself, is for a person: none of it comes back as it was.
     */
    private static Mending mending(Access access, Policy policy, AccessList list, List<Difference> differences) {
        UserConfig config = access.config();
        PermissionSimulation simulation = new PermissionSimulation(config);
        FixBlockers blockers = new FixBlockers();
        for (Difference difference : differences) {
            if (difference.what() != AccessDiff.What.ACL) {
                Optional<Token> open = config.token(difference.id()).filter(token -> !token.separated());
                if (difference.what() == AccessDiff.What.ROLE && difference.kind() != AccessDiff.Kind.MORE) {
                    role(config, list, difference.id(), simulation, blockers);
                } else if (difference.what() == AccessDiff.What.TOKEN
                        && difference.kind() == AccessDiff.Kind.OTHERWISE
                        && open.isPresent()
                        && !ListedRights.of(list, Principal.token(difference.id()))
                                .isEmpty()) {
                    simulation.separate(open.get());
                } else {
                    blockers.add(
                            "%s %s is for a person: %s"
                                    .formatted(difference.what().label(), difference.id(), how(difference)),
                            undone(config, difference)
                                    .map("where it is not meant: "::concat)
                                    .orElse("make %s %s what the list says"
                                            .formatted(difference.what().label(), difference.id())),
                            "approve what is right as it is: holdfast access export");
                }
            }
        }
        // An entry may be of a role that comes into being by this very fix.
        UserConfig withRoles = simulation.after();
        Map<Place, AclEntry> wanted = new LinkedHashMap<>();
        list.acl().forEach(entry -> wanted.put(new Place(entry.path(), entry.subject(), entry.role()), entry));
        Set<AclEntry> there = new HashSet<>();
        config.grants()
                .forEach(grant ->
                        there.add(new AclEntry(grant.path(), grant.subject(), grant.role(), grant.propagate())));
        wanted.values().stream()
                .filter(entry -> !there.contains(entry))
                .forEach(entry -> ListedRights.blocker(withRoles, entry)
                        .ifPresentOrElse(
                                why -> blockers.add(why, "make it, or take the entry out of the list"),
                                () -> ListedRights.add(simulation, List.of(entry))));
        List<Grant> tooMuch = config.grants().stream()
                .filter(grant -> !wanted.containsKey(new Place(grant.path(), grant.subject(), grant.role())))
                .toList();
        for (Grant grant : tooMuch) {
            keeping(config, list, grant)
                    .ifPresentOrElse(
                            why -> blockers.add(
                                    "%s is not in the list, and stays: %s".formatted(grant.words(), why),
                                    config.exists(grant.subject())
                                            ? "approve what is right as it is: holdfast access export"
                                            : "holdfast fix --checks access.orphaned-acls"),
                            () -> simulation.remove(grant));
        }
        Access after = access.with(simulation.after());
        if (!tooMuch.isEmpty() && !after.hasAdministrator()) {
            blockers.add(
                    "nobody who can log in would be an administrator any more",
                    PveumAdvice.modifyUser(UserConfig.ROOT, "--enable 1 --expire 0"));
        }
        config.users().keySet().stream()
                .map(Principal::user)
                .filter(user ->
                        access.isListed(user, policy) && access.isAdministrative(user) && !after.isAdministrative(user))
                .forEach(user -> blockers.add(
                        "%s, whom access.administrators names, would be no administrator any more: the access list gives it to nobody"
                                .formatted(user),
                        "say in the access list what makes %s an administrator".formatted(user)));
        if (blockers.isEmpty()) {
            AccessDiff.of(list, simulation.after())
                    .forEach(left -> blockers.add(
                            "%s %s is for a person: %s".formatted(left.what().label(), left.id(), how(left)),
                            "make it so, or approve it as it is: holdfast access export"));
        }
        if (!blockers.isEmpty()) {
            // Whoever is to get something in its place gets that first, by the fix.
            tooMuch.stream()
                    .filter(grant -> config.exists(grant.subject())
                            && ListedRights.of(list, grant.subject()).stream().allMatch(there::contains))
                    .forEach(grant -> blockers.advise("where it is not meant: " + PveumAdvice.deleteAcl(grant)));
            return blockers.refused();
        }
        List<String> notes = new ArrayList<>(Losses.of(access, after));
        notes.add("first what the list has and the cluster has not, then what is too much goes");
        tooMuch.forEach(
                grant -> notes.add("%s goes: the list knows %s without it".formatted(grant.words(), grant.subject())));
        return simulation.mending(access, notes);
    }

    private record Place(String path, Principal subject, String role) {}

    private static void role(
            UserConfig config, AccessList list, String name, PermissionSimulation simulation, FixBlockers blockers) {
        // Without one in the list it is one of Proxmox VE's own that a line of user.cfg changes.
        SortedSet<String> privileges = ListedRights.privileges(list, name).orElseGet(TreeSet::new);
        ListedRights.blocker(config, name, privileges)
                .ifPresentOrElse(
                        why -> blockers.add(why, "look where user.cfg speaks of it, or change it in the list"),
                        () -> simulation.role(name, privileges));
    }

    /** Why an entry that the list has not is not taken away. */
    private static Optional<String> keeping(UserConfig config, AccessList list, Grant grant) {
        if (list.acl().isEmpty()) {
            return Optional.of("the list has no entry at all");
        }
        if (!config.exists(grant.subject())) {
            return Optional.of("pveum takes away no entry of what does not exist; see access.orphaned-acls");
        }
        if (!ListedRights.knows(list, grant.subject())) {
            return Optional.of("the list does not know %s".formatted(grant.subject()));
        }
        return AclPaths.isKnown(grant.path())
                ? Optional.empty()
                : Optional.of(
                        "Proxmox VE asks for no such path, and an undo could not put it back; see access.orphaned-acls");
    }

    // ------------------------------------------------------------------ words

    private static String how(Difference difference) {
        return switch (difference.kind()) {
            case MORE -> "not in the list (%s)".formatted(difference.actual());
            case LESS -> "missing (%s)".formatted(difference.expected());
            case OTHERWISE -> "%s instead of %s".formatted(difference.actual(), difference.expected());
        };
    }

    private static Violation violationOf(Difference difference, String identity) {
        String what = "%s %s".formatted(difference.what().label(), difference.id());
        String key = difference.kind().label() + "-" + difference.what().label();
        return new Violation(
                Fault.of(key, identity),
                "%s %s"
                        .formatted(
                                switch (difference.kind()) {
                                    case MORE -> "+";
                                    case LESS -> "-";
                                    case OTHERWISE -> "~";
                                },
                                what),
                line(difference.line(), "%s: %s".formatted(what, how(difference))),
                List.of("to see all of it: holdfast access diff; to approve it as it is: holdfast access export"),
                Optional.of(difference.administrative() ? Severity.HIGH : Severity.MEDIUM));
    }

    /** What takes away what is too much; what is missing may be missing for a reason. */
    private static Optional<String> undone(UserConfig config, Difference difference) {
        if (difference.kind() != AccessDiff.Kind.MORE) {
            return Optional.empty();
        }
        return switch (difference.what()) {
            case USER -> Optional.of(PveumAdvice.modifyUser(difference.id(), "--enable 0"));
            case GROUP -> Optional.of("pveum group delete %s".formatted(PveumAdvice.word(difference.id())));
            case MEMBER -> Optional.empty();
            case TOKEN -> config.token(difference.id()).map(token -> PveumAdvice.removeToken(config, token));
            case ROLE -> Optional.of("pveum role delete %s".formatted(PveumAdvice.word(difference.id())));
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
