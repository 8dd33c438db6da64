package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.replay.Replay;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OfflineMemberTest {

    private static final String SCAN =
            "scan --checks cluster.quorum,cluster.votes,cluster.margin,cluster.partition,time.*,access.root-daily-use";
    private static final String WAIVE = "waive --offline pve3 --until 90d --why standby";
    private static final String OTHER_KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl colleague\n";

    private Replay cluster;
    private Path policy;
    private Path sent;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = Replay.of(Replay.PVE9, directory);
        policy = Files.writeString(directory.resolve("policy.yml"), "profile: baseline\n");
        sent = directory.resolve("sent");
    }

    private Invocation run(String words) {
        return cluster.run(Stream.concat(Stream.of(words.split(" ")), Stream.of("--policy", policy.toString()))
                .toArray(String[]::new));
    }

    private void switchOff() {
        cluster.down("pve3");
        for (String node : List.of("pve1", "pve2")) {
            cluster.edit(node, "cluster.members", text -> text.replace("3, \"online\": 1", "3, \"online\": 0"));
            cluster.edit(
                    node,
                    "cluster.quorum",
                    text -> text.replaceAll("(Nodes|Total votes):( +)3", "$1:$22")
                            .replaceAll(" +3 +1 pve3\n", ""));
        }
    }

    /** Returns the option for a channel that appends to {@link #sent}. */
    private String channel() throws IOException {
        Path program = Files.writeString(policy.resolveSibling("notify"), "#!/bin/sh\ncat >>" + sent + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return " --notify command=" + program;
    }

    @Test
    void reportAndArchiveCountTheSameResults() throws IOException {
        switchOff();
        run(WAIVE);
        Path page = policy.resolveSibling("scan.html");
        run(SCAN + " --report html=" + page);
        Path archive = policy.resolveSibling("evidence.zip");
        cluster.program().run("report", "evidence", "--from", "1d", "-o", archive.toString());

        Matcher waived = Pattern.compile("(\\d+) findings? \\w+ accepted").matcher(Files.readString(page));
        assertThat(waived.find()).isTrue();
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
            assertThat(zip.getPath("index.html"))
                    .content(StandardCharsets.UTF_8)
                    .contains("; %s waived".formatted(waived.group(1)));
        }
    }

    private void changeFileOf(String node) {
        cluster.edit(node, "config.files", text -> text.replace("bridge-fd 0", "bridge-fd 2"));
    }

    private void approveConfiguration() {
        run("scan --checks config.drift");
        assertThat(cluster.program().run("approve", "last", "--why", "test").code())
                .isZero();
    }

    private void expect(int code, String words) {
        Invocation run = run(words);
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
    }

    @Test
    void waivedMemberHasItsOwnMetric() {
        switchOff();
        expect(0, WAIVE);
        assertThat(run(SCAN + " --format prometheus").out())
                .containsPattern("holdfast_node_waived_offline\\{.*node=\"pve3\".*} 1");
    }

    @Test
    void printedCommandLetsTheScanPassButNotTheQuorumGate() {
        switchOff();
        Invocation before = run(SCAN);
        assertThat(before.code()).isEqualTo(3);
        assertThat(before.out()).contains("waive --offline pve3 --until 90d");

        expect(0, WAIVE);

        expect(0, SCAN);
        assertThat(run(SCAN).out()).contains("pve3 may be offline until", "1 offline and waived");
        assertThat(run("quorum --all-present").code()).isNotZero();
        assertThat(run("fix --check --checks cluster.votes").code()).isEqualTo(3);
    }

    @Test
    void switchingOffAndOnIsNeitherDriftNorNotified() throws IOException {
        String nightly = SCAN + " --since last --fail-on-drift" + channel();
        expect(0, WAIVE);
        expect(0, nightly);

        switchOff();
        expect(0, nightly);
        expect(0, nightly);
        cluster.restore();
        expect(0, nightly);
        assertThat(sent).doesNotExist();

        cluster.down("pve3");
        expect(3, nightly);
        assertThat(sent).content().contains("pve3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"failing", "unknown", "waived"})
    void resultThatOnlyTheMemberCausesOutlastsItsAbsence(String result) throws IOException {
        if (result.equals("waived")) {
            Files.writeString(
                    policy,
                    "waivers:\n  - {check: config.drift, nodes: ['*'], reason: r, owner: o, expires: 2099-01-01}\n");
        }
        expect(0, WAIVE);
        if (result.equals("unknown")) {
            switchOff();
        }
        approveConfiguration();
        cluster.restore();
        String nightly = "scan --checks config.drift --since last" + channel();
        changeFileOf("pve3");
        run(nightly);
        Files.deleteIfExists(sent);

        switchOff();
        assertThat(run(nightly).out()).doesNotContain("newly fixed");
        expect(0, nightly);
        assertThat(sent).doesNotExist();
        cluster.restore();
        changeFileOf("pve3");
        run(nightly);
        assertThat(sent).doesNotExist();

        cluster.restore();
        if (result.equals("failing")) {
            expect(0, nightly);
            assertThat(sent).content().contains("no longer failing");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failureOnTheMemberAndOnAnotherIsUnchangedByAPowerCycle(boolean isWaived) throws IOException {
        if (isWaived) {
            Files.writeString(
                    policy,
                    "waivers:\n  - {check: config.drift, nodes: ['*'], reason: r, owner: o, expires: 2099-01-01}\n");
        }
        expect(0, WAIVE);
        approveConfiguration();
        String nightly = "scan --checks config.drift --since last --fail-on-drift any" + channel();
        changeFileOf("pve1");
        changeFileOf("pve3");
        run(nightly);
        Files.deleteIfExists(sent);

        switchOff();
        assertThat(run(nightly).out()).doesNotContain("improved");
        run(nightly);
        cluster.restore();
        changeFileOf("pve1");
        changeFileOf("pve3");
        run(nightly);
        assertThat(sent).doesNotExist();

        // The member's fault remains.
        switchOff();
        run(nightly);
        cluster.restore();
        switchOff();
        run(nightly);
        assertThat(sent).doesNotExist();

        changeFileOf("pve2");
        run(nightly);
        assertThat(sent).content().contains("pve2");
    }

    @Test
    void failureOfAMemberThatTheEarlierRunLackedIsNotSaidToBeNew() {
        expect(0, WAIVE);
        switchOff();
        run(SCAN);
        cluster.restore();
        cluster.fault("pve3", "time.");

        Invocation scan = run(SCAN + " --since last --fail-on-drift --format json");

        assertThat(scan.code()).isEqualTo(1);
        assertThat(scan.out()).contains("may be older: the earlier run did not read this node");
    }

    @Test
    void failureThatWasFoundWithoutTheMemberEndsWithoutIt() throws IOException {
        expect(0, WAIVE);
        approveConfiguration();
        String nightly = "scan --checks config.drift --since last" + channel();
        switchOff();
        changeFileOf("pve1");
        expect(1, nightly);

        cluster.restore();
        switchOff();
        assertThat(run(nightly).out()).contains("newly fixed");
        assertThat(sent).content().contains("no longer failing");
    }

    @Test
    void scanOfOnlyTheMemberReportsItUnreachableOnce() throws IOException {
        String nightly = SCAN + channel();
        expect(0, WAIVE);
        switchOff();
        expect(3, nightly + " -l pve3");
        assertThat(sent).content().contains("unreachable");
        Files.delete(sent);

        expect(0, nightly);
        expect(3, nightly + " -l pve3");
        assertThat(sent).doesNotExist();

        cluster.restore();
        expect(0, nightly);
        assertThat(sent).content().contains("reachable again");
    }

    @ParameterizedTest
    @CsvSource({"anna, anna", "ops, ops-admin"})
    @Tag("integration")
    void initListsTheApprovedAccessOnlyAfterItHasReadTheMember(String wanted, String account, @TempDir Path directory)
            throws IOException {
        try (SimulatedCluster nodes = SimulatedCluster.start(3);
                Socket refusing = new Socket()) {
            Path project = directory.resolve("fleet");
            Path written = project.resolve("policy.yml");
            Path ssh = directory.resolve("ssh_config");
            Program program = Program.in(directory.resolve("state"));
            String init = "init pve1 --yes --approve-access --admin-network 192.0.2.0/24 -d %s --known-hosts %s -F %s"
                    .formatted(project, directory.resolve("known_hosts"), ssh);
            String files = " -i %s --policy %s -F %s".formatted(project.resolve("fleet.yml"), written, ssh);
            SimulatedNode first = nodes.node(1).file("/state/sudo", "ops\n");
            first.file("/home/ops/.ssh/authorized_keys", first.read("/home/ops/.ssh/authorized_keys") + OTHER_KEY);
            SimulatedNode standby = nodes.node(3).file("/state/sudo", "carl\n");
            standby.file("/etc/passwd", standby.read("/etc/passwd") + "carl:x:1001:1001::/home/carl:/bin/bash\n");
            String reachable = Files.readString(nodes.sshConfig());
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Files.writeString(ssh, reachable.replace("Port " + standby.port(), "Port " + refusing.getLocalPort()));
            nodes.stopCorosync(standby);
            program.run((init + " --admin-user none").split(" "));
            assertThat(program.run((WAIVE + files).split(" ")).code()).isZero();

            Invocation off = program.run((init + " --admin-user " + wanted).split(" "));

            assertThat(off.code()).as(off.out() + off.err()).isZero();
            assertThat(written).content().contains("name: " + account).doesNotContain("authorized_keys", "root_users");
            assertThat(off.out()).contains("when every member is on, run init again");

            Files.writeString(ssh, reachable);
            Path inventory = project.resolve("fleet.yml");
            Files.writeString(
                    inventory,
                    Files.readString(inventory).replace("port: " + refusing.getLocalPort(), "port: " + standby.port()));
            nodes.startCorosync(standby);
            Invocation on = program.run(
                    "init --approve-access -d %s -F %s".formatted(project, ssh).split(" "));

            assertThat(on.code()).as(on.out() + on.err()).isZero();
            assertThat(written).content().contains("authorized_keys", "colleague", "root_users", "carl");
        }
    }

    @Test
    void memberThatRespondsIsScanned() {
        expect(0, WAIVE);
        cluster.fault("pve3", "time.");

        Invocation scan = run(SCAN);
        assertThat(scan.code()).isEqualTo(1);
        assertThat(scan.out()).doesNotContain("waiver unneeded");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.members, '3, \"online\": 0', '3, \"online\": 1', 3",
        "cluster.members, '\"quorate\": 1', '\"quorate\": 0', 3",
        "cluster.quorum, 'Expected votes:   3', 'Expected votes:   2', 1"
    })
    void waiverHidesNeitherADisagreementNorAnotherFault(String probe, String text, String other, int code) {
        switchOff();
        expect(0, WAIVE);
        cluster.edit("pve2", probe, output -> output.replace(text, other));

        expect(code, SCAN);
    }

    @ParameterizedTest
    @CsvSource({
        "pve3, offline, 2099-01-01, 0",
        "pve3, offline, 2020-01-01, 3",
        "pve2, offline, 2099-01-01, 3",
        "pve*, offline, 2099-01-01, 3",
        "*, *, 2099-01-01, 3",
        "recorded, missing-member pve3, 2099-01-01, 3"
    })
    void onlyAValidWaiverThatNamesTheMemberCounts(String node, String subject, String expires, int code)
            throws IOException {
        switchOff();
        Files.writeString(
                policy,
                "waivers: [{check: cluster.votes, nodes: ['%s'], subjects: ['%s'], reason: r, owner: o, expires: %s}]"
                        .formatted(node, subject, expires));

        expect(code, SCAN);
    }

    @Test
    void waiverIsRenewedOnlyByItsOwnOption() {
        switchOff();
        expect(0, WAIVE);
        run("waive cluster.votes --until 2099-01-01 --why other");
        assertThat(policy).content().contains("standby");

        assertThat(run("waive --offline pve3 --until 2099-01-01 --why longer").out())
                .startsWith("renewed");
        assertThat(policy).content().doesNotContain("standby");
        expect(2, "waive --offline pve* --until 90d --why all");
    }
}
