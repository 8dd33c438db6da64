package holdfast.checks.access;

import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.Principal;
import holdfast.model.access.SecondFactors;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.List;

/** After losing a second factor, an administrator needs recovery keys or help from another administrator. */
@CheckInfo(
        id = "access.second-factor-recovery",
        title = "A lost second factor does not lock out the only administrator",
        problem = "An administrator has too few recovery keys",
        severity = Severity.MEDIUM,
        tags = {"second-factor", "availability"},
        references = {
            "Proxmox VE Administration Guide, User Management, Two-Factor Authentication",
            "policy access.min_recovery_keys"
        })
public final class SecondFactorRecovery implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_FACTORS;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.FACTORS), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        return switch (access.factors()) {
            case Reading.Unknown<SecondFactors>(var why) ->
                unknown("the users' second factors could not be read: %s", why);
            case Reading.Known<SecondFactors>(var factors) -> evaluate(access, policy, factors);
        };
    }

    private static Verdict evaluate(Access access, Policy policy, SecondFactors factors) {
        int wanted = policy.get(PolicyKeys.ACCESS_MIN_RECOVERY_KEYS);
        List<User> administrators = access.config().users().values().stream()
                .filter(user -> access.isAdministrative(Principal.user(user.id())) && access.canLogIn(user))
                .toList();
        List<User> secured = administrators.stream()
                .filter(user -> factors.of(user.id()).active(access.hasWebauthn()))
                .toList();
        if (secured.isEmpty()) {
            return nothingToExamine("no administrator has a second factor: see access.second-factor");
        }
        // Administrators that the policy exempts from TFA can help too.
        long helpers = administrators.stream()
                .filter(user -> secured.contains(user)
                        || policy.get(PolicyKeys.ACCESS_WITHOUT_SECOND_FACTOR).contains(user.id()))
                .count();
        List<Violation> violations = secured.stream()
                .filter(user -> helpers < 2 && factors.of(user.id()).recoveryKeysLeft() < wanted)
                .map(user -> violation(
                        ViolationId.of("too-few-recovery-keys", user.id()).with("type", types(factors.of(user.id()))),
                        "%s (%s)"
                                .formatted(
                                        user.id(),
                                        count(
                                                factors.of(user.id()).recoveryKeysLeft(),
                                                "recovery key",
                                                "recovery keys")),
                        line(
                                user.line(),
                                "user %s: %s; %s left"
                                        .formatted(
                                                user.id(),
                                                String.join(", ", types(factors.of(user.id()))),
                                                count(
                                                        factors.of(user.id()).recoveryKeysLeft(),
                                                        "recovery key",
                                                        "recovery keys"))),
                        "log in to the web interface as %s, %sthen add and print Recovery Keys under Datacenter > Permissions > Two Factor"
                                .formatted(
                                        user.id(),
                                        factors.of(user.id()).has("recovery") ? "remove the old recovery keys, " : ""),
                        Advice.or("add a second administrator with two-factor authentication"),
                        "if locked out, remove the second factors from a root shell on a node: pveum user tfa delete %s"
                                .formatted(PveumAdvice.quote(user.id()))))
                .toList();
        if (violations.isEmpty()) {
            return helpers > 1
                    ? pass("%d administrators can restore each other's access", helpers)
                    : pass(
                            "%s has %s left",
                            secured.get(0).id(),
                            Plural.count(factors.of(secured.get(0).id()).recoveryKeysLeft(), "recovery key"));
        }
        return failFor("the only administrator with a second factor has too few recovery keys left", violations)
                .expected("%s, or a second administrator with a second factor"
                        .formatted(Plural.count(wanted, "recovery key")))
                .comparedOn("min-keys", wanted);
    }

    private static List<String> types(SecondFactors.OfUser user) {
        return user.factors().stream()
                .filter(SecondFactors.Factor::enabled)
                .map(SecondFactors.Factor::type)
                .distinct()
                .toList();
    }
}
