package holdfast.checks.guest;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FirewallTest {

    private static CheckBench node(String filters) {
        return bench(
                new Firewall(),
                new FakeSource()
                        .outputs("guest.settings", Transcripts.read("guests-pve9/guests.txt"))
                        .outputs("guest.filters", filters));
    }

    private static CheckBench recorded(String transcript) {
        return node(Transcripts.read(transcript)).under("guests: {ip_filter: true}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guests-pve8", "guests-pve9"})
    void theKernelDecidesForRunningGuests(String release) {
        recorded(release + "/filters.txt")
                .passes("2 network devices with a firewall and an IP filter")
                .neverPassesUnread()
                .detectsMutations();
        recorded(release + "/filters-bypassed.txt")
                .fails("net0 of vm:101 has no firewall")
                .notShowing("vm:100")
                .advising("configured but not loaded");
        recorded(release + "/filters-off.txt")
                .fails("net0 of vm:100 has no firewall")
                .advising("under Firewall > Options");
    }

    @Test
    void baselineSkipsWithAHintAndEnhancedRequiresAFirewall() {
        String off = absent("configured") + section("links", "") + finished();
        node(off).skips("set guests.firewall");
        node(off).under("profile: enhanced").fails("has no firewall").advising("datacenter firewall");
        node(off)
                .under("{profile: enhanced, guests: {without_firewall: [100, 101]}}")
                .passes("exempted by policy");
    }

    @Test
    void anIpSetFiltersOnlyItsOwnDevice() {
        String sets = section("configured", "100 net0\n101 net1\n") + section("links", "") + finished();
        node(sets).under("guests: {firewall: true}").passes();
        node(sets)
                .under("guests: {ip_filter: true}")
                .fails("net0 of vm:101 has no IP filter")
                .notShowing("vm:100");
    }
}
