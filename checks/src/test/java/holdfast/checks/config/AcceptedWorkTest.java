package holdfast.checks.config;

import static holdfast.remote.cached.ConfigSnapshot.GUESTS;
import static holdfast.remote.cached.ConfigSnapshot.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.testkit.FakeSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences of scans with {@code routine_changes: accept}. */
final class AcceptedWorkTest {

    private static final String PACKAGES = "pve1:" + ConfigSnapshot.PACKAGES;
    private static final String DESTROYED = "pve1:" + ConfigSnapshot.DESTROYED;
    private static final String AUTH = "pve1:/etc/pam.d/common-auth";
    private static final String PROFILE = "pve1:/usr/share/pam-configs/unix";
    private static final String LAN = "net0: virtio=%s,bridge=vmbr0,firewall=1";
    private static final String DMZ = LAN + ",tag=66";
    private static final String RULES = "[RULES]\nIN SSH(ACCEPT)\n";

    private final DriftBench node = new DriftBench(Map.ofEntries(
            Map.entry("pve1:/", ""),
            Map.entry("pve1:" + ConfigSnapshot.SSHD_READ, ""),
            Map.entry(DESTROYED, ""),
            Map.entry(GUESTS, "100\n101\n103\n"),
            Map.entry("vm:100", LAN.formatted("A") + "\n"),
            Map.entry("vm:101", DMZ.formatted("B") + "\n"),
            Map.entry("/etc/pve/firewall/100.fw", "[RULES]\nIN ACCEPT\n"),
            Map.entry("/etc/pve/firewall/103.fw", RULES),
            Map.entry(USERS, "user:ann@pve:1:0::::::\npool:web::100::\n"),
            Map.entry(ItemChange.JOBS, "vzdump: weekly\nvmid 100,103\n"),
            Map.entry(AUTH, "auth required pam_unix.so\nlocal changes: none\n"),
            Map.entry(PROFILE, "old\n"),
            Map.entry(PACKAGES, "offered pam 2\nshipped pam /usr/share/pam-configs/unix\n")));

    private void create(String id, String device) {
        node.append(GUESTS, id);
        node.append("vm:" + id, device.formatted(id));
    }

    private void destroy(String id) {
        node.edit(GUESTS, id + "\n", "");
        node.now.keySet().removeAll(Set.of("vm:" + id, "/etc/pve/firewall/%s.fw".formatted(id)));
    }

    @Test
    void secondNetworkOfAnAcceptedGuestIsDrift() {
        create("114", DMZ);
        assertThat(node.passes()).contains("guest 114 created");
        assertThat(node.passes()).contains("guest 114 created");
        node.append("vm:114", "net1: virtio=C,bridge=vmbr0,firewall=1");
        assertThat(node.fails()).startsWith("network devices of vm:114 changed");
        destroy("114");
        assertThat(node.passes()).contains("guest 114 created", "guest 114 removed");
    }

    @Test
    void guestStaysNewUntilItHasADevice() {
        node.approved.put("pve1:" + ConfigSnapshot.TEMPLATES, "103\n");
        node.append(GUESTS, "114");
        node.now.put("/etc/pve/firewall/114.fw", RULES);
        node.passes();
        node.append("vm:114", LAN.formatted("C"));
        node.passes();
        node.append("vm:114", DMZ.formatted("D"));
        assertThat(node.fails()).startsWith("network devices of vm:114 changed");
    }

    @Test
    void rejectedGuestPassesOnceItIsOnAnApprovedNetwork() {
        create("114", LAN + ",tag=7");
        node.fails();
        node.edit("vm:114", "tag=7", "tag=66");
        node.passes();
    }

    @Test
    void acceptedPoolEntryIsWatched() {
        create("114", LAN);
        node.edit(USERS, "web::100", "web::100,114");
        node.passes();
        node.edit(USERS, ",114", "");
        assertThat(node.fails()).startsWith("guest 114 removed from pool web");
    }

    @Test
    void acceptedPackageIsWatched() {
        String link = "/etc/systemd/system/multi-user.target.wants/fail2ban.service";
        node.append(PACKAGES, "offered fail2ban 1\nshipped fail2ban " + link);
        node.append("pve1:" + link, "link to /usr/lib/systemd/system/fail2ban.service");
        assertThat(node.passes()).contains("package fail2ban installed");
        node.now.remove("pve1:" + link);
        assertThat(node.fails()).contains(link + " removed");
        node.now.put(PACKAGES, node.approved.get(PACKAGES));
        assertThat(node.fails()).startsWith("package fail2ban removed from pve1");
    }

    @Test
    void acceptedUpgradeAllowsTheNextOneButNoDowngrade() {
        for (int version : List.of(4, 5)) {
            node.now.put(PACKAGES, node.approved.getOrDefault(PACKAGES, "").replace("pam 2", "pam " + version));
            node.now.put(PROFILE, version + "\n");
            node.now.put(AUTH, "auth required pam_unix%d.so\nlocal changes: none\n".formatted(version));
            assertThat(node.passes()).contains("package pam upgraded to " + version);
        }
        node.edit(PACKAGES, "pam 5", "pam 3");
        node.now.put(PROFILE, "3\n");
        assertThat(node.fails()).contains(PROFILE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"accept", "report"})
    void upgradeFromAFileIsDriftButAVersionThatIsNoLongerOfferedIsNot(String mode) {
        node.mode = mode;
        node.edit(PACKAGES, "offered pam 2", "local pam 3\nfile pam 3");
        node.now.put(PROFILE, "new\n");
        assertThat(node.fails()).startsWith("package pam upgraded to 3 from a local file on pve1");
        node.edit(PACKAGES, "file pam 3\n", "");
        node.passes();
    }

    @Test
    void onlyANewGuestMayJoinAnApprovedBackupJob() {
        create("121", LAN);
        node.passes();
        node.edit(ItemChange.JOBS, "103", "103,121");
        assertThat(node.passes()).contains("guest 121 added to backup job weekly");
        node.edit(ItemChange.JOBS, "103,121", "101,103");
        assertThat(node.fails())
                .isEqualTo(
                        "guest 101 added to backup job weekly; guest 121 removed from backup job weekly (author unknown)");
    }

    @Test
    void excludingANewGuestIsDrift() {
        node.approved.put(ItemChange.JOBS, "vzdump: weekly\nall 1\nexclude 100\n");
        create("121", LAN);
        node.now.put(ItemChange.JOBS, "vzdump: weekly\nall 1\nexclude 100,121\n");
        assertThat(node.fails()).startsWith("guest 121 added to the exclusions of backup job weekly");
    }

    @Test
    void reusedIdNeedsADestroyTaskAndTheSameNetworks() {
        node.now.put("vm:100", LAN.formatted("other") + "\n");
        node.now.remove("/etc/pve/firewall/100.fw");
        node.edit(ItemChange.JOBS, "100,", "");
        node.edit(USERS, "web::100", "web::");
        assertThat(node.fails()).contains("network devices of vm:100 changed");
        node.append(DESTROYED, "100 17");
        assertThat(node.passes()).contains("guest 100 replaced");
        node.edit(ItemChange.JOBS, "103", "100,103");
        node.passes();
        node.edit("vm:100", "other", "third");
        assertThat(node.fails()).contains("network devices of vm:100 changed");
        node.now.put("vm:100", DMZ.formatted("fourth") + "\n");
        node.now.put(DESTROYED, "100 18\n");
        node.fails();
    }

    @ParameterizedTest
    @CsvSource({"-1,false", "1,true"})
    void olderApprovalCountsOnlyLaterDestroyTasks(int seconds, boolean isRoutine) {
        node.approved.remove(DESTROYED);
        node.now.put("vm:100", LAN.formatted("other") + "\n");
        node.append(DESTROYED, "100 " + FakeSource.NOW.plusSeconds(seconds).getEpochSecond());
        assertThat(node.verdict()).isInstanceOf(isRoutine ? Verdict.Pass.class : Verdict.Fail.class);
    }

    @Test
    void cloneMayHaveExactlyTheRulesOfAnApprovedTemplate() {
        String copy = "/etc/pve/firewall/120.fw";
        create("120", LAN);
        node.now.put(copy, RULES);
        String templates = "pve1:" + ConfigSnapshot.TEMPLATES;
        node.approved.put(templates, "");
        node.append(templates, "103");
        assertThat(node.verdict()).as("103 was approved as an ordinary guest").isInstanceOf(Verdict.Fail.class);
        node.approved.put(templates, "103\n");
        node.append(copy, "IN ACCEPT");
        assertThat(node.verdict()).isInstanceOf(Verdict.Fail.class);
        node.now.put(copy, RULES);
        assertThat(node.passes()).endsWith("1 routine change: guest 120 created");
        node.now.remove(copy);
        assertThat(node.fails()).contains("removed from " + copy);
    }

    @Test
    void acceptedWorkIsReportedAfterThePolicyReturnsToReport() {
        create("114", DMZ);
        node.passes();
        node.mode = "report";
        assertThat(node.fails()).contains("vm:114 added", "routine work");
    }
}
