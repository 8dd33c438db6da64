package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.checks.access.common.Access.names;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.model.access.ClusterAccess;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.stream.Collectors;

/**
 * pmxcfs replicates every change to all quorate members. A member with different files may still honor a revoked
 * permission.
 */
@CheckInfo(
        id = "access.consistency",
        title = "All cluster members have the same users and permissions",
        problem = "Users and permissions differ between cluster members",
        severity = Severity.HIGH,
        tags = {"change-gate"},
        references = {"Proxmox VE Administration Guide, Proxmox Cluster File System (pmxcfs)"})
public final class Consistency implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.DIGESTS), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        ClusterAccess cluster = access.cluster();
        if (!cluster.others().isEmpty()) {
            return Verdict.fail(
                            "%s",
                            cluster.others().entrySet().stream()
                                    .map(other -> "%s has a different %s than %s"
                                            .formatted(
                                                    other.getKey(),
                                                    String.join(", ", other.getValue()),
                                                    names(cluster.consistentMembers())))
                                    .collect(Collectors.joining("; ")))
                    .expected("the same user.cfg, domains.cfg and datacenter.cfg on every member")
                    .actual("the files differ on %d of the members"
                            .formatted(cluster.others().size()))
                    .evidence(access.facts().entrySet().stream()
                            .map(member -> "%s: %s"
                                    .formatted(
                                            member.getKey(),
                                            member.getValue().files().digests().entrySet().stream()
                                                    .map(file -> "%s %s"
                                                            .formatted(
                                                                    file.getKey(),
                                                                    file.getValue()
                                                                            .substring(
                                                                                    0,
                                                                                    Math.min(
                                                                                            12,
                                                                                            file.getValue()
                                                                                                    .length()))))
                                                    .collect(Collectors.joining(", "))))
                            .toList())
                    .comparedOn(
                            "different-file",
                            cluster.others().entrySet().stream()
                                    .flatMap(
                                            other -> other.getValue().stream().map(file -> other.getKey() + ":" + file))
                                    .toList())
                    .advice(
                            "scan again in a few seconds: a user account may have been modified during the scan",
                            "if the difference persists, run on each member: pvecm status; systemctl status pve-cluster; sha256sum /etc/pve/user.cfg /etc/pve/domains.cfg /etc/pve/datacenter.cfg",
                            "restore quorum so that the member can resynchronize: see cluster.quorum and cluster.partition");
        }
        if (!cluster.unreadable().isEmpty()) {
            return unknown(
                    "the other members have the same files, but %s",
                    cluster.unreadable().entrySet().stream()
                            .map(unreachable -> "%s could not be queried (%s)"
                                    .formatted(unreachable.getKey(), unreachable.getValue()))
                            .collect(Collectors.joining("; ")));
        }
        return cluster.consistentMembers().size() == 1
                ? pass(
                                "%s is the only member that was queried",
                                cluster.consistentMembers().get(0))
                        .withReason(SkipReason.NOTHING_TO_EXAMINE)
                : pass(
                        "%d members have the same user.cfg, domains.cfg and datacenter.cfg",
                        cluster.consistentMembers().size());
    }
}
