package holdfast.checks.access;

import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class PoolsTest {

    private static final String USERS =
            "user:alice@pve:1:0::::::\nuser:ci@pve:1:0::::::\npool:web::100::\nacl:1:/pool/web:ci@pve:PVEVMUser:\n";

    private static CheckBench with(String more, int... guests) {
        return bench(
                new Pools(),
                AccessFixture.with(USERS + more)
                        .passwords("alice\n")
                        .guests(guests)
                        .source());
    }

    @Test
    void eachKeyRequiresItsOwnPart() {
        CheckBench both = with("acl:1:/vms:alice@pve:PVEAuditor:\n", 100, 101);
        both.skips("access.require_pools");
        both.under("access: {require_pools: true}")
                .fails("101 is in no pool")
                .notShowing("alice")
                .notShowing(":100");
        both.under("access: {require_groups: true}")
                .fails("alice@pve has PVEAuditor on /vms directly")
                .notShowing("ci@pve")
                .notShowing("101");
        with("", 100)
                .under("profile: enhanced")
                .passes("every guest is in a pool, and no person has a direct permission")
                .detectsMutations();
    }

    @Test
    void temporaryGrantIsNotMovedToGroup() {
        String role = "holdfast-until-20301230T100000Z-PVEVMAdmin-INC-1-ab12";
        with("role:%s:VM.PowerMgmt:\nacl:1:/vms:alice@pve:%s:\n".formatted(role, role))
                .under("access: {require_groups: true}")
                .fails("alice@pve")
                .advising("holdfast access revoke ab12")
                .notAdvising("to a group");
    }
}
