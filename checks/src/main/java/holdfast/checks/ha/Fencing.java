package holdfast.checks.ha;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that HA can recover guests: a watchdog resets a member that is cut off, so that no guest runs twice, and
 * another member can reach each guest's disks.
 */
@CheckInfo(
        id = "ha.fencing",
        title = "HA is active and can restart its running guests on another member",
        problem = "HA is not active, cannot fence a member, or cannot restart a guest",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "Proxmox VE Administration Guide, High Availability, Fencing",
            "Proxmox VE Administration Guide, High Availability, Requirements",
            "Proxmox VE Administration Guide, Cluster Manager, Changing the Token Coefficient",
            "pve-ha-manager src/watchdog-mux.c"
        },
        headlines = {
            @Headline(subject = "disarmed", text = "HA is disarmed"),
            @Headline(subject = "crm-\\S+|lrm-\\S+", text = "An HA service is not active"),
            @Headline(subject = "watchdog-\\S+", text = "HA cannot fence a member"),
            @Headline(subject = "corosync-timeouts", text = "HA can reset healthy members"),
            @Headline(
                    subject = "resource-state \\S+ (error|freeze)",
                    text = "An HA resource is in a state without recovery"),
            @Headline(subject = "resource-state", text = "An HA resource is waiting for its recovery"),
            @Headline(
                    subject = "local-\\w+|\\w+-missing|ha-rule|stale-replica|no-other-member|target-unavailable",
                    text = "HA cannot restart a guest on another member")
        })
public final class Fencing implements Check.OfCluster<Fencing.Facts> {

    record Facts(Membership membership, MemberLoad load, ClusterFiles files, Reading<Long> timeouts) {}

    /** A member that was read completely. */
    private record View(
            String node,
            String name,
            Facts facts,
            List<GuestConfig> guests,
            GuestPlacement placement,
            HaStatus status) {

        /** Whether its LRM is active. An LRM in maintenance mode releases its watchdog. */
        boolean isLrmActive() {
            HighAvailability.Agent agent = status.ha().agents().get(name);
            return agent != null
                    && agent.mode().equals("active")
                    && agent.state().equals("active");
        }
    }

    private static final Probe<Facts> PROBE = Probe.both(
            Probe.both(
                    Membership.OF_COROSYNC,
                    new Probe.Excerpt<>(
                            Probe.attempt(RunningCorosync.PROBE), corosync -> corosync.then(MembershipTimeouts::of)),
                    Map::entry),
            Probe.both(
                    ExpectedLines.of(MemberLoad.PROBE, "cluster.member-load", GuestPlacement.LINES),
                    ClusterFiles.PROBE,
                    Map::entry),
            (corosync, read) -> new Facts(corosync.getKey(), read.getKey(), read.getValue(), corosync.getValue()));

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<View> views = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (Member<Facts> member : members) {
            switch (view(member)) {
                case Reading.Known<View>(var view) -> views.add(view);
                case Reading.Unknown<View>(var why) -> unread.add("%s (%s)".formatted(member.node(), why));
            }
        }
        if (views.isEmpty()) {
            return unknown("no member could be queried: %s", String.join("; ", unread));
        }
        if (views.stream().allMatch(view -> view.placement().managed().isEmpty())) {
            return nothingToExamine("HA manages no guests");
        }
        Map<String, Long> timeouts = new LinkedHashMap<>();
        for (View view : views) {
            switch (view.facts().timeouts()) {
                case Reading.Known<Long>(var sum) -> timeouts.put(view.node(), sum);
                case Reading.Unknown<Long>(var why) -> unread.add("%s (%s)".formatted(view.node(), why));
            }
        }
        // A member without quorum reports an outdated status.
        HaStatus status = views.stream()
                .map(View::status)
                .max(Comparator.comparingLong(one -> one.ha().timestamp()))
                .orElseThrow();
        // A stopped service can cause the later faults, so the message names only that service.
        return Stream.concat(
                        Faults.all(List.of(open(views), inactive(status, views))).stream(),
                        Faults.all(List.of(
                                        armed(views),
                                        MembershipTimeouts.tooLong(timeouts),
                                        unrecoverable(views, status.ha())))
                                .stream())
                .reduce(FaultId::withFurther)
                .or(() -> Optional.of(status.unrecognized())
                        .filter(lines -> !lines.isEmpty())
                        .map(Verdict::unrecognized))
                .orElseGet(() -> unread.isEmpty()
                        ? pass("HA is active, watchdog-mux is running, and each running HA guest can start on another member")
                                .evidence(
                                        "active HA agents",
                                        views.stream()
                                                .filter(View::isLrmActive)
                                                .map(View::name)
                                                .toList(),
                                        "ha-manager status")
                                .evidence("watchdog-mux is running", "systemctl status watchdog-mux")
                                .evidence(
                                        "token and consensus timeouts: %d ms"
                                                .formatted(Collections.max(timeouts.values())),
                                        "corosync-cmapctl runtime.config.totem")
                        : unknown(
                                "no fault was found, but these members could not be queried: %s",
                                String.join("; ", unread)));
    }

    private static Reading<View> view(Member<Facts> member) {
        return member.reading()
                .then(facts -> facts.load()
                        .guests()
                        .then(guests -> facts.load()
                                .placement()
                                .then(placement -> status(facts.files(), placement)
                                        .map(status -> new View(
                                                member.node(),
                                                facts.membership().nodeName(),
                                                facts,
                                                guests,
                                                placement,
                                                status)))));
    }

    private static Reading<HaStatus> status(ClusterFiles files, GuestPlacement placement) {
        return files.highAvailability().then(ha -> files.now().map(now -> new HaStatus(ha, placement.managed(), now)));
    }

    private static Optional<Verdict> inactive(HaStatus status, List<View> views) {
        List<HaStatus.Fault> faults = status.faults();
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Faults.of(faults.stream().map(fault -> new FaultMessage(fault.id(), fault.text())))
                .expected("an active HA manager, a running agent on each member, and no resource in error or frozen")
                .alsoEvidence(evidence(views))
                .remedy(Remedy.refused(
                        "HA may have been stopped intentionally, and starting it can migrate or restart guests",
                        faults.stream().map(HaStatus.Fault::advice).distinct().toArray(CharSequence[]::new))));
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
        return Optional.of(fail("watchdog-mux is not running on %s, so HA cannot start or protect guests there", names)
                .comparedOn("watchdog-mux-stopped", without)
                .expected("watchdog-mux running on every member, with the watchdog device open")
                .actual("not running on " + names)
                .evidence(evidence(views))
                .remedy(Remedy.refused(
                        "starting watchdog-mux while another program uses the watchdog device can reset the node",
                        "on %s: systemctl status watchdog-mux".formatted(names),
                        "find and stop any other program that uses /dev/watchdog: fuser -v /dev/watchdog",
                        "then: systemctl start watchdog-mux")));
    }

    private static Optional<Verdict> armed(List<View> views) {
        List<String> unarmed = views.stream()
                .filter(view ->
                        view.isLrmActive() && !view.facts().load().watchdog().armed())
                .map(View::node)
                .toList();
        if (unarmed.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", unarmed);
        return Optional.of(fail("the HA agent (LRM) is active on %s, but no watchdog is armed there", names)
                .comparedOn("watchdog-not-armed", unarmed)
                .expected("an armed watchdog on every member with an active HA agent")
                .actual("no armed watchdog on " + names)
                .evidence(evidence(views))
                .remedy(Remedy.refused(
                        "restarting the HA services while they manage guests can reset the node",
                        "on %s: journalctl -u watchdog-mux -u pve-ha-lrm".formatted(names),
                        "migrate the node's guests before you restart any service on it")));
    }

    /**
     * Finds guests that cannot start elsewhere. HA would fence the node of such a guest, but could not recover the
     * guest.
     */
    private static Optional<Verdict> unrecoverable(List<View> views, HighAvailability ha) {
        Map<String, Set<String>> interfaces = new HashMap<>();
        views.forEach(view -> interfaces.put(view.name(), view.facts().load().interfaces()));
        Set<String> names = new TreeSet<>();
        views.forEach(view -> names.addAll(view.facts().membership().memberNames()));
        Map<String, List<String>> stuckByNode = new LinkedHashMap<>();
        List<FaultId> ids = new ArrayList<>();
        Set<String> advice = new LinkedHashSet<>();
        for (View view : views) {
            Recovery recovery = new Recovery(view.placement(), ha, interfaces);
            for (GuestConfig guest : view.guests()) {
                // The member with the fewest obstacles shows what has to change.
                Optional<Map<FaultMessage, String>> least = names.stream()
                        .filter(name -> !name.equals(view.name()))
                        .map(name -> recovery.obstacles(guest, view.node(), name))
                        .min(Comparator.<Map<FaultMessage, String>>comparingInt(Map::size)
                                .thenComparing(lacking -> lacking.containsValue(Recovery.MOVE)));
                if (view.placement().managed().contains(guest.id())
                        && least.filter(Map::isEmpty).isEmpty()) {
                    Map<FaultMessage, String> lacking = least.orElse(
                            Map.of(new FaultMessage(FaultId.of("no-other-member"), "no other member"), Recovery.MOVE));
                    stuckByNode
                            .computeIfAbsent(view.node(), node -> new ArrayList<>())
                            .add("%s (%s)"
                                    .formatted(
                                            guest.id(),
                                            String.join(
                                                    ", ",
                                                    lacking.keySet().stream()
                                                            .map(FaultMessage::text)
                                                            .toList())));
                    lacking.keySet()
                            .forEach(fault -> ids.add(FaultId.of(
                                    fault.id().key(),
                                    guest.id(),
                                    view.node(),
                                    fault.id().value())));
                    advice.addAll(lacking.values());
                }
            }
        }
        if (stuckByNode.isEmpty()) {
            return Optional.empty();
        }
        List<String> all = stuckByNode.entrySet().stream()
                .map(entry -> "%s on %s".formatted(String.join(", ", entry.getValue()), entry.getKey()))
                .toList();
        return Optional.of(FaultId.addTo(
                        fail("HA cannot restart these guests on another member: %s", String.join("; ", all)),
                        ids.stream())
                .expected(
                        "each HA guest can move to another member that has its disks, bridges and devices and is allowed by the HA rules")
                .actual(String.join("; ", all))
                .evidence(evidence(views))
                .remedy(Remedy.refused(
                        "an administrator must decide where the guests run", advice.toArray(CharSequence[]::new))));
    }

    private static List<String> evidence(List<View> views) {
        return views.stream()
                .map(view -> "%s: watchdog-mux %s, watchdog %s, HA agent %s"
                        .formatted(
                                view.node(),
                                view.facts().load().watchdog().open() ? "running" : "not running",
                                view.facts().load().watchdog().armed() ? "armed" : "not armed",
                                view.isLrmActive() ? "active" : "idle"))
                .toList();
    }
}
