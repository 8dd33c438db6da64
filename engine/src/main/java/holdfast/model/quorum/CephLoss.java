package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.CephDaemons;
import holdfast.model.proxmox.CephStatus;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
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
        Assessment assessment = new Assessment(queriedOn, listed, down, status, new QuorumFindings());
        for (CephDaemons.Type type : CephDaemons.Type.values()) {
            Reading<CephDaemons.OkToStop> response = responses.get(type);
            if (response != null) {
                assessment.assess(type, response);
            }
        }
        assessment.requireListed(running);
        return assessment.result();
    }

    /** Collects the findings for one daemon type after the other. */
    private record Assessment(
            String queriedOn, CephDaemons listed, CephDaemons down, CephStatus status, QuorumFindings findings) {

        void assess(CephDaemons.Type type, Reading<CephDaemons.OkToStop> response) {
            CephDaemons daemons = new CephDaemons(Map.of(type, listed.ids().getOrDefault(type, Set.of())));
            String names = QuorumAssessment.listed(daemons.names());
            if (response instanceof Reading.Unknown(var why)) {
                findings.addUnknown(
                        "could not determine whether Ceph can tolerate losing %s: %s".formatted(names, why));
                findings.addStep("on %s: ceph -s".formatted(queriedOn));
            } else if (response.orThrow().possible()) {
                noteLastReplicas(type, names);
            } else {
                findings.addObstacle("Ceph cannot tolerate losing %s: %s"
                        .formatted(names, response.orThrow().message()));
                explainRefusal(type);
            }
        }

        private List<CephStatus.Pool> poolsThatNeed(CephDaemons.Type type) {
            return type == CephDaemons.Type.OSD ? status.pools() : List.of();
        }

        private void noteLastReplicas(CephDaemons.Type type, String names) {
            String subject = names + (names.contains(",") ? " are" : " is");
            for (CephStatus.Pool pool : poolsThatNeed(type)) {
                if (pool.size() == 2 && pool.minSize() == 1) {
                    findings.addNote("Ceph pool %s has size 2: only one replica is left while %s down"
                            .formatted(pool.name(), subject));
                }
            }
        }

        private void explainRefusal(CephDaemons.Type type) {
            List<String> alsoDown =
                    down.matching(name -> name.startsWith(type.word() + ".")).names();
            if (!alsoDown.isEmpty()) {
                findings.addObstacle(
                        "daemons on other members that also count as down: " + QuorumAssessment.listed(alsoDown));
                findings.addStep(
                        "wait for these daemons or start them; on their nodes: systemctl list-units --all 'ceph*'");
            }
            List<CephStatus.Pool> withoutSpare = poolsThatNeed(type).stream()
                    .filter(pool -> pool.size() <= pool.minSize())
                    .toList();
            withoutSpare.forEach(this::reportNoSpareReplica);
            if (!status.healthy() || (alsoDown.isEmpty() && withoutSpare.isEmpty())) {
                findings.addStep("check Ceph's health on %s: ceph health detail".formatted(queriedOn));
            }
        }

        private void reportNoSpareReplica(CephStatus.Pool pool) {
            findings.addObstacle("Ceph pool %s has size %d and min_size %d: I/O stops when one of its OSDs is down"
                    .formatted(pool.name(), pool.size(), pool.minSize()));
            findings.addStep(
                    "if the pool is replicated and has enough space, add a replica by running this on %s: pveceph pool set %s --size %d"
                            .formatted(queriedOn, Shell.quote(pool.name()), pool.minSize() + 1));
        }

        /** If Ceph knows a host under another name, its daemons were not included in the query. */
        void requireListed(Set<String> running) {
            Set<String> unlisted = new TreeSet<>(running);
            unlisted.removeAll(Set.copyOf(listed.names()));
            if (!unlisted.isEmpty()) {
                findings.addUnknown(notCovered(unlisted));
                findings.addStep("on %s: ceph node ls".formatted(queriedOn));
            }
        }

        CephLoss result() {
            List<String> daemons = listed.names();
            List<String> reasons = new ArrayList<>(findings.obstacles());
            reasons.addAll(findings.unknowns());
            if (reasons.isEmpty() && !daemons.isEmpty()) {
                reasons.add("Ceph can tolerate losing %s".formatted(QuorumAssessment.listed(daemons)));
            }
            return new CephLoss(findings.decision(), daemons, reasons, findings.steps(), findings.notes());
        }
    }

    private static String notCovered(Set<String> unlisted) {
        return "%s %s on the nodes to take down, but Ceph does not list %s there, so the check did not cover %s"
                .formatted(
                        QuorumAssessment.listed(List.copyOf(unlisted)),
                        Plural.of(unlisted.size(), "runs", "run"),
                        Plural.of(unlisted.size(), "it", "them"),
                        Plural.of(unlisted.size(), "it", "them"));
    }
}
