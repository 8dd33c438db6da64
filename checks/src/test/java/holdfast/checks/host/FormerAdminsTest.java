package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.access.AccessFixture;
import holdfast.model.access.AccessFiles;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FormerAdminsTest {

    private static CheckBench node(String listed, int isExpired, String created, String rules) {
        return node(listed, isExpired, created, rules, new FakeSource().unavailable("access.files", "timeout"));
    }

    private static CheckBench expired(String users) {
        return node("ann", 1, "rescue", "rescue", AccessFixture.with(users).source());
    }

    private static CheckBench node(String listed, int isExpired, String created, String rules, FakeSource access) {
        return node(listed, isExpired, created, rules, access, Optional.empty());
    }

    private static CheckBench node(
            String listed, int isExpired, String created, String rules, FakeSource access, Optional<String> runs) {
        FakeSource source = AdminAccountTest.source(0, isExpired, "")
                .unavailable("node.facts", "timeout")
                .unavailable("access.files", "timeout")
                .outputs("host.managed-accounts", section("created", created) + section("rules", rules));
        runs.ifPresentOrElse(
                records -> source.outputs("config.runs", section("runs", records)),
                () -> source.unavailable("config.runs", "timeout"));
        AccessFiles.PROBE
                .commands()
                .forEach(command -> access.output(command).ifKnown(output -> source.gives("access.files", output)));
        return bench(new FormerAdmins(), source)
                .under("host: { admins: [{name: %s, keys: ['%s']}] }".formatted(listed, AdminAccountTest.KEY));
    }

    @Test
    void listedAndUnmanagedAccountsPass() {
        node("rescue", 0, "rescue", "rescue")
                .passesThoughUnread("every active account")
                .detectsMutations();
        node("ann", 0, "", "").passesThoughUnread("every active account");
    }

    @Test
    void expiredAccountFailsUntilItsPamUserIsInactive() {
        expired("user:rescue@pam:1:0::::::\n").fails("host.admins: rescue@pam").advising("offboard rescue@pam");
        expired("user:rescue@pam:0:0::::::\n").passesThoughUnread("every active account");
        expired("user:rescue@pam:1:1000::::::\n").passesThoughUnread("every active account");
        expired("user:rescue@pve:1:0::::::\n").passesThoughUnread("every active account");
        node("ann", 1, "rescue", "rescue").isUnknown("the Proxmox VE users could not be read");
    }

    @Test
    void removedNamePointsToOffboarding() {
        node("ann", 0, "rescue", "")
                .fails("no longer in host.admins: rescue")
                .advising("holdfast access offboard rescue@pam --linux-user rescue");
        node("ann", 0, "", "rescue").fails("rescue");
    }

    @Test
    void namesTheRunThatAddedTheAccountAndAdvisesUpdatingTheClone() {
        String record =
                "20270102T214304Z-f843d3-account\t1\t2\tconfirmed\tfix\tben\tlaptop\t\tlogins\t\t/etc/sudoers.d/holdfast-rescue";
        node("ann", 0, "rescue", "rescue", new FakeSource().unavailable("access.files", "timeout"), Optional.of(record))
                .fails("rescue (added in run 20270102T214304Z-f843d3 by ben on laptop)")
                .advising("update your clone");
        assertThat(FormerAdmins.advice(List.of("rescue"))[0]).contains("git pull");
    }
}
