package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.log;
import static holdfast.checks.access.AccessFixture.use;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ApiUsageHistory.DateRange;
import holdfast.testkit.FakeSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class TokenSourcesTest {

    private static final String TOKEN = "alice@pve!backup";
    private static final LocalDate TODAY = LocalDate.ofInstant(FakeSource.NOW, ZoneOffset.UTC);

    /** Returns a node with these recent uses of the token, each an address and a day in November. */
    private static AccessFixture used(String... uses) {
        StringBuilder lines = new StringBuilder();
        for (String one : uses) {
            String[] part = one.split(" ", -1);
            lines.append(use(TOKEN, part[0], Integer.parseInt(part[1])));
        }
        return compliant().log(log().replace("end\n", lines + "end\n"));
    }

    private static String from(String networks) {
        return "access: { lists: [ { tokens: [ { id: '%s', from: [%s] } ] } ] }".formatted(TOKEN, networks);
    }

    /** Returns a history of this many days: addresses, and how many days ago each was first used. */
    private static ApiUsageHistory known(int days, Map<String, Integer> addresses) {
        TreeMap<String, DateRange> uses = new TreeMap<>();
        addresses.forEach((address, ago) -> uses.put(address, new DateRange(TODAY.minusDays(ago), TODAY)));
        return new ApiUsageHistory(
                Optional.of(new DateRange(TODAY.minusDays(days), TODAY)),
                new TreeMap<>(),
                new TreeMap<>(Map.of(TOKEN, uses)));
    }

    @Test
    void useFromUnlistedAddressIsReportedImmediately() {
        AccessFixture some = used("192.0.2.7 19", "203.0.113.9 20", "203.0.113.9 21");
        bench(new TokenSources(), some.source())
                .under(from("192.0.2.0/24, '2001:db8::/32'"))
                .failsAs(Severity.HIGH, "API tokens used from unexpected addresses: alice@pve!backup")
                .showing(
                        "used from 203.0.113.9 on 2026-11-21, but the access list allows only 192.0.2.0/24, 2001:db8:0:0:0:0:0:0/32")
                .notShowing("192.0.2.7")
                .advising("holdfast token trace 'alice@pve!backup'")
                .advising("holdfast token revoke 'alice@pve!backup' --watch 10m")
                .offersNoFix();
        bench(new TokenSources(), some.source())
                .under(from("192.0.2.0/24, 203.0.113.9"))
                .passes();
    }

    @Test
    void newAddressOfStableTokenIsReported() {
        bench(
                        new TokenSources(),
                        used("203.0.113.9 20")
                                .withHistory(known(60, Map.of("192.0.2.7", 60)))
                                .source())
                .failsAs(Severity.MEDIUM, TOKEN)
                .showing("used from 203.0.113.9 since 2026-11-20, but previously only from 192.0.2.7");
        bench(
                        new TokenSources(),
                        used("192.0.2.7 20")
                                .withHistory(known(60, Map.of("192.0.2.7", 60)))
                                .source())
                .passes();
    }

    @Test
    void newAddressOfRoamingTokenPasses() {
        bench(
                        new TokenSources(),
                        used("203.0.113.9 20")
                                .withHistory(known(60, Map.of("192.0.2.7", 60, "192.0.2.8", 20)))
                                .source())
                .passes();
        bench(
                        new TokenSources(),
                        used("2001:db8:1:2::9 20")
                                .withHistory(known(60, Map.of("2001:db8:1:2::7", 60)))
                                .source())
                .passes();
    }

    @Test
    void shortHistoryIsSkipped() {
        bench(new TokenSources(), used("203.0.113.9 20").source()).skips("stored scans do not yet cover 30 days");
        bench(new TokenSources(), used().source()).passes();
    }

    @Test
    void manyAddressesInOneDayAreReported() {
        String[] uses = new String[16];
        for (int i = 0; i < uses.length; i++) {
            uses[i] = "192.0.2.%d 20".formatted(i + 1);
        }
        bench(new TokenSources(), used(uses).source())
                .failsAs(Severity.LOW, TOKEN)
                .showing("used from 16 addresses on 2026-11-20");
        uses[3] = "192.0.2.1 20";
        bench(new TokenSources(), used(uses).source()).skips("do not yet cover");
    }

    @Test
    void requestsForwardedByMembersAreIgnored() {
        FakeSource one =
                used("192.0.2.12 20", "127.0.0.1 20", "::1 20").member(1, 2).source();
        FakeSource two = compliant().member(2, 2).source();
        bench(new TokenSources(), one, two).under(from("198.51.100.0/24")).passesThoughUnread("");
    }

    @Test
    void unreadableMemberLogDoesNotHideUnexpectedAddress() {
        FakeSource one = used("203.0.113.9 20").member(1, 2).source();
        FakeSource two = compliant().member(2, 2).source().unavailable("access.log", "the command timed out");
        bench(new TokenSources(), one, two).under(from("192.0.2.0/24")).fails(TOKEN);
        bench(new TokenSources(), one, two).under(from("203.0.113.0/24")).isUnknown("the command timed out");
    }
}
