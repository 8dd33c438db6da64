package holdfast.checks.access;

import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.day;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.checks.access.Access.violation;

import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Token;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import java.util.List;

/** What holds a token of {@code root@pam} without privilege separation may everything, on every node, without a second factor. */
@CheckInfo(
        title = "No API token belongs to root@pam",
        problem = "root@pam has API tokens",
        severity = Severity.CRITICAL,
        tags = {"tokens", "accounts"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "pve-access-control src/PVE/RPCEnvironment.pm: a token without privilege separation has the rights of its user",
            "HomeSecExplorer Proxmox Hardening Guide 2.1.5"
        })
public final class RootTokens implements AccessCheck {

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, access -> judge(access));
    }

    private static Verdict judge(Access access) {
        List<Violation> tokens = access.liveTokens().stream()
                .filter(token -> token.user().equals(UserConfig.ROOT))
                .map(token -> violationOf(access.config(), token))
                .toList();
        if (tokens.isEmpty()) {
            return pass("root@pam has no API token that can be used");
        }
        return Mending.refused(
                        "what uses a token of root@pam stops as soon as it is removed, and no file of the node tells who that is")
                .on(failFor("API tokens of root@pam", tokens)
                        .expected("tokens of users that have no more rights than the task needs"));
    }

    private static Violation violationOf(UserConfig config, Token token) {
        return violation(
                        Fault.of("root-token", token.id())
                                .with("privsep", token.separated())
                                .with("expire", token.expires()),
                        token.id() + (token.separated() ? "" : " (without privilege separation)"),
                        line(
                                token.line(),
                                "token %s, %s, %s"
                                        .formatted(
                                                token.id(),
                                                token.separated()
                                                        ? "privsep 1: it may what its own ACL entries say"
                                                        : "privsep 0: it may everything",
                                                token.expires() == 0
                                                        ? "it never expires"
                                                        : "it expires on " + day(token.expires()))),
                        "who uses it: holdfast token trace " + PveumAdvice.word(token.id()),
                        "make a user for the task, and give it the right: pveum user add NAME@pve && pveum acl modify PATH --users NAME@pve --roles ROLE",
                        "give it a token that has the same right, and hand its secret over once: holdfast token create 'NAME@pve!NAME' --role ROLE --path PATH --secret-file FILE",
                        "when nothing uses the old one any more: " + PveumAdvice.removeToken(config, token))
                .as(token.separated() ? Severity.MEDIUM : Severity.CRITICAL);
    }
}
