package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import holdfast.model.access.AccessImpact.Scope;
import holdfast.testkit.Property;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessImpactTest {

    private static final long NOW = 1_800_000_000L;
    private static final UserConfig CONFIG = UserConfig.parse("""
            user:a@pve:1:0::::::
            user:b@pve:1:0::::::
            user:off@pve:0:0::::::
            token:a@pve!ci:0:1::
            group:ops:a@pve,b@pve,off@pve::
            role:Power:VM.PowerMgmt:
            role:Look:VM.Audit:
            acl:1:/vms:@ops:Power:
            acl:1:/vms/200:@ops:NoAccess:
            acl:1:/vms/100:a@pve!ci:Look:
            """, Privileges.PVE_9);

    private static String impact(String command) {
        UserConfig after = new ProposedCommand(List.of(command.split(" "))).applyTo(CONFIG);
        return String.join(
                "; ",
                AccessImpact.between(CONFIG, after, NOW).affected().stream()
                        .flatMap(some -> Stream.concat(
                                        some.effect().gains().stream().map(scope -> "+" + text(scope)),
                                        some.effect().losses().stream().map(scope -> "-" + text(scope)))
                                .map(change -> some.subjects() + change))
                        .toList());
    }

    private static String text(Scope scope) {
        return String.join(",", scope.privileges()) + " " + scope.path() + (scope.below() ? "" : " only")
                + (scope.except().isEmpty() ? "" : " except " + scope.except());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pveum acl delete /vms --group ops --role Power | [a@pve, b@pve]-VM.PowerMgmt /vms except [/vms/200]
            group delete ops                               | [a@pve, b@pve]-VM.PowerMgmt /vms except [/vms/200]
            role delete Power                              | [a@pve, b@pve]-VM.PowerMgmt /vms except [/vms/200]
            acl delete /vms/200 -groups=ops -roles NoAccess | [a@pve, b@pve]+VM.PowerMgmt /vms/200
            acl modify /vms/100 --users a@pve --roles Look | [a@pve]+VM.Audit /vms/100; [a@pve]-VM.PowerMgmt /vms/100; [a@pve!ci]+VM.Audit /vms/100
            acl modify /vms --groups ops --roles Power --propagate 0 | [a@pve, b@pve]-VM.PowerMgmt /vms/* except [/vms/200]
            user modify off@pve --enable 1                 | [off@pve]+VM.PowerMgmt /vms except [/vms/200]
            user modify b@pve --groups=                    | [b@pve]-VM.PowerMgmt /vms except [/vms/200]
            user modify b@pve --expire 1                   | [b@pve]-VM.PowerMgmt /vms except [/vms/200]
            user delete b@pve                              | [b@pve]-VM.PowerMgmt /vms except [/vms/200]
            user token modify a@pve ci --privsep 0         | [a@pve!ci]+VM.PowerMgmt /vms except [/vms/200]
            role modify Power --privs VM.Console --append  | [a@pve, b@pve]+VM.Console /vms except [/vms/200]
            acl modify /nodes --users off@pve --roles Look | ''
            """)
    void commandShowsEffectiveChanges(String command, String expected) {
        assertThat(impact(command)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pool delete web                              | unsupported command
            acl delete /vms --users a@pve                | requires --roles
            acl delete /vm --users a@pve --roles Look    | invalid ACL path
            acl delete /vms --users c@pve --roles Look   | no such user: c@pve
            acl delete /vms --users a@pve --roles Nope   | no such role: Nope
            user modify a@pve --e 1                      | unsupported option --e
            user modify a@pve --enable maybe             | must be 0 or 1
            user token remove a@pve                      | requires a user and a token name
            role modify PVEAdmin --privs VM.Audit        | built-in role
            """)
    void invalidCommandIsRejected(String command, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> impact(command)).withMessageContaining(message);
    }

    @Test
    void exportedListChangesNothing() {
        Property.tries(200).forAll(UserFiles.any(), text -> {
            UserConfig config = UserConfig.parse(text, Privileges.PVE_9);
            UserConfig listed = ConfigEdit.matching(AccessExport.of(Optional.empty(), config, List.of()), config);
            assertThat(AccessImpact.between(config, listed, NOW).affected()).isEmpty();
        });
    }

    @Test
    void summaryAgreesWithPermissionDecisionOnEveryPath() {
        Property.tries(100).forAll(UserFiles.any().list(2, 2), texts -> {
            UserConfig before = UserConfig.parse("user:a@pve:1:0\n" + texts.get(0), Privileges.PVE_9);
            UserConfig after = UserConfig.parse("user:a@pve:1:0\n" + String.join("\n", texts), Privileges.PVE_9);
            AccessImpact impact = AccessImpact.between(before, after, NOW);
            Principal user = Principal.user("a@pve");
            for (String path : List.of("/", "/vms", "/vms/100", "/vms/102", "/vms/999", "/pool/a/b/c", "/nodes/x")) {
                Set<String> gained = allowed(after, user, path);
                gained.removeAll(allowed(before, user, path));
                assertThat(impact.on(user).stream()
                                .flatMap(effect -> effect.gains().stream())
                                .filter(scope -> covers(scope, path))
                                .max(Comparator.comparing(Scope::path))
                                .map(Scope::privileges)
                                .orElseGet(TreeSet::new))
                        .as(path)
                        .isEqualTo(gained);
            }
        });
    }

    private static boolean covers(Scope scope, String path) {
        List<String> levels = Permissions.levels(path);
        String parent = UserConfig.path(scope.path().replace("*", "")).orElseThrow();
        return scope.path().equals(path)
                || (scope.below()
                        && levels.subList(0, levels.size() - 1).contains(parent)
                        && scope.except().stream().noneMatch(levels::contains));
    }

    private static Set<String> allowed(UserConfig config, Principal user, String path) {
        Permissions permissions = new Permissions(config);
        Set<String> privileges =
                new TreeSet<>(permissions.at(user, path).privileges().keySet());
        privileges.removeIf(
                one -> !PermissionDecision.of(permissions, user, one, path, NOW).allowed());
        return privileges;
    }
}
