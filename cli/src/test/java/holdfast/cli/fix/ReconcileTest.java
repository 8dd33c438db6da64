package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.testkit.Property;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** holdfast's own files follow the policy and the custom templates on request. */
@Tag("integration")
final class ReconcileTest {
    private static final String TRIES = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";
    private static final String DIFFERS = "differ from the policy";
    private static final String ALL =
            "sshd.max-auth-tries,sshd.root-login,sshd.password-authentication,host.brute-force,logging.retention,backup.cluster-config";

    @TempDir
    private Path directory;

    /** A node as it is installed, after an attack. */
    private static SimulatedCluster newNode() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.start(1);
        long now = Instant.now().getEpochSecond();
        cluster.node(1)
                .file(
                        "/etc/ssh/sshd_config",
                        "Include sshd_config.d/*.conf\nPermitRootLogin yes\nKbdInteractiveAuthentication no\nUsePAM yes\n")
                .without("/etc/ssh/sshd_config.d/00-root.conf")
                .file("/etc/systemd/journald.conf", "[Journal]\nMaxRetentionSec=1day\n")
                .without("/var/lib/holdfast-backup/last")
                .without("/etc/systemd/system/timers.target.wants/holdfast-backup.timer")
                .file("/etc/fail2ban/jail.conf", "")
                .file(
                        "/state/journal",
                        IntStream.range(0, 120)
                                .mapToObj(i ->
                                        "%d.1 pve1 sshd[%d]: Failed password for root from 192.0.2.99 port %d ssh2\n"
                                                .formatted(now - 700 + 5L * i, 900 + i, 40_000 + i))
                                .collect(Collectors.joining()));
        return cluster;
    }

    private Invocation fix(SimulatedCluster cluster, String policy, String checks, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "--checks",
                checks,
                "--policy",
                Files.writeString(directory.resolve("policy.yml"), policy).toString()));
        words.addAll(List.of(more));
        return FixBench.fix(cluster, words.toArray(String[]::new));
    }

    private Invocation tries(SimulatedCluster cluster, int limit, String... more) throws IOException {
        return fix(cluster, "sshd: { max_auth_tries: %d }".formatted(limit), "sshd.max-auth-tries", more);
    }

    private static SortedMap<String, String> ownFiles(SimulatedCluster cluster) {
        SortedMap<String, String> files = FixBench.configuration(cluster.node(1));
        files.keySet().removeIf(path -> !path.matches(".*holdfast[^/]*\\.\\w+|/etc/holdfast/.+"));
        return files;
    }

    @Test
    void looserLimitIsNamedAndAppliedOnlyOnRequest() throws Exception {
        try (SimulatedCluster cluster = newNode()) {
            tries(cluster, 3);
            Invocation plain = tries(cluster, 4, "--detailed-exitcode");
            assertThat(plain.out()).contains(DIFFERS, TRIES, "holdfast fix --reconcile");
            assertThat(plain.code()).isZero();
            assertThat(cluster.node(1).read(TRIES)).contains("MaxAuthTries 3");

            Invocation applied = tries(cluster, 4, "--reconcile");
            assertThat(applied.out())
                    .containsPattern("grants +4 SSH login attempts")
                    .containsPattern("ends +the limit of 3 SSH login attempts");
            assertThat(applied.code()).isZero();
            assertThat(cluster.node(1).read(TRIES)).contains("MaxAuthTries 4");
            assertThat(tries(cluster, 4).out()).doesNotContain(DIFFERS);

            FixBench.run(cluster, "undo", FixBench.journal(applied).id(), "--yes");
            assertThat(cluster.node(1).read(TRIES)).contains("MaxAuthTries 3");
        }
    }

    @Test
    void reconciliationNeedsAPolicy() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            assertThat(FixBench.fix(cluster, "--reconcile").code()).isEqualTo(2);
            assertThat(fix(cluster, "", ALL, "--reconcile").code()).isEqualTo(2);
            assertThat(cluster.node(1).logins()).isZero();
        }
    }

    @Test
    void changedValueIsRefusedUntilItsFileIsNamed() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            tries(cluster, 3);
            cluster.node(1).file(TRIES, "MaxAuthTries 2\n# mine\n");
            Invocation refused = tries(cluster, 4, "--reconcile");
            assertThat(refused.out()).contains("--overwrite " + TRIES);
            assertThat(refused.code()).isEqualTo(1);
            assertThat(cluster.node(1).read(TRIES)).contains("# mine");

            assertThat(tries(cluster, 4, "--reconcile", "--overwrite", TRIES).out())
                    .contains("-MaxAuthTries 2", "-# ***");
            assertThat(cluster.node(1).read(TRIES)).contains("MaxAuthTries 4");
        }
    }

    @Test
    void addedLineSurvivesEveryFixUntilItsFileIsOverwritten() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            tries(cluster, 4);
            cluster.node(1)
                    .file(TRIES, cluster.node(1).read(TRIES).replace("Tries 4", "Tries 9") + "DenyUsers olddev\n");

            Invocation plain = tries(cluster, 3);
            assertThat(plain.code()).as(plain.out()).isZero();
            assertThat(cluster.node(1).read(TRIES)).endsWith(".\nMaxAuthTries 3\nDenyUsers olddev\n");
            assertThat(tries(cluster, 3).out()).startsWith("nothing to change").doesNotContain(DIFFERS);

            assertThat(tries(cluster, 4, "--reconcile").code()).isZero();
            assertThat(cluster.node(1).read(TRIES)).endsWith(".\nMaxAuthTries 4\nDenyUsers olddev\n");

            Invocation removal = tries(cluster, 10, "--reconcile");
            assertThat(removal.out()).contains("--overwrite " + TRIES);
            assertThat(cluster.node(1).read(TRIES)).contains("DenyUsers olddev");

            assertThat(tries(cluster, 3, "--overwrite", TRIES).code()).isZero();
            assertThat(cluster.node(1).read(TRIES)).endsWith(".\nMaxAuthTries 3\n");
        }
    }

    @Test
    void withoutARecordOnlyValuesDifferAndThePlanShowsTheDiff() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            cluster.node(1).file(TRIES, "# An earlier template.\nMaxAuthTries 3\n");
            assertThat(tries(cluster, 3).out()).doesNotContain(DIFFERS);
            assertThat(tries(cluster, 4, "--reconcile", "--check").out()).contains("-# ***", "-MaxAuthTries 3");
        }
    }

    @Test
    void templateIsAppliedAndItsRemovalToo() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            tries(cluster, 3);
            Path templates = directory.resolve("templates");
            Files.writeString(
                    Files.createDirectories(templates.resolve("sshd")).resolve("max-auth-tries.conf.ftl"),
                    "MaxAuthTries ${maxAuthTries}\nLoginGraceTime 20\n");
            assertThat(tries(cluster, 3, "--templates", templates.toString()).out())
                    .contains(TRIES, "--templates " + templates);

            tries(cluster, 3, "--reconcile", "--templates", templates.toString());
            assertThat(cluster.node(1).read(TRIES)).contains("LoginGraceTime");
            assertThat(tries(cluster, 2).out()).containsIgnoringWhitespaces("that this run would drop");
            assertThat(tries(cluster, 2, "--check", "--templates", templates.toString())
                            .out())
                    .doesNotContain("not fixed automatically");
            Files.writeString(
                    templates.resolve("sshd/max-auth-tries.conf.ftl"),
                    "MaxAuthTries ${maxAuthTries}\nLoginGraceTime 120\n");
            assertThat(tries(cluster, 2, "--templates", templates.toString()).out())
                    .containsIgnoringWhitespaces("that this run would drop");
            assertThat(cluster.node(1).read(TRIES)).contains("LoginGraceTime");

            assertThat(tries(cluster, 3, "--reconcile").out())
                    .containsPattern("ends +the settings that the former template");
            assertThat(cluster.node(1).read(TRIES)).doesNotContain("LoginGraceTime");
        }
    }

    @Test
    void failedBackupCheckIsReconciledInOneRun() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            String check = "backup.cluster-config";
            String policy = "backup: { to: 'ops@nas:/%s', keep: %d }";
            fix(cluster, policy.formatted("a", 60), check);

            assertThat(fix(cluster, policy.formatted("b", 14), check).out())
                    .containsIgnoringWhitespaces("still keeps 60 backups");
            assertThat(ownFiles(cluster).toString()).contains("to='ops@nas:/b'\nkeep=60");
            assertThat(fix(cluster, policy.formatted("c", 14), check, "--reconcile")
                            .out())
                    .containsPattern("ends +the retention of 60");
            assertThat(ownFiles(cluster).toString()).contains("to='ops@nas:/c'\nkeep=14");

            Path templates = directory.resolve("templates");
            Files.writeString(
                    Files.createDirectories(templates.resolve("backup")).resolve("holdfast-backup.timer.ftl"),
                    "[Timer]\nOnCalendar=hourly\n");
            fix(cluster, policy.formatted("d", 14), check, "--reconcile", "--templates=" + templates);
            assertThat(ownFiles(cluster).toString()).contains("to='ops@nas:/d'", "OnCalendar=hourly");
            fix(cluster, policy.formatted("e", 14), check);
            assertThat(ownFiles(cluster).toString()).contains("to='ops@nas:/e'", "OnCalendar=hourly");
        }
    }

    @Test
    void rollbackKeepsOnlyTheLimitsThatAreHigherAndTheirFileCanBeReconciled() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            String check = "logging.retention";
            Path templates = directory.resolve("templates");
            Path template =
                    Files.createDirectories(templates.resolve("logging")).resolve("journald.conf.ftl");
            String custom = "--templates=" + templates;

            Files.writeString(template, "[Journal]\nMaxRetentionSec=${days}\nSystemMaxUse=1M\n");
            assertThat(fix(cluster, "logging: { days: 5 }", check, custom).code())
                    .isEqualTo(4);
            assertThat(ownFiles(cluster).toString()).doesNotContain("MaxRetentionSec");

            Files.writeString(template, "[Journal]\nMaxRetentionSec=4day\nSystemMaxUse=1M\n");
            assertThat(fix(cluster, "logging: { days: 5 }", check, custom).code())
                    .isEqualTo(4);
            assertThat(ownFiles(cluster).toString())
                    .contains("MaxRetentionSec=4day")
                    .doesNotContain("SystemMaxUse");

            Invocation lowered = fix(cluster, "logging: { days: 2 }", check, "--reconcile");
            assertThat(lowered.code()).as(lowered.out()).isZero();
            assertThat(ownFiles(cluster).toString()).contains("MaxRetentionSec=2day");
        }
    }

    @Test
    void retentionIsShortenedOnlyByThePolicyItself() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            fix(cluster, "profile: enhanced", "logging.retention");
            SortedMap<String, String> before = ownFiles(cluster);
            Invocation refused = fix(cluster, "profile: baseline", "logging.retention", "--reconcile");
            assertThat(refused.out()).contains("days: DAYS");
            assertThat(refused.code()).isEqualTo(1);
            assertThat(ownFiles(cluster)).isEqualTo(before);

            assertThat(fix(cluster, "logging: { days: 14 }", "logging.retention", "--reconcile")
                            .out())
                    .containsIgnoringWhitespaces("no undo restores");
            assertThat(ownFiles(cluster).toString()).contains("MaxRetentionSec=14day");
        }
    }

    @Test
    void editIsAlsoRefusedIfTheCheckFails() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            tries(cluster, 4);
            cluster.node(1).file(TRIES, "MaxAuthTries 9\n# mine\n");
            assertThat(tries(cluster, 3, "--reconcile").out()).contains("--overwrite " + TRIES);
            assertThat(cluster.node(1).read(TRIES)).contains("# mine");
        }
    }

    @Test
    void rootGetsNoPasswordLoginTogetherWithTheOtherUsers() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            fix(cluster, "sshd: { root_login: prohibit-password }", "sshd.password-authentication");
            SortedMap<String, String> before = ownFiles(cluster);
            String policy = "sshd: { root_login: prohibit-password, password_authentication: true }";
            assertThat(fix(cluster, policy, "sshd.password-authentication", "--reconcile")
                            .code())
                    .isEqualTo(4);
            assertThat(ownFiles(cluster)).isEqualTo(before);

            Invocation both = fix(cluster, policy, "sshd.password-authentication,sshd.root-login", "--reconcile");
            assertThat(both.code()).isZero();
            assertThat(both.out()).containsPattern("ends +the restriction of SSH logins to keys");
            assertThat(ownFiles(cluster)).containsOnlyKeys(FixBench.ROOT_LOGIN);
        }
    }

    @Test
    void rootLoginIsLoosenedOnlyOnRequestAlsoIfTheCheckFails() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            String looser = "sshd: { root_login: prohibit-password, root_login_from: [%s] }";
            fix(cluster, "sshd: { root_login: 'no' }", "sshd.root-login");

            Invocation plain = fix(cluster, looser.formatted("198.51.100.7"), "sshd.root-login");
            assertThat(plain.code()).as(plain.out()).isZero();
            assertThat(cluster.node(1).read(FixBench.ROOT_LOGIN)).contains("\nPermitRootLogin no\n", "198.51.100.7");

            assertThat(fix(cluster, looser.formatted("198.51.100.8"), "sshd.root-login", "--reconcile")
                            .out())
                    .containsPattern("ends +the restriction 'PermitRootLogin no'");
            assertThat(cluster.node(1).read(FixBench.ROOT_LOGIN))
                    .contains("\nPermitRootLogin prohibit-password\n")
                    .doesNotContain("198.51.100.7");
        }
    }

    @Test
    void removedCollectorEndsTheForwarding() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            String path = "/etc/rsyslog.d/00-holdfast-forward.conf";
            cluster.node(1).file(path, "action(type=\"omfwd\" target=\"logs.example.com\")\n");
            assertThat(fix(cluster, "profile: baseline", "logging.forwarding").out())
                    .contains(path, "logs.example.com");
            assertThat(cluster.node(1).has(path)).isTrue();

            assertThat(fix(cluster, "profile: baseline", "logging.forwarding", "--reconcile")
                            .out())
                    .containsPattern("ends +log forwarding to logs.example.com");
            assertThat(cluster.node(1).has(path)).isFalse();
        }
    }

    @Test
    void timeServerThatWasNotMeasuredReplacesNone() throws IOException {
        try (SimulatedCluster cluster = newNode()) {
            String path = "/etc/chrony/sources.d/holdfast.sources";
            cluster.node(1).file(path, "server 192.0.2.1 iburst\n");
            assertThat(fix(cluster, "time: { servers: [] }", "time.synchronized")
                            .out())
                    .doesNotContain(DIFFERS);
            assertThat(fix(cluster, "time: { servers: [127.0.0.1] }", "time.synchronized")
                            .out())
                    .contains("could not be measured");

            // A simulated node cannot measure.
            assertThat(fix(cluster, "time: { servers: [127.0.0.1] }", "time.synchronized", "--reconcile")
                            .code())
                    .isEqualTo(1);
            assertThat(cluster.node(1).read(path)).contains("192.0.2.1");
        }
    }

    @Test
    @Tag("exhaustive")
    void anySequenceOfPoliciesEndsAsANewNode() {
        Property.tries(4).<Integer>forAll(Random::nextInt, seed -> {
            Random random = new Random(seed);
            try (SimulatedCluster old = newNode()) {
                for (int step = 0; step < 4; step++) {
                    String policy = policy(random);
                    String out = fix(old, policy, ALL, "--reconcile").out();
                    try (SimulatedCluster fresh = newNode()) {
                        fix(fresh, policy, ALL);
                        assertThat(ownFiles(old))
                                .as("%s%s", policy, out)
                                .isNotEmpty()
                                .isEqualTo(ownFiles(fresh));
                    }
                    assertThat(fix(old, policy, ALL, "--reconcile").out())
                            .as(policy)
                            .contains("nothing to change");
                    assertThat(fix(old, policy, ALL).out()).as(policy).doesNotContain(DIFFERS);
                }
            }
        });
    }

    private static String policy(Random random) {
        return """
                sshd: { max_auth_tries: %s, root_login: %s, password_authentication: %s, root_login_from: [%s] }
                firewall: { admin_networks: [%s] }
                logging: { days: %s }
                %s
                """.formatted(
                        any(random, "3", "4", "6", "10"),
                        any(random, "'no'", "prohibit-password", "'yes'"),
                        any(random, "true", "false"),
                        any(random, "", "198.51.100.7"),
                        any(random, "198.51.100.0/24", "198.51.100.0/25", "203.0.113.0/24, 198.51.100.0/24"),
                        any(random, "7", "14", "180"),
                        any(
                                random,
                                "",
                                "backup: { to: 'root@backup.example.com:/srv/pve', keep: 3 }",
                                "backup: { to: 'ops@nas:/copies' }"));
    }

    private static String any(Random random, String... values) {
        return values[random.nextInt(values.length)];
    }
}
