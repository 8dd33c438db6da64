package holdfast.checks.ha;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.proxmox.ClusterFiles;
import holdfast.proxmox.GuestConfig;
import holdfast.proxmox.GuestPlacement;
import holdfast.proxmox.HighAvailability;
import holdfast.proxmox.MemberLoad;
import holdfast.proxmox.Membership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * HA can do what it is there for: a watchdog resets a member that is cut off, so that nobody runs a guest twice, and another
 * member reaches the guest's disks.
 */
@CheckInfo(
        title = "HA can fence each member and restart its guests elsewhere",
        problem = "HA cannot fence a member, or cannot restart a guest elsewhere",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "Proxmox VE Administration Guide, High Availability, Fencing",
            "Proxmox VE Administration Guide, High Availability, Requirements",
            "pve-ha-manager src/watchdog-mux.c"
        })
public final class Fencing implements Check.OfCluster<Fencing.Facts> {

    private static final String MOVE =
            "move the disks to a shared storage, or replicate them (ZFS only); or take the guest out of HA: ha-manager remove vm:ID";

    record Facts(Membership membership, MemberLoad load, Reading<HighAvailability> agents) {}

    /** A member that told everything. */
    private record View(String node, String name, Facts facts, List<GuestConfig> guests, GuestPlacement placement) {

        /** Whether HA's agent guards guests there; one in maintenance, or that somebody disarmed, gives its watchdog up. */
        boolean guarded() {
            return facts.agents() instanceof Reading.Known<HighAvailability>(var known)
                    && new HighAvailability.Agent("active", "active")
                            .equals(known.agents().get(name));
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Membership.OF_COROSYNC,
                Probe.both(MemberLoad.PROBE, ClusterFiles.PROBE, Map::entry),
                (membership, read) ->
                        new Facts(membership, read.getKey(), read.getValue().highAvailability()));
    }

    @Override
    public Verdict judge(List<Member<Facts>> members, Policy policy) {
        List<View> views = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (Member<Facts> member : members) {
            switch (view(member)) {
                case Reading.Known<View>(var view) -> views.add(view);
                case Reading.Unknown<View>(var why) -> unread.add("%s (%s)".formatted(member.node(), why));
            }
        }
        if (views.isEmpty()) {
            return unknown("no member could tell: %s", String.join("; ", unread));
        }
        if (views.stream().allMatch(view -> view.placement().managed().isEmpty())) {
            return notApplicable("HA looks after no guest");
        }
        return open(views)
                .or(() -> armed(views))
                .or(() -> stranded(views))
                .orElseGet(() -> unread.isEmpty()
                        ? pass(
                                "every member has its watchdog open, and the disks of HA's guests are reached from another one")
                        : unknown(
                                "nothing is wrong for the others, but not asked could be %s",
                                String.join("; ", unread)));
    }

    private static Reading<View> view(Member<Facts> member) {
        return member.reading()
                .then(facts -> facts.agents()
                        .then(agents -> facts.load()
                                .guests()
                                .then(guests -> facts.load()
                                        .placement()
                                        .then(placement -> Reading.known(new View(
                                                member.node(),
                                                facts.membership().nodeName(),
                                                facts,
                                                guests,
                                                placement))))));
    }

    private static Optional<Verdict> open(List<View> views) {
        List<String> without = views.stream()
                .filter(view -> !view.facts().load().watchdog().open())
                .map(View::node)
                .toList();
        if (without.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", without);
        return Optional.of(fail("watchdog-mux does not run on %s: HA starts and guards no guest there", names)
                .expected("watchdog-mux runs on every member and has the watchdog open")
                .actual("it does not run on " + names)
                .evidence(evidence(views))
                .remedy(Remedy.refused(
                        "a watchdog that is started beside a program that holds the device can reset the node",
                        "on %s: systemctl status watchdog-mux".formatted(names),
                        "another program that holds /dev/watchdog has to go first: fuser -v /dev/watchdog",
                        "then: systemctl start watchdog-mux")));
    }

    private static Optional<Verdict> armed(List<View> views) {
        List<String> unguarded = views.stream()
                .filter(view ->
                        view.guarded() && !view.facts().load().watchdog().armed())
                .map(View::node)
                .toList();
        if (unguarded.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", unguarded);
        return Optional.of(fail("HA's agent guards guests on %s, and no watchdog is armed there", names)
                .expected("an armed watchdog wherever HA's agent is active")
                .actual("none on " + names)
                .evidence(evidence(views))
                .remedy(Remedy.refused(
                        "restarting HA's services while they guard guests can reset the node",
                        "on %s: journalctl -u watchdog-mux -u pve-ha-lrm".formatted(names),
                        "move its guests away before you restart anything there")));
    }

    /** A guest whose disks no other member has is started nowhere: HA fences its node and then can only wait. */
    private static Optional<Verdict> stranded(List<View> views) {
        Set<String> names = new TreeSet<>();
        views.forEach(view -> names.addAll(view.facts().membership().memberNames()));
        Map<String, List<String>> bound = new LinkedHashMap<>();
        Set<String> steps = new LinkedHashSet<>();
        for (View view : views) {
            for (GuestConfig guest : view.guests()) {
                // The member that lacks the least shows what has to change.
                Optional<Map<String, String>> least = names.stream()
                        .filter(name -> !name.equals(view.name()))
                        .map(name -> lacking(view, guest, name))
                        .min(Comparator.<Map<String, String>>comparingInt(Map::size)
                                .thenComparing(lacking -> lacking.containsValue(MOVE)));
                if (view.placement().managed().contains(guest.id())
                        && least.filter(Map::isEmpty).isEmpty()) {
                    Map<String, String> lacking = least.orElse(Map.of("no other member", MOVE));
                    bound.computeIfAbsent(view.node(), node -> new ArrayList<>())
                            .add("%s (%s)".formatted(guest.id(), String.join(", ", lacking.keySet())));
                    steps.addAll(lacking.values());
                }
            }
        }
        if (bound.isEmpty()) {
            return Optional.empty();
        }
        List<String> all = bound.entrySet().stream()
                .map(entry -> "%s on %s".formatted(String.join(", ", entry.getValue()), entry.getKey()))
                .toList();
        return Optional.of(fail(
                        "HA could not restart these elsewhere, no other member has their disks: %s",
                        String.join("; ", all))
                .expected(
                        "the disks of each of HA's guests on a storage that another member reaches, or replicated to one")
                .actual(String.join("; ", all))
                .evidence(evidence(views))
                .remedy(Remedy.refused(
                        "where a guest's disks lie is its owner's choice", steps.toArray(String[]::new))));
    }

    /** The volumes of a guest that another member cannot read, each with the advice for it. */
    private static Map<String, String> lacking(View view, GuestConfig guest, String other) {
        GuestPlacement placement = view.placement();
        Map<String, String> lacking = new TreeMap<>();
        for (String storage : guest.storages()) {
            if (placement.reaches(other, guest, storage)) {
                continue;
            }
            if (placement.replicates(other, guest, storage)) {
                lacking.put(
                        storage + ": no up-to-date replica",
                        "check the replication jobs, on %s: pvesr status".formatted(view.node()));
            } else {
                lacking.put(storage, MOVE);
            }
        }
        guest.images().forEach((drive, storage) -> {
            if (!placement.shares(other, storage)) {
                lacking.put(
                        "ISO image in " + storage,
                        "eject the ISO image, on %s: %s".formatted(view.node(), guest.eject(drive)));
            }
        });
        return lacking;
    }

    private static List<String> evidence(List<View> views) {
        return views.stream()
                .map(view -> "%s: watchdog-mux %s, watchdog %s, HA's agent %s"
                        .formatted(
                                view.node(),
                                view.facts().load().watchdog().open() ? "runs" : "does not run",
                                view.facts().load().watchdog().armed() ? "armed" : "not armed",
                                view.guarded() ? "active" : "idle"))
                .toList();
    }
}
