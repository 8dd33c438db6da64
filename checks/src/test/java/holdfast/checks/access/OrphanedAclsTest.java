package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OrphanedAclsTest {

    @Test
    void entriesForNonexistentSubjectsAreReported() {
        withUsers(
                        new OrphanedAcls(),
                        "group:ops:alice@pve,ghost@pve::\nacl:1:/vms:gone@pve,@none:PVEVMUser:\nacl:1:/vms:bob@pve!none:PVEVMUser:\n")
                .failsAs(
                        Severity.LOW,
                        "permissions that refer to nonexistent objects: PVEVMUser on /vms for gone@pve, PVEVMUser on /vms for @none, ghost@pve in @ops, ACL entry on /vms: token 'bob@pve!none' does not exist")
                .showing("user.cfg line 6: PVEVMUser on /vms for gone@pve: user gone@pve does not exist")
                .advising("pveum user add 'gone@pve' --enable 0 && pveum user delete 'gone@pve'")
                .advising("pveum group add 'none' && pveum group delete 'none'");
    }

    @ParameterizedTest
    @CsvSource({
        "/vms/999, guest 999 does not exist",
        "/pool/none, pool none does not exist",
        "/pool/prod/none, pool prod/none does not exist",
        "/storage/none, storage none does not exist",
        "/access/groups/none, group none does not exist",
        "/access/realm/none, realm none does not exist",
        "/access/realms/pve, the path is not valid in Proxmox VE",
        "/pools/prod, the path is not valid in Proxmox VE",
        "/nodes/pve7, node pve7 does not exist",
        "/sdn/zones/green, SDN zone green does not exist",
        "/sdn/zones/green/vnet1, SDN zone green does not exist",
        "/mapping/pci/gpu, mapping pci gpu does not exist"
    })
    void entriesOnNonexistentObjectsAreReported(String path, String why) {
        withUsers(new OrphanedAcls(), "pool:prod::::\nacl:1:%s:alice@pve:PVEVMUser:\n".formatted(path))
                .fails("PVEVMUser on %s for alice@pve".formatted(path))
                .showing(why)
                .advising("pveum acl delete '%s' --users 'alice@pve' --roles 'PVEVMUser'".formatted(path));
    }

    @ParameterizedTest
    @CsvSource({
        "/",
        "/vms",
        "/vms/100",
        "/pool",
        "/pool/prod",
        "/storage/local",
        "/access/groups",
        "/access/groups/ops",
        "/access/realm/pam",
        "/nodes/pve1",
        "/sdn/zones/localnetwork",
        "/sdn/zones/blue/vnet1",
        "/mapping/pci",
        "/mapping/usb/key"
    })
    void entriesOnExistingObjectsPass(String path) {
        withUsers(new OrphanedAcls(), "group:ops:::\npool:prod::::\nacl:1:%s:alice@pve:PVEVMUser:\n".formatted(path))
                .passes("1 ACL entry, none orphaned");
    }

    @Test
    void entryOnUnreadableGuestOrStorageListIsUnknown() {
        String entry = "user:alice@pve:1:0::::::\nacl:1:/vms/999:alice@pve:PVEVMUser:\n";
        bench(new OrphanedAcls(), with(entry).unread("guests").source())
                .isUnknown("the list of guests could not be read: guests: cat: Input/output error");
        bench(
                        new OrphanedAcls(),
                        with(entry.replace("vms/999", "storage/x1"))
                                .unread("storages")
                                .source())
                .isUnknown("the list of storages could not be read");
        bench(new OrphanedAcls(), with("").unread("guests").source()).passesThoughUnread("0 ACL entries");
    }
}
