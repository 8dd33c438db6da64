package holdfast.checks.host;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.text.Cidr;
import holdfast.base.yaml.Yaml;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExemptionsTest {
    @ParameterizedTest
    @CsvSource({
        // The file's entries, the admin networks, this controller, and the outdated entries.
        "10.0.0.0/24 192.0.2.0/24, 10.0.0.0/24, 10.0.0.5, 192.0.2.0/24",
        "10.0.0.0/24 192.0.2.7, 10.0.0.0/24, 10.0.0.5, 192.0.2.7",
        "10.0.0.0/24 192.0.2.7, 10.0.0.0/24, 192.0.2.7, ''",
        "10.0.0.0/24 192.0.2.7, 10.0.0.0/24, 198.51.100.1, ''",
        "10.0.0.0/24, 10.0.0.0/24, 198.51.100.1, ''",
        "192.0.2.7, '', 198.51.100.1, ''"
    })
    void addressOfAControllerIsNotOutdated(String listed, String admins, String client, String outdated) {
        Problems problems = new Problems();
        Policy policy = Policies.of(
                        Yaml.read("policy.yml", "firewall: { admin_networks: [%s] }".formatted(admins), problems)
                                .orElseThrow(),
                        problems)
                .base();
        Exemptions exemptions = Exemptions.of(
                "holdfast_exempt = 127.0.0.1/8 ::1 " + listed,
                policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS),
                Cidr.parse(client),
                policy);
        assertThat(exemptions.outdated())
                .isEqualTo(Cidr.parse(outdated).stream().toList());
        // The file is rendered as it is, unless an entry is outdated.
        assertThat(exemptions.controller())
                .isEqualTo(
                        Cidr.parse("192.0.2.7").filter(address -> outdated.isEmpty() && listed.contains("192.0.2.7")));
    }
}
