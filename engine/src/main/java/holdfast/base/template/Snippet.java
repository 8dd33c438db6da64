package holdfast.base.template;

import holdfast.base.text.Labelled;
import holdfast.base.text.Printable;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A template and its purpose.
 *
 * @param name the path below {@code templates/}, without {@code .ftl}
 * @param target the file that it produces on the node
 * @param check the id of the check that uses it
 * @param model the record whose components are the template's variables
 */
public record Snippet(String name, String target, String check, Class<? extends Record> model) {

    /**
     * A variable that a template may use.
     *
     * @param name the name used in templates
     * @param type a description of its values
     */
    public record Variable(String name, String type) {}

    /**
     * Returns the template's variables, in model order.
     *
     * @throws IllegalStateException if a component has a type that is not allowed in templates
     */
    public List<Variable> variables() {
        return Arrays.stream(model.getRecordComponents())
                .map(component -> new Variable(component.getName(), describe(component, component.getGenericType())))
                .toList();
    }

    private String describe(RecordComponent component, Type type) {
        if (type instanceof ParameterizedType list && list.getRawType().equals(List.class)) {
            return "list of " + describe(component, list.getActualTypeArguments()[0]);
        }
        if (type instanceof Class<?> plain) {
            if (plain == int.class || plain == long.class || plain == Integer.class || plain == Long.class) {
                return "integer";
            }
            if (plain == boolean.class || plain == Boolean.class) {
                return "true or false";
            }
            if (plain.isEnum() && Labelled.class.isAssignableFrom(plain)) {
                return Arrays.stream(plain.getEnumConstants())
                        .map(constant -> ((Labelled) constant).label())
                        .collect(Collectors.joining(" | "));
            }
            if (Printable.class.isAssignableFrom(plain)) {
                return plain.getSimpleName()
                        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
                        .toLowerCase(Locale.ROOT);
            }
        }
        throw TemplateValues.notAllowed(name, model, component.getName(), type.getTypeName());
    }
}
