package holdfast.base.template;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a template before FreeMarker parses it. Only a small, easily reviewed subset is allowed: {@code if},
 * {@code elseif}, {@code else}, {@code list}, {@code sep}, and expressions with variables, comparisons and three
 * built-ins. Everything else is rejected, including any future FreeMarker feature.
 *
 * @param uses every variable reference, with its position
 * @param violations the violations
 * @param loopDepth the deepest nesting of loops
 */
record TemplateSyntax(List<Use> uses, List<Violation> violations, int loopDepth) {

    /** A reference to a variable other than an enclosing loop variable. */
    record Use(String name, int line, int column) {}

    /** A violation and its position. */
    record Violation(int line, int column, String message) {}

    private static final Pattern START = Pattern.compile("<#--|</?[#@]|[$#]\\{");
    private static final Pattern LIST =
            Pattern.compile("<#list\\s+([a-z][A-Za-z0-9_]*)\\s+as\\s+([a-z][A-Za-z0-9_]*)\\s*>");
    private static final Pattern CONDITION = Pattern.compile("<#(?:if|elseif)\\s([^<>{}]*)>");
    private static final Pattern BARE = Pattern.compile("<#(?:else|sep)\\s*>");
    private static final Pattern CLOSING = Pattern.compile("</#(if|list|sep)\\s*>");
    private static final Pattern INTERPOLATION = Pattern.compile("\\$\\{([^<>{}]*)\\}");
    private static final Pattern NAME = Pattern.compile("</?[#@][A-Za-z_.]*");
    private static final Pattern TOKEN = Pattern.compile(
            "\\s*(?:(?<name>[a-z][A-Za-z0-9_]*)|\\?(?<question>[A-Za-z_]+)|(?<number>\\d{1,9})|(?<text>\"[A-Za-z0-9 _:/$-]*\")"
                    + "|(?<not>!(?!=))|(?<operator>==|!=|&&|\\|\\|)|(?<open>\\()|(?<close>\\)))\\s*");
    /** Marks an if block. It cannot be a variable name. */
    private static final String IF = "<#if>";

    private static final Set<String> BUILT_INS = Set.of("has_content", "size", "c");
    private static final Set<String> COMPARISONS = Set.of("gt", "lt", "gte", "lte");
    private static final Set<String> NOT_VARIABLES = Set.of("true", "false", "in", "as", "using");

    static TemplateSyntax read(String source) {
        return new Reader(source).read();
    }

    /** One pass over one template. */
    private static final class Reader {

        private final String source;
        private final List<Use> uses = new ArrayList<>();
        private final List<Violation> violations = new ArrayList<>();
        /** The enclosing blocks, innermost first: the loop variable for a list, {@link #IF} for an if. */
        private final Deque<String> blocks = new ArrayDeque<>();

        private int loopDepth;

        Reader(String source) {
            this.source = source;
        }

        TemplateSyntax read() {
            Matcher start = START.matcher(source);
            int from = 0;
            while (start.find(from)) {
                from = piece(start.start(), start.group());
            }
            return new TemplateSyntax(List.copyOf(uses), List.copyOf(violations), loopDepth);
        }

        /** Validates one construct and returns the position after it. */
        private int piece(int at, String start) {
            if (start.equals("<#--")) {
                int end = source.indexOf("-->", at);
                // FreeMarker reports an unterminated comment.
                return end < 0 ? source.length() : end + 3;
            }
            Matcher list = at(LIST, at);
            if (list.lookingAt()) {
                use(list.group(1), list.start(1));
                blocks.push(list.group(2));
                loopDepth = Math.max(loopDepth, (int)
                        blocks.stream().filter(block -> !block.equals(IF)).count());
                return list.end();
            }
            Matcher condition = at(CONDITION, at);
            if (condition.lookingAt()) {
                if (condition.group().startsWith("<#if")) {
                    blocks.push(IF);
                }
                expression(condition.group(1), condition.start(1));
                return condition.end();
            }
            Matcher bare = at(BARE, at);
            if (bare.lookingAt()) {
                if (bare.group().startsWith("<#else") && !IF.equals(blocks.peekFirst())) {
                    // FreeMarker would treat it as the branch for an empty list, where the loop variable is undefined.
                    addViolation(
                            at,
                            "<#else> is only allowed inside <#if>; to test for an empty list, use <#if xs?has_content>");
                }
                return bare.end();
            }
            Matcher closing = at(CLOSING, at);
            if (closing.lookingAt()) {
                if (!closing.group(1).equals("sep")) {
                    blocks.pollFirst();
                }
                return closing.end();
            }
            Matcher interpolation = at(INTERPOLATION, at);
            if (interpolation.lookingAt()) {
                expression(interpolation.group(1), interpolation.start(1));
                return interpolation.end();
            }
            Matcher name = at(NAME, at);
            if (name.lookingAt()) {
                addViolation(
                        at,
                        "%s> is not allowed: templates support only <#if x>, <#elseif x>, <#else>, <#list xs as x> and"
                                        .formatted(name.group())
                                + " <#sep>");
                return name.end();
            }
            addViolation(at, "only the ${variable} syntax is supported");
            return at + start.length();
        }

        private Matcher at(Pattern pattern, int from) {
            return pattern.matcher(source).region(from, source.length());
        }

        private void expression(String text, int at) {
            Matcher token = TOKEN.matcher(text);
            boolean afterValue = false;
            int from = 0;
            while (from < text.length()) {
                if (!token.region(from, text.length()).lookingAt()) {
                    rejectExpression(text, at + from);
                    return;
                }
                String builtIn = token.group("question");
                String name = token.group("name");
                if (builtIn != null) {
                    if (!BUILT_INS.contains(builtIn)) {
                        addViolation(
                                at + token.start("question") - 1,
                                "?%s is not allowed: templates support only ?has_content, ?size and ?c"
                                        .formatted(builtIn));
                        return;
                    }
                    afterValue = true;
                } else if (name != null && COMPARISONS.contains(name)) {
                    afterValue = false;
                } else if (name != null) {
                    if (!NOT_VARIABLES.contains(name)) {
                        use(name, at + token.start("name"));
                    }
                    afterValue = true;
                } else if ((token.group("not") != null || token.group("open") != null) && afterValue) {
                    // A default value would hide a missing variable, and there are no functions to call.
                    rejectExpression(text, at + from);
                    return;
                } else {
                    afterValue = token.group("number") != null
                            || token.group("text") != null
                            || token.group("close") != null;
                }
                from = token.end();
            }
        }

        private void rejectExpression(String text, int at) {
            addViolation(
                    at,
                    "the expression \"%s\" is not allowed: use only variables, == != && || ! gt lt, numbers and \"strings\""
                            .formatted(text.strip()));
        }

        private void use(String name, int at) {
            if (!blocks.contains(name)) {
                int[] place = place(at);
                uses.add(new Use(name, place[0], place[1]));
            }
        }

        private void addViolation(int at, String message) {
            int[] place = place(at);
            violations.add(new Violation(place[0], place[1], message));
        }

        private int[] place(int at) {
            int line = 1
                    + (int) source.substring(0, at)
                            .chars()
                            .filter(one -> one == '\n')
                            .count();
            return new int[] {line, at - source.lastIndexOf('\n', at - 1)};
        }
    }
}
