package holdfast.model.policy;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** A map in a policy, whose fields {@link PolicyReader} has validated. */
record MapFields(Map<?, ?> map) {
    static MapFields of(Object item) {
        return new MapFields((Map<?, ?>) item);
    }

    String text(String name) {
        return optionalText(name).orElseThrow();
    }

    Optional<String> optionalText(String name) {
        return Optional.ofNullable((String) map.get(name));
    }

    Optional<Integer> number(String name) {
        return Optional.ofNullable((Integer) map.get(name));
    }

    Optional<LocalDate> day(String name) {
        return optionalText(name).map(LocalDate::parse);
    }

    boolean flag(String name, boolean defaultValue) {
        return map.get(name) instanceof Boolean flag ? flag : defaultValue;
    }

    List<String> texts(String name) {
        return items(name).map(String.class::cast).toList();
    }

    <T> List<T> parsed(String name, Function<String, Optional<T>> parser) {
        return texts(name).stream().flatMap(text -> parser.apply(text).stream()).toList();
    }

    <T> List<T> maps(String name, Function<MapFields, T> reader) {
        return items(name).map(MapFields::of).map(reader).toList();
    }

    private Stream<?> items(String name) {
        return map.get(name) instanceof List<?> list ? list.stream() : Stream.empty();
    }
}
