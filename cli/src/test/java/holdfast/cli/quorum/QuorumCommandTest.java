package holdfast.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import holdfast.cli.GoldenTest;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.output.report.QuorumReport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The output and exit code of {@code holdfast quorum} in each cluster state, over real SSH to embedded clusters. */
@Tag("integration")
final class QuorumCommandTest {

    private static Invocation quorum(SimulatedCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "quorum",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "--timeout",
                "2"));
        words.addAll(List.of(more));
        return Invocation.of(words.toArray(String[]::new));
    }

    private static void golden(String name, SimulatedCluster cluster, String... more) {
        Invocation result = quorum(cluster, more);
        assertThat(result.err()).isEmpty();
        GoldenTest.compare("quorum-" + name, result.code(), result.out().replaceAll("\\d+\\.\\d s\\b", "<time>"));
    }

    /** Returns the only cluster in the JSON output. */
    private static JsonNode json(SimulatedCluster cluster, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(List.of("--format", "json"));
        Invocation result = quorum(cluster, words.toArray(String[]::new));
        try (InputStream schema =
                Objects.requireNonNull(QuorumReport.class.getResourceAsStream(QuorumReport.SCHEMA_RESOURCE))) {
            assertThat(SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                            .getSchema(schema)
                            .validate(result.out(), InputFormat.JSON))
                    .isEmpty();
        }
        assertThat(result.json().get("clusters")).hasSize(1);
        return result.json().get("clusters").get(0);
    }

    private static String reason(SimulatedCluster cluster, int code, String... more) {
        Invocation result = quorum(cluster, more);
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return result.out().lines().map(String::strip).reduce("", (one, other) -> one + " " + other);
    }

    // ------------------------------------------------------------------ console output

    @Test
    void healthyClusterIsGo() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            golden("healthy", cluster);
            golden("without-one", cluster, "--without", "pve1");
            golden("without-two", cluster, "--without", "pve2,pve3");
            golden("plan", cluster, "--plan");
        }
    }

    @Test
    void memberWithAnotherKeyIsNoGoBeforeReboot() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(3).file("/etc/corosync/authkey", "other".repeat(50));

            assertThat(reason(cluster, 0, "--without", "pve3")).contains("authkey");
            assertThat(json(cluster, "--without", "pve3", "--all-present").toString())
                    .contains("HostKeyAlias=pve1", "root@192.0.2.11:/etc/corosync/authkey");
            assertThat(reason(cluster, 1, "--without", "pve3", "--all-present"))
                    .doesNotContainPattern("\\p{XDigit}{16}");
        }
    }

    @Test
    void faultOfTheNextBootIsNoGoUntilThePrintedOptionIsAdded() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(3).file("/etc/ssh/sshd_not_to_be_run", "");
            String fault = "pve3=sshd-not-to-be-run";

            assertThat(reason(cluster, 1, "--without", "pve3", "--all-present"))
                    .contains("rm /etc/ssh/sshd_not_to_be_run", "--ignore-fault '%s'".formatted(fault));
            JsonNode passed = json(cluster, "--without", "pve3", "--all-present", "--ignore-fault", fault);
            assertThat(passed.get("decision").asString()).isEqualTo("go");
            assertThat(passed.get("notes").toString()).contains("sshd-not-to-be-run");
            reason(cluster, 1, "--without", "pve3", "--all-present", "--ignore-fault", "pve2=sshd-not-to-be-run");
            reason(cluster, 2, "--without", "pve3", "--all-present", "--ignore-fault", "pve3");
        }
    }

    @Test
    void ignoredFaultLeavesAnUnreadPartOfTheNextBootUnknown() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(3)
                    .file("/etc/ssh/sshd_not_to_be_run", "")
                    .file("/etc/fstab", "UUID=6d1e0f9a-root / nonsense defaults 0 1\n");
            String fault = "--ignore-fault=pve3=sshd-not-to-be-run";
            String unread = "--ignore-fault=pve3=host.boots unknown";

            JsonNode unknown = json(cluster, "--without", "pve3", "--all-present", fault);
            assertThat(unknown.get("decision").asString()).isNotIn("go", "no-go");
            assertThat(unknown.toString()).contains("nonsense", "--ignore-fault 'pve3=host.boots unknown'");
            reason(cluster, 1, "--without", "pve3", "--all-present", unread);
            JsonNode passed = json(cluster, "--without", "pve3", "--all-present", fault, unread);
            assertThat(passed.get("decision").asString()).isEqualTo("go");
        }
    }

    @Test
    void unparsableFileIsNoGoWithCorosyncsError() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            for (int id = 1; id <= 3; id++) {
                cluster.node(id)
                        .file("/etc/pve/corosync.conf", "totem {\n  config_version: 4\n")
                        .file("/etc/corosync/corosync.conf", "totem {\n  config_version: 4\n")
                        .file("/state/corosync-error", "parser error: /dev/stdin:7: Missing closing brace\n");
            }

            assertThat(reason(cluster, 1, "--without", "pve3")).contains("line 2: Missing closing brace");
        }
    }

    @Test
    void onlyMembersAreQueriedOutsideTheProjectLimit() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            golden("healthy", cluster, "-i", "localhost:1,", "--project-limit", "pve1");
        }
    }

    @Test
    void twoNodeClusterOutputMatchesGoldenFiles() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            golden("two", cluster, "--plan");
            cluster.quorum("two_node: 1");
            golden("two-node", cluster, "--plan");
        }
        try (SimulatedCluster cluster = SimulatedCluster.start(2).device("ffsplit")) {
            golden("device", cluster, "--plan");
            cluster.cutOffFromDevice(cluster.node(2));
            golden("device-deaf", cluster, "--without", "pve1");
            cluster.stopDeviceHost();
            golden("device-gone", cluster);
        }
    }

    @Test
    void qdeviceOnMemberIsLostWithIt() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2).device("ffsplit")) {
            cluster.node(2).file("/state/pids/corosync-qnetd", "700\n");
            assertThat(reason(cluster, 3, "--without", "pve2"))
                    .contains("could not determine whether the QDevice runs on pve2");

            // The server has none of the QDevice's addresses, so it serves other clusters.
            cluster.node(2).file("/state/hosts/192.0.2.20", "192.0.2.20      STREAM 192.0.2.20\n");
            cluster.node(2).file("/state/addresses.700", "2: eth0    inet 192.0.2.200/24 scope global eth0\n");
            assertThat(reason(cluster, 0, "--without", "pve2")).contains("QDevice included");

            cluster.node(2).file("/state/addresses.700", "2: eth0    inet 192.0.2.20/24 scope global eth0\n");
            golden("device-on-member", cluster, "--plan");
            assertThat(json(cluster).at("/votes/margin").asInt()).isZero();
            assertThat(reason(cluster, 1, "--without", "pve2")).contains("the QDevice runs on pve2");
            assertThat(reason(cluster, 0, "--without", "pve1")).contains("QDevice included");
        }
    }

    @Test
    void partitionIsReportedFromBothSides() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(5)) {
            cluster.partition(cluster.node(4), cluster.node(5));
            golden("split", cluster);
        }
    }

    // ------------------------------------------------------------------ decisions

    @Test
    void degradedButQuorateIsGo() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(5)) {
            cluster.stopCorosync(cluster.node(5));
            assertThat(reason(cluster, 0))
                    .contains("GO", "4 of 5 votes present, 3 needed, 1 vote to spare", "pve5 is missing");
            // Rolling maintenance needs the previous member back before taking down the next.
            assertThat(reason(cluster, 1, "--without", "pve4", "--all-present")).contains("pve5 is missing");
            assertThat(reason(cluster, 0, "--without", "pve4")).contains("3 of 5 votes would remain, 3 are needed");
            assertThat(reason(cluster, 0, "--without", "pve5")).contains("no votes would be lost");
            assertThat(reason(cluster, 1, "--without", "pve4,pve3")).contains("2 of 5 votes would remain");
        }
    }

    @Test
    void lostQuorumIsNoGo() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.stopCorosync(cluster.node(2), cluster.node(3));
            assertThat(reason(cluster, 1)).contains("not quorate: 1 of 3 votes, 2 needed");
            assertThat(json(cluster).get("votes").get("margin").asInt()).isEqualTo(-1);
        }
    }

    @Test
    void forcedQuorumIsNoGo() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.stopCorosync(cluster.node(2), cluster.node(3));
            cluster.lowerExpected(cluster.node(1), 1);
            assertThat(reason(cluster, 1)).contains("the value was lowered with 'pvecm expected'");
        }
    }

    @Test
    @Tag("exhaustive")
    void hungEtcPveIsReportedAndItsNodeMayBeTakenDown() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            SimulatedNode hung = cluster.node(3).hangClusterFiles();
            String[] ops = {"-u", "ops", "-b"};
            assertThat(reason(cluster, 1, ops))
                    .contains("pve3: pve-cluster is hung", "next: repair pve3", "systemctl restart pve-cluster");
            assertThat(reason(cluster, 0, "-u", "ops", "-b", "--without", "pve3"))
                    .contains("2 of 3 votes would remain");
            assertThat(reason(cluster, 1, "-u", "ops", "-b", "--without", "pve1"))
                    .contains("pve3: pve-cluster is hung");
            hung.resumeClusterFiles();
            assertThat(reason(cluster, 0)).contains("GO");
        }
    }

    /**
     * Root's keys are stored in /etc/pve. corosync still counts the member, and the next loss would block all writes.
     */
    @Test
    @Tag("exhaustive")
    void memberWithHangingRootLoginIsNotAssumedHealthy() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(3).hangClusterFiles();
            assertThat(reason(cluster, 3, "--without", "pve2"))
                    .contains(
                            "the login to pve3 hangs; for root, this can mean that /etc/pve is hung",
                            "corosync sees it as online",
                            "on the console of pve3 (guests keep running): systemctl restart pve-cluster");
            assertThat(reason(cluster, 0, "--without", "pve3")).contains("2 of 3 votes would remain");
        }
    }

    /**
     * Once enough members have responded, a member that has not even sent a host key is not awaited until its timeout.
     */
    @Test
    void offlineMemberIsNotAwaited() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3);
                ServerSocket unresponsive = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            cluster.stopCorosync(cluster.node(3));
            Path inventory = Files.writeString(
                    cluster.directory().resolve("one-off.yml"),
                    Files.readString(cluster.inventory())
                            .replace("" + cluster.node(3).port(), "" + unresponsive.getLocalPort()));
            Invocation result = Invocation.of(
                    "quorum",
                    "-i",
                    inventory.toString(),
                    "-F",
                    cluster.sshConfig().toString(),
                    "--timeout",
                    "60",
                    "--without",
                    "pve2");
            assertThat(result.code()).as(result.out() + result.err()).isEqualTo(1);
            assertThat(result.out().replaceAll("\\s+", " "))
                    .contains(
                            "1 of 3 votes would remain, 2 are needed; pve3 is offline and did not respond",
                            "stopped waiting because enough other members responded");
        }
    }

    @Test
    @Tag("exhaustive")
    void tooFewResponsesMakeResultUnknown() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.node(2).fault(new Fault.RefuseLogins());
            assertThat(reason(cluster, 3, "--without", "pve1"))
                    .contains("pve2 did not respond, although corosync counts it as present", "restore access to pve2");
            assertThat(reason(cluster, 0, "--without", "pve2")).contains("GO");
            cluster.node(3).fault(new Fault.HangInAuthentication());
            assertThat(reason(cluster, 3, "--without", "pve2")).contains("only pve1 responded, with 1 of 3 votes");
            cluster.node(1).fault(new Fault.HangInAuthentication());
            assertThat(reason(cluster, 3)).contains("did not respond and is not a member of any cluster that did");
        }
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            assertThat(reason(cluster, 3, "-l", "pve1")).contains("not queried: pve2, pve3");
            assertThat(reason(cluster, 3, "--without", "pve9"))
                    .contains("no responding cluster has a member named 'pve9'");
        }
    }

    @Test
    void removedMemberThatStillRunsIsNotCounted() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(4)) {
            cluster.remove(cluster.node(4));
            golden("removed", cluster);
            assertThat(reason(cluster, 0, "--without", "pve4")).contains("pve4 is not in a cluster");
            assertThat(reason(cluster, 1, "--without", "pve1,pve4,pve2")).contains("1 of 3 votes would remain");
        }
    }

    /** The operator still gets the likely cause and the next step. */
    @Test
    @Tag("exhaustive")
    void resultIsUnknownWhenEveryLoginHangs() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.nodes().forEach(SimulatedNode::hangClusterFiles);
            assertThat(reason(cluster, 3))
                    .contains("a hung /etc/pve (which contains root's authorized_keys) can cause this");
        }
    }

    @Test
    void scanSummaryHasTheMarginOfTheMemberThatCountsLeast() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2).device("ffsplit")) {
            cluster.stopDeviceDaemon(cluster.node(2));

            Invocation scan = Invocation.of(
                    "scan",
                    "--checks=cluster.margin",
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString());

            assertThat(scan.out()).contains("can lose 0");
        }
    }

    @Test
    void noGoIncludesNextSteps() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.stopCorosync(cluster.node(3));
            golden("stopped", cluster, "--without", "pve2");
            cluster.lowerExpected(cluster.node(1), 2);
            golden("lowered", cluster);
            cluster.heal().partition(cluster.node(3));
            assertThat(reason(cluster, 1))
                    .contains("pve3 is up but isolated: its guests may still be running", "on pve3, test link 0")
                    .containsPattern("pve3 +NOT QUORATE");
            cluster.heal().stopCorosync(cluster.node(2), cluster.node(3));
            cluster.lowerExpected(cluster.node(1), 1);
            assertThat(reason(cluster, 1)).contains("once 2 votes are present again, on any member: pvecm expected 3");
            cluster.stopCorosync(cluster.node(1));
            assertThat(reason(cluster, 1))
                    .contains("no quorum: corosync is stopped on pve1, pve2, pve3", "systemctl start corosync");
        }
    }

    @Test
    void memberCountingFewerVotesIsNamedInReason() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).device("lms")) {
            cluster.cutOffFromDevice(cluster.node(2));
            assertThat(reason(cluster, 1))
                    .contains("5 of 5 votes present, 3 needed, but pve2 counts only 3: no votes to spare");
        }
    }

    @Test
    @Tag("exhaustive")
    void responsesFromAllRemainingMembersAreSufficient() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2).device("ffsplit")) {
            cluster.node(2).fault(new Fault.HangInAuthentication());
            assertThat(reason(cluster, 3)).contains("only pve1 responded");
            assertThat(reason(cluster, 0, "--without", "pve2")).contains("2 of 3 votes would remain");
            assertThat(reason(cluster, 3, "--without", "pve1")).contains("UNKNOWN");
        }
    }

    @Test
    void unreadableHaStatusIsReportedAsUnknown() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.nodes().forEach(node -> node.file("/etc/pve/ha/manager_status", "{"));
            JsonNode loss = json(cluster, "--without", "pve1").get("losses").get(0);
            assertThat(loss.get("fenced").isNull()).isTrue();
            assertThat(loss.get("haResources").isNull()).isTrue();
            assertThat(loss.get("guests")).hasSize(3);
            assertThat(reason(cluster, 0, "--without", "pve1"))
                    .contains(
                            "HA resources unknown", "the HA status could not be read, so the fencing risk is unknown");
        }
    }

    @Test
    void memberIsMatchedByNameFqdnOrAddress() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            for (String name : List.of("pve2", "PVE2", "pve2.example.com", "192.0.2.12")) {
                assertThat(reason(cluster, 0, "--without", name)).contains("without pve2: 2 of 3 votes");
            }
            for (String name : List.of("192.0.2.99", "pve9.example.com", "2")) {
                assertThat(reason(cluster, 3, "--without", name, "--wait", "1h"))
                        .contains("no responding cluster has a member named '" + name + "'");
            }
            // UNKNOWN takes precedence over a GO for the other names.
            assertThat(reason(cluster, 3, "--without", "pve2,pve9").strip()).startsWith("UNKNOWN");
        }
    }

    @Test
    void staleConfigurationIsNoGo() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.runOldConfiguration(cluster.node(3));
            assertThat(reason(cluster, 1)).contains("members are running different corosync configuration versions");
            assertThat(reason(cluster, 0, "--without", "pve3")).contains("GO");
        }
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.keepOldConfiguration(cluster.node(3));
            assertThat(reason(cluster, 1)).contains("pve3");
        }
    }

    @Test
    void weightedVotesAndCriticalMembersAreConsidered() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.votes(cluster.node(1), 3);
            assertThat(reason(cluster, 1)).contains("losing pve1 (3 votes) alone would break quorum");
            assertThat(reason(cluster, 0, "--without", "pve2,pve3"))
                    .contains("3 of 5 votes would remain, 3 are needed");
            assertThat(reason(cluster, 1, "--without", "pve1")).contains("2 of 5 votes would remain");
        }
    }

    @Test
    void downLinkOnlyAddsNote() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).links(2)) {
            cluster.cutLink(1, cluster.node(2));
            assertThat(reason(cluster, 0)).contains("link 1 is down between pve1 and pve2, pve2 and pve3");
        }
    }

    // ------------------------------------------------------------------ waiting and usage errors

    /** Repairs the cluster as soon as the command reports that it is waiting. */
    private static Invocation whileWaiting(SimulatedCluster cluster, Runnable repair, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "quorum",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "--timeout",
                "2"));
        words.addAll(List.of(more));
        return Program.of(cluster).runAndReact("note: waiting", repair, words.toArray(String[]::new));
    }

    @Test
    void waitingEndsWithGo() throws Exception {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.stopCorosync(cluster.node(3));
            Invocation result = whileWaiting(
                    cluster, () -> cluster.startCorosync(cluster.node(3)), "--without", "pve2", "--wait", "60s");
            assertThat(result.code()).as(result.out() + result.err()).isZero();
            assertThat(result.err())
                    .contains("note: waiting, NO-GO: practice: without pve2: 1 of 3 votes would remain");
        }
    }

    @Test
    @Tag("exhaustive")
    void waitingContinuesForNameInUnreachableCluster() throws Exception {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.nodes().forEach(node -> node.fault(new Fault.CutOff()));
            Invocation result = whileWaiting(
                    cluster,
                    () -> cluster.nodes().forEach(SimulatedNode::withoutFaults),
                    "--without",
                    "192.0.2.12",
                    "--wait",
                    "90s");
            assertThat(result.code()).as(result.out() + result.err()).isZero();
            assertThat(result.err()).contains("UNKNOWN");
        }
    }

    @Test
    void waitTimeoutReturnsLastResult() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            assertThat(quorum(cluster, "--wait", "1s").code()).isEqualTo(1);
        }
    }

    @Test
    void usageErrorIsReportedBeforeAnyConnection() {
        for (List<String> wrong : List.of(
                List.of("--wait", "10x"),
                List.of("--wait", "0"),
                List.of("--wait", "25h"),
                List.of("--without", "$(id)"),
                List.of("--without", "a,,b"),
                List.of("--without", ","),
                List.of("--without", ""),
                List.of("--without", "pve2,"),
                List.of("--format", "xml"),
                List.of("--forks", "0"))) {
            List<String> words = new ArrayList<>(List.of("quorum", "-i", "192.0.2.1,"));
            words.addAll(wrong);
            Invocation result = Invocation.of(words.toArray(String[]::new));
            assertThat(result.code()).as(wrong + result.err()).isEqualTo(2);
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).startsWith("holdfast: ").contains(wrong.get(0));
        }
    }

    @Test
    void memberOutputIsSanitized() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            for (SimulatedNode node : cluster.nodes()) {
                node.file(
                        "/etc/pve/.vmlist",
                        "{\"version\": 1, \"ids\": {\"100\": {\"node\": \"pve2\", \"type\": \"\\u001b[2Jx\", \"version\": 1}}}");
            }
            Invocation result = quorum(cluster, "--without", "pve2");
            assertThat(result.out().getBytes(StandardCharsets.UTF_8)).doesNotContain(0x1b);
            assertThat(json(cluster, "--without", "pve2").toString()).doesNotContain("\\u001b");
        }
    }

    @Test
    void nodeWithRunningCorosyncIsNotStandalone() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.stopCorosync(cluster.node(3));
            cluster.node(1).hangClusterFiles().without("/etc/corosync/corosync.conf");
            Invocation result = quorum(cluster, "--without", "pve1");
            assertThat(result.code()).as(result.out() + result.err()).isEqualTo(1);
            assertThat(result.out()).contains("practice").doesNotContain("is not in a cluster");
        }
    }

    /**
     * Both sites have a pve3 and neither responds, so it is unknown which of them belongs to the first site's cluster.
     */
    @Test
    void twoUnreachableNodesAreNotTreatedAsSameMember() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Path inventory = Files.writeString(
                    cluster.directory().resolve("sites.yml"),
                    Files.readString(cluster.inventory()).replaceFirst("    pve3: .*\n", "")
                            + "    pve3.one.example: { ansible_host: 127.0.0.1, ansible_port: 1 }\n"
                            + "    pve3.two.example: { ansible_host: 127.0.0.1, ansible_port: 2 }\n");
            for (String name : List.of("pve3.one.example", "pve3.two.example")) {
                Invocation result = Invocation.of(
                        "quorum",
                        "-i",
                        inventory.toString(),
                        "-F",
                        cluster.sshConfig().toString(),
                        "--timeout",
                        "2",
                        "--without",
                        name);
                assertThat(result.code()).as(result.out() + result.err()).isEqualTo(3);
                assertThat(result.out()).contains("UNKNOWN");
            }
            Invocation one = Invocation.of(
                    "quorum",
                    "-i",
                    inventory.toString(),
                    "-F",
                    cluster.sshConfig().toString(),
                    "--timeout",
                    "2",
                    "-l",
                    "!pve3.two.example",
                    "--without",
                    "pve3.one.example");
            assertThat(one.code()).as(one.out() + one.err()).isZero();
        }
    }
}
