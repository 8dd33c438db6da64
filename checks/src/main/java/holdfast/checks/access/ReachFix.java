package holdfast.checks.access;

import holdfast.base.text.Clean;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.FixBlockers;
import holdfast.checks.access.fix.ListedPermissions;
import holdfast.checks.access.fix.Losses;
import holdfast.checks.access.fix.PermissionSimulation;
import holdfast.model.access.AccessList;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Guest;
import holdfast.remote.probe.Reading;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Plans the fix of {@link DestructiveReach}: adds the permissions from the access list, then removes the entries that are too broad. */
record ReachFix(Access access, Policy policy, List<Guest> guests) {
    AdvisedRemedy plan(Reading<Optional<AccessList>> list, List<ExcessReach> found) {
        return switch (list) {
            case Reading.Unknown<Optional<AccessList>>(var why) ->
                AdvisedRemedy.refused(
                        "the fix requires an access list; " + why,
                        "scan again to determine the replacement permissions");
            case Reading.Known<Optional<AccessList>>(var known) ->
                known.isPresent()
                        ? narrowed(known.get(), found)
                        : AdvisedRemedy.refused(
                                "the policy has no access list that specifies which permissions these accounts should have instead");
        };
    }

    private AdvisedRemedy narrowed(AccessList list, List<ExcessReach> found) {
        FixBlockers blockers = new FixBlockers();
        Set<Grant> entries = new LinkedHashSet<>();
        for (ExcessReach excess : found) {
            if (excess.subjects().stream().anyMatch(access::isAdministrative)) {
                blockers.add(
                        "%s can obtain all privileges".formatted(excess.subjectNames()),
                        "fix access.administrators first");
            }
            entries.addAll(excess.entries());
        }
        List<Principal> members = affectedMembers(entries);
        PermissionSimulation simulation = replace(entries, members, list, blockers);
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        Access after = access.with(simulation.after());
        examine(after, members, list, blockers);
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        String note = "the permissions from the access list are added first, then the overly broad entries are removed";
        return simulation.toRemedy(access, List.of(note)).ending(Losses.of(access, after));
    }

    /** Simulates replacing the entries with those of the list. What the list leaves undefined is added to the blockers. */
    private PermissionSimulation replace(
            Set<Grant> entries, List<Principal> members, AccessList list, FixBlockers blockers) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        for (Principal subject : entries.stream().map(Grant::subject).distinct().toList()) {
            Optional<String> obstacle = ListedPermissions.contains(list, subject)
                    ? ListedPermissions.put(simulation, access.config(), list, subject)
                    : Optional.of("%s is not in the access list".formatted(subject));
            String advice =
                    "define the permissions of %1$s in the access list: acl: [{ path: PATH, subject: '%1$s', role: ROLE }]"
                            .formatted(Clean.line(subject.toString()));
            obstacle.ifPresent(why -> blockers.addUndefined(subject, why, advice));
        }
        // The members of a group that loses an entry get their individual entries from the list.
        for (Principal member : members) {
            if (ListedPermissions.of(list, member).stream()
                    .anyMatch(entry -> !entry.role().equals(Privileges.NO_ACCESS))) {
                ListedPermissions.put(simulation, access.config(), list, member)
                        .ifPresent(why -> blockers.add(why, "correct that entry in the access list"));
            }
        }
        for (Grant entry : entries) {
            boolean isListed = ListedPermissions.of(list, entry.subject()).stream()
                    .anyMatch(wanted ->
                            wanted.path().equals(entry.path()) && wanted.role().equals(entry.role()));
            if (!isListed) {
                simulation.remove(entry);
            }
        }
        return simulation;
    }

    /** Adds a blocker if the result takes too much away, or too little. */
    private void examine(Access after, List<Principal> members, AccessList list, FixBlockers blockers) {
        for (Principal member : members) {
            if (access.isListed(member, policy) && losesGuests(after, member)) {
                blockers.add(
                        "approved administrator %s would lose permissions on guests".formatted(member),
                        "grant the permissions in the access list: acl: [{ path: /vms, subject: '%s', role: ROLE }]"
                                .formatted(Clean.line(member.toString())));
            }
        }
        for (ExcessReach left : ExcessReach.find(after, policy, guests, Reading.known(Optional.of(list)))) {
            blockers.add(
                    "even with only the permissions from the access list, %s %s"
                            .formatted(left.subjectNames(), left.capability()),
                    left.approvalAdvice());
        }
    }

    /** The members of the groups that lose entries, and their tokens. */
    private List<Principal> affectedMembers(Set<Grant> entries) {
        return entries.stream()
                .map(Grant::subject)
                .filter(subject -> subject.kind() == Principal.Kind.GROUP)
                .flatMap(group -> access.permissions().usersOf(group).stream())
                .distinct()
                .flatMap(user -> Stream.concat(
                        Stream.of(Principal.user(user)),
                        access.config().tokensOf(user).stream().map(token -> Principal.token(token.id()))))
                .toList();
    }

    private boolean losesGuests(Access after, Principal subject) {
        for (Guest guest : guests) {
            for (String privilege : List.of("VM.Allocate", "VM.PowerMgmt")) {
                String path = "/vms/" + guest.id();
                if (access.permissions().at(subject, path).has(privilege)
                        && !after.permissions().at(subject, path).has(privilege)) {
                    return true;
                }
            }
        }
        return false;
    }
}
