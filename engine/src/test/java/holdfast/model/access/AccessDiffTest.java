package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.base.yaml.YamlWriter;
import holdfast.model.access.AccessDiff.Difference;
import holdfast.model.access.AccessDiff.Kind;
import holdfast.model.access.AccessDiff.ObjectType;
import holdfast.model.policy.AccessListFormat;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Guest;
import holdfast.testkit.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An exported list matches the state it was exported from, and no other. */
final class AccessDiffTest {

    private static final String STATE = """
            user:root@pam:1:0::::::
            user:alice@pve:1:0:Alice:Ops:alice@example.com:::
            user:carol@pve:0:1893499200:::::left:
            user:ci@pve:1:0::::::
            token:ci@pve!deploy:1893456000:1:owner=ops purpose="nightly = deploy" created=2026-10-01:
            token:alice@pve!laptop:0:0::
            group:admins:alice@pve:Administrators:
            group:operators:alice@pve,gone@pve::
            pool:web::100,101:local:
            role:Backup:VM.Backup,Datastore.AllocateSpace:
            acl:1:/:@admins:Administrator:
            acl:1:/pool/web:@operators:PVEVMUser:
            acl:0:/vms/100:ci@pve!deploy:Backup:
            acl:1:/nodes:@operators:NoAccess:
            """;

    private static UserConfig config(String text) {
        return UserConfig.parse(text, Privileges.PVE_8);
    }

    private static AccessList list(String text) {
        return AccessExport.of(Optional.of("lab"), config(text), List.of());
    }

    private static List<Difference> changed(String from, String to) {
        assertThat(STATE).contains(from);
        return AccessDiff.of(list(STATE), config(STATE.replace(from, to)));
    }

    /** Returns the list after a round trip through a policy file. */
    private static AccessList adopted(AccessList list) {
        String yaml = YamlWriter.write(Map.of("access", Map.of("lists", List.of(AccessListFormat.plain(list)))));
        Problems problems = new Problems();
        Policy policy = Policies.of(Yaml.read("access.yml", yaml, problems).orElseThrow(), problems)
                .base();
        assertThat(problems.list()).as(yaml).isEmpty();
        return policy.get(PolicyKeys.ACCESS_LISTS).get(0);
    }

    // ------------------------------------------------------------------ round trip

    @Test
    void exportedListMatchesItsSource() {
        Property.tries(600).forAll(UserFiles.any(), file -> {
            for (Privileges release : List.of(Privileges.PVE_8, Privileges.PVE_9)) {
                UserConfig config = UserConfig.parse(file, release);
                AccessList list = AccessExport.of(Optional.of("lab"), config, List.of());
                assertThat(adopted(list)).isEqualTo(list);
                assertThat(AccessDiff.of(adopted(list), config)).isEmpty();
            }
        });
    }

    /** Every change to a compared attribute is a difference. */
    @Test
    void differentStatesProduceDifferences() {
        Property.tries(600).forAll(UserFiles.any(), UserFiles.any(), (one, other) -> {
            UserConfig first = config(one);
            UserConfig second = config(other);
            assumeTrue(!same(first, second));
            assertThat(AccessDiff.of(AccessExport.of(Optional.empty(), first, List.of()), second))
                    .isNotEmpty();
        });
    }

    /** Whether all compared attributes are equal, determined independently by comparing the exported lists. */
    private static boolean same(UserConfig one, UserConfig other) {
        return comparable(AccessExport.of(Optional.empty(), one, List.of()))
                .equals(comparable(AccessExport.of(Optional.empty(), other, List.of())));
    }

    private static List<Object> comparable(AccessList list) {
        return List.of(
                list.users(),
                list.groups(),
                list.tokens().stream()
                        .map(token -> List.of(token.id(), token.expires(), token.separated()))
                        .toList(),
                list.roles(),
                new java.util.HashSet<>(list.acl()));
    }

    // ------------------------------------------------------------------ single changes

    @Test
    void unchangedStateHasNoDifferences() {
        assertThat(AccessDiff.of(list(STATE), config(STATE))).isEmpty();
    }

    @Test
    void eachAdditionIsOneDifference() {
        assertThat(changed("user:ci@pve:1:0::::::\n", "user:ci@pve:1:0::::::\nuser:eve@pve:1:0::::::\n"))
                .containsExactly(
                        new Difference(Kind.MORE, ObjectType.USER, "eve@pve", "", "enabled, never expires", 5, false));
        assertThat(changed("acl:1:/:@admins:", "acl:1:/:@admins,carol@pve:"))
                .containsExactly(new Difference(
                        Kind.MORE, ObjectType.ACL, "Administrator on / for carol@pve", "", "propagated", 11, true));
        assertThat(changed("group:admins:alice@pve:", "group:admins:alice@pve,ci@pve:"))
                .containsExactly(
                        new Difference(Kind.MORE, ObjectType.MEMBER, "ci@pve in @admins", "", "group member", 7, true));
        assertThat(changed("token:alice@pve!laptop:0:0::", "token:alice@pve!laptop:0:0::\ntoken:ci@pve!second:0:1::"))
                .containsExactly(new Difference(
                        Kind.MORE,
                        ObjectType.TOKEN,
                        "ci@pve!second",
                        "",
                        "privilege separation, never expires",
                        7,
                        false));
        assertThat(changed("role:Backup:", "role:Own:Sys.Modify:\nrole:Backup:"))
                .containsExactly(new Difference(Kind.MORE, ObjectType.ROLE, "Own", "", "Sys.Modify", 10, true));
        assertThat(changed("group:admins:", "group:new::\ngroup:admins:"))
                .containsExactly(new Difference(Kind.MORE, ObjectType.GROUP, "new", "", "no members", 7, false));
    }

    @Test
    void removalsAreReported() {
        assertThat(changed("acl:0:/vms/100:ci@pve!deploy:Backup:\n", ""))
                .containsExactly(new Difference(
                        Kind.LESS,
                        ObjectType.ACL,
                        "Backup on /vms/100 for ci@pve!deploy",
                        "not propagated",
                        "",
                        0,
                        false));
        assertThat(changed("gone@pve", ""))
                .containsExactly(new Difference(
                        Kind.LESS, ObjectType.MEMBER, "gone@pve in @operators", "group member", "", 0, false));
        assertThat(changed("user:carol@pve:0:1893499200:::::left:\n", ""))
                .containsExactly(new Difference(
                        Kind.LESS, ObjectType.USER, "carol@pve", "disabled, expires 2030-01-01", "", 0, false));
        assertThat(changed("role:Backup:", "role:Other:"))
                .extracting(Difference::what)
                .containsExactlyInAnyOrder(ObjectType.ROLE, ObjectType.ROLE, ObjectType.ACL);
    }

    @Test
    void removedNoAccessOfAdministratorIsAdministrative() {
        for (String subject : List.of("alice@pve", "@operators")) {
            String state = STATE.replace("/nodes:@operators", "/nodes/pve1:" + subject);
            String without = state.replace("acl:1:/nodes/pve1:%s:NoAccess:\n".formatted(subject), "");
            assertThat(AccessDiff.of(list(state), config(without)))
                    .singleElement()
                    .satisfies(one -> {
                        assertThat(one.kind()).isEqualTo(Kind.LESS);
                        assertThat(one.administrative()).isTrue();
                    });
        }
    }

    @Test
    void modificationsAreReported() {
        assertThat(changed("user:carol@pve:0:", "user:carol@pve:1:"))
                .containsExactly(new Difference(
                        Kind.OTHERWISE,
                        ObjectType.USER,
                        "carol@pve",
                        "disabled, expires 2030-01-01",
                        "enabled, expires 2030-01-01",
                        3,
                        false));
        assertThat(changed("token:ci@pve!deploy:1893456000:1", "token:ci@pve!deploy:0:0"))
                .containsExactly(new Difference(
                        Kind.OTHERWISE,
                        ObjectType.TOKEN,
                        "ci@pve!deploy",
                        "privilege separation, expires 2030-01-01",
                        "no privilege separation, never expires",
                        5,
                        false));
        assertThat(changed("acl:0:/vms/100", "acl:1:/vms/100"))
                .containsExactly(new Difference(
                        Kind.OTHERWISE,
                        ObjectType.ACL,
                        "Backup on /vms/100 for ci@pve!deploy",
                        "not propagated",
                        "propagated",
                        13,
                        false));
        assertThat(changed("role:Backup:VM.Backup,", "role:Backup:VM.Backup,Permissions.Modify,"))
                .containsExactly(new Difference(
                        Kind.OTHERWISE,
                        ObjectType.ROLE,
                        "Backup",
                        "Datastore.AllocateSpace, VM.Backup",
                        "Datastore.AllocateSpace, Permissions.Modify, VM.Backup",
                        10,
                        true));
    }

    @Test
    void builtInRoleDiffersOnlyIfExtended() {
        assertThat(changed("role:Backup:", "role:PVEAuditor:Sys.Modify:\nrole:Backup:"))
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.kind()).isEqualTo(Kind.OTHERWISE);
                    assertThat(one.id()).isEqualTo("PVEAuditor");
                    assertThat(one.administrative()).isTrue();
                });
        assertThat(changed("role:Backup:", "role:PVEAuditor:Sys.Audit:\nrole:Backup:"))
                .as("a line that adds an existing privilege")
                .isEmpty();
    }

    @Test
    void rootExistsImplicitly() {
        assertThat(changed("user:root@pam:1:0::::::\n", "")).isEmpty();
        assertThat(changed("user:root@pam:1:", "user:root@pam:0:")).hasSize(1);
        AccessList empty = new AccessList(Optional.empty(), List.of(), List.of(), List.of(), List.of(), List.of());
        assertThat(AccessDiff.of(empty, config("user:root@pam:0:0::::::"))).isEmpty();
    }

    @Test
    void expiryTimeOfDayIsIgnored() {
        assertThat(changed("carol@pve:0:1893499200", "carol@pve:0:1893456000")).isEmpty();
        assertThat(changed("carol@pve:0:1893499200", "carol@pve:0:1893455999")).hasSize(1);
    }

    @Test
    void tenThousandEntriesAreCompared() {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            lines.add("user:u%d@pve:1:0::::::".formatted(i));
        }
        for (int i = 0; i < 10_000; i++) {
            lines.add("acl:1:/vms/%d:u%d@pve:PVEVMUser:".formatted(100 + i, i % 2000));
        }
        UserConfig config = config(String.join("\n", lines));
        assertThat(AccessDiff.of(list(""), config)).hasSize(12_000);
    }

    @Test
    void exportWritesNoScopeThatCoversAllGuests() {
        for (String paths : List.of("/", "/vms", "/pool", "/,/vms/100", "/pool/web,/vms/101")) {
            assertThat(exportedScope(paths)).as(paths).isEmpty();
        }
        assertThat(exportedScope("/pool/web,/storage/local")).containsExactly("/pool/web", "/storage/local");
        assertThat(exportedScope("/vms/100,/vms/102")).containsExactly("/vms/100", "/vms/102");
    }

    private static List<String> exportedScope(String paths) {
        StringBuilder text = new StringBuilder("user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1::\npool:web::100::\n");
        for (String path : paths.split(",", -1)) {
            text.append("acl:1:%s:ci@pve!run:PVEVMAdmin:\n".formatted(path));
        }
        List<Guest> guests = Guest.list("""
                {"version": 1, "ids": {"100": {"node": "pve1", "type": "qemu"}, "101": {"node": "pve1", "type": "qemu"}}}
                """);
        return AccessExport.of(Optional.empty(), config(text.toString()), guests)
                .token("ci@pve!run")
                .orElseThrow()
                .scope();
    }
}
