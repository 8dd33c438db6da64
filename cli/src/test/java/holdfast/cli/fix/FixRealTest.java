package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code holdfast fix} on a real three-node cluster: each fix makes its check pass and is idempotent, and each refusal
 * applies.
 */
@Tag("containers")
class FixRealTest {

    private static final String SSHD = "sshd.root-login,sshd.password-authentication";
    private static final String DROP_INS = "/etc/ssh/sshd_config.d/";
    private static final String ROOT_LOGIN = DROP_INS + "00-holdfast-root-login.conf";
    private static final String PASSWORDS = DROP_INS + "00-holdfast-password-authentication.conf";

    private RealCluster cluster;
    private RealFix fix;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = SharedCluster.fresh(Release.BOOKWORM);
        fix = new RealFix(cluster, directory);
    }

    private RealNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    /** Applies the fix, and asserts that a second run writes nothing. */
    private Invocation assertFixed(String policy, RealNode node, String checks) {
        return assertFixed(policy, node, checks, "holdfast undo ");
    }

    private Invocation assertFixed(String policy, RealNode node, String checks, String undo) {
        Invocation first = fix.fix("ops", policy, "--yes", "-l", node.name(), "--checks", checks);
        assertThat(first.code()).as(first.out() + first.err()).isZero();
        assertThat(first.out()).contains("changed:     " + node.name(), "to undo:     " + undo);
        unchanged(policy, node, checks);
        return first;
    }

    private void unchanged(String policy, RealNode node, String checks) {
        List<String> before = NodeState.touched(node);
        Invocation second = fix.fix("ops", policy, "--yes", "-l", node.name(), "--checks", checks);
        assertThat(second.out()).as(second.err()).contains("nothing to change");
        assertThat(second.code()).isZero();
        assertThat(NodeState.touched(node)).isEqualTo(before);
        assertThat(NodeState.leftovers(node)).isEmpty();
    }

    /** Undoes every confirmed run on the node, newest first, using the node's own scripts. */
    private static void undoOnNode(RealNode node, NodeState before) {
        node.sh(
                "for d in $(ls -td /var/lib/holdfast/*/); do if grep -qx confirmed $d/outcome; then sh $d/rollback --anyway; fi; done; rm -rf /var/lib/holdfast/*");
        before.assertStillOn(node, "undone");
    }

    /** Logs in as root between members, as Proxmox VE does. */
    private static void reaches(RealNode from, RealNode to) {
        from.sh(
                "f=/etc/pve/nodes/%1$s/ssh_known_hosts; [ -e $f ] || f=/etc/ssh/ssh_known_hosts; ssh -o BatchMode=yes -o HostKeyAlias=%1$s -o UserKnownHostsFile=$f root@%2$s true"
                        .formatted(to.name(), to.address()));
    }

    // ------------------------------------------------------------------ sshd

    @Test
    @Tag("exhaustive")
    void defaultSshdConfigurationIsFixed() {
        RealNode node = node(1);
        NodeState before = NodeState.of(node);
        Invocation shown = fix.fix("ops", "", "--check", "--diff", "-l", "pve1", "--checks", SSHD);
        before.assertStillOn(node, "a dry run");
        assertFixed("", node, SSHD);
        assertThat(before.differences(NodeState.of(node)))
                .as("the main file's PermitRootLogin yes stays")
                .hasSize(2)
                .allMatch(line -> line.matches(".*/00-holdfast-.*: null -> 600 root:root .*"));
        assertThat(node.readFile("/etc/ssh/sshd_config")).contains("\nPermitRootLogin yes\n");
        for (String path : List.of(ROOT_LOGIN, PASSWORDS)) {
            assertThat(shown.out())
                    .contains(node.readFile(path)
                            .lines()
                            .map("    +%s\n"::formatted)
                            .toList());
        }
        assertThat(fix.canLogIn(node, "ops")).isTrue();
        assertThat(fix.canLogIn(node, "root")).isFalse();
        reaches(node(2), node);
        undoOnNode(node, before);
        assertThat(fix.canLogIn(node, "root")).isTrue();
    }

    @Test
    @Tag("exhaustive")
    void missingOrLateSshdIncludeIsFixed() {
        RealNode node = node(2);
        String original = node.readFile("/etc/ssh/sshd_config");
        for (String end : List.of("", "\nInclude /etc/ssh/sshd_config.d/*.conf\n")) {
            node.writeFile("/etc/ssh/sshd_config", original.replaceAll("(?m)^Include.*\n", "") + end);
            node.sh(
                    "chmod 0600 /etc/ssh/sshd_config; chown root:ops /etc/ssh/sshd_config; systemctl reload ssh && sleep 0.5");
            NodeState before = NodeState.of(node);
            assertFixed("", node, SSHD);
            assertThat(node.readFile("/etc/ssh/sshd_config")).containsOnlyOnce("Include /etc/ssh/sshd_config.d/*.conf");
            assertThat(node.sh("stat -c '%a %U:%G' /etc/ssh/sshd_config")).isEqualTo("600 root:ops\n");
            assertThat(fix.canLogIn(node, "root")).isFalse();
            undoOnNode(node, before);
        }
    }

    @Test
    @Tag("exhaustive")
    void laterPermissiveMatchBlockIsOverridden() {
        RealNode node = node(3);
        node.allowRootPasswordFrom("198.51.100.0/24");
        NodeState before = NodeState.of(node);
        Invocation run = assertFixed("", node, SSHD);
        assertThat(run.out()).contains("99-legacy.conf");
        assertThat(node.sh("sshd -T -C user=root,host=x,addr=198.51.100.7"))
                .contains("permitrootlogin no\n", "passwordauthentication no\n");
        assertThat(before.differences(NodeState.of(node))).hasSize(2);
        undoOnNode(node, before);
    }

    // ------------------------------------------------------------------ time, API, certificates

    @Test
    @Tag("exhaustive")
    void stoppedChronyAndMissingServersAreFixed() {
        RealNode node = node(1);
        NodeState before = NodeState.of(node);
        node.stopChrony();
        assertFixed("", node, "time.synchronized");
        before.assertStillOn(node, "only started");
        node.sh("rm -rf /var/lib/holdfast/*; mv /etc/chrony/sources.d/lab.sources /root/ && systemctl restart chrony");
        assertFixed("time: { servers: [%s] }".formatted(node.timeSource()), node, "time.synchronized");
        assertThat(before.differences(NodeState.of(node)))
                .hasSize(2)
                .anyMatch(line -> line.startsWith("/etc/chrony/sources.d/holdfast.sources: null -> 644 root:root"));
        node.sh("mv /root/lab.sources /etc/chrony/sources.d/");
        undoOnNode(node, before);
    }

    @Test
    @Tag("exhaustive")
    void maskedApiAndExpiredOrStaleCertificatesAreFixed() {
        RealNode node = node(2);
        NodeState before = NodeState.of(node);
        node.stopAndMaskProxy();
        assertFixed("", node, "pveproxy.listening");
        before.assertStillOn(node, "unmasked");
        node.expireNodeCertificate(3);
        assertFixed("", node, "certificate.*");
        assertThat(node.sh("openssl x509 -in /etc/pve/local/pve-ssl.pem -noout -checkend 8000000"))
                .contains("will not expire");
        node.staleServedCertificate();
        assertFixed("", node, "certificate.*", "not possible");
    }

    // ------------------------------------------------------------------ enabling the firewall

    @Test
    @Tag("exhaustive")
    void enablingClusterFirewallPreservesOtherLines() {
        String text = """
                # our own notes
                [OPTIONS]
                # not yet
                enable: 0

                [ALIASES]
                local_network 192.0.2.0/24 # so that nobody here is on it

                [RULES]

                # the shop
                IN ACCEPT -source 198.51.100.0/24 -p tcp -dport 443 # keep
                |IN DROP -p tcp -dport 9999
                """;
        node(1).writeFile("/etc/pve/firewall/cluster.fw", text);
        NodeState before = NodeState.of(node(1));
        String policy = "firewall: { admin_networks: ['%s'] }".formatted(cluster.controller());
        Invocation run = fix.fix("ops", policy, "--yes", "--checks", "firewall.enabled");
        assertThat(run.code()).as(run.out() + run.err()).isZero();
        cluster.onEveryNode(RealNode::awaitFirewall);
        String after = node(3).readFile("/etc/pve/firewall/cluster.fw");
        assertThat(after)
                .contains(
                        "\nenable: 1\n",
                        "[IPSET management]",
                        cluster.controller() + " # holdfast:",
                        node(2).address());
        assertThat(after.lines()
                        .filter(line -> text.lines().anyMatch(line::equals))
                        .toList())
                .as("every other line in its order")
                .containsSubsequence(text.lines()
                        .filter(line -> !line.startsWith("enable") && !line.isEmpty())
                        .toList());
        cluster.onEveryNode(node -> assertThat(fix.canLogIn(node, "ops")).isTrue());
        reaches(node(2), node(3));
        List<String> touched = NodeState.touched(node(1));
        Invocation second = fix.fix("ops", policy, "--yes", "--checks", "firewall.enabled");
        assertThat(second.code()).as(second.out()).isEqualTo(0);
        assertThat(NodeState.touched(node(1))).isEqualTo(touched);
        undoOnNode(node(1), before);
    }

    // ------------------------------------------------------------------ refusals

    private void refused(Plan plan, NodeState before, RealNode node, String... words) {
        assertThat(plan.changing()).isEmpty();
        assertThat(plan.refusals()).isNotEmpty();
        assertThat(plan.refusals())
                .extracting(Refusal::why)
                .allSatisfy(why -> assertThat(why).contains(words));
        assertThat(plan.refusals())
                .allSatisfy(refusal -> assertThat(refusal.instead()).isNotEmpty());
        before.assertStillOn(node, "refused");
    }

    @Test
    @Tag("exhaustive")
    void sshdFixIsRefusedWithoutBreakGlassLogin() {
        RealNode node = node(1);
        NodeState before = NodeState.of(node);
        String breakGlassPolicy = "sshd: { break_glass: [%s] }";
        refused(
                fix.plan(breakGlassPolicy.formatted("root"), SSHD, node),
                before,
                node,
                "needs a second administrator login");
        refused(fix.plan(breakGlassPolicy.formatted("plain"), SSHD, node), before, node, ": plain: ");
        refused(fix.plan(breakGlassPolicy.formatted("nobody"), SSHD, node), before, node, ": nobody: ");
        refused(
                fix.planAs("root", "", "sshd.root-login", node),
                before,
                node,
                "logged in as root",
                "would lock it out");
        refused(
                fix.planAs("root", "sshd: { root_login: prohibit-password }", SSHD, node),
                before,
                node,
                "needs a second administrator login");
    }

    @Test
    @Tag("exhaustive")
    void earlierDropInIsReportedAndNotOverridden() {
        RealNode node = node(2);
        node.sshd("00-a-first.conf", "PermitRootLogin yes\nPasswordAuthentication yes\n");
        try {
            refused(
                    fix.plan("", SSHD, node),
                    NodeState.of(node),
                    node,
                    DROP_INS + "00-a-first.conf",
                    "uses the first value");
        } finally {
            node.sh("rm " + DROP_INS + "00-a-first.conf; systemctl reload ssh && sleep 0.5");
        }
    }

    @Test
    @Tag("exhaustive")
    void otherProgramOnApiPortIsNotStopped() {
        RealNode node = node(3);
        node.squatOnProxyPort();
        refused(fix.plan("", "pveproxy.listening", node), NodeState.of(node), node, "port 8006 is in use by openssl");
        node.sh("systemctl is-active squatter && ss -ltnpH sport = :8006 | grep -q openssl");
    }

    @Test
    @Tag("exhaustive")
    void firewallFixIsRefusedWhenMemberIsNotSelected() {
        Plan plan = fix.plan("", "firewall.enabled", node(1), node(2));
        refused(plan, NodeState.of(node(1)), node(1), "pve3", "cannot verify access");
    }

    // ------------------------------------------------------------------ terminated controller

    @Test
    @Tag("exhaustive")
    void interruptRollsBackAndKillLeavesRollbackToNode() throws Exception {
        RealNode node = node(1);
        NodeState before = NodeState.of(node);
        for (String signal : List.of("INT", "KILL")) {
            Path output = Files.createTempFile(fix.state().getParent(), "run", ".txt");
            List<String> command = new ArrayList<>(List.of(
                    // Tests that run in the background ignore SIGINT, and their child processes inherit that.
                    "env",
                    "--default-signal=INT",
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Dholdfast.state=" + fix.state(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                    "holdfast.cli.Main"));
            command.addAll(
                    fix.arguments("ops", "", "--yes", "-l", "pve1", "--checks", SSHD, "--confirm-timeout", "20"));
            List<Path> known = journals();
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            awaitStep(process, known, "check again");
            new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                    .start()
                    .waitFor();
            assertThat(process.waitFor(90, TimeUnit.SECONDS)).isTrue();
            String printed = Files.readString(output);
            if (signal.equals("INT")) {
                assertThat(process.exitValue()).as(printed).isEqualTo(130);
                assertThat(printed).contains("interrupted; rolling back changes in progress: pve1", "rolled back: ");
            } else {
                assertThat(NodeState.leftovers(node)).as(printed).contains("/var/lib/holdfast/lock");
                node.await("rolled back automatically", "[ ! -e /var/lib/holdfast/lock ]");
                node.await("done", "! pgrep -f 'holdfast/[^ *]+/rollback'");
            }
            before.assertStillOn(node, signal + ": " + printed);
            assertThat(fix.canLogIn(node, "root")).isTrue();
        }
    }

    private List<Path> journals() throws IOException {
        if (!Files.exists(fix.state())) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(fix.state())) {
            return files.filter(file -> file.endsWith("journal.jsonl")).toList();
        }
    }

    private void awaitStep(Process process, List<Path> known, String step) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (System.nanoTime() < deadline && process.isAlive()) {
            for (Path journal : journals()) {
                if (!known.contains(journal) && Files.readString(journal).contains("\"" + step + "\"")) {
                    return;
                }
            }
            Thread.sleep(20);
        }
        throw new AssertionError("the run did not reach step: " + step);
    }
}
