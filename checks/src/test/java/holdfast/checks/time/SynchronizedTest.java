package holdfast.checks.time;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.HostName;
import holdfast.checks.Queries;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SynchronizedTest {

    /** Ten minutes after the chronyc tracking sample was recorded on a real node. */
    private static final long NOW = 1_795_301_952L + 600;

    private static final String TRACKING =
            "AC110002,172.17.0.2,9,1795301952.712753031,0.000000607,-0.000002548,0.000002548,2.177,0.000,130.584,0.000103666,0.000543171,2.0,Normal";
    private static final String SOURCES = "^,*,172.17.0.2,8,6,377,12,0.000001,0.000002,0.000500";

    private static final String LISTED = section("sources", "192.0.2.7") + section("addresses", "") + finished();

    private static CheckBench on(String text) {
        return bench(
                new Synchronized(), new FakeSource().outputs("time.state", text).outputs("time.sources", LISTED));
    }

    /** Returns the probe output of a node on which these daemons are running. */
    private static String node(Set<String> running, String... sections) {
        List<String> units = new ArrayList<>();
        for (String unit : List.of("chrony", "systemd-timesyncd", "ntpsec", "ntp", "openntpd")) {
            units.add("Id=%s.service\nLoadState=%s\nActiveState=%s\nUnitFileState=%s"
                    .formatted(
                            unit,
                            running.contains(unit) ? "loaded" : "not-found",
                            running.contains(unit) ? "active" : "inactive",
                            running.contains(unit) ? "enabled" : ""));
        }
        return node(units, "yes", sections);
    }

    private static String node(List<String> units, String kernel, String... sections) {
        return INSTALLED + units(units, kernel, sections);
    }

    private static final String INSTALLED = section("chronyd", "/usr/sbin/chronyd")
            + section("chrony-config", "sourcedir /run/chrony-dhcp\nsourcedir /etc/chrony/sources.d\nmakestep 1 3")
            + section("wanted", "cron.service");

    private static String units(List<String> units, String kernel, String... sections) {
        return section("units", String.join("\n\n", units))
                + section("timedatectl", "NTPSynchronized=" + kernel)
                + section("now", Long.toString(NOW))
                + String.join("", sections)
                + section("strays", "");
    }

    private static String chrony(String tracking, String sources) {
        return node(Set.of("chrony"), section("chrony-tracking", tracking), section("chrony-sources", sources));
    }

    // ------------------------------------------------------------------ chrony

    @Test
    void chronyWithSelectedSourcePasses() {
        on(chrony(TRACKING, SOURCES))
                .passes("chrony is synchronized to 172.17.0.2, with an offset of 0.0 ms")
                .neverPassesUnread();
    }

    @Test
    void offsetFailsOnlyAbovePolicyLimit() {
        String offset = TRACKING.replace("0.000000607", "-0.0995");
        on(chrony(offset, SOURCES)).passes("an offset of 99.5 ms");
        on(chrony(offset, SOURCES))
                .under("time: { max_offset_ms: 99 }")
                .fails("the clock is 99.5 ms off from 172.17.0.2, which exceeds the limit of 99 ms")
                .advising("chronyc waitsync 0 0.099");
    }

    @Test
    void localClockOnlyFails() {
        on(chrony(
                        "7F7F0101,,10,1795301952.712753031,0.000000000,0.0,0.0,0.0,0.0,0.0,0.0,0.0,64.0,Normal",
                        "^,?,192.0.2.1,0,6,0,4294967295,0.0,0.0,0.0"))
                .fails("chrony uses only its local clock (7F7F0101)");
    }

    @Test
    void unsynchronizedChronyFails() {
        on(chrony(
                        "00000000,,0,0.000000000,0.000000000,0.000000000,0.000000000,0.000,0.000,0.000,1.000000000,1.000000000,0.0,Not synchronised",
                        "^,?,192.0.2.1,0,6,0,4294967295,0.0,0.0,0.0"))
                .fails("chrony reports 'Not synchronised'")
                .advising("chronyc -n sources");
    }

    @Test
    void unselectedSourceDoesNotCount() {
        on(chrony(TRACKING, SOURCES.replace("^,*", "^,x"))).fails("chrony has not selected a time source");
        on(chrony(TRACKING, SOURCES.replace("^,*", "^,?"))).fails("chrony has not selected a time source");
        on(chrony(TRACKING, "")).fails("chrony has not selected a time source");
    }

    @Test
    void referenceClockAndPeerCountAsSources() {
        on(chrony(TRACKING, SOURCES.replace("^,*", "#,*"))).passes();
        on(chrony(TRACKING, SOURCES.replace("^,*", "=,*"))).passes();
    }

    @Test
    void staleUpdateFails() {
        String twoHours = TRACKING.replace("1795301952.712753031", (NOW - 7200) + ".0");
        on(chrony(twoHours, SOURCES)).fails("chrony's last update from 172.17.0.2 is 120 minutes old");
    }

    @Test
    void longPollIntervalAllowsOlderUpdate() {
        String twoHours = TRACKING.replace("1795301952.712753031", (NOW - 7200) + ".0");
        on(chrony(twoHours.replace(",2.0,Normal", ",2048.0,Normal"), SOURCES)).passes();
    }

    @Test
    void leapSecondPasses() {
        on(chrony(TRACKING.replace("Normal", "Insert second"), SOURCES)).passes();
    }

    @Test
    void unresponsiveChronyIsUnknown() {
        on(node(
                        Set.of("chrony"),
                        section("chrony-tracking", "506 Cannot talk to daemon", 1),
                        section("chrony-sources", "506 Cannot talk to daemon", 1)))
                .isUnknown("506 Cannot talk to daemon");
    }

    @Test
    void manuallyStartedDaemonIsDetected() {
        String strays = section("strays", "chronyd (process 4711)");
        on(chrony(TRACKING, SOURCES).replace(section("strays", ""), strays))
                .fails("chronyd (process 4711) is running outside its systemd service and conflicts with chrony")
                .refusesToFix("chronyd (process 4711) may have been started intentionally")
                .advising("kill 4711");
        on(node(Set.of()).replace(section("strays", ""), strays)).fails("will not start at the next boot");
    }

    @Test
    void maskedChronyFailsWithUnmaskAdvice() {
        on(node(List.of("Id=chrony.service\nActiveState=inactive\nUnitFileState=masked"), "no"))
                .fails("no time daemon is running: chrony.service is masked")
                .advising("systemctl unmask chrony");
    }

    @Test
    void noDaemonFails() {
        on(node(Set.of())).fails("no time daemon is running").advising("systemctl enable --now chrony");
    }

    @Test
    void twoDaemonsConflict() {
        on(node(
                        Set.of("chrony", "systemd-timesyncd"),
                        section("chrony-tracking", TRACKING),
                        section("chrony-sources", SOURCES),
                        section("timesyncd", "ServerAddress=192.0.2.1\nNTPMessage={ Leap=0 }")))
                .fails("2 conflicting time daemons are running: chrony, systemd-timesyncd")
                .advising("systemctl disable --now systemd-timesyncd");
    }

    // ------------------------------------------------------------------ other daemons

    private static final String TIMESYNC = """
            FallbackNTPServers=0.debian.pool.ntp.org 1.debian.pool.ntp.org
            ServerName=0.debian.pool.ntp.org
            ServerAddress=192.0.2.1
            PollIntervalUSec=34min 8s
            NTPMessage={ Leap=0, Version=4, Mode=4, Stratum=2, Precision=-25, RootDelay=0, RootDispersion=0, Ignored=no, PacketCount=3, Jitter=2.1ms }
            """;

    @Test
    void timesyncdWithResponsePasses() {
        on(node(
                        Set.of("systemd-timesyncd"),
                        section("timesyncd", TIMESYNC),
                        section("timesyncd-last", Long.toString(NOW - 2000))))
                .passes("systemd-timesyncd is synchronized to 192.0.2.1, and does not report its offset")
                .neverPassesUnread();
    }

    @Test
    void timesyncdWithUnreachableServerFails() {
        on(node(
                        Set.of("systemd-timesyncd"),
                        section("timesyncd", TIMESYNC),
                        section("timesyncd-last", Long.toString(NOW - 7200))))
                .fails("the last synchronization with 192.0.2.1 was 120 minutes ago");
        on(node(Set.of("systemd-timesyncd"), section("timesyncd", TIMESYNC)))
                .fails("has not synchronized since it started");
    }

    @Test
    void timesyncdWithoutResponseFails() {
        on(node(
                        Set.of("systemd-timesyncd"),
                        section("timesyncd", "ServerName=0.debian.pool.ntp.org\nServerAddress=192.0.2.1")))
                .fails("systemd-timesyncd has received no response from any server");
    }

    @Test
    void timesyncdWithUnsynchronizedKernelFails() {
        on(node(
                        List.of("Id=systemd-timesyncd.service\nActiveState=active\nUnitFileState=enabled"),
                        "no",
                        section("timesyncd", TIMESYNC)))
                .fails("the kernel reports the clock as unsynchronized");
    }

    private static final String NTP_VARIABLES = """
            associd=0 status=0615 leap_none, sync_ntp, 1 event, clock_sync,
            leap=00, stratum=3, precision=-24, rootdelay=1.064, rootdisp=24.176,
            refid=192.0.2.1, offset=-2.250, sys_jitter=0.045
            """;
    private static final String NTP_PEERS = """
                 remote           refid      st t when poll reach   delay   offset  jitter
            ==============================================================================
            *192.0.2.1       .GPS.            2 u   33   64  377    0.5     -2.250   0.045
            +192.0.2.2       192.0.2.9        3 u   12   64  377    0.9      0.150   0.051
            """;

    @Test
    void ntpsecWithSelectedPeerPasses() {
        on(node(Set.of("ntpsec"), section("ntp-rv", NTP_VARIABLES), section("ntp-peers", NTP_PEERS)))
                .passes("ntpsec is synchronized to 192.0.2.1, with an offset of 2.3 ms")
                .neverPassesUnread();
    }

    @Test
    void ntpsecAndItsAliasAreOneDaemon() {
        String unit = "Id=ntpsec.service\nActiveState=active\nUnitFileState=enabled";
        on(node(List.of(unit, unit), "yes", section("ntp-rv", NTP_VARIABLES), section("ntp-peers", NTP_PEERS)))
                .passes();
    }

    @Test
    void ntpsecInAlarmFails() {
        on(node(
                        Set.of("ntpsec"),
                        section(
                                "ntp-rv",
                                "associd=0 status=c016 leap_alarm, sync_unspec, 1 event, restart,\nleap=11, stratum=16, offset=0.000"),
                        section("ntp-peers", NTP_PEERS)))
                .fails("ntpd reports the clock as unsynchronized (leap alarm)");
    }

    @Test
    void ntpsecWithoutSelectedPeerFails() {
        on(node(
                        Set.of("ntpsec"),
                        section("ntp-rv", NTP_VARIABLES),
                        section("ntp-peers", NTP_PEERS.replace("*192", "-192"))))
                .fails("ntpd has not selected a peer");
        on(node(
                        Set.of("ntpsec"),
                        section("ntp-rv", NTP_VARIABLES),
                        section("ntp-peers", NTP_PEERS.replace("*192.0.2.1  ", "*127.127.1.0"))))
                .fails("ntpd has not selected a peer");
    }

    @Test
    void ntpsecRefusingQueriesIsUnknown() {
        on(node(
                        Set.of("ntpsec"),
                        section("ntp-rv", "ntpq: read: Connection refused"),
                        section("ntp-peers", "ntpq: read: Connection refused")))
                .isUnknown("ntpq: read: Connection refused");
    }

    @Test
    void synchronizedOpenntpdPasses() {
        on(node(Set.of("openntpd"), section("openntpd", "4/4 peers valid, clock synced, stratum 3\n")))
                .passes("openntpd is synchronized to its peers")
                .neverPassesUnread();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"0/4 peers valid, clock unsynced", "4/4 peers valid, clock unsynced, clock offset is 843.2ms"})
    void unsynchronizedOpenntpdFails(String status) {
        on(node(Set.of("openntpd"), section("openntpd", status))).fails("openntpd reports 'clock unsynced'");
    }

    @Test
    void openntpdWithLargeOffsetFails() {
        on(node(
                        Set.of("openntpd"),
                        section("openntpd", "4/4 peers valid, clock synced, stratum 3, clock offset is -843.2ms")))
                .fails("the clock is 843.2 ms off from its peers");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void missingSystemctlIsUnknown() {
        bench(new Synchronized(), new FakeSource().fails("time.state", 127, "systemctl is not installed"))
                .isUnknown("systemctl is not installed");
    }

    // ------------------------------------------------------------------ fix

    private static final String TWO_SERVERS = "time: { servers: [ntp1.example.org, 192.0.2.7] }";
    private static final String NOT_SYNCHRONIZED =
            "00000000,,0,0.000000000,0.000000000,0.000000000,0.000000000,0.000,0.000,0.000,1.000000000,1.000000000,0.0,Not synchronised";
    private static final String FILE = "/etc/chrony/sources.d/holdfast.sources";
    private static final String SLEW = "{ [ ! -e /etc/corosync/corosync.conf ] || chronyc makestep 1 0 >/dev/null; }";
    private static final List<Change> WRITTEN = List.of(
            new Change.WriteFile(
                    FILE,
                    "time/holdfast.sources",
                    new ChronyFix.Sources(List.of(new HostName("ntp1.example.org"), new HostName("192.0.2.7")))),
            new Change.Validate("chronyd -p -f " + FILE + " >/dev/null", "the new time sources").manual(""),
            new Change.Validate("chronyd -p >/dev/null", "the complete chrony configuration"));
    private static final Change RELOAD = new Change.Reload(
                    SLEW + " && chronyc reload sources", "reload the chrony sources", ServiceLoads.NONE)
            .keepingVote()
            .manual("chronyc reload sources");

    private static Change.Run onlyRun(Remedy.Steps steps) {
        return steps.changes().stream()
                .filter(Change.Run.class::isInstance)
                .map(Change.Run.class::cast)
                .reduce((one, other) -> {
                    throw new AssertionError("two commands: " + one + ", " + other);
                })
                .orElseThrow();
    }

    /** Returns the probe output of a node without chrony. */
    private static String without(String packages, List<String> units, String... sections) {
        return section("chronyd", "", 127)
                + section("packages", packages, 1)
                + section("wanted", "cron.service")
                + units(units, "no", sections);
    }

    private static String unit(String name, String load, String active, String unitFile) {
        return "Id=%s.service\nLoadState=%s\nActiveState=%s\nUnitFileState=%s".formatted(name, load, active, unitFile);
    }

    @Test
    void policyServersAreWrittenIfChronyHasNoSource() {
        on(chrony(NOT_SYNCHRONIZED, "")).under(TWO_SERVERS).fixedBy(steps -> {
            assertThat(Queries.actions(steps))
                    .startsWith(WRITTEN.toArray(Change[]::new))
                    .endsWith(RELOAD)
                    .hasSize(5);
            assertThat(steps.risk()).isEqualTo(FixRisk.SAFE);
            assertThat(steps.settle()).isEqualTo(Duration.ofMinutes(3));
        });
        on(chrony(TRACKING, UNREACHABLE_SOURCES))
                .under(TWO_SERVERS)
                .fixedBy(steps -> assertThat(Queries.actions(steps)).contains(RELOAD));
    }

    private static final String UNREACHABLE_SOURCES = "^,?,192.0.2.1,0,6,0,4294967295,0.0,0.0,0.0";

    @Test
    void sourcesFileHasOneLinePerServer() {
        on(chrony(NOT_SYNCHRONIZED, "")).under(TWO_SERVERS).offers(FILE, """
                # Written by holdfast for the check time.synchronized.
                server ntp1.example.org iburst
                server 192.0.2.7 iburst
                """);
    }

    @Test
    void runningChronyIsNotFixedWithoutPolicyServers() {
        on(chrony(NOT_SYNCHRONIZED, ""))
                .refusesToFix("the policy lists no others")
                .advising("list NTP servers");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pool a.test iburst | ''                      | has not resolved a.test | getent hosts | port
            pool a.test iburst | ^,?,192.0.2.1,0,6,0,9   | none of chrony's        | UDP port 123 | NTS
            pool a.test iburst | ^,x,192.0.2.1,2,6,377,9 | does not use it         | selectdata   | port
            server a.test nts  | ^,?,192.0.2.1,0,6,0,9   | NTS source a.test       | 4460         | policy
            """)
    void scanAdvisesOnlyOnTheCauseThatItFound(
            String source, String polled, String why, String advice, String unrelated) {
        on(chrony(NOT_SYNCHRONIZED, polled).replace("makestep 1 3", source))
                .refusesToFix(why)
                .advising(advice)
                .notAdvising(unrelated);
    }

    @Test
    void serverWithALargeRootDistanceIsNamedWithBothRepairs() {
        String selection = section("chrony-selection", "d,192.0.2.1,N,-,-,-,-,-,-,-,-,0,1.0,0.0,0.0,N");
        on(chrony(NOT_SYNCHRONIZED, "^,?,192.0.2.1,2,6,377,9") + selection)
                .refusesToFix("chrony rejects 192.0.2.1, whose root distance exceeds its maxdistance")
                .advising("time.servers")
                .advising("echo 'maxdistance 16'");
    }

    @Test
    void offlineSourcesArePolledAgain() {
        String unsynchronized = chrony(NOT_SYNCHRONIZED, "^,?,192.0.2.1,0,6,0,9");
        on(unsynchronized + section("chrony-activity", "0,1,0,0,0")).advising("chronyc online");
        on(unsynchronized + section("chrony-activity", "1,1,0,0,0")).notAdvising("chronyc online");
    }

    @Test
    void typoThatStoppedChronyIsNotBlamedOnTheNetwork() {
        String broken = section(
                "chrony-config", "Fatal error : Invalid directive at line 48 in file /etc/chrony/chrony.conf", 1);
        on(node(Set.of()).replaceFirst("(?s)#: chrony-config.*?#= 0\n", broken))
                .refusesToFix("its configuration: Invalid directive at line 48")
                .advising("correct line 48 of /etc/chrony/chrony.conf")
                .advising("fix --checks time.synchronized")
                .notAdvising("UDP");
    }

    @Test
    void fixIsRefusedIfSourceDirectoryIsNotIncluded() {
        on(chrony(NOT_SYNCHRONIZED, "").replace("sourcedir /etc/chrony/sources.d", "sourcedir /etc/chrony/sources"))
                .under(TWO_SERVERS)
                .refusesToFix("the chrony configuration does not include /etc/chrony/sources.d");
    }

    @Test
    void fixIsRefusedIfConfigurationIsInvalid() {
        String broken = section(
                "chrony-config", "Fatal error : Invalid directive at line 1 in file /etc/chrony/conf.d/x.conf", 1);
        on(node(Set.of("chrony"), section("chrony-tracking", NOT_SYNCHRONIZED), section("chrony-sources", ""))
                        .replaceFirst("(?s)#: chrony-config.*?#= 0\n", broken))
                .under(TWO_SERVERS)
                .refusesToFix("Invalid directive at line 1 in file /etc/chrony/conf.d/x.conf");
    }

    @Test
    void anotherSelectedSourceIsNotAChange() {
        String text = chrony(TRACKING.replace("0.000000607", "-0.5"), SOURCES);
        on(text).fails("off from 172.17.0.2")
                .isTheSameAfter(new FakeSource().outputs("time.state", text.replace("172.17.0.2", "172.17.0.3")));
    }

    @Test
    void offsetIsLeftToSlew() {
        on(chrony(TRACKING.replace("0.000000607", "-0.5"), SOURCES))
                .under(TWO_SERVERS)
                .offersNoFix();
    }

    @ParameterizedTest
    @CsvSource({
        "inactive, enabled, systemctl start C, systemctl enable -q C && systemctl stop C",
        "inactive, disabled, systemctl enable -q C && systemctl start C, systemctl disable -q C && systemctl stop C",
        "inactive, masked, systemctl unmask -q C && systemctl enable -q C && systemctl start C, systemctl disable -q C && systemctl stop C && systemctl mask -q C"
    })
    void fixStartsChronyAndUndoRestoresPreviousState(String active, String unitFile, String command, String undo) {
        String load = unitFile.equals("masked") ? "masked" : "loaded";
        on(node(List.of(unit("chrony", load, active, unitFile)), "no")).fixedBy(steps -> {
            assertThat(Queries.actions(steps)).hasSize(1);
            assertThat(onlyRun(steps).command())
                    .contains("(" + command.replace("C", "chrony.service") + " && " + SLEW + ")");
            assertThat(onlyRun(steps).undo()).isEqualTo(undo.replace("C", "chrony.service"));
        });
    }

    @Test
    void stoppedChronyLoadsPolicyServersOnStart() {
        on(node(List.of(unit("chrony", "loaded", "inactive", "enabled")), "no"))
                .under(TWO_SERVERS)
                .fixedBy(steps -> assertThat(Queries.actions(steps))
                        .startsWith(WRITTEN.toArray(Change[]::new))
                        .doesNotContain(RELOAD)
                        .hasSize(4));
    }

    @Test
    void otherDaemonsAreStoppedAndDisabled() {
        on(node(
                        Set.of("chrony", "systemd-timesyncd"),
                        section("chrony-tracking", TRACKING),
                        section("chrony-sources", SOURCES),
                        section("timesyncd", "ServerAddress=192.0.2.1\nNTPMessage={ Leap=0 }")))
                .under(TWO_SERVERS)
                .fixedBy(steps -> {
                    assertThat(Queries.actions(steps)).hasSize(1);
                    assertThat(onlyRun(steps).command())
                            .isEqualTo("systemctl disable -q --now systemd-timesyncd.service");
                    assertThat(onlyRun(steps).undo())
                            .isEqualTo(
                                    "systemctl enable -q systemd-timesyncd.service && systemctl start systemd-timesyncd.service");
                });
    }

    @Test
    void chronyReplacesFailingDaemon() {
        on(without(
                        "chrony config-files\nsystemd-timesyncd installed\ndpkg-query: no packages found matching ntpsec",
                        List.of(
                                unit("chrony", "not-found", "inactive", ""),
                                unit("systemd-timesyncd", "loaded", "active", "enabled")),
                        section("timesyncd", "ServerAddress=192.0.2.1")))
                .under(TWO_SERVERS)
                .fixedBy(steps -> {
                    assertThat(Queries.actions(steps)).hasSize(2).contains(WRITTEN.get(0));
                    Change.Run run = onlyRun(steps);
                    assertThat(run.purpose()).isEqualTo("install chrony, replacing systemd-timesyncd");
                    assertThat(run.command())
                            .contains("--force-confold -y --no-install-recommends --no-upgrade install chrony")
                            .contains("DEBIAN_FRONTEND=noninteractive")
                            .contains("apt would remove")
                            .contains("systemctl start chrony.service && " + SLEW);
                    assertThat(run.undo())
                            .endsWith(" -y --no-install-recommends install systemd-timesyncd"
                                    + " && systemctl enable -q systemd-timesyncd.service"
                                    + " && systemctl start systemd-timesyncd.service");
                    assertThat(run.undo()).contains("recover_dpkg chrony systemd-timesyncd && keeping_data");
                    assertThat(run.limit()).isEqualTo(Duration.ofMinutes(6));
                });
    }

    @Test
    void undoPurgesNewlyInstalledChrony() {
        on(without(
                        "dpkg-query: no packages found matching chrony",
                        List.of(unit("chrony", "not-found", "inactive", ""))))
                .fixedBy(steps -> {
                    assertThat(onlyRun(steps).undo()).endsWith(" -y purge chrony");
                    assertThat(steps.notes())
                            .anySatisfy(note -> assertThat(note).contains("Debian's NTP pool"));
                });
        on(without("chrony config-files", List.of(unit("chrony", "masked", "inactive", "masked"))))
                .fixedBy(steps -> assertThat(onlyRun(steps).undo()).endsWith(" -y remove chrony"));
    }

    /** A node whose chronyd prints this when it measures the offset. */
    private static ScriptNode measuring(Path root, String printed) {
        return new ScriptNode(root)
                .program("chronyd", "case $1 in -p) echo 'makestep 1 3' ;; *) echo '%s' >&2 ;; esac".formatted(printed))
                .program("getent", "")
                .program("chronyc", "");
    }

    /**
     * As chrony 4.6 behaves beside a source that does not respond: the working server 192.0.2.7 needs iburst, and a
     * name delays the measurement until it times out.
     */
    private static ScriptNode withBlockedPool(Path root) {
        return measuring(root, "").program("chronyd", """
                [ $1 != -p ] || exec printf '%s\\n' 'pool pool.test iburst' 'sourcedir @ROOT@/etc/chrony/sources.d/' 'makestep 1 3'
                printf '%s\\n' "$@" >@ROOT@/queried
                if grep -q '192.0.2.7 .*iburst' @ROOT@/queried && ! grep -q pool.test @ROOT@/queried
                then echo 'System clock wrong by 60.0 seconds (ignored)'
                else echo 'Timeout reached'; fi""");
    }

    /** The fix after the plan's search for obstacles. */
    private static Remedy planned(Path root) {
        List<Remedy> result = new ArrayList<>();
        on(chrony(NOT_SYNCHRONIZED, "")).under(TWO_SERVERS).fixedBy(steps -> {
            Change.Precondition query = Queries.query(steps, OBSTACLE);
            result.add(query.keeping().orElseThrow().apply(Queries.run(query.command(), root)));
        });
        return result.getFirst();
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo 192.0.2.99 DGRAM", "exit 2", "exec sleep 600"})
    void oneWorkingServerSufficesAndItsStepIsStillGuarded(String lookup, @TempDir Path root) {
        ScriptNode node = withBlockedPool(root)
                .program("getent", lookup)
                .program("timeout", "shift; exec /usr/bin/timeout 0.5 \"$@\"");
        assertThat(planned(root)).isInstanceOf(Remedy.Steps.class);
        assertThat(found(root, STEP)).containsExactly("chrony will step it forward by 60.0 s");

        node.file("/etc/corosync/corosync.conf", "");
        assertThat(planned(root).advice())
                .map(Advice::toString)
                .anyMatch(step -> step.endsWith("chronyc makestep 1 0"))
                .noneMatch(step -> step.contains("port"));
    }

    @Test
    void serverThatTheFixReplacesIsNotMeasured(@TempDir Path root) {
        withBlockedPool(root)
                .file(FILE, "server 192.0.2.66 iburst\n")
                .file("/etc/chrony/sources.d/own.sources", "  Server\t192.0.2.8\n");
        assertThat(planned(root)).isInstanceOf(Remedy.Steps.class);
        assertThat(root.resolve("queried")).content().contains("192.0.2.8").doesNotContain("192.0.2.66");
    }

    @ParameterizedTest
    @CsvSource({"minsources 2, minsources 2", "rtcsync, selects none"})
    void sourceThatRespondsIsNotCalledUnreachable(String setting, String why, @TempDir Path root) {
        measuring(root, "")
                .program("chronyd", "case $1 in -p) echo %s ;; *) echo 'Timeout reached' ;; esac".formatted(setting))
                .program("perl", "echo 'clock wrong by 0.001 seconds'");
        assertThat(planned(root)).isInstanceOfSatisfying(Remedy.Refused.class, refused -> {
            assertThat(refused.why()).contains(why);
            assertThat(refused.advice()).map(Advice::toString).noneMatch(step -> step.contains("port"));
        });
    }

    private static List<String> found(Path root, String query) {
        List<String> lines = new ArrayList<>();
        on(chrony(NOT_SYNCHRONIZED, ""))
                .under(TWO_SERVERS)
                .fixedBy(steps ->
                        lines.addAll(Queries.run(Queries.query(steps, query).command(), root)));
        return lines;
    }

    private static final String STEP = "steady clock";
    private static final String OBSTACLE = "would not be synchronized";
    private static final String DAY_AHEAD = "System clock wrong by -93600.204621 seconds (ignored)";

    @Test
    void stepIsAnnouncedWithItsSizeAndThoseWhoShareTheClock(@TempDir Path root) {
        measuring(root, DAY_AHEAD)
                .file("/sys/fs/cgroup/lxc/101/cgroup.procs", "")
                .program("chronyc", "echo 10.1.0.77,40,0,6,127,12,0,0,127,1");
        assertThat(found(root, STEP))
                .containsExactly(
                        "chrony will step it back by 93600.2 s (26.0 hours)",
                        "running container 101 shares it",
                        "NTP client 10.1.0.77 follows it");
        assertThat(found(root, OBSTACLE)).isEmpty();
        measuring(root, "System clock wrong by 0.2 seconds (ignored)");
        assertThat(found(root, STEP)).isEmpty();
    }

    @Test
    void memberWithLargeOffsetIsRefusedInsteadOfStepped(@TempDir Path root) {
        measuring(root, DAY_AHEAD).file("/etc/corosync/corosync.conf", "");
        assertThat(found(root, STEP)).isEmpty();
        assertThat(found(root, OBSTACLE)).singleElement().asString().contains("93600.2 s", "cluster member");
        on(chrony(NOT_SYNCHRONIZED, ""))
                .under(TWO_SERVERS)
                .fixedBy(steps -> assertThat(steps.notes()).isEmpty());
    }

    @Test
    void fixIsRefusedIfNoSourceResponds(@TempDir Path root) {
        measuring(root, "Timeout reached");
        Remedy.Refused refused = (Remedy.Refused) planned(root);
        assertThat(refused.reasons())
                .containsExactly(
                        "these time sources do not respond, or are not synchronized themselves: 192.0.2.7; these time sources do not resolve: ntp1.example.org");
        assertThat(refused.instead())
                .map(Object::toString)
                .containsExactly(
                        "allow UDP port 123 from the node to a working server, and list that in the policy:\nholdfast policy add time.servers SERVER",
                        "correct the names or the DNS servers in /etc/resolv.conf, or list IP addresses in the policy:\nholdfast policy add time.servers ADDRESS");
    }

    @Test
    void offsetIsEstimatedIfChronyCannotMeasureIt(@TempDir Path root) {
        measuring(root, "Fatal error");
        bench(
                        new Synchronized(),
                        new FakeSource()
                                .outputs("time.state", chrony(NOT_SYNCHRONIZED, ""))
                                .outputs("time.sources", LISTED)
                                .clock(-120_000, 5))
                .under(TWO_SERVERS)
                .fixedBy(steps -> assertThat(
                                Queries.run(Queries.query(steps, STEP).command(), root))
                        .containsExactly(
                                "chrony will step it forward by about 120.0 s, compared with this machine's clock"));
    }

    @Test
    void resultReportsSizeOfStep(@TempDir Path root) {
        new ScriptNode(root)
                .file("/proc/uptime", "500.00 900.00\n")
                .file("/now", "100000.00")
                .program("date", "cat @ROOT@/now")
                .program("chronyd", "")
                .program("chronyc", """
                        [ "$3" = sources ] || exit 0
                        [ -e @ROOT@/asked ] || { touch @ROOT@/asked; echo '^,*,192.0.2.1,2,6,0,9999'; exit; }
                        echo 6400.00 >@ROOT@/now; echo '^,*,192.0.2.7,2,6,7,1'""");
        on(chrony(NOT_SYNCHRONIZED, ""))
                .under(TWO_SERVERS)
                .fixedBy(
                        steps -> assertThat(Queries.run(onlyRun(steps).command(), root))
                                .containsExactly(
                                        "@note chrony stepped the clock back by 93600.0 s, which neither rollback nor undo reverses"));
    }

    @Test
    void runningChronyMayStepAgainExceptOnMember(@TempDir Path root) {
        ScriptNode files = measuring(root, "")
                .file("/proc/uptime", "500.00 900.00\n")
                .program("date", "echo 1000")
                .program("chronyc", "[ $1 != makestep ] || echo $* >>@ROOT@/calls; echo '^,*,192.0.2.7,2,6,7,1'");
        on(chrony(NOT_SYNCHRONIZED, "")).under(TWO_SERVERS).fixedBy(steps -> {
            Queries.run(onlyRun(steps).command(), root);
            files.file("/etc/corosync/corosync.conf", "");
            Queries.run(onlyRun(steps).command(), root);
        });
        assertThat(root.resolve("calls")).hasContent("makestep 1 3\nmakestep 1 0");
    }

    @Test
    void offsetBelowThresholdOfMakestepIsNotAnnouncedAsStep(@TempDir Path root) {
        measuring(root, "")
                .program("chronyd", "case $1 in -p) echo 'makestep 1000 3' ;; *) echo 'clock wrong by 60 s' ;; esac");
        assertThat(found(root, STEP)).isEmpty();
        assertThat(found(root, OBSTACLE)).singleElement().asString().contains("60.0 s", "only slews");
    }

    @Test
    void sourcesAreQueriedBeforeChronyIsInstalled(@TempDir Path root) throws IOException {
        ScriptNode files =
                new ScriptNode(root).program("getent", "case $2 in lab | 127.0.0.1) echo '127.0.0.1 DGRAM' ;; esac");
        assertThat(found(root, OBSTACLE))
                .anyMatch(line -> line.endsWith("do not resolve: 2.debian.pool.ntp.org ntp1.example.org"));
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            files.file("/etc/chrony/sources.d/lab.sources", "server lab port %d\n".formatted(server.getLocalPort()));
            Thread.startVirtualThread(() -> answerTwoHoursAhead(server));
            assertThat(found(root, OBSTACLE)).isEmpty();
            assertThat(found(root, STEP)).singleElement().asString().contains("will step it forward", "(2.0 hours)");
        }
    }

    private static void answerTwoHoursAhead(DatagramSocket server) {
        ByteBuffer data = ByteBuffer.allocate(48);
        DatagramPacket packet = new DatagramPacket(data.array(), 48);
        try {
            while (!server.isClosed()) {
                server.receive(packet);
                data.putShort(0, (short) 0x2402).putLong(24, data.getLong(40));
                data.putLong(40, (Instant.now().getEpochSecond() + 2_208_988_800L + 7200) << 32);
                server.send(packet);
            }
        } catch (IOException expected) {
            // The test has closed the socket.
        }
    }

    @Test
    void clientsOfReplacedDaemonAreNamed(@TempDir Path root) {
        measuring(root, "")
                .program("systemctl", "[ $3 = ntpsec.service ]")
                .program(
                        "ntpq",
                        "echo '11 64 d0 . 3 4 52 0.05 0 40112 10.1.0.12'; echo '11 64 d0 . 4 4 52 0.05 0 123 192.0.2.1'");
        on(node(Set.of("chrony", "ntpsec"), section("chrony-tracking", TRACKING), section("chrony-sources", SOURCES)))
                .fixedBy(steps -> assertThat(
                                Queries.run(Queries.query(steps, "serves time").command(), root))
                        .containsExactly("10.1.0.12"));
    }

    @Test
    void failedNtsKeyExchangeIsNotBlamedOnPlainServers(@TempDir Path root) {
        measuring(root, "")
                .program(
                        "chronyd",
                        "case $1 in -p) echo 'server nts.test iburst nts' ;; *) echo 'NTS-KE session timed out'; echo 'Timeout reached' ;; esac");
        assertThat(found(root, OBSTACLE))
                .singleElement()
                .asString()
                .contains("nts.test on TCP port 4460")
                .doesNotContain("192.0.2.7");
    }

    private static CheckBench stopped(String daemon, ScriptNode node) {
        node.program(
                        "systemctl",
                        "printf 'Id=%s.service\\nLoadState=loaded\\nActiveState=inactive\\n'".formatted(daemon))
                .program("dpkg-query", "echo %s installed".formatted(daemon))
                .file("/proc/uptime", "")
                .moving("proc");
        return bench(new Synchronized(), node.read(TimeState.PROBE).outputs("time.sources", LISTED));
    }

    @Test
    void chronyTakesOverTheServersOfTimesyncd(@TempDir Path root) {
        stopped(
                        "systemd-timesyncd",
                        new ScriptNode(root)
                                .file("/etc/systemd/timesyncd.conf", "[Time]\nNTP=old.test\nFallbackNTP=spare.test\n")
                                .file(
                                        "/etc/systemd/timesyncd.conf.d/corp.conf",
                                        "[Time]\r\nNTP=\r\nNTP=a.test b.test\r\nServers=c.test\r\n"))
                .fixedBy(steps -> assertThat(steps.written().toString())
                        .contains("a.test", "b.test", "c.test")
                        .doesNotContain("old.test", "spare.test"))
                .under(TWO_SERVERS)
                .fixedBy(steps -> assertThat(steps.notes())
                        .anyMatch(note -> note.matches("chrony does not take over.*a.test.*")));
    }

    @Test
    void authenticatedServerIsNotTakenOverAsAPlainOne(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .file("/etc/ntpsec/ntp.conf", "pool 0.debian.pool.ntp.org\nserver 127.127.1.0\nincludefile more\n")
                .file("/etc/ntpsec/more", "server -4 a.test iburst # nts\n");
        stopped("ntpsec", node)
                .fixedBy(steps -> assertThat(steps.written().toString())
                        .contains("a.test")
                        .doesNotContain("debian", "127."));
        stopped("ntpsec", node.file("/etc/ntpsec/ntp.d/b.conf", "server b.test nts\n"))
                .refusesToFix("b.test (ntpsec), which uses authentication");
    }

    @Test
    void secondDaemonDoesNotHideAnOffset() {
        on(node(
                        Set.of("chrony", "ntpsec"),
                        section("chrony-tracking", TRACKING.replace("0.000000607", "9.0")),
                        section("chrony-sources", SOURCES)))
                .withSubjects("several-daemons chrony", "several-daemons ntpsec", "offset-too-large chrony");
    }

    // ------------------------------------------------------------------ the policy's servers

    private static final String NTPSEC =
            node(Set.of("ntpsec"), section("ntp-rv", NTP_VARIABLES), section("ntp-peers", NTP_PEERS));

    private static CheckBench withSources(String state, String daemon, ScriptNode node) {
        return withSources(state, daemon, node, 0);
    }

    /** The daemon started this many microseconds after the boot. */
    private static CheckBench withSources(String state, String daemon, ScriptNode node, long started) {
        node.program(
                "systemctl",
                "printf 'Id=%s.service\\nActiveState=active\\nActiveEnterTimestampMonotonic=%d\\n'"
                        .formatted(daemon, started));
        FakeSource source = node.read(TimeSources.probe(List.of("ntp1.example.org", "192.0.2.7")));
        return bench(new Synchronized(), source.outputs("time.state", state)).under(TWO_SERVERS);
    }

    private static CheckBench chronyWith(Path root, String name, String address, String lookup) {
        return withSources(
                chrony(TRACKING, SOURCES),
                "chrony",
                new ScriptNode(root)
                        .program("getent", lookup)
                        .program("chronyd", "echo 'System clock wrong by 0.1 seconds'")
                        .program(
                                "chronyc",
                                "case $2 in -N) echo '^,*,%s,2' ;; *) echo '^,*,%s,2' ;; esac"
                                        .formatted(name, address)));
    }

    @ParameterizedTest
    @CsvSource({"NTP1.example.org., 192.0.2.1", "other.test, 192.0.2.7", "192.0.2.99, 192.0.2.99"})
    void policyServerCountsByNameOrAddress(String name, String address, @TempDir Path root) {
        chronyWith(root, name, address, "echo 192.0.2.99 DGRAM").passes();
    }

    @Test
    void synchronizedChronyGetsThePolicyServersOnlyIfTheyAgree(@TempDir Path root) {
        chronyWith(root, "other.test", "192.0.2.1", "exit 2")
                .fails("chrony has none of the policy's time servers among its sources")
                .fixedBy(steps -> {
                    assertThat(steps.changes())
                            .containsAll(WRITTEN)
                            .contains(RELOAD)
                            .noneMatch(Change.Run.class::isInstance);
                    String query = Queries.query(steps, "the new time servers").command();
                    measuring(root, "System clock wrong by 0.4 seconds");
                    assertThat(Queries.run(query, root)).isEmpty();
                    measuring(root, "System clock wrong by -0.6 seconds");
                    assertThat(Queries.run(query, root))
                            .singleElement()
                            .asString()
                            .contains("would move the clock");
                    measuring(root, "")
                            .program(
                                    "chronyd",
                                    "case $1 in -p) echo 'makestep 0.1 -1' ;; *) echo 'clock wrong by 0.4 seconds' ;; esac");
                    assertThat(Queries.run(query, root))
                            .singleElement()
                            .asString()
                            .contains("could step the clock");
                });
    }

    @Test
    void workingDaemonIsNotReplacedForThePolicyServers(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root).program("getent", "exit 2");
        withSources(NTPSEC, "ntpsec", node.program("ntpq", "echo '*192.0.2.1 .GPS. 2 u'"))
                .refusesToFix("does not replace a working ntpsec")
                .advising(">>/etc/ntpsec/ntp.conf && systemctl restart ntpsec");
        withSources(NTPSEC, "ntpsec", node.program("ntpq", "echo ' ntp1.example.org .POOL. 16 p'"))
                .passes();
        withSources(NTPSEC, "ntpsec", node.program("ntpq", "exit 1")).isUnknown("could not be listed");
    }

    @Test
    void ntpsecWithoutAResponseNeedsADecisionAndItsUnreadServerIsProposed() {
        String unsynchronized = NTPSEC.replace("*192", " 192");
        on(unsynchronized).fixedBy(steps -> assertThat(steps.changes()).isNotEmpty());
        on(section("unread-servers", "ntp.lan") + unsynchronized.replace(" 377 ", "   0 "))
                .refusesToFix("no time source of ntpsec responds")
                .advising("time.servers ntp.lan");
    }

    private static final String NEVER = "0,6,0,4294967295";
    private static final long AN_HOUR_AGO = -3_600_000_000L;

    /** A chrony with a working source and another one. {@code trial} is the output of "chronyd -Q". */
    private static ScriptNode chronyPolling(Path root, String source, String trial) {
        return new ScriptNode(root)
                .program("getent", "[ $3 = 192.0.2.7 ] && echo 192.0.2.7 DGRAM")
                .program("chronyd", "echo '%s'".formatted(trial))
                .program("chronyc", "echo '^,*,192.0.2.1,2,6,377,9'; printf '^,?,%s\\n' " + source);
    }

    @Test
    void serverThatNeverRespondedFailsButAnOutageDoesNot(@TempDir Path root) {
        String state = chrony(TRACKING, SOURCES);
        String both = "192.0.2.7,%1$s ntp1.example.org,%1$s".formatted(NEVER);
        withSources(state, "chrony", chronyPolling(root, both, "Timeout reached"), AN_HOUR_AGO)
                .fails("chrony has never received the time from the policy's time servers")
                .refusesToFix("do not respond");
        withSources(state, "chrony", chronyPolling(root, both, "Timeout reached"), Long.MAX_VALUE)
                .passes();
        withSources(state, "chrony", chronyPolling(root, both, "clock wrong by 0.1"), AN_HOUR_AGO)
                .passes();
        withSources(state, "chrony", chronyPolling(root, "192.0.2.7,2,10,0,9000", "Timeout reached"), AN_HOUR_AGO)
                .passes();
        withSources(state, "chrony", chronyPolling(root, "192.0.2.7," + NEVER, "clock wrong by 0.1"), AN_HOUR_AGO)
                .fixedBy(steps -> assertThat(steps.changes()).containsAll(WRITTEN));
        ScriptNode node = new ScriptNode(root).program("ntpq", "echo ' 192.0.2.7 .INIT. 16 u - 64 0'");
        withSources(NTPSEC, "ntpsec", node, AN_HOUR_AGO).fails("ntpsec has never received");
        withSources(NTPSEC, "ntpsec", node.program("ntpq", "echo ' 192.0.2.7 .GPS. 1 u 900 64 0'"), AN_HOUR_AGO)
                .passes();
    }

    @ParameterizedTest
    @CsvSource({"Timeout reached, do not respond", "clock wrong by -0.6 seconds, would move the clock"})
    void scanRefusesServersThatThePlanWouldRefuse(String trial, String reason, @TempDir Path root) {
        withSources(chrony(TRACKING, SOURCES), "chrony", chronyPolling(root, "other.test," + NEVER, trial))
                .fails("none of the policy's time servers")
                .refusesToFix(reason);
    }

    @Test
    void unsynchronizedChronyIsNotFixableWithSilentServers(@TempDir Path root) {
        withSources(
                        chrony(TRACKING, "^,?,192.0.2.1,0,6,0,4294967295,0.0,0.0,0.0"),
                        "chrony",
                        chronyPolling(root, "other.test," + NEVER, "Timeout reached"))
                .fails("the clock is not synchronized")
                .refusesToFix("do not respond");
    }

    @ParameterizedTest
    @CsvSource({
        "SystemNTPServers=a.test ntp1.example.org, true",
        "LinkNTPServers=192.0.2.7, true",
        "ServerAddress=192.0.2.7, true",
        "FallbackNTPServers=ntp1.example.org, false"
    })
    void timesyncdSourcesExcludeUnusedFallbacks(String line, boolean isSource, @TempDir Path root) {
        String state = node(
                Set.of("systemd-timesyncd"),
                section("timesyncd", "ServerAddress=192.0.2.1\nNTPMessage={ Leap=0 }"),
                section("timesyncd-last", Long.toString(NOW - 10)));
        ScriptNode node =
                new ScriptNode(root).program("getent", "exit 2").program("timedatectl", "echo '%s'".formatted(line));
        CheckBench bench = withSources(state, "systemd-timesyncd", node);
        if (isSource) {
            bench.passes();
        } else {
            bench.refusesToFix("does not replace a working systemd-timesyncd")
                    .advising("NTP=ntp1.example.org 192.0.2.7");
        }
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1 from pool ntp1.example.org, true", "192.0.2.7, true", "192.0.2.70 other.test, false"})
    void openntpdSourcesAreItsPeers(String peer, boolean isSource, @TempDir Path root) {
        String state = node(Set.of("openntpd"), section("openntpd", "1/1 peers valid, clock synced, stratum 3\n"));
        ScriptNode node = new ScriptNode(root)
                .program("getent", "exit 2")
                .program(
                        "ntpctl",
                        "printf 'peer\\n   wt tl st  next  poll\\n%s\\n *  1 10  2   5s   30s\\n'".formatted(peer));
        CheckBench bench = withSources(state, "openntpd", node);
        if (isSource) {
            bench.passes();
        } else {
            bench.refusesToFix("does not replace a working openntpd").advising(">>/etc/openntpd/ntpd.conf");
        }
    }

    @ParameterizedTest
    @CsvSource({"-Q, no time daemon is running", "-F, running outside its systemd service"})
    void queryOfTheServersIsNoSecondDaemon(String option, String message, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .file("/proc/7/comm", "chronyd\n")
                .file("/proc/7/status", "NSpid:\t7\n")
                .file("/proc/7/cmdline", "chronyd\0" + option + "\0");
        stopped("systemd-timesyncd", node).fails(message);
    }

    @Test
    void authenticatedServersInTheOwnFileRefuseItsRewrite(@TempDir Path root) {
        new ScriptNode(root)
                .file(ChronyFix.FILE, "server a.test iburst nts\nserver b.test iburst # nts\nserver c.test key 1\n");

        assertThat(Queries.run(ChronyFix.KEEPS_AUTHENTICATION.command(), root)).containsExactly("a.test", "c.test");
    }

    // ------------------------------------------------------------------ a server without a source

    private static final String OWN_CLOCK =
            "the only time server in use runs on its own clock, without an upstream source (%s)";

    @Test
    void passSaysThatTheOnlyServerRunsOnItsOwnClock() {
        on(section("chrony-server-reference", "7F7F0101") + chrony(TRACKING, SOURCES))
                .passes()
                .observed(OWN_CLOCK.formatted("chronyc ntpdata"));
        on(NTPSEC.replace(".GPS.", "127.127.1.1").replace("12   64  377", "12   64    0"))
                .passes()
                .observed(OWN_CLOCK.formatted("ntpq -pn"));
        on(node(
                        Set.of("systemd-timesyncd"),
                        section("timesyncd", TIMESYNC.replace("Ignored", "Reference=LOCL, Ignored")),
                        section("timesyncd-last", Long.toString(NOW))))
                .observed(OWN_CLOCK.formatted("timedatectl timesync-status"));
    }

    @Test
    void serverWithASourceOrBesideAnotherGetsNoRemark() {
        List<String> states = List.of(
                section("chrony-server-reference", "C0000201") + chrony(TRACKING, SOURCES),
                NTPSEC.replace(".GPS.", "127.127.1.1"));
        for (String state : states) {
            assertThat(TimeState.parse(Sections.parse(state)).statuses().values())
                    .noneMatch(status -> status.orThrow().restsOnLocalClock());
        }
    }

    // ------------------------------------------------------------------ causes of a missing source

    private static final String SITE_SOURCE =
            section("chrony-source-lines", "/etc/chrony/sources.d/a.sources\t2\tntp.test\tplain");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no-response  | do not respond       | 192.0.2.53 in line 3 of /etc/resolv.conf
            unknown-name | do not know that name | ntp.test in line 2 of /etc/chrony/sources.d/a.sources
            resolves     | can resolve that name | systemctl restart chrony
            """)
    void unresolvedSourceGetsTheAdviceForItsCause(String lookup, String why, String advice) {
        String dns = section("name-lookup", lookup) + section("name-servers", "3\t192.0.2.53");
        on(chrony(NOT_SYNCHRONIZED, "") + SITE_SOURCE + dns)
                .fails("not synchronized")
                .refusesToFix(why)
                .advising(advice)
                .advising("systemctl restart chrony");
    }

    @Test
    void deadNameServerIsAlsoNamedForThePolicyServers() {
        String dns = section("name-lookup", "no-response") + section("name-servers", "3\t192.0.2.53");
        on(chrony(NOT_SYNCHRONIZED, "") + SITE_SOURCE + dns)
                .under("time: { servers: [ntp.test] }")
                .advising("192.0.2.53 in line 3 of /etc/resolv.conf")
                .under(TWO_SERVERS)
                .fixedBy(steps -> assertThat(steps.changes()).containsAll(WRITTEN));
    }

    @Test
    void deadSourceIsNamedWithItsLine() {
        on(chrony(NOT_SYNCHRONIZED, UNREACHABLE_SOURCES) + SITE_SOURCE)
                .refusesToFix("ntp.test in line 2 of /etc/chrony/sources.d/a.sources")
                .advising("fix --checks time.synchronized");
    }

    private static final String DROPS_OUTPUT = section("cluster.fw", "[OPTIONS]\nenable: 1\npolicy_out: DROP\n");

    @Test
    void outputPolicyThatBlocksNtpIsNamedWithTheRuleToAdd() {
        on(chrony(NOT_SYNCHRONIZED, UNREACHABLE_SOURCES) + DROPS_OUTPUT)
                .fails("not synchronized")
                .refusesToFix("blocks outgoing NTP with 'policy_out: DROP' in line 3 of /etc/pve/firewall/cluster.fw")
                .advising("'OUT NTP(ACCEPT)'")
                .advising("systemctl restart chrony")
                .notAdvising("DNS")
                .notAdvising("time.servers");
        on(chrony(NOT_SYNCHRONIZED, "") + SITE_SOURCE + DROPS_OUTPUT)
                .advising("'OUT NTP(ACCEPT)'")
                .advising("'OUT DNS(ACCEPT)'");
    }

    @Test
    void firewallIsNamedForThePolicyServersOfASynchronizedChrony(@TempDir Path root) {
        ScriptNode node = chronyPolling(root, "other.test," + NEVER, "Timeout reached");
        withSources(chrony(TRACKING, SOURCES) + DROPS_OUTPUT, "chrony", node)
                .refusesToFix("'policy_out: DROP'")
                .advising("fix --checks time.synchronized");
    }

    @Test
    void firewallIsNotNamedForASourceThatResponds() {
        on(chrony(NOT_SYNCHRONIZED, "^,x,192.0.2.1,2,6,377,9") + DROPS_OUTPUT).notAdvising("NTP(ACCEPT)");
        on(DROPS_OUTPUT + chrony(TRACKING, SOURCES)).passes();
    }
}
