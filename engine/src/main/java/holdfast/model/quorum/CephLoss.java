package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.CephDaemons;
import holdfast.model.proxmox.CephStatus;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whether Ceph reports that it can tolerate losing the daemons of the given members.
 *
 * @param decision GO only if Ceph reports that all of them can be stopped
 * @param daemons those that would be lost, such as {@code osd.3}; empty if unknown
 * @param reasons one sentence for each daemon type that is unsafe to stop or unknown; otherwise one for all
 * @param next what to do about it; empty for a GO
 * @param notes information that does not affect the decision
 */
public record CephLoss(
        Decision decision, List<String> daemons, List<String> reasons, List<String> next, List<String> notes) {

    public CephLoss {
        daemons = List.copyOf(daemons);
        reasons = List.copyOf(reasons);
        next = List.copyOf(next);
        notes = List.copyOf(notes);
    }

    /** Returns the result for a Ceph cluster that could not be queried. */
    public static CephLoss unknown(String queriedOn, String why) {
        return new CephLoss(
                Decision.CANNOT_TELL,
                List.of(),
                List.of("could not determine whether Ceph can tolerate losing these nodes: " + why),
                List.of("on %s: ceph -s".formatted(queriedOn)),
                List.of());
    }

    /**
     * Evaluates Ceph's responses.
     *
     * @param queriedOn the member on which Ceph was queried
     * @param listed the daemons that would be lost, as Ceph lists them
     * @param down the stopped or unreliable daemons of other members, which were included in the query
     * @param running the daemons found running on the members that would be lost
     * @param responses Ceph's response for each daemon type
     * @param status Ceph's health and pools
     */
    public static CephLoss of(
            String queriedOn,
            CephDaemons listed,
            CephDaemons down,
            Set<String> running,
            Map<CephDaemons.Type, Reading<CephDaemons.OkToStop>> responses,
            CephStatus status) {
        List<String> against = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        Set<String> next = new LinkedHashSet<>();
        for (CephDaemons.Type type : CephDaemons.Type.values()) {
            Reading<CephDaemons.OkToStop> response = responses.get(type);
            if (response == null) {
                continue;
            }
            String names = QuorumAssessment.listed(new CephDaemons(
                            Map.of(type, listed.ids().getOrDefault(type, Set.of())))
                    .names());
            switch (response) {
                case Reading.Unknown<CephDaemons.OkToStop>(var why) -> {
                    unknown.add("could not determine whether Ceph can tolerate losing %s: %s".formatted(names, why));
                    next.add("on %s: ceph -s".formatted(queriedOn));
                }
                case Reading.Known<CephDaemons.OkToStop>(var known) -> {
                    List<CephStatus.Pool> pools = type == CephDaemons.Type.OSD ? status.pools() : List.of();
                    if (known.possible()) {
                        pools.stream()
                                .filter(pool -> pool.size() == 2 && pool.minSize() == 1)
                                .forEach(pool ->
                                        notes.add("Ceph pool %s has size 2: only one replica is left while %s down"
                                                .formatted(
                                                        pool.name(), names + (names.contains(",") ? " are" : " is"))));
                        continue;
                    }
                    against.add("Ceph cannot tolerate losing %s: %s".formatted(names, known.message()));
                    List<String> others = down.matching(name -> name.startsWith(type.word() + "."))
                            .names();
                    if (!others.isEmpty()) {
                        against.add(
                                "daemons on other members that also count as down: " + QuorumAssessment.listed(others));
                        next.add(
                                "wait for these daemons or start them; on their nodes: systemctl list-units --all 'ceph*'");
                    }
                    boolean isTight = tightPools(pools, queriedOn, against, next);
                    if (!status.healthy() || (others.isEmpty() && !isTight)) {
                        next.add("check Ceph's health on %s: ceph health detail".formatted(queriedOn));
                    }
                }
            }
        }
        // If Ceph knows a host under another name, its daemons were not included in the query.
        Set<String> unlisted = new TreeSet<>(running);
        unlisted.removeAll(Set.copyOf(listed.names()));
        if (!unlisted.isEmpty()) {
            unknown.add(notCovered(unlisted));
            next.add("on %s: ceph node ls".formatted(queriedOn));
        }
        if (against.isEmpty() && unknown.isEmpty()) {
            return new CephLoss(
                    Decision.GO,
                    listed.names(),
                    listed.names().isEmpty()
                            ? List.of()
                            : List.of("Ceph can tolerate losing %s".formatted(QuorumAssessment.listed(listed.names()))),
                    List.of(),
                    notes);
        }
        List<String> reasons = new ArrayList<>(against);
        reasons.addAll(unknown);
        return new CephLoss(
                against.isEmpty() ? Decision.CANNOT_TELL : Decision.NO_GO,
                listed.names(),
                reasons,
                List.copyOf(next),
                notes);
    }

    private static String notCovered(Set<String> unlisted) {
        return "%s %s on the nodes to take down, but Ceph does not list %s there, so the check did not cover %s"
                .formatted(
                        QuorumAssessment.listed(List.copyOf(unlisted)),
                        Plural.of(unlisted.size(), "runs", "run"),
                        Plural.of(unlisted.size(), "it", "them"),
                        Plural.of(unlisted.size(), "it", "them"));
    }

    /** Adds the pools that stop without one OSD, and returns whether there are any. */
    private static boolean tightPools(
            List<CephStatus.Pool> pools, String queriedOn, List<String> against, Set<String> next) {
        List<CephStatus.Pool> tight =
                pools.stream().filter(pool -> pool.size() <= pool.minSize()).toList();
        for (CephStatus.Pool pool : tight) {
            against.add("Ceph pool %s has size %d and min_size %d: I/O stops when one of its OSDs is down"
                    .formatted(pool.name(), pool.size(), pool.minSize()));
            next.add(
                    "if the pool is replicated and has enough space, add a replica by running this on %s: pveceph pool set %s --size %d"
                            .formatted(queriedOn, Shell.quote(pool.name()), pool.minSize() + 1));
        }
        return !tight.isEmpty();
    }
}
