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
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.List;

/** Checks that root's password is not empty and not too old. */
@CheckInfo(
        id = "host.root-password",
        since = 2,
        title = "Root's password is not empty or too old",
        problem = "Root's password is empty or too old",
        severity = Severity.MEDIUM,
        tags = {"accounts"},
        proxmoxOnly = false,
        references = {"shadow(5)", "policy host.root_password_days"})
public final class RootPassword implements Check.OfNode<Reading<List<Observation>>> {

    @Override
    public Probe<Reading<List<Observation>>> probe(Policy policy) {
        return new AccountsFact().observations(Query.of("users", "password", "password_age"), policy);
    }

    @Override
    public Verdict evaluate(Reading<List<Observation>> users, Policy policy) {
        return users.orThrow().stream()
                .filter(user -> user.name().equals("user root"))
                .findFirst()
                .map(root -> evaluate(root, policy.host().rootPasswordDays()))
                .orElseGet(() -> Verdict.unknown("/etc/passwd has no user root"));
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
        return Verdict.fail("%s", message)
                .comparedOn(key)
                .actual(message)
                .advice("set a new password on the node: passwd root");
    }
}
