package holdfast.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.GoldenTest;
import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.model.access.TemporaryRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code holdfast access export} and {@code diff} on a recorded cluster, and on fleets of simulated nodes. */
final class AccessDiffCommandTest {

    @TempDir
    Path files;

    private Path adopt(Replay cluster, String name) {
        Path list = files.resolve(name);
        return written(list, AccessNodes.access(cluster, "export", "-o", list.toString()));
    }

    private Path adopt(SimulatedCluster cluster, String name) {
        Path list = files.resolve(name);
        return written(list, AccessNodes.access(cluster, "export", "-o", list.toString()));
    }

    private static Path written(Path list, Invocation run) {
        assertThat(run.code()).as(run.out() + run.err()).isZero();
        assertThat(run.err()).contains("wrote " + list);
        return list;
    }

    @Test
    void exportedListHasNoDifferences() throws IOException {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        for (String name : List.of("access.yml", "access.json")) {
            Path list = adopt(cluster, name);
            Invocation run = AccessNodes.access(cluster, "diff", "--policy", list.toString());
            assertThat(run.code()).as(run.out() + run.err()).isZero();
            assertThat(run.out()).contains("cluster recorded", "matches the access list");
        }
        String yaml = Files.readString(files.resolve("access.yml"));
        GoldenTest.compare(
                "access-export",
                0,
                yaml.replaceAll("holdfast access export at \\S+", "holdfast access export at <time>."));
    }

    @Test
    void everyDifferenceIsReported() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        Path list = adopt(cluster, "access.yml");
        AccessNodes.with(
                cluster,
                AccessNodes.USER_CFG
                        .replace("user:carol@pve:0:", "user:carol@pve:1:")
                        .replace("token:ci@pve!deploy:1893456000:1", "token:ci@pve!deploy:0:0")
                        .replace("group:admins:alice@pve:", "group:admins:alice@pve,bob@pve:")
                        .replace("acl:1:/storage:bob@pve:Backup:\n", "acl:1:/access:bob@pve:PVEUserAdmin:\n")
                        .replace("VM.Backup,", "VM.Backup,Sys.Modify,"));
        Invocation run = AccessNodes.access(cluster, "diff", "--policy", list.toString());
        GoldenTest.compare("access-diff", run.code(), run.out());
        JsonNode report =
                AccessNodes.json(AccessNodes.access(cluster, "diff", "--policy", list.toString(), "--format", "json"));
        assertThat(report.get("clusters").get(0).get("differences")).hasSize(6);
        Invocation csv = AccessNodes.access(cluster, "diff", "--policy", list.toString(), "--format", "csv");
        assertThat(csv.code()).isEqualTo(1);
        assertThat(csv.out().lines()).hasSize(7);
    }

    @Test
    void listCanBeInSeparatePolicyFile() throws IOException {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1");
        Path list = adopt(cluster, "access.yml");
        Path policy =
                Files.writeString(files.resolve("policy.yml"), "access: { root_days: 3 }\ntime: { max_skew_ms: 7 }\n");
        Invocation run =
                AccessNodes.access(cluster, "diff", "--policy", policy.toString(), "--policy", list.toString());
        assertThat(run.code()).as(run.err()).isZero();
        Path broken = Files.writeString(files.resolve("broken.yml"), "access: { root_dayz: 3 }\n");
        Path other = Files.writeString(files.resolve("other.yml"), "tyme: {}\n");
        Invocation wrong =
                AccessNodes.access(cluster, "diff", "--policy", broken.toString(), "--policy", other.toString());
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.err())
                .contains("broken.yml:1:", "did you mean root_days?", "other.yml:1:", "did you mean time?");
    }

    /** A second export retains the token metadata in the list, which takes precedence over the token's comment. */
    @Test
    void exportRetainsTokenMetadata() throws IOException {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1");
        Path list = adopt(cluster, "access.yml");
        Files.writeString(
                list,
                Files.readString(list)
                        .replace(
                                "alice@pve!laptop,",
                                "alice@pve!laptop, owner: alice, in_use: true, rotated: 2026-11-01, scope: [/vms],")
                        .replace("purpose: \"nightly deploy\"", "purpose: other"));
        Invocation again = AccessNodes.access(cluster, "export", "--policy", list.toString());
        assertThat(again.code()).as(again.err()).isZero();
        assertThat(again.out())
                .contains(
                        "- { id: alice@pve!laptop, owner: alice, scope: [/vms], rotated: 2026-11-01, privilege_separation: false, in_use: true }",
                        "purpose: other");
    }

    @Test
    @Tag("integration")
    void missingListExplainsHowToCreateOne() throws IOException {
        Invocation none = Invocation.of("access", "diff", "-i", "192.0.2.1,");
        assertThat(none.code()).isEqualTo(2);
        assertThat(none.err()).contains("no access list", "holdfast access export -i INVENTORY -o access.yml");
        try (SimulatedCluster fleet = AccessNodes.with(SimulatedCluster.fleet(1, 1), AccessNodes.USER_CFG)) {
            Path list = files.resolve("one.yml");
            assertThat(AccessNodes.access(fleet, "export", "-l", "c1n1", "-o", list.toString())
                            .code())
                    .isZero();
            Invocation run = AccessNodes.access(fleet, "diff", "--policy", list.toString());
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err()).contains("the policy has no access list for c2n1");
            assertThat(run.out()).contains("matches the access list", "the policy has no access list for this cluster");
        }
    }

    @Test
    @Tag("integration")
    @Tag("exhaustive")
    void unknownClusterIsNeitherMatchedNorExported() throws IOException {
        try (SimulatedCluster fleet = AccessNodes.with(SimulatedCluster.fleet(3, 1), AccessNodes.USER_CFG)) {
            Path list = adopt(fleet, "access.yml");
            fleet.node(4).fault(new Fault.HangInAuthentication());
            Invocation run = AccessNodes.access(fleet, "diff", "--policy", list.toString());
            assertThat(run.code()).isEqualTo(3);
            assertThat(run.out()).contains("c2n1");
            fleet.node(3).file("/etc/pve/user.cfg", "");
            Invocation export = AccessNodes.access(fleet, "export");
            assertThat(export.code()).isEqualTo(3);
            assertThat(export.out()).isEmpty();
            assertThat(export.err()).contains("c1n3", "user.cfg");
            assertThat(AccessNodes.access(fleet, "diff", "--policy", list.toString())
                            .code())
                    .isEqualTo(3);
        }
    }

    @Test
    @Tag("integration")
    void clustersWithSameNameAreDistinguishedByCa() throws IOException {
        try (SimulatedCluster one = AccessNodes.with(SimulatedCluster.start(1), AccessNodes.USER_CFG);
                SimulatedCluster two = AccessNodes.with(SimulatedCluster.start(1), "user:eve@pve:1:0::::::\n")) {
            Path inventory = Files.writeString(
                    files.resolve("both.yml"),
                    Files.readString(one.inventory())
                            + Files.readString(two.inventory())
                                    .replaceFirst("(?s)^.*?  hosts:\n", "")
                                    .replace("pve1:", "other:"));
            Path config = Files.writeString(
                    files.resolve("ssh_config"),
                    Files.readString(one.sshConfig()).replaceFirst("(?s)Host \\*.*", "")
                            + Files.readString(two.sshConfig())
                                    .replaceFirst("Host pve1[^\n]*", "Host other")
                                    .replaceFirst("(?s)Host \\*.*", "")
                            + "Host *\n    User root\n    IdentitiesOnly yes\n    IdentityAgent none\n    GlobalKnownHostsFile /dev/null\n"
                            + "    UserKnownHostsFile %s %s\n    IdentityFile %s\n    IdentityFile %s\n"
                                    .formatted(
                                            one.directory().resolve("known_hosts"),
                                            two.directory().resolve("known_hosts"),
                                            one.directory().resolve("id_ed25519"),
                                            two.directory().resolve("id_ed25519")));
            Path list = files.resolve("access.yml");
            Invocation run = Invocation.of(
                    "access", "export", "-i", inventory.toString(), "-F", config.toString(), "-o", list.toString());
            assertThat(run.code()).as(run.out() + run.err()).isZero();
            assertThat(Files.readString(list)
                            .lines()
                            .filter(line -> line.matches("    - cluster: \"?ca-key:[0-9a-f]{64}\"?")))
                    .hasSize(2);
            Invocation diff = Invocation.of(
                    "access", "diff", "-i", inventory.toString(), "-F", config.toString(), "--policy", list.toString());
            assertThat(diff.code()).as(diff.out() + diff.err()).isZero();
        }
    }

    @Test
    @Tag("integration")
    void exportOmitsSecretsAndPersonalData() throws IOException {
        try (SimulatedCluster cluster = AccessNodes.with(SimulatedCluster.start(1), AccessNodes.USER_CFG)) {
            cluster.share("/etc/pve/priv/token.cfg", "ci@pve!deploy 00000000-1111-2222-3333-444444444444\n");
            Invocation run = AccessNodes.access(cluster, "export");
            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.out())
                    .contains("alice@pve")
                    .doesNotContain("44444444", "Alice", "alice@example.com", "spring");
        }
    }

    /** One line can name many subjects and roles, so a list can be larger than its user.cfg. */
    @Test
    void oversizedExportIsNotWritten() {
        StringBuilder users = new StringBuilder();
        String all = IntStream.range(0, 400)
                .mapToObj(user -> "a-rather-long-name-%d@pve".formatted(user))
                .peek(user -> users.append("user:%s:1:0::::::\n".formatted(user)))
                .collect(Collectors.joining(","));
        for (int i = 0; i < 60; i++) {
            users.append("acl:1:/vms/%d:%s:PVEVMUser:\n".formatted(100 + i, all));
        }
        Replay cluster = AccessNodes.recorded(files, users.toString()).only("pve1");
        Path list = files.resolve("access.yml");
        Invocation run = AccessNodes.access(cluster, "export", "-o", list.toString());
        assertThat(run.code()).isEqualTo(3);
        assertThat(run.err()).contains("nothing was written", "export one cluster at a time");
        assertThat(list).doesNotExist();
    }

    @Test
    void existingFileIsNotOverwrittenWithoutForce() throws IOException {
        Path there = Files.writeString(files.resolve("access.yml"), "mine");
        Invocation run = Invocation.of("access", "export", "-i", "192.0.2.1,", "-o", there.toString());
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("use --force to overwrite it");
        Invocation json = Invocation.of(
                "access",
                "export",
                "-i",
                "192.0.2.1,",
                "--format",
                "yaml",
                "-o",
                files.resolve("a.json").toString());
        assertThat(json.code()).isEqualTo(2);
        assertThat(json.err()).contains("is read as JSON");
    }

    @Test
    void activeGrantIsNotedButIsNoDifference() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        Path list = adopt(cluster, "access.yml");
        Map.of(Duration.ofHours(2), 0, Duration.ofHours(-2), 1, Duration.ofDays(40), 1)
                .forEach((left, code) -> {
                    String role = TemporaryRole.of(
                                    cluster.program().clock().instant().plus(left), "R", "x", "3f9c01ab")
                            .name();
                    AccessNodes.with(
                            cluster,
                            AccessNodes.USER_CFG + "role:%1$s:VM.Audit:\nacl:1:/vms:bob@pve:%1$s:\n".formatted(role));
                    Invocation run = AccessNodes.access(cluster, "diff", "--policy", list.toString());
                    assertThat(run.code()).as(run.out()).isEqualTo(code);
                    assertThat(run.out()).contains("3f9c01ab", "bob@pve");
                });
    }
}
