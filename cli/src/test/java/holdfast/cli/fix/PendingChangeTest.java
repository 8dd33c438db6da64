package holdfast.cli.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RunOutcome;
import holdfast.remote.node.Command;
import holdfast.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the commands do while a change of a fix is neither confirmed nor rolled back. */
@Tag("integration")
@SuppressWarnings("NullAway.Init")
final class PendingChangeTest {

    private static final String LOCK = "/var/lib/holdfast/lock";
    private static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";
    private static final String FIX = "fix --yes --confirm-timeout 900 ";
    private static final String TRIES = "--checks sshd.max-auth-tries ";

    private SimulatedCluster cluster;
    private Program program;
    private String login = "-u ops -b";

    private void start(int size, String policy) throws IOException {
        TokenNodes.assumePerl();
        cluster = TokenNodes.start(size);
        program = Program.of(cluster);
        usePolicy(policy);
    }

    private void usePolicy(String yaml) throws IOException {
        Files.writeString(file("policy.yml"), yaml);
    }

    private Path file(String name) {
        return cluster.directory().resolve(name);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Invocation run(Program with, String line) {
        String options = "%s -i %s -F %s --policy %s %s"
                .formatted(line, cluster.inventory(), cluster.sshConfig(), file("policy.yml"), login);
        return with.runWithColumns(4000, options.strip().split(" +"));
    }

    private Invocation expect(int code, String line) {
        Invocation run = run(program, line);
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    /** Returns a program that runs the action once, just before it sends this call of {@code steps.sh}. */
    private Program before(String call, Runnable action) {
        return before(call, () -> true, action);
    }

    private Program before(String call, BooleanSupplier condition, Runnable action) {
        AtomicBoolean isDone = new AtomicBoolean();
        return program.intercepting((_, arguments) -> {
            boolean isDue = !arguments.isEmpty()
                    && arguments.getFirst() instanceof Command command
                    && command.input().stream()
                            .flatMap(part -> new String(part, UTF_8).lines())
                            .anyMatch(line -> line.equals(call) || line.startsWith(call + " '"));
            if (isDue && condition.getAsBoolean() && !isDone.getAndSet(true)) {
                action.run();
            }
            return Optional.empty();
        });
    }

    /** Ends a fix without any clean-up, and returns its ID. */
    private String killBefore(String call, String options) throws JournalException {
        return killBefore(call, () -> true, options);
    }

    private String killBefore(String call, BooleanSupplier condition, String options) throws JournalException {
        Program dying = before(call, condition, () -> {
            throw new RealFix.ControllerCrash();
        });
        try {
            run(dying, FIX + options);
        } catch (RealFix.ControllerCrash _) {
            // This is the kill.
        }
        assertThat(cluster.nodes()).anyMatch(node -> node.has(LOCK));
        return FixBench.newest(cluster).id();
    }

    private static void fireTimer(SimulatedNode node, String directory) {
        node.file("/var/lib/holdfast/%s/deadline".formatted(directory), "0 0\n");
        Await.within(Duration.ofMinutes(1), "the node has rolled back", () -> !node.has(LOCK));
    }

    @Test
    void otherRunsTakeNoUnconfirmedChangeForAResult() throws Exception {
        start(3, "sshd: { max_auth_tries: 3 }");
        String dead = killBefore("confirm", TRIES + "-l pve1");

        Invocation scan = expect(3, "scan --format json --checks sshd.max-auth-tries,time.skew -l pve1");
        assertThat(scan.with("unknown")).containsExactly("pve1 sshd.max-auth-tries");
        assertThat(scan.message("pve1", "sshd.max-auth-tries")).contains(dead, " UTC");
        assertThat(expect(3, "firewall can 203.0.113.9 22 -l pve1").out()).contains(dead);
        assertThat(program.run("approve", "last", "--why", "test").code()).isEqualTo(2);
        assertThat(expect(2, "waive sshd.max-auth-tries --why test --until 30d").err())
                .contains(dead);

        // The other members learn of the change from its announcement.
        Invocation other = expect(1, FIX + TRIES + "-l pve2");
        assertThat(other.err()).contains(dead, System.getProperty("user.name"), " UTC");
        assertThat(cluster.node(2).has(DROP_IN)).isFalse();
        expect(1, "fix --check --detailed-exitcode --checks time.skew -l pve2");

        fireTimer(cluster.node(1), dead);
        assertThat(cluster.node(1).has(DROP_IN)).isFalse();
        expect(0, FIX + TRIES + "-l pve2");
    }

    @Test
    void resumeVerifiesAndConfirmsAWrittenChange() throws Exception {
        start(1, "sshd: { max_auth_tries: 3 }");
        run(program, "scan --checks config.drift");
        assertThat(program.run("approve", "last", "--why", "test").code()).isZero();
        String dead = killBefore("confirm", TRIES);
        expect(3, FIX + TRIES);
        assertThat(program.run("status").out()).contains("fix --resume " + dead);

        assertThat(expect(0, FIX + "--resume " + dead).err()).contains("undo " + dead);

        assertThat(FixBench.newest(cluster).outcome()).isEqualTo(RunOutcome.APPLIED);
        expect(0, "scan --checks config.drift");
        SimulatedNode node = cluster.node(1);
        assertThat(node.read("/var/lib/holdfast/%s/outcome".formatted(dead))).isEqualTo("confirmed\n");
        assertThat(node.has(LOCK)).isFalse();
        assertThat(program.run("status").out()).doesNotContain(dead);
        expect(0, "undo last --yes");
        assertThat(node.has(DROP_IN)).isFalse();
    }

    @Test
    void resumeRollsBackAChangeThatWasEditedAndAppliesItAgain() throws Exception {
        start(1, "sshd: { max_auth_tries: 3 }");
        String dead = killBefore("confirm", TRIES);
        cluster.node(1).file(DROP_IN, "MaxAuthTries 2\n");

        expect(0, FIX + "--resume " + dead);

        assertThat(cluster.node(1).read("/var/lib/holdfast/%s/outcome".formatted(dead)))
                .isEqualTo("undone\n");
        assertThat(cluster.node(1).read(DROP_IN)).contains("MaxAuthTries 3");
    }

    @Test
    @Tag("exhaustive")
    void resumeRollsBackAChangeThatHasBrokenALoginBetweenMembers() throws Exception {
        start(3, "sshd: { max_auth_tries: 3 }");
        String dead = killBefore("confirm", TRIES + "-l pve1");
        cluster.node(1).file("/state/ssh-192.0.2.12.while", DROP_IN);

        expect(4, FIX + "--resume " + dead);

        assertThat(cluster.node(1).read("/var/lib/holdfast/%s/outcome".formatted(dead)))
                .isEqualTo("undone\n");
        assertThat(cluster.node(1).has(DROP_IN)).isFalse();
    }

    @Test
    void inventoryIsSwitchedOnlyToAConfirmedAccount() throws Exception {
        start(1, "");
        login = "";
        usePolicy("host: { admins: [{ name: ann, keys: ['%s'] }] }".formatted(AdminAccountFixTest.loginKey(cluster)));
        String inventory = Files.readString(cluster.inventory());
        String dead = killBefore("confirm", "--checks host.admin-account");

        expect(3, FIX + "--checks host.admin-account");
        assertThat(cluster.inventory()).hasContent(inventory);

        expect(0, FIX + "--resume " + dead);
        assertThat(cluster.inventory()).content().contains("ansible_user: ann");
        String directory = "/var/lib/holdfast/%s-account/".formatted(dead);
        assertThat(cluster.node(1).read(directory + "outcome")).isEqualTo("confirmed\n");
        assertThat(cluster.node(1).read(directory + "access")).contains("account ann");
    }

    @Test
    @Tag("exhaustive")
    void whatAKilledRunHasConfirmedIsNoDriftAndIsNotUndoneWhileItsChangeIsPending() throws Exception {
        start(3, "");
        login = "";
        usePolicy("host: { admins: [{ name: ann, keys: ['%s'] }] }\nsshd: { max_auth_tries: 3 }"
                .formatted(AdminAccountFixTest.loginKey(cluster)));
        run(program, "scan --checks config.drift");
        assertThat(program.run("approve", "last", "--why", "test").code()).isZero();
        String dead = killBefore(
                "confirm", () -> cluster.node(2).has(DROP_IN), "--checks host.admin-account,sshd.max-auth-tries");
        String inventory = Files.readString(cluster.inventory());

        assertThat(expect(1, "undo --yes " + dead).out()).contains("unconfirmed change");
        assertThat(cluster.inventory()).hasContent(inventory);

        expect(0, FIX + "--resume " + dead);
        expect(0, "scan --checks config.drift");
    }

    @Test
    void runningFixIsShownAsRunningAndIsNotResumed() throws Exception {
        start(1, "sshd: { max_auth_tries: 3 }");
        List<Invocation> meanwhile = new ArrayList<>();
        Program paused = before("confirm", () -> {
            Invocation status = program.run("status", "--format", "json");
            String id = status.json().at("/unfinished/0/run").asString();
            meanwhile.add(status);
            meanwhile.add(run(program, FIX + "--resume " + id));
        });

        assertThat(run(paused, FIX + TRIES).code()).isZero();

        assertThat(meanwhile.getFirst().json().at("/unfinished/0/state").asString())
                .isEqualTo("running");
        assertThat(meanwhile.getFirst().out()).doesNotContain("--resume");
        assertThat(meanwhile.getLast().code()).isEqualTo(2);
    }

    @Test
    @Tag("exhaustive")
    void runThatStartsMeanwhileOnAnotherMemberIsSeenAfterTheLock() throws Exception {
        start(3, "sshd: { max_auth_tries: 3 }");
        List<String> other = new ArrayList<>();
        Program overtaken = before("unless_sealed_abandon", () -> {
            try {
                other.add(killBefore("confirm", TRIES + "-l pve2"));
            } catch (JournalException e) {
                throw new AssertionError(e);
            }
        });

        Invocation refused = run(overtaken, FIX + TRIES + "-l pve1");

        assertThat(refused.code()).as(refused.out()).isEqualTo(1);
        assertThat(refused.out()).contains(other.getFirst());
        assertThat(cluster.node(1).has(LOCK)).isFalse();
        assertThat(cluster.node(1).has(DROP_IN)).isFalse();
    }

    @Test
    @Tag("exhaustive")
    void accessEndsOnTheOtherMembers() throws Exception {
        start(3, "");
        String admins =
                "sshd: { max_auth_tries: 3, break_glass: [ops] }\nhost: { admins: [{ name: bob, keys: ['%s'] }] }";
        String keys = "/home/bob/.ssh/authorized_keys";
        usePolicy(admins.formatted(Team.key(1).text() + "', '" + Team.key(2).text()));
        cluster.share("/etc/pve/user.cfg", "user:root@pam:1:0::::::\nuser:ann@pve:1:0::::::\n");
        expect(0, FIX + "--checks host.admin-account");
        killBefore("confirm", TRIES + "-l pve1");
        usePolicy(admins.formatted(Team.key(2).text()));

        expect(3, FIX + "--checks host.admin-account,sshd.max-auth-tries");
        run(program, "access offboard ann@pve --reviewed --yes");

        assertThat(cluster.node(1).read(keys)).contains("key1");
        for (SimulatedNode member : cluster.nodes().subList(1, 3)) {
            assertThat(member.read(keys)).contains("key2").doesNotContain("key1");
            assertThat(member.has(DROP_IN)).isFalse();
            assertThat(member.read("/etc/pve/user.cfg")).contains("user:ann@pve:0:");
        }
    }

    @Test
    @Tag("exhaustive")
    void sharedKeyOfRootIsRemovedThroughAnotherMember() throws Exception {
        start(3, "sshd: { max_auth_tries: 3 }");
        String keys = "/etc/pve/priv/authorized_keys";
        cluster.share(keys, Team.key(1).text() + "\n" + Team.key(2).text() + "\n");
        cluster.nodes().forEach(SimulatedNode::linkRootKeys);
        killBefore("confirm", TRIES + "-l pve1");
        usePolicy("sshd: { break_glass: [ops], authorized_keys: ['%s'] }"
                .formatted(Team.key(2).fingerprint()));

        Invocation fix = expect(3, FIX + "--checks sshd.authorized-keys");

        assertThat(cluster.node(2).read(keys)).as(fix.out()).contains("key2").doesNotContain("key1");
        assertThat(cluster.node(1).has(LOCK)).isTrue();
    }

    @Test
    void rollbackThatTheNodeCompletesLateIsReportedAsComplete() throws Exception {
        start(1, "sshd: { max_auth_tries: 3 }");
        SimulatedNode node = cluster.node(1);
        Map<String, String> scripts = new ConcurrentHashMap<>();
        Program failing = before("confirm", () -> {
            String directory = node.read(LOCK).replaceFirst("(?s).*\nrun=(\\S+).*", "$1");
            String script = "/var/lib/holdfast/%s/rollback".formatted(directory);
            scripts.put(directory, node.read(script));
            node.file(script, "echo '@undo-error too slow'; exit 1\n");
        });
        // The next login is that of the test after the last attempt.
        Program late = failing.intercepting((method, _) -> {
            if (method.startsWith("open") && node.has(LOCK)) {
                scripts.forEach((directory, script) ->
                        fireTimer(node.file("/var/lib/holdfast/%s/rollback".formatted(directory), script), directory));
            }
            return Optional.empty();
        });

        Invocation fix = run(late, FIX + TRIES);

        assertThat(fix.code()).as(fix.out()).isEqualTo(4);
        assertThat(node.has(DROP_IN)).isFalse();
    }

    @Test
    void baselineFileAcceptsNothingOfAPendingChange() throws Exception {
        start(1, "sshd: { max_auth_tries: 3 }");
        String scan = "scan --checks sshd.max-auth-tries,config.drift --propose-baseline ";
        run(program, scan + file("baseline.yml"));
        killBefore("confirm", TRIES);

        run(program, scan + file("proposed.yml") + " --baseline " + file("baseline.yml"));

        assertThat(file("proposed.yml")).hasSameTextualContentAs(file("baseline.yml"));
    }
}
