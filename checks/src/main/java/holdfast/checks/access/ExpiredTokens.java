package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.day;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.names;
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
import holdfast.checks.access.fix.PveumFix;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessList.TokenEntry;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An expired token keeps its secret and ACL entries, so it works again as soon as its expiry date is extended. */
@CheckInfo(
        id = "access.expired-tokens",
        title = "No expired API tokens remain",
        problem = "Expired API tokens have not been removed",
        severity = Severity.LOW,
        tags = {"tokens", "hygiene"},
        references = {
            "Proxmox VE Administration Guide, User Management, API Tokens",
            "pve-access-control src/PVE/API2/User.pm: expire is a number of seconds since 1970"
        })
public final class ExpiredTokens implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.TOKENS), access -> evaluate(access, policy));
    }

    /** The first release, Proxmox VE 0.9, came out in 2008, so an earlier expiry date cannot be intended. */
    private static final long FIRST_RELEASE = 1_199_145_600L;

    /** A client whose token has just expired works again with a later date, but not after the secret is deleted. */
    private static final Duration GRACE = Duration.ofDays(90);

    private static final String REVOKE = "fix --checks access.expired-tokens --revoke";

    private static Verdict evaluate(Access access, Policy policy) {
        List<Token> tokens = access.config().tokens().values().stream()
                .filter(token -> token.isExpired(access.now()))
                .toList();
        if (tokens.isEmpty()) {
            return pass("no API token has expired")
                    .examining(access.config().tokens().values());
        }
        return AdvisedRemedy.of(remedy(access, policy, tokens))
                .on(failFor(
                                "expired API tokens",
                                tokens.stream()
                                        .map(token -> violationOf(access.config(), token))
                                        .toList())
                        .expected("no expired API tokens"));
    }

    private static Remedy remedy(Access access, Policy policy, List<Token> tokens) {
        boolean revoking = policy.revokesInUse();
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) ->
                revoking
                        ? removal(
                                access,
                                tokens,
                                List.of("--revoke was given, so in_use in the access list is not checked"))
                        : Remedy.refused(
                                "tokens marked in_use in the access list must not be removed; " + why,
                                "scan again to determine which tokens are in use");
            case Reading.Known<Optional<AccessList>>(var list) -> {
                List<String> used = tokens.stream()
                        .map(Token::id)
                        .filter(id -> list.flatMap(known -> known.token(id))
                                .filter(TokenEntry::inUse)
                                .isPresent())
                        .toList();
                if (!used.isEmpty() && !revoking) {
                    yield Remedy.refused(
                            "the access list marks %s as in_use".formatted(names(used)),
                            "give the client a new token, or extend the expiry date: pveum user token modify USER NAME --expire SECONDS",
                            "then remove in_use from the access list and scan again",
                            Advice.or(Advice.holdfast("remove the token anyway", REVOKE)));
                }
                if (!revoking) {
                    yield removalOfOld(access, tokens);
                }
                yield removal(
                        access,
                        tokens,
                        used.isEmpty()
                                ? List.of()
                                : List.of("--revoke was given: %s will be removed despite in_use in the access list"
                                        .formatted(names(used))));
            }
        };
    }

    /** Removes the tokens that expired long ago, and leaves the others for a decision. */
    private static Remedy removalOfOld(Access access, List<Token> tokens) {
        List<Token> old = new ArrayList<>();
        List<Token> recent = new ArrayList<>();
        for (Token token : tokens) {
            (access.now() - token.expires() < GRACE.toSeconds() ? recent : old).add(token);
        }
        if (recent.isEmpty()) {
            return removal(access, old, List.of());
        }
        Remedy.Refused decision = Remedy.refused(
                "%s expired less than %d days ago, so a client may still need it, and a removal would lose its secret"
                        .formatted(names(recent.stream().map(Token::id).toList()), GRACE.toDays()),
                Advice.holdfast("if no client needs the token, remove it", REVOKE),
                "otherwise, extend it by 30 days: "
                        + PveumAdvice.modifyToken(recent.getFirst(), "--expire $(date -d '+30 days' +%s)"));
        if (old.isEmpty()) {
            return decision;
        }
        Remedy removal = removal(access, old, List.of());
        return removal instanceof Remedy.Steps steps ? steps.leaving(decision) : removal;
    }

    private static Remedy removal(Access access, List<Token> tokens, List<String> notes) {
        List<String> all = new ArrayList<>(notes);
        all.add(
                "undo recreates the expired tokens with their ACL entries and comments, but cannot restore their secrets");
        all.addAll(PveumFix.undoNotes(
                access, tokens, (policy, token) -> token.separated() ? List.of() : policy.againstFullPrivileges()));
        List<Change> changes = new ArrayList<>();
        tokens.forEach(token -> changes.add(PveumFix.removeToken(token, entries(access, token))));
        changes.add(Change.Precondition.ends(
                "the secrets of these expired tokens, which can then no longer be extended",
                tokens.stream().map(Token::id).toList()));
        return PveumFix.remedy(access, PveumFix.unsafeTokens(tokens), changes, all.toArray(String[]::new));
    }

    private static List<Grant> entries(Access access, Token token) {
        return access.config().grants().stream()
                .filter(grant -> grant.subject().equals(Principal.token(token.id())))
                .toList();
    }

    private static Violation violationOf(UserConfig config, Token token) {
        boolean neverValid = token.expires() < FIRST_RELEASE;
        String since = "token %s expired on %s".formatted(token.id(), day(token.expires()));
        return violation(
                ViolationId.of("expired-token", token.id()).with("expire", token.expires()),
                neverValid ? token.id() + " (never valid)" : token.id(),
                line(
                        token.line(),
                        neverValid
                                ? since + ": --expire was probably given a duration instead of seconds since 1970"
                                : since),
                PveumAdvice.removeToken(config, token));
    }
}
