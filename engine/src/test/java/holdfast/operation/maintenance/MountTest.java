package holdfast.operation.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Probe;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code mounts.pl} on a storage whose path is a link into the mount {@code DISK}. */
final class MountTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # at boot | file systems | /etc/fstab | the mount's unit, or the dataset's properties
        false | ext4       | '' | ''
        false | ext4       | UUID=replaced DISK ext4 nofail | ''
            true  | ext4       | UUID=1 DISK/ ext4 nofail | ''
        false | ext4       | '#UUID=1 DISK ext4 nofail' | FragmentPath=/run/systemd/generator/a.mount WantedBy=local-fs.target
        false | ext4       | UUID=1 DISK ext4 noauto | ''
        true  | ext4       | UUID=1 DISK ext4 noauto,x-systemd.automount | ''
        true  | ext4       | /usr DISK none bind | ''
        false | ext4       | /by-hand/vm DISK none bind | ''
        true  | ext4       | '' | FragmentPath=/etc/systemd/system/a.mount WantedBy=multi-user.target
        false | ext4       | '' | FragmentPath=/etc/systemd/system/a.mount
        true  | ext4       | '' | ActiveEnterTimestampMonotonic=10
        true  | zfs        | '' | canmount=on
        false | zfs        | '' | canmount=noauto
        false | zfs        | '' | canmount=on mountpoint=legacy
        false | zfs        | '' | canmount=on encryptionroot=tank/secret
        false | zfs zfs    | '' | canmount=on
        true  | autofs nfs | '' | ''
        """)
    void mountIsKnownOnlyIfSomethingMountsItAtBoot(
            boolean atBoot, String types, String fstab, String unit, @TempDir Path directory) throws IOException {
        Path root = directory.toRealPath();
        Path disk = root.resolve("data disk");
        String escaped = disk.toString().replace(" ", "\\040");
        Path link = Files.createSymbolicLink(root.resolve("link"), Files.createDirectories(disk.resolve("vm")));
        Files.createDirectory(root.resolve("local"));
        Files.createDirectories(root.resolve("dev/disk/by-uuid/1"));
        Files.writeString(
                root.resolve("storage.cfg"),
                "dir: data\n\tpath %s\n\nnfs: nas\n\ndir: far\n\tpath /far\n\tnodes another-node\n".formatted(link));
        Files.writeString(root.resolve("fstab"), fstab.replace("DISK", escaped));
        StringBuilder table = new StringBuilder(
                "1 0 8:1 / / rw - ext4 a rw\n2 1 8:2 / /by-hand rw - ext4 b rw\n3 1 0:3 / /mnt/pve/nas rw - nfs4 c rw\n");
        for (String type : types.split(" ", -1)) {
            table.append("4 1 8:4 / %s rw shared:1 - %s d rw\n".formatted(escaped, type));
        }
        Files.writeString(root.resolve("mountinfo"), table);
        Files.writeString(
                root.resolve("units"),
                "ActiveEnterTimestampMonotonic=90 %s".formatted(unit).strip().replace(' ', '\n')
                        + "\n\nActiveEnterTimestampMonotonic=50\n");
        Probe<Map<String, Mount>> probe = Mount.probe(List.of("/mnt/pve/nas/images"));
        String script = probe.commands()
                .findFirst()
                .orElseThrow()
                .command()
                .replace("\"/etc/pve", "\"" + root)
                .replace("/etc/fstab", root + "/fstab")
                .replace("/dev/", root + "/dev/")
                .replace("/proc/self", root.toString())
                .replace("/etc/systemd", root.toString())
                .replace("installed(\"zfs\")", "1")
                .replace("output(\"zfs\"", "output(\"sh\", \"-c\", \"tr = \\\\\\\\t < %s/units\"".formatted(root))
                .replace("output(\"systemctl\"", "output(\"sh\", \"-c\", \"cat %s/units\"".formatted(root));

        Process shell = new ProcessBuilder("env", "LC_ALL=C", "/bin/sh", "-c", script).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(probe.read(new FakeSource().outputs("maintenance.mounts", output))
                        .orThrow())
                .isEqualTo(Map.of(
                        "data",
                        new Mount(disk.toString(), atBoot, true, false),
                        "local",
                        new Mount("/", true, true, false),
                        "/mnt/pve/nas/images",
                        new Mount("/mnt/pve/nas", true, true, false)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # at boot | keystatus | keylocation | an enabled service runs | mountpoint and canmount in zfs-list.cache
        false | available   | prompt             | true                     | ''
        false | unavailable | prompt             | true                     | ''
        false | available   | prompt             | zfs load-key -a          | ''
        true  | available   | prompt             | zfs load-key tank/secret | ''
        false | available   | file://@ROOT@/key  | true                     | ''
        true  | available   | file://@ROOT@/key  | zfs load-key -a          | ''
        false | available   | file://@ROOT@/gone | zfs load-key -a          | ''
        true  | available   | file://@ROOT@/key  | true                     | /tank/secret on
        false | available   | file://@ROOT@/key  | true                     | /tank/secret noauto
        false | available   | file://@ROOT@/key  | true                     | none on
        """)
    void unmountedZfsStorageNeedsItsKey(
            boolean atBoot, String status, String location, String command, String cached, @TempDir Path root) {
        String cacheLine = "tank/secret %s on on on on off on off tank/secret %s - -\n".formatted(cached, location);
        ScriptNode node = new ScriptNode(root)
                .moving("proc")
                .file("/key", "")
                .file("/proc/self/mountinfo", "1 0 8:1 / / rw - ext4 a rw\n")
                .file("/proc/sys/kernel/hostname", "pve1\n")
                .file("/etc/pve/.members", "{}")
                .file("/etc/pve/local", "")
                .file(
                        "/etc/pve/storage.cfg",
                        "zfspool: vault\n\tpool tank/secret/vm\n\nzfspool: plain\n\tpool tank\n\nzfspool: usb\n\tpool usb\n")
                .file("/etc/systemd/system/zfs.target.wants/own.service", "ExecStart=/usr/bin/" + command)
                .file("/etc/zfs/zfs-list.cache/tank", cacheLine.replace(' ', '\t'))
                .program("zfs", """
                        case $6 in
                            tank/secret*) printf 'encryptionroot\\ttank/secret\\nkeystatus\\t%s\\nkeylocation\\t%s\\n';;
                            tank) printf 'encryptionroot\\t-\\nkeystatus\\t-\\nkeylocation\\tnone\\n';;
                            *) echo "cannot open '$6': dataset does not exist"; exit 1;;
                        esac""".formatted(status, location));
        Mount key = new Mount("/dev/zvol/tank/secret", atBoot, status.equals("available"), false);
        String partition = "/dev/zvol/tank/secret/disk-part1";

        Probe<Map<String, Mount>> probe = Mount.probe(List.of(key.point(), partition));

        assertThat(probe.read(node.read(probe)).orThrow())
                .containsOnlyKeys("local", "vault", key.point(), partition)
                .containsAllEntriesOf(Map.of("vault", key, key.point(), key, partition, key));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, network.target, true",
        "127.0.0.1, nfs-server.service, false",
        "192.0.2.9, network.target, false"
    })
    void ownExportIsReportedUnlessItIsUnmountedBeforeItsServerStops(
            String server, String after, boolean isReported, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("proc")
                .file(
                        "/proc/self/mountinfo",
                        "1 0 8:1 / / rw - ext4 a rw\n2 1 0:3 / /mnt/pve/nas rw - nfs4 host:/srv rw,clientaddr=127.0.0.1,addr=%s\n"
                                .formatted(server))
                .program("systemctl", "echo After=" + after);
        Probe<Map<String, Mount>> probe = Mount.probe(List.of());
        assertThat(probe.read(node.read(probe)).orThrow().values())
                .hasSize(isReported ? 1 : 0)
                .allMatch(mount -> mount.outlivesServer() && mount.point().equals("/mnt/pve/nas"));
    }
}
