package holdfast.base.template;

import freemarker.core.ParseException;
import freemarker.template.Template;
import freemarker.template.TemplateException;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A template in a check file, with the same restricted syntax as the built-in templates. */
public final class InlineTemplate {

    private static final Pattern MARKUP = Pattern.compile("</?[#@]|[$#]\\{");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}]*}?");
    private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,17}");

    /** Three nested loops over long lists would otherwise take minutes. */
    private static final long MAX_ITERATIONS = 1_000_000;

    private InlineTemplate() {}

    /**
     * Renders a template, or returns empty if it is invalid or a variable has no value.
     *
     * @param lists the variables that are lists; the others have one value
     * @param values looks up a variable, and reports an undefined one
     */
    public static Optional<String> render(
            SourceLocation where,
            String source,
            Set<String> lists,
            Function<String, Optional<List<String>>> values,
            Problems problems) {
        if (!MARKUP.matcher(source).find()) {
            // Most templates are plain text, and starting FreeMarker takes noticeable time.
            return Optional.of(source);
        }
        // As in the other values of a check file, $${ is a literal ${.
        String escaped = source.replace("$${", "${\"$\"}{");
        TemplateSyntax syntax = TemplateSyntax.read(escaped);
        for (TemplateSyntax.Violation one : syntax.violations()) {
            boolean isInReference = REFERENCE
                    .matcher(escaped.split("\n", -1)[one.line() - 1])
                    .results()
                    .anyMatch(reference -> reference.start() < one.column() && one.column() <= reference.end());
            problems.add(
                    where, located(one.line(), one.message() + (isInReference ? "; for a literal ${, write $${" : "")));
        }
        Map<String, Object> model = new HashMap<>();
        boolean isComplete = syntax.violations().isEmpty();
        int longest = 1;
        for (TemplateSyntax.Use use : syntax.uses()) {
            Optional<List<String>> found = values.apply(use.name());
            isComplete &= found.isPresent();
            List<Object> typed =
                    found.orElse(List.of()).stream().map(InlineTemplate::typed).toList();
            longest = Math.max(longest, typed.size());
            model.put(use.name(), typed.size() == 1 && !lists.contains(use.name()) ? typed.getFirst() : typed);
        }
        if (Math.pow(longest, syntax.loopDepth()) > MAX_ITERATIONS) {
            problems.add(where, "the template has too many nested loops: use fewer <#list> levels");
            return Optional.empty();
        }
        return isComplete ? process(where, escaped, model, problems) : Optional.empty();
    }

    private static Optional<String> process(
            SourceLocation where, String source, Map<String, Object> model, Problems problems) {
        StringWriter text = new StringWriter();
        try {
            new Template("template", source, Templates.strict()).process(model, text);
            return Optional.of(text.toString());
        } catch (ParseException e) {
            problems.add(where, located(e.getLineNumber(), e.getEditorMessage()));
        } catch (TemplateException e) {
            problems.add(
                    where,
                    "the template cannot be rendered: "
                            + e.getMessageWithoutStackTop().replaceAll("\\s+", " "));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.empty();
    }

    private static String located(int line, String message) {
        return "line %d of the template: %s".formatted(line, message);
    }

    private static Object typed(String value) {
        if (value.equals("true") || value.equals("false")) {
            return Boolean.valueOf(value);
        }
        return INTEGER.matcher(value).matches() ? Long.valueOf(value) : value;
    }
}
