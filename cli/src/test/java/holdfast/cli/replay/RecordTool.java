package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.checks.Catalogue;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.TemporaryDirectory;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.Release;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.ProbeCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code lab/record} runs. It is a JUnit class only to get the tests' class path; its name keeps it out of test runs. */
final class RecordTool {

    /** Together these run every probe that tests can replay. */
    static final List<String> COMMANDS = List.of(
            "scan --store none --format json",
            "quorum --plan",
            "access matrix",
            "access failures",
            "token list",
            "firewall can 203.0.113.9 8006");

    @Test
    void record(@TempDir Path directory) throws IOException, InterruptedException {
        List<String> words =
                System.getenv().getOrDefault("RECORD_ARGUMENTS", "").lines().toList();
        if (words.getFirst().equals("--lab")) {
            List<String> probes = List.of(words.get(1).split(","));
            recordLab(Release.BOOKWORM, "pve8", probes, directory);
            recordLab(Release.TRIXIE, "pve9", probes, directory);
        } else if (words.getFirst().equals("--facts")) {
            RecordedFacts facts = RecordedFacts.named(words.get(1));
            Recording.requireOrigin(words.get(1), words.get(2));
            for (ProbeCommand command : RecordedFacts.COMMANDS) {
                facts.record(command, words.get(2), words.subList(3, words.size()));
            }
        } else if (words.equals(List.of("--carry-over"))) {
            for (String name : List.of(Replay.PVE8, Replay.PVE8_FAULTY, Replay.PVE9, Replay.PVE9_FAULTY)) {
                carryOver(name, Recording.named(name), directory).write(file(name));
            }
            for (String name : RecordedFacts.NAMES) {
                RecordedFacts.named(name).carryOver(RecordedFacts.COMMANDS);
            }
        } else if (words.get(2).equals("--probes")) {
            String name = words.get(0);
            Recording source = read(name, words.get(1), words.subList(4, words.size()));
            merge(name, Recording.named(name), source, List.of(words.get(3).split(",")), directory)
                    .write(file(name));
        } else {
            finished(read(words.get(0), words.get(1), words.subList(2, words.size())))
                    .write(file(words.get(0)));
        }
    }

    /**
     * Gives each changed probe its old output, and drops that of removed probes. Commands are repeated, because one probe's
     * output can lead to another probe.
     */
    static Recording carryOver(String name, Recording old, Path directory) {
        Recording recording = old;
        Set<String> carried = new HashSet<>();
        Set<String> used = new HashSet<>();
        for (String command : COMMANDS) {
            Set<String> missing;
            do {
                Replay replay = new Replay(name, recording, directory);
                missing = replay.missingFor(command.split(" "));
                used.addAll(replay.used());
                for (String key : missing) {
                    assertThat(carried.add(key))
                            .as("every node needs old output for %s", key)
                            .isTrue();
                    recording = recording.carriedOver(key);
                }
            } while (!missing.isEmpty());
        }
        return recording.only(used);
    }

    /** Takes probes from the source, unless their output conflicts with the old recording's addresses, clock or other output. */
    static Recording merge(String name, Recording old, Recording source, List<String> probes, Path directory) {
        Recording merged = old;
        for (String probe : probes) {
            merged = merged.withProbe(probe, source);
        }
        finished(merged);
        assertThat(Anonymizer.addresses(merged))
                .as("the output has addresses that %s lacks; record all probes", name)
                .isSubsetOf(Anonymizer.addresses(old));
        Set<String> readers = Catalogue.ALL.stream()
                .filter(check -> check.probe(Policies.builtIn().base())
                        .commands()
                        .anyMatch(command -> probes.contains(command.name())))
                .map(Check::id)
                .collect(Collectors.toSet());
        Function<Recording, List<String>> affected =
                recording -> results(new Replay(name, recording, directory)).stream()
                        .filter(result -> readers.contains(result.substring(result.indexOf(' ') + 1)))
                        .toList();
        assertThat(affected.apply(merged))
                .as("the clock or the other output of %s changes the results; record more probes", name)
                .containsExactlyInAnyOrderElementsOf(affected.apply(source));
        return merged;
    }

    /**
     * Takes probes from the container lab, with the addresses of the recording's members. The lab's nodes differ too much
     * for the comparisons of {@link #merge}. Current output of Proxmox VE is never replaced.
     */
    static Recording supply(Recording old, Recording lab, List<String> probes) {
        Recording source = Anonymizer.withMembersOf(old, lab);
        Recording supplied = old;
        for (String probe : probes) {
            boolean isMarked = Recording.isMarked(old.probeOrigins().getOrDefault(probe, old.origin()));
            if (!lab.keys(probe).isEmpty() && (isMarked || !old.keys(probe).containsAll(lab.keys(probe)))) {
                supplied = supplied.withProbe(probe, source);
            }
        }
        return finished(supplied);
    }

    /** Refuses the partial output of a probe that was killed at its time limit, which a loaded machine causes. */
    private static Recording finished(Recording recording) {
        assertThat(recording.nodes().values().stream()
                        .flatMap(node -> node.probes().entrySet().stream())
                        .filter(probe ->
                                List.of(124, 137).contains(probe.getValue().status()))
                        .map(Map.Entry::getKey))
                .as("probes that timed out; record again when the nodes are idle")
                .isEmpty();
        return recording;
    }

    private static Path file(String name) {
        return Recording.DIRECTORY.resolve(name + ".json");
    }

    private static void recordLab(Release release, String prefix, List<String> probes, Path directory)
            throws IOException, InterruptedException {
        try (RealCluster cluster = RealCluster.start(3, release)) {
            cluster.harden();
            // The policy of a replay does not approve these accounts.
            cluster.onEveryNode(node -> node.sh("userdel carl && userdel noisy"));
            Path inventory = Files.writeString(directory.resolve("lab.yml"), cluster.inventory("ops"));
            Path config = Files.writeString(
                    directory.resolve("ssh_config"),
                    "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(cluster.knownHosts()));
            List<String> options = List.of("-i", inventory.toString(), "-F", config.toString());
            String origin = "%s (%s), with stand-ins for Proxmox VE".formatted(Recording.LAB, release.codename());
            String healthy = prefix + "-healthy";
            Recording lab = read(healthy, origin, options);
            assertThat(probes)
                    .as("the probes that a scan of the lab or a framework runs")
                    .allMatch(probe -> !lab.keys(probe).isEmpty()
                            || RecordedFacts.COMMANDS.stream()
                                    .anyMatch(command -> command.name().equals(probe)));
            supply(Recording.named(healthy), lab, probes).write(file(healthy));

            List<String> shell =
                    List.of("docker", "exec", "-i", cluster.nodes().getFirst().containerId(), "sh");
            for (String name : List.of(prefix + "-installed", prefix + "-fixed")) {
                RecordedFacts facts = RecordedFacts.named(name);
                for (ProbeCommand command : RecordedFacts.COMMANDS) {
                    if (probes.contains(command.name()) && !facts.isGenuine(command)) {
                        facts.record(command, origin, shell);
                    }
                }
            }

            String faults = Files.readString(Recording.DIRECTORY.resolve("faults.sh"));
            cluster.nodes().forEach(node -> node.sh(faults));
            String faulty = prefix + "-faulty";
            supply(Recording.named(faulty), read(faulty, origin, options), probes)
                    .write(file(faulty));
        }
    }

    /** Always runs every probe, because the anonymizer learns the names from their output. */
    private static Recording read(String name, String origin, List<String> options) {
        Recording.requireOrigin(name, origin);
        NavigableMap<String, Recording.Node> nodes = new ConcurrentSkipListMap<>();
        try (TemporaryDirectory directory = TemporaryDirectory.create()) {
            Program program = new Program(directory.path(), ssh -> new Recorder(ssh.get(), nodes), Clock.systemUTC());
            Instant started = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            for (String command : COMMANDS) {
                Invocation run = program.run(Stream.concat(Stream.of(command.split(" ")), options.stream())
                        .toList());
                assertThat(run.code()).as("%s: %s", command, run.err()).isIn(0, 1, 3);
                assertThat(nodes)
                        .as("three nodes must respond: %s%s", run.out(), run.err())
                        .hasSize(3);
            }
            Recording original = new Recording(origin, started, nodes);
            Recording recording = Anonymizer.anonymize(original);
            assertThat(results(new Replay(name, recording, directory.path())))
                    .as("the results after names, addresses and keys were replaced")
                    .containsExactlyInAnyOrderElementsOf(results(new Replay(name, original, directory.path())));
            return recording;
        }
    }

    /** Status and check of each finding; the nodes' names differ. */
    private static List<String> results(Replay replay) {
        Invocation scan = replay.run(COMMANDS.getFirst().split(" "));
        return Stream.of("pass", "fail", "unknown", "skip")
                .flatMap(status -> scan.with(status).stream().map(found -> status + found.replaceAll(".* ", " ")))
                .toList();
    }
}
