package holdfast.checks.logging;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.checks.Queries;
import holdfast.model.access.LogPath;
import holdfast.model.policy.LogTransport;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.LogPathOutput;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ForwardingTest {

    private static final String COLLECTOR = "logging: { collector: 'logs.example.com:6514' }";
    private static final String REQUIRED = "logging: { require_forwarding: true }";

    private static final String CONNECTION = "connection 192.0.2.9:6514 sending rsyslog.service enabled\n";

    /** From Proxmox VE 9.2 after the fix. */
    private static final String FIXED = "rsyslog loaded active enabled\nlinked\ndriver\ndrop-in current\n"
            + "running rsyslog.service\n" + CONNECTION + "marker sent holdfast-marker-1798311150-29650\n";

    private static CheckBench bench(String state, String policy) {
        return bench(path(LogPathOutput.HEALTHY), state, policy);
    }

    private static FakeSource path(String output) {
        return new FakeSource().outputs(LogPathOutput.NAME, output);
    }

    private static CheckBench lookedUp(String state, int status) {
        return bench(
                path(LogPathOutput.HEALTHY).fails("logging.verify-command", status, ""),
                state,
                "logging: { verify_command: find-it }");
    }

    private static CheckBench bench(FakeSource source, String state, String policy) {
        return CheckBench.bench(
                        new Forwarding(),
                        source.outputs(
                                "logging.forwarder",
                                "#: state\n" + state + "\n#= 0\n#: ca\n\n#= 0\n#: finished\n\n#= 0\n"))
                .under(policy);
    }

    @Test
    void baselineSkipsWithoutReadingTheNode() {
        assertThat(new Forwarding().probe(Policies.builtIn().base()).commands()).isEmpty();
        CheckBench.bench(new Forwarding(), new FakeSource()).skips("set logging.collector");
    }

    @Test
    void stockNodeGetsRsyslogOnlyWithACollector() {
        String stock = "rsyslog not-found inactive \nmarker pending\n";
        bench(stock, COLLECTOR).fails("no log forwarder is running").advising("apt-get install rsyslog-openssl");
        bench(stock, REQUIRED).refusesToFix("no valid log collector");
        bench(stock + "module imjournal\n", COLLECTOR).refusesToFix("already loads imjournal");
    }

    @Test
    void plainTransportsNeedNoTlsDriverAndSayWhatTheyLack() {
        String tcp = "logging: { collector: '192.0.2.9:6514', transport: tcp }";
        bench("rsyslog not-found inactive \nmarker pending\n", tcp).fails("").notAdvising("rsyslog-openssl");
        bench(FIXED, tcp).passes("plain TCP is not encrypted");
        bench(FIXED, tcp.replace("tcp", "udp")).passes("its delivery cannot be verified");
    }

    @Test
    void fixAddsItsInputsAfterAnExistingImfile() {
        bench(
                        "rsyslog loaded active enabled\ndriver\nmodule imfile\nrunning rsyslog.service\nmarker pending\n",
                        COLLECTOR)
                .fails("")
                .fixedBy(steps -> assertThat(steps.changes())
                        .contains(new Change.WriteFile(
                                Rsyslog.INPUTS, "logging/inputs.conf", new Rsyslog.Inputs(false))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            input(type="imfile" File="/var/log/pveproxy/access.log" Tag="a") | already reads /var/log/pveproxy/access.log
            $InputFileName /var/log/pve/tasks/index                          | already reads /var/log/pve/tasks/index
            input(type="imfile" file="/var/log/pveproxy/*.log" tag="a")      | already reads /var/log/pveproxy/*.log
            module(load="imfile")                                            | only after the drop-ins
            """)
    void fixIsRefusedIfItsInputsWouldGetNoLines(String line, String why, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .file("/etc/rsyslog.conf", "$IncludeConfig /etc/rsyslog.d/*.conf\n" + line + "\n")
                .program("systemctl", "printf 'Id=rsyslog.service\\nLoadState=loaded\\nActiveState=inactive\\n'");
        ProbeCommand command = Forwarding.forwarder("logs", "514", LogTransport.TLS, false)
                .commands()
                .findFirst()
                .orElseThrow();

        CheckBench.bench(new Forwarding(), path(LogPathOutput.HEALTHY).gives(command.name(), node.run(command)))
                .under(COLLECTOR)
                .refusesToFix(why);
    }

    @Test
    void inputAddedAfterTheFixFails() {
        bench(FIXED + "own-input /var/log/pveproxy/access.log\n", COLLECTOR).fails("another input of rsyslog");
    }

    @Test
    void everyPartIsRequired() {
        bench(FIXED, COLLECTOR)
                .passes("rsyslog.service sends the logs to 192.0.2.9:6514")
                .detectsMutations();
        bench(FIXED.replace(CONNECTION, ""), COLLECTOR)
                .fails("TCP connection to logs.example.com:6514")
                .refusesToFix("unreachable");
        bench(FIXED.replace("sending", "stalled"), COLLECTOR).fails("does not acknowledge");
        bench(FIXED.replace("sending", "plain"), COLLECTOR).fails("no TLS session");
        bench(FIXED.replace("marker sent", "marker pending"), COLLECTOR).fails("has not been sent");
        bench(FIXED.replace("current", "other"), COLLECTOR).fails("another collector");
        bench(FIXED.replace("enabled", "disabled"), COLLECTOR).fails("does not start at boot");
        bench(FIXED + "unread /var/log/pveproxy/access.log\n", COLLECTOR).fails("access.log");
        bench(FIXED + "something new\n", COLLECTOR).doesNotRecognize("something new");
    }

    @Test
    void loginsMustReachTheForwarder() {
        String notPassed = LogPathOutput.with("ForwardToSyslog no /etc/systemd/journald.conf");
        String syslog = FIXED + "through-syslog\n";
        bench(path(notPassed), FIXED, COLLECTOR).passes();
        bench(path(notPassed), syslog.replace(CONNECTION, ""), REQUIRED).advising("set ForwardToSyslog=yes");
        bench(path(notPassed), syslog, REQUIRED)
                .fails("ForwardToSyslog=no")
                .advising("set ForwardToSyslog=yes in /etc");
        bench(path(LogPathOutput.with("MaxLevelSyslog 4 /proc/cmdline")), syslog, REQUIRED)
                .fails("MaxLevelSyslog=4");
        bench(path(LogPathOutput.ONLY_WARNINGS), syslog, REQUIRED).passes();
        bench(path(LogPathOutput.ONLY_WARNINGS), FIXED, COLLECTOR).fails("MaxLevelStore=warning");
        bench(path(LogPathOutput.HEALTHY.replace("kept", "discarded")), FIXED, COLLECTOR)
                .fails("access log is discarded");
    }

    @Test
    void fixIsRefusedIfTheJournalDropsLogins() {
        bench(path(LogPathOutput.ONLY_WARNINGS), "rsyslog not-found inactive\nmarker pending\n", COLLECTOR)
                .refusesToFix("MaxLevelStore=warning");
    }

    @Test
    void ownRsyslogGetsTheMissingInputLine() {
        bench(FIXED.replace("drop-in current", "module imfile") + "unread /var/log/pve/tasks/index\n", REQUIRED)
                .advising("input(type=\"imfile\" File=\"/var/log/pve/tasks/index\"");
    }

    @Test
    void commandConfirmsTheNodeOrDecidesAlone() {
        lookedUp(FIXED, 0).passes("which has received");
        lookedUp(FIXED, 1).fails("did not find holdfast-marker-1798311150-29650");
        lookedUp(FIXED, 255).isUnknown("status 255");
        lookedUp(FIXED.replace(CONNECTION, ""), 0).fails("TCP connection");
        lookedUp("rsyslog not-found inactive\nmarker pending holdfast-marker-1-2\n", 0)
                .passes("only the journal");
        assertThat(new Forwarding.State(
                                KeywordRows.parse("marker sent $(id)"), "", new LogPath(Map.of(), "recorded", "kept"))
                        .marker())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"6514, current", "5000, other"})
    void dropInIsComparedByItsTargetAndPort(String port, String state, @TempDir Path root) throws IOException {
        new ScriptNode(root)
                .moving("proc|var|usr")
                .file(Rsyslog.DROP_IN, "action(target=\"logs\" port=\"6514\" queue.fullDelayMark=\"5000\")\n")
                .program("systemctl", "printf 'Id=rsyslog.service\\nLoadState=loaded\\nActiveState=inactive\\n'")
                .run(Forwarding.forwarder("logs", port, LogTransport.TCP, false)
                        .commands()
                        .findFirst()
                        .orElseThrow());
        assertThat(Files.readString(root.resolve("out"))).contains("drop-in " + state);
    }

    @ParameterizedTest
    @CsvSource({"streamDriverMode=\"1\", current", "StreamDriver.Mode = \"1\", current", "protocol=\"tcp\", other"})
    void tlsIsRecognizedInOwnTemplates(String option, String state, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("proc|var|usr")
                .file(Rsyslog.DROP_IN, "action(target=\"logs\" port=\"6514\" " + option + ")\n")
                .program("systemctl", "printf 'Id=rsyslog.service\\nLoadState=loaded\\nActiveState=inactive\\n'");

        assertThat(node.run(Forwarding.forwarder("logs", "6514", LogTransport.TLS, false)
                                .commands()
                                .findFirst()
                                .orElseThrow())
                        .stdout())
                .contains("drop-in " + state);
    }

    @Test
    void ownForwarderPassesWithOneMarkedLineADay(@TempDir Path root) throws IOException {
        ScriptNode node = new ScriptNode(root)
                .moving("proc|var|usr")
                .file("/run/other", "")
                .file("/proc/7/fd/0", "")
                .file("/etc/rsyslog.conf", "action(type=\"omhttp\" pwd=\"SECRET\")\n")
                .program("logger", "echo \"$*\" >>@ROOT@/marked")
                .program(
                        "systemctl",
                        "printf 'Id=%s\\nLoadState=loaded\\nActiveState=%s\\nUnitFileState=enabled\\nMainPID=%s\\n\\n'"
                                + " rsyslog.service inactive 0 vector.service active 7")
                .program(
                        "ss",
                        "printf '0 0 192.0.2.1:5 %s ino:%s sk:1\\n\\t ts bytes_acked:900 lastsnd:4\\n'"
                                + " 127.0.0.1:514 41 192.0.2.8:22 40 '[2001:db8::9]:514' 42");
        Files.createSymbolicLink(root.resolve("proc/7/fd/4"), Path.of("socket:[41]"));
        Files.createSymbolicLink(root.resolve("proc/7/fd/5"), Path.of("socket:[42]"));
        Probe<?> probe = Forwarding.forwarder("", "", LogTransport.TLS, false);

        CheckBench.bench(new Forwarding(), node.read(probe)).under(REQUIRED).fails("/var/log/journal");
        node.file("/proc/7/task/9/children", "12 ").file("/proc/12/comm", "journalctl\n");
        CheckBench.bench(new Forwarding(), node.read(probe))
                .under(REQUIRED)
                .passes("vector.service sends the logs to [2001:db8::9]:514");

        assertThat(Files.readAllLines(root.resolve("marked"))).hasSize(1);
        assertThat(node.run(probe.commands().findFirst().orElseThrow()).stdout())
                .doesNotContain("SECRET");
    }

    @Test
    void unreadLogDoesNotHideLaterFaults() {
        String unread = FIXED + "unread /var/log/pve/tasks/index\n";
        bench(unread, COLLECTOR).withSubjects("unread /var/log/pve/tasks/index");
        bench(unread.replace("service enabled", "service disabled"), COLLECTOR)
                .withSubjects("unread /var/log/pve/tasks/index", "disabled rsyslog.service")
                .showing("does not start at boot");
        lookedUp(unread, 1).withSubjects("unread /var/log/pve/tasks/index", "not-received");
    }

    @ParameterizedTest
    @CsvSource({"6514, TCP, current", "6514, UDP, current", "514, TCP, other"})
    void probeReportsAStricterTransport(String port, LogTransport wanted, String state, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("proc|var|usr")
                .file(Rsyslog.DROP_IN, "action(target=\"logs\" port=\"6514\" streamDriverMode=\"1\")\n")
                .program("systemctl", "printf 'Id=rsyslog.service\\nLoadState=loaded\\nActiveState=inactive\\n'");

        assertThat(node.run(Forwarding.forwarder("logs", port, wanted, false)
                                .commands()
                                .findFirst()
                                .orElseThrow())
                        .stdout())
                .contains("drop-in " + state, "stricter tls");
    }

    @Test
    void plainFixNeverEndsTheEncryption() {
        String tcp = "logging: { collector: 'logs.example.com:6514', transport: tcp }";
        String encrypted = FIXED + "stricter tls\n";

        bench(encrypted, tcp).passes("sends the logs");
        bench(encrypted.replace("service enabled", "service disabled"), tcp)
                .fixedBy(steps -> assertThat(steps.written()).isEmpty());
        bench(encrypted.replace("current", "other"), tcp)
                .refusesToFix("end the encryption")
                .advising("fix --reconcile");
        bench(FIXED.replace("current", "other"), tcp)
                .fixedBy(steps -> assertThat(steps.written()).hasSize(1));
    }

    @Test
    void pinnedCertificateSurvivesARestart() {
        bench(FIXED.replace("service enabled", "service disabled") + "pinned\n", COLLECTOR)
                .fixedBy(steps -> assertThat(steps.written()).isEmpty());
    }

    @Test
    void ownCaStaysUntilAReconciliationNamesItsLoss() {
        Problems problems = new Problems();
        Policy policy = Policies.of(Yaml.read("policy.yml", COLLECTOR, problems).orElseThrow(), problems)
                .base();
        Forwarding.State state =
                new Forwarding.State(KeywordRows.parse(FIXED), "MIIB", new LogPath(Map.of(), "recorded", "kept"));

        assertThat(Rsyslog.matches(state, policy)).isTrue();
        assertThat(Rsyslog.remedy(state, policy).written()).isEmpty();
        assertThat(Queries.ends((Remedy.Steps) Rsyslog.reconciliation(state, policy)))
                .singleElement()
                .asString()
                .contains("your own CA");
    }
}
