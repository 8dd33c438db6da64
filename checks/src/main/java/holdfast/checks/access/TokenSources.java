package holdfast.checks.access;

import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.checks.access.Access.names;
import static holdfast.checks.access.Access.violation;

import holdfast.access.AccessList;
import holdfast.access.AccessList.TokenEntry;
import holdfast.access.AccessLog;
import holdfast.access.UserConfig.Token;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.memory.Memory;
import holdfast.memory.Memory.Days;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.text.Cidr;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A token works from wherever its secret is: one that was stolen is used from somewhere else. */
@CheckInfo(
        title = "The API log shows tokens only from their expected addresses",
        problem = "An API token is used from somewhere else",
        severity = Severity.MEDIUM,
        tags = {"tokens"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "policy access.lists, tokens, from"
        })
public final class TokenSources implements AccessCheck {

    /** So long a token has to be known before a new address says anything. */
    private static final int KNOWN = 30;

    /** So long an address is new. */
    private static final int NEW = 7;

    /** The nodes of a Kubernetes cluster may share a token; that many other machines seldom do. */
    private static final int MANY = 16;

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withListAndLog(policy);
    }

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, access -> judge(access, policy));
    }

    private static Verdict judge(Access access, Policy policy) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) -> unknown("%s", why);
            case Reading.Known<Optional<AccessList>>(var list) -> judge(access, list);
        };
    }

    private static Verdict judge(Access access, Optional<AccessList> list) {
        Memory known = access.readUses();
        LocalDate today = access.today();
        List<Violation> violations = new ArrayList<>();
        List<String> young = new ArrayList<>();
        for (Token token : access.liveTokens()) {
            Map<LocalDate, SortedSet<String>> days = recent(access, token);
            List<Cidr> from = list.flatMap(all -> all.token(token.id()))
                    .map(TokenEntry::from)
                    .orElse(List.of());
            if (!from.isEmpty()) {
                outside(token, from, days).ifPresent(violations::add);
            } else if (!days.isEmpty()) {
                crowd(token, days)
                        .or(() -> stranger(access, token, known, today))
                        .ifPresent(violations::add);
                if (!isWatched(access, known, today)) {
                    young.add(token.id());
                }
            }
        }
        if (!violations.isEmpty()) {
            return failFor("used from somewhere else", violations)
                    .expected(
                            "calls from the networks in from: of the access list, or from where each was used before");
        }
        return switch (access.log()) {
            case Reading.Unknown<AccessLog>(var why) -> access.unknown(why);
            case Reading.Known<AccessLog> log
            when young.isEmpty() -> pass("every API token that was used was used from where it belongs");
            case Reading.Known<AccessLog> log ->
                notApplicable(
                        "from where %s may be used is not in the access list (from:), and stored scans have not watched for %d days yet",
                        names(young), KNOWN);
        };
    }

    /** From where a token was used on each day of the logs; the members' own addresses say nothing of who it was. */
    private static Map<LocalDate, SortedSet<String>> recent(Access access, Token token) {
        Map<LocalDate, SortedSet<String>> days = new TreeMap<>(Comparator.reverseOrder());
        for (AccessLog.Use use : access.readLogs().by(token.id())) {
            if (use.letIn() && !access.isOwn(use.address())) {
                days.computeIfAbsent(use.day(), day -> new TreeSet<>()).add(use.address());
            }
        }
        return days;
    }

    private static Optional<Violation> outside(Token token, List<Cidr> from, Map<LocalDate, SortedSet<String>> days) {
        Map<String, LocalDate> strangers = new TreeMap<>();
        days.forEach((day, addresses) -> addresses.stream()
                .filter(address -> Cidr.address(address)
                        .filter(one -> from.stream().anyMatch(network -> network.contains(one)))
                        .isEmpty())
                .forEach(address -> strangers.putIfAbsent(address, day)));
        return strangers.isEmpty()
                ? Optional.empty()
                : Optional.of(violationOf(
                                Fault.of("unlisted-address", token.id())
                                        .with("address", strangers.keySet())
                                        .with("from", from),
                                token,
                                "used from %s, and the access list has %s"
                                        .formatted(
                                                names(strangers.entrySet().stream()
                                                        .map(one -> "%s on %s".formatted(one.getKey(), one.getValue()))
                                                        .toList()),
                                                from.stream()
                                                        .map(Cidr::toString)
                                                        .collect(Collectors.joining(", "))))
                        .as(Severity.HIGH));
    }

    private static Optional<Violation> crowd(Token token, Map<LocalDate, SortedSet<String>> days) {
        return days.entrySet().stream()
                .filter(day -> day.getValue().stream()
                                .map(TokenSources::place)
                                .distinct()
                                .count()
                        >= MANY)
                .findFirst()
                .map(day -> violationOf(
                                Fault.of("many-addresses", token.id()).with("address", day.getValue()),
                                token,
                                "used from %d addresses on %s: %s"
                                        .formatted(
                                                day.getValue().size(),
                                                day.getKey(),
                                                names(List.copyOf(day.getValue()))))
                        .as(Severity.LOW));
    }

    /** Whether scans have seen all uses for long enough, up to where today's logs begin. */
    private static boolean isWatched(Access access, Memory known, LocalDate today) {
        return known.told()
                .filter(told -> !told.first().isAfter(today.minusDays(KNOWN)))
                .filter(told ->
                        access.readLogs().since().filter(told.last()::isBefore).isEmpty())
                .isPresent();
    }

    /** A new place of a token that was used from the same ones all the time before. */
    private static Optional<Violation> stranger(Access access, Token token, Memory known, LocalDate today) {
        if (!isWatched(access, known, today)) {
            return Optional.empty();
        }
        Map<String, Days> places = new TreeMap<>();
        known.usesOf(token.id()).forEach((address, days) -> {
            if (!access.isOwn(address)) {
                places.merge(place(address), days, Days::and);
            }
        });
        List<String> before = new ArrayList<>();
        List<String> fresh = new ArrayList<>();
        for (Map.Entry<String, Days> place : places.entrySet()) {
            LocalDate first = place.getValue().first();
            if (first.isAfter(today.minusDays(NEW))) {
                fresh.add("%s since %s".formatted(place.getKey(), first));
            } else if (first.isAfter(today.minusDays(KNOWN))) {
                // Its addresses change: one more says nothing.
                return Optional.empty();
            } else {
                before.add(place.getKey());
            }
        }
        return before.isEmpty() || fresh.isEmpty()
                ? Optional.empty()
                : Optional.of(violationOf(
                                Fault.of("new-address", token.id())
                                        .with(
                                                "address",
                                                places.keySet().stream()
                                                        .filter(place -> !before.contains(place))
                                                        .toList())
                                        .with("before", before),
                                token,
                                "used from %s, and before only from %s".formatted(names(fresh), names(before)))
                        .as(Severity.MEDIUM));
    }

    /** An address; of IPv6 its network, in which a machine may have a new one every day. */
    private static String place(String address) {
        return address.contains(":")
                ? Cidr.enclosing(address + "/64").map(Cidr::toString).orElse(address)
                : address;
    }

    private static Violation violationOf(Fault fault, Token token, String what) {
        return violation(
                fault,
                token.id(),
                line(token.line(), "token %s: %s".formatted(token.id(), what)),
                "look at what it did: holdfast token trace " + PveumAdvice.word(token.id()),
                "if that was a stranger: holdfast token revoke %s --watch 10m".formatted(PveumAdvice.word(token.id())),
                "if it belongs there, name its networks in the access list (from:)");
    }
}
