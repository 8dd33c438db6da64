package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.withUsers;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class DroppedLinesTest {

    @Test
    void ignoredLinesAreReportedByOnlyOneCheck() {
        String broken =
                "# a comment\nacl:1:/vms:alice@pve:NoSuchRole:\nrole:Old:VM.Monitor:\nacl:1:/vms:bob@pve!none:PVEVMUser:\n";
        withUsers(new DroppedLines(), broken)
                .failsAs(
                        Severity.LOW,
                        "Proxmox VE ignores these parts of user.cfg: line does not start with user, token, group, pool, role or acl, ACL entry on /vms: role 'NoSuchRole' does not exist")
                .showing("user.cfg line 6");
        withUsers(new DroppedLines(), "role:Old:VM.Monitor:\nacl:1:/vms:bob@pve!none:PVEVMUser:\n")
                .passes();
    }

    @Test
    void fingerprintDependsOnIgnoredEntryButNotLineNumber() {
        String entry = "acl:1:/:alice@pve:Typo:\n";
        AccessFixture.withUsers(new DroppedLines(), entry)
                .fails("Typo")
                .advising("pveum user modify root@pam")
                .isTheSameAfter(
                        AccessFixture.with(AccessFixture.USERS + "\n" + entry).source())
                .differsAfter(AccessFixture.with(AccessFixture.USERS + entry.replace("Typo", "Other"))
                        .source());
    }
}
