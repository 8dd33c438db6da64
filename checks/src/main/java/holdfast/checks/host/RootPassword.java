package holdfast.checks.host;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.linux.AccountsFact;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Checks that root's password is not empty and not too old, and that no administrator is locked out. */
@CheckInfo(
        id = "host.root-password",
        since = 2,
        title = "Root's password is sound, and no administrator is locked out",
        problem = "Root's password is empty or too old, or an administrator is locked out",
        severity = Severity.MEDIUM,
        tags = {"accounts"},
        proxmoxOnly = false,
        references = {"shadow(5)", "pam_faillock(8)", "policy host.root_password_days"},
        headlines = {
            @Headline(subject = "locked-out", text = "An administrator is locked out after failed logins"),
            @Headline(subject = "expired", text = "An administrator's password has expired"),
            @Headline(subject = "empty", text = "Root's password is empty"),
            @Headline(subject = "too-old", text = "Root's password is too old")
        })
public final class RootPassword implements Check.OfNode<RootPassword.Facts> {

    private static final String NEW_PASSWORD = "set a new password on the node: passwd root";

    record Facts(
            Reading<List<Observation>> users,
            Reading<List<AccountLock>> locks,
            Reading<List<ExpiredPassword>> expired) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                new AccountsFact().observations(Query.of("users", "password", "password_age"), policy),
                Probe.both(Probe.attempt(AccountLock.PROBE), Probe.attempt(ExpiredPassword.PROBE), Map::entry),
                (users, refused) -> new Facts(users, refused.getKey(), refused.getValue()));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict password = facts.users().orThrow().stream()
                .filter(user -> user.name().equals("user root"))
                .findFirst()
                .map(root -> evaluate(root, policy.get(PolicyKeys.HOST_ROOT_PASSWORD_DAYS)))
                .orElseGet(() -> Verdict.unknown("/etc/passwd has no user root"));
        List<AccountLock> locks = facts.locks().orElse(List.of());
        List<ExpiredPassword> expired = facts.expired().orElse(List.of());
        if (!locks.isEmpty() || !expired.isEmpty()) {
            return lockedOut(locks, expired, password);
        }
        for (Reading<?> reading : List.of(facts.locks(), facts.expired())) {
            if (password instanceof Verdict.Pass && reading instanceof Reading.Unknown<?>(var why)) {
                return new Verdict.Unknown(why);
            }
        }
        return password;
    }

    /** Returns the failure for the administrators who cannot log in, which includes a failure of root's password. */
    private static Verdict lockedOut(List<AccountLock> locks, List<ExpiredPassword> expired, Verdict password) {
        List<String> messages = new ArrayList<>();
        List<CharSequence> advice = new ArrayList<>();
        List<FaultId> faults = new ArrayList<>();
        if (!locks.isEmpty()) {
            messages.add("after failed logins, pam_faillock refuses the password of "
                    + locks.stream().map(AccountLock::describe).collect(Collectors.joining(", and of ")));
            advice.add("find the source of the failed logins, and stop it: "
                    + locks.getFirst().listCommand());
        }
        for (AccountLock lock : locks) {
            advice.add("unlock %s: %s".formatted(lock.user(), lock.resetCommand()));
            faults.add(FaultId.of("locked-out", lock.user()));
        }
        if (!expired.isEmpty()) {
            boolean areLocked = expired.stream().allMatch(ExpiredPassword::isLocked);
            messages.add(expired.stream().map(ExpiredPassword::describe).collect(Collectors.joining(", and "))
                    + (areLocked
                            ? ", so PAM refuses its cron jobs and SSH logins"
                            : ", so the web interface refuses the login"));
        }
        for (ExpiredPassword account : expired) {
            advice.addAll(account.repair());
            faults.add(FaultId.of("expired", account.user()));
        }
        Verdict.Fail failure = Verdict.fail("%s", String.join("; ", messages)).severity(Severity.HIGH);
        if (password instanceof Verdict.Fail other) {
            advice.add(NEW_PASSWORD);
            failure = failure.and("; " + other.because())
                    .comparedOn("password")
                    .severity(other.severity().orElse(Severity.HIGH));
        }
        return FaultId.addTo(failure, faults.stream())
                .expected("no administrator is locked out")
                .actual(Plural.count(
                        faults.stream().map(FaultId::value).distinct().count(), "locked account"))
                .advice(advice.toArray(CharSequence[]::new));
    }

    private static Verdict evaluate(Observation root, int maxDays) {
        String state = root.value("password").orThrow();
        if (state.equals("empty")) {
            return failure("root's password is empty", "empty")
                    .severity(Severity.CRITICAL)
                    .expected("a password");
        }
        if (!state.matches("locked|set")) {
            return Verdict.unknown("the state of root's password is not recognized");
        }
        if (state.equals("locked") || maxDays == 0) {
            return Verdict.pass("root's password is %s", state).evidence("password " + state, "passwd -S root");
        }
        long days = Duration.ofSeconds(Long.parseLong(root.value("password_age").orThrow()))
                .toDays();
        String age = "root's password is %s old".formatted(Plural.count(days, "day"));
        return days > maxDays
                ? failure(age, "too-old").expected("at most " + Plural.count(maxDays, "day"))
                : Verdict.pass("%s", age)
                        .evidence("password set, changed within " + Plural.count(maxDays, "day"), "passwd -S root");
    }

    private static Verdict.Fail failure(String message, String key) {
        return Verdict.fail("%s", message).comparedOn(key).actual(message).advice(NEW_PASSWORD);
    }
}
