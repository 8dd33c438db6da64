package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OverridePrecedenceTest {

    private static final String HOST =
            "  pve1: { sshd: { password_authentication: false, root_login_from: [192.0.2.1] } }\n";
    private static final String GROUP =
            "  proxmox: { sshd: { password_authentication: true, root_login_from: [192.0.2.2] } }\n";

    private static Policies forHost(String yaml) {
        Problems problems = new Problems();
        Policies policies = Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems);
        problems.throwIfAny();
        return policies.forHost("pve1", List.of("all", "proxmox"));
    }

    @Test
    void hostBeatsGroupInAnyOrderAndListsExtend() {
        for (String entries : List.of(HOST + GROUP, GROUP + HOST)) {
            Policy policy = forHost("overrides:\n" + entries).base();
            assertThat(policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)).isFalse();
            assertThat(policy.loginExceptions().rootFrom()).hasSize(2);
        }
    }

    @Test
    void laterGroupThatLosesGetsANote() {
        assertThat(forHost("overrides:\n" + HOST + GROUP).notices())
                .singleElement()
                .asString()
                .contains("policy.yml:2", "sshd.password_authentication", "policy.yml:3");
        assertThat(forHost("overrides:\n" + GROUP + HOST).notices()).isEmpty();
    }

    @Test
    void disputedEntryDoesNotMakeAnEmptyListEnforced() {
        Policy without = Policies.builtIn().base();
        List<ApprovedAccess> entries =
                ApprovedAccess.of(forHost("{host: {root_users: [bak]}, sshd: {break_glass: [ops]}}")
                        .base());

        assertThat(entries).hasSize(2).allMatch(entry -> entry.addTo(without).equals(without));
    }

    @Test
    void emptyListRemovesNothingAndGetsANote() {
        Policies policies = forHost(
                "sshd: { root_login_from: [192.0.2.1] }\noverrides: { pve1: { sshd: { root_login_from: [] } } }");

        assertThat(policies.base().get(PolicyKeys.SSHD_ROOT_LOGIN_FROM)).hasSize(1);
        assertThat(policies.notices()).singleElement().asString().contains("sshd.root_login_from", "holdfast: map");
    }
}
