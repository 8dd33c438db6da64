package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sample inventories in the documentation work unmodified. */
final class SamplesTest {

    private static final Path SAMPLES = Path.of("../inventories");

    @Test
    void singleNodeSampleLoads() {
        Inventory inventory = load("one-node.yml");

        assertThat(inventory.hosts())
                .singleElement()
                .extracting(host -> host.target(Login.NONE).host())
                .isEqualTo("192.0.2.11");
        assertThat(inventory.notices()).isEmpty();
    }

    @Test
    void clusterSampleMergesGroupAndHostPolicy() {
        Inventory inventory = load("three-node-cluster.yml");

        Host pve3 = inventory.host("pve3").orElseThrow();
        assertThat(pve3.policy().get(PolicyKeys.SSHD_BREAK_GLASS)).containsExactly("ops");
        assertThat(pve3.policy().get(PolicyKeys.CERTIFICATES_WARN_DAYS)).isEqualTo(14);
        assertThat(inventory.host("pve1").orElseThrow().policy().get(PolicyKeys.CERTIFICATES_WARN_DAYS))
                .isEqualTo(30);
        assertThat(pve3.target(Login.NONE).become()).isTrue();
    }

    @Test
    void fleetSampleHasGroupsRangesAndVariableFiles() {
        Inventory inventory = load("fleet");

        assertThat(inventory.hosts()).hasSize(7);
        assertThat(inventory.notices()).isEmpty();
        assertThat(inventory.select("prod:&eu:!canary"))
                .extracting(Host::name)
                .containsExactly("pve02.eu.example.com", "pve03.eu.example.com", "pve04.eu.example.com");
        Host lab = inventory.host("pve03.us.example.com").orElseThrow();
        assertThat(lab.target(Login.NONE).port()).hasValue(2222);
        assertThat(lab.target(Login.NONE).host()).isEqualTo("198.51.100.103");
        assertThat(lab.policy().get(PolicyKeys.PROFILE)).isEqualTo("baseline");
        assertThat(lab.policy().get(PolicyKeys.CERTIFICATES_FAIL_DAYS)).isEqualTo(3);
        assertThat(lab.policy().get(PolicyKeys.TIME_SERVERS)).containsExactly("ntp.us.example.com");
        assertThat(inventory.host("pve01.us.example.com").orElseThrow().policy().get(PolicyKeys.PROFILE))
                .isEqualTo("enhanced");
    }

    @Test
    void policyExampleOverridesItsProfile() {
        Inventory inventory = Inventory.load(
                List.of(SAMPLES.resolve("one-node.yml").toString()),
                List.of(),
                List.of(SAMPLES.resolve("policy-example.yml")));

        assertThat(inventory.hosts()).singleElement().extracting(Host::policy).satisfies(policy -> {
            assertThat(policy.get(PolicyKeys.PROFILE)).isEqualTo("enhanced");
            assertThat(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)).isEqualTo(RootLogin.NO);
            assertThat(policy.get(PolicyKeys.TIME_MAX_OFFSET_MS)).isEqualTo(80);
            assertThat(policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS)).isEqualTo(45);
            assertThat(policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED)).isFalse();
            assertThat(policy.get(PolicyKeys.WAIVERS)).hasSize(1);
        });
    }

    private static Inventory load(String name) {
        return Inventory.load(List.of(SAMPLES.resolve(name).toString()));
    }
}
