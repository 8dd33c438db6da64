package holdfast.checks.access;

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
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** An orphaned secret becomes valid when a token of that name reappears. A token without a secret can never be used. */
@CheckInfo(
        id = "access.token-secrets",
        title = "user.cfg and token.cfg have the same API tokens",
        problem = "user.cfg and token.cfg have different API tokens",
        severity = Severity.MEDIUM,
        tags = {"tokens", "hygiene"},
        references = {
            "pve-access-control src/PVE/TokenConfig.pm, src/PVE/API2/User.pm",
            "Proxmox VE Administration Guide, User Management, API Tokens"
        })
public final class TokenSecrets implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        return switch (access.files().secrets()) {
            case Reading.Unknown<SortedSet<String>>(var why) ->
                unknown("the token IDs in token.cfg could not be read: %s", why);
            case Reading.Known<SortedSet<String>>(var secrets) -> evaluate(access, secrets);
        };
    }

    private static Verdict evaluate(Access access, SortedSet<String> secrets) {
        List<Violation> orphans = new ArrayList<>();
        for (Token token : access.config().tokens().values()) {
            if (!secrets.contains(token.id())) {
                orphans.add(violation(
                        ViolationId.of("token-without-secret", token.id()),
                        token.id() + " (no secret)",
                        line(token.line(), "token %s has no secret in token.cfg".formatted(token.id())),
                        PveumAdvice.removeToken(access.config(), token)));
            }
        }
        for (String id : secrets) {
            if (access.config().token(id).isEmpty()) {
                Principal token = Principal.token(id);
                boolean user = access.config().user(token.owner()).isPresent();
                String make = "pveum user token add %s %s >/dev/null && pveum user token remove %s %s"
                        .formatted(
                                PveumAdvice.quote(token.owner()),
                                PveumAdvice.quote(token.tokenName()),
                                PveumAdvice.quote(token.owner()),
                                PveumAdvice.quote(token.tokenName()));
                orphans.add(violation(
                        ViolationId.of("secret-without-token", id).with("user-exists", user),
                        id + " (orphaned secret)",
                        "token.cfg has a secret for %s, but the token is not in user.cfg%s"
                                .formatted(id, user ? "" : ", nor is its user"),
                        user
                                ? make
                                : "%s --enable 0 && %s && %s"
                                        .formatted(
                                                PveumAdvice.user("add", token.owner()),
                                                make,
                                                PveumAdvice.user("delete", token.owner()))));
            }
        }
        if (orphans.isEmpty()) {
            return pass("%s in both user.cfg and token.cfg", count(secrets.size(), "token", "tokens"))
                    .examining(secrets);
        }
        return failFor("API tokens that are in only one of user.cfg and token.cfg", orphans)
                .expected("the same tokens in both files");
    }
}
