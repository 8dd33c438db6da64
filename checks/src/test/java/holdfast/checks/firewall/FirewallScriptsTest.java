package holdfast.checks.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Queries;
import holdfast.checks.guest.Firewall;
import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ProbeCommand;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FirewallScriptsTest {

    private static final String ERROR = "error updating firewall rules: invalid section";
    private static final String REJECTION = afterDaemon("print rejection()");

    @TempDir
    private Path root;

    private ScriptNode node;

    @BeforeEach
    void enabledFirewall() {
        node = new ScriptNode(root)
                .moving("sys")
                .file(
                        "/etc/pve/firewall/cluster.fw",
                        "[OPTIONS]\nenable: 1\n[group web]\nIN HTTP(ACCEPT)\n[group bad]\nIN DROP -source 10.0.0.9\n")
                .file("/etc/pve/local/lxc/100.conf", "hostname: www\nnet0: bridge=vmbr0,firewall=1\n")
                .program("systemctl", "echo ActiveState=active")
                .program("journalctl", "true");
    }

    private void nftables(boolean updates) {
        node.file("/etc/pve/local/host.fw", "[OPTIONS]\nnftables: 1\n")
                .program("nft", "echo \"drop # handle %s\"".formatted(updates ? "$$" : "7"));
    }

    private void logs(String time, String message) {
        node.program("journalctl", "echo %s 'pve1 daemon[7]: %s'".formatted(time, message));
    }

    private static String afterDaemon(String code) {
        return Perl.command(InlineScript.beside(Enabled.class, "# requires: ./daemon\n" + code));
    }

    /** Runs a script on a simulated clock. */
    private Output run(String command) {
        String clock =
                "BEGIN { *CORE::GLOBAL::time = sub () { $^T + $slept }; *CORE::GLOBAL::sleep = sub { $slept += shift } }";
        return node.run(new ProbeCommand(
                "script",
                command.replace("/usr/libexec/proxmox/proxmox-firewall", "/bin/sh")
                        .replace("exec perl", "exec perl -e '" + clock + "'"),
                Duration.ofSeconds(60)));
    }

    private String verification() {
        Output output = run(Activation.LOADED.command());
        return output.ok() ? "loaded" : output.stderr();
    }

    @Test
    void errorIsCurrentUntilAnUpdateSucceeds() {
        logs("9999999999.5", ERROR);
        nftables(false);
        assertThat(run(REJECTION).stdout()).isEqualTo("invalid section");
        nftables(true);
        assertThat(run(REJECTION))
                .matches(output -> output.ok() && output.stdout().isEmpty());
    }

    @Test
    void errorOfPveFirewallCountsOnlyIfItIsRepeated() {
        String loadError = afterDaemon("print load_error()");
        String message = "pve1 pve-firewall[7]: status update error: ipset_restore_cmdlist: Hash is full";
        node.program("journalctl", "echo %d.0 '%s'".formatted(Instant.now().getEpochSecond(), message));
        assertThat(run(loadError).stdout()).isEmpty();

        // Each query finds a later message.
        node.program(
                "journalctl",
                "echo >>@ROOT@/queries; echo $(($(date +%%s) + $(wc -l <@ROOT@/queries))).0 '%s'".formatted(message));
        assertThat(run(loadError).stdout()).isEqualTo("ipset_restore_cmdlist: Hash is full");
    }

    /** The message of pve-firewall 6.0.9. */
    @Test
    void errorOfPveFirewallCanHaveSeveralLines() {
        node.file("/message", """
                        pve1 pve-firewall[7]: status update error: iptables-restore v1.8.11 (legacy): Couldn't load target `standard'
                                   Error occurred at line: 18
                                   iptables_restore_cmdlist: Try `iptables-restore -h' or 'iptables-restore --help' for more information.
                        """)
                .program("iptables-restore", "true")
                .program(
                        "journalctl",
                        "echo >>@ROOT@/queries; printf '%s.0 ' $(($(date +%s) + $(wc -l <@ROOT@/queries))); cat @ROOT@/message");

        assertThat(run(afterDaemon("print load_error()")).stdout())
                .isEqualTo("iptables-restore v1.8.11 (legacy): Couldn't load target `standard'");
    }

    @Test
    void unreadableJournalIsAnError() {
        node.program("journalctl", "exit 1");
        assertThat(run(REJECTION).ok()).isFalse();
    }

    @Test
    void nftablesFixNeedsACompleteUpdate() {
        nftables(true);
        logs("1000.5", ERROR);
        assertThat(verification()).isEqualTo("loaded");
        logs("9999999999.5", "skipping rule Rule { comment: Some(\"holdfast: x\") }: no such set");
        assertThat(verification()).contains("no such set");
        nftables(false);
        assertThat(verification()).contains("does not update");
        logs("9999999999.5", ERROR);
        assertThat(verification()).contains("invalid section");
    }

    @Test
    void iptablesFixNeedsItsChainsAndSetEntries() {
        node.program("pve-firewall", "echo 'update PVEFW-HOST-IN (x)'");
        logs("9999999999.5", "status update error: bad port");
        assertThat(verification()).contains("PVEFW-HOST-IN: bad port");
        logs("9999999999.5", "server started");
        assertThat(verification()).contains("logs no error", "systemctl reload-or-restart pve-firewall");
        node.program("pve-firewall", "s=PVEFW-0-management-v4; printf 'update %s (x)\\n\\tadd %s 10.0.0.5/24\\n' $s $s")
                .program("ipset", "false");
        assertThat(verification()).contains("management");
        node.program("ipset", "true");
        assertThat(verification()).isEqualTo("loaded");
    }

    @Test
    void ipSetAloneIsAnIpFilterOnlyWithIptables() {
        String filters = Perl.command(PerlScript.beside(Firewall.class, "filters.pl"));
        node.file("/sys/class/net/lo", "")
                .file("/etc/pve/firewall/100.fw", "[OPTIONS]\nenable: 1\n[IPSET ipfilter-net0]\n");
        assertThat(run(filters).stdout().lines()).contains("100 net0");
        nftables(true);
        assertThat(run(filters).stdout().lines()).contains("100");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            [RULES];IN DROP -source 10.0.0.9 # ACCEPT, 1, nothing
            [RULES];|IN ACCEPT;OUT ACCEPT,             1, nothing
            [RULES];GROUP bad;GROUP missing,           1, nothing
            [RULES];IN DROP -log nolog;IN ACCEPT,      1, nothing
            [RULES];GROUP web;IN ACCEPT -p udp,        0, HTTP and -p udp
            policy_in: DROP,                           0, nothing
            policy_in: ACCEPT,                         0, all that no rule blocks
            """)
    void guestIsRefusedIfItAcceptsNothingAndHasNoPolicy(String lines, int refused, String open) {
        node.file("/etc/pve/firewall/100.fw", "[OPTIONS]\nenable: 1\n" + lines.replace(';', '\n'));
        assertThat(Queries.run(Perl.command(GuestTraffic.GUESTS, "unconfigured"), root))
                .hasSize(refused);
        assertThat(Queries.run(Perl.command(GuestTraffic.GUESTS), root))
                .containsExactly(
                        "guest 100 'www' (open: %s; its MAC filter drops other MAC addresses)".formatted(open));
    }
}
