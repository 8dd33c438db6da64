package holdfast.checks.backup;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.backup.StoredBackups.Backup;
import holdfast.checks.backup.StoredBackups.Storage;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.proxmox.ClusterFiles;
import holdfast.proxmox.Guest;
import holdfast.proxmox.Membership;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.VolatileText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every guest could come back: a storage on another machine lists a backup of it that is young enough. */
@CheckInfo(
        title = "Every guest has a recent backup on another machine",
        problem = "Guests have no recent backup on another machine",
        severity = Severity.HIGH,
        tags = {"guests"},
        references = {
            "Proxmox VE Administration Guide, Backup and Restore",
            "Proxmox VE API, nodes/NODE/storage/STORAGE/content",
            "pve-storage src/PVE/Storage/Plugin.pm, list_volumes"
        })
public final class Guests implements Check.OfCluster<Guests.Facts> {

    /**
     * @param stored what this node can see
     * @param addresses the members' names and addresses, by name: a storage there is on no other machine than its guests
     */
    record Facts(
            String node, Map<String, Set<String>> addresses, List<Guest> guests, StoredBackups stored, Instant now) {}

    /** So many guests are named in a sentence. */
    private static final int NAMED = 6;

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(Membership.PROBE, ClusterFiles.PROBE, Map::entry),
                Probe.both(StoredBackups.PROBE, new Probe.Now(), Map::entry),
                (cluster, stored) -> new Facts(
                        cluster.getKey().nodeName(),
                        addresses(cluster.getKey()),
                        known(cluster.getValue().guests()),
                        stored.getKey(),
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
    public boolean asksStandalone() {
        return true;
    }

    /**
     * The newest backup of a guest that another machine than its own has.
     *
     * @param near the newest one that is on the guest's own machine
     */
    private record Best(Optional<Instant> away, Optional<Instant> near) {
        private static final Best NONE = new Best(Optional.empty(), Optional.empty());

        Best with(Instant time, boolean isAway) {
            return isAway ? new Best(later(away, time), near) : new Best(away, later(near, time));
        }

        private static Optional<Instant> later(Optional<Instant> one, Instant other) {
            return Optional.of(one.filter(other::isBefore).orElse(other));
        }
    }

    @Override
    public Verdict judge(List<Member<Facts>> members, Policy policy) {
        List<Facts> read = members.stream()
                .flatMap(member ->
                        member.reading() instanceof Reading.Known<Facts>(var facts) ? Stream.of(facts) : Stream.empty())
                .toList();
        List<String> unread = new ArrayList<>();
        for (Member<Facts> member : members) {
            if (member.reading() instanceof Reading.Unknown<Facts>(var why)) {
                unread.add("%s: %s".formatted(member.node(), why));
            }
        }
        if (read.isEmpty()) {
            return unknown("which backups there are could not be read: %s", unread.getFirst());
        }
        Set<String> exempt = Set.copyOf(policy.backup().guestsWithout());
        List<Guest> guests = read.getFirst().guests().stream()
                .filter(guest -> !exempt.contains(Integer.toString(guest.id())))
                .toList();
        if (guests.isEmpty()) {
            return read.getFirst().guests().isEmpty()
                    ? notApplicable("there are no guests")
                    : notApplicable("the policy asks for no guest's backup");
        }
        Map<Integer, String> homes = guests.stream().collect(Collectors.toMap(Guest::id, Guest::node));
        Map<Integer, Best> best = new TreeMap<>();
        for (Facts facts : read) {
            Map<String, Storage> storages = facts.stored().storages().stream()
                    .collect(Collectors.toMap(Storage::name, storage -> storage, (one, other) -> one));
            for (Backup backup : facts.stored().backups()) {
                Storage storage = storages.get(backup.storage());
                String home = homes.get(backup.guest());
                if (storage != null && home != null) {
                    best.merge(
                            backup.guest(), Best.NONE.with(backup.time(), !isOn(storage, home, facts)), Guests::merged);
                }
            }
            unread.addAll(facts.stored().silent().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(entry -> "storage %s on %s: %s".formatted(entry.getKey(), facts.node(), entry.getValue()))
                    .toList());
        }
        Instant now = read.getFirst().now();
        Instant oldest = now.minus(Duration.ofDays(policy.backup().guestsDays()));
        List<Guest> lacking = guests.stream()
                .filter(guest -> best.getOrDefault(guest.id(), Best.NONE)
                        .away()
                        .filter(oldest::isBefore)
                        .isEmpty())
                .toList();
        List<Guest> without =
                lacking.stream().filter(guest -> !isYoung(guest, read, oldest)).toList();
        if (without.isEmpty() && lacking.size() == guests.size()) {
            return notApplicable(
                    "no guest is older than %d days", policy.backup().guestsDays());
        }
        if (without.isEmpty()) {
            return pass(
                    "%s of the last %d days on another machine%s",
                    guests.size() - lacking.size() == 1
                            ? "the guest has a backup"
                            : "each of %d guests has a backup".formatted(guests.size() - lacking.size()),
                    policy.backup().guestsDays(),
                    lacking.isEmpty() ? "" : "; %d more are younger than that".formatted(lacking.size()));
        }
        if (!unread.isEmpty()) {
            return unknown(
                    "whether %s a recent backup is not known: %s",
                    words(without) + Plural.of(without.size(), " has", " have"), Clean.line(unread.getFirst(), 300));
        }
        return failed(without, guests.size(), best, now, policy);
    }

    /** Whether it was made since, or after the backups were listed. */
    private static boolean isYoung(Guest guest, List<Facts> read, Instant oldest) {
        return read.stream().allMatch(facts -> !facts.stored().known().contains(guest.id()))
                || read.stream()
                        .anyMatch(facts -> facts.stored()
                                .made()
                                .getOrDefault(guest.id(), Instant.EPOCH)
                                .isAfter(oldest));
    }

    private static Best merged(Best one, Best other) {
        Best both = one;
        if (other.away().isPresent()) {
            both = both.with(other.away().get(), /* isAway= */ true);
        }
        if (other.near().isPresent()) {
            both = both.with(other.near().get(), /* isAway= */ false);
        }
        return both;
    }

    /** Whether a storage is on the machine that the guest runs on: a backup server may run there itself. */
    private static boolean isOn(Storage storage, String home, Facts facts) {
        return storage.away()
                ? facts.addresses().getOrDefault(home, Set.of()).contains(storage.server())
                : facts.node().equals(home);
    }

    private static Verdict failed(
            List<Guest> without, int guests, Map<Integer, Best> best, Instant now, Policy policy) {
        boolean allNear = without.stream()
                .allMatch(guest -> best.getOrDefault(guest.id(), Best.NONE)
                        .near()
                        .filter(now.minus(Duration.ofDays(policy.backup().guestsDays()))::isBefore)
                        .isPresent());
        Set<String> nodes = without.stream().map(Guest::node).collect(Collectors.toCollection(TreeSet::new));
        return fail(
                        "%s of %d guests %s no backup of the last %d days%s: %s",
                        without.size(),
                        guests,
                        Plural.of(without.size(), "has", "have"),
                        policy.backup().guestsDays(),
                        allNear ? " but on the machine that they run on" : " on another machine",
                        words(without))
                .expected("a backup of each guest on another machine, at most %d days old"
                        .formatted(policy.backup().guestsDays()))
                .actual("none for " + words(without))
                .evidence(without.stream()
                        .sorted(Comparator.comparingInt(Guest::id))
                        .map(guest -> evidence(guest, best.getOrDefault(guest.id(), Best.NONE), now))
                        .toList())
                .advice(
                        "add what is missing to a backup job: in the web interface under Datacenter, Backup (guests of %s)"
                                .formatted(Clean.line(String.join(", ", nodes), 200)),
                        "once they are made, have them listed anew: holdfast scan --deep",
                        "or say in the policy which guests need none: backup: { guests_without: [%d] }"
                                .formatted(without.getFirst().id()));
    }

    private static String evidence(Guest guest, Best best, Instant now) {
        return "%s on %s: %s"
                .formatted(
                        guest.serviceId(),
                        guest.node(),
                        best.away()
                                .map(time -> "the newest is " + days(time, now) + " days old")
                                .or(() -> best.near()
                                        .map(time -> "only on its own machine, " + days(time, now) + " days old"))
                                .orElse("none"));
    }

    private static String days(Instant time, Instant now) {
        return VolatileText.of(Math.max(0, Duration.between(time, now).toDays()));
    }

    private static String words(List<Guest> guests) {
        return Plural.list(guests.stream().map(Guest::serviceId).toList(), NAMED);
    }
}
