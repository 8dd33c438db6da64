package holdfast.output.report;

import holdfast.audit.result.PlanDocument;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The plan of a dry run in the Markdown and HTML reports. Each line appears once, with all targets that have it. */
public final class PlanSection {

    /** The labels of the rows that are shown. Changes of access come first, because a long plan is cut at its end. */
    private static final List<String> ORDER = List.of(
            "not read",
            "ends",
            "grants",
            "keeps",
            "ansible",
            "refused",
            "unknown",
            "risk",
            "fixes",
            "file",
            "run",
            "note");

    private static final int MAX_TEXT = 8_000;

    public record Row(String label, String text) {}

    private final Map<Row, Set<String>> rows = new LinkedHashMap<>();
    private final Map<String, Set<String>> diffs = new LinkedHashMap<>();
    /** Remarks of several lines, which do not fit into a table. */
    private final Map<Row, Set<String>> blocks = new LinkedHashMap<>();

    private final boolean isEmpty;

    PlanSection(PlanDocument plan) {
        isEmpty = plan.targets().isEmpty();
        plan.unread().forEach(host -> add(rows, new Row("not read", "nothing is planned for these hosts"), host));
        plan.refusals().forEach(one -> add(rows, new Row("refused", one.check() + ": " + one.reason()), one.target()));
        plan.remarks()
                .forEach(one -> add(
                        one.isBlock() ? blocks : rows,
                        new Row(one.label(), one.text()),
                        one.target().isEmpty() ? "all" : one.target()));
        for (PlanDocument.Target target : plan.targets()) {
            add(rows, new Row("risk", target.risk()), target.name());
            target.checks().forEach(check -> add(rows, new Row("fixes", check), target.name()));
            for (PlanDocument.Line line : target.lines()) {
                add(rows, new Row(line.kind().label(), line.text()), target.name());
                if (line.kind() == PlanDocument.Kind.FILE && !line.detail().isEmpty()) {
                    add(diffs, line.detail(), target.name());
                }
            }
        }
    }

    private static <K> void add(Map<K, Set<String>> all, K key, String target) {
        all.computeIfAbsent(key, first -> new LinkedHashSet<>()).add(target);
    }

    public boolean isEmpty() {
        return isEmpty;
    }

    /** Returns the rows that are shown, with their targets. */
    public Map<Row, Set<String>> rows() {
        Map<Row, Set<String>> sorted = new LinkedHashMap<>();
        for (String label : ORDER) {
            rows.forEach((row, targets) -> {
                if (row.label().equals(label)) {
                    sorted.put(row, targets);
                }
            });
        }
        return sorted;
    }

    public Map<Row, Set<String>> blocks() {
        return blocks;
    }

    /** Returns the section, and says so if it does not fit into this many characters. */
    String markdown(int maxLength) {
        StringBuilder body = new StringBuilder(rows.isEmpty() ? "" : "| | what | where |\n| --- | --- | --- |\n");
        List<String> parts = new ArrayList<>();
        for (Map.Entry<Row, Set<String>> entry : rows().entrySet()) {
            Row row = entry.getKey();
            parts.add("| %s | %s | %s |\n"
                    .formatted(row.label(), MarkdownText.inline(row.text(), MAX_TEXT), names(entry.getValue())));
        }
        // Unlike a fence, an indented block cannot be closed by its content.
        blocks.forEach((block, targets) -> parts.add("\nOn %s, %s:\n\n%s"
                .formatted(
                        names(targets),
                        MarkdownText.inline(block.label(), 200),
                        Clean.block(block.text()).indent(4))));
        diffs.forEach((diff, targets) -> parts.add(
                "\nOn %s:\n\n%s".formatted(names(targets), Clean.block(diff).indent(4))));
        int shown = 0;
        while (shown < parts.size() && body.length() + parts.get(shown).length() <= maxLength) {
            body.append(parts.get(shown++));
        }
        return "### Plan\n\n" + (isEmpty ? "Nothing to change.\n\n" : "")
                + (shown == parts.size()
                        ? ""
                        : "**This plan is incomplete: %d rows and diffs are omitted to limit the length. Review the HTML report.**\n\n"
                                .formatted(parts.size() - shown))
                + body + "\n";
    }

    private static String names(Set<String> targets) {
        return MarkdownText.code(Plural.list(targets, 30), MAX_TEXT);
    }
}
