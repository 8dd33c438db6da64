package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.checks.Queries;
import holdfast.remote.remedy.Remedy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void privilegeThatTheNodeSupportsRefusesTheFix(@TempDir Path root) {
        Remedy.Steps steps =
                (Remedy.Steps) withUsers(new UnknownPrivileges(), "role:Console:VM.Console,VM.Monitor,VM.Newer:\n")
                        .remedy();
        String pvesh =
                "pvesh() { echo \"ignore invalid privilege 'VM.Monitor'\" >&2; echo '{\"Sys.Modify\":1,\"VM.Newer\":1,\"VM.Monitor.All\":1}'; }\n";
        assertThat(Queries.run(pvesh + Queries.query(steps, "the node supports").command(), root))
                .containsExactly("VM.Newer");
    }
}
