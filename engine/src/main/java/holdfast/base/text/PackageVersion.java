package holdfast.base.text;

import java.util.Comparator;

/** Debian version ordering (deb-version(7)), also used for kernels. */
public final class PackageVersion {

    /** Oldest first. */
    public static final Comparator<String> ORDER = PackageVersion::compare;

    private PackageVersion() {}

    private static int compare(String one, String other) {
        int epochs = numbers(epoch(one), epoch(other));
        if (epochs != 0) {
            return epochs;
        }
        String left = one.substring(one.indexOf(':') + 1);
        String right = other.substring(other.indexOf(':') + 1);
        int upstream = parts(left.substring(0, revision(left)), right.substring(0, revision(right)));
        return upstream != 0 ? upstream : parts(left.substring(revision(left)), right.substring(revision(right)));
    }

    private static String epoch(String version) {
        return version.substring(0, Math.max(0, version.indexOf(':')));
    }

    private static int revision(String version) {
        int hyphen = version.lastIndexOf('-');
        return hyphen < 0 ? version.length() : hyphen;
    }

    /** Compares alternating runs of non-digits, by character, and digits, by value. */
    private static int parts(String one, String other) {
        int i = 0;
        int j = 0;
        while (i < one.length() || j < other.length()) {
            while (isOther(one, i) || isOther(other, j)) {
                int difference = rank(one, i) - rank(other, j);
                if (difference != 0) {
                    return difference;
                }
                i++;
                j++;
            }
            int left = i;
            int right = j;
            while (isDigit(one, i)) {
                i++;
            }
            while (isDigit(other, j)) {
                j++;
            }
            int difference = numbers(one.substring(left, i), other.substring(right, j));
            if (difference != 0) {
                return difference;
            }
        }
        return 0;
    }

    private static int numbers(String one, String other) {
        String left = one.replaceFirst("^0+", "");
        String right = other.replaceFirst("^0+", "");
        return left.length() != right.length() ? left.length() - right.length() : left.compareTo(right);
    }

    private static boolean isDigit(String text, int at) {
        return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
    }

    private static boolean isOther(String text, int at) {
        return at < text.length() && !isDigit(text, at);
    }

    /** A tilde sorts before the end of the string, and letters sort before other characters. */
    private static int rank(String text, int at) {
        if (!isOther(text, at)) {
            return 0;
        }
        char here = text.charAt(at);
        return here == '~' ? -1 : Character.isLetter(here) ? here : here + 256;
    }
}
