package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.dry;
import static holdfast.cli.fix.FixBench.ended;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A machine with two inventory names is changed once and counts as one member. */
@Tag("integration")
@Tag("exhaustive")
final class AliasedNodeTest extends OwnState {

    private static final String SAME = "pve1-ip is the same machine as pve1 (identical host key and machine-id)";

    /** Adds the first node to the inventory a second time, by its address. */
    private static void addAlias(SimulatedCluster cluster, String variables) throws IOException {
        Files.writeString(
                cluster.inventory(),
                "    pve1-ip: { ansible_host: 127.0.0.1, ansible_port: %d%s }\n"
                        .formatted(cluster.node(1).port(), variables),
                StandardOpenOption.APPEND);
    }

    private static String unwrapped(Invocation run) {
        return run.out().replaceAll("\\s+", " ");
    }

    @Test
    void machineWithTwoNamesIsChangedOnce() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            addAlias(cluster, "");
            Invocation fixed = fix(cluster, "--checks", "sshd.*");
            assertThat(unwrapped(fixed)).contains(SAME + "; it is changed only once, as pve1");
            assertThat(fixed.out()).contains("pve1-ip");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            RecordedRun recorded = journal(fixed);
            assertThat(ended(recorded, State.APPLIED)).containsExactly("pve1");
            assertThat(recorded.failedNodes()).isEmpty();
            assertThat(cluster.node(1).has(ROOT_LOGIN)).isTrue();
        }
    }

    @Test
    void fixIsRefusedWhenAliasesHaveDifferentPolicies() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            addAlias(cluster, ", holdfast: { sshd: { root_login: prohibit-password } }");
            Invocation dry = dry(cluster, "--checks", "sshd.root-login");
            assertThat(unwrapped(dry))
                    .contains(
                            "not fixed automatically pve1 sshd.root-login pve1 and pve1-ip are the same machine, but their policies differ in sshd.root_login • ");
            assertThat(dry.code()).isEqualTo(1);
        }
    }

    @Test
    void waiverForOneAliasAppliesToMachine() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            addAlias(cluster, "");
            Path policy = Files.writeString(directory.resolve("policy.yml"), """
                waivers:
                  - { check: sshd.root-login, nodes: [pve1-ip], owner: eve, expires: 2099-01-01, reason: console }
                """);
            Invocation dry = dry(cluster, "--checks", "sshd.root-login", "--policy", policy.toString());
            assertThat(unwrapped(dry))
                    .contains(
                            "not fixed automatically pve1 sshd.root-login pve1 and pve1-ip are the same machine, and this check is waived for pve1-ip • ");
        }
    }

    @Test
    void scanEvaluatesBothNamesAndCountsOneMember() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            addAlias(cluster, "");
            Invocation scanned = run(cluster, "scan", "--checks", "cluster.*,sshd.root-login", "-v");
            assertThat(scanned.err()).contains("note: " + SAME + "\n");
            JsonNode report = run(cluster, "scan", "--checks", "cluster.*,sshd.root-login", "--format", "json")
                    .json();
            assertThat(report.get("nodes")).hasSize(4);
            assertThat(report.at("/clusters/0/votes").asInt()).isEqualTo(3);
            assertThat(scanned.code()).isZero();
        }
    }

    @Test
    void quorumAcceptsEitherName() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            addAlias(cluster, "");
            Invocation result = run(cluster, "quorum", "--without", "pve1-ip");
            assertThat(run(cluster, "quorum", "--without", "pve1-ip", "--format", "json")
                            .json()
                            .at("/clusters/0/losses")
                            .findValuesAsString("name"))
                    .containsExactly("pve1");
            assertThat(result.code()).isZero();
            // Naming the same machine twice counts as one loss.
            assertThat(run(cluster, "quorum", "--without", "pve1,pve1-ip").code())
                    .isZero();
        }
    }

    @Test
    void clusterChangeIsVerifiedOncePerMachine() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            addAlias(cluster, "");
            cluster.share("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\npolicy_in: DROP\n");
            Invocation fixed = fix(cluster, "--checks", "firewall.enabled");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(journal(fixed).planned().values())
                    .singleElement()
                    .extracting(Entry.Planned::members)
                    .isEqualTo(List.of("pve1", "pve2", "pve3"));
        }
    }

    @Test
    void tokenIsVerifiedOncePerMachine() throws IOException {
        TokenNodes.assumePerl();
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            addAlias(cluster, "");
            String[] create = TokenNodes.create(
                    "olga.operator@pve!deploy",
                    "--secret-file",
                    directory.resolve("secret").toString());
            assertThat(TokenNodes.output(cluster, 0, create))
                    .contains("pve1, pve2")
                    .doesNotContain("pve1-ip");
        }
    }
}
