package holdfast.model.policy;

import holdfast.model.policy.ValueSyntax.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The type of a policy key: what a file may contain, and the Java value that checks get for it.
 *
 * @param reader converts a value that has the syntax
 * @param writer converts it back. Its result enters the digests of stored runs, so it must not change
 */
record KeyType<T>(ValueSyntax syntax, Function<Object, T> reader, Function<T, Object> writer) {
    static final KeyType<Boolean> FLAG = new KeyType<>(new ValueSyntax.Flag(), Boolean.class::cast, flag -> flag);

    static final KeyType<CaFile> CA_FILE =
            new KeyType<>(new ValueSyntax.CaFilePath(), CaFile.class::cast, CaFile::path);

    static final KeyType<Map<String, List<String>>> VARIABLES =
            new KeyType<>(new ValueSyntax.Variables(), KeyType::variables, TreeMap::new);

    static final KeyType<List<Waiver>> WAIVERS = list(new ValueSyntax.Waivers(), Waiver.class::cast, Waiver::plain);

    static KeyType<Integer> integer(int min, int max) {
        return new KeyType<>(new ValueSyntax.IntegerRange(min, max), Integer.class::cast, number -> number);
    }

    static KeyType<String> choice(List<String> words) {
        return new KeyType<>(new ValueSyntax.Choice(words), String.class::cast, word -> word);
    }

    static <E extends Enum<E>> KeyType<E> choice(E[] constants, Function<E, String> label) {
        List<String> words = Stream.of(constants).map(label).toList();
        return new KeyType<>(
                new ValueSyntax.Choice(words), word -> constants[words.indexOf((String) word)], label::apply);
    }

    /** One value, for which an empty string means none. */
    static <T> KeyType<Optional<T>> optional(
            ItemFormat format, Function<String, Optional<T>> parser, Function<T, String> printer) {
        return new KeyType<>(
                new ValueSyntax.One(format),
                text -> text.equals("") ? Optional.empty() : parser.apply((String) text),
                value -> value.map(printer).orElse(""));
    }

    static KeyType<Optional<String>> optionalText(ItemFormat format) {
        return optional(format, Optional::of, text -> text);
    }

    static <T> KeyType<List<T>> listOf(
            ItemFormat format, Function<String, Optional<T>> parser, Function<T, String> printer) {
        return list(
                new ValueSyntax.ListOf(format),
                item -> parser.apply((String) item).orElseThrow(),
                printer::apply);
    }

    static KeyType<List<String>> texts(ItemFormat format) {
        return listOf(format, Optional::of, text -> text);
    }

    /** A list of maps. {@code one} says what each map represents, with its article. */
    static <T> KeyType<List<T>> maps(
            String one, List<Field> fields, Function<MapFields, T> reader, Function<T, Object> writer) {
        return list(new ValueSyntax.Maps(one, fields), item -> reader.apply(MapFields.of(item)), writer);
    }

    private static <T> KeyType<List<T>> list(
            ValueSyntax syntax, Function<Object, T> reader, Function<T, Object> writer) {
        return new KeyType<>(
                syntax,
                items -> ((List<?>) items).stream().map(reader).toList(),
                items -> items.stream().map(writer).toList());
    }

    private static Map<String, List<String>> variables(Object validated) {
        MapFields fields = MapFields.of(validated);
        Map<String, List<String>> variables = new HashMap<>();
        for (Object name : fields.map().keySet()) {
            variables.put((String) name, fields.texts((String) name));
        }
        return Map.copyOf(variables);
    }
}
