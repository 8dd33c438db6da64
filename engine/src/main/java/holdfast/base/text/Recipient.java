package holdfast.base.text;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A public key that a file is encrypted to.
 *
 * @param text an age recipient ({@code age1…}) or a GPG key fingerprint
 */
public record Recipient(String text) implements Printable {

    private static final Pattern VALID = Pattern.compile("age1[a-z0-9]{20,200}|[0-9A-F]{40}");

    /**
     * Validates the text.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public Recipient {
        if (!VALID.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "not a valid age public key or GPG key fingerprint: " + Clean.line(text, 100));
        }
    }

    public static Optional<Recipient> parse(String text) {
        return VALID.matcher(text).matches() ? Optional.of(new Recipient(text)) : Optional.empty();
    }

    /** Whether this is an age key rather than a GPG key. */
    public boolean isAgeKey() {
        return text.startsWith("age1");
    }
}
