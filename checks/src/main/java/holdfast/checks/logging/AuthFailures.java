package holdfast.checks.logging;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.access.FailedLogins;
import holdfast.model.access.FailedLogins.Breach;
import holdfast.model.access.FailedLogins.Failure;
import holdfast.model.access.LogPath;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks the journal for guessed passwords or tokens, and for a guess that may have succeeded. */
@CheckInfo(
        id = "logging.auth-failures",
        title = "The journal shows few failed logins",
        problem = "Passwords or tokens are being guessed",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        tags = {"access", "logging"},
        references = {
            "sshd(8), openssh auth.c auth_log",
            "pve-access-control PVE/AccessControl.pm, pve-manager PVE/HTTPServer.pm: authentication failure"
        },
        headlines = {
            @Headline(subject = "password-guessed", text = "A login succeeded after many failed attempts"),
            @Headline(subject = "failed-logins", text = "Many logins have failed")
        })
public final class AuthFailures implements Check.OfCluster<AuthFailures.Facts> {

    record Facts(FailedLogins logins, Reading<LogPath> path) {}

    /** One day, so that daily scans cover the journal without gaps. */
    private static final int HOURS = 24;

    private static final String REMAINS = "the finding remains until these logins are %d hours old".formatted(HOURS);

    /**
     * Failures that share an address or a user, or that used a token.
     *
     * @param description a phrase that describes them, such as "from ADDRESS"
     */
    private record Group(FaultId id, String description, long count) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(FailedLogins.probe(HOURS), Probe.attempt(LogPath.PROBE), Facts::new);
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<FailedLogins> logs = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        List<FaultId> breachIds = new ArrayList<>();
        List<String> breaches = new ArrayList<>();
        for (Member<Facts> member : members) {
            switch (member.reading()) {
                case Reading.Unknown<Facts>(var why) -> unread.add("%s: %s".formatted(member.node(), why));
                case Reading.Known<Facts>(Facts(var log, var path)) -> {
                    LogPath.whyUncounted(path).ifPresent(why -> unread.add("%s: %s".formatted(member.node(), why)));
                    log.gap().ifPresent(why -> unread.add("%s: %s".formatted(member.node(), why)));
                    logs.add(log);
                    log.breaches()
                            .forEach(breach -> breachIds.add(
                                    FaultId.of("password-guessed", breach.user(), member.node(), breach.address())));
                    log.breaches().stream()
                            .map(breach -> describe(member.node(), breach))
                            .forEach(breaches::add);
                }
            }
        }
        int limit = policy.get(PolicyKeys.LOGGING_MAX_FAILED_LOGINS);
        if (!breaches.isEmpty()) {
            return FaultId.addTo(
                            fail("a password login succeeded after many failed attempts: %s", breaches.getFirst()),
                            breachIds.stream())
                    .severity(Severity.CRITICAL)
                    .expected("no successful login after repeated failures")
                    .actual("%d possibly guessed".formatted(breaches.size()))
                    .evidence(breaches)
                    .advice(
                            "confirm the login with the account's owner; if it was unauthorized, lock the account and review its activity",
                            "then allow only key-based logins: see sshd.password-authentication",
                            REMAINS);
        }
        List<Group> all = groups(logs);
        List<Group> groups = all.stream()
                .filter(group -> group.count() > limit)
                .sorted(Comparator.comparingLong(Group::count).reversed())
                .toList();
        if (!groups.isEmpty()) {
            return FaultId.addTo(
                            fail(
                                    "%s%s logins failed in the last 24 hours %s%s",
                                    logs.stream().anyMatch(FailedLogins::endedEarly) ? "at least " : "",
                                    groups.getFirst().count(),
                                    groups.getFirst().description(),
                                    groups.size() > 1
                                            ? ", and %s %s"
                                                    .formatted(
                                                            groups.get(1).count(),
                                                            groups.get(1).description())
                                            : ""),
                            groups.stream().map(Group::id))
                    .expected("at most %d failed logins per address or user".formatted(limit))
                    .comparedOn("max-failed-logins", limit)
                    .actual("more than " + limit)
                    .evidence(groups.stream()
                            .limit(12)
                            .map(group -> "%s: %s".formatted(group.description(), group.count()))
                            .toList())
                    .advice(
                            Advice.holdfast("find the source of the failed logins", "access failures"),
                            "if the source is your own client, correct its password or token",
                            "close the port to untrusted networks: see firewall.exposure",
                            "block brute-force attempts: see host.brute-force",
                            REMAINS);
        }
        if (unread.isEmpty()) {
            return passed(all, limit);
        }
        Verdict.Unknown result = unknown("the failed logins could not be read on every member: %s", unread.getFirst());
        List<String> withGap = members.stream()
                .filter(AuthFailures::hasJournalGap)
                .map(Member::node)
                .toList();
        return withGap.size() == unread.size() ? result.causedBy(LogPath.CHECK, withGap) : result;
    }

    private static boolean hasJournalGap(Member<Facts> member) {
        return member.reading() instanceof Reading.Known<Facts>(var facts)
                && facts.path() instanceof Reading.Known<LogPath>(var path)
                && path.journalGap().isPresent();
    }

    private static Verdict passed(List<Group> all, int limit) {
        return pass(
                        "%s per address or user in the last 24 hours (limit: %d)",
                        all.isEmpty()
                                ? "no failed logins"
                                : "at most %s"
                                        .formatted(Plural.count(
                                                all.stream()
                                                        .mapToLong(Group::count)
                                                        .max()
                                                        .orElse(0),
                                                "failed login")),
                        limit)
                .evidence("no address or user with more than %d failed logins".formatted(limit), FailedLogins.SOURCE);
    }

    private static String describe(String member, Breach breach) {
        return "%s on %s from %s, after %d failures within an hour"
                .formatted(
                        breach.user().equals(FailedLogins.UNKNOWN)
                                ? "an unidentified user"
                                : Clean.line(breach.user(), TextSize.NAME),
                        member,
                        breach.address(),
                        breach.failures());
    }

    private static FaultMessage ofUser(String user) {
        return new FaultMessage(
                FaultId.of("user", user),
                user.equals(FailedLogins.UNKNOWN) ? "" : "for " + Clean.line(user, TextSize.NAME));
    }

    /** Counts across all members, because an attacker may move from one to the next. */
    private static List<Group> groups(List<FailedLogins> logs) {
        Map<FaultMessage, Long> counts = new LinkedHashMap<>();
        for (Failure failure :
                logs.stream().flatMap(log -> log.failures().stream()).toList()) {
            Stream.of(
                            new FaultMessage(
                                    FaultId.of("address", failure.address()),
                                    failure.address().equals(FailedLogins.UNKNOWN) ? "" : "from " + failure.address()),
                            ofUser(failure.user()),
                            new FaultMessage(
                                    FaultId.of("invalid-token"),
                                    failure.method() == FailedLogins.LoginMethod.TOKEN
                                            ? "with an invalid or expired API token"
                                            : ""))
                    .filter(description -> !description.text().isEmpty())
                    .forEach(description -> counts.merge(description, failure.count(), Long::sum));
        }
        for (FailedLogins log : logs) {
            log.omittedByUser().forEach(rest -> counts.merge(ofUser(rest.user()), rest.count(), Long::sum));
        }
        return counts.entrySet().stream()
                .map(entry -> new Group(entry.getKey().id(), entry.getKey().text(), entry.getValue()))
                .toList();
    }
}
