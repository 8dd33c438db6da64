package holdfast.model.retention;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The units of journald's limits (journald.conf(5), systemd.time(7)). */
public enum JournaldUnits {
    SECONDS(Map.of(
            "|s|sec|seconds?", 1.0,
            "m|min|minutes?", 60.0,
            "h|hr|hours?", 3600.0,
            "d|days?", 86_400.0,
            "w|weeks?", 604_800.0,
            "M|months?", 2_629_800.0,
            "y|years?", 31_557_600.0)),
    BYTES(Map.of("B?", 1.0, "K", 0x1p10, "M", 0x1p20, "G", 0x1p30, "T", 0x1p40, "P", 0x1p50));

    private static final Pattern PART = Pattern.compile("(\\d{1,15}(?:\\.\\d+)?)([A-Za-z]*)");

    /** The factor of each pattern of a suffix. */
    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable
    private final Map<String, Double> factors;

    JournaldUnits(Map<String, Double> factors) {
        this.factors = factors;
    }

    /** Returns the sum of a text without spaces, such as {@code 1week2d}; empty if it is not recognized. */
    public Optional<Long> parse(String text) {
        double sum = 0;
        Matcher part = PART.matcher(text);
        for (int at = 0; at < text.length(); at = part.end()) {
            String unit = part.region(at, text.length()).lookingAt() ? part.group(2) : "?";
            Optional<Double> factor = factors.entrySet().stream()
                    .filter(entry -> unit.matches(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst();
            if (factor.isEmpty()) {
                return Optional.empty();
            }
            sum += Double.parseDouble(part.group(1)) * factor.get();
        }
        return Optional.of((long) sum);
    }
}
