package holdfast.checks.pveproxy;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.FixRisk;
import holdfast.testkit.ApiEndpointOutput;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.KeyOutput;
import holdfast.testkit.Pem;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ListeningTest {

    private static final String CERTIFICATE = Pem.node(FakeSource.NOW.plusSeconds(86_400L * 300));

    private static final String PAGE = "HTTP/1.1 200 OK\nwith script";

    private static FakeSource source() {
        return new FakeSource()
                .outputs("proxmox.api-daemon", section("response", "HTTP/1.1 200 OK"))
                .outputs("proxmox.web-login", section("page", PAGE) + section("ticket-key", "current"))
                .unavailable("proxmox.certificates", "not read")
                .unavailable(KeyOutput.PROBE, "not read")
                .unavailable("cluster.corosync-conf", "not read")
                .unavailable("cluster.members", "not read");
    }

    private static ApiEndpointOutput api() {
        return new ApiEndpointOutput().serves(CERTIFICATE);
    }

    private static CheckBench on(ApiEndpointOutput api) {
        return on(api, unit("pveproxy"), unit("pvedaemon"));
    }

    private static CheckBench on(ApiEndpointOutput api, String... units) {
        return bench(
                new Listening(),
                source().outputs("proxmox.api-endpoint", api.text())
                        .outputs(
                                "proxmox.services",
                                section("uptime", "100000.00") + section("units", String.join("\n\n", units))));
    }

    private static CheckBench withLogin(ApiEndpointOutput api, String page, String key, String more) {
        String units = unit("pveproxy") + "\n\n" + unit("pvedaemon");
        return bench(
                new Listening(),
                source().outputs("proxmox.api-endpoint", api.text())
                        .outputs("proxmox.services", section("uptime", "100000.00") + section("units", units))
                        .outputs("proxmox.web-login", section("page", page) + section("ticket-key", key) + more));
    }

    private static String unit(String name) {
        return unit(name, "loaded", "active", "running", 0, 90_000);
    }

    private static String unit(String name, String load, String active, String sub, int restarts, int runningFor) {
        return """
                Id=%s.service
                LoadState=%s
                ActiveState=%s
                SubState=%s
                UnitFileState=%s
                NRestarts=%d
                ExecMainStartTimestampMonotonic=%d""".formatted(
                        name,
                        load,
                        active,
                        sub,
                        load.equals("masked") ? "masked" : "enabled",
                        restarts,
                        runningFor == 0 ? 0 : (100_000L - runningFor) * 1_000_000L);
    }

    // ------------------------------------------------------------------ pass

    @Test
    void respondingApiPasses() {
        on(api()).passes("pveproxy responds on port 8006 over TLS (200 OK)").neverPassesUnread();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "[::]"})
    void otherWildcardAddressesPass(String address) {
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", address + ":8006")))
                .passes();
    }

    @Test
    void listenIpAddressPasses() {
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "192.0.2.1:8006"))
                        .settings("LISTEN_IP=\"192.0.2.1\""))
                .passes();
    }

    @Test
    void listenIpIsParsedWithShellSyntax() {
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "192.0.2.1:8006"))
                        .settings("LISTEN_IP=\"192.0.2.1\" # the management address"))
                .passes();
    }

    @Test
    void policyAddressesPass() {
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "192.0.2.1:8006")))
                .under("pveproxy: { addresses: [192.0.2.1] }")
                .passes();
    }

    @Test
    void serviceRestartedLongAgoPasses() {
        on(api(), unit("pveproxy", "loaded", "active", "running", 7, 4000), unit("pvedaemon"))
                .passes();
    }

    // ------------------------------------------------------------------ listening process

    @Test
    void otherProcessOnPortFails() {
        on(api().listeners("LISTEN 0 511 *:8006 *:* users:((\"nginx\",pid=77,fd=6))"))
                .fails("port 8006 is in use by nginx instead of pveproxy")
                .showing("*:8006 in use by nginx");
    }

    @Test
    void otherProcessAlongsidePveproxyFails() {
        on(api().listeners(ApiEndpointOutput.PVEPROXY
                        + "\nLISTEN 0 511 192.0.2.1:8006 0.0.0.0:* users:((\"socat\",pid=78,fd=5))"))
                .fails("port 8006 is in use by socat");
    }

    @Test
    void unidentifiedListenerIsUnknown() {
        on(api().listeners("LISTEN 0 4096 *:8006 *:*"))
                .isUnknown("ss did not report which process listens on port 8006");
    }

    @Test
    void noListenerFails() {
        on(api().listeners("")).fails("nothing listens on port 8006 although pveproxy is active");
    }

    // ------------------------------------------------------------------ listen address

    @Test
    void loopbackOnlyFails() {
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "127.0.0.1:8006"))
                        .settings("LISTEN_IP=127.0.0.1"))
                .fails("pveproxy listens only on 127.0.0.1, so neither clients nor other members can reach the API");
    }

    @Test
    void unappliedListenIpFails() {
        on(api().settings("LISTEN_IP=192.0.2.1"))
                .fails("pveproxy listens on * instead of 192.0.2.1 (LISTEN_IP in /etc/default/pveproxy)")
                .advising("systemctl restart pveproxy");
    }

    @Test
    void unexpectedListenAddressFails() {
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "192.0.2.1:8006")))
                .fails("pveproxy listens on 192.0.2.1 instead of all addresses");
        on(api()).under("pveproxy: { addresses: [192.0.2.1] }").fails("pveproxy listens on * instead of 192.0.2.1");
    }

    // ------------------------------------------------------------------ services

    @Test
    void stoppedPveproxyFails() {
        on(api().listeners(""), unit("pveproxy", "loaded", "inactive", "dead", 0, 0), unit("pvedaemon"))
                .fails("pveproxy.service is inactive (dead)")
                .advising("systemctl enable --now pveproxy");
    }

    @Test
    void failedPvedaemonFailsEvenIfPortResponds() {
        on(api(), unit("pveproxy"), unit("pvedaemon", "loaded", "failed", "failed", 0, 0))
                .fails("pvedaemon.service is failed (failed)");
    }

    @Test
    void maskedServiceFailsWithUnmaskAdvice() {
        on(api().listeners(""), unit("pveproxy", "masked", "inactive", "dead", 0, 0), unit("pvedaemon"))
                .fails("masked")
                .advising("systemctl unmask pveproxy");
    }

    @Test
    void restartLoopFails() {
        on(api(), unit("pveproxy", "loaded", "active", "running", 12, 20), unit("pvedaemon"))
                .fails("pveproxy keeps restarting");
        on(api().listeners(""), unit("pveproxy", "loaded", "activating", "auto-restart", 4, 0), unit("pvedaemon"))
                .fails("pveproxy keeps restarting");
    }

    @Test
    void processUsingPortOfStoppedPveproxyIsReported() {
        on(
                        api().listeners("LISTEN 0 5 0.0.0.0:8006 0.0.0.0:* users:((\"python3\",pid=9,fd=3))"),
                        unit("pveproxy", "loaded", "failed", "failed", 5, 0),
                        unit("pvedaemon"))
                .fails("port 8006 is in use by python3");
    }

    @Test
    void serviceMissingFromSystemdOutputIsUnknown() {
        on(api(), unit("pveproxy")).isUnknown("systemd did not report the state of pvedaemon.service");
    }

    // ------------------------------------------------------------------ responses

    @Test
    void serverErrorFails() {
        on(api().http("500 ipcc_send_rec[1] failed: Connection refused"))
                .fails("the API returns HTTP 500 ipcc_send_rec[1] failed: Connection refused")
                .advising("apt install --reinstall");
    }

    @Test
    void unexpectedHttpStatusIsUnknown() {
        on(api().http("404 Not Found")).isUnknown("unrecognized input: GET /api2/json/access/domains: 404");
    }

    @Test
    void incompleteHandshakeFails() {
        on(new ApiEndpointOutput().tls("CONNECTED(00000003)"))
                .fails(
                        "port 8006 accepts connections, but the TLS handshake does not complete: no response within the time limit")
                .advising("journalctl -u pveproxy");
    }

    @Test
    void rejectedHandshakeFails() {
        on(new ApiEndpointOutput()
                        .tls(
                                "CONNECTED(00000003)\n4017:error:0A000410:SSL routines:ssl3_read_bytes:sslv3 alert handshake failure"))
                .fails("sslv3 alert handshake failure");
    }

    @Test
    void missingHttpResponseAfterHandshakeFails() {
        on(new ApiEndpointOutput().tls("CONNECTED(00000003)\n" + CERTIFICATE))
                .fails("port 8006 completes the TLS handshake, but did not respond to an HTTP request")
                .advising("timeout 5 ls /etc/pve");
    }

    @Test
    void refusedConnectionFails() {
        on(new ApiEndpointOutput().tls("connect:errno=111"))
                .fails("cannot connect to port 8006 on 127.0.0.1: connect:errno=111");
    }

    @Test
    void accessListThatRejectsNodeItselfIsUnknown() {
        on(new ApiEndpointOutput()
                        .tls("CONNECTED(00000003)\nwrite:errno=104")
                        .settings("ALLOW_FROM=\"10.0.0.0/8\"\nDENY_FROM=\"all\"\nPOLICY=\"allow\""))
                .isUnknown("pveproxy closes connections from all of the node's addresses");
        on(new ApiEndpointOutput()
                        .tls("CONNECTED(00000003)\nwrite:errno=104")
                        .settings("ALLOW_FROM=10.0.0.0/8\nPOLICY=deny"))
                .isUnknown("pveproxy closes connections from all of the node's addresses");
    }

    @Test
    void allowFromAloneRestrictsNothing() {
        on(new ApiEndpointOutput().tls("CONNECTED(00000003)\nwrite:errno=104").settings("ALLOW_FROM=10.0.0.0/8"))
                .fails("the TLS handshake does not complete");
    }

    @Test
    void missingSsIsUnknown() {
        bench(
                        new Listening(),
                        source().fails("proxmox.api-endpoint", 127, "ss is not installed (package iproute2)")
                                .outputs("proxmox.services", ""))
                .isUnknown("ss is not installed");
    }

    // ------------------------------------------------------------------ fix

    /**
     * Returns a stopped pveproxy with this unit file state; {@code wanted} is whether it is enabled underneath a mask.
     */
    private static CheckBench stopped(String active, String unitFile, boolean wanted) {
        String load = unitFile.startsWith("masked") ? "masked" : "loaded";
        String pveproxy = unit("pveproxy", load, active, "dead", 0, 0)
                .replaceFirst("UnitFileState=.*", "UnitFileState=" + unitFile);
        return bench(
                new Listening(),
                source().outputs("proxmox.api-endpoint", api().listeners("").text())
                        .outputs(
                                "proxmox.services",
                                section("uptime", "100000.00")
                                        + section(
                                                "wanted",
                                                wanted ? "pvedaemon.service\npveproxy.service" : "cron.service")
                                        + section("units", pveproxy + "\n\n" + unit("pvedaemon"))));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # state                          fix                                                                              undo
            inactive, enabled,        true,  systemctl start P,                                                               systemctl enable -q P && systemctl stop P
            inactive, disabled,       false, systemctl enable -q P && systemctl start P,                                      systemctl disable -q P && systemctl stop P
            inactive, masked,         true,  systemctl unmask -q P && systemctl start P,                                      systemctl enable -q P && systemctl stop P && systemctl mask -q P
            inactive, masked,         false, systemctl unmask -q P && systemctl enable -q P && systemctl start P,             systemctl disable -q P && systemctl stop P && systemctl mask -q P
            inactive, masked-runtime, true,  systemctl unmask -q --runtime P && systemctl start P,                            systemctl enable -q P && systemctl stop P && systemctl mask -q --runtime P
            failed,   enabled,        true,  systemctl reset-failed P && systemctl start P,                                   systemctl enable -q P && systemctl stop P
            inactive, static,         false, systemctl start P,                                                               systemctl stop P
            """)
    void fixStartsServiceAndUndoRestoresPreviousState(
            String active, String unitFile, boolean wanted, String command, String undo) {
        stopped(active, unitFile, wanted)
                .fixedBy(steps -> assertThat(steps.changes())
                        .singleElement()
                        .isInstanceOfSatisfying(Change.Run.class, run -> {
                            assertThat(run.command()).isEqualTo(command.replace("P", "pveproxy.service"));
                            assertThat(run.undo()).isEqualTo(undo.replace("P", "pveproxy.service"));
                            assertThat(run.touches()).isEmpty();
                        }));
    }

    @Test
    void serviceStartMayWaitForQuorum() {
        stopped("inactive", "enabled", true).fixedBy(steps -> {
            assertThat(steps.settle()).isEqualTo(Duration.ofSeconds(100));
            assertThat(steps.notes()).anySatisfy(note -> assertThat(note).contains("93 seconds"));
            assertThat(steps.risk()).isEqualTo(FixRisk.SAFE);
        });
    }

    @Test
    void pvedaemonIsStartedBeforePveproxy() {
        on(
                        api().listeners(""),
                        unit("pveproxy", "loaded", "inactive", "dead", 0, 0),
                        unit("pvedaemon", "loaded", "failed", "failed", 0, 0))
                .fixedBy(steps -> assertThat(steps.changes())
                        .extracting(change -> change instanceof Change.Run run ? run.purpose() : "")
                        .containsExactly("start pvedaemon.service", "start pveproxy.service"));
    }

    @Test
    void fixIsRefusedIfAnotherProgramUsesPort() {
        on(api().listeners("LISTEN 0 511 *:8006 *:* users:((\"nginx\",pid=77,fd=6))"))
                .refusesToFix("port 8006 is in use by nginx (pid 77)");
        on(
                        api().listeners("LISTEN 0 5 0.0.0.0:8006 0.0.0.0:* users:((\"python3\",pid=9,fd=3))"),
                        unit("pveproxy", "loaded", "failed", "failed", 5, 0),
                        unit("pvedaemon"))
                .refusesToFix("port 8006 is in use by python3 (pid 9)");
    }

    @Test
    void fixIsRefusedIfCauseIsUnknown() {
        on(api(), unit("pveproxy", "loaded", "active", "running", 12, 20), unit("pvedaemon"))
                .refusesToFix("systemd is already restarting pveproxy");
        on(api().listeners("")).refusesToFix("not listening");
        on(api().tls("CONNECTED(00000003)"))
                .refusesToFix("a restart would hide the cause")
                .advising("systemctl restart pveproxy");
        on(api().http("500 Internal Server Error")).refusesToFix("a restart would hide the cause");
        on(api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "127.0.0.1:8006"))
                        .settings("LISTEN_IP=127.0.0.1"))
                .refusesToFix("an administrator must choose");
    }

    @Test
    void fixIsRefusedWhileServiceIsActivating() {
        on(api().listeners(""), unit("pveproxy", "loaded", "activating", "start-pre", 0, 0), unit("pvedaemon"))
                .refusesToFix("pveproxy is currently activating");
    }

    @Test
    void fixIsRefusedIfServiceDoesNotExist() {
        on(api().listeners(""), unit("pveproxy", "not-found", "inactive", "dead", 0, 0), unit("pvedaemon"))
                .refusesToFix("pveproxy.service does not exist");
    }

    @Test
    void accessListThatDeniesEveryAddressFails() {
        on(new ApiEndpointOutput()
                        .tls("CONNECTED(00000003)\nwrite:errno=104")
                        .settings("ALLOW_FROM=127.0.0.1,10.0.0.0/8\nDENY_FROM=all\nPOLICY=deny\nCIPHERS=HIGH"))
                .fails("denies every address");
    }

    // ------------------------------------------------------------------ web interface

    @Test
    void brokenOrBlankLoginPageFails() {
        withLogin(api(), "HTTP/1.1 500 file error - parse error\nwithout script", "current", "")
                .fails("the login page returns HTTP 500 file error")
                .advising("apt install --reinstall pve-manager")
                .withSubjects("login-page");
        withLogin(api(), "HTTP/1.1 200 OK\nwithout script", "current", "").fails("stays blank");
    }

    @ParameterizedTest
    @ValueSource(strings = {"no response", "HTTP/1.1 302 Found\nwithout script"})
    void loginPageThatWasNotServedIsUnknown(String page) {
        withLogin(api(), page, "current", "").isUnknown("the login page could not be tested");
    }

    @Test
    void ticketKeyInTheFutureIsTouchedOnlyIfTheClockIsSynchronized() {
        String ahead = "ahead 2027-03-01 10:00";
        withLogin(api(), PAGE, ahead, section("synchronized", ""))
                .fails("every web session ends after five minutes")
                .advising("touch -c /etc/pve/authkey.pub /etc/pve/authkey.pub.old");
        withLogin(api(), PAGE, ahead, section("synchronized", "", 1))
                .fails("is dated 2027-03-01 10:00")
                .advising("fix --checks time.synchronized")
                .notAdvising("touch");
    }

    @Test
    void lostScriptFailsAlthoughThePageIsServed() {
        withLogin(api(), PAGE, "current", section("lost-scripts", "/usr/share/pve-manager/js/pvemanagerlib.js"))
                .fails("missing or empty: /usr/share/pve-manager/js/pvemanagerlib.js")
                .advising("apt install --reinstall pve-manager proxmox-widget-toolkit");
    }

    @Test
    void uncheckedScriptsAreUnknown() {
        withLogin(api(), PAGE, "current", section("lost-scripts", "pve-manager.md5sums is missing", 1))
                .isUnknown("pve-manager.md5sums is missing");
    }

    @Test
    void missingTicketKeyPassesAndAnUnreadOneIsUnknown() {
        withLogin(api(), PAGE, "missing", "").passes();
        withLogin(api(), PAGE, "find: Input/output error", "").isUnknown("/etc/pve/authkey.pub could not be read");
    }

    @Test
    void proxyThatDoesNotRespondIsQuotedWithItsRepair() {
        String log = "unable to open log file '/var/log/pveproxy/access.log' - Permission denied";
        withLogin(api().listeners(""), "no response", "current", section("last-error", log))
                .fails("the last error in the journal is: unable to open log file")
                .advising("chown -R www-data:www-data /var/log/pveproxy");
        String module = "syntax error at /usr/share/perl5/PVE/API2/Nodes.pm line 7, near \"}\"";
        withLogin(api().listeners(""), "no response", "current", section("last-error", module))
                .fails("syntax error at")
                .advising("dpkg -S /usr/share/perl5/PVE/API2/Nodes.pm");
    }

    // ------------------------------------------------------------------ causes of a failed start

    private static final String RESTART = "systemctl reset-failed pveproxy; systemctl restart pveproxy";
    private static final String NO_ADDRESS = "start failed - unable to create socket - Cannot assign requested address";
    private static final String GIVEN_UP = unit("pveproxy", "loaded", "failed", "failed", 5, 0);

    private static CheckBench diagnosed(ApiEndpointOutput api, String units, String diagnosis) {
        String login = section("page", "no response") + section("ticket-key", "current");
        return bench(
                new Listening(),
                source().outputs("proxmox.api-endpoint", api.text())
                        .outputs("proxmox.services", section("uptime", "100000.00") + section("units", units))
                        .outputs("proxmox.web-login", login + diagnosis));
    }

    private static CheckBench notStarted(String pveproxy, String settings, String diagnosis) {
        return diagnosed(api().listeners("").settings(settings), pveproxy + "\n\n" + unit("pvedaemon"), diagnosis);
    }

    private static String listenIpInLine3(String addresses) {
        return section("last-error", NO_ADDRESS)
                + section("setting-lines", "1 CIPHERS\n3 LISTEN_IP")
                + section("own-addresses", addresses);
    }

    @Test
    void listenIpThatTheNodeLacksIsNamedWithItsLine() {
        CheckBench bench = notStarted(GIVEN_UP, "LISTEN_IP=192.0.2.9", listenIpInLine3("127.0.0.1\n192.0.2.1"))
                .fails("pveproxy has failed, and systemd has given up restarting it; the last error in the journal is: "
                        + NO_ADDRESS)
                .refusesToFix("LISTEN_IP in line 3 of /etc/default/pveproxy is 192.0.2.9, but the node does not have");

        assertThat(bench.remedy().advice().getLast().toString()).endsWith(RESTART);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 192.0.2.1",
        "LISTEN_IP=192.0.2.9, 192.0.2.9",
        "LISTEN_IP=2001:DB8:0::9, 2001:db8::9",
        "LISTEN_IP=0.0.0.0, 192.0.2.1"
    })
    void failedPveproxyIsStartedOnceIfNoCauseRemains(String settings, String address) {
        notStarted(GIVEN_UP, settings, listenIpInLine3(address))
                .fails("systemd has given up")
                .advising(RESTART)
                .fixedBy(steps -> assertThat(steps.changes())
                        .singleElement()
                        .extracting(change -> ((Change.Run) change).command())
                        .isEqualTo("systemctl reset-failed pveproxy.service && systemctl start pveproxy.service"));
    }

    @Test
    void givingUpIsNotAChangeOfTheFault() {
        String looping = unit("pveproxy", "loaded", "activating", "auto-restart", 4, 0) + "\n\n" + unit("pvedaemon");
        notStarted(GIVEN_UP, "", "")
                .isTheSameAfter(source().outputs(
                                "proxmox.api-endpoint", api().listeners("").text())
                        .outputs("proxmox.services", section("uptime", "100000.00") + section("units", looping)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            start failed - Invalid chars in IP  192.0.2.0/24                 | ALLOW_FROM
            start failed - unknown policy 'accept'                           | POLICY
            start failed - unknown value 'yes' - use 0 or 1                  | COMPRESSION
            start failed - unable to create socket - Name or service not known | LISTEN_IP
            'X' was not accepted as a valid cipher list by AnyEvent::TLS     | CIPHERS
            /dh.pem: failed to open DH parameter file: No such file          | DHPARAMS
            """)
    void rejectedSettingIsNamedUntilTheFileChanges(String error, String name) {
        String diagnosis = section("last-error", error) + section("setting-lines", "1 MAX_WORKERS\n4 " + name);
        notStarted(GIVEN_UP, "", diagnosis)
                .fails(error.substring(0, 20))
                .refusesToFix("pveproxy rejects a value in line 4 of /etc/default/pveproxy")
                .advising(RESTART);
        notStarted(GIVEN_UP, "", diagnosis + section("changed-since-error", "/etc/default/pveproxy"))
                .fixedBy(steps -> assertThat(steps.changes()).hasSize(1));
    }

    @Test
    void failedPvedaemonIsRestartedWithoutAWorkingPveproxy() {
        String units = unit("pveproxy") + "\n\n" + unit("pvedaemon", "loaded", "failed", "failed", 5, 0);
        diagnosed(api(), units, "")
                .fails("pvedaemon has failed")
                .fixedBy(steps -> assertThat(steps.changes()).hasSize(1));
        diagnosed(api(), units, section("last-error", "Can't locate PVE/API2/Nodes.pm in @INC"))
                .fails("Can't locate")
                .advising("dpkg -S /usr/share/perl5/PVE/API2/Nodes.pm")
                .advising("systemctl reset-failed pvedaemon; systemctl restart pvedaemon")
                .notAdvising("pveproxy");
    }

    @Test
    void adviceNamesTheLinesOfTheAddressAndOfTheAccessList() {
        String units = unit("pveproxy") + "\n\n" + unit("pvedaemon");
        String lines = section("setting-lines", "2 LISTEN_IP\n5 DENY_FROM\n6 POLICY");
        ApiEndpointOutput loopback = api().listeners(ApiEndpointOutput.PVEPROXY.replace("*:8006", "127.0.0.1:8006"));
        diagnosed(loopback.settings("LISTEN_IP=127.0.0.1"), units, lines)
                .advising("remove LISTEN_IP from line 2 of /etc/default/pveproxy")
                .under("pveproxy: { addresses: [192.0.2.1] }")
                .advising("set LISTEN_IP in line 2 of /etc/default/pveproxy to 192.0.2.1");
        diagnosed(api().settings("LISTEN_IP=192.0.2.9"), units, lines + section("own-addresses", "192.0.2.1"))
                .refusesToFix("the node does not have that address");
        diagnosed(
                        new ApiEndpointOutput()
                                .tls("CONNECTED(00000003)\nwrite:errno=104")
                                .settings("DENY_FROM=all"),
                        units,
                        lines)
                .advising("in lines 5, 6 of /etc/default/pveproxy");
    }
}
