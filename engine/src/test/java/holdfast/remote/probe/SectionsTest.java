package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import holdfast.testkit.SectionOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SectionsTest {

    private static final String TEXT = SectionOutput.section("a", "one\ntwo\n")
            + SectionOutput.absent("b")
            + SectionOutput.section("c", "cat: broken", 1)
            + SectionOutput.section("d", "");

    private static String shell(String commands) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", Sections.SHELL + commands).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return out;
    }

    @Test
    void shellFunctionsMatchTestFixtures() throws IOException, InterruptedException {
        assertThat(shell("""
                        section a printf 'one\\ntwo\\n'
                        contents b /nonexistent/file
                        section c sh -c 'echo cat: broken >&2; exit 1'
                        section d true
                        """)).isEqualTo(TEXT);
    }

    @Test
    void everySectionHasItsTextAndStatus() {
        assertThat(Sections.parse(TEXT).all())
                .isEqualTo(Map.of(
                        "a", new Sections.Section("one\ntwo", 0),
                        "b", new Sections.Section("", 44),
                        "c", new Sections.Section("cat: broken", 1),
                        "d", new Sections.Section("", 0)));
    }

    @Test
    void absentFileIsEmptyAndUnreadableFileIsUnknown() {
        Sections sections = Sections.parse(TEXT);
        assertThat(sections.file("a")).isEqualTo(Reading.known(Optional.of("one\ntwo")));
        assertThat(sections.file("b")).isEqualTo(Reading.known(Optional.empty()));
        assertThat(sections.file("c")).isEqualTo(new Reading.Unknown<>("c: cat: broken (exit status 1)"));
        assertThat(sections.file("e")).isEqualTo(new Reading.Unknown<>("e is missing from the output"));
        assertThat(sections.text("b")).isEqualTo(new Reading.Unknown<>("b does not exist"));
    }

    @Test
    void truncatedSectionIsOmitted() {
        Map<String, Sections.Section> complete = Sections.parse(TEXT).all();
        for (int end = 0; end < TEXT.length(); end++) {
            Sections cut = Sections.parse(TEXT.substring(0, end));
            cut.all().forEach((name, section) -> {
                assertThat(section.text())
                        .isEqualTo(complete.getOrDefault(name, section).text());
                assertThat(section.ok())
                        .isEqualTo(complete.getOrDefault(name, section).ok());
            });
        }
    }

    @Test
    void duplicateSectionDoesNotReplaceFirst() {
        assertThat(Sections.parse(SectionOutput.section("a", "true one") + SectionOutput.section("a", "forged"))
                        .text("a"))
                .isEqualTo(Reading.known("true one"));
    }

    @Test
    void markersAndClocksAreNeverAnErrorMessage() {
        String clocks = "\n" + SectionOutput.section("uptime", "12.5 20.1");
        assertThat(new Output(1, "", clocks).errorMessage()).isEqualTo("exit status 1");
        assertThat(new Output(1, "", "#= 0\n").errorMessage()).isEqualTo("exit status 1");
        assertThat(new Output(1, "", clocks + "no such file\n").errorMessage()).isEqualTo("no such file");
        assertThat(new Sections.Section("#: inner", 1).error()).isEqualTo("no output");
    }

    @Test
    void arbitraryTextNeverThrows() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(Sections.parse(text)).isNotNull();
            assertThat(Sections.parse("#: a\n" + text + "\n#= 0\n").section("a"))
                    .isPresent();
        });
    }
}
