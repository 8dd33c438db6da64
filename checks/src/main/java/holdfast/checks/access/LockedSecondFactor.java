package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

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
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Proxmox VE locks second factors after too many wrong codes, and prompts for a code only after a correct password. */
@CheckInfo(
        id = "access.locked-second-factor",
        title = "No user is locked out of two-factor authentication",
        problem = "A user is locked out of two-factor authentication",
        severity = Severity.MEDIUM,
        tags = {"second-factor", "incident"},
        references = {
            "Proxmox VE Administration Guide, User Management, Two-Factor Authentication",
            "pve-access-control src/PVE/API2/User.pm, unlock_tfa"
        })
public final class LockedSecondFactor implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_FACTORS;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.FACTORS), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        return switch (access.factors()) {
            case Reading.Unknown<SecondFactors>(var why) ->
                unknown("the two-factor lockout status could not be read: %s", why);
            case Reading.Known<SecondFactors>(var factors) -> evaluate(access, factors);
        };
    }

    private static Verdict evaluate(Access access, SecondFactors factors) {
        List<Violation> locked = new ArrayList<>();
        boolean hasExhausted = false;
        for (User user : access.config().users().values()) {
            SecondFactors.OfUser own = factors.of(user.id());
            boolean all = own.lockedUntil() > access.now();
            boolean isLocked = all || own.totpLocked();
            // A lock comes first: someone else may know the password, so the factors must not be removed yet.
            if (!isLocked && own.isExhausted(access.hasWebauthn()) && user.isActive(access.now())) {
                hasExhausted = true;
                locked.add(violation(
                        ViolationId.of("recovery-keys-used", user.id()),
                        user.id(),
                        line(
                                user.line(),
                                "user %s: all recovery keys are used, and no other factor works".formatted(user.id())),
                        recovery(access, user, own)));
            } else if (isLocked) {
                locked.add(violation(
                        all
                                ? ViolationId.of("tfa-locked", user.id()).with("until", own.lockedUntil())
                                : ViolationId.of("totp-locked", user.id()),
                        user.id(),
                        line(
                                user.line(),
                                "user %s: %s"
                                        .formatted(
                                                user.id(),
                                                all
                                                        ? "all second factors are locked until %s"
                                                                .formatted(Instant.ofEpochSecond(
                                                                        Math.min(own.lockedUntil(), 253_402_300_799L)))
                                                        : "TOTP is locked until a recovery key is used")),
                        "find the source of the attempts, and change the password if they were not made by %s: grep %s /var/log/pveproxy/access.log; journalctl -u pvedaemon -g 'authentication failure'"
                                .formatted(user.id(), PveumAdvice.quote(user.id())),
                        "pveum user tfa unlock %s".formatted(PveumAdvice.quote(user.id()))));
            }
        }
        if (locked.isEmpty()) {
            return pass("no second factor is locked");
        }
        return failFor(
                        hasExhausted
                                ? "users locked out of two-factor authentication"
                                : "users locked out after a correct password and too many wrong TFA codes",
                        locked)
                .expected("no locked second factors");
    }

    private static String[] recovery(Access access, User user, SecondFactors.OfUser own) {
        if (own.has("webauthn") && !access.hasWebauthn()) {
            return new String[] {
                "restore the webauthn setting with which the user's key was registered: see access.webauthn"
            };
        }
        return new String[] {
            "remove the user's second factors: pveum user tfa delete " + PveumAdvice.quote(user.id()),
            access.files().realm(user.realm()).flatMap(Realm::requiredFactor).isPresent()
                    ? "the realm enforces TFA, so an administrator must then add a factor for %s under Datacenter > Permissions > Two Factor"
                            .formatted(user.id())
                    : "the password alone then logs in, so have %s add TOTP and Recovery Keys at once"
                            .formatted(user.id())
        };
    }
}
