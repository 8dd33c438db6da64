package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.AccessList;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A token with an unknown purpose is never revoked. */
@CheckInfo(
        id = "access.token-ownership",
        title = "Every API token has an owner and a purpose",
        problem = "An API token has no owner or no purpose",
        severity = Severity.LOW,
        tags = {"tokens"},
        references = {"Proxmox VE Administration Guide, User Management, API Tokens", "policy access.lists"},
        headlines = {
            @Headline(
                    subject = ".* owner=false purpose=false",
                    text = "An API token has no recorded owner and purpose"),
            @Headline(subject = ".* owner=false", text = "An API token has no recorded owner"),
            @Headline(subject = "undocumented-token", text = "An API token has no recorded purpose")
        })
public final class TokenOwnership implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) -> unknown("%s", why);
            case Reading.Known<Optional<AccessList>>(var list) -> evaluate(access, list);
        };
    }

    private static Verdict evaluate(Access access, Optional<AccessList> list) {
        List<Violation> tokens = new ArrayList<>();
        for (Token token : access.liveTokens()) {
            TokenComment comment = TokenComment.of(token, list, access.today());
            if (!comment.hasOwner() || !comment.hasPurpose()) {
                tokens.add(violationOf(token, comment));
            }
        }
        if (tokens.isEmpty()) {
            return access.liveTokens().isEmpty()
                    ? pass("there are no unexpired API tokens").examining(access.liveTokens())
                    : pass(
                            "%s",
                            count(
                                    access.liveTokens().size(),
                                    "token has an owner and a purpose",
                                    "tokens have an owner and a purpose"));
        }
        return failFor("API tokens without a recorded owner or purpose", tokens)
                .expected("an owner and a purpose for each token, in the access list or the token's comment");
    }

    private static Violation violationOf(Token token, TokenComment comment) {
        String missing = comment.hasOwner() ? "purpose" : comment.hasPurpose() ? "owner" : "owner and purpose";
        return violation(
                ViolationId.of("undocumented-token", token.id())
                        .with("owner", comment.hasOwner())
                        .with("purpose", comment.hasPurpose())
                        .with("comment", token.comment()),
                token.id(),
                line(
                        token.line(),
                        "token %s has no %s; its comment is '%s'"
                                .formatted(token.id(), missing, Clean.line(token.comment(), TextSize.NAME))),
                comment.advice());
    }
}
