package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.fresh;
import static holdfast.checks.access.AccessFixture.in;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.checks.Queries;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DestructiveReachTest {

    private static CheckBench among(String lines) {
        return withUsers(new DestructiveReach(), lines);
    }

    @Test
    void compliantClusterPasses() {
        bench(new DestructiveReach(), compliant().source())
                .under(AccessFixture.POLICY)
                .passes("only approved administrators can")
                .neverPassesUnread()
                .detectsMutations();
    }

    @Test
    void clusterWithoutGuestsIsSkipped() {
        bench(new DestructiveReach(), fresh().source()).skips("the cluster has no guests");
    }

    @Test
    void unreadableGuestListIsUnknown() {
        bench(new DestructiveReach(), compliant().unread("guests").source())
                .isUnknown("the list of guests could not be read");
    }

    @Test
    void deletingGuestsAndBackupsIsCritical() {
        among("acl:1:/:alice@pve:PVEVMAdmin,PVEDatastoreUser:\n")
                .failsAs(
                        Severity.CRITICAL,
                        "destructive permissions are too broad: alice@pve can delete all guests and their backups")
                .showing("VM.Allocate on 3 of 3 guests through PVEVMAdmin on / (user.cfg line 5); backups on local")
                .advising("pveum acl delete '/' --users 'alice@pve' --roles 'PVEVMAdmin'")
                .advising("policy add access.administrators alice@pve")
                .refusesToFix(
                        "the policy has no access list that specifies which permissions these accounts should have instead");
    }

    @Test
    void deletingOnlyGuestsIsHigh() {
        among("acl:1:/:alice@pve:PVEVMAdmin:\n").failsAs(Severity.HIGH, "alice@pve can delete all guests");
        // The role that the Terraform providers document; it has no VM.Backup.
        among(
                        "role:Terraform:Datastore.AllocateSpace,VM.Allocate,VM.Audit,VM.Clone,VM.PowerMgmt:\nacl:1:/:alice@pve:Terraform:\n")
                .failsAs(Severity.HIGH, "alice@pve can delete all guests");
        // Datastore.Allocate can prune backups, but the newest one remains.
        among("role:Prune:Datastore.Allocate:\nacl:1:/vms:alice@pve:PVEVMAdmin:\nacl:1:/storage:alice@pve:Prune:\n")
                .failsAs(Severity.HIGH, "alice@pve can delete all guests");
    }

    @Test
    void stoppingAllGuestsIsMedium() {
        among("acl:1:/vms:alice@pve:PVEVMUser:\nacl:1:/storage:alice@pve:PVEDatastoreUser:\n")
                .failsAs(Severity.MEDIUM, "alice@pve can stop all guests");
        // "Bulk shutdown" checks the privilege on / only.
        among("acl:0:/:alice@pve:PVEVMUser:\n").failsAs(Severity.MEDIUM, "alice@pve can stop all guests");
    }

    @Test
    void backupServerControlsDeletionOfItsBackups() {
        bench(
                        new DestructiveReach(),
                        with(AccessFixture.USERS + "acl:1:/:alice@pve:PVEVMAdmin,PVEDatastoreUser:\n")
                                .backups("vault pbs\n")
                                .source())
                .failsAs(Severity.HIGH, "alice@pve can delete all guests")
                .showing("backups on vault, if the backup server allows the storage's user to delete them");
    }

    @Test
    void unreadableBackupStoragesDoNotHideFailure() {
        bench(
                        new DestructiveReach(),
                        with(AccessFixture.USERS + "acl:1:/:alice@pve:PVEVMAdmin:\n")
                                .unread("backups")
                                .source())
                .failsAs(Severity.HIGH, "alice@pve can delete all guests")
                .showing("the backup storages could not be read");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // A tenant, and a token that creates and deletes guests in its own pool.
                "pool:t1::100,101::\nacl:1:/pool/t1:alice@pve:PVEAdmin:\nacl:1:/storage:alice@pve:PVEDatastoreUser:\n",
                "pool:t1::100::\npool:t1/ci::101::\nacl:1:/pool/t1:bob@pve,bob@pve!ci:PVEVMAdmin:\nacl:1:/storage:bob@pve,bob@pve!ci:PVEDatastoreUser:\n",
                // Operators who start and stop the guests of the only pool.
                "pool:t1::100,101,102::\nacl:1:/pool/t1:alice@pve:PVEVMUser:\n",
                // A tenant's own backup storage.
                "pool:t1::100:local:\nacl:1:/pool/t1:alice@pve:PVEAdmin:\n",
                // A backup account and an auditor.
                "role:Backup:VM.Audit,VM.Backup,Datastore.AllocateSpace,Datastore.Audit:\nacl:1:/:bob@pve,bob@pve!ci:Backup:\n",
                "acl:1:/:alice@pve:PVEAuditor:\n",
                // Individual guests, and a non-propagating entry on /vms.
                "acl:1:/vms/100:alice@pve:PVEVMAdmin:\nacl:1:/vms/101:alice@pve:PVEVMAdmin:\n",
                "acl:0:/vms:alice@pve:PVEVMAdmin:\n",
                // A token is limited to the permissions of its user.
                "acl:1:/:bob@pve!ci:PVEVMAdmin:\n",
                "pool:t1::100::\nacl:1:/pool/t1:bob@pve:PVEVMAdmin:\nacl:1:/:bob@pve!ci:PVEVMAdmin,PVEDatastoreUser:\n",
                "user:dan@pve:0:0::::::\nuser:eve@pve:1:1500000000::::::\nacl:1:/:dan@pve,eve@pve:PVEVMAdmin:\n",
            })
    void narrowlyScopedPermissionsPass(String lines) {
        among(lines).passes();
    }

    @Test
    void separateEntriesCoveringAllGuestsFail() {
        among(
                        "pool:a::100::\npool:b::101,102::\nacl:1:/pool/a:alice@pve:PVEVMAdmin:\nacl:1:/pool/b:alice@pve:PVEVMAdmin:\n")
                .failsAs(Severity.HIGH, "alice@pve can delete all guests");
    }

    @Test
    void excludingOneGuestStillFails() {
        among("acl:1:/vms:alice@pve:PVEVMAdmin:\nacl:1:/vms/100:alice@pve:NoAccess:\n")
                .fails("alice@pve can delete guests across the cluster")
                .showing("VM.Allocate on 2 of 3 guests");
    }

    @Test
    void approvalOfAdministratorExcludesPrivilegeSeparatedTokens() {
        String bob = "token:bob@pve!all:0:0::\nacl:1:/:bob@pve:PVEVMAdmin:\n";
        among(bob).fails("bob@pve, bob@pve!all can delete all guests");
        among(bob).under("access: { administrators: [bob@pve] }").passes();
        among(bob + "acl:1:/vms:bob@pve!ci:PVEVMAdmin:\n")
                .under("access: { administrators: [bob@pve] }")
                .fails("too broad: bob@pve!ci can delete all guests");
    }

    @Test
    void rootTokenHasOnlyItsGrantedPermissions() {
        String root = "token:root@pam!ci:0:1::\ntoken:root@pam!old:%d:1::\n".formatted(in(-1));
        among(root + "acl:1:/vms:root@pam!ci,root@pam!old:PVEVMAdmin:\n")
                .fails("too broad: root@pam!ci can delete all guests");
        among(root).passes();
    }

    @Test
    void membersOfOneGroupAreReportedTogether() {
        among("group:ops:alice@pve,carol@corp::\nacl:1:/vms:@ops:PVEVMAdmin:\n")
                .fails("too broad: alice@pve, carol@corp can delete all guests")
                .showing("PVEVMAdmin on /vms (user.cfg line 6, via @ops)");
    }

    // ------------------------------------------------------------------ access list

    private static final String CI = "acl:1:/vms:bob@pve,bob@pve!ci:PVEVMAdmin:\npool:ci::102::\n";

    private static String list(String scope, String acl) {
        return """
                access:
                  administrators: [bob@pve]
                  lists:
                    - users: [ { id: bob@pve } ]
                      groups: []
                      tokens: [ { id: 'bob@pve!ci', scope: %s, privilege_separation: true } ]
                      acl: %s
                """.formatted(scope, acl);
    }

    @Test
    void tokenMustStayWithinScope() {
        among(CI)
                .under(list("[/pool/ci]", "[]"))
                .failsAs(Severity.HIGH, "bob@pve!ci can delete guests outside its scope (/pool/ci)")
                .showing("out of scope: 100, 101");
        among(CI).under(list("[/vms]", "[]")).passes();
        among(CI).under(list("[/pool/ci, /vms/100, /vms/101]", "[]")).passes();
    }

    @Test
    void guestScopeDoesNotCoverBackups() {
        String backups = CI + "acl:1:/storage:bob@pve,bob@pve!ci:PVEDatastoreUser:\n";
        among(backups)
                .under(list("[/vms]", "[]"))
                .failsAs(Severity.CRITICAL, "bob@pve!ci can delete all guests and their backups");
        among(backups).under(list("[/vms, /storage/local]", "[]")).passes();
        among(backups).under(list("[/]", "[]")).passes();
    }

    @Test
    void fixTakesReplacementPermissionsFromAccessList() {
        among(CI)
                .under(list("[/pool/ci]", "[ { path: /pool/ci, subject: 'bob@pve!ci', role: PVEVMAdmin } ]"))
                .fixedBy(steps -> assertThat(Queries.actions(steps))
                        .extracting(change -> ((Change.Run) change).purpose())
                        .containsExactly(
                                "add the ACL entry PVEVMAdmin on /pool/ci for bob@pve!ci",
                                "remove the ACL entry PVEVMAdmin on /vms for bob@pve!ci"));
    }

    @Test
    void fixIsRefusedIfAccessListDoesNotNarrowPermissions() {
        among(CI)
                .under(list("[/pool/ci]", "[ { path: /vms, subject: 'bob@pve!ci', role: PVEVMAdmin } ]"))
                .refusesToFix(
                        "even with only the permissions from the access list, bob@pve!ci can delete guests outside its scope (/pool/ci)");
        among(CI).under(list("[/pool/ci]", "[]")).refusesToFix("the access list grants no permissions to bob@pve!ci");
    }

    @Test
    void fixIsRefusedForAdministrator() {
        among("token:root@pam!ci:0:1::\nacl:1:/:root@pam!ci:Administrator:\n")
                .under(list("[/pool/ci]", "[]"))
                .failsAs(Severity.CRITICAL, "root@pam!ci can delete all guests and their backups")
                .refusesToFix("root@pam!ci can obtain all privileges");
    }

    @Test
    void poolWithAllGuestsReachesAllGuests() {
        among(
                        "pool:all::100,101,102::\nacl:1:/pool/all:alice@pve:PVEVMAdmin:\nacl:1:/storage/local:alice@pve:PVEDatastoreUser:\n")
                .failsAs(Severity.CRITICAL, "alice@pve can delete all guests and their backups");
        among("pool:t1::100::\npool:t1/ci::101,102::\nacl:1:/pool/t1:bob@pve,bob@pve!ci:PVEVMAdmin:\n")
                .failsAs(Severity.HIGH, "bob@pve!ci can delete all guests");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/storage", "/storage/local"})
    void pruningNeedsNoPrivilegeOnGuests(String path) {
        among("acl:1:%s:alice@pve:PVEDatastoreAdmin:\n".formatted(path))
                .failsAs(Severity.HIGH, "alice@pve can prune the backups on local")
                .showing("Datastore.Allocate on local through PVEDatastoreAdmin on " + path)
                .advising("pveum acl delete '%s' --users 'alice@pve'".formatted(path));
    }

    @Test
    void shuttingDownAllNodesStopsEveryGuest() {
        among("role:Power:Sys.PowerMgmt:\nacl:1:/nodes:alice@pve:Power:\n")
                .failsAs(Severity.MEDIUM, "alice@pve can stop all guests");
        among("role:Power:Sys.PowerMgmt:\nacl:1:/nodes/spare:alice@pve:Power:\n")
                .passes();
    }

    @Test
    void narrowedTokenIsNotNarrowedAgain() {
        among("""
                token:alice@pve!tf:0:1::
                role:Token-tf-1:VM.Allocate,VM.Audit:
                acl:1:/:alice@pve:PVEVMAdmin:
                acl:1:/vms:alice@pve!tf:Token-tf-1:
                """)
                .fails("alice@pve!tf")
                .advising("pveum role modify 'Token-tf-1' --privs 'VM.Audit'")
                .notAdvising("token narrow");
    }

    @Test
    void haCanStopEveryGuest() {
        among("role:Console:Sys.Console:\nacl:1:/:alice@pve:Console:\n")
                .failsAs(Severity.MEDIUM, "alice@pve can stop all guests")
                .showing("Sys.Console on 3 of 3 guests");
    }

    private static CheckBench withDisks(String lines) {
        return bench(
                new DestructiveReach(),
                with(AccessFixture.USERS + lines)
                        .disks("fast 100\nfast 101\nown 100\n")
                        .source());
    }

    @Test
    void deletingTheDisksOfOtherGuestsFails() {
        withDisks("acl:1:/storage/fast:alice@pve:PVEDatastoreAdmin:\n")
                .failsAs(Severity.HIGH, "alice@pve can delete the disks of other guests on fast")
                .advising("pveum acl delete '/storage/fast' --users 'alice@pve'");
        withDisks("pool:t1::100:fast:\nacl:1:/pool/t1:alice@pve:PVEAdmin:\n").fails("other guests on fast");
        withDisks("acl:1:/storage/iso:alice@pve:PVEDatastoreAdmin:\n").passes();
        withDisks("acl:1:/storage/fast:alice@pve:PVEDatastoreUser:\n").passes();
        withDisks("acl:1:/storage/own,/vms/100:alice@pve:PVEAdmin:\n").passes();
    }

    @Test
    void disksDoNotChangeTheFaultOfAnEntryThatAlreadyFails() {
        String entry = "acl:1:/storage:alice@pve:PVEDatastoreAdmin:\n";
        withDisks(entry).isTheSameAfter(with(AccessFixture.USERS + entry).source());
    }

    @Test
    void passNamesAccountsThatCanDeleteAllBackups() {
        among("role:Backup:VM.Backup,Datastore.AllocateSpace:\nacl:1:/:bob@pve,bob@pve!ci:Backup:\n")
                .passes("which can also delete all backups: bob@pve, bob@pve!ci");
    }

    @Test
    void adviceForAUserNamesItsTokens() {
        among("acl:1:/vms:bob@pve:PVEVMAdmin:\n").advising("these tokens lose the privileges too: bob@pve!ci");
    }
}
