package holdfast.checks.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.checks.backup.StoredBackups.Backup;
import holdfast.checks.backup.StoredBackups.Storage;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the probe script on files in the Proxmox VE format, with a stub pvesh that responds like the API. */
final class StoredBackupsTest {

    @TempDir
    private Path root;

    private int deadline = 25;
    private int timeFactor = 1;

    @BeforeEach
    void node() throws IOException {
        write(
                "etc/pve/.vmlist",
                "{\n\"version\": 1,\n\"ids\": {\n\"100\": { \"node\": \"pve1\", \"type\": \"qemu\", \"version\": 1 }\n}\n}\n");
        write("etc/pve/nodes/pve1/qemu-server/100.conf", "cores: 2\nmeta: creation-qemu=9.0.2,ctime=1790000000\n");
        Files.createSymbolicLink(root.resolve("etc/pve/local"), Path.of("nodes/pve1"));
        write("bin/pvesh", """
                #!/bin/sh
                printf '%%s\\n' "$*" >>%s/asked
                case $2 in
                */pbs/*) cat %s/pbs.json ;;
                */nas/*) echo "storage 'nas' is not online" >&2; exit 255 ;;
                */slow/*) exec sleep 60 ;;
                *) echo '[]' ;;
                esac
                """.formatted(root, root));
        assertThat(root.resolve("bin/pvesh").toFile().setExecutable(true)).isTrue();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private Output run(String before) throws IOException, InterruptedException {
        Probe.Command<StoredBackups> probe = (Probe.Command<StoredBackups>) StoredBackups.COMMAND;
        Path out = root.resolve("out");
        Path err = root.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        probe.command()
                                .command()
                                .replace("/etc/pve", root + "/etc/pve")
                                .replace("/proc/net/arp", root + "/proc/arp")
                                .replace("/proc/self/mounts", root + "/proc/mounts")
                                .replace("/var/log/", root + "/var/log/")
                                .replace("time + 25", "time + " + deadline)
                                .replace("$time_limit = 20", "$time_limit = 1"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("PATH", root + "/bin:/usr/bin:/bin");
        builder.environment().put("before", before);
        builder.environment().put("HOLDFAST_TIME_FACTOR", Integer.toString(timeFactor));
        Process process = builder.start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return Output.of(process.exitValue(), Files.readAllBytes(out), Files.readAllBytes(err), false);
    }

    private StoredBackups read() throws IOException, InterruptedException {
        Output output = run("");
        Reading<StoredBackups> reading =
                ((Probe.Command<StoredBackups>) StoredBackups.COMMAND).parse().apply(output);
        assertThat(reading).as(output.toString()).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<StoredBackups>) reading).value();
    }

    @Test
    void everyStorageIsQueriedAndNewestValidBackupCounts() throws Exception {
        write("etc/pve/storage.cfg", """
                dir: local
                \tpath /var/lib/vz
                \tcontent iso,vztmpl,backup

                pbs: pbs
                \tdatastore main
                \tserver 192.0.2.50
                \tencryption-key 4a:5b:6c:7d:8e:9f:a0:b1
                \tfingerprint 00:11

                nfs: nas
                \tserver 192.0.2.60
                \texport /srv
                \tpath /mnt/pve/nas
                \tcontent images,backup

                nfs: images
                \tserver 192.0.2.60
                \texport /images
                \tcontent images

                nfs: elsewhere
                \tserver 192.0.2.61
                \texport /srv
                \tcontent backup
                \tnodes pve2,pve3

                dir: off
                \tpath /off
                \tcontent backup
                \tdisable
                """);
        write("pbs.json", """
                [{"content":"backup","ctime":1790000100,"encrypted":"4a:5b","format":"pbs-vm","size":4096,"subtype":"qemu","vmid":"100","volid":"pbs:backup/vm/100/x","notes":"secret note"},
                 {"content":"backup","ctime":1790000000,"format":"pbs-vm","size":4096,"subtype":"qemu","vmid":100,"volid":"pbs:backup/vm/100/y"},
                 {"content":"backup","ctime":1790000200,"format":"pbs-vm","size":4096,"subtype":"qemu","vmid":100,"volid":"z","verification":{"state":"failed","upid":"x"}},
                 {"content":"backup","ctime":1790000300,"format":"pbs-vm","volid":"host"}]
                """);
        StoredBackups stored = read();
        assertThat(stored.storages())
                .containsExactly(
                        new Storage("local", "dir", false, "-", "-", false),
                        new Storage("nas", "nfs", true, "192.0.2.60", "-", false),
                        new Storage("pbs", "pbs", true, "192.0.2.50", "4a:5b:6c:7d:8e:9f:a0:b1", false));
        assertThat(stored.backups())
                .containsExactly(new Backup("pbs", 100, Instant.ofEpochSecond(1_790_000_100), true));
        assertThat(stored.unreachable()).containsOnlyKeys("nas");
        assertThat(stored.unreachable().get("nas")).contains("not online");
        assertThat(stored.created()).containsEntry(100, Instant.ofEpochSecond(1_790_000_000));
        assertThat(Files.readString(root.resolve("asked")))
                .contains("get /nodes/pve1/storage/pbs/content --content backup --output-format json");
        assertThat(Files.readString(root.resolve("out"))).doesNotContain("secret");
    }

    /** A backup server on this node, or in one of its guests, is lost with the node. */
    @Test
    void serverOnSameNodeIsNotRemote() throws Exception {
        write(
                "etc/pve/storage.cfg",
                "pbs: own\n\tdatastore x\n\tserver 127.0.0.1\n\npbs: guest\n\tdatastore x\n\tserver 192.0.2.77\n");
        write("etc/pve/nodes/pve1/qemu-server/100.conf", "net0: virtio=BC:24:11:00:00:77,bridge=vmbr0\n");
        write(
                "proc/arp",
                "IP address HW type Flags HW address Mask Device\n192.0.2.77 0x1 0x2 bc:24:11:00:00:77 * vmbr0\n");
        assertThat(read().storages())
                .hasSize(3)
                .allSatisfy(storage ->
                        assertThat(storage.isRemote()).as(storage.name()).isFalse());
    }

    @Test
    void containerCreationTimeComesFromTaskLog() throws Exception {
        write(
                "var/log/pve/tasks/index",
                "UPID:pve1:000F4A5C:0CBCF2F2:6AB13B80:vzcreate:102:root@pam: 6AB13B90 OK\nUPID:pve1:000F4A5D:0CBCF2F2:6AB13B80:vzcreate:103:root@pam: 6AB13B90 no space\n");
        assertThat(read().created())
                .containsEntry(102, Instant.ofEpochSecond(0x6AB13B80L))
                .doesNotContainKey(103);
    }

    @Test
    void hangingStorageTimesOut() throws Exception {
        write("etc/pve/storage.cfg", "nfs: slow\n\tserver 192.0.2.60\n\texport /srv\n\tcontent backup\n");
        assertThat(read().unreachable()).containsEntry("slow", "the storage did not respond");
    }

    @Test
    void nodeWithoutGuestsQueriesNoStorage() throws Exception {
        write("etc/pve/.vmlist", "{\n\"version\": 1,\n\"ids\": {\n}\n}\n");
        assertThat(read().storages()).isEmpty();
        assertThat(root.resolve("asked")).doesNotExist();
    }

    @Test
    void keyFileEnablesEncryptionWithoutStorageCfgLine() throws Exception {
        write("etc/pve/storage.cfg", "pbs: copied\n\tserver 192.0.2.50\n\npbs: plain\n\tserver 192.0.2.50\n");
        write("etc/pve/priv/storage/copied.enc", "{}\n");
        assertThat(read().storages().stream().filter(StoredBackups.Storage::encrypts))
                .extracting(StoredBackups.Storage::name)
                .containsExactly("copied");
    }

    @ParameterizedTest
    @CsvSource({
        "1790000000, 0, qemu, empty",
        "1790000000, 1, qemu, unfinished",
        "1790000000, 4096, lxc, another type",
        "99990000000, 4096, qemu, future"
    })
    void unusableBackupDoesNotCount(long time, int size, String type, String reason) throws Exception {
        write("etc/pve/storage.cfg", "pbs: pbs\n\tserver 192.0.2.50\n");
        write("pbs.json", "[{\"ctime\":%d,\"size\":%d,\"subtype\":\"%s\",\"vmid\":100}]".formatted(time, size, type));
        StoredBackups stored = read();
        assertThat(stored.backups()).isEmpty();
        assertThat(stored.defects())
                .singleElement()
                .satisfies(defect -> assertThat(defect.reason()).contains(reason));
    }

    @Test
    void mountTableDeterminesDirectoryLocation() throws Exception {
        write(
                "proc/mounts",
                "/dev/sda1 / ext4 rw 0 0\nnas:/x /mnt/nas nfs4 rw,addr=192.0.2.60 0 0\nme:/x /mnt/me nfs4 rw,addr=127.0.0.1 0 0\nx /mnt/odd virtiofs rw 0 0\n");
        Files.createSymbolicLink(root.resolve("link"), Path.of("/mnt/nas/pve"));
        write("etc/pve/storage.cfg", """
                dir: marked
                \tpath /srv/backup
                \tcontent backup
                \tshared 1

                dir: linked
                \tpath %s/link
                \tcontent backup

                dir: loop
                \tpath /mnt/me
                \tcontent backup

                dir: odd
                \tpath /mnt/odd
                \tcontent backup
                """.formatted(root));
        StoredBackups stored = read();
        assertThat(stored.storages())
                .filteredOn(Storage::isRemote)
                .extracting(Storage::name)
                .containsExactly("linked");
        assertThat(stored.unknownLocation()).containsOnlyKeys("odd");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "scsi0: l:d0,backup=0/ide2: none,media=cdrom/efidisk0: l:e | scsi0 system",
                "boot: order=ide2;scsi0/scsi0: l:d0,backup=no/scsi1: l:d1 | scsi0 system",
                "boot: order=scsi0;ide2/scsi0: l:d0,backup=0/scsi1: l:d1 | scsi0 system",
                "boot: order=scsi0/scsi0: l:d0/scsi1: l:d1,backup=0/[snap]/scsi0: l:d0,backup=0 | scsi1 data",
                "rootfs: l:d0/mp0: l:d1,size=1G/mp1: l:d2,backup=1 | mp0 default"
            })
    void excludedDisksAreRead(String config, String expected) throws Exception {
        write("etc/pve/nodes/pve1/qemu-server/100.conf", config.replace('/', '\n') + "\n");
        assertThat(read().excluded())
                .extracting(disk -> disk.disk() + " " + disk.kind().name().toLowerCase(Locale.ROOT))
                .containsExactly(expected);
    }

    @Test
    void cachedListIsDiscardedWhenArchiveChanges() throws Exception {
        write("proc/mounts", "/dev/sda1 / ext4 rw 0 0\n");
        write("etc/pve/storage.cfg", "dir: disk\n\tpath %s\n\tcontent backup\n".formatted(root));
        write("dump/vzdump-qemu-100-2026_01_01-00_00_00.vma.zst", "archive");
        String before = "inputs=" + run("").stdout().lines().toList().get(1);
        assertThat(run(before).exit()).isEqualTo(CacheMode.Daily.UNCHANGED);
        write("dump/vzdump-qemu-100-2026_01_01-00_00_00.vma.zst", "");
        assertThat(run(before).exit()).isZero();
    }

    /** Lists a backup of guest 100, and sets both configurations. A slash separates their lines. */
    private void backupOf(String present, String archived) throws IOException {
        write("etc/pve/storage.cfg", "pbs: pbs\n\tserver 192.0.2.50\n");
        write("pbs.json", """
                [{"ctime":1790000000,"size":4096,"subtype":"qemu","vmid":100,"volid":"pbs:backup/vm/100/x"}]""");
        write("etc/pve/nodes/pve1/qemu-server/100.conf", present.replace('/', '\n') + "\n");
        write("bin/pvesm", "#!/bin/sh\necho '%s'\n".formatted(archived.replace('/', '\n')));
        assertThat(root.resolve("bin/pvesm").toFile().setExecutable(true)).isTrue();
    }

    private static final String DATABASE = "name: db/net0: virtio=BC:24:11:00:00:01/meta: ctime=1";

    @ParameterizedTest
    @CsvSource({
        "name: pihole/net0: virtio=BC:24:11:00:00:02/meta: ctime=1, false",
        "name: db/net0: virtio=BC:24:11:00:00:02/meta: ctime=2, false",
        "name: pihole, false",
        "name: former/net0: virtio=bc:24:11:00:00:01, true",
        "name: db/net0: virtio=BC:24:11:00:00:02/meta: ctime=1, true"
    })
    void backupIsDiscardedOnEvidenceOfAnotherGuest(String archived, boolean counts) throws Exception {
        backupOf(DATABASE, archived);
        StoredBackups stored = read();
        assertThat(stored.backups()).hasSize(counts ? 1 : 0);
        assertThat(stored.defects()).filteredOn(StoredBackups.Defect::isForeign).hasSize(counts ? 0 : 1);
    }

    @Test
    void backupThatTheNodeLoggedOrRestoredIsNotOpened() throws Exception {
        backupOf(DATABASE, "name: other");
        String task = "UPID:pve1:000F4A5C:0CBCF2F2:%08X:vzdump::root@pam:".formatted(1_790_000_000);
        write("var/log/pve/tasks/index", task + " 7AB13B90 OK\n");
        assertThat(read().backups()).as("a task that ran at the same time").isEmpty();
        write("var/log/pve/tasks/0/" + task, "INFO: creating Proxmox Backup Server archive 'vm/100/x'\n");
        assertThat(read().backups()).hasSize(1);
        write("var/log/pve/tasks/index", "UPID:pve1:000F4A5C:0CBCF2F2:7AB13B80:qmrestore:100:root@pam: 7AB13B90 OK\n");
        assertThat(read().backups()).hasSize(1);
    }

    /** Lists backups of guest 100, newest first. Each is "own", "foreign", "slow" (foreign, after 4 s) or "hung". */
    private void backups(String... kinds) throws IOException {
        backupOf(DATABASE, "");
        StringJoiner list = new StringJoiner(",", "[", "]");
        for (int i = 0; i < kinds.length; i++) {
            list.add("{\"ctime\":%d,\"size\":4096,\"subtype\":\"qemu\",\"vmid\":100,\"volid\":\"pbs:backup/%s\"}"
                    .formatted(1_790_000_000 - i, kinds[i]));
        }
        write("pbs.json", list.toString());
        write("bin/pvesm", """
                #!/bin/sh
                case $2 in
                */foreign) echo 'name: other'; exit ;;
                */hung) exec sleep 60 ;;
                */slow) sleep 4; echo 'name: other'; exit ;;
                esac
                echo 'net0: virtio=BC:24:11:00:00:01'
                """);
    }

    private boolean isCached() throws IOException {
        CacheMode mode =
                ((Probe.Command<StoredBackups>) StoredBackups.COMMAND).command().recall();
        return ((CacheMode.Daily) mode).isCacheable().test(Files.readString(root.resolve("out")));
    }

    @Test
    void ownBackupIsFoundBehindManyForeignOnes() throws Exception {
        backups("foreign", "foreign", "foreign", "foreign", "foreign", "own");
        assertThat(read().backups()).extracting(Backup::time).containsExactly(Instant.ofEpochSecond(1_789_999_995));
        assertThat(isCached()).isTrue();
    }

    @Test
    void unopenedBackupCountsOnlyOnAStorageWithoutForeignOnes() throws Exception {
        deadline = 3;
        backups("hung");
        assertThat(read().backups()).hasSize(1);
        assertThat(isCached()).isTrue();
        backups("foreign", "hung", "own");
        StoredBackups stored = read();
        assertThat(stored.backups()).isEmpty();
        assertThat(stored.defects())
                .extracting(defect -> defect.kind().name().toLowerCase(Locale.ROOT) + " "
                        + defect.newest().orElseThrow().getEpochSecond())
                .containsExactly("foreign 1790000000", "unopened 1789999999");
        assertThat(isCached()).isFalse();
    }

    @Test
    void timeFactorExtendsTheDeadline() throws Exception {
        deadline = 3;
        timeFactor = 10;
        backups("foreign", "slow", "own");
        assertThat(read().backups()).hasSize(1);
    }

    @Test
    void blockDeviceIsExcluded() throws Exception {
        Process find = new ProcessBuilder("find", "/dev", "-maxdepth", "1", "-type", "b", "-print", "-quit").start();
        String device = new String(find.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assumeFalse(device.isEmpty(), "this machine has no block device");
        write("etc/pve/nodes/pve1/qemu-server/100.conf", "mp0: " + device + ",mp=/data\n");
        assertThat(read().excluded())
                .extracting(StoredBackups.ExcludedDisk::kind)
                .containsExactly(StoredBackups.Exclusion.BIND);
    }

    @ParameterizedTest
    @CsvSource({"protection: 1, true", "protection: 0, false", "[old]~protection: 1, false"})
    void protectionIsRead(String line, boolean expected) throws Exception {
        write("etc/pve/nodes/pve1/qemu-server/100.conf", "mp0: l:d1,mp=/data\n" + line.replace('~', '\n') + "\n");
        assertThat(read().excluded())
                .extracting(StoredBackups.ExcludedDisk::isProtected)
                .containsExactly(expected);
    }

    @Test
    void namesakeIsForeignOnlyIfTheNodeWouldHaveLoggedItsOwnBackup() throws Exception {
        backupOf(DATABASE, "name: db/net0: virtio=BC:24:11:00:00:02");
        write("var/log/pve/tasks/index", "UPID:pve1:000F4A5C:0CBCF2F2:5AB13B80:startall::root@pam: 5AB13B90 OK\n");
        assertThat(read().backups()).isEmpty();
        write("etc/pve/corosync.conf", "");
        assertThat(read().backups()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /tank/data,mp=/data                                               | bind /tank/data,mp=/data
            /tank/data,backup=1,mp=/data                                      | bind /tank/data,mp=/data
            mp=/data,volume=/tank/data                                        | bind mp=/data,volume=/tank/data
            /dev/dri,mp=/dev/dri                                              | ''
            /dev/bus/usb,mp=/dev/bus/usb                                      | ''
            /dev/shm/x,mp=/data                                               | ''
            /dev/null,mp=/data                                                | ''
            /tank/data,mp=/data,backup=0                                      | data
            /tank/data,mp=/data~[pve:pending]~mp0: /tank/data,mp=/data,backup=0 | data
            /tank/data,mp=/data~[old]~mp0: /tank/data,mp=/data,backup=0       | bind /tank/data,mp=/data
            /tank/data,mp=/data,ro=1                                          | ''
            /mnt/nas/media,mp=/data                                           | ''
            /run/sockets,mp=/data                                             | ''
            """)
    void writableBindMountOfLocalStorageIsExcluded(String mount, String expected) throws Exception {
        write(
                "proc/mounts",
                "/dev/sda1 / ext4 rw 0 0\ntank /tank zfs rw 0 0\nnas:/x /mnt/nas nfs4 rw 0 0\ntmpfs /run tmpfs rw 0 0\n");
        write("etc/pve/nodes/pve1/qemu-server/100.conf", "mp0: " + mount.replace('~', '\n') + "\n");
        assertThat(read().excluded().stream()
                        .map(disk -> (disk.kind().name().toLowerCase(Locale.ROOT) + " " + disk.options()).strip()))
                .containsExactlyElementsOf(expected.lines().toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lxc.mount.entry: @/data data none bind,create=dir 0 0          | lxc.mount.entry=@/data
            lxc.mount.entry = @/a\\040b data none rbind,ro,rw              | lxc.mount.entry=@/a\\040b
            lxc.mount.entry: @/data data none bind,ro 0 0                  | ''
            lxc.mount.entry: @/missing data none bind,optional 0 0         | ''
            lxc.mount.entry: @/mnt/nas data none bind 0 0                  | ''
            lxc.mount.entry: @/mnt data none rbind 0 0                     | ''
            lxc.mount.entry: @/sockets run/app none bind 0 0               | ''
            lxc.mount.entry: @/sockets/s run/s none bind,create=file       | ''
            lxc.mount.entry: /dev/dri dev/dri none bind,optional           | ''
            lxc.mount.entry: /dev/net/tun dev/net/tun none bind            | ''
            lxc.mount.entry: /usr/lib usr/lib/host none bind               | ''
            lxc.mount.entry: tmpfs tmp tmpfs defaults                      | ''
            cores: 1~[old]~lxc.mount.entry: @/data data none bind          | ''
            virtiofs0: data,cache=always                                   | virtiofs0=@/data
            virtiofs1: cache=always,dirid=data                             | virtiofs1=@/data
            virtiofs0: nas                                                 | ''
            """)
    void rawMountOrVirtiofsShareOfLocalDataIsExcluded(String line, String expected) throws Exception {
        write("proc/mounts", "/dev/sda1 / ext4 rw 0 0\nnas:/x %s/mnt/nas nfs4 rw 0 0\n".formatted(root));
        for (String directory : List.of("data", "a b", "mnt/nas")) {
            write(directory + "/file", "");
        }
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(
                    Files.createDirectory(root.resolve("sockets")).resolve("s")));
        }
        // A pipe stands in for the device nodes, which only root can create.
        assertThat(new ProcessBuilder("mkfifo", root.resolve("sockets/pipe").toString())
                        .start()
                        .waitFor())
                .isZero();
        write(
                "etc/pve/mapping/directory.cfg",
                "nas\n\tmap node=pve1,path=%1$s/mnt/nas\n\ndata\n\tmap node=pve2,path=/x\n\tmap node=pve1,path=%1$s/data\n"
                        .formatted(root));
        write("etc/pve/nodes/pve1/qemu-server/100.conf", line.replace('~', '\n').replace("@", root.toString()) + "\n");
        assertThat(read().excluded().stream().map(StoredBackups.ExcludedDisk::disk))
                .containsExactlyElementsOf(
                        expected.replace("@", root.toString()).lines().toList());
    }
}
