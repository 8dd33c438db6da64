package holdfast.checks.access;

import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.names;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.checks.access.Access.Violation;
import holdfast.checks.access.GuestReach.GuestPrivilege;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessList.TokenEntry;
import holdfast.model.access.Permissions.HeldRole;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Guest;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Limits what a compromised account can delete or stop; see {@link GuestReach}. */
@CheckInfo(
        id = "access.destructive-reach",
        title = "Only approved administrators can delete or stop all guests, or prune backups",
        problem = "Unapproved accounts can delete or stop guests, or prune backups",
        severity = Severity.HIGH,
        tags = {"acl", "tokens", "guests"},
        references = {
            "qemu-server src/PVE/API2/Qemu.pm, pve-container src/PVE/API2/LXC.pm: destroy_vm, vm_stop",
            "pve-storage src/PVE/API2/Storage/Content.pm: delete",
            "policy access.administrators, access.lists"
        })
public final class DestructiveReach implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluateEverywhere(
                members, List.of(Observed.ADMINISTRATORS, Observed.ACL), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        return switch (access.files().guests()) {
            case Reading.Unknown<List<Guest>>(var why) -> unknown("the list of guests could not be read: %s", why);
            case Reading.Known<List<Guest>>(var guests) ->
                guests.isEmpty() ? nothingToExamine("the cluster has no guests") : evaluate(access, policy, guests);
        };
    }

    private static Verdict evaluate(Access access, Policy policy, List<Guest> guests) {
        Reading<Optional<AccessList>> list = access.list(policy);
        List<Excess> found = found(access, policy, guests, list);
        if (!found.isEmpty()) {
            return planFix(access, policy, guests, list, found)
                    .on(failFor(
                                    "destructive permissions are too broad",
                                    found.stream()
                                            .map(one -> violationOf(access, one))
                                            .toList())
                            .expected("permissions limited to a pool, or to the token's scope in the access list"));
        }
        return list instanceof Reading.Unknown<Optional<AccessList>>(var why)
                ? unknown("the scope of the tokens could not be determined: %s", why)
                : pass(
                        "only approved administrators can delete or stop all guests, or prune backups: %s",
                        names(Stream.concat(
                                        Stream.of(UserConfig.ROOT),
                                        policy.get(PolicyKeys.ACCESS_ADMINISTRATORS).stream())
                                .distinct()
                                .toList()));
    }

    // ------------------------------------------------------------------ evaluation

    /**
     * Groups users and tokens that have the same permissions from the same entries.
     *
     * @param identities the subjects whose entries apply
     * @param scope a token's scope in the access list; empty if it has none
     */
    private record PermissionProfile(List<Principal> identities, List<String> scope) {}

    /**
     * What the subjects can do beyond their scope.
     *
     * @param deleted the guests they can delete
     * @param stopped the guests they can stop
     * @param includesBackups whether they can also delete the backups of those guests
     * @param pruned the storages outside the scope on which they can prune backups
     */
    private record Excess(
            List<Principal> subjects,
            List<String> scope,
            GuestReach reach,
            Set<Integer> deleted,
            Set<Integer> stopped,
            boolean includesBackups,
            List<String> pruned) {

        /** Whether the privileges on guests are too broad, not only those on storages. */
        boolean reachesGuests() {
            return includesBackups || !deleted.isEmpty() || !stopped.isEmpty();
        }

        Stream<HeldRole> pruningRoles() {
            return pruned.stream().flatMap(storage -> reach.pruned().getOrDefault(storage, Set.of()).stream());
        }

        Severity severity() {
            return includesBackups
                    ? Severity.CRITICAL
                    : deleted.isEmpty() && scope.isEmpty() && pruned.isEmpty()
                            // A stopped guest can be started again.
                            ? Severity.MEDIUM
                            : Severity.HIGH;
        }

        /** The most severe excess privilege. */
        GuestPrivilege worstPrivilege() {
            return deleted.isEmpty() && !includesBackups ? reach.stop() : reach.delete();
        }

        /** The entries that are too broad. */
        List<Grant> entries() {
            return Stream.concat(
                            reachesGuests() ? guestEntries().stream() : Stream.empty(),
                            pruningRoles().flatMap(held -> held.grants().stream()))
                    .distinct()
                    .toList();
        }

        private List<Grant> guestEntries() {
            List<Grant> all = Stream.concat(
                            worstPrivilege().grants().stream(),
                            stopped.isEmpty() ? Stream.empty() : reach.stop().grants().stream())
                    .distinct()
                    .toList();
            List<Grant> broad = all.stream()
                    .filter(grant ->
                            scope.isEmpty() ? GuestReach.EVERYWHERE.contains(grant.path()) : !isIn(scope, grant.path()))
                    .toList();
            return broad.isEmpty() ? all : broad;
        }
    }

    private static List<Excess> found(
            Access access, Policy policy, List<Guest> guests, Reading<Optional<AccessList>> list) {
        SortedMap<String, String> storages = access.files().backupStorages().orElse(new TreeMap<>());
        List<Excess> found = new ArrayList<>();
        profiles(access, policy, list).forEach((profiles, subjects) -> {
            Excess excess = excess(
                    access, profiles.scope(), subjects, GuestReach.of(access, subjects.get(0), guests, storages));
            if (excess.reachesGuests() || !excess.pruned().isEmpty()) {
                found.add(excess);
            }
        });
        return found;
    }

    private static Excess excess(Access access, List<String> scope, List<Principal> subjects, GuestReach reach) {
        Set<Integer> deleted = beyond(access, scope, reach.delete(), reach.guests());
        boolean everywhere = reach.delete().isEverywhere(reach.guests())
                && reach.storages().stream().anyMatch(storage -> !isIn(scope, "/storage/" + storage));
        return new Excess(
                subjects,
                scope,
                reach,
                deleted,
                beyond(access, scope, reach.stop(), reach.guests()),
                reach.withoutBackups().stream().anyMatch(guest -> everywhere || deleted.contains(guest)),
                reach.pruned().keySet().stream()
                        .filter(storage -> !isIn(scope, "/storage/" + storage))
                        .toList());
    }

    private static Set<Integer> beyond(Access access, List<String> scope, GuestPrivilege worstPrivilege, int guests) {
        if (scope.isEmpty()) {
            return worstPrivilege.isEverywhere(guests) ? worstPrivilege.on() : Set.of();
        }
        SortedSet<Integer> beyond = new TreeSet<>(worstPrivilege.on());
        beyond.removeIf(guest -> isIn(scope, "/vms/" + guest)
                || access.config()
                        .poolOf(guest)
                        .filter(pool -> isIn(scope, pool.path()))
                        .isPresent());
        return beyond;
    }

    private static boolean isIn(List<String> scope, String path) {
        return scope.stream()
                .anyMatch(above -> path.equals(above) || path.startsWith(above.endsWith("/") ? above : above + "/"));
    }

    /**
     * The active users and tokens that are not approved administrators. A token without privilege separation counts as
     * its user.
     */
    private static Map<PermissionProfile, List<Principal>> profiles(
            Access access, Policy policy, Reading<Optional<AccessList>> list) {
        UserConfig config = access.config();
        Set<Principal> given =
                config.grants().stream().map(Grant::subject).collect(Collectors.toCollection(HashSet::new));
        Map<PermissionProfile, List<Principal>> profiles = new LinkedHashMap<>();
        for (User user : config.users().values()) {
            Principal subject = Principal.user(user.id());
            boolean listed = access.isListed(subject, policy);
            if (!user.isActive(access.now())) {
                continue;
            }
            List<Principal> identities = identities(config, subject, given);
            if (!listed) {
                add(profiles, identities, List.of(), subject);
            }
            for (Token token : config.tokensOf(user.id())) {
                Principal named = Principal.token(token.id());
                if (token.isExpired(access.now())
                        || access.isListed(named, policy)
                        || (listed && !token.separated())
                        || !(list instanceof Reading.Known<Optional<AccessList>>(var known))) {
                    continue;
                }
                List<String> scope = known.flatMap(one -> one.token(token.id()))
                        .map(TokenEntry::scope)
                        .orElse(List.of());
                add(
                        profiles,
                        token.separated()
                                ? Stream.concat(Stream.of(named), identities.stream())
                                        .toList()
                                : identities,
                        scope,
                        named);
            }
        }
        return profiles;
    }

    private static void add(
            Map<PermissionProfile, List<Principal>> profiles,
            List<Principal> identities,
            List<String> scope,
            Principal subject) {
        if (!identities.isEmpty()) {
            profiles.computeIfAbsent(new PermissionProfile(identities, scope), unused -> new ArrayList<>())
                    .add(subject);
        }
    }

    private static List<Principal> identities(UserConfig config, Principal user, Set<Principal> given) {
        return Stream.concat(
                        Stream.of(user),
                        config.groupsOf(user.id()).stream().map(group -> Principal.group(group.name())))
                .filter(given::contains)
                .toList();
    }

    // ------------------------------------------------------------------ the fix

    private static AdvisedRemedy planFix(
            Access access, Policy policy, List<Guest> guests, Reading<Optional<AccessList>> list, List<Excess> found) {
        return switch (list) {
            case Reading.Unknown<Optional<AccessList>>(var why) ->
                AdvisedRemedy.refused(
                        "the fix requires an access list; " + why,
                        "scan again to determine the replacement permissions");
            case Reading.Known<Optional<AccessList>>(var known) ->
                known.map(one -> narrowed(access, policy, guests, one, found))
                        .orElseGet(
                                () -> AdvisedRemedy.refused(
                                        "the policy has no access list that specifies which permissions these accounts should have instead"));
        };
    }

    /** Adds the permissions from the access list first, then removes the entries that are too broad. */
    private static AdvisedRemedy narrowed(
            Access access, Policy policy, List<Guest> guests, AccessList list, List<Excess> found) {
        PermissionSimulation simulation = new PermissionSimulation(access.config());
        FixBlockers blockers = new FixBlockers();
        Set<Grant> entries = new LinkedHashSet<>();
        for (Excess excess : found) {
            if (excess.subjects().stream().anyMatch(access::isAdministrative)) {
                blockers.add(
                        "%s can obtain all privileges".formatted(subjectNames(excess)),
                        "fix access.administrators first");
            }
            entries.addAll(excess.entries());
        }
        for (Principal subject : entries.stream().map(Grant::subject).distinct().toList()) {
            (ListedPermissions.contains(list, subject)
                            ? ListedPermissions.put(simulation, access.config(), list, subject)
                            : Optional.of("%s is not in the access list".formatted(subject)))
                    .ifPresent(why -> blockers.addUndefined(
                            subject,
                            why,
                            "define the permissions of %1$s in the access list: acl: [{ path: PATH, subject: '%1$s', role: ROLE }]"
                                    .formatted(Clean.line(subject.toString()))));
        }
        // Members of an affected group get their individual entries from the list.
        List<Principal> affectedMembers = affectedMembers(access, entries);
        for (Principal one : affectedMembers) {
            if (ListedPermissions.of(list, one).stream()
                    .anyMatch(entry -> !entry.role().equals(Privileges.NO_ACCESS))) {
                ListedPermissions.put(simulation, access.config(), list, one)
                        .ifPresent(why -> blockers.add(why, "correct that entry in the access list"));
            }
        }
        entries.stream()
                .filter(entry -> ListedPermissions.of(list, entry.subject()).stream()
                        .noneMatch(wanted -> wanted.path().equals(entry.path())
                                && wanted.role().equals(entry.role())))
                .forEach(simulation::remove);
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        Access after = access.with(simulation.after());
        for (Principal one : affectedMembers) {
            if (access.isListed(one, policy) && losesGuests(access, after, one, guests)) {
                blockers.add(
                        "approved administrator %s would lose permissions on guests".formatted(one),
                        "grant the permissions in the access list: acl: [{ path: /vms, subject: '%s', role: ROLE }]"
                                .formatted(Clean.line(one.toString())));
            }
        }
        for (Excess left : found(after, policy, guests, Reading.known(Optional.of(list)))) {
            blockers.add(
                    "even with only the permissions from the access list, %s %s"
                            .formatted(subjectNames(left), capability(left)),
                    approvalAdvice(left));
        }
        if (!blockers.isEmpty()) {
            return blockers.refused();
        }
        List<String> notes = new ArrayList<>();
        notes.add("the permissions from the access list are added first, then the overly broad entries are removed");
        return simulation.toRemedy(access, notes).ending(Losses.of(access, after));
    }

    /** The members of the groups that lose entries, and their tokens. */
    private static List<Principal> affectedMembers(Access access, Set<Grant> entries) {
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

    private static boolean losesGuests(Access before, Access after, Principal subject, List<Guest> guests) {
        return guests.stream()
                .map(guest -> "/vms/" + guest.id())
                .anyMatch(path -> Stream.of("VM.Allocate", "VM.PowerMgmt")
                        .anyMatch(privilege -> before.permissions()
                                        .at(subject, path)
                                        .has(privilege)
                                && !after.permissions().at(subject, path).has(privilege)));
    }

    // ------------------------------------------------------------------ messages

    private static Violation violationOf(Access access, Excess excess) {
        List<CharSequence> advice = new ArrayList<>();
        for (Grant grant : excess.entries()) {
            advice.add(PveumAdvice.narrow(
                    "limit %s to a pool that contains only the guests it manages".formatted(grant.subject()), grant));
        }
        advice.add(approvalAdvice(excess));
        return new Violation(
                fault(excess),
                "%s %s".formatted(subjectNames(excess), capability(excess)),
                "%s: %s".formatted(subjectNames(excess), evidence(access, excess)),
                advice,
                Optional.of(excess.severity()));
    }

    private static Fault fault(Excess excess) {
        GuestReach reach = excess.reach();
        Fault fault = Fault.of("destructive-reach", excess.subjects())
                .with("prune", excess.pruned())
                .with("prune-acl", excess.pruningRoles().toList())
                .with("backups", excess.includesBackups() ? reach.storages() : List.of())
                .with("pbs", reach.servers());
        if (!excess.reachesGuests()) {
            return fault;
        }
        // Without a scope, the guests are left out: a new guest is not a new fault.
        return fault.with("privilege", excess.worstPrivilege().privilege())
                .with("acl", excess.worstPrivilege().by())
                .with("scope", excess.scope())
                .with("guest", excess.scope().isEmpty() ? Set.of() : excess.deleted())
                .with(
                        "all-guests",
                        excess.scope().isEmpty() && excess.worstPrivilege().on().size() == reach.guests());
    }

    private static String subjectNames(Excess excess) {
        return names(excess.subjects().stream().map(Principal::toString).toList());
    }

    private static String capability(Excess excess) {
        return excess.reachesGuests() ? guestCapability(excess) : "can prune the backups on " + names(excess.pruned());
    }

    private static String guestCapability(Excess excess) {
        String which = !excess.scope().isEmpty() && !(excess.deleted().isEmpty() && excess.includesBackups())
                ? "guests outside its scope (%s)".formatted(names(excess.scope()))
                : excess.worstPrivilege().on().size() == excess.reach().guests()
                        ? "all guests"
                        : "guests across the cluster";
        return excess.includesBackups()
                ? "can delete %s and their backups".formatted(which)
                : "can %s %s".formatted(excess.deleted().isEmpty() ? "stop" : "delete", which);
    }

    private static String evidence(Access access, Excess excess) {
        GuestReach reach = excess.reach();
        List<String> parts = new ArrayList<>();
        if (excess.reachesGuests()) {
            parts.add("%s on %s of %s through %s"
                    .formatted(
                            excess.worstPrivilege().privilege(),
                            excess.worstPrivilege().on().size(),
                            count(reach.guests(), "guest", "guests"),
                            roles(excess.worstPrivilege().by().stream())));
        }
        if (!excess.pruned().isEmpty()) {
            parts.add("%s on %s through %s"
                    .formatted(GuestReach.PRUNE, names(excess.pruned()), roles(excess.pruningRoles())));
        }
        if (!excess.scope().isEmpty() && !excess.deleted().isEmpty()) {
            parts.add("out of scope: "
                    + names(excess.deleted().stream().map(String::valueOf).toList()));
        }
        if (excess.includesBackups()) {
            parts.add("backups on " + names(reach.storages()));
        }
        if (!reach.servers().isEmpty()) {
            parts.add("backups on %s, if the backup server allows the storage's user to delete them"
                    .formatted(names(reach.servers())));
        }
        if (access.files().backupStorages() instanceof Reading.Unknown<SortedMap<String, String>>(var why)) {
            parts.add("the backup storages could not be read: " + why);
        }
        return String.join("; ", parts);
    }

    private static String roles(Stream<HeldRole> roles) {
        return roles.map(held -> "%s on %s".formatted(held.role(), held.source()))
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Advice on how to approve the permissions in the policy. */
    private static CharSequence approvalAdvice(Excess excess) {
        List<String> users = excess.subjects().stream()
                .filter(subject -> subject.kind() == Principal.Kind.USER)
                .map(Principal::toString)
                .toList();
        return users.isEmpty()
                ? "or, if this is intended, set the token's scope in the policy's access.lists: tokens: [{ id: %s, scope: [PATH] }]"
                        .formatted(PveumAdvice.quote(excess.subjects().get(0).toString()))
                : PolicyEntry.addAll(PolicyKeys.ACCESS_ADMINISTRATORS, users)
                        .step("or, if this is intended, approve the account in the policy");
    }
}
