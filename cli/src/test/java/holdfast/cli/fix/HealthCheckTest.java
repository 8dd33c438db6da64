package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The health check before and after a guarded change. */
@Tag("integration")
final class HealthCheckTest extends OwnState {

    private static final String TIMED_OUT = "ssh: connect to host 192.0.2.12 port 22: Connection timed out\n";

    private static Invocation fixRootLogin(SimulatedCluster cluster) {
        return fix(cluster, "-l", "pve1", "--checks", "sshd.root-login");
    }

    private static void permitRootLoginEverywhere(SimulatedCluster cluster) throws IOException {
        String installed = cluster.node(1).read("/etc/ssh/sshd_config");
        for (int member = 2; member <= 3; member++) {
            cluster.node(member).file("/etc/ssh/sshd_config", installed).without("/etc/ssh/sshd_config.d/00-root.conf");
        }
    }

    /** The peer's login to this address of the member fails while the member has the fix. */
    private static void denyAfterItsChange(SimulatedNode peer, SimulatedNode member, String address) {
        peer.file("/state/ssh-%s.while".formatted(address), "/../" + member.name() + ROOT_LOGIN);
    }

    private static void assertRolledBack(SimulatedCluster cluster, String reason) {
        Invocation failed = fixRootLogin(cluster);
        assertThat(failed.code()).as(failed.out()).isEqualTo(4);
        assertThat(failed.out().replaceAll("\\s+", " ")).contains(reason);
        assertThat(cluster.node(1).has(ROOT_LOGIN)).isFalse();
    }

    @Test
    void changeThatBreaksLoginToItselfIsRolledBack() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.node(1).file("/state/ssh-192.0.2.11.while", ROOT_LOGIN);
            assertRolledBack(cluster, "root login from pve1 to itself no longer works");
        }
    }

    /** The earlier members have verified all of its logins, so it repeats them only after its own change. */
    @Test
    @Tag("exhaustive")
    void changeThatBreaksLoginsOfTheLastMemberIsRolledBack() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            SimulatedNode last = cluster.node(3);
            denyAfterItsChange(cluster.node(1), last, "192.0.2.13");

            Invocation failed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out().replaceAll("\\s+", " ")).contains("root login from pve1 to pve3 no longer works");
            assertThat(cluster.node(2).has(ROOT_LOGIN)).isTrue();
            assertThat(last.has(ROOT_LOGIN)).isFalse();
        }
    }

    @Test
    @Tag("exhaustive")
    void membersAreTestedTogetherAndEachOnlyOnceBeforeItsChange() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            SimulatedNode last = cluster.node(3).record();

            Invocation fixed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(fixed.code()).as(fixed.out()).isZero();
            // Ahead: quorum, /etc/pve, three logins and two requests. Then its login to each of the others after their
            // changes, and after its own the seven items that do not start on them.
            assertThat(healthTestCounts(last)).containsExactly(7L, 1L, 1L, 7L);
        }
    }

    @Test
    void changeThatBreaksTheLoginFromOnePeerIsRolledBack() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            denyAfterItsChange(cluster.node(3), cluster.node(1), "192.0.2.11");

            Invocation failed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out().replaceAll("\\s+", " ")).contains("from pve3 to pve1", "root@192.0.2.11");
            assertThat(cluster.node(1).has(ROOT_LOGIN)).isFalse();
        }
    }

    @Test
    @Tag("exhaustive")
    void peerWhoseSessionIsLostIsTestedThroughTheMember() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            SimulatedNode first = cluster.node(1).file("/state/ssh-192.0.2.12.while", ROOT_LOGIN);
            cluster.node(2).fault(new Fault.When(() -> first.has(ROOT_LOGIN), new Fault.CutOff()));

            Invocation failed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out().replaceAll("\\s+", " ")).contains("from pve2 to pve1", "root@192.0.2.12");
            assertThat(first.has(ROOT_LOGIN)).isFalse();
        }
    }

    @Test
    @Tag("exhaustive")
    void peerWhoseSessionHangsAfterTheChangeLeavesTimeToConfirmIt() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            SimulatedNode first = cluster.node(1);
            AtomicBoolean hasHung = new AtomicBoolean();
            cluster.node(2)
                    .fault(new Fault.When(
                            () -> first.has(ROOT_LOGIN) && !hasHung.getAndSet(true), new Fault.HangInCommand()));

            Invocation fixed = fix(cluster, "--checks", "sshd.root-login", "--confirm-timeout=50");

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(hasHung).isTrue();
            assertThat(first.has(ROOT_LOGIN)).isTrue();
        }
    }

    /** sshd and fail2ban would count the refused login. */
    @Test
    @Tag("exhaustive")
    void peerWhoseAccountFailedGetsNoLoginForTheOthersTests() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "host: { admin_user: admin, admin_keys: ['%s'] }".formatted(AdminAccountFixTest.loginKey(cluster)));
            SimulatedNode first = cluster.node(1);
            List<Boolean> loginsDuringTurn = new CopyOnWriteArrayList<>();
            cluster.node(3).file("/state/refuse-admin", "").refuseLoginsWhile(() -> {
                boolean isSwitched = inventoryUsesAdmin(cluster);
                loginsDuringTurn.add(isSwitched && !first.has(ROOT_LOGIN));
                return false;
            });

            Invocation fixed = Program.of(cluster)
                    .run(
                            "fix",
                            "--yes",
                            "--inventory=" + cluster.inventory(),
                            "-F",
                            cluster.sshConfig().toString(),
                            "--checks=host.admin-account,sshd.root-login",
                            "--policy=" + policy,
                            "--max-fail=1");

            assertThat(first.has(ROOT_LOGIN)).as(fixed.out()).isTrue();
            assertThat(cluster.node(3).has(ROOT_LOGIN)).isFalse();
            assertThat(inventoryUsesAdmin(cluster)).isTrue();
            assertThat(loginsDuringTurn).isNotEmpty().containsOnly(false);
        }
    }

    private static boolean inventoryUsesAdmin(SimulatedCluster cluster) {
        try {
            return Files.readString(cluster.inventory()).contains("ansible_user: admin");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In a limited run, a host with a peer's name could belong to a clone of the cluster. */
    @Test
    @Tag("exhaustive")
    void loginsOfALimitedRunAreTestedThroughTheMember() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            cluster.node(1).file("/state/ssh-192.0.2.12.while", ROOT_LOGIN);

            Invocation failed = fix(cluster, "--checks", "sshd.root-login", "-l", "pve1,pve2");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out().replaceAll("\\s+", " ")).contains("between pve1 and pve2");
        }
    }

    @Test
    @Tag("exhaustive")
    void loginsFromTheMemberAreTestedIfItsChangeIsNotOnlyToSshd() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            String expiring = cluster.certificate("pve1", Duration.ofDays(2));
            cluster.node(1)
                    .file("/etc/pve/local/pve-ssl.pem", expiring)
                    .file("/state/served.pem", expiring)
                    .file("/state/ssh-192.0.2.12.while", ROOT_LOGIN);

            Invocation failed = fix(cluster, "--checks", "sshd.root-login,certificate.expiry");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out().replaceAll("\\s+", " ")).contains("from pve1 to pve2", "root@192.0.2.12");
        }
    }

    @Test
    @Tag("exhaustive")
    void failureThatWasReadAheadIsTestedAgainInItsTurn() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            SimulatedNode last = cluster.node(3)
                    .file("/state/ssh-192.0.2.13", "root@192.0.2.13: Permission denied (publickey).\n")
                    .record();

            Invocation fixed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(fixed.err()).containsOnlyOnce("pve3 to itself was already failing");
            assertThat(healthTestCounts(last)).containsExactly(7L, 1L, 1L, 1L, 6L);
        }
    }

    @Test
    @Tag("exhaustive")
    void rollbackDiscardsWhatWasReadAhead() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            cluster.node(1).file("/state/ssh-192.0.2.11.while", ROOT_LOGIN);
            SimulatedNode second = cluster.node(2).record();

            fix(cluster, "--checks", "sshd.root-login", "--max-fail", "1");

            assertThat(second.has(ROOT_LOGIN)).isTrue();
            // The single items are its logins to the other members. Its own seven are tested before and after its
            // change.
            assertThat(healthTestCounts(second)).containsExactly(6L, 1L, 1L, 7L, 7L, 1L);
        }
    }

    /** Returns how many items each round of health tests had. */
    private static List<Long> healthTestCounts(SimulatedNode node) {
        return node.exchanges().stream()
                .map(exchange -> exchange.printed()
                        .lines()
                        .filter(line -> line.startsWith("@result "))
                        .count())
                .filter(count -> count > 0)
                .toList();
    }

    @Test
    @Tag("exhaustive")
    void failureOnAnEarlierMemberExcusesNoLaterOne() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            cluster.node(1).file("/state/ssh-192.0.2.12", "root@192.0.2.12: Permission denied (publickey).\n");
            denyAfterItsChange(cluster.node(3), cluster.node(2), "192.0.2.12");

            Invocation failed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(cluster.node(1).has(ROOT_LOGIN)).isTrue();
            assertThat(cluster.node(2).has(ROOT_LOGIN)).isFalse();
        }
    }

    @Test
    @Tag("exhaustive")
    void changeThatBreaksTheMigrationNetworkIsRolledBack() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            permitRootLoginEverywhere(cluster);
            cluster.node(1)
                    .file(
                            "/etc/pve/datacenter.cfg",
                            "migration: secure,network=192.0.2.0/24\nreplication: secure,network=10.9.0.0/24\n");
            denyAfterItsChange(cluster.node(2), cluster.node(1), "10.9.0.11");

            Invocation failed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out()).contains("10.9.0.0/24", "root@10.9.0.11");
            assertThat(cluster.node(1).has(ROOT_LOGIN)).isFalse();
        }
    }

    @Test
    @Tag("exhaustive")
    void changeThatBreaksApiProxyingIsRolledBack() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.node(1).file("/state/proxy.while", ROOT_LOGIN);
            assertRolledBack(cluster, "API proxying from pve1 to pve2 no longer works: HTTP/1.1 595");
        }
    }

    @Test
    @Tag("exhaustive")
    void outdatedCertificateIsNamedAsTheCause() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.node(1).file("/state/proxy.errors", "Connecting to 192.0.2.12\nverify error:num=20\n");
            assertThat(fix(cluster, "--checks", "sshd.password-authentication", "-l", "pve1")
                            .err())
                    .contains("/pve-ssl.pem");
        }
    }

    @Test
    @Tag("exhaustive")
    void certificateNotYetLoadedByOtherMembersIsNotRolledBack() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            String expiring = cluster.certificate("pve1", Duration.ofDays(2));
            cluster.node(1)
                    .file("/etc/pve/local/pve-ssl.pem", expiring)
                    .file("/state/served.pem", expiring)
                    .file("/state/proxy.cached", expiring);

            Invocation fixed = fix(cluster, "-l", "pve1", "--checks", "sshd.root-login,certificate.expiry");

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(fixed.err()).doesNotContain("will not be verified");
            assertThat(cluster.node(1).read("/state/served.pem")).isNotEqualTo(expiring);
        }
    }

    @Test
    @Tag("exhaustive")
    void timeoutBeforeChangeStopsFix() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            SimulatedNode node =
                    cluster.node(1).file("/state/ssh-192.0.2.12", TIMED_OUT).record();

            Invocation refused = fixRootLogin(cluster);

            assertThat(refused.code()).isNotZero();
            assertThat(refused.out().replaceAll("\\s+", " ")).contains("pve2");
            assertThat(node.has(ROOT_LOGIN)).isFalse();
            assertThat(node.exchanges())
                    .filteredOn(exchange -> exchange.printed().contains(" 255 " + TIMED_OUT))
                    .hasSize(3);
        }
    }

    @Test
    @Tag("exhaustive")
    void definiteFailureBeforeChangeIsReportedAndDoesNotStopFix() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.node(1).file("/state/ssh-192.0.2.12", "root@192.0.2.12: Permission denied (publickey).\n");

            Invocation fixed = fixRootLogin(cluster);

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat((fixed.out() + fixed.err()).replaceAll("\\s+", " ")).contains("Permission denied");
        }
    }

    @Test
    @Tag("exhaustive")
    void connectionThatAlwaysClosesIsRetriedAndThenSkipped() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.node(1).file("/state/ssh-192.0.2.12", "Connection closed by 192.0.2.12 port 22\n");

            Invocation fixed = fixRootLogin(cluster);

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(fixed.err()).contains("pve2");
        }
    }

    @Test
    @Tag("exhaustive")
    void timeoutDoesNotStopUndo() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            String fixed = journal(fixRootLogin(cluster)).id();
            cluster.node(1).file("/state/ssh-192.0.2.12", TIMED_OUT);

            Invocation undone = run(cluster, "undo", fixed, "--yes");

            assertThat(undone.code()).as(undone.out()).isZero();
            assertThat(cluster.node(1).has(ROOT_LOGIN)).isFalse();
        }
    }
}
