package holdfast.operation.fix.planning;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Splits a configuration file into the contexts of its lines: sshd's Match blocks, or the sections of an INI file. */
final class ConfigSections {

    private static final Pattern MATCH = Pattern.compile("(?i)match[ =].*");
    private static final Pattern INI = Pattern.compile("\\[[^\\] ][^\\]]*]");

    /** apt's {@code #clear} and {@code #include} are directives. */
    private static final Pattern COMMENT = Pattern.compile("|(?:#(?!clear |include )|;|//).*");

    private ConfigSections() {}

    /**
     * One line.
     *
     * @param number its position in the file
     * @param context the header of its section; empty for a comment, which means the same anywhere
     * @param words the text with single spaces
     */
    record Line(int number, String text, String context, String words) {

        boolean isComment() {
            return COMMENT.matcher(words).matches();
        }

        /** Equal for lines that have the same effect. */
        String identity() {
            return context + "\n" + words;
        }

        String keyword() {
            return words.split("[ =]", 2)[0].toLowerCase(Locale.ROOT);
        }

        /** Equal for lines that set the same keyword in the same context. */
        String setting() {
            return context + "\n" + keyword();
        }
    }

    /**
     * One section. The first of a file has no header.
     *
     * @param id the header, and how often it has occurred before
     * @param head the comments above the header, and the header
     */
    record Section(String id, List<Line> head, List<Line> body) {}

    static boolean isSshd(String path) {
        return path.startsWith("/etc/ssh/");
    }

    static List<Section> parse(String path, String text) {
        List<Section> sections = new ArrayList<>(List.of(new Section("", List.of(), new ArrayList<>())));
        Map<String, Integer> occurrences = new HashMap<>();
        String context = "";
        int number = 0;
        for (String raw : text.lines().toList()) {
            String words = raw.strip().replaceAll("\\s+", " ");
            boolean isHeader = (isSshd(path) ? MATCH : INI).matcher(words).matches();
            context = isHeader ? words : context;
            Line line = new Line(number++, raw, COMMENT.matcher(words).matches() ? "" : context, words);
            List<Line> body = sections.getLast().body();
            if (!isHeader) {
                body.add(line);
                continue;
            }
            List<Line> head = new ArrayList<>(List.of(line));
            while (!body.isEmpty() && body.getLast().isComment()) {
                head.addFirst(body.removeLast());
            }
            sections.add(
                    new Section(words + "\n" + occurrences.merge(words, 1, Integer::sum), head, new ArrayList<>()));
        }
        return sections;
    }

    static List<Line> lines(String path, String text) {
        List<Line> lines = new ArrayList<>();
        for (Section section : parse(path, text)) {
            lines.addAll(section.head());
            lines.addAll(section.body());
        }
        return lines;
    }
}
