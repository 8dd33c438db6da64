package holdfast.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.result.Series;
import holdfast.cli.Invocation;
import holdfast.cli.Launched;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every version must read the history and the journals that each release stored for genuine nodes. */
@Tag("slow")
final class StoredRunsTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private String out(String... words) {
        Invocation run = Program.in(directory).run(words);
        assertThat(run.code())
                .as("%s:%n%s", List.of(words), run.out() + run.err())
                .isZero();
        return run.out();
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.309, 4",
        "0.1.636, 4",
        "0.1.1058, 5",
        "0.1.1218, 5",
        "0.1.1449, 4",
        "0.1.1586, 2",
        "0.1.1762, 2",
        "0.1.1877, 3",
        "0.1.1952, 6",
        "0.1.2110, 5"
    })
    void everyRunIsIntactAndCanBeShown(String release, int journals) throws IOException {
        StoredState.unpack(release + ".zip", directory);
        assertThat(out("history", "verify")).contains("intact");
        List<String> runs = Pattern.compile("\\d{8}T\\d{6}Z-\\w{6}")
                .matcher(out("history"))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        String[] changes =
                Objects.requireNonNull(directory.resolve("runs").toFile().list());
        assertThat(changes).hasSize(journals);
        assertThat(runs).contains(changes).hasSizeGreaterThan(journals);
        for (String run : runs) {
            assertThat(out("history", run)).contains(run);
            assertThat(
                            List.of(changes).contains(run)
                                    ? out("history", run)
                                    : out("report", "show", run, "--format", "json"))
                    .containsPattern("[a-z]+[123]\\b");
        }
        assertThat(out("report", "show", Collections.min(runs), "--since", "approved"))
                .contains("approved");
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.309, 20261217T201109Z-cb97b9",
        "0.1.636, 20261225T232201Z-e3de79",
        "0.1.1058, 20261229T053157Z-ac58a1",
        "0.1.1218, 20261230T124332Z-ed2cc3",
        "0.1.1449, 20270101T000741Z-8911c1",
        "0.1.1586, 20270101T201710Z-23c1bb",
        "0.1.1762, 20270102T121915Z-6e954b",
        "0.1.1877, 20270103T134931Z-f9c4a2",
        "0.1.1952, 20270104T124156Z-4c85e8"
    })
    void undoOrRedoCanBePlanned(String release, String fix) throws IOException, JournalException {
        StoredState.unpack(release + ".zip", directory);
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            RecordedRun run = Program.in(directory).runs().read(fix);
            List<String> nodes = run.planned().values().stream()
                    .map(Entry.Planned::node)
                    .distinct()
                    .sorted()
                    .toList();
            Path inventory = Files.write(
                    directory.resolve("fleet"),
                    nodes.stream()
                            .map(node -> "%s ansible_host=pve%d".formatted(node, nodes.indexOf(node) + 1))
                            .toList());
            for (Entry.Planned planned : run.planned().values()) {
                for (Entry.FileChange file : planned.files()) {
                    file.after()
                            .ifPresent(content -> cluster.node(nodes.indexOf(planned.node()) + 1)
                                    .file(
                                            file.path(),
                                            new String(Base64.getDecoder().decode(content), UTF_8)));
                }
            }
            assertThat(out(
                            "undo",
                            fix,
                            "--check",
                            "--diff",
                            "-i",
                            inventory.toString(),
                            "-F",
                            cluster.sshConfig().toString(),
                            // An undo would otherwise use the key that the run recorded.
                            "--private-key",
                            cluster.directory().resolve("id_ed25519").toString(),
                            "-u",
                            "ops",
                            "-b",
                            "--policy",
                            Files.writeString(directory.resolve("policy.yml"), "profile: enhanced\n")
                                    .toString()))
                    .contains(run.planned().values().stream()
                            .flatMap(planned -> planned.files().stream())
                            .map(file -> file.path())
                            .toList());
        }
    }

    @Test
    @Tag("integration")
    void projectAndItsSavedPlanOpen() throws IOException, InterruptedException {
        StoredState.unpack("0.1.1586.zip", directory.resolve("state"));
        Launched status = Launched.in(directory, "cd state; ", "status", "--format", "json");
        assertThat(status.output()).contains("holdfast-compat-90b691d1", "20270101T201806Z-82a320", "\"prod\"");

        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Path inventory = directory.resolve("state/fleet.yml");
            Files.writeString(
                    inventory,
                    Files.readString(inventory)
                            .replaceAll("127.0.0.1, ansible_port: 222", "pve")
                            .replace(", ansible_ssh_private_key_file: /tmp/bars/id", ""));
            Invocation fix = Program.in(directory.resolve("state"))
                    .run(
                            "fix",
                            "--plan",
                            directory.resolve("state/plan.json").toString(),
                            "--checks=sshd.root-login,sshd.password-authentication,firewall.enabled",
                            "--yes",
                            "-i",
                            inventory.toString(),
                            "--policy",
                            directory.resolve("state/policy.yml").toString(),
                            "-F",
                            cluster.sshConfig().toString());
            // It was saved for other machines, so only the file without their addresses is the same.
            assertThat(fix.code()).as(fix.out() + fix.err()).isEqualTo(1);
            assertThat(fix.out())
                    .contains("machine pve1", "00-holdfast-root-login.conf")
                    .doesNotContain("00-holdfast-password-authentication.conf");
        }
    }

    @Test
    void approvedBaselineKeepsItsConfigurationItems() throws IOException, StoreException {
        StoredState.unpack("0.1.1762.zip", directory);

        assertThat(out("report", "show", "20270102T122011Z-a72122", "--since", "approved"))
                .contains("20270102T122005Z-46b9f3", "guest 101");
        try (Store store =
                Store.open(StoreAddress.of(directory.resolve("history.db").toString()), directory)) {
            String run = store.approved(Series.parse("holdfast-compat-cabed5da"))
                    .orElseThrow()
                    .run();
            String cluster = "3bfc49f39c144007ec6a2abccf914cc491508d2cadf340a2724db7159fd0afba solo1";

            assertThat(store.configBaselines().at(run, cluster).orElseThrow().items())
                    .containsKeys("vm:100", "solo1:/etc/apt/apt.conf.d/76pveconf")
                    .doesNotContainKey("vm:101");
            assertThat(new ApprovedConfigs(store, run)
                            .of(List.of("another-ca solo1"), List.of("solo1"))
                            .orElseThrow()
                            .items())
                    .as("the migration has determined the key of the host, which this release did not store")
                    .containsKey("vm:100");
        }
    }

    @Test
    @Tag("integration")
    void projectAndSavedPlanOfAFirstFixOpen() throws IOException, InterruptedException {
        Path project = directory.resolve("state");
        StoredState.unpack("0.1.1762.zip", project);
        Launched status = Launched.in(directory, "cd state; ", "status", "--format", "json");
        assertThat(status.code()).as(status.output()).isZero();
        assertThat(status.output()).contains("holdfast-compat-cabed5da", "20270102T122011Z-a72122");

        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            Path inventory = project.resolve("fleet.yml");
            Files.writeString(inventory, Files.readString(inventory).replace("172.29.9.17", "pve1"));
            Invocation fix = Program.in(project)
                    .run(
                            "fix",
                            "--plan",
                            project.resolve("plan.json").toString(),
                            "--checks=host.admin-account,sshd.root-login,sshd.password-authentication",
                            "--yes",
                            "-i",
                            inventory.toString(),
                            "--policy",
                            project.resolve("policy.yml").toString(),
                            "-F",
                            cluster.sshConfig().toString());
            // The simulated node already has an account ops. Only that and the unselected checks differ.
            assertThat(fix.code()).as(fix.out() + fix.err()).isEqualTo(1);
            assertThat(fix.out())
                    .contains("0.1.1762", "host.admin-account", "firewall.enabled")
                    .doesNotContain("sshd.root-login", "sshd.password-authentication");
        }
    }

    @Test
    @Tag("integration")
    void editedPolicyAndSavedPlanWithFail2banOpen() throws IOException, InterruptedException {
        Path project = directory.resolve("state");
        StoredState.unpack("0.1.1877.zip", project);
        Launched status = Launched.in(directory, "cd state; ", "status", "--format", "json");
        assertThat(status.code()).as(status.output()).isZero();
        assertThat(status.output()).contains("holdfast-compat-ae504c3d", "20270103T135027Z-78e4a9");

        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            Path inventory = project.resolve("fleet.yml");
            Files.writeString(inventory, Files.readString(inventory).replace("172.17.0.2", "pve1"));
            Invocation fix = Program.in(project)
                    .run(
                            "fix",
                            "--plan",
                            project.resolve("plan.json").toString(),
                            "--checks=sshd.root-login",
                            "--yes",
                            "-i",
                            inventory.toString(),
                            "--policy",
                            project.resolve("policy.yml").toString(),
                            "-F",
                            cluster.sshConfig().toString());
            // The saved plan has more checks, so the comparison names them and changes nothing.
            assertThat(fix.code()).as(fix.out() + fix.err()).isEqualTo(1);
            assertThat(fix.out()).contains("0.1.1877", "host.brute-force", "firewall.enabled");
        }
    }

    @Test
    @Tag("integration")
    void seriesApprovalSavedPlanAndPausedMaintenanceContinue() throws IOException, InterruptedException {
        Path project = directory.resolve("state");
        StoredState.unpack("0.1.1952.zip", project);
        String maintenance = "20270104T124453Z-3516a3";
        Launched status = Launched.in(directory, "cd state; ", "status", "--format", "json");
        assertThat(status.output()).contains("holdfast-compat-445c727e", "20270104T124313Z-3eed6d", maintenance);

        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Path inventory = project.resolve("fleet.yml");
            Files.writeString(
                    inventory, Files.readString(inventory).replace("ansible_host: 10.99.1.1", "ansible_host: pve"));
            Function<String, Invocation> run = line -> Program.in(project)
                    .run("%s -i %s --policy %s -F %s"
                            .formatted(line, inventory, project.resolve("policy.yml"), cluster.sshConfig())
                            .split(" "));

            Invocation scan =
                    run.apply("scan --series holdfast-compat-445c727e -t sshd --since approved --format json");
            assertThat(scan.out())
                    .as(scan.err())
                    .contains("20270104T124306Z-06fb90")
                    // The same policy has the digest that the release has stored for it.
                    .contains("3c45067ea21f541bc6989cbb25541dcffffb3d408a18e18c774fc943a0acf781");

            // The plan was saved for other machines, so the comparison names them and changes nothing.
            Invocation fix = run.apply("fix -t sshd --yes --plan " + project.resolve("plan.json"));
            assertThat(fix.code()).as(fix.out() + fix.err()).isEqualTo(1);
            assertThat(fix.out()).contains("0.1.1952", "sshd.root-login");

            Invocation resume = run.apply("maintain --check --resume " + maintenance);
            assertThat(resume.code()).as(resume.out() + resume.err()).isZero();
            assertThat(resume.out()).contains("ceo2", "noout");
        }
    }
}
