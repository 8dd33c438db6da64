package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.cluster.Config;
import holdfast.checks.host.RejoinObstacles;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.IgnoredFault;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.QuorumAssessment;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.quorum.QuorumQuery;
import holdfast.model.quorum.Rejoin;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The three members of a Proxmox VE cluster in a state of {@code resources/rejoin}. */
final class RecordedCluster {

    private final Map<String, Map<String, Output>> outputs = new TreeMap<>();
    private final List<IgnoredFault> ignored = new ArrayList<>();

    /** @param state such as {@code pve9/new-key} */
    RecordedCluster(String state) {
        load(state.replaceFirst("/.*", "/healthy"));
        load(state);
    }

    private void load(String state) {
        try {
            String text = Files.readString(Path.of("src/test/resources/rejoin", state + ".txt"));
            for (String probe : text.substring("==> ".length()).split("(?m)^==> ", -1)) {
                String[] parts = probe.split("\n", 2);
                String[] head = parts[0].split(" ", 3);
                int status = Integer.parseInt(head[2]);
                outputs.computeIfAbsent(head[0], node -> new HashMap<>())
                        .put(head[1], status == 1 ? new Output(1, "", parts[1]) : new Output(status, parts[1], ""));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces a pattern in one probe's output on these members, separated by spaces. */
    RecordedCluster edit(String nodes, String probe, String regex, String replacement) {
        for (String node : nodes.split(" ", -1)) {
            outputs.getOrDefault(node, Map.of()).compute(probe, (name, output) -> {
                assertThat(output).isNotNull();
                assertThat(output.stdout()).containsPattern(regex);
                return new Output(output.exit(), output.stdout().replaceAll(regex, replacement), output.stderr());
            });
        }
        return this;
    }

    /** Gives one member's probe another output. */
    RecordedCluster outputs(String node, String probe, String stdout) {
        outputs.computeIfAbsent(node, name -> new HashMap<>()).put(probe, new Output(0, stdout, ""));
        return this;
    }

    /** Leaves a member out of the run, as {@code --limit} does. */
    RecordedCluster without(String node) {
        outputs.remove(node);
        return this;
    }

    /** {@code --ignore-fault} */
    RecordedCluster ignoring(String node, String fault) {
        ignored.add(new IgnoredFault(node, fault));
        return this;
    }

    private Map<String, FakeSource> sources() {
        Map<String, FakeSource> sources = new TreeMap<>();
        outputs.forEach((node, probes) -> {
            FakeSource source = new FakeSource();
            probes.forEach(source::gives);
            sources.put(node, source);
        });
        return sources;
    }

    CheckBench check() {
        return CheckBench.bench(new Config(), sources().values().toArray(FakeSource[]::new));
    }

    /** {@code quorum --without pve3 --all-present} */
    QuorumDecision beforeReboot() {
        return decide(new QuorumQuery(Set.of(3), true, 1, 1, true, 1000));
    }

    /** {@code quorum --without pve3} */
    QuorumDecision beforeRepair() {
        return decide(new QuorumQuery(Set.of(3), false, 1, 1, true, 1000));
    }

    /** {@code quorum} */
    QuorumDecision status(int minLinks) {
        return decide(new QuorumQuery(Set.of(), false, 1, minLinks, true, 1000));
    }

    QuorumDecision decide(QuorumQuery query) {
        Map<String, FakeSource> sources = sources();
        List<ClusterState.MemberView> views = new ArrayList<>();
        Map<String, Reading<CorosyncStart>> starts = new HashMap<>();
        sources.forEach((node, source) -> {
            views.add(new ClusterState.MemberView(node, MemberState.PROBE.read(source)));
            starts.put(node, CorosyncStart.PROBE.read(source));
        });
        ClusterState cluster = new ClusterState(views);
        Rejoin rejoin = Rejoin.of(cluster, starts);
        for (Map.Entry<String, FakeSource> member : sources.entrySet()) {
            rejoin = rejoin.with(member.getKey(), RejoinObstacles.PROBE.read(member.getValue()));
        }
        List<String> restarting = query.without().stream().map(id -> "pve" + id).toList();
        return QuorumAssessment.on(cluster, query, rejoin.ignoring(ignored, restarting));
    }
}
