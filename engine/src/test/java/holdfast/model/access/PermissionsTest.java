package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the results with output recorded from Proxmox VE for the same user.cfg, and with a slow reference model. */
@Tag("slow")
final class PermissionsTest {

    static String recorded(String file) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(PermissionsTest.class.getResourceAsStream("/access/" + file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static UserConfig config(String release) throws IOException {
        return UserConfig.parse(
                recorded(release + "/user-cfg.txt"), release.equals("pve8") ? Privileges.PVE_8 : Privileges.PVE_9);
    }

    @ParameterizedTest
    @CsvSource({
        "pve8, pveum-user-permissions-alice, alice@pve",
        "pve8, pveum-user-permissions-root, root@pam",
        "pve8, pveum-user-permissions-carol, carol@pve",
        "pve8, pveum-token-permissions-mon, root@pam!mon",
        "pve8, pveum-token-permissions-auto, root@pam!auto",
        "pve8, pveum-token-permissions-ci, alice@pve!ci",
        "pve9, pveum-user-permissions-alice, alice@pve",
        "pve9, pveum-user-permissions-root, root@pam",
        "pve9, pveum-user-permissions-carol, carol@pve",
        "pve9, pveum-token-permissions-mon, root@pam!mon",
        "pve9, pveum-token-permissions-auto, root@pam!auto",
        "pve9, pveum-token-permissions-ci, alice@pve!ci"
    })
    void permissionsMatchRecordedPveumOutput(String release, String file, String subject) throws IOException {
        Permissions permissions = new Permissions(config(release));
        JsonNode listed = JsonMapper.builder().build().readTree(recorded(release + "/" + file + ".txt"));
        SortedMap<String, SortedMap<String, Boolean>> wanted = new TreeMap<>();
        for (Map.Entry<String, JsonNode> path : listed.properties()) {
            SortedMap<String, Boolean> privileges = new TreeMap<>();
            path.getValue()
                    .properties()
                    .forEach(one -> privileges.put(one.getKey(), one.getValue().asInt() == 1));
            wanted.put(path.getKey(), privileges);
        }
        assertThat(permissions.listed(Principal.parse(subject).orElseThrow())).isEqualTo(wanted);
    }

    @ParameterizedTest
    @CsvSource({"pve8", "pve9"})
    void builtInRolesMatchRecordedRoles(String release) throws IOException {
        UserConfig config = config(release);
        JsonNode listed = JsonMapper.builder().build().readTree(recorded(release + "/pveum-role-list.txt"));
        assertThat(listed.size()).isEqualTo(config.roles().size());
        for (JsonNode role : listed) {
            UserConfig.Role parsed = config.role(role.get("roleid").asString()).orElseThrow();
            assertThat(String.join(",", parsed.privileges()))
                    .as(parsed.name())
                    .isEqualTo(role.get("privs").asString());
            assertThat(parsed.builtIn())
                    .as(parsed.name())
                    .isEqualTo(role.get("special").asInt() == 1);
        }
    }

    @Test
    void referenceModelAgreesOnEveryPath() {
        Property.tries(1000).forAll(Gen.longs(), seed -> {
            ReferencePermissions slow = new ReferencePermissions(seed);
            String file = slow.userConfig();
            Permissions permissions = new Permissions(UserConfig.parse(file, Privileges.PVE_8));
            for (String who : ReferencePermissions.subjects()) {
                for (String path : ReferencePermissions.paths()) {
                    assertThat(permissions
                                    .at(Principal.parse(who).orElseThrow(), path)
                                    .privileges())
                            .as("%s on %s with%n%s", who, path, file)
                            .isEqualTo(slow.privileges(who, path));
                }
            }
        });
    }

    @Test
    void accessDecisionMatchesEffectivePrivileges() {
        Property.tries(200).forAll(Gen.longs(), seed -> {
            ReferencePermissions slow = new ReferencePermissions(seed);
            String file = slow.userConfig();
            Permissions permissions = new Permissions(UserConfig.parse(file, Privileges.PVE_8));
            for (String who : ReferencePermissions.subjects()) {
                for (String path : ReferencePermissions.paths()) {
                    for (String privilege : java.util.List.of("VM.Audit", "VM.Console", "Permissions.Modify")) {
                        PermissionDecision decision = PermissionDecision.of(
                                permissions, Principal.parse(who).orElseThrow(), privilege, path, 1000);
                        assertThat(decision.allowed())
                                .as("%s %s on %s with%n%s", who, privilege, path, file)
                                .isEqualTo(slow.privileges(who, path).containsKey(privilege));
                        assertThat(decision.reasons()).isNotEmpty();
                    }
                }
            }
        });
    }

    private static Permissions of(String... lines) {
        return new Permissions(UserConfig.parse(String.join("\n", lines), Privileges.PVE_9));
    }

    @Test
    void grantingEntryIsReportedWithLineNumber() {
        Permissions permissions = of(
                "user:ci@pve:1:0::::::",
                "token:ci@pve!ansible:0:0::",
                "group:ops:ci@pve::",
                "acl:1:/:@ops:Administrator:");
        PermissionDecision decision =
                PermissionDecision.of(permissions, Principal.token("ci@pve!ansible"), "Sys.Modify", "/nodes/pve1", 0);
        assertThat(decision.allowed()).isTrue();
        assertThat(decision.reasons())
                .containsExactly(
                        "the token has no privilege separation, so it has all permissions of ci@pve",
                        "ci@pve: Administrator on / (user.cfg line 4, via @ops)");
    }

    @Test
    void tokenOfUserWithoutPermissionsIsDenied() {
        Permissions permissions =
                of("user:svc@pve:1:0::::::", "token:svc@pve!t1:0:1::", "acl:1:/vms:svc@pve!t1:PVEVMAdmin:");
        PermissionDecision decision =
                PermissionDecision.of(permissions, Principal.token("svc@pve!t1"), "VM.PowerMgmt", "/vms/100", 0);
        assertThat(decision.allowed()).isFalse();
        assertThat(decision.because()).isEqualTo("user svc@pve lacks VM.PowerMgmt on /vms/100");
        assertThat(decision.reasons()).contains("user svc@pve: no role applies on /vms/100");
    }

    @Test
    void disabledAndExpiredSubjectsAreDenied() {
        Permissions permissions = of(
                "user:a@pve:0:0::::::",
                "user:b@pve:1:500::::::",
                "user:c@pve:1:0::::::",
                "token:c@pve!old:500:0::",
                "acl:1:/:a@pve,b@pve,c@pve:Administrator:");
        assertThat(PermissionDecision.of(permissions, Principal.user("a@pve"), "Sys.Audit", "/", 1000)
                        .because())
                .isEqualTo("user a@pve is disabled");
        assertThat(PermissionDecision.of(permissions, Principal.user("b@pve"), "Sys.Audit", "/", 1000)
                        .because())
                .isEqualTo("user b@pve expired on 1970-01-01");
        assertThat(PermissionDecision.of(permissions, Principal.token("c@pve!old"), "Sys.Audit", "/", 1000)
                        .because())
                .isEqualTo("the token expired on 1970-01-01");
        assertThat(PermissionDecision.of(permissions, Principal.user("b@pve"), "Sys.Audit", "/", 500)
                        .allowed())
                .as("still valid in the second of expiry: expire < now")
                .isTrue();
    }

    @Test
    void deeperGrantOverridesNoAccess() {
        Permissions permissions =
                of("user:a@pve:1:0::::::", "acl:1:/vms:a@pve:NoAccess:", "acl:1:/vms/100:a@pve:PVEVMUser:");
        assertThat(permissions.at(Principal.user("a@pve"), "/vms/100").has("VM.Console"))
                .isTrue();
        PermissionDecision decision =
                PermissionDecision.of(permissions, Principal.user("a@pve"), "VM.Console", "/vms/101", 0);
        assertThat(decision.allowed()).isFalse();
        assertThat(decision.reasons()).contains("a@pve: blocked by NoAccess on /vms (user.cfg line 2)");
    }

    @Test
    void overriddenEntryIsReported() {
        Permissions permissions = of(
                "user:a@pve:1:0::::::",
                "group:ops:a@pve::",
                "acl:1:/vms:@ops:PVEVMAdmin:",
                "acl:1:/vms:a@pve:PVEAuditor:");
        assertThat(PermissionDecision.of(permissions, Principal.user("a@pve"), "VM.Allocate", "/vms/100", 0)
                        .reasons())
                .anyMatch(reason ->
                        reason.contains("PVEVMAdmin on /vms for @ops on user.cfg line 3 would grant the privilege"));
    }
}
