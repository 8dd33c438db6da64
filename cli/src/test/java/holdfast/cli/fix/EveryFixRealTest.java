package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.Immutable;
import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.journal.JournalException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Applies every fix to container nodes, undoes it and compares the nodes with their former state. One run combines
 * several fixes, because most of its time is spent on verification.
 *
 * <p>Containers have no boot loader, so the kernel fixes of host.boots run only in {@link UndoTest}.
 */
final class EveryFixRealTest {

    /** Fixes that are applied here but cannot be undone by design, with the reason. */
    private static final Map<String, String> IRREVERSIBLE = Map.of(
            "access.unknown-privileges", "Proxmox VE does not accept the removed privileges again",
            "backup.script", "the withdrawn script damages pmxcfs and is never restored",
            "certificate.served", "the former certificate was only in the memory of pveproxy",
            "cluster.member-login", "an undo would lock a member out, so the health check rolls it back");

    /** Fixes with an expensive setup, which their regression tests apply, undo and compare. */
    private static final Map<String, Method> IN_REGRESSION_TESTS = Map.of(
            "backup.cluster-config", method(BackupRealTest.class, "backupIsCompleteAndDoesNotDamagePmxcfs"),
            "firewall.enabled",
                    method(FirewallInUseRealTest.class, "activeServicesKeepWorkingAndUndoRestoresKernelSettings"),
            "logging.forwarding", method(LoggingRealTest.class, "fixesAreVerifiedAndUndone"),
            "logging.retention", method(LoggingRealTest.class, "fixesAreVerifiedAndUndone"),
            "host.brute-force", method(Fail2banRealTest.class, "fixKeepsExemptionsAndUndoRestoresTheNode"));

    @Immutable
    interface Faults {
        /** Makes the checks fail, and returns the policy. */
        String inject(RealCluster cluster);
    }

    enum Scenario {
        HOST(
                Release.TRIXIE,
                "pve1",
                "sshd.root-login,sshd.password-authentication,sshd.max-auth-tries,sshd.crypto,sshd.authorized-keys,"
                        + "host.privileged-users,host.boots,time.synchronized,pveproxy.tls,"
                        + "certificate.expiry,certificate.renewal",
                EveryFixRealTest::hostFaults),
        ADMIN_ACCOUNT(
                Release.TRIXIE,
                "pve1",
                "host.admin-account",
                cluster -> "host: { admin_user: chief, admin_keys: ['%s'] }"
                        .formatted(cluster.node("pve1")
                                .sh("head -n 1 ~ops/.ssh/authorized_keys")
                                .strip())),
        API(Release.BOOKWORM, "all", "certificate.names", EveryFixRealTest::certificateFaults),
        REPOSITORIES(Release.TRIXIE, "pve1", "updates.possible", cluster -> {
            cluster.node("pve1").useEnterpriseRepositories();
            return "updates: { channel: no-subscription }";
        }),
        ADMIN_NETWORK(Release.TRIXIE, "all", "firewall.admin-networks", cluster -> {
            cluster.node("pve1").writeFile("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
            cluster.onEveryNode(RealNode::awaitFirewall);
            return "firewall: { admin_networks: [203.0.113.0/24] }";
        }),
        MASKED_API(Release.BOOKWORM, "pve1", "pveproxy.listening", cluster -> {
            cluster.node("pve1").stopAndMaskProxy();
            return "{}";
        }),
        CLUSTER(
                Release.BOOKWORM,
                "all",
                "firewall.exposure,access.token-privilege-separation,access.token-expiry,access.expired-tokens,"
                        + "access.orphaned-acls,access.administrators,cluster.migration-encryption",
                EveryFixRealTest::clusterFaults),
        ACCESS_LIST(
                Release.TRIXIE, "pve1", "access.destructive-reach,access.approved-list", EveryFixRealTest::listFaults);

        private final Release release;
        private final String limit;
        private final String checks;
        private final Faults faults;

        Scenario(Release release, String limit, String checks, Faults faults) {
            this.release = release;
            this.limit = limit;
            this.checks = checks;
            this.faults = faults;
        }
    }

    @TempDir
    private Path directory;

    private static String hostFaults(RealCluster cluster) {
        RealNode node = cluster.node("pve1");
        String labKey = node.sh("ssh-keygen -lf ~ops/.ssh/authorized_keys").split(" ")[1];
        node.sh("""
                set -e
                ssh-keygen -q -t ed25519 -N '' -C unlisted -f /root/unlisted
                cat /root/unlisted.pub >>~ops/.ssh/authorized_keys
                echo CIPHERS=HIGH >/etc/default/pveproxy
                cd /etc/systemd/system
                printf '[Service]\\nExecStart=/bin/true\\n' >pve-daily-update.service
                printf '[Timer]\\nOnCalendar=daily\\n[Install]\\nWantedBy=timers.target\\n' >pve-daily-update.timer
                systemctl disable -q ssh
                """);
        node.configureAcme("pve1.example.test");
        node.serveExpiredCertificate();
        node.stopChrony();
        return """
                sshd: { max_auth_tries: 4, break_glass: [ops], authorized_keys: ['%s'] }
                host: { root_users: [noisy] }
                """.formatted(labKey);
    }

    private static String certificateFaults(RealCluster cluster) {
        cluster.node("pve2").misnameNodeCertificate();
        return "{}";
    }

    private static String clusterFaults(RealCluster cluster) {
        RealNode node = cluster.node("pve1");
        node.writeFile(
                "/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 1\n\n[RULES]\nIN ACCEPT -p tcp -dport 8006\n");
        cluster.access("""
                user:anna.admin@pve:1:0::::::
                user:ci@pve:1:0::::::
                token:ci@pve!old:1577836800:1::
                token:ci@pve!run:0:0::
                user:mallory@pve:1:0::::::
                user:root@pam:1:0::::::

                acl:1:/:anna.admin@pve,mallory@pve:Administrator:
                acl:1:/vms:ci@pve:PVEVMUser:
                acl:1:/vms/9999:ci@pve:PVEAuditor:
                """);
        node.writeFile("/etc/pve/datacenter.cfg", "keyboard: en-us\nmigration: insecure\n");
        cluster.onEveryNode(RealNode::awaitFirewall);
        return """
                firewall: { admin_networks: [203.0.113.0/24] }
                access:
                  token_max_days: 30
                  lists:
                    - users: [ { id: anna.admin@pve }, { id: ci@pve }, { id: mallory@pve } ]
                      tokens: [ { id: 'ci@pve!run' } ]
                      acl:
                        - { path: /, subject: anna.admin@pve, role: Administrator }
                        - { path: /vms, subject: ci@pve, role: PVEVMUser }
                        - { path: /vms/100, subject: 'ci@pve!run', role: PVEVMUser }
                        - { path: /storage, subject: mallory@pve, role: PVEDatastoreUser }
                """;
    }

    private static String listFaults(RealCluster cluster) {
        cluster.access("""
                user:anna.admin@pve:1:0::::::
                user:ci@pve:1:0::::::
                user:root@pam:1:0::::::

                acl:1:/:anna.admin@pve:Administrator:
                acl:1:/vms:ci@pve:PVEVMUser:
                """);
        return """
                access:
                  lists:
                    - users: [ { id: anna.admin@pve }, { id: ci@pve } ]
                      acl:
                        - { path: /, subject: anna.admin@pve, role: Administrator }
                        - { path: /vms/100, subject: ci@pve, role: PVEVMUser }
                """;
    }

    @ParameterizedTest
    @EnumSource(Scenario.class)
    @Tag("containers")
    @Tag("exhaustive")
    void undoRestoresNodes(Scenario scenario) throws JournalException {
        fixAndUndo(scenario, scenario.release);
    }

    @ParameterizedTest
    @EnumSource(Scenario.class)
    @Tag("containers")
    @Tag("exhaustive")
    void undoRestoresNodesOnOtherRelease(Scenario scenario) throws JournalException {
        fixAndUndo(scenario, scenario.release == Release.BOOKWORM ? Release.TRIXIE : Release.BOOKWORM);
    }

    private void fixAndUndo(Scenario scenario, Release release) throws JournalException {
        RealCluster cluster = SharedCluster.fresh(release);
        RealFix fix = new RealFix(cluster, directory);
        String policy = scenario.faults.inject(cluster);
        Map<RealNode, NodeState> before = NodeState.ofAll(cluster);

        Invocation fixed = apply(fix, policy, scenario.limit, scenario.checks);
        Map<RealNode, NodeState> afterFix = NodeState.ofAll(cluster);
        assertThat(afterFix).isNotEqualTo(before);
        Invocation undone = fix.undo(fixed);

        before.forEach((node, state) -> state.withCertificatesOf(Objects.requireNonNull(afterFix.get(node)))
                .assertStillOn(node, node.name() + " after\n" + undone.out()));
        assertThat(undone.out().contains("the renewed ACME certificate stays")).isEqualTo(scenario == Scenario.HOST);
    }

    @Test
    @Tag("containers")
    @Tag("exhaustive")
    void irreversibleFixesAreApplied() throws JournalException {
        RealCluster cluster = SharedCluster.fresh(Release.TRIXIE);
        RealNode node = cluster.node("pve1");
        node.staleServedCertificate();
        node.writeFile(WithdrawnScriptTest.PATH, WithdrawnScriptTest.RELEASED);
        node.sh("echo 'role:Look:VM.Audit,VM.Gaze:' >>/etc/pve/user.cfg");
        node.sh("sed 's/^pve2 /pve1 /' /etc/pve/nodes/pve2/ssh_known_hosts >/etc/pve/local/ssh_known_hosts");

        apply(new RealFix(cluster, directory), "{}", "all", String.join(",", IRREVERSIBLE.keySet()));
    }

    /** A successful run has verified that each planned check passes. */
    private static Invocation apply(RealFix fix, String policy, String limit, String checks) throws JournalException {
        Invocation fixed = fix.fix("ops", policy, "--yes", "-l", limit, "--checks", checks);
        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
        assertThat(FixBench.journal(fixed).planned().values().stream().flatMap(target -> target.checks().stream()))
                .as(fixed.out())
                .containsOnly(checks.split(","));
        return fixed;
    }

    @Test
    void everyFixableCheckIsCovered() {
        List<String> listed = new ArrayList<>(IRREVERSIBLE.keySet());
        listed.addAll(IN_REGRESSION_TESTS.keySet());
        Stream.of(Scenario.values()).forEach(scenario -> listed.addAll(List.of(scenario.checks.split(","))));

        assertThat(listed).containsAll(UndoTest.checksWithAFix());
    }

    private static Method method(Class<?> test, String name) {
        try {
            return test.getDeclaredMethod(name);
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }
}
