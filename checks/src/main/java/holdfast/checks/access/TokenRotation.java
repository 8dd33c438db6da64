package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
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
import holdfast.model.access.AccessList;
import holdfast.model.access.RotationSchedule;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Proxmox VE does not record the age of a secret, so it must come from the access list or the token's comment. */
@CheckInfo(
        id = "access.token-rotation",
        title = "API token secrets are rotated within the policy's limit",
        problem = "An API token's secret is too old or of unknown age",
        severity = Severity.MEDIUM,
        tags = {"tokens"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "policy access.token_rotation_days, access.lists"
        },
        headlines = {
            @Headline(subject = "old-secret", text = "An API token's secret is too old"),
            @Headline(subject = "undated-secret", text = "The age of an API token's secret is unknown")
        })
public final class TokenRotation implements AccessCheck {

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
            case Reading.Known<Optional<AccessList>>(var list) ->
                evaluate(access, list, policy.get(PolicyKeys.ACCESS_TOKEN_ROTATION_DAYS));
        };
    }

    private static Verdict evaluate(Access access, Optional<AccessList> list, int limit) {
        List<Violation> old = new ArrayList<>();
        List<Violation> unknown = new ArrayList<>();
        LocalDate today = LocalDate.ofEpochDay(Math.floorDiv(access.now(), 86_400L));
        RotationSchedule schedule = new RotationSchedule(list, limit);
        String own = access.liveTokens().stream().allMatch(token -> schedule.days(token) == limit)
                ? ""
                : " (or the token's rotate_days)";
        for (Token token : access.liveTokens()) {
            Optional<LocalDate> since = schedule.since(token);
            Optional<Long> age = schedule.age(token, today);
            TokenComment comment = TokenComment.of(token, list, today);
            if (age.isEmpty()) {
                unknown.add(undated(token, comment, since));
            } else if (age.get() > schedule.days(token)) {
                old.add(old(access.config(), token, comment, since.orElseThrow(), today));
            }
        }
        if (!old.isEmpty()) {
            Verdict.Fail fail = failFor(
                            "API tokens with secrets older than %s%s".formatted(Plural.count(limit, "day"), own), old)
                    .expected("secrets at most %s old%s".formatted(Plural.count(limit, "day"), own))
                    .comparedOn("max-days", limit);
            return unknown.isEmpty() ? fail : Faults.merged(List.of(fail, ofUnknownAge(unknown)));
        }
        if (!unknown.isEmpty()) {
            return ofUnknownAge(unknown).severity(Severity.LOW);
        }
        return access.liveTokens().isEmpty()
                ? pass("there are no unexpired API tokens").examining(access.liveTokens())
                : pass(
                        "%s at most %s old%s",
                        count(access.liveTokens().size(), "token has a secret", "tokens have secrets"),
                        Plural.count(limit, "day"),
                        own);
    }

    private static Verdict.Fail ofUnknownAge(List<Violation> tokens) {
        return failFor("API tokens with secrets of unknown age", tokens)
                .expected("a creation or rotation date for each token, in the access list or the token's comment");
    }

    private static Violation old(
            UserConfig config, Token token, TokenComment comment, LocalDate since, LocalDate today) {
        List<CharSequence> advice = new ArrayList<>(List.of(
                Advice.holdfast(
                        "create a replacement token with the same permissions",
                        "token rotate %s --secret-file FILE".formatted(PveumAdvice.quote(token.id()))),
                "once the old token is no longer used, repeat that command or run: "
                        + PveumAdvice.removeToken(config, token)));
        // Otherwise, this command and that of access.token-ownership would overwrite each other's comment.
        if (comment.hasOwner() && comment.hasPurpose()) {
            advice.add(
                    "or, with libpve-access-control 9.1 or later, regenerate the secret, which invalidates the old one immediately: "
                            + comment.regenerate());
        }
        return violation(
                ViolationId.of("old-secret", token.id()).with("since", since),
                token.id(),
                line(
                        token.line(),
                        "token %s: the secret dates from %s (%s old)"
                                .formatted(
                                        token.id(),
                                        since,
                                        Plural.count(today.toEpochDay() - since.toEpochDay(), "day"))),
                advice.toArray(CharSequence[]::new));
    }

    private static Violation undated(Token token, TokenComment comment, Optional<LocalDate> since) {
        return violation(
                ViolationId.of("undated-secret", token.id())
                        .with("since", since.stream().toList()),
                token.id(),
                line(
                        token.line(),
                        "token %s: %s"
                                .formatted(
                                        token.id(),
                                        since.map(day -> "the date %s is in the future".formatted(day))
                                                .orElse("no date in the access list or the token's comment"))),
                comment.advice());
    }
}
