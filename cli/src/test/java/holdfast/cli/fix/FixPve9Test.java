package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Selected fixes and faults on a standalone node with Debian 13, OpenSSH 10 and systemd 257, as in PVE 9. */
@Tag("containers")
@Tag("exhaustive")
class FixPve9Test {

    private static final String SSHD = "sshd.root-login,sshd.password-authentication";
    private static final String ALL = SSHD + ",firewall.enabled,time.synchronized";

    @Test
    void fixesAreIdempotentAndFailuresAreRolledBack(@TempDir Path directory) throws JournalException {
        try (RealCluster cluster = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode node = cluster.nodes().get(0);
            RealFix fix = new RealFix(cluster, directory);
            NodeState before = NodeState.of(node);
            Plan plan = fix.plan("", SSHD, node);

            RealFix.Run dead = fix.run().diesAt("log in");
            dead.untilDeath(plan);
            before.assertStillOn(node, "dead before the lock");

            RealFix.Run shut =
                    fix.run().at("verify a new login", () -> node.sh("mv ~ops/.ssh/authorized_keys ~ops/.ssh/away"));
            shut.at("roll back", () -> node.sh("mv ~ops/.ssh/away ~ops/.ssh/authorized_keys"));
            Outcome outcome = shut.one(plan);
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
            before.assertStillOn(node, outcome.message());

            RealFix.Run cut = fix.run().within(RealFix.SHORT).diesAt("re-run the checks");
            cut.untilDeath(plan);
            node.await(
                    "rolled back automatically",
                    "[ -e %s/restored ] && [ ! -e /var/lib/holdfast/lock ]".formatted(cut.directory()));
            node.await("done", "! pgrep -f 'holdfast/[^ *]+/rollback'");
            before.assertStillOn(node, "the controller dead");

            RealFix.Run rebooted = fix.run().at("validate", node::reboot);
            outcome = rebooted.one(plan);
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
            before.assertStillOn(node, outcome.message());
            assertThat(fix.canLogIn(node, "root")).isTrue();

            node.stopChrony();
            // A single sshd still serves all connections, but it does not survive a reload.
            node.sh("systemctl disable -q --now ssh.service && systemctl enable -q --now ssh.socket");
            Invocation first = fix.fix("ops", "", "--yes", "--checks", ALL);
            assertThat(first.code()).as(first.out() + first.err()).isZero();
            assertThat(fix.canLogIn(node, "ops")).isTrue();
            assertThat(fix.canLogIn(node, "root")).isFalse();
            // The inventory logs in as ops already.
            assertThat(first.err()).doesNotContain("ansible_user");
            assertThat(fix.fix("root", "", "--check", "--checks", ALL).out().replaceAll("\\s+", " "))
                    .contains(FixBench.journal(first).id())
                    .doesNotContain("authorized_keys");
            assertThat(NodeState.leftovers(node)).isEmpty();
            Invocation second = fix.fix("ops", "", "--yes", "--checks", ALL);
            assertThat(second.out()).doesNotContain("holdfast undo");
            assertThat(second.code()).isZero();
        }
    }
}
