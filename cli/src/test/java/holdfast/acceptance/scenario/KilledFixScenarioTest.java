package holdfast.acceptance.scenario;

import static holdfast.acceptance.CleanUp.ADMINISTRATOR;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.ClusterState;
import holdfast.acceptance.Holdfast;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills the first fix of a new project. A scan and another fix follow at once, and then the resume that {@code status}
 * advises. That resume is killed at the next step, until one of them completes the hardening.
 */
@Tag("exhaustive")
final class KilledFixScenarioTest extends Scenario {

    /** The timer must outlast the commands that examine a pending change, also on a slow machine. */
    private static final String LONG_TIMER = "--confirm-timeout=1800";

    private final Map<String, Entry.Planned> plans = new HashMap<>();
    private final Set<String> killedAt = new LinkedHashSet<>();
    private final StringBuilder notices = new StringBuilder();

    @Test
    void firstFixKilledAtEachStepEndsHardened() throws JournalException {
        harden(_ -> true);

        assertThat(killedAt)
                .contains("ACCOUNT lock", "ACCOUNT confirm", "NODE write", "NODE reload", "NODE confirm")
                .contains("CLUSTER switch on", "CLUSTER log in anew", "CLUSTER confirm");
    }

    @Test
    void firstFixKilledAtThreeStepsEndsHardened() throws JournalException {
        Set<String> steps = Set.of("ACCOUNT check again", "NODE validate", "CLUSTER check again");

        harden(steps::contains);

        assertThat(killedAt).isEqualTo(steps);
    }

    private void harden(Predicate<String> isKilledAt) throws JournalException {
        killedAt.clear();
        notices.setLength(0);
        initialize();
        Holdfast.Running fix = holdfast.start("fix", "--yes", LONG_TIMER, HardeningScenarioTest.HARMLESS_FIXES);
        while (killAtNextStep(fix, isKilledAt)) {
            examinePendingChange();
            fix = holdfast.start("fix", "--yes", LONG_TIMER, "--resume", runThatStatusAdvises());
        }

        Invocation last = fix.finish();
        assertThat(last.code()).as(last.out() + last.err()).isIn(0, 1, 3);
        assertThat(notices + last.err()).contains("was verified and confirmed", "was rolled back");
        cluster.workspace().log("killed at: " + killedAt);
        assertHardened();
    }

    private void initialize() {
        cluster.assumeNoWatchdog();
        cleanUp.removeAdministrator(cluster.nodes());
        cleanUp.restoreFirewall();
        cleanUp.restoreAccess();
        holdfast.init(
                "--approve-access",
                "--admin-network=" + cluster.first().controllerAddress(),
                "--admin-user=" + ADMINISTRATOR,
                "--backup-to=none",
                "--update-channel=none",
                "--mail=none");
    }

    /** Returns false if the fix has ended by itself. */
    private boolean killAtNextStep(Holdfast.Running fix, Predicate<String> isKilledAt) throws JournalException {
        Set<String> earlierRuns = Set.copyOf(journals().ids());
        int before = killedAt.size();
        Await.within(
                Duration.ofMinutes(45),
                "the fix has reached a further step",
                () -> !fix.isAlive()
                        || currentStep(earlierRuns)
                                .filter(isKilledAt)
                                .filter(killedAt::add)
                                .isPresent());
        if (killedAt.size() == before) {
            return false;
        }
        notices.append(fix.kill().err());
        return true;
    }

    private JournalDirectory journals() {
        return new JournalDirectory(holdfast.files().directory().resolve("state/holdfast/runs"));
    }

    /** Names the step that a new run is at, with its stage. The health check comes twice. */
    private Optional<String> currentStep(Set<String> earlierRuns) {
        List<Entry.Step> steps = new ArrayList<>();
        try {
            for (String id : journals().ids()) {
                if (!earlierRuns.contains(id)) {
                    RecordedRun run = journals().read(id);
                    plans.putAll(run.planned());
                    run.entries().stream()
                            .filter(Entry.Step.class::isInstance)
                            .forEach(entry -> steps.add((Entry.Step) entry));
                }
            }
        } catch (JournalException _) {
            // The first line is not written yet.
            return Optional.empty();
        }
        if (steps.size() < 2 || steps.getLast().step().startsWith("examine")) {
            return Optional.empty();
        }
        Entry.Step step = steps.getLast();
        boolean isSecond = step.step().equals("health check")
                && steps.get(steps.size() - 2).step().equals("log in anew");
        return Optional.ofNullable(plans.get(step.target()))
                .map(plan -> Stage.of(plan) + " " + step.step() + (isSecond ? " again" : ""));
    }

    /** Returns the locks, each as the name of its node and the directory of its run. */
    private List<String> locks() {
        return cluster
                .fromEveryNode(node -> node.exec("sed -n 's/^run=/%s /p' /var/lib/holdfast/lock".formatted(node.name()))
                        .out()
                        .strip())
                .stream()
                .filter(lock -> !lock.isEmpty())
                .toList();
    }

    /** A step that was sent before the kill can still end the change, so the lock is read before and after. */
    private void examinePendingChange() {
        List<String> locks = locks();
        Invocation scan = holdfast.run("scan", "--format=json", "--checks=host.admin-account,sshd.*,firewall.enabled");
        if (locks.isEmpty() || !locks.equals(locks())) {
            return;
        }
        String node = locks.getFirst().split(" ")[0];
        String directory = locks.getFirst().split(" ")[1];
        String run = directory.replaceFirst("-(account|cluster)$", "");
        String check = directory.endsWith("-account")
                ? "host.admin-account"
                : directory.endsWith("-cluster") ? "firewall.enabled" : "sshd.root-login";
        assertThat(scan.with("unknown")).contains(node + " " + check);
        assertThat(scan.message(node, check)).contains(run);

        // A rollback that has begun continues on the node, and may end before another fix reads the lock.
        Node holder = cluster.nodes().stream()
                .filter(member -> member.name().equals(node))
                .findFirst()
                .orElseThrow();
        if (holder.has("/var/lib/holdfast/%s/outcome".formatted(directory))) {
            holder.await("the rollback has released the lock", "! test -e /var/lib/holdfast/lock");
            return;
        }

        String inventory = holdfast.files().read("project/fleet.yml");
        List<String> runs = runsOnNodes();
        Invocation other = holdfast.run("fix", "--yes", HardeningScenarioTest.HARMLESS_FIXES);
        assertThat(other.code()).as(other.out()).isIn(1, 3);
        assertThat(other.err()).contains(run, System.getProperty("user.name"));
        assertThat(runsOnNodes()).isEqualTo(runs);
        assertThat(holdfast.files().read("project/fleet.yml")).isEqualTo(inventory);
    }

    private List<String> runsOnNodes() {
        return cluster.fromEveryNode(node -> node.exec("ls /var/lib/holdfast").out());
    }

    private String runThatStatusAdvises() {
        String next = holdfast.runOffline("status", "--format=json")
                .json()
                .path("next")
                .asString();
        assertThat(next).contains("fix --resume ");
        return next.substring(next.lastIndexOf(' ') + 1);
    }

    private void assertHardened() {
        assertThat(locks()).isEmpty();
        assertThat(holdfast.files().read("project/fleet.yml")).contains("ansible_become");
        for (Node node : cluster.nodes()) {
            assertThat(client.logsIn(node, "root")).as("root's login").isFalse();
            assertThat(client.logsIn(node, ADMINISTRATOR)).isTrue();
            assertThat(client.connectsFromOutside(node, 8006)).isFalse();
            assertThat(node.sh("systemctl list-units --plain --no-legend 'holdfast-guard-*'"))
                    .isEmpty();
        }
        ClusterState hardened = ClusterState.withRuns(cluster);
        holdfast.expect(0, "fix", "--yes", "--checks=host.admin-account,sshd.*,pveproxy.*,firewall.enabled");
        assertThat(hardened.differencesTo(ClusterState.withRuns(cluster))).isEmpty();
    }
}
