package holdfast.audit.result;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Digests;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Identifies a finding across runs, independently of its wording and measurements.
 *
 * <p>A fingerprint has 32 hexadecimal digits: seven for the version, one for the severity, and 24 for a digest of the
 * status and the finding's keys and values. Version 1 was a plain digest of the wording.
 */
public final class Fingerprint {

    /** Increase this when a check changes its keys or the format of their values. It stays below 256. */
    private static final int VERSION = 2;

    private static final String PADDING = "00000";
    private static final int SEVERITY_DIGIT = 7;

    /** The index in this list is the stored digit. */
    private static final List<Severity> SEVERITIES =
            List.of(Severity.LOW, Severity.MEDIUM, Severity.HIGH, Severity.CRITICAL);

    private Fingerprint() {}

    /** The fingerprint of a result with these {@code key=value} entries. Their order and duplicates do not matter. */
    public static String of(Finding.Status status, Severity severity, Collection<String> identity) {
        String entries = FaultId.unqualified(identity).stream()
                .distinct()
                .sorted()
                .map(entry -> entry.length() + ":" + entry)
                .collect(Collectors.joining());
        return "%s%02x%x%s"
                .formatted(
                        PADDING,
                        VERSION,
                        SEVERITIES.indexOf(severity),
                        Digests.sha256(status.label() + "\n" + entries).substring(0, 24));
    }

    /** The fingerprint of one finding that is merged from several. It is in version 1 if one of the parts is. */
    static String ofParts(Finding.Status status, Severity severity, List<String> parts) {
        return parts.stream().allMatch(Fingerprint::isCurrent)
                ? of(status, severity, parts)
                : ofWording(status, severity, parts.stream().sorted().collect(Collectors.joining(" ")));
    }

    /** A fingerprint in version 1, which is comparable only with others of that version. */
    public static String ofWording(Finding.Status status, Severity severity, String text) {
        return Digests.sha256(status.label() + "\n" + severity.label() + "\n" + text)
                .substring(0, 32);
    }

    private static boolean isCurrent(String fingerprint) {
        return version(fingerprint).equals("%02x".formatted(VERSION));
    }

    /** Whether both fingerprints have the same version. If not, only status and severity can be compared. */
    public static boolean areComparable(String one, String other) {
        return version(one).equals(version(other));
    }

    /** The severity of the finding; empty for version 1, which does not contain it. */
    public static Optional<Severity> severity(String fingerprint) {
        int digit = isVersioned(fingerprint) ? Character.digit(fingerprint.charAt(SEVERITY_DIGIT), 16) : -1;
        return digit >= 0 && digit < SEVERITIES.size() ? Optional.of(SEVERITIES.get(digit)) : Optional.empty();
    }

    private static String version(String fingerprint) {
        return isVersioned(fingerprint) ? fingerprint.substring(PADDING.length(), SEVERITY_DIGIT) : "01";
    }

    private static boolean isVersioned(String fingerprint) {
        return fingerprint.length() == 32 && fingerprint.startsWith(PADDING);
    }
}
