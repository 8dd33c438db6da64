package holdfast.checks.time;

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
import java.util.OptionalDouble;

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
    record Facts(TimeState state, Reading<ClockOffset> clock, Reading<TimeSources> sources) {

        TimeSources.Trial trial() {
            return sources.map(TimeSources::trial).orElse(TimeSources.Trial.NONE);
        }
    }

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
        boolean hasOneSynchronizedDaemon = active.size() == 1 && facts.state().isSynchronized(active.getFirst());
        if (servers.isEmpty() || !hasOneSynchronizedDaemon) {
            return clock;
        }
        Optional<Verdict> unused = unusedServers(facts, servers, policy);
        if (unused.isEmpty()) {
            return clock;
        }
        return clock instanceof Verdict.Pass ? unused.get() : FaultId.withFurther(clock, unused.get());
    }

    /** A fix that starts or stops a daemon can leave the servers to the next run. The fix that adds them verifies that. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluateClock(facts, policy);
    }

    private static Optional<Verdict> unusedServers(Facts facts, List<String> servers, Policy policy) {
        if (facts.sources() instanceof Reading.Unknown(var why)) {
            return Optional.of(new Verdict.Unknown(why));
        }
        TimeSources found = facts.sources().orThrow();
        // A server that responds now is used at the daemon's next poll.
        boolean hasRecovered = found.trial().gotResponse() && servers.stream().allMatch(found::includes);
        if (hasRecovered || servers.stream().anyMatch(found::includesWorking)) {
            return Optional.empty();
        }
        if (found.timedOut().isPresent()) {
            return Optional.of(unknown(
                    "the node's DNS servers did not respond for %s, so it is unknown whether that is one of its time sources",
                    found.timedOut().get()));
        }
        String daemon = facts.state().active().getFirst();
        List<String> loaded = servers.stream().filter(found::includes).toList();
        TimeFault fault = loaded.isEmpty()
                ? new TimeFault.OtherServers(daemon, found.sources())
                : new TimeFault.SilentServers(daemon, loaded);
        return Optional.of(fault.failure(facts, policy));
    }

    private static Verdict evaluateClock(Facts facts, Policy policy) {
        List<Verdict> results = new ArrayList<>();
        daemonFaults(facts.state()).forEach(fault -> results.add(fault.failure(facts, policy)));
        facts.state().active().forEach(daemon -> results.add(evaluateDaemon(daemon, facts, policy)));
        return results.stream().reduce(FaultId::withFurther).orElseThrow();
    }

    private static List<TimeFault> daemonFaults(TimeState state) {
        List<TimeFault> faults = new ArrayList<>();
        if (!state.unmanaged().isEmpty()) {
            faults.add(new TimeFault.UnmanagedDaemon(state.unmanaged(), state.active()));
        } else if (state.active().isEmpty()) {
            faults.add(new TimeFault.NoDaemon(state.masked().contains("chrony")));
        }
        if (state.active().size() > 1) {
            faults.add(new TimeFault.SeveralDaemons(state.active()));
        }
        return faults;
    }

    private static Verdict evaluateDaemon(String daemon, Facts facts, Policy policy) {
        return switch (facts.state().statuses().get(daemon)) {
            case null -> unknown("%s was not queried", daemon);
            case Reading.Unknown(var why) -> unknown("%s is running but did not respond: %s", daemon, why);
            case Reading.Known(var status) ->
                statusFault(daemon, status, policy)
                        .<Verdict>map(fault -> fault.failure(facts, policy))
                        .orElseGet(() -> passed(daemon, status));
        };
    }

    private static Optional<TimeFault> statusFault(String daemon, DaemonStatus status, Policy policy) {
        if (!status.isSynchronized()) {
            return Optional.of(new TimeFault.NotSynchronized(daemon, status));
        }
        int limit = policy.get(PolicyKeys.TIME_MAX_OFFSET_MS);
        OptionalDouble offset = status.offsetMillis();
        if (offset.isPresent() && offset.getAsDouble() > limit) {
            return Optional.of(new TimeFault.OffsetTooLarge(daemon, status.source(), offset.getAsDouble(), limit));
        }
        return Optional.empty();
    }

    private static Verdict passed(String daemon, DaemonStatus status) {
        String offset = status.offsetMillis().isPresent()
                ? "with an offset of %.1f ms".formatted(status.offsetMillis().getAsDouble())
                : "and does not report its offset";
        String command = daemon.equals("chrony") ? "chronyc tracking" : "timedatectl";
        Verdict.Pass pass = pass("%s is synchronized to %s, %s", daemon, status.source(), offset)
                .evidence("%s is synchronized".formatted(daemon), command);
        return status.restsOnLocalClock()
                ? pass.evidence(
                        "the only time server in use runs on its own clock, without an upstream source",
                        commandForReference(daemon))
                : pass;
    }

    private static String commandForReference(String daemon) {
        return switch (daemon) {
            case "chrony" -> "chronyc ntpdata";
            case "systemd-timesyncd" -> "timedatectl timesync-status";
            default -> "ntpq -pn";
        };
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
                .filter(_ -> isInUse)
                .flatMap(text -> ChronyFix.replacing(text, facts, policy));
    }
}
