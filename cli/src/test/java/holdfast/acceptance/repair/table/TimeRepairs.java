package holdfast.acceptance.repair.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import holdfast.acceptance.repair.WithoutRow;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks {@code time.*}. No row moves the clock: its own server has the node's time. */
@WithoutRow(check = "time.synchronized", fault = "offset-too-large", reason = "The row would have to set the clock")
@WithoutRow(check = "time.skew", reason = "The row would have to set the clock of one member")
final class TimeRepairs extends RepairTable {

    private static final String CHECK = "time.synchronized";

    private static final String CONFIGURATION = "/etc/chrony/chrony.conf";
    private static final String SOURCES = "/etc/chrony/sources.d/site.sources";
    private static final String RESTART = "systemctl reset-failed chrony; systemctl restart chrony";

    /** chrony steps the clock at its start only if the clock is wrong by more than a second. */
    private static final String CLOCK_IS_RIGHT = "chronyc waitsync 60 0.5 0 1";

    private static final String SERVER = "127.0.0.123";
    private static final String DEAD_SERVER = "127.0.0.99";
    private static final String NAME_SERVER = "127.0.0.153";

    @BeforeEach
    void saveChrony() {
        assumeTrue(node.hasProgram("chronyc") && node.succeeds(CLOCK_IS_RIGHT), "chrony is not synchronized");
        cleanUp.run(node, "systemctl start chrony");
        cleanUp.restore(node, RESTART, "/etc/chrony");
    }

    private boolean isSynchronized() {
        return node.succeeds("chronyc -n sources | grep '^.[*]' && chronyc tracking | grep 'Leap status *: Normal'");
    }

    private void startService(String name, String arguments) {
        cleanUp.run(node, "systemctl stop %1$s || :; systemctl reset-failed %1$s || :".formatted(name));
        node.sh("systemd-run --unit %s %s".formatted(name, arguments));
    }

    /** With -x, this chronyd never adjusts the clock. */
    private void startTimeServer() {
        assumeFalse(node.succeeds("ss -Hlun 'sport = 123' | grep ."), "the node serves the time itself");
        startService(
                "acceptance-ntp",
                "chronyd -4 -x -n 'bindaddress %s' 'allow 127.0.0.0/8' 'local stratum 8' 'cmdport 0' 'bindcmdaddress /' 'pidfile /run/chronyd.pid'"
                        .formatted(SERVER));
    }

    /** It knows the name ntp.site.test. */
    private void startNameServer() {
        cluster.assumeProgram("dnsmasq");
        startService(
                "acceptance-dns",
                "dnsmasq -k -C /dev/null --pid-file= --no-resolv --no-hosts --bind-interfaces --listen-address %s --local /#/ --host-record ntp.site.test,%s"
                        .formatted(NAME_SERVER, SERVER));
    }

    private void useNameServer(String address) {
        cleanUp.restore(node, "", "/etc/resolv.conf");
        node.write("/etc/resolv.conf", "search site.test\nnameserver %s\n".formatted(address));
    }

    private void useOnlySource(String name) {
        assumeFalse(node.succeeds("ls /run/chrony-dhcp/*.sources"), "chrony has sources from DHCP");
        node.sh("find /etc/chrony -type f -exec sed -i -E '/^(server|pool|peer) /d' {} +");
        node.write(SOURCES, "server %s iburst\n".formatted(name));
        node.sh(RESTART);
    }

    /** Runs the real systemd-timesyncd without a network, and without the capability to set the clock. */
    private void startTimesyncd(String unit) {
        String directory = "/run/acceptance-timesyncd";
        String file = "/run/systemd/system/%s.service".formatted(unit);
        String binary = "/usr/local/lib/acceptance/systemd-timesyncd";
        assumeFalse(node.succeeds("systemctl cat systemd-timesyncd"), "systemd-timesyncd is installed");
        cleanUp.run(
                node,
                "systemctl stop %s || :; rm -rf %s %s /usr/local/lib/acceptance; systemctl daemon-reload"
                        .formatted(unit, directory, file));
        assumeTrue(
                node.succeeds(
                        "mkdir -p %1$s && cd %1$s && apt-get download systemd-timesyncd=$(dpkg-query -W -f '${Version}' systemd)"
                                .formatted(directory)),
                "apt cannot download systemd-timesyncd");
        node.write(file, """
                [Service]
                ExecStart=%s
                User=nobody
                CapabilityBoundingSet=
                PrivateNetwork=yes
                """.formatted(binary));
        node.sh("""
                cd %s
                dpkg -x *.deb .
                install -D "$(find . -type f -name systemd-timesyncd -path '*/lib/systemd/*')" %s
                systemctl daemon-reload
                systemctl start %s""".formatted(directory, binary, unit));
    }

    private boolean runsOnlyChrony() {
        return !node.succeeds("pgrep -u nobody systemd-timesyn") && isSynchronized();
    }

    private void filterOutgoingTraffic(String options, String hostRules) {
        cluster.assumeNoWatchdog();
        cleanUp.run(node, RESTART);
        cleanUp.restoreFirewall();
        node.write("/etc/pve/local/host.fw", "[RULES]\n" + hostRules);
        node.write(
                "/etc/pve/firewall/cluster.fw",
                "[OPTIONS]\nenable: 1\npolicy_in: ACCEPT\n%s\n[RULES]\nOUT ACCEPT -p tcp\n".formatted(options));
        node.await("the firewall is loaded", "iptables-save | grep PVEFW-HOST-OUT");
        // The firewall accepts the packets of an exchange that began earlier, and a restart changes chrony's port.
        node.sh(RESTART);
    }

    @RepairRow(check = CHECK, fault = "no-daemon")
    void chronyWasStopped() {
        node.sh("systemctl stop chrony");
        operator.repairs(this::isSynchronized);
    }

    @RepairRow(check = CHECK, fault = "no-daemon")
    void typoKeepsChronyFromStarting() {
        node.sh("sed -i '3i sever %s iburst' %s".formatted(DEAD_SERVER, CONFIGURATION));
        node.exec(RESTART);
        operator.edits("line 3 of " + CONFIGURATION, "sed -i 3d " + CONFIGURATION)
                .repairs(this::isSynchronized);
    }

    @RepairRow(check = CHECK, fault = "unsynchronized")
    void onlyTimeServerIsDead() {
        startTimeServer();
        useOnlySource(DEAD_SERVER);

        assertThat(operator.fills("SERVER", SERVER).repairs(this::isSynchronized))
                .contains(DEAD_SERVER + " in line 1 of " + SOURCES);
        assertThat(holdfast.runOffline("scan", "-l", node.name(), "--checks", CHECK, "--format=json")
                        .out())
                .contains("runs on its own clock");
    }

    @RepairRow(check = CHECK, fault = "unsynchronized")
    void nameServerIsDead() {
        startTimeServer();
        startNameServer();
        useNameServer(DEAD_SERVER);
        useOnlySource("ntp.site.test");
        operator.edits("line 2 of /etc/resolv.conf", "echo 'nameserver %s' >/etc/resolv.conf".formatted(NAME_SERVER))
                .repairs(this::isSynchronized);
    }

    @RepairRow(check = CHECK, fault = "unsynchronized")
    void nameOfTheTimeServerIsMisspelled() {
        startTimeServer();
        startNameServer();
        useNameServer(NAME_SERVER);
        useOnlySource("npt.site.test");
        operator.edits("line 1 of " + SOURCES, "sed -i 1s/npt/ntp/ " + SOURCES).repairs(this::isSynchronized);
    }

    @RepairRow(check = CHECK, fault = "unsynchronized")
    void outputPolicyBlocksNtpAndDns() {
        filterOutgoingTraffic("policy_out: DROP\n", "");
        assertThat(operator.repairs(this::isSynchronized))
                .contains("'policy_out: DROP' in line 4 of /etc/pve/firewall/cluster.fw", "OUT NTP(ACCEPT)");
    }

    @RepairRow(check = CHECK, fault = "unsynchronized")
    void ruleOfTheHostBlocksNtp() {
        filterOutgoingTraffic("", "OUT DNS(ACCEPT)\nOUT DROP -p udp -dport 1:1023\n");
        assertThat(operator.repairs(this::isSynchronized)).contains("line 3 of /etc/pve/local/host.fw");
    }

    @RepairRow(check = CHECK, fault = "other-servers")
    void nodeLacksThePolicysServer() {
        startTimeServer();
        holdfast.useProject("time: { servers: ['%s'] }".formatted(SERVER));
        operator.repairs(() -> node.succeeds("chronyc -c -n sources | grep -E ',%s,8,[0-9]+,[1-7]'".formatted(SERVER)));
    }

    @RepairRow(check = CHECK, fault = "several-daemons")
    void timesyncdRunsBesideChrony() {
        startTimesyncd("systemd-timesyncd");
        operator.repairs(this::runsOnlyChrony);
    }

    @RepairRow(check = CHECK, fault = "unmanaged-daemon")
    void bootScriptHasStartedASecondDaemon() {
        startTimesyncd("acceptance-boot-script");
        operator.repairs(this::runsOnlyChrony);
    }
}
