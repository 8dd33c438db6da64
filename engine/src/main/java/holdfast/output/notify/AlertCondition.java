package holdfast.output.notify;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Subjects;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.model.policy.Waiver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A state after a run that can trigger a notification when it begins, changes or ends.
 *
 * @param kind the type of condition
 * @param subject a node, cluster or waiver
 * @param check the check id; empty if the condition is not about a check
 * @param severity the severity of the finding
 * @param state a value that stays the same while the condition is unchanged
 * @param message one sentence
 */
public record AlertCondition(
        Kind kind, Scope subject, String check, Optional<Severity> severity, String state, String message) {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_SCOPE_LENGTH = 200;

    /** The type of a condition. */
    public enum Kind {
        /** A check fails and is not waived. */
        FAILING,
        /** The faults under a waiver of the entire check. */
        WAIVED,
        /** A check is unknown on a reachable node. */
        UNTOLD,
        /** A node is unreachable. */
        LOST,
        /** A node or cluster exists. */
        PRESENT,
        /** A waiver has expired. */
        WAIVER_EXPIRED,
        /** A waiver that is in use expires within a week. */
        WAIVER_EXPIRING,
        /** The run itself failed. */
        RUN_FAILED,
        /** A maintenance run has completed, or has stopped on a node. */
        MAINTENANCE;

        /** Returns the name used in notices. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The subject of a condition.
     *
     * @param scope {@code node}, {@code cluster}, {@code waiver} or {@code run}
     * @param name the subject's name; empty for a run
     */
    public record Scope(String scope, String name) {

        /** Returns the subject as it appears in messages. */
        public String displayName() {
            return scope.equals("node") || scope.isEmpty() ? name : name.isEmpty() ? scope : scope + " " + name;
        }
    }

    /** Returns the unique key of this condition as a single line of text. */
    public String key() {
        return new Key(kind, subject, check).text();
    }

    /**
     * The unique key of a condition.
     *
     * @param check empty if the condition is not about a check
     */
    public record Key(Kind kind, Scope subject, String check) {

        private static final String SEPARATOR = "\t";

        String text() {
            return String.join(SEPARATOR, kind.label(), subject.scope(), clean(subject.name()), clean(check));
        }

        private static String clean(String text) {
            return text.replaceAll("\\p{Cntrl}", " ");
        }

        /** Parses a key; empty if a newer version wrote it. */
        static Optional<Key> of(String text) {
            String[] parts = text.split(SEPARATOR, -1);
            for (Kind kind : Kind.values()) {
                if (parts.length == 4 && kind.label().equals(parts[0])) {
                    return Optional.of(new Key(kind, new Scope(parts[1], parts[2]), parts[3]));
                }
            }
            return Optional.empty();
        }
    }

    /** The subject of conditions about the run itself. */
    static final Scope RUN = new Scope("run", "");

    /** Returns the condition for a failed run. */
    public static AlertCondition failedRun(String message) {
        return new AlertCondition(Kind.RUN_FAILED, RUN, "", Optional.empty(), Digests.sha256(message), message);
    }

    /** Returns all conditions in a run that may trigger a notification. */
    public static List<AlertCondition> of(Run run) {
        List<AlertCondition> conditions = new ArrayList<>();
        for (NodeResult node : run.nodes()) {
            Scope subject = new Scope("node", node.name());
            conditions.add(present(subject));
            if (node.state() == NodeResult.State.OK) {
                node.findings().forEach(finding -> of(subject, finding, run).ifPresent(conditions::add));
            } else if (node.isMissing()) {
                // The error can vary between runs, so it is not part of the state.
                conditions.add(new AlertCondition(
                        Kind.LOST,
                        subject,
                        "",
                        Optional.empty(),
                        "lost",
                        node.error()
                                .map(error -> "%s: %s".formatted(error.phase().label(), error.message()))
                                .orElse(node.state().label())));
            }
        }
        for (ClusterResult cluster : run.clusters()) {
            Scope subject = subject(cluster, run);
            conditions.add(present(subject));
            cluster.findings().forEach(finding -> of(subject, finding, run).ifPresent(conditions::add));
        }
        for (WaiverReview review : run.waivers()) {
            if (review.state() == WaiverReview.State.EXPIRED) {
                conditions.add(new AlertCondition(
                        Kind.WAIVER_EXPIRED,
                        subject(review.waiver()),
                        "",
                        Optional.empty(),
                        review.waiver().expires().toString(),
                        "granted by %s; %s".formatted(review.waiver().owner(), review.message())));
            }
        }
        conditions.addAll(WaiverReminders.of(run));
        // Of two waivers for the same subject, keep the one that expired last.
        Map<String, AlertCondition> single = new LinkedHashMap<>();
        conditions.forEach(condition -> single.merge(
                condition.key(), condition, (one, other) -> one.state().compareTo(other.state()) >= 0 ? one : other));
        return List.copyOf(single.values());
    }

    /** Identifies a waiver by its check, nodes and subjects, so that a new expiry date does not make it a different waiver. */
    static Scope subject(Waiver waiver) {
        return new Scope(
                "waiver",
                "%s for %s".formatted(waiver.check(), String.join(", ", waiver.nodes()))
                        + (waiver.isEntire() ? "" : " (" + Clean.line(waiver.scope(), STORED_SCOPE_LENGTH) + ")"));
    }

    /** Returns the findings of a subject. */
    static Stream<Finding> findings(Run run, Scope subject) {
        return Stream.concat(
                run.nodes().stream()
                        .filter(node -> subject.equals(new Scope("node", node.name())))
                        .flatMap(node -> node.findings().stream()),
                run.clusters().stream()
                        .filter(cluster -> subject.equals(subject(cluster, run)))
                        .flatMap(cluster -> cluster.findings().stream()));
    }

    /**
     * Identifies a cluster. If several have the same name, the id is added. The result is stored in keys and must not
     * be reworded.
     */
    static Scope subject(ClusterResult cluster, Run run) {
        return subject(cluster, cluster.id(), run);
    }

    /** Returns the subject that a cluster has with one of its IDs. */
    static Scope subject(ClusterResult cluster, Optional<String> certificate, Run run) {
        boolean unique = run.clusters().stream()
                        .filter(other -> other.name().equals(cluster.name()))
                        .count()
                == 1;
        return new Scope(
                "cluster",
                unique
                        ? cluster.name()
                        : "%s (%s)"
                                .formatted(
                                        cluster.name(),
                                        certificate
                                                .map(id -> id.substring(0, Math.min(8, id.length())))
                                                .orElse("its CA could not be read")));
    }

    private static AlertCondition present(Scope subject) {
        return new AlertCondition(Kind.PRESENT, subject, "", Optional.empty(), "present", "");
    }

    private static Optional<AlertCondition> of(Scope subject, Finding finding, Run run) {
        return switch (finding.status()) {
            case FAIL ->
                Optional.of(new AlertCondition(
                        Kind.FAILING,
                        subject,
                        finding.check(),
                        Optional.of(finding.severity()),
                        FailureState.of(finding),
                        finding.message()));
            case UNKNOWN ->
                Optional.of(new AlertCondition(
                        Kind.UNTOLD,
                        subject,
                        finding.check(),
                        Optional.of(finding.severity()),
                        "unknown",
                        finding.message()));
            case WAIVED ->
                finding.basis().waivers().stream()
                        .filter(waiver -> waiver.isEntire() && !finding.undetermined())
                        .filter(waiver -> waiver.subjects().isEmpty() || !Subjects.changeByThemselves(finding.check()))
                        .findFirst()
                        .map(waiver -> new AlertCondition(
                                Kind.WAIVED,
                                subject,
                                finding.check(),
                                Optional.of(finding.severity()),
                                FailureState.of(finding),
                                "%s (the entire check is waived %s)"
                                        .formatted(finding.message(), Waiver.describe(List.of(waiver)))));
            // Remember that there is no fault, so that the first one is reported.
            case PASS, SKIP ->
                run.waivers().stream()
                                .anyMatch(review -> review.waiver().isEntire()
                                        && review.waiver().isAbout(finding.check()))
                        ? Optional.of(
                                new AlertCondition(Kind.WAIVED, subject, finding.check(), Optional.empty(), "", ""))
                        : Optional.empty();
        };
    }
}
