package holdfast.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Launched;
import holdfast.cli.Program;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class StatusTest {

    @TempDir
    private Path directory;

    private static JsonNode status(Program program, Duration later) {
        Invocation run = new Program(program.state(), program.connector(), Clock.offset(program.clock(), later))
                .run("status", "--format", "json");
        assertThat(run.code()).as(run.err()).isZero();
        return run.json();
    }

    @Test
    void emptyHistoryLeadsToInitAndIsNotCreated() {
        JsonNode status = status(Program.in(directory), Duration.ZERO);
        assertThat(status.get("lastScan").isNull()).isTrue();
        assertThat(status.get("next").asString()).contains(" init ");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void openResultsEqualThoseOfTheScanAndNoNodeIsContacted() {
        Replay replay = Replay.of(Replay.PVE9_FAULTY, directory);
        Invocation scan = replay.run("scan", "--format", "json");
        int logins = replay.logins();

        JsonNode status = status(replay.program(), Duration.ofHours(3));

        assertThat(replay.logins()).isEqualTo(logins);
        assertThat(status.at("/groups/0/failures").asInt())
                .isEqualTo(scan.with("fail").size());
        assertThat(status.at("/groups/0/unknown").asInt())
                .isEqualTo(scan.with("unknown").size());
        assertThat(status.at("/lastScan/ageSeconds").asLong()).isBetween(10_800L, 11_400L);
        assertThat(status.get("next").asString()).contains(" fix -i ");
        assertThat(replay.program().run("status").out().lines()).hasSizeLessThan(24);
        JsonNode later = status(replay.program(), Duration.ofDays(3));
        assertThat(later.at("/lastScan/outdated").asBoolean()).isTrue();
        assertThat(later.get("next").asString()).contains(" scan -i ");
    }

    @Test
    void unreachableNodeIsNotClean() {
        Replay replay = Replay.of(Replay.PVE9, directory);
        replay.run("scan");
        replay.down("pve3").run("scan");

        JsonNode status = status(replay.program(), Duration.ZERO);

        assertThat(status.at("/groups/1/unreadNodes/0").asString()).isEqualTo("pve3");
        assertThat(status.get("trend")).hasSize(2);
        assertThat(replay.run("status").out()).doesNotContain("trend");
        assertThat(status.get("next").asString()).contains("report show");
    }

    @Test
    void onlyWaiversThatEndSoonAreListed() throws IOException {
        Replay replay = Replay.of(Replay.PVE9_FAULTY, directory);
        LocalDate today = LocalDate.ofInstant(replay.program().clock().instant(), ZoneOffset.UTC);
        String waiver = "  - { check: %s, nodes: ['*'], reason: later, owner: ops, expires: %s }\n";
        Path policy = Files.writeString(
                directory.resolve("waivers.yml"),
                "waivers:\n" + waiver.formatted("firewall.enabled", today.plusDays(30))
                        + waiver.formatted("sshd.root-login", today.plusDays(31)));
        replay.run("scan", "--policy", policy.toString());

        assertThat(status(replay.program(), Duration.ZERO).get("waivers").findValuesAsString("check"))
                .containsExactly("firewall.enabled");
    }

    @Test
    @Tag("integration")
    void policyWithAMergeConflictIsReported() throws IOException, InterruptedException {
        Launched run = Launched.in(directory, """
                echo 'policy: policy.yml' >holdfast.yml
                printf '<<<<<<< HEAD\\nprofile: baseline\\n=======\\nprofile: enhanced\\n>>>>>>> main\\n' >policy.yml
                """, "status");
        assertThat(run.code()).as(run.output()).isZero();
        assertThat(run.output().replaceAll("\\s+", " "))
                .contains("policy.yml:1", "merge conflict", "history --from-nodes");
    }

    @Test
    void newerScanOfAnotherSeriesIsNamed() {
        Replay replay = Replay.of(Replay.PVE9, directory);
        replay.run("scan");
        assertThat(replay.run("status", "--format", "json")
                        .json()
                        .get("newerScan")
                        .isNull())
                .isTrue();

        replay.run("scan", "--series", "other");

        assertThat(replay.run("status").out().replaceAll("\\s+", " ")).contains("--series other");
    }

    @Test
    void missingInventoryIsAUsageError() {
        assertThat(Program.in(directory).run("status", "-i", "nosuch.yml").code())
                .isEqualTo(2);
    }
}
