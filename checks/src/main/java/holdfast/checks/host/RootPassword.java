package holdfast.checks.host;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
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
        references = {"shadow(5)", "pam_faillock(8)", "policy host.root_password_days"})
public final class RootPassword implements Check.OfNode<RootPassword.Facts> {

    private static final String NEW_PASSWORD = "set a new password on the node: passwd root";

    record Facts(Reading<List<Observation>> users, Reading<List<AccountLock>> locks) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                new AccountsFact().observations(Query.of("users", "password", "password_age"), policy),
                Probe.attempt(AccountLock.PROBE),
                Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict password = facts.users().orThrow().stream()
                .filter(user -> user.name().equals("user root"))
                .findFirst()
                .map(root -> evaluate(root, policy.get(PolicyKeys.HOST_ROOT_PASSWORD_DAYS)))
                .orElseGet(() -> Verdict.unknown("/etc/passwd has no user root"));
        return switch (facts.locks()) {
            case Reading.Unknown<List<AccountLock>>(var why) ->
                password instanceof Verdict.Pass ? new Verdict.Unknown(why) : password;
            case Reading.Known<List<AccountLock>>(var locks) -> locks.isEmpty() ? password : lockedOut(locks, password);
        };
    }

    /** Returns the failure for the locks, which includes a failure of the password. */
    private static Verdict lockedOut(List<AccountLock> locks, Verdict password) {
        String message = "after failed logins, pam_faillock refuses the password of "
                + locks.stream().map(AccountLock::describe).collect(Collectors.joining(", and of "));
        List<CharSequence> advice = new ArrayList<>();
        advice.add("find the source of the failed logins, and stop it: "
                + locks.getFirst().listCommand());
        locks.forEach(lock -> advice.add("unlock %s: %s".formatted(lock.user(), lock.resetCommand())));
        Verdict.Fail failure = Verdict.fail("%s", message).severity(Severity.HIGH);
        if (password instanceof Verdict.Fail other) {
            advice.add(NEW_PASSWORD);
            failure = Verdict.fail("%s; %s", message, other.because())
                    .comparedOn("password")
                    .severity(other.severity().orElse(Severity.HIGH));
        }
        return failure.comparedOn(
                        "locked-out", locks.stream().map(AccountLock::user).toList())
                .expected("no administrator is locked out")
                .actual(Plural.count(locks.size(), "locked account"))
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
