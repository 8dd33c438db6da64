package holdfast.checks;

import static java.util.stream.Collectors.joining;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.ProbeCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;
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
        return check.definition().references().stream()
                .map(reference -> "- " + reference)
                .collect(joining("\n"));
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
                        check instanceof CoreCheck core ? core.sources() : sources(check),
                        references(check));
    }

    /** Returns the keys of a check in the table of sources: its probes, or its id if no profile gives it one. */
    static List<String> sourceKeys(Check<?> check) {
        List<String> probes = Stream.of("baseline", "enhanced")
                .flatMap(
                        profile -> check.probe(Policies.builtIn(profile).base()).commands())
                .map(ProbeCommand::name)
                .distinct()
                .toList();
        return probes.isEmpty() ? List.of(check.id()) : probes;
    }

    /** Returns the files and commands behind each probe. */
    static Properties sourceTable() {
        Properties table = new Properties();
        try {
            table.load(new StringReader(resource("sources.properties")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return table;
    }

    private static String sources(Check<?> check) {
        Properties table = sourceTable();
        return sourceKeys(check).stream()
                .map(key -> "- " + table.getProperty(key, key))
                .collect(joining("\n"));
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
