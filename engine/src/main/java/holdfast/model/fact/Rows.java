package holdfast.model.fact;

import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code fact-rows.pl}: rows of fields for each subject. */
public final class Rows {

    private static final char ROW = '\t';
    private static final char REASON = '!';

    /** The lines of each subject, still escaped: its rows, or the reason why it has none. */
    private final Map<String, String> bySubject;

    private Rows(Map<String, String> bySubject) {
        this.bySubject = bySubject;
    }

    /**
     * Parses the output. A subject without its end marker is left out.
     *
     * @throws IllegalArgumentException if a line does not belong to the format
     */
    public static Rows parse(String text) {
        Map<String, String> found = new HashMap<>();
        String subject = null;
        int rows = 0;
        for (int start = 0, end; (end = text.indexOf('\n', start)) >= 0; start = end + 1) {
            char mark = text.charAt(start);
            if (subject == null && mark == '>') {
                subject = unescape(text.substring(start + 1, end));
                rows = end + 1;
            } else if (subject != null && (mark == REASON || (mark == '=' && end == start + 1))) {
                found.put(subject, mark == REASON ? text.substring(start, end) : text.substring(rows, start));
                subject = null;
            } else if (subject == null || mark != ROW) {
                throw new IllegalArgumentException("unrecognized line: " + text.substring(start, end));
            }
        }
        return new Rows(found);
    }

    /** Returns the rows of a subject, or why it could not be read. */
    public Reading<List<List<String>>> of(String subject) {
        String text = bySubject.get(subject);
        if (text == null) {
            return new Reading.Unknown<>("it is missing from the node's output");
        }
        if (!text.isEmpty() && text.charAt(0) == REASON) {
            return new Reading.Unknown<>(unescape(text.substring(1)));
        }
        List<List<String>> rows = new ArrayList<>();
        for (int start = 0, end; (end = text.indexOf('\n', start)) >= 0; start = end + 1) {
            rows.add(fields(text.substring(start + 1, end)));
        }
        return Reading.known(rows);
    }

    /** Returns the part of the output that covers these subjects. */
    public Rows only(List<String> subjects) {
        Map<String, String> part = HashMap.newHashMap(subjects.size());
        for (String subject : subjects) {
            String text = bySubject.get(subject);
            if (text != null) {
                part.put(subject, text);
            }
        }
        return new Rows(part);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Rows that && bySubject.equals(that.bySubject);
    }

    @Override
    public int hashCode() {
        return bySubject.hashCode();
    }

    private static List<String> fields(String line) {
        String[] fields = line.split("\t", -1);
        for (int i = 0; i < fields.length; i++) {
            fields[i] = unescape(fields[i]);
        }
        return List.of(fields);
    }

    private static String unescape(String field) {
        if (field.indexOf('\\') < 0) {
            return field;
        }
        StringBuilder text = new StringBuilder(field.length());
        boolean escaped = false;
        for (int at = 0; at < field.length(); at++) {
            char next = field.charAt(at);
            if (escaped) {
                text.append(next == 'n' ? '\n' : next == 't' ? '\t' : next);
            } else if (next != '\\') {
                text.append(next);
            }
            escaped = !escaped && next == '\\';
        }
        return text.toString();
    }
}
