package holdfast.base.template;

import holdfast.base.text.AlgorithmSetting;
import holdfast.base.text.Labelled;
import holdfast.base.text.MatchCriteria;
import holdfast.base.text.Pem;
import holdfast.base.text.Printable;
import holdfast.base.text.SystemdCalendar;
import holdfast.base.text.UnitArgument;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts a model to the values that FreeMarker receives: numbers, booleans, validated strings and lists of these. */
final class TemplateValues {

    /** A second line of defense: even if a type's validation has a bug, a value cannot add a line or a word. */
    private static final Pattern ONE_WORD = Pattern.compile("[A-Za-z0-9_.:/%@+-]{1,300}");

    /** Likewise for one systemd argument, which may be double-quoted. */
    private static final Pattern ONE_ARGUMENT = Pattern.compile(
            "[A-Za-z0-9_./:=,@+%-]{1,9000}|\"[^\"\\\\\\p{Cntrl}\u2028\u2029]*+(?:\\\\[\"\\\\][^\"\\\\\\p{Cntrl}\u2028\u2029]*+)*+\"");

    /** A calendar event as in systemd.time(7). */
    private static final Pattern ONE_TIME = Pattern.compile("[A-Za-z0-9*:/.,~_+ -]{1,200}");

    /** An sshd_config(5) line that lists algorithms. */
    private static final Pattern ONE_SETTING =
            Pattern.compile("[A-Za-z]{1,40} -?[A-Za-z0-9@.+-]{1,64}(?:,[A-Za-z0-9@.+-]{1,64}){0,99}");

    private TemplateValues() {}

    /**
     * Converts a model.
     *
     * @throws IllegalStateException if a value is not allowed in templates; the message names the template and
     *     component
     */
    static Map<String, Object> of(String template, Record model) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (RecordComponent component : model.getClass().getRecordComponents()) {
            String name = component.getName();
            values.put(name, plain(template, model.getClass(), name, valueOf(component, model)));
        }
        return values;
    }

    private static @Nullable Object valueOf(RecordComponent component, Record model) {
        try {
            Method accessor = component.getAccessor();
            // Models are often non-public records of their check.
            accessor.setAccessible(true);
            return accessor.invoke(model);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }

    private static Object plain(String template, Class<?> model, String component, @Nullable Object value) {
        return switch (value) {
            case Integer number -> number;
            case Long number -> number;
            case Boolean truth -> truth;
            case Enum<?> constant
            when constant instanceof Labelled labelled -> word(template, model, component, labelled.label());
            case AlgorithmSetting setting -> setting(template, model, component, setting.text());
            case MatchCriteria criteria -> criteria.text();
            case Pem pem -> pem.text();
            case Printable printable -> word(template, model, component, printable.text());
            case SystemdCalendar event -> event(template, model, component, event.text());
            case UnitArgument argument -> argument(template, model, component, argument.text());
            case List<?> list ->
                list.stream()
                        .map(item -> {
                            if (item instanceof List) {
                                throw notAllowed(template, model, component, "a list of lists");
                            }
                            return plain(template, model, component, item);
                        })
                        .toList();
            case null -> throw notAllowed(template, model, component, "null");
            default ->
                throw notAllowed(template, model, component, value.getClass().getName());
        };
    }

    private static String word(String template, Class<?> model, String component, String text) {
        if (!ONE_WORD.matcher(text).matches()) {
            throw new IllegalStateException("template %s.ftl: component %s of %s could inject a line or a word"
                    .formatted(template, component, model.getName()));
        }
        return text;
    }

    private static String event(String template, Class<?> model, String component, String text) {
        if (!ONE_TIME.matcher(text).matches()) {
            throw new IllegalStateException("template %s.ftl: component %s of %s is not a valid calendar event"
                    .formatted(template, component, model.getName()));
        }
        return text;
    }

    private static String setting(String template, Class<?> model, String component, String text) {
        if (!ONE_SETTING.matcher(text).matches()) {
            throw new IllegalStateException("template %s.ftl: component %s of %s is not a valid list of algorithms"
                    .formatted(template, component, model.getName()));
        }
        return text;
    }

    private static String argument(String template, Class<?> model, String component, String text) {
        if (!ONE_ARGUMENT.matcher(text).matches()) {
            throw new IllegalStateException("template %s.ftl: component %s of %s is not a single argument"
                    .formatted(template, component, model.getName()));
        }
        return text;
    }

    static IllegalStateException notAllowed(String template, Class<?> model, String component, String type) {
        return new IllegalStateException(
                "template %s.ftl: component %s of %s is %s; templates accept only numbers, booleans, labeled enums, printable values, and lists of these"
                        .formatted(template, component, model.getName(), type));
    }
}
