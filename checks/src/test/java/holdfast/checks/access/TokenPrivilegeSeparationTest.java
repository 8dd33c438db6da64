package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ofCi;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class TokenPrivilegeSeparationTest {

    @Test
    void adviceCopiesUserEntriesToToken() {
        ofCi(new TokenPrivilegeSeparation(), "token:ci@pve!run:0:0::\nacl:0:/vms/100:ci@pve:PVEVMUser:\n")
                .failsAs(
                        Severity.HIGH,
                        "API tokens without privilege separation inherit all of their user's permissions: ci@pve!run")
                .showing("user.cfg line 2: token ci@pve!run, privsep 0; its user has PVEVMUser on /vms/100 for ci@pve")
                .advising("pveum acl modify '/vms/100' --tokens 'ci@pve!run' --roles 'PVEVMUser' --propagate 0")
                .advising("pveum user token modify 'ci@pve' 'run' --privsep 1");
    }

    @Test
    void adviceForAdministratorTokenNeedsNoAccessList() {
        ofCi(new TokenPrivilegeSeparation(), "token:ci@pve!run:0:0::\nacl:1:/:ci@pve:Administrator:\n")
                .advising("pveum acl modify 'PATH' --tokens 'ci@pve!run' --roles 'ROLE' && pveum user token modify")
                .notAdvising("access list");
    }

    @Test
    void administratorTokenIsCritical() {
        ofCi(
                        new TokenPrivilegeSeparation(),
                        "token:ci@pve!run:0:0::\ngroup:ops:ci@pve::\nacl:1:/:@ops:Administrator:\n")
                .failsAs(Severity.CRITICAL, "ci@pve!run (its user is an administrator)");
    }
}
