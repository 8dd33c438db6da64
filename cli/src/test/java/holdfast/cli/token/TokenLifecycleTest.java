package holdfast.cli.token;

import static holdfast.cli.token.TokenNodes.output;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code token create --with-user}, {@code rotate --due} and {@code leaks} on simulated nodes. */
@Tag("integration")
final class TokenLifecycleTest extends OwnState {

    private static final String ID = "power@pve!ups";
    private static final String USERS = "/etc/pve/user.cfg";

    @BeforeAll
    static void requirePerl() {
        TokenNodes.assumePerl();
    }

    private static String[] create(String id, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "create",
                id,
                "--with-user",
                "--privileges",
                "VM.Audit,VM.PowerMgmt",
                "--path",
                "/vms",
                "--owner",
                "ops",
                "--purpose",
                "UPS"));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private static void undo(SimulatedCluster cluster) {
        List<String> words = new ArrayList<>(List.of("undo", "last", "--yes"));
        words.addAll(TokenNodes.with(cluster));
        Invocation result = Program.of(cluster).run(words);
        assertThat(result.code()).as(result.out() + result.err()).isZero();
    }

    @Test
    @Tag("exhaustive")
    void userAndRoleAreCreatedRolledBackAndUndone() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, create(ID, "--check"));
            output(cluster, 4, create(ID, "--yes", "--secret-command", "exit 1"));
            assertThat(cluster.node(1).read(USERS)).doesNotContain("power");

            assertThat(output(cluster, 0, create(ID, "--yes", "--secret-file", file("one"))))
                    .contains("status 200", "status 403");
            assertThat(cluster.node(1).read(USERS)).contains("user:power@pve:", "role:token-power-pve-ups:");
            undo(cluster);
            assertThat(cluster.node(1).read(USERS)).doesNotContain("power");
        }
    }

    @Test
    @Tag("exhaustive")
    void undoRefusesATokenWhoseUseCannotBeRuledOut() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            output(cluster, 0, create(ID, "--yes", "--secret-file", file("one")));
            cluster.node(2).without("/var/log/pveproxy/access.log");
            List<String> words = new ArrayList<>(List.of("undo", "last", "--yes"));
            words.addAll(TokenNodes.with(cluster));

            Invocation refused = Program.of(cluster).run(words);
            assertThat(refused.code()).as(refused.out()).isEqualTo(1);
            assertThat(refused.out()).contains("pve2", "--revoke");
            assertThat(cluster.node(1).read(USERS)).contains(ID);

            words.add("--revoke");
            assertThat(Program.of(cluster).run(words).code()).isZero();
            assertThat(cluster.node(1).read(USERS)).doesNotContain(ID);
        }
    }

    @Test
    @Tag("exhaustive")
    void undoKeepsWhatItDidNotCreate() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, create(ID, "--yes", "--secret-file", file("one")));
            cluster.share(
                    USERS,
                    cluster.node(1).read(USERS)
                            + "acl:1:/storage:power@pve:PVEAuditor:\nacl:1:/vms/100:olga.operator@pve:token-power-pve-ups:\n");
            undo(cluster);
            assertThat(cluster.node(1).read(USERS))
                    .contains("user:power@pve:", "role:token-power-pve-ups:", "/storage:power@pve")
                    .doesNotContain(ID, "/vms:power@pve");
        }
    }

    @Test
    @Tag("exhaustive")
    void undoKeepsTheEntryForANewerToken() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, create(ID, "--yes", "--secret-file", file("one")));
            cluster.share(USERS, cluster.node(1).read(USERS) + "token:power@pve!second:0:1::\n");
            undo(cluster);
            assertThat(cluster.node(1).read(USERS)).contains("/vms:power@pve:").doesNotContain(ID);
        }
    }

    @Test
    @Tag("exhaustive")
    void unsafeUsersAndLostQuorumAreRefused() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            cluster.share(USERS, cluster.node(1).read(USERS) + "acl:1:/:gone@pve:Administrator:\n");
            output(cluster, 4, create("gone@pve!ups", "--check"));
            output(cluster, 4, create("power@pam!ups", "--check"));
            assertThat(output(cluster, 4, create("jørn@pve!ups", "--check"))).contains("ASCII");
            cluster.partition(cluster.node(1));
            output(cluster, 4, create(ID, "--check"));
        }
    }

    @Test
    void dueTokenIsRotatedOnceAndItsLeakIsFound() throws IOException, InterruptedException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, create(ID, "--yes", "--secret-file", file("one")));
            cluster.share(
                    USERS, cluster.node(1).read(USERS).replaceAll("(purpose=UPS created=)[0-9-]+", "$12020-01-01"));
            output(cluster, 2, "rotate", "--due", "--secret-file", file("two"));
            String[] due = {"rotate", "--due", "--yes", "--secret-dir", directory.toString()};
            assertThat(output(cluster, 0, due)).contains("created " + ID + "-r2");
            assertThat(output(cluster, 1, due)).contains(ID + "-r2").doesNotContain("-r3");

            String secret =
                    Files.readString(directory.resolve(ID + "-r2.secret")).strip();
            Path logs = Files.createDirectory(directory.resolve("logs"));
            Files.writeString(logs.resolve("old"), "ci@pve!gone=" + UUID.randomUUID());
            Files.createSymbolicLink(logs.resolve("loop"), directory);
            assertThat(output(cluster, 0, "leaks", logs.toString())).contains("ci@pve!gone");
            Path clone = directory.resolve("clone");
            assertThat(new ProcessBuilder("git", "init", "-q", clone.toString())
                            .start()
                            .waitFor())
                    .isZero();
            Files.writeString(clone.resolve(".git/shallow"), "");
            assertThat(output(cluster, 3, "leaks", clone.toString())).contains("--unshallow");
            Files.write(logs.resolve("cut.gz"), new byte[] {0x1f, (byte) 0x8b, 8, 0});
            assertThat(output(cluster, 3, "leaks", logs.toString())).contains("cut.gz");
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(logs.resolve(secret + ".gz")))) {
                out.write(("\nsecret: " + secret).getBytes(UTF_16LE));
            }
            cluster.node(1).record();
            assertThat(output(cluster, 1, "leaks", logs.toString()))
                    .contains("LIVE " + ID + "-r2 on", ".gz:2")
                    .containsPattern("holdfast token revoke '" + ID + "-r2'.* -i ")
                    .doesNotContain(secret);
            assertThat(cluster.node(1).exchanges())
                    .isNotEmpty()
                    .noneMatch(exchange -> (exchange.line() + exchange.input() + exchange.printed()).contains(secret));
        }
    }
}
