package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.InventoryGap;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.DepartedMember;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the inventory has a host for each member of a cluster, and none for a former member. */
@CheckInfo(
        id = "cluster.inventory",
        since = 3,
        title = "The inventory lists the members of the cluster",
        problem = "The inventory does not match the members of the cluster",
        severity = Severity.HIGH,
        tags = {"audit"},
        references = {"Proxmox VE Administration Guide, Cluster Manager", "holdfast inventory sync"})
public final class InventoryMatch implements Check.OfInventory<Membership> {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_NAME_LENGTH = 80;

    private static final int NAMES = 6;

    @Override
    public Probe<Membership> probe(Policy policy) {
        return Membership.OF_COROSYNC;
    }

    @Override
    public Verdict evaluate(List<Member<Membership>> members, Policy policy) {
        return Member.unread(members)
                .orElseGet(() -> notApplicable("this run was not compared with an inventory file"));
    }

    @Override
    public Verdict compare(InventoryGap gap) {
        List<String> missing = gap.missing().stream()
                .map(member -> Clean.line(member, FINGERPRINT_NAME_LENGTH))
                .toList();
        List<String> certainlyMissing = gap.isAmbiguous() ? List.of() : missing;
        if (!certainlyMissing.isEmpty()
                || !gap.former().isEmpty()
                || !gap.departed().isEmpty()) {
            return failure(certainlyMissing, gap);
        }
        if (!gap.unreachable().isEmpty()) {
            return unknown(
                    "no member has both the name and the address of %s, which did not respond; if it has moved or left, run: holdfast inventory sync",
                    Plural.list(gap.unreachable(), NAMES));
        }
        return missing.isEmpty()
                ? pass("the inventory has a host for every member")
                        .evidence("members that were read", gap.hosts(), "/etc/corosync/corosync.conf")
                : nothingToExamine(
                        "no selected host is member %s, but this run left out %s",
                        Plural.list(missing, NAMES), Plural.list(gap.unselected(), NAMES));
    }

    private static Verdict failure(List<String> missing, InventoryGap gap) {
        List<InventoryGap.Former> hosts = gap.former();
        List<String> former = hosts.stream().map(InventoryGap.Former::host).toList();
        List<String> parts = new ArrayList<>();
        if (!missing.isEmpty()) {
            parts.add("not in the inventory, and so never checked: " + Plural.list(missing, NAMES));
        }
        if (!former.isEmpty()) {
            parts.add("in the inventory, but not a member: " + Plural.list(former, NAMES));
        }
        gap.departed().forEach(member -> parts.add(member.describe()));
        List<String> noMembers = Stream.concat(
                        former.stream(), gap.departed().stream().map(DepartedMember::node))
                .toList();
        List<Advice> steps = new ArrayList<>(gap.removals());
        steps.add(Advice.of("review the differences and update the inventory", Advice.SYNC));
        return fail("%s", String.join("; ", parts))
                .comparedOn("missing-member", missing)
                .comparedOn("former-member", noMembers)
                .expected("one host for each member")
                .actual(Plural.count(missing.size() + noMembers.size(), "difference"))
                .evidence(hosts.stream()
                        .map(found -> found.host() + ": " + found.why())
                        .toList())
                .advice(steps);
    }
}
