package holdfast.audit.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Finding.Status;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BaselineReaderTest {

    /** Users have committed files of this version, so this text must stay readable. */
    private static final String VERSION_1 = """
            format: 1
            checks:
            - a.fails
            - a.skips
            returned access:
              abc: text
            cluster prod:
              name: prod
              id: ca
              members:
              - pve1
              results:
                a.skips: skip not-applicable
            node pve1:
              hostname: host
              cluster: prod
              results:
                a.fails:
                  status: fail
                  severity: high
                  faults:
                  - text
                  details:
                  - limit 3
                  fingerprint: 00000022aaaaaaaaaaaaaaaaaaaaaaaa
            configuration prod:
              key: ca prod
              hosts:
              - pve1
              changed entries:
                changed: text
              removed entries:
              - removed
            item prod pve1:/etc/a file: |
              first
              text
            """;

    private static ApprovedFleet fleet(String text) {
        ApprovedResult fails = new ApprovedResult(
                Status.FAIL,
                Optional.empty(),
                Optional.of(new ApprovedResult.Failure(
                        Severity.HIGH, List.of(text), List.of("limit 3"), "00000022" + "a".repeat(24))));
        ApprovedResult skips =
                new ApprovedResult(Status.SKIP, Optional.of(SkipReason.NOT_APPLICABLE), Optional.empty());
        return new ApprovedFleet(
                Set.of("a.fails", "a.skips"),
                Map.of(
                        "pve1",
                        new ApprovedFleet.Node(Optional.of("host"), Optional.of("prod"), Map.of("a.fails", fails))),
                List.of(new ApprovedFleet.Cluster("prod", Optional.of("ca"), Set.of("pve1"), Map.of("a.skips", skips))),
                List.of(new ApprovedFleet.Config(
                        "ca prod",
                        Set.of("pve1"),
                        Map.of("pve1:/etc/a file", "first\n" + text + "\n"),
                        Map.of("changed", Optional.of(text), "removed", Optional.empty()))),
                Map.of("abc", text));
    }

    private static Optional<ApprovedFleet> read(String text, Problems problems) {
        try {
            return BaselineReader.read("baseline.yml", new StringReader(text), problems);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(ApprovedFleet fleet) {
        return BaselineWriter.parts(fleet).collect(Collectors.joining());
    }

    /** Returns a fleet whose text is parsed in several parts. */
    private static ApprovedFleet large() {
        return ApprovedFleet.EMPTY.with(IntStream.range(100, 200)
                .mapToObj(number -> new ApprovedFleet.Config(
                        "ca pve" + number,
                        Set.of("pve" + number),
                        Map.of("/a", "line %d\n".formatted(number).repeat(1000), "/b", "blank lines follow\n\n\n"),
                        Map.of()))
                .toList());
    }

    @Test
    void largeFileIsReadWhole() {
        String text = text(large());

        assertThat(text).hasSizeGreaterThan(1 << 20);
        assertThat(read(text, new Problems()).orElseThrow().configs())
                .containsExactlyInAnyOrderElementsOf(large().configs());
        assertThat(read(text.replace("\n", "\r\n"), new Problems())
                        .orElseThrow()
                        .configs())
                .containsExactlyInAnyOrderElementsOf(large().configs());
    }

    @Test
    void formatIsRequiredButMayComeLast() {
        String without = text(large()).replace("format: 2\n", "");
        Problems problems = new Problems();

        assertThat(read(without + "format: 2\n", new Problems())).isPresent();
        assertThat(read(without, problems)).isEmpty();
        assertThat(problems.list()).singleElement().asString().contains("not a baseline file");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            item pve100 /a: x | duplicate key
            <<<<<<< HEAD      | merge conflict
            nodes pve1: x     | unknown key
            """)
    void damageAtTheEndOfALargeFileIsNamedWithItsLine(String damaged, String message) {
        String intact = text(large());
        Problems problems = new Problems();

        assertThat(read(intact + damaged + "\n", problems)).isEmpty();

        assertThat(problems.list()).singleElement().satisfies(problem -> {
            assertThat(problem.where().line()).isEqualTo(intact.lines().count() + 1);
            assertThat(problem.message()).contains(message);
        });
    }

    @Test
    void firstVersionIsReadAndWrittenAsTheSecond() {
        assertThat(read(VERSION_1, new Problems())).contains(fleet("text"));
        assertThat(text(fleet("text"))).endsWith("\n" + VERSION_1.replace("format: 1", "format: 2"));
    }

    @Test
    void anyTextOfANodeIsReadBackUnchanged() {
        Property.tries(500).forAll(Gen.text(), text -> {
            // Faults and the lines of an item have no control characters.
            ApprovedFleet fleet = fleet(Clean.line(text));
            assertThat(read(text(fleet), new Problems())).contains(fleet);
        });
    }

    @Test
    void twoClustersWithOneNameKeepTheirOwnItems() {
        List<ApprovedFleet.Config> configs = List.of(
                new ApprovedFleet.Config("one prod", Set.of("a"), Map.of("/x", "1\n"), Map.of()),
                new ApprovedFleet.Config("two prod", Set.of("b"), Map.of("/x", "2\n"), Map.of()));
        String text = text(ApprovedFleet.EMPTY.with(configs));

        assertThat(read(text, new Problems()).orElseThrow().configs()).containsExactlyInAnyOrderElementsOf(configs);
        assertThat(text(ApprovedFleet.EMPTY.with(configs.reversed()))).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            format: 1            | format: 3           | 1  | upgrade holdfast
            skip not-applicable  | skipped             | 13 | expected one of pass, skip, unknown
            severity: high       | severty: high       | 20 | unknown key "severty"
            node pve1:           | nodes pve1:         | 14 | unknown key "nodes pve1"
            item prod pve1       | item test pve1      | 34 | configuration test
            node pve1:           | <<<<<<< HEAD        | 14 | merge conflict
            """)
    void damageIsNamedWithItsLine(String intact, String damaged, int line, String message) {
        Problems problems = new Problems();
        assertThat(read(VERSION_1.replace(intact, damaged), problems)).isEmpty();
        assertThat(problems.list()).anySatisfy(problem -> {
            assertThat(problem.where().line()).isEqualTo(line);
            assertThat(problem.message()).contains(message);
        });
    }

    @Test
    void packagesKeepTheirMeaningAndHaveOneOrder() {
        String scanned = "installed bash zsh\noffered sudo 1.9\nlocal own 1\nfile own 1\nshipped sudo /etc/sudoers\n";
        String fixed =
                "installed zsh bash\nlocal own 1\nfile own 1\nshipped sudo /etc/sudoers\noffered sudo 1.9\noffered sudo 1.9\n";
        String text = text(withPackages(scanned));

        assertThat(text(withPackages(fixed))).isEqualTo(text);
        assertThat(origins(read(text, new Problems()).orElseThrow())).isEqualTo(origins(withPackages(scanned)));
    }

    private static ApprovedFleet withPackages(String text) {
        return ApprovedFleet.EMPTY.with(List.of(new ApprovedFleet.Config(
                "ca pve1", Set.of("pve1"), Map.of("pve1:" + ConfigSnapshot.PACKAGES, text), Map.of())));
    }

    private static ConfigOrigins origins(ApprovedFleet fleet) {
        return ConfigOrigins.of(fleet.configs().getFirst().items(), "pve1");
    }
}
