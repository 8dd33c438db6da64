package holdfast.output.schedule;

import holdfast.base.text.Digests;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whether a unit file was written by holdfast and is unmodified. Its last line holds the digest of all preceding lines.
 */
public enum UnitFile {
    /** Written by holdfast and unmodified. */
    UNMODIFIED,
    /** Written by holdfast and modified since. */
    CHANGED,
    /** Not written by holdfast. */
    FOREIGN;

    private static final String BEGIN = "# Written by holdfast: ";
    private static final Pattern SEAL = Pattern.compile("# holdfast sha256 ([0-9a-f]{64})\n\\z");

    /** Appends the digest line. */
    public static String withDigest(String text) {
        return text + "# holdfast sha256 %s\n".formatted(Digests.sha256(text));
    }

    /** Classifies the contents of a unit file. */
    public static UnitFile of(String text) {
        if (!text.startsWith(BEGIN)) {
            return FOREIGN;
        }
        Matcher seal = SEAL.matcher(text);
        return seal.find() && Digests.sha256(text.substring(0, seal.start())).equals(seal.group(1))
                ? UNMODIFIED
                : CHANGED;
    }
}
