package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.journal.Entry.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The part of the fault matrix that stops {@code pve-cluster}, and so unmounts {@code /etc/pve}, during a run. */
@Tag("containers")
class PmxcfsFaultsTest {

    private static final String SSHD = "sshd.root-login,sshd.password-authentication";

    private RealCluster cluster;
    private RealNode node;
    private RealFix fix;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = SharedCluster.fresh(Release.BOOKWORM);
        node = cluster.nodes().getFirst();
        fix = new RealFix(cluster, directory);
    }

    @Test
    void healthCheckFailsAndCreatesNothingInTheMountPoint() {
        assertThat(stoppedAt("health check/2", fix.run(), fix.plan("", SSHD, node)))
                .isEqualTo(State.ROLLED_BACK);
    }

    /** A wrapper of mkdir stops the service just before it writes, which is after every test of the mount. */
    @ParameterizedTest
    @ValueSource(strings = {"*holdfast-health*", "*/etc/pve/firewall"})
    @Tag("exhaustive")
    void stopBetweenTestAndWriteCreatesNothing(String arguments) {
        Plan plan = fix.plan("", "firewall.enabled", cluster.nodes().toArray(RealNode[]::new));
        node.sh("rmdir /etc/pve/firewall");
        String wrapper = "/usr/sbin/mkdir";
        node.writeFile(wrapper, """
                #!/bin/sh
                case "$*" in %s) rm "$0"; systemctl stop pve-cluster ;; esac
                exec /usr/bin/mkdir "$@"
                """.formatted(arguments));
        try {
            node.sh("chmod +x " + wrapper);
            Outcome outcome =
                    fix.run().at("roll back", () -> startService(arguments)).one(plan);
            assertThat(outcome.state()).as(outcome.message()).isIn(State.REFUSED, State.ROLLED_BACK);
            node.sh("[ ! -e %s ]".formatted(wrapper));
            startService(arguments);
        } finally {
            node.sh("rm -f " + wrapper);
        }
    }

    @Test
    @Tag("exhaustive")
    void serviceStartsAfterAStopAtAnyStepOfTheSshdFixAndItsUndo() {
        stopAtEachStep(() -> fix.plan("", SSHD, node));
    }

    @Test
    @Tag("exhaustive")
    void serviceStartsAfterAStopAtAnyStepOfTheFirewallFixAndItsUndo() {
        stopAtEachStep(() -> {
            cluster.onEveryNode(one -> one.await("without rules", "! iptables-legacy -S INPUT | grep -q PVEFW"));
            return fix.plan("", "firewall.enabled", cluster.nodes().toArray(RealNode[]::new));
        });
    }

    private void stopAtEachStep(Supplier<Plan> planner) {
        RealFix.Run fixed = applied(planner.get());
        RealFix.Run undone = applied(fix.undo(fixed));
        Plan plan = planner.get();
        for (String step : numbered(fixed.steps)) {
            RealFix.Run run = fix.run();
            if (stoppedAt(step, run, plan) == State.APPLIED) {
                applied(fix.undo(run));
            }
        }
        fixed = applied(planner.get());
        for (String step : numbered(undone.steps)) {
            if (stoppedAt(step, fix.run(), fix.undo(fixed)) == State.APPLIED) {
                fixed = applied(planner.get());
            }
        }
    }

    private static List<String> numbered(List<String> steps) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            int times = Collections.frequency(steps.subList(0, i + 1), steps.get(i));
            names.add(steps.get(i) + (times == 1 ? "" : "/" + times));
        }
        return names;
    }

    private RealFix.Run applied(Plan plan) {
        RealFix.Run run = fix.run();
        Outcome outcome = run.one(plan);
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        return run;
    }

    /** The service stays stopped until the run has ended, or the rollback has done what it can without it. */
    private State stoppedAt(String step, RealFix.Run run, Plan plan) {
        NodeState before = NodeState.of(node);
        String local = "cat /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*";
        String original = node.exec(local).out();
        run.within(Duration.ofSeconds(step.equals("confirm") ? 60 : 30));
        run.at(step, () -> node.sh("systemctl stop pve-cluster && ! mountpoint -q /etc/pve"));
        run.at("roll back", () -> {
            node.exec("sh %s*/rollback".formatted(run.directory()));
            assertThat(node.exec(local).out()).as(step).isEqualTo(original);
            startService(step);
        });
        Outcome outcome = run.one(plan);
        String what = "stopped at '%s': %s %s".formatted(step, outcome.state(), outcome.message());
        assertThat(numbered(run.steps)).as(what).contains(step);
        startService(what);
        node.await("settled", "! pgrep -f 'holdfast/[^ *]+/rollback'");
        if (outcome.state() != State.APPLIED) {
            assertThat(outcome.state()).as(what).isIn(State.REFUSED, State.ROLLED_BACK);
            before.assertStillOn(node, what);
        }
        return outcome.state();
    }

    private void startService(String what) {
        NodeState.assertServicesCanStart(node, what);
        node.sh("systemctl reset-failed; systemctl start pve-cluster");
        node.await("writable", "mkdir /etc/pve/priv/test && rmdir /etc/pve/priv/test");
    }
}
