package holdfast.inventory;

import holdfast.base.yaml.YamlEditor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Edits the variables of one host in the text of a YAML or INI inventory, and leaves every other character as it is.
 * Only plain layouts and one-word values are supported.
 */
public final class HostEntryText {

    private enum Layout {
        /** {@code pve1:} with indented variables below it. */
        BLOCK,
        /** <code>pve1: { key: value }</code> on one line. */
        FLOW,
        /** {@code pve1 key=value}. */
        INI
    }

    private static final String WORD = "([\\w-]+|'[\\w-]+'|\"[\\w-]+\")";
    private static final String ADDRESS = WORD.replace("\\w", "\\w.:");
    private static final String END = "((?:\\s+#.*)?\\s*)";
    private static final Pattern FLOW = Pattern.compile("([^{]*\\{.*?)(\\s*}" + END + ")");
    private static final Pattern INI = Pattern.compile("(.*?)" + END);

    private final List<String> lines;
    private final int at;
    private final Layout layout;

    private HostEntryText(List<String> lines, int at, Layout layout) {
        this.lines = lines;
        this.at = at;
        this.layout = layout;
    }

    /**
     * Finds a host's entry.
     *
     * @param text with LF line endings
     * @param line the line of the host's name, starting at 1
     * @return empty if the layout is not supported, as with a range, an anchor or JSON
     */
    public static Optional<HostEntryText> find(String text, String host, int line) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        if (line < 1 || line > lines.size()) {
            return Optional.empty();
        }
        String entry = lines.get(line - 1);
        String key = " +(['\"]?)" + Pattern.quote(host) + "\\1:";
        // Quotes around spaces, braces or "#" would need a parser.
        String plain = "(?:[^{}#'\"]|'[^{}#'\"\\s,]*'|\"[^{}#'\"\\s,]*\")*+";
        Optional<Layout> layout = Optional.empty();
        if (entry.matches(key + END)) {
            layout = Optional.of(Layout.BLOCK);
        } else if (entry.matches(key + " +\\{" + plain + "}" + END) && !entry.matches(".*,\\s*}.*")) {
            layout = Optional.of(Layout.FLOW);
        } else if (entry.matches("\\s*" + Pattern.quote(host) + "(:\\d+)?(\\s" + plain + "(#.*)?)?")) {
            layout = Optional.of(Layout.INI);
        }
        return layout.map(found -> new HostEntryText(lines, line - 1, found));
    }

    /** Returns a variable's value as written: an empty string if it is not set, and no value if it is not one word. */
    public Optional<String> get(String name) {
        int line = lineOf(name);
        if (line < 0) {
            return Optional.of("");
        }
        Matcher value = assignment(name).matcher(lines.get(line));
        return value.find() ? Optional.of(value.group(2)) : Optional.empty();
    }

    /** Sets a variable for which {@link #get} has a value. An empty string removes it. */
    public void set(String name, String value) {
        int line = lineOf(name);
        if (line < 0) {
            if (!value.isEmpty()) {
                add(name, value);
            }
        } else if (!value.isEmpty()) {
            lines.set(
                    line,
                    assignment(name).matcher(lines.get(line)).replaceFirst("$1" + Matcher.quoteReplacement(value)));
        } else if (layout == Layout.BLOCK) {
            lines.remove(line);
        } else {
            lines.set(
                    line,
                    assignment(name).matcher(lines.get(line)).replaceFirst("").replaceFirst("\\{\\s*,", "{"));
        }
    }

    /**
     * Returns the lines of another host's entry, in the layout of this one.
     *
     * @param host as a YAML scalar
     * @param variables with values that are scalars in both YAML and INI
     */
    public List<String> siblingLines(String host, Map<String, String> variables) {
        String indent = " ".repeat(indent(at));
        List<String> pairs = variables.entrySet().stream()
                .map(variable -> variable.getKey() + (layout == Layout.INI ? "=" : ": ") + variable.getValue())
                .toList();
        return switch (layout) {
            case BLOCK ->
                Stream.concat(
                                Stream.of(indent + host + ":"),
                                pairs.stream().map(pair -> " ".repeat(variableIndent()) + pair))
                        .toList();
            case FLOW -> List.of("%s%s: { %s }".formatted(indent, host, String.join(", ", pairs)));
            case INI -> List.of(indent + host.replace("'", "") + " " + String.join(" ", pairs));
        };
    }

    /** Inserts lines after this entry. */
    public void append(List<String> more) {
        lines.addAll(end(), more);
    }

    /** Removes this entry, and the comment on its host key that discovery wrote above it. */
    public void remove() {
        boolean hasKeyComment = at > 0 && lines.get(at - 1).matches(" *# verified: .*");
        lines.subList(hasKeyComment ? at - 1 : at, end()).clear();
    }

    /** Returns the text with this entry moved out of its group; empty if that would have any other effect. */
    public Optional<String> withoutGroup() {
        String entry = String.join("\n", lines.subList(at, end())).stripIndent() + "\n";
        HostEntryText rest = new HostEntryText(new ArrayList<>(lines), at, layout);
        rest.remove();
        return layout == Layout.INI
                ? Optional.of(entry + rest.text())
                : YamlEditor.add(rest.text(), List.of("all", "hosts"), entry);
    }

    private int end() {
        return 1 + (layout == Layout.BLOCK && !below().isEmpty() ? below().getLast() : at);
    }

    public String text() {
        return String.join("\n", lines);
    }

    private void add(String name, String value) {
        if (layout == Layout.BLOCK) {
            lines.add(at + 1, " ".repeat(variableIndent()) + name + ": " + value);
            return;
        }
        Matcher parts = (layout == Layout.FLOW ? FLOW : INI).matcher(lines.get(at));
        if (parts.matches()) {
            String added = layout == Layout.INI
                    ? " " + name + "=" + value
                    : (parts.group(1).endsWith("{") ? "" : ", ") + name + ": " + value;
            lines.set(at, parts.group(1) + added + parts.group(2));
        }
    }

    /** Matches the name with its separators, then the value. */
    private Pattern assignment(String name) {
        String value = name.matches("ansible_host|ring\\d_addr") ? ADDRESS : WORD;
        return Pattern.compile(
                switch (layout) {
                    case BLOCK -> "^( +" + name + ": +)" + value + "(?=" + END + "$)";
                    case FLOW -> "((?:,|(?<=\\{))\\s*" + name + ": +)" + value + "(?=\\s*[,}])";
                    case INI -> "(\\s" + name + "=)" + value + "(?=\\s|$)";
                });
    }

    /** Returns the index of the line that sets the variable, or -1. */
    private int lineOf(String name) {
        if (layout != Layout.BLOCK) {
            return lines.get(at).matches("[^#]*\\b" + name + "\\b.*") ? at : -1;
        }
        String own = " {%d}['\"]?%s\\b.*".formatted(variableIndent(), name);
        return below().stream()
                .filter(line -> lines.get(line).matches(own))
                .findFirst()
                .orElse(-1);
    }

    private int variableIndent() {
        return below().stream().findFirst().map(this::indent).orElse(indent(at) + 2);
    }

    /** Returns the indexes of the lines of a block, without comments and blank lines. */
    private List<Integer> below() {
        List<Integer> found = new ArrayList<>();
        for (int line = at + 1; line < lines.size(); line++) {
            if (!lines.get(line).matches("\\s*(#.*)?")) {
                if (indent(line) <= indent(at)) {
                    break;
                }
                found.add(line);
            }
        }
        return found;
    }

    private int indent(int line) {
        return lines.get(line).length() - lines.get(line).stripLeading().length();
    }
}
