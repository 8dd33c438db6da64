package holdfast.checks.access;

import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.names;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessList.TokenEntry;
import holdfast.model.access.AccessLog;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ApiUsageHistory.DateRange;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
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

/** A token works from any address, so use from an unexpected one may indicate a stolen secret. */
@CheckInfo(
        id = "access.token-sources",
        title = "API tokens are used only from their expected addresses",
        problem = "An API token is used from an unexpected address",
        severity = Severity.MEDIUM,
        tags = {"tokens"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "policy access.lists"
        })
public final class TokenSources implements AccessCheck {

    /** The days of history required before a new address is significant. */
    private static final int MIN_HISTORY_DAYS = 30;

    /** The number of days for which an address counts as new. */
    private static final int NEW_ADDRESS_DAYS = 7;

    /** The nodes of a Kubernetes cluster may share a token, but rarely do this many machines. */
    private static final int MANY_ADDRESSES = 16;

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withListAndLog(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS, Observed.LOG), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) -> unknown("%s", why);
            case Reading.Known<Optional<AccessList>>(var list) -> evaluate(access, list);
        };
    }

    private static Verdict evaluate(Access access, Optional<AccessList> list) {
        ApiUsageHistory known = access.readUses();
        LocalDate today = access.today();
        List<Violation> violations = new ArrayList<>();
        List<String> withoutHistory = new ArrayList<>();
        for (Token token : access.liveTokens()) {
            Map<LocalDate, SortedSet<String>> days = recent(access, token);
            List<Cidr> from = list.flatMap(all -> all.token(token.id()))
                    .map(TokenEntry::from)
                    .orElse(List.of());
            if (!from.isEmpty()) {
                outside(token, from, days).ifPresent(violations::add);
            } else if (!days.isEmpty()) {
                manyAddresses(token, days)
                        .or(() -> newAddress(access, token, known, today))
                        .ifPresent(violations::add);
                if (!hasEnoughHistory(access, known, today)) {
                    withoutHistory.add(token.id());
                }
            }
        }
        if (!violations.isEmpty()) {
            return failFor("API tokens used from unexpected addresses", violations)
                    .expected(
                            "requests only from previously seen addresses, or from the networks in the token's 'from' field in the access list");
        }
        return switch (access.log()) {
            case Reading.Unknown<AccessLog>(var why) -> access.unknown(why);
            case Reading.Known<AccessLog> log
            when withoutHistory.isEmpty() ->
                pass("no API token was used from an unexpected address").examining(access.liveTokens());
            case Reading.Known<AccessLog> log ->
                notConfigured(
                        "the access list has no source networks (from:) for %s, and the stored scans do not yet cover %d days",
                        names(withoutHistory), MIN_HISTORY_DAYS);
        };
    }

    /**
     * A token's source addresses for each day in the logs. Members' own addresses are excluded, because they do not
     * identify the client.
     */
    private static Map<LocalDate, SortedSet<String>> recent(Access access, Token token) {
        Map<LocalDate, SortedSet<String>> days = new TreeMap<>(Comparator.reverseOrder());
        for (AccessLog.Use use : access.readLogs().by(token.id())) {
            if (use.isAuthenticated() && !access.isMemberAddress(use.address())) {
                days.computeIfAbsent(use.day(), day -> new TreeSet<>()).add(use.address());
            }
        }
        return days;
    }

    private static Optional<Violation> outside(Token token, List<Cidr> from, Map<LocalDate, SortedSet<String>> days) {
        Map<String, LocalDate> unlisted = new TreeMap<>();
        days.forEach((day, addresses) -> addresses.stream()
                .filter(address -> Cidr.address(address)
                        .filter(one -> from.stream().anyMatch(network -> network.contains(one)))
                        .isEmpty())
                .forEach(address -> unlisted.putIfAbsent(address, day)));
        return unlisted.isEmpty()
                ? Optional.empty()
                : Optional.of(violationOf(
                                ViolationId.of("unlisted-address", token.id())
                                        .with("address", unlisted.keySet())
                                        .with("from", from),
                                token,
                                "used from %s, but the access list allows only %s"
                                        .formatted(
                                                names(unlisted.entrySet().stream()
                                                        .map(one -> "%s on %s".formatted(one.getKey(), one.getValue()))
                                                        .toList()),
                                                from.stream()
                                                        .map(Cidr::toString)
                                                        .collect(Collectors.joining(", "))))
                        .as(Severity.HIGH));
    }

    private static Optional<Violation> manyAddresses(Token token, Map<LocalDate, SortedSet<String>> days) {
        return days.entrySet().stream()
                .filter(day -> day.getValue().stream()
                                .map(TokenSources::place)
                                .distinct()
                                .count()
                        >= MANY_ADDRESSES)
                .findFirst()
                .map(day -> violationOf(
                                ViolationId.of("many-addresses", token.id()).with("address", day.getValue()),
                                token,
                                "used from %d addresses on %s: %s"
                                        .formatted(
                                                day.getValue().size(),
                                                day.getKey(),
                                                names(List.copyOf(day.getValue()))))
                        .as(Severity.LOW));
    }

    /** Whether stored scans cover enough days, with no gap before the current logs. */
    private static boolean hasEnoughHistory(Access access, ApiUsageHistory known, LocalDate today) {
        return known.coverage()
                .filter(covered -> !covered.first().isAfter(today.minusDays(MIN_HISTORY_DAYS)))
                .filter(covered -> access.readLogs()
                        .since()
                        .filter(covered.last()::isBefore)
                        .isEmpty())
                .isPresent();
    }

    /** Finds a new address of a token whose addresses were stable before. */
    private static Optional<Violation> newAddress(Access access, Token token, ApiUsageHistory known, LocalDate today) {
        if (!hasEnoughHistory(access, known, today)) {
            return Optional.empty();
        }
        Map<String, DateRange> places = new TreeMap<>();
        known.usesOf(token.id()).forEach((address, days) -> {
            if (!access.isMemberAddress(address)) {
                places.merge(place(address), days, DateRange::union);
            }
        });
        List<String> before = new ArrayList<>();
        List<String> fresh = new ArrayList<>();
        for (Map.Entry<String, DateRange> place : places.entrySet()) {
            LocalDate first = place.getValue().first();
            if (first.isAfter(today.minusDays(NEW_ADDRESS_DAYS))) {
                fresh.add("%s since %s".formatted(place.getKey(), first));
            } else if (first.isAfter(today.minusDays(MIN_HISTORY_DAYS))) {
                // Its addresses change often, so another one is not significant.
                return Optional.empty();
            } else {
                before.add(place.getKey());
            }
        }
        return before.isEmpty() || fresh.isEmpty()
                ? Optional.empty()
                : Optional.of(violationOf(
                                ViolationId.of("new-address", token.id())
                                        .with(
                                                "address",
                                                places.keySet().stream()
                                                        .filter(place -> !before.contains(place))
                                                        .toList())
                                        .with("before", before),
                                token,
                                "used from %s, but previously only from %s".formatted(names(fresh), names(before)))
                        .as(Severity.MEDIUM));
    }

    /** Returns the address or, for IPv6, its /64 network, in which a machine may change its address daily. */
    private static String place(String address) {
        return address.contains(":")
                ? Cidr.enclosing(address + "/64").map(Cidr::toString).orElse(address)
                : address;
    }

    private static Violation violationOf(ViolationId fault, Token token, String what) {
        return violation(
                fault,
                token.id(),
                line(token.line(), "token %s: %s".formatted(token.id(), what)),
                Advice.holdfast("review the token's activity", "token trace " + PveumAdvice.quote(token.id())),
                Advice.holdfast(
                        "if the use was unauthorized, revoke the token",
                        "token revoke %s --watch 10m".formatted(PveumAdvice.quote(token.id()))),
                "if the use is legitimate, add the networks to the token's 'from' field in the access list");
    }
}
