package holdfast.inventory;

import java.util.ArrayList;
import java.util.List;

/** Splits a line into words as Python's shlex does, which Ansible uses: quotes, backslashes, {@code #} comments. */
public final class Words {

    /**
     * A word and its position.
     *
     * @param column 0-based
     */
    record Word(String text, int column) {}

    private Words() {}

    /**
     * Splits a line.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    static List<Word> split(String line) {
        return split(line, true);
    }

    /**
     * Splits command arguments, where {@code #} does not start a comment.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static List<String> arguments(String text) {
        return split(text, false).stream().map(Word::text).toList();
    }

    private static List<Word> split(String line, boolean comments) {
        List<Word> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        int start = -1;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '#' && comments) {
                break;
            }
            if (Character.isWhitespace(c)) {
                if (start >= 0) {
                    words.add(new Word(word.toString(), start));
                    word.setLength(0);
                    start = -1;
                }
                continue;
            }
            start = start < 0 ? i : start;
            if (c == '\\') {
                if (++i == line.length()) {
                    throw new IllegalArgumentException("the line ends with a stray backslash");
                }
                word.append(line.charAt(i));
            } else if (c == '\'' || c == '"') {
                int end = i + 1;
                while (end < line.length() && line.charAt(end) != c) {
                    if (c == '"'
                            && line.charAt(end) == '\\'
                            && end + 1 < line.length()
                            && (line.charAt(end + 1) == '"' || line.charAt(end + 1) == '\\')) {
                        end++;
                    }
                    word.append(line.charAt(end++));
                }
                if (end >= line.length()) {
                    throw new IllegalArgumentException("missing closing quote (" + c + ") on this line");
                }
                i = end;
            } else {
                word.append(c);
            }
        }
        if (start >= 0) {
            words.add(new Word(word.toString(), start));
        }
        return words;
    }
}
