package holdfast.checks.access;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.model.access.Principal;
import holdfast.model.access.TemporaryRole;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that permissions can be managed through pools and groups, where the policy asks for that. */
@CheckInfo(
        id = "access.pools",
        since = 2,
        title = "Guests are in pools, and people get permissions through groups",
        problem = "A guest is in no pool, or a person has a direct permission",
        severity = Severity.LOW,
        tags = {"acl", "guests"},
        references = {
            "Proxmox VE Administration Guide, User Management, Groups",
            "Proxmox VE Administration Guide, User Management, Pools"
        },
        headlines = {
            @Headline(subject = "no-pool", text = "A guest is in no pool"),
            @Headline(subject = "direct-permission", text = "A person has a permission outside a group")
        })
public final class Pools implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return policy.get(PolicyKeys.ACCESS_REQUIRE_POOLS) || policy.get(PolicyKeys.ACCESS_REQUIRE_GROUPS)
                ? Access.evaluate(members, List.of(Observed.POOLS, Observed.ACL), access -> evaluate(access, policy))
                : Verdict.notConfigured(
                        "not required: set access.require_pools or access.require_groups in the policy");
    }

    private static Verdict evaluate(Access access, Policy policy) {
        Faults faults = new Faults();
        List<String> met = new ArrayList<>();
        if (policy.get(PolicyKeys.ACCESS_REQUIRE_POOLS)) {
            Set<Integer> pooled = access.config().pools().values().stream()
                    .flatMap(pool -> pool.guests().stream())
                    .collect(Collectors.toSet());
            access.files().guests().orThrow().stream()
                    .filter(guest -> !pooled.contains(guest.id()))
                    .forEach(guest -> faults.add(
                            FaultId.of("no-pool", guest.serviceId()),
                            guest.serviceId() + " is in no pool",
                            "add the guest to a pool: pveum pool modify POOL --vms " + guest.id()));
            met.add("every guest is in a pool");
        }
        if (policy.get(PolicyKeys.ACCESS_REQUIRE_GROUPS)) {
            access.config().grants().stream()
                    .filter(grant -> grant.subject().kind() == Principal.Kind.USER)
                    .filter(grant -> access.config()
                            .user(grant.subject().id())
                            .filter(access::isPerson)
                            .isPresent())
                    .forEach(grant -> faults.add(
                            FaultId.of("direct-permission", grant.subject(), grant.path(), grant.role()),
                            "%s has %s on %s directly".formatted(grant.subject(), grant.role(), grant.path()),
                            advice(grant.role())));
            met.add("no person has a direct permission");
        }
        return faults.failure(String.join(", and ", met))
                .orElseGet(() -> Verdict.pass("%s", String.join(", and ", met)));
    }

    /** A group would extend one person's temporary grant to all of its members. */
    private static CharSequence advice(String role) {
        return TemporaryRole.parse(role)
                .<CharSequence>map(grant -> Advice.holdfast(
                        "wait until the temporary grant ends, or end it", "access revoke " + grant.id()))
                .orElse("give the role to a group, add the user to that group, and remove the user's own ACL entry");
    }
}
