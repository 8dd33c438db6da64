package holdfast.output.notify;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.Run;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the severity of a notified failure. A fingerprint in version 1 lacks it, so it is looked up in earlier runs. */
final class FormerSeverities {

    private final Optional<Run> baseline;
    private final Supplier<Optional<Run>> previous;
    private @Nullable Map<String, Severity> byFingerprint;

    FormerSeverities(Optional<Run> baseline, Supplier<Optional<Run>> previous) {
        this.baseline = baseline;
        this.previous = previous;
    }

    Optional<Severity> of(String fingerprint) {
        return Fingerprint.severity(fingerprint)
                .or(() -> Optional.ofNullable(earlierFindings().get(fingerprint)));
    }

    private Map<String, Severity> earlierFindings() {
        if (byFingerprint == null) {
            Map<String, Severity> found = new HashMap<>();
            Stream.concat(baseline.stream(), previous.get().stream())
                    .flatMap(Run::findings)
                    .forEach(finding -> found.put(finding.fingerprint(), finding.severity()));
            byFingerprint = found;
        }
        return byFingerprint;
    }
}
