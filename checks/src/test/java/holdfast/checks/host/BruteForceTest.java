package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.PresentFiles;
import holdfast.base.template.Templates;
import holdfast.base.text.Cidr;
import holdfast.checks.LibraryChecks;
import holdfast.checks.host.Fail2ban.JailValue;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.LogPathOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BruteForceTest {

    private static final String ATTACK = "ssh\t203.0.113.9\t1795390000\n";
    private static final String API_ACTION = "holdfast-proxmox\tnftables\tfilter\t\t8006\n";
    private static final String ADMINS = "198.51.100.0/24";

    private static final Map<String, String> STOPPED = Map.ofEntries(
            Map.entry("unit", "LoadState=loaded\nActiveState=inactive\nUnitFileState=disabled\n"),
            Map.entry("started", ""),
            Map.entry("managed", ""),
            Map.entry("outdated", ""),
            Map.entry("outdated-exempt", ""),
            Map.entry("default-ignoreip", ""),
            Map.entry("client", "192.0.2.7"),
            Map.entry("configured", "sshd\t\n"),
            Map.entry("listed", ""),
            Map.entry("action-settings", ""),
            Map.entry("planned-actions", ""),
            Map.entry("actions", ""),
            Map.entry("banned", ""),
            Map.entry("api-clients", ""),
            Map.entry("running", ""),
            Map.entry("ssh-ports", "22 2222 22"),
            Map.entry("networks", ""));

    private static final Map<String, String> SET_UP = with(
            STOPPED,
            Map.of(
                    "unit",
                    "LoadState=loaded\nActiveState=active\nUnitFileState=enabled\n",
                    "started",
                    "1795391000",
                    "managed",
                    "yes",
                    "configured",
                    "holdfast-proxmox\t%1$s\nsshd\t%1$s\n".formatted(ADMINS),
                    "running",
                    "holdfast-proxmox\t%1$s\nsshd\t%1$s\n".formatted(ADMINS),
                    "actions",
                    API_ACTION + "sshd\tnftables\tfilter\t\t22 2222\n"));

    private static Map<String, String> with(Map<String, String> base, Map<String, String> changed) {
        Map<String, String> all = new HashMap<>(base);
        all.putAll(changed);
        return all;
    }

    /**
     * Runs the check on a node.
     *
     * @param fail2ban the sections of the probe; empty if fail2ban is not installed
     */
    private static CheckBench node(String unstopped, Map<String, String> fail2ban) {
        return node(unstopped, fail2ban, LogPathOutput.HEALTHY);
    }

    private static CheckBench node(String unstopped, Map<String, String> fail2ban, String path) {
        return bench(new BruteForce(), source(unstopped, fail2ban, path))
                .under("firewall: { admin_networks: [%s] }".formatted(ADMINS));
    }

    private static FakeSource source(String unstopped, Map<String, String> fail2ban, String path) {
        String state = fail2ban.entrySet().stream()
                .map(entry -> section(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining());
        return new FakeSource()
                .outputs(LogPathOutput.NAME, path)
                .outputs(
                        "access.failed-logins",
                        section("failed", "")
                                + section("broken", "")
                                + section("unstopped", unstopped)
                                + section("since", "1795300000")
                                + section("left", "0")
                                + finished())
                .outputs("host.fail2ban", (state.isEmpty() ? absent("unit") : state) + finished())
                .unavailable("firewall.rules", "the probe returned no result")
                .outputs("cluster.members", "{\n\"nodename\": \"pve1\",\n\"version\": 0\n}\n")
                .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve1"));
    }

    @Test
    void journalWithoutLoginsIsUnknown() {
        node("", Map.of(), LogPathOutput.ONLY_WARNINGS).isUnknown("MaxLevelStore=warning");
    }

    @Test
    void passesWithoutAttack() {
        for (Map<String, String> state : List.of(Map.<String, String>of(), STOPPED, SET_UP)) {
            node("", state).passesThoughUnread("no failed logins in the last 24 hours");
        }
    }

    @Test
    void enabledFail2banThatHasFailedGetsANote() {
        String failed = "LoadState=loaded\nActiveState=failed\nUnitFileState=enabled\n";
        String error = "Have not found any log file for proxmox jail";
        node("", with(STOPPED, Map.of("unit", failed, "start-error", error)))
                .passesThoughUnread("fail2ban is enabled but has failed, so it bans no address (" + error)
                .passesThoughUnread("set 'backend = systemd' in that jail");
        node("", with(STOPPED, Map.of("unit", failed))).passesThoughUnread("journalctl -u fail2ban");
    }

    @Test
    void jailCoversSshPortsMigrationNetworksAndExistingJails() {
        node(
                        ATTACK + "api\t2001:db8::9\t1795390000\n",
                        with(STOPPED, Map.of("configured", "recidive\t\nsshd\t\n", "networks", "10.9.0.1/24")))
                .fails("203.0.113.9 (SSH), 2001:db8::9 (web interface and API) exceeded 100 failed logins")
                .fixedBy(steps -> assertThat(steps.written())
                        .extracting(Change.WriteFile::model)
                        .contains(standardJail(
                                Stream.of(ADMINS, "10.9.0.0/24", "192.0.2.7")
                                        .flatMap(network -> Cidr.parse(network).stream())
                                        .toList(),
                                List.of(new Fail2ban.JailName("recidive")))));
    }

    @Test
    void jailIsTheSameForEachControllerInTheAdminNetworks() {
        node(ATTACK, with(STOPPED, Map.of("client", "198.51.100.7")))
                .fixedBy(steps -> assertThat(steps.written())
                        .extracting(Change.WriteFile::model)
                        .contains(standardJail(Cidr.parse(ADMINS).stream().toList(), List.of())));
    }

    @Test
    void ignoreipInJailConfIsNotOverridden() {
        node(ATTACK, with(STOPPED, Map.of("default-ignoreip", "yes")))
                .fixedBy(steps -> assertThat(steps.written())
                        .extracting(Change.WriteFile::path)
                        .containsExactly(Fail2ban.FILTER, Fail2ban.JAIL));
    }

    @Test
    void fixIsRefusedWithoutFail2ban() {
        node(ATTACK, Map.of()).refusesToFix("fail2ban is not installed").advising("policy set host.fail2ban true");
    }

    @Test
    void requiredFail2banIsInstalledAfterItsExemptionsAreWritten() {
        String policy = "host: { fail2ban: true, fail2ban_exempt: [203.0.113.50] }";
        Map<String, String> missing = with(
                STOPPED,
                Map.of(
                        "unit", "LoadState=not-found\nActiveState=inactive\nUnitFileState=\n",
                        "configured", "",
                        "missing", "python3-systemd fail2ban"));
        bench(new BruteForce(), source("", missing, LogPathOutput.HEALTHY))
                .under(policy)
                .fails("the policy requires fail2ban, but it is not installed")
                .fixedBy(steps -> {
                    assertThat(LibraryChecks.purposes(steps))
                            .startsWith(
                                    "keep the package from starting fail2ban",
                                    "install python3-systemd",
                                    "install fail2ban");
                    assertThat(((Fail2ban.Jail) steps.written().getLast().model()).exempt())
                            .extracting(Cidr::shortest)
                            .containsExactly("203.0.113.50", "192.0.2.7");
                });
        bench(new BruteForce(), source("", STOPPED, LogPathOutput.HEALTHY))
                .under(policy)
                .fails("holdfast's jails are not set up")
                .fixedBy(steps ->
                        assertThat(LibraryChecks.purposes(steps)).noneMatch(step -> step.startsWith("install")));
        bench(new BruteForce(), source("", SET_UP, LogPathOutput.HEALTHY))
                .under(policy)
                .fails("does not exempt 203.0.113.50");
    }

    @Test
    void unsafeJailNameIsNeverWritten() {
        node(ATTACK, with(STOPPED, Map.of("configured", "a]b\t\n")))
                .refusesToFix("jail name contains unsupported characters");
    }

    @Test
    void restartClearsOnlyAddressesThatWouldBeBanned() {
        node(ATTACK, SET_UP).passesThoughUnread("");
        node("api\t198.51.100.66\t1795390000\n", SET_UP).fails("198.51.100.66").refusesToFix("198.51.100.66 is exempt");
    }

    @Test
    void attackMissedByRunningJailsIsNotHiddenByRestart() {
        node("ssh\t203.0.113.9\t1795392000\n", SET_UP).refusesToFix("did not ban 203.0.113.9");
    }

    @Test
    void outdatedJailFailsWithoutAttack() {
        node("", with(STOPPED, Map.of("outdated", Fail2ban.OUTDATED_JAIL)))
                .fails("is an outdated fail2ban jail")
                .fixedBy(steps -> {});
    }

    /** Runs the check on a node whose jail sshd has these actions now and after a restart. */
    private static CheckBench withActions(String... actions) {
        String rows =
                API_ACTION + Stream.of(actions).map("sshd\t%s\n"::formatted).collect(Collectors.joining());
        return node(
                "",
                with(
                        SET_UP,
                        Map.of(
                                "actions",
                                rows,
                                "planned-actions",
                                rows.replace("failed", ""),
                                "action-settings",
                                "/etc/fail2ban/jail.local:5 banaction = ufw")));
    }

    @Test
    void actionThatCannotBlockFailsAndNamesTheSetting() {
        withActions("ufw\tfilter\tmissing ufw\t0:65535")
                .fails("the action ufw needs the program ufw, which is missing")
                .refusesToFix("the jail sshd would block no client")
                .advising("/etc/fail2ban/jail.local:5 banaction = ufw");
        withActions("iptables\tfilter\tchain DOCKER-USER\t0:65535").fails("uses the chain DOCKER-USER");
        withActions("sendmail\treport\t\t").fails("the action sendmail blocks nothing on this node");
    }

    @Test
    void actionWithPortsOfItsOwnIsRefusedBeforeTheFix() {
        withActions("iptables-multiport\tfilter\t\t22")
                .fails("does not block port 2222")
                .refusesToFix("would not block port 2222, because its action iptables-multiport has ports of its own");
    }

    @Test
    void passNamesAProxyWhoseClientsAreNotBanned() {
        node("", with(SET_UP, Map.of("api-clients", "client 127.0.0.1 3")))
                .passesThoughUnread("clients of a reverse proxy at 127.0.0.1");
        assertThat(ApiProxies.unprotected(List.of("client 192.0.2.8 1"), List.of()))
                .isEmpty();
    }

    @Test
    void formerAdminNetworkStaysExemptWhileTheFirewallAdmitsIt() {
        String jail = "holdfast_exempt = 127.0.0.1/8 ::1 %s 203.0.113.0/24".formatted(ADMINS);
        PresentFiles present = new PresentFiles(
                Map.of(Fail2ban.JAIL, new PresentFiles.File(jail, PresentFiles.Origin.FIX, Set.of())), "", Set.of());
        Policy emptied = Policies.builtIn().base();
        FakeSource source = source("", SET_UP, LogPathOutput.HEALTHY)
                .outputs(
                        "firewall.rules",
                        packetFilter(
                                ":INPUT ACCEPT\n:PVEFW-HOST-IN -\n-A INPUT -j PVEFW-HOST-IN\n-A PVEFW-HOST-IN -s %s -j ACCEPT\n-A PVEFW-HOST-IN -j DROP"
                                        .formatted(ADMINS)));
        BruteForce check = new BruteForce();
        BruteForce.Facts facts =
                check.probe(emptied).read(source).stream().findFirst().orElseThrow();

        assertThat(check.reconcile(facts, emptied, present).orElseThrow().written())
                .extracting(Change.WriteFile::model)
                .contains(standardJail(Cidr.parse(ADMINS).stream().toList(), List.of()));
    }

    @Test
    void failedBanIsNotHiddenByRestart() {
        withActions("own\tunknown\tfailed\t0:65535")
                .fails("has failed to ban an address since the jail started")
                .refusesToFix("a restart would hide the failed ban");
    }

    @Test
    void oneWorkingActionIsEnough() {
        withActions("ufw\tfilter\tinactive ufw\t0:65535", "route\tother\t\t0:65535")
                .passesThoughUnread("no failed logins");
    }

    @Test
    void unrecognizedActionIsNotClaimedToBlock() {
        withActions("own\tunknown\t\t0:65535").passesThoughUnread("holdfast does not recognize the action own");
    }

    @Test
    void unrecognizedActionDoesNotHideAnOpenPort() {
        withActions("nftables\tfilter\t\t22", "chat\tunknown\t\t0:65535")
                .passesThoughUnread("does not recognize the action chat");
    }

    @Test
    void runningJailsAreVerified() {
        node(
                        "",
                        with(
                                SET_UP,
                                Map.of(
                                        "running",
                                        "holdfast-proxmox\t::1\nsshd\t198.51.0.0/16\n",
                                        "actions",
                                        API_ACTION + "sshd\tnftables\tfilter\t\t22\n")))
                .fails("the fail2ban jail holdfast-proxmox does not exempt " + ADMINS)
                .showing("the fail2ban jail sshd does not block port 2222")
                .notShowing("sshd does not exempt");
        node("", with(SET_UP, Map.of("running", ""))).fails("the fail2ban jail sshd is not running");
        node("", with(SET_UP, Map.of("unit", "LoadState=loaded\nActiveState=active\nUnitFileState=disabled\n")))
                .fails("fail2ban.service is active and disabled");
    }

    @Test
    void planNamesListedSourcesThatCanBeBanned() {
        node(ATTACK, STOPPED)
                .under("{firewall: {admin_networks: [%s]}, sshd: {root_login_from: [10.5.0.41, 198.51.100.9]}}"
                        .formatted(ADMINS))
                .fixedBy(steps ->
                        assertThat(steps.notes()).anyMatch(note -> note.startsWith("the policy lists 10.5.0.41, but")));
    }

    @Test
    void bannedSourceOfAListedLoginFails() {
        String rules = packetFilter(
                ":INPUT ACCEPT\n:f2b-sshd -\n-A INPUT -p tcp --dport 22 -j f2b-sshd\n-A f2b-sshd -s 10.5.0.41/32 -j REJECT\n-A f2b-sshd -j RETURN");
        CheckBench node = bench(
                new BruteForce(), source("", SET_UP, LogPathOutput.HEALTHY).outputs("firewall.rules", rules));
        node.under("sshd: { root_login_from: [10.5.0.0/24] }")
                .fails("has banned 10.5.0.41,")
                .advising("unban 10.5.0.41");
        node.under("sshd: { root_login_from: [10.5.0.40] }").passesThoughUnread("no failed logins");
    }

    private static String packetFilter(String rules) {
        return section("iptables", "*filter\n%s\nCOMMIT".formatted(rules))
                + absent("proxies")
                + section("routes", "")
                + section("sockets", "tcp LISTEN 0 0 0.0.0.0:22 *:* users:((\"sshd\",pid=1,fd=2))")
                + section("addresses", "2: vmbr0    inet 10.1.0.11/24 scope global")
                + section("ways", "default via 10.1.0.1 dev vmbr0")
                + section("ways6", "")
                + section("switches", "")
                + finished();
    }

    private static Fail2ban.Jail standardJail(List<Cidr> exempt, List<Fail2ban.JailName> others) {
        return new Fail2ban.Jail(
                8006,
                exempt,
                List.of(new JailValue("22"), new JailValue("2222")),
                others,
                new JailValue("5"),
                new JailValue("1h"),
                new JailValue("1h"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            maxretry 3 3;findtime 86400 1d;bantime -1 -1;port 0:65535 | 0:65535      | 3 | 1d | -1
            maxretry 9 9;findtime 600 10m;bantime 604800 1w;port 22   | 22,2222      | 5 | 1h | 1w
            bantime 60 60;port 22;port 8006                           | 22,8006,2222 | 5 | 1h | 1h
            """)
    void fixKeepsTheStricterLimitsOfTheJails(String rows, String ports, String tries, String window, String ban) {
        node("", with(SET_UP, Map.of("running", "", "limits", rows.replace(';', '\n'))))
                .fixedBy(steps -> {
                    Change.WriteFile jail = steps.written().getLast();
                    assertThat(new Templates(getClass().getClassLoader())
                                    .render(jail.template(), jail.model())
                                    .lines())
                            .contains(
                                    "port = " + ports,
                                    "maxretry = " + tries,
                                    "findtime = " + window,
                                    "bantime = " + ban);
                });
    }
}
