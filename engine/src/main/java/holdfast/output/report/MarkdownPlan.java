package holdfast.output.report;

import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.Run;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The Markdown report of a dry run, for the plan's reviewer: the number of changes, the access, and then the diffs. */
final class MarkdownPlan {

    private static final String OWN_NAME = "<node>";
    private static final int MAX_TEXT = 8_000;
    /** The space for what is not changed, so that a long plan does not crowd it out. */
    private static final int RESERVE = 12_000;

    /**
     * One list item.
     *
     * @param block the lines that follow it as they are
     */
    private record Item(String label, String text, String block, boolean isDiff) {
        static Item of(String label, String text) {
            String[] parts = text.split("\n", 2);
            return new Item(label, parts[0], parts.length > 1 ? parts[1] : "", /* isDiff= */ false);
        }

        Item withoutName(String host) {
            Pattern name = Pattern.compile("(?<![\\w.-])" + Pattern.quote(host) + "(?![\\w-]|\\.\\w)");
            return new Item(
                    label,
                    name.matcher(text).replaceAll(OWN_NAME),
                    name.matcher(block).replaceAll(OWN_NAME),
                    isDiff);
        }
    }

    /** Items, each with the targets that have it. An empty name stands for the entire plan. */
    private static final class Items {
        private final Map<Item, Set<String>> all = new LinkedHashMap<>();

        void add(Item item, String target) {
            all.computeIfAbsent(item, first -> new LinkedHashSet<>()).add(target);
        }
    }

    private final PlanDocument plan;
    private final Items access = new Items();
    private final Items changes = new Items();
    private final Items risks = new Items();
    private final Items unchanged = new Items();
    private final Items notes = new Items();
    /** The hosts of each target. */
    private final Map<String, List<String>> hosts = new LinkedHashMap<>();

    private int omitted;

    private MarkdownPlan(PlanDocument plan, Run run) {
        this.plan = plan;
        plan.targets().forEach(this::add);
        for (String host : plan.unread()) {
            String why = run.nodes().stream()
                    .filter(node -> node.name().equals(host))
                    .flatMap(node -> node.error().stream())
                    .map(error -> error.message())
                    .findFirst()
                    .orElse("nothing is planned for this host");
            unchanged.add(Item.of("not read", why), host);
        }
        for (PlanDocument.Refusal refusal : plan.refusals()) {
            unchanged.add(Item.of("refused", refusal.check() + ": " + refusal.reason()), refusal.target());
        }
        plan.remarks().forEach(this::add);
    }

    private void add(PlanDocument.Target target) {
        hosts.put(target.name(), target.hosts());
        target.checks().forEach(check -> changes.add(Item.of("fixes", check), target.name()));
        risks.add(Item.of("risk", target.risk()), target.name());
        for (PlanDocument.Line line : target.lines()) {
            String label = line.kind().label();
            switch (line.kind()) {
                case ENDS, GRANTS, KEEPS -> access.add(Item.of(label, line.text()), target.name());
                case FILE ->
                    changes.add(new Item(label, line.text(), line.detail(), /* isDiff= */ true), target.name());
                case RUN -> changes.add(Item.of(label, line.text()), target.name());
                case NOTE -> notes.add(Item.of(label, line.text()), target.name());
                case MACHINE -> {}
            }
        }
    }

    private void add(PlanDocument.Remark remark) {
        Items section = switch (remark.topic()) {
            case ACCESS -> access;
            case CHANGE -> changes;
            case UNCHANGED -> unchanged;
            case NOTE -> notes;
        };
        Item item = remark.isBlock()
                ? new Item(remark.label(), "", remark.text(), /* isDiff= */ false)
                : Item.of(remark.label(), remark.text());
        section.add(item, remark.target());
    }

    static String render(PlanDocument plan, Run run) {
        return new MarkdownPlan(plan, run).text(run);
    }

    private String text(Run run) {
        // The head needs less than this.
        int room = MarkdownReport.MAX_LENGTH - 2_000;
        String rest = section("Not changed", unchanged, RESERVE);
        StringBuilder body = new StringBuilder();
        if (access.all.isEmpty() && !plan.targets().isEmpty()) {
            body.append("### Access\n\nholdfast found no access that ends or is granted.\n\n");
        }
        body.append(section("Access", access, room - rest.length()));
        body.append(section("Changes", changes, room - rest.length() - body.length()));
        body.append(section("Risk", risks, room - rest.length() - body.length()));
        body.append(rest);
        body.append(section("Notes", notes, room - body.length()));
        return "## holdfast plan: %s\n\n%s%sRun %s%s.\n"
                .formatted(
                        headline(),
                        warnings(),
                        body,
                        MarkdownText.code(run.id(), TextSize.NAME),
                        MarkdownReport.startedBy(run));
    }

    /** A change is the fix of one check on one node or cluster. */
    private String headline() {
        if (plan.targets().isEmpty()) {
            return plan.unread().isEmpty() ? "no changes" : "incomplete";
        }
        int count = plan.targets().stream()
                .mapToInt(target -> Math.max(1, target.checks().size()))
                .sum();
        long nodes = hosts.values().stream().flatMap(List::stream).distinct().count();
        return "%s on %s".formatted(Plural.count(count, "change"), Plural.count(nodes, "node"));
    }

    private String warnings() {
        List<String> sentences = new ArrayList<>();
        if (!plan.unread().isEmpty()) {
            sentences.add(Plural.count(plan.unread().size(), "node") + " could not be read.");
        }
        if (!plan.refusals().isEmpty()) {
            sentences.add(Plural.count(plan.refusals().size(), "failure is", "failures are") + " not fixed.");
        }
        if (omitted > 0) {
            sentences.add("This plan is incomplete: %s omitted to limit the length. Review the HTML report."
                    .formatted(Plural.count(omitted, "item is", "items are")));
        }
        return sentences.isEmpty() ? "" : "**%s**\n\n".formatted(String.join(" ", sentences));
    }

    /** Returns the items under the targets that have them, and counts those that do not fit. */
    private String section(String title, Items items, int room) {
        if (items.all.isEmpty()) {
            return "";
        }
        StringBuilder out = new StringBuilder("### " + title + "\n");
        grouped(items).forEach((targets, group) -> {
            String heading = targets.contains("")
                    ? "\n#### Entire plan\n\n"
                    : "\n#### %s\n\n".formatted(MarkdownText.code(Plural.list(targets, 200), MAX_TEXT));
            for (Item item : group) {
                String text = heading + markdown(item);
                if (out.length() + text.length() > room) {
                    omitted++;
                } else {
                    out.append(text);
                    heading = "";
                }
            }
        });
        return out.append('\n').toString();
    }

    /** Returns the items by their targets. Those that differ only in the name of their node become one. */
    private Map<Set<String>, List<Item>> grouped(Items items) {
        Map<Item, List<Item>> byShape = new LinkedHashMap<>();
        Map<Item, Set<String>> places = new LinkedHashMap<>();
        items.all.forEach((item, targets) -> {
            String target = targets.iterator().next();
            List<String> named = hosts.getOrDefault(target, List.of(target)).stream()
                    .filter(host -> !host.isEmpty() && !item.withoutName(host).equals(item))
                    .toList();
            boolean isOfOneNode =
                    targets.size() == 1 && named.size() == 1 && !item.toString().contains(OWN_NAME);
            Item general = isOfOneNode ? item.withoutName(named.getFirst()) : item;
            // An item that really has the placeholder in its text is not the same as these.
            Item shape = items.all.containsKey(general) ? item : general;
            boolean isOfCluster = hosts.getOrDefault(target, List.of()).size() > 1;
            byShape.computeIfAbsent(shape, first -> new ArrayList<>()).add(item);
            places.computeIfAbsent(shape, first -> new LinkedHashSet<>())
                    .addAll(isOfOneNode && isOfCluster ? named : targets);
        });
        Map<Set<String>, List<Item>> groups = new LinkedHashMap<>();
        byShape.forEach((shape, same) -> {
            Item shown = same.size() == 1 ? same.getFirst() : shape;
            Set<String> targets = (same.size() == 1 ? items.all : places).getOrDefault(shown, Set.of());
            groups.computeIfAbsent(targets, first -> new ArrayList<>()).add(shown);
        });
        return groups;
    }

    private static String markdown(Item item) {
        String line = "- %s: %s"
                .formatted(
                        MarkdownText.inline(item.label(), TextSize.VALUE), MarkdownText.inline(item.text(), MAX_TEXT))
                .stripTrailing();
        return line + "\n"
                + (item.block().isBlank()
                        ? ""
                        : MarkdownText.fenced(item.block(), item.isDiff() ? "diff" : "text")
                                .indent(2));
    }
}
