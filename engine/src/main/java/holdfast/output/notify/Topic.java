package holdfast.output.notify;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A category of events that a channel can subscribe to. */
public enum Topic {
    /** Any drift: newly failing, changed or fixed checks, and added or removed nodes. */
    DRIFT,
    /** A newly failing critical check. */
    CRITICAL,
    /** A waiver that expires within a week, or has expired. */
    WAIVER,
    /** A run that failed or could not be stored. */
    FAILURE;

    /** Returns the name used in options. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the topic with this label. */
    public static Optional<Topic> of(String label) {
        return Arrays.stream(values())
                .filter(topic -> topic.label().equals(label.strip().toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(Topic::label).toList();
    }
}
