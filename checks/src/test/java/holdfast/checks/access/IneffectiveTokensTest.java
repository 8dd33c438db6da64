package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class IneffectiveTokensTest {

    private static final String TOKEN = "token:alice@pve!run:0:1::\n";

    private static CheckBench with(String lines) {
        return bench(new IneffectiveTokens(), alice(TOKEN + lines).source());
    }

    @Test
    void tokenGrantRequiresSamePrivilegesForUser() {
        bench(new IneffectiveTokens(), compliant().source())
                .passes("no API token has an ACL entry that is ineffective because its user lacks the privileges");
        with("acl:0:/vms/100:alice@pve!run:PVEVMUser:\n")
                .failsAs(
                        Severity.LOW,
                        "token ACL entries that have no effect because the user lacks the privileges: alice@pve!run on /vms/100")
                .showing(
                        "PVEVMUser on /vms/100 for alice@pve!run (not propagated) has no effect: user alice@pve has none")
                .advising("pveum acl modify '/vms/100' --users 'alice@pve' --roles 'PVEVMUser' --propagate 0")
                .advising("pveum acl delete '/vms/100' --tokens 'alice@pve!run' --roles 'PVEVMUser'");
    }

    @Test
    void tokenWithoutAnyPermissionPassesWithANote() {
        with("acl:1:/:alice@pve:PVEAuditor:\n")
                .passes("the token alice@pve!run has no permissions")
                .passes("--tokens 'alice@pve!run'");
        bench(new IneffectiveTokens(), alice("token:alice@pve!run:0:0::\n").source())
                .passes("--users 'alice@pve'");
    }

    @Test
    void onlyIneffectiveEntryIsReported() {
        with("acl:1:/vms/100:alice@pve,alice@pve!run:PVEVMUser:\nacl:1:/storage/local:alice@pve!run:PVEDatastoreAdmin:\n")
                .fails("the user lacks the privileges: alice@pve!run on /storage/local");
    }

    @Test
    void userPermissionOnSubpathOrPoolMemberCounts() {
        with("acl:1:/:alice@pve!run:PVEAuditor:\nacl:1:/vms/100:alice@pve:PVEVMUser:\n")
                .passes();
        with("pool:web::100::\nacl:1:/pool/web:alice@pve!run:PVEVMUser:\nacl:1:/vms/100:alice@pve:PVEVMUser:\n")
                .passes();
    }

    @Test
    void tokenWithoutPrivilegeSeparationAlsoDependsOnUser() {
        String free = TOKEN.replace(":0:1:", ":0:0:") + "acl:1:/vms:alice@pve!run:PVEVMUser:\n";
        bench(new IneffectiveTokens(), alice(free).source()).fails("alice@pve!run on /vms");
        bench(
                        new IneffectiveTokens(),
                        alice(free + "acl:1:/:alice@pve:PVEAdmin:\n").source())
                .passes();
    }

    @Test
    void advicePreservesInheritedUserPermissions() {
        with("role:Restart:Sys.PowerMgmt:\nacl:1:/:alice@pve:PVEAuditor:\nacl:0:/:alice@pve!run:Restart:\n")
                .advising("pveum acl modify '/' --users 'alice@pve' --roles 'PVEAuditor'")
                .notAdvising("--roles 'PVEAuditor' --propagate 0")
                .advising("--users 'alice@pve' --roles 'Restart' --propagate 0");
    }

    @Test
    void adviceNeitherGrantsAdministratorNorRemovesPermissions() {
        with("acl:1:/:alice@pve!run:Administrator:\n").notAdvising("--users 'alice@pve' --roles 'Administrator'");
        with("acl:1:/:alice@pve:PVEAuditor:\nacl:1:/nodes:alice@pve!run:PVESysAdmin:\n")
                .passes();
        with("role:Restart:VM.PowerMgmt:\nacl:1:/storage:alice@pve:PVEAuditor:\nacl:1:/storage/local:alice@pve!run:Restart:\n")
                .advising("pveum acl modify '/storage/local' --users 'alice@pve' --roles 'PVEAuditor'")
                .advising("--users 'alice@pve' --roles 'Restart'");
        with("acl:1:/vms:alice@pve:NoAccess:\nacl:1:/vms:alice@pve!run:PVEVMUser:\n")
                .advising("first find out why alice@pve has NoAccess on that path");
    }
}
