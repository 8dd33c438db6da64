package holdfast.cli.arguments;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The field of an option in one command or group of options. */
record OptionField(Object group, Field field) {
    /** Returns the options of a group and of its mixins, in the order of their declarations. */
    static List<OptionField> in(Object group) {
        List<OptionField> options = new ArrayList<>();
        for (Class<?> type = group.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                OptionField member = new OptionField(group, field);
                if (field.isAnnotationPresent(Option.class)) {
                    options.add(member);
                } else if (field.isAnnotationPresent(Mixin.class)) {
                    member.value().ifPresent(mixin -> options.addAll(in(mixin)));
                }
            }
        }
        return options;
    }

    DeclaredOption option() {
        return DeclaredOption.of(field.getAnnotation(Option.class).names(), field.getAnnotation(Repeated.class));
    }

    /** Returns empty if the option is not set. */
    Optional<Object> value() {
        try {
            field.setAccessible(true);
            return Optional.ofNullable(field.get(group))
                    .filter(value -> !List.of(false, "", List.of()).contains(value));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    void set(Object value) {
        try {
            field.setAccessible(true);
            field.set(group, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the arguments that give the option a value: none, one, or one for each item of a list. */
    List<Argument> arguments(Optional<?> value) {
        DeclaredOption option = option();
        if (value.orElse(null) instanceof Boolean isOn) {
            return isOn ? List.of(Argument.of(option, Optional.empty())) : List.of();
        }
        List<String> texts = value.stream()
                .flatMap(one -> one instanceof Collection<?> items ? items.stream() : Stream.of(one))
                .map(OptionField::text)
                .toList();
        String separator = field.getAnnotation(Option.class).split();
        List<String> values = separator.isEmpty() || texts.isEmpty() ? texts : List.of(String.join(separator, texts));
        return values.stream()
                .map(text -> Argument.of(option, Optional.of(text)))
                .toList();
    }

    private static String text(Object value) {
        return value instanceof Enum<?> constant
                ? constant.name().toLowerCase(Locale.ROOT).replace('_', '-')
                : value.toString();
    }
}
