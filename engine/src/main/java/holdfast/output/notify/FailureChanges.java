package holdfast.output.notify;

import holdfast.audit.check.Severity;
import holdfast.audit.result.FaultChange;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.Run;
import holdfast.base.text.Plural;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a failure with its notified state. */
final class FailureChanges {

    private final Optional<Run> baseline;
    private final Supplier<Optional<Run>> previous;
    private @Nullable List<Run> runs;

    FailureChanges(Optional<Run> baseline, Supplier<Optional<Run>> previous) {
        this.baseline = baseline;
        this.previous = previous;
    }

    /** Across fingerprint versions, a failure has changed only if its severity is known to differ. */
    boolean hasChanged(AlertCondition now, String former) {
        String before = FailureState.fingerprint(former);
        String after = FailureState.fingerprint(now.state());
        return Fingerprint.areComparable(before, after)
                ? !before.equals(after) || (!former.equals(now.state()) && isFurther(change(now, former)))
                : otherSeverity(now, former).isPresent();
    }

    Notification.Detail detail(AlertCondition now, String former) {
        FaultChange change = change(now, former);
        if (!change.isKnown()
                || isFurther(change)
                || otherSeverity(now, former)
                        .filter(old -> old.compareTo(now.severity().orElse(old)) < 0)
                        .isPresent()) {
            return Notification.Detail.NONE;
        }
        return change.isImprovement() ? Notification.Detail.IMPROVED : Notification.Detail.SAME_FAULTS;
    }

    /** Returns the old and the new values, followed by the message. */
    String describe(AlertCondition now, String former) {
        // Its faults are digests of files, while its message says what has changed.
        if (now.check().equals(ConfigEvents.CHECK)) {
            return now.message();
        }
        FaultChange change = change(now, former);
        String values = change.isKnown()
                ? change.describe()
                : FailureState.message(former)
                        .filter(old -> !old.equals(now.message()))
                        .map("was: "::concat)
                        .orElse("the earlier values were not recorded");
        return Stream.of(
                        otherSeverity(now, former)
                                .map(old -> "the severity was " + old.label())
                                .orElse(""),
                        values,
                        "result: " + now.message())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /**
     * Names the faults that have appeared under a waiver of the entire check.
     *
     * @param notified the state that the channel has for this check, if any
     */
    Optional<String> underWaiver(AlertCondition now, Optional<String> notified) {
        return notified.or(() ->
                        lastSeen(now).map(old -> old.failing() && !old.undetermined() ? FailureState.of(old) : ""))
                .flatMap(former -> {
                    FaultChange change = change(now, former);
                    if (!former.isEmpty() && !change.isKnown()) {
                        return hasChanged(now, former) ? Optional.of(describe(now, former)) : Optional.empty();
                    }
                    return Optional.of(change.added())
                            .filter(added -> !added.isEmpty())
                            .map(added -> "%s; result: %s".formatted(Plural.list(added, 5), now.message()));
                });
    }

    private static boolean isFurther(FaultChange change) {
        return change.hasNewFault() || change.hasRecurred();
    }

    private static FaultChange change(AlertCondition now, String former) {
        return new FaultChange(FailureState.basis(former), FailureState.basis(now.state()));
    }

    private static Optional<Severity> otherSeverity(AlertCondition now, String former) {
        return FailureState.severity(former).filter(old -> old != now.severity().orElse(old));
    }

    /** A node that could not be read shows nothing about its faults. */
    private Optional<Finding> lastSeen(AlertCondition now) {
        return runs().reversed().stream()
                .flatMap(run -> AlertCondition.findings(run, now.subject()))
                .filter(finding -> finding.check().equals(now.check()) && finding.status() != Finding.Status.UNKNOWN)
                .findFirst();
    }

    /** Returns the latest earlier run's fault or unknown result for this cluster's check, unless that run read other members. */
    Optional<Finding> foundOnSameMembers(AlertCondition.Key key, Run run) {
        if (runs().isEmpty()) {
            return Optional.empty();
        }
        Run former = runs().getLast();
        if (!members(key.subject(), run).containsAll(members(key.subject(), former))) {
            return Optional.empty();
        }
        return AlertCondition.findings(former, key.subject())
                .filter(finding -> finding.check().equals(key.check()) && !former.lacksOfflineMember(finding))
                .filter(finding -> finding.failing() || finding.undetermined())
                .findFirst();
    }

    private static List<String> members(AlertCondition.Scope subject, Run run) {
        return run.clusters().stream()
                .filter(cluster -> subject.equals(AlertCondition.subject(cluster, run)))
                .flatMap(cluster -> cluster.members().stream())
                .toList();
    }

    private List<Run> runs() {
        if (runs == null) {
            runs = Stream.concat(baseline.stream(), previous.get().stream()).toList();
        }
        return runs;
    }
}
