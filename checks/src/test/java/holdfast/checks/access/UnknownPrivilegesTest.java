package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class UnknownPrivilegesTest {

    @Test
    void privilegeRemovedInThisVersionIsReported() {
        withUsers(new UnknownPrivileges(), "role:Console:VM.Console,VM.Monitor:\nacl:1:/vms:alice@pve:Console:\n")
                .failsAs(
                        Severity.MEDIUM,
                        "roles with privileges that this Proxmox VE version does not support: Console (VM.Monitor)")
                .showing("user.cfg line 5: role Console has unsupported privileges (VM.Monitor) and grants VM.Console")
                .advising("VM.GuestAgent.*")
                .advising("pveum role modify 'Console' --privs 'VM.Console'");
        bench(
                        new UnknownPrivileges(),
                        with("role:Console:VM.Console,VM.Monitor:\n")
                                .version("8.2.2")
                                .source())
                .passes();
    }
}
