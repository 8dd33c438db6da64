package holdfast.run;

import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.policy.Waiver;
import holdfast.result.Finding;
import holdfast.result.Fingerprint;
import holdfast.template.Templates;
import holdfast.text.Clean;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Converts verdicts to findings: sanitizes them, applies waivers and notes the age and coverage of their data. Nodes
 * with identical results share one instance.
 */
final class Findings {

    private static final DateTimeFormatter AS_OF = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

    private static final int EVIDENCE = 40;
    private static final int REMEMBERED = 2000;

    private final Templates templates;
    private final Clock time;
    private final boolean isForFix;
    private final Interner interner;
    private final Map<Said, Finding> plain = new ConcurrentHashMap<>();

    /** Everything that determines a finding other than a failure. */
    private record Said(Check<?> check, Verdict verdict, String suffix) {}

    /**
     * Creates a converter.
     *
     * @param isForFix whether findings retain their remedies
     */
    Findings(Templates templates, Clock time, boolean isForFix, Interner interner) {
        this.templates = templates;
        this.time = time;
        this.isForFix = isForFix;
        this.interner = interner;
    }

    /**
     * Creates a finding.
     *
     * @param meant whether a waiver applies to the evaluated node or cluster
     * @param judged the nodes whose output the verdict is based on
     */
    Finding of(Check<?> check, Verdict verdict, Predicate<Waiver> meant, Policy policy, List<Visited> judged) {
        boolean isCurrent = verdict instanceof Verdict.Fail && !check.failsOnCachedOutput();
        Said said = new Said(check, verdict, (isCurrent ? "" : asOf(check, judged)) + subset(check, verdict, judged));
        return switch (verdict) {
            case Verdict.Pass pass -> plain(said, Finding.Status.PASS);
            case Verdict.NotApplicable skipped -> plain(said, Finding.Status.SKIP);
            case Verdict.Unknown unknown ->
                waiver(check.id(), meant, policy)
                        // A waiver accepts a result; it does not hide an unreachable node.
                        .filter(waiver ->
                                !waiver.expiredOn(today()) && judged.stream().allMatch(Visited::wasRead))
                        .map(waiver -> waivedUnknown(said, waiver))
                        .orElseGet(() -> plain(said, Finding.Status.UNKNOWN));
            case Verdict.Fail fail -> {
                Finding made = failure(said, fail, waiver(check.id(), meant, policy));
                yield isForFix ? made : interner.intern(made);
            }
        };
    }

    private Finding failure(Said said, Verdict.Fail fail, Optional<Waiver> waiver) {
        Finding.Status status =
                waiver.filter(accepted -> !accepted.expiredOn(today())).isPresent()
                        ? Finding.Status.WAIVED
                        : Finding.Status.FAIL;
        Severity severity = fail.severity().orElse(said.check().info().severity());
        return new Finding(
                said.check().id(),
                said.check().info().title(),
                severity,
                status,
                message(said),
                interner.intern(Clean.line(fail.expected(), 400)),
                Clean.line(fail.actual(), 400),
                evidence(fail.evidence()),
                fail.advice().stream().map(Clean::block).map(interner::intern).toList(),
                Finding.RenderedFile.of(fail.snippets().stream()
                                .map(file -> new Finding.RenderedFile(
                                        file.path(), templates.render(file.template(), file.model())))
                                .toList())
                        .map(interner::intern),
                isForFix ? fail.remedy() : Optional.empty(),
                waiver,
                status == Finding.Status.FAIL && fail.remedy().orElse(null) instanceof Remedy.Steps,
                Fingerprint.of(status, severity, fail.identity()));
    }

    private List<String> evidence(List<String> lines) {
        return lines.stream()
                .limit(EVIDENCE)
                .map(line -> interner.intern(Clean.line(line, 400)))
                .toList();
    }

    private Finding waivedUnknown(Said said, Waiver waiver) {
        return withoutAdvice(said, Finding.Status.WAIVED, Finding.UNKNOWN_PREFIX + message(said), Optional.of(waiver));
    }

    private Finding withoutAdvice(Said said, Finding.Status status, String message, Optional<Waiver> waiver) {
        CheckInfo info = said.check().info();
        return new Finding(
                said.check().id(),
                info.title(),
                info.severity(),
                status,
                message,
                "",
                "",
                said.verdict() instanceof Verdict.Unknown unknown ? evidence(unknown.evidence()) : List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                waiver,
                false,
                Fingerprint.of(status, info.severity(), List.of()));
    }

    private Finding plain(Said said, Finding.Status status) {
        Finding known = plain.get(said);
        if (known != null) {
            return known;
        }
        Finding made = withoutAdvice(said, status, message(said), Optional.empty());
        // Messages that name a node occur only once and would fill up the cache.
        if (plain.size() >= REMEMBERED) {
            plain.clear();
        }
        plain.put(said, made);
        return made;
    }

    private static String message(Said said) {
        return Clean.line(said.verdict().because(), 1000).concat(said.suffix());
    }

    /** For a cluster's pass or skip that is based on only some of its members. */
    private static String subset(Check<?> check, Verdict verdict, List<Visited> judged) {
        if (!(check instanceof Check.OfCluster<?>)
                || !(verdict instanceof Verdict.Pass || verdict instanceof Verdict.NotApplicable)) {
            return "";
        }
        long read = judged.stream().filter(Visited::wasRead).count();
        long members = judged.stream()
                .flatMap(node -> node.clustered().stream())
                .flatMap(membership -> membership.memberNames().stream())
                .distinct()
                .count();
        return read < members ? " (checked on %d of %d members)".formatted(read, members) : "";
    }

    /** Returns the suffix with the time of the oldest cached output that the verdict is based on, if any. */
    private static String asOf(Check<?> check, List<Visited> judged) {
        Instant oldest = Instant.MAX;
        for (Visited node : judged) {
            for (String name : node.questions.names(check)) {
                Instant given = node.asOf.getOrDefault(name, Instant.MAX);
                oldest = given.isBefore(oldest) ? given : oldest;
            }
        }
        return oldest.equals(Instant.MAX) ? "" : " (as of " + AS_OF.format(oldest.atOffset(ZoneOffset.UTC)) + " UTC)";
    }

    /** Returns the waiver that is valid today (UTC), otherwise the one that expired last. */
    private Optional<Waiver> waiver(String check, Predicate<Waiver> meant, Policy policy) {
        LocalDate today = today();
        List<Waiver> about = policy.waivers().stream()
                .filter(waiver -> waiver.isAbout(check) && meant.test(waiver))
                .toList();
        return about.stream()
                .filter(waiver -> !waiver.expiredOn(today))
                .findFirst()
                .or(() -> about.stream().max(Comparator.comparing(Waiver::expires)));
    }

    LocalDate today() {
        return LocalDate.ofInstant(time.instant(), ZoneOffset.UTC);
    }
}
