package holdfast.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Digests;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.replay.Replay;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Journal;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
@Tag("slow")
final class ReportEvidenceTest {

    private static final String HOSTILE = "=1+1 <script>alert(1)</script>";

    @TempDir
    private Path directory;

    private Replay replay;
    private Path zip;

    @BeforeEach
    void load() {
        replay = Replay.of(Replay.PVE9, directory);
        zip = directory.resolve("evidence.zip");
    }

    private Program on(int day) {
        Program program = replay.program();
        return new Program(program.state(), program.connector(), Clock.offset(program.clock(), Duration.ofDays(day)));
    }

    private String date(int day) {
        return LocalDate.ofInstant(on(day).clock().instant(), ZoneOffset.UTC).toString();
    }

    private void scan(int day, String... options) {
        Invocation scan = on(day).run(replay.words(
                Stream.concat(Stream.of("scan"), Stream.of(options)).toArray(String[]::new)));
        assertThat(scan.code()).as(scan.err()).isNotEqualTo(2);
    }

    private Invocation export(int code, String... options) {
        Invocation run = on(9).run(Stream.concat(
                        Stream.of("report", "evidence", "--force", "-o", zip.toString()), Stream.of(options))
                .toList());
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        try (ZipFile archive = new ZipFile(zip.toFile())) {
            for (ZipEntry entry : archive.stream().toList()) {
                files.put(
                        entry.getName(),
                        new String(archive.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }

    private static String row(String... cells) {
        return "\"" + String.join("\",\"", cells) + "\"";
    }

    @Test
    void failureHasItsDaysItsWaiverAndItsEnd() throws IOException {
        Path policy = Files.writeString(
                directory.resolve("waivers.yml"),
                "waivers: [{check: sshd.root-login, nodes: [pve1], reason: '%s', owner: erin, expires: %s}]"
                        .formatted(HOSTILE, date(30)));
        scan(0);
        on(0).run("approve", "last", "--why", "ticket 4711");
        replay.edit("pve1", "sshd.effective", text -> text.replaceAll("permitrootlogin \\S+", "permitrootlogin yes"));
        scan(1);
        scan(2, "--policy", policy.toString());
        replay.restore();
        replay.down("pve3");
        scan(5, "--policy", policy.toString());
        int logins = replay.logins();

        export(0, "--from", date(0), "--to", date(5), "--framework", "iso27001");

        Map<String, String> files = files();
        assertThat(replay.logins()).isEqualTo(logins);
        assertThat(files.get("failures.csv"))
                .contains(row("failed", "pve1", date(1), "no", date(2), "2", "passed on " + date(5), "4.0")
                        + ",\"erin, " + date(2));
        assertThat(files.get("gaps.csv"))
                .contains(row(date(3), date(4), "2", "no scan"), row(date(5), date(5), "1", "could not be read: pve3"));
        assertThat(files.get("waivers.csv")).contains(row("erin", "'" + HOSTILE));
        assertThat(files.get("approvals.csv")).contains("ticket 4711");
        assertThat(files.get("controls.csv"))
                .contains("sshd.root-login", "Failed on 2 days (1 of them waived), on pve1.");
        assertThat(files.get("index.html")).contains("&lt;script&gt;").doesNotContain("<script", "Score");
        files.forEach((name, content) -> assertThat(name.equals("MANIFEST")
                        || files.get("MANIFEST").contains(Digests.sha256(content) + "  " + name))
                .as(name)
                .isTrue());
    }

    @Test
    void prunedRunsAreStatedAndNotFilledIn() throws IOException {
        IntStream.range(0, 3).forEach(this::scan);
        assertThat(on(3).run("history", "prune", "--keep-last", "1", "--yes").code())
                .isZero();

        assertThat(export(0, "--from", date(0), "--to", date(2)).err()).contains("2 runs", "pruned");

        assertThat(files().get("gaps.csv")).contains(row(date(0), date(1), "2", "run pruned or corrupt"));
        assertThat(files().get("results.csv")).contains(date(2)).doesNotContain(date(0), date(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE entry SET body = 'x' WHERE seq = 1",
                "DELETE FROM entry WHERE seq = 1",
                "UPDATE entry SET roster = '99' WHERE seq = 1"
            })
    void damagedHistoryIsExportedWithAWarningAndNotSigned(String damage) throws IOException, SQLException {
        scan(0);
        scan(1);
        try (Connection history = DriverManager.getConnection(
                        "jdbc:sqlite:" + replay.program().state().resolve("history.db"));
                Statement statement = history.createStatement()) {
            statement.execute(damage);
        }

        assertThat(export(1, "--from", date(0), "--sign", replay.inventory().toString())
                        .err())
                .contains("--sign was refused");

        assertThat(files()).doesNotContainKey("MANIFEST.sig");
        assertThat(files().get("MANIFEST")).contains("verification: FAILED");
        String page = files().get("index.html");
        assertThat(page.substring(0, page.indexOf("</header>"))).contains("failed its verification");
    }

    @Test
    void invalidRequestWritesNothing() {
        assertThat(export(2, "--from", date(0)).err()).contains("no history");
        scan(0);
        assertThat(export(2, "--from", date(1)).err()).contains("no scan in the period", date(0));
        assertThat(export(2, "--from", date(1), "--to", date(0)).err()).contains("is after --to");
        assertThat(export(2, "--from", date(10)).err()).contains("future");
        assertThat(export(2, "--from", "1.1.2026").err()).contains("YYYY-MM-DD");
        assertThat(export(2, "--from", "0001-01-01").err()).contains("10 years");
        assertThat(export(2, "--from", date(0), "--framework", "iso2700").err())
                .contains("unknown framework", "iso27001");
        assertThat(export(2, "--from", date(0), "--series", "other").err()).contains("recorded.ini");
        assertThat(export(2, "--from", date(0), "--sign", "missing").err()).contains("cannot read missing");
        assertThat(zip).doesNotExist();
    }

    private int shell(Path where, String script) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-ec", script)
                .directory(where.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    @Test
    @Tag("openssh")
    void commandsOfTheReadmeDetectAChangedByteInEveryFile() throws IOException, InterruptedException {
        scan(0);
        Path unpacked = Files.createDirectory(directory.resolve("unpacked"));
        assertThat(shell(unpacked, "ssh-keygen -q -t ed25519 -N '' -f signer")).isZero();
        export(0, "--from", date(0), "--sign", unpacked.resolve("signer").toString());
        Map<String, String> files = files();
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(unpacked.resolve(file.getKey()), file.getValue());
        }
        String verify = files.get("README.txt")
                .lines()
                .filter(line -> line.matches(" {4}(?!holdfast).*"))
                .collect(Collectors.joining("\n"));

        assertThat(shell(unpacked, verify)).isZero();
        for (String name : files.keySet()) {
            byte[] bytes = files.get(name).getBytes(StandardCharsets.UTF_8);
            bytes[bytes.length / 3] ^= 1;
            Files.write(unpacked.resolve(name), bytes);
            assertThat(shell(unpacked, verify)).as(name).isNotZero();
            Files.writeString(unpacked.resolve(name), files.get(name));
        }
    }

    private String section(String id) throws IOException {
        String page = files().get("index.html");
        int start = page.indexOf("<section id=\"" + id + "\"");
        return page.substring(start, page.indexOf("</section>", start)).replaceAll("(<[^>]*>|\\s)+", " ");
    }

    private String policy(String yaml) throws IOException {
        return Files.writeString(directory.resolve("other.yml"), yaml).toString();
    }

    @Test
    void conclusionSaysWhatIsOpenSinceWhenAndWhoAcceptedIt() throws IOException {
        scan(0);
        replay.fault("pve2", "time.");
        scan(
                1,
                "--policy",
                policy(
                        "waivers: [{check: time.synchronized, nodes: [pve2], subjects: [no-daemon], reason: moving, owner: erin, expires: %s}]"
                                .formatted(date(2))));

        export(0, "--from", date(-100), "--to", date(2), "--framework", "iso27001");
        assertThat(section("conclusion"))
                .contains(
                        "No failure was open",
                        "; 1 waived",
                        "no time daemon is running pve2 %s erin: moving".formatted(date(2)))
                .doesNotContain("no-daemon")
                .contains("100 days before it", "No stored scan on 1 day");
        assertThat(section("decisions")).doesNotContain("no-daemon");
        assertThat(replay.program()
                        .run("report", "show", "last", "--format", "html")
                        .out())
                .contains("No open failures; 1 waived", "Accepted risks", "erin: moving")
                .doesNotContain("Nothing.");
        assertThat(section("controls")).contains("ISO/IEC 27001", "Accurate clocks ! waived", "not configured");
        assertThat(section("calendar")).contains(date(0)).doesNotContain(date(-1), "✓");

        export(0, "--from", date(0), "--to", date(3));
        assertThat(section("conclusion")).contains("not accepted waiver by erin expired", "Active waivers None.");
        assertThat(section("controls")).contains("time ✗ open");
    }

    @Test
    void conclusionNamesEachOwnerOnce() throws IOException {
        replay.only("pve1");
        replay.section(
                "guest.settings",
                "guests",
                "vm:101\t512\t1\t8\thost=device usb0 b4e2\nvm:102\t512\t1\t8\thost=device usb0 b443");
        scan(0, "--policy", policy("""
                waivers:
                  - {check: guest.isolation, nodes: [pve1], subjects: ['host-access vm:101 usb0 #b4e2'], reason: a, owner: bea, expires: 2099-01-01}
                  - {check: guest.isolation, nodes: [pve1], subjects: ['host-access vm:102 usb0 #b443'], reason: b, owner: erin, expires: 2099-01-01}
                """));

        export(0, "--from", date(0), "--to", date(0));
        assertThat(section("conclusion")).contains("pve1 2099-01-01 bea: a; erin: b");
    }

    @Test
    void weakerPolicyIsInTheArchiveAndFixesNothing() throws IOException {
        scan(0, "--policy", policy("sshd: {max_auth_tries: 1}"));
        scan(1, "--policy", policy("sshd: {max_auth_tries: 9}"), "--shard", "1/2");
        scan(1, "--policy", policy("sshd: {max_auth_tries: 9}"), "--shard", "2/2");

        export(0, "--from", date(0));

        assertThat(files().get("policy-1.txt")).contains("sshd.max_auth_tries: 1\n");
        assertThat(files().get("policy-2.txt")).contains("sshd.max_auth_tries: 9\n", "[pve1, pve2, pve3]");
        assertThat(files().get("policies.csv")).contains(row("policy-2.txt", "sshd.max_auth_tries"));
        assertThat(files().get("failures.csv")).contains("passed with a changed policy");
        assertThat(section("conclusion")).contains("0 failures were fixed");
    }

    @Test
    void missingPolicyIsAGap() throws IOException, SQLException {
        scan(0);
        try (Connection history = DriverManager.getConnection(
                        "jdbc:sqlite:" + replay.program().state().resolve("history.db"));
                Statement statement = history.createStatement()) {
            statement.execute("UPDATE content SET body = 'x' WHERE CAST(body AS TEXT) LIKE 'nodes:%'");
        }

        export(1, "--from", date(0));

        assertThat(files()).doesNotContainKey("policy-1.txt");
        assertThat(section("conclusion")).contains("text is missing for 1 scan");
    }

    @Test
    void reasonOfAFixIsInTheHistory() {
        assertThat(replay.run("fix", "--yes", "--checks", "sshd.root-login", "--why=CHG-7")
                        .code())
                .isZero();

        assertThat(on(0).run("history").out()).contains("why: CHG-7");
        assertThat(on(0).run("history", "last").out()).containsPattern("\nwhy +CHG-7");
        assertThat(on(0).run("history", "last", "--format", "json")
                        .json()
                        .path("why")
                        .asString())
                .isEqualTo("CHG-7");
        assertThat(List.of(
                        replay.run("fix", "--yes", "--why", " "),
                        replay.run("fix", "--yes", "--why", "a\nb"),
                        replay.run("maintain", "--upgrade", "--why", "x".repeat(201))))
                .allSatisfy(run -> assertThat(run.err()).contains("--why must be one line"));
    }

    @Test
    void historyRoundsThePassRateAsTheReportDoes() {
        for (String node : List.of("pve1", "pve2", "pve3")) {
            scan(0);
            replay.fault(node, "time.");
            String page = replay.run("scan", "--format", "html").out();
            int end = page.indexOf(" of evaluated checks passed");

            assertThat(on(0).run("history").out()).contains(page.substring(end - 5, end) + "\n");
        }
    }

    @Test
    void undoAfterTheLastScanIsAGapAndHasItsReason() throws IOException, JournalException {
        scan(0);
        Instant at = on(1).clock().instant();
        String id = RunIdentity.newId(at);
        try (Journal journal = on(1).runs().create(id)) {
            journal.add(new Entry.Started(
                    at,
                    id,
                    "undo",
                    false,
                    "ops",
                    "desk",
                    "1",
                    List.of("undo", "--why", "CHG-8"),
                    List.of(replay.inventory().toString()),
                    "",
                    List.of(),
                    List.of("pve1"),
                    Optional.empty(),
                    List.of(),
                    Optional.empty()));
            journal.add(new Entry.Finished(at, "pve1", Entry.State.APPLIED, ""));
        }

        export(0, "--from", date(0));

        assertThat(section("conclusion")).contains("undo on " + date(1));
        assertThat(section("decisions")).contains("CHG-8");
    }

    @Test
    void dryRunIsNotCountedAsAFix() throws IOException {
        replay.run("scan");
        replay.run("fix", "--check");

        Invocation archive = export(0, "--from", date(0));

        assertThat(archive.out() + archive.err()).contains("2 scans of");
        assertThat(String.join("", files().values())).contains("\"fix --check\"");
    }

    @Test
    void everyCommandCountsScansApartFromFixes() {
        replay.run("scan");
        assertThat(replay.run("fix", "--yes").code()).isZero();
        replay.run("scan");
        String page = replay.down("pve3").run("scan", "--format", "html").out();

        assertThat(page).contains("The last 3 scans in this series");
        assertThat(on(0).run("history").out()).contains(": 3 scans, ");
        assertThat(on(0).run("status").out().replaceAll("\\s+", " "))
                .contains("3 scans and 1 fix run (1 incomplete, not shown)");
        Invocation archive = export(0, "--from", date(0), "--to", date(0));
        assertThat(archive.out() + archive.err()).contains("3 scans and 1 fix run");
    }
}
