package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TenantIsolationTest {

    private static final String TENANTS =
            "access: { tenants: [ { name: Red, members: ['@red'], pools: [red], storages: [nfs-red], paths: [/sdn/zones/red] } ] }";

    private static final String RED = """
            user:ann@pve:1:0::::::
            token:ann@pve!ci:0:1::
            group:red:ann@pve::
            pool:red::100:nfs-pool:
            pool:red/web::101::
            acl:1:/pool/red:@red,ann@pve!ci:PVEVMAdmin:
            acl:1:/storage/nfs-red:@red:PVEDatastoreUser:
            acl:1:/sdn/zones/red:@red:PVESDNUser:
            """;

    private static AccessFixture red(String lines) {
        return with(RED + lines).guests(100, 101, 102).storages("local\nnfs-red\nnfs-pool\n");
    }

    @Test
    void tenantLimitedToOwnResourcesPasses() {
        bench(new TenantIsolation(), red("").source())
                .under(TENANTS)
                .passes("2 users and tokens in 1 tenant: no access outside the tenant")
                .neverPassesUnread()
                .detectsMutations();
    }

    @Test
    void policyWithoutTenantsIsSkipped() {
        bench(new TenantIsolation(), red("").source()).skips("the policy defines no tenants");
    }

    @ParameterizedTest
    @CsvSource({
        "acl:1:/vms:ann@pve:PVEVMUser:, 'ann@pve of Red (PVEVMUser on /vms)', '/vms, /vms/102'",
        "acl:0:/vms/102:@red:PVEAuditor:, 'ann@pve of Red (PVEAuditor on /vms/102)', /vms/102",
        "acl:1:/:@red:PVEAuditor:, 'ann@pve of Red (PVEAuditor on /)', /access",
        "acl:0:/storage/local:@red:PVEDatastoreUser:, ann@pve of Red, /storage/local",
        "acl:0:/access/realm/pve:@red:PVEUserAdmin:, ann@pve of Red, /access/realm/pve"
    })
    void permissionOutsideTenantIsReported(String entry, String culprit, String place) {
        bench(new TenantIsolation(), red(entry + "\n").source())
                .under(TENANTS)
                .failsAs(Severity.HIGH, "tenant members with access outside their tenant: " + culprit)
                .showing(place)
                .advising("pveum acl delete");
    }

    @Test
    void tokenIsLimitedByOwnAndUserPermissions() {
        bench(
                        new TenantIsolation(),
                        red("acl:1:/vms/102:ann@pve!ci:PVEVMUser:\n").source())
                .under(TENANTS)
                .passes();
        bench(
                        new TenantIsolation(),
                        red("acl:1:/vms/102:ann@pve,ann@pve!ci:PVEVMUser:\n").source())
                .under(TENANTS)
                .fails("ann@pve of Red (PVEVMUser on /vms/102), ann@pve!ci of Red (PVEVMUser on /vms/102)");
    }

    @Test
    void guestRemovedFromPoolIsOutsideTenant() {
        bench(
                        new TenantIsolation(),
                        with(RED.replace("pool:red::100:", "pool:red:::") + "acl:1:/vms/100:ann@pve:PVEVMUser:\n")
                                .source())
                .under(TENANTS)
                .fails("PVEVMUser on /vms/100");
    }

    @Test
    void unreadableGuestListIsUnknownButHidesNoFailure() {
        bench(new TenantIsolation(), red("").unread("guests").source())
                .under(TENANTS)
                .isUnknown("the list of guests could not be read");
        bench(
                        new TenantIsolation(),
                        red("acl:1:/vms:ann@pve:PVEVMUser:\n").unread("guests").source())
                .under(TENANTS)
                .fails("PVEVMUser on /vms");
    }

    @Test
    void administratorInTenantHasFullAccess() {
        bench(new TenantIsolation(), red("").source())
                .under("access: { tenants: [ { name: Red, members: [root@pam] } ] }")
                .fails("root@pam of Red (full access)");
    }
}
