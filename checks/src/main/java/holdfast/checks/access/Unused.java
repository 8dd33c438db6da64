package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.names;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.probe.Reading;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds accounts that were not used within the policy's period, according to the members' logs and earlier scans. */
final class Unused {

    /**
     * A user or token whose use is tracked.
     *
     * @param id its id in the log
     * @param kind its type, for messages
     * @param line its line in user.cfg
     * @param withTokens whether use of its tokens counts too, including deleted tokens
     * @param advice what to do if it is unused
     */
    record Account(String id, String kind, int line, boolean withTokens, CharSequence... advice) {

        private Optional<LocalDate> lastUse(ApiUsageHistory known) {
            return known.used().keySet().stream()
                    .filter(name -> name.equals(id) || (withTokens && name.startsWith(id + "!")))
                    .flatMap(name -> known.lastUse(name).stream())
                    .max(Comparator.naturalOrder());
        }
    }

    private Unused() {}

    static Verdict evaluate(Access access, Policy policy, String all, List<Account> accounts) {
        return switch (access.uses()) {
            case Reading.Unknown<ApiUsageHistory>(var why) -> access.unknown(why);
            case Reading.Known<ApiUsageHistory>(var known) ->
                evaluate(access.today(), known, policy, all, accounts)
                        .exempting(
                                PolicyKeys.ACCESS_UNUSED_DAYS,
                                policy.get(PolicyKeys.ACCESS_UNUSED_DAYS) == 0 ? List.of(0) : List.of());
        };
    }

    private static Verdict evaluate(
            LocalDate today, ApiUsageHistory known, Policy policy, String all, List<Account> accounts) {
        int wanted = policy.get(PolicyKeys.ACCESS_UNUSED_DAYS);
        if (wanted == 0) {
            return pass("the policy allows unused accounts");
        }
        LocalDate limit = today.minusDays(wanted);
        LocalDate since = known.coverage().map(ApiUsageHistory.DateRange::first).orElse(today);
        Map<Account, Optional<LocalDate>> unused = new LinkedHashMap<>();
        Map<String, LocalDate> newSince = known.newSince();
        accounts.stream()
                .filter(account -> !limit.isBefore(newSince.getOrDefault(account.id(), LocalDate.MIN)))
                // Accounts that were never used come first.
                .sorted(Comparator.comparing(account -> account.lastUse(known).orElse(LocalDate.MIN)))
                .forEach(account -> {
                    Optional<LocalDate> last = account.lastUse(known);
                    if (last.filter(limit::isBefore).isEmpty()) {
                        unused.put(account, last);
                    }
                });
        if (unused.isEmpty()) {
            return pass("%s was used or created within the last %s", all, Plural.count(wanted, "day"))
                    .examining(accounts);
        }
        if (since.isAfter(limit) && !policy.hasHistory()) {
            return Verdict.unknown(
                    "the logs show no use of %s, but they cover only %s of the required %d, and this scan has no history; give the scans a shared history, or allow unused accounts: holdfast policy set access.unused_days 0",
                    names(unused.keySet().stream().map(Account::id).toList()),
                    Plural.count(today.toEpochDay() - since.toEpochDay(), "day"),
                    wanted);
        }
        if (since.isAfter(limit)) {
            return Verdict.skip(
                    SkipReason.COLLECTING,
                    "%s, day %s of %d: no use of %s recorded so far; each stored scan extends the history",
                    SkipReason.COLLECTING.label(),
                    today.toEpochDay() - since.toEpochDay(),
                    wanted,
                    names(unused.keySet().stream().map(Account::id).toList()));
        }
        return failFor(
                        "accounts with no recorded use in the last %s".formatted(Plural.count(wanted, "day")),
                        unused.entrySet().stream()
                                .map(one -> violation(
                                        ViolationId.of("unused", one.getKey().id())
                                                .with(
                                                        "last-use",
                                                        one.getValue().stream().toList()),
                                        one.getKey().id(),
                                        line(
                                                one.getKey().line(),
                                                "%s %s: %s"
                                                        .formatted(
                                                                one.getKey().kind(),
                                                                one.getKey().id(),
                                                                one.getValue()
                                                                        .map(day -> "last used on " + day)
                                                                        .orElse("not used since records began on %s"
                                                                                .formatted(since.toString())))),
                                        one.getKey().advice()))
                                .toList())
                .expected("activity within the last %s".formatted(Plural.count(wanted, "day")))
                .comparedOn("max-days", wanted);
    }
}
