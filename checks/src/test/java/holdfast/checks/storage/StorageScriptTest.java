package holdfast.checks.storage;

import holdfast.testkit.CheckBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StorageScriptTest {

    /** The format of .rrd is that of Proxmox VE 9.2; the row of "pbs" has the key of version 8. */
    @Test
    void storagesOfThisNodeAreMeasured(@TempDir Path root) throws IOException {
        ScriptNode node = new ScriptNode(root)
                .moving("proc|sys|usr")
                .program(
                        "df",
                        "shift; for path; do case $path in */images) echo \"tmpfs 1024 1024 0 100% /images\";; *) echo '/dev/sda1 100 27 73 27% /';; esac; done")
                .file("/usr/bin/pmxcfs", "")
                .file("/images/disk", "")
                .file("/etc/pve/nodes/pve1/config", "")
                .file("/etc/pve/.rrd", """
                        pve-storage-9.0/pve1/nas:1798273230:270553174016:270553174016
                        pve2-storage/pve1/pbs:1798273230:1000:950
                        pve-storage-9.0/pve1/thick:1798273230:1000:1000
                        pve-storage-9.0/pve2/other:1798273237:1000:1000
                        """)
                .file(
                        "/etc/pve/storage.cfg",
                        "dir: images\n\tpath @ROOT@/images\n\nnfs: nas\n\npbs: pbs\n\nlvm: thick\n\nnfs: other\n");
        Files.createSymbolicLink(root.resolve("etc/pve/local"), Path.of("nodes/pve1"));

        CheckBench.bench(
                        new Redundancy(),
                        node.read(StorageState.PROBE)
                                .unavailable("storage.disks", "not run")
                                .unavailable("storage.zfs", "not run"))
                .fails("/images is 100% full")
                .showing("storage nas is 100% full")
                .showing("storage pbs is 95% full")
                .notShowing("thick")
                .notShowing("other");

        node.file("/etc/pve/storage.cfg", "dir: data\n\tpath @ROOT@/etc\n\tis_mountpoint 1\n");
        CheckBench.bench(
                        new Redundancy(),
                        node.read(StorageState.PROBE)
                                .unavailable("storage.disks", "not run")
                                .unavailable("storage.zfs", "not run"))
                .isUnknown("may be inactive: data");
    }
}
