package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ActiveWaiversTest {

    private static final List<String> CHECKS =
            List.of("firewall.enabled", "sshd.root-login", "sshd.password-authentication", "time.synchronized");

    @TempDir
    private Path directory;

    @Test
    void quietNightHasOneLineForTheWaiversThatDoNotEndSoon() throws IOException {
        Replay replay = Replay.of(Replay.PVE9_FAULTY, directory);
        String checks = String.join(",", CHECKS);
        replay.run("scan", "--checks", checks);
        LocalDate today = LocalDate.ofInstant(replay.program().clock().instant(), ZoneOffset.UTC);
        StringBuilder waivers = new StringBuilder("waivers:\n");
        for (String check : CHECKS) {
            LocalDate end = today.plusDays(check.startsWith("time.") ? 30 : 31);
            waivers.append(
                    "  - {check: %s, nodes: ['*'], reason: later, owner: ops, expires: %s}\n".formatted(check, end));
        }
        Path policy = Files.writeString(directory.resolve("policy.yml"), waivers);

        Invocation night = replay.run("scan", "--checks", checks, "--policy", policy.toString(), "--since", "last");

        assertThat(night.code()).as(night.out()).isZero();
        assertThat(night.out())
                .containsOnlyOnce("time.synchronized")
                .contains("3 more checks until " + today.plusDays(31), " accepted")
                .doesNotContain("sshd.root-login on");
        assertThat(night.out().lines()).hasSizeLessThanOrEqualTo(10);
    }
}
