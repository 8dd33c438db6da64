package holdfast.checks.access;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.access.common.Access;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that a person has approved a scan recently enough. */
@CheckInfo(
        id = "access.review",
        since = 2,
        title = "Access was reviewed recently",
        problem = "An access review is due",
        severity = Severity.MEDIUM,
        tags = {"audit"},
        references = {"holdfast approve", "policy access.review_days"},
        sources = "The latest approval in the controller's history")
public final class ReviewAge implements Check.OfCluster<ReviewAge.Facts> {

    record Facts(Optional<Review> review, Instant now) {}

    private static final Probe<Facts> PROBE =
            new Probe.Several<>(List.of(), source -> new Facts(source.review(), source.now()));

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        return Member.known(members).values().stream()
                .findFirst()
                .map(facts -> evaluate(facts, policy.get(PolicyKeys.ACCESS_REVIEW_DAYS)))
                .orElseGet(() -> Member.unread(members).orElseThrow());
    }

    private static Verdict evaluate(Facts facts, int days) {
        Review.Kind kind = facts.review().map(Review::kind).orElse(Review.Kind.APPROVED_RUN);
        if (kind != Review.Kind.APPROVED_RUN && days > 0) {
            return evaluateCommit(facts.review().orElseThrow(), facts.now(), days);
        }
        Optional<Instant> due = facts.review()
                .flatMap(review -> Stream.concat(
                                review.until().stream(),
                                days == 0
                                        ? Stream.empty()
                                        : Stream.of(review.at().plus(Duration.ofDays(days))))
                        .min(Comparator.naturalOrder()));
        if (due.isEmpty() && days == 0) {
            return Verdict.skip(
                    SkipReason.NO_APPROVAL,
                    "no approved run has an end (approve --for), and the policy does not set access.review_days");
        }
        String last = facts.review()
                .map(review -> "%s approved a run on %s"
                        .formatted(review.who(), Access.day(review.at().getEpochSecond())))
                .orElse("no scan with this inventory and selection is approved");
        if (due.filter(facts.now()::isBefore).isPresent()) {
            return Verdict.pass(
                            "%s; the next review is due on %s",
                            last, Access.day(due.get().getEpochSecond()))
                    .evidence(
                            "approved by "
                                    + facts.review().map(review -> review.who()).orElse("an unknown operator"),
                            "holdfast history");
        }
        return Verdict.fail(
                        "%s%s",
                        last,
                        due.map(time -> ", and a review was due on " + Access.day(time.getEpochSecond()))
                                .orElse(""))
                .comparedOn(facts.review().isPresent() ? "overdue" : "never-approved")
                .expected(
                        days == 0
                                ? "an approval that has not expired"
                                : "an approval from the last " + Plural.count(days, "day"))
                .actual(last)
                .advice(
                        Advice.holdfast("review the permissions", "access matrix"),
                        Advice.holdfast(
                                "then repeat this scan, and record the review",
                                "approve last --why 'access review' --for %dd".formatted(days == 0 ? 90 : days)));
    }

    private static Verdict evaluateCommit(Review review, Instant now, int days) {
        if (review.kind() == Review.Kind.UNKNOWN_COMMIT) {
            return Verdict.unknown(
                    "the last access review could not be determined; scan in a clone that has the entire Git history");
        }
        boolean isRecorded = review.kind() == Review.Kind.COMMIT;
        Instant due = review.at().plus(Duration.ofDays(days));
        String last = isRecorded
                ? "%s committed an access review on %s"
                        .formatted(review.who(), Access.day(review.at().getEpochSecond()))
                : "no commit records an access review";
        if (isRecorded && now.isBefore(due)) {
            return Verdict.pass("%s; the next review is due on %s", last, Access.day(due.getEpochSecond()))
                    .evidence("committed by " + review.who(), "git log");
        }
        return Verdict.fail("%s", last)
                .comparedOn(isRecorded ? "overdue" : "never-approved")
                .expected("an access review from the last " + Plural.count(days, "day"))
                .actual(last)
                .advice(
                        Advice.holdfast("review the permissions", "access matrix"),
                        "then merge a commit whose message starts with '%s'".formatted(Review.COMMIT_SUBJECT));
    }
}
