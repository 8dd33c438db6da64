package holdfast.output.report;

import holdfast.audit.query.WhatIf;
import holdfast.base.text.Clean;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.Principal;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders who gains and who loses what as JSON and CSV. */
public final class ImpactReport {

    private ImpactReport() {}

    static void put(ObjectNode cluster, AccessImpact impact) {
        ArrayNode all = cluster.putArray("impact");
        for (AccessImpact.Affected some : impact.affected()) {
            ObjectNode json = all.addObject();
            ArrayNode subjects = json.putArray("subjects");
            some.subjects().forEach(subject -> subjects.add(Clean.line(subject.toString(), 300)));
            json.put("activeBefore", some.effect().activeBefore());
            json.put("activeAfter", some.effect().activeAfter());
            put(json.putArray("gains"), some.effect().gains());
            put(json.putArray("losses"), some.effect().losses());
        }
    }

    private static void put(ArrayNode array, List<AccessImpact.Scope> scopes) {
        for (AccessImpact.Scope scope : scopes) {
            ObjectNode json = array.addObject().put("path", scope.path()).put("below", scope.below());
            scope.except().forEach(json.putArray("except")::add);
            scope.privileges().forEach(json.putArray("privileges")::add);
        }
    }

    /** One row for each subject and path, and one for each subject that is activated or deactivated. */
    public static String csv(WhatIf changed) {
        Csv csv = new Csv().line(List.of("cluster", "subject", "change", "path", "below", "except", "privileges"));
        for (int i = 0; i < changed.impacts().size(); i++) {
            String cluster = changed.run().polled().clusters().get(i).name();
            for (AccessImpact.Affected some : changed.impacts().get(i).affected()) {
                AccessImpact.Effect effect = some.effect();
                for (Principal subject : some.subjects()) {
                    if (effect.activeBefore() != effect.activeAfter()) {
                        String change = effect.activeAfter() ? "activated" : "deactivated";
                        csv.line(List.of(cluster, subject.toString(), change, "", "", "", ""));
                    }
                    effect.gains().forEach(scope -> csv.line(row(cluster, subject, "gains", scope)));
                    effect.losses().forEach(scope -> csv.line(row(cluster, subject, "loses", scope)));
                }
            }
        }
        return csv.toString();
    }

    private static List<String> row(String cluster, Principal subject, String change, AccessImpact.Scope scope) {
        return List.of(
                cluster,
                subject.toString(),
                change,
                scope.path(),
                String.valueOf(scope.below()),
                String.join(" ", scope.except()),
                String.join(" ", scope.privileges()));
    }
}
