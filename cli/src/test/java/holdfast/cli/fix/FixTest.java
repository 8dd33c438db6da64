package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.configuration;
import static holdfast.cli.fix.FixBench.dry;
import static holdfast.cli.fix.FixBench.ended;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.newest;
import static holdfast.cli.fix.FixBench.report;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.PatchFailedException;
import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.fix.plan.LineMask;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The guarantees of {@code holdfast fix} for one node and one cluster, over real SSH to embedded nodes. */
@Tag("integration")
final class FixTest extends OwnState {

    private String[] servers() throws IOException {
        Path policy = Files.writeString(directory.resolve("policy.yml"), "time: { servers: [192.0.2.1] }\n");
        return new String[] {"--policy", policy.toString()};
    }

    private static String[] all(String[] some, String... more) {
        return Stream.concat(Stream.of(some), Stream.of(more)).toArray(String[]::new);
    }

    // ------------------------------------------------------------------ from fail to pass

    /** The stages before the prompt, the change, the checks after it, the verification with the confirmation, and a scan. */
    @Test
    void guardedFixLogsInFiveTimes() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Invocation fixed = fix(cluster, "--checks", "sshd.root-login");

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(cluster.node(1).logins()).isEqualTo(5);
        }
    }

    @Test
    void selectionLargerThanForksKeepsNoSessionOpen() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2).withDemoFaults()) {
            fix(cluster, "--checks", "sshd.root-login", "--check", "--forks", "2");
            assertThat(cluster.node(1).logins()).isEqualTo(1);

            fix(cluster, "--checks", "sshd.root-login", "--check", "--forks", "1");
            assertThat(cluster.node(1).logins()).isEqualTo(1 + 3);
        }
    }

    @Test
    @Tag("quick")
    void failedChecksAreFixedAndSecondRunChangesNothing() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            Invocation first = fix(cluster, servers());
            assertThat(first.out()).contains("changed:     pve1, pve2, pve3").doesNotContain("not changed");
            assertThat(first.code()).isZero();
            RecordedRun recorded = journal(first);
            assertThat(ended(recorded, State.APPLIED)).containsExactly("pve1", "pve2", "pve3");
            assertThat(cluster.node(1).read(ROOT_LOGIN)).contains("Match Address 192.0.2.11,192.0.2.12,192.0.2.13");

            List<String> before = cluster.nodes().stream()
                    .map(node -> configuration(node).toString())
                    .toList();
            Invocation second = fix(cluster, servers());
            assertThat(second.out()).startsWith("nothing to change\n");
            assertThat(second.code()).isZero();
            assertThat(newest(cluster).targets()).isEmpty();
            assertThat(cluster.nodes())
                    .extracting(node -> configuration(node).toString())
                    .isEqualTo(before);
            assertThat(cluster.nodes()).allSatisfy(node -> {
                assertThat(node.has("/var/lib/holdfast/lock")).isFalse();
                assertThat(node.matching("/var/lib/holdfast/*/guard.*.pid")).isEmpty();
                assertThat(node.matching("/etc/*/.holdfast-*")).isEmpty();
            });
            assertThat(cluster.node(1).read("/state/syslog")).contains("wrote ", "confirmed");
        }
    }

    @Test
    @Tag("exhaustive")
    void fail2banIsSetUpOnAllMembersAndAdviceNamesEveryFile() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String jail = "/etc/fail2ban/jail.d/zz-holdfast.local";
            cluster.node(2).file("/etc/fail2ban/jail.conf", "");
            cluster.node(1)
                    .file("/etc/fail2ban/jail.conf", "")
                    .file("/etc/fail2ban/jail.d/holdfast.conf", "# Written by holdfast\n");
            assertThat(run(cluster, "scan", "--checks", "host.brute-force", "-v")
                            .out())
                    .contains("write /etc/fail2ban/filter.d/holdfast-proxmox.conf", "write " + jail);
            assertThat(report(dry(cluster, "--checks", "host.brute-force", "--format", "json"))
                            .findPath("others")
                            .toString())
                    .contains(jail);

            Invocation fixed = fix(cluster, "--checks", "host.brute-force");

            assertThat(ended(journal(fixed), State.APPLIED)).containsExactly("pve1", "pve2");
            assertThat(cluster.node(2).read(jail)).contains("192.0.2.11", "192.0.2.13");
            assertThat(fix(cluster, "--checks", "host.brute-force", "--format", "json")
                            .changes())
                    .isEmpty();
        }
    }

    @Test
    @Tag("exhaustive")
    void fail2banIsSetUpOnTwoNodeClusterWithoutIgnoringQuorum() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            cluster.nodes()
                    .forEach(node -> node.file("/etc/fail2ban/jail.conf", "")
                            .file("/etc/fail2ban/jail.d/holdfast.conf", "# Written by holdfast\n"));

            Invocation fixed = fix(cluster, "--checks", "host.brute-force");

            assertThat(fixed.code()).as(fixed.out()).isZero();
        }
    }

    @Test
    @Tag("exhaustive")
    void renewalTimerStaysEnabledWhenNoCertificateWasOrdered() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .file("/etc/pve/local/config", "acmedomain0: pve1.example.com\n")
                    .file("/var/log/pve/tasks/active", "")
                    .file("/state/pve-daily-update.timer", "inactive")
                    .file("/state/pve-daily-update.timer.file", "disabled");
            Invocation fixed = fix(cluster, "--checks", "certificate.renewal");
            assertThat(ended(journal(fixed), State.APPLIED)).containsExactly("pve1");
            assertThat(fixed.out()).contains("pvenode acme cert order");
        }
    }

    @Test
    @Tag("exhaustive")
    void keyInSharedAndLocalFilesIsRemovedEverywhere() throws IOException {
        String key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIkS9m7vS1z6XH2pJr8WQeF2mMpf3QyqTGSeGZ7bkJ0";
        String kept = key + "1 anna@desk\n";
        String both = kept + key + "2 otto@gone\n";
        Path policy = Files.writeString(
                directory.resolve("keys.yml"),
                "sshd: { authorized_keys: ['SHA256:oM1KB5nb94mVf8vBGbTqVayqaTP9Jijm/Xxlg+KtZWA'] }\n");
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/priv/authorized_keys", both);
            cluster.nodes()
                    .forEach(node -> node.linkRootKeys()
                            .file("/home/ops/.ssh/authorized_keys", node.name().equals("pve3") ? kept : both)
                            .file("/state/sudo", "ops\n"));

            Invocation fixed = fix(cluster, "--checks", "sshd.authorized-keys", "--policy", policy.toString());

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(cluster.nodes()).allSatisfy(node -> {
                assertThat(node.read("/home/ops/.ssh/authorized_keys")).isEqualTo(kept);
                assertThat(node.read("/etc/pve/priv/authorized_keys")).isEqualTo(kept);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"inactive", "failed"})
    @Tag("exhaustive")
    void stoppedServiceIsStarted(String state) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .file("/state/pveproxy", state)
                    .file("/state/pveproxy.file", state.equals("failed") ? "masked" : "disabled");
            Invocation fixed = fix(cluster, "--checks", "pveproxy.*");
            assertThat(fixed.code()).isZero();
            assertThat(cluster.node(1).read("/state/pveproxy")).isEqualTo("active\n");
            assertThat(cluster.node(1).read("/state/pveproxy.file")).isEqualTo("enabled\n");
        }
    }

    @Test
    @Tag("exhaustive")
    void clusterChangeIsAppliedOnceAndVerifiedOnEveryMember() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.nodes().forEach(node -> node.file("/etc/pve/firewall/cluster.fw", disabledFirewall()));
            Invocation fixed = fix(cluster, "--checks", "firewall.enabled");
            assertThat(fixed.code()).isZero();
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.read("/etc/pve/firewall/cluster.fw"))
                            .contains("enable: 1", "# by hand, do not touch"));
            assertThat(cluster.node(2).matching("/var/lib/holdfast/*")).isEmpty();
            assertThat(journal(fixed).planned().values())
                    .singleElement()
                    .extracting(Entry.Planned::members)
                    .isEqualTo(List.of("pve1", "pve2", "pve3"));
        }
    }

    @Test
    @Tag("exhaustive")
    void memberCanApplyBothNodeAndClusterChanges() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.nodes()
                    .forEach(node -> node.file("/etc/pve/firewall/cluster.fw", disabledFirewall())
                            .file("/state/pve-firewall", "active"));
            List<Map<String, String>> before = new ArrayList<>();
            cluster.nodes().forEach(node -> before.add(configuration(node)));
            Invocation fixed = fix(cluster, "--checks", "firewall.enabled,sshd.*");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(ended(journal(fixed), State.APPLIED)).contains("pve1", "cluster practice");
            assertThat(cluster.node(1).matching("/var/lib/holdfast/2*"))
                    .containsExactly(
                            "/var/lib/holdfast/" + journal(fixed).id(),
                            "/var/lib/holdfast/" + journal(fixed).id() + "-cluster");

            Invocation undone = run(cluster, "undo", journal(fixed).id(), "--yes");
            assertThat(undone.code()).as(undone.out()).isEqualTo(0);
            List<Map<String, String>> after = new ArrayList<>();
            cluster.nodes().forEach(node -> after.add(configuration(node)));
            assertThat(after).isEqualTo(before);
        }
    }

    private static String disabledFirewall() {
        return """
                # by hand, do not touch
                [OPTIONS]
                enable: 0

                policy_in: DROP
                [RULES]
                IN SSH(ACCEPT) -source 192.0.2.0/24 # members
                |IN ACCEPT -p tcp -dport 9999""";
    }

    // ------------------------------------------------------------------ the plan matches what is applied

    @Test
    void dryRunChangesNothingOnNodes() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            List<SortedMap<String, String>> before =
                    cluster.nodes().stream().map(SimulatedNode::snapshot).toList();
            Invocation dry = dry(cluster, servers());
            assertThat(dry.out()).contains("+PermitRootLogin no", "run      pvecm updatecerts --force");
            assertThat(dry.code()).isEqualTo(1);
            assertThat(cluster.nodes()).extracting(SimulatedNode::snapshot).isEqualTo(before);
            assertThat(newest(cluster).started().check()).isTrue();
            assertThat(newest(cluster).planned()).containsOnlyKeys("pve1", "pve2", "pve3");
            assertThat(newest(cluster).finished("pve1")).isEmpty();
        }
    }

    /** Returns the printed diff lines of one file. */
    private static List<String> printedDiff(String out, String path) {
        List<String> lines = out.lines().toList();
        int from = lines.indexOf("    +++ " + path) - 1;
        assertThat(from).as("a diff of %s in %s", path, out).isNotNegative();
        List<String> diff = new ArrayList<>();
        for (String line : lines.subList(from, lines.size())) {
            if (!line.startsWith("    ")) {
                break;
            }
            diff.add(line.substring(4));
        }
        return diff;
    }

    @Test
    void printedDiffMatchesAppliedChange() throws IOException, PatchFailedException {
        String file = "/etc/pve/firewall/cluster.fw";
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file(file, disabledFirewall() + "\n");
            List<String> before = cluster.node(1).read(file).lines().toList();
            String[] only = {"--checks", "firewall.enabled"};
            Invocation dry = dry(cluster, only);
            assertThat(cluster.node(1).read(file).lines()).isEqualTo(before);
            Invocation fixed = fix(cluster, all(only, "--diff"));
            assertThat(fixed.code()).isZero();
            assertThat(printedDiff(fixed.out(), file)).isEqualTo(printedDiff(dry.out(), file));
            List<String> after = DiffUtils.patch(
                    LineMask.apply(file, before), UnifiedDiffUtils.parseUnifiedDiff(printedDiff(dry.out(), file)));
            // The diff hides the comments that were already in the file.
            List<String> written = cluster.node(1)
                    .read(file)
                    .lines()
                    .map(line -> before.contains(line) ? LineMask.apply(file, line) : line)
                    .toList();
            assertThat(after).isEqualTo(written);
        }
    }

    @Test
    @Tag("exhaustive")
    void reportListsEveryChangeAndMatchesSchema() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            JsonNode planned = report(dry(cluster, all(servers(), "--format", "json")));
            assertThat(states(planned)).containsOnly("planned");
            JsonNode applied = report(fix(cluster, all(servers(), "--format", "json")));
            assertThat(states(applied)).containsOnly("applied");
            assertThat(withoutStates(applied)).isEqualTo(withoutStates(planned));
            JsonNode change = applied.get("nodes").get(0).get("changes").get(0);
            assertThat(change.get("check").asString()).contains("sshd.root-login");
            assertThat(change.get("action").asString()).isEqualTo("write");
            assertThat(change.get("diff").asString()).contains("+PasswordAuthentication no");
            assertThat(states(report(fix(cluster, all(servers(), "--format", "json")))))
                    .isEmpty();
        }
    }

    private static List<JsonNode> changes(JsonNode report) {
        List<JsonNode> changes = new ArrayList<>();
        for (String kind : List.of("nodes", "clusters")) {
            for (JsonNode owner : report.get(kind)) {
                owner.get("changes").forEach(changes::add);
            }
        }
        return changes;
    }

    private static List<String> states(JsonNode report) {
        return changes(report).stream()
                .map(change -> change.get("state").asString())
                .toList();
    }

    private static List<String> withoutStates(JsonNode report) {
        return changes(report).stream()
                .map(change -> change.get("target").asString() + change.get("action") + change.get("diff"))
                .toList();
    }

    // ------------------------------------------------------------------ refusals

    @Test
    void rootLoginFixIsRefusedWhenLoggedInAsRoot() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            Map<String, String> before = cluster.node(1).snapshot();
            Invocation run = Program.of(cluster)
                    .run(
                            "fix",
                            "-i",
                            cluster.inventory().toString(),
                            "-F",
                            cluster.sshConfig().toString(),
                            "--yes",
                            "--checks",
                            "sshd.root-login");
            assertThat(run.out())
                    .contains(
                            "holdfast logged in as root from 127.0.0.1, so this fix would lock it out", "host.admins");
            assertThat(run.code()).isEqualTo(1);
            assertThat(cluster.node(1).snapshot()).isEqualTo(before);
        }
    }

    @Test
    void noNodeIsContactedWhenConfirmationIsImpossible() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Invocation run = run(cluster, "fix");
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err()).contains("cannot prompt for confirmation", "--yes");
            assertThat(cluster.node(1).commands()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--serial 0",
                "--serial x",
                "--serial 1,,2",
                "--serial 101%",
                "--serial -1",
                "--max-fail x",
                "--max-fail 101%",
                "--max-fail -1",
                "--confirm-timeout 14",
                "--confirm-timeout 3601",
                "--confirm-timeout x",
                "--ignore-quorum",
                "--resume 20260101T000000Z-000000",
                "--limit @20260101T000000Z-000000.failed",
                "--forks 0"
            })
    void usageErrorIsReportedBeforeAnyConnection(String invalidOption) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Invocation run = fix(cluster, invalidOption.split(" "));
            assertThat(run.code()).as(run.out() + run.err()).isEqualTo(2);
            assertThat(run.err())
                    .contains(invalidOption.split(" ")[0].replace("--ignore-quorum", "cannot prompt for input"));
            assertThat(cluster.node(1).commands()).isEmpty();
        }
    }

    @Test
    @Tag("quick")
    void memberNeededForQuorumIsNotChanged() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            SimulatedNode node = cluster.node(1);
            node.file(
                    "/state/quorum",
                    node.read("/state/quorum")
                            .replace("Nodes:            3", "Nodes:            2")
                            .replace("Total votes:      3", "Total votes:      2")
                            .replaceFirst("(?m)^.*1 pve3\\n", ""));
            Map<String, String> before = configuration(node);
            String[] only = {"--checks", "sshd.*"};
            assertThat(fix(cluster, all(only, "--check")).out().replaceAll("\\s+", " "))
                    .contains("will be REFUSED", "--ignore-quorum practice");
            Invocation refused = fix(cluster, only);
            assertThat(refused.out().replaceAll("\\s+", " ")).contains("--ignore-quorum 'practice'");
            assertThat(refused.code()).isEqualTo(1);
            assertThat(ended(journal(refused), State.REFUSED)).containsExactly("pve1");
            assertThat(configuration(node)).isEqualTo(before);
            assertThat(node.has("/var/lib/holdfast")).isFalse();

            assertThat(fix(cluster, all(only, "--ignore-quorum", "another")).code())
                    .isEqualTo(1);
            assertThat(configuration(node)).isEqualTo(before);

            Invocation forced = fix(cluster, all(only, "--ignore-quorum", "practice"));
            assertThat(forced.code()).isZero();
        }
    }

    @Test
    void onlyAdminNetworksOfEnabledFirewallChangeWhileMemberIsOffline() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String file = "/etc/pve/firewall/cluster.fw";
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "firewall: { admin_networks: [127.0.0.0/8, 192.0.2.0/24, 198.51.100.0/24] }\n");
            String[] options = {
                "--policy", policy.toString(), "--checks", "firewall.enabled,firewall.admin-networks", "-l", "pve1,pve2"
            };
            assertThat(fix(cluster, options).out())
                    .as("pve3 is online, but not selected")
                    .contains("select all cluster members");

            cluster.stopCorosync(cluster.node(3));
            assertThat(fix(cluster, options).out().replaceAll("\\s+", " "))
                    .contains("stays offline", "--ignore-quorum practice");
            assertThat(cluster.node(1).read(file)).doesNotContain("198.51.100.0/24");
            Invocation changed = fix(cluster, all(options, "--ignore-quorum", "practice"));
            assertThat(changed.out()).contains("unverified on pve3");
            assertThat(cluster.node(1).read(file)).as(changed.out()).contains("198.51.100.0/24");

            cluster.share(Map.of(file, "[OPTIONS]\nenable: 0\n"));
            assertThat(fix(cluster, all(options, "--ignore-quorum", "practice")).out())
                    .contains("pvecm delnode");
            assertThat(cluster.node(1).read(file)).contains("enable: 0");
        }
    }

    @Test
    @Tag("exhaustive")
    void memberIsNotChangedWhileAnotherIsShuttingDown() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.systemState(cluster.node(3), "stopping");
            Map<String, String> before = configuration(cluster.node(1));
            Invocation refused = fix(cluster, "--checks", "sshd.*", "-l", "pve1");
            assertThat(ended(journal(refused), State.REFUSED)).containsExactly("pve1");
            assertThat(configuration(cluster.node(1))).isEqualTo(before);
        }
    }

    /** A two-node cluster has no spare vote, but reloading sshd does not cost one. */
    @Test
    @Tag("exhaustive")
    void reloadNeedsNoSpareVote() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2).withDemoFaults()) {
            Invocation run = fix(cluster, "--checks", "sshd.*");
            assertThat(run.code()).as(run.out()).isZero();
        }
    }

    /**
     * No fix stops a node or a Ceph daemon. Querying Ceph would cost time and block the fix whenever a disk is down.
     */
    @Test
    @Tag("exhaustive")
    void fixDoesNotQueryCeph() throws IOException {
        try (SimulatedCluster cluster =
                SimulatedCluster.start(3).withDemoFaults().ceph().stopCeph("osd.4")) {
            cluster.nodes().forEach(node -> node.file("/etc/pve/firewall/cluster.fw", disabledFirewall()));
            Invocation fixed = fix(cluster, servers());
            assertThat(fixed.out()).contains("changed:     ", "pve1, pve2, pve3");
            assertThat(cluster.nodes()).noneMatch(node -> node.has("/state/ceph.calls"));
        }
    }

    @Test
    void secondRunReportsLockHolder() throws IOException {
        String dead = "20260101T000000Z-0dead0";
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            cluster.node(1)
                    .file(
                            "/var/lib/holdfast/lock",
                            "operator=eve\ncontroller=desk\nrun=" + dead + "\nsince=1767225600\n")
                    .file("/var/lib/holdfast/" + dead + "/files/000/began", "");
            Invocation run = fix(cluster, "--checks", "sshd.*");
            assertThat(run.err()).contains(dead, "eve", "desk", "sh /var/lib/holdfast/%s/rollback".formatted(dead));
            assertThat(run.code()).isEqualTo(3);
        }
    }

    // ------------------------------------------------------------------ failures are rolled back

    /** Fixes sshd on a standalone node with faults, and asserts that every byte is restored. */
    private static Invocation assertRolledBack(SimulatedCluster cluster, int code) {
        Map<String, String> before = configuration(cluster.node(1));
        // The minimum timeout, because some tests wait for it to expire.
        Invocation run = fix(cluster, "--checks", "sshd.*", "--confirm-timeout", "15");
        assertThat(configuration(cluster.node(1))).isEqualTo(before);
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        assertThat(cluster.node(1).has("/var/lib/holdfast/lock")).isFalse();
        return run;
    }

    @Test
    void refusalForABrokenBreakGlassLoginHasTheAdviceOfAScan() throws IOException {
        Path policy = Files.writeString(directory.resolve("policy.yml"), "sshd: { break_glass: [ghost] }\n");
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            cluster.node(1).file("/state/refuse-ghost", "");

            Invocation run = fix(cluster, "--checks", "sshd.password-authentication", "--policy", policy.toString());

            assertThat(run.out()).as(run.err()).contains("no break-glass login was verified", "useradd");
        }
    }

    @Test
    void failedValidationIsRolledBackWithReason() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            cluster.node(1)
                    .file(
                            "/state/sshd-complaint",
                            "/etc/ssh/sshd_config.d/50-old.conf line 3: Bad configuration option: Foo\n");
            Invocation run = assertRolledBack(cluster, 4);
            assertThat(run.out())
                    .contains(
                            "rolled back: validate: the complete sshd configuration",
                            "/etc/ssh/sshd_config.d/50-old.conf line 3: Bad configuration option: Foo");
            assertThat(ended(journal(run), State.ROLLED_BACK)).containsExactly("pve1");
        }
    }

    @Test
    @Tag("quick")
    void failedNewLoginTriggersRollbackDespiteOpenSession() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            cluster.node(1).fault(new Fault.While(ROOT_LOGIN, new Fault.RefuseLogins()));
            Invocation run = assertRolledBack(cluster, 4);
            assertThat(journal(run).steps("pve1"))
                    .extracting(Entry.Step::step)
                    .containsSubsequence("lock", "write", "validate", "reload", "check again", "put everything back");
        }
    }

    @Test
    void loginThatStillFailsAfterTheRollbackGivesExitCode5() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            cluster.node(1).fault(new Fault.While("/var/lib/holdfast/*/activated", new Fault.RefuseLogins()));
            assertThat(assertRolledBack(cluster, 5).out())
                    .contains("systemctl restart ssh")
                    .doesNotContain("ssh-copy-id");
        }
    }

    @Test
    @Tag("exhaustive")
    void firewallStoppedByDoubleReloadIsRestarted() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1);
            node.file("/etc/pve/firewall/cluster.fw", disabledFirewall())
                    .fault(new Fault.While("/var/lib/holdfast/lock", new Fault.RefuseLogins()));
            Invocation run = fix(cluster, "--checks", "firewall.enabled");
            assertThat(run.code()).as(run.out() + run.err()).isEqualTo(4);
            assertThat(node.read("/etc/pve/firewall/cluster.fw")).isEqualTo(disabledFirewall());
            assertThat(run.err()).contains("pve-firewall.service");
            assertThat(node.read("/state/pve-firewall")).isEqualTo("active\n");
        }
    }

    @Test
    @Tag("exhaustive")
    void brokenLoginBetweenMembersTriggersRollback() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            cluster.node(1).file("/state/ssh-192.0.2.12.while", ROOT_LOGIN);
            Map<String, String> before = configuration(cluster.node(1));
            Invocation run = fix(cluster, "--checks", "sshd.*");
            assertThat(run.code()).isEqualTo(4);
            assertThat(configuration(cluster.node(1))).isEqualTo(before);
        }
    }

    @Test
    @Tag("exhaustive")
    void serviceThatFailsToStartIsStoppedAgain() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .file("/state/pveproxy", "inactive")
                    .file("/state/pveproxy.file", "disabled")
                    .file("/state/pveproxy.broken", "Job for pveproxy.service failed\n");
            Invocation run = fix(cluster, "--checks", "pveproxy.*");
            assertThat(run.code()).isEqualTo(4);
            assertThat(cluster.node(1).read("/state/pveproxy")).isEqualTo("inactive\n");
            assertThat(cluster.node(1).read("/state/pveproxy.file")).isEqualTo("disabled\n");
            assertThat(cluster.node(1).has("/etc/systemd/system/multi-user.target.wants/pveproxy.service"))
                    .isFalse();
        }
    }

    @Test
    @Tag("exhaustive")
    void disconnectedNodeRollsBackAndRollbackIsVerified() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            // After the reload, every connection fails until the node's timer has rolled back.
            cluster.node(1)
                    .fault(new Fault.While(
                            ROOT_LOGIN, new Fault.While("/var/lib/holdfast/*/activated", new Fault.CutOff())));
            Invocation run = assertRolledBack(cluster, 4);
            assertThat(ended(journal(run), State.ROLLED_BACK)).containsExactly("pve1");
            assertThat(cluster.node(1).read("/state/syslog")).contains("rolling back (guard)", "rollback complete");
        }
    }

    @Test
    @Tag("exhaustive")
    void expiredTimerIsReportedInsteadOfLaterFailure() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            // The first check responds after the rollback, so it finds the original fault.
            cluster.node(1)
                    .fault(new Fault.While(
                            ROOT_LOGIN,
                            new Fault.While(
                                    "/var/lib/holdfast/*/activated",
                                    new Fault.Slow(java.time.Duration.ofSeconds(17)))));
            Invocation run = assertRolledBack(cluster, 4);
            assertThat(run.out().replaceAll("\\s+", " ")).contains("timer");
        }
    }

    @Test
    @Tag("exhaustive")
    void lostNodeRollsBackAndManualInterventionIsRequested() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.fleet(1, 1)) {
            cluster.nodes().forEach(node -> node.file("/etc/ssh/sshd_config", "PermitRootLogin yes\nUsePAM yes\n"));
            cluster.node(1).fault(new Fault.While("/var/lib/holdfast/*/activated", new Fault.CutOff()));
            Map<String, String> before = configuration(cluster.node(2));
            Invocation run = assertRolledBack(cluster, 5);
            assertThat(run.out())
                    .contains("sh /var/lib/holdfast/%s/rollback"
                            .formatted(journal(run).id()));
            assertThat(ended(journal(run), State.UNCONFIRMED)).containsExactly("c1n1");
            assertThat(configuration(cluster.node(2))).isEqualTo(before);
            assertThat(Program.of(cluster).run("history", journal(run).id()).out())
                    .contains("c1n1", "unconfirmed");
        }
    }

    // ------------------------------------------------------------------ journal

    @Test
    void journalRecordsOperatorAndChangesAndHistoryShowsThem() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Invocation fixed = fix(cluster, "--checks", "sshd.root-login");
            RecordedRun run = journal(fixed);
            assertThat(run.started().operator()).isEqualTo(System.getProperty("user.name"));
            assertThat(run.started().command()).isEqualTo("fix");
            assertThat(run.started().arguments()).contains("--yes");
            assertThat(run.started().nodes()).containsExactly("pve1");
            assertThat(run.ended().orElseThrow().exitCode()).isEqualTo(fixed.code());
            Entry.FileChange file =
                    run.planned().values().iterator().next().files().get(0);
            assertThat(file.path()).isEqualTo(ROOT_LOGIN);
            assertThat(file.diff()).contains("+PermitRootLogin no");
            assertThat(file.existed()).isFalse();

            Path journal = Program.of(cluster).state().resolve("runs/%s/journal.jsonl".formatted(run.id()));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(journal)))
                    .isEqualTo("rw-------");
            assertThat(Program.of(cluster).run("history").out()).contains(run.id());
            assertThat(Program.of(cluster).run("history", run.id()).out())
                    .contains("+PermitRootLogin no", "holdfast undo " + run.id());

            Files.writeString(journal, Files.readString(journal).replace("PermitRootLogin no", "PermitRootLogin on"));
            assertThat(Program.of(cluster).run("history", run.id()).code()).isEqualTo(2);
        }
    }

    @Test
    void timeFactorScalesOnlyDefaultRollbackTimer() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Map.of("3", 210, "10", 330, "10 --confirm-timeout 20", 50).forEach((options, seconds) -> {
                Invocation plan = dry(cluster, ("--checks sshd.root-login --time-factor " + options).split(" ", -1));
                assertThat(plan.out().replaceAll("\\s+", " "))
                        .contains("rolls back after at most %d s".formatted(seconds));
            });
        }
    }
}
