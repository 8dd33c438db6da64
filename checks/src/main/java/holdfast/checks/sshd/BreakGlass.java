package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the break-glass users can log in with a key and become root, and that at least one of them does not
 * depend on /etc/pve.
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
            @Headline(subject = "keys-only-in-pmxcfs", text = "No emergency login works while /etc/pve hangs"),
            @Headline(subject = "no-sudo|sudo-\\S+", text = "A break-glass user cannot become root"),
            @Headline(subject = "\\S+", text = "A break-glass user cannot log in")
        })
public final class BreakGlass implements Check.OfNode<BreakGlass.Facts> {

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
                    .map(caller -> new EmergencyLogin(account, caller, sshd.keys(), accounts))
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
                    .filter(login -> login.caller().kind() == Sshd.Kind.CLIENT)
                    .flatMap(login -> login.test().stream())
                    .toList();
        }
    }

    /**
     * The configuration and the test logins.
     *
     * @param results the results of real logins, by user
     */
    record Facts(Configuration configuration, Map<String, Result> results) {}

    /**
     * What is known about one user.
     *
     * @param isCertain whether the faults apply regardless of the configuration that the running sshd has loaded
     */
    private record Assessment(
            String user,
            List<FaultMessage> faults,
            boolean isCertain,
            List<String> uncertainties,
            boolean isVerified,
            boolean isIndependent) {

        static Assessment failed(String user, List<FaultMessage> faults, boolean isCertain) {
            return new Assessment(user, faults, isCertain, List.of(), false, false);
        }

        static Assessment uncertain(String user, String uncertainty) {
            return new Assessment(user, List.of(), false, List.of(uncertainty), false, false);
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        Probe<Configuration> configuration = Probe.both(Sshd.probe(policy), Accounts.probe(policy), Configuration::new);
        return policy.loginUsers().isEmpty()
                ? Probe.both(configuration, new Probe.Login(), (known, login) -> new Facts(known, Map.of()))
                : Probe.both(configuration, new Probe.Logins<>(configuration, Configuration::tests), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict written = evaluateWritten(facts, policy);
        return written instanceof Verdict.NotApplicable
                        || users(facts, policy).stream()
                                .anyMatch(user -> assess(user, facts, policy).isCertain())
                ? written
                : facts.configuration().sshd().ifLoaded(written);
    }

    @Override
    public Verdict evaluateWritten(Facts facts, Policy policy) {
        List<String> users = users(facts, policy);
        if (users.isEmpty()) {
            return notConfigured("the policy lists no users in sshd.break_glass");
        }
        List<Assessment> all =
                users.stream().map(user -> assess(user, facts, policy)).toList();
        List<Assessment> failed =
                all.stream().filter(one -> !one.faults().isEmpty()).toList();
        List<String> evidence = failed.stream()
                .map(one -> "%s: %s"
                        .formatted(
                                one.user(),
                                one.faults().stream().map(FaultMessage::text).collect(Collectors.joining("; "))))
                .toList();
        if (failed.size() == users.size()) {
            return FaultId.addTo(
                            fail("no break-glass user can log in and become root: %s", String.join("; ", evidence)),
                            ids(failed))
                    .severity(Severity.CRITICAL)
                    .expected("at least one of %s".formatted(String.join(", ", users)))
                    .actual("none")
                    .evidence(evidence)
                    .advice("restore the login of at least one break-glass user while you still have access");
        }
        if (!failed.isEmpty()) {
            return FaultId.addTo(fail("%s", String.join("; ", evidence)), ids(failed))
                    .comparedOn("user", users)
                    .expected("all of %s".formatted(String.join(", ", users)))
                    .actual("not working: " + names(failed.stream()))
                    .evidence(evidence)
                    .advice("repair the account, or remove it from sshd.break_glass");
        }
        List<String> uncertainties = all.stream()
                .filter(one -> !one.uncertainties().isEmpty())
                .map(one -> "cannot determine whether %s can log in and become root: %s"
                        .formatted(one.user(), String.join("; ", one.uncertainties())))
                .toList();
        if (!uncertainties.isEmpty()) {
            return unknown("%s", String.join("; ", uncertainties));
        }
        if (all.stream().noneMatch(Assessment::isIndependent)) {
            if (users.stream()
                    .anyMatch(user ->
                            !facts.configuration().sshd().keys().commands(user).isEmpty())) {
                return unknown(
                        "cannot determine whether AuthorizedKeysCommand returns a working key while /etc/pve hangs");
            }
            return fail("no break-glass user can log in while /etc/pve hangs, because all their keys are stored there")
                    .comparedOn("keys-only-in-pmxcfs", users)
                    .expected("keys that are stored on the node itself")
                    .actual("keys under /etc/pve only")
                    .advice(
                            "add a key to a local file listed in AuthorizedKeysFile, by default /root/.ssh/authorized_keys2",
                            PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, PolicyEntry.Placeholder.USER)
                                    .alternative("add another break-glass user to the policy"));
        }
        String unverified = names(all.stream().filter(one -> !one.isVerified()));
        return pass(
                        "%s can log in with a key and become root%s",
                        String.join(", ", users),
                        unverified.isEmpty()
                                ? ", verified by a login"
                                : "; for %s this is inferred from the configuration".formatted(unverified))
                .evidence("accounts with a usable key and root access", users, "sshd -T -C user=NAME; sudo -l -U NAME");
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

    private static String names(Stream<Assessment> assessments) {
        return assessments.map(Assessment::user).collect(Collectors.joining(", "));
    }

    private static Assessment assess(String user, Facts facts, Policy policy) {
        Configuration configuration = facts.configuration();
        if (!(configuration.accounts().named(user) instanceof Reading.Known<Optional<Account>>(var account))) {
            return Assessment.uncertain(user, "the account lookup timed out");
        }
        if (account.isEmpty()) {
            return Assessment.failed(
                    user, List.of(new FaultMessage(FaultId.of("no-account"), "the user does not exist")), true);
        }
        Optional<Result> result = configuration.isThisRun(user)
                ? Optional.of(new Result(Outcome.ROOT, ""))
                : Optional.ofNullable(facts.results().get(user));
        List<EmergencyLogin> logins = configuration.logins(account.get());
        boolean hasAdminNetworks =
                logins.stream().anyMatch(login -> login.caller().kind() == Sshd.Kind.ADMIN);
        // pam_access decides by address, so a login from outside the admin networks does not verify access from them.
        boolean isOtherAddress = hasAdminNetworks
                && logins.stream()
                        .anyMatch(login -> login.caller().kind() == Sshd.Kind.CLIENT
                                && login.dependsOnAddress()
                                && Cidr.address(login.caller().address())
                                        .filter(address -> policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).stream()
                                                .anyMatch(network -> network.contains(address)))
                                        .isEmpty());
        if (isOtherAddress) {
            result = Optional.of(new Result(Outcome.INCOMPLETE, "this machine is not in firewall.admin_networks"));
        }
        if (result.isPresent() && result.get().outcome() == Outcome.FAILED) {
            return Assessment.failed(
                    user,
                    List.of(new FaultMessage(
                            FaultId.of("test-login-failed"), result.get().detail())),
                    true);
        }
        Optional<String> keyError = configuration.sshd().keys().error();
        if (keyError.isPresent()) {
            return Assessment.uncertain(user, keyError.get());
        }
        Optional<Result> applicable = result;
        // One admin network is enough. The controller's own address counts where the policy names none.
        return logins.stream()
                .filter(login -> !hasAdminNetworks
                        || login.caller().kind() == Sshd.Kind.ADMIN
                        || isAdmittedPartOfAdminNetwork(login, logins, policy))
                .map(login -> assess(login, applicable))
                .min(Comparator.comparingInt((Assessment one) -> one.faults().size())
                        .thenComparingInt(one -> one.uncertainties().size()))
                .orElseGet(() -> Assessment.uncertain(user, "sshd's settings for this user were not queried"));
    }

    /** One address represents each admin network, and a key's {@code from=} can admit other addresses of it. */
    private static boolean isAdmittedPartOfAdminNetwork(EmergencyLogin login, List<EmergencyLogin> all, Policy policy) {
        return Cidr.parse(login.caller().address())
                        .filter(address -> address.isWithin(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)))
                        .isPresent()
                && all.stream()
                        .flatMap(EmergencyLogin::keysForOtherSources)
                        .anyMatch(key -> login.usableKeys().anyMatch(key::equals));
    }

    private static Assessment assess(EmergencyLogin login, Optional<Result> result) {
        String user = login.account().name();
        List<FaultMessage> faults = login.accountFaults();
        Outcome outcome = result.map(Result::outcome).orElse(Outcome.INCOMPLETE);
        boolean loginSucceeded = outcome == Outcome.ROOT && login.caller().kind() == Sshd.Kind.CLIENT;
        if (!loginSucceeded && (!faults.isEmpty() || login.sshdFault().isPresent())) {
            return Assessment.failed(
                    user,
                    Stream.concat(faults.stream(), login.sshdFault().stream()).toList(),
                    !faults.isEmpty());
        }
        List<String> uncertainties = new ArrayList<>();
        if (outcome == Outcome.INCOMPLETE) {
            uncertainties.addAll(login.loginUncertainties());
        }
        if (login.mayHaveUsedSharedKeyOnly()) {
            uncertainties.add("RevokedKeys may list the user's keys");
        }
        if (outcome != Outcome.ROOT) {
            uncertainties.addAll(login.sudoUncertainties());
        }
        if (outcome == Outcome.INCOMPLETE && (result.isPresent() || !uncertainties.isEmpty())) {
            uncertainties.add(result.map(incomplete -> "the test login did not complete: " + incomplete.detail())
                    .orElse("no test login was possible with the keys on this machine"));
        }
        return new Assessment(
                user,
                List.of(),
                false,
                uncertainties.stream().distinct().toList(),
                outcome == Outcome.ROOT,
                login.isIndependentOfCluster());
    }

    private static Stream<FaultId> ids(List<Assessment> failed) {
        return failed.stream()
                .flatMap(one -> one.faults().stream()
                        .map(fault -> FaultId.of(
                                fault.id().key(), one.user(), fault.id().value())));
    }
}
