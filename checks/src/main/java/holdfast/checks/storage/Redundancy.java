package holdfast.checks.storage;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.storage.StorageFaults.Fault;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Checks that no array has lost a disk, no disk predicts its failure, and no storage is full. Ceph is not examined. */
@CheckInfo(
        id = "storage.redundancy",
        title = "Local disks, RAID arrays and file systems report no faults and have free space",
        problem = "A disk, array, pool or storage is failing, degraded or full",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"availability"},
        references = {
            "md(4), zpool-status(8), smartctl(8)",
            "Linux, Device Mapper, Thin provisioning and dm-raid",
            "Proxmox VE Administration Guide, ZFS on Linux, Changing a failed device"
        },
        headlines = {
            @Headline(subject = "array-(failed|inactive)", text = "A RAID array does not work"),
            @Headline(subject = "thin-pool-failed \\S+ out-of-space", text = "A thin pool is full"),
            @Headline(subject = "thin-pool-failed|volume-failed", text = "A logical volume has failed"),
            @Headline(subject = "pool-(state|problem|disks-failed)", text = "A ZFS pool is not healthy"),
            @Headline(subject = "array-(degraded|rebuilding)", text = "A RAID array lacks redundancy"),
            @Headline(subject = "volume-\\S+", text = "A logical volume lacks redundancy"),
            @Headline(subject = "btrfs-device-missing", text = "A device of a btrfs file system is missing"),
            @Headline(subject = "smart-\\w+", text = "A disk is failing"),
            @Headline(subject = "path-failed", text = "A path of a multipath device has failed"),
            @Headline(subject = "\\S+-full", text = "A storage is running out of space"),
            @Headline(subject = "checksum-errors", text = "A volume has checksum errors"),
            @Headline(subject = "array-disk-failed", text = "A RAID array has a failed disk"),
            @Headline(subject = "array-read-only", text = "A RAID array is read-only"),
            @Headline(subject = "spare-failed", text = "A hot spare has failed"),
            @Headline(subject = "snapshot-invalid", text = "An LVM snapshot is invalid"),
            @Headline(subject = "array-syncing", text = "A RAID array is being synchronized")
        })
public final class Redundancy implements Check.OfNode<Redundancy.Facts> {

    record Facts(StorageState state, Reading<DiskHealth> disks, Reading<ZfsPools> zfs) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                StorageState.PROBE,
                Probe.both(Probe.attempt(DiskHealth.PROBE), Probe.attempt(ZfsPools.PROBE), Map::entry),
                (state, read) -> new Facts(state, read.getKey(), read.getValue()));
    }

    @Override
    public boolean failsOnCachedOutput() {
        return false;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        StorageState state = facts.state();
        Map<String, ZfsPool> pools = facts.zfs() instanceof Reading.Known<ZfsPools>(var zfs) ? zfs.all() : Map.of();
        List<Fault> faults = new ArrayList<>(PoolFaults.of(state.pools(), pools));
        faults.addAll(state.health().faults());
        if (facts.disks() instanceof Reading.Known<DiskHealth>(var disks)) {
            faults.addAll(disks.smart().faults());
        }
        if (!faults.isEmpty()) {
            faults.sort(Comparator.comparing(Fault::severity).reversed());
            return failed(faults);
        }
        if (!state.inactive().isEmpty()) {
            return unknown(
                    "pvestatd reports no usage for these storages, so they may be inactive: %s",
                    Plural.list(state.inactive(), 6));
        }
        if (facts.zfs() instanceof Reading.Unknown<ZfsPools>(var why)) {
            return unknown("the ZFS pools could not be read: %s", why);
        }
        return switch (facts.disks()) {
            case Reading.Unknown<DiskHealth>(var why) -> unknown("the health of the disks could not be read: %s", why);
            case Reading.Known<DiskHealth>(var disks) ->
                state.isContainer() || pools.keySet().equals(state.pools().keySet())
                        ? passed(state, disks, pools)
                        : unknown("zpool status and the kernel report different ZFS pools");
        };
    }

    private static Verdict passed(StorageState state, DiskHealth disks, Map<String, ZfsPool> pools) {
        Verdict.Pass passed = pass(
                        "%s; local file systems are less than %d%% full (Ceph is not checked)",
                        summary(state, disks), StorageFaults.FULL)
                .evidence(
                        summary(state, disks),
                        state.isContainer()
                                ? "systemd-detect-virt --container"
                                : "cat /proc/mdstat; zpool status; smartctl -H DISK")
                .evidence("no local file system is %d%% full".formatted(StorageFaults.FULL), "df");
        boolean hasRedundancy = state.arrays().stream().anyMatch(level -> level.matches("mirror|raid[1-6].*"))
                || pools.values().stream()
                        .flatMap(pool -> pool.devices().stream())
                        .anyMatch(device -> !device.isDisk() && device.name().matches("(mirror|raidz|draid).*-\\d+"));
        return hasRedundancy && !state.isContainer() ? passed : passed.withReason(SkipReason.PARTLY_CHECKED);
    }

    private static Verdict failed(List<Fault> faults) {
        return Faults.of(faults.stream().map(fault -> new FaultMessage(fault.id(), fault.text())))
                .severity(faults.getFirst().severity())
                .expected("no failed or missing disk, and less than %d%% in use".formatted(StorageFaults.FULL))
                .remedy(Remedy.refused(
                        "an administrator must decide whether to add space, delete data or replace a disk",
                        faults.stream()
                                .flatMap(fault -> fault.advice().stream())
                                .distinct()
                                .toArray(CharSequence[]::new)));
    }

    private static String summary(StorageState state, DiskHealth disks) {
        if (state.isContainer()) {
            return "a container's disks and arrays are not checked";
        }
        int arrays = state.arrays().size() + state.pools().size();
        return "%s; %s"
                .formatted(
                        arrays == 0
                                ? "no software RAID or ZFS pool"
                                : arrays
                                        + Plural.of(
                                                arrays, " array or pool is healthy", " arrays and pools are healthy"),
                        disks.healthy() == 0
                                ? "no disk reports a SMART status"
                                : "SMART passed on %d of %d disks%s"
                                        .formatted(
                                                disks.healthy(),
                                                disks.healthy() + disks.unreported(),
                                                disks.unreported() == 0 ? "" : ", and the others report no status"));
    }
}
