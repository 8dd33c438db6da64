package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ofCi;
import static org.assertj.core.api.Assertions.assertThat;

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
                .advising("holdfast token narrow 'ci@pve!run'")
                .notAdvising("access list");
    }

    @Test
    void administratorTokenIsCritical() {
        ofCi(
                        new TokenPrivilegeSeparation(),
                        "token:ci@pve!run:0:0::\ngroup:ops:ci@pve::\nacl:1:/:@ops:Administrator:\n")
                .failsAs(Severity.CRITICAL, "ci@pve!run (its user is an administrator)");
    }

    @Test
    void approvedTokensGetTheEntriesOfTheirAdministrators() {
        ofCi(
                        new TokenPrivilegeSeparation(),
                        "token:ci@pve!run:0:0::\nuser:root@pam:1:0::::::\ntoken:root@pam!all:0:0::\nacl:1:/:ci@pve:Administrator:\n")
                .under("access: { administrators: ['ci@pve!run', 'root@pam!all'] }")
                .fixedBy(steps -> assertThat(steps.advice().toString())
                        .contains(
                                "'/' --tokens 'ci@pve!run' --roles 'Administrator'",
                                "'/' --tokens 'root@pam!all' --roles 'Administrator'"));
    }

    @Test
    void unapprovedTokenDoesNotBlockTheOthers() {
        ofCi(
                        new TokenPrivilegeSeparation(),
                        "token:ci@pve!run:0:0::\nuser:root@pam:1:0::::::\ntoken:root@pam!all:0:0::\nacl:1:/:ci@pve:PVEAuditor:\n")
                .fixedBy(steps -> assertThat(steps.changes().toString())
                        .contains("ci@pve!run")
                        .doesNotContain("root@pam"));
    }
}
