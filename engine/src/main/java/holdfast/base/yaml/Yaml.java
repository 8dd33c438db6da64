package holdfast.base.yaml;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.yaml.Value.Entry;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** Parses one YAML document of limited size into values. The document cannot instantiate classes. */
public final class Yaml {

    /** The maximum document length, in characters. */
    public static final int MAX_LENGTH = 1 << 20;

    static final int MAX_DEPTH = 40;
    private static final int MAX_VALUES = 200_000;

    /** A generated file has at least this many characters for each value, on average. */
    private static final int MIN_VALUE_LENGTH = 16;

    private static final String GLOBAL_TAG = "Global tag is not allowed: ";
    private static final String TAB = "tabs are not allowed here: YAML requires spaces";
    private static final String ALIAS_LIMIT_MESSAGE = "the aliases in this document expand to more than " + MAX_VALUES
            + " values: replace them with explicit values";

    private final SourceLocation start;
    private final Problems problems;
    private final BiConsumer<SourceLocation, String> repeated;
    private final Set<Node> open = Collections.newSetFromMap(new IdentityHashMap<>());
    private int maxLength = MAX_LENGTH;
    private int maxValues = MAX_VALUES;
    private int values;

    private Yaml(SourceLocation start, Problems problems, BiConsumer<SourceLocation, String> repeated) {
        this.start = start;
        this.problems = problems;
        this.repeated = repeated;
    }

    /** Returns the document's value, or empty after adding at least one problem. An empty document is a null scalar. */
    public static Optional<Value> read(String file, String text, Problems problems) {
        return read(new SourceLocation(file, 1, 1), text, problems);
    }

    /** Like {@link #read(String, String, Problems)}, for text that starts in the middle of a file. */
    public static Optional<Value> read(SourceLocation start, String text, Problems problems) {
        return new Yaml(start, problems, problems::add).document(text);
    }

    /**
     * Like {@link #read(String, String, Problems)}, but allows duplicate keys: the last value wins, and maps are
     * merged.
     *
     * @param repeated receives the location of each overriding key and a message
     */
    public static Optional<Value> read(
            String file, String text, Problems problems, BiConsumer<SourceLocation, String> repeated) {
        return new Yaml(new SourceLocation(file, 1, 1), problems, repeated).document(text);
    }

    /** Like {@link #read(String, String, Problems)}, for a part of a generated file, which can exceed {@link #MAX_LENGTH}. */
    static Optional<Value> readLarge(SourceLocation start, String text, int maxLength, Problems problems) {
        Yaml yaml = new Yaml(start, problems, problems::add);
        yaml.maxLength = maxLength;
        yaml.maxValues = Math.max(MAX_VALUES, text.length() / MIN_VALUE_LENGTH);
        return yaml.document(text);
    }

    private Optional<Value> document(String text) {
        if (text.length() > maxLength) {
            problems.add(SourceLocation.in(start.file()), "longer than " + maxLength + " characters: split the file");
            return Optional.empty();
        }
        LoaderOptions options = new LoaderOptions();
        options.setNestingDepthLimit(MAX_DEPTH);
        options.setCodePointLimit(maxLength);
        // The limit on values below protects against alias bombs.
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        @Nullable Node root;
        try {
            root = new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options)
                    .getSingleNode();
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark() == null ? e.getContextMark() : e.getProblemMark();
            int conflict = text.lines()
                    .map(line -> line.startsWith("<<<<<<< "))
                    .toList()
                    .indexOf(true);
            if (conflict >= 0) {
                problems.add(
                        where(conflict, 0),
                        "unresolved merge conflict: keep the correct lines, and remove the markers <<<<<<<, ======= and >>>>>>>");
            } else {
                problems.add(
                        mark == null ? SourceLocation.in(start.file()) : where(mark),
                        explain(e, text, mark) + hiddenCharacter(text, mark));
            }
            return Optional.empty();
        } catch (ReaderException e) {
            int at = Math.min(Math.max(0, e.getPosition()), text.length());
            String before = text.substring(0, at);
            int line = (int) before.chars().filter(c -> c == '\n').count();
            problems.add(
                    where(line, at - (before.lastIndexOf('\n') + 1)),
                    "the character U+%04X is not allowed in YAML".formatted(e.getCodePoint()));
            return Optional.empty();
        } catch (RuntimeException e) {
            // The parser's other exceptions (depth, numbers in directives) have no location.
            String message = String.valueOf(e.getMessage());
            problems.add(
                    SourceLocation.in(start.file()),
                    message.contains("Nesting Depth")
                            ? "nested deeper than " + MAX_DEPTH + " levels"
                            : "not valid YAML: " + message);
            return Optional.empty();
        }
        if (root == null) {
            return Optional.of(new Scalar(start, "", Kind.NULL));
        }
        int before = problems.size();
        try {
            Value value = value(root);
            return problems.size() == before ? Optional.of(value) : Optional.empty();
        } catch (TooManyValuesException e) {
            problems.add(SourceLocation.in(start.file()), ALIAS_LIMIT_MESSAGE);
            return Optional.empty();
        }
    }

    private static String explain(MarkedYAMLException e, String text, @Nullable Mark mark) {
        String problem = String.valueOf(e.getProblem());
        if (problem.contains("(TAB)") || (mark != null && charAt(text, mark.getIndex()) == '\t')) {
            return TAB;
        }
        if (problem.contains("mapping values are not allowed")) {
            return "unexpected second \": \" on this line: quote the value, start a new line, or reduce the indentation";
        }
        if (problem.startsWith("expected <block end>")) {
            return "not valid YAML: this line does not continue the list or map above it; check its indentation and quotes";
        }
        if (problem.startsWith(GLOBAL_TAG)) {
            return "the tag " + problem.substring(GLOBAL_TAG.length()).replace("tag:yaml.org,2002:", "!!")
                    + " is not supported: remove it";
        }
        if (problem.contains("character '`'")) {
            return "a value cannot start with a backtick: quote the value, or remove the backtick if it was copied from Markdown";
        }
        if (problem.contains("unknown escape character")) {
            return "unknown escape sequence in double quotes: use single quotes, or double the backslash";
        }
        if (problem.contains("undefined alias")) {
            return problem.replace("found ", "");
        }
        String context = e.getContext() == null ? "" : " " + e.getContext();
        if (context.contains("expected a single document")) {
            return "only one YAML document is allowed: remove the \"---\" that starts a second one";
        }
        return "not valid YAML" + context + ": " + problem;
    }

    /** A line without a real separator continues on the next one, so the cause can be in the line before the error. */
    private static String hiddenCharacter(String text, @Nullable Mark mark) {
        if (mark == null) {
            return "";
        }
        return text.lines()
                .limit(mark.getLine() + 1L)
                .skip(Math.max(0, mark.getLine() - 1))
                .flatMapToInt(String::codePoints)
                .filter(Clean::isHidden)
                .mapToObj(
                        "; this line or the previous one has the character %c, which is not a regular space"::formatted)
                .findFirst()
                .orElse("");
    }

    private static int charAt(String text, int codePointIndex) {
        return text.codePoints().skip(Math.max(0, codePointIndex)).findFirst().orElse(-1);
    }

    private Value value(Node node) {
        if (++values > maxValues) {
            throw new TooManyValuesException();
        }
        SourceLocation where = where(node.getStartMark());
        if (node instanceof ScalarNode scalar) {
            return new Scalar(where, scalar.getValue(), kind(scalar, where));
        }
        if (!open.add(node)) {
            problems.add(where, "recursive aliases are not allowed");
            return new Scalar(where, "", Kind.NULL);
        }
        try {
            checkTag(node, where);
            if (node instanceof SequenceNode sequence) {
                List<Value> items = new ArrayList<>();
                sequence.getValue().forEach(item -> items.add(value(item)));
                return new Sequence(where, items);
            }
            return node instanceof MappingNode mapping ? mapping(mapping, where) : new Scalar(where, "", Kind.NULL);
        } finally {
            open.remove(node);
        }
    }

    private Mapping mapping(MappingNode node, SourceLocation where) {
        Map<String, Entry> entries = new LinkedHashMap<>();
        List<Mapping> inherited = new ArrayList<>();
        for (NodeTuple tuple : node.getValue()) {
            SourceLocation keyWhere = where(tuple.getKeyNode().getStartMark());
            Value value = value(tuple.getValueNode());
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                problems.add(keyWhere, "a key must be plain text, not a list or map");
                continue;
            }
            if (key.getTag().equals(Tag.MERGE)) {
                inherited.addAll(merged(value));
                continue;
            }
            kind(key, keyWhere);
            String name = key.getValue();
            if (key.isPlain()) {
                problems.requireUnpadded(keyWhere, withoutMistakenValue(name));
            }
            Entry earlier = entries.get(name);
            if (earlier != null) {
                repeated.accept(keyWhere, duplicateKey(name, earlier.where().line()));
                value = earlier.value() instanceof Mapping lower && value instanceof Mapping upper
                        ? lower.merge(upper)
                        : value;
            }
            entries.put(name, new Entry(keyWhere, value));
        }
        for (Mapping parent : inherited) {
            parent.entries().forEach((key, entry) -> {
                if (++values > maxValues) {
                    throw new TooManyValuesException();
                }
                entries.putIfAbsent(key, entry);
            });
        }
        return new Mapping(where, entries);
    }

    static String duplicateKey(String key, int firstLine) {
        return "duplicate key \"" + key + "\": first defined on line " + firstLine;
    }

    /** If a no-break space follows the colon, a key and its value are read as one key. The value may be a secret. */
    private static String withoutMistakenValue(String key) {
        int afterColon = key.indexOf(':') + 1;
        String start = key.substring(0, Math.min(afterColon + 1, key.length()));
        return afterColon > 0 && Clean.hasHiddenPadding(start) ? start : key;
    }

    private List<Mapping> merged(Value value) {
        List<Mapping> found = new ArrayList<>();
        for (Value parent : value instanceof Sequence several ? several.items() : List.of(value)) {
            if (parent instanceof Mapping mapping) {
                found.add(mapping);
            } else {
                problems.add(parent.where(), "\"<<\" can only merge maps, not " + parent.what());
            }
        }
        return found;
    }

    private Kind kind(ScalarNode node, SourceLocation where) {
        return switch (node.getTag().getValue()) {
            case "tag:yaml.org,2002:bool" -> Kind.BOOL;
            case "tag:yaml.org,2002:int" -> Kind.INT;
            case "tag:yaml.org,2002:float" -> Kind.FLOAT;
            case "tag:yaml.org,2002:null" -> Kind.NULL;
            case "tag:yaml.org,2002:str",
                    "tag:yaml.org,2002:timestamp",
                    "tag:yaml.org,2002:merge",
                    "tag:yaml.org,2002:value",
                    "!" -> Kind.STRING;
            case "!vault", "!vault-encrypted" -> Kind.VAULT;
            case "!unsafe" -> Kind.UNSAFE;
            default -> {
                refuse(node, where);
                yield Kind.STRING;
            }
        };
    }

    private void checkTag(Node node, SourceLocation where) {
        Tag tag = node.getTag();
        if (!tag.equals(Tag.MAP)
                && !tag.equals(Tag.SEQ)
                && !tag.getValue().equals("!")
                && !tag.getValue().equals("!unsafe")) {
            refuse(node, where);
        }
    }

    private void refuse(Node node, SourceLocation where) {
        String tag = node.getTag().getValue().replace("tag:yaml.org,2002:", "!!");
        problems.add(where, "the tag " + tag + " is not supported: remove it");
    }

    private SourceLocation where(Mark mark) {
        return where(mark.getLine(), mark.getColumn());
    }

    private SourceLocation where(int line, int column) {
        return new SourceLocation(start.file(), start.line() + line, (line == 0 ? start.column() : 1) + column);
    }

    /** Aborts parsing when the limit on values is exceeded. */
    private static final class TooManyValuesException extends RuntimeException {
        TooManyValuesException() {
            super(null, null, false, false);
        }
    }
}
