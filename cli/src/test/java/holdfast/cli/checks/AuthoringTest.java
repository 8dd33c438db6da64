package holdfast.cli.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import holdfast.audit.checkfile.CheckFile;
import holdfast.audit.checkfile.CheckSchema;
import holdfast.audit.framework.FrameworkFile;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.checks.Facts;
import holdfast.cli.Invocation;
import holdfast.cli.options.CheckFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code checks new}, {@code checks test}, the schema and the examples. {@code -Dgolden.write=true} writes the schema. */
final class AuthoringTest {

    private static final Path EXAMPLES = Path.of("../inventories/checks.d");
    private static final Path SCHEMA = Path.of("../inventories/schema/check.schema.json");

    private Path directory;
    private Path file;
    private Invocation created;

    @BeforeEach
    void create(@TempDir Path temporary) {
        directory = temporary.resolve("checks.d");
        file = directory.resolve("site.cron.yml");
        created = create("site.cron");
    }

    private Invocation create(String id) {
        return Invocation.of("checks", "new", id, "--checks-dir", directory.toString());
    }

    private static Invocation test(Path path) {
        return Invocation.of("checks", "test", path.toString());
    }

    @Test
    void newCheckPassesItsCases() {
        assertThat(created.out()).contains("wrote " + file, "next: holdfast checks test " + file);
        assertThat(file).content().startsWith("# yaml-language-server: $schema=.check.schema.json\n");
        assertThat(directory.resolve(".check.schema.json")).hasContent(CheckSchema.json(Facts.ALL));
        Invocation tested = test(directory);
        assertThat(tested.out()).isEqualTo("site.cron: 3 of 3 test cases passed\n");
        assertThat(tested.code()).isZero();
    }

    @Test
    void newNeverOverwritesOrDuplicates() throws IOException {
        Files.writeString(file, Files.readString(file).replace("site.cron", "site.other"));
        assertThat(create("site.cron").err()).contains("already exists");
        assertThat(create("site.other").err()).contains("already defined at " + file);
        assertThat(create("time.skew").err()).contains("already a built-in check");
        assertThat(create("../Site").err()).contains("not a valid check ID");
        assertThat(file).content().contains("id: site.other");
    }

    @Test
    void idOfAFrameworkCheckIsRejected() throws IOException {
        Files.writeString(file, Files.readString(file).replace("site.cron", "cis.pam-nullok"));
        assertThat(test(file).err()).contains("cis.pam-nullok is the id of a built-in check");
        assertThat(create("cis.sudo-log").err()).contains("already a built-in check");
    }

    @Test
    void idOfAnotherInstalledFileIsReported() throws IOException {
        Files.writeString(directory.resolve("broken.yml"), "id: [");
        assertThat(clashes(file)).isEmpty();
        Path draft = Files.copy(file, directory.resolveSibling("draft.yml"));
        assertThat(clashes(draft))
                .singleElement()
                .asString()
                .contains(draft + ":", "duplicate id site.cron, already defined at " + file);
    }

    private List<Problem> clashes(Path tested) {
        Problems problems = new Problems();
        CheckFiles files = new CheckFiles(List.of(tested), problems);
        files.requireUniqueIn(List.of(directory), CheckFile.read(tested, Facts.ALL, problems));
        return problems.list();
    }

    @Test
    void failingCaseAndUnknownKeyHaveLocations() throws IOException {
        String text = Files.readString(file);
        Files.writeString(file, text.replace("then: fail", "then: pass"));
        Invocation failed = test(file);
        assertThat(failed.code()).isEqualTo(1);
        assertThat(failed.out())
                .contains("2 of 3", file + ":32:5: readable by every user: expected pass, but the result is fail");

        Files.writeString(file, text.replace("    owner: root\n", "    onwer: root\n"));
        Invocation invalid = test(file);
        assertThat(invalid.code()).isEqualTo(2);
        assertThat(invalid.err()).contains(file + ":19:5: unknown key 'onwer'", "did you mean \"owner\"");
    }

    @Test
    void otherEncodingsAndUnquotedModesAreAccepted() throws IOException {
        String text = Files.readString(file);
        String windows = "\uFEFF" + text.replace("\n", "\r\n");
        for (byte[] bytes : List.of(
                windows.getBytes(StandardCharsets.UTF_8),
                windows.getBytes(StandardCharsets.UTF_16LE),
                text.strip().getBytes(StandardCharsets.UTF_8),
                text.replaceAll("\"(0\\d+)\"", "$1").getBytes(StandardCharsets.UTF_8),
                text.replaceAll("\"0(\\d+)\"", "$1").getBytes(StandardCharsets.UTF_8))) {
            Invocation tested = test(Files.write(file, bytes));
            assertThat(tested.out()).as(tested.err()).contains("3 of 3 test cases passed");
        }
    }

    @Test
    void examplesPassTheirCases() {
        Invocation tested = test(EXAMPLES);
        assertThat(tested.code()).as(tested.out() + tested.err()).isZero();
        assertThat(tested.out()).doesNotContain("no test cases");
    }

    @Test
    void checkInTheDocumentationPassesItsCases() throws IOException {
        String page = Files.readString(Path.of("../docs/guides/write-a-check.md"));
        int start = page.indexOf("```yaml\n") + "```yaml\n".length();
        Files.writeString(
                file, page.substring(start, page.indexOf("```", start)).stripIndent());
        assertThat(test(file).out()).contains("2 of 2 test cases passed");
    }

    @Test
    void shippedSchemaIsUpToDate() throws IOException {
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(SCHEMA, CheckSchema.json(Facts.ALL));
        }
        assertThat(SCHEMA).as("regenerate it with -Dgolden.write=true").hasContent(CheckSchema.json(Facts.ALL));
    }

    @Test
    void schemaAcceptsTheExamplesAndRejectsUnknownKeys() throws IOException {
        Schema schema = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                .getSchema(CheckSchema.json(Facts.ALL), InputFormat.JSON);
        Schema frameworks = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                .getSchema(Files.readString(SCHEMA.resolveSibling("framework.schema.json")), InputFormat.JSON);
        try (Stream<Path> examples = Files.list(EXAMPLES);
                Stream<Path> builtIn =
                        Files.list(Path.of("../checks/src/main/resources/holdfast/checks/library/frameworks"))) {
            for (Path example : Stream.of(examples, builtIn, Stream.of(file))
                    .flatMap(files -> files)
                    .toList()) {
                String text = Files.readString(example);
                assertThat((FrameworkFile.find("", text).isPresent() ? frameworks : schema)
                                .validate(text, InputFormat.YAML))
                        .as(example.toString())
                        .isEmpty();
            }
        }
        assertThat(schema.validate(Files.readString(file).replace("max_mode", "most_mode"), InputFormat.YAML))
                .isNotEmpty();
    }
}
