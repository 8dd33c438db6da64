package holdfast.checks.logging;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.base.text.Plural;
import holdfast.model.retention.RetentionSetting;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;

/**
 * What logrotate does with the API access log.
 *
 * @param count the number of old files that are kept; negative for all
 * @param every the days between rotations; 0 if that is less than a day or depends only on the size
 * @param maxAge the days after which old files are deleted; 0 for never
 * @param bySize whether the size can cause a rotation
 */
record AccessLogRotation(
        int count,
        int every,
        int maxAge,
        @FieldFlag(yes = "size", no = "time") boolean bySize) {

    static final String FILE = RetentionSetting.Location.LOGROTATE;

    private record OldFiles(long count, long oldest) {}

    /** Returns empty if the log is never rotated. */
    static Optional<AccessLogRotation> of(KeywordRows rows) {
        return rows.has("never")
                ? Optional.empty()
                : Optional.of(rows.all("rotate", AccessLogRotation.class).getFirst());
    }

    /** The rule, for the evidence of a pass. */
    String observed() {
        return "access log: rotate %d, %s"
                .formatted(count, every > 0 ? "every " + Plural.count(every, "day") : "by size or hourly");
    }

    boolean keepsTooFew(int days) {
        return count == 0 || (count > 0 && every > 0 && (long) count * every < days);
    }

    /**
     * Returns the fault, if any.
     *
     * @param logs has the number of old files, and the time of the oldest
     */
    Optional<FaultMessage> fault(KeywordRows logs, long now, int days) {
        if (keepsTooFew(days) || (maxAge > 0 && maxAge < days)) {
            long kept = keepsTooFew(days) ? (long) count * every : maxAge;
            return Optional.of(new FaultMessage(
                    FaultId.of("access-log-days", kept),
                    "logrotate keeps the API access log for " + Plural.count(kept, "day")));
        }
        return logs.all("rotated", OldFiles.class).stream()
                .filter(files -> (bySize || every == 0) && count > 0 && files.count() >= count)
                .map(files -> now - files.oldest())
                // The oldest file also has the entries from before its rotation.
                .filter(seconds -> seconds < (days - 1L) * 86_400)
                .map(seconds -> new FaultMessage(
                        FaultId.of("access-log-size"),
                        "the oldest file of the API access log was rotated only %s ago"
                                .formatted(JournaldLimits.span(seconds))))
                .findFirst();
    }

    /** Empty if more rotations do not help. */
    List<Change> changes(int days) {
        return keepsTooFew(days) && every > 0 && (maxAge == 0 || maxAge >= days) ? keeping(days) : List.of();
    }

    /** A new node keeps the log for a week, whatever the policy requires. */
    static int atLeastDefault(int days) {
        return Math.max(days, 7);
    }

    boolean keepsTooMany(int days) {
        return every > 0 && !bySize && count > Math.ceilDiv(atLeastDefault(days), every);
    }

    List<Change> keeping(int days) {
        return List.of(
                new Change.EditFile(FILE, new SetCount(Math.ceilDiv(days, every)), false),
                new Change.Validate("logrotate -d " + FILE, "logrotate's configuration"));
    }

    /** Edits Proxmox VE's own stanza, because logrotate rejects a second one for the same log. */
    record SetCount(int count) implements Edit {

        @Override
        public String apply(Optional<String> current) throws EditException {
            return RetentionSetting.ACCESS_LOG_FILES
                    .setIn(current.orElse(""), Integer.toString(count))
                    .orElseThrow(() -> new EditException(
                            "it has no rotate line for the access log; set rotate %d manually", count));
        }

        @Override
        public String purpose() {
            return "set rotate %d for the access log".formatted(count);
        }
    }
}
