package holdfast.checks.ceph;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.CephStatus;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks Ceph's own health, forgotten flags, and the redundancy of its pools. */
@CheckInfo(
        id = "ceph.health",
        since = 2,
        title = "Ceph is healthy",
        problem = "Ceph is not healthy, or a pool has an unsafe min_size",
        severity = Severity.HIGH,
        tags = {"availability", "storage"},
        references = {
            "Ceph documentation, Health checks",
            "Proxmox VE Administration Guide, Deploy Hyper-Converged Ceph Cluster, Ceph Pools"
        },
        headlines = {
            @Headline(subject = "monitor-stopped", text = "Ceph is down"),
            @Headline(subject = "health", text = "Ceph is not healthy"),
            @Headline(subject = "min-size", text = "A Ceph pool has an unsafe min_size")
        })
public final class CephHealth implements Check.OfCluster<Optional<CephHealth.Facts>> {

    /**
     * What a member of a cluster with Ceph reports.
     *
     * @param monitors how many monitors are configured
     * @param monitorStopped whether the member has a monitor that does not listen
     */
    record Facts(int monitors, boolean monitorStopped, Reading<Report> report) {}

    record Report(CephStatus status, List<CephStatus.HealthCheck> checks) {}

    private static final Pattern MONITORS = Pattern.compile("([1-9]\\d{0,3}) (none|running|stopped)");
    private static final Pattern FLAGS = Pattern.compile("([a-z][a-z_,-]*) flag\\(s\\) set");

    static final Probe<Optional<Facts>> PROBE = Probe.command(
                    "ceph.state",
                    Perl.command(PerlScript.beside(CephHealth.class, "health.pl")),
                    Duration.ofSeconds(8),
                    output -> parse(Sections.parse(output.stdout()).finished()))
            .withSources("Ceph: `/etc/pve/ceph.conf`, and the monitors' responses to `health` and `osd pool ls"
                    + " detail`");

    static Optional<Facts> parse(Sections sections) {
        return sections.file("monitors").orThrow().map(text -> {
            Matcher monitors = MONITORS.matcher(text);
            if (!monitors.matches()) {
                throw new IllegalArgumentException("unrecognized monitor state");
            }
            return new Facts(
                    Integer.parseInt(monitors.group(1)),
                    monitors.group(2).equals("stopped"),
                    sections.text("health")
                            .then(health -> sections.text("pools")
                                    .map(pools ->
                                            new Report(CephStatus.parse(health, pools), CephStatus.checks(health)))));
        });
    }

    @Override
    public Probe<Optional<Facts>> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Optional<Facts>>> members, Policy policy) {
        Map<String, Optional<Facts>> read = Member.known(members);
        SequencedMap<String, Facts> withCeph = new LinkedHashMap<>();
        read.forEach((node, facts) -> facts.ifPresent(present -> withCeph.put(node, present)));
        if (withCeph.isEmpty()) {
            return read.isEmpty()
                    ? Member.unread(members).orElseThrow()
                    : Verdict.nothingToExamine("the cluster has no Ceph monitor");
        }
        List<Member<Report>> reports = new ArrayList<>();
        withCeph.forEach((node, facts) -> reports.add(new Member<>(node, facts.report())));
        return Member.known(reports).values().stream()
                .min(Comparator.comparing(report -> report.status().healthy()))
                .map(CephHealth::evaluate)
                .orElseGet(() -> withoutResponse(
                        withCeph, Member.unread(reports).orElseThrow().because()));
    }

    private static Verdict withoutResponse(SequencedMap<String, Facts> members, String why) {
        List<String> stopped = members.entrySet().stream()
                .filter(member -> member.getValue().monitorStopped())
                .map(Map.Entry::getKey)
                .toList();
        int monitors = members.firstEntry().getValue().monitors();
        if (2 * stopped.size() < monitors) {
            return Verdict.unknown("Ceph did not respond: %s", why);
        }
        return Verdict.fail(
                        "Ceph is down: %d of %s stopped (%s)",
                        stopped.size(), Plural.count(monitors, "monitor"), Plural.list(stopped, 6))
                .severity(Severity.CRITICAL)
                .comparedOn("monitor-stopped", stopped)
                .expected("a majority of the monitors is running")
                .actual("no monitor quorum")
                .advice("find the cause on these nodes: systemctl status 'ceph-mon@*'");
    }

    /** Ceph lists pauserd and pausewr, but sets and unsets them together as pause. */
    private static String advice(CephStatus.HealthCheck check) {
        if (check.code().equals("OSD_FLAGS")) {
            return "when the maintenance is done, for each OSD, host or device class with flags in 'ceph health detail': ceph osd unset-group FLAGS NAME";
        }
        Matcher flags = FLAGS.matcher(check.message());
        if (!check.code().equals("OSDMAP_FLAGS") || !flags.matches()) {
            return Authentication.advice(check.code());
        }
        return Stream.of(flags.group(1).split(","))
                .map(flag -> "ceph osd unset " + flag.replaceFirst("^pause(?:rd|wr)$", "pause"))
                .distinct()
                .collect(Collectors.joining("; ", "when the maintenance is done: ", ""));
    }

    /** A waiver for one flag or failed daemon must not cover others. */
    private static String extent(CephStatus.HealthCheck check) {
        return check.code().matches("OSDMAP_FLAGS|OSD_DOWN|OSD_HOST_DOWN|MON_DOWN")
                ? check.message().split(" ", 2)[0]
                : "";
    }

    private static Verdict evaluate(Report report) {
        Faults faults = new Faults();
        for (CephStatus.HealthCheck check : report.checks()) {
            // Muting the warning does not clear the flag.
            boolean isFlag = check.code().equals("OSD_FLAGS")
                    || (check.code().equals("OSDMAP_FLAGS") && check.message().contains("noout"));
            if (isFlag || !check.muted()) {
                faults.add(
                        FaultId.of("health", check.code()).qualified(extent(check)),
                        "%s: %s".formatted(check.code(), check.message()),
                        advice(check));
            }
        }
        for (CephStatus.Pool pool : report.status().pools()) {
            if (pool.minSize() <= pool.needed() || pool.minSize() >= pool.size()) {
                faults.add(
                        FaultId.of("min-size", pool.name(), pool.size(), pool.minSize()),
                        "pool %s has size %d and min_size %d, so it %s"
                                .formatted(
                                        pool.name(),
                                        pool.size(),
                                        pool.minSize(),
                                        pool.minSize() <= pool.needed()
                                                ? "accepts writes without redundancy"
                                                : "stops when one OSD is down"),
                        "use size 3 and min_size 2 for a replicated pool, or min_size k+1 with m of at least 2 for an erasure-coded one");
            }
        }
        String health = report.status().health();
        return faults.failure("HEALTH_OK without noout, and a min_size above 1 and below size")
                .map(verdict -> health.equals("HEALTH_ERR") && verdict instanceof Verdict.Fail fail
                        ? fail.severity(Severity.CRITICAL)
                        : verdict)
                .orElseGet(() -> report.status().healthy()
                        ? Verdict.pass(
                                        "HEALTH_OK, with %s%s",
                                        Plural.count(report.status().pools().size(), "pool"),
                                        report.checks().isEmpty()
                                                ? ""
                                                : "; muted: "
                                                        + Plural.list(
                                                                report.checks().stream()
                                                                        .map(CephStatus.HealthCheck::code)
                                                                        .toList(),
                                                                6))
                                .evidence(health, "ceph health detail")
                                .evidence(
                                        "size and min_size",
                                        report.status().pools().stream()
                                                .map(pool ->
                                                        "%s %d/%d".formatted(pool.name(), pool.size(), pool.minSize()))
                                                .toList(),
                                        "ceph osd pool ls detail")
                        : Verdict.unknown("Ceph reports %s without a health check", health));
    }
}
