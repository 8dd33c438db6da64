package holdfast.cli.scan;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Headlines;
import holdfast.audit.result.Subjects;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Plural;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverRequest.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results that keep a scan from passing, and the operator's choice among them. */
record OpenFailures(List<Found> open, CheckRegistry registry, Prompts prompts) {

    /** A finding with its node or cluster. */
    record Found(Finding finding, Place place) {

        static List<Found> in(Scan.Result result) {
            return Stream.concat(
                            result.nodes().stream()
                                    .filter(node -> node.error().isEmpty())
                                    .flatMap(node -> node.findings().stream()
                                            .map(finding -> of(finding, node.name(), List.of()))),
                            result.clusters().stream()
                                    .flatMap(cluster -> cluster.findings().stream()
                                            .map(finding -> of(finding, cluster.name(), cluster.members()))))
                    .toList();
        }

        private static Found of(Finding finding, String name, List<String> members) {
            List<String> faults = finding.undetermined()
                    ? List.of(Waiver.UNKNOWN)
                    : finding.basis().subjects();
            return new Found(finding, new Place(name, members, faults, finding.message()));
        }

        boolean isOpen() {
            return finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN;
        }

        /** Whether these failures of one check are the only reason why this result is unknown. */
        boolean isCausedBy(List<Found> failures) {
            List<String> concerns = new ArrayList<>(finding.gap().concerns());
            if (!concerns.remove(check(failures))) {
                return false;
            }
            List<String> failing =
                    failures.stream().map(failure -> failure.place.name()).toList();
            // The other concerns of a cluster's result are the members with the fault.
            return failing.containsAll(concerns.isEmpty() ? List.of(place.name()) : concerns);
        }
    }

    static boolean isOffered(Finding finding) {
        return finding.status() == Finding.Status.FAIL && whyNotOffered(finding).isEmpty();
    }

    private static Optional<String> whyNotOffered(Finding finding) {
        if (finding.undetermined()) {
            return Optional.of("the result is unknown");
        }
        if (finding.severity() == Severity.CRITICAL) {
            return Optional.of("critical");
        }
        if (finding.fixable()) {
            return Optional.of("holdfast fix resolves it");
        }
        if (finding.check().equals("config.drift")) {
            return Optional.of("holdfast approve accepts intended changes");
        }
        return Subjects.changeByThemselves(finding.check())
                ? Optional.of("a waiver also covers future faults")
                : Optional.empty();
    }

    /** Lists the failures that are offered, and returns the chosen ones and their consequences, each by check. */
    List<List<Found>> choose() {
        List<List<Found>> offered = byCheck(one -> isOffered(one.finding()));
        if (offered.isEmpty()) {
            return List.of();
        }
        print("", "Open failures. A waiver accepts the present faults, and repairs nothing.");
        for (int i = 0; i < offered.size(); i++) {
            show(i + 1, offered.get(i));
        }
        List<List<Found>> selected = prompts.optional(
                        "Accept which (numbers such as 1,3, or 'all')",
                        Optional.empty(),
                        answer -> selected(answer, offered))
                .orElse(List.of());
        Set<List<Found>> chosen = new LinkedHashSet<>();
        for (List<Found> same : selected) {
            chosen.add(same);
            chosen.addAll(consequences(same));
        }
        return List.copyOf(chosen);
    }

    /** Returns the results that are unknown only because of these failures, by check. */
    private List<List<Found>> consequences(List<Found> same) {
        return byCheck(one -> one.isCausedBy(same));
    }

    private void show(int number, List<Found> same) {
        List<Finding> findings = same.stream().map(Found::finding).toList();
        Headlines headlines =
                new Headlines(registry.find(check(same)).orElseThrow().definition());
        print(
                "%3d  ".formatted(number),
                "%s: %s".formatted(findings.getFirst().severity().label(), headlines.of(findings)));
        Map<String, List<Found>> byMessage = same.stream()
                .collect(
                        Collectors.groupingBy(one -> one.finding().message(), LinkedHashMap::new, Collectors.toList()));
        // The number accepts all of these, so none is omitted.
        byMessage.forEach((message, found) -> print("     ", where(found) + ": " + message));
        consequences(same)
                .forEach(found ->
                        print("     ", where(found) + ": unknown because of this failure, and accepted with it"));
    }

    private static List<List<Found>> selected(String answer, List<List<Found>> offered) {
        if (answer.equalsIgnoreCase("all")) {
            return offered;
        }
        return Stream.of(answer.split("[\\s,]+"))
                .map(word -> {
                    if (!word.matches("[1-9]\\d{0,3}") || Integer.parseInt(word) > offered.size()) {
                        throw new UsageError("type numbers from 1 to %d, 'all' or 'none'".formatted(offered.size()));
                    }
                    return offered.get(Integer.parseInt(word) - 1);
                })
                .toList();
    }

    /** Lists the results that must be named explicitly, and returns their checks. */
    List<String> showOthers() {
        List<List<Found>> others = byCheck(one -> !isOffered(one.finding()) && !isOfferedWithItsCause(one));
        if (!others.isEmpty()) {
            print("", "Still open, because this list does not offer them:");
        }
        others.forEach(same -> print(
                "  ",
                "%s: %s"
                        .formatted(
                                where(same),
                                whyNotOffered(same.getFirst().finding()).orElseThrow())));
        return others.stream().map(OpenFailures::check).toList();
    }

    private boolean isOfferedWithItsCause(Found result) {
        return byCheck(one -> isOffered(one.finding())).stream().anyMatch(result::isCausedBy);
    }

    /** The worst come first. */
    private List<List<Found>> byCheck(Predicate<Found> wanted) {
        return List.copyOf(open.stream()
                .filter(wanted)
                .sorted(Comparator.comparing((Found one) -> one.finding().severity())
                        .reversed())
                .collect(Collectors.groupingBy(one -> one.finding().check(), LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    static String check(List<Found> same) {
        return same.getFirst().finding().check();
    }

    private static String where(List<Found> same) {
        return check(same) + " on "
                + Plural.list(same.stream().map(one -> one.place().name()).toList(), 10);
    }

    private void print(String prefix, String text) {
        prompts.terminal().out().wrapped(prefix, text);
    }
}
