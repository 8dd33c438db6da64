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
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.PveumFix;
import holdfast.model.access.TokenPolicy;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition.Identity;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A token that never expires stays valid long after its purpose is forgotten. */
@CheckInfo(
        id = "access.token-expiry",
        title = "Every API token expires within the policy's limit",
        problem = "An API token is valid for longer than the policy allows",
        severity = Severity.MEDIUM,
        tags = {"tokens"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "policy access.token_max_days",
            "HomeSecExplorer Proxmox Hardening Guide 2.2.4"
        })
public final class TokenExpiry implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access, policy));
    }

    static List<Token> longLived(Access access, int limit) {
        return access.liveTokens().stream()
                .filter(token -> token.expires() == 0 || days(access.now(), token.expires()) > limit)
                .toList();
    }

    private static Verdict evaluate(Access access, Policy policy) {
        int limit = policy.get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS);
        List<Token> late = longLived(access, limit);
        List<Violation> tokens = late.stream()
                .map(token -> violation(
                        ViolationId.of("long-lived-token", token.id()).with("expire", token.expires()),
                        token.id() + (token.expires() == 0 ? "" : " (%s)".formatted(day(token.expires()))),
                        line(
                                token.line(),
                                "token %s %s"
                                        .formatted(
                                                token.id(),
                                                token.expires() == 0
                                                        ? "never expires"
                                                        : "expires on %s, in %s"
                                                                .formatted(
                                                                        day(token.expires()),
                                                                        Plural.count(
                                                                                days(access.now(), token.expires()),
                                                                                "day")))),
                        PveumAdvice.modifyToken(
                                token,
                                PveumAdvice.expireIn(limit, access.files().knownTokenPolicy()))))
                .toList();
        if (tokens.isEmpty()) {
            return access.liveTokens().isEmpty()
                    ? pass("there are no unexpired API tokens").examining(access.liveTokens())
                    : pass(
                            "%s within %s",
                            count(access.liveTokens().size(), "token expires", "tokens expire"),
                            Plural.count(limit, "day"));
        }
        return AdvisedRemedy.of(remedy(access, late, limit))
                .on(failFor(
                                "API tokens with no expiry date, or one more than %s away"
                                        .formatted(Plural.count(limit, "day")),
                                tokens)
                        .expected("an expiry date at most %s away".formatted(Plural.count(limit, "day")))
                        .comparedOn("max-days", limit));
    }

    /** Sets the expiry to the last midnight that the policy and the cluster's token policy allow. */
    private static Remedy remedy(Access access, List<Token> tokens, int limit) {
        if (limit < 1) {
            return Remedy.refused(
                    "access.token_max_days is 0, so every token would expire immediately",
                    PolicyEntry.set(PolicyKeys.ACCESS_TOKEN_MAX_DAYS, PolicyEntry.Placeholder.DAYS)
                            .step("set the allowed token lifetime in the policy"),
                    Advice.or("remove the tokens manually"));
        }
        TokenPolicy tokenPolicy = access.files().knownTokenPolicy();
        Duration lifetime = tokenPolicy.limit(Duration.ofDays(limit));
        String maxLifetime = TokenPolicy.describe(List.of("max-lifetime=" + tokenPolicy.maxLifetime()));
        if (lifetime.toDays() < 1) {
            return Remedy.refused(
                    "%s allows at most one day, so these tokens would stop working within hours".formatted(maxLifetime),
                    Advice.holdfast("replace each token", "token rotate ID"));
        }
        long expires = Math.floorDiv(access.now() + lifetime.toSeconds(), 86_400L) * 86_400L;
        List<String> ids = tokens.stream().map(Token::id).toList();
        List<String> notes = new ArrayList<>();
        if (lifetime.toDays() < limit) {
            notes.add("the expiry date is limited by " + maxLifetime);
        }
        notes.addAll(PveumFix.undoNotes(
                access, tokens, (policy, token) -> policy.againstExpiry(expires, token.expires(), access.now())));
        return PveumFix.remedy(
                access,
                PveumFix.unsafeTokens(tokens),
                Stream.<Change>concat(
                                tokens.stream().map(token -> PveumFix.expire(token, expires)),
                                Stream.of(
                                        new Change.Lifetime(expires, lifetime),
                                        Change.Precondition.ends(
                                                        "these tokens will stop working on %s unless they are rotated first"
                                                                .formatted(day(expires)),
                                                        ids)
                                                .identifiedBy(Identity.of(
                                                        "token after " + Plural.count(lifetime.toDays(), "day"), ids))))
                        .toList(),
                notes.toArray(String[]::new));
    }
}
