package holdfast.fact;

import holdfast.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The output of {@code rows.pl}: rows of fields for each subject. */
public final class Rows {

    private final Map<String, Reading<List<List<String>>>> bySubject;

    private Rows(Map<String, Reading<List<List<String>>>> bySubject) {
        this.bySubject = bySubject;
    }

    /**
     * Parses the output. A subject without its end marker is left out.
     *
     * @throws IllegalArgumentException if a line does not belong to the format
     */
    public static Rows parse(String text) {
        Map<String, Reading<List<List<String>>>> found = new HashMap<>();
        String subject = null;
        List<List<String>> rows = new ArrayList<>();
        for (int start = 0, end; (end = text.indexOf('\n', start)) >= 0; start = end + 1) {
            char mark = text.charAt(start);
            if (subject == null && mark == '>') {
                subject = unescape(text.substring(start + 1, end));
            } else if (subject != null && mark == '\t') {
                rows.add(fields(text.substring(start + 1, end)));
            } else if (subject != null && (mark == '!' || (mark == '=' && end == start + 1))) {
                found.put(
                        subject,
                        mark == '='
                                ? Reading.known(List.copyOf(rows))
                                : new Reading.Unknown<>(unescape(text.substring(start + 1, end))));
                subject = null;
                rows.clear();
            } else {
                throw new IllegalArgumentException("unrecognized line: " + text.substring(start, end));
            }
        }
        return new Rows(found);
    }

    /** Returns the rows of a subject, or why it could not be read. */
    public Reading<List<List<String>>> of(String subject) {
        Reading<List<List<String>>> rows = bySubject.get(subject);
        return rows == null ? new Reading.Unknown<>("it is missing from the node's output") : rows;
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
