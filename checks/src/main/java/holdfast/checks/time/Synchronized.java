package holdfast.checks.time;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that exactly one time daemon runs, is synchronized to a real source, is within the policy's maximum
 * offset, and has one of the policy's servers among its sources.
 */
@CheckInfo(
        id = "time.synchronized",
        title = "The clock is synchronized to a time source",
        problem = "The clock is not properly synchronized",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        tags = {"cis"},
        references = {
            "chronyc(1), timedatectl(1), ntpq(1), ntpctl(8)",
            "Proxmox VE Administration Guide, Time Synchronization"
        },
        headlines = {
            @Headline(subject = "no-daemon|chrony-masked", text = "No time daemon is running"),
            @Headline(subject = "several-daemons", text = "Several time daemons are running"),
            @Headline(subject = "unmanaged-daemon", text = "A time daemon is running outside its service"),
            @Headline(subject = "offset-too-large", text = "The clock is too far off"),
            @Headline(subject = "other-servers", text = "The node does not use the policy's time servers"),
            @Headline(subject = "\\S+", text = "The clock is not synchronized")
        })
public final class Synchronized implements Check.WithFiles<Synchronized.Facts> {

    /**
     * The state of the time daemons.
     *
     * @param clock needed only for the fix, where chrony cannot measure the offset
     */
    record Facts(TimeState state, Reading<ClockOffset> clock, Reading<TimeSources> sources) {}

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("time/holdfast.sources", ChronyFix.FILE, id(), ChronyFix.Sources.class));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(TimeState.PROBE, Probe.attempt(new Probe.Clock()), Map::entry),
                Probe.attempt(TimeSources.probe(policy.get(PolicyKeys.TIME_SERVERS))),
                (daemons, sources) -> new Facts(daemons.getKey(), daemons.getValue(), sources));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict clock = evaluateClock(facts, policy);
        List<String> servers = policy.get(PolicyKeys.TIME_SERVERS);
        List<String> active = facts.state().active();
        if (servers.isEmpty() || active.size() != 1 || !facts.state().isSynchronized(active.getFirst())) {
            return clock;
        }
        return unusedServers(facts, servers, policy)
                .map(fault -> clock instanceof Verdict.Pass ? fault : FaultId.withFurther(clock, fault))
                .orElse(clock);
    }

    /** A fix that starts or stops a daemon can leave the servers to the next run. The fix that adds them verifies that. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluateClock(facts, policy);
    }

    private static Optional<Verdict> unusedServers(Facts facts, List<String> servers, Policy policy) {
        if (facts.sources() instanceof Reading.Unknown<TimeSources>(var why)) {
            return Optional.of(new Verdict.Unknown(why));
        }
        TimeSources found = facts.sources().orThrow();
        // A server that responds now is used at the daemon's next poll.
        boolean hasRecovered = found.trial().gotResponse() && servers.stream().allMatch(found::include);
        if (hasRecovered || servers.stream().anyMatch(found::includeWorking)) {
            return Optional.empty();
        }
        if (found.timedOut().isPresent()) {
            return Optional.of(unknown(
                    "the node's DNS servers did not respond for %s, so it is unknown whether that is one of its time sources",
                    found.timedOut().get()));
        }
        String daemon = facts.state().active().getFirst();
        List<String> loaded = servers.stream().filter(found::include).toList();
        if (!loaded.isEmpty()) {
            return Optional.of(fail(
                            "%s has never received the time from the policy's time servers: %s",
                            daemon, Plural.list(loaded, 5))
                    .comparedOn("silent-servers", loaded)
                    .expected("a response from one of " + Plural.list(servers, 5))
                    .actual("none since %s started".formatted(daemon))
                    .remedy(
                            loaded.size() == servers.size()
                                    ? TimeObstacles.ofTrial(found.trial(), servers)
                                            .orElse(TimeObstacles.silent(servers))
                                    : ChronyFix.adding(daemon, facts, policy)));
        }
        return Optional.of(
                fail("%s has none of the policy's time servers among its sources: %s", daemon, Plural.list(servers, 5))
                        .comparedOn("other-servers", servers)
                        .expected("one of " + Plural.list(servers, 5))
                        .actual(Plural.list(found.sources(), 8))
                        .remedy(ChronyFix.adding(daemon, facts, policy)));
    }

    private static Verdict evaluateClock(Facts all, Policy policy) {
        TimeState facts = all.state();
        List<String> evidence = facts.statuses().entrySet().stream()
                .map(entry -> entry.getKey() + ": " + describe(entry.getValue()))
                .sorted()
                .toList();
        String wanted =
                "one time daemon, synchronized to within %d ms".formatted(policy.get(PolicyKeys.TIME_MAX_OFFSET_MS));
        List<Verdict> faults = new ArrayList<>();
        if (!facts.unmanaged().isEmpty()) {
            String unmanaged = String.join(", ", facts.unmanaged());
            faults.add(fail(
                            "%s is running outside its systemd service%s",
                            unmanaged,
                            facts.active().isEmpty()
                                    ? " and will not start at the next boot"
                                    : " and conflicts with %s".formatted(String.join(" and ", facts.active())))
                    .comparedOn(
                            "unmanaged-daemon",
                            facts.unmanaged().stream()
                                    .map(line -> line.split(" ", 2)[0])
                                    .toList())
                    .comparedOn("daemon", facts.active())
                    .expected(wanted)
                    .actual(unmanaged)
                    .evidence(evidence)
                    .remedy(Remedy.refused(
                            "%s may have been started intentionally".formatted(unmanaged),
                            "find out what started the process: systemctl status PID",
                            "stop the process, and run a single time daemon as a systemd service")));
        } else if (facts.active().isEmpty()) {
            boolean masked = facts.masked().contains("chrony");
            faults.add(fail("no time daemon is running%s", masked ? ": chrony.service is masked" : "")
                    .comparedOn(masked ? "chrony-masked" : "no-daemon")
                    .expected(wanted)
                    .actual("chrony, systemd-timesyncd, ntpsec and openntpd are all inactive")
                    .remedy(ChronyFix.of(all, policy)));
        }
        if (facts.active().size() > 1) {
            faults.add(fail(
                            "%d conflicting time daemons are running: %s",
                            facts.active().size(), String.join(", ", facts.active()))
                    .comparedOn("several-daemons", facts.active())
                    .expected(wanted)
                    .actual(String.join(" and ", facts.active()))
                    .evidence(evidence)
                    .remedy(ChronyFix.of(all, policy)));
        }
        for (String daemon : facts.active()) {
            faults.add(
                    switch (facts.statuses().get(daemon)) {
                        case null -> unknown("%s was not queried", daemon);
                        case Reading.Unknown<TimeState.DaemonStatus>(var why) ->
                            unknown("%s is running but did not respond: %s", daemon, why);
                        case Reading.Known<TimeState.DaemonStatus>(var status) ->
                            evaluate(daemon, status, all, wanted, evidence, policy);
                    });
        }
        return faults.stream().reduce(FaultId::withFurther).orElseThrow();
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(ChronyFix.FILE, "server .*"));
    }

    @Override
    public Optional<Remedy> reconcile(Facts facts, Policy policy, PresentFiles present) {
        boolean isInUse = facts.state().active().equals(List.of("chrony"))
                && facts.state().chrony().readsSources().orElse(false);
        return present.text(ChronyFix.FILE)
                .filter(text -> isInUse)
                .flatMap(text -> ChronyFix.replacing(text, facts, policy));
    }

    private static String describe(Reading<TimeState.DaemonStatus> reading) {
        return switch (reading) {
            case Reading.Unknown<TimeState.DaemonStatus>(var why) -> why;
            case Reading.Known<TimeState.DaemonStatus>(var status) ->
                "%s, source %s, offset %s"
                        .formatted(
                                status.detail(),
                                status.source().isEmpty() ? "none" : status.source(),
                                status.offsetMillis().isPresent()
                                        ? "%.3f ms"
                                                .formatted(status.offsetMillis().getAsDouble())
                                        : "not reported");
        };
    }

    private static Verdict evaluate(
            String daemon,
            TimeState.DaemonStatus status,
            Facts all,
            String wanted,
            List<String> evidence,
            Policy policy) {
        if (!status.isSynchronized()) {
            return fail("the clock is not synchronized: %s", status.detail())
                    .comparedOn(status.state(), daemon)
                    .expected(wanted)
                    .actual(status.detail())
                    .evidence(evidence)
                    .remedy(ChronyFix.of(all, policy));
        }
        if (status.offsetMillis().isPresent()
                && status.offsetMillis().getAsDouble() > policy.get(PolicyKeys.TIME_MAX_OFFSET_MS)) {
            return fail(
                            "the clock is %s ms off from %s, which exceeds the limit of %d ms",
                            "%.1f".formatted(status.offsetMillis().getAsDouble()),
                            status.source(),
                            policy.get(PolicyKeys.TIME_MAX_OFFSET_MS))
                    .comparedOn("offset-too-large", daemon)
                    .comparedOn("max-offset-ms", policy.get(PolicyKeys.TIME_MAX_OFFSET_MS))
                    .expected(wanted)
                    .actual("%.1f ms".formatted(status.offsetMillis().getAsDouble()))
                    .evidence(evidence)
                    .advice(
                            "wait for the time daemon to slew the clock, then scan again; never step the clock of a running cluster member");
        }
        return pass(
                        "%s is synchronized to %s%s",
                        daemon,
                        status.source(),
                        status.offsetMillis().isPresent()
                                ? ", with an offset of %s ms"
                                        .formatted("%.1f"
                                                .formatted(status.offsetMillis().getAsDouble()))
                                : ", and does not report its offset")
                .evidence(
                        "%s is synchronized".formatted(daemon),
                        daemon.toString().contains("chrony") ? "chronyc tracking" : "timedatectl");
    }
}
