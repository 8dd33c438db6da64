package holdfast.lab.embedded;

import holdfast.lab.access.HealthyAccess;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The files and command output of a hardened, healthy Proxmox VE 8.4 node, based on captures from real nodes. */
final class HealthyNode {

    private HealthyNode() {}

    /**
     * A cluster or a standalone node.
     *
     * @param cluster the cluster name
     * @param prefix the part of the node names before the number
     * @param size the number of nodes
     */
    record Group(String cluster, String prefix, int size) {
        String node(int number) {
            return prefix + number;
        }
    }

    /** Populates a node with the files and command output of member {@code number} of a group. */
    static void populate(EmbeddedNode node, int number, Group group, CertificateAuthority authority, Instant started) {
        String name = node.name();
        int size = group.size();
        String certificate = authority.issue(name, Duration.ofDays(700));
        node.file("/proc/sys/kernel/hostname", name + "\n")
                .file("/etc/hostname", name + "\n")
                .file(
                        "/etc/network/interfaces",
                        "auto vmbr0\niface vmbr0 inet static\n\taddress 192.0.2.%d/24\n\tbridge-ports eno1\n"
                                .formatted(10 + number))
                .file("/sys/class/net/eno1/ifindex", "2\n")
                .file("/sys/class/net/vmbr0/mtu", "1500\n")
                .file("/etc/corosync/authkey", "PLANTED-SECRET-corosync-".repeat(10))
                .file("/proc/sys/kernel/osrelease", "6.8.12-11-pve\n")
                .file(
                        "/etc/os-release",
                        "PRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\nID=debian\nVERSION_ID=\"12\"\nVERSION_CODENAME=bookworm\n")
                .file("/state/debian-packages", "dpkg 1.21.22 dpkg\nopenssh-server 1:9.2p1-2+deb12u6 openssh\n")
                .file(
                        "/state/packages",
                        "pve-manager 8.4.21 installed\npve-cluster 8.1.3 installed\npve-firewall 5.1.2 installed\nlibpve-access-control 8.2.3 installed\npve-qemu-kvm 9.2.0-7 installed\nqemu-server 8.4.4 installed\n")
                .file(
                        "/var/lib/dpkg/status",
                        "Package: libpve-access-control\nStatus: install ok installed\nVersion: 8.2.3\n")
                .file("/etc/passwd", """
                        root:x:0:0:root:/root:/bin/sh
                        nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin
                        ops:x:1000:1000:Operators:/home/ops:/bin/sh
                        """)
                .file("/etc/group", "root:x:0:\nsudo:x:27:ops\nops:x:1000:\nnogroup:x:65534:\n")
                .file(
                        "/etc/shadow",
                        "root:$y$j9T$practice$root:20000:0:99999:7:::\nnobody:*:20000:0:99999:7:::\nops:!:20000:0:99999:7:::\n")
                .file("/etc/ssh/sshd_config", """
                        Include sshd_config.d/*.conf
                        PermitRootLogin no
                        PasswordAuthentication no
                        KbdInteractiveAuthentication no
                        UsePAM yes
                        """)
                .file("/etc/ssh/sshd_config.d/00-root.conf", rootFromPeers(size))
                .file("/etc/pve/pve-root-ca.pem", authority.pem())
                .link("/etc/pve/local", "nodes/" + name)
                .file("/etc/pve/local/pve-ssl.pem", certificate)
                .file("/etc/pve/local/pve-ssl.key", CertificateAuthority.MATCHING_KEY)
                .file("/etc/pve/priv/pve-root-ca.key", CertificateAuthority.MATCHING_KEY)
                .file("/bin/pveupdate", """
                        if (PVE::Certificate::check_expiry($cert, time() + 30 * 24 * 60 * 60)) {}
                        if (PVE::Certificate::check_expiry($certpath, time() + 14 * 24 * 60 * 60)) {}
                        """)
                .file("/usr/share/perl5/PVE/Cluster/Setup.pm", "")
                .file("/usr/share/perl5/PVE/CLI/pvecm.pm", "")
                .file("/state/pve-daily-update.timer", "active")
                .file("/state/served.pem", certificate)
                .file("/state/http", "200 OK")
                .file("/state/renewed.pem", authority.issue(name, Duration.ofDays(730)))
                .file("/state/ssh", "active")
                .file("/state/pve-firewall", "active")
                .file("/state/pveproxy", "active")
                .file("/state/pvedaemon", "active")
                .file("/state/pve-cluster", "active")
                .file("/state/chrony", "active")
                .file("/state/ss", """
                        LISTEN 0 4096 *:8006 *:* users:(("pveproxy worker",pid=143,fd=6),("pveproxy",pid=140,fd=6))
                        LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=52,fd=3))
                        """)
                .file(
                        "/etc/pve/firewall/cluster.fw",
                        "[OPTIONS]\nenable: 1\npolicy_in: DROP\n\n[RULES]\n\nIN SSH(ACCEPT) -source 192.0.2.0/24\n")
                .file("/proc/net/ip_tables_names", "filter\n")
                .file(
                        "/proc/net/unix",
                        "Num       RefCount Protocol Flags    Type St Inode Path\n0000000000000000: 00000002 00000000 00010000 0001 01 21001 /run/watchdog-mux.sock\n")
                .file("/proc/uptime", "100000.00 190000.00\n")
                // A running guest with its own firewall, on a guest bridge.
                .file("/sys/class/net/vmbr1/bridge/vlan_filtering", "0\n")
                .file("/sys/class/net/fwbr100i0/bridge/vlan_filtering", "0\n")
                .file("/sys/class/net/tap100i0/ifindex", "10\n")
                .file("/sys/class/net/fwpr100p0/ifindex", "11\n")
                .link("/sys/class/net/tap100i0/master", "../fwbr100i0")
                .link("/sys/class/net/fwpr100p0/master", "../vmbr1")
                .file("/sys/devices/system/cpu/vulnerabilities/meltdown", "Not affected\n")
                .file("/sys/block/sda/size", "201326592\n")
                // The node boots with GRUB.
                .file("/boot/vmlinuz-6.8.12-11-pve", "kernel\n")
                .file("/boot/initrd.img-6.8.12-11-pve", "initrd\n")
                .file("/boot/grub/grub.cfg", """
                        set default="0"
                        menuentry 'Proxmox VE GNU/Linux' {
                        \tlinux\t/boot/vmlinuz-6.8.12-11-pve root=/dev/mapper/pve-root ro quiet
                        \tinitrd\t/boot/initrd.img-6.8.12-11-pve
                        }
                        """)
                .file("/etc/fstab", "UUID=6d1e0f9a-root / ext4 errors=remount-ro 0 1\n")
                .file("/dev/disk/by-uuid/6d1e0f9a-root", "")
                .file("/proc/self/mountinfo", "29 1 252:1 / / rw,relatime - ext4 /dev/mapper/pve-root rw\n")
                .file("/proc/1/mounts", "/dev/mapper/pve-root / ext4 rw,relatime,errors=remount-ro 0 0\n")
                .file("/etc/hosts", "127.0.0.1 localhost\n192.0.2.%d %s\n".formatted(10 + number, name))
                .file("/proc/net/fib_trie", """
                        Local:
                          +-- 0.0.0.0/0 3 0 5
                             |-- 127.0.0.1
                                /32 host LOCAL
                             |-- 192.0.2.%d
                                /32 host LOCAL
                        """.formatted(10 + number))
                .file("/proc/sys/kernel/random/boot_id", "6fd1c1a4-0a44-4f7e-9d2e-5f5f4c0f1e2d\n")
                // The node's network, 192.0.2.0/24, in host byte order.
                .file("/proc/net/route", """
                        Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT
                        vmbr0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
                        vmbr0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
                        """)
                .file(
                        "/state/addresses",
                        "1: lo    inet 127.0.0.1/8 scope host lo\n2: vmbr0    inet 192.0.2.%d/24 scope global vmbr0\n"
                                .formatted(10 + number))
                .file(
                        "/state/ipset",
                        "create PVEFW-0-management-v4 hash:net family inet hashsize 64 maxelem 64\nadd PVEFW-0-management-v4 192.0.2.0/24\n")
                .file("/state/iptables", """
                        *filter
                        :INPUT ACCEPT [0:0]
                        :PVEFW-Drop - [0:0]
                        :PVEFW-HOST-IN - [0:0]
                        :PVEFW-INPUT - [0:0]
                        -A INPUT -j PVEFW-INPUT
                        -A PVEFW-Drop -m addrtype --dst-type BROADCAST -j DROP
                        -A PVEFW-INPUT -j PVEFW-HOST-IN
                        -A PVEFW-HOST-IN -i lo -j ACCEPT
                        -A PVEFW-HOST-IN -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
                        -A PVEFW-HOST-IN -s 192.0.2.0/24 -p tcp -m tcp --dport 22 -j RETURN
                        -A PVEFW-HOST-IN -p tcp -m set --match-set PVEFW-0-management-v4 src -m tcp --dport 8006 -j RETURN
                        -A PVEFW-HOST-IN -p tcp -m set --match-set PVEFW-0-management-v4 src -m tcp --dport 22 -j RETURN
                        -A PVEFW-HOST-IN -j PVEFW-Drop
                        -A PVEFW-HOST-IN -j DROP
                        COMMIT
                        """)
                .file(
                        "/state/chrony-tracking",
                        "C0000201,192.0.2.1,3,%s,0.000120607,-0.000002548,0.000002548,2.177,0.000,0.130,0.000103666,0.000543171,64.0,Normal\n"
                                .formatted(EmbeddedCluster.seconds(started)))
                .file("/state/chrony-sources", "^,*,192.0.2.1,2,6,377,12,0.000001,0.000002,0.000500\n");
        node.file("/etc/systemd/system/timers.target.wants/holdfast-backup.timer", "")
                .file(
                        "/var/lib/holdfast-backup/last",
                        "made %s\nto root@backup.example.com:/srv/pve\nfile holdfast-%s.tar.gz\nsize 316506\nkeep 14\nrecipients \n"
                                .formatted(started.minus(Duration.ofHours(5)), name));
        node.file(
                "/etc/pve/notifications.cfg",
                "smtp: operators\n\tmailto ops@example.com\n\tserver mail.example.com\n\nmatcher: default-matcher\n\ttarget operators\n");
        node.file("/etc/pve/priv/notifications.cfg", "smtp: operators\n");
        node.file("/usr/share/perl5/PVE/Notify.pm", """
                package PVE::Notify;
                sub read_config { PVE::Notify->parse_config }
                sub parse_config { bless {} }
                sub get_matchers { [] }
                1;
                """);
        node.file("/run/pve-cluster.pid", "900\n").openFile(900, 5, "config.db-wal");
        if (size == 1) {
            node.file("/etc/pve/.members", "{\n\"nodename\": \"" + name + "\",\n\"version\": 0\n}\n");
        }
        for (int other = 1; other <= size; other++) {
            if (other != number) {
                // Only read for pinning, which the openssl stand-in does not check.
                node.file("/etc/pve/nodes/%s/pve-ssl.pem".formatted(group.node(other)), certificate);
            }
        }
        updates(node);
        share(node, group, started.getEpochSecond());
        HealthyAccess.files(started).forEach(node::file);
    }

    /** Writes apt's sources and lists, as after an update. */
    private static void updates(EmbeddedNode node) {
        String lists = "/var/lib/apt/lists/";
        node.file("/proc/1/cgroup", "0::/init.scope\n")
                .file("/proc/1/maps", "")
                .file("/etc/apt/sources.list", "deb http://security.debian.org bookworm-security main\n")
                .file(
                        "/etc/apt/sources.list.d/pve.list",
                        "deb http://download.proxmox.com/debian/pve bookworm pve-no-subscription\n")
                .file(lists + "security.debian.org_dists_bookworm-security_main_binary-amd64_Packages", "")
                .file(
                        lists
                                + "download.proxmox.com_debian_pve_dists_bookworm_pve-no-subscription_binary-amd64_Packages",
                        "");
    }

    /** Writes the contents of the cluster file system: guests, HA state, and the members' pinned host keys. */
    private static void share(EmbeddedNode node, Group group, long now) {
        StringBuilder guests = new StringBuilder();
        StringBuilder online = new StringBuilder();
        StringBuilder backups = new StringBuilder();
        for (int i = 1; i <= group.size(); i++) {
            String name = group.node(i);
            String folder = "/etc/pve/nodes/" + name;
            for (int guest = i * 100; guest < i * 100 + 3; guest++) {
                boolean container = guest % 100 == 2;
                backups.append("%s{\"content\":\"backup\",\"ctime\":%d,\"size\":4096,\"subtype\":\"%s\",\"vmid\":%d}"
                        .formatted(backups.isEmpty() ? "" : ",", now - 20_000, container ? "lxc" : "qemu", guest));
                guests.append("%s\"%d\": { \"node\": \"%s\", \"type\": \"%s\", \"version\": %d }"
                        .formatted(
                                guests.isEmpty() ? "" : ",\n",
                                guest,
                                name,
                                container ? "lxc" : "qemu",
                                2 + guest % 100));
                if (container) {
                    node.file(
                            "%s/lxc/%d.conf".formatted(folder, guest),
                            "arch: amd64\ncores: 1\nhostname: ct%d\nmemory: 512\nostype: debian\nrootfs: local-lvm:vm-%d-disk-0,size=4G\nunprivileged: 1\n"
                                    .formatted(guest, guest));
                } else {
                    node.file(
                            "%s/qemu-server/%d.conf".formatted(folder, guest),
                            "boot: order=scsi0\ncores: 2\nmemory: 2048\nname: vm%d\nscsi0: local-lvm:vm-%d-disk-0,size=16G\n"
                                    .formatted(guest, guest));
                }
            }
            if (group.size() > 1) {
                online.append(online.isEmpty() ? "" : ",").append("\"%s\":\"online\"".formatted(name));
                if (i == 1 && node.name().equals(name)) {
                    node.file("/run/watchdog-mux.active/.keep", "");
                }
                node.file(
                        folder + "/lrm_status",
                        "{\"mode\":\"active\",\"results\":{},\"state\":\"%s\",\"timestamp\":%d}"
                                .formatted(i == 1 ? "active" : "wait_for_agent_lock", now + HA_FRESH_SECONDS));
            }
        }
        node.file("/etc/pve/.vmlist", "{\n\"version\": 3,\n\"ids\": {\n" + guests + "}\n\n}\n")
                .file(
                        "/etc/pve/storage.cfg",
                        "dir: local\n\tpath /var/lib/vz\n\tcontent iso,vztmpl,backup\n\npbs: backups\n\tdatastore main\n\tserver 10.0.0.90\n\tcontent backup\n")
                .file("/state/backups/backups.json", "[" + backups + "]\n")
                .file("/etc/pve/jobs.cfg", "vzdump: nightly\n\tschedule 02:00\n\tall 1\n\tstorage backups\n");
        if (group.size() > 1) {
            node.file("/etc/pve/ha/resources.cfg", "vm: 100\n\tstate started\n\n")
                    .file(
                            "/etc/pve/ha/manager_status",
                            "{\"master_node\":\"%s\",\"node_status\":{%s},\"service_status\":{\"vm:100\":{\"node\":\"%s\",\"running\":1,\"state\":\"started\",\"uid\":\"qbTyUnkiHRdoZuhlDZKlyQ\"}},\"timestamp\":%d}"
                                    .formatted(group.node(1), online, group.node(1), now + HA_FRESH_SECONDS));
        }
    }

    /** Nothing refreshes HA's status files here, so their timestamps are in the future. */
    private static final long HA_FRESH_SECONDS = 86_400;

    private static String rootFromPeers(int size) {
        String peers = IntStream.rangeClosed(1, size)
                .mapToObj(i -> "192.0.2." + (10 + i))
                .collect(Collectors.joining(","));
        return size < 2 ? "" : "Match Address %s\n    PermitRootLogin prohibit-password\n".formatted(peers);
    }
}
