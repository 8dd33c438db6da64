package holdfast.checks.access;

import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.day;
import static holdfast.checks.access.Access.days;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.checks.access.Access.violation;
import static holdfast.text.Plural.count;

import holdfast.access.TokenPolicy;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import java.util.List;

/** What uses the token stops on that day, without a word from Proxmox VE before. */
@CheckInfo(
        title = "No API token is about to expire",
        problem = "An API token is about to expire",
        severity = Severity.LOW,
        tags = {"tokens", "availability"},
        references = {"Proxmox VE Administration Guide, User Management, API Tokens", "policy access.token_warn_days"})
public final class ExpiringTokens implements AccessCheck {

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, access -> judge(access, policy));
    }

    private static Verdict judge(Access access, Policy policy) {
        int warn = policy.access().tokenWarnDays();
        TokenPolicy tokenPolicy = access.files().knownTokenPolicy();
        List<Violation> tokens = access.liveTokens().stream()
                .filter(token -> token.expires() != 0 && days(access.now(), token.expires()) < warn)
                .map(token -> violation(
                        Fault.of("expiring-token", token.id()).with("expire", token.expires()),
                        "%s on %s".formatted(token.id(), day(token.expires())),
                        line(
                                token.line(),
                                "token %s expires on %s, in %s"
                                        .formatted(
                                                token.id(),
                                                day(token.expires()),
                                                count(days(access.now(), token.expires()), "day", "days"))),
                        "where it is still needed, give what uses it a new token with the same ACL entries (pveum user token add), then: "
                                + PveumAdvice.removeToken(access.config(), token),
                        tokenPolicy.disallowExtension()
                                ? "its expiry cannot be extended: token-policy in datacenter.cfg has disallow-expiry-extension"
                                : "to let it live on with the secret that it has: "
                                        + PveumAdvice.modifyToken(
                                                token,
                                                PveumAdvice.expireIn(
                                                        policy.access().tokenMaxDays(), tokenPolicy))))
                .toList();
        if (tokens.isEmpty()) {
            return pass("no token expires within %d days", warn);
        }
        return failFor("tokens expire soon", tokens)
                .expected("more than %d days left, or a successor that is in use".formatted(warn))
                .comparedOn("warn-days", warn);
    }
}
