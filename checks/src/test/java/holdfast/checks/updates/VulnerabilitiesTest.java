package holdfast.checks.updates;

import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.FeedSamples;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class VulnerabilitiesTest {

    private static final String CURRENT = "3.5.4-1~deb13u2";
    private static final String OLD = "3.5.1-1";

    /** The ages, in days, are those of the history, of each vulnerable version, and of the first match. */
    private static CheckBench check(VulnerabilityData data, String output, int... ages) {
        Vulnerabilities check = new Vulnerabilities(data);
        String seen = IntStream.of(ages)
                .mapToObj(days -> FakeSource.NOW.minus(Duration.ofDays(days)).toEpochMilli() + "\n")
                .collect(Collectors.joining("", "#: first-seen\n", "#= 0\n"));
        return CheckBench.bench(
                check,
                new FakeSource()
                        .outputs(
                                "updates.packages", ages.length == 0 ? output : seen + check.withDatedSection(output)));
    }

    private static CheckBench check(String openssl, String loaded, int... ages) {
        return check(FeedSamples.data(1, "[]"), FeedSamples.node(openssl, loaded), ages);
    }

    @Test
    void withoutDataItRunsNothingAndIsSkipped() {
        CheckBench.bench(new Vulnerabilities(VulnerabilityData.NONE), new FakeSource())
                .skips("no vulnerability data");
    }

    @Test
    void currentNodePassesOnlyWithCurrentData() {
        check(CURRENT, "").passes("no package from Debian").neverPassesUnread().detectsMutations();
        check(FeedSamples.data(8, "[]"), FeedSamples.node(CURRENT, "")).isUnknown("7 days");
        check(FeedSamples.data(1, "[]"), FeedSamples.node(CURRENT, "").replace("trixie", "bookworm"))
                .isUnknown("no data for Debian bookworm");
        check(FeedSamples.data(1, "[]"), FeedSamples.node(CURRENT, "").replace("debian ", "unknown "))
                .isUnknown("apt-get update");
        check(CURRENT, "openssl ?").isUnknown("replaced version of openssl");
    }

    @Test
    void fixIsOverdueAfterMaxDays() {
        check(OLD, "").skips("collecting data");
        check(OLD, "", 90, 5, 5).skips("openssl 3.5.1-1");
        check(OLD, "", 90, 30, 90).passesThoughUnread("more than 30 days: openssl 3.5.1-1");
        check(OLD, "", 90, 31, 90)
                .fails("more than 30 days: openssl")
                .showing("fixed in " + CURRENT)
                .advising("maintain --upgrade --in-place");
        check(FeedSamples.data(8, "[]"), FeedSamples.node(OLD, ""), 31, 31, 31).fails("openssl");
    }

    @Test
    void loadedLibraryIsNotFixed() {
        check(CURRENT, "openssl " + OLD)
                .under("updates: { max_days: 0 }")
                .fails("openssl")
                .showing("is still running");
    }

    @Test
    void advisoriesAloneCanFailButNotPass() {
        Function<String, CheckBench> fixedIn = version -> check(
                        new VulnerabilityData(
                                Map.of(),
                                FeedSamples.data(
                                                1,
                                                "[{id: PSA-1, package: pve-manager, releases: {9: {fixed: %s}}}]"
                                                        .formatted(version))
                                        .advisories()),
                        FeedSamples.node(OLD, ""))
                .under("updates: { max_days: 0 }");
        fixedIn.apply("9.0.4").fails("pve-manager");
        fixedIn.apply("9.0.3").skips("Debian's data is not configured");
    }

    @Test
    void advisoryWithoutFixOrInstalledPackageIsNamed() {
        check(
                        FeedSamples.data(1, "[{id: PSA-1, package: pve-manager, releases: {9: {affected: 9.0.0}}}]"),
                        FeedSamples.node(CURRENT, ""))
                .skips("exposed, and there is no fix yet: PSA-1 (pve-manager)");
        check(
                        FeedSamples.data(1, "[{id: PSA-2, package: pve-manger, releases: {9: {fixed: 9.9}}}]"),
                        FeedSamples.node(CURRENT, ""))
                .passesThoughUnread("misspelled or not installed: PSA-2 (pve-manger)");
    }

    @Test
    void resultsNameTheGapOfDebsecansFormat() {
        check(CURRENT, "").passes("debsecan's format can omit");
        check(OLD, "", 90, 31, 90)
                .fails("openssl")
                .showing("debsecan's format can omit")
                .showing("CVE-1");
    }

    @Test
    void adviceCoversHeldPackagesAndRestarts() {
        check(OLD, "", 90, 31, 90).fails("openssl").advising("apt-mark unhold").advising("--checks updates.running");
    }

    @Test
    void publishedDateNeedsNoHistory() {
        Function<Integer, CheckBench> daysAgo = days -> check(
                FeedSamples.data(
                        1,
                        "[{id: PSA-1, package: pve-manager, published: %s, releases: {9: {fixed: 9.0.4}}}]"
                                .formatted(LocalDate.ofInstant(FakeSource.NOW, ZoneOffset.UTC)
                                        .minusDays(days))),
                FeedSamples.node(CURRENT, ""));
        daysAgo.apply(31).fails("more than 30 days: pve-manager");
        daysAgo.apply(30).passesThoughUnread("exposed: PSA-1");
        daysAgo.apply(-9).skips("collecting data");
    }
}
