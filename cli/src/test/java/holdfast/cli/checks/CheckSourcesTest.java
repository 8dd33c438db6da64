package holdfast.cli.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Catalogue;
import holdfast.cli.Invocation;
import holdfast.cli.Launched;
import holdfast.cli.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which check files are loaded, and the errors that stop a command before it contacts a node. */
final class CheckSourcesTest {

    private Path home;
    private Path checks;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        home = directory.toRealPath();
        checks = Files.createDirectory(home.resolve("own checks"));
    }

    private static String check(String id) {
        return "{id: %s, title: A title, severity: low, require: [{file: /etc/motd, exists: true}]}\n".formatted(id);
    }

    private static Path write(Path directory, String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    private Invocation run(String... words) {
        return new Program(
                        home.resolve("state"),
                        ssh -> {
                            throw new AssertionError("no node may be contacted");
                        },
                        Clock.systemUTC())
                .run(words);
    }

    private Invocation scan(String... more) {
        return run(
                Stream.concat(Stream.of("scan", "-i", "127.0.0.1,", "--checks-dir", checks.toString()), Stream.of(more))
                        .toArray(String[]::new));
    }

    private static List<String> custom(String list) {
        return list.lines()
                .filter(line -> line.startsWith("site."))
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    @Test
    void loadsEachYamlFileOnceAndIgnoresBackups() throws IOException {
        write(checks, "z.yml", check("site.a"));
        write(checks, "sub/b.yaml", check("site.b.1"));
        for (String ignored : List.of("z.yml~", "z.yml.bak", ".#z.yml", "#z.yml#", ".git/z.yml", "README.md")) {
            write(checks, ignored, check("site.a"));
        }
        Files.createSymbolicLink(checks.resolve("link.yml"), Path.of("z.yml"));
        Files.createSymbolicLink(checks.resolve("sub/loop"), Path.of(".."));
        Invocation listed = run("checks", "--checks-dir", checks.toString(), "--checks-dir", checks + "/sub");
        assertThat(listed.err()).isEmpty();
        assertThat(custom(listed.out())).containsExactly("site.a", "site.b.1");
    }

    @Test
    void explainsAndCompletesLoadedCheck() throws IOException {
        Path file = write(checks, "a.yml", check("site.a").replace("{id", "{why: \"Red \\e[31m text\", id"));
        assertThat(run("checks", "site.a", "--checks-dir", checks.toString()).out())
                .contains("# A title", "Defined in " + file, "Red ")
                .doesNotContain("\u001b");
        for (String command : List.of("checks", "waive")) {
            assertThat(run("completion", "--candidates", "--", command, "--checks-dir", checks.toString(), "sit")
                            .out())
                    .contains("site.a\tA title");
        }
    }

    @Test
    void duplicateIdsNameBothPlaces() throws IOException {
        Path first = write(checks, "a.yml", check("site.a"));
        Path second = write(checks, "b.yml", "\n" + check("site.a"));
        Path third = write(checks, "c.yml", check("time.skew"));
        Invocation scan = scan();
        assertThat(scan.code()).isEqualTo(2);
        assertThat(scan.err())
                .contains(
                        second + ":2:6: duplicate id site.a, already defined at " + first + ":1:6",
                        third + ":1:6: time.skew is the id of a built-in check");
    }

    @Test
    void refusesMoreThanFiveThousandChecks() throws IOException {
        Path file = write(
                checks,
                "many.yml",
                IntStream.rangeClosed(1, 5001)
                        .mapToObj(number -> "- " + check("site.n" + number))
                        .collect(Collectors.joining()));
        assertThat(scan().err()).contains(file + ":5001:8: more than 5,000 checks");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.yml", "."})
    void refusesWhatEveryUserCanWrite(String entry) throws IOException {
        write(checks, "a.yml", check("site.a"));
        Files.setPosixFilePermissions(checks.resolve(entry), PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(scan().err()).contains("is writable by every user", "chmod o-w", "1 error");
    }

    @Test
    void missingDirectoryIsAnError() {
        assertThat(scan("--checks-dir", home + "/typo").err())
                .contains("typo: cannot read checks", "give the path of a check file");
    }

    @Test
    void policyVariablesAreValidatedBeforeConnecting() throws IOException {
        run("checks", "new", "site.cron", "--checks-dir", checks.toString());
        Path policy = write(home, "policy.yml", "vars: {crontab_mode: wide, crontab_mod: \"0600\"}\n");
        Invocation scan = scan("--policy", policy.toString());
        assertThat(scan.code()).isEqualTo(2);
        assertThat(scan.err())
                .contains("'crontab_mod', but no loaded check declares it; did you mean", "site.cron.yml:", "'wide'");
    }

    @Test
    void checksNextToAnInventoryAreOnlyMentioned() throws IOException {
        write(home, "fleet/hosts.yml", "all: {hosts: {localhost: }}\n");
        write(home, "fleet/checks.d/a.yml", check("site.a"));
        assertThat(run("scan", "-i", home + "/fleet/hosts.yml", "--checks", "site.a")
                        .err())
                .contains("--checks-dir " + home + "/fleet/checks.d", "unknown check 'site.a'", "use --checks-dir");
        assertThat(run("inventory", "list", "-i", home + "/fleet").err()).isEmpty();
    }

    @Test
    void scheduledScansNameTheChecks() throws IOException {
        Path file = write(checks, "sub/a.yml", check("site.a"));
        String scan = "-- -i 127.0.0.1, -u root -F %s --private-key %s --checks site.a --checks-dir"
                .formatted(
                        write(home, "ssh_config", "UserKnownHostsFile " + write(home, "hosts", "")),
                        write(home, "key", "a key"));
        for (String kind : List.of("systemd", "cron", "kubernetes --image holdfast")) {
            List<String> words = new ArrayList<>(
                    List.of(("schedule print --program /bin/true --format " + kind + " " + scan).split(" ")));
            words.add(checks.toString());
            Invocation printed = Program.in(home).run(words);
            assertThat(printed.out())
                    .as(printed.err())
                    .contains("--checks-dir")
                    .contains(
                            kind.startsWith("kubernetes")
                                    ? List.of("/etc/holdfast/secrets/a.yml", file.toString())
                                    : List.of(checks.toString()));
        }
    }

    @Test
    @Tag("integration")
    void projectChecksAreLoadedOnlyWithTrust() throws IOException, InterruptedException {
        write(home, ".config/holdfast/checks.d/a.yml", check("site.user"));
        write(home, "extra/a.yml", check("site.setting"));
        write(home, "fleet/checks.d/a.yml", check("site.project"));
        write(home, "fleet/holdfast.yml", "inventory: 127.0.0.1,\nchecks_dir: ../extra\n");
        String untrusted = Launched.in(home, "cd fleet; ", "checks").output();
        assertThat(custom(untrusted)).containsExactly("site.user");
        assertThat(untrusted).contains("ignoring the checks in " + home + "/fleet/checks.d");

        write(home, ".config/holdfast/config.yml", "trust: ~/fleet\n");
        assertThat(custom(Launched.in(home, "cd fleet; ", "checks").output()))
                .containsExactly("site.project", "site.setting", "site.user");
        assertThat(Launched.in(home, "cd fleet; ", "schedule", "print", "--program", "/bin/true", "--", "-t", "site")
                        .output())
                .contains(Stream.of("/extra", "/.config/holdfast/checks.d", "/fleet/checks.d")
                        .map(directory -> "--checks-dir " + home + directory)
                        .toList());
    }

    @Test
    void policyDigestIsUnchangedWithoutFiles() {
        assertThat(Catalogue.registry().with(List.of()).policyDigest("digest")).isEqualTo("digest");
    }
}
