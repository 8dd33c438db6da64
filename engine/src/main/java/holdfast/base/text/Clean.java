package holdfast.base.text;

/**
 * Sanitizes text from a node for display. Nodes are untrusted: their output could move the cursor, change the terminal
 * title or reverse the text direction (as in CVE-2021-42574).
 */
public final class Clean {

    /** Latin, Greek, Cyrillic and Armenian precede Hebrew in Unicode and do not use joiners. */
    private static final int FIRST_JOINED = 0x590;

    private Clean() {}

    /** Sanitizes text to one line. Control and formatting characters become visible escapes such as {@code \x1b}. */
    public static String line(String text) {
        return clean(text, false);
    }

    /** Like {@link #line}, but preserves newlines and tabs. */
    public static String block(String text) {
        return clean(text, true);
    }

    /** Like {@link #block(String)}, for the first {@code limit} characters and an ellipsis. */
    public static String block(String text, int limit) {
        if (text.length() <= limit) {
            return block(text);
        }
        boolean between = limit > 0 && Character.isHighSurrogate(text.charAt(limit - 1));
        return block(text.substring(0, between ? limit - 1 : limit)) + "…";
    }

    /** Like {@link #line}, but preserves tabs, which only move the cursor forward. */
    public static String tabbedLine(String text) {
        return block(text).replace("\n", "\\x0a");
    }

    /** Like {@link #line}, truncated to {@code limit} characters with an ellipsis. */
    public static String line(String text, int limit) {
        String cleaned = line(text.length() > 4 * limit ? text.substring(0, 4 * limit) : text);
        if (cleaned.length() <= limit) {
            return cleaned;
        }
        int end = Math.max(0, limit - 1);
        boolean between = end > 0 && Character.isHighSurrogate(cleaned.charAt(end - 1));
        return cleaned.substring(0, between ? end - 1 : end) + "…";
    }

    /** Like {@link #line(String, int)}, and also escapes the spaces and quotes that only look like the ASCII ones. */
    public static String unambiguousLine(String text, int limit) {
        StringBuilder out = new StringBuilder();
        for (int point : line(text, limit).codePoints().toArray()) {
            out.append(isLookAlike(point) ? escape(point) : Character.toString(point));
        }
        return out.toString();
    }

    /** Whether a name starts or ends with a character that is invisible, or that only looks like a space. */
    public static boolean hasHiddenPadding(String name) {
        return !name.isEmpty() && (isHidden(name.codePointAt(0)) || isHidden(name.codePointBefore(name.length())));
    }

    /** Whether a character is invisible, or only looks like a space. */
    public static boolean isHidden(int point) {
        return point != ' ' && (Character.isSpaceChar(point) || Character.getType(point) == Character.FORMAT);
    }

    private static boolean isLookAlike(int point) {
        return switch (Character.getType(point)) {
            case Character.SPACE_SEPARATOR -> point != ' ';
            case Character.INITIAL_QUOTE_PUNCTUATION, Character.FINAL_QUOTE_PUNCTUATION -> true;
            default -> false;
        };
    }

    private static String escape(int point) {
        return point < 0x100 ? "\\x%02x".formatted(point) : "\\u{%x}".formatted(point);
    }

    private static String clean(String text, boolean severalLines) {
        if (isPrintableAscii(text)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        int next;
        for (int at = 0; at < text.length(); at = next) {
            int point = text.codePointAt(at);
            next = at + Character.charCount(point);
            if ((severalLines && (point == '\n' || point == '\t')) || isHarmless(point) || isSpelling(text, at)) {
                out.appendCodePoint(point);
            } else {
                out.append(escape(point));
            }
        }
        return out.toString();
    }

    private static boolean isPrintableAscii(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) < ' ' || text.charAt(at) > '~') {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a zero-width joiner or non-joiner is needed here, as in Persian, Hindi and emoji. Between other letters
     * it would only make different names look identical.
     */
    private static boolean isSpelling(String text, int at) {
        char joiner = text.charAt(at);
        return (joiner == '\u200c' || joiner == '\u200d')
                && at > 0
                && at + 1 < text.length()
                && isJoined(text.codePointBefore(at))
                && isJoined(text.codePointAt(at + 1));
    }

    private static boolean isJoined(int point) {
        return point >= FIRST_JOINED && isHarmless(point);
    }

    private static boolean isHarmless(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
