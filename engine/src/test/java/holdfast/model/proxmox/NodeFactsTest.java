package holdfast.model.proxmox;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NodeFactsTest {

    private static final String HEAD = section("hostname", "pve1")
            + section("kernel", "6.8.12-11-pve")
            + section("os-release", "PRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\nNAME=\"Debian GNU/Linux\"\n");

    private static Reading<NodeFacts> read(String text) {
        return NodeFacts.PROBE.read(new FakeSource().outputs("node.facts", text));
    }

    @Test
    void proxmoxNodeIsParsed() {
        assertThat(
                        read(
                                HEAD
                                        + section(
                                                "packages",
                                                "pve-cluster 8.1.3 installed\npve-firewall 5.1.2 installed\npve-manager 8.4.21 installed")))
                .isEqualTo(Reading.known(new NodeFacts(
                        "pve1",
                        "Debian GNU/Linux 12 (bookworm)",
                        "6.8.12-11-pve",
                        Map.of("pve-manager", "8.4.21", "pve-cluster", "8.1.3", "pve-firewall", "5.1.2"))));
    }

    @Test
    void plainDebianIsNotProxmox() {
        assertThat(read(HEAD + section("packages", "dpkg-query: no packages found matching pve-manager", 1)))
                .isInstanceOfSatisfying(
                        Reading.Known.class,
                        known -> assertThat(((NodeFacts) known.value()).isProxmox())
                                .isFalse());
    }

    @Test
    void removedPackageIsNotInstalled() {
        assertThat(read(HEAD + section("packages", "pve-manager 8.4.21 config-files", 1)))
                .isInstanceOfSatisfying(
                        Reading.Known.class,
                        known -> assertThat(((NodeFacts) known.value()).isProxmox())
                                .isFalse());
    }

    @Test
    void failedPackageQueryIsUnknown() {
        assertThat(read(HEAD
                        + section("packages", "dpkg-query: error: parsing file '/var/lib/dpkg/status' near line 3", 2)))
                .isInstanceOf(Reading.Unknown.class);
        assertThat(read(HEAD + section("packages", "dpkg-query: not found", 127)))
                .isInstanceOf(Reading.Unknown.class);
        assertThat(read(HEAD)).isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void missingOsReleaseLeavesOsNameEmpty() {
        assertThat(read(section("hostname", "x")
                        + section("kernel", "6.1")
                        + absent("os-release")
                        + section("packages", "pve-manager 9.2.11 installed")))
                .isEqualTo(Reading.known(new NodeFacts("x", "", "6.1", Map.of("pve-manager", "9.2.11"))));
    }

    @Test
    void truncatedOutputIsNeverReportedAsNotProxmox() {
        String text = HEAD + section("packages", "pve-cluster 8.1.3 installed\npve-manager 8.4.21 installed");
        for (int end = 0; end < text.length(); end++) {
            if (read(text.substring(0, end)) instanceof Reading.Known<NodeFacts>(var facts)) {
                assertThat(facts.isProxmox()).as("cut at %d", end).isTrue();
            }
        }
    }

    @Test
    void arbitraryTextNeverThrows() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(read(text)).isNotNull();
        });
    }
}
