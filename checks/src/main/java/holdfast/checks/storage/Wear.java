package holdfast.checks.storage;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that ZFS pools are scrubbed regularly, and that no SSD is near the end of its rated endurance. */
@CheckInfo(
        id = "storage.wear",
        since = 3,
        title = "ZFS pools are scrubbed, and SSDs are not worn out",
        problem = "A ZFS pool is overdue for a scrub, or an SSD is worn out",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        tags = {"availability"},
        references = {"zpool-scrub(8), smartctl(8)", "Proxmox VE Administration Guide, Disk Health Monitoring"},
        headlines = {
            @Headline(subject = "ssd-worn", text = "An SSD is worn out"),
            @Headline(subject = "scrub-overdue", text = "A ZFS pool is overdue for a scrub")
        })
public final class Wear implements Check.OfNode<Wear.Facts> {

    /**
     * A ZFS pool.
     *
     * @param scanned the time of its last scrub or resilver, or else of its creation
     * @param scan what happened then, such as {@code scrub canceled}; empty if it was never scanned
     */
    record Pool(String name, Instant created, Instant scanned, String scan) {

        boolean isScrubbed() {
            return scan.matches("scrub (repaired|in progress)");
        }
    }

    /**
     * The percentage of an SSD's endurance that is used, by the higher of its indicators.
     *
     * @param disagreement both indicators in parentheses; empty unless they differ by more than rounding
     */
    record Used(int percent, String disagreement) {

        static Optional<Used> of(Matcher disk) {
            List<Integer> all = Stream.of(disk.group("statistics"), disk.group("percent"))
                    .filter(Objects::nonNull)
                    .map(Integer::valueOf)
                    .toList();
            return all.stream()
                    .max(Integer::compare)
                    .map(highest -> new Used(
                            highest,
                            Math.abs(all.getFirst() - all.getLast()) <= 1
                                    ? ""
                                    : " (%s%% by its device statistics, %s%% by attribute %s)"
                                            .formatted(
                                                    disk.group("statistics"),
                                                    disk.group("percent"),
                                                    disk.group("attribute"))));
        }
    }

    /** The wear of each SSD; empty if it reports none. */
    record Ssds(Map<String, Optional<Used>> used, List<String> unrecognized) implements Partial {

        boolean isFaultless() {
            return unrecognized.isEmpty()
                    && used.values().stream().flatMap(Optional::stream).allMatch(wear -> wear.percent() < WORN);
        }
    }

    record Facts(Map<String, Optional<Used>> used, ZfsPools zfs, Instant now) {}

    private static final int WORN = 90;

    private static final Pattern DISK = Pattern.compile(
            "(?<name>\\S+)(?= )(?: none|(?: (?<statistics>\\d{1,3}))?(?: (?<attribute>\\d{1,3})=(?<percent>\\d{1,3}))?)");
    private static final Pattern SCAN = Pattern.compile(
            "(?:thorough )?(scrub (?:repaired|in progress|paused|canceled)|resilver(?:ed)?|error scrub|scrubbed \\d+ error blocks)"
                    + "\\b.* (?:on|since) \\w{3} (\\w{3} +\\d+ [\\d:]{8} \\d{4})");
    private static final DateTimeFormatter CTIME =
            DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss uuuu", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    private static final Probe<Facts> PROBE = Probe.both(
            Probe.both(
                    Probe.recalling(
                            Probe.command(
                                            "storage.wear",
                                            Perl.command(PerlScript.beside(Wear.class, "wear.pl")),
                                            Duration.ofSeconds(30),
                                            output -> ssds(output.stdout()))
                                    .withSources("Disk wear: `smartctl -A -l ssd`"),
                            new CacheMode.Daily(output -> ssds(output).isFaultless()).reusedByFix()),
                    ZfsPools.PROBE,
                    Map::entry),
            new Probe.Now(),
            (read, now) -> new Facts(read.getKey().used(), read.getValue(), now));

    private static Ssds ssds(String text) {
        Map<String, Optional<Used>> used = new TreeMap<>();
        List<String> unrecognized = new ArrayList<>();
        for (String line :
                Sections.parse(text).finished().required("disks").lines().toList()) {
            Matcher disk = DISK.matcher(line);
            if (disk.matches()) {
                used.put(disk.group("name"), Used.of(disk));
            } else {
                unrecognized.add("smartctl: "
                        + line.replace(" status 124", " timed out")
                                .replace(" status 127", " was not checked: install smartmontools"));
            }
        }
        return new Ssds(used, unrecognized);
    }

    private static List<Pool> pools(ZfsPools zfs, List<String> unrecognized) {
        List<Pool> pools = new ArrayList<>();
        zfs.all()
                .forEach((name, pool) -> pool.root().ifPresent(root -> {
                    String line = pool.scans().stream().findFirst().orElse("none requested");
                    Matcher scan = SCAN.matcher(line);
                    if (scan.matches()) {
                        pools.add(new Pool(
                                name, root.created(), CTIME.parse(scan.group(2), Instant::from), scan.group(1)));
                    } else if (line.equals("none requested")) {
                        pools.add(new Pool(name, root.created(), root.created(), ""));
                    } else {
                        unrecognized.add("zpool status: " + line);
                    }
                }));
        return pools;
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean failsOnCachedOutput() {
        return false;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        int days = policy.get(PolicyKeys.STORAGE_SCRUB_DAYS);
        Instant limit = facts.now().minus(Duration.ofDays(days));
        Faults faults = new Faults();
        facts.used()
                .forEach((disk, used) -> used.filter(wear -> wear.percent() >= WORN)
                        .ifPresent(wear -> faults.add(
                                FaultId.of("ssd-worn", disk),
                                "SSD %s has used %d%% of its rated endurance%s"
                                        .formatted(disk, wear.percent(), wear.disagreement()),
                                "plan the replacement of the disk; its SMART data: smartctl -a "
                                        + Shell.word("/dev/" + disk))));
        List<String> unrecognized = new ArrayList<>();
        List<Pool> pools = pools(facts.zfs(), unrecognized);
        List<Pool> due =
                pools.stream().filter(pool -> pool.created().isBefore(limit)).toList();
        due.stream()
                .filter(pool -> pool.scanned().isBefore(limit))
                .forEach(pool -> faults.add(
                        FaultId.of("scrub-overdue", pool.name()),
                        "ZFS pool %s has not been scrubbed since %s".formatted(pool.name(), day(pool)),
                        "start a scrub: zpool scrub " + Shell.word(pool.name())));
        return faults.failure("a scrub within %s, and less than %d%% wear".formatted(Plural.count(days, "day"), WORN))
                .or(() -> due.stream()
                        .filter(pool -> !pool.isScrubbed())
                        .findFirst()
                        .map(pool -> Verdict.unknown(
                                "the last complete scrub of ZFS pool %s is unknown, because ZFS records only its latest scan (%s): zpool scrub %s",
                                pool.name(), pool.scan(), Shell.word(pool.name()))))
                .orElseGet(
                        () -> unrecognized.isEmpty() ? passed(facts, pools, days) : Verdict.unrecognized(unrecognized));
    }

    private static LocalDate day(Pool pool) {
        return LocalDate.ofInstant(pool.scanned(), ZoneOffset.UTC);
    }

    private static Verdict passed(Facts facts, List<Pool> pools, int days) {
        List<String> disks = new ArrayList<>();
        facts.used()
                .forEach((disk, used) -> used.ifPresent(
                        wear -> disks.add("%s %d%%%s".formatted(disk, wear.percent(), wear.disagreement()))));
        if (disks.isEmpty() && pools.isEmpty()) {
            return Verdict.nothingToExamine("the node has no ZFS pool, and no SSD that reports its wear");
        }
        return Verdict.pass(
                        "%s; %s",
                        pools.isEmpty()
                                ? "no ZFS pool"
                                : "every ZFS pool was scrubbed or created within " + Plural.count(days, "day"),
                        facts.used().isEmpty()
                                ? "no SSD"
                                : "%d of %s report their wear, and none has reached %d%%"
                                        .formatted(
                                                disks.size(),
                                                Plural.count(facts.used().size(), "SSD"),
                                                WORN))
                .evidence("wear", disks, "smartctl -A -l ssd DISK")
                .evidence(
                        "last scrub or creation",
                        pools.stream()
                                .map(pool -> pool.name() + " " + day(pool))
                                .toList(),
                        "zpool status");
    }
}
