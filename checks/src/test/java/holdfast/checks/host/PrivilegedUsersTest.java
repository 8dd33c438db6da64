package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.checks.Queries;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrivilegedUsersTest {

    /** An account line, followed by its sudo rules, each after a "|". */
    private static final String ROOT = "root;0;/bin/bash;set;0;0;1;;;;-1";

    private static final String OPS = "ops;1000;/bin/bash;locked;0;0;0;;;;-1|root;-;shell;ALL";
    private static final String ANNA = "anna;1001;/bin/bash;set;0;0;0;;;;20800|root;anna;shell;ALL";
    private static final String USER = "eve;1002;/bin/bash;set;0;0;0;;;;-1|";

    private static FakeSource source(int exit, String... accounts) {
        List<String> lines = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<String> rules = new ArrayList<>();
        for (String account : accounts) {
            List<String> parts = List.of(account.replace(';', '\t').split("\\|"));
            lines.add(parts.getFirst());
            names.add(account.split(";")[0]);
            parts.stream().skip(1).forEach(rule -> rules.add(names.getLast() + "\t" + rule));
        }
        return new FakeSource()
                .outputs(
                        "accounts",
                        section("silent", "")
                                + section("pam", "")
                                + section("nologin", "")
                                + section("accounts", String.join("\n", lines), exit)
                                + finished())
                .outputs(
                        "accounts.sudo",
                        section("answered", String.join(" ", names))
                                + section("rules", String.join("\n", rules))
                                + finished());
    }

    private static CheckBench on(String... accounts) {
        return managing("", accounts);
    }

    @Test
    void rootLoginUserAndApprovedUsersPass() {
        on(ROOT, OPS).passes("accounts with root access: root, ops").neverPassesUnread();
        on(ROOT, OPS, ANNA).under("host: { root_users: [anna] }").passesThoughUnread("anna");
        on(ROOT, OPS, ANNA).under("sshd: { break_glass: [anna] }").passes();
    }

    @Test
    void fixIsRefusedWithoutApprovedUsers() {
        on(ROOT, OPS, ANNA)
                .failsAs(Severity.MEDIUM, "anna can become root with sudo")
                .refusesToFix("the policy does not list the accounts that are allowed to become root")
                .advising("policy add host.root_users anna");
    }

    private static CheckBench managing(String name, String... accounts) {
        return bench(
                new PrivilegedUsers(),
                source(0, accounts).outputs("host.managed-accounts", section("created", name) + section("rules", "")));
    }

    @Test
    void formerAdministratorIsLeftToOffboarding() {
        String policy = "host: { root_users: [otto] }";
        managing("anna", ROOT, ANNA)
                .under(policy)
                .refusesToFix("does not expire an administrator account")
                .advising("holdfast access offboard anna@pam")
                .notAdvising("root_users");
        managing("anna", ROOT, ANNA, USER + "root;-;shell;ALL")
                .under(policy)
                .fixedBy(steps -> assertThat(Queries.actions(steps))
                        .singleElement()
                        .isInstanceOfSatisfying(
                                Change.Run.class,
                                run -> assertThat(run.command()).endsWith("'eve'")));
        bench(new PrivilegedUsers(), source(0, ROOT, ANNA).unavailable("host.managed-accounts", "timeout"))
                .under(policy)
                .refusesToFix("the accounts that holdfast set up are unknown");
    }

    @Test
    void unapprovedUserIsExpiredAndUndoRestoresDate() {
        on(ROOT, OPS, ANNA)
                .under("host: { root_users: [otto] }")
                .failsAs(Severity.HIGH, "anna can become root with sudo")
                .fixedBy(steps -> assertThat(Queries.actions(steps))
                        .singleElement()
                        .isInstanceOfSatisfying(Change.Run.class, run -> {
                            assertThat(run.command()).isEqualTo("chage -E 0 -- 'anna'");
                            assertThat(run.undo()).isEqualTo("chage -E '20800' -- 'anna'");
                        }));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            toor;0;/bin/sh;set;0;0;1;;;;-1            | HIGH     | toor has UID 0
            anna;1001;/bin/sh;empty;0;0;0;;;;-1       | HIGH     | anna has an empty password
            root;0;/bin/sh;empty;0;0;1;;;;-1          | CRITICAL | root has an empty password
            root;0;/bin/sh;set;0;0;1;anna otto;;;-1   | MEDIUM   | root has the same password as anna, otto
            ci;1001;;locked;1;0;1;;docker disk;;-1    | MEDIUM   | ci is in the group docker, disk, which is equivalent to root
            """)
    void eachFormOfRootAccessIsReported(String account, Severity severity, String why) {
        on(account).failsAs(severity, why);
    }

    @Test
    void sudoCommandCountsUnlessExempt() {
        on(ROOT, USER + "root;-;command;/usr/bin/pvesh|root;-;harmless;/usr/bin/id")
                .fails("eve has sudo rules that count as root access: /usr/bin/pvesh")
                .advising("host.accepted_sudo_commands");
        on(ROOT, USER + "root;-;harmless;/usr/bin/id|root;-;packaged;/usr/sbin/nvme|root;-;accepted;/opt/x")
                .passes();
    }

    @Test
    void sudoAsAnotherUserCountsIfThatUserHasRootAccess() {
        on(ROOT, OPS, USER + "ops;-;command;ALL").fails("ALL as ops");
        on(ROOT, OPS, USER + "www-data;-;command;ALL").passes();
    }

    @Test
    void fixNeverExpiresSystemAccount() {
        on(ROOT, ANNA, "monitor;1003;;locked;0;0;1;;;;-1|root;-;shell;ALL")
                .under("host: { root_users: [otto] }")
                .showing("monitor can become root with sudo, without a password")
                .refusesToFix("monitor is a system account");
    }

    @Test
    void expiredAccountIsIgnored() {
        on(ROOT, ANNA.replace("set;0", "set;1")).passes();
    }

    @Test
    void fixNeverSetsPassword() {
        on("anna;1001;/bin/sh;empty;0;0;0;;;;-1")
                .refusesToFix("passwords must be set by the account's owner")
                .advising("passwd 'anna'");
    }

    @Test
    void directoryUserIsNotLockedLocally() {
        on(ROOT, ANNA.replace("set", "unknown"))
                .under("host: { root_users: [otto] }")
                .refusesToFix("anna is not a local account");
    }

    @Test
    void incompleteDataIsUnknownButHidesNoFailure() {
        on(ROOT, ANNA.replace("shell", "unrecognized")).isUnknown("the sudo rules of anna are unknown");
        bench(new PrivilegedUsers(), source(1, ROOT)).isUnknown("the list of accounts is incomplete");
        bench(new PrivilegedUsers(), source(1, ROOT, ANNA)).fails("anna can become root");
    }

    @Test
    void planNamesAccountAndItsCronJobs(@TempDir Path root) {
        new ScriptNode(root)
                .file("/var/spool/cron/crontabs/anna", "# ours\n0 3 * * * backup\n")
                .file("/etc/cron.d/report", "@daily anna report\n")
                .file("/etc/cron.d/other", "0 3 * * * root mail anna\n");
        on(ROOT, OPS, ANNA).under("host: { root_users: [otto] }").fixedBy(steps -> {
            assertThat(Queries.ends(steps)).singleElement().asString().endsWith(": anna");
            assertThat(Queries.run(Queries.query(steps, "cron").command(), root))
                    .containsExactly("the crontab of anna", "anna in /etc/cron.d/report");
        });
    }
}
