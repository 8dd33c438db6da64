package holdfast.operation.grant;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.AccessExport;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrantEntriesTest {

    private static final Principal USER = Principal.user("a@pve");
    private static final String FIRST =
            TemporaryRole.of(Instant.ofEpochSecond(100), "R", "Störung #1", "1").name();
    private static final String SECOND =
            TemporaryRole.of(Instant.ofEpochSecond(200), "R", "x", "2").name();

    private static UserConfig config(String acl) {
        return UserConfig.parse(
                "user:a@pve:1:0\ngroup:ops:a@pve\npool:web::100\nrole:Look:VM.Audit\nrole:Power:VM.PowerMgmt\n" + acl,
                Privileges.PVE_9);
    }

    private static UserConfig granted(UserConfig config, String privilege, String path, String role) {
        return GrantEntries.of(config, USER, Set.of(privilege), path, role, 0).after();
    }

    private static UserConfig ended(UserConfig config, String role) {
        return new ConfigEdit(config).removeRole(role).result();
    }

    private static Set<String> onGuest(UserConfig config) {
        return new Permissions(config).at(USER, "/vms/100").privileges().keySet();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "acl:1:/:@ops:Look",
                "acl:1:/:a@pve:Look",
                "acl:1:/vms:@ops:Look",
                "acl:1:/vms:a@pve:Look",
                "acl:1:/pool/web:@ops:Look"
            })
    void userKeepsExistingPrivilegesDuringAndAfterTheGrant(String acl) {
        UserConfig before = config(acl);
        UserConfig during = granted(before, "VM.PowerMgmt", "/vms", FIRST);
        assertThat(onGuest(during)).containsExactly("VM.Audit", "VM.PowerMgmt");
        assertThat(GrantEntries.loses(AccessImpact.between(before, during, 0), USER))
                .isFalse();
        assertThat(ended(during, FIRST)).isEqualTo(before);
    }

    @Test
    void entryThatWasMadePermanentSurvivesTheEnd() {
        UserConfig during = granted(config(""), "VM.PowerMgmt", "/vms", FIRST);
        UserConfig permanent =
                new ConfigEdit(during).grant("/vms", USER, "Power", true).result();
        assertThat(onGuest(ended(permanent, FIRST))).containsExactly("VM.PowerMgmt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/vms"})
    void overlappingGrantsEndIndependently(String firstPath) {
        UserConfig first = granted(config("acl:1:/:@ops:Look"), "VM.Console", firstPath, FIRST);
        UserConfig both = granted(first, "VM.PowerMgmt", "/vms", SECOND);
        assertThat(onGuest(both)).containsExactly("VM.Audit", "VM.Console", "VM.PowerMgmt");
        assertThat(onGuest(ended(both, FIRST))).containsExactly("VM.Audit", "VM.PowerMgmt");
        assertThat(onGuest(ended(both, SECOND))).containsExactly("VM.Audit", "VM.Console");
    }

    @Test
    void overriddenEntryThatDoesNotPropagateIsDetectedAsLoss() {
        UserConfig before = config("acl:0:/vms:@ops:Look");
        UserConfig during = granted(before, "VM.PowerMgmt", "/vms", FIRST);
        assertThat(GrantEntries.loses(AccessImpact.between(before, during, 0), USER))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/vms", "/vms/100"})
    void earlierGrantThatWouldOverrideAPermanentRoleLaterIsDetected(String path) {
        UserConfig first = granted(config("acl:1:/vms:a@pve:Look"), "VM.Console", "/vms", FIRST);
        assertThat(GrantEntries.of(first, USER, Set.of("VM.PowerMgmt"), path, SECOND, 0)
                        .losesAtEnd(first, USER, SECOND, 0))
                .isEqualTo(path.equals("/vms/100"));
    }

    @Test
    void exportOmitsGrants() {
        UserConfig before = config("acl:1:/:@ops:Look");
        assertThat(AccessExport.of(Optional.empty(), granted(before, "VM.Console", "/vms", FIRST), List.of()))
                .isEqualTo(AccessExport.of(Optional.empty(), before, List.of()));
    }

    @Test
    void nameHoldsTheEndAndOnlyValidCharacters() {
        assertThat(FIRST).isEqualTo("holdfast-until-19700101T000140Z-R-St-rung-1-1");
        assertThat(TemporaryRole.parse(FIRST).map(TemporaryRole::end)).contains(Instant.ofEpochSecond(100));
    }
}
