package holdfast.operation.fix.plan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.Assignment;
import holdfast.model.policy.Policies;
import holdfast.remote.node.Target;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.remote.remedy.SshdService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TargetPlanTest {

    @ParameterizedTest
    @CsvSource({"0, 0", "4, 8", "5, 10", "6, 10", "100, 10"})
    void guardedCommandsExtendTheTimerByAtMostTenMinutes(int guarded, int minutes) {
        List<PlannedCommand> commands = new ArrayList<>(Collections.nCopies(guarded, command(true)));
        commands.add(command(false));

        assertThat(plan(commands).timerExtension()).isEqualTo(Duration.ofMinutes(minutes));
    }

    @Test
    void textOfACommandDoesNotOpenTheQuorumGate() {
        PlannedCommand restart = new PlannedCommand(
                "systemctl restart fail2ban corosync", "restart", "", List.of(), Duration.ZERO, true);

        assertThat(plan(List.of(restart)).quorumImpact()).isEqualTo(QuorumImpact.MEMBER);
        assertThat(plan(List.of(restart.keepingVote(true))).quorumImpact()).isEqualTo(QuorumImpact.SERVICE);
    }

    @ParameterizedTest
    @CsvSource({"true, SERVICE", "false, MEMBER"})
    void declarationOfAReloadDecidesAndIsRecorded(boolean keepsVote, QuorumImpact impact) {
        TargetPlan plan = plan(
                List.of(), new Change.Reload("site-reload", "reload", "", keepsVote, List.of(), ServiceLoads.NONE));

        assertThat(plan.quorumImpact()).isEqualTo(impact);
        assertThat(plan.entry(Instant.EPOCH).reloads().getFirst().keepsVote()).isEqualTo(keepsVote);
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/ssh/sshd_config, true",
        "/etc/ssh/sshd_config.d/00-holdfast-crypto.conf, true",
        "/etc/ssh/ssh_config, false",
        "/etc/ssh/ssh_host_ed25519_key, false",
        "/etc/ssh/sshd_config.d/keys/root, false",
        "/etc/pve/priv/authorized_keys, false"
    })
    void onlyTheFilesOfSshdLeaveOutgoingLoginsAlone(String path, boolean isOnlySshd) {
        List<PlannedFile> files = List.of(file("/etc/ssh/sshd_config"), file(path));

        assertThat(plan(files, List.of(), SshdService.RELOAD).onlyConfiguresSshd())
                .isEqualTo(isOnlySshd);
        assertThat(plan(files, List.of(command(true)), SshdService.RELOAD).onlyConfiguresSshd())
                .isFalse();
    }

    private static PlannedFile file(String path) {
        Optional<String> text = Optional.of("text");
        return new PlannedFile(path, path, Optional.empty(), text, text, PlannedFile.ABSENT, "0644", false);
    }

    private static PlannedCommand command(boolean guarded) {
        return new PlannedCommand("true", "do nothing", "true", List.of(), Duration.ofMinutes(2), guarded);
    }

    private static TargetPlan plan(List<PlannedCommand> commands, Change.Reload... reloads) {
        return plan(List.of(), commands, reloads);
    }

    private static TargetPlan plan(List<PlannedFile> files, List<PlannedCommand> commands, Change.Reload... reloads) {
        Target node = new Target("pve1", "pve1", OptionalInt.empty(), Optional.empty(), Optional.empty(), true, false);
        return new TargetPlan(
                "pve1",
                Stage.NODE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new Assignment(node, Policies.builtIn().base()),
                List.of(),
                Peers.NONE,
                true,
                List.of(),
                files,
                commands,
                List.of(),
                List.of(reloads),
                List.of(),
                List.of(),
                Optional.empty(),
                false,
                AccessSummary.NONE);
    }
}
