package holdfast.checks;

import static java.util.stream.Collectors.joining;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.CheckRegistry;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.ProbeCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Builds a check's page from its class and its Markdown file, for the docs and for {@code holdfast checks ID}. */
public final class Pages {

    private Pages() {}

    /** Returns the page of any check in the registry as Markdown. */
    public static String text(CheckRegistry registry, Check<?> check) {
        return registry.explanation(check.id())
                .map(explanation -> """
                        # %s

                        `%s`, severity %s, scope %s, tags %s

                        %s

                        %s
                        %s""".formatted(
                        check.definition().title(),
                        check.id(),
                        check.definition().severity().label(),
                        scope(check),
                        tags(check),
                        registry.custom(check.id())
                                .map(custom -> "Defined in " + custom.where())
                                .orElseGet(() -> controls(registry, check)),
                        explanation.strip(),
                        check.definition().references().isEmpty() ? "" : "\n## References\n\n" + references(check)))
                .orElseGet(() -> text(check));
    }

    private static String controls(CheckRegistry registry, Check<?> check) {
        return registry.frameworks().stream()
                .flatMap(framework -> framework.controls().stream()
                        .filter(control -> control.checks().contains(check.id()))
                        .map(control -> framework.name() + " " + control.number()))
                .collect(joining(", ", "Controls: ", ""));
    }

    private static String scope(Check<?> check) {
        return check instanceof Check.OfCluster ? "cluster" : "node";
    }

    private static String references(Check<?> check) {
        return bullets(check.definition().references());
    }

    private static String bullets(List<String> items) {
        return items.stream().map(item -> "- " + item).collect(joining("\n"));
    }

    /** The area is always a tag. */
    private static String tags(Check<?> check) {
        return Stream.concat(
                        Stream.of(check.id().substring(0, check.id().indexOf('.'))), check.definition().tags().stream())
                .distinct()
                .collect(joining(", "));
    }

    /** Returns the page of a built-in check as Markdown. */
    public static String text(Check<?> check) {
        return """
                # %s

                `%s`, severity %s, scope %s, tags %s

                %s

                ## What it reads

                %s

                ## References

                %s
                """.formatted(
                        check.definition().title(),
                        check.id(),
                        check.definition().severity().label(),
                        scope(check),
                        tags(check),
                        explanation(check).strip(),
                        check instanceof CoreCheck core ? core.sources() : bullets(sources(check)),
                        references(check));
    }

    /** Returns the files and commands behind each probe of a Java check. */
    static List<String> sources(Check<?> check) {
        List<String> ofProbes = Stream.of("baseline", "enhanced")
                .flatMap(
                        profile -> check.probe(Policies.builtIn(profile).base()).commands())
                .map(ProbeCommand::sources)
                .distinct()
                .toList();
        return ofProbes.isEmpty()
                ? List.of(check.getClass().getAnnotation(CheckInfo.class).sources())
                : ofProbes;
    }

    /** Returns the explanation of any check in the registry. */
    public static String explanation(CheckRegistry registry, Check<?> check) {
        return registry.explanation(check.id()).orElseGet(() -> explanation(check));
    }

    /**
     * Returns the Markdown file next to the check's class, with the sections "Why", "How to fix it" and "When not to".
     */
    public static String explanation(Check<?> check) {
        return resource(check.id().replace('.', '/') + ".md");
    }

    private static String resource(String file) {
        try (InputStream text = Pages.class.getResourceAsStream(file)) {
            if (text == null) {
                throw new IllegalStateException(file + " is missing from the package holdfast.checks");
            }
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
