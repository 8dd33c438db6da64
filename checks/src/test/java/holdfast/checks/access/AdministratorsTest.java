package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdministratorsTest {

    @Test
    void unapprovedAdministratorsAreReported() {
        withUsers(
                        new Administrators(),
                        "group:ops:alice@pve::\nacl:1:/:@ops,carol@corp:Administrator:\nacl:0:/:bob@pve,bob@pve!ci:Administrator:\n")
                .failsAs(
                        Severity.HIGH,
                        "administrators on / that are not in access.administrators: @ops (alice@pve), bob@pve, carol@corp, bob@pve!ci")
                .showing("@ops: Administrator on / (user.cfg line 6, via @ops)")
                .advising("pveum acl delete '/' --groups 'ops' --roles 'Administrator'")
                .advising("holdfast token narrow 'bob@pve!ci'")
                .advising("policy add access.administrators @ops");
    }

    @Test
    void approvedGroupCoversItsMembers() {
        withUsers(new Administrators(), "group:ops:alice@pve::\nacl:1:/:@ops:Administrator:\n")
                .under("access: { administrators: ['@ops'] }")
                .passes("2 administrators on /");
    }

    @Test
    void groupPassesOnlyIfAllMembersAreApproved() {
        withUsers(new Administrators(), "group:ops:alice@pve::\nacl:1:/:@ops:Administrator:\n")
                .under("access: { administrators: [alice@pve] }")
                .passes();
        withUsers(new Administrators(), "group:ops:alice@pve,bob@pve::\nacl:1:/:@ops:Administrator:\n")
                .under("access: { administrators: [alice@pve] }")
                .fails("@ops (alice@pve, bob@pve)");
    }

    @Test
    void tokenMustBeApprovedSeparatelyFromItsUser() {
        withUsers(new Administrators(), "acl:1:/:bob@pve,bob@pve!ci:Administrator:\ntoken:bob@pve!all:0:0::\n")
                .under("access: { administrators: [bob@pve] }")
                .fails("not in access.administrators: bob@pve!all, bob@pve!ci")
                .showing(
                        "bob@pve!all: Administrator on / (user.cfg line 5), inherited from its user (no privilege separation)")
                .advising("holdfast token narrow 'bob@pve!all'");
    }

    @Test
    void tokenGrantCountsEvenIfUserLacksPrivilege() {
        withUsers(new Administrators(), "acl:1:/:bob@pve!ci:Administrator:\n")
                .fails("bob@pve!ci (currently limited by the permissions of bob@pve)");
    }

    @ParameterizedTest
    @CsvSource({"Permissions.Modify", "Sys.Modify", "Realm.Allocate"})
    void singleAdministrativePrivilegeIsEnough(String privilege) {
        withUsers(new Administrators(), "role:Odd:VM.Audit,%s:\nacl:1:/:alice@pve:Odd:\n".formatted(privilege))
                .fails("alice@pve")
                .showing("alice@pve: Odd on / (user.cfg line 6)");
    }

    /** Privileges for roles, realms and nodes are checked below /, which a non-propagating entry does not reach. */
    @ParameterizedTest
    @CsvSource({"Permissions.Modify, true", "Sys.Modify, false", "Realm.Allocate, false"})
    void nonPropagatingRootEntryCountsOnlyWithPermissionsModify(String privilege, boolean more) {
        CheckBench bench =
                withUsers(new Administrators(), "role:Odd:VM.Audit,%s:\nacl:0:/:alice@pve:Odd:\n".formatted(privilege));
        if (more) {
            bench.fails("alice@pve");
        } else {
            bench.passes("1 administrator on /");
        }
    }

    @Test
    void adviceGrantsReplacementBeforeRemovingPermissions() {
        withUsers(new Administrators(), "acl:1:/:alice@pve:Administrator:\n")
                .advising(
                        "pveum acl modify 'PATH' --users 'alice@pve' --roles 'ROLE' && pveum user permissions 'alice@pve' --path 'PATH' --output-format json | grep -qF '\"PRIVILEGE\"' && pveum acl delete '/' --users 'alice@pve' --roles 'Administrator'");
        withUsers(new Administrators(), "acl:1:/:bob@pve:Administrator:\ntoken:bob@pve!all:0:0::\n")
                .under("access: { administrators: [bob@pve] }")
                .advising("holdfast token narrow 'bob@pve!all'")
                .notAdvising("pveum acl delete '/' --users 'bob@pve'");
    }

    @Test
    void disabledAndExpiredAdministratorsAreLabeled() {
        bench(
                        new Administrators(),
                        with("user:old@pve:0:0::::::\nuser:gone@pve:1:1577836800::::::\nacl:1:/:old@pve,gone@pve:Administrator:\n")
                                .source())
                .fails("gone@pve (expired), old@pve (disabled)");
    }

    @Test
    void emptyAdministratorGroupIsReported() {
        withUsers(new Administrators(), "group:ops:::\nacl:1:/:@ops:Administrator:\n")
                .fails("@ops (no members)");
    }

    @Test
    void escapeSequenceInNameIsEscaped() {
        bench(
                        new Administrators(),
                        with("user:x\u001b[31m@pve:1:0::::::\nacl:1:/:x\u001b[31m@pve:Administrator:\n")
                                .source())
                .fails("x\\x1b[31m@pve");
    }

    @Test
    void fingerprintDependsOnEntriesAndMembersButNotOrder() {
        String group = "group:ops:alice@pve::\n";
        String ops = "acl:1:/:@ops:Administrator:\n";
        String bob = "acl:1:/:bob@pve:Administrator:\n";
        withUsers(new Administrators(), group + ops + bob)
                .fails("@ops")
                .isTheSameAfter(AccessFixture.with(AccessFixture.USERS + group + bob + ops)
                        .source())
                .differsAfter(
                        AccessFixture.with(AccessFixture.USERS + group + ops).source())
                .differsAfter(
                        AccessFixture.with(AccessFixture.USERS + group.replace("alice@pve", "carol@corp") + ops + bob)
                                .source());
    }

    @Test
    void customRoleIsShownWithItsAdministrativePrivilege() {
        bench(
                        new Administrators(),
                        with("user:tf@pve:1:0::::::\nrole:Deploy:VM.Allocate,Sys.Modify:\nacl:1:/:tf@pve:Deploy:\n")
                                .source())
                .fails("tf@pve (role Deploy has Sys.Modify)");
    }
}
