package holdfast.result;

import holdfast.change.Remedy;
import holdfast.check.Severity;
import holdfast.policy.Waiver;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A verdict on a node or cluster, as reports show it.
 *
 * @param check the check's id
 * @param title what the check wants
 * @param severity how much a failure matters
 * @param status what came out
 * @param message one sentence
 * @param expected what the policy wants; empty unless failed
 * @param actual what the node does; empty unless failed
 * @param evidence what was read
 * @param advice steps that mend it
 * @param snippet the file that mends it, rendered; part of the advice
 * @param remedy what a fix would do about it; kept where one is planned
 * @param waiver who accepted the failure: still valid when waived, expired when it fails all the same
 * @param fixable whether {@code holdfast fix} can mend it
 * @param fingerprint identifies the result across runs; see {@link Fingerprint}
 */
public record Finding(
        String check,
        String title,
        Severity severity,
        Status status,
        String message,
        String expected,
        String actual,
        List<String> evidence,
        List<String> advice,
        Optional<RenderedFile> snippet,
        Optional<Remedy> remedy,
        Optional<Waiver> waiver,
        boolean fixable,
        String fingerprint) {

    private static final Pattern MEASUREMENT = Pattern.compile(" \\(as of [^)]*\\)|[-+]?\\b\\d[\\d.]*");

    public Finding {
        evidence = List.copyOf(evidence);
        advice = List.copyOf(advice);
    }

    /**
     * A key for grouping the findings of one check within a run. The fingerprint of a result other than a failure has
     * no values, so its message is added, without numbers and without the time of cached output.
     */
    public String groupingKey() {
        return failing() && !undetermined()
                ? fingerprint
                : fingerprint + MEASUREMENT.matcher(message).replaceAll("");
    }

    /** The same with another remedy. */
    public Finding withRemedy(Remedy other) {
        return new Finding(
                check,
                title,
                severity,
                status,
                message,
                expected,
                actual,
                evidence,
                advice,
                snippet,
                Optional.of(other),
                waiver,
                other instanceof Remedy.Steps,
                fingerprint);
    }

    /** Whether it fails or is waived. */
    public boolean failing() {
        return status == Status.FAIL || status == Status.WAIVED;
    }

    /** Starts the message of a waived finding whose result was unknown. */
    public static final String UNKNOWN_PREFIX = "unknown: ";

    /** Whether the check's own result is unknown, waived or not. */
    public boolean undetermined() {
        return status == Status.UNKNOWN || (status == Status.WAIVED && message.startsWith(UNKNOWN_PREFIX));
    }

    /** Whether somebody had accepted it until a day that has passed. */
    public boolean waiverExpired() {
        return status == Status.FAIL && waiver.isPresent();
    }

    /** All files that the advice asks to write. */
    public List<RenderedFile> files() {
        return snippet.stream()
                .flatMap(first -> Stream.concat(Stream.of(first), first.others().stream()))
                .toList();
    }

    /**
     * A file as it would stand on the node.
     *
     * @param others the other files of the same fix
     */
    public record RenderedFile(String path, String content, List<RenderedFile> others) {
        public RenderedFile {
            others = List.copyOf(others);
        }

        public RenderedFile(String path, String content) {
            this(path, content, List.of());
        }

        /** The first of these files, with the rest as its {@link #others}. */
        public static Optional<RenderedFile> of(List<RenderedFile> files) {
            return files.stream()
                    .findFirst()
                    .map(first -> new RenderedFile(first.path(), first.content(), files.subList(1, files.size())));
        }
    }

    /** What came out of a check. */
    public enum Status {
        PASS,
        FAIL,
        SKIP,
        UNKNOWN,
        WAIVED;

        /** As reports spell it. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
