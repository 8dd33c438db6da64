package holdfast.cli.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Terminal;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policies;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.node.Target;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class FixViewTest {

    private static Outcome outcome(String target, String node, State state) {
        Target host = new Target(node, node, OptionalInt.empty(), Optional.empty(), Optional.empty(), true, false);
        TargetPlan plan = new TargetPlan(
                target,
                target.equals(node) ? Stage.NODE : Stage.ACCOUNT,
                target.equals(node) ? Optional.empty() : Optional.of("ops"),
                Optional.empty(),
                Optional.empty(),
                new Assignment(host, Policies.builtIn().base()),
                List.of(),
                Peers.NONE,
                true,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                false,
                AccessSummary.NONE);
        return new Outcome(plan, state, "a message");
    }

    private static String shown(Outcome... outcomes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        Terminal terminal = new Terminal(out, out, false, false, false, true, 100);
        new FixView(terminal, terminal.out(), List.of(), Optional.empty()).show("RUN", List.of(outcomes));
        return bytes.toString(UTF_8);
    }

    @Test
    void untouchedNodeIsNamedOnce() {
        assertThat(shown(
                        outcome("account ops on pve1", "pve1", State.NOT_TOUCHED),
                        outcome("pve1", "pve1", State.NOT_TOUCHED)))
                .contains("not changed: pve1 (skipped, run aborted)\n");
    }

    @Test
    void partlyAppliedRunListsEveryStageOfEveryNode() {
        assertThat(shown(
                        outcome("account ops on pve1", "pve1", State.APPLIED),
                        outcome("account ops on pve2", "pve2", State.APPLIED),
                        outcome("pve1", "pve1", State.APPLIED),
                        outcome("pve2", "pve2", State.ROLLED_BACK)))
                .contains(
                        "changed:     account ops on pve1, account ops on pve2, pve1\n",
                        "not changed: pve2 (rolled back)\n");
    }

    @Test
    void unconfirmedNodeIsUnknownAndNotUnchanged() {
        assertThat(shown(outcome("pve1", "pve1", State.UNCONFIRMED)))
                .contains("unknown:     pve1\n", "undo RUN --check\n")
                .doesNotContain("changed:");
    }

    @Test
    void lostAccessComesFirstWithItsRepair() {
        Outcome.LostAccess access = new Outcome.LostAccess(
                List.of("the SSH login on pve2 no longer works"),
                List.of("systemctl start pve-cluster", "then: systemctl restart ssh"));
        Outcome lost = new Outcome(
                outcome("pve2", "pve2", State.UNCONFIRMED).plan(),
                State.UNCONFIRMED,
                "a message",
                List.of(),
                Optional.of(access),
                false);

        assertThat(shown(outcome("pve1", "pve1", State.APPLIED), lost))
                .startsWith("! ACCESS LOST: after the rollback, the SSH login on pve2 no longer works\n")
                .contains("console:\n      systemctl start pve-cluster\n    then:\n      systemctl restart ssh\n")
                .contains("no access:   pve2\n")
                .doesNotContain("not changed", "unknown");
    }
}
