package holdfast.cli.inventory;

import holdfast.base.text.Plural;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.StepPrinter;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.inventory.Host;
import holdfast.inventory.InventoryPlugins;
import holdfast.inventory.OverrideGap;
import holdfast.inventory.discovery.Discovered;
import holdfast.model.policy.ApprovedAccess;
import holdfast.remote.node.HostKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Prints the plan and the outcome of {@code inventory sync}. */
record SyncView(Terminal terminal) {

    void plan(SyncPlan plan) {
        print(
                "",
                "cluster %s%s"
                        .formatted(
                                plan.cluster(),
                                plan.hasChanges() || !plan.left().isEmpty()
                                        ? ":"
                                        : ": the inventory has a host for every member"));
        plan.added()
                .forEach(member -> print(
                        "  + ",
                        "%s at %s; its host key matches the cluster's record: %s"
                                .formatted(
                                        member.name(),
                                        member.host(),
                                        Plural.list(
                                                member.check().keys().stream()
                                                        .map(HostKey::toString)
                                                        .toList(),
                                                3))));
        plan.moved()
                .forEach(move -> print(
                        "  ~ ",
                        "%s is now at %s; its host key matches the cluster's record"
                                .formatted(move.host().name(), move.member().host())));
        plan.removed()
                .forEach(former -> print(
                        former.isStandalone() ? "  ~ " : "  - ",
                        former.host() + ": " + former.why()
                                + (former.isStandalone() ? "; it can stay as a standalone node" : "")));
        StepPrinter left = new StepPrinter(terminal, terminal.out(), "  ! ", TypedCommand.NOTHING);
        plan.left().forEach(left::print);
    }

    void keys(Discovered.Member member, int count, Path file) {
        if (count > 0) {
            print("", "added %s of %s to %s".formatted(Plural.count(count, "host key"), member.name(), file));
        }
    }

    void added(Discovered.Member member) {
        print("", "added %s to the inventory".formatted(member.name()));
    }

    void toAdd(Discovered.Member member, Map<String, String> variables, Host sibling, String why) {
        print(
                "",
                "%s was not added: %s. %s it to the groups of %s:"
                        .formatted(
                                member.name(),
                                why,
                                InventoryPlugins.isOutput(sibling.where())
                                        ? "Check the plugin's source, filters and cache, or use a static file to add"
                                        : "Add",
                                sibling.name()));
        terminal.out().line("  %s:", Discovered.scalar(member.name()));
        variables.forEach((name, value) -> terminal.out().line("    %s: %s", name, value));
    }

    void withoutLogin(Host host, String rootError, String place) {
        print(
                "",
                "%s refuses your login, and root's login failed too: %s. Set ansible_user to an account that accepts your key at %s"
                        .formatted(host.name(), rootError, place));
    }

    void removed(Host host) {
        print("", "removed %s from the inventory. holdfast does not remove:".formatted(host.name()));
        print("  * ", "its directory in /etc/pve/nodes, which may still hold the configuration of guests");
        print("  * ", "its name in HA rules, storages, and backup and replication jobs");
        print("  * ", "its host keys, waivers and host_vars on this machine");
    }

    void keptAsStandalone(Host host) {
        print(
                "",
                "kept %s as a standalone node; the variables and overrides of its former group no longer apply to it"
                        .formatted(host.name()));
    }

    void toRemove(Host host, String why) {
        print(
                "",
                "%s was not removed: %s. %s %s"
                        .formatted(
                                host.name(),
                                why,
                                InventoryPlugins.isOutput(host.where())
                                        ? "Remove it from the hosts that come from"
                                        : "Delete its entries, beginning at",
                                host.where()));
    }

    void replacement(ChangedHostKeys.Replacement change, boolean isConfirmed) {
        print(
                "",
                "the host key of %s at %s has changed to %s".formatted(change.name(), change.knownAs(), change.key()));
        if (isConfirmed) {
            print("  * ", "it matches the fingerprint that you have given");
        } else if (change.witnesses().isEmpty()) {
            print("  ! ", "no cluster member can verify it, and the address may lead to another machine");
            print("  ! ", "compare the fingerprint on the node's console:");
            terminal.out().line("    for key in /etc/ssh/ssh_host_*.pub; do ssh-keygen -lf $key; done");
        } else {
            print("  * ", "it matches the cluster's record on " + Plural.list(change.witnesses(), 5));
        }
        change.former().ifPresent(host -> print("  - ", host.name() + ": the member that had this address"));
    }

    /**
     * Shows an override with what it approves.
     *
     * @param proposed its new names; empty if they are not known
     */
    void gap(OverrideGap gap, List<String> proposed) {
        print("", "%s %s".formatted(gap.override(), gap.problem()));
        gap.override().approvals().stream()
                .filter(entry -> !entry.equals(ApprovedAccess.ENFORCED_KEYS))
                .forEach(entry -> print("  * ", entry.toString()));
        gap.override().access().ifPresent(rules -> print("  * ", "its section access, for users and tokens"));
        if (!proposed.isEmpty()) {
            print("  ~ ", "change it to '%s'".formatted(String.join(", ", proposed)));
        }
    }

    void line(String text) {
        print("", text);
    }

    void next(boolean usesRoot) {
        if (usesRoot) {
            print("", "-k prompts for root's password; omit it if root accepts your key");
        }
        terminal.out().line("next: %s fix%s", ProgramName.asTyped(), usesRoot ? " -k" : "");
    }

    private void print(String prefix, String text) {
        terminal.out().wrapped(prefix, text);
    }
}
