package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.POLICY;
import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Check;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests shared by the checks of administrators, ACLs, roles and tenants. */
final class PermissionChecksTest {

    static final List<Check<?>> CHECKS = List.of(
            new Administrators(),
            new DroppedLines(),
            new GuestGrants(),
            new IneffectiveNoAccess(),
            new OrphanedAcls(),
            new SelfElevation(),
            new UnknownPrivileges(),
            new UnusedRoles());

    /** A user.cfg with nearly every kind of problem. */
    private static final String WRONG = """
            user:adam@pve:1:0::::::
            user:alice@pve:1:0::::::
            user:bob@pve:1:0::::::
            user:carl@pve:0:0::::::
            token:bob@pve!all:0:0::
            group:ops:alice@pve,carl@pve,gone@pve::
            role:Old:VM.Monitor:
            remark
            acl:1:/:@ops:Administrator:
            acl:1:/access:bob@pve:PVEUserAdmin:
            acl:1:/storage/none:bob@pve:PVEDatastoreUser:
            acl:1:/vms:carl@pve:PVEVMUser:
            acl:1:/vms:bob@pve:NoAccess:
            acl:1:/vms/100:bob@pve:PVEVMUser:
            acl:1:/vms/101:bob@pve:PVEVMUser:
            acl:1:/vms/102:bob@pve:PVEVMUser:
            """;

    static final List<Check<?>> ABOUT_OTHERS = List.of(
            new Administrators(),
            new DroppedLines(),
            new ExpiredUsers(),
            new GuestGrants(),
            new IdleUsers(),
            new IneffectiveNoAccess(),
            new OrphanedAcls(),
            new SecondFactor(),
            new SelfElevation(),
            new TokenPrivilegeSeparation(),
            new UnknownPrivileges(),
            new UnusedRoles());

    @ParameterizedTest
    @FieldSource("CHECKS")
    void compliantClusterPasses(Check<?> check) {
        bench(check, compliant().source()).under(POLICY).passes().neverPassesUnread();
    }

    @ParameterizedTest
    @FieldSource("CHECKS")
    void freshNodePasses(Check<?> check) {
        bench(check, AccessFixture.fresh().source()).passes();
    }

    @ParameterizedTest
    @FieldSource("ABOUT_OTHERS")
    void newTokenWithoutPermissionsDoesNotChangeOtherFindings(Check<?> check) {
        bench(check, with(WRONG).source())
                .fails("")
                .isTheSameAfter(with(WRONG.replace(
                                "user:alice@pve",
                                "token:adam@pve!new:%d:1::\nuser:alice@pve".formatted(AccessFixture.in(9))))
                        .source());
    }
}
