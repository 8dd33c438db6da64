package holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.PerlScript;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lints the Perl scripts that run as root on nodes. Nodes run them without {@code strict} and {@code warnings}, which take
 * time to load, so both are applied here.
 */
final class PerlScriptsTest {

    private static final Path LIBRARY = Path.of("../engine/src/main/java/holdfast/remote/probe/library");

    /**
     * Perl notices an undefined function only when the call runs. Compiling the call already adds the name to the symbol
     * table, though, where it then has no code, variable or file handle.
     */
    private static final String REPORT_UNDEFINED_FUNCTIONS = """
            CHECK {
                require B;
                for my $name (sort grep { /^[a-z]\\w+\\z/ } keys %main::) {
                    next if defined &$name;
                    my $symbol = B::svref_2object(\\$main::{$name});
                    my @values = grep { !$_->isa("B::SPECIAL") } map { $symbol->$_ } qw(SV AV HV IO);
                    print STDERR "undefined function $name\\n" if !@values || exists &$name;
                }
            }
            """;

    /** Scripts that are older than the Perl::Critic profile. Do not add to this list. */
    private static final List<String> EXEMPT = List.of(
            "model/access/failed-logins.pl",
            "model/access/files.pl",
            "model/access/log.pl",
            "model/accounts/accounts.pl",
            "checks/backup/copies.pl",
            "checks/backup/pmxcfs-log.pl",
            "checks/backup/script.pl",
            "checks/backup/stored-backups.pl",
            "checks/firewall/state.pl",
            "checks/host/fail2ban.pl",
            "checks/host/startup.pl",
            "checks/sshd/keys.pl",
            "checks/storage/disks.pl",
            "checks/storage/state.pl",
            "checks/time/state.pl",
            "model/netfilter/rules.pl",
            "model/proxmox/certificates.pl",
            "model/proxmox/cluster-files.pl",
            "model/proxmox/member-load.pl",
            "model/proxmox/member-logins.pl",
            "model/proxmox/peer-states.pl",
            "remote/session/scripts.pl");

    /** The first five scripts use Proxmox VE's own modules, and the others compute digests or decode JSON. */
    private static final Pattern NEEDS_MODULES = Pattern.compile(
            "/(api-login|pveproxy-trial|guest-start|machine-versions|older-members|config-(files|cluster|logins|packages|runs)|corosync-start|library/interfaces)\\.pl:.*ProhibitEvilModules");

    /** Scripts set {@code $time_limit} with {@code local}, which needs a package variable. */
    private static final Pattern DECLARES_TIME_LIMIT = Pattern.compile("/library/programs\\.pl:.*ProhibitPackageVars");

    @TempDir
    private Path directory;

    private static List<Path> mainFiles(String extension) throws IOException {
        try (Stream<Path> engine = Files.walk(Path.of("../engine/src/main"));
                Stream<Path> checks = Files.walk(Path.of("../checks/src/main"));
                Stream<Path> cli = Files.walk(Path.of("src/main"))) {
            return Stream.of(engine, checks, cli)
                    .flatMap(files -> files)
                    .filter(path -> path.toString().endsWith(extension))
                    .toList();
        }
    }

    static List<Path> scripts() throws IOException {
        return mainFiles(".pl");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String name(Path script) {
        return script.toString().replaceFirst(".*/src/main/java/holdfast/", "");
    }

    /** Loads the script as a node receives it. Messages name the script's own file and line. */
    private String assembled(Path script) throws IOException {
        String text =
                PerlScript.beside(PerlScript.class, "/holdfast/" + name(script)).text();
        return written(script, text.substring(0, text.length() - read(script).length()));
    }

    private String written(Path script, String before) throws IOException {
        String text = before + "#line 1 \"" + script + "\"\n" + read(script);
        return Files.writeString(directory.resolve(assembledName(script)), text).toString();
    }

    private record Result(int status, String output) {}

    private static Result run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    private Result compile(String file) throws IOException, InterruptedException {
        // Only nodes have these modules.
        for (String module : List.of("Net/SSLeay.pm", "PVE/APIServer/Utils.pm")) {
            Path stub = directory.resolve(module);
            Files.createDirectories(stub.getParent());
            Files.writeString(stub, "1;\n");
        }
        Files.writeString(Path.of(file), REPORT_UNDEFINED_FUNCTIONS, StandardOpenOption.APPEND);
        return run("perl", "-I" + directory, "-Mstrict", "-wc", file);
    }

    private Result compileInline(String code) throws IOException, InterruptedException {
        return compile(Files.writeString(
                        directory.resolve("inline.pl"), InlineScript.of(code).text())
                .toString());
    }

    /** Lints each script without the shared code, which would otherwise be most of the input. */
    private List<String> violations(Path... scripts) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "perlcritic",
                "--profile=../.perlcriticrc",
                "--profile-strictness=fatal",
                "--verbose=%f:%l: %m [%p]\\n"));
        for (Path script : scripts) {
            command.add(written(script, ""));
        }
        Result result = run(command.toArray(String[]::new));
        // 2 means that there are violations; any other failure means that nothing was linted.
        assertThat(result.status()).as(result.output()).isIn(0, 2);
        return result.output()
                .lines()
                .filter(line -> Stream.of(scripts).anyMatch(script -> line.startsWith(script + ":")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void scriptHasNoWarningAndRequiresEachFunctionThatItCalls(Path script) throws IOException, InterruptedException {
        String file = assembled(script);

        assertThat(compile(file)).isEqualTo(new Result(0, file + " syntax OK\n"));
    }

    @Test
    void undeclaredVariableFailsCompilation() throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("bad.pl"), "section('name', $typo);\n");

        Result result = compile(written(script, ""));

        assertThat(result.status()).isNotZero();
        assertThat(result.output()).contains("$typo", "bad.pl line 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "section('name', slurp('/etc/hostname'));",
                "sub rarely { return slurp(@_) }",
                "my $later = sub { print map { slurp($_) } @ARGV };",
                "my %readers = (text => \\&slurp);",
                "print $ARGV[0] =~ s/(.+)/slurp($1)/er;"
            })
    void functionThatIsNotRequiredIsReported(String code) throws IOException, InterruptedException {
        assertThat(compileInline("# requires: sections\n" + code + "\n").output())
                .contains("undefined function slurp\n");
        assertThat(compileInline("# requires: sections files\n" + code + "\n").output())
                .doesNotContain("undefined function");
    }

    /** Only the loader reads the first line. It accepts no text from main code, so each probe's script is a linted file. */
    @Test
    void everyScriptIsAFileThatTheLoaderReads() throws IOException {
        Pattern bypass = Pattern.compile("ScriptFile\\.beside\\([^)]*\\.pl\"|new PerlScript\\(");

        assertThat(mainFiles(".java"))
                .filteredOn(file -> bypass.matcher(read(file)).find())
                .map(PerlScriptsTest::name)
                .containsExactly("remote/probe/PerlScript.java");
    }

    /** A scan compiles the parts of all its probes in one interpreter, before it forks. */
    @Test
    void partsOfTheLibraryHaveOnlyDefinitionsWithDistinctNames() throws IOException, InterruptedException {
        List<Path> parts =
                scripts().stream().filter(script -> script.startsWith(LIBRARY)).toList();
        String names = parts.stream()
                .map(part -> part.getFileName().toString().replace(".pl", ""))
                .collect(Collectors.joining(" "));
        String runner = PerlScript.beside(PerlScript.class, "/holdfast/remote/session/scripts.pl")
                .body();

        assertThat(parts.stream().flatMap(part -> read(part).lines()))
                .allMatch(line -> line.matches("|[ #}].*|sub .*|(?:my|our) [^=]*"));
        assertThat(compileInline("# requires: %s\n%s".formatted(names, runner)))
                .isEqualTo(new Result(0, directory.resolve("inline.pl") + " syntax OK\n"));
    }

    @Test
    @Tag("perlcritic")
    void newScriptsPassPerlCritic() throws IOException, InterruptedException {
        assertThat(scripts())
                .map(PerlScriptsTest::name)
                .as("remove deleted scripts from EXEMPT")
                .containsAll(EXEMPT);
        assertThat(violations(scripts().stream()
                        .filter(script -> !EXEMPT.contains(name(script)))
                        .toArray(Path[]::new)))
                .filteredOn(line -> !NEEDS_MODULES.matcher(line).find())
                .singleElement(InstanceOfAssertFactories.STRING)
                .containsPattern(DECLARES_TIME_LIMIT);
    }

    @Test
    @Tag("perlcritic")
    void perlCriticAcceptsScriptWithoutModules() throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("good.pl"), """
                sub first_word { my ($text) = @_; return $text =~ /^(\\S+)/ ? $1 : die "empty file\\n" }
                contents("hostname", "/etc/hostname", \\&first_word);
                command_section("kernel", "uname", "-r");
                """);

        assertThat(violations(script)).isEmpty();
    }

    @Test
    @Tag("perlcritic")
    void perlCriticRejectsUnsafeScript() throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("bad.pl"), """
                use POSIX;
                open(my $in, $ARGV[0]);
                print `ls $ARGV[0]`;
                eval $ARGV[1];
                """);

        assertThat(String.join("\n", violations(script)))
                .containsPattern("bad.pl:1: .*ProhibitEvilModules")
                .containsPattern("bad.pl:2: .*ProhibitTwoArgOpen")
                .containsPattern("bad.pl:2: .*RequireCheckedOpen")
                .containsPattern("bad.pl:3: .*ProhibitBacktickOperators")
                .containsPattern("bad.pl:4: .*ProhibitStringyEval");
    }

    private static String assembledName(Path script) {
        return script.toString().replaceAll("\\W", "_");
    }
}
