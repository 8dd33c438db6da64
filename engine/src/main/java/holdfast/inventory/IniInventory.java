package holdfast.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Yaml;
import holdfast.inventory.ansible.PythonNumbers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Ansible's INI inventory. */
final class IniInventory {

    private static final Pattern SECTION = Pattern.compile("\\[([^:\\]\\s]+)(?::(\\w+))?]\\s*(?:#.*)?");
    private static final String DIGITS = "\\d(?:_?\\d)*+";
    private static final String INTEGER =
            "(?i:0x(?:_?[0-9a-f])++|0o(?:_?[0-7])++|0b(?:_?[01])++)|0(?:_?0)*+|[1-9](?:_?\\d)*+";
    private static final String FLOAT =
            "(?:%1$s\\.(?:%1$s)?|\\.%1$s)(?:[eE][-+]?%1$s)?|%1$s[eE][-+]?%1$s".formatted(DIGITS);

    /** Python's literals, which differ from YAML's: {@code 010} is none, and {@code 1e3} is one. */
    private static final Pattern LITERAL = Pattern.compile(
            "(?<int>[-+]?(?:%s))|(?<float>[-+]?(?:%s))|(?<bool>True|False)|(?<null>None)".formatted(INTEGER, FLOAT));

    private static final int MAX_HINTS = 10;

    private final String file;
    private final InventoryDraft draft;
    private final Problems problems;
    /** Deferred actions for lines that may precede the group they refer to. */
    private final List<Runnable> later = new ArrayList<>();

    /** The first line of each host, by group. It is common to list a range, and then one of its hosts with its own settings. */
    private final Map<String, Map<String, Listed>> inRanges = new HashMap<>();

    private final Map<String, Map<String, Listed>> byName = new HashMap<>();

    private IniInventory(String file, InventoryDraft draft, Problems problems) {
        this.file = file;
        this.draft = draft;
        this.problems = problems;
    }

    /**
     * Reads a file into the draft.
     *
     * @param problems receives syntax errors; invalid names are reported to the draft
     */
    static void read(String file, String text, InventoryDraft draft, Problems problems) {
        new IniInventory(file, draft, problems).lines(text);
    }

    private void lines(String text) {
        String group = InventoryDraft.UNGROUPED;
        String state = "hosts";

        Map<String, SourceLocation> wanted = new LinkedHashMap<>();
        String[] lines = text.split("\\r?\\n", -1);
        for (int i = 0; i < lines.length; i++) {
            String line = lines[i].strip();
            SourceLocation where = new SourceLocation(file, i + 1, lines[i].indexOf(line) + 1);
            if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) {
                continue;
            }
            Matcher section = SECTION.matcher(line);
            if (section.matches()) {
                group = draft.groupName(section.group(1));
                state = section.group(2) == null ? "hosts" : section.group(2);
                switch (state) {
                    case "hosts", "children" -> {
                        if (!draft.group(group, where.right(1))) {
                            state = "skip";
                        }
                    }
                    case "vars" -> wanted.putIfAbsent(group, where.right(1));
                    default -> {
                        problems.add(
                                where,
                                "[" + group + ":" + state + "] is not a valid section: expected [" + group + "], ["
                                        + group
                                        + ":children] or [" + group + ":vars]"
                                        + Problems.hint(state, List.of("hosts", "children", "vars")));
                        state = "skip";
                    }
                }
                continue;
            }
            if (line.startsWith("[") && line.endsWith("]") && !HostRange.isRange(line)) {
                problems.add(
                        where,
                        "\"" + Clean.line(line, TextSize.NAME)
                                + "\" is not a valid section header: use [group] or [group:vars]");
                state = "skip";
                continue;
            }
            switch (state) {
                case "hosts" -> host(line, group, where);
                case "children" -> child(line, group, where, wanted);
                case "vars" -> {
                    String target = group;
                    later.add(() -> variable(line, target, where));
                }
                default -> {}
            }
        }
        wanted.forEach((name, where) -> {
            if (!draft.groups.containsKey(name)) {
                // A hint compares the name with every group.
                String hint = problems.size() < MAX_HINTS ? Problems.hint(name, draft.groups.keySet()) : "";
                problems.add(
                        where,
                        "undefined group " + Clean.line(name, TextSize.NAME) + hint + "; define it with ["
                                + Clean.line(name, TextSize.NAME) + "]");
            }
        });
        later.forEach(Runnable::run);
    }

    private void child(String line, String group, SourceLocation where, Map<String, SourceLocation> wanted) {
        List<Words.Word> words = words(line, where);
        if (words.size() != 1) {
            if (!words.isEmpty()) {
                problems.add(where, "each line under [" + group + ":children] must be a single group name");
            }
            return;
        }
        String child = draft.groupName(words.getFirst().text());
        wanted.putIfAbsent(child, where);
        later.add(() -> {
            if (draft.groups.containsKey(child)) {
                draft.child(group, child, where);
            }
        });
    }

    private void host(String line, String group, SourceLocation where) {
        List<Words.Word> words = words(line, where);
        if (words.isEmpty()) {
            return;
        }
        Map<String, Value> vars = new LinkedHashMap<>();
        for (Words.Word word : words.subList(1, words.size())) {
            int equals = word.text().indexOf('=');
            if (equals < 1) {
                // After a variable, the word may be the rest of a password.
                String detail = vars.isEmpty()
                        ? ", got \"%s\"".formatted(Clean.line(word.text(), TextSize.NAME))
                        : "; put a value with spaces in straight quotes";
                problems.add(where.right(word.column()), "expected key=value after the host name" + detail);
            } else {
                problems.requireUnpadded(where.right(word.column()), word.text().substring(0, equals));
                vars.put(
                        word.text().substring(0, equals),
                        value(
                                where.right(word.column() + equals + 1),
                                word.text().substring(equals + 1)));
            }
        }
        String pattern = words.getFirst().text();
        Map<String, Listed> listed =
                (HostRange.isRange(pattern) ? inRanges : byName).computeIfAbsent(group, _ -> new HashMap<>());
        Listed own = new Listed(where, vars);
        for (String name : draft.hosts(pattern, group, vars, where)) {
            Listed earlier = listed.putIfAbsent(name, own);
            if (earlier != null) {
                Problems sink = earlier.agreesWith(vars)
                        ? draft.strictProblems
                        : Objects.requireNonNull(draft.hosts.get(name)).connectionErrors;
                sink.add(
                        where,
                        "host " + name + " is listed in group " + group + " twice, first on line "
                                + earlier.where.line());
            }
        }
    }

    /** A host's line in a group. */
    private record Listed(SourceLocation where, Map<String, Value> vars) {

        /** Whether another line has no conflicting connection settings. */
        boolean agreesWith(Map<String, Value> others) {
            return vars.keySet().stream()
                    .filter(Variables::affectsConnection)
                    .noneMatch(name -> vars.get(name) instanceof Scalar mine
                            && others.get(name) instanceof Scalar existing
                            && !mine.text().equals(existing.text()));
        }
    }

    private List<Words.Word> words(String line, SourceLocation where) {
        try {
            return Words.split(line);
        } catch (IllegalArgumentException e) {
            problems.add(where, String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    private void variable(String line, String group, SourceLocation where) {
        int equals = line.indexOf('=');
        if (equals < 1) {
            problems.add(where, "each line under [" + group + ":vars] must be key=value");
            return;
        }
        if (!draft.groups.containsKey(group)) {
            return;
        }
        String raw = line.substring(equals + 1);
        int column = equals + 1 + raw.indexOf(raw.strip());
        String name = line.substring(0, equals).strip();
        problems.requireUnpadded(where, name);
        InventoryDraft.merge(draft.find(group).vars, Map.of(name, value(where.right(column), raw.strip())));
    }

    /** Like Ansible, parses a value as a Python literal if possible, and as a string otherwise. */
    static Value value(SourceLocation where, String text) {
        Optional<String> quoted = quoted(text);
        if (quoted.isPresent()) {
            return new Scalar(where, quoted.get(), Kind.STRING);
        }
        int comment = text.indexOf('#');
        Matcher literal =
                LITERAL.matcher(comment < 0 ? text : text.substring(0, comment).strip());
        if (literal.matches()) {
            String plain = literal.group();
            return literal.group("int") != null
                    ? new Scalar(where, PythonNumbers.integerLiteral(plain), Kind.INT)
                    : literal.group("float") != null
                            ? new Scalar(where, PythonNumbers.decimalLiteral(plain), Kind.FLOAT)
                            : literal.group("bool") != null
                                    ? new Scalar(where, plain.toLowerCase(Locale.ROOT), Kind.BOOL)
                                    : new Scalar(where, "", Kind.NULL);
        }
        if (text.startsWith("{") || text.startsWith("[")) {
            return Yaml.read(where, text, new Problems())
                    .filter(value -> !(value instanceof Scalar))
                    .orElseGet(() -> new Scalar(where, text, Kind.STRING));
        }
        return new Scalar(where, text, Kind.STRING);
    }

    /** Returns the content of a quoted string that makes up the entire value, apart from a comment. */
    private static Optional<String> quoted(String text) {
        char quote = text.isEmpty() ? ' ' : text.charAt(0);
        if (quote != '\'' && quote != '"') {
            return Optional.empty();
        }
        int end = 1;
        while (end < text.length() && text.charAt(end) != quote) {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= text.length()) {
            return Optional.empty();
        }
        String rest = text.substring(end + 1).strip();
        return rest.isEmpty() || rest.startsWith("#")
                ? Optional.of(unescape(text.substring(1, end)))
                : Optional.empty();
    }

    private static String unescape(String text) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '\\' || i + 1 == text.length()) {
                out.append(c);
                continue;
            }
            char next = text.charAt(++i);
            switch (next) {
                case 'n' -> out.append('\n');
                case 't' -> out.append('\t');
                case 'r' -> out.append('\r');
                case '0' -> out.append('\0');
                case '\\', '\'', '"' -> out.append(next);
                default -> out.append('\\').append(next);
            }
        }
        return out.toString();
    }
}
