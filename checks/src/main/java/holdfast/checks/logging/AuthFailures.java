package holdfast.checks.logging;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.access.FailedLogins;
import holdfast.access.FailedLogins.Breach;
import holdfast.access.FailedLogins.Failure;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.text.Clean;
import holdfast.text.VolatileText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Nobody guesses passwords or tokens, and nobody has guessed right. */
@CheckInfo(
        title = "The journal shows few failed logins",
        problem = "Passwords or tokens are being guessed",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        tags = {"access", "logging"},
        references = {
            "sshd(8), openssh auth.c auth_log",
            "pve-access-control PVE/AccessControl.pm, pve-manager PVE/HTTPServer.pm: authentication failure"
        })
public final class AuthFailures implements Check.OfCluster<FailedLogins> {

    /** A day: what every scan that runs once a day sees whole. */
    private static final int HOURS = 24;

    /**
     * Failures that have an address, a user or neither in common.
     *
     * @param what in words, with its article
     */
    private record Group(String what, long count) {}

    @Override
    public Probe<FailedLogins> probe(Policy policy) {
        return FailedLogins.probe(HOURS);
    }

    @Override
    public boolean asksStandalone() {
        return true;
    }

    @Override
    public Verdict judge(List<Member<FailedLogins>> members, Policy policy) {
        List<FailedLogins> logs = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        List<String> breaches = new ArrayList<>();
        for (Member<FailedLogins> member : members) {
            switch (member.reading()) {
                case Reading.Unknown<FailedLogins>(var why) -> silent.add("%s: %s".formatted(member.node(), why));
                case Reading.Known<FailedLogins>(var log) -> {
                    logs.add(log);
                    log.breaches().stream()
                            .map(breach -> words(member.node(), breach))
                            .forEach(breaches::add);
                }
            }
        }
        int limit = policy.logging().maxFailedLogins();
        if (!breaches.isEmpty()) {
            return fail("a password was accepted after many that were not: %s", breaches.getFirst())
                    .severity(Severity.CRITICAL)
                    .expected("no password guessed")
                    .actual("perhaps %d".formatted(breaches.size()))
                    .evidence(breaches)
                    .advice(
                            "ask its owner whether it was he; if not, lock the account and look what was done",
                            "then allow keys only: see sshd.password-authentication");
        }
        List<Group> all = groups(logs);
        List<Group> groups = all.stream()
                .filter(group -> group.count() > limit)
                .sorted(Comparator.comparingLong(Group::count).reversed())
                .toList();
        if (!groups.isEmpty()) {
            return fail(
                            "%s logins failed in a day %s%s",
                            VolatileText.of(groups.getFirst().count()),
                            groups.getFirst().what(),
                            groups.size() > 1
                                    ? ", and %s %s"
                                            .formatted(
                                                    VolatileText.of(
                                                            groups.get(1).count()),
                                                    groups.get(1).what())
                                    : "")
                    .expected("at most %d from one address or for one user".formatted(limit))
                    .actual("more")
                    .evidence(groups.stream()
                            .limit(12)
                            .map(group -> "%s: %s".formatted(group.what(), VolatileText.of(group.count())))
                            .toList())
                    .advice(
                            "see who it is: holdfast access failures",
                            "close the port to strangers: see firewall.exposure",
                            "have guessers stopped: see host.brute-force");
        }
        return silent.isEmpty()
                ? pass(
                        "%s from one address or for one user in a day; more than %d would be guessing",
                        all.isEmpty()
                                ? "no failed login"
                                : VolatileText.text("at most %d failed logins"
                                        .formatted(all.stream()
                                                .mapToLong(Group::count)
                                                .max()
                                                .orElse(0))),
                        limit)
                : unknown("not all members told their failed logins: %s", silent.getFirst());
    }

    private static String words(String member, Breach breach) {
        return "%s on %s from %s, after %d failures within an hour"
                .formatted(
                        breach.user().equals(FailedLogins.NOBODY) ? "somebody" : Clean.line(breach.user(), 60),
                        member,
                        breach.address(),
                        breach.failures());
    }

    /** Over all members, since a guesser goes from one to the next. */
    private static List<Group> groups(List<FailedLogins> logs) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (Failure failure :
                logs.stream().flatMap(log -> log.failures().stream()).toList()) {
            Stream.of(
                            failure.address().equals(FailedLogins.NOBODY) ? "" : "from " + failure.address(),
                            failure.user().equals(FailedLogins.NOBODY) ? "" : "for " + Clean.line(failure.user(), 60),
                            failure.door() == FailedLogins.Door.TOKEN
                                    ? "with a token that is wrong or has expired"
                                    : "")
                    .filter(what -> !what.isEmpty())
                    .forEach(what -> counts.merge(what, failure.count(), Long::sum));
        }
        return counts.entrySet().stream()
                .map(entry -> new Group(entry.getKey(), entry.getValue()))
                .toList();
    }
}
