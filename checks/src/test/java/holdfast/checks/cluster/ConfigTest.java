package holdfast.checks.cluster;

import static holdfast.checks.cluster.MemberFixture.hung;
import static holdfast.checks.cluster.MemberFixture.in;
import static holdfast.checks.cluster.MemberFixture.stopped;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.SectionOutput;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigTest {

    private static final MemberFixture HEALTHY = in("quorate");

    private static String newer(String text) {
        return text.replace("config_version: 3", "config_version: 4")
                .replace("config_version (u64) = 3", "config_version (u64) = 4");
    }

    // ------------------------------------------------------------------ pass

    @Test
    void sameVersionEverywherePasses() {
        bench(
                        new Config(),
                        HEALTHY.source(),
                        HEALTHY.as(2).source(),
                        HEALTHY.as(3).source())
                .passes("version 3 is loaded and matches both files on every member that was checked")
                .neverPassesUnread();
    }

    /**
     * The running configuration is compared with the file setting by setting, which must hold for every recorded
     * cluster.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "two-links", "two-node", "wait-for-all", "auto-tie-breaker", "last-man-standing-after-a-loss",
                "device-ffsplit", "device-lms", "expected-lowered", "not-quorate", "debian13/quorate",
                "debian13/two-links", "debian13/device-lms", "debian13/last-man-standing"
            })
    void recordedRunningConfigurationMatchesFile(String state) {
        bench(new Config(), in(state).source()).passes("is loaded and matches both files");
    }

    @Test
    void trailingNewlineIsIgnored() {
        bench(new Config(), HEALTHY.shared(text -> text + "\n").source()).passes();
    }

    // ------------------------------------------------------------------ fail

    @Test
    void memberRunningOlderVersionIsReported() {
        bench(
                        new Config(),
                        HEALTHY.configured(ConfigTest::newer, ConfigTest::newer).source(),
                        HEALTHY.as(2)
                                .configured(ConfigTest::newer, ConfigTest::newer)
                                .source(),
                        HEALTHY.as(3)
                                .local(ConfigTest::newer)
                                .shared(ConfigTest::newer)
                                .source())
                .failsAs(
                        Severity.HIGH,
                        "members are running different corosync configuration versions: pve3 with 3; pve1, pve2 with 4")
                .showing("pve3: running 3, /etc/corosync 4, /etc/pve 4")
                .advising("corosync-cfgtool -R")
                .notAdvising("systemctl restart")
                .refusesToFix("holdfast cannot determine which configuration is correct");
    }

    @Test
    void unloadedNewVersionIsReported() {
        bench(
                        new Config(),
                        HEALTHY.local(ConfigTest::newer)
                                .shared(ConfigTest::newer)
                                .source())
                .fails(
                        "pve1: corosync is running configuration version 3, but /etc/corosync/corosync.conf is version 4");
    }

    @Test
    void staleLocalFileIsReported() {
        bench(
                        new Config(),
                        HEALTHY.shared(ConfigTest::newer).source(),
                        HEALTHY.as(2).source())
                .fails("pve1: /etc/corosync/corosync.conf (version 3) differs from /etc/pve/corosync.conf (version 4)");
    }

    @Test
    void differentFilesWithSameVersionAreReported() {
        bench(
                        new Config(),
                        HEALTHY.shared(text -> text.replace("debug: off", "debug: on"))
                                .source())
                .fails("pve1: /etc/corosync/corosync.conf (version 3) differs from /etc/pve/corosync.conf (version 3)");
    }

    @Test
    void editWithoutVersionIncrementIsReported() {
        bench(
                        new Config(),
                        HEALTHY.local(text -> text.replaceFirst("quorum_votes: 1", "quorum_votes: 5"))
                                .shared(text -> text.replaceFirst("quorum_votes: 1", "quorum_votes: 5"))
                                .source())
                .fails(
                        "pve1: /etc/corosync/corosync.conf differs from the running configuration, although both are version 3");
    }

    @Test
    void membersWithDifferentFilesAreReported() {
        bench(
                        new Config(),
                        HEALTHY.source(),
                        HEALTHY.as(2)
                                .local(text -> text + "# mine\n")
                                .shared(text -> text + "# mine\n")
                                .source(),
                        HEALTHY.as(3).source())
                .fails("/etc/corosync/corosync.conf differs between members: pve1, pve3 vs. pve2");
    }

    @Test
    void missingFileIsReported() {
        bench(
                        new Config(),
                        HEALTHY.source()
                                .outputs("cluster.corosync-conf", "#: corosync.conf\n#= 44\n#: nodename\npve1\n#= 0\n"))
                .fails(
                        "pve1: corosync is running configuration version 3, but /etc/corosync/corosync.conf does not exist");
        bench(
                        new Config(),
                        HEALTHY.source()
                                .outputs(
                                        "cluster.files",
                                        SectionOutput.absent("corosync.conf") + SectionOutput.finished()))
                .fails("pve1: /etc/pve/corosync.conf does not exist");
    }

    @Test
    void unreachableMemberDoesNotHideDifference() {
        bench(new Config(), HEALTHY.shared(ConfigTest::newer).source(), stopped())
                .fails("(version 3) differs from");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void stoppedCorosyncIsUnknown() {
        bench(new Config(), HEALTHY.source(), HEALTHY.as(2).source(), stopped())
                .isUnknown(
                        "the running corosync configuration on pve3 is unknown (map: Failed to initialize the cmap API");
    }

    @Test
    void hungPmxcfsMakesSharedFileUnknown() {
        bench(new Config(), HEALTHY.source(), hung(HEALTHY.as(2).source()))
                .isUnknown("/etc/pve/corosync.conf on pve2 could not be read (the command timed out after 6 s)");
    }

    @Test
    void sharedFileThatOnlyCorosyncCanParseIsUnknown() {
        bench(new Config(), HEALTHY.shared(text -> "totem {\n").source())
                .isUnknown("/etc/pve/corosync.conf: corosync.conf ends inside the section totem");
    }

    /** Removed with pvecm delnode but never shut down, the node still runs with a configuration that lists it. */
    @Test
    void removedMemberThatStillRunsIsReportedAndIgnored() {
        UnaryOperator<String> without3 = text -> text.replaceFirst("(?s)  node \\{\\s+name: pve3.*?\\}\n", "")
                .replaceFirst("config_version: \\d+", "config_version: 9");
        UnaryOperator<String> running = text -> text.replaceAll("(?m)^nodelist\\.node\\.2\\..*\n", "")
                .replaceFirst("(totem.config_version \\(u64\\) =) \\d+", "$1 9");
        bench(
                        new Config(),
                        in("quorate").configured(without3, running).source(),
                        in("quorate").as(2).configured(without3, running).source(),
                        in("quorate")
                                .as(3)
                                .count(text -> text.replaceFirst("(Ring ID: +)1", "$13"))
                                .source())
                .passesThoughUnread(
                        "corosync.conf version 9 is loaded and matches both files on every member that was checked; pve3 is not a member");
    }
}
