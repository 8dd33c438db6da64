package holdfast.checks.backup;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.backup.StoredBackups.ExcludedDisk;
import holdfast.model.access.GuestPools;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a storage on another machine lists a recent backup of every guest, and that no disk is excluded by
 * accident.
 */
@CheckInfo(
        id = "backup.guests",
        title = "Every guest has a recent backup on another machine",
        problem = "Guests have no recent, complete backup on another machine",
        severity = Severity.HIGH,
        tags = {"guests"},
        references = {
            "Proxmox VE Administration Guide, Backup and Restore",
            "Proxmox VE API, nodes/NODE/storage/STORAGE/content",
            "pve-storage src/PVE/Storage/Plugin.pm, list_volumes"
        },
        headlines = {
            @Headline(subject = "no-backup", text = "A guest has no backup"),
            @Headline(subject = "too-old", text = "A guest's last backup is too old"),
            @Headline(subject = "local-only", text = "A guest is backed up only on its own node"),
            @Headline(subject = "excluded-disk", text = "A guest's disk is excluded from its backups")
        })
public final class Guests implements Check.OfCluster<Guests.Facts> {

    /**
     * What one member reports.
     *
     * @param stored the backups that this node can see
     * @param addresses each member's names and addresses, to recognize a storage that is on the same machine as a guest
     */
    record Facts(
            String node,
            Map<String, Set<String>> addresses,
            List<Guest> guests,
            StoredBackups stored,
            GuestPools pools,
            Instant now) {}

    /** The maximum number of guests that a message lists. */
    private static final int MAX_LISTED = 6;

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(Membership.PROBE, ClusterFiles.PROBE, Map::entry),
                Probe.both(
                        Probe.both(
                                StoredBackups.PROBE,
                                GuestPools.probe(policy.get(PolicyKeys.BACKUP_GUESTS_WITHOUT)),
                                Map::entry),
                        new Probe.Now(),
                        Map::entry),
                (cluster, stored) -> new Facts(
                        cluster.getKey().nodeName(),
                        addresses(cluster.getKey()),
                        known(cluster.getValue().guests()),
                        stored.getKey().getKey(),
                        stored.getKey().getValue(),
                        stored.getValue()));
    }

    private static <T> T known(Reading<T> reading) {
        return switch (reading) {
            case Reading.Known<T>(var value) -> value;
            case Reading.Unknown<T>(var why) -> throw new IllegalArgumentException(why);
        };
    }

    private static Map<String, Set<String>> addresses(Membership membership) {
        Map<String, Set<String>> names = new TreeMap<>();
        names.put(membership.nodeName(), new HashSet<>(Set.of("localhost", "127.0.0.1", "::1")));
        known(membership.members())
                .nodes()
                .forEach((name, node) -> node.ip()
                        .ifPresent(ip -> names.computeIfAbsent(name, key -> new HashSet<>())
                                .add(ip)));
        names.forEach((name, all) -> all.add(name));
        return names;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<Facts> read = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (Member<Facts> member : members) {
            switch (member.reading()) {
                case Reading.Known<Facts>(var facts) -> read.add(facts);
                case Reading.Unknown<Facts>(var why) -> unread.add("%s: %s".formatted(member.node(), why));
            }
        }
        if (read.isEmpty()) {
            return unknown("the backups could not be listed: %s", unread.getFirst());
        }
        Function<Guest, Optional<String>> exemption = guest -> read.getFirst()
                .pools()
                .exemption(policy.get(PolicyKeys.BACKUP_GUESTS_WITHOUT), Integer.toString(guest.id()));
        List<Guest> guests = read.getFirst().guests().stream()
                .filter(guest -> exemption.apply(guest).isEmpty())
                .toList();
        if (read.stream().allMatch(facts -> facts.stored().known().isEmpty())
                != read.getFirst().guests().isEmpty()) {
            return unknown("the list of guests changed during the scan");
        }
        List<String> exempted = read.getFirst().guests().stream()
                .flatMap(guest -> exemption.apply(guest).stream())
                .toList();
        if (guests.isEmpty()) {
            return read.getFirst().guests().isEmpty()
                    ? nothingToExamine("there are no guests")
                    : nothingToExamine("no guest requires a backup")
                            .exempting(PolicyKeys.BACKUP_GUESTS_WITHOUT, exempted);
        }
        for (Facts facts : read) {
            new TreeMap<>(facts.stored().unreachable())
                    .forEach(
                            (storage, why) -> unread.add("storage %s on %s: %s".formatted(storage, facts.node(), why)));
        }
        int days = policy.get(PolicyKeys.BACKUP_GUESTS_DAYS);
        Instant oldest = read.getFirst().now().minus(Duration.ofDays(days));
        List<Coverage> all = Coverage.of(guests, read, oldest, unread.stream().findFirst());
        List<Coverage> lacking = all.stream()
                .filter(one -> one.offNode().filter(oldest::isBefore).isEmpty())
                .toList();
        List<Coverage> without = lacking.stream()
                .filter(one -> !isNew(one.guest(), read, oldest))
                .toList();
        List<Coverage> confirmed =
                without.stream().filter(one -> one.uncertainty().isEmpty()).toList();
        List<Coverage> partial = all.stream().filter(Coverage::lacksDisks).toList();
        if (!confirmed.isEmpty() || !partial.isEmpty()) {
            return failed(confirmed, partial, guests.size(), read, days);
        }
        if (!without.isEmpty()) {
            return unknown(
                    "cannot determine whether %s a recent backup: %s",
                    names(without) + Plural.of(without.size(), " has", " have"),
                    Clean.line(without.getFirst().uncertainty().orElse(""), TextSize.VALUE));
        }
        int covered = guests.size() - lacking.size();
        if (covered == 0) {
            return nothingToExamine("no guest is older than %s", Plural.count(days, "day"))
                    .exempting(PolicyKeys.BACKUP_GUESTS_WITHOUT, exempted);
        }
        return passed(all, lacking, days).exempting(PolicyKeys.BACKUP_GUESTS_WITHOUT, exempted);
    }

    private static Verdict.Pass passed(List<Coverage> all, List<Coverage> lacking, int days) {
        List<String> excluded = all.stream()
                .flatMap(one -> one.excluded().stream().map(disk -> one.guest().serviceId() + " " + disk.disk()))
                .toList();
        int count = all.size() - lacking.size();
        return pass(
                        "%s from the last %s on another machine%s%s",
                        count == 1 ? "the guest has a backup" : "all %d guests have a backup".formatted(count),
                        Plural.count(days, "day"),
                        lacking.isEmpty() ? "" : "; new guests that do not need one yet: %d".formatted(lacking.size()),
                        excluded.isEmpty()
                                ? ""
                                : "; data disks excluded by backup=0: " + Plural.list(excluded, MAX_LISTED))
                .evidence(
                        "guests with a recent backup on another machine",
                        all.stream()
                                .filter(one -> !lacking.contains(one))
                                .map(one -> one.guest().serviceId())
                                .toList(),
                        "pvesm list STORAGE --content backup");
    }

    /** Whether the guest was created after {@code oldest}, or after the backups were listed. */
    private static boolean isNew(Guest guest, List<Facts> read, Instant oldest) {
        return read.stream().allMatch(facts -> !facts.stored().known().contains(guest.id()))
                || created(guest, read).isAfter(oldest);
    }

    /** Returns the latest time after which the guest is known to have been created. */
    private static Instant created(Guest guest, List<Facts> read) {
        return read.stream()
                .map(facts -> facts.stored().created().getOrDefault(guest.id(), Instant.EPOCH))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    private static Verdict failed(
            List<Coverage> without, List<Coverage> partial, int guests, List<Facts> read, int days) {
        Instant now = read.getFirst().now();
        List<String> messages = new ArrayList<>();
        List<String> evidence = new ArrayList<>();
        List<CharSequence> advice = new ArrayList<>();
        if (!without.isEmpty()) {
            boolean allOnNode = without.stream()
                    .allMatch(one -> one.onNode()
                            .filter(now.minus(Duration.ofDays(days))::isBefore)
                            .isPresent());
            messages.add("%s of %s %s no backup from the last %s%s: %s"
                    .formatted(
                            without.size(),
                            Plural.count(guests, "guest"),
                            Plural.of(without.size(), "has", "have"),
                            Plural.count(days, "day"),
                            allOnNode ? ", except on the same node" : " on another machine",
                            names(without)));
            without.forEach(one -> evidence.add(evidence(one, now)));
            without.stream()
                    .collect(Collectors.groupingBy(
                            one -> step(one, created(one.guest(), read)), TreeMap::new, Collectors.toList()))
                    .forEach((step, some) -> advice.add("%s (%s)".formatted(step, names(some))));
            advice.add("start the job with Run now, and read its task log");
        }
        if (!partial.isEmpty()) {
            messages.add("disks are excluded from the backups of " + names(partial));
            Set<Advice> steps = new LinkedHashSet<>();
            for (Coverage one : partial) {
                for (ExcludedDisk disk : one.excluded()) {
                    if (!disk.isAccepted()) {
                        evidence.add("%s on %s: %s %s"
                                .formatted(one.guest().serviceId(), one.guest().node(), disk.disk(), disk.reason()));
                        steps.addAll(Advice.listOf(steps(one.guest(), disk)));
                    }
                }
            }
            advice.addAll(steps);
        }
        advice.add(Advice.holdfast("then refresh the list of backups", "scan --deep"));
        advice.add(PolicyEntry.add(
                        PolicyKeys.BACKUP_GUESTS_WITHOUT,
                        (without.isEmpty() ? partial : without)
                                .getFirst()
                                .guest()
                                .id())
                .alternative("exempt guests that need no backup in the policy"));
        return FaultId.addTo(
                        fail("%s", String.join("; ", messages)),
                        Stream.concat(
                                without.stream().map(Guests::missingId),
                                partial.stream().flatMap(Guests::excludedIds)))
                .comparedOn("max-days", days)
                .expected("a backup of each guest on another machine, at most %s old"
                        .formatted(Plural.count(days, "day")))
                .actual(without.isEmpty() ? "incomplete for " + names(partial) : "none for " + names(without))
                .evidence(evidence)
                .advice(advice);
    }

    private static List<CharSequence> steps(Guest guest, ExcludedDisk disk) {
        if (disk.kind() == StoredBackups.Exclusion.SHARE) {
            String subject = guest.serviceId() + " " + disk.disk();
            return List.of(
                    "back up the data of raw mounts and virtiofs shares with another tool, or move it to a disk of the guest",
                    Advice.holdfast(
                            "to accept that backups skip %s of %s".formatted(disk.disk(), guest.serviceId()),
                            "waive backup.guests --subject %s --until 90d --why 'needs no backup by vzdump'"
                                    .formatted(Shell.quote(subject))));
        }
        String include = disk.kind() == StoredBackups.Exclusion.BIND
                ? "back up the data of bind mounts with another tool, or move it to a volume with backup=1"
                : "set backup=1 on these disks, and back up the guests again";
        if (disk.options().isEmpty()) {
            return List.of(include);
        }
        String set = "pct set " + guest.id();
        String accept = "%s --%s %s".formatted(set, disk.disk(), Shell.quote(disk.options() + ",backup=0"));
        // The protection is restored even if the change fails.
        String command =
                disk.isProtected() ? "%s --protection 0 && %s; %s --protection 1".formatted(set, accept, set) : accept;
        return List.of(
                include,
                "to accept that backups skip %s of %s, run on %s: %s"
                        .formatted(disk.disk(), guest.serviceId(), guest.node(), command));
    }

    private static String step(Coverage one, Instant created) {
        // Backups that ended before the guest was created are those of an earlier guest with its ID.
        if (one.defects().stream().anyMatch(defect -> defect.isForeign() && defect.mayBeAfter(created))) {
            return "another guest's backups have the same ID, and pruning would delete them too, so add a storage with its own directory or namespace,"
                    + " and select it in a job for these guests under Datacenter > Backup";
        }
        if (one.offNode().isPresent()) {
            return "under Datacenter > Backup, make sure that a job still backs up these guests to another machine, and often enough";
        }
        return one.onNode().isPresent()
                ? "these backups are on the guest's own node, so select a storage on another machine for their job under Datacenter > Backup"
                : "under Datacenter > Backup, make sure that these guests are in a job whose storage is on another machine";
    }

    private static String evidence(Coverage one, Instant now) {
        return "%s on %s: %s%s"
                .formatted(
                        one.guest().serviceId(),
                        one.guest().node(),
                        one.offNode()
                                .map(time -> "the newest backup is " + Plural.count(days(time, now), "day") + " old")
                                .or(() -> one.onNode()
                                        .map(time -> "backed up on the same node only, "
                                                + Plural.count(days(time, now), "day") + " old"))
                                .orElse("none"),
                        one.defects().stream()
                                .map(defect -> "; " + defect.text())
                                .collect(Collectors.joining()));
    }

    private static long days(Instant time, Instant now) {
        return Math.max(0, Duration.between(time, now).toDays());
    }

    private static String names(List<Coverage> guests) {
        return Plural.list(guests.stream().map(one -> one.guest().serviceId()).toList(), MAX_LISTED);
    }

    private static Stream<FaultId> excludedIds(Coverage one) {
        return one.excluded().stream()
                .filter(disk -> !disk.isAccepted())
                .map(disk -> FaultId.of(
                        "excluded-disk",
                        one.guest().serviceId(),
                        one.guest().node(),
                        disk.disk(),
                        disk.kind().name().toLowerCase(Locale.ROOT)));
    }

    private static FaultId missingId(Coverage one) {
        return FaultId.of(
                one.offNode().isPresent() ? "too-old" : one.onNode().isPresent() ? "local-only" : "no-backup",
                one.guest().serviceId(),
                one.guest().node(),
                one.defects().stream()
                        .map(defect -> FaultId.of(defect.kind().name().toLowerCase(Locale.ROOT), defect.storage()))
                        .toList());
    }
}
