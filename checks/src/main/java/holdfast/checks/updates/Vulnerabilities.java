package holdfast.checks.updates;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.vulnerability.Answer;
import holdfast.model.vulnerability.InstalledPackages;
import holdfast.model.vulnerability.NodeExposure;
import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.model.vulnerability.VulnerableVersion;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks how long a node has had vulnerabilities for which a fix exists. */
@CheckInfo(
        id = "updates.vulnerabilities",
        title = "Known vulnerabilities are fixed in time",
        problem = "The fix for a known vulnerability is overdue",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        since = 3,
        references = {"https://security-tracker.debian.org/", "debsecan(1)"},
        sources = "Installed packages, once vulnerability data is configured: `dpkg-query`, `apt-cache"
                + " policy`, `/var/log/dpkg.log` and `/proc/PID/maps`")
public final class Vulnerabilities implements Check.OfNode<Optional<Vulnerabilities.Facts>> {

    private static final int SHOWN = 5;

    /** The line that dates the first scan with usable data from Debian. */
    private static final String MATCHED = "matched";

    private final VulnerabilityData data;
    private final Probe<Optional<Facts>> probe;

    /**
     * A node's packages.
     *
     * @param firstSeen the first scan that found each vulnerable version
     * @param historyStart the first scan that matched the node's packages
     */
    record Dated(InstalledPackages packages, Map<String, Instant> firstSeen, Instant historyStart) {}

    record Facts(Dated node, Instant now) {}

    public Vulnerabilities(VulnerabilityData data) {
        this.data = data;
        // A restart changes none of the inputs, so a list of replaced libraries is not cached.
        CacheMode cache = new CacheMode.Daily(
                        output -> packages(output).loaded().isEmpty(),
                        CacheMode.Daily.Dating.FIRST_SCAN_WITH_IT,
                        this::withDatedSection)
                .reusedByFix();
        this.probe = data.isEmpty()
                ? Probe.constant(Optional.empty())
                : Probe.both(
                        Probe.recalling(InstalledPackages.probe(data.id(), Vulnerabilities::parse), cache),
                        new Probe.Now(),
                        (node, now) -> Optional.of(new Facts(node, now)));
    }

    private static InstalledPackages packages(String output) {
        return InstalledPackages.parse(Sections.parse(output));
    }

    /** Only the controller knows which versions are vulnerable. */
    String withDatedSection(String output) {
        NodeExposure matched = new NodeExposure(data, packages(output));
        return Stream.concat(
                        matched.fixable().stream().map(VulnerableVersion::subject),
                        Stream.of(MATCHED).filter(line -> matched.canMatch()))
                .distinct()
                .map(line -> line + "\n")
                .collect(Collectors.joining("", output + "#: " + CacheMode.Daily.DATED + "\n", "#= 0\n"));
    }

    private static Dated parse(Sections sections) {
        List<Instant> times = CacheMode.Daily.firstSeen(sections);
        List<String> subjects =
                sections.text(CacheMode.Daily.DATED).orElse("").lines().toList();
        Map<String, Instant> firstSeen = new HashMap<>();
        for (int i = 0; i < Math.min(subjects.size(), times.size() - 1); i++) {
            firstSeen.put(subjects.get(i), times.get(i + 1));
        }
        return new Dated(InstalledPackages.parse(sections), firstSeen, firstSeen.getOrDefault(MATCHED, Instant.MAX));
    }

    @Override
    public Probe<Optional<Facts>> probe(Policy policy) {
        return probe;
    }

    @Override
    public Verdict evaluate(Optional<Facts> read, Policy policy) {
        if (read.isEmpty()) {
            return Verdict.notConfigured("no vulnerability data is configured; see holdfast vulnerabilities --help");
        }
        Dated node = read.get().node();
        Instant now = read.get().now();
        NodeExposure matched = new NodeExposure(data, node.packages());
        Map<String, List<VulnerableVersion>> open = matched.fixable().stream()
                .collect(Collectors.groupingBy(VulnerableVersion::subject, TreeMap::new, Collectors.toList()));
        int days = policy.get(PolicyKeys.UPDATES_MAX_DAYS);
        List<List<VulnerableVersion>> overdue = open.values().stream()
                .filter(same -> days == 0
                        || same.stream()
                                .flatMap(one -> daysSincePublished(one, now).stream())
                                .anyMatch(age -> age > days)
                        || node.firstSeen()
                                .getOrDefault(same.getFirst().subject(), now)
                                .plus(Duration.ofDays(days))
                                .isBefore(now))
                .toList();
        if (!overdue.isEmpty()) {
            return failure(overdue, days, matched.formatGap());
        }
        List<String> gaps = matched.gaps(now);
        if (!gaps.isEmpty()) {
            return Verdict.unknown("%s", gaps.getFirst()).evidence(gaps);
        }
        List<String> exposed = matched.advisories(Answer.State.EXPOSED);
        if (open.isEmpty() && !exposed.isEmpty()) {
            return Verdict.skip(SkipReason.NO_FIX, "exposed, and there is no fix yet: %s", Plural.list(exposed, SHOWN));
        }
        String advisories = note("exposed", exposed)
                + note("misspelled or not installed", matched.advisories(Answer.State.NOT_INSTALLED));
        if (data.feeds().isEmpty()) {
            return Verdict.notConfigured(
                    "Debian's data is not configured, and none of your advisories is overdue%s", advisories);
        }
        String names = Plural.list(open.keySet(), SHOWN);
        // A vulnerability that the first scan found can have any age, unless its advisory has a date.
        if (open.values().stream()
                .flatMap(List::stream)
                .filter(one -> daysSincePublished(one, now).isEmpty())
                .map(VulnerableVersion::subject)
                .anyMatch(subject ->
                        !node.firstSeen().getOrDefault(subject, Instant.MIN).isAfter(node.historyStart()))) {
            return Verdict.skip(
                    SkipReason.COLLECTING,
                    "%s: fixes are pending, and the history does not show since when: %s",
                    SkipReason.COLLECTING.label(),
                    names);
        }
        return (open.isEmpty()
                        ? Verdict.pass(
                                "no package from Debian has a known vulnerability with a fix, and none of your advisories applies")
                        : Verdict.pass(
                                "no fix has been pending for more than %s: %s", Plural.count(days, "day"), names))
                .and(advisories + matched.formatGap().map("; "::concat).orElse(""))
                .evidence(
                        "vulnerable versions with a fix: " + (open.isEmpty() ? "none" : names),
                        "holdfast vulnerabilities")
                .evidence(
                        "not covered by Debian's data: "
                                + Plural.count(matched.notCovered().size(), "source package"),
                        "holdfast vulnerabilities -v");
    }

    /** A date in the future says nothing about the age. */
    private Optional<Long> daysSincePublished(VulnerableVersion exposure, Instant now) {
        return data.advisories().stream()
                .filter(advisory -> advisory.ids().contains(exposure.id())
                        && advisory.name().equals(exposure.name()))
                .flatMap(advisory -> advisory.published().stream())
                .map(day -> ChronoUnit.DAYS.between(day, LocalDate.ofInstant(now, ZoneOffset.UTC)))
                .filter(age -> age >= 0)
                .max(Long::compare);
    }

    private static String note(String label, List<String> advisories) {
        return advisories.isEmpty() ? "" : "; %s: %s".formatted(label, Plural.list(advisories, SHOWN));
    }

    private static Verdict failure(List<List<VulnerableVersion>> overdue, int days, Optional<String> formatGap) {
        List<String> names =
                overdue.stream().map(same -> same.getFirst().name()).distinct().toList();
        String limit = days == 0 ? "" : " for more than " + Plural.count(days, "day");
        return Verdict.fail("fixes for known vulnerabilities have been pending%s: %s", limit, Plural.list(names, SHOWN))
                .comparedOn("overdue", names)
                .expected("no fix is pending" + limit)
                .actual(Plural.count(names.size(), "vulnerable package"))
                .evidence(Stream.concat(
                                overdue.stream()
                                        .map(same -> "%s: %s"
                                                .formatted(
                                                        VulnerableVersion.needingLatest(same)
                                                                .describe(),
                                                        Plural.list(
                                                                same.stream()
                                                                        .map(VulnerableVersion::id)
                                                                        .toList(),
                                                                SHOWN))),
                                formatGap.stream())
                        .toList())
                .advice(
                        Advice.holdfast("list them", "vulnerabilities"),
                        Advice.holdfast(
                                "upgrade one node at a time, while its guests keep running",
                                "maintain --upgrade --in-place"),
                        Security.RELEASE_HOLD,
                        Advice.holdfast(
                                "then restart the services that still run the old version, or reboot for a kernel or microcode; to list the services",
                                "scan --checks updates.running"));
    }
}
