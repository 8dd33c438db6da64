package holdfast.cli.fix;

import static holdfast.cli.fix.Team.fingerprint;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A missing approval is not a revocation. */
@Tag("integration")
final class DisputesTest extends OwnState {

    private static final String ROOT_KEYS = "/etc/pve/priv/authorized_keys";
    private static final String BACKUP = "198.51.100.9";

    private String run(SimulatedCluster cluster, int code, String policy, String line) throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yml"), policy);
        String[] words = (line + " --policy " + file).split(" ", 2);
        Invocation run = FixBench.run(cluster, words[0], words[1].split(" "));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run.out().replaceAll("\\s+", " ");
    }

    private static String keys(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> Team.key(number).text() + "\n")
                .collect(Collectors.joining());
    }

    private static SimulatedCluster withRootKeys() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.start(3).share(ROOT_KEYS, keys(1, 2, 3));
        cluster.nodes().forEach(SimulatedNode::linkRootKeys);
        return cluster;
    }

    private static String approving(String names) {
        return "sshd: { authorized_keys: ['%s'] }\noverrides: { '%s': { sshd: { authorized_keys: ['%s'] } } }"
                .formatted(fingerprint(1), names, fingerprint(2));
    }

    @Test
    void keyThatANewMemberLacksStaysAndAnUnapprovedOneIsRemoved() throws IOException {
        try (SimulatedCluster cluster = withRootKeys()) {
            assertThat(run(cluster, 1, approving("pve1, pve2"), "fix --yes --checks sshd.authorized-keys"))
                    .contains(
                            "misses the cluster member pve3",
                            "sshd.authorized_keys: " + fingerprint(2),
                            "next: holdfast inventory sync");
            assertThat(cluster.node(1).read(ROOT_KEYS)).isEqualTo(keys(1, 2));
        }
    }

    @Test
    @Tag("exhaustive")
    void keyStaysWhateverTheSelectionAndTheKindOfOverride() throws IOException {
        try (SimulatedCluster cluster = withRootKeys()) {
            String fix = "fix --yes --checks sshd.authorized-keys";
            // The new member has no list at all.
            run(
                    cluster,
                    1,
                    "overrides: { 'pve1, pve2': { sshd: { authorized_keys: ['%s', '%s'] } } }"
                            .formatted(fingerprint(1), fingerprint(2)),
                    fix);
            assertThat(run(cluster, 1, approving("pve1, pve2"), fix + " -l pve3"))
                    .contains("misses the cluster member");
            assertThat(run(cluster, 1, approving("renamed"), fix)).contains("'renamed'");
            assertThat(run(cluster, 1, approving("pve3"), fix))
                    .contains("policy of pve3 differs from that of pve1", "sshd.authorized_keys");
            assertThat(cluster.node(1).read(ROOT_KEYS)).isEqualTo(keys(1, 2));

            run(cluster, 0, approving("renamed").replace(fingerprint(2), fingerprint(4)), fix);
            assertThat(cluster.node(1).read(ROOT_KEYS)).isEqualTo(keys(1));
        }
    }

    @Test
    @Tag("exhaustive")
    void sourceOfAnUnmatchedOverrideIsNeitherEndedNorGranted() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String fix = "fix --yes --checks sshd.root-login -l pve1";
            String override = "overrides: { NAME: { sshd: { root_login_from: [%s] } } }\n".formatted(BACKUP);
            run(cluster, 0, override.replace("NAME", "pve1") + "sshd: { root_login_from: [198.51.100.77] }", fix);

            assertThat(run(cluster, 1, override.replace(BACKUP, BACKUP + ", 203.0.113.5"), fix))
                    .contains("sshd.root_login_from: " + BACKUP);
            assertThat(cluster.node(1).read(FixBench.ROOT_LOGIN))
                    .contains(BACKUP)
                    .doesNotContain("198.51.100.77", "203.0.113.5");

            run(cluster, 1, override.replace(BACKUP, "198.51.100.0/24"), fix);
            assertThat(cluster.node(1).read(FixBench.ROOT_LOGIN))
                    .contains(BACKUP)
                    .doesNotContain("100.0/24");

            // The settings of one existing host are not meant for another.
            run(cluster, 0, override.replace("NAME", "pve2"), fix);
            assertThat(cluster.node(1).read(FixBench.ROOT_LOGIN)).doesNotContain(BACKUP);
        }
    }

    @Test
    @Tag("exhaustive")
    void adminNetworkOfOneMemberIsNotAddedToTheSharedFile() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String file = "/etc/pve/firewall/cluster.fw";
            String fix = "fix --yes --checks firewall.admin-networks,firewall.exposure";
            String policy =
                    "firewall: { admin_networks: [192.0.2.0/24, 127.0.0.1, 203.0.113.0/28] }\noverrides: { pve2: { firewall: { admin_networks: [%s] } } }"
                            .formatted(BACKUP);

            assertThat(run(cluster, 1, policy, fix)).contains("policy of pve2", "firewall.admin_networks: " + BACKUP);
            assertThat(cluster.node(1).read(file)).contains("203.0.113.0/28").doesNotContain(BACKUP);
        }
    }

    @Test
    void disputeNeverEnablesAFurtherChange() throws IOException {
        try (SimulatedCluster cluster = withRootKeys().withDemoFaults()) {
            cluster.node(2).file("/home/ops/.ssh/authorized_keys", keys(1, 2)).file("/state/sudo", "ops\n");
            String policy =
                    "overrides: { pve1: { sshd: { authorized_keys: ['%s', '%s'] } }, pve2: { firewall: { admin_networks: [127.0.0.1, %s] } } }"
                            .formatted(fingerprint(1), fingerprint(2), BACKUP);

            assertThat(run(cluster, 1, policy, "fix --check --checks sshd.authorized-keys,firewall.enabled"))
                    .contains("firewall.admin_networks: " + BACKUP, "in sshd.authorized_keys")
                    .doesNotContain("edit /");
        }
    }

    @Test
    void keyThatOtherMembersWaiveStays() throws IOException {
        try (SimulatedCluster cluster = withRootKeys()) {
            String waiver =
                    "\nwaivers: [{check: sshd.authorized-keys, nodes: [pve1, pve2], reason: r, owner: o, expires: 2099-01-01}]";
            assertThat(run(cluster, 1, approving("all") + waiver, "fix --yes --checks sshd.authorized-keys"))
                    .contains("waives it on pve1, pve2");
            assertThat(cluster.node(1).read(ROOT_KEYS)).isEqualTo(keys(1, 2, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pve1", "pve3"})
    @Tag("exhaustive")
    void rulesForTokensDoNotDependOnTheFirstMember(String strict) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = cluster.node(1).read("/etc/pve/user.cfg");
            String policy = "overrides: { %s: { access: { token_max_days: 20 } } }".formatted(strict);

            assertThat(run(cluster, 1, policy, "fix --yes --checks access.token-expiry"))
                    .contains("that of " + strict, "access.token_max_days");
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).isEqualTo(before);
        }
    }
}
