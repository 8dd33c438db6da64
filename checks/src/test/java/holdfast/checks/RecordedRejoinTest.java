package holdfast.checks;

import static holdfast.model.quorum.QuorumDecision.Decision.CANNOT_TELL;
import static holdfast.model.quorum.QuorumDecision.Decision.GO;
import static holdfast.model.quorum.QuorumDecision.Decision.NO_GO;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.quorum.QuorumQuery;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The quorum gate and {@code cluster.config} together, on the output of Proxmox VE in {@code resources/rejoin}. */
final class RecordedRejoinTest {

    private static final String ALL = "pve1 pve2 pve3";
    private static final String START = "cluster.corosync-start";
    private static final String RESTART = "systemctl restart corosync";
    private static final String INSTALL =
            "corosync -t -c /etc/pve/corosync.conf.new && mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf";

    private static RecordedCluster in(String state) {
        return new RecordedCluster(state.contains("/") ? state : "pve9/" + state);
    }

    private static String steps(QuorumDecision decision) {
        return String.join("\n", decision.next());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pve8/healthy", "pve9/healthy"})
    void healthyClusterIsGoWithoutWarning(String state) {
        assertThat(in(state).beforeReboot().decision()).isEqualTo(GO);
        assertThat(in(state).beforeReboot().notes()).isEmpty();
        assertThat(in(state).status(2).decision()).isEqualTo(GO);
        assertThat(in(state).status(2).notes()).isEmpty();
        in(state).check().passes().neverPassesUnread();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            invalid-token        | but "10s" was given
            invalid-same-version | but "10s" was given
            invalid-debug        | unknown value for debug
            missing-brace        | Missing closing brace
            changed-address      | 10.9.0.33 for pve3 instead of 10.9.0.13, and corosync has refused to reload it
            pve8/changed-address | 10.8.0.33 for pve3 instead of 10.8.0.13, and corosync has refused to reload it
            changed-port         | the new port 5500
            """)
    void faultySharedFileIsAlwaysNoGoAndIsCorrectedWithoutRestart(String state, String cause) {
        for (QuorumDecision decision : new QuorumDecision[] {
            in(state).beforeReboot(), in(state).beforeRepair(), in(state).status(1)
        }) {
            assertThat(decision.decision()).isEqualTo(NO_GO);
            assertThat(decision.reasons()).singleElement().asString().contains("pve1, pve2, pve3", cause);
            assertThat(steps(decision)).contains(INSTALL).doesNotContain(RESTART);
        }
        in(state).check().fails(cause).advising(INSTALL).notAdvising(RESTART);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            new-key       | differs from the key of pve1     | root@10.9.0.11:/etc/corosync/authkey /etc/corosync/authkey
            missing-key   | authkey is missing               | root@10.9.0.11:/etc/corosync/authkey /etc/corosync/authkey
            newer-local   | 10.9.0.33 for pve3               | on pve3: cp /etc/pve/corosync.conf /etc/corosync/corosync.conf
            lost-names    | c-pve1 does not resolve          | '10.9.0.11 c-pve1', '10.9.0.12 c-pve2'
            wrong-name    | c-pve1 resolves to 10.9.0.99     | '10.9.0.11 c-pve1'
            """)
    void faultOfNamedMemberIsWarningUnlessAllMustBePresent(String state, String cause, String repair) {
        QuorumDecision reboot = in(state).beforeReboot();
        assertThat(reboot.decision()).isEqualTo(NO_GO);
        assertThat(reboot.reasons())
                .singleElement()
                .asString()
                .startsWith("pve3 would")
                .contains(cause);
        assertThat(steps(reboot)).contains(repair).doesNotContain(RESTART);

        QuorumDecision takeDown = in(state).beforeRepair();
        assertThat(takeDown.decision()).isEqualTo(GO);
        assertThat(takeDown.notes()).anyMatch(note -> note.contains(cause));
    }

    @ParameterizedTest
    @CsvSource({"loopback-name, pve3 resolves to 127.0.1.1", "masked, corosync.service is masked"})
    void faultOutsideCorosyncIsWarningBeforeRepair(String state, String cause) {
        QuorumDecision takeDown = in(state).beforeRepair();

        assertThat(takeDown.decision()).isEqualTo(GO);
        assertThat(takeDown.notes()).anyMatch(note -> note.startsWith("pve3 would") && note.contains(cause));
    }

    @ParameterizedTest
    @CsvSource({
        "new-key, no-rejoin pve3 KEY",
        "lost-names, no-rejoin pve3 LINK_NAME",
        "unloaded-key, no-rejoin pve3 UNLOADED_KEY",
        "invalid-debug, shared-file rejected"
    })
    void printedOptionPassesOverOnlyItsFaultOnItsNode(String state, String fault) {
        assertThat(steps(in(state).beforeReboot())).contains("--ignore-fault 'pve3=%s'".formatted(fault));

        assertThat(in(state).ignoring("pve3", fault).beforeReboot().decision()).isEqualTo(GO);
        assertThat(in(state).ignoring("pve2", fault).beforeReboot().decision()).isEqualTo(NO_GO);
        assertThat(in(state)
                        .ignoring("pve3", "no-rejoin pve3 OWN_FILE")
                        .beforeReboot()
                        .decision())
                .isEqualTo(NO_GO);
    }

    @ParameterizedTest
    @CsvSource({"new-key, KEY", "missing-key, KEY", "lost-names, LINK_NAME", "wrong-name, LINK_NAME"})
    void faultOfOneMemberFailsCheckButDoesNotStopAnother(String state, String cause) {
        in(state).check().fails("pve3 would").withSubjects("no-rejoin pve3 " + cause);
        assertThat(in(state).status(1).decision()).isEqualTo(NO_GO);
        assertThat(in(state)
                        .decide(new QuorumQuery(Set.of(1), true, 1, 1, true, 1000))
                        .decision())
                .isEqualTo(GO);
    }

    @Test
    void olderLocalFileOfNamedMemberIsCuredByItsReboot() {
        assertThat(in("older-local").beforeReboot().decision()).isEqualTo(GO);
        assertThat(in("older-local").beforeReboot().notes()).isEmpty();
        assertThat(steps(in("older-local").status(1)))
                .contains("on pve3: cp /etc/pve/")
                .doesNotContain(RESTART);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new-key", "invalid-debug", "loopback-name"})
    void maintenanceLeavesFaultsToTheChecks(String state) {
        assertThat(in(state)
                        .decide(new QuorumQuery(Set.of(3), true, 1, 0, false, 1000))
                        .decision())
                .isEqualTo(GO);
    }

    @Test
    void failedMemberGetsCorrectedFileBeforeItStarts() {
        assertThat(steps(in("invalid-one-stopped").status(1)))
                .containsSubsequence(
                        INSTALL,
                        "on pve2: scp -o HostKeyAlias=pve1 -o UserKnownHostsFile=/etc/pve/nodes/pve1/ssh_known_hosts root@10.9.0.11:/etc/pve/corosync.conf",
                        "on pve2: " + RESTART)
                .doesNotContain("systemctl start corosync");
    }

    @Test
    void withoutQuorumLocalFilesAreCorrected() {
        assertThat(steps(in("invalid-no-quorum").status(1)))
                .containsSubsequence(
                        "edit /etc/corosync/corosync.conf", RESTART, "cp /etc/corosync/corosync.conf /etc/pve/")
                .doesNotContain(INSTALL, "systemctl start corosync");
    }

    @Test
    void memberThatMissedChangeGetsFileBeforeItStarts() {
        assertThat(steps(in("missed-change").beforeReboot()))
                .containsSubsequence("on pve3: scp", "on pve3: " + RESTART);
    }

    @Test
    void olderSharedFileIsReplacedByRunningOne() {
        assertThat(steps(in("older-shared").status(1)))
                .contains("cp /etc/corosync/corosync.conf /etc/pve/corosync.conf")
                .doesNotContain(RESTART);
    }

    @Test
    void restartIsAdvisedForOneMemberWithValidFileAndSpareVote() {
        assertThat(steps(in("renamed").status(1))).containsOnlyOnce(RESTART).doesNotContain("pve-ha-lrm");
        assertThat(steps(in("renamed").edit(ALL, START, "accepted", "zzqx").status(1)))
                .doesNotContain(RESTART);
    }

    @Test
    void haIsStoppedBeforeRestart() {
        RecordedCluster armed = in("renamed").edit(ALL, "cluster.files", "wait_for_agent_lock", "active");

        assertThat(steps(armed.status(1)))
                .containsSubsequence("stop pve-ha-lrm", "stop pve-ha-crm", RESTART, "start pve-ha-crm pve-ha-lrm");
    }

    @Test
    void pmxcfsOfArmedMemberIsRestartedBeforeAnyOtherStep() {
        RecordedCluster cluster = in("healthy")
                .outputs("pve1", Pmxcfs.PROBE_NAME, stoppedPmxcfs("unknown"))
                .outputs("pve3", Pmxcfs.PROBE_NAME, stoppedPmxcfs("armed"));

        assertThat(steps(cluster.status(1)))
                .startsWith("repair pve3")
                .containsSubsequence("restart pve-cluster", "repair pve1", "stop pve-ha-lrm", "restart pve-cluster");
    }

    private static String stoppedPmxcfs(String ha) {
        return section("state", "unmounted")
                + section("unit", "inactive")
                + section("log", "")
                + section("ha", ha)
                + section("failed", "")
                + section("obstacles", "")
                + finished();
    }

    @Test
    void withoutSpareVoteCostOfRestartIsStated() {
        RecordedCluster cluster = in("renamed").edit("pve2", "node.system-state", "running", "stopping");

        assertThat(steps(cluster.status(1)))
                .contains("the cluster would lose quorum")
                .doesNotContain(RESTART);
    }

    @Test
    void keyWrittenOnEveryMemberIsUncertainUntilReload() {
        RecordedCluster cluster = in("unloaded-key");

        assertThat(cluster.beforeReboot().decision()).isEqualTo(NO_GO);
        assertThat(cluster.beforeReboot().reasons())
                .singleElement()
                .asString()
                .startsWith("pve3 may not rejoin")
                .contains("was written on every member");
        assertThat(steps(cluster.beforeReboot()))
                .contains("corosync-cfgtool -R")
                .doesNotContain(RESTART);
        assertThat(cluster.beforeRepair().decision()).isEqualTo(GO);
        cluster.check()
                .withSubjects(
                        "no-rejoin pve1 UNLOADED_KEY", "no-rejoin pve2 UNLOADED_KEY", "no-rejoin pve3 UNLOADED_KEY");
        cluster.edit(ALL, START, "changed", "loaded").check().passes();
    }

    @Test
    void unchangedKeyOutweighsMajority() {
        RecordedCluster cluster =
                in("healthy").edit("pve1 pve2", START, "\\p{XDigit}{64}\tloaded", "0".repeat(64) + "\tchanged");

        cluster.check().fails("pve1, pve2 would not rejoin").advising("root@10.9.0.13:");
    }

    @Test
    void newModeOfKeyFilesIsNoFaultButDoesNotOutweighUntouchedFile() {
        in("healthy").edit(ALL, START, "loaded", "touched").check().passes();
        in("healthy")
                .edit("pve1 pve2", START, "\\p{XDigit}{64}\tloaded", "0".repeat(64) + "\ttouched")
                .check()
                .advising("root@10.9.0.13:");
    }

    @Test
    void refusedReloadIsNoGoAlthoughCorosyncAcceptsFile() {
        QuorumDecision decision = in("refused-transport").beforeRepair();

        assertThat(decision.decision()).isEqualTo(NO_GO);
        assertThat(decision.reasons()).singleElement().asString().contains("refused to reload");
        assertThat(steps(decision)).contains("journalctl").doesNotContain(RESTART);
    }

    @Test
    void transportThatCorosyncMisreportsIsFound() {
        in("healthy").edit(ALL, START, "as reported", "udp").check().fails("the transport knet instead of udp");
    }

    @Test
    void faultOfOneMemberDoesNotHideUnreadOne() {
        in("new-key")
                .edit("pve2", START, "finished", "zzqx")
                .check()
                .withSubjects("no-rejoin pve2 UNKNOWN", "no-rejoin pve3 KEY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing-key", "invalid-no-quorum"})
    void oneMemberAloneIsNoBasisForNewKeyOrFile(String state) {
        assertThat(steps(in(state).without("pve1").without("pve2").status(1)))
                .contains("query all members")
                .doesNotContain("corosync-keygen", "config_version");
    }

    @Test
    void changedKeyWithoutOtherMembersIsUnknown() {
        in("unloaded-key").without("pve2").without("pve3").check().isUnknown("its key could not be compared");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster.corosync-start | accepted\\n#= 0 | '\n#= 124'
            cluster.corosync-start | finished        | zzqx
            host.setup             | finished        | zzqx
            """)
    void unreadMemberIsUnknownOnlyIfAllMustBePresent(String probe, String regex, String replacement) {
        RecordedCluster cluster = in("healthy").edit("pve3", probe, regex, replacement);

        assertThat(cluster.beforeReboot().decision()).isEqualTo(CANNOT_TELL);
        assertThat(cluster.beforeRepair().decision()).isEqualTo(GO);
        assertThat(cluster.beforeRepair().notes()).singleElement().asString().contains("whether pve3 would rejoin");
    }

    @Test
    void untestedSharedFileIsUnknown() {
        assertThat(in("healthy").edit(ALL, START, "accepted", "zzqx").status(1).decision())
                .isEqualTo(CANNOT_TELL);
    }

    @Test
    void networkMustKeepOwnAddressButOnlyOneLink() {
        assertThat(in("healthy")
                        .edit("pve3", "host.setup", "address 10.9.1.13", "address 10.9.1.33")
                        .beforeRepair()
                        .notes())
                .isEmpty();
        assertThat(in("healthy")
                        .edit("pve3", "host.setup", "address 10.9.0.13", "address 10.9.0.33")
                        .beforeRepair()
                        .notes())
                .first()
                .asString()
                .contains("/etc/network/interfaces", "the address of pve3");
    }

    @Test
    void deadLinkIsNoGoOnlyIfTooFewRemainAndNoMemberIsNamed() {
        RecordedCluster cluster = in("dead-link");

        assertThat(cluster.status(2).reasons())
                .singleElement()
                .asString()
                .contains("link 1 is down", "cluster.min_links");
        assertThat(cluster.status(1).decision()).isEqualTo(GO);
        assertThat(cluster.status(1).notes()).singleElement().asString().contains("link 1 is down");
        assertThat(cluster.decide(new QuorumQuery(Set.of(1), true, 1, 2, true, 1000))
                        .decision())
                .isEqualTo(GO);
    }

    @Test
    void tooFewConfiguredLinksAreWarning() {
        assertThat(in("healthy").status(3).decision()).isEqualTo(GO);
        assertThat(in("healthy").status(3).notes()).singleElement().asString().contains("only 2 links");
    }
}
