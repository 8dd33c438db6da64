package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.withUsers;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class GuestGrantsTest {

    @Test
    void sameRoleOnSeveralGuestsSuggestsPool() {
        withUsers(
                        new GuestGrants(),
                        "acl:1:/vms/100:alice@pve:PVEVMUser:\nacl:1:/vms/101:alice@pve:PVEVMUser:\nacl:1:/vms/102:alice@pve:PVEVMUser:\n")
                .failsAs(
                        Severity.LOW,
                        "roles assigned on individual guests instead of a pool: alice@pve has PVEVMUser on 3 guests")
                .showing("/vms/100 (line 5), /vms/101 (line 6), /vms/102 (line 7)")
                .advising(
                        "pveum pool add POOL && pveum pool modify POOL --vms 100,101,102 && pveum acl modify /pool/POOL --users 'alice@pve' --roles 'PVEVMUser' && pveum user permissions 'alice@pve' --path '/pool/POOL' --output-format json | grep -qF '\"VM.Audit\"' && pveum acl delete '/vms/100' --users 'alice@pve' --roles 'PVEVMUser' && pveum acl delete '/vms/101'");
    }

    @Test
    void advicePreservesExistingPoolAccess() {
        String entries =
                "acl:1:/vms/100:alice@pve:PVEVMUser:\nacl:1:/vms/101:alice@pve:PVEVMUser:\nacl:1:/vms/102:alice@pve:PVEVMUser:\n";
        withUsers(new GuestGrants(), "pool:web::100,101,102::\n" + entries)
                .advising("pveum acl modify /pool/web --users 'alice@pve' --roles 'PVEVMUser' && ")
                .notAdvising("pveum pool");
        withUsers(new GuestGrants(), "pool:web::100,101,102,103::\n" + entries)
                .advising(
                        "pveum pool add web/POOL && pveum pool modify web/POOL --vms 100,101,102 --allow-move 1 && pveum acl modify /pool/web/POOL ");
        withUsers(new GuestGrants(), "pool:web::100::\npool:mail::101::\n" + entries)
                .advising("some of these guests are in mail, web, and a guest can be in only one pool")
                .notAdvising("pveum");
    }

    /** A user's own entry on the pool replaces the group's entry; on the guests it narrows inherited permissions. */
    @Test
    void poolIsNotAdvisedIfEffectivePermissionsWouldChange() {
        String entries =
                "acl:1:/vms/100:alice@pve:PVEVMUser:\nacl:1:/vms/101:alice@pve:PVEVMUser:\nacl:1:/vms/102:alice@pve:PVEVMUser:\n";
        String group = "group:wardens:alice@pve::\n";
        for (String above : new String[] {
            "pool:web::100,101,102::\nacl:1:/pool/web:@wardens:PVEVMAdmin:\n", "acl:1:/vms:@wardens:PVEVMAdmin:\n"
        }) {
            withUsers(new GuestGrants(), group + above + entries)
                    .advising("change the effective permissions on these guests")
                    .notAdvising("pveum");
        }
    }

    @Test
    void twoGuestsOrNoAccessEntriesPass() {
        withUsers(
                        new GuestGrants(),
                        "acl:1:/vms/100:alice@pve:PVEVMUser:\nacl:1:/vms/101:alice@pve:PVEVMUser:\nacl:1:/vms/102:alice@pve:PVEVMAdmin:\n")
                .passes();
        withUsers(
                        new GuestGrants(),
                        "acl:1:/vms/100:bob@pve:NoAccess:\nacl:1:/vms/101:bob@pve:NoAccess:\nacl:1:/vms/102:bob@pve:NoAccess:\n")
                .passes();
    }
}
