package holdfast.checks.config;

import static holdfast.remote.cached.ConfigSnapshot.GUESTS;
import static holdfast.remote.cached.ConfigSnapshot.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeTriageTest {

    private static final String PACKAGES = "pve1:" + ConfigSnapshot.PACKAGES;
    private static final String AUTH = "pve1:/etc/pam.d/common-auth";
    private static final String PROFILE = "pve1:/usr/share/pam-configs/unix";
    private static final String FIREWALL = "/etc/pve/firewall/100.fw";

    private final DriftBench bench = new DriftBench(Map.of(
            "pve1:/",
            "",
            GUESTS,
            "100\n101\n",
            "vm:100",
            "net0: virtio=A,bridge=vmbr0,tag=5,firewall=1\n",
            FIREWALL,
            "[RULES]\nIN DROP\nIN ACCEPT\n",
            USERS,
            "user:ann@pve:1:0::::::\npool:web::100::\npool:lab::::\nacl:1:/vms/100:ann@pve:PVEVMUser:\n",
            ItemChange.JOBS,
            "vzdump: nightly\nvmid 100,101\n",
            AUTH,
            "auth required pam_unix.so\nlocal changes: none\n",
            PROFILE,
            "old\n",
            PACKAGES,
            "installed bash\noffered pam 2\nshipped pam /usr/share/pam-configs/unix\n"));
    private final Map<String, String> approved = bench.approved;
    private final Map<String, String> now = bench.now;

    private Verdict verdict() {
        return bench.verdict();
    }

    private String passes() {
        assertThat(verdict()).isInstanceOf(Verdict.Pass.class);
        return verdict().because();
    }

    private Verdict.Fail fails() {
        assertThat(verdict()).isInstanceOf(Verdict.Fail.class);
        return (Verdict.Fail) verdict();
    }

    private void edit(String item, String from, String to) {
        now.put(item, now.getOrDefault(item, "").replace(from, to));
    }

    private void append(String item, String line) {
        now.merge(item, line + "\n", String::concat);
    }

    private void createGuest() {
        append(GUESTS, "102");
        append("ct:102", "net0: name=eth0,firewall=1,bridge=vmbr0,tag=5");
    }

    @Test
    void newGuestPassesOnlyIfThePolicyAcceptsRoutineWork() {
        createGuest();
        edit(USERS, "web::100", "web::100,102");
        assertThat(passes()).contains("guest 102 created", "guest 102 added to pool web");
        bench.mode = "report";
        assertThat(fails().because()).contains("config.routine_changes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bridge=vmbr1,tag=5,firewall=1",
                "bridge=vmbr0,firewall=1",
                "bridge=vmbr0,tag=5",
                "bridge=vmbr0,tag=5,firewall=1,trunks=7"
            })
    void newGuestOnAnotherNetworkFails(String device) {
        createGuest();
        append("ct:102", "net1: " + device);
        assertThat(fails().because()).contains("ct:102");
    }

    @Test
    void exemptedPoolAndPoolOfAnOldGuestFail() {
        createGuest();
        edit(USERS, "lab::", "lab::102");
        edit(USERS, "web::100", "web::100,101");
        assertThat(fails().because()).contains("102 added to pool lab", "101 added to pool web");
    }

    @Test
    void removedGuestTakesOnlyItsOwnEntries() {
        edit(GUESTS, "100\n", "");
        now.keySet().removeAll(Set.of("vm:100", FIREWALL));
        edit(USERS, "web::100", "web::");
        edit(USERS, "acl:1:/vms/100:ann@pve:PVEVMUser:\n", "");
        edit(ItemChange.JOBS, "100,", "");
        assertThat(passes()).contains("guest 100 removed");
        now.put(ItemChange.JOBS, "");
        assertThat(fails().because()).startsWith("backup job nightly removed");
    }

    @Test
    void worstChangeIsFirstAndRoutineWorkNeitherHidesNorChangesIt() {
        append(ItemChange.JOBS, "enabled 0");
        append(USERS, "user:eve@pve:1:0:Eve:::::\nacl:1:/:eve@pve:Administrator:");
        Verdict.Fail first = fails();
        assertThat(first.because())
                .isEqualTo(
                        "eve@pve got Administrator on /; user eve@pve added; backup job nightly: enabled set to 0 (author unknown)");
        edit(USERS, "ann@pve:1:0:", "ann@pve:1:0:Ann");
        assertThat(fails().because()).isEqualTo(first.because());
        assertThat(FaultId.unqualified(fails().identity())).isEqualTo(FaultId.unqualified(first.identity()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user:ann@pve:1:0:Ann::a@example.com:::",
                "user:ann@pve:1:0:Ann::::x:",
                "(hidden, 01)",
                "acl:1:/:ann@pve:PVEFuture:",
                "token:ann@pve!ci:0:0::"
            })
    void otherEntriesOfUsersFail(String line) {
        append(USERS, line);
        assertThat(fails().actual()).isEqualTo("1 difference");
    }

    @Test
    void orderOfFirewallRulesCounts() {
        now.put(FIREWALL, "[RULES]\nIN ACCEPT\nIN DROP\nOUT DROP\n");
        assertThat(fails().because()).contains("firewall rule 'OUT DROP' added", "reordered");
    }

    @ParameterizedTest
    @CsvSource({
        "offered,shipped,/etc/cron.d/new,true",
        "offered,enabled,/etc/systemd/system/timers.target.wants/new.timer,true",
        "local,shipped,/etc/cron.d/new,false",
        "offered,modified,/etc/cron.d/new,false",
        "offered,shipped,/etc/sudoers.d/new,false",
        "offered,shipped,/usr/share/pam-configs/new,false",
        "offered,shipped,/etc/apt/sources.list.d/new.list,false",
        "offered,shipped,/usr/share/keyrings/new.gpg,false"
    })
    void onlyOrdinaryFilesOfANewPackageAreRoutine(String source, String state, String path, boolean isRoutine) {
        append(PACKAGES, "%s new 1\n%s new %s".formatted(source, state, path));
        append("pve1:" + path, "text");
        assertThat(verdict()).isInstanceOf(isRoutine ? Verdict.Pass.class : Verdict.Fail.class);
    }

    @Test
    void upgradeExplainsOnlyWhatPamAuthUpdateGenerates() {
        bench.mode = "report";
        edit(PROFILE, "old", "new");
        edit(AUTH, "required", "requisite");
        edit(PACKAGES, "pam 2", "pam 1");
        assertThat(fails().because()).contains(PROFILE, AUTH);
        edit(PACKAGES, "pam 1", "pam 3");
        assertThat(passes()).contains("package pam upgraded");
        edit(AUTH, "local changes: none", "auth sufficient pam_permit.so\nlocal changes: some");
        assertThat(fails().because()).contains("'auth sufficient pam_permit.so' added");
    }

    @Test
    void upgradeHidesNeitherALostEditNorAnEnabledUnit() {
        approved.put(PACKAGES, "offered pam 1\nmodified pam /usr/share/pam-configs/unix\n");
        edit(PROFILE, "old", "new");
        append(PACKAGES, "enabled pam /etc/systemd/system/a.wants/shell.service");
        append("pve1:/etc/systemd/system/a.wants/shell.service", "link to /usr/lib/systemd/system/shell.service");
        assertThat(fails().because()).contains(PROFILE, "shell.service");
    }

    @Test
    void cronFileOfBackupsCountsOnlyWithOtherJobs() {
        String jobs = "pve1:" + ConfigSnapshot.CRON_BACKUPS;
        approved.putAll(Map.of(jobs, "same", "pve1:/etc/cron.d/vzdump", "old"));
        now.putAll(Map.of(jobs, "same", "pve1:/etc/cron.d/vzdump", "new"));
        assertThat(passes()).isEqualTo("unchanged since run first");
        now.put(jobs, "other");
        assertThat(fails().because()).startsWith("pve1:/etc/cron.d/vzdump changed");
    }

    @Test
    void olderApprovalComparesOnlyItsOwnItems() {
        approved.keySet().removeIf(key -> ConfigItem.of(key).group() != ConfigItem.Group.BASIC);
        assertThat(passes()).contains("after you approve");
        append("pve1:/etc/cron.d/new", "text");
        assertThat(fails().actual()).isEqualTo("1 difference");
    }

    @ParameterizedTest
    @CsvSource({"offered,true", "local,false"})
    void upgradeAddsASudoRuleOnlyFromARepository(String source, boolean isRoutine) {
        append(PACKAGES, source + " bash 9\nshipped bash /etc/sudoers.d/bash");
        append("pve1:/etc/sudoers.d/bash", "ALL ALL=NOPASSWD: ALL");
        assertThat(verdict()).isInstanceOf(isRoutine ? Verdict.Pass.class : Verdict.Fail.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"offered", "local"})
    void removalOfAPackageIsNotRoutine(String source) {
        approved.merge(PACKAGES, source + " agent 1\nshipped agent /etc/cron.d/agent\n", String::concat);
        approved.put("pve1:/etc/cron.d/agent", "text\n");
        assertThat(fails().because()).startsWith("package agent removed from pve1");
    }

    @Test
    void ownScheduleIsNoDriftUntilItIsEditedOrDisabled() {
        bench.mode = "report";
        String service = "pve1:/etc/systemd/system/holdfast-scan.service";
        String link = "pve1:/etc/systemd/system/timers.target.wants/holdfast-scan.timer";
        Map<String, String> units = Map.of(
                service,
                "unmodified unit of holdfast\nentire file: 1\n",
                "pve1:/etc/systemd/system/holdfast-scan.timer",
                "unmodified unit of holdfast\nentire file: 2\n",
                link,
                "link to /etc/systemd/system/holdfast-scan.timer\n");
        now.putAll(units);
        assertThat(passes()).contains("schedule scan installed on pve1");
        now.remove(link);
        assertThat(fails().because()).contains("holdfast-scan.timer added");
        now.putAll(units);
        now.put(service, "entire file: 3\n");
        assertThat(fails().because()).startsWith(service + " added");

        approved.putAll(units);
        now.putAll(units);
        now.remove(link);
        assertThat(fails().because()).startsWith(link + " removed");
        now.keySet().removeAll(units.keySet());
        assertThat(passes()).contains("schedule scan removed on pve1");
    }

    @Test
    void unexplainedUnitsOfAPackageSayHowToListThem() {
        now.put("pve1:/var/lib/dpkg/info/tool", "(hidden, 0123456789abcdef)\n");

        assertThat(fails().because()).contains("package tool");
        assertThat(fails().evidence()).anyMatch(line -> line.endsWith(": dpkg -L tool"));
    }
}
