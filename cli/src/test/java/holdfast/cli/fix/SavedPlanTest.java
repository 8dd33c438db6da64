package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import holdfast.audit.result.PlanDocument;
import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.cli.Program;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.report.json.PlanJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class SavedPlanTest {

    private static final String USERS = "user:root@pam:1:0::::::\nuser:ci@pve:1:0::::::\ntoken:ci@pve!one:0:1::\n";

    private static Invocation fix(Program program, SimulatedCluster cluster, String checks, String... more) {
        return program.run(Stream.concat(
                        Stream.of(
                                "fix",
                                "--detailed-exitcode",
                                "--checks",
                                checks,
                                "-i",
                                cluster.inventory().toString(),
                                "-F",
                                cluster.sshConfig().toString()),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void planAppliesOnALaterDayUnlessItDiffersAndCanBeRepeated(@TempDir Path directory) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .file("/etc/pve/user.cfg", USERS)
                    .file("/etc/pve/priv/token.cfg", "ci@pve!one a\nci@pve!two b\n");
            String plan = directory.resolve("plan.json").toString();
            String check = "access.token-expiry";
            Program program = Program.of(cluster);
            Invocation saved = fix(
                    new Program(
                            directory.resolve("state"),
                            Supplier::get,
                            Clock.offset(Clock.systemUTC(), Duration.ofDays(-2))),
                    cluster,
                    check,
                    "--check",
                    "--out",
                    plan,
                    "--report",
                    "markdown=" + directory.resolve("md"),
                    "--report",
                    "html=" + directory.resolve("html"),
                    "--report",
                    "json=" + directory.resolve("json"));
            assertThat(saved.code()).as(saved.out() + saved.err()).isEqualTo(6);
            assertThat(saved.out()).contains("--plan " + plan + "\n");
            assertThat(JsonSchemas.at(PlanJson.SCHEMA_RESOURCE)
                            .validate(Files.readString(Path.of(plan)), InputFormat.JSON))
                    .isEmpty();
            assertThat(Path.of(plan)).content().doesNotContain("pveum");
            Stream.of("md", "html", "json")
                    .forEach(name -> assertThat(directory.resolve(name))
                            .content()
                            .contains("will stop working", "affects others"));

            cluster.node(1).file("/etc/pve/user.cfg", USERS + "token:ci@pve!two:0:1::\n");
            Invocation refused = fix(program, cluster, check, "--plan", plan, "--yes");
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.out()).contains("ci@pve!two").doesNotContain("ci@pve!one");
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).startsWith(USERS);

            cluster.node(1).file("/etc/pve/user.cfg", USERS);
            Invocation applied = fix(program, cluster, check, "--plan", plan, "--yes");
            assertThat(applied.code()).as(applied.out() + applied.err()).isZero();
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).doesNotContain("one:0:");
            assertThat(Path.of(plan))
                    .content()
                    .doesNotContain(applied.out().replaceFirst("(?s).*(expire on \\S+).*", "$1"));
            assertThat(fix(
                                    program,
                                    cluster,
                                    check,
                                    "--resume",
                                    applied.out().replaceFirst("(?s).*holdfast undo (\\S+).*", "$1"),
                                    "--yes")
                            .err())
                    .contains("repeat its command", "--plan " + plan);
            assertThat(fix(program, cluster, check, "--plan", plan, "--yes").code())
                    .isZero();
        }
    }

    private static final String CHECK = """
            id: site.notice
            title: The notice exists
            severity: low
            vars: {password: hunter2}
            require:
              - {file: /etc/notice, contains: Authorized}
            """;

    private static final String VALIDATE = "  - validate: test -n \"${password}\"\n";

    private static final String FIX = "fix:\n  - {line: Authorized, in: /etc/notice}\n" + VALIDATE + """
              - {run: 'test -n "${password}"', undo: 'true', keeps_vote: false}
              - {reload: 'test -n "${password}"', keeps_vote: false}
            """;

    private static Invocation custom(SimulatedCluster cluster, Path directory, String steps, String... more)
            throws IOException {
        Path checks = Files.createDirectories(directory.resolve("checks"));
        Files.writeString(checks.resolve("notice.yml"), CHECK + steps);
        return fix(
                Program.in(directory.resolve("state")),
                cluster,
                "site.notice",
                Stream.concat(Stream.of("--checks-dir", checks.toString()), Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void customStepsAreNotQuotedAndCannotBeDropped(@TempDir Path directory) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            String plan = directory.resolve("plan.json").toString();
            Invocation saved = custom(cluster, directory, FIX, "--check", "--out", plan);
            assertThat(saved.code()).as(saved.out() + saved.err()).isEqualTo(6);
            assertThat(Path.of(plan)).content().doesNotContain("hunter2");

            for (String steps : List.of(FIX.replace(VALIDATE, ""), "")) {
                Invocation run = custom(cluster, directory, steps, "--plan", plan, "--yes");
                assertThat(run.code()).as(run.out() + run.err()).isEqualTo(1);
                assertThat(run.out()).contains("missing", "The plan differs");
            }
        }
    }

    @Test
    void adviceAfterARefusalAndAPartialRunCanBeFollowed(@TempDir Path directory) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            assertThat(custom(cluster, directory, FIX, "--yes").out())
                    .containsIgnoringWhitespaces("would lose quorum", "keeps_vote: true");

            String plan = directory.resolve("plan.json").toString();
            String declared = FIX.replace("false", "true");
            cluster.node(2).fault(new Fault.HangUp());
            custom(cluster, directory, declared, "--check", "--out", plan);
            Invocation run = custom(cluster, directory, declared, "--plan", plan, "--yes");

            assertThat(run.code()).isEqualTo(3);
            assertThat(run.err()).as(run.out()).contains("pve1: changed");
            assertThat(Program.in(directory.resolve("state"))
                            .run("status", "-i", cluster.inventory().toString())
                            .out())
                    .contains("--plan")
                    .doesNotContain("--resume");
        }
    }

    @Test
    void reportsHaveTheCommandsOfOwnChecksWithTheirUndo(@TempDir Path directory) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            custom(
                    cluster,
                    directory,
                    "fix: [{run: touch stamp, undo: rm stamp, name: refresh the banner}]",
                    "--check",
                    "--report",
                    "markdown=" + directory.resolve("md"),
                    "--report",
                    "html=" + directory.resolve("html"));

            assertThat(directory.resolve("md")).content().contains("  run:\n    touch stamp\n  undo:\n    rm stamp\n");
            assertThat(directory.resolve("html")).content().contains("touch stamp", "rm stamp");
        }
    }

    @Test
    @Tag("exhaustive")
    void checkThatASmallClusterRefusesDoesNotStopOtherNodes(@TempDir Path directory) throws IOException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(2, 1)) {
            Path report = directory.resolve("md");
            custom(fleet, directory, FIX, "--check", "--report", "markdown=" + report);
            assertThat(report).content().contains("would lose quorum", "--ignore-quorum");
            assertThat(FixBench.run(
                                    fleet,
                                    "scan",
                                    "--checks",
                                    "site.notice",
                                    "--checks-dir",
                                    directory.resolve("checks").toString())
                            .out())
                    .containsSubsequence("c1n1, c1n2:", "--ignore-quorum", "c2n1:", "holdfast fix");

            assertThat(custom(fleet, directory, FIX, "--yes").code()).isEqualTo(1);
            assertThat(fleet.nodes()).map(node -> node.has("/etc/notice")).containsExactly(false, false, true);

            String name = Files.readString(report).replaceFirst("(?s).*--ignore-quorum (\\S+).*", "$1");
            assertThat(custom(fleet, directory, FIX, "--yes", "--ignore-quorum", name)
                            .code())
                    .isZero();
            assertThat(fleet.nodes()).allMatch(node -> node.has("/etc/notice"));
        }
    }

    @Test
    @Tag("exhaustive")
    void limitAppliesAPartAndNamesTheRest(@TempDir Path directory) throws IOException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(2, 1)) {
            String plan = directory.resolve("plan.json").toString();
            String steps = FIX.replace("false", "true");
            custom(fleet, directory, steps, "--check", "--out", plan);

            Invocation first = custom(fleet, directory, steps, "--plan", plan, "--yes", "-l", "!c2n1");
            assertThat(first.code()).as(first.out() + first.err()).isZero();
            assertThat(first.err()).contains("changes to c2n1");
            assertThat(fleet.nodes()).map(node -> node.has("/etc/notice")).containsExactly(true, true, false);

            assertThat(custom(fleet, directory, steps, "--plan", plan, "--yes").code())
                    .isZero();
            assertThat(fleet.node(3).has("/etc/notice")).isTrue();
        }
    }

    @Test
    void invalidFileIsRejectedBeforeAnyLogin(@TempDir Path directory) throws IOException {
        String foreign =
                PlanJson.render(new PlanDocument("run", "1", List.of("other"), List.of(), List.of(), List.of()));
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            for (Map.Entry<String, String> file : Map.of(
                            foreign,
                            "not selected (other)",
                            foreign.substring(0, 50),
                            "not valid JSON",
                            foreign.replace("plan/1", "plan/2"),
                            "upgrade holdfast",
                            foreign.replace("targets", "x"),
                            "'targets'",
                            " ".repeat(25 << 20),
                            "24 MiB",
                            "[" + "1,".repeat(4 << 20) + "1]",
                            "Token count")
                    .entrySet()) {
                Invocation run = fix(
                        Program.of(cluster),
                        cluster,
                        "sshd.*",
                        "--yes",
                        "--plan",
                        Files.writeString(directory.resolve("plan"), file.getKey())
                                .toString());
                assertThat(run.code()).isEqualTo(2);
                assertThat(run.err()).contains(file.getValue());
            }
            assertThat(cluster.node(1).commands()).isEmpty();
        }
    }
}
