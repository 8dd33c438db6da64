package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.inventory.Assignment;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.node.Phase;
import holdfast.node.Target;
import holdfast.node.ssh.SshConnector;
import holdfast.node.ssh.SshEnvironment;
import holdfast.node.ssh.SshOptions;
import holdfast.policy.Policies;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.proxmox.NodeFacts;
import holdfast.result.Finding;
import holdfast.result.NodeResult;
import holdfast.run.Progress;
import holdfast.run.Scan;
import holdfast.session.Sessions;
import holdfast.template.Templates;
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
