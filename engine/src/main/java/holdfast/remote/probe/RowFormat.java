package holdfast.remote.probe;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads the lines of a probe's output as records. The record's components are the fields of a line, in their order, and
 * their types say what is valid:
 *
 * <ul>
 *   <li>{@code String}: any text that is not empty.
 *   <li>{@code int}, {@code long}: a decimal number.
 *   <li>{@code boolean}: {@code 1} or {@code yes}, and {@code 0} or {@code no}.
 *   <li>An enum: the name of a constant, in lower case and with dashes.
 *   <li>{@code Optional}: one of these, or an empty field.
 *   <li>{@code List}: any number of these, separated by spaces.
 * </ul>
 *
 * <p>A line may lack its last fields if they can be empty, because a section loses its final white space. {@link
 * FieldSyntax} restricts a field further, or lets a string be empty.
 */
public final class RowFormat<T extends Record> {

    private record Field(Predicate<String> isValid, Function<String, Object> parser) {}

    private final String separator;
    private final boolean lastTakesRest;
    private final List<Field> fields = new ArrayList<>();
    private final Constructor<T> constructor;

    private RowFormat(Class<T> type, String separator, boolean lastTakesRest) {
        this.separator = separator;
        this.lastTakesRest = lastTakesRest;
        RecordComponent[] components = type.getRecordComponents();
        for (RecordComponent component : components) {
            fields.add(field(component));
        }
        try {
            constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new LinkageError(type + " has no canonical constructor", e);
        }
        constructor.setAccessible(true);
    }

    /** Returns the format of lines whose fields are separated by tabs. */
    public static <T extends Record> RowFormat<T> tabs(Class<T> type) {
        return new RowFormat<>(type, "\t", /* lastTakesRest= */ false);
    }

    /** Returns the format of lines whose fields are separated by single spaces. The last field takes the rest of the line. */
    public static <T extends Record> RowFormat<T> words(Class<T> type) {
        return new RowFormat<>(type, " ", /* lastTakesRest= */ true);
    }

    /** Returns the record of a line; empty if the line does not have this format. */
    public Optional<T> parse(String line) {
        String[] texts = line.split(separator, lastTakesRest ? fields.size() : -1);
        if (texts.length > fields.size()) {
            return Optional.empty();
        }
        Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            String text = i < texts.length ? texts[i] : "";
            if (!fields.get(i).isValid().test(text)) {
                return Optional.empty();
            }
            values[i] = fields.get(i).parser().apply(text);
        }
        try {
            return Optional.of(constructor.newInstance(values));
        } catch (InvocationTargetException rejected) {
            // The record's constructor may validate its fields further.
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot call " + constructor, e);
        }
    }

    /** Returns the records of the lines that have this format. Report the others with {@link ExpectedLines} or {@link Partial}. */
    public List<T> recognized(String text) {
        return text.lines().flatMap(line -> parse(line).stream()).toList();
    }

    private static Field field(RecordComponent component) {
        Field field = field(component.getGenericType());
        FieldSyntax syntax = component.getAnnotation(FieldSyntax.class);
        if (syntax == null) {
            return field;
        }
        Predicate<String> matches = Pattern.compile(syntax.value()).asMatchPredicate();
        return new Field(component.getType() == String.class ? matches : matches.and(field.isValid()), field.parser());
    }

    private static Field field(Type type) {
        if (type instanceof ParameterizedType container) {
            Field item = field(container.getActualTypeArguments()[0]);
            return container.getRawType() == Optional.class ? optional(item) : list(item);
        }
        if (type == String.class) {
            return new Field(text -> !text.isEmpty(), text -> text);
        }
        if (type == int.class || type == Integer.class) {
            return new Field(Pattern.compile("-?\\d{1,9}").asMatchPredicate(), Integer::valueOf);
        }
        if (type == long.class || type == Long.class) {
            return new Field(Pattern.compile("-?\\d{1,18}").asMatchPredicate(), Long::valueOf);
        }
        if (type == boolean.class || type == Boolean.class) {
            return oneOf(Map.of("1", true, "yes", true, "0", false, "no", false));
        }
        if (type instanceof Class<?> choice && choice.isEnum()) {
            Map<String, Object> constants = new HashMap<>();
            for (Object constant : choice.getEnumConstants()) {
                constants.put(
                        ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-'), constant);
            }
            return oneOf(constants);
        }
        throw new IllegalArgumentException("a row cannot have a field of the type " + type);
    }

    private static Field oneOf(Map<String, Object> values) {
        return new Field(values::containsKey, text -> Objects.requireNonNull(values.get(text)));
    }

    private static Field optional(Field item) {
        return new Field(
                text -> text.isEmpty() || item.isValid().test(text),
                text -> text.isEmpty()
                        ? Optional.empty()
                        : Optional.of(item.parser().apply(text)));
    }

    private static Field list(Field item) {
        return new Field(
                text -> items(text).stream().allMatch(item.isValid()),
                text -> items(text).stream().map(item.parser()).toList());
    }

    private static List<String> items(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split(" +", -1));
    }
}
