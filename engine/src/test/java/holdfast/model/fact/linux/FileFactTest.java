package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.audit.checkfile.DataCheck;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileFactTest {

    private final FactBench bench = new FactBench(new FileFact());

    @TempDir
    private Path root;

    private Path file(String name, String mode, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private Verdict run(String item) {
        return bench.run(item.replace("@", root.toString()), new ScriptNode(root)::run);
    }

    private Output shell(String command) {
        return new ScriptNode(root).run(new ProbeCommand("fix", command, Duration.ofSeconds(5)));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void globsMatchAsInTheShell() throws IOException {
        for (String name : List.of("d/a.conf", "d/b.conf", "d/.hidden.conf", "d/sub/c.conf", "d/a.txt")) {
            file(name, "rw-r--r--", "");
        }
        Files.createSymbolicLink(root.resolve("d/loop"), root.resolve("d"));
        assertThat(names("@/d/*.conf")).containsExactly("a.conf", "b.conf");
        assertThat(names("@/d/.*")).containsExactly(".hidden.conf");
        assertThat(names("@/d/[!a].con?")).containsExactly("b.conf");
        assertThat(names("@/d/**/*.conf")).containsExactly("a.conf", "b.conf", "sub/c.conf");
        assertThat(names("@/d/**"))
                .containsExactly(".hidden.conf", "a.conf", "a.txt", "b.conf", "loop", "sub", "sub/c.conf");
        assertThat(names("@/d/loop/**/*.txt")).containsExactly("loop/a.txt");
        assertThat(run("{file: '@/none/*', max_mode: 0600}").because()).startsWith("no file matches");
    }

    private List<String> names(String glob) {
        return ((Verdict.Fail) run("{file: '%s', exists: false}".formatted(glob)))
                .identity().stream()
                        .map(id -> id.replace("present=file " + root + "/d/", ""))
                        .toList();
    }

    @Test
    void contentCannotImitateTheOutputFormat() throws IOException {
        file("a", "rw-r--r--", "x\\n\n=\n>-%s/b\n=\n\tü".formatted(root));
        file("b", "rw-r--r--", "");
        assertThat(
                        run(
                                "{all: [{file: @/a, contains: \"x\\\\n\\n=\"}, {file: @/a, contains: \"\\tü\"}, {file: @/b, exists: true}]}"))
                .isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void secretsStayOnTheNode() throws IOException {
        file("server.key", "rw-------", "planted-1");
        file("bundle.pem", "rw-------", "-----BEGIN PRIVATE KEY-----\nplanted-2");
        file("users", "rw-------", "a:$y$j9T$planted-3-0123456789abcdef:1");
        Files.createSymbolicLink(root.resolve("harmless"), root.resolve("server.key"));
        for (String name : List.of("server.key", "bundle.pem", "users", "harmless")) {
            DataCheck check = bench.requiring("{file: %s/%s, not_contains: zzz}".formatted(root, name));
            assertThat(new ScriptNode(root)
                            .run(FactBench.commands(check, FactBench.POLICY).getFirst())
                            .stdout())
                    .contains(name)
                    .doesNotContain("planted");
            assertThat(run("{file: @/%s, not_contains: zzz}".formatted(name)).because())
                    .contains("never leave the node");
        }
    }

    @Test
    void largeFileAndDeviceAreUnknown() throws IOException {
        file("large", "rw-r--r--", "a".repeat(300_000));
        assertThat(run("{file: @/large, not_contains: b}")).isInstanceOf(Verdict.Unknown.class);
        assertThat(run("{file: /dev/zero, not_contains: b}").because()).contains("not a regular file");
    }

    @Test
    void ageIsNoPartOfTheFingerprint() throws IOException {
        Path file = file("stamp", "rw-r--r--", "");
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(80))));
        Verdict.Fail first = (Verdict.Fail) run("{file: @/stamp, max_age: 2d}");
        assertThat(first.because()).endsWith("is 3d, expected at most 2d");
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(9))));
        assertThat(((Verdict.Fail) run("{file: @/stamp, max_age: 2d}")).identity())
                .isEqualTo(first.identity());
    }

    @Test
    void fixClearsOnlyTheExcessBitsAndUndoRestoresThem() throws IOException {
        Path odd = file("d/it's $(odd)", "r--rw-r--", "");
        Path fine = file("d/fine", "r--------", "");
        String item = "{file: '@/d/*', max_mode: 0640}";
        Change.Run fix = FactBench.changes(run(item), Change.Run.class).getFirst();

        assertThat(shell(fix.command()).ok()).isTrue();
        assertThat(List.of(mode(odd), mode(fine))).containsExactly("r--r-----", "r--------");
        assertThat(run(item)).isInstanceOf(Verdict.Pass.class);
        assertThat(shell(fix.undo()).ok()).isTrue();
        assertThat(mode(odd)).isEqualTo("r--rw-r--");
    }

    @Test
    void fixDoesNotFollowALinkThatAppearedAfterTheScan() throws IOException {
        Path file = file("home/file", "rw-rw-rw-", "");
        Path victim = file("victim", "rw-rw-rw-", "");
        Change.Run fix = FactBench.changes(run("{file: @/home/file, mode: 0600}"), Change.Run.class)
                .getFirst();
        Files.delete(file);
        Files.createSymbolicLink(file, victim);

        assertThat(shell(fix.command()).stderr()).contains("has become a symbolic link");
        assertThat(mode(victim)).isEqualTo("rw-rw-rw-");
        assertThat(((Verdict.Fail) run("{file: @/home/file, mode: 0600}")).remedy())
                .get()
                .isInstanceOf(Remedy.Refused.class);
    }

    @Test
    void missingFileIsCreatedFromItsTemplateWithTheRequiredMode() throws EditException {
        Verdict verdict = run("{file: @/issue, contains: Authorized, max_mode: 0640, template: Authorized use only}");
        assertThat(FactBench.edited(verdict, Optional.empty())).isEqualTo("Authorized use only\n");
        assertThat(FactBench.changes(verdict, Change.EditFile.class)
                        .getFirst()
                        .edit()
                        .mode())
                .isEqualTo("0640");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new | mode: 0644                   | 0644
            new | max_mode: 0644               | 0600 0644
            new | min_mode: 0640               | 0644 0664
            new | mode: {one_of: [0664, 0600]} | 0600 0664
            new | type: file                   | 0600 0644 0664
            old | mode: 0644                   | 0600 0644 0664
            old | max_mode: 0644               | 0600 0644 0664
            """)
    void conditionsLimitTheModeOnlyOfANewFile(String name, String condition, String allowed) throws IOException {
        file("old", "rw-rw-rw-", "");
        Verdict verdict = run("{file: @/%s, contains: a, template: a, %s}".formatted(name, condition));
        Edit edit = FactBench.changes(verdict, Change.EditFile.class).getFirst().edit();
        assertThat(Stream.of("0600", "0644", "0664").filter(edit::allowsMode)).containsExactly(allowed.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new | contains: Authorized, template: Keep out         | does not contain Authorized
            old | contains: Authorized, template: Keep out         | does not contain Authorized
            old | contains: Keep, not_matches: ut, template: Keep out | has a match for the check's pattern on line 1
            """)
    void templateThatFailsTheConditionsIsRefused(String name, String conditions, String reason) throws IOException {
        file("old", "rw-r--r--", "Welcome");
        assertThat(((Verdict.Fail) run("{file: @/%s, %s}".formatted(name, conditions))).remedy())
                .contains(Remedy.refused(
                        "the new content of %s would violate a condition".formatted(root.resolve(name)),
                        "correct the check file or its variables: the new content " + reason));
    }

    @Test
    void templateThatIsTooLargeIsRefused() {
        Verdict verdict = run("{file: @/new, max_size: 4, template: Grüß}");
        assertThat(((Verdict.Fail) verdict).remedy())
                .get()
                .isInstanceOf(Remedy.Refused.class)
                .asString()
                .contains("the size of the new content is 7, expected at most 4");
    }

    @Test
    void fileThatTheFilterExcludesIsNotReplaced() throws IOException, EditException {
        String item = "{file: @/conf, where: {contains: managed}, contains: A, template: managed A}";
        assertThat(FactBench.edited(run(item), Optional.empty())).isEqualTo("managed A\n");

        file("conf", "rw-r--r--", "Welcome");

        assertThat(((Verdict.Fail) run(item)).remedy())
                .get()
                .isInstanceOfSatisfying(
                        Remedy.Refused.class,
                        refused -> assertThat(refused.why()).endsWith("exists, but the check's 'where' excludes it"));
    }

    @Test
    void templateMayTakeAnOptionalFileOutOfTheSelection() throws IOException, EditException {
        file("conf", "rw-r--r--", "Welcome");
        String item =
                "{file: @/conf, where: {contains: Welcome}, contains: Authorized, template: Plain, if_missing: pass}";
        assertThat(FactBench.edited(run(item), Optional.of("Welcome"))).isEqualTo("Plain\n");
    }

    @ParameterizedTest
    @CsvSource({
        "old, 'template: managed B, if_missing: pass', does not contain A",
        "old, 'template: A', does not contain managed",
        "new, 'template: A', does not contain managed"
    })
    void templateIsComparedWithTheFilter(String name, String keys, String reason) throws IOException {
        file("old", "rw-r--r--", "managed old");
        Verdict verdict = run("{file: @/%s, where: {contains: managed}, contains: A, %s}".formatted(name, keys));
        assertThat(((Verdict.Fail) verdict).remedy())
                .get()
                .isInstanceOf(Remedy.Refused.class)
                .asString()
                .contains(reason);
    }

    @Test
    void alternativeWithAValidTemplateIsUsed() throws EditException {
        Verdict verdict = run("{any: [{file: @/a, contains: A, template: X}, {file: @/b, contains: B, template: B}]}");
        assertThat(FactBench.edited(verdict, Optional.empty())).isEqualTo("B\n");
    }

    @Test
    void unusedTemplateDoesNotPreventAModeFix() throws IOException {
        file("old", "rw-rw-rw-", "Authorized");
        Verdict verdict = run("{file: @/old, contains: Authorized, max_mode: 0644, template: Keep out}");
        assertThat(FactBench.changes(verdict, Change.Run.class)).hasSize(1);
    }

    @Test
    void equalChecksHaveEqualEdits() {
        String check = "{file: @/new, contains: a, template: a, max_mode: 0640}";
        assertThat(FactBench.changes(run(check), Change.EditFile.class))
                .hasSize(1)
                .isEqualTo(FactBench.changes(run(check), Change.EditFile.class));
    }

    @Test
    void limitOfARangeIsNotUsedAsTheOwner() throws IOException {
        file("a", "rw-r--r--", "");
        assertThat(((Verdict.Fail) run("{file: @/a, min_uid: 4000000000}")).remedy())
                .isEmpty();
        assertThat(FactBench.changes(run("{file: @/a, uid: 4000000000}"), Change.Run.class))
                .hasSize(1);
    }

    @Test
    void ownerOfASetuidFileIsNotChanged() throws IOException {
        Files.setAttribute(file("a", "rwxr-xr-x", ""), "unix:mode", 04755);
        assertThat(((Verdict.Fail) run("{file: @/a, group: other}")).remedy())
                .get()
                .isInstanceOf(Remedy.Refused.class);
        assertThat(FactBench.changes(run("{file: @/a, group: other, max_mode: 0755}"), Change.Run.class))
                .hasSize(1);
    }

    @Test
    void clusterFileSystemIsNotWritten() {
        for (String path : List.of("/etc/pve/firewall/cluster.fw", "/root/.ssh/authorized_keys")) {
            assertThat(bench.errors("require: [{file: /a, uid: 0}]\nfix: [{line: a, in: %s}]".formatted(path)))
                    .singleElement()
                    .asString()
                    .contains("all cluster members");
        }
    }

    @Test
    void noFixIsOfferedUnlessItSatisfiesEveryRequirement() throws IOException {
        file("a", "rw-r--r--", "text");
        assertThat(((Verdict.Fail) run("{file: @/a, contains: other, mode: 0600}")).remedy())
                .isEmpty();
        assertThat(((Verdict.Fail) run("{all: [{file: @/a, mode: 0600}, {file: @/a, exists: false}]}")).remedy())
                .isEmpty();
        assertThat(((Verdict.Fail) run("{all: [{file: @/a, mode: 0600}, {file: /dev/null, contains: a}]}")).remedy())
                .get()
                .isInstanceOf(Remedy.Refused.class);
    }
}
