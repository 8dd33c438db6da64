package holdfast.operation.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccountChangesTest {

    /** Nodes keep this format. */
    private static final String OFFBOARDING = """
            version 1
            -\tACL entry Administrator on / for bob@pam\tpropagation\tyes
            -\tACL entry PVEAuditor on / for bob@pam!ci\tpropagation\tyes
            -\taccount bob\tactive\tyes
            -\taccount bob\tkey SHA256:one\tlaptop
            -\taccount bob\troot access\tyes
            +\taccount bob\tactive\tno
            +\taccount bob\tkey SHA256:one\tlaptop
            +\taccount bob\troot access\tyes
            -\ttoken bob@pam!ci\tcomment\t
            -\tuser bob@pam\tactive\tyes
            -\tuser bob@pam\tgroup admins\tyes
            +\tuser bob@pam\tactive\tno
            """;

    private static AccountChanges parse(String text) {
        return AccountChanges.parse(text.lines().toList()).orElseThrow();
    }

    private final AccountChanges record = parse(OFFBOARDING);

    @Test
    void onlyChangedSubjectsAreStored() {
        record.before().put("account ann", "active", "yes");
        record.after().put("account ann", "active", "yes");

        assertThat(AccountChanges.between(record.before(), record.after()).text())
                .isEqualTo(OFFBOARDING);
    }

    @Test
    void unknownVersionOrLineIsRejected() {
        assertThat(AccountChanges.parse(List.of("version 2"))).isEmpty();
        assertThat(AccountChanges.parse(List.of("version 1", "zzqx"))).isEmpty();
    }

    @Test
    void undoNamesWhatReturnsButNoRevokedToken() {
        assertThat(record.gained(true)).isEmpty();
        assertThat(record.reversed().gained(false))
                .containsExactly(
                        "root access for the account bob with the SSH keys: SHA256:one (laptop)",
                        "the ACL entry Administrator on / for bob@pam",
                        "logins to Proxmox VE as bob@pam",
                        "the membership of the user bob@pam in the group admins");
    }

    @Test
    void changeAfterThePlanIsDetected() {
        Reversal undo = new Reversal(record, record.after());
        AccessState now = parse(OFFBOARDING).after();
        assertThat(undo.modified(now.put("account ann", "active", "yes"))).isEmpty();

        now.put("account bob", "key SHA256:two", "");
        assertThat(undo.modified(now)).contains("account bob");
        assertThat(record.differences("account bob", record, now)).containsExactly("key SHA256:two added");
        assertThat(record.differences("account bob", record, record.before())).isEmpty();
    }

    @Test
    void dependentsOfAnAccountAreItsTokensEntriesAndMembers() {
        AccessState state = new AccessState()
                .put("user al@pve", "group dev", "yes")
                .put("token al@pve!ci", "comment", "")
                .put("ACL entry PVEAuditor on / for @dev", "propagation", "yes")
                .put("ACL entry PVEAuditor on / for hal@pve", "propagation", "yes");
        assertThat(state.dependents(Principal.user("al@pve"))).containsExactly("token al@pve!ci");
        assertThat(state.dependents(Principal.group("dev")))
                .containsExactly("ACL entry PVEAuditor on / for @dev", "user al@pve");
    }
}
