package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class IdleUsersTest {

    @Test
    void enabledUserWithoutPermissionsIsReported() {
        bench(new IdleUsers(), alice("group:ops:alice@pve::\n").source())
                .failsAs(Severity.LOW, "enabled users without permissions: alice@pve")
                .showing("user.cfg line 1: user alice@pve (@ops) has no privileges on any path")
                .advising("pveum user modify 'alice@pve' --enable 0");
        bench(new IdleUsers(), alice("acl:1:/vms:alice@pve:NoAccess:\n").source())
                .fails("alice@pve");
        bench(new IdleUsers(), alice("acl:0:/vms/100:alice@pve:PVEVMUser:\n").source())
                .passes();
    }

    @Test
    void userWhoseTokenHasPermissionsIsNotIdle() {
        String cfg = "token:alice@pve!run:0:1::\nacl:0:/vms/100:alice@pve!run:PVEVMUser:\n";
        bench(new IdleUsers(), alice(cfg).source()).passes();
        bench(new IdleUsers(), alice(cfg.replace("PVEVMUser", "NoAccess")).source())
                .fails("enabled users without permissions: alice@pve");
    }

    @Test
    void dataFromMemberWithoutQuorumMayBeStale() {
        bench(new IdleUsers(), compliant().member(1, 2, false).source())
                .isUnknown("the data may be stale: pve1 has no quorum");
        bench(new IdleUsers(), alice("").member(1, 2, false).source()).fails("alice@pve");
        bench(new RealmEncryption(), compliant().member(1, 2, false).source()).isUnknown("pve1 has no quorum");
    }
}
