package holdfast.checks.sshd;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.base.text.Cidr;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.LoginTest.Outcome;
import holdfast.remote.probe.LoginTest.Result;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether one break-glass user can log in and become root, according to the configuration and the test login.
 *
 * @param advice the steps that remove the faults
 * @param isCertain whether the faults apply regardless of the configuration that the running sshd has loaded
 * @param isVerified whether a real login became root
 * @param isIndependent whether the login works while /etc/pve hangs
 */
record BreakGlassUser(
        String name,
        List<FaultMessage> faults,
        List<Advice> advice,
        boolean isCertain,
        List<String> uncertainties,
        boolean isVerified,
        boolean isIndependent) {

    private static BreakGlassUser failed(String name, FaultMessage fault, List<Advice> advice) {
        return new BreakGlassUser(
                name,
                List.of(fault),
                advice,
                /* isCertain= */ true,
                List.of(),
                /* isVerified= */ false,
                /* isIndependent= */ false);
    }

    private static BreakGlassUser obstructed(EmergencyLogin login, Policy policy) {
        return new BreakGlassUser(
                login.account().name(),
                login.reportedObstacles().stream()
                        .map(new ObstacleMessages(login)::of)
                        .toList(),
                new ObstacleAdvice(login, policy).steps(),
                /* isCertain= */ !login.accountObstacles().isEmpty(),
                List.of(),
                /* isVerified= */ false,
                /* isIndependent= */ false);
    }

    private static BreakGlassUser uncertain(String name, String uncertainty) {
        return new BreakGlassUser(
                name,
                List.of(),
                List.of(),
                /* isCertain= */ false,
                List.of(uncertainty),
                /* isVerified= */ false,
                /* isIndependent= */ false);
    }

    boolean hasFaults() {
        return !faults.isEmpty();
    }

    Stream<FaultId> faultIds() {
        return faults.stream().map(FaultMessage::id).map(id -> FaultId.of(id.key(), name, id.value()));
    }

    String describeFaults() {
        return "%s: %s".formatted(name, faults.stream().map(FaultMessage::text).collect(Collectors.joining("; ")));
    }

    String describeUncertainties() {
        return "cannot determine whether %s can log in and become root: %s"
                .formatted(name, String.join("; ", uncertainties));
    }

    static BreakGlassUser assess(String name, BreakGlass.Facts facts, Policy policy) {
        BreakGlass.Configuration configuration = facts.configuration();
        if (!(configuration.accounts().named(name) instanceof Reading.Known(var account))) {
            return uncertain(name, "the account lookup timed out");
        }
        if (account.isEmpty()) {
            return failed(
                    name,
                    new FaultMessage(FaultId.of("no-account"), "the user does not exist"),
                    ObstacleAdvice.forMissingAccount(name));
        }
        List<EmergencyLogin> logins = configuration.logins(account.get());
        List<Cidr> adminNetworks = policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS);
        Optional<Result> test = isTestFromOtherNetwork(logins, adminNetworks)
                ? Optional.of(new Result(Outcome.INCOMPLETE, "this machine is not in firewall.admin_networks"))
                : facts.testResult(name);
        if (test.isPresent() && test.get().outcome() == Outcome.FAILED) {
            return failed(
                    name,
                    new FaultMessage(FaultId.of("test-login-failed"), test.get().detail()),
                    ObstacleAdvice.forFailedTest(logins, policy));
        }
        Optional<String> keyError = configuration.sshd().keys().error();
        if (keyError.isPresent()) {
            return uncertain(name, keyError.get());
        }
        // One admin network is enough, so the best result counts.
        return relevantLogins(logins, adminNetworks)
                .map(login -> assess(login, test, policy))
                .min(Comparator.comparingInt(
                                (BreakGlassUser user) -> user.faults().size())
                        .thenComparingInt(user -> user.uncertainties().size()))
                .orElseGet(() -> uncertain(name, "sshd's settings for this user were not queried"));
    }

    /** pam_access decides by address, so a login from outside the admin networks does not verify access from them. */
    private static boolean isTestFromOtherNetwork(List<EmergencyLogin> logins, List<Cidr> adminNetworks) {
        return logins.stream().anyMatch(EmergencyLogin::isFromAdminNetwork)
                && logins.stream()
                        .filter(login -> login.isFromController() && login.dependsOnAddress())
                        .anyMatch(login -> !isInAny(login.caller().address(), adminNetworks));
    }

    private static boolean isInAny(String address, List<Cidr> networks) {
        return Cidr.address(address)
                .filter(parsed -> networks.stream().anyMatch(network -> network.contains(parsed)))
                .isPresent();
    }

    /** The controller's own address counts if the policy names no admin network. */
    private static Stream<EmergencyLogin> relevantLogins(List<EmergencyLogin> logins, List<Cidr> adminNetworks) {
        if (logins.stream().noneMatch(EmergencyLogin::isFromAdminNetwork)) {
            return logins.stream();
        }
        return logins.stream()
                .filter(login ->
                        login.isFromAdminNetwork() || isAdmittedPartOfAdminNetwork(login, logins, adminNetworks));
    }

    /** One address represents each admin network, and a key's {@code from=} can admit other addresses of it. */
    private static boolean isAdmittedPartOfAdminNetwork(
            EmergencyLogin login, List<EmergencyLogin> all, List<Cidr> adminNetworks) {
        return login.caller().isFrom(adminNetworks)
                && all.stream()
                        .flatMap(EmergencyLogin::keysForOtherSources)
                        .anyMatch(key -> login.usableKeys().anyMatch(key::equals));
    }

    private static BreakGlassUser assess(EmergencyLogin login, Optional<Result> test, Policy policy) {
        String name = login.account().name();
        boolean isVerified = outcome(test) == Outcome.ROOT;
        // A successful test overrules the configuration, but only for the address that it came from.
        boolean isVerifiedForAddress = isVerified && login.isFromController();
        if (!isVerifiedForAddress && !login.reportedObstacles().isEmpty()) {
            return obstructed(login, policy);
        }
        return new BreakGlassUser(
                name,
                List.of(),
                List.of(),
                /* isCertain= */ false,
                uncertainties(login, test),
                isVerified,
                login.isIndependentOfCluster());
    }

    private static List<String> uncertainties(EmergencyLogin login, Optional<Result> test) {
        Outcome outcome = outcome(test);
        Set<String> uncertainties = new LinkedHashSet<>();
        if (outcome == Outcome.INCOMPLETE) {
            uncertainties.addAll(login.loginUncertainties());
        }
        if (login.mayHaveUsedSharedKeyOnly()) {
            uncertainties.add("RevokedKeys may list the user's keys");
        }
        if (outcome != Outcome.ROOT) {
            uncertainties.addAll(login.sudoUncertainties());
        }
        if (outcome == Outcome.INCOMPLETE && (test.isPresent() || !uncertainties.isEmpty())) {
            uncertainties.add(test.map(incomplete -> "the test login did not complete: " + incomplete.detail())
                    .orElse("no test login was possible with the keys on this machine"));
        }
        return List.copyOf(uncertainties);
    }

    private static Outcome outcome(Optional<Result> test) {
        return test.map(Result::outcome).orElse(Outcome.INCOMPLETE);
    }
}
