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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults at each step of a fix, on a freshly installed three-node cluster. The node must end up either
 * unchanged or fully changed.
 */
@Tag("containers")
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FixFaultsTest {

    private static final String SSHD = "sshd.root-login,sshd.password-authentication";

    /**
     * The steps of an sshd fix on a cluster member, as displayed. The second health check is part of the verification.
     */
    private static final List<String> STEPS = List.of(
            "log in",
            "check quorum",
            "health check",
            "lock",
            "write",
            "validate",
            "evaluate the merged files",
            "arm the rollback timer",
            "reload",
            "re-run the checks",
            "verify a new login",
            "health check/2",
            "confirm");

    /** A timer fires when it loses its deadline. */
    private static final String FIRE_TIMER =
            "rm -f /var/lib/holdfast/@RUN@/deadline; while systemctl is-active --quiet holdfast-guard-@RUN@-1; do sleep 0.2; done";

    private RealCluster cluster;
    private RealFix fix;

    /** Plans for the two sshd fixes, by node. They stay valid as long as each test restores the node. */
    private final Map<String, Plan> plans = new ConcurrentHashMap<>();

    private final Map<String, NodeState> before = new ConcurrentHashMap<>();

    private final Set<RealCluster> planned = new HashSet<>();

    @TempDir
    private static Path work = Path.of("");

    @BeforeEach
    void start() {
        cluster = SharedCluster.fresh(Release.BOOKWORM);
        fix = new RealFix(cluster, work, 4);
        if (planned.add(cluster)) {
            planOnEveryNode();
        }
    }

    private void planOnEveryNode() {
        cluster.onEveryNode(node -> {
            before.put(node.name(), NodeState.of(node));
            plans.put(node.name(), fix.plan("", SSHD, node));
        });
    }

    private RealNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    private Plan plan(RealNode node) {
        Plan plan = Objects.requireNonNull(plans.get(node.name()));
        assertThat(plan.targets()).as("%s", plan.refusals()).hasSize(1);
        return plan;
    }

    /** Asserts that every byte is restored and that sshd uses it: root can log in with a key, as after installation. */
    private void assertUnchanged(RealNode node, String what) {
        before(node).assertStillOn(node, what);
        NodeState.assertServicesCanStart(node, what);
        assertThat(fix.canLogIn(node, "ops")).as(what).isTrue();
        assertThat(fix.canLogIn(node, "root")).as(what).isTrue();
    }

    private NodeState before(RealNode node) {
        return Objects.requireNonNull(before.get(node.name()));
    }

    /** Undoes a confirmed change using only the node's own script, as described in docs/reference/fixes.md. */
    private void undoOnNode(RealNode node, RealFix.Run run, String what) {
        assertThat(NodeState.leftovers(node)).as(what).isEmpty();
        assertThat(fix.canLogIn(node, "ops")).as(what).isTrue();
        assertThat(fix.canLogIn(node, "root")).as(what).isFalse();
        assertThat(node.sh("sh %s/rollback --anyway".formatted(run.directory())))
                .contains("@outcome undone");
        assertUnchanged(node, what + ", undone");
    }

    /** Gives the cases to the members in turn, because only one run at a time may change a cluster. */
    private void onTheMembers(List<String> cases, BiConsumer<RealNode, String> work) {
        List<RealNode> members = cluster.nodes();
        for (int index = 0; index < cases.size(); index++) {
            work.accept(members.get(index % members.size()), cases.get(index));
        }
    }

    @Test
    void stepsRunInOrderWithoutFaults() {
        RealFix.Run run = fix.run();
        Outcome outcome = run.one(plan(node(1)));
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        assertThat(run.steps)
                .isEqualTo(STEPS.stream().map(step -> step.replace("/2", "")).toList());
        undoOnNode(node(1), run, "no fault");
    }

    @Test
    void lostConnectionAtAnyStepLeavesNoPartialChange() {
        onTheMembers(STEPS, (node, step) -> {
            RealFix.Run run = fix.run();
            // Long enough to interrupt both the step and the rollback.
            run.at(
                    step,
                    () -> node.sh(
                            "(timeout 2 sh -c 'while :; do pkill -9 -f \"[s]shd: ops\"; sleep 0.1; done' >/dev/null 2>&1 &)"));
            Outcome outcome = run.one(plan(node));
            String what = "cut at '%s': %s %s".formatted(step, outcome.state(), outcome.message());
            node.await("no longer killing connections", "! pgrep -f '[w]hile :; do pkill'");
            settle(node, run);
            if (outcome.state() == State.APPLIED) {
                undoOnNode(node, run, what);
            } else {
                assertThat(outcome.state())
                        .as(what)
                        .isEqualTo(STEPS.indexOf(step) < 4 ? State.REFUSED : State.ROLLED_BACK);
                assertUnchanged(node, what);
            }
        });
    }

    @Test
    void responseLostWhileLockingLeavesNoLock() {
        RealNode node = node(1);
        RealFix.Run run = fix.run();
        // The script runs to completion after its connection is gone.
        run.at(
                "lock",
                () -> node.sh(
                        "(until [ -e %s/files ]; do sleep 0.01; done; pkill -9 -f '[s]shd: ops') >/dev/null 2>&1 &"
                                .formatted(run.directory())));
        Outcome outcome = run.one(plan(node));
        assertThat(outcome.state()).as(outcome.message()).isIn(State.ROLLED_BACK, State.REFUSED);
        assertUnchanged(node, outcome.message());
    }

    /** Triggers any pending rollback timer now instead of in several minutes. */
    private static void settle(RealNode node, RealFix.Run run) {
        // A rollback in progress stops the timers itself.
        awaitRollback(node, run);
        node.sh(FIRE_TIMER.replace("@RUN@", run.id));
        awaitRollback(node, run);
    }

    private static void awaitRollback(RealNode node, RealFix.Run run) {
        node.await("settled", "! pgrep -f 'holdfast/%s/[r]ollback'".formatted(run.id));
    }

    @Test
    void nodeRollsBackWhenControllerDiesAtAnyStep() {
        onTheMembers(STEPS, (node, step) -> {
            boolean armed = STEPS.indexOf(step) > STEPS.indexOf("arm the rollback timer");
            RealFix.Run run = fix.run().diesAt(step);
            if (armed) {
                run.within(RealFix.SHORT);
            }
            run.untilDeath(plan(node));
            String what = "dead at '%s'".formatted(step);
            if (STEPS.indexOf(step) < 4) {
                assertUnchanged(node, what);
                return;
            }
            assertThat(NodeState.leftovers(node))
                    .as(what)
                    .anyMatch(line -> line.startsWith("holdfast-guard-" + run.id))
                    .contains("/var/lib/holdfast/lock", "/etc/systemd/system/holdfast-rollback-" + run.id + ".service");
            if (armed) {
                node.await("rolled back automatically", "[ -e %s/restored ]".formatted(run.directory()));
            }
            settle(node, run);
            assertUnchanged(node, what);
        });
    }

    /**
     * A fault that is injected at a step.
     *
     * @param name description of the fault
     * @param step the step at whose start it is injected
     * @param fault a shell command to run on the node
     * @param cleanup the command that removes the fault after the run
     * @param words text that the outcome must contain
     */
    private record Fault(String name, String step, String fault, String cleanup, List<String> words) {}

    private static final String DROP_INS = "/etc/ssh/sshd_config.d";

    private static Fault fault(String name, String step, String fault, String cleanup, String... words) {
        return new Fault(name, step, fault, cleanup, List.of(words));
    }

    private static final List<Fault> FAULTS = List.of(
            fault(
                    "a broken line in another file",
                    "validate",
                    "echo 'Nonsense yes' >" + DROP_INS + "/zz-broken.conf",
                    "rm " + DROP_INS + "/zz-broken.conf",
                    "validate: ",
                    DROP_INS + "/zz-broken.conf",
                    "line 1",
                    "Nonsense"),
            fault(
                    "an earlier file that wins",
                    "evaluate the merged files",
                    "echo 'PermitRootLogin yes' >" + DROP_INS + "/00-a-first.conf",
                    "rm " + DROP_INS + "/00-a-first.conf",
                    "evaluate the merged files: ",
                    "sshd.root-login would still fail",
                    DROP_INS + "/00-a-first.conf:1"),
            fault(
                    "a broken line between validation and reload",
                    "reload",
                    "echo 'Nonsense yes' >" + DROP_INS + "/zz-broken.conf",
                    "rm -f " + DROP_INS + "/zz-broken.conf",
                    DROP_INS + "/zz-broken.conf",
                    "Nonsense"),
            fault(
                    "new connections are dropped",
                    "verify a new login",
                    "iptables-legacy -I INPUT -p tcp --dport 22 --syn -s @CONTROLLER@ -j DROP",
                    "iptables-legacy -D INPUT -p tcp --dport 22 --syn -s @CONTROLLER@ -j DROP",
                    "a new login on",
                    "failed"),
            fault(
                    "the keys are removed, and our file is edited",
                    "verify a new login",
                    "mv ~ops/.ssh/authorized_keys ~ops/.ssh/away; echo '# mine' >>" + DROP_INS
                            + "/00-holdfast-root-login.conf",
                    "mv ~ops/.ssh/away ~ops/.ssh/authorized_keys; grep -q '# mine' /var/lib/holdfast/@RUN@/files/*/superseded; rm /var/lib/holdfast/@RUN@/files/*/superseded",
                    "a new login on",
                    "permission denied"),
            fault(
                    "another key",
                    "verify a new login",
                    "cp -p ~ops/.ssh/authorized_keys ~ops/.ssh/away; sed -i 's/ AAAAC3/ AAAAC4/' ~ops/.ssh/authorized_keys",
                    "mv ~ops/.ssh/away ~ops/.ssh/authorized_keys",
                    "a new login on",
                    "permission denied"),
            fault(
                    "members reject outbound SSH",
                    "health check/2",
                    "iptables-legacy -I OUTPUT -p tcp --dport 22 --syn -j REJECT --reject-with tcp-reset",
                    "iptables-legacy -D OUTPUT -p tcp --dport 22 --syn -j REJECT --reject-with tcp-reset",
                    "root login between",
                    "no longer works"),
            fault(
                    "members reject inbound SSH",
                    "health check/2",
                    "iptables-legacy -I INPUT -p tcp --dport 22 --syn ! -s @CONTROLLER@ -j REJECT --reject-with tcp-reset",
                    "iptables-legacy -D INPUT -p tcp --dport 22 --syn ! -s @CONTROLLER@ -j REJECT --reject-with tcp-reset",
                    "root login between",
                    "no longer works"),
            fault(
                    "verification outlasts the rollback timer",
                    "confirm",
                    FIRE_TIMER,
                    ":",
                    "confirm: ",
                    "the rollback timer expired and the node has rolled back"));

    @Test
    void everyFailureIsRolledBackAndReported() {
        FAULTS.forEach(fault -> assertRolledBack(node(1), fault));
    }

    private void assertRolledBack(RealNode node, Fault fault) {
        RealFix.Run run = fix.run();
        if (fault.fault().startsWith("iptables")) {
            // An unresponsive node is retried until shortly before the timer expires.
            run.within(RealFix.SHORT);
        }
        run.at(fault.step(), () -> node.sh("set -e; " + filled(fault.fault(), run)));
        Outcome outcome;
        try {
            outcome = run.one(plan(node));
        } finally {
            node.sh("set -e; " + filled(fault.cleanup(), run));
        }
        String what = "%s: %s %s".formatted(fault.name(), outcome.state(), outcome.message());
        // These faults block a login until the cleanup, so the rollback cannot restore it.
        boolean endsLogin = List.of("verify a new login", "health check/2").contains(fault.step());
        assertThat(outcome.state()).as(what).isEqualTo(endsLogin ? State.UNCONFIRMED : State.ROLLED_BACK);
        assertThat(outcome.lostAccess().isPresent()).as(what).isEqualTo(endsLogin);
        assertThat(outcome.message()).contains(fault.words());
        assertUnchanged(node, what);
    }

    private String filled(String command, RealFix.Run run) {
        return command.replace("@RUN@", run.id).replace("@CONTROLLER@", cluster.controller());
    }

    @Test
    void lockedOutBreakGlassUserTriggersRollback() {
        RealNode node = node(2);
        RealFix.Run run =
                fix.run().at("verify a new login", () -> node.sh("mv ~noisy/.ssh/authorized_keys ~noisy/away"));
        Outcome outcome;
        try {
            outcome = run.one(fix.plan("sshd: { break_glass: [ops, noisy] }", SSHD, node));
        } finally {
            node.sh("mv ~noisy/away ~noisy/.ssh/authorized_keys");
        }
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.UNCONFIRMED);
        assertThat(outcome.lostAccess().orElseThrow().losses())
                .singleElement()
                .asString()
                .contains("noisy");
        assertUnchanged(node, outcome.message());
    }

    @Test
    void unreachableNodeRollsBackAutomatically() {
        RealNode node = node(3);
        String drop = "INPUT -p tcp --dport 22 -s %s -j DROP".formatted(cluster.controller());
        RealFix.Run run =
                fix.run().within(RealFix.SHORT).at("verify a new login", () -> node.sh("iptables-legacy -I " + drop));
        Outcome outcome;
        try {
            outcome = run.one(plan(node));
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.UNCONFIRMED);
            assertThat(outcome.message()).contains("timer");
            assertThat(outcome.lostAccess()).isEmpty();
            before(node).assertStillOn(node, outcome.message());
        } finally {
            node.sh("iptables-legacy -D " + drop);
        }
        assertUnchanged(node, outcome.message());
    }

    // ------------------------------------------------------------------ full disk

    /** Only small dedicated file systems are filled, never the machine's own. */
    private static void mount(RealNode node, String directory, int kilobytes) {
        node.sh(
                "set -e; d=%1$s; mkdir -p -m 0700 $d; m=$(stat -c %%a $d); t=$(mktemp -d); cp -a $d/. $t/; mount -t tmpfs -o size=%2$dk,mode=$m none $d; cp -a $t/. $d/; rm -rf $t"
                        .formatted(directory, kilobytes));
    }

    private static void unmount(RealNode node, String directory) {
        node.sh("umount -l " + directory);
    }

    private static void fill(RealNode node, String directory) {
        node.exec("dd if=/dev/zero of=%s/fill bs=4k 2>/dev/null".formatted(directory));
    }

    @Test
    void fullStateDirectoryLeavesNoPartialChange() {
        onTheMembers(
                List.of("log in", "write", "validate", "arm the rollback timer", "reload", "confirm"), (node, step) -> {
                    String base = "/var/lib/holdfast";
                    RealFix.Run run = fix.run().at(step, () -> fill(node, base));
                    Outcome outcome;
                    String what;
                    mount(node, base, 2048);
                    try {
                        outcome = run.one(plan(node));
                        what = "no space at '%s': %s %s".formatted(step, outcome.state(), outcome.message());
                        node.sh("rm " + base + "/fill");
                        if (outcome.state() == State.APPLIED) {
                            undoOnNode(node, run, what);
                        } else {
                            assertThat(outcome.state())
                                    .as(what)
                                    .isEqualTo(step.equals("log in") ? State.REFUSED : State.ROLLED_BACK);
                            assertThat(outcome.message()).contains("full");
                            assertUnchanged(node, what);
                        }
                    } finally {
                        unmount(node, base);
                    }
                    assertUnchanged(node, what);
                });
    }

    @Test
    void fullTargetDirectoryTriggersRollback() {
        RealNode node = node(1);
        mount(node, DROP_INS, 64);
        try {
            RealFix.Run run = fix.run().at("write", () -> fill(node, DROP_INS));
            Outcome outcome = run.one(plan(node));
            node.sh("rm " + DROP_INS + "/fill");
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
            assertThat(outcome.message()).contains("write: ", "full");
            assertUnchanged(node, outcome.message());
        } finally {
            unmount(node, DROP_INS);
        }
    }

    @Test
    void rollbackNeedsNoSpaceInTargetDirectory() {
        RealNode node = node(2);
        mount(node, "/etc/ssh", 1024);
        try {
            // With two settings before the Include, the main file is edited too and must be restored.
            node.sh(
                    "sed -i '/^Include/d' /etc/ssh/sshd_config; printf '\\nInclude /etc/ssh/sshd_config.d/*.conf\\n' >>/etc/ssh/sshd_config; chmod 0640 /etc/ssh/sshd_config; systemctl reload ssh && sleep 0.5");
            NodeState moved = NodeState.of(node);
            Plan plan = fix.plan("", SSHD, node);
            RealFix.Run run = fix.run().at("verify a new login", () -> {
                fill(node, "/etc/ssh");
                node.sh("mv ~ops/.ssh/authorized_keys ~ops/.ssh/away");
            });
            run.at("roll back", () -> node.sh("mv ~ops/.ssh/away ~ops/.ssh/authorized_keys"));
            Outcome outcome = run.one(plan);
            node.sh("rm /etc/ssh/fill");
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
            moved.assertStillOn(node, outcome.message());
        } finally {
            unmount(node, "/etc/ssh");
            node.sh("systemctl reload ssh && sleep 0.5");
        }
        assertUnchanged(node, "unmounted");
    }

    // ------------------------------------------------------------------ reboot

    @Test
    void rebootDuringFixTriggersRollback() {
        RealNode node = node(3);
        for (String step : List.of("validate", "verify a new login")) {
            RealFix.Run run = fix.run().at(step, node::reboot);
            Outcome outcome = run.one(plan(node));
            String what = "rebooted at '%s': %s %s".formatted(step, outcome.state(), outcome.message());
            assertThat(outcome.state()).as(what).isEqualTo(State.ROLLED_BACK);
            // The boot-time unit may still be waiting for the rollback that the controller started.
            awaitRollback(node, run);
            assertUnchanged(node, what);
            cluster.onEveryNode(RealNode::awaitQuorate);
        }
        RealFix.Run run = fix.run().at("confirm", () -> {
            node.reboot();
            throw new RealFix.ControllerCrash();
        });
        run.untilDeath(plan(node));
        node.await("rolled back automatically", "[ -e %s/restored ]".formatted(run.directory()));
        settle(node, run);
        assertUnchanged(node, "rebooted at 'confirm', with the controller dead");
        cluster.onEveryNode(RealNode::awaitQuorate);
    }

    @Test
    void rebootDoesNotRollBackChangeConfirmedByLaterRun() {
        RealNode node = node(2);
        // /etc becomes read-only during a fix, so its boot-time rollback unit is left behind.
        RealFix.Run broken =
                fix.run().at("write", () -> node.sh("mount --rbind /etc /etc && mount -o remount,bind,ro /etc"));
        Outcome outcome;
        try {
            outcome = broken.one(plan(node));
        } finally {
            node.sh("umount -l /etc");
        }
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
        assertThat(broken.notes).anyMatch(note -> note.contains("could not be removed"));
        assertThat(NodeState.leftovers(node)).isNotEmpty();

        RealFix.Run confirmed = fix.run();
        outcome = confirmed.one(plan(node));
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        assertThat(confirmed.notes)
                .anyMatch(note -> note.contains(
                        "removed the boot-time rollback unit that run %s left enabled".formatted(broken.id)));
        NodeState complete = NodeState.of(node);
        node.reboot();
        complete.assertStillOn(node, "rebooted");
        assertThat(node.sh("sh %s/rollback".formatted(broken.directory()))).contains("nothing was rolled back");
        complete.assertStillOn(node, "rolled back manually");
        cluster.onEveryNode(RealNode::awaitQuorate);
        undoOnNode(node, confirmed, "rebooted");
    }

    // ------------------------------------------------------------------ firewall daemon

    /** The rollback reloads the daemon a second time, just before or while it re-executes itself. */
    @Test
    void firewallSurvivesRollbackRightAfterReload() {
        RealNode node = node(1);
        Plan plan = fix.plan("", "firewall.enabled", node(1), node(2), node(3));
        assertThat(plan.targets()).as("%s", plan.refusals()).hasSize(1);
        Map<String, Runnable> hooks = Map.of(
                "re-run the checks",
                () -> Thread.currentThread().interrupt(),
                "reload",
                () -> node.sh(
                        "kill -STOP $(pidof pmxcfs); (sleep 18; kill -CONT $(pidof pmxcfs)) >/dev/null 2>&1 & sleep 3"));
        hooks.forEach((step, hook) -> {
            // The timer expires while the file system is frozen.
            Outcome outcome =
                    fix.run().within(Duration.ofSeconds(12)).at(step, hook).one(plan);
            String what = "at '%s': %s %s".formatted(step, outcome.state(), outcome.message());
            assertThat(outcome.state()).as(what).isEqualTo(State.ROLLED_BACK);
            assertThat(node.exec("systemctl is-active pve-firewall").out())
                    .as(what)
                    .isEqualTo("active\n");
            cluster.onEveryNode(one -> one.await("without rules", "! iptables-legacy -S INPUT | grep -q PVEFW"));
            assertUnchanged(node, what);
        });
    }

    // ------------------------------------------------------------------ lock

    @Test
    void secondRunReportsLockHolderAndLockAge() {
        RealNode node = node(1);
        AtomicReference<Outcome> second = new AtomicReference<>();
        RealFix.Run run = fix.run();
        run.at("verify a new login", () -> second.set(fix.run().one(plan(node))));
        Outcome first = run.one(plan(node));
        assertThat(first.state()).as(first.message()).isEqualTo(State.APPLIED);
        Outcome refused = Objects.requireNonNull(second.get());
        assertThat(refused.state()).as(refused.message()).isEqualTo(State.REFUSED);
        assertThat(refused.message()).contains(run.id, "tester", "desk");
        undoOnNode(node, run, "two runs");
    }

    @Test
    void lockOfRunThatDiedBeforeAnyChangeIsTakenOver() {
        RealNode node = node(2);
        RealFix.Run dead = fix.run().diesAt("write");
        dead.untilDeath(plan(node));
        stopRollbackTimer(node, dead);
        RealFix.Run soon = fix.run();
        assertThat(soon.one(plan(node)).message()).contains(dead.id);
        node.sh("touch -d '2 minutes ago' /var/lib/holdfast/lock");
        RealFix.Run later = fix.run();
        Outcome outcome = later.one(plan(node));
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        assertThat(later.notes)
                .anyMatch(
                        note -> note.contains("run " + dead.id + ", which was interrupted before it changed anything"));
        // The rollback script also removes the dead run's boot-time unit.
        node.sh("sh %s/rollback".formatted(dead.directory()));
        undoOnNode(node, later, "taken over");
    }

    private static void stopRollbackTimer(RealNode node, RealFix.Run run) {
        node.sh("systemctl stop 'holdfast-guard-%s-*'".formatted(run.id));
    }

    @Test
    void staleLockOfInterruptedRunIsExplained() {
        RealNode node = node(3);
        RealFix.Run dead = fix.run().diesAt("verify a new login");
        dead.untilDeath(plan(node));
        stopRollbackTimer(node, dead);
        Outcome refused = fix.run().one(plan(node));
        assertThat(refused.state()).as(refused.message()).isEqualTo(State.REFUSED);
        assertThat(refused.message())
                .contains("tester", "desk", "holdfast undo " + dead.id, "sh %s/rollback".formatted(dead.directory()));
        // Follow the advice in the message.
        assertThat(node.sh("sh %s/rollback".formatted(dead.directory()))).contains("@outcome undone");
        assertUnchanged(node, "rolled back manually");
    }

    @Test
    void interruptedRunIsUndoneByItsRollbackScript() {
        RealNode node = node(2);
        RealFix.Run dead = fix.run().diesAt("verify a new login");
        dead.untilDeath(plan(node));
        stopRollbackTimer(node, dead);
        Plan undo = fix.undo(dead);
        assertThat(undo.refusals()).isEmpty();
        assertThat(undo.changing()).hasSize(1);
        Outcome outcome = fix.run().one(undo);
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        assertUnchanged(node, "undone");
        assertThat(fix.undo(dead).changing()).isEmpty();
    }

    @Test
    void lockOfFinishedRunIsTakenOver() {
        RealNode node = node(1);
        RealFix.Run ended = fix.run();
        assertThat(ended.one(plan(node)).state()).isEqualTo(State.APPLIED);
        // sshd briefly refuses connections during a reload.
        node.sh("sh %1$s/rollback --anyway && ln %1$s/holder /var/lib/holdfast/lock && sleep 1"
                .formatted(ended.directory()));
        RealFix.Run next = fix.run();
        Outcome outcome = next.one(plan(node));
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        assertThat(next.notes).anyMatch(note -> note.contains("took over the stale lock of finished run " + ended.id));
        undoOnNode(node, next, "ended");
    }

    // ------------------------------------------------------------------ without timers

    @Test
    void shellTimerReplacesMissingSystemdTimer() {
        RealNode node = node(2);
        node.sh("chmod -x /usr/bin/systemd-run");
        try {
            RealFix.Run run = fix.run();
            Outcome outcome = run.one(plan(node));
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
            undoOnNode(node, run, "applied");

            Plan plan = plan(node);
            RealFix.Run dead = fix.run().within(RealFix.SHORT).diesAt("verify a new login");
            dead.untilDeath(plan);
            // Must run immediately: the lock exists only until the node has rolled back.
            assertThat(fix.run().one(plan).message()).contains(dead.id);
            assertThat(NodeState.leftovers(node))
                    .contains(dead.directory() + "/guard.1.pid")
                    .noneMatch(line -> line.startsWith("holdfast-guard-"));
            node.await("rolled back automatically", "[ -e %s/restored ]".formatted(dead.directory()));
            settle(node, dead);
            assertUnchanged(node, "dead");
        } finally {
            node.sh("chmod +x /usr/bin/systemd-run");
        }
    }

    // ------------------------------------------------------------------ quorum and concurrent edits

    @Test
    void fixIsRefusedWithoutQuorum() {
        try {
            node(2).stopCorosync();
            node(3).stopCorosync();
            node(1).awaitNotQuorate();
            Outcome outcome = fix.run().one(plan(node(1)));
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.REFUSED);
            assertThat(outcome.message()).contains("quorum");
        } finally {
            quorate();
        }
        assertUnchanged(node(1), "without quorum");
    }

    private void quorate() {
        node(2).startCorosync();
        node(3).startCorosync();
        cluster.onEveryNode(RealNode::awaitQuorate);
    }

    @Test
    void memberStoppingBetweenTwoNodesAbortsRollout() {
        Plan complete = fix.plan("", SSHD, node(1), node(2), node(3));
        RealFix.Run run = fix.run().at("log in/2", () -> {
            node(3).stopCorosync();
            node(2).await("two of three", "corosync-quorumtool -s | grep -q 'Total votes: *2'");
        });
        List<Outcome> outcomes;
        try {
            outcomes = run.apply(complete);
        } finally {
            quorate();
        }
        assertThat(outcomes)
                .extracting(Outcome::state)
                .as("%s", outcomes.stream().map(Outcome::message).toList())
                .containsExactly(State.APPLIED, State.REFUSED, State.NOT_TOUCHED);
        assertThat(outcomes.get(1).message()).contains("quorum");
        undoOnNode(node(1), run, "the first");
        assertUnchanged(node(2), "the second");
        assertUnchanged(node(3), "the third");
    }

    @Test
    void fileModifiedSincePlanStopsFix() {
        RealNode node = node(1);
        String file = DROP_INS + "/00-holdfast-root-login.conf";
        node.writeFile(file, "# edited manually\n");
        NodeState edited = NodeState.of(node);
        try {
            Outcome outcome = fix.run().one(plan(node));
            assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.REFUSED);
            assertThat(outcome.message()).contains(file + " has been modified since the plan was created");
            edited.assertStillOn(node, outcome.message());
        } finally {
            node.sh("rm " + file);
        }
        // The same, between locking and writing.
        RealFix.Run run = fix.run().at("write", () -> node.writeFile(file, "# edited manually\n"));
        Outcome outcome = run.one(plan(node));
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
        assertThat(outcome.message()).contains(file + " has been modified since the plan was created");
        edited.assertStillOn(node, outcome.message());
        node.sh("rm " + file);
        assertUnchanged(node, "without it");
    }
}
