package holdfast.cli.policy;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.ProgramName;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RemainingAccess;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says what an edit that takes items away leaves in effect on the nodes. */
final class RemovalNotes {

    private static final int SHOWN = 5;

    /** What an empty list means, where that is less strict than a list with one item. */
    private static final Map<PolicyKey<?>, String> IF_EMPTY = Map.of(
            PolicyKeys.SSHD_AUTHORIZED_KEYS, "a fix removes no unlisted key, not even the one that was listed last",
            PolicyKeys.FIREWALL_ADMIN_NETWORKS, "the firewall keeps admitting the former networks",
            PolicyKeys.HOST_ROOT_USERS, "a fix ends no account's root access",
            PolicyKeys.ACCESS_ADMINISTRATORS, "the administrators are no longer compared with a list",
            PolicyKeys.ACCESS_LISTS, "users and permissions are no longer compared with a list",
            PolicyKeys.ACCESS_TENANTS, "permissions are no longer compared with tenants",
            PolicyKeys.ACCESS_ENFORCED_REALMS, "no realm has to enforce two-factor authentication",
            PolicyKeys.PVEPROXY_ADDRESSES, "pveproxy may listen on any address",
            PolicyKeys.BACKUP_RECIPIENTS, "the configuration backups are not encrypted",
            PolicyKeys.TIME_SERVERS, "the nodes keep their present time servers");

    private final Map<String, List<String>> hostsByNote = new LinkedHashMap<>();
    private boolean keepsAccess;

    /** Compares the policy of some hosts of the entry's target. */
    void compare(PolicyEntry entry, List<String> hosts, Policy before, Policy after) {
        List<String> notes = new ArrayList<>();
        if (entry.operation() == PolicyEntry.Operation.REMOVE) {
            boolean wasListed = RemainingAccess.hasItemOf(entry, before);
            for (RemainingAccess.Grant grant : RemainingAccess.of(entry, after)) {
                // Replacing a network with a smaller one leaves a part on purpose.
                keepsAccess |= grant.isComplete() || !wasListed;
                notes.add("%s stays, because %s still has %s"
                        .formatted(
                                grant.isComplete() ? "the access" : "a part of the access", grant.key(), grant.item()));
            }
        }
        for (PolicyKey<?> key : PolicyKeys.all()) {
            if (IF_EMPTY.containsKey(key) && !isEmpty(key, before) && isEmpty(key, after)) {
                notes.add("%s is now empty and no longer enforced: %s".formatted(key.path(), IF_EMPTY.get(key)));
            }
        }
        for (Admin admin : before.adminAccounts()) {
            if (after.adminAccounts().stream().noneMatch(other -> other.name().equals(admin.name()))) {
                notes.add("the account %1$s and its keys stay until you run: %2$s access offboard %1$s@pam%3$s"
                        .formatted(
                                admin.name(),
                                ProgramName.asTyped(),
                                entry.target().isAll()
                                        ? ""
                                        : " --limit "
                                                + Shell.word(String.join(
                                                        ",", entry.target().names()))));
            }
        }
        notes.forEach(note ->
                hostsByNote.computeIfAbsent(note, first -> new ArrayList<>()).addAll(hosts));
    }

    private static boolean isEmpty(PolicyKey<?> key, Policy policy) {
        return key.plain(policy) instanceof Collection<?> items && items.isEmpty();
    }

    /** A note that applies to fewer than all hosts of the inventory names them. */
    List<String> all(int hosts) {
        List<String> notes = new ArrayList<>();
        hostsByNote.forEach((note, names) -> notes.add(Clean.line(
                names.size() == hosts ? note : "for %s, %s".formatted(Plural.list(names, SHOWN), note),
                TextSize.PARAGRAPH)));
        return notes;
    }

    /** Whether the policy still grants an access that was to be removed. */
    boolean keepsAccess() {
        return keepsAccess;
    }
}
