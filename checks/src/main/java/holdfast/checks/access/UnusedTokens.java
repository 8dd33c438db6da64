package holdfast.checks.access;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import java.util.List;

/** The theft of an unused token is likely to go unnoticed. */
@CheckInfo(
        id = "access.unused-tokens",
        title = "Every API token was used recently",
        problem = "An API token was not used recently",
        severity = Severity.LOW,
        tags = {"tokens", "hygiene"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "policy access.unused_days"
        })
public final class UnusedTokens implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_LOG;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(
                members,
                List.of(Observed.TOKENS, Observed.LOG),
                access -> Unused.evaluate(
                        access,
                        policy,
                        "every API token",
                        access.liveTokens().stream()
                                .filter(token -> isUsable(access, token))
                                .map(token -> new Unused.Account(
                                        token.id(),
                                        "token",
                                        token.line(),
                                        /* withTokens= */ false,
                                        Advice.holdfast(
                                                "revoke the token and watch for clients that still use it",
                                                "token revoke %s --watch 10m"
                                                        .formatted(PveumAdvice.quote(token.id())))))
                                .toList()));
    }

    /** Whether the token can be used at all. access.token-secrets reports tokens without a secret. */
    private static boolean isUsable(Access access, Token token) {
        return access.config()
                        .user(token.user())
                        .filter(user -> user.isActive(access.now()))
                        .isPresent()
                && !access.files().secrets().matches(secrets -> !secrets.contains(token.id()));
    }
}
