package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.genuine;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class SelfElevationTest {

    @Test
    void managerOfAllUsersCanBecomeRoot() {
        withUsers(new SelfElevation(), "acl:1:/access:alice@pve:PVEUserAdmin:\n")
                .failsAs(Severity.HIGH, "accounts that can escalate their privileges: alice@pve")
                .showing(
                        "alice@pve: User.Modify on /access/groups through PVEUserAdmin on /access (user.cfg line 5): can create a token without privilege separation for any user, including root@pam")
                .advising("pveum acl delete '/access' --users 'alice@pve' --roles 'PVEUserAdmin'");
    }

    @Test
    void recordedGroupWithPveAdminCanEscalate() {
        bench(new SelfElevation(), genuine("pve9").source())
                .fails("accounts that can escalate their privileges: alice@pve")
                .showing("PVEAdmin on / (user.cfg line 15, via @ops)");
    }

    @Test
    void approvedAdministratorPasses() {
        withUsers(new SelfElevation(), "acl:1:/access:alice@pve:PVEUserAdmin:\n")
                .under("access: { administrators: [alice@pve] }")
                .passes();
    }

    @Test
    void existingAdministratorIsNotReported() {
        withUsers(new SelfElevation(), "acl:1:/:alice@pve:Administrator:\n").passes();
    }

    @Test
    void helpdeskForOrdinaryUsersPasses() {
        withUsers(new SelfElevation(), "group:staff:bob@pve::\nacl:1:/access/groups/staff:alice@pve:PVEUserAdmin:\n")
                .passes();
    }

    @Test
    void helpdeskForGroupWithAdministratorFails() {
        withUsers(
                        new SelfElevation(),
                        "group:staff:bob@pve::\nacl:1:/access/groups/staff:alice@pve:PVEUserAdmin:\nacl:1:/:bob@pve:Administrator:\n")
                .fails("alice@pve")
                .showing("can create a token without privilege separation for bob@pve, an administrator in that group");
    }

    @Test
    void helpdeskCanObtainMemberPermissionsThroughTokens() {
        String staff =
                "user:dan@pve:0:0::::::\ngroup:staff:dan@pve::\nacl:1:/access/groups/staff:alice@pve:PVEUserAdmin:\nacl:1:/storage/local:dan@pve:PVEDatastoreUser:\n";
        withUsers(new SelfElevation(), staff)
                .fails("accounts that can escalate their privileges: alice@pve")
                .showing(
                        "can create a token without privilege separation for dan@pve, a group member who has Datastore.AllocateSpace on /storage/local");
        withUsers(new SelfElevation(), staff + "acl:1:/storage:alice@pve:PVEDatastoreAdmin:\n")
                .passes();
        withUsers(new SelfElevation(), staff.replace("dan@pve::", "alice@pve::"))
                .passes();
    }

    @Test
    void groupPermissionsAreReachableByCreatingMember() {
        String team = "group:team:::\nacl:1:/access/groups/team:alice@pve:PVEUserAdmin:\nacl:1:/vms:@team:PVEVMUser:\n";
        withUsers(new SelfElevation(), team).passes();
        withUsers(new SelfElevation(), team + "acl:1:/access/realm/pve:alice@pve:PVEUserAdmin:\n")
                .fails("alice@pve")
                .showing("can create a user in that group, which has VM.Audit on /vms");
    }

    @Test
    void orphanedPermissionsAreReachableByCreatingUser() {
        String waiting =
                "group:team:::\nacl:1:/access/groups/team:alice@pve:PVEUserAdmin:\nacl:1:/access/realm/pve:alice@pve:PVEUserAdmin:\nacl:1:/vms:gone@pve:PVEVMUser:\n";
        withUsers(new SelfElevation(), waiting)
                .fails("alice@pve")
                .showing("can create the nonexistent user gone@pve, which would inherit VM.Audit on /vms");
        withUsers(new SelfElevation(), waiting.replace("gone@pve", "gone@corp")).passes();
    }

    @Test
    void managerOfEmptyAdministratorGroupCanAddUser() {
        String empty = "group:ops:::\nacl:1:/:@ops:Administrator:\nacl:1:/access/groups/ops:alice@pve:PVEUserAdmin:\n";
        withUsers(new SelfElevation(), empty).passes();
        withUsers(new SelfElevation(), empty + "acl:1:/access/realm/pve:alice@pve:PVEUserAdmin:\n")
                .fails("alice@pve")
                .showing("can create a user in that administrator group");
        withUsers(
                        new SelfElevation(),
                        empty + "group:staff:bob@pve::\nacl:1:/access/groups/staff:alice@pve:PVEUserAdmin:\n")
                .showing("can add bob@pve to that administrator group");
    }

    @Test
    void permissionsModifyAllowsEscalation() {
        withUsers(new SelfElevation(), "role:Grant:Permissions.Modify,VM.Audit:\nacl:1:/vms:alice@pve:Grant:\n")
                .fails("alice@pve")
                .showing(
                        "Permissions.Modify on /vms through Grant on /vms (user.cfg line 6): can grant itself any role on that path");
    }

    @Test
    void escalationThroughPoolIsReportedOnce() {
        withUsers(
                        new SelfElevation(),
                        "role:Grant:Permissions.Modify:\npool:p1::100::\nacl:1:/pool/p1:alice@pve:Grant:\nacl:1:/vms/100:alice@pve:PVEVMUser:\n")
                .fails("alice@pve")
                .showing(
                        "alice@pve: Permissions.Modify on /pool/p1 through Grant on /pool/p1 (user.cfg line 7): can grant itself any role on that path")
                .notShowing("/vms/100");
    }

    @Test
    void poolAdministratorHasNothingToEscalate() {
        withUsers(new SelfElevation(), "pool:t1::::\nacl:1:/pool/t1:alice@pve:Administrator:\n")
                .passes();
    }

    @Test
    void administratorOfAccessPathCanEscalate() {
        withUsers(new SelfElevation(), "acl:0:/access:alice@pve:Administrator:\n")
                .fails("alice@pve")
                .showing("can grant itself User.Modify on that path")
                .showing("Sys.Modify on /access");
    }

    @Test
    void realmAdministratorCanImpersonateRealmUsers() {
        String realm = "role:Realms:Realm.Allocate:\nacl:1:/access/realm:alice@pve:Realms:\n";
        withUsers(new SelfElevation(), realm).passes();
        withUsers(new SelfElevation(), realm + "acl:1:/:carol@corp:PVEAuditor:\n")
                .fails("alice@pve")
                .showing("can point a realm at another server and log in as carol@corp");
    }

    @Test
    void tokenCanEscalate() {
        withUsers(new SelfElevation(), "acl:1:/access:bob@pve,bob@pve!ci:PVEUserAdmin:\n")
                .fails("bob@pve, bob@pve!ci");
    }

    @Test
    void poolAllocateDoesNotAllowEscalation() {
        withUsers(new SelfElevation(), "pool:t1::::\nacl:1:/pool/t1:alice@pve:PVEPoolAdmin,PVEVMAdmin:\n")
                .passes();
    }

    @Test
    void fingerprintDependsOnPathButNotLineNumber() {
        String entry = "role:Grant:Permissions.Modify:\nacl:1:/vms:alice@pve:Grant:\n";
        AccessFixture.withUsers(new SelfElevation(), entry)
                .fails("alice@pve")
                .isTheSameAfter(
                        AccessFixture.with(AccessFixture.USERS + "\n" + entry).source())
                .differsAfter(AccessFixture.with(AccessFixture.USERS + entry.replace("/vms", "/storage"))
                        .source());
    }
}
