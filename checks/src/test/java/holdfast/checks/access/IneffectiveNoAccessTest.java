package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.withUsers;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class IneffectiveNoAccessTest {

    @Test
    void deeperGrantOverridesNoAccess() {
        withUsers(new IneffectiveNoAccess(), "acl:1:/vms:alice@pve:NoAccess:\nacl:1:/vms/100:alice@pve:PVEVMUser:\n")
                .failsAs(Severity.MEDIUM, "for a specific user: NoAccess on /vms for alice@pve (alice@pve on /vms/100)")
                .showing("alice@pve still has access to /vms/100: PVEVMUser on /vms/100 (user.cfg line 6)")
                .showing("user.cfg line 5: NoAccess on /vms for alice@pve");
    }

    @Test
    void userEntryOverridesGroupNoAccess() {
        withUsers(
                        new IneffectiveNoAccess(),
                        "group:ops:alice@pve,bob@pve::\nacl:1:/vms:@ops:NoAccess:\nacl:1:/vms:alice@pve:PVEVMUser:\n")
                .fails("NoAccess on /vms for @ops (alice@pve on /vms)")
                .showing("PVEVMUser on /vms (user.cfg line 7)");
    }

    @Test
    void adviceKeepsNoAccessThatStillBlocksPermissions() {
        String below = "acl:1:/vms:alice@pve:NoAccess:\nacl:1:/vms/100:alice@pve:PVEVMUser:\n";
        withUsers(new IneffectiveNoAccess(), below)
                .advising("pveum acl delete '/vms' --users 'alice@pve' --roles 'NoAccess'");
        withUsers(new IneffectiveNoAccess(), "acl:1:/:alice@pve:PVEAuditor:\n" + below)
                .advising("keep the NoAccess entry")
                .notAdvising("pveum acl delete");
    }

    @Test
    void poolGrantDoesNotOverrideNoAccess() {
        withUsers(
                        new IneffectiveNoAccess(),
                        "pool:p1::100::\nacl:1:/vms/100:alice@pve:NoAccess:\nacl:1:/pool/p1:alice@pve:PVEVMUser:\n")
                .passes("1 NoAccess entry is effective");
    }

    @Test
    void nonPropagatingNoAccessIgnoresDeeperGrants() {
        withUsers(new IneffectiveNoAccess(), "acl:0:/vms:alice@pve:NoAccess:\nacl:1:/vms/100:alice@pve:PVEVMUser:\n")
                .passes();
    }
}
