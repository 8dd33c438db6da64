package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.storage.ZfsPool.Device;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Determines the faults of a ZFS pool, and the advice for them.
 *
 * @param state the state that the kernel reports, which is also known if {@code zpool status} hangs
 */
record PoolFaults(ZfsPool pool, String state) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_POOL_LENGTH = 60;

    /** Conditions that endanger no data. ZFS reports only one condition of a pool, so they can hide errors. */
    private static final Pattern HARMLESS = Pattern.compile(
            "One or more devices are configured to use a non-native block size|Mismatch between pool hostid and system hostid on imported pool");

    static List<StorageFaults.Fault> of(Map<String, String> states, Map<String, ZfsPool> pools) {
        StorageFaults health = new StorageFaults();
        states.forEach((name, state) -> new PoolFaults(
                        pools.getOrDefault(
                                name,
                                new ZfsPool(
                                        name,
                                        Optional.empty(),
                                        List.of(),
                                        List.of(),
                                        Optional.empty(),
                                        Optional.empty())),
                        state)
                .addTo(health));
        return health.faults();
    }

    private void addTo(StorageFaults health) {
        String[] advice = advice().toArray(String[]::new);
        if (!state.equals("ONLINE")) {
            health.fault(
                    FaultId.of("pool-state", pool.name(), state),
                    state.equals("DEGRADED") ? Severity.HIGH : Severity.CRITICAL,
                    describe(),
                    advice);
        }
        condition()
                .ifPresent(condition -> health.fault(
                        FaultId.of("pool-problem", name(), condition), Severity.MEDIUM, describe(), advice));
        // A further failed disk can leave the state and the condition unchanged.
        for (long failed = unavailable().count(); failed > 1; failed--) {
            health.fault(
                    FaultId.of("pool-disks-failed", pool.name(), Long.toString(failed)),
                    Severity.MEDIUM,
                    describe(),
                    advice);
        }
        pool.devices().stream()
                .filter(device -> device.isSpare() && !device.isAvailable())
                .forEach(spare -> health.fault(
                        FaultId.of("spare-failed", pool.name(), spare.name()),
                        Severity.MEDIUM,
                        "hot spare %s of ZFS pool %s is %s"
                                .formatted(Clean.line(spare.name(), TextSize.NAME), name(), spare.state()),
                        "remove the failed spare: zpool remove %s %s".formatted(word(), Shell.word(spare.name())),
                        "add another spare: zpool add %s spare NEW".formatted(word())));
        pool.root()
                .ifPresent(root -> health.usage(
                        FaultId.of("pool-full", pool.name()),
                        "ZFS pool " + name(),
                        root.percentUsed(),
                        StorageFaults.spaceAdvice(
                                "show what uses, reserves or limits the space: zfs list -r -o name,avail,used,usedsnap,usedrefreserv,quota,refquota "
                                        + word(),
                                pool.name().equals("rpool"))));
    }

    /** ZFS prints no code for every condition, so its own text, without counters, identifies the condition. */
    private Optional<String> condition() {
        return pool.problem()
                .filter(problem -> !HARMLESS.matcher(problem).matches())
                .or(() -> faulty().findFirst()
                        .map(device ->
                                String.join(" ", device.name(), device.state(), String.join(" ", device.errors()))))
                .or(pool::dataErrors)
                .map(text -> text.replaceAll("\\b[\\d.]+[KMG]?\\b", "#"));
    }

    private Stream<Device> faulty() {
        return pool.devices().stream().filter(device -> !device.isSpare() && device.isFaulty());
    }

    private Stream<Device> unavailable() {
        return faulty().filter(device -> device.isDisk() && !device.isAvailable());
    }

    private String describe() {
        List<String> details = new ArrayList<>();
        pool.dataErrors()
                .ifPresent(
                        errors -> details.add(Clean.line(errors.replaceAll("^errors: |, use .*", ""), TextSize.NAME)));
        faulty().filter(device -> device.isDisk() || device.isAvailable())
                .forEach(device -> details.add(describe(device)));
        if (details.isEmpty() && !pool.isResilvering()) {
            pool.problem()
                    .filter(text -> !text.isEmpty())
                    .ifPresent(text -> details.add(Clean.line(text, TextSize.VALUE)));
        }
        String condition = state.equals("ONLINE")
                ? pool.isResilvering() ? "is resilvering" : "has a problem"
                : "is " + state + (pool.isResilvering() ? " and resilvering" : "");
        return "ZFS pool %s %s%s".formatted(name(), condition, details.isEmpty() ? "" : ": " + Plural.list(details, 4));
    }

    private static String describe(Device device) {
        return Clean.line(device.name(), TextSize.NAME)
                + (device.isAvailable()
                        ? " has %s read, %s write and %s checksum errors"
                                .formatted(device.errors().toArray())
                        : " is " + device.state());
    }

    private List<String> advice() {
        String details = "show the details: zpool status -v " + word();
        if (state.equals("SUSPENDED")) {
            return List.of(details, "reconnect the disks, then resume the pool: zpool clear " + word());
        }
        if (pool.isResilvering()) {
            return List.of(details, "remove no disk until the resilver has finished: zpool wait -t resilver " + word());
        }
        List<String> advice = new ArrayList<>(List.of(details));
        if (pool.dataErrors().isPresent()) {
            advice.add(
                    "scrub the pool, and restore from a backup what is still listed afterward: zpool scrub " + word());
        }
        if (unavailable().anyMatch(disk -> disk.state().matches("FAULTED|DEGRADED"))) {
            advice.add("if a cable caused the errors and is repaired: zpool clear %s DISK".formatted(word()));
        }
        if (unavailable().anyMatch(disk -> disk.state().matches("OFFLINE|REMOVED|UNAVAIL"))) {
            advice.add("if the disk was only disconnected or taken offline: zpool online %s DISK".formatted(word()));
        }
        if (state.equals("DEGRADED")) {
            advice.addAll(List.of(
                    "if the node boots from the failed disk, partition the new disk first: sgdisk /dev/HEALTHY_DISK -R /dev/NEW_DISK && sgdisk -G /dev/NEW_DISK",
                    "replace the disk; for a boot disk, NEW is its third partition: zpool replace %s OLD NEW"
                            .formatted(word()),
                    "then set up the new boot partition: see host.boots"));
        } else if (state.equals("ONLINE") && unavailable().findAny().isPresent()) {
            advice.add("remove a failed cache disk: zpool remove %s DISK".formatted(word()));
        } else if (faulty().anyMatch(Device::isAvailable)) {
            advice.add(
                    "check the disk and its cable, clear the counters, and replace the disk if the errors return: zpool clear "
                            + word());
        }
        return advice;
    }

    private String name() {
        return Clean.line(pool.name(), FINGERPRINT_POOL_LENGTH);
    }

    private String word() {
        return Shell.word(pool.name());
    }
}
