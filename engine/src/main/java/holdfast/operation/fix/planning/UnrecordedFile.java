package holdfast.operation.fix.planning;

import holdfast.operation.fix.planning.AddedLines.Write;
import holdfast.operation.fix.planning.ConfigSections.Line;
import holdfast.operation.fix.planning.ConfigSections.Section;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Recognizes holdfast's own lines by their template, if the node has no record of the run that created the file.
 *
 * @param source the text of the template
 * @param rendered what it gives now
 */
record UnrecordedFile(String path, String source, String rendered) {

    /** Returns the writes, preceded by one that creates the file if none of them does. */
    List<Write> completed(List<Write> writes, String present) {
        if (writes.stream().anyMatch(write -> write.before().isEmpty())) {
            return writes;
        }
        List<Write> all = new ArrayList<>(writes);
        all.addFirst(new Write(
                "", ownLines(writes.isEmpty() ? present : writes.getFirst().before()), false));
        return all;
    }

    /** A line is holdfast's if the template has its keyword and its section. Scripts and certificates have neither. */
    private String ownLines(String text) {
        if (path.endsWith(".sh") || path.endsWith(".pem")) {
            return text;
        }
        Set<String> keywords = new HashSet<>();
        Set<String> known = new HashSet<>();
        for (Line line : ConfigSections.lines(path, source + "\n" + rendered)) {
            keywords.add(line.keyword());
            known.add(line.words());
        }
        known.remove("");
        StringBuilder own = new StringBuilder();
        for (Section section : ConfigSections.parse(path, text)) {
            // The templates put a comment above each Match block whose header depends on the policy.
            boolean isOwn =
                    section.head().isEmpty() || section.head().stream().anyMatch(line -> known.contains(line.words()));
            if (isOwn) {
                section.head().forEach(line -> own.append(line.text()).append('\n'));
                section.body().stream()
                        .filter(line -> line.isComment() || keywords.contains(line.keyword()))
                        .forEach(line -> own.append(line.text()).append('\n'));
            }
        }
        return own.toString();
    }
}
