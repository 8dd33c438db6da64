package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.POLICY;
import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.log;
import static holdfast.checks.access.AccessFixture.use;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.testkit.FakeSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class UnusedUsersTest {

    @Test
    void userMissingFromLogIsReported() {
        bench(new UnusedUsers(), compliant().log(log("alice@pve", "carol@pve")).source())
                .under(POLICY)
                .failsAs(Severity.LOW, "accounts with no recorded use in the last 5 days: bob@pve")
                .showing("user bob@pve: not used since records began on 2026-11-12");
    }

    @Test
    void neverUsedAccountsAreListedFirst() {
        bench(
                        new UnusedUsers(),
                        compliant()
                                .log(log().replace("end\n", use("alice@pve", "192.0.2.1", 14) + "end\n"))
                                .source())
                .under(POLICY)
                .fails("bob@pve, carol@pve, alice@pve")
                .showing("user alice@pve: last used on 2026-11-14");
    }

    @Test
    void tokenUseCountsForItsUser() {
        bench(
                        new UnusedUsers(),
                        compliant()
                                .log(log("alice@pve!backup", "bob@pve", "carol@pve"))
                                .source())
                .under(POLICY)
                .passes();
    }

    @Test
    void rejectedRequestsDoNotCountAsUse() {
        bench(
                        new UnusedUsers(),
                        compliant()
                                .log(log("alice@pve", "carol@pve")
                                        .replace("end\n", "use\tbob@pve\t192.0.2.1\t2026-11-21\t5\t5\nend\n"))
                                .source())
                .under(POLICY)
                .fails("bob@pve");
    }

    @Test
    void shortLogConfirmsUseButNotDisuse() {
        bench(new UnusedUsers(), compliant().source())
                .passes("used or created within the last 90 days")
                .detectsMutations();
        bench(new UnusedUsers(), compliant().log(log("alice@pve", "carol@pve")).source())
                .skips("collecting data, day 10 of 90: no use of bob@pve");
    }

    @Test
    void missingMemberLogPreventsPass() {
        FakeSource one = compliant().member(1, 2).source();
        FakeSource two = compliant().member(2, 2).source();
        bench(new UnusedUsers(), one, two).under(POLICY).passesThoughUnread("");
        bench(new UnusedUsers(), one, two.copy().fails("access.log", 44, "/var/log/pveproxy/access.log does not exist"))
                .under(POLICY)
                .isUnknown("the access log of pve2 (/var/log/pveproxy/access.log does not exist) could not be read");
        bench(new UnusedUsers(), one).under(POLICY).skips("pve2 (not selected or unreachable)");
        bench(
                        new UnusedUsers(),
                        compliant()
                                .log(log("alice@pve").replace("end", "cut\nend"))
                                .source())
                .under(POLICY)
                .isUnknown("the access log has too many users and addresses to evaluate");
    }

    /** Returns a node with ten days of log and a history of this many days. */
    private static AccessFixture withHistory(int days, Map<String, Integer> lastUses, Map<String, Integer> found) {
        LocalDate today = LocalDate.ofInstant(FakeSource.NOW, ZoneOffset.UTC);
        SortedMap<String, SortedMap<String, ApiUsageHistory.DateRange>> used = new TreeMap<>();
        lastUses.forEach((who, ago) -> used.put(
                who,
                new TreeMap<>(Map.of(
                        "192.0.2.1", new ApiUsageHistory.DateRange(today.minusDays(days), today.minusDays(ago))))));
        SortedMap<String, ApiUsageHistory.DateRange> accounts = new TreeMap<>();
        accounts.put("root@pam", new ApiUsageHistory.DateRange(today.minusDays(days), today));
        found.forEach((who, ago) -> accounts.put(who, new ApiUsageHistory.DateRange(today.minusDays(ago), today)));
        return compliant()
                .log(log("alice@pve", "carol@pve"))
                .withHistory(new ApiUsageHistory(
                        Optional.of(new ApiUsageHistory.DateRange(today.minusDays(days), today.minusDays(1))),
                        accounts,
                        used));
    }

    @Test
    void historyExtendsAccessLog() {
        bench(
                        new UnusedUsers(),
                        withHistory(100, Map.of("bob@pve", 50), Map.of("bob@pve", 100))
                                .source())
                .passes("used or created within the last 90 days");
        bench(
                        new UnusedUsers(),
                        withHistory(100, Map.of("bob@pve", 95), Map.of("bob@pve", 100))
                                .source())
                .fails("accounts with no recorded use in the last 90 days: bob@pve")
                .showing("user bob@pve: last used on 2026-08-19");
        bench(
                        new UnusedUsers(),
                        withHistory(100, Map.of(), Map.of("bob@pve", 100)).source())
                .fails("bob@pve")
                .showing("not used since records began on 2026-08-14");
        bench(
                        new UnusedUsers(),
                        withHistory(89, Map.of(), Map.of("bob@pve", 89)).source())
                .skips("day 89 of 90");
    }

    @Test
    void recentlyCreatedUserPasses() {
        bench(
                        new UnusedUsers(),
                        withHistory(100, Map.of(), Map.of("bob@pve", 3)).source())
                .passes("used or created");
        bench(new UnusedUsers(), withHistory(100, Map.of(), Map.of()).source()).passes("used or created");
    }

    @Test
    void zeroDaysIsAnExemptedPass() {
        bench(new UnusedUsers(), compliant().log(log("alice@pve", "carol@pve")).source())
                .under("access: { unused_days: 0 }")
                .passes("exempted by policy (access.unused_days: 0)");
    }
}
