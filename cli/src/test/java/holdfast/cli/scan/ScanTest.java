package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import holdfast.audit.check.Check;
import holdfast.checks.Catalogue;
import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.report.json.JsonReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Complete scans over real SSH of simulated nodes with all kinds of faults. */
@Tag("integration")
final class ScanTest {

    private static final int DEFAULT_CHECKS =
            (int) Catalogue.ALL.stream().filter(check -> check.runsByDefault()).count();

    private static final Schema SCHEMA = JsonSchemas.at(JsonReport.SCHEMA_RESOURCE);

    private static Invocation scan(SimulatedCluster cluster, String... more) {
        return SimulatedScan.run(cluster, more);
    }

    /** Scans with JSON output and validates the report against its schema. */
    private static Invocation report(SimulatedCluster cluster, String... more) {
        Invocation run = scan(
                cluster,
                Stream.concat(Stream.of("--format", "json"), Stream.of(more)).toArray(String[]::new));
        return valid(run);
    }

    /** Validates a report against its schema. */
    static Invocation valid(Invocation run) {
        assertThat(SCHEMA.validate(run.out(), InputFormat.JSON))
                .as("against the shipped schema; %s", run.err())
                .extracting(Error::toString)
                .isEmpty();
        return run;
    }

    private static JsonNode node(Invocation run, String name) {
        for (JsonNode node : run.json().get("nodes")) {
            if (node.get("name").asString().equals(name)) {
                return node;
            }
        }
        throw new AssertionError("no node " + name);
    }

    private static String status(Invocation run, String name) {
        return node(run, name).get("status").asString();
    }

    private static String error(Invocation run, String name) {
        JsonNode error = node(run, name).get("error");
        return error.get("phase").asString() + ": " + error.get("message").asString();
    }

    // ------------------------------------------------------------------ findings

    @Test
    void healthyClusterHasNoFindings() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Invocation run = report(cluster);
            assertThat(run.with("fail")).isEmpty();
            assertThat(run.with("unknown")).isEmpty();
            assertThat(run.with("pass"))
                    .contains("pve1 sshd.root-login", "pve3 firewall.enabled")
                    .anyMatch(finding -> finding.endsWith(" cluster.inventory"));
            // A rejected request would be delayed by three seconds, as on a real node.
            assertThat(run.out()).contains("pveproxy responds on port 8006 over TLS (200 OK)");
            assertThat(run.code()).isZero();
            assertThat(run.err()).isEmpty();
        }
    }

    @Test
    void exactlyDemoFaultsAreFound() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            Invocation run = report(cluster);
            assertThat(run.with("fail"))
                    .containsExactly(
                            "pve1 sshd.password-authentication",
                            "pve1 sshd.root-login",
                            "pve2 certificate.expiry",
                            "pve2 firewall.enabled",
                            "pve2 firewall.exposure",
                            "pve2 network.guest-separation",
                            "pve3 certificate.served",
                            "pve3 time.synchronized");
            assertThat(run.with("unknown")).isEmpty();
            assertThat(run.code()).isEqualTo(1);
        }
    }

    @Test
    void standaloneNodeSkipsClusterChecks() throws IOException {
        Set<String> expected = new TreeSet<>(List.of("ha.fencing", "ha.state", "network.mtu", "time.skew"));
        Catalogue.ALL.stream()
                .map(Check::id)
                .filter(id -> id.startsWith("cluster."))
                .forEach(expected::add);
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            expected.addAll(checks(report(cluster).with("skip")));
        }
        // Only the simulated members, which run no corosync, skip this check.
        expected.remove("cluster.filesystem");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            Invocation run = report(cluster);
            assertThat(checks(run.with("skip"))).containsExactlyElementsOf(expected);
            assertThat(run.with("fail")).isEmpty();
            assertThat(run.json().get("clusters")).isEmpty();
            assertThat(run.code()).isZero();
        }
    }

    /** Returns the ids of the checks in these results, such as {@code pve1 sshd.crypto}. */
    private static Set<String> checks(List<String> results) {
        return results.stream()
                .map(result -> result.substring(result.lastIndexOf(' ') + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the checks that apply to any Debian host, and pass on this healthy cluster. */
    private static Set<String> genericPasses(SimulatedCluster cluster) {
        Set<String> passed = checks(report(cluster).with("pass"));
        Catalogue.ALL.stream()
                .filter(check -> check.definition().proxmoxOnly())
                .forEach(check -> passed.remove(check.id()));
        assertThat(passed).contains("sshd.root-login", "time.synchronized");
        return passed;
    }

    @Test
    void nonProxmoxHostRunsOnlyGenericChecks() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            Set<String> generic = genericPasses(cluster);
            cluster.node(1).without("/state/packages").without("/etc/pve/.members");
            Invocation run = report(cluster);
            assertThat(checks(run.with("pass"))).isEqualTo(generic);
            assertThat(run.with("skip")).hasSize(DEFAULT_CHECKS - generic.size());
            assertThat(run.code()).isZero();
        }
    }

    /** Corosync from Pacemaker, or started automatically by the Debian package, is not a Proxmox VE cluster. */
    @Test
    void corosyncWithoutProxmoxIsNotCluster() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            Set<String> generic = genericPasses(cluster);
            cluster.nodes()
                    .forEach(node -> node.without("/bin/pmxcfs")
                            .without("/state/packages")
                            .without("/etc/pve/.members")
                            // Root logins between members are not required here.
                            .file("/etc/ssh/sshd_config.d/00-root.conf", "PermitRootLogin no\n"));
            Invocation run = report(cluster);
            assertThat(run.with("unknown")).isEmpty();
            assertThat(checks(run.with("pass"))).isEqualTo(generic);
            assertThat(run.with("pass")).hasSize(2 * generic.size());
            assertThat(run.json().get("clusters")).isEmpty();
            assertThat(run.code()).isZero();
            Invocation quorum = Invocation.of(
                    "quorum",
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString());
            assertThat(quorum.code()).as(quorum.out() + quorum.err()).isZero();
            assertThat(quorum.out()).contains("pve1 is not in a cluster", "pve2 is not in a cluster");
        }
    }

    @Test
    void corruptFileIsNamedAndItsNodeStaysInTheCluster() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            cluster.node(1).file("/etc/corosync/corosync.conf", "totem {\n  version: 2\n");
            Invocation run = report(cluster, "--checks", "cluster.quorum");
            assertThat(run.with("unknown")).containsExactly("cluster practice cluster.quorum");
            assertThat(run.out()).contains("pve1", "corosync.conf ends inside the section totem");
            assertThat(run.code()).isEqualTo(3);
        }
    }

    @Test
    void manualStepsForSshIncludeANewLogin() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file("/etc/ssh/sshd_config.d/00-a.conf", "PermitRootLogin yes\n");
            assertThat(report(cluster, "--checks", "sshd.root-login").out()).contains("ControlPath=none");
        }
    }

    // ------------------------------------------------------------------ connection faults

    @Test
    void refusingNodeIsUnreachableAndOthersAreEvaluated() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(2).refuse();
            Invocation run = report(cluster);
            assertThat(status(run, "pve2")).isEqualTo("unreachable");
            assertThat(error(run, "pve2")).startsWith("connect: ").contains("refused");
            assertThat(run.with("unknown")).hasSize(DEFAULT_CHECKS).allMatch(finding -> finding.startsWith("pve2 "));
            assertThat(run.with("pass")).contains("pve1 sshd.root-login", "pve3 sshd.root-login");
            assertThat(run.json().get("summary").get("unreachable").asInt()).isEqualTo(1);
            assertThat(run.code()).isEqualTo(3);
        }
    }

    @Test
    void hungLoginTimesOutInAuthenticatePhase() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            cluster.node(1).fault(new Fault.HangInAuthentication());
            Invocation run = report(cluster, "--timeout", "2", "--checks", "time.synchronized");
            assertThat(status(run, "pve1")).isEqualTo("unreachable");
            assertThat(error(run, "pve1")).startsWith("authenticate: ");
            assertThat(run.with("pass")).containsExactly("pve2 time.synchronized");
            assertThat(run.code()).isEqualTo(3);
        }
    }

    @Test
    void droppedConnectionNeverPasses() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(1).fault(new Fault.DropAfter(10));
            cluster.node(2).fault(new Fault.DropAfter(1500));
            Invocation run = report(cluster, "--checks", "time.synchronized,sshd.*");
            assertThat(status(run, "pve1")).isEqualTo("error");
            assertThat(error(run, "pve1")).startsWith("probe: ");
            assertThat(run.with("pass")).allMatch(finding -> finding.startsWith("pve3 "));
            assertThat(run.with("unknown")).contains("pve1 sshd.root-login", "pve2 sshd.root-login");
            assertThat(run.code()).isEqualTo(3);
        }
    }

    @Test
    void loginShellOutputIsIgnored() throws IOException {
        byte[] noise = new byte[5000];
        for (int i = 0; i < noise.length; i++) {
            noise[i] = (byte) (i * 31);
        }
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).fault(new Fault.Noise(noise, noise));
            Invocation run = report(cluster);
            assertThat(run.with("fail")).isEmpty();
            assertThat(run.with("unknown")).isEmpty();
            assertThat(run.code()).isZero();
        }
    }

    @Test
    @Tag("exhaustive")
    void slowNodeIsAwaited() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).fault(new Fault.Slow(Duration.ofSeconds(2)));
            Invocation run = report(cluster, "--checks", "sshd.root-login");
            assertThat(run.with("pass")).containsExactly("pve1 sshd.root-login");
            assertThat(node(run, "pve1").get("durationMs").asLong()).isPositive();
        }
    }

    @Test
    void wrongExitStatusIsIgnoredWhenOutputIsComplete() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).fault(new Fault.ExitStatus(7));
            Invocation run = report(cluster, "--checks", "sshd.root-login");
            assertThat(run.with("pass")).containsExactly("pve1 sshd.root-login");
        }
    }

    // ------------------------------------------------------------------ nodes are not trusted

    @Test
    void nodeOutputIsEscapedOnTerminal() throws IOException {
        String hostile = "\u001b]0;owned\u0007\u001b[2J\u009b31m\u202e<script>alert(1)</script>\ufffd";
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .file("/proc/sys/kernel/hostname", hostile)
                    .file("/etc/os-release", "PRETTY_NAME=\"" + hostile + "\"\n")
                    .file("/state/packages", "pve-manager 8.4.21" + hostile + " installed\n")
                    .file("/state/http", "500 " + hostile)
                    .file("/state/pve-firewall", "inactive" + hostile)
                    .file("/state/chrony-tracking", hostile + ",".repeat(13))
                    .file("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: yes" + hostile + "\n")
                    .file("/state/ss", "LISTEN 0 5 *:8006 *:* users:((\"" + hostile + "\",pid=1,fd=3))\n");
            for (Invocation run : List.of(scan(cluster, "-v"), report(cluster))) {
                assertThat(run.out().codePoints())
                        .as("control and format characters in: %s", run.out())
                        .noneMatch(point -> (Character.isISOControl(point) && point != '\n')
                                || Character.getType(point) == Character.FORMAT);
                assertThat(run.code()).isNotEqualTo(70);
            }
            assertThat(scan(cluster).out()).contains("\\x1b");
        }
    }
}
