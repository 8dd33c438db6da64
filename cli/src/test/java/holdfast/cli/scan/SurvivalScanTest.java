package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.Immutable;
import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Injects one fault at a time that would take down a node or its cluster. Only the matching check reports it. */
@Tag("integration")
@Tag("exhaustive")
final class SurvivalScanTest {

    private static final String CHECKS = "host.boots,storage.redundancy,cluster.versions,cluster.member-login";

    /** Injects a fault into a node. */
    @Immutable
    interface Injector {
        void on(SimulatedNode node);
    }

    enum Fault {
        OUTDATED_BOOT_PARTITION(
                "pve1 host.boots",
                "boot partition 1234-ABCD does not contain kernel 6.8.12-11-pve",
                node -> node.file("/sys/firmware/efi/fw_platform_size", "64\n")
                        .file("/etc/kernel/proxmox-boot-uuids", "1234-ABCD\n")
                        .bootPartition("/dev/disk/by-uuid/1234-ABCD", false)),
        MISSING_BOOT_PARTITION(
                "pve1 host.boots",
                "boot partition 9999-FFFF is missing",
                node -> node.file("/sys/firmware/efi/fw_platform_size", "64\n")
                        .file("/etc/kernel/proxmox-boot-uuids", "1234-ABCD\n9999-FFFF\n")
                        .bootPartition("/dev/disk/by-uuid/1234-ABCD", true)),
        BROKEN_BOOT_PARTITION(
                "pve1 host.boots",
                "",
                node -> node.file("/etc/kernel/proxmox-boot-uuids", "1234-ABCD\n")
                        .file("/dev/disk/by-uuid/1234-ABCD", "no file system")),
        EMPTY_RAM_DISK(
                "pve1 host.boots",
                "/boot/initrd.img-6.8.12-11-pve is empty",
                node -> node.file("/boot/initrd.img-6.8.12-11-pve", "")),
        HOST_NAME_ON_LOOPBACK(
                "pve1 host.boots",
                "pve1 resolves to 127.0.1.1",
                node -> node.file("/etc/hosts", "127.0.0.1 localhost\n127.0.1.1 pve1.example.com pve1\n")),
        MISSING_DISK(
                "pve1 host.boots",
                "/etc/fstab mounts UUID=0c7f at /mnt/backup",
                node -> node.file(
                        "/etc/fstab",
                        "# a comment\nUUID=6d1e0f9a-root / ext4 errors=remount-ro 0 1\nUUID=0c7f /mnt/backup ext4 defaults 0 2\n")),
        PENDING_NETWORK_CHANGES(
                "pve1 host.boots",
                "/etc/network/interfaces.new",
                node -> node.file("/etc/network/interfaces", "auto lo\n")
                        .file("/etc/network/interfaces.new", "auto vmbr1\n")),
        DEGRADED_ARRAY(
                "pve1 storage.redundancy",
                "RAID array md0 (raid1) has only 1 of 2 disks",
                node -> node.file(
                        "/proc/mdstat",
                        "Personalities : [raid1]\nmd0 : active raid1 sda1[0]\n      1046528 blocks super 1.2 [2/1] [U_]\n\nunused devices: <none>\n")),
        DEGRADED_POOL(
                "pve1 storage.redundancy",
                "ZFS pool rpool is DEGRADED",
                node -> node.file("/proc/spl/kstat/zfs/rpool/state", "DEGRADED\n")),
        FAILING_DISK(
                "pve1 storage.redundancy",
                "SMART predicts that disk sda will fail soon",
                node -> node.file("/state/smart-sda", "8\n")),
        FULL_DISK("pve1 storage.redundancy", "/ is 96% full", node -> node.file("/state/df", "96\n")),
        OLDER_QEMU(
                "cluster practice cluster.versions",
                "cannot live-migrate to pve1 (8.1)",
                node -> node.file(
                        "/state/packages",
                        node.read("/state/packages").replace("qemu-kvm 9.2.0-7", "qemu-kvm 8.1.5-6"))),
        MEMBER_LOGIN_REJECTED(
                "cluster practice cluster.member-login",
                "root on pve1 cannot log in to pve2: Host key verification failed.",
                node -> node.file("/state/ssh-192.0.2.12", "Host key verification failed.\n"));

        private final String finding;
        private final String message;
        private final Injector injector;

        Fault(String finding, String message, Injector injector) {
            this.finding = finding;
            this.message = message;
            this.injector = injector;
        }
    }

    @ParameterizedTest
    @EnumSource
    void faultIsReportedOnlyByMatchingCheck(Fault fault) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            fault.injector.on(cluster.node(1));

            Invocation run = Invocation.of(
                    "scan",
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString(),
                    "--checks",
                    CHECKS,
                    "--format",
                    "json");

            assertThat(run.with(fault.message.isEmpty() ? "unknown" : "fail")).containsExactly(fault.finding);
            assertThat(run.with(fault.message.isEmpty() ? "fail" : "unknown")).isEmpty();
            assertThat(run.out()).contains(fault.message);
        }
    }
}
