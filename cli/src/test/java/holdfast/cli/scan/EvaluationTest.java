package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Progress;
import holdfast.audit.scan.Scan;
import holdfast.base.template.Templates;
import holdfast.inventory.Assignment;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.SshConnector;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.probe.Probe;
import holdfast.remote.session.Sessions;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Evaluation may lag behind data collection. */
final class EvaluationTest {

    @CheckInfo(
            id = "scan.blocking-check",
            title = "Collection continues during evaluation",
            problem = "Collection waits for evaluation",
            severity = Severity.LOW,
            references = {})
    private record BlockingCheck(CountDownLatch collected) implements Check.OfNode<NodeFacts> {
        @Override
        public Probe<NodeFacts> probe(Policy policy) {
            return NodeFacts.PROBE;
        }

        @Override
        public Verdict evaluate(NodeFacts facts, Policy policy) {
            try {
                return collected.await(60, TimeUnit.SECONDS)
                        ? Verdict.pass("%s", facts.hostname())
                        : Verdict.fail("timed out");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void collectionDoesNotWaitForEvaluation() throws Exception {
        CountDownLatch collected = new CountDownLatch(3);
        Progress progress = (node, phase) -> {
            if (phase == Phase.DONE) {
                collected.countDown();
            }
        };
        try (SimulatedCluster cluster = SimulatedCluster.start(3);
                SshConnector connector = SshConnector.of(SshOptions.of(SshEnvironment.ofThisProcess(), notice -> {})
                        .withConfigFiles(List.of(cluster.sshConfig())))) {
            Scan oneAtATime = new Scan(
                    new Sessions(connector, Optional.empty(), Clock.systemUTC()),
                    List.of(new BlockingCheck(collected)),
                    1,
                    progress,
                    new Templates(getClass().getClassLoader()));
            assertThat(oneAtATime
                            .run(cluster.nodes().stream()
                                    .map(node -> assignment(node.name()))
                                    .toList())
                            .nodes())
                    .flatExtracting(NodeResult::findings)
                    .extracting(Finding::message)
                    .containsExactly("pve1", "pve2", "pve3");
        }
    }

    private static Assignment assignment(String name) {
        return new Assignment(
                new Target(name, name, OptionalInt.empty(), Optional.empty(), Optional.empty(), false, false),
                Policies.builtIn().base());
    }
}
