package holdfast.checks.access;

import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.names;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.Realm;
import holdfast.model.access.SecondFactors;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** If a realm enforces two-factor authentication, none of its users can skip it. */
@CheckInfo(
        id = "access.realm-second-factor",
        title = "Realms listed in the policy enforce two-factor authentication",
        problem = "A realm does not enforce two-factor authentication",
        severity = Severity.MEDIUM,
        tags = {"second-factor", "realms"},
        references = {
            "Proxmox VE Administration Guide, User Management, Two-Factor Authentication",
            "policy access.enforced_realms",
            "pve-access-control src/PVE/AccessControl.pm: a realm with tfa accepts only TOTP and recovery keys, or Yubico OTP",
            "HomeSecExplorer Proxmox Hardening Guide 2.1.3"
        })
public final class RealmSecondFactor implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.REALMS), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        List<String> wanted = policy.get(PolicyKeys.ACCESS_ENFORCED_REALMS);
        List<Realm> realms = wanted.stream()
                .flatMap(name -> access.files().realm(name).stream())
                .filter(realm -> !realm.type().equals("openid"))
                .toList();
        if (wanted.isEmpty()) {
            return notConfigured("the policy does not require any realm to enforce TFA (access.enforced_realms)");
        }
        if (realms.isEmpty()) {
            return nothingToExamine(
                    "the realms in access.enforced_realms do not exist or use OpenID: %s", String.join(", ", wanted));
        }
        List<Realm> unenforced = realms.stream()
                .filter(realm -> realm.requiredFactor().isEmpty())
                .toList();
        if (unenforced.isEmpty()) {
            return pass(
                    "%s",
                    realms.stream()
                            .map(realm -> "%s enforces TFA (%s)"
                                    .formatted(
                                            realm.name(), realm.requiredFactor().orElseThrow()))
                            .collect(Collectors.joining(", ")));
        }
        return failFor(
                        "realms that do not enforce TFA (enforcing it disables WebAuthn and locks out users without TOTP)",
                        unenforced.stream()
                                .map(realm -> violationOf(access, realm))
                                .toList())
                .expected("tfa type=oath in %s".formatted(String.join(", ", wanted)));
    }

    private static Violation violationOf(Access access, Realm realm) {
        List<CharSequence> advice = new ArrayList<>();
        List<String> withoutTotp = new ArrayList<>();
        String locked = switch (access.files().factors()) {
            case Reading.Unknown<SecondFactors>(var why) -> "the users' TOTP status could not be read: " + why;
            case Reading.Known<SecondFactors>(var factors) -> {
                List<String> without = access.config().users().values().stream()
                        .filter(user -> user.realm().equals(realm.name()) && access.canLogIn(user))
                        .filter(user -> !factors.of(user.id()).has("totp"))
                        .map(User::id)
                        .toList();
                withoutTotp.addAll(without);
                if (!without.isEmpty()) {
                    advice.add("first have these users set up TOTP: " + names(without));
                }
                yield without.isEmpty()
                        ? "all of its users have TOTP"
                        : "users without TOTP, who would be locked out: " + names(without);
            }
        };
        advice.add("only after every user of the realm has TOTP, run: pveum realm modify %s --tfa type=oath"
                .formatted(PveumAdvice.quote(realm.name())));
        advice.add("to undo this, run on a node: pveum realm modify %s --delete tfa"
                .formatted(PveumAdvice.quote(realm.name())));
        return new Violation(
                ViolationId.of("realm-without-tfa", realm.name()).with("without-totp", withoutTotp),
                realm.name(),
                "domains.cfg: realm %s has no tfa setting; %s".formatted(realm.name(), locked),
                advice,
                Optional.empty());
    }
}
