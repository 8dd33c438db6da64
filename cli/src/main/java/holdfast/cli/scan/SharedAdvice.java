package holdfast.cli.scan;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import holdfast.audit.result.Finding;
import holdfast.remote.remedy.Advice;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The failures of one check for which a short output has the same refusal and the same steps, so that it prints these once.
 *
 * @param messages one group for each distinct message
 */
record SharedAdvice(List<FindingGroup> messages) {

    private record Shown(Optional<String> refusal, List<Advice> steps, List<String> files) {
        static Shown of(Finding finding) {
            List<String> paths =
                    finding.files().stream().map(Finding.RenderedFile::path).toList();
            return new Shown(finding.refusal(), Advice.recommended(finding.steps()), paths);
        }
    }

    /**
     * Groups the failures of a check, in their order.
     *
     * @param hasSteps whether the output has steps for a failure
     */
    static List<SharedAdvice> of(List<FindingGroup> failures, Predicate<Finding> hasSteps) {
        Collection<List<FindingGroup>> byAdvice = grouped(
                failures, finding -> Optional.of(finding).filter(hasSteps).map(Shown::of));
        return byAdvice.stream().map(SharedAdvice::withDistinctMessages).toList();
    }

    private static SharedAdvice withDistinctMessages(List<FindingGroup> failures) {
        return new SharedAdvice(grouped(failures, Finding::message).stream()
                .map(FindingGroup::joined)
                .toList());
    }

    private static Collection<List<FindingGroup>> grouped(List<FindingGroup> failures, Function<Finding, Object> key) {
        return failures.stream()
                .collect(groupingBy(failure -> key.apply(failure.finding()), LinkedHashMap::new, toList()))
                .values();
    }

    FindingGroup everywhere() {
        return FindingGroup.joined(messages);
    }
}
