package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code access grant} and {@code access offboard}. A simulated node answers every session with status 200, which the verification must detect (exit code 5). */
class AccessChangeTest {

    private static final String USER_CFG = "/etc/pve/user.cfg";
    private static final String GRANT = "access grant olga.operator@pve PVEVMAdmin /vms --for 2h --why INC-1 --yes";
    private static final String KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB";

    @TempDir
    Path files;

    private static SimulatedCluster start(int size) throws IOException {
        TokenNodes.assumePerl();
        return TokenNodes.start(size);
    }

    private static String run(SimulatedCluster cluster, int code, String line) {
        return run(Program.of(cluster), cluster, code, line);
    }

    private static String run(Program program, SimulatedCluster cluster, int code, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(TokenNodes.with(cluster));
        Invocation result = program.run(words);
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return (result.out() + result.err()).replaceAll("\\s+", " ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            grant a@pve PVEAuditor / --for 1m --why x    | between 2m and 30d
            grant a@pve PVEAuditor / --for 1h --why=     | --why must be one line
            grant a@pve!t PVEAuditor / --for 1h --why x  | not a valid user
            grant a@pve Rôle / --for 1h --why x          | not a valid role
            offboard a,b@pve                             | not a valid user
            offboard root@pam                            | needed for emergencies
            offboard a@pve --linux-user 0                | not a valid name
            offboard a@pve --ssh-key /etc/passwd         | must contain only public keys
            offboard a@pve --ssh-key SHA256:abc          | not a complete fingerprint
            """)
    void invalidArgumentsAreRejectedBeforeConnecting(String line, String message) {
        Invocation result = Invocation.of(("access " + line + " --yes -i nowhere.invalid,").split(" "));
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains(message).doesNotContain("root:x");
    }

    @Test
    @Tag("integration")
    void offboardingRefusesToLockOut() throws IOException {
        try (SimulatedCluster cluster = start(1)) {
            String users = "user:root@pam:0:0::::::\nuser:a@pve:1:0::::::\nacl:1:/:a@pve:Administrator:\n";
            cluster.share(USER_CFG, users);
            Path policy = Files.writeString(files.resolve("policy.yml"), "sshd: { break_glass: [rescue] }\n");
            assertThat(run(
                            cluster,
                            1,
                            "access offboard a@pve --linux-user ops --linux-user rescue --yes --policy " + policy))
                    .contains(
                            "last administrator", "holdfast is using the account ops", "rescue is a break-glass user");
            assertThat(cluster.nodes().getFirst().read(USER_CFG)).isEqualTo(users);

            SimulatedNode node = cluster.nodes().getFirst();
            node.file("/etc/passwd", node.read("/etc/passwd") + "a:x:1500:1500::/home/a:/bin/bash\n");
            node.file("/etc/shadow", node.read("/etc/shadow") + "a:!:20000:0:99999:7:::\n");
            cluster.share(USER_CFG, users + "user:a@pam:1:0::::::\nacl:1:/:a@pam:Administrator:\n");
            assertThat(run(cluster, 1, "access offboard a@pve --linux-user a --yes"))
                    .contains("last administrator");
            cluster.share(USER_CFG, "user:root@pam:1:0::::::\nuser:a@pve:0:0::::::\nuser:a@pam:1:0::::::\n");
            assertThat(run(cluster, 1, "access offboard typo@pve --linux-user a --yes"))
                    .contains("no selected cluster has");
            assertThat(run(cluster, 1, "access offboard a@pve --linux-user a --check"))
                    .contains("a@pam stays enabled");
        }
    }

    @Test
    @Tag("exhaustive")
    void grantInstallsATimerOnEveryMemberAndUndoRemovesIt() throws IOException {
        try (SimulatedCluster cluster = start(2)) {
            SimulatedNode second = cluster.nodes().getLast();
            assertThat(run(cluster, 5, GRANT)).contains("FAILED", "403", "/vms", "holdfast undo");
            assertThat(second.read(USER_CFG)).containsPattern("acl:1:/vms:olga.operator@pve:holdfast-until-.*-INC-1-");
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.snapshot().keySet())
                            .anyMatch(path -> path.contains("system/holdfast-grant-")));
            run(cluster, 0, "undo last --yes");
            assertThat(second.read(USER_CFG)).doesNotContain("holdfast-until").contains("@operators:PVEVMUser");
            assertThat(second.snapshot().keySet()).noneMatch(path -> path.contains("holdfast-grants"));
        }
    }

    @Test
    @Tag("exhaustive")
    void grantIsRefusedUnlessItWillEndOnTime() throws IOException {
        try (SimulatedCluster cluster = start(3)) {
            String before = cluster.nodes().getFirst().read(USER_CFG);
            Program usual = Program.of(cluster);
            Program late =
                    new Program(usual.state(), usual.connector(), Clock.offset(usual.clock(), Duration.ofMinutes(5)));
            assertThat(run(late, cluster, 1, GRANT)).contains("behind this machine's");
            assertThat(run(cluster, 1, GRANT + " -l pve1")).contains("pve2");
            assertThat(run(cluster, 1, GRANT.replace("olga", "ølga"))).contains("ølga.operator@pve");
            cluster.stopCorosync(cluster.nodes().get(1), cluster.nodes().get(2));
            run(cluster, 3, GRANT);
            run(cluster, 3, "access offboard olga.operator@pve --yes");
            assertThat(cluster.nodes().getFirst().read(USER_CFG)).isEqualTo(before);
        }
    }

    @Test
    @Tag("exhaustive")
    void offboardingCanBeRepeatedAndUndoneExceptForTokens() throws IOException {
        try (SimulatedCluster cluster = start(1)) {
            SimulatedNode node = cluster.nodes().getFirst();
            cluster.share(USER_CFG, node.read(USER_CFG).replace("group:operators:", "group:operators:monitoring@pve,"));
            cluster.share("/etc/pve/notifications.cfg", "sendmail: mail\n\tmailto-user monitoring@pve\n");
            node.file("/etc/passwd", node.read("/etc/passwd") + "mona:x:1500:1500::/home/mona:/bin/bash\n");
            node.file("/etc/shadow", node.read("/etc/shadow") + "mona:!:20000:0:99999:7::99999:\n");
            String log = "/var/log/pveproxy/access.log";
            String call =
                    "::ffff:127.0.0.1 - monitoring@pve!metrics [01/10/2026:12:00:00 +0000] \"GET /api2/json/%s HTTP/1.1\" 200 9\n";
            node.file(log, call.formatted("version"));
            assertThat(run(cluster, 0, "access offboard monitoring@pve --check"))
                    .contains("irreversible")
                    .doesNotContain("safe:", "127.0.0.1");
            node.file(log, call.formatted("nodes"));
            String line = "access offboard monitoring@pve --linux-user mona --yes";
            assertThat(run(cluster, 5, line))
                    .contains("401", "2026-10-01", "127.0.0.1", "monitoring@pve!metrics", "mail");
            assertThat(node.read(USER_CFG).lines().filter(one -> one.contains("monitoring")))
                    .singleElement()
                    .matches(one -> one.startsWith("user:monitoring@pve:0:"));
            assertThat(node.read("/etc/shadow")).contains("mona:!:20000:0:99999:7::1:");
            run(cluster, 5, line);
            run(cluster, 0, "undo last --yes");
            assertThat(node.read(USER_CFG))
                    .contains("user:monitoring@pve:1:", "group:operators:monitoring@pve", ":monitoring@pve:PVEAuditor")
                    .doesNotContain("!metrics");
            assertThat(node.read("/etc/shadow")).contains("mona:!:20000:0:99999:7::99999:");
            run(cluster, 1, "access offboard mointoring@pve --yes");
        }
    }

    @Test
    @Tag("exhaustive")
    void offboardingRemovesOnlyTheLinesOfTheKey() throws IOException {
        try (SimulatedCluster cluster = start(1)) {
            String path = "/home/ops/.ssh/authorized_keys";
            SimulatedNode node = cluster.nodes().getFirst();
            node.file(path, "# %1$s\nno-pty\t%1$s laptop\nssh-rsa AAAA other\n".formatted(KEY));
            Path key = Files.writeString(files.resolve("olga.pub"), KEY + " olga\n");
            assertThat(run(cluster, 0, "access offboard olga.operator@pve --check --diff --ssh-key " + key))
                    .contains("-no-pty ssh-ed25519")
                    .doesNotContain("-#", "-ssh-rsa");

            node.file(
                    "/etc/passwd",
                    node.read("/etc/passwd") + "a:x:1500:1500::/home/a:/bin/sh\nb:x:1501:1501::/home/bø:/bin/sh\n");
            node.file("/etc/shadow", node.read("/etc/shadow") + "a:!:20000:0:99999:7:::\n");
            node.file("/home/a/.ssh/authorized_keys", KEY + " expired\n");
            node.file("/home/bø/.ssh/authorized_keys", KEY + "\n");
            assertThat(run(
                            cluster,
                            1,
                            "access offboard olga.operator@pve --linux-user a --check --diff --ssh-key " + key))
                    .contains("-no-pty", "remove the keys from /home/b")
                    .doesNotContain("/home/a/");
        }
    }

    @Test
    @Tag("exhaustive")
    void keysOfMembersDoNotReplaceTheLastKeyOfRoot() throws IOException {
        try (SimulatedCluster cluster = start(1)) {
            String line = "access offboard olga.operator@pve --check --ssh-key %s --policy %s"
                    .formatted(
                            Files.writeString(files.resolve("olga.pub"), KEY + "\n"),
                            Files.writeString(files.resolve("policy.yml"), "sshd: { break_glass: [root] }\n"));
            cluster.share("/etc/pve/priv/authorized_keys", KEY + "\nssh-rsa AAAA root@pve1\n");
            run(cluster, 1, line);
            cluster.share("/etc/pve/priv/authorized_keys", KEY + "\nssh-rsa AAAA root@laptop\n");
            run(cluster, 0, line);
        }
    }

    private static boolean hasTimer(SimulatedNode node) {
        return node.snapshot().keySet().stream().anyMatch(path -> path.contains("holdfast-grants/"));
    }

    @Test
    @Tag("exhaustive")
    void grantAndItsTimersFollowRedoRevokeAndUndo() throws IOException {
        try (SimulatedCluster cluster = start(2)) {
            String entry = "acl:1:/vms:olga.operator@pve:holdfast-until-";
            String id = run(cluster, 5, GRANT).replaceFirst(".*access revoke (\\w+).*", "$1");
            run(cluster, 0, "undo last --yes");
            run(
                    cluster,
                    0,
                    "undo %s --yes"
                            .formatted(Program.of(cluster)
                                    .run("history", "last", "--format", "json")
                                    .json()
                                    .get("id")
                                    .asString()));
            assertThat(cluster.node(2).read(USER_CFG)).contains(entry);
            assertThat(cluster.nodes()).allMatch(AccessChangeTest::hasTimer);

            run(cluster, 0, "access revoke %s --yes".formatted(id));
            assertThat(cluster.node(2).read(USER_CFG)).doesNotContain(entry);
            assertThat(cluster.nodes()).noneMatch(AccessChangeTest::hasTimer);

            run(cluster, 0, "undo last --yes");
            assertThat(cluster.node(2).read(USER_CFG)).contains(entry);
            assertThat(cluster.nodes()).allMatch(AccessChangeTest::hasTimer);
        }
    }

    @Test
    @Tag("integration")
    void grantThatStopsAtALockLeavesNoTimerAndIsListedAsIncomplete() throws IOException {
        try (SimulatedCluster cluster = start(2)) {
            cluster.node(2).file("/var/lib/holdfast/lock", "foreign\n");
            run(cluster, 1, GRANT);
            assertThat(cluster.nodes()).noneMatch(AccessChangeTest::hasTimer);
            assertThat(run(cluster, 0, "history --from-nodes --format json -l pve1"))
                    .contains("\"partly-applied\"", "\"pve2\"");
        }
    }

    @Test
    @Tag("integration")
    void statusListsAnOffboardingUntilItHasReachedEveryNode() throws IOException {
        try (SimulatedCluster cluster = start(2)) {
            for (SimulatedNode node : cluster.nodes()) {
                node.file("/etc/passwd", node.read("/etc/passwd") + "mona:x:1500:1500::/home/mona:/bin/bash\n");
                node.file("/etc/shadow", node.read("/etc/shadow") + "mona:!:20000:0:99999:7::99999:\n");
            }
            String line = "access offboard monitoring@pve --linux-user mona --yes";
            cluster.node(2).file("/var/lib/holdfast/lock", "foreign\n");
            run(cluster, 5, line);
            JsonNode status =
                    Program.of(cluster).run("status", "--format", "json").json();
            assertThat(status.at("/unfinished/0/nodes/0").asString()).isEqualTo("pve2");
            assertThat(status.get("next").asString()).contains(line);

            cluster.node(2).without("/var/lib/holdfast/lock");
            run(cluster, 5, line);
            assertThat(Program.of(cluster)
                            .run("status", "--format", "json")
                            .json()
                            .get("unfinished"))
                    .isEmpty();
        }
    }
}
