package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.TemporaryDirectory;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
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
    void record(@TempDir Path directory) throws IOException {
        List<String> words =
                System.getenv().getOrDefault("RECORD_ARGUMENTS", "").lines().toList();
        if (words.isEmpty()) {
            recordLab(Release.BOOKWORM, Replay.PVE8, Replay.PVE8_FAULTY, directory);
            recordLab(Release.TRIXIE, Replay.PVE9, Replay.PVE9_FAULTY, directory);
        } else {
            record(words.get(0), words.get(1), words.subList(2, words.size()));
        }
    }

    private static void recordLab(Release release, String healthy, String faulty, Path directory) throws IOException {
        try (RealCluster cluster = RealCluster.start(3, release)) {
            cluster.harden();
            // The policy of a replay does not approve these accounts.
            cluster.onEveryNode(node -> node.sh("userdel carl && userdel noisy"));
            Path inventory = Files.writeString(directory.resolve("lab.yml"), cluster.inventory("ops"));
            Path config = Files.writeString(
                    directory.resolve("ssh_config"),
                    "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(cluster.knownHosts()));
            List<String> options = List.of("-i", inventory.toString(), "-F", config.toString());
            String origin = "container lab (%s), with stand-ins for Proxmox VE".formatted(release.codename());
            record(healthy, origin, options);
            String faults = Files.readString(Recording.DIRECTORY.resolve("faults.sh"));
            cluster.nodes().forEach(node -> node.sh(faults));
            record(faulty, origin, options);
        }
    }

    private static void record(String name, String origin, List<String> options) {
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
            recording.write(Recording.DIRECTORY.resolve(name + ".json"));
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
