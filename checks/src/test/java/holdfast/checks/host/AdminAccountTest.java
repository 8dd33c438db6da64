package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.KeyAccess;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The account and its sudo rules. AdminLoginTest adds sshd's configuration. */
final class AdminAccountTest {

    static final String KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAANvLI4TGykabf83gXlLfG839noGc+YXDl9TEUkrvvw";
    private static final Set<String> ACCEPTED = Set.of("SHA256:wG7HloOVqo9z4xPbysLDnojU4Z7+PT47Od5MPZf1SA4");
    private static final String COLLEAGUE = "SHA256:uNiVztksCsDhcc0u9e8BujQXVUpKZIDTMczCvj3tD2s";
    private static final String ALL = "rescue\troot\t-\tshell\tALL";

    static FakeSource source(int isSystem, int isExpired, String rules) {
        String account = "rescue\t1000\t/bin/bash\tnone\t%d\t0\t%d\t\t\trescue\t-1".formatted(isExpired, isSystem);
        return new FakeSource()
                .outputs("config.runs", section("runs", ""))
                .outputs("host.managed-accounts", section("created", "") + section("rules", ""))
                .outputs("accounts.key-options", section("keys", "") + section("gaps", "") + section("finished", ""))
                .outputs(
                        "accounts",
                        section("silent", "")
                                + section("accounts", "root\t0\t/bin/bash\tset\t0\t0\t0\t\t\t\t-1\n" + account)
                                + section("pam", "")
                                + section("nologin", "")
                                + section("finished", ""))
                .outputs(
                        "accounts.sudo",
                        section("answered", "rescue") + section("rules", rules) + section("finished", ""));
    }

    private static CheckBench node(int isSystem, String rules) {
        KeyAccess access = new KeyAccess(List.of(), ACCEPTED, Set.of(), Optional.empty(), List.of());
        FakeSource source = source(isSystem, 0, rules);
        return bench(
                        new AdminAccount((policy, user) ->
                                Probe.both(Accounts.probe(policy), new Probe.Login(), (accounts, login) -> access)),
                        source)
                .under("host: { admin_user: rescue, admin_keys: ['%s'] }".formatted(KEY));
    }

    @Test
    void accountWithPasswordlessSudoPasses() {
        node(0, ALL).passes().detectsMutations();
    }

    @Test
    void laterRuleThatAsksForAPasswordFails() {
        node(0, ALL + "\nrescue\troot\trescue\tshell\tALL").fails("passwordless sudo");
    }

    @Test
    void otherKeysOfAnAccountThatHoldfastHasNeverManagedAreNotRemovedUnseen() {
        String approved = ", sshd: { authorized_keys: ['%s'] }"
                .formatted(ACCEPTED.iterator().next());

        sharedAccount("", "").refusesToFix("would remove its other keys (%s)".formatted(COLLEAGUE));
        sharedAccount("rescue", "").fixedBy(AdminAccountTest::editsTheKeyFile);
        sharedAccount("", approved).fixedBy(AdminAccountTest::editsTheKeyFile);
    }

    private static CheckBench sharedAccount(String managed, String morePolicy) {
        KeyAccess.Key other = new KeyAccess.Key("/home/rescue/.ssh/authorized_keys", COLLEAGUE, "colleague");
        KeyAccess access = new KeyAccess(List.of(other), ACCEPTED, Set.of(), Optional.empty(), List.of());
        FakeSource source =
                source(0, 0, ALL).outputs("host.managed-accounts", section("created", "") + section("rules", managed));
        return bench(new AdminAccount((policy, user) -> Probe.constant(access)), source)
                .under("{ host: { admins: [{ name: rescue, keys: ['%s'] }] }%s }".formatted(KEY, morePolicy));
    }

    private static void editsTheKeyFile(Remedy.Steps steps) {
        assertThat(steps.changes()).hasAtLeastOneElementOfType(Change.EditFile.class);
    }

    @Test
    void systemAccountIsNotGivenRootAccess() {
        node(1, "").refusesToFix("system account");
    }
}
