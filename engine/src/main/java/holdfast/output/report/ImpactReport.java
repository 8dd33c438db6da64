package holdfast.output.report;

import holdfast.audit.query.WhatIf;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.Principal;
import java.util.Collection;
import java.util.List;

/** Renders who gains and who loses what as JSON and CSV. */
public final class ImpactReport {

    private ImpactReport() {}

    record AffectedJson(
            List<String> subjects,
            boolean activeBefore,
            boolean activeAfter,
            List<ScopeJson> gains,
            List<ScopeJson> losses) {}

    record ScopeJson(String path, boolean below, Collection<String> except, Collection<String> privileges) {}

    static List<AffectedJson> json(AccessImpact impact) {
        return impact.affected().stream().map(ImpactReport::json).toList();
    }

    private static AffectedJson json(AccessImpact.Affected some) {
        AccessImpact.Effect effect = some.effect();
        List<String> subjects = some.subjects().stream()
                .map(subject -> Clean.line(subject.toString(), TextSize.VALUE))
                .toList();
        return new AffectedJson(
                subjects, effect.activeBefore(), effect.activeAfter(), json(effect.gains()), json(effect.losses()));
    }

    private static List<ScopeJson> json(List<AccessImpact.Scope> scopes) {
        return scopes.stream()
                .map(scope -> new ScopeJson(scope.path(), scope.below(), scope.except(), scope.privileges()))
                .toList();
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
