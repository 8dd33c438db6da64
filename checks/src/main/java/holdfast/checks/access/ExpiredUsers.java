package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.day;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.withLines;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Group;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Re-enabling a user restores all remaining permissions and tokens. */
@CheckInfo(
        id = "access.expired-users",
        title = "Disabled and expired users have no permissions",
        problem = "Disabled or expired users still have permissions",
        severity = Severity.LOW,
        tags = {"accounts", "hygiene"},
        references = {
            "Proxmox VE Administration Guide, User Management, Users",
            "pve-access-control src/PVE/AccessControl.pm, check_user_enabled()"
        },
        headlines = {
            @Headline(subject = "disabled-user", text = "A disabled user still has permissions"),
            @Headline(subject = "expired-user", text = "An expired user still has permissions")
        })
public final class ExpiredUsers implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.USERS, Observed.ACL), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        UserConfig config = access.config();
        List<Violation> violations = new ArrayList<>();
        for (User user : config.users().values()) {
            if (!user.isActive(access.now()) && !user.id().equals(UserConfig.ROOT)) {
                List<Grant> grants = config.grants().stream()
                        .filter(grant -> grant.subject().equals(Principal.user(user.id())))
                        .toList();
                List<Group> groups = config.groupsOf(user.id());
                List<Token> tokens = config.tokensOf(user.id());
                if (!grants.isEmpty() || !groups.isEmpty() || !tokens.isEmpty()) {
                    violations.add(violationOf(config, user, grants, groups, tokens));
                }
            }
        }
        if (violations.isEmpty()) {
            return pass("no disabled or expired user has ACL entries, groups or tokens");
        }
        return failFor("disabled or expired users that still have permissions", violations)
                .expected("no ACL entries, groups or tokens for disabled or expired users");
    }

    private static Violation violationOf(
            UserConfig config, User user, List<Grant> grants, List<Group> groups, List<Token> tokens) {
        Map<String, Integer> left = new LinkedHashMap<>();
        List<CharSequence> advice = new ArrayList<>();
        for (Grant grant : grants) {
            left.put("%s on %s".formatted(grant.role(), grant.path()), grant.line());
            advice.add(PveumAdvice.deleteAcl(grant));
        }
        for (Group group : groups) {
            left.put("group " + group.name(), group.line());
        }
        if (!groups.isEmpty()) {
            advice.add(PveumAdvice.modifyUser(user.id(), "--groups ''"));
        }
        for (Token token : tokens) {
            left.put("token " + token.name(), token.line());
            advice.add(PveumAdvice.removeToken(config, token));
        }
        advice.add(Advice.or("delete the user if it is no longer needed: " + PveumAdvice.user("delete", user.id())));
        if (user.enabled()) {
            advice.add(Advice.or("if the user or its tokens are still needed, remove the expiry instead: "
                    + PveumAdvice.modifyUser(user.id(), "--expire 0")));
        }
        return new Violation(
                (user.enabled()
                                ? ViolationId.of("expired-user", user.id()).with("expire", user.expires())
                                : ViolationId.of("disabled-user", user.id()))
                        .with("acl", grants)
                        .with("group", groups.stream().map(Group::name).toList())
                        .with("token", tokens.stream().map(Token::name).toList()),
                "%s (%s)".formatted(user.id(), user.enabled() ? "expired on " + day(user.expires()) : "disabled"),
                line(user.line(), "user %s still has %s".formatted(user.id(), withLines(left))),
                advice,
                Optional.empty());
    }
}
