package holdfast.checks.access;

import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.checks.access.Access.names;
import static holdfast.checks.access.Access.violation;

import holdfast.check.Verdict;
import holdfast.memory.Memory;
import holdfast.policy.Policy;
import holdfast.probe.Reading;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which accounts nobody used for as long as the policy says, by the members' logs and by earlier scans. */
final class Unused {

    /**
     * Something that is used or not.
     *
     * @param id as the log names it
     * @param kind what a person calls it
     * @param line of user.cfg
     * @param withTokens whether uses of its tokens are its uses, too, of those that are gone as well
     * @param advice what to do when nobody uses it
     */
    record Account(String id, String kind, int line, boolean withTokens, String... advice) {

        private Optional<LocalDate> lastUse(Memory known) {
            return known.used().keySet().stream()
                    .filter(name -> name.equals(id) || (withTokens && name.startsWith(id + "!")))
                    .flatMap(name -> known.lastUse(name).stream())
                    .max(Comparator.naturalOrder());
        }
    }

    private Unused() {}

    static Verdict judge(Access access, Policy policy, String all, List<Account> accounts) {
        return switch (access.uses()) {
            case Reading.Unknown<Memory>(var why) -> access.unknown(why);
            case Reading.Known<Memory>(var known) ->
                judge(access.today(), known, policy.access().unusedDays(), all, accounts);
        };
    }

    private static Verdict judge(LocalDate today, Memory known, int wanted, String all, List<Account> accounts) {
        LocalDate limit = today.minusDays(wanted);
        LocalDate since = known.told().map(Memory.Days::first).orElse(today);
        Map<Account, Optional<LocalDate>> unused = new LinkedHashMap<>();
        accounts.stream()
                .filter(account ->
                        known.newSince(account.id()).filter(limit::isBefore).isEmpty())
                // Who was never there stands before who was not there lately.
                .sorted(Comparator.comparing(account -> account.lastUse(known).orElse(LocalDate.MIN)))
                .forEach(account -> {
                    Optional<LocalDate> last = account.lastUse(known);
                    if (last.filter(limit::isBefore).isEmpty()) {
                        unused.put(account, last);
                    }
                });
        if (unused.isEmpty()) {
            return pass("%s was used within %d days, or is newer", all, wanted);
        }
        if (since.isAfter(limit)) {
            return notApplicable(
                    "%s, day %s of %d: no use of %s so far; each stored scan adds to the history",
                    Verdict.COLLECTING,
                    today.toEpochDay() - since.toEpochDay(),
                    wanted,
                    names(unused.keySet().stream().map(Account::id).toList()));
        }
        return failFor(
                        "not used for %d days, or new".formatted(wanted),
                        unused.entrySet().stream()
                                .map(one -> violation(
                                        Fault.of("unused", one.getKey().id())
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
                                                                        .orElse(
                                                                                "no use since %s, from when on uses are known"
                                                                                        .formatted(since.toString())))),
                                        one.getKey().advice()))
                                .toList())
                .expected("a use within %d days".formatted(wanted))
                .comparedOn("max-days", wanted);
    }
}
