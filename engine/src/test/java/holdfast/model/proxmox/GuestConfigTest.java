package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class GuestConfigTest {

    private static final long MIB = 1 << 20;

    @Test
    void vmRequiresMemoryStoragesAndBridges() {
        GuestConfig guest = GuestConfig.parse("vm:100", """
                memory: 4096
                balloon: 1024
                net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1,tag=5
                net1: virtio=BC:24:11:00:00:02,bridge=vmbr1
                scsi0: ceph:vm-100-disk-0,iothread=1,size=32G
                efidisk0: local-lvm:vm-100-disk-1,efitype=4m,size=4M
                ide2: none,media=cdrom
                ide3: local-lvm:vm-100-cloudinit,media=cdrom
                virtio1: file=nas:100/vm-100-disk-2.qcow2,size=1G
                """, Set.of());
        assertThat(guest.memory()).isEqualTo(4096 * MIB);
        assertThat(guest.leastMemory()).isEqualTo(1024 * MIB);
        assertThat(guest.bridges()).containsExactlyInAnyOrder("vmbr0", "vmbr1");
        assertThat(guest.storages()).containsExactlyInAnyOrder("ceph", "local-lvm", "nas");
        assertThat(guest.devices()).isEmpty();
    }

    @Test
    void memoryDefaultsTo512MiB() {
        assertThat(GuestConfig.parse("vm:1", "", Set.of()).memory()).isEqualTo(512 * MIB);
        GuestConfig current = GuestConfig.parse("vm:1", "memory: current=8192\nballoon: 0\n", Set.of());
        assertThat(current.memory()).isEqualTo(8192 * MIB);
        assertThat(current.leastMemory()).isEqualTo(8192 * MIB);
    }

    @Test
    void passthroughDevicesBindGuestToNode() {
        GuestConfig guest = GuestConfig.parse("vm:100", """
                hostpci0: 0000:01:00.0,pcie=1
                hostpci1: mapping=gpu
                usb0: host=1-2
                usb1: spice
                serial0: socket
                serial1: /dev/ttyS0
                virtiofs0: dirid=shared-data
                scsi1: /dev/disk/by-id/ata-1,size=1G
                """, Set.of());
        assertThat(guest.devices()).containsExactlyInAnyOrder("hostpci0", "usb0", "serial1");
        assertThat(guest.mappings()).containsExactlyInAnyOrder("gpu", "shared-data");
        assertThat(guest.storages()).containsExactly("/dev/disk/by-id/ata-1");
    }

    @Test
    void containerKeysAreParsed() {
        GuestConfig guest = GuestConfig.parse("ct:101", """
                memory: 1024
                net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:03,ip=dhcp,type=veth
                rootfs: zfs:subvol-101-disk-0,size=8G
                mp0: /srv/media,mp=/media
                mp1: /mnt/pve/nas/x,mp=/x,shared=1
                dev0: /dev/dri/renderD128
                """, Set.of());
        assertThat(guest.storages()).containsExactlyInAnyOrder("zfs", "/srv/media");
        assertThat(guest.bridges()).containsExactly("vmbr0");
        assertThat(guest.devices()).containsExactly("dev0");
    }
}
