package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Evaluator;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.UnreadParts;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Subjects;
import holdfast.model.policy.Policies;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BootsTest {

    private static final String NEW = "6.8.12-11-pve";
    private static final String OLD = "6.8.12-9-pve";

    private static CheckBench on(StartupNode node) {
        return bench(new Boots(), node.source());
    }

    private static StartupNode node() {
        return new StartupNode();
    }

    private static void runs(CheckBench bench, String... commands) {
        bench.fixedBy(steps -> assertThat(steps.changes())
                .extracting(change -> ((Change.Run) change).command())
                .containsExactly(commands));
    }

    // ------------------------------------------------------------------ pass

    @Test
    void nftablesDaemonMustStartOnlyWhereItIsUsed() {
        StartupNode node = node().service("proxmox-firewall", "active", "disabled");
        runs(on(node.with("nftables", "1")), "systemctl enable -q proxmox-firewall.service");
        on(node.with("nftables", "0")).passes();
        on(node.broken("nftables", "timed out")).isUnknown("host.fw could not be read");
    }

    @Test
    void failureKeepsItsFingerprintAndSubjectsWithAnUnreadPart() {
        Verdict.Fail read = failure(node().service("pveproxy", "active", "disabled"));
        Verdict.Fail partlyRead = failure(node().service("pveproxy", "active", "disabled")
                .service("proxmox-firewall", "active", "disabled")
                .broken("nftables", "timed out"));
        Subjects ofRead = Subjects.of("host.boots", read.identity());
        Subjects ofPartlyRead = Subjects.of("host.boots", partlyRead.identity());

        assertThat(FaultId.unqualified(partlyRead.identity())).isEqualTo(FaultId.unqualified(read.identity()));
        assertThat(ofPartlyRead.faults()).isEqualTo(ofRead.faults());
        assertThat(UnreadParts.in(ofRead.details())).isEmpty();
        assertThat(UnreadParts.in(ofPartlyRead.details()).orElseThrow()).contains("host.fw could not be read");
    }

    private static Verdict.Fail failure(StartupNode node) {
        return (Verdict.Fail)
                Evaluator.node(new Boots(), node.source(), Policies.builtIn().base());
    }

    @Test
    void bootingNewestKernelPasses() {
        on(node())
                .passes("GRUB boots kernel 6.8.12-11-pve, pve1 resolves to 192.0.2.11")
                .detectsMutations();
    }

    @Test
    void newestKernelOnEveryBootPartitionPasses() {
        on(node().partitions("1111-AAAA", "2222-BBBB")
                        .partition("1111-AAAA", NEW, OLD)
                        .partition("2222-BBBB", NEW))
                .passes("kernel 6.8.12-11-pve is on all 2 boot partitions")
                .detectsMutations();
    }

    @Test
    void pinnedKernelIsExpected() {
        on(node().with("pinned", OLD)
                        .starting("proxmox-" + OLD)
                        .partitions("1111-AAAA")
                        .partition("1111-AAAA", OLD))
                .passes("6.8.12-9-pve is on the boot partition");
        on(node().grub("gnulinux-advanced-x>gnulinux-6.8.12-9-pve-advanced-x", NEW, OLD))
                .passes("6.8.12-9-pve");
    }

    @Test
    void optionalFstabDevicesMayBeMissing() {
        on(node().with("fstab", "missing\tapart\tnofail\text4\tUUID=x\t/mnt/usb\nmissing\tapart\t\tswap\tUUID=y\tnone"))
                .passes();
    }

    @Test
    void nonProxmoxHostNeedsNoAddressForItsName() {
        on(node().without("proxmox")
                        .with("hosts", "127.0.1.1")
                        .with("boot", "5 vmlinuz-6.1.0-28-amd64\n5 initrd.img-6.1.0-28-amd64")
                        .grub("0", "6.1.0-28-amd64"))
                .passes("GRUB boots kernel 6.1.0-28-amd64");
    }

    @Test
    void containerSkipsKernelChecks() {
        on(node().with("container", "lxc").with("boot", "").with("grub", ""))
                .passes("a container uses its host's kernel")
                .observed(
                        "no interface is missing; the mounts of a container are not checked (/etc/fstab; /etc/network/interfaces)");
    }

    // ------------------------------------------------------------------ fail

    /** "proxmox-boot-tool kernel pin" prompts for a refresh, and the default answer is no. */
    @Test
    void unappliedPinIsWrittenToBootPartition() {
        on(node().with("pinned", OLD).partitions("1111-AAAA").partition("1111-AAAA", NEW, OLD))
                .fails("boot partition 1111-AAAA boots proxmox-* instead of kernel " + OLD)
                .differsAfter(node().with("pinned", OLD)
                        .partitions("2222-BBBB")
                        .partition("2222-BBBB", NEW, OLD)
                        .source())
                .fixedBy(steps -> assertThat(steps.changes()).hasSize(1));
        on(node().starting("proxmox-" + OLD + ".conf").partitions("1111-AAAA").partition("1111-AAAA", NEW, OLD))
                .fails("boots proxmox-" + OLD + ".conf instead of kernel " + NEW);
    }

    /** Proxmox VE 9.2.11 in QEMU, on a ZFS mirror with proxmox-boot-tool. */
    private static CheckBench recorded(String name) {
        return bench(new Boots(), node().source().outputs("host.startup", Transcripts.read("boot/" + name + ".txt")));
    }

    @Test
    void recordedBootPartitionsPass() {
        recorded("grub-pinned").passes("kernel 6.12.122-1-pve is on all 2 boot partitions");
        recorded("systemd-boot").passes("kernel 6.12.117-1-pve is on all 2 boot partitions");
    }

    @Test
    void pinWithOutdatedDeviceNamesNeedsNewGrubMenuBeforeRefresh() {
        runs(
                recorded("grub-pin-ignored").fails("boots kernel 6.12.123-1-pve instead of kernel 6.12.122-1-pve"),
                "update-grub",
                "proxmox-boot-tool refresh");
    }

    @Test
    void outdatedBootPartitionIsRefreshed() {
        CheckBench bench = on(node().partitions("1111-AAAA", "2222-BBBB")
                .partition("1111-AAAA", NEW, OLD)
                .partition("2222-BBBB", OLD));
        bench.failsAs(Severity.MEDIUM, "boot partition 2222-BBBB does not contain kernel 6.8.12-11-pve");
        runs(bench, "proxmox-boot-tool refresh");
    }

    @Test
    void truncatedCopyFails() {
        on(node().partitions("1111-AAAA").with("1111-AAAA", """
                                7 efi/proxmox/6.8.12-11-pve/vmlinuz-6.8.12-11-pve
                                3 efi/proxmox/6.8.12-11-pve/initrd.img-6.8.12-11-pve
                                30 loader/entries/proxmox-6.8.12-11-pve.conf
                                """))
                .failsAs(
                        Severity.HIGH,
                        "has a copy of initrd.img-6.8.12-11-pve that differs from /boot: 3 bytes instead of 7");
    }

    @Test
    void legacyAndSecureBootUseGrubLayout() {
        String files = "7 vmlinuz-6.8.12-11-pve\n7 initrd.img-6.8.12-11-pve\n";
        on(node().without("uefi")
                        .with("1111-AAAA grub", StartupNode.menu("0", NEW))
                        .partitions("1111-AAAA")
                        .with("1111-AAAA", files))
                .passes();
        on(node().partitions("1111-AAAA")
                        .with("1111-AAAA grub", StartupNode.menu("0", NEW))
                        .with("1111-AAAA", files + "9 efi/proxmox/grubx64.efi\n"))
                .passes();
        on(node().partitions("1111-AAAA").with("1111-AAAA", files)).fails("does not contain kernel");
    }

    @Test
    void missingBootPartitionRequiresManualFix() {
        on(node().partitions("1111-AAAA", "2222-BBBB")
                        .partition("1111-AAAA", NEW)
                        .without("2222-BBBB"))
                .failsAs(Severity.MEDIUM, "boot partition 2222-BBBB is missing")
                .refusesToFix("which partition should become the boot partition")
                .advising("proxmox-boot-tool init");
    }

    @Test
    void kernelMissingFromGrubMenuIsAdded() {
        CheckBench bench = on(node().grub("0", OLD));
        bench.failsAs(Severity.MEDIUM, "the GRUB menu does not list kernel 6.8.12-11-pve, only 6.8.12-9-pve");
        runs(bench, "update-grub");
        on(node().without("grub"))
                .failsAs(Severity.HIGH, "the GRUB menu does not list kernel 6.8.12-11-pve or any other kernel");
    }

    @Test
    void newerDebianKernelFails() {
        on(node().with(
                                "boot",
                                "7 vmlinuz-6.8.12-11-pve\n7 initrd.img-6.8.12-11-pve\n8 vmlinuz-6.12.9-amd64\n8 initrd.img-6.12.9-amd64")
                        .grub("0", "6.12.9-amd64", NEW))
                .failsAs(Severity.MEDIUM, "GRUB boots kernel 6.12.9-amd64, which is not a Proxmox VE kernel")
                .advising("apt remove linux-image-amd64 linux-image-6.12.9-amd64");
    }

    @Test
    void debianKernelPassesIfThereIsNoOther() {
        String kernels =
                "8 vmlinuz-6.12.9-amd64\n8 initrd.img-6.12.9-amd64\n9 vmlinuz-6.12.9-cloud-amd64\n9 initrd.img-6.12.9-cloud-amd64";
        on(node().with("boot", kernels).grub("0", "6.12.9-amd64", "6.12.9-cloud-amd64"))
                .passes("GRUB boots kernel 6.12.9-amd64");
        on(node().with("boot", kernels).partitions("1111-AAAA")).fails("no Proxmox VE kernel is installed");
    }

    @ParameterizedTest
    @CsvSource({"'', missing", "0 initrd.img-6.8.12-11-pve, empty"})
    void kernelWithoutInitrdFails(String disk, String state) {
        on(node().with("boot", "7 vmlinuz-6.8.12-11-pve\n" + disk))
                .failsAs(Severity.HIGH, "/boot/initrd.img-6.8.12-11-pve is " + state)
                .advising("update-initramfs -c -k 6.8.12-11-pve");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.1.1, HIGH, pve1 resolves to 127.0.1.1",
        "192.0.2.99, MEDIUM, which is not an address of this node",
    })
    void hostNameMustResolveToNodeAddress(String address, Severity severity, String because) {
        on(node().with("hosts", address)).failsAs(severity, because).advising("getent ahosts pve1");
    }

    @Test
    void hostNameOnlyInDnsIsReported() {
        on(node().with("hosts", "").with("resolved", "192.0.2.11 STREAM pve1\n192.0.2.11 DGRAM"))
                .failsAs(Severity.MEDIUM, "pve1 is not in /etc/hosts");
        on(node().with("hosts", "").with("resolved", "192.0.2.11 STREAM pve1").with("fallback", ""))
                .passes();
        on(node().with("hosts", "").with("resolved", "")).failsAs(Severity.HIGH, "pve1 resolves to no address");
    }

    @Test
    void missingOrUnmountedFstabDeviceFails() {
        on(node().with("fstab", "missing\tmounted\t\text4\tUUID=x\t/data"))
                .failsAs(Severity.HIGH, "/etc/fstab mounts UUID=x at /data, but the device is missing");
        on(node().with("fstab", "there\tapart\t\text4\tUUID=x\t/data")).failsAs(Severity.LOW, "it is not mounted");
    }

    @Test
    void pendingNetworkChangesAreReported() {
        on(node().with("network", "other")).failsAs(Severity.MEDIUM, "/etc/network/interfaces.new");
        on(node().with("network", "same")).passes();
    }

    @Test
    void runningButDisabledServiceIsEnabled() {
        CheckBench bench = on(node().service("ssh", "active", "disabled"));
        bench.failsAs(Severity.HIGH, "ssh.service is running but disabled, so it will not start at the next boot");
        runs(bench, "systemctl add-wants -q multi-user.target ssh.service");
        runs(on(node().service("pve-cluster", "active", "disabled")), "systemctl enable -q pve-cluster.service");
        on(node().service("pveproxy", "active", "masked")).refusesToFix("masked intentionally");
        on(node().service("corosync", "inactive", "disabled")).passes();
    }

    @Test
    void fixIsAllOrNothing() {
        on(node().grub("0", OLD).with("network", "other"))
                .fails("[fixable by holdfast]; /etc/network/interfaces.new")
                .refusesToFix("which network settings are correct")
                .advising("update-grub");
        on(node().grub("0", OLD).service("pveproxy", "active", "disabled"))
                .fixedBy(steps -> assertThat(steps.changes()).hasSize(2));
    }

    // ------------------------------------------------------------------ skip, unknown

    @Test
    void otherBootLoadersAreSkipped() {
        on(node().withoutLoader()).skips("other boot loaders are not checked");
    }

    @Test
    void unreadableBootPartitionIsUnknown() {
        on(node().partitions("1111-AAAA", "2222-BBBB")
                        .partition("1111-AAAA", NEW)
                        .broken("2222-BBBB", "Input/output error"))
                .isUnknown("boot partition 2222-BBBB cannot be read");
    }

    @Test
    void pinnedKernelMustBeGrubDefault() {
        on(node().with("pinned", OLD))
                .fails("GRUB boots kernel " + NEW + " instead of kernel " + OLD)
                .advising("kernel pin " + OLD);
        on(node().with("pinned", OLD).grub("1>1", NEW, OLD)).passes(OLD);
    }

    @Test
    void grubMenuOnBootPartitionMustBootKernel() {
        StartupNode node = node().without("uefi")
                .partitions("1111-AAAA")
                .with("1111-AAAA", "7 vmlinuz-%1$s\n7 initrd.img-%1$s".formatted(NEW));
        on(node).fails("has no grub/grub.cfg");
        on(node.with("1111-AAAA grub", StartupNode.menu("0", OLD))).fails("boots kernel " + OLD);
        on(node.with("1111-AAAA grub", StartupNode.menu("1>1", NEW, OLD))).fails("does not contain kernel " + OLD);
    }

    @Test
    void corosyncNeedsItsFiles() {
        on(node().with("corosync", "missing /etc/corosync/authkey"))
                .failsAs(Severity.HIGH, "/etc/corosync/authkey is missing");
        on(node().without("corosync").service("corosync", "active", "enabled")).fails("corosync.conf is missing");
    }

    @ParameterizedTest
    @CsvSource({
        "bridge-ports enp4s0, HIGH, 'vmbr0 needs enp4s0, but enp4s0 does not exist'",
        "bridge-ports bond0.5;iface bond0;bond-slaves eno1 eno9, HIGH, eno9 does not exist",
        "bridge-prots eno1, HIGH, vmbr0 has no ports configured",
        "bridge-ports eno1;auto vmbr1;iface vmbr1;bridge-ports eno7, MEDIUM, vmbr1 needs eno7"
    })
    void missingPortFails(String lines, Severity severity, String message) {
        on(node().with(
                                "interfaces",
                                "auto vmbr0\niface vmbr0 inet static\naddress 192.0.2.11/24\n"
                                        + lines.replace(';', '\n')))
                .failsAs(severity, message);
    }

    @Test
    void nodeAddressMustBeConfiguredAtBoot() {
        String bridge = "iface vmbr0 inet static\naddress 192.0.2.11/24\nbridge-ports eno1";
        on(node().with("interfaces", bridge))
                .fails("no interface that starts at boot is configured with the address of pve1");
        on(node().with("interfaces", "auto vmbr0\n" + bridge.replace(".11/", ".12/")))
                .fails("no interface that starts");
        on(node().with(
                                "interfaces",
                                "auto vmbr0 eno5\niface vmbr0 inet dhcp\nbridge-ports eno1\niface eno5 inet manual"))
                .passes();
        on(node().with("interfaces", "auto vmbr0\n" + bridge.replace(".11/", ".12/") + "\niface vmbr0 inet6 auto"))
                .fails("no interface that starts at boot is configured with the address");
        on(node().with("interfaces", "auto lo\niface lo inet loopback")).isUnknown("configures no address");
    }

    @Test
    void recoveryEntryAsDefaultFails() {
        on(node().with("grub", StartupNode.menu("1>0", NEW).replace(NEW + "-advanced", NEW + "-recovery")))
                .failsAs(Severity.HIGH, "GRUB boots into recovery mode");
    }

    @Test
    void configuredQuorumDeviceNeedsItsClientAtBoot() {
        StartupNode node = node().service("corosync-qdevice", "active", "disabled");
        on(node).passes();
        runs(
                on(node.with("qdevice", "")).fails("running but disabled"),
                "systemctl enable -q corosync-qdevice.service");
        on(node.service("corosync-qdevice", "inactive", "disabled"))
                .fails("has a QDevice")
                .advising("scan --checks cluster.votes");
        on(node.service("corosync-qdevice", "active", "enabled")).passes();
    }
}
