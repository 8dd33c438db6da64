package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.day;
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
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.remote.remedy.Advice;
import java.util.List;

/** A {@code root@pam} token without privilege separation gives full access to every node, without a second factor. */
@CheckInfo(
        id = "access.root-tokens",
        title = "No API token belongs to root@pam",
        problem = "root@pam has API tokens",
        severity = Severity.CRITICAL,
        tags = {"tokens", "accounts"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "pve-access-control src/PVE/RPCEnvironment.pm: a token without privilege separation has its user's permissions",
            "HomeSecExplorer Proxmox Hardening Guide 2.1.5"
        })
public final class RootTokens implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        List<Violation> tokens = access.liveTokens().stream()
                .filter(token -> token.user().equals(UserConfig.ROOT))
                .map(token -> violationOf(access.config(), token))
                .toList();
        if (tokens.isEmpty()) {
            return pass("root@pam has no unexpired API tokens");
        }
        return AdvisedRemedy.refused(
                        "removing a root@pam token immediately breaks its clients, and the node's configuration does not show which clients use it")
                .on(failFor("API tokens of root@pam", tokens)
                        .expected("tokens that belong to dedicated users and have only the required permissions"));
    }

    private static Violation violationOf(UserConfig config, Token token) {
        return violation(
                        ViolationId.of("root-token", token.id())
                                .with("privsep", token.separated())
                                .with("expire", token.expires()),
                        token.id() + (token.separated() ? "" : " (without privilege separation)"),
                        line(
                                token.line(),
                                "token %s, %s, %s"
                                        .formatted(
                                                token.id(),
                                                token.separated()
                                                        ? "privsep 1 (limited to its own ACL entries)"
                                                        : "privsep 0 (full access)",
                                                token.expires() == 0
                                                        ? "never expires"
                                                        : "expires on " + day(token.expires()))),
                        Advice.holdfast("find out what uses the token", "token trace " + PveumAdvice.quote(token.id())),
                        PveumAdvice.findNeeds(token.id()),
                        Advice.holdfast(
                                "create a dedicated user and token with those",
                                "token create 'NAME@pve!NAME' --with-user --role ROLE --path PATH --owner OWNER --purpose PURPOSE --secret-file FILE"),
                        "remove the old token once it is no longer used: " + PveumAdvice.removeToken(config, token))
                .as(token.separated() ? Severity.MEDIUM : Severity.CRITICAL);
    }
}
