package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class ApprovedListTest {

    private static final String LIST = """
            access:
              lists:
                - users: [ { id: alice@pve }, { id: bob@pve }, { id: carol@corp }, { id: dan@pve } ]
                  groups: []
                  tokens: [ { id: 'bob@pve!ci' } ]
                  acl: [ { path: /vms, subject: alice@pve, role: PVEVMUser } ]
            """;

    @Test
    void stateMatchingAccessListPasses() {
        withUsers(new ApprovedList(), "user:dan@pve:1:0::::::\nacl:1:/vms:alice@pve:PVEVMUser:\n")
                .under(LIST)
                .passes("5 users, 1 token and 1 ACL entry match the access list")
                .neverPassesUnread()
                .detectsMutations();
        withUsers(new ApprovedList(), "").skips("the policy has no access list for this cluster");
    }

    @Test
    void addedRemovedAndChangedItemsAreReported() {
        withUsers(
                        new ApprovedList(),
                        "user:eve@pve:1:0::::::\ntoken:bob@pve!new:0:1::\nacl:0:/vms:alice@pve:PVEVMUser:\nacl:1:/vms/100:bob@pve:PVEVMUser:\n")
                .under(LIST)
                .failsAs(
                        Severity.MEDIUM,
                        "differences from the access list: + user eve@pve, - user dan@pve, + token bob@pve!new, ~ acl PVEVMUser on /vms for alice@pve, + acl PVEVMUser on /vms/100 for bob@pve")
                .showing("user.cfg line 5: user eve@pve: not in the access list (enabled, never expires)")
                .showing("user.cfg line 7: acl PVEVMUser on /vms for alice@pve: not propagated instead of propagated")
                .advising("pveum user modify 'eve@pve' --enable 0")
                .advising("pveum user token remove 'bob@pve' 'new'")
                .advising("pveum acl delete '/vms/100' --users 'bob@pve' --roles 'PVEVMUser'");
    }

    @Test
    void entryThatWithholdsPrivilegesIsNotRemoved() {
        String listed = "user:dan@pve:1:0::::::\nacl:1:/vms:alice@pve:PVEVMUser:\n";
        for (String role : new String[] {"NoAccess", "PVEAuditor"}) {
            withUsers(new ApprovedList(), listed + "acl:1:/vms/100:alice@pve:%s:\n".formatted(role))
                    .under(LIST)
                    .refusesToFix("its removal would grant privileges")
                    .advising("pveum acl delete '/vms/100'");
        }
        withUsers(new ApprovedList(), listed + "acl:1:/vms/100:alice@pve:PVEVMAdmin:\n")
                .under(LIST)
                .fixedBy(steps -> assertThat(steps.advice().toString()).contains("pveum acl delete '/vms/100'"));
    }

    @Test
    void unapprovedAdministratorRaisesSeverity() {
        withUsers(new ApprovedList(), "acl:1:/:bob@pve:Administrator:\n")
                .under(LIST)
                .failsAs(Severity.HIGH, "+ acl Administrator on / for bob@pve");
    }

    private static CheckBench creating(boolean isAllowed, AccessFixture state) {
        return bench(new ApprovedList(), state.source()).under("""
                access:
                  create_listed: %s
                  lists:
                    - users: [ { id: dan@pve } ]
                      groups: [ { name: ops, members: [dan@pve] } ]
                      acl: [ { path: /vms, subject: '@ops', role: PVEVMUser } ]
                """.formatted(isAllowed));
    }

    private static AccessFixture state(String lines) {
        return AccessFixture.with("user:root@pam:1:0::::::\n" + lines);
    }

    @Test
    void accountsAreCreatedOnlyIfThePolicyAllowsIt() {
        creating(false, state("")).advising("policy set access.create_listed true");
        creating(true, state("")).fixedBy(steps -> {
            assertThat(steps.advice().getFirst())
                    .startsWith("pveum group add 'ops' && pveum user add 'dan@pve' --groups 'ops' && pveum acl");
            assertThat(steps.changes())
                    .filteredOn(Change.Gain.class::isInstance)
                    .hasSize(3);
            assertThat(steps.notes()).anyMatch(note -> note.endsWith("pveum passwd 'dan@pve'"));
        });
    }

    @Test
    void nameWithLeftoversIsNotCreated() {
        creating(true, state("").passwords("dan\n")).refusesToFix("leftover password");
        creating(true, state("").factors("factor\tdan@pve\ttotp\t1\t0\t1\n")).refusesToFix("leftover second factor");
        creating(true, state("").unread("passwords")).refusesToFix("could not be read");
        creating(true, state("acl:1:/:dan@pve:Administrator:\n")).refusesToFix("leftover ACL entry");
        creating(true, state("acl:1:/:@ops:Administrator:\n")).refusesToFix("leftover ACL entry");
        creating(true, state("group:ops:dan@pve::\n")).refusesToFix("membership");
    }

    @Test
    void existingUserGetsNoMembership() {
        creating(true, state("user:dan@pve:1:0::::::\n"))
                .advising("pveum group add 'ops' && pveum user modify 'dan@pve' --append 1 --groups 'ops'")
                .refusesToFix("dan@pve in @ops");
    }
}
