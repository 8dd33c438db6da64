package holdfast.output.report;

import holdfast.audit.result.Run;
import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A check that passes or is skipped because of an exemption in the policy.
 *
 * @param exemption the policy key and its values
 * @param subjects the nodes and clusters
 */
public record ExemptedCheck(String check, String exemption, List<String> subjects) {

    public static List<ExemptedCheck> of(Run run) {
        Map<List<String>, List<String>> subjects = new LinkedHashMap<>();
        for (Scope subject : Scope.of(run)) {
            subject.findings()
                    .forEach(finding -> finding.exemption()
                            .ifPresent(exemption -> subjects.computeIfAbsent(
                                            List.of(finding.check(), exemption), key -> new ArrayList<>())
                                    .add(subject.cluster() ? "cluster " + subject.label() : subject.label())));
        }
        return subjects.entrySet().stream()
                .map(entry -> new ExemptedCheck(
                        entry.getKey().getFirst(), entry.getKey().getLast(), entry.getValue()))
                .toList();
    }

    /** Returns one line each for the profile, the policy's exemptions and the checks that depend on them. */
    static List<String> notes(Run run) {
        List<String> notes = new ArrayList<>();
        run.context().policy().profiles().forEach(profile -> notes.add("policy profile: " + profile));
        run.context().policy().exemptions().forEach(exemption -> notes.add("exemption in the policy: " + exemption));
        of(run).forEach(exempted -> notes.add(exempted.sentence()));
        return notes;
    }

    public String sentence() {
        return "%s on %s: exempted by policy (%s)".formatted(check, Plural.list(subjects, 10), exemption);
    }
}
