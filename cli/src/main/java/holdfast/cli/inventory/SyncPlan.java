package holdfast.cli.inventory;

import holdfast.audit.check.InventoryGap;
import holdfast.base.text.Plural;
import holdfast.cli.options.HostEntryFile;
import holdfast.inventory.Host;
import holdfast.inventory.HostEntryText;
import holdfast.inventory.Inventory;
import holdfast.inventory.discovery.Discovered;
import holdfast.model.proxmox.Membership;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The changes that make the inventory match one cluster.
 *
 * @param siblings the hosts that stay members
 * @param added the new members whose host keys were verified
 * @param left why other differences remain, and what to do about each
 */
record SyncPlan(
        String cluster,
        List<Host> siblings,
        List<Discovered.Member> added,
        List<InventoryGap.Former> removed,
        List<MovedMembers.Move> moved,
        List<String> left) {

    /** Returns why the member list cannot be relied on, given the views of the members that were read. */
    static Optional<String> objection(List<Membership> views, List<String> unasked) {
        if (!unasked.isEmpty()) {
            return Optional.of(
                    "the member list of %s was not read; select all hosts of the cluster, and resolve the errors above"
                            .formatted(Plural.list(unasked, 5)));
        }
        if (views.isEmpty() || !views.stream().allMatch(view -> view.members().matches(Membership.Members::quorate))) {
            return Optional.of("not every member that responded has quorum; restore it, then try again");
        }
        if (views.stream()
                        .map(view -> Set.copyOf(view.memberNames()))
                        .distinct()
                        .count()
                > 1) {
            return Optional.of(
                    "the members disagree about the member list; wait until the change is complete, then try again");
        }
        return Optional.empty();
    }

    static Optional<String> ambiguity(InventoryGap gap) {
        return gap.isAmbiguous()
                ? Optional.of(
                        "%s could be a member under another name, but was not read; include it or make it reachable, then try again"
                                .formatted(Plural.list(
                                        Stream.concat(gap.unselected().stream(), gap.unreachable().stream())
                                                .toList(),
                                        5)))
                : Optional.empty();
    }

    static SyncPlan refused(String cluster, String why) {
        return new SyncPlan(cluster, List.of(), List.of(), List.of(), List.of(), List.of(why));
    }

    /**
     * Plans the changes.
     *
     * @param members the members after their host keys were compared; needed only if some are missing
     */
    static SyncPlan of(
            String cluster,
            InventoryGap gap,
            Inventory inventory,
            List<Discovered.Member> members,
            MovedMembers moved,
            HostKeyFile keys) {
        List<Discovered.Member> added = new ArrayList<>();
        List<String> left = new ArrayList<>(moved.left().values());
        gap.departed().forEach(member -> left.add(member.describe()));
        gap.removals().forEach(step -> left.add(step.toString()));
        for (String missing : gap.missing()) {
            Optional<Discovered.Member> found = members.stream()
                    .filter(member -> member.name().equals(missing))
                    .findFirst();
            List<String> problems =
                    found.map(member -> problems(member, keys)).orElse(List.of("it is not a valid node name"));
            if (problems.isEmpty()) {
                added.add(found.orElseThrow());
            } else {
                left.add("%s is not added: %s".formatted(missing, String.join("; ", problems)));
            }
        }
        gap.former().stream()
                .filter(former -> !former.wasMember())
                .forEach(former -> left.add(kept(inventory, former.host(), former.why())));
        gap.unreachable().stream()
                .filter(host -> !moved.left().containsKey(host))
                .forEach(host -> left.add(
                        kept(inventory, host, "it is unreachable, and no member has both its name and its address")));
        return new SyncPlan(
                cluster,
                gap.hosts().stream()
                        .flatMap(name -> inventory.host(name).stream())
                        .toList(),
                added,
                gap.former().stream().filter(InventoryGap.Former::wasMember).toList(),
                moved.moves(),
                left);
    }

    private static String kept(Inventory inventory, String host, String why) {
        return "%s is not removed: %s; if it has left, delete or move its entry at %s"
                .formatted(host, why, inventory.host(host).orElseThrow().where());
    }

    static List<String> problems(Discovered.Member member, HostKeyFile keys) {
        String remarks = String.join("; ", member.check().remarks());
        return switch (member.check().state()) {
            case VERIFIED -> keys.conflicts(member.keyLines());
            case MISMATCH -> List.of("HOST KEY MISMATCH: " + remarks);
            case UNVERIFIED -> List.of("its host key could not be verified: " + remarks);
            case UNANSWERED ->
                List.of(
                        remarks,
                        "if this machine reaches it at another address, add --address %s=ADDRESS"
                                .formatted(member.name()));
        };
    }

    /** Returns the variables of a new member, with the login of the others. */
    Map<String, String> variables(Discovered.Member member) {
        Map<String, String> variables = location(member);
        try {
            HostEntryText entry = HostEntryFile.of(siblings.getLast()).entry();
            for (String name : List.of("ansible_user", "ansible_become")) {
                entry.get(name).filter(value -> !value.isEmpty()).ifPresent(value -> variables.put(name, value));
            }
        } catch (EditException e) {
            // The edit fails for the same reason, and reports it.
        }
        return variables;
    }

    /** Returns the variables for an entry that the user adds, whose login is not tested. */
    Map<String, String> proposedVariables(Discovered.Member member) {
        if (!usesAdminAccounts()) {
            return variables(member);
        }
        Map<String, String> variables = location(member);
        variables.put("ansible_user", "root");
        return variables;
    }

    /** A new member has these accounts only after its first fix. */
    boolean usesAdminAccounts() {
        return !siblings.getLast().policy().adminAccounts().isEmpty();
    }

    private static Map<String, String> location(Discovered.Member member) {
        Map<String, String> variables = member.addresses();
        member.endpoint()
                .map(HostKeyScanner.Endpoint::port)
                .filter(port -> port != 22)
                .ifPresent(port -> variables.put("ansible_port", port.toString()));
        return variables;
    }

    boolean hasChanges() {
        return !added.isEmpty() || !removed.isEmpty() || !moved.isEmpty();
    }
}
