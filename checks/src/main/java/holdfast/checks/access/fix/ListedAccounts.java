package holdfast.checks.access.fix;

import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.model.access.AccessList;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Creates the missing groups of an access list, and its missing users of the pve realm. */
public final class ListedAccounts {

    private final Access access;
    private final Map<String, AccessList.GroupEntry> listedGroups = new TreeMap<>();
    private final Map<String, AccessList.UserEntry> newUsers = new TreeMap<>();

    public ListedAccounts(Access access, AccessList list) {
        this.access = access;
        list.groups().forEach(group -> listedGroups.put(group.name(), group));
        list.users().stream()
                .filter(user -> user.id().endsWith("@pve")
                        && access.config().user(user.id()).isEmpty())
                .forEach(user -> newUsers.put(user.id(), user));
    }

    public boolean areMissing() {
        return !newUsers.isEmpty() || newGroups().findAny().isPresent();
    }

    private Stream<String> newGroups() {
        return listedGroups.keySet().stream()
                .filter(name -> !access.config().groups().containsKey(name));
    }

    private List<String> groupsOf(String user) {
        return listedGroups.values().stream()
                .filter(group -> group.members().contains(user))
                .map(AccessList.GroupEntry::name)
                .toList();
    }

    public void create(PermissionSimulation simulation, FixBlockers blockers) {
        newGroups().forEach(group -> {
            requireNoEntries(Principal.group(group), blockers);
            simulation.createGroup(group);
        });
        newUsers.forEach((id, user) -> {
            requireNoEntries(Principal.user(id), blockers);
            requireNoCredentials(id, blockers);
            simulation.createUser(user, groupsOf(id));
        });
    }

    /** A new account inherits whatever an earlier one of that name has left. */
    private void requireNoEntries(Principal subject, FixBlockers blockers) {
        UserConfig config = access.config();
        if (config.grants().stream().anyMatch(grant -> grant.subject().equals(subject))
                || config.groups().values().stream()
                        .anyMatch(group -> group.members().contains(subject.id()))) {
            blockers.add(
                    "%s is not created, because it would inherit a leftover ACL entry or membership".formatted(subject),
                    Advice.holdfast("remove the leftover entries", "fix --checks access.orphaned-acls"));
        }
    }

    private void requireNoCredentials(String user, FixBlockers blockers) {
        boolean hasPassword = access.files().passwords().matches(users -> users.contains(user));
        if (!access.files().passwords().isKnown() || !access.files().factors().isKnown()) {
            blockers.add(
                    "%s is not created, because leftover passwords and second factors could not be read"
                            .formatted(user),
                    "check shadow.cfg and tfa.cfg in /etc/pve/priv");
        } else if (hasPassword
                || access.files().factors().matches(all -> all.users().containsKey(user))) {
            blockers.add(
                    "%s is not created, because it would inherit a leftover %s"
                            .formatted(user, hasPassword ? "password" : "second factor"),
                    "remove what is left of the earlier user: "
                            + PveumAdvice.chain(List.of(
                                    PveumAdvice.addUser(user, /* enabled= */ false, 0, List.of()),
                                    PveumAdvice.user("delete", user))));
        }
    }

    /** Adds each new access, and the commands that set the passwords, to the plan. */
    public AdvisedRemedy described(AdvisedRemedy fix, List<AccessList.AclEntry> added) {
        if (!(fix.remedy() instanceof Remedy.Steps planned)) {
            return fix;
        }
        // Any member can have the record of an offboarding.
        Remedy.Steps steps = newUsers.isEmpty() ? planned : planned.needing(Remedy.Need.EVERY_MEMBER);
        for (AccessList.UserEntry user : newUsers.values()) {
            if (user.enabled()) {
                steps = steps.describing(new Change.Gain(
                                "logins to Proxmox VE as %s, once it has a password".formatted(user.id())))
                        .noting(
                                "after the fix, set a password on a node: pveum passwd %s",
                                PveumAdvice.quote(user.id()));
            }
            for (String group : groupsOf(user.id())) {
                steps = steps.describing(
                        new Change.Gain("the membership of the user %s in the group %s".formatted(user.id(), group)));
            }
        }
        for (AccessList.AclEntry entry : added) {
            if (!entry.role().equals(Privileges.NO_ACCESS)) {
                steps = steps.describing(new Change.Gain(
                        "the ACL entry %s on %s for %s".formatted(entry.role(), entry.path(), entry.subject())));
            }
        }
        return new AdvisedRemedy(steps, fix.commands());
    }

    /** Returns the commands for the missing memberships of existing users, which a fix never adds. */
    public Stream<String> manualMemberships() {
        UserConfig config = access.config();
        return listedGroups.values().stream().flatMap(group -> {
            UserConfig.Group present = config.groups().get(group.name());
            List<String> joins = group.members().stream()
                    .filter(user -> config.user(user).isPresent()
                            && (present == null || !present.members().contains(user)))
                    .map(user -> PveumAdvice.modifyUser(user, "--append 1 --groups " + PveumAdvice.quote(group.name())))
                    .toList();
            return joins.isEmpty()
                    ? Stream.empty()
                    : Stream.of("if these memberships are intended, run: "
                            + (present == null ? PveumAdvice.addGroup(group.name()) + " && " : "")
                            + PveumAdvice.chain(joins));
        });
    }
}
