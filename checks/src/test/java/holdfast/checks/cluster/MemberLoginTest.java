package holdfast.checks.cluster;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class MemberLoginTest {

    private static final String DENIED = "root@192.0.2.13: Permission denied (publickey,password).";
    private static final String CHANGED =
            "@@@@@@\nWARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!\nHost key verification failed.";

    /** Returns a member whose login to each peer succeeds, unless the map has an ssh error for that peer. */
    private static FakeSource member(String name, Map<String, String> others) {
        return member(name, others, 0, 0);
    }

    private static FakeSource member(String name, Map<String, String> others, int rootKey, int hostKey) {
        return member(name, others, rootKey, hostKey, 0);
    }

    private static FakeSource member(String name, Map<String, String> others, int rootKey, int hostKey, int linked) {
        return new FakeSource()
                .outputs(
                        "cluster.member-logins",
                        section("name", name)
                                + others.entrySet().stream()
                                        .map(other -> section(
                                                "login " + other.getKey(),
                                                other.getValue(),
                                                other.getValue().isEmpty() ? 0 : 255))
                                        .collect(Collectors.joining())
                                + section("root-key", "", rootKey)
                                + section("host-key", "", hostKey)
                                + section("linked", "", linked)
                                + finished());
    }

    @Test
    void successfulLoginsPass() {
        bench(new MemberLogin(), member("pve1", Map.of("pve2", "")), member("pve2", Map.of("pve1", "")))
                .passes("all 2 SSH logins between members succeeded")
                .neverPassesUnread();
    }

    @Test
    void changedHostKeyIsRepublished() {
        bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve2", "", "pve3", CHANGED)),
                        member("pve2", Map.of("pve1", "", "pve3", CHANGED)),
                        member("pve3", Map.of("pve1", "", "pve2", ""), 0, 1))
                .failsAs(Severity.HIGH, "2 members cannot log in to pve3: Host key verification failed.")
                .showing("pve1 to pve3")
                .advising("on pve3: pvecm updatecerts")
                .fixedBy(steps -> assertThat(steps.member()).contains("pve3"));
    }

    /** "pvecm updatecerts" would replace the file, and keys that exist only there could be lost in a rollback. */
    @Test
    void unlinkedAuthorizedKeysRequireManualFix() {
        bench(new MemberLogin(), member("pve1", Map.of("pve2", DENIED)), member("pve2", Map.of("pve1", ""), 0, 0, 1))
                .fails("root on pve1 cannot log in to pve2")
                .refusesToFix("/root/.ssh/authorized_keys on pve2 is a local file");
    }

    @Test
    void missingRootKeyIsRepublished() {
        bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve2", DENIED, "pve3", DENIED), 1, 0),
                        member("pve2", Map.of("pve1", "", "pve3", "")),
                        member("pve3", Map.of("pve1", "", "pve2", "")))
                .fails("root on pve1 cannot log in to 2 members: root@192.0.2.13: Permission denied")
                .fixedBy(steps -> assertThat(steps.member()).contains("pve1"));
    }

    @Test
    void fixIsRefusedIfKeysAreNotTheOnlyCause() {
        bench(new MemberLogin(), member("pve1", Map.of("pve2", DENIED)), member("pve2", Map.of("pve1", "")))
                .fails("root on pve1 cannot log in to pve2")
                .refusesToFix("the logins fail for another reason")
                .advising("on pve2, read why sshd has rejected the login");
        bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve2", DENIED, "pve3", CHANGED)),
                        member("pve2", Map.of("pve1", "")),
                        member("pve3", Map.of("pve1", ""), 0, 1))
                .refusesToFix("the logins fail for more than one reason")
                .advising("on pve3: pvecm updatecerts");
    }

    @Test
    void unreachableMemberMakesResultUnknown() {
        bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve2", "")),
                        new FakeSource().unavailable("cluster.member-logins", "the command timed out"))
                .isUnknown("pve2: the command timed out");
    }

    @Test
    void onlyOnlineMemberIsSkipped() {
        bench(new MemberLogin(), member("pve1", Map.of())).skips("no other member is online");
    }

    private static FakeSource pve3(String logins) {
        return new FakeSource()
                .outputs(
                        "cluster.member-logins",
                        section("name", "pve3")
                                + logins
                                + section("root-key", "")
                                + section("host-key", "", 1)
                                + section("linked", "")
                                + finished());
    }

    @Test
    void failedReturnLoginOverridesCachedSuccessOfPeer() {
        bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve3", "")),
                        member("pve2", Map.of()),
                        pve3(section("login pve1", "") + section("return pve1", CHANGED, 255)))
                .fails("root on pve1 cannot log in to pve3: Host key verification failed.")
                .advising("on pve3: pvecm updatecerts");
    }

    @Test
    void memberOutsideInventoryIsTested() {
        bench(new MemberLogin(), pve3(section("login pve4", "") + section("return pve4", DENIED, 255)))
                .fails("root on pve4 cannot log in to pve3");
    }

    @Test
    void timeoutIsUnknown() {
        bench(new MemberLogin(), pve3(section("login pve1", "", 124)))
                .isUnknown("the login from pve3 to pve1 timed out");
    }

    @Test
    void passReportsUntestedPairs() {
        bench(new MemberLogin(), member("pve1", Map.of("pve2", "", "pve3", ""))).passes("2 of the 6 SSH logins");
    }

    @Test
    void everyFailedLoginAndUnlinkedMemberIsNamed() {
        bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve2", DENIED), 0, 0, 1),
                        member("pve2", Map.of("pve1", DENIED), 0, 0, 1))
                .fails("; pve2 to pve1")
                .advising("back up the file on pve1, pve2");
    }

    private static FakeSource withTunnel(String rows, int status) {
        return pve3(section("login pve1", "")
                + section("tunnel pve3 pve1", rows, status)
                + section("sources", "192.0.2.11\n10.10.10.1/24"));
    }

    @Test
    void workingTunnelPassesAndInterruptedTestIsUnknown() {
        bench(new MemberLogin(), withTunnel("", 0)).passes("1 tunnel for live migrations");
        bench(new MemberLogin(), withTunnel("", 124)).isUnknown("migration tunnel from pve3 to pve1");
        bench(new MemberLogin(), withTunnel("tunnel zzqx", 9)).isUnknown("migration tunnel from pve3 to pve1");
    }

    @Test
    void brokenTunnelNamesEachCauseWithItsRepair() {
        bench(
                        new MemberLogin(),
                        withTunnel(
                                "channel 2: open failed: connect failed: open failed\ntunnel output\ntunnel refused\ntunnel setting allowtcpforwarding no",
                                9))
                .fails("a live migration from pve3 to pve1 would fail, because root's shell on pve1 prints text")
                .fails("(allowtcpforwarding no)")
                .withSubjects("migration-tunnel-failed pve3 pve1")
                .advising("/root/.bashrc")
                .advising("'Match User root Address 10.10.10.0/24,192.0.2.11' 'DisableForwarding no'");
        bench(new MemberLogin(), withTunnel("tunnel refused", 9)).advising("no-port-forwarding");
        bench(new MemberLogin(), withTunnel("tunnel not-requested", 9)).advising("on pve3, remove ClearAllForwardings");
    }

    @Test
    void refusedConnectionIsRepairedByStartingSshd() {
        String refused = "ssh: connect to host 192.0.2.12 port 22: Connection refused";
        bench(new MemberLogin(), member("pve1", Map.of("pve2", refused)))
                .fails("Connection refused")
                .advising("on pve2, test the configuration and start sshd")
                .advising("sshd -t && systemctl reset-failed ssh && systemctl start ssh");
    }

    @Test
    void tunnelsThatFailForOneCauseShareASentence() {
        FakeSource node = pve3(section("login pve1", "")
                + section("tunnel pve1 pve3", "tunnel refused", 9)
                + section("tunnel pve2 pve3", "tunnel refused", 9)
                + section("tunnel pve3 pve1", "tunnel output", 9)
                + section("sources", "192.0.2.11"));
        bench(new MemberLogin(), node)
                .fails("from pve1, pve2 to pve3 would fail")
                .fails("so would 1 other migration");
    }

    @Test
    void secondAddressInMigrationNetworkFails() {
        String error = "pve1 has several addresses in that network (10.0.0.1 10.0.0.9)";
        bench(new MemberLogin(), pve3(section("login pve1", "") + section("login pve1 10.0.0.0/24", error, 8)))
                .fails(error)
                .advising("exactly one address of pve1 in 10.0.0.0/24")
                .notAdvising("firewall");
    }

    @Test
    void expiredPasswordOfRootIsNamedInsteadOfSshd() {
        String expired = "WARNING: Your password has expired.\nPassword change required but no TTY available.";
        bench(new MemberLogin(), member("pve1", Map.of("pve2", expired)), member("pve2", Map.of("pve1", "")))
                .fails("Password change required")
                .advising("on pve2, root's password or account has expired")
                .notAdvising("sshd");
        String closed = "Your account has expired; please contact your system administrator.\nConnection closed";
        bench(new MemberLogin(), member("pve1", Map.of("pve2", closed)), member("pve2", Map.of("pve1", "")))
                .advising("chage -M -1 -E -1 root");
    }

    @Test
    void unusableKeyOfRootIsNamedWithItsRepair() {
        Map<String, String> repairs =
                Map.of("bad permissions", "chmod 600 /root/.ssh/id_rsa", "error in libcrypto", "pvecm updatecerts");
        repairs.forEach((error, repair) -> bench(
                        new MemberLogin(),
                        member("pve1", Map.of("pve2", "Load key \"/root/.ssh/id_rsa\": " + error + "\n" + DENIED)),
                        member("pve2", Map.of("pve1", "")))
                .fails(error)
                .advising("on pve1, ")
                .advising(repair));
    }
}
