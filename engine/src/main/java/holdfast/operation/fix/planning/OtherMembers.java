package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.scan.Scan;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Extends fixes to cluster members that pass, for checks that require it ({@link Check.OnAllMembers}). */
final class OtherMembers {

    private OtherMembers() {}

    /** Returns the passed findings that still have a remedy, by node name. */
    static Map<String, List<Finding>> of(Scan.Result scanned, List<Check<?>> checks) {
        Map<String, List<Finding>> found = new HashMap<>();
        for (Check<?> check : checks) {
            if (check instanceof Check.OnAllMembers<?> shared) {
                scanned.clusters().forEach(cluster -> extend(shared, cluster, scanned, found));
            }
        }
        return found;
    }

    private record Member<F>(String name, Finding finding, F facts, Policy policy) {}

    private static <F> void extend(
            Check.OnAllMembers<F> check, ClusterResult cluster, Scan.Result scanned, Map<String, List<Finding>> found) {
        List<Member<F>> members = new ArrayList<>();
        for (int i = 0; i < scanned.nodes().size(); i++) {
            String name = scanned.nodes().get(i).name();
            Scan.Seen seen = scanned.seen().get(i);
            Policy policy = seen.assignment().policy();
            if (cluster.members().contains(name)
                    && seen.source() instanceof Reading.Known<Source>(var source)
                    && check.probe(policy).read(source) instanceof Reading.Known<F>(var facts)) {
                scanned.nodes().get(i).findings().stream()
                        .filter(finding -> finding.check().equals(check.id()))
                        .forEach(finding -> members.add(new Member<>(name, finding, facts, policy)));
            }
        }
        if (members.stream()
                .noneMatch(
                        member -> member.finding().status() == Finding.Status.FAIL || check.isSetUp(member.facts()))) {
            return;
        }
        for (Member<F> member : members) {
            if (member.finding().status() == Finding.Status.PASS && !check.isSetUp(member.facts())) {
                Remedy remedy = check.setUp(member.facts(), member.policy());
                if (remedy instanceof Remedy.Steps steps) {
                    remedy = steps.noting(
                            "%s passes on this node, but the fix is also applied here because another member needs it or already has it",
                            check.id());
                }
                found.computeIfAbsent(member.name(), name -> new ArrayList<>())
                        .add(member.finding().withRemedy(remedy));
            }
        }
    }
}
