package holdfast.audit.result;

import holdfast.audit.check.SkipReason;
import holdfast.model.policy.Waiver;
import java.util.List;
import java.util.Optional;

/**
 * Why a finding has its status, as data. Use it instead of the finding's message.
 *
 * @param reason why the check was skipped, or why its pass is no evidence
 * @param exemption the policy key and values that a pass or skip depends on
 * @param subjects the faults of a failure, or {@link Waiver#UNKNOWN} for a waived unknown result
 * @param details the other values that identify a failure, such as a limit or an expiry date, or that qualify a pass
 * @param waivers the valid waivers that cover at least one of the subjects
 * @param gap the data that a result other than a failure lacks
 * @param isRecorded false if the run did not record its basis. The reason, the exemption and the gap are then derived
 *     from the message, and the faults of a failure are not known
 */
public record Basis(
        Optional<SkipReason> reason,
        Optional<String> exemption,
        List<String> subjects,
        List<String> details,
        List<Waiver> waivers,
        DataGap gap,
        boolean isRecorded) {

    public static final Basis NONE = empty(/* isRecorded= */ true);
    public static final Basis NOT_RECORDED = empty(/* isRecorded= */ false);

    public Basis {
        subjects = List.copyOf(subjects);
        details = List.copyOf(details);
        waivers = List.copyOf(waivers);
    }

    private static Basis empty(boolean isRecorded) {
        return new Basis(Optional.empty(), Optional.empty(), List.of(), List.of(), List.of(), DataGap.NONE, isRecorded);
    }

    public Basis with(DataGap other) {
        return other.equals(gap) ? this : new Basis(reason, exemption, subjects, details, waivers, other, isRecorded);
    }

    public Basis withDetails(List<String> values) {
        return values.equals(details) ? this : new Basis(reason, exemption, subjects, values, waivers, gap, isRecorded);
    }

    /** The basis of a pass or a skip. */
    public static Basis of(Optional<SkipReason> reason, Optional<String> exemption) {
        return reason.isEmpty() && exemption.isEmpty()
                ? NONE
                : new Basis(reason, exemption, List.of(), List.of(), List.of(), DataGap.NONE, /* isRecorded= */ true);
    }

    /** The basis of a failure, or of a waived unknown result. */
    public static Basis of(List<String> subjects, List<String> details, List<Waiver> waivers) {
        return new Basis(
                Optional.empty(), Optional.empty(), subjects, details, waivers, DataGap.NONE, /* isRecorded= */ true);
    }

    /** Whether this is the basis of a failure whose faults were recorded. */
    public boolean hasFaults() {
        return isRecorded && !subjects.isEmpty();
    }

    /** The subjects that no waiver covers. */
    public List<String> open() {
        return subjects.stream()
                .filter(subject ->
                        waivers.stream().noneMatch(waiver -> waiver.isForOffline() || waiver.covers(subject)))
                .toList();
    }
}
