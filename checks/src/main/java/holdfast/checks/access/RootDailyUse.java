package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.names;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.model.access.AccessLog;
import holdfast.model.access.LogPath;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Actions of root@pam cannot be attributed to a person; those of personal accounts can. */
@CheckInfo(
        id = "access.root-daily-use",
        title = "root@pam is not used for daily work in the web interface or API",
        problem = "root@pam is used for daily work",
        severity = Severity.LOW,
        tags = {"accounts"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "policy access.root_days"
        })
public final class RootDailyUse implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_LOG;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        int allowed = policy.get(PolicyKeys.ACCESS_ROOT_DAYS);
        Map<LocalDate, Set<String>> days = new TreeMap<>();
        Set<String> addresses = new TreeSet<>();
        for (AccessLog.Use use : access.readLogs().by(UserConfig.ROOT)) {
            if (use.calls() > use.refused()) {
                days.computeIfAbsent(use.day(), day -> new TreeSet<>()).add(use.address());
                addresses.add(use.address());
            }
        }
        if (days.size() > allowed) {
            Verdict.Fail failure = Verdict.fail(
                            "the access log shows root@pam in use on %s, from %s",
                            "%d of %d days"
                                    .formatted(
                                            days.size(),
                                            access.readLogs().days().size()),
                            names(List.copyOf(addresses)))
                    .expected("at most %s".formatted(count(allowed, "day", "days")))
                    .actual(count(days.size(), "day", "days"))
                    .evidence(days.entrySet().stream()
                            .map(day ->
                                    "%s: root@pam from %s".formatted(day.getKey(), names(List.copyOf(day.getValue()))))
                            .toList())
                    .comparedOn("address", addresses)
                    .comparedOn("max-days", allowed)
                    .advice(
                            NamedAdministrators.ADD_GROUP,
                            NamedAdministrators.ADD_USER,
                            NamedAdministrators.APPROVE,
                            "reserve root@pam for emergencies and store its password securely; the finding remains until these days have left the access log");
            return allowed == 0
                    ? FaultId.of("last-day", Collections.max(days.keySet())).recordIn(failure)
                    : failure;
        }
        return switch (access.log()) {
            case Reading.Unknown<AccessLog>(var why) -> access.unknown(why);
            case Reading.Known<AccessLog>(var log)
            when log.days().isEmpty() ->
                Verdict.nothingToExamine("the access log has no requests; logging.retention checks that it is kept");
            case Reading.Known<AccessLog>(var log) ->
                pass(
                                "the access log shows root@pam in use on %s",
                                "%d of %d days"
                                        .formatted(days.size(), log.days().size()))
                        .evidence(
                                "addresses that used root@pam",
                                List.copyOf(addresses),
                                "zgrep root@pam " + LogPath.ACCESS_LOG + "*");
        };
    }
}
