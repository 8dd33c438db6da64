package holdfast.cli.arguments;

import holdfast.cli.arguments.Repeated.Journal;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Records a run's options for its journal, and restores them for an undo or a resume. */
public final class JournalOptions {
    private JournalOptions() {}

    /**
     * Returns the options that are in effect in these groups, with absolute paths.
     *
     * @param isResumable false omits those that only a resume would restore
     */
    public static Arguments record(boolean isResumable, Object... groups) {
        List<Argument> recorded = new ArrayList<>();
        Map<Object, Map<String, Optional<?>>> inEffect = new HashMap<>();
        for (OptionField field : fields(groups)) {
            DeclaredOption option = field.option();
            if (option.journal() == Journal.NO || (option.journal() == Journal.RESUME && !isResumable)) {
                continue;
            }
            Map<String, Optional<?>> ofGroup = inEffect.computeIfAbsent(
                    field.group(), group -> group instanceof SettingsAware aware ? aware.valuesInEffect() : Map.of());
            Optional<?> value = option.names().stream()
                    .filter(ofGroup::containsKey)
                    .findFirst()
                    .<Optional<?>>map(ofGroup::get)
                    .orElseGet(field::value);
            recorded.addAll(field.arguments(value));
        }
        return new Arguments(recorded).absolute();
    }

    /**
     * Copies the options that are not set in these groups from a command that has parsed a journal's options.
     *
     * @param scope {@link Journal#RESUME} or {@link Journal#UNDO}
     * @param directory the recorded run's working directory, against which relative paths are resolved
     */
    public static void restore(Object recordedCommand, Journal scope, Path directory, Object... groups) {
        Map<Field, Object> recorded = new HashMap<>();
        for (OptionField field : OptionField.in(recordedCommand)) {
            field.value().ifPresent(value -> recorded.put(field.field(), value));
        }
        List<OptionField> fields = fields(groups);
        Set<String> given = new HashSet<>();
        for (OptionField field : fields) {
            field.value().ifPresent(value -> given.addAll(field.option().names()));
        }
        for (Object group : fields.stream().map(OptionField::group).distinct().toList()) {
            if (group instanceof SettingsAware aware) {
                aware.beforeRestore();
            }
        }
        for (OptionField field : fields) {
            DeclaredOption option = field.option();
            Object value = recorded.get(field.field());
            boolean isReplaced = given.contains(option.name()) || !Collections.disjoint(given, option.unless());
            if (value != null && !isReplaced && option.journal().compareTo(scope) >= 0) {
                field.set(resolved(value, option.kind(), directory));
            }
        }
    }

    private static List<OptionField> fields(Object... groups) {
        return Stream.of(groups)
                .flatMap(group -> OptionField.in(group).stream())
                .distinct()
                .toList();
    }

    private static Object resolved(Object value, ValueKind kind, Path directory) {
        return switch (value) {
            case List<?> items ->
                items.stream().map(item -> resolved(item, kind, directory)).toList();
            case Path file -> directory.resolve(file);
            case String text -> kind.resolved(text, directory);
            default -> value;
        };
    }
}
