package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.log;
import static holdfast.checks.access.AccessFixture.use;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedAccountsTest {

    @ParameterizedTest
    @ValueSource(strings = {"admin", "Support", "shared-ops", "test2", "it_team", "guest.1"})
    void genericAccountNameIsReported(String name) {
        bench(
                        new SharedAccounts(),
                        with("user:%s@pam:1:0::::::\n".formatted(name)).source())
                .failsAs(Severity.LOW, "accounts that may be shared by several people: %s@pam".formatted(name))
                .showing("generic account name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"testa", "anna.admin", "user3.acme", "adminsson", "backup", "ci", "zabbix", "teamer"})
    void otherNamesPass(String name) {
        bench(
                        new SharedAccounts(),
                        with("user:%s@pam:1:0::::::\n".formatted(name)).source())
                .passes();
    }

    @Test
    void accountThatCannotLogInIsNotShared() {
        bench(
                        new SharedAccounts(),
                        with("user:test@pve:1:0::::::\nuser:admin@pam:0:0::::::\n")
                                .source())
                .passes();
    }

    @Test
    void manyAddressesOnOneDayAreReported() {
        StringBuilder uses = new StringBuilder();
        for (int i = 1; i <= 5; i++) {
            uses.append(use("carol@pve", "198.51.100." + i, 20));
        }
        bench(
                        new SharedAccounts(),
                        compliant()
                                .log(log("bob@pve").replace("end\n", uses + "end\n"))
                                .source())
                .fails("accounts that may be shared by several people: carol@pve")
                .advising("pveum passwd")
                .showing("5 addresses on 2026-11-20: 198.51.100.1, 198.51.100.2");
        bench(
                        new SharedAccounts(),
                        compliant()
                                .log(log("bob@pve")
                                        .replace("end\n", uses.toString().replace("100.5", "100.4") + "end\n"))
                                .source())
                .passes();
    }
}
