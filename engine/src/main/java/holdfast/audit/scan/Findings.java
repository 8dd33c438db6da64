package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.ChecksVersion;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Causes;
import holdfast.audit.result.DataGap;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.MessageParts;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Subjects;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.Waiver;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.TimeFactor;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Converts verdicts to findings: sanitizes them, applies waivers and notes the age and coverage of their data. Nodes
 * with identical results share one instance.
 */
final class Findings {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CAUSE_LENGTH = 400;

    private static final int EVIDENCE = 40;
    private static final int CACHE_SIZE = 2000;

    private final Templates templates;
    private final Clock time;
    private final boolean isForFix;
    private final Interner interner;
    private final RefusalForecast forecast;
    private final Map<FindingKey, Finding> plain = new ConcurrentHashMap<>();

    /** Everything that determines a finding other than a failure. */
    private record FindingKey(Check<?> check, Verdict verdict, String suffix, DataGap gap) {}

    /**
     * Creates a converter.
     *
     * @param isForFix whether findings retain their remedies and faults
     */
    Findings(Templates templates, Clock time, boolean isForFix, Interner interner, RefusalForecast forecast) {
        this.forecast = forecast;
        this.templates = templates;
        this.time = time;
        this.isForFix = isForFix;
        this.interner = interner;
    }

    /**
     * Creates a finding.
     *
     * @param applies whether a waiver applies to the evaluated node or cluster
     * @param evaluated the nodes whose output the verdict is based on
     */
    Finding of(Check<?> check, Verdict result, Predicate<Waiver> applies, Policy policy, List<ScannedNode> evaluated) {
        Verdict advised = result;
        for (ScannedNode node : evaluated) {
            if (!node.loadFaults.isEmpty()) {
                advised = ReloadAdvice.applied(check.id(), advised, node.loadFaults, isForFix);
            }
        }
        Verdict verdict = ChecksVersion.apply(check.definition(), advised, policy);
        boolean isCurrent = verdict instanceof Verdict.Fail && !check.failsOnCachedOutput();
        DataGap gap = gap(check, verdict, evaluated);
        if (verdict instanceof Verdict.Unknown && evaluated.stream().anyMatch(node -> node.lacksClusterFiles(check))) {
            gap = gap.concerning(List.of(DataGap.CLUSTER_FILES));
        }
        if (verdict instanceof Verdict.Unknown unknown && !unknown.causes().isEmpty()) {
            gap = gap.concerning(unknown.causes());
        }
        String suffix = (isCurrent ? "" : asOf(check, evaluated))
                .concat(
                        gap.isPartial()
                                ? " (checked on %d of %d members)".formatted(gap.membersRead(), gap.membersTotal())
                                : "")
                .concat(evaluated.stream().allMatch(ScannedNode::wasRead) ? timeAdvice(verdict, gap) : "");
        FindingKey key = new FindingKey(check, verdict, suffix, gap);
        return switch (verdict) {
            case Verdict.Pass pass -> plain(key, Finding.Status.PASS);
            case Verdict.NotApplicable skipped -> plain(key, Finding.Status.SKIP);
            case Verdict.Unknown unknown ->
                // A waiver accepts a result; it does not hide an unreachable node.
                waivers(check, applies, policy).stream()
                        .filter(waiver -> waiver.covers(Waiver.UNKNOWN)
                                && !waiver.expiredOn(today())
                                && evaluated.stream().allMatch(ScannedNode::wasRead))
                        .findFirst()
                        .map(waiver -> withoutAdvice(
                                key, Finding.Status.WAIVED, "unknown: " + message(key), Optional.of(waiver)))
                        .orElseGet(() -> plain(key, Finding.Status.UNKNOWN));
            case Verdict.Fail fail -> {
                Finding made = failure(key, fail, waivers(check, applies, policy));
                if (!isForFix && made.fixable() && fail.remedy().orElse(null) instanceof Remedy.Steps steps) {
                    forecast.add(made, steps);
                }
                yield isForFix ? made : interner.intern(made);
            }
        };
    }

    private Finding failure(FindingKey key, Verdict.Fail found, List<Waiver> waivers) {
        Severity severity = found.severity().orElse(key.check().definition().severity());
        Basis basis = Subjects.of(key.check().id(), found.identity())
                .under(waivers.stream()
                        .filter(waiver -> !waiver.expiredOn(today()))
                        .toList());
        List<String> open = basis.open();
        Finding.Status status = open.isEmpty() ? Finding.Status.WAIVED : Finding.Status.FAIL;
        Set<String> openSubjects = Set.copyOf(open);
        boolean isPartlyWaived = !open.isEmpty()
                && basis.subjects().stream()
                        .anyMatch(subject ->
                                !openSubjects.contains(subject) && key.check().fixMayChange(subject));
        Verdict.Fail fail = isPartlyWaived && found.remedy().orElse(null) instanceof Remedy.Steps steps
                ? found.remedy(Remedy.refused(
                                "the fix would also change the faults that are waived",
                                "remove the waiver from the policy to fix all faults, or leave the waived ones out of the manual steps")
                        .then(steps))
                : found;
        Optional<Waiver> waiver = open.isEmpty()
                ? Optional.of(Waiver.joined(basis.waivers()))
                : waivers.stream()
                        .filter(expired -> open.stream().anyMatch(expired::covers))
                        .max(Comparator.comparing(Waiver::expires));
        boolean hasValidWaiver =
                waivers.stream().anyMatch(other -> !other.expiredOn(today()) && !other.covers(Waiver.UNKNOWN));
        String message = !open.isEmpty() && hasValidWaiver
                ? "not covered by the waiver: %s; found: %s".formatted(Plural.list(open, 3), message(key))
                : message(key);
        Finding.Observation observation = new Finding.Observation(
                interner.intern(Clean.line(fail.expected(), TextSize.SENTENCE)),
                Clean.line(fail.actual(), TextSize.SENTENCE),
                evidence(fail.evidence()));
        return new Finding(
                key.check().id(),
                key.check().definition().title(),
                severity,
                status,
                message,
                observation,
                repair(key.check(), fail, status),
                waiver,
                Fingerprint.of(status, severity, fail.identity()),
                interner.intern(basis));
    }

    private Finding.Repair repair(Check<?> check, Verdict.Fail fail, Finding.Status status) {
        List<Advice> steps = Lockout.cautioned(check.id(), check.definition().tags(), fail.advice()).stream()
                .map(step -> step.reworded(Clean::block))
                .map(interner::intern)
                .toList();
        List<Finding.RenderedFile> files = fail.snippets().stream()
                .map(file -> new Finding.RenderedFile(file.path(), templates.render(file.template(), file.model())))
                .toList();
        boolean isOpen = status == Finding.Status.FAIL;
        return new Finding.Repair(
                steps,
                Finding.RenderedFile.of(files).map(interner::intern),
                isForFix ? fail.remedy() : Optional.empty(),
                isOpen && fail.remedy().orElse(null) instanceof Remedy.Steps,
                isOpen ? Optional.of(triage(check, fail)) : Optional.empty());
    }

    private Finding.Triage triage(Check<?> check, Verdict.Fail fail) {
        List<FaultEntry> faults = FaultEntry.of(fail);
        List<String> causes = Causes.of(check.id(), faults).stream()
                .map(cause -> Clean.line(cause, STORED_CAUSE_LENGTH))
                .toList();
        String refusal = fail.remedy().orElse(null) instanceof Remedy.Refused refused
                ? Clean.line(refused.why(), TextSize.MESSAGE)
                : "";
        return new Finding.Triage(Resolution.of(fail), causes, isForFix ? faults : List.of(), refusal);
    }

    private List<String> evidence(List<String> lines) {
        return Plural.firstLines(lines, EVIDENCE).stream()
                .map(line -> interner.intern(Clean.line(line, TextSize.SENTENCE)))
                .toList();
    }

    private Finding withoutAdvice(FindingKey key, Finding.Status status, String message, Optional<Waiver> waiver) {
        CheckDefinition info = key.check().definition();
        List<String> evidence = switch (key.verdict()) {
            case Verdict.Pass pass -> pass.evidence();
            case Verdict.Unknown unknown -> unknown.evidence();
            default -> List.of();
        };
        Basis basis = switch (key.verdict()) {
            case Verdict.Pass pass ->
                Basis.of(pass.reason(), pass.exemption().map(Clean::line)).withDetails(pass.details());
            case Verdict.NotApplicable skip ->
                Basis.of(Optional.of(skip.reason()), skip.exemption().map(Clean::line));
            default ->
                waiver.map(one -> Basis.of(List.of(Waiver.UNKNOWN), List.of(), List.of(one)))
                        .orElse(Basis.NONE);
        };
        return new Finding(
                key.check().id(),
                info.title(),
                info.severity(),
                status,
                message,
                new Finding.Observation("", "", evidence(evidence)),
                Finding.Repair.NONE,
                waiver,
                Fingerprint.of(status, info.severity(), List.of()),
                basis.with(key.gap()));
    }

    private Finding plain(FindingKey key, Finding.Status status) {
        Finding known = plain.get(key);
        if (known != null) {
            return known;
        }
        Finding made = withoutAdvice(key, status, message(key), Optional.empty());
        // Messages that name a node occur only once and would fill up the cache.
        if (plain.size() >= CACHE_SIZE) {
            plain.clear();
        }
        plain.put(key, made);
        return made;
    }

    private static String message(FindingKey key) {
        return Clean.line(key.verdict().because(), TextSize.MESSAGE).concat(key.suffix());
    }

    /** The error of an entire probe has the advice already. */
    private static String timeAdvice(Verdict verdict, DataGap gap) {
        return gap.timedOut() && !verdict.because().contains(TimeFactor.ADVICE) ? "; " + TimeFactor.ADVICE : "";
    }

    private static DataGap gap(Check<?> check, Verdict verdict, List<ScannedNode> evaluated) {
        boolean isUnknown = verdict instanceof Verdict.Unknown;
        boolean timedOut = isUnknown && evaluated.stream().anyMatch(node -> node.timedOut(check));
        DataGap ofTime = timedOut ? new DataGap(true, 0, 0, List.of()) : DataGap.NONE;
        if (!(check instanceof Check.OfCluster<?>) || verdict instanceof Verdict.Fail) {
            return ofTime;
        }
        int read =
                Math.toIntExact(evaluated.stream().filter(ScannedNode::wasRead).count());
        Set<String> names = new HashSet<>();
        evaluated.forEach(node -> node.clustered().ifPresent(membership -> names.addAll(membership.memberNames())));
        int members = names.size();
        if (read >= members) {
            return ofTime;
        }
        evaluated.forEach(node -> names.add(Causes.shortName(node.name())));
        List<String> concerns = verdict instanceof Verdict.Pass
                ? List.of()
                : DataGap.words(verdict.because())
                        .filter(names::contains)
                        .distinct()
                        .toList();
        return isUnknown ? new DataGap(timedOut, 0, 0, concerns) : new DataGap(false, read, members, concerns);
    }

    /** Returns the suffix with the time of the oldest cached output that the verdict is based on, if any. */
    private static String asOf(Check<?> check, List<ScannedNode> evaluated) {
        Instant oldest = Instant.MAX;
        boolean hasCurrent = false;
        for (ScannedNode node : evaluated) {
            if (node.asOf.isEmpty()) {
                continue;
            }
            for (String name : node.probePlan.names(check)) {
                Instant given = node.asOf.getOrDefault(name, Instant.MAX);
                hasCurrent |= given.equals(Instant.MAX);
                oldest = given.isBefore(oldest) ? given : oldest;
            }
        }
        return oldest.equals(Instant.MAX) ? "" : MessageParts.age(oldest, hasCurrent);
    }

    /** A waiver that names a fault takes precedence over one of the entire check. */
    private static List<Waiver> waivers(Check<?> check, Predicate<Waiver> applies, Policy policy) {
        return policy.get(PolicyKeys.WAIVERS).stream()
                .filter(waiver -> waiver.isAbout(check.id()) && applies.test(waiver))
                .sorted(Comparator.comparing(Waiver::isEntire))
                .toList();
    }

    LocalDate today() {
        return LocalDate.ofInstant(time.instant(), ZoneOffset.UTC);
    }
}
