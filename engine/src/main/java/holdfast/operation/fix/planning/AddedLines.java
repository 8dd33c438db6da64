package holdfast.operation.fix.planning;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import holdfast.operation.fix.planning.ConfigSections.Line;
import holdfast.operation.fix.planning.ConfigSections.Section;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The lines that were added to a file which holdfast renders from a template. A changed value of one of holdfast's own
 * lines is no addition.
 *
 * <p>For example, a fix has written {@code MaxAuthTries 3}. The file now has {@code MaxAuthTries 6} and {@code Banner
 * none}. The first line takes the place of holdfast's missing line for the same setting, so only the second is added, and
 * the file is not intact. If {@code MaxAuthTries 3} were still there, both would be added.
 *
 * @param added in the order of the file
 * @param isIntact whether all of holdfast's own lines are unchanged
 */
record AddedLines(String path, String text, List<Line> added, boolean isIntact) {

    /** One confirmed run that wrote the file. A missing file is an empty text. */
    record Write(String before, String after, boolean isUndo) {}

    /**
     * Finds the added lines.
     *
     * @param writes oldest first, beginning with the one that created the file
     * @param rendered what holdfast would write, which shows the place of a line that occurs several times
     */
    static AddedLines of(String path, String text, List<Write> writes, String rendered) {
        Map<String, Integer> unmatchedOwnLines = countOwnLines(path, writes);
        Map<String, Integer> missingBySetting = countOwnSettings(path, writes.getLast(), unmatchedOwnLines);

        // Match the file's lines with holdfast's. Afterward, both maps count only those that the file lacks.
        List<Line> foreign = new ArrayList<>();
        for (Line line : alignedFirst(ConfigSections.lines(path, text), ConfigSections.lines(path, rendered))) {
            if (decrement(unmatchedOwnLines, line.identity())) {
                decrement(missingBySetting, line.setting());
            } else {
                foreign.add(line);
            }
        }
        boolean isIntact = missingBySetting.values().stream().allMatch(count -> count == 0);

        foreign.sort(Comparator.comparingInt(Line::number));
        List<Line> added = new ArrayList<>();
        for (Line line : foreign) {
            boolean isHeader = line.words().equals(line.context());
            boolean isChangedValue = !line.isComment() && !isHeader && decrement(missingBySetting, line.setting());
            if (!isChangedValue) {
                added.add(line);
            }
        }
        return new AddedLines(path, text, added, isIntact);
    }

    /** Counts holdfast's lines in the text that a run has left, by setting. */
    private static Map<String, Integer> countOwnSettings(String path, Write write, Map<String, Integer> ownLines) {
        Map<String, Integer> unmatched = new HashMap<>(ownLines);
        Map<String, Integer> bySetting = new HashMap<>();
        for (Line line : ConfigSections.lines(path, write.after())) {
            if (decrement(unmatched, line.identity()) && !line.isComment()) {
                bySetting.merge(line.setting(), 1, Integer::sum);
            }
        }
        return bySetting;
    }

    /** Counts the lines that a fix has put into the file, by identity. A line that a fix has only kept was there before it. */
    private static Map<String, Integer> countOwnLines(String path, List<Write> writes) {
        Map<String, Integer> ownLines = new HashMap<>();
        Set<String> ownSettings = new HashSet<>();
        for (Write write : writes) {
            if (write.isUndo()) {
                continue;
            }
            Map<String, Integer> before = counts(path, write.before());
            counts(path, write.after()).forEach((identity, count) -> {
                if (count > before.getOrDefault(identity, 0)) {
                    ownLines.merge(identity, count, Math::max);
                }
            });
            for (Line line : keptValues(path, write, ownLines.keySet(), ownSettings)) {
                ownLines.put(line.identity(), 1);
            }
            for (Line line : ConfigSections.lines(path, write.after())) {
                if (ownLines.containsKey(line.identity())) {
                    ownSettings.add(line.setting());
                }
            }
        }
        return ownLines;
    }

    /**
     * Returns the changed values that a fix has written in place of its own, because they were stricter.
     *
     * @param own the identities of holdfast's lines
     * @param settings those that earlier fixes have written
     */
    private static List<Line> keptValues(String path, Write write, Set<String> own, Set<String> settings) {
        Set<String> replaced = new HashSet<>(settings);
        ConfigSections.lines(path, write.before()).stream()
                .filter(line -> own.contains(line.identity()))
                .forEach(line -> replaced.remove(line.setting()));
        List<Line> after = ConfigSections.lines(path, write.after());
        after.stream().filter(line -> own.contains(line.identity())).forEach(line -> replaced.remove(line.setting()));
        return after.stream()
                .filter(line -> !line.isComment() && replaced.contains(line.setting()))
                .toList();
    }

    private static Map<String, Integer> counts(String path, String text) {
        Map<String, Integer> counts = new HashMap<>();
        ConfigSections.lines(path, text).forEach(line -> counts.merge(line.identity(), 1, Integer::sum));
        return counts;
    }

    /** Lowers a count by one. Returns false if it is zero already. */
    private static boolean decrement(Map<String, Integer> counts, String key) {
        int count = counts.getOrDefault(key, 0);
        if (count > 0) {
            counts.put(key, count - 1);
        }
        return count > 0;
    }

    /** Puts the lines first that have a counterpart in the other text. */
    private static List<Line> alignedFirst(List<Line> lines, List<Line> others) {
        List<Line> aligned = new ArrayList<>();
        List<Line> rest = new ArrayList<>();
        for (AbstractDelta<String> delta : compare(lines, others)) {
            int start = delta.getSource().getPosition();
            (delta.getType() == DeltaType.EQUAL ? aligned : rest)
                    .addAll(lines.subList(start, start + delta.getSource().size()));
        }
        aligned.addAll(rest);
        return aligned;
    }

    /** Returns the differing and the equal parts, which together cover both lists. */
    private static List<AbstractDelta<String>> compare(List<Line> from, List<Line> to) {
        return DiffUtils.diff(identities(from), identities(to), new MyersDiffWithLinearSpace<>(), null, true)
                .getDeltas();
    }

    private static List<String> identities(List<Line> lines) {
        return lines.stream().map(Line::identity).toList();
    }

    /** Returns the file without the added lines. */
    String ownText() {
        List<Line> own = new ArrayList<>(ConfigSections.lines(path, text));
        own.removeAll(new HashSet<>(added));
        return joined(own);
    }

    /** Returns the rendered text with each added line in its section, after the line that it follows now. */
    String mergedInto(String rendered) {
        if (added.isEmpty()) {
            return rendered;
        }
        Set<Line> kept = new HashSet<>(added);
        List<Section> merged = new ArrayList<>(ConfigSections.parse(path, rendered));
        List<Section> sections = ConfigSections.parse(path, text);
        Set<String> presentIds = sections.stream().map(Section::id).collect(Collectors.toSet());
        int lastPlaced = 0;
        for (Section present : sections) {
            int index = merged.stream().map(Section::id).toList().indexOf(present.id());
            if (index >= 0) {
                Section wanted = merged.get(index);
                List<Line> head = merge(present.head(), wanted.head(), kept);
                List<Line> body = merge(present.body(), wanted.body(), kept);
                merged.set(index, new Section(present.id(), head, body));
                lastPlaced = index;
                continue;
            }
            merged.add(++lastPlaced, onlyAddedLines(present, kept));
            // sshd uses the first block that matches, so the successor of an own block stays above the added blocks.
            boolean isOwn = !kept.contains(present.head().getLast());
            while (isOwn
                    && lastPlaced + 1 < merged.size()
                    && !presentIds.contains(merged.get(lastPlaced + 1).id())) {
                lastPlaced++;
            }
        }
        List<Line> lines = new ArrayList<>();
        for (Section section : merged) {
            lines.addAll(section.head());
            lines.addAll(section.body());
        }
        return joined(lines);
    }

    /** For a section that the template does not have, or no longer. Its added lines still need their header. */
    private static Section onlyAddedLines(Section present, Set<Line> kept) {
        List<Line> head = merge(present.head(), List.of(), kept);
        List<Line> body = merge(present.body(), List.of(), kept);
        Line header = present.head().getLast();
        if (!head.contains(header) && !body.stream().allMatch(Line::isComment)) {
            head.add(header);
        }
        return new Section(present.id(), head, body);
    }

    /** Returns the wanted lines, with each kept line after the counterpart of the own line that it follows now. */
    private static List<Line> merge(List<Line> present, List<Line> wanted, Set<Line> kept) {
        List<Line> own = present.stream().filter(line -> !kept.contains(line)).toList();
        // The template may now have a line that was added.
        Set<String> adopted = new HashSet<>(identities(wanted));
        adopted.removeAll(new HashSet<>(identities(own)));
        // The kept lines, by the number of own lines above them.
        Map<Integer, List<Line>> following = new HashMap<>();
        int above = 0;
        for (Line line : present) {
            if (!kept.contains(line)) {
                above++;
            } else if (!adopted.contains(line.identity())) {
                following.computeIfAbsent(above, _ -> new ArrayList<>()).add(line);
            }
        }
        List<Line> merged = new ArrayList<>(following.getOrDefault(0, List.of()));
        for (AbstractDelta<String> delta : compare(own, wanted)) {
            int target = delta.getTarget().getPosition();
            boolean isEqual = delta.getType() == DeltaType.EQUAL;
            if (!isEqual) {
                merged.addAll(wanted.subList(target, target + delta.getTarget().size()));
            }
            for (int i = 0; i < delta.getSource().size(); i++) {
                if (isEqual) {
                    merged.add(wanted.get(target + i));
                }
                merged.addAll(following.getOrDefault(delta.getSource().getPosition() + i + 1, List.of()));
            }
        }
        return merged;
    }

    private static String joined(List<Line> lines) {
        return lines.stream().map(line -> line.text() + "\n").collect(Collectors.joining());
    }
}
