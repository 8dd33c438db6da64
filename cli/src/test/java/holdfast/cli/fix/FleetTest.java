package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ended;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code holdfast fix} on fleets of embedded nodes: rollout order, aborting and resuming. */
@Tag("integration")
@Tag("exhaustive")
final class FleetTest extends OwnState {

    private static final String[] STOPPED = {"--checks", "pveproxy.listening"};

    private static Invocation fixed(SimulatedCluster fleet, String... more) {
        List<String> words = new ArrayList<>(List.of(STOPPED));
        words.addAll(List.of(more));
        return fix(fleet, words.toArray(String[]::new));
    }

    private static void stop(SimulatedNode node) {
        node.file("/state/pveproxy", "inactive");
    }

    private static boolean running(SimulatedNode node) {
        return node.read("/state/pveproxy").strip().equals("active");
    }

    /** The period in which a target was being changed, according to the journal. */
    private record Span(String target, Instant from, Instant to) {
        static Span of(RecordedRun run, String target) {
            return new Span(
                    target,
                    run.steps(target).get(0).at(),
                    run.finished(target).orElseThrow().at());
        }

        boolean overlaps(Span other) {
            return from.isBefore(other.to) && other.from.isBefore(to);
        }
    }

    private static List<Span> spans(RecordedRun run, String prefix) {
        return run.targets().stream()
                .filter(target -> target.startsWith(prefix))
                .map(target -> Span.of(run, target))
                .toList();
    }

    @Test
    void membersAreChangedSequentiallyAndClustersInParallel() throws IOException, JournalException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(3, 3)) {
            fleet.nodes().forEach(FleetTest::stop);
            Invocation run = fixed(fleet);
            assertThat(run.code()).as(run.out() + run.err()).isZero();
            RecordedRun recorded = journal(run);
            List<Span> first = spans(recorded, "c1");
            List<Span> second = spans(recorded, "c2");
            for (List<Span> cluster : List.of(first, second)) {
                assertThat(cluster).hasSize(3);
                for (Span one : cluster) {
                    assertThat(cluster).filteredOn(one::overlaps).containsExactly(one);
                }
            }
            assertThat(first).anyMatch(one -> second.stream().anyMatch(one::overlaps));
            // The canary runs alone.
            Span canary = first.get(0);
            assertThat(canary.target()).isEqualTo("c1n1");
            assertThat(second).noneMatch(canary::overlaps);
        }
    }

    @Test
    void resumeSelectsEntireClustersAndChangesThemAtTheRecordedPace() throws IOException, JournalException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(3, 3, 3, 1)) {
            fleet.share("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\n");
            List.of(2, 5, 8).forEach(i -> fleet.node(i).fault(new Fault.RefuseLogins()));
            Invocation first = fix(fleet, "--checks", "firewall.enabled", "--serial", "1");
            assertThat(first.out()).contains("not changed: c1n2, c2n2, c3n2 (not read)");

            fleet.nodes().forEach(SimulatedNode::withoutFaults);
            Invocation resumed = fix(fleet, "--resume", journal(first).id());
            assertThat(resumed.code()).as(resumed.out() + resumed.err()).isZero();
            assertThat(journal(resumed).started().nodes()).hasSize(9);
            List<Span> clusters = spans(journal(resumed), "cluster ");
            assertThat(clusters).hasSize(3).allSatisfy(one -> {
                assertThat(clusters).filteredOn(one::overlaps).containsExactly(one);
                assertThat(resumed.err()).contains(one.target() + ": changed\n");
                assertThat(resumed.out().split("Summary: ", -1)[0]).containsOnlyOnce(one.target());
            });
        }
    }

    @Test
    void failedCanaryAbortsRun() throws IOException, JournalException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(3, 1, 1)) {
            fleet.nodes().forEach(FleetTest::stop);
            fleet.node(1).file("/state/pveproxy.broken", "Job for pveproxy.service failed\n");
            Invocation run = fixed(fleet);
            assertThat(run.code()).isEqualTo(4);
            assertThat(fleet.nodes()).noneMatch(FleetTest::running);
            assertThat(fleet.node(3).has("/var/lib/holdfast")).isFalse();
        }
    }

    @Test
    void largeRolloutStopsAtMaxFailAndCanBeResumed() throws IOException, JournalException {
        int[] sizes = new int[30];
        for (int i = 0; i < sizes.length; i++) {
            sizes[i] = i < 10 ? 3 : 1;
        }
        try (SimulatedCluster fleet = SimulatedCluster.fleet(sizes)) {
            assertThat(fleet.nodes()).hasSize(50);
            fleet.nodes().forEach(FleetTest::stop);
            List<Integer> faulty = List.of(3, 6, 9, 12, 40);
            faulty.forEach(i -> fleet.node(i).file("/state/pveproxy.broken", "Job for pveproxy.service failed\n"));

            Invocation first = fixed(fleet, "--serial", "1", "--max-fail", "2", "--forks", "10", "--why", "CHG-7");
            assertThat(first.code()).as(first.out() + first.err()).isEqualTo(4);
            RecordedRun run = journal(first);
            List<String> names = fleet.nodes().stream().map(SimulatedNode::name).toList();
            assertThat(ended(run, State.ROLLED_BACK)).containsExactly("c1n3", "c2n3", "c3n3");
            assertThat(ended(run, State.APPLIED)).hasSize(6);
            assertThat(ended(run, State.NOT_TOUCHED)).containsExactlyElementsOf(names.subList(9, 50));
            assertThat(fleet.nodes().subList(9, 50)).allMatch(node -> !running(node) && !node.has("/var/lib/holdfast"));
            assertThat(run.failedNodes()).hasSize(44);

            assertThat(Program.of(fleet)
                            .run("status", "--format", "json")
                            .json()
                            .at("/unfinished/0/nodes"))
                    .hasSize(44);

            // Three nodes are repaired. Two more will fail, which is within the 10% limit.
            for (int i : List.of(3, 6, 9)) {
                fleet.node(i).without("/state/pveproxy.broken");
            }
            Invocation resumed =
                    fix(fleet, "--resume", run.id(), "--serial", "1,20%", "--max-fail", "10%", "--forks", "10");
            assertThat(resumed.code()).as(resumed.out() + resumed.err()).isEqualTo(4);
            RecordedRun second = journal(resumed);
            assertThat(second.started().why()).contains("CHG-7");
            assertThat(second.started().nodes()).containsExactlyElementsOf(run.failedNodes());
            assertThat(second.started().checks()).containsExactly("pveproxy.listening");
            assertThat(ended(second, State.ROLLED_BACK)).containsExactly("c4n3", "c20n1");
            assertThat(ended(second, State.APPLIED)).hasSize(42);
            assertThat(second.steps("c1n3").get(0).at())
                    .isBefore(IntStream.range(0, second.targets().size())
                            .mapToObj(second.targets()::get)
                            .filter(target -> !target.equals("c1n3"))
                            .map(target -> second.steps(target).get(0).at())
                            .min(Instant::compareTo)
                            .orElseThrow());

            for (int i : List.of(12, 40)) {
                fleet.node(i).without("/state/pveproxy.broken");
            }
            Invocation last = fixed(fleet, "--limit", "@" + second.id() + ".failed");
            assertThat(last.out()).contains("changed:     c4n3, c20n1");
            assertThat(last.code()).isZero();
            assertThat(fleet.nodes()).allMatch(FleetTest::running);

            assertThat(Program.of(fleet)
                            .run("status", "--format", "json")
                            .json()
                            .get("unfinished"))
                    .isEmpty();

            Invocation nothing = fix(fleet, "--resume", journal(last).id());
            assertThat(nothing.code()).isEqualTo(2);
            assertThat(fixed(fleet, "--limit", "@" + journal(last).id() + ".failed")
                            .code())
                    .isEqualTo(2);
            assertThat(Program.of(fleet).run("history").out()).contains(run.id(), second.id());
        }
    }

    @Test
    void limitFileTakesPrecedenceOverRunWithSameName() throws IOException, JournalException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(1, 1)) {
            fleet.nodes().forEach(FleetTest::stop);
            Path file = directory.resolve("mine.failed");
            java.nio.file.Files.writeString(file, "c2n1\n");
            Invocation run = fixed(fleet, "--limit", "@" + file);
            assertThat(run.out()).contains("changed:     c2n1");
            assertThat(running(fleet.node(1))).isFalse();
            assertThat(journal(run).planned().values())
                    .extracting(Entry.Planned::target)
                    .containsExactly("c2n1");
        }
    }
}
