package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Operator;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The output, exit code and journal of each changing command: as a dry run, declined, applied and interrupted. */
@Tag("integration")
final class OperationRecordsTest {

    private static final String FIX = "fix --checks sshd.root-login";
    private static final String GRANT = "access grant olga.operator@pve PVEVMAdmin /vms --for 2h --why INC-1";
    private static final String TOKEN = "deploy@pve!ci";
    private static final String CREATE = "token create " + TOKEN
            + " --with-user --role PVEVMUser --path /vms --owner ops --purpose ci --expires 30d";

    @TempDir
    private Path directory;

    private SimulatedCluster cluster;
    private final Set<Path> journals = new HashSet<>();
    private final StringBuilder record = new StringBuilder();

    @BeforeEach
    void start() throws IOException {
        TokenNodes.assumePerl();
        cluster = TokenNodes.start(1);
        cluster.node(1).without("/etc/ssh/sshd_config.d/00-root.conf").file("/etc/ssh/sshd_config", """
                Include sshd_config.d/*.conf
                PermitRootLogin yes
                KbdInteractiveAuthentication no
                UsePAM yes
                # Root's key file belongs to the user who runs the test.
                StrictModes no
                """);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void fixAndUndo() throws IOException {
        threeWays(FIX);
        threeWays("undo last");
        compare("fix");
    }

    @Test
    void accessGrant() throws IOException {
        threeWays(GRANT);
        compare("grant");
    }

    /** A simulated node cannot count packets, so {@code FirewallObserveRealTest} applies the plan. */
    @Test
    void firewallObserve() throws IOException {
        record("firewall observe --for 7d", List.of(List.of(" --check"), List.of("", "no")));
        compare("observe");
    }

    @Test
    void tokenCreateAndRevoke() throws IOException {
        threeWays(CREATE + " --secret-file " + directory.resolve("secret"));
        threeWays("token revoke " + TOKEN + " --watch 0");
        compare("token");
    }

    @Test
    void maintain() throws IOException {
        threeWays("maintain --wait 1m --run true");
        compare("maintain");
    }

    @Test
    @Tag("exhaustive")
    void interrupts() throws IOException, InterruptedException {
        interrupt(FIX, "\"lock\"");
        assertThat(run(FIX + " --yes", List.of()).code()).isZero();
        interrupt("undo last", "\"lock\"");
        interrupt(GRANT, "\"lock\"");
        interrupt(CREATE + " --secret-file " + directory.resolve("first"), "\"planned\"");
        assertThat(run(CREATE + " --yes --secret-file " + directory.resolve("second"), List.of())
                        .code())
                .isZero();
        interrupt("token revoke " + TOKEN + " --watch 10m", "\"finished\"");
        Path slow = Files.writeString(directory.resolve("slow"), "sleep 2\n");
        interrupt("maintain --wait 1m --run .\t" + slow, "\"checkpoint\"");
        compare("interrupts");
    }

    private void threeWays(String command) throws IOException {
        record(command, List.of(List.of(" --check"), List.of("", "no"), List.of("", "yes")));
    }

    /** Each way is a further option and the answers to the prompts. */
    private void record(String command, List<List<String>> ways) throws IOException {
        for (List<String> way : ways) {
            Invocation run = run(command + way.getFirst(), way.subList(1, way.size()));
            record.append("$ %s%s\n%s--- standard error\n%s--- exit code %d\n"
                    .formatted(command, way.getFirst(), run.out(), run.err(), run.code()));
            for (JsonNode entry : newEntries()) {
                record.append(entry.path("type").asString().equals("started") ? entry.toString() : outline(entry))
                        .append('\n');
            }
            record.append('\n');
        }
        record.append(Program.in(directory.resolve("state"))
                .runWithColumns(400, "history")
                .out()
                .replaceAll(" +", " "));
    }

    private Invocation run(String command, List<String> answers) {
        return Program.in(directory.resolve("state")).answering(answers, words(command));
    }

    /** Signals a separate process once its journal has the text. The step that it has reached by then varies. */
    private void interrupt(String command, String text) throws IOException, InterruptedException {
        newEntries();
        Set<Path> earlier = Set.copyOf(journals);
        // The delay lets the signal arrive before the operation ends.
        cluster.node(1).fault(new Fault.When(() -> isJournaled(text, earlier), new Fault.Slow(Duration.ofMillis(500))));
        OrdinaryUser.giveClientFiles(cluster);
        String signal = """
                : >before
                (while kill -0 $$; do
                    find state/runs -name journal.jsonl -newer before | xargs -r grep -l '%s' | grep -q . && kill $$ && break
                    sleep 0.02
                done) >/dev/null 2>&1 &
                """.formatted(text);
        Launched run = Launched.in(directory, signal, words(command + " --yes"));
        cluster.node(1).withoutFaults();
        record.append("$ %s\n".formatted(command));
        assertThat(run.output()).doesNotContain("login shell");
        // The cause of a rollback depends on what the signal has interrupted.
        String output = run.output().replaceAll("(?m)^.*(?=; token \\S+ was not created)", "holdfast: interrupted");
        output.lines().filter(line -> line.contains("interrupted;")).forEach(line -> record.append(line + "\n"));
        assertThat(run.code()).as(run.output()).isEqualTo(143);
        newEntries().stream()
                .filter(entry -> entry.path("type").asString().matches("started|finished|ended"))
                .forEach(entry -> record.append(outline(entry).replaceFirst(" (refused|rolled-back)$", "") + "\n"));
        record.append('\n');
    }

    private boolean isJournaled(String text, Set<Path> earlier) {
        try (DirectoryStream<Path> runs = Files.newDirectoryStream(directory.resolve("state/runs"))) {
            for (Path run : runs) {
                Path journal = run.resolve("journal.jsonl");
                // Latin-1 also decodes a partly written line.
                if (!earlier.contains(journal)
                        && Files.exists(journal)
                        && Files.readString(journal, StandardCharsets.ISO_8859_1)
                                .contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String[] words(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(TokenNodes.with(cluster));
        return words.toArray(String[]::new);
    }

    private List<JsonNode> newEntries() throws IOException {
        List<JsonNode> entries = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(path -> path.endsWith("journal.jsonl") && journals.add(path))
                    .toList()) {
                Files.readAllLines(file)
                        .forEach(line -> entries.add(JsonMapper.shared().readTree(line)));
            }
        }
        return entries;
    }

    private static String outline(JsonNode entry) {
        return Stream.of("type", "command", "target", "node", "step", "state", "exitCode")
                .filter(entry::has)
                .map(field -> entry.get(field).asString())
                .collect(Collectors.joining(" "));
    }

    private void compare(String name) {
        GoldenTest.compare(
                "operation-" + name,
                0,
                record.toString()
                        .replace(cluster.directory().toString(), "/practice")
                        .replace(directory.toString(), "/work")
                        .replaceAll("\\d{8}T\\d{6}Z-[0-9a-f]{6}", "<run>")
                        .replaceAll("[0-9a-f]{64}|SHA256:\\S{43}", "<sha-256>")
                        .replaceAll("(holdfast-grant|holdfast-until-\\S+)-[0-9a-f]{8}", "<grant>")
                        .replaceAll("(?<=access revoke )[0-9a-f]{8}", "<grant>")
                        .replaceAll("\"(operator|controller|version|directory)\":\"[^\"]+\"", "<$1>")
                        .replaceAll(
                                "(by |(?:run|touched|applied) )" + Pattern.quote(Operator.name()) + "\\b",
                                "$1<operator>")
                        .replaceAll("20\\d\\d-\\d\\d-\\d\\d(?:[T ]\\d[\\d:.Z]*)?", "<time>")
                        .replaceAll("\\d\\d:\\d\\d:\\d\\d|\\d+(?:\\.\\d)? s\\b", "<time>"));
    }
}
