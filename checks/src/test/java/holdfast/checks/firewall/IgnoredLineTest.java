package holdfast.checks.firewall;

import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Sections;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class IgnoredLineTest {

    private final PlannedNode node = new PlannedNode();

    private void ignoring(String line) {
        node.enabled = true;
        node.hostFw = "[RULES]\n" + line + "\n";
        node.ignored = section("ignored", "17\nhost.fw 2 invalid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"IN DROP -s 10.9.0.5", "in reject", "IN Shh(DROP)", "-A INPUT -j DROP", "IN DENY"})
    void ignoredBlockFails(String line) {
        ignoring(line);
        node.scan(new Enabled()).fails("line 2 of host.fw (%s): invalid".formatted(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"IN ACCEPT -source +drop # DROP", "|IN DROP -source gone"})
    void otherLineIsOnlyNamed(String line) {
        ignoring(line);
        node.scan(new Enabled()).passes("ignores line 2 of host.fw");
    }

    @Test
    void ignoredAcceptAdmitsNoClientAndTheFixIsRefusedBeforeAnyEdit() {
        ignoring("IN ACCEPT -source 10.9.0.5 -p tcp -dport 22,nosuch");
        node.policy += "\nsshd: { root_login_from: [10.9.0.5] }";
        node.scan(new AdminNetworks()).fails("10.9.0.5").refusesToFix("ignores line 2 of host.fw");
    }

    @Test
    void hostFileBesideTheClusterFileIsNamed() {
        node.ignored = section("misplaced", "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -p tcp -dport 9100\n");
        node.enabled = false;
        node.scan(new Enabled()).fails("Proxmox VE never reads /etc/pve/firewall/host.fw");
        assertThat(node.steps().notes()).anyMatch(note -> note.contains("/etc/pve/firewall/host.fw will not apply"));
        node.enabled = true;
        node.scan(new Enabled()).passes("line 2 of /etc/pve/firewall/host.fw");
        node.ignored = section("misplaced", "[RULES]\nIN DROP -source 10.9.0.5\n");
        node.scan(new Enabled()).fails("line 2 of /etc/pve/firewall/host.fw").advising("rm /etc/pve/firewall/host.fw");
    }

    @Test
    void ignoredBlockOfAGuestFails() {
        node.enabled = true;
        node.ignored = section("ignored", "17\n100.fw 4 no such alias\tIN DROP -source gone");
        node.scan(new Enabled()).fails("line 4 of 100.fw (IN DROP -source gone): no such alias");
    }

    @ParameterizedTest
    @ValueSource(strings = {"blacklist", "Bad"})
    void ignoredEntryOfABlockListFails(String set) {
        node.enabled = true;
        node.clusterFw = "[IPSET %s]\n203.0.113.0/33\n[RULES]\nIN DROP -source +dc/bad\n".formatted(set);
        // The node's file starts with its options.
        node.ignored = section("ignored", "17\ncluster.fw 4 invalid");
        node.scan(new Enabled()).fails("203.0.113.0/33");
    }

    @ParameterizedTest
    @CsvSource({
        "203.0.113.0/24 ; SBL1, invalid, true",
        "203.0.113.7, cidr: duplicate ipset entry for it, false",
        "!10.0.0.0/33, invalid, false"
    })
    void sectionOfAnEntryDecides(String entry, String why, boolean isLost) {
        node.enabled = true;
        node.clusterFw = "[IPSET blacklist]\n203.0.113.7\n%s\n".formatted(entry);
        node.ignored = section("ignored", "17\ncluster.fw 5 " + why);
        assertThat(node.fails(new Enabled())).isEqualTo(isLost);
    }

    @ParameterizedTest
    @CsvSource({
        "OUT DROP -dest +guest/lan, true",
        "OUT REJECT -dest +lan -log nolog, true",
        "OUT ACCEPT -dest +guest/lan, false",
        "|OUT DROP -dest +lan, false"
    })
    void entryOfAGuestsBlockListFails(String rule, boolean isLost, @TempDir Path root) {
        ScriptNode files = new ScriptNode(root)
                .file("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 1\n")
                .file("/etc/pve/local/lxc/100.conf", "")
                .file(
                        "/etc/pve/firewall/100.fw",
                        "[OPTIONS]\nenable: 1\n[IPSET lan]\n192.168.0.1-192.168.0.99\n[RULES]\n" + rule + "\n");
        node.enabled = true;
        node.ignored = section(
                "ignored",
                run(
                        files,
                        "",
                        "/x/100.fw (line 4) - errors in ipset 'lan': 192.168.0.1-192.168.0.99\n  cidr: invalid\n"));
        assertThat(node.fails(new Enabled())).isEqualTo(isLost);
    }

    @Test
    void groupInTheWrongCaseFails() {
        node.enabled = true;
        node.clusterFw = "[group Block]\nIN DROP -source 10.9.0.5\n[RULES]\nGROUP Block\n";
        node.scan(new Enabled()).fails("lower case");
    }

    @Test
    void failedParserIsUnknown() {
        node.enabled = true;
        node.ignored = section("ignored", "Can't locate PVE/Firewall.pm", 2);
        node.scan(new Enabled()).isUnknown("Can't locate");
    }

    @Test
    void parserRunsAgainOnlyAfterAChange(@TempDir Path root) {
        ScriptNode files = new ScriptNode(root).file("/etc/pve/firewall/cluster.fw", "[RULES]\nIN DROP -dport 22\n");
        String first = run(files, "", "/x/cluster.fw (line 2) - errors in rule parameters: IN\n  proto: missing\n");
        assertThat(first).endsWith("\ncluster.fw 2 proto: missing");
        assertThat(run(files, first, "")).isEqualTo(first);
        files.file("/etc/pve/firewall/cluster.fw", "[RULES]\nIN DROP\n");
        assertThat(run(files, first, "")).matches("\\d+");
    }

    private static String run(ScriptNode files, String before, String warnings) {
        PerlScript script = InlineScript.beside(Enabled.class, """
                # requires: ./ignored
                $ENV{before} = $ARGV[0]; *output = sub { ($ARGV[1], 0) }; ignored_lines();
                """);
        return Sections.parse(files.run(new ProbeCommand(
                                "ignored", Perl.command(script, before, warnings), Duration.ofSeconds(60)))
                        .stdout())
                .text("ignored")
                .orThrow()
                .strip();
    }
}
