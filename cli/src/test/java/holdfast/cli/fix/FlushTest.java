package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.fix;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change is on disk before it is confirmed, or before its rollback counts as complete. */
@Tag("integration")
final class FlushTest {

    private static final String USERS = "/etc/pve/user.cfg";
    private static final String DATABASE = "/var/lib/pve-cluster/config.db-wal";
    private static final String OUTCOMES = "/var/lib/holdfast/*/outcome";

    /** Logs each flush with the number of outcomes that the node has recorded by then, and the size of a file. */
    private static final String LOGGING = """
            decided=$(ls "$tree"/var/lib/holdfast/*/outcome 2>/dev/null | wc -l)
            size=$(cat "$tree%s" 2>/dev/null | wc -c)
            echo "decided=$decided size=$size $* " | sed "s,$tree,,g" >>"$tree/state/flushes"
            """;

    @TempDir
    private Path directory;

    /** Makes each flush fail that has an argument which ends with the text. */
    private static void failFlush(SimulatedNode node, String ending) {
        node.file(
                "/state/sync",
                "case \"$* \" in *'%s '*) echo 'Input/output error'; exit 1 ;; esac\n".formatted(ending));
    }

    private static SimulatedCluster withUsers(int size) throws IOException {
        TokenNodes.assumePerl();
        return TokenNodes.start(size)
                .share(DATABASE, "")
                .share(USERS, "user:root@pam:1:0::::::\nuser:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1::\n")
                .share("/etc/pve/priv/token.cfg", "ci@pve!run 00000000-0000-4000-8000-000000000000\n");
    }

    private static Invocation run(SimulatedCluster cluster, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(TokenNodes.with(cluster));
        return Program.of(cluster).run(words);
    }

    @Test
    @Tag("quick")
    void whatCommandsWroteIsFlushedBeforeTheConfirmation() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            String rule = "/etc/sudoers.d/holdfast-admin";
            SimulatedNode node = cluster.node(1).file("/state/sync", LOGGING.formatted(rule));
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "host: { admins: [{ name: admin, keys: ['%s'] }] }"
                            .formatted(AdminAccountFixTest.loginKey(cluster)));

            Invocation fixed = fix(cluster, "--checks", "host.admin-account", "--policy", policy.toString());

            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(node.read("/state/flushes"))
                    .containsPattern("decided=0 size=[1-9]\\d* -f / \\n")
                    .containsPattern("decided=1 \\S+ /var/lib/holdfast/[^/ ]+ \\n");
        }
    }

    @Test
    void knownFilesAreFlushedByNameOnEveryMember() throws IOException {
        try (SimulatedCluster cluster = withUsers(2)) {
            cluster.share("/state/sync", LOGGING.formatted(USERS));

            Invocation fixed = fix(cluster, "--checks", "access.token-expiry");

            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            for (SimulatedNode member : cluster.nodes()) {
                assertThat(member.read("/state/flushes"))
                        .contains("decided=0 size=%d %s"
                                .formatted(member.read(USERS).length(), DATABASE))
                        .doesNotContain(" -f ");
            }
        }
    }

    @Test
    void fixIsRolledBackIfAnotherMemberCannotFlushIt() throws IOException {
        try (SimulatedCluster cluster = withUsers(2)) {
            failFlush(cluster.node(2), DATABASE);

            Invocation failed = fix(cluster, "--checks", "access.token-expiry");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out()).containsIgnoringWhitespaces("pve2: Input/output error");
            assertThat(cluster.node(1).read(USERS)).contains("token:ci@pve!run:0:");
        }
    }

    @Test
    void rollbackRestoresTheFilesWithoutAFlushAndLeavesALaterChange() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            SimulatedNode node = cluster.node(1);
            failFlush(node, "/etc/ssh");

            Invocation failed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(5);
            assertThat(node.has(ROOT_LOGIN)).isFalse();
            assertThat(node.read(node.matching(OUTCOMES).getFirst())).isEqualTo("undone\n");
            assertThat(node.matching("/var/lib/holdfast/*/restored")).isEmpty();

            node.without("/state/sync").file(ROOT_LOGIN, "# written later\n");
            FixBench.run(cluster, "undo", "last", "--yes");
            assertThat(node.read(ROOT_LOGIN)).isEqualTo("# written later\n");
        }
    }

    @Test
    void offboardingIsConfirmedAlthoughNothingCanBeFlushed() throws IOException {
        try (SimulatedCluster cluster = withUsers(1)) {
            SimulatedNode node = cluster.node(1);
            failFlush(node, "");

            Invocation offboarded = run(cluster, "access offboard ci@pve --yes --reviewed");

            // A simulated API accepts every session, so the verification decides the exit code here.
            assertThat(offboarded.out()).containsIgnoringWhitespaces("pve1: Input/output error");
            assertThat(node.read(node.matching(OUTCOMES).getFirst())).isEqualTo("confirmed\n");
            assertThat(node.read(USERS)).contains("user:ci@pve:0:").doesNotContain("token:");
        }
    }

    @Test
    void revocationThatCannotBeFlushedStaysAndIsIncomplete() throws IOException {
        try (SimulatedCluster cluster = withUsers(2)) {
            failFlush(cluster.node(2), DATABASE);

            Invocation revoked = run(cluster, "token revoke ci@pve!run --yes");

            assertThat(revoked.code()).as(revoked.out() + revoked.err()).isEqualTo(3);
            assertThat(revoked.out()).containsIgnoringWhitespaces("pve2: Input/output error");
            assertThat(cluster.node(1).read(USERS)).doesNotContain("token:");
        }
    }

    @Test
    void secretOfATokenThatCannotBeFlushedIsNotDelivered() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2).share(DATABASE, "")) {
            failFlush(cluster.node(2), DATABASE);
            Path secret = directory.resolve("secret");

            TokenNodes.output(
                    cluster,
                    4,
                    TokenNodes.create("olga.operator@pve!new", "--yes", "--secret-file", secret.toString()));

            assertThat(secret).doesNotExist();
            assertThat(cluster.node(1).read(USERS)).doesNotContain("!new");
        }
    }
}
