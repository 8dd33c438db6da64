package holdfast.output.report;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed check reference: the source of a requirement and the location within it. Controls come only from
 * framework files.
 *
 * @param kind the type of source
 * @param name the source, such as {@code Proxmox VE Administration Guide}, or a collective name such as for manual pages
 * @param section the location, such as {@code User Management, API Tokens}; empty for the entire
 *     source
 */
public record Reference(Kind kind, String name, String section) {

    /** The type of source, most formal first. */
    public enum Kind {
        /** A guide, by chapter. */
        GUIDE,
        /** Manual pages such as {@code sshd_config(5)}, grouped under one name. */
        MANUAL,
        /** Proxmox VE source code, grouped under one name. */
        SOURCE,
        /** holdfast policy keys, grouped under one name. */
        POLICY,
        /** Any other source, grouped under one name. */
        OTHER;

        /** Returns the name used in reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Pattern MANUAL_PAGE = Pattern.compile("[A-Za-z0-9_.:+-]+\\(\\d[a-z]*\\).*");

    /** A Proxmox VE source package, followed by a path or a comment. */
    private static final Pattern PACKAGE = Pattern.compile("(?:pve|proxmox|libpve|qemu)-[a-z0-9-]+[ :].*");

    private static final Pattern KEY = Pattern.compile("policy (\\S.*)");

    /** A guide, followed by a comma and a chapter, or by a chapter's number. */
    private static final Pattern CHAPTER =
            Pattern.compile("(\\S[^,]*?(?:Guide|Manual|Handbook|Documentation))(?:, | (?=\\d[\\d.]*$))(\\S.*)");

    private static final Pattern BOOK = Pattern.compile("\\S.*(?:Guide|Manual|Handbook|Documentation)");

    /** Parses a reference. The result always has a name. */
    public static Reference of(String reference) {
        String text = reference.strip();
        if (text.indexOf('\n') >= 0 || text.isEmpty()) {
            return new Reference(Kind.OTHER, "Other sources", text);
        }
        if (MANUAL_PAGE.matcher(text).matches()) {
            return new Reference(Kind.MANUAL, "Manual pages", text);
        }
        if (PACKAGE.matcher(text).matches()) {
            return new Reference(Kind.SOURCE, "Proxmox VE source code", text);
        }
        Matcher key = KEY.matcher(text);
        if (key.matches()) {
            return new Reference(Kind.POLICY, "Policy settings", key.group(1));
        }
        Matcher chapter = CHAPTER.matcher(text);
        if (chapter.matches()) {
            return new Reference(Kind.GUIDE, chapter.group(1), chapter.group(2));
        }
        return BOOK.matcher(text).matches()
                ? new Reference(Kind.GUIDE, text, "")
                : new Reference(Kind.OTHER, "Other sources", text);
    }

    /** Compares sections in natural order: 5.2 before 5.10, and numbers before words. */
    public static int compareSections(String one, String other) {
        String[] left = one.split("(?<=\\d)(?=\\D)|(?<=\\D)(?=\\d)", -1);
        String[] right = other.split("(?<=\\d)(?=\\D)|(?<=\\D)(?=\\d)", -1);
        for (int i = 0; i < Math.min(left.length, right.length); i++) {
            int order = part(left[i], right[i]);
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.length, right.length);
    }

    private static int part(String one, String other) {
        boolean digits = number(one);
        if (digits != number(other)) {
            return digits ? -1 : 1;
        }
        if (!digits) {
            return one.compareTo(other);
        }
        String left = one.replaceFirst("^0+(?=.)", "");
        String right = other.replaceFirst("^0+(?=.)", "");
        return left.length() != right.length() ? Integer.compare(left.length(), right.length()) : left.compareTo(right);
    }

    private static boolean number(String part) {
        return !part.isEmpty() && part.chars().allMatch(digit -> digit >= '0' && digit <= '9');
    }
}
