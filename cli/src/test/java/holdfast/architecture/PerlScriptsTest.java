package holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.ClusterFiles;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.SourceReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lints the Perl scripts that run as root on nodes. Nodes run them without {@code strict} and {@code warnings}, which take
 * time to load, so both are applied here.
 */
final class PerlScriptsTest {

    private static final Path ROWS = Path.of("../engine/src/main/java/holdfast/model/fact/rows.pl");

    /** Scripts that are sent after others, which they continue. */
    private static final Map<String, List<String>> PREDECESSORS = Map.of(
            "checks/sshd/keys.pl", List.of("effective.pl", "key-marks.pl"),
            "checks/host/fail2ban.pl", List.of("ban-actions.pl"),
            "model/proxmox/config-runs.pl", List.of("config-cluster.pl", "config-system.pl"));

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

    @TempDir
    private Path directory;

    static List<Path> scripts() throws IOException {
        try (Stream<Path> engine = Files.walk(Path.of("../engine/src/main"));
                Stream<Path> checks = Files.walk(Path.of("../checks/src/main"))) {
            return Stream.concat(engine, checks)
                    .filter(path -> path.toString().endsWith(".pl"))
                    .filter(path -> !(Perl.COMMON + ClusterFiles.COMMON).contains(read(path)))
                    .toList();
        }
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

    /** Writes the script after the shared code, as a node receives it. Messages name the script's own file and line. */
    private String assembled(Path script) throws IOException {
        String before = PREDECESSORS.getOrDefault(name(script), List.of()).stream()
                .map(predecessor -> read(script.resolveSibling(predecessor)))
                .collect(Collectors.joining());
        String rows = script.endsWith("rows.pl") || !read(script).contains("subject(") ? "" : read(ROWS);
        String readers = name(script).contains("/library/") ? "" : SourceReader.code(SourceReader.values());
        return written(script, Perl.COMMON + readers + rows + before);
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

    private Result compile(Path script) throws IOException, InterruptedException {
        // Only nodes have these modules.
        for (String module : List.of("Net/SSLeay.pm", "PVE/APIServer/Utils.pm")) {
            Path file = directory.resolve(module);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "1;\n");
        }
        return run("perl", "-I" + directory, "-Mstrict", "-wc", assembled(script));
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
    void perlHasNoWarning(Path script) throws IOException, InterruptedException {
        assertThat(compile(script)).isEqualTo(new Result(0, directory.resolve(assembledName(script)) + " syntax OK\n"));
    }

    @Test
    void undeclaredVariableFailsCompilation() throws IOException, InterruptedException {
        Result result = compile(Files.writeString(directory.resolve("bad.pl"), "section('name', $typo);\n"));

        assertThat(result.status()).isNotZero();
        assertThat(result.output()).contains("$typo", "bad.pl line 1");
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
                .isEmpty();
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
