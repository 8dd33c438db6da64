package holdfast.checks.access;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.AccessLog;
import holdfast.model.access.LogPath;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Many denied calls mean a client that lacks a privilege, or an intruder who tests what stolen credentials allow. */
@CheckInfo(
        id = "access.denied-calls",
        since = 3,
        title = "The API log shows few denied calls",
        problem = "A user or token makes many API calls that it has no permission for",
        severity = Severity.MEDIUM,
        tags = {"accounts", "tokens", "logging"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "Proxmox VE Administration Guide, User Management, Permission Management"
        })
public final class DeniedCalls implements AccessCheck {

    private static final Probe<Access.Facts> PROBE = Probe.both(
            Access.FILES_AND_LOG,
            new Probe.Excerpt<>(LogPath.PROBE, LogPath::accessLogGap),
            (facts, gap) -> gap.map(lost -> new Access.Facts(
                            facts.files(),
                            facts.membership(),
                            facts.now(),
                            new Reading.Unknown<>(lost.text()),
                            facts.memory(),
                            facts.certificates(),
                            facts.authority()))
                    .orElse(facts));

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(
                members,
                List.of(Observed.LOG),
                access -> evaluate(access, policy.get(PolicyKeys.ACCESS_MAX_DENIED_CALLS)));
    }

    private static Verdict evaluate(Access access, int limit) {
        // From yesterday on, so that a daily scan sees every day completely.
        LocalDate first = access.today().minusDays(1);
        Map<String, Map<LocalDate, List<AccessLog.Use>>> callers = access.readLogs().denied().stream()
                .filter(use -> !use.day().isBefore(first))
                .collect(Collectors.groupingBy(
                        AccessLog.Use::who,
                        TreeMap::new,
                        Collectors.groupingBy(AccessLog.Use::day, TreeMap::new, Collectors.toList())));
        List<Access.Violation> violations = new ArrayList<>();
        callers.forEach(
                (who, days) -> days.values().stream()
                        .max(Comparator.comparingLong(uses -> count(access, uses)))
                        .filter(uses -> count(access, uses) > limit)
                        .ifPresent(
                                uses -> violations.add(
                                        Access.violation(
                                                ViolationId.of("denied-calls", who),
                                                who,
                                                "%s: %d denied calls on %s, from %s"
                                                        .formatted(
                                                                who,
                                                                count(access, uses),
                                                                uses.getFirst().day(),
                                                                Plural.list(
                                                                        uses.stream()
                                                                                .map(AccessLog.Use::address)
                                                                                .distinct()
                                                                                .sorted()
                                                                                .toList(),
                                                                        3)),
                                                Advice.holdfast(
                                                        "show the calls",
                                                        "access log --reads --since 48h --by " + Shell.word(who)),
                                                "grant the missing privilege or correct the client; if you do not know the client, revoke its credentials; the finding remains until these calls are older than yesterday"))));
        if (!violations.isEmpty()) {
            return Access.failFor("more than %d API calls in a day were denied".formatted(limit), violations)
                    .expected("at most %d denied calls per day for each user and token".formatted(limit));
        }
        return access.log() instanceof Reading.Unknown<AccessLog>(var why)
                ? access.unknown(why)
                : Verdict.pass(
                        "no user or token had more than %d denied calls, today or yesterday; the log does not show denials in the web interface",
                        limit);
    }

    /** A call that another member denies is logged twice: with the client's address, and there with the forwarding member's. */
    private static long count(Access access, List<AccessLog.Use> uses) {
        return Collections.max(uses.stream()
                .collect(Collectors.partitioningBy(
                        use -> access.isMemberAddress(use.address()), Collectors.summingLong(AccessLog.Use::calls)))
                .values());
    }
}
