package holdfast.inventory.ansible;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the templates used in logins and policies: other variables, environment lookups, and the filters
 * {@code default}, {@code lower}, {@code upper}, {@code trim} and {@code int}. Everything else is rejected, so a
 * template can only produce data.
 *
 * <p>Values are {@code String}, {@code Boolean}, {@code Long}, {@code Double}, {@code List}, {@code Map}, or null for
 * Python's None.
 */
public final class Jinja {

    /** Supplies the values of variables. */
    public interface Variables {

        /**
         * Returns a variable's value, or {@link Jinja#undefined}.
         *
         * @throws UnreadableValueException if the value cannot be decrypted or evaluated
         */
        @Nullable
        Object get(String name) throws UnreadableValueException;

        /** Is called with each key that a template selects from a value. */
        default void selected(String key) {}
    }

    private final Variables variables;
    private final Function<String, Optional<String>> environment;

    public Jinja(Variables variables, Function<String, Optional<String>> environment) {
        this.variables = variables;
        this.environment = environment;
    }

    /** Returns the placeholder for an undefined variable. */
    public static Object undefined(String name) {
        return new Undefined("the undefined variable %s".formatted(name));
    }

    /** Returns the placeholder for a value of a map that is an error only if a template uses it. */
    public static Object unreadable(UnreadableValueException error) {
        return new Unreadable(error);
    }

    private record Unreadable(UnreadableValueException error) {}

    private static void requireReadable(@Nullable Object value) throws UnreadableValueException {
        if (value instanceof Unreadable(var error)) {
            throw error;
        }
        for (Object item :
                value instanceof Map<?, ?> map ? map.values() : value instanceof List<?> list ? list : List.of()) {
            requireReadable(item);
        }
    }

    /** Whether Ansible would evaluate this text as a template. */
    public static boolean isTemplate(String text) {
        return text.contains("{{") || text.contains("{%") || text.contains("{#");
    }

    /** The text with its expressions replaced. */
    public String evaluate(String text) throws UnreadableValueException {
        return evaluate(text, Integer.MAX_VALUE);
    }

    /**
     * Returns the text with its expressions replaced.
     *
     * @param limit the maximum length of the result
     */
    public String evaluate(String text, int limit) throws UnreadableValueException {
        StringBuilder out = new StringBuilder();
        int at = 0;
        while (true) {
            int open = text.indexOf('{', at);
            while (open >= 0 && open + 1 < text.length() && "{%#".indexOf(text.charAt(open + 1)) < 0) {
                open = text.indexOf('{', open + 1);
            }
            if (open < 0 || open + 1 == text.length()) {
                return out.append(text, at, text.length()).toString();
            }
            if (text.charAt(open + 1) != '{') {
                throw new UnreadableValueException(
                        "is a template with a statement or a comment, which only Ansible can evaluate");
            }
            Expression expression = new Expression(text, open + 2);
            // Trim only the template's literal text, not the result of an expression.
            String before = text.substring(at, open);
            out.append(text.startsWith("-", open + 2) && expression.take('-') ? before.stripTrailing() : before);
            String value = printed(expression.value());
            if (value.length() > limit - out.length()) {
                throw new UnreadableValueException("is a template whose output is too long");
            }
            out.append(value);
            boolean trims = expression.take('-');
            if (!expression.take("}}")) {
                throw expression.refused();
            }
            at = expression.at;
            while (trims && at < text.length() && Character.isWhitespace(text.charAt(at))) {
                at++;
            }
        }
    }

    /** Like {@link #evaluate(String, int)}, but a template that is a single expression keeps its type, as in Ansible. */
    public @Nullable Object value(String text, int limit) throws UnreadableValueException {
        if (text.startsWith("{{") && !text.startsWith("{{-")) {
            Expression expression = new Expression(text, 2);
            Object value = expression.value();
            if (expression.take("}}") && expression.at == text.length() && !(value instanceof Undefined)) {
                requireReadable(value);
                return value;
            }
        }
        return evaluate(text, limit);
    }

    /** Renders an expression's value. Ansible renders None as an empty string. */
    private static String printed(@Nullable Object value) throws UnreadableValueException {
        return value == null ? "" : text(value);
    }

    /** Like Python's {@code str}. */
    private static String text(@Nullable Object value) throws UnreadableValueException {
        return switch (value) {
            case null -> "None";
            case Boolean flag -> flag ? "True" : "False";
            case List<?> list -> throw new UnreadableValueException("is a template that evaluates to a list");
            case Map<?, ?> map -> throw new UnreadableValueException("is a template that evaluates to a map");
            case Undefined undefined ->
                throw new UnreadableValueException("is a template that refers to %s".formatted(undefined.what));
            default -> value.toString();
        };
    }

    /**
     * An undefined value.
     *
     * @param what its description, for messages
     */
    private record Undefined(String what) {}

    /** One expression, read and evaluated from left to right. */
    private final class Expression {

        private static final int MAX_DEPTH = 20;

        private final String text;
        private int at;
        private int depth;

        Expression(String text, int at) {
            this.text = text;
            this.at = at;
        }

        UnreadableValueException refused() {
            int end = text.indexOf("}}", at);
            String rest = text.substring(at, end < 0 ? text.length() : end).strip();
            return new UnreadableValueException(
                    end < 0
                            ? "is a template with an unclosed \"{{\""
                            : "is a template that only Ansible can evaluate: holdfast supports variables, lookup('env', …) and the filters default, lower, upper, trim and int, but not \"%s\""
                                    .formatted(rest.length() > 40 ? rest.substring(0, 40) + "…" : rest));
        }

        private void skipBlanks() {
            while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
                at++;
            }
        }

        boolean take(char symbol) {
            return take(String.valueOf(symbol));
        }

        boolean take(String symbol) {
            skipBlanks();
            if (text.startsWith(symbol, at)) {
                at += symbol.length();
                return true;
            }
            return false;
        }

        private void expect(char symbol) throws UnreadableValueException {
            if (!take(symbol)) {
                throw refused();
            }
        }

        private Optional<String> name() {
            skipBlanks();
            int end = at;
            while (end < text.length()
                    && (Character.isLetter(text.charAt(end))
                            || text.charAt(end) == '_'
                            || (end > at && Character.isDigit(text.charAt(end))))) {
                end++;
            }
            String name = text.substring(at, end);
            at = end;
            return name.isEmpty() ? Optional.empty() : Optional.of(name);
        }

        @Nullable
        Object value() throws UnreadableValueException {
            if (++depth > MAX_DEPTH) {
                throw new UnreadableValueException("is a template that is nested too deeply");
            }
            Object value = members(primary());
            while (take('|')) {
                value = filtered(value, name().orElseThrow(this::refused));
            }
            depth--;
            return value;
        }

        private @Nullable Object primary() throws UnreadableValueException {
            skipBlanks();
            char c = at < text.length() ? text.charAt(at) : 0;
            if (c == '\'' || c == '"') {
                return literal(c);
            }
            if (c >= '0' && c <= '9') {
                int end = at;
                while (end < text.length() && Character.isDigit(text.charAt(end))) {
                    end++;
                }
                String digits = text.substring(at, end);
                if (digits.length() > 18) {
                    throw refused();
                }
                at = end;
                return Long.valueOf(digits);
            }
            if (take('(')) {
                Object value = value();
                expect(')');
                return value;
            }
            int start = at;
            String name = name().orElseThrow(this::refused);
            return switch (name) {
                case "true", "True" -> true;
                case "false", "False" -> false;
                case "none", "None" -> null;
                case "lookup" -> lookup(start);
                default -> {
                    if (take('(')) {
                        at = start;
                        throw refused();
                    }
                    yield variables.get(name);
                }
            };
        }

        private String literal(char quote) throws UnreadableValueException {
            StringBuilder out = new StringBuilder();
            int end = at + 1;
            while (end < text.length() && text.charAt(end) != quote) {
                char c = text.charAt(end++);
                if (c == '\\' && end < text.length()) {
                    char next = text.charAt(end++);
                    switch (next) {
                        case 'n' -> out.append('\n');
                        case 't' -> out.append('\t');
                        case '\\', '\'', '"' -> out.append(next);
                        default -> out.append(c).append(next);
                    }
                } else {
                    out.append(c);
                }
            }
            if (end >= text.length()) {
                throw refused();
            }
            at = end + 1;
            return out.toString();
        }

        private Object lookup(int start) throws UnreadableValueException {
            expect('(');
            Object plugin = value();
            if (!(plugin instanceof String name)
                    || !List.of("env", "ansible.builtin.env").contains(name)) {
                at = start;
                throw refused();
            }
            expect(',');
            if (!(value() instanceof String variable)) {
                at = start;
                throw refused();
            }
            Object otherwise = "";
            if (take(',')) {
                if (!name().orElse("").equals("default") || !take('=')) {
                    at = start;
                    throw refused();
                }
                otherwise = text(value());
            }
            expect(')');
            // As in Ansible, an unset environment variable is an empty string, not undefined.
            return environment.apply(variable).<Object>map(found -> found).orElse(otherwise);
        }

        /** {@code .name}, {@code ['name']} and {@code [0]}. */
        private @Nullable Object members(@Nullable Object from) throws UnreadableValueException {
            Object value = from;
            while (true) {
                if (value instanceof Unreadable(var error)) {
                    throw error;
                }
                Object key;
                int start = at;
                if (take('.')) {
                    key = name().orElseThrow(this::refused);
                    if (take('(')) {
                        throw refused();
                    }
                } else if (take('[')) {
                    key = value();
                    expect(']');
                } else {
                    return value;
                }
                variables.selected(String.valueOf(key));
                value = switch (value) {
                    case Undefined undefined -> undefined;
                    case Map<?, ?> map when key != null && map.containsKey(key) -> map.get(key);
                    case List<?> list
                    when key instanceof Long index && index < list.size() -> list.get(index.intValue());
                    // The key may be a secret.
                    case Map<?, ?> map when key instanceof String -> new Undefined("a map key that does not exist");
                    case List<?> list when key instanceof Long -> new Undefined("a list index that is out of range");
                    case null -> new Undefined("an element of an empty variable");
                    default -> {
                        // Python can index strings, and maps may have numeric keys. Reject these cases so that a
                        // default cannot mask them.
                        at = start;
                        throw refused();
                    }
                };
            }
        }

        private @Nullable Object filtered(@Nullable Object value, String filter) throws UnreadableValueException {
            int start = at - filter.length();
            return switch (filter) {
                case "default", "d" -> {
                    Object otherwise = "";
                    Object always = false;
                    if (take('(')) {
                        if (!take(')')) {
                            boolean isUnused = isTrue(value) && skipsName();
                            otherwise = isUnused ? "" : value();
                            if (take(',')) {
                                int argument = at;
                                if (!name().orElse("").equals("boolean") || !take('=')) {
                                    at = argument;
                                }
                                always = value();
                            }
                            expect(')');
                        }
                    }
                    yield value instanceof Undefined || (isTrue(always) && !isTrue(value)) ? otherwise : value;
                }
                case "lower" -> withoutArguments(text(value).toLowerCase(Locale.ROOT));
                case "upper" -> withoutArguments(text(value).toUpperCase(Locale.ROOT));
                case "trim" -> withoutArguments(text(value).strip());
                case "int" -> {
                    Object otherwise = 0L;
                    if (take('(') && !take(')')) {
                        otherwise = value();
                        expect(')');
                    }
                    yield toInteger(value, otherwise);
                }
                default -> {
                    at = start;
                    throw refused();
                }
            };
        }

        /** Skips an argument that only names a variable, such as {@code omit}. */
        private boolean skipsName() {
            Matcher name = Pattern.compile("\\s*[A-Za-z_][\\w.]*(?=\\s*[,)])")
                    .matcher(text)
                    .region(at, text.length());
            boolean isName = name.lookingAt();
            at = isName ? name.end() : at;
            return isName;
        }

        /** Rejects arguments, which are not useful for these filters here. */
        private String withoutArguments(String value) throws UnreadableValueException {
            if (take('(') && !take(')')) {
                throw refused();
            }
            return value;
        }

        private static boolean isTrue(@Nullable Object value) {
            return switch (value) {
                case null -> false;
                case Boolean flag -> flag;
                case String string -> !string.isEmpty();
                case Number number -> number.doubleValue() != 0;
                case List<?> list -> !list.isEmpty();
                case Map<?, ?> map -> !map.isEmpty();
                default -> false;
            };
        }

        private static @Nullable Object toInteger(@Nullable Object value, @Nullable Object otherwise)
                throws UnreadableValueException {
            if (value instanceof Boolean flag) {
                return flag ? 1L : 0L;
            }
            String text = text(value).strip().replace("_", "");
            if (text.matches("[-+]?\\d{1,18}")) {
                return Long.valueOf(text);
            }
            return text.matches("[-+]?(\\d{1,18}\\.\\d{0,18}|\\.\\d{1,18})")
                    ? (long) Double.parseDouble(text)
                    : otherwise;
        }
    }
}
