package holdfast.checks.storage;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.model.policy.Waiver;
import holdfast.remote.probe.Sections;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import holdfast.testkit.Transcripts;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RedundancyTest {

    /** md(4), and drivers/md/md.c, md_seq_show. */
    private static final String MD = """
            Personalities : [raid1] [raid6] [raid5] [raid4]
            md0 : active raid1 sdb1[1] sda1[0]
                  1046528 blocks super 1.2 [2/2] [UU]

            md1 : active raid5 sdc1[3] sdb2[1] sda2[0]
                  2093056 blocks super 1.2 level 5, 512k chunk, algorithm 2 [3/3] [UUU]
                  bitmap: 0/8 pages [0KB], 65536KB chunk

            unused devices: <none>
            """;

    /** Linux, Documentation/admin-guide/device-mapper, thin-provisioning.rst and dm-raid.rst. */
    private static final String VOLUMES = """
            pve-data: 0 285212672 linear
            pve-data-tpool: 0 285212672 thin-pool 72 1612/72704 1072553/2228224 - rw discard_passdown queue_if_no_space - 1024
            pve-root: 0 201326592 linear
            pve-safe: 0 2097152 raid raid1 2 AA 2097152/2097152 idle 0 0 -
            """;

    private static final String SPACE = """
            Filesystem           1024-blocks     Used Available Capacity Mounted on
            /dev/mapper/pve-root    98497780 24716660  68731572      27% /
            /dev/sda2                1046512      336   1046176       1% /boot
            """;

    private final Map<String, String> state = new LinkedHashMap<>();
    private String disks = "sda 0\nsdb 0";
    private String zfs = Transcripts.read("zfs/scrubbed.txt");

    RedundancyTest() {
        state.put("container", absent("container"));
        with("md", MD)
                .with("zfs", "rpool ONLINE\ntank ONLINE")
                .with("btrfs", "")
                .with("volumes", VOLUMES)
                .with("storages", "local directory /var/lib/vz\nnas usage 1000 270")
                .with("space", SPACE);
    }

    private RedundancyTest with(String name, String text) {
        state.put(name, section(name, text));
        return this;
    }

    private FakeSource source() {
        return new FakeSource()
                .outputs("storage.state", String.join("", state.values()) + finished())
                .outputs("storage.disks", section("disks", disks) + finished())
                .outputs("storage.zfs", zfs);
    }

    private CheckBench check() {
        return bench(new Redundancy(), source());
    }

    // ------------------------------------------------------------------ pass

    @Test
    void healthyStoragePasses() {
        check().passes("5 arrays and pools are healthy; SMART passed on 2 of 2 disks")
                .detectsMutations();
    }

    @Test
    void singleDiskPasses() {
        disks = "sda 4";
        zfs = section("pools", "") + finished();
        state.put("md", absent("md"));
        state.put("volumes", absent("volumes"));
        with("zfs", "").check().passes("no software RAID or ZFS pool; no disk reports a SMART status");
    }

    @Test
    void containerIgnoresHostDisks() {
        with("container", "lxc")
                .with("zfs", "rpool DEGRADED")
                .check()
                .passes("a container's disks and arrays are not checked");
    }

    @Test
    void firmwareRaidMetadataContainerIsIgnored() {
        with("md", MD + "md127 : inactive sdb[1](S) sda[0](S)\n      5288 blocks super external:imsm\n")
                .check()
                .passes();
    }

    // ------------------------------------------------------------------ fail

    @Test
    void degradedArrayIsReportedWithDiskCount() {
        with("md", MD.replace("sdb1[1] sda1[0]\n", "sda1[0]\n").replace("[2/2] [UU]", "[2/1] [U_]"))
                .check()
                .failsAs(Severity.HIGH, "RAID array md0 (raid1) has only 1 of 2 disks")
                .advising("mdadm --detail /dev/md0");
    }

    @Test
    void rebuildProgressKeepsFingerprint() {
        String filled = MD.replace(
                "[2/2] [UU]\n",
                "[2/1] [U_]\n      [=>...................]  recovery =  8.5%% (89344/1046528) finish=0.5min speed=29781K/sec\n"
                        .formatted());
        CheckBench bench = with("md", filled).check();
        bench.failsAs(Severity.MEDIUM, "and is being rebuilt: 8.5%");
        with("md", filled.replace("8.5%", "42.0%"));
        bench.isTheSameAfter(source());
        with("md", filled.replace("md0", "md7"));
        bench.differsAfter(source());
    }

    @Test
    void inactiveArrayFails() {
        with("md", "md0 : inactive sda1[0](S)\n      1046528 blocks super 1.2\n")
                .check()
                .fails("RAID array md0 is inactive");
    }

    @ParameterizedTest
    @CsvSource({"DEGRADED, HIGH", "SUSPENDED, CRITICAL", "FAULTED, CRITICAL"})
    void poolThatIsNotOnlineFails(String word, Severity severity) {
        with("zfs", "rpool " + word)
                .check()
                .failsAs(severity, "ZFS pool rpool is " + word)
                .advising("zpool status -v rpool");
    }

    private CheckBench recorded(String name) {
        zfs = Transcripts.read("zfs/" + name + ".txt");
        return with("zfs", "rpool ONLINE\ntank " + zfs.replaceFirst("(?s).*?pool: tank\n state: (\\w+).*", "$1"))
                .check();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "never-scrubbed",
                "scrubbing",
                "cleared",
                "resilvered",
                "rebuilt",
                "all-classes",
                "device-removed"
            })
    void recordedHealthyPoolPasses(String name) {
        recorded(name).passes();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            degraded          | HIGH     | tank is DEGRADED: scsi-0QEMU_QEMU_HARDDISK_d3 is REMOVED   | zpool replace tank
            resilvering       | HIGH     | tank is DEGRADED and resilvering: /dev/shm/f2 is FAULTED   | zpool wait
            spare-in-use      | HIGH     | tank is DEGRADED: /dev/shm/f2 is FAULTED                   | zpool replace tank
            attaching         | MEDIUM   | tank is resilvering                                        | zpool wait
            checksum-errors   | MEDIUM   | HARDDISK_d2 has 0 read, 0 write and 332 checksum errors    | zpool clear tank
            data-errors       | MEDIUM   | 1 data errors                                              | from a backup
            cache-unavailable | MEDIUM   | /dev/shm/f4 is UNAVAIL                                     | zpool remove tank
            spare-in-use      | HIGH     | /dev/shm/f2 is FAULTED                                     | zpool clear tank DISK
            spare-removed     | MEDIUM   | HARDDISK_d4 of ZFS pool tank is REMOVED                    | zpool remove tank scsi-
            spare-unavailable | MEDIUM   | HARDDISK_d4 of ZFS pool tank is UNAVAIL                    | zpool add tank spare
            full              | HIGH     | tank is 100% full                                          | zfs list -r
            reserved          | MEDIUM   | tank is 96% full                                           | zfs list -r
            suspended         | CRITICAL | tank is SUSPENDED                                          | zpool clear tank
            """)
    void recordedFaultyPoolFails(String name, Severity severity, String message, String advice) {
        recorded(name).failsAs(severity, message).advising(advice);
    }

    @ParameterizedTest
    @ValueSource(strings = {"resilvering", "suspended"})
    void poolThatNeedsNoNewDiskGetsNoAdviceToReplaceOne(String name) {
        recorded(name).notAdvising("zpool replace");
    }

    @Test
    void growingErrorCountKeepsFingerprint() {
        CheckBench bench = recorded("checksum-errors");
        zfs = zfs.replace("  332", "1.20K");
        bench.isTheSameAfter(source());
    }

    @Test
    void secondFailedDiskChangesFingerprint() {
        CheckBench bench = recorded("spare-in-use");
        zfs = zfs.replace("f1    ONLINE", "f1    FAULTED");
        bench.differsAfter(source());
    }

    @Test
    void unrecognizedDeviceRowIsUnknown() {
        zfs = zfs.replace("\tspares", "\t  sdx  SPLIT  0 0 0\n\tspares");
        check().doesNotRecognize("SPLIT");
    }

    @Test
    void hungZpoolHidesNoDegradedPool() {
        bench(new Redundancy(), source().unavailable("storage.zfs", "timed out"))
                .isUnknown("ZFS pools could not be read");
        with("zfs", "rpool DEGRADED");
        bench(new Redundancy(), source().unavailable("storage.zfs", "timed out"))
                .fails("rpool is DEGRADED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "One or more devices are configured to use a non-native block size",
                "Mismatch between pool hostid and system hostid on imported pool"
            })
    void harmlessStatusPassesAndHidesNoError(String status) {
        zfs = Transcripts.read("zfs/checksum-errors.txt").replaceAll("status: [^.]+", "status: " + status);
        check().fails("332 checksum errors");
        zfs = zfs.replace("  332", "    0");
        check().passes();
        zfs = zfs.replace("No known", "12");
        check().fails("12 data errors");
    }

    @Test
    void lostMirrorDevicesFail() {
        with("volumes", VOLUMES.replace(" AA ", " AD ")).check().fails("a device of volume pve-safe has failed");
        with("volumes", VOLUMES)
                .with("btrfs", "1f2e-uuid 2")
                .check()
                .fails("a device of btrfs file system 1f2e-uuid is missing");
    }

    @ParameterizedTest
    @CsvSource({"8, will fail soon", "24, will fail soon", "16, will fail soon"})
    void predictedDiskFailureFails(int status, String because) {
        disks = "sda 0\nsdb " + status;
        check().failsAs(Severity.HIGH, "SMART predicts that disk sdb " + because);
    }

    @Test
    void thinPoolWithFullDataOrMetadataFails() {
        with("volumes", VOLUMES.replace("1072553/", "2050000/"))
                .check()
                .failsAs(Severity.HIGH, "thin pool pve-data has used 92% of its data space");
        with("volumes", VOLUMES.replace("1612/", "72000/"))
                .check()
                .failsAs(Severity.CRITICAL, "99% of its metadata space");
        with("volumes", VOLUMES.replace(" rw ", " out_of_data_space "))
                .check()
                .failsAs(Severity.CRITICAL, "thin pool pve-data is full")
                .withSubjects("thin-pool-failed pve-data out-of-space")
                .advising("lvextend -L +SIZE pve/data")
                .advising("pct fsck");
        assertThat(Waiver.includes("thin-pool-failed pve-data", "thin-pool-failed pve-data out-of-space"))
                .isTrue();
        with("volumes", VOLUMES.replace("pve-data", "my--vg-thin--1").replace(" rw ", " out_of_data_space "))
                .check()
                .advising("lvextend -L +SIZE my-vg/thin-1");
        with("volumes", "pve-data-tpool: 0 285212672 thin-pool Fail").check().fails("no longer accepts writes");
    }

    @ParameterizedTest
    @CsvSource({"27, 91, MEDIUM", "27, 99, HIGH"})
    void fullFileSystemFails(String old, String percent, Severity severity) {
        with("space", SPACE.replace(old + "%", percent + "%"))
                .check()
                .failsAs(severity, "/ is %s%% full".formatted(percent));
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void unreadableDisksAreUnknown() {
        bench(new Redundancy(), source().unavailable("storage.disks", "the command timed out"))
                .isUnknown("could not be read: the command timed out");
    }

    // The following inputs are based on md.c, dm-raid.c and dm-raid1.c. They are not recordings.

    @ParameterizedTest
    @CsvSource({
        "active raid5, broken raid5, CRITICAL, RAID array md1 (raid5) has failed",
        "sdb1[1], sdd1[2](F) sdb1[1], MEDIUM, md0 (raid1) has a failed disk",
        "active raid1, active (read-only) raid1, MEDIUM, is read-only"
    })
    void faultyArrayFails(String healthy, String faulty, Severity severity, String message) {
        with("md", MD.replace(healthy, faulty)).check().failsAs(severity, message);
    }

    @Test
    void otherLevelsAndScrubsPass() {
        with("md", """
                Personalities : [raid0] [raid10]
                md2 : active (auto-read-only) raid10 sdd[3] sdc[2] sdb[1](W) sda[0] sde[4](S)
                      2093056 blocks super 1.2 512K chunks 2 near-copies [4/4] [UUUU]
                      [=>...................]  check =  8.5% (89344/1046528) finish=0.5min speed=29781K/sec

                md3 : active raid0 sdf[1] sdg[0]
                      2093056 blocks super 1.2 512k chunks
                      \tresync=DELAYED

                unused devices: <none>
                """).check().passes();
    }

    @ParameterizedTest
    @CsvSource({
        "raid raid1 2 A- 2097152/2097152 idle 0 0 -, HIGH, has failed or is missing",
        "raid raid1 2 Aa 1000/2097152 recover 0 0 -, MEDIUM, not in sync",
        "raid raid5_ls 3 AAA 8/8 idle 0 0 D, HIGH, has failed or is missing",
        "mirror 2 253:1 253:2 2047/2048 1 AD 3 disk 253:0 A, HIGH, has failed or is missing",
        "mirror 2 253:1 253:2 204/2048 1 AA 1 core, MEDIUM, not in sync",
        "striped 2 8:1 8:17 1 AD, CRITICAL, has failed",
        "thin Fail, CRITICAL, has failed",
        "error, CRITICAL, has failed",
        "snapshot Invalid, MEDIUM, is invalid",
        "multipath 2 0 0 0 1 1 A 0 2 0 8:16 A 0 8:32 F 1, MEDIUM, a path"
    })
    void faultyVolumeFails(String status, Severity severity, String message) {
        with("volumes", VOLUMES + "vg-lv: 0 2097152 " + status).check().failsAs(severity, message);
    }

    @ParameterizedTest
    @CsvSource({
        "mirror 2 253:1 253:2 2048/2048 1 AA 3 disk 253:0 A",
        "striped 2 8:1 8:17 1 AA",
        "thin 0 -",
        "thin 1024 2047",
        "'crypt '",
        "snapshot 16/2048 16",
        "multipath 2 0 0 0 2 1 A 0 1 2 8:16 A 0 0 1 E 0 1 2 8:32 A 0 0 1"
    })
    void healthyVolumePasses(String status) {
        with("volumes", VOLUMES + "vg-lv: 0 2097152 " + status).check().passes();
    }

    @Test
    void fullStorageFailsAndInactiveStorageIsUnknown() {
        with("storages", "nas usage 1000 999").check().failsAs(Severity.HIGH, "storage nas is 99% full");
        with("storages", "tank inactive").check().isUnknown("may be inactive: tank");
    }

    @Test
    void failedQueryIsUnknownAndHidesNoFault() {
        disks = "sda 127";
        check().doesNotRecognize("install smartmontools");
        state.put("volumes", section("volumes", "dmsetup: not found", 127));
        with("zfs", "rpool DEGRADED").check().fails("DEGRADED");
    }

    @Test
    void usageAttributeFailsOnlyWhileItIsAtItsThreshold(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("sys|proc")
                .file("/sys/block/sda/size", "1")
                .file("/sys/block/sdb/size", "1")
                .program("smartctl", """
                        echo '190 Airflow_Temperature_Cel 0x0022 040 040 045 Old_age Always FAILING_NOW 60'
                        case $* in *sda) when=In_the_past ;; *) when=FAILING_NOW ;; esac
                        echo "184 End-to-End_Error 0x0032 098 098 099 Old_age Always $when 2"; exit 32""");
        disks = Sections.parse(node.run(DiskHealth.PROBE.commands().findFirst().orElseThrow())
                        .stdout())
                .required("disks");
        check().failsAs(Severity.MEDIUM, "End-to-End_Error of disk sdb").notShowing("sda");
    }

    @Test
    void stripesAreNoEvidenceOfRedundancy() {
        zfs = section("pools", "") + finished();
        with("zfs", "").with("volumes", "pve-fast: 0 2097152 raid raid0 2 AA 2097152/2097152 idle 0 0 -");
        check().isEvidence(true);
        with(
                "md",
                "md3 : active raid0 sdf[1] sdg[0]\n      2093056 blocks super 1.2 512k chunks\n\nunused devices: <none>");
        check().isEvidence(false);
        with("volumes", VOLUMES).check().isEvidence(true);
    }
}
