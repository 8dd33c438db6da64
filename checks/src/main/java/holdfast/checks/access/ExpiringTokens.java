package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.day;
import static holdfast.checks.access.common.Access.days;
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
import holdfast.model.access.TokenPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import java.util.List;

/** Clients stop working when their token expires, and Proxmox VE gives no warning. */
@CheckInfo(
        id = "access.expiring-tokens",
        title = "No API token is about to expire",
        problem = "An API token is about to expire",
        severity = Severity.LOW,
        tags = {"tokens", "availability"},
        references = {"Proxmox VE Administration Guide, User Management, API Tokens", "policy access.token_warn_days"})
public final class ExpiringTokens implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        int warn = policy.get(PolicyKeys.ACCESS_TOKEN_WARN_DAYS);
        TokenPolicy tokenPolicy = access.files().knownTokenPolicy();
        List<Violation> tokens = access.liveTokens().stream()
                .filter(token -> token.expires() != 0 && days(access.now(), token.expires()) < warn)
                .map(token -> violation(
                        ViolationId.of("expiring-token", token.id()).with("expire", token.expires()),
                        "%s (%s)".formatted(token.id(), day(token.expires())),
                        line(
                                token.line(),
                                "token %s expires on %s, in %s"
                                        .formatted(
                                                token.id(),
                                                day(token.expires()),
                                                count(days(access.now(), token.expires()), "day", "days"))),
                        Advice.holdfast(
                                "if the token is still needed, create a replacement with the same permissions",
                                "token rotate %s --secret-file FILE".formatted(PveumAdvice.quote(token.id()))),
                        "switch its clients to the new token, and repeat that command to remove the old one",
                        tokenPolicy.disallowExtension()
                                ? "the expiry date cannot be extended: token-policy in datacenter.cfg sets disallow-expiry-extension"
                                : Advice.or("extend the expiry date and keep the current secret: "
                                        + PveumAdvice.modifyToken(
                                                token,
                                                PveumAdvice.expireIn(
                                                        policy.get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS), tokenPolicy)))))
                .toList();
        if (tokens.isEmpty()) {
            return pass("no API token expires within %s", Plural.count(warn, "day"))
                    .examining(access.liveTokens());
        }
        return failFor("API tokens that expire soon", tokens)
                .expected(
                        "more than %s until expiry, or a replacement token in use".formatted(Plural.count(warn, "day")))
                .comparedOn("warn-days", warn);
    }
}
