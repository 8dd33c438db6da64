package holdfast.base.text;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A public key that a file is encrypted to.
 *
 * @param text an age recipient ({@code age1…}) or a GPG key fingerprint
 */
public record Recipient(String text) implements Printable {

    private static final Pattern VALID = Pattern.compile("(?!age1(?:tag)?pq1)age1[a-z0-9]{20,200}|[0-9A-F]{40}");

    /** Creates a key that the nodes can use. age 1.4 needs the option for that, and versions before 1.3 reject it. */
    public static final String CREATE_AGE_KEY =
            "age-keygen $(age-keygen -h 2>&1 | grep -q -e -pq && echo -pq=false) -o ~/holdfast-backup.key";

    /** Why a {@linkplain #isPostQuantum post-quantum key} is refused. */
    public static final String POST_QUANTUM =
            "this is a post-quantum key, which needs age 1.3, and Proxmox VE 8 and 9 have an older version";

    /**
     * Validates the text.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public Recipient {
        if (!VALID.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "not a valid age public key or GPG key fingerprint: " + Clean.line(text, TextSize.NAME));
        }
    }

    public static Optional<Recipient> parse(String text) {
        return VALID.matcher(text).matches() ? Optional.of(new Recipient(text)) : Optional.empty();
    }

    /** Whether the text is a post-quantum public key of age, which the nodes cannot use. */
    public static boolean isPostQuantum(String text) {
        return text.startsWith("age1pq1") || text.startsWith("age1tagpq1");
    }

    /** Whether this is an age key rather than a GPG key. */
    public boolean isAgeKey() {
        return text.startsWith("age1");
    }
}
