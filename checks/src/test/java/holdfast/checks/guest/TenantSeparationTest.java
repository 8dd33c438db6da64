package holdfast.checks.guest;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.checks.access.AccessFixture;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class TenantSeparationTest {

    private static final String TENANTS =
            "access: {tenants: [{name: acme, members: ['@a'], pools: [acme]%s}, {name: umbra, members: ['@u'], paths: [/vms/101]}]}";

    private static FakeSource member(String guests, String trunks) {
        return AccessFixture.with("pool:acme::::\npool:acme/web::100::\n")
                .guests(100, 101)
                .source()
                .outputs("guest.settings", section("guests", guests) + section("trunks", trunks) + finished())
                .outputs("guest.filters", section("configured", "100\n101\n") + section("links", "") + finished());
    }

    private static CheckBench with(String first, String second, String trunks) {
        return bench(
                        new TenantSeparation(),
                        member(
                                "vm:100\t2048\t2\t32768\tnet0=%s\nvm:101\t512\t1\t1024\tnet0=%s\n"
                                        .formatted(first, second),
                                trunks))
                .under(TENANTS.formatted(""));
    }

    @Test
    void differentBridgesVlansOrFirewallsSeparateTenants() {
        with("bridge=vmbr0", "bridge=vmbr1", "").passes("2 guests").detectsMutations();
        with("bridge=vmbr0,tag=5", "bridge=vmbr0,tag=6", "vmbr0").passes();
        with("bridge=vmbr0v5", "bridge=vmbr0,tag=6", "").passes();
        with("bridge=vmbr0,firewall=1", "bridge=vmbr0,firewall=1", "").passes();
    }

    @Test
    void aSharedVlanFailsForTheDeviceWithoutAFirewall() {
        with("bridge=vmbr0,tag=5", "bridge=vmbr0,tag=5,firewall=1", "")
                .fails("net0 of vm:100 (acme) shares vmbr0, VLAN 5, with umbra")
                .notShowing("vm:101");
    }

    @Test
    void anUntaggedDeviceOnAVlanAwareBridgeReceivesEveryVlanOrItsTrunks() {
        with("bridge=vmbr0", "bridge=vmbr0,tag=6", "vmbr0").fails("VLAN 6");
        with("bridge=vmbr0,trunks=2;4-7", "bridge=vmbr0,tag=6", "vmbr0").fails("VLAN 6");
        with("bridge=vmbr0,trunks=2;4-5", "bridge=vmbr0,tag=6", "vmbr0").passes();
        with("bridge=vmbr0,tag=x", "bridge=vmbr0,tag=6", "vmbr0").isUnknown("unrecognized VLAN");
    }

    @Test
    void plainBridgeSeparatesOnlyTaggedDevices() {
        with("bridge=vmbr0", "bridge=vmbr0,tag=6", "").fails("VLAN 6");
        with("bridge=vmbr0,trunks=2", "bridge=vmbr0,tag=6", "").fails("VLAN 6");
        with("bridge=vmbr0v10", "bridge=vmbr0,tag=10", "").fails("VLAN 10");
    }

    @Test
    void limitsCountTheConfiguredTotals() {
        CheckBench apart = with("bridge=vmbr0", "bridge=vmbr1", "");
        apart.under(TENANTS.formatted(", max_memory_gib: 2, max_cores: 2, max_disk_gib: 32"))
                .passes();
        apart.under(TENANTS.formatted(", max_memory_gib: 1, max_cores: 1, max_disk_gib: 31"))
                .fails(
                        "acme has 2 GiB of memory (limit: 1); acme has 32 GiB of disks (limit: 31); acme has 2 virtual CPUs (limit: 1)");
    }

    @Test
    void aGuestOnAMemberThatWasNotReadIsUnknown() {
        bench(new TenantSeparation(), member("vm:100\t512\t1\t1\n", ""))
                .under(TENANTS.formatted(""))
                .isUnknown("vm:101");
    }

    @Test
    void baselineSkipsWithAHintAndEnhancedRequiresADecision() {
        CheckBench none = bench(new TenantSeparation(), member("", ""));
        none.skips("define access.tenants");
        none.under("profile: enhanced").fails("which guests belong to which tenant");
        none.under("{profile: enhanced, guests: {require_tenants: false}}").skips("not required");
    }
}
