package holdfast.checks.storage;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.storage.StorageState.Array;
import holdfast.checks.storage.StorageState.ThinPool;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.Shell;
import holdfast.text.VolatileText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** No array has lost a disk, no disk expects to fail, and there is space left. */
@CheckInfo(
        title = "Disks, arrays and pools are whole and have space left",
        problem = "The next failure of a disk, or the next gigabyte, may cost data",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"availability"},
        references = {
            "md(4), zpool-status(8), smartctl(8)",
            "Linux, Device Mapper, Thin provisioning and dm-raid",
            "Proxmox VE Administration Guide, ZFS on Linux, Changing a failed device"
        })
public final class Redundancy implements Check.OfNode<Redundancy.Facts> {

    record Facts(StorageState state, Reading<DiskHealth> disks) {}

    /** From here on it counts as full, and from the other on as nearly of no use. */
    private static final int FULL = 90;

    private static final int BRIM = 97;

    private record Loss(String words, Severity severity, List<String> advice) {
        Loss(String words, Severity severity, String... advice) {
            this(words, severity, List.of(advice));
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(StorageState.PROBE, Probe.attempt(DiskHealth.PROBE), Facts::new);
    }

    @Override
    public Verdict judge(Facts facts, Policy policy) {
        StorageState state = facts.state();
        List<Loss> losses = Stream.of(
                        // A container sees its host's arrays, and can do nothing about them.
                        state.isContainer() ? Stream.<Loss>empty() : arrays(state),
                        state.isContainer()
                                ? Stream.<Loss>empty()
                                : state.thinPools().stream().flatMap(Redundancy::thinPool),
                        disks(facts.disks(), state),
                        state.space().entrySet().stream()
                                .filter(entry -> entry.getValue() >= FULL)
                                .map(entry -> space(entry.getKey(), entry.getValue())))
                .flatMap(all -> all)
                .sorted(Comparator.comparing(Loss::severity).reversed())
                .toList();
        if (!losses.isEmpty()) {
            Loss worst = losses.get(0);
            return fail("%s%s", worst.words(), Plural.moreClauses(losses.size(), 1))
                    .severity(worst.severity())
                    .expected("every disk in its place, and less than %d %% in use".formatted(FULL))
                    .actual(
                            losses.size() == 1
                                    ? "something is lost or full"
                                    : "%d things are lost or full".formatted(losses.size()))
                    .evidence(losses.stream().map(Loss::words).toList())
                    .remedy(Remedy.refused(
                            "which disk or which data is to go, only a person can tell",
                            losses.stream()
                                    .flatMap(loss -> loss.advice().stream())
                                    .distinct()
                                    .toArray(String[]::new)));
        }
        return switch (facts.disks()) {
            case Reading.Unknown<DiskHealth>(var why) -> unknown("what the disks say of themselves: %s", why);
            case Reading.Known<DiskHealth>(var disks) -> pass("%s", words(state, disks));
        };
    }

    private static String words(StorageState state, DiskHealth disks) {
        List<String> words = new ArrayList<>();
        int redundant =
                state.arrays().size() + state.pools().size() + state.volumes().size();
        if (state.isContainer()) {
            words.add("a container has its host's disks");
        } else {
            words.add(
                    redundant == 0
                            ? "no array or pool that could be incomplete"
                            : "%d arrays and pools are whole".formatted(redundant));
            words.add(
                    disks.well() == 0
                            ? "no disk tells its health"
                            : "%d disks say that they are well".formatted(disks.well()));
            if (disks.silent() > 0 && disks.well() > 0) {
                words.add("%d say nothing".formatted(disks.silent()));
            }
        }
        words.add("there is space left");
        return String.join(", ", words);
    }

    private static Stream<Loss> arrays(StorageState state) {
        return Stream.of(
                        state.arrays().stream()
                                .filter(array -> !array.isActive() || array.present() < array.wanted())
                                .map(Redundancy::array),
                        state.pools().entrySet().stream()
                                .filter(pool -> !pool.getValue().equals("ONLINE"))
                                .map(Redundancy::pool),
                        state.missing().stream()
                                .map(uuid -> new Loss(
                                        "a device of the btrfs file system %s is missing"
                                                .formatted(Clean.line(uuid, 40)),
                                        Severity.HIGH,
                                        "which one: btrfs filesystem show " + Shell.word(uuid),
                                        "put another one in its place: btrfs replace start")),
                        state.volumes().entrySet().stream()
                                .filter(volume -> !volume.getValue())
                                .map(volume -> new Loss(
                                        "a copy of the volume %s has failed".formatted(Clean.line(volume.getKey(), 80)),
                                        Severity.HIGH,
                                        "which one: lvs -a -o name,devices,lv_health_status",
                                        "with a new disk in the group: lvconvert --repair VG/LV")))
                .flatMap(all -> all);
    }

    private static Loss array(Array array) {
        String name = Clean.line(array.name(), 40);
        String look = "which disk: mdadm --detail " + Shell.word("/dev/" + array.name());
        if (!array.isActive()) {
            return new Loss("the array %s does not run".formatted(name), Severity.HIGH, look);
        }
        return array.rebuilt().isEmpty()
                ? new Loss(
                        "the array %s (%s) has %d of %d disks"
                                .formatted(name, array.level(), array.present(), array.wanted()),
                        Severity.HIGH,
                        look,
                        "put a new one in: mdadm --manage %s --add /dev/PARTITION"
                                .formatted(Shell.word("/dev/" + array.name())))
                : new Loss(
                        "the array %s (%s) has %d of %d disks, and another is being filled: %s"
                                .formatted(
                                        name,
                                        array.level(),
                                        array.present(),
                                        array.wanted(),
                                        VolatileText.text(array.rebuilt())),
                        Severity.MEDIUM,
                        "wait for its end before you touch a disk or restart the node: cat /proc/mdstat");
    }

    private static Loss pool(Map.Entry<String, String> pool) {
        String word = Shell.word(pool.getKey());
        return new Loss(
                "the pool %s is %s".formatted(Clean.line(pool.getKey(), 60), Clean.line(pool.getValue(), 20)),
                pool.getValue().equals("DEGRADED") ? Severity.HIGH : Severity.CRITICAL,
                "which disk, and what ZFS advises: zpool status " + word,
                "where the node starts from that disk, give the new one the same partitions first, and put its third one in the old one's place: sgdisk /dev/HEALTHY -R /dev/NEW && sgdisk -G /dev/NEW",
                "put another one in its place: zpool replace %s OLD NEW".formatted(word),
                "then the new boot partition: see host.boots");
    }

    private static Stream<Loss> thinPool(ThinPool pool) {
        String name = Clean.line(pool.name(), 80);
        if (!pool.mode().equals("rw") || pool.needsCheck()) {
            return Stream.of(new Loss(
                    "the thin pool %s takes no new data (%s)"
                            .formatted(name, pool.needsCheck() ? "needs_check" : pool.mode()),
                    Severity.CRITICAL,
                    "look at it before guests write more: lvs -a -o+lv_health_status"));
        }
        return Stream.of(
                        used(name, "data", pool.data(), "make it larger: lvextend -L +SIZE VG/POOL"),
                        used(
                                name,
                                "metadata",
                                pool.metadata(),
                                "make it larger: lvextend --poolmetadatasize +1G VG/POOL"))
                .flatMap(loss -> loss);
    }

    private static Stream<Loss> used(String name, String part, int percent, String advice) {
        return percent < FULL
                ? Stream.empty()
                : Stream.of(new Loss(
                        "the thin pool %s has %s %% of its %s in use: guests stop writing at 100"
                                .formatted(name, VolatileText.of(percent), part),
                        percent >= BRIM ? Severity.CRITICAL : Severity.HIGH,
                        "how full: lvs -a -o name,size,data_percent,metadata_percent",
                        advice));
    }

    private static Stream<Loss> disks(Reading<DiskHealth> reading, StorageState state) {
        if (!(reading instanceof Reading.Known<DiskHealth>(var disks))) {
            return Stream.empty();
        }
        Stream<Loss> failing = disks.failing().stream()
                .map(disk -> new Loss(
                        "the disk %s expects to fail soon".formatted(Clean.line(disk, 20)),
                        Severity.HIGH,
                        "what it says: smartctl -a " + Shell.word("/dev/" + disk),
                        "have its data elsewhere, then replace it"));
        if (state.isContainer()) {
            return failing;
        }
        // A pool that is not ONLINE is told already; that one was made for other sectors, or on another machine, hurts
        // nothing.
        Stream<Loss> errors = Stream.of(disks.pools().split("(?m)^\\s*pool: "))
                .skip(1)
                .filter(pool -> state.pools()
                        .getOrDefault(pool.lines().findFirst().orElse("").strip(), "ONLINE")
                        .equals("ONLINE"))
                .filter(pool -> !pool.contains("block size") && !pool.contains("hostid"))
                .map(pool -> new Loss(
                        "ZFS says of the pool %s: %s"
                                .formatted(
                                        Clean.line(
                                                pool.lines()
                                                        .findFirst()
                                                        .orElse("")
                                                        .strip(),
                                                60),
                                        Clean.line(status(pool), 200)),
                        Severity.MEDIUM,
                        "what is hurt, and what ZFS advises: zpool status -v"));
        Stream<Loss> full = disks.full().entrySet().stream()
                .filter(pool -> pool.getValue() >= FULL)
                .map(pool -> new Loss(
                        "the pool %s is %s %% full"
                                .formatted(Clean.line(pool.getKey(), 60), VolatileText.of(pool.getValue())),
                        pool.getValue() >= BRIM ? Severity.HIGH : Severity.MEDIUM,
                        "what takes it: zfs list -o space -r " + Shell.word(pool.getKey())));
        return Stream.of(failing, errors, full).flatMap(all -> all);
    }

    /** The first sentence of ZFS's own explanation. */
    private static String status(String pools) {
        String text = pools.replaceAll("\\s+", " ");
        int start = text.indexOf("status: ");
        int end = text.indexOf(". ", Math.max(start, 0));
        return text.substring(start < 0 ? 0 : start + "status: ".length(), end < 0 ? text.length() : end);
    }

    private static Loss space(String place, int percent) {
        return new Loss(
                "%s is %s %% full".formatted(Clean.line(place, 80), VolatileText.of(percent)),
                percent >= BRIM ? Severity.HIGH : Severity.MEDIUM,
                "what takes it: du -xh --max-depth=2 %s | sort -h | tail".formatted(Shell.word(place)));
    }
}
