package holdfast.base.yaml;

import holdfast.base.problem.SourceLocation;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the text of a parsed value, and cuts it out. The parser records only where a value starts. */
final class YamlSpans {

    private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^']++|'')*+'";
    private static final Pattern QUOTED_OR_COMMENT = Pattern.compile(QUOTED + "|(?<=\\s)#.*");
    private static final Pattern CLOSING_BRACKET = Pattern.compile("(?:[\\s,]|#.*)*+[\\]}]");
    private static final Pattern NEXT_COMMA = Pattern.compile("\\s*+, *+");

    private YamlSpans() {}

    static int start(String text, SourceLocation where) {
        int offset = 0;
        for (int line = 1; line < where.line() && text.indexOf('\n', offset) >= 0; line++) {
            offset = text.indexOf('\n', offset) + 1;
        }
        int rest = text.codePointCount(offset, text.length());
        return text.offsetByCodePoints(offset, Math.clamp(where.column() - 1L, 0, rest));
    }

    /** Returns the offset after a value. It is wrong for one with an anchor or a tag, so an edit must be verified. */
    static int end(String text, Value value) {
        int start = start(text, value.where());
        if (value instanceof Value.Scalar scalar) {
            String words = Pattern.quote(scalar.text()).replaceAll(" +", Matcher.quoteReplacement("\\E\\s+\\Q"));
            return after(Pattern.compile(QUOTED + "|(?:[>|]-\\s+)?" + words), text, start);
        }
        List<Value> children = value instanceof Value.Mapping map
                ? map.entries().values().stream().map(Value.Entry::value).toList()
                : ((Value.Sequence) value).items();
        int last = children.isEmpty() ? Math.min(start + 1, text.length()) : end(text, children.getLast());
        return isFlow(text, value) ? after(CLOSING_BRACKET, text, last) : last;
    }

    static boolean isFlow(String text, Value value) {
        int start = start(text, value.where());
        return text.startsWith("[", start) || text.startsWith("{", start);
    }

    private static int after(Pattern pattern, String text, int start) {
        Matcher matcher = pattern.matcher(text).region(start, text.length());
        return matcher.lookingAt() ? matcher.end() : start;
    }

    /** Removes an item or an entry of a collection in brackets, with one comma. */
    static String cutInFlow(String text, int start, int end) {
        int next = after(NEXT_COMMA, text, end);
        String before = text.substring(0, start);
        return join(next > end ? before : before.replaceFirst(", *\\z", ""), text.substring(next));
    }

    /** Removes an item with its dash, or an entry, from a collection without brackets. Its comments stay. */
    static String cutInBlock(String text, int start, int end) {
        String before = text.substring(0, start).replaceFirst("-\\s+\\z", "");
        int lineStart = before.lastIndexOf('\n') + 1;
        String indent = before.substring(lineStart).isBlank() ? before.substring(lineStart) : "";
        String comments = QUOTED_OR_COMMENT
                .matcher(text.substring(start, end))
                .results()
                .filter(found -> found.group().startsWith("#"))
                .map(comment -> indent + comment.group() + "\n")
                .collect(Collectors.joining());
        return join(
                before.substring(0, lineStart) + comments + before.substring(lineStart),
                text.substring(end).replaceFirst("^ +", ""));
    }

    /** Drops the line between two parts if nothing is left in it. */
    private static String join(String before, String after) {
        int lineStart = before.lastIndexOf('\n') + 1;
        boolean isEmptyLine = before.substring(lineStart).isBlank() && after.startsWith("\n");
        return isEmptyLine ? before.substring(0, lineStart) + after.substring(1) : before + after;
    }
}
