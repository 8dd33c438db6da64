package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginTest.Outcome;
import holdfast.remote.probe.LoginTest.Result;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks that the break-glass users can log in with a key and become root, and that at least one of them does not
 * depend on /etc/pve. It also reports a configuration that sshd rejects, because a restart then ends all logins.
 */
@CheckInfo(
        id = "sshd.break-glass",
        title = "The break-glass users can log in and become root",
        problem = "A break-glass user cannot log in or become root",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access", "availability"},
        references = {
            "sshd_config(5) AuthorizedKeysFile, StrictModes, AllowUsers",
            "HomeSecExplorer Proxmox Hardening Guide 2.1.4"
        },
        headlines = {
            @Headline(subject = RejectedConfiguration.KEY, text = "sshd rejects its configuration"),
            @Headline(subject = "keys-only-in-pmxcfs", text = "No emergency login works while /etc/pve hangs"),
            @Headline(subject = "no-sudo|sudo-\\S+", text = "A break-glass user cannot become root"),
            @Headline(subject = "\\S+", text = "A break-glass user cannot log in")
        })
public final class BreakGlass implements Check.OfNode<BreakGlass.State> {

    record Configuration(Sshd sshd, Accounts accounts) implements Partial {

        @Override
        public List<String> unrecognized() {
            return sshd.keys().logins().stream()
                    .flatMap(caller -> SshdSettings.unrecognized(caller.settings()))
                    .toList();
        }

        /** Returns a user's login from each address that administrators use. */
        List<EmergencyLogin> logins(Account account) {
            return sshd.keys().logins().stream()
                    .filter(caller -> caller.user().equals(account.name()))
                    .map(caller -> new EmergencyLogin(account, caller, sshd, accounts))
                    .toList();
        }

        /** Whether this run itself logged in with a key as that user, and became root. */
        boolean isThisRun(String user) {
            return sshd.login().byKey()
                    && sshd.login().offered().isPresent()
                    && sshd.login().otherServer().isEmpty()
                    && sshd.login().user().equals(user);
        }

        List<LoginTest> tests() {
            // A login through another server does not test sshd.
            if (sshd.login().otherServer().isPresent()) {
                return List.of();
            }
            return accounts.all().stream()
                    .filter(account -> !isThisRun(account.name()))
                    .flatMap(account -> logins(account).stream())
                    .filter(EmergencyLogin::isFromController)
                    .flatMap(login -> login.test().stream())
                    .toList();
        }
    }

    /**
     * The configuration and the test logins.
     *
     * @param results the results of real logins, by user
     */
    record Facts(Configuration configuration, Map<String, Result> results) {

        /** The login of this run counts as a test. */
        Optional<Result> testResult(String user) {
            return configuration.isThisRun(user)
                    ? Optional.of(new Result(Outcome.ROOT, ""))
                    : Optional.ofNullable(results.get(user));
        }
    }

    /** sshd reports no settings while it rejects its configuration, so the facts are then unknown. */
    record State(Reading<Facts> facts, Optional<RejectedConfiguration> rejection) {

        Verdict evaluate(Function<Facts, Verdict> evaluation) {
            return switch (facts) {
                case Reading.Known<Facts>(var known) -> evaluation.apply(known);
                case Reading.Unknown<Facts>(var why) ->
                    rejection.map(RejectedConfiguration::failure).orElseGet(() -> new Verdict.Unknown(why));
            };
        }
    }

    @Override
    public Probe<State> probe(Policy policy) {
        Probe<Configuration> configuration = Probe.both(Sshd.probe(policy), Accounts.probe(policy), Configuration::new);
        Probe<Map<String, Result>> results = policy.loginUsers().isEmpty()
                ? Probe.constant(Map.of())
                : new Probe.Logins<>(configuration, Configuration::tests);
        Probe<Reading<Facts>> facts = Probe.both(
                Probe.attempt(configuration), results, (read, tests) -> read.map(known -> new Facts(known, tests)));
        return Probe.both(facts, RejectedConfiguration.probe(policy), State::new);
    }

    @Override
    public Verdict evaluate(State state, Policy policy) {
        return state.evaluate(facts -> loaded(facts, policy));
    }

    private static Verdict loaded(Facts facts, Policy policy) {
        List<BreakGlassUser> users = assess(facts, policy);
        Verdict written = verdict(users, facts);
        boolean isCertain = users.isEmpty() || users.stream().anyMatch(BreakGlassUser::isCertain);
        return isCertain ? written : facts.configuration().sshd().unknownIfNotLoaded(written);
    }

    @Override
    public Verdict evaluateWritten(State state, Policy policy) {
        return state.evaluate(facts -> verdict(assess(facts, policy), facts));
    }

    private static List<BreakGlassUser> assess(Facts facts, Policy policy) {
        return users(facts, policy).stream()
                .map(user -> BreakGlassUser.assess(user, facts, policy))
                .toList();
    }

    private static Verdict verdict(List<BreakGlassUser> users, Facts facts) {
        if (users.isEmpty()) {
            return notConfigured("the policy lists no users in sshd.break_glass");
        }
        List<BreakGlassUser> failed =
                users.stream().filter(BreakGlassUser::hasFaults).toList();
        if (!failed.isEmpty()) {
            Verdict.Fail failure = failed.size() == users.size() ? allFailed(users) : someFailed(failed, users);
            return FaultId.addTo(failure, failed.stream().flatMap(BreakGlassUser::faultIds));
        }
        List<String> uncertainties = users.stream()
                .filter(user -> !user.uncertainties().isEmpty())
                .map(BreakGlassUser::describeUncertainties)
                .toList();
        if (!uncertainties.isEmpty()) {
            return unknown("%s", String.join("; ", uncertainties));
        }
        if (users.stream().anyMatch(BreakGlassUser::isIndependent)) {
            return passed(users);
        }
        LoginKeys keys = facts.configuration().sshd().keys();
        if (users.stream().anyMatch(user -> !keys.commands(user.name()).isEmpty())) {
            return unknown("cannot determine whether AuthorizedKeysCommand returns a working key while /etc/pve hangs");
        }
        return keysOnlyInPmxcfs(users, facts.configuration());
    }

    private static Verdict.Fail allFailed(List<BreakGlassUser> users) {
        List<String> evidence =
                users.stream().map(BreakGlassUser::describeFaults).toList();
        return fail("no break-glass user can log in and become root: %s", String.join("; ", evidence))
                .severity(Severity.CRITICAL)
                .expected("at least one of " + String.join(", ", names(users)))
                .actual("none")
                .evidence(evidence)
                .advice(advice(users));
    }

    private static Verdict.Fail someFailed(List<BreakGlassUser> failed, List<BreakGlassUser> users) {
        List<String> evidence =
                failed.stream().map(BreakGlassUser::describeFaults).toList();
        List<Advice> advice = new ArrayList<>(advice(failed));
        advice.add(Advice.or("remove %s from sshd.break_glass".formatted(String.join(", ", names(failed)))));
        return fail("%s", String.join("; ", evidence))
                .comparedOn("user", names(users))
                .expected("all of " + String.join(", ", names(users)))
                .actual("not working: " + String.join(", ", names(failed)))
                .evidence(evidence)
                .advice(advice);
    }

    /** Of equal steps the first one stays, except that one reload follows the edits for all users. */
    private static List<Advice> advice(List<BreakGlassUser> failed) {
        SequencedSet<Advice> steps = new LinkedHashSet<>();
        for (Advice step :
                failed.stream().flatMap(user -> user.advice().stream()).toList()) {
            if (step.loads().equals(ServiceLoads.NONE)) {
                steps.add(step);
            } else {
                steps.addLast(step);
            }
        }
        return List.copyOf(steps);
    }

    private static Verdict keysOnlyInPmxcfs(List<BreakGlassUser> users, Configuration configuration) {
        Account first = configuration
                .accounts()
                .named(users.getFirst().name())
                .orThrow()
                .orElseThrow();
        List<Advice> advice = new ArrayList<>(
                new KeyFileAdvice(configuration.logins(first).getFirst()).addKey(KeyFileAdvice.ANY_KEY));
        advice.add(PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, PolicyEntry.Placeholder.USER)
                .alternative("add another break-glass user to the policy"));
        return fail("no break-glass user can log in while /etc/pve hangs, because all their keys are stored there")
                .comparedOn("keys-only-in-pmxcfs", names(users))
                .expected("keys that are stored on the node itself")
                .actual("keys under /etc/pve only")
                .advice(advice);
    }

    private static Verdict passed(List<BreakGlassUser> users) {
        List<String> names = names(users);
        List<String> unverified =
                names(users.stream().filter(user -> !user.isVerified()).toList());
        String basis = unverified.isEmpty()
                ? ", verified by a login"
                : "; for %s this is inferred from the configuration".formatted(String.join(", ", unverified));
        return pass("%s can log in with a key and become root%s", String.join(", ", names), basis)
                .evidence("accounts with a usable key and root access", names, "sshd -T -C user=NAME; sudo -l -U NAME");
    }

    /**
     * The operator's own administrator account counts once it exists. Until then, and for the accounts of others, which
     * this machine has no key for, host.admin-account reports the faults.
     */
    private static List<String> users(Facts facts, Policy policy) {
        Configuration configuration = facts.configuration();
        Optional<String> own = policy.adminAccountOf(configuration.sshd().login())
                .map(Admin::name)
                .filter(user -> !configuration.accounts().named(user).equals(Reading.known(Optional.empty())));
        return Stream.concat(policy.get(PolicyKeys.SSHD_BREAK_GLASS).stream(), own.stream())
                .distinct()
                .toList();
    }

    private static List<String> names(List<BreakGlassUser> users) {
        return users.stream().map(BreakGlassUser::name).toList();
    }
}
