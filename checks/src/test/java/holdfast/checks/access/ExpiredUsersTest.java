package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class ExpiredUsersTest {

    @Test
    void disabledUserWithPermissionsIsReportedButNotAsIdle() {
        String left =
                "user:eve@pve:0:0::::::\nuser:fay@pve:1:1577836800::::::\ntoken:eve@pve!ci:0:1::\ngroup:ops:eve@pve,fay@pve::\nacl:1:/vms:eve@pve:PVEVMUser:\n";
        bench(new IdleUsers(), with(left).source()).passes();
        bench(new ExpiredUsers(), with(left).source())
                .failsAs(
                        Severity.LOW,
                        "disabled or expired users that still have permissions: eve@pve (disabled), fay@pve (expired on 2020-01-01)")
                .showing("user eve@pve still has PVEVMUser on /vms (line 5), group ops (line 4), token ci (line 3)")
                .advising("pveum user token remove 'eve@pve' 'ci'")
                .advising("pveum user modify 'fay@pve' --groups ''");
        bench(new ExpiredUsers(), with("user:eve@pve:0:0::::::\n").source()).passes();
    }
}
