package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.template.Snippet;
import holdfast.base.template.Templates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Guarantees that a reviewer of {@code templates/} can rely on. */
final class TemplatesIndexTest {

    static final List<Snippet> SNIPPETS = TemplatesIndex.ALL;

    private static final Path DIRECTORY = Path.of("../templates");

    @Test
    void indexListsEveryTemplateOnceInOrder() throws IOException {
        try (Stream<Path> files = Files.walk(DIRECTORY)) {
            assertThat(SNIPPETS)
                    .extracting(one -> one.name() + ".ftl")
                    .containsExactlyElementsOf(files.filter(Files::isRegularFile)
                            .map(file -> DIRECTORY.relativize(file).toString())
                            .sorted()
                            .toList());
        }
    }

    /** Built-in templates must follow the same rules as user templates. */
    @Test
    void allTemplatesAreValid() {
        assertThat(TemplatesIndex.load(Optional.of(DIRECTORY))
                        .replacement(SNIPPETS.getFirst().name()))
                .isPresent();
    }

    @ParameterizedTest
    @FieldSource("SNIPPETS")
    void firstRenderedLineNamesHoldfastAndCheck(Snippet snippet) {
        assertThat(source(snippet).replaceAll("(?s)<#--.*?-->\n?", ""))
                .startsWith("# Written by holdfast for the check " + snippet.check() + ".\n");
        assertThat(Catalogue.registry().find(snippet.check()).isPresent() || Library.defines(snippet.check()))
                .as(snippet.check())
                .isTrue();
    }

    /** Decisions are made in Java, where they are tested. */
    @ParameterizedTest
    @FieldSource("SNIPPETS")
    void templateHasFewDirectives(Snippet snippet) {
        Matcher directive = Pattern.compile("<[#@](?!--)([a-z]*)").matcher(source(snippet));
        assertThat(directive.results().map(one -> one.group(1)))
                .as("directives of " + snippet.name())
                .hasSizeLessThanOrEqualTo(6)
                .isSubsetOf("if", "elseif", "else", "list", "sep");
    }

    @ParameterizedTest
    @FieldSource("SNIPPETS")
    void templateUsesAllItsVariables(Snippet snippet) {
        assertThat(snippet.variables())
                .allSatisfy(variable -> assertThat(source(snippet)).contains(variable.name()));
        assertThat(snippet.target()).startsWith("/etc/");
    }

    private static String source(Snippet snippet) {
        return new Templates(TemplatesIndex.class.getClassLoader()).source(snippet.name());
    }
}
