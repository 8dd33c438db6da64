package holdfast.audit.result;

import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.model.policy.Waiver;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of a check on a node or cluster, as shown in reports.
 *
 * @param check the check id
 * @param title the desired state
 * @param severity the severity of a failure
 * @param message one sentence for the reader; no decision depends on it
 * @param observation what the check expected and found
 * @param repair how to resolve a failure
 * @param waiver the matching waiver: valid if the status is waived, expired if the status is fail
 * @param fingerprint identifies the result across runs; see {@link Fingerprint}
 * @param basis why the finding has its status, as data
 */
public record Finding(
        String check,
        String title,
        Severity severity,
        Status status,
        String message,
        Observation observation,
        Repair repair,
        Optional<Waiver> waiver,
        String fingerprint,
        Basis basis) {

    private static final Pattern MEASUREMENT = Pattern.compile("[-+]?\\b\\d[\\d.]*");

    // ------------------------------------------------------------------ the status, and the reason for it

    /** Whether the status is fail or waived. What is waived can also be an unknown result. */
    public boolean failing() {
        return status == Status.FAIL || status == Status.WAIVED;
    }

    /** Whether the check's own result is unknown, waived or not. */
    public boolean undetermined() {
        boolean isWaivedUnknown = status == Status.WAIVED && basis.subjects().contains(Waiver.UNKNOWN);
        return status == Status.UNKNOWN || isWaivedUnknown;
    }

    /** Whether the check was skipped or had nothing to examine, so that it cannot show that a failure has ended. */
    public boolean examinedNothing() {
        return status == Status.SKIP || has(SkipReason.NOTHING_TO_EXAMINE);
    }

    /** Whether the check is later than the policy's {@code checks_version}. */
    public boolean isNewerThanPolicy() {
        boolean isNew = has(SkipReason.NEW) || has(SkipReason.NEW_FAILURE) || has(SkipReason.NEW_UNKNOWN);
        return status == Status.SKIP && isNew;
    }

    /** Whether this is a failure whose waiver has expired. */
    public boolean waiverExpired() {
        return status == Status.FAIL && waiver.isPresent();
    }

    /** Whether the waiver of an offline member accepts this finding. */
    public boolean isWaivedAsOffline() {
        return status == Status.WAIVED && basis.waivers().stream().anyMatch(Waiver::isForOffline);
    }

    /** Whether the result is unknown because a change on a node is not confirmed yet. Nothing may accept it. */
    public boolean isUnsettled() {
        return gap().concerns().contains(DataGap.PENDING_CHANGE);
    }

    /** Why the check was skipped, or why its pass is no evidence. */
    public Optional<SkipReason> reason() {
        return basis.reason();
    }

    public boolean has(SkipReason wanted) {
        return reason().orElse(null) == wanted;
    }

    /** Returns the policy key and values that this pass or skip depends on, if it is exempted. */
    public Optional<String> exemption() {
        return basis.exemption();
    }

    public DataGap gap() {
        return basis.gap();
    }

    /** Returns the message, which starts with the words of the {@link #reason} if there is one. */
    public String explained() {
        return reason().map(SkipReason::label)
                .map(label -> label + ": " + message.replaceFirst("^" + label + "[:,] ", ""))
                .orElse(message);
    }

    /**
     * A key for grouping the findings of one check within a run. The fingerprint of a result other than a failure has
     * no values, so its message is added, without numbers and without the time of cached output.
     */
    public String groupingKey() {
        if (failing() && !undetermined()) {
            return fingerprint;
        }
        return fingerprint
                + MEASUREMENT.matcher(MessageParts.withoutAge(message)).replaceAll("");
    }

    // ------------------------------------------------------------------ the observation and the repair

    public String expected() {
        return observation.expected();
    }

    public String actual() {
        return observation.actual();
    }

    public List<String> evidence() {
        return observation.evidence();
    }

    public List<Advice> steps() {
        return repair.steps();
    }

    /** Returns the steps as reports and the history store them. */
    public List<String> advice() {
        return steps().stream().map(Advice::toString).toList();
    }

    public Optional<RenderedFile> snippet() {
        return repair.snippet();
    }

    /** Returns all files that the advice says to write. */
    public List<RenderedFile> files() {
        return snippet().map(RenderedFile::withOthers).orElse(List.of());
    }

    public Optional<Remedy> remedy() {
        return repair.remedy();
    }

    public boolean fixable() {
        return repair.fixable();
    }

    public Optional<Triage> triage() {
        return repair.triage();
    }

    /** What it takes to resolve this failure; empty for other results, and if the run did not record it. */
    public Optional<Resolution> resolution() {
        return triage().map(Triage::resolution).filter(resolution -> resolution != Resolution.NOT_RECORDED);
    }

    /** See {@link Triage#causes}. */
    public List<String> causes() {
        return triage().map(Triage::causes).orElse(List.of());
    }

    /** Why {@code fix} refuses this failure. */
    public Optional<String> refusal() {
        return triage().map(Triage::refusal).filter(why -> !why.isEmpty());
    }

    // ------------------------------------------------------------------ copies

    public Finding withMessage(String other) {
        return other.equals(message) ? this : with(other, observation, repair);
    }

    /** Returns this finding with its advice and its refusal rewritten, also where the evidence repeats the refusal. */
    public Finding withExplanations(UnaryOperator<String> rewrite) {
        List<Advice> advice =
                steps().stream().map(step -> step.reworded(rewrite)).toList();
        String before = refusal().orElse("");
        String after = before.isEmpty() ? before : rewrite.apply(before);
        if (advice.equals(steps()) && after.equals(before)) {
            return this;
        }
        List<String> evidence = evidence().stream()
                .map(line -> line.equals(before) ? after : line)
                .toList();
        Optional<Triage> triage = triage().map(own -> new Triage(own.resolution(), own.causes(), own.faults(), after));
        return with(
                message,
                new Observation(expected(), actual(), evidence),
                new Repair(advice, snippet(), remedy(), fixable(), triage));
    }

    public Finding withAdvice(List<Advice> other) {
        return with(message, observation, new Repair(other, snippet(), remedy(), fixable(), triage()));
    }

    /** Returns a copy with another remedy. */
    public Finding withRemedy(Remedy other) {
        return withRemedy(other, message);
    }

    /** Returns a copy with another remedy, and the reason for it as its message. */
    public Finding withRemedy(Remedy other, String why) {
        boolean isFixable = other instanceof Remedy.Steps;
        return with(why, observation, new Repair(steps(), snippet(), Optional.of(other), isFixable, triage()));
    }

    /** Returns a copy for a fix that the plan has refused. The advice that lets it proceed replaces the manual steps and their file. */
    public Finding refused(String why, List<Advice> instead) {
        List<String> evidence =
                Stream.concat(evidence().stream(), Stream.of(why)).toList();
        Remedy refusal = new Remedy.Refused(why, instead, Optional.empty());
        Repair decision =
                new Repair(instead, Optional.empty(), Optional.of(refusal), /* fixable= */ false, needsDecision(why));
        return with(message, new Observation(expected(), actual(), evidence), decision);
    }

    /** Returns a copy for a fix that a plan would refuse. A scan shows this, so the manual steps and their file stay, after the advice that lets the fix proceed. */
    public Finding refusedInAdvance(String why, List<Advice> instead) {
        List<Advice> steps = Advice.orManually(instead, steps());
        Repair decision = new Repair(steps, snippet(), Optional.empty(), /* fixable= */ false, needsDecision(why));
        return with(message, observation, decision);
    }

    private Optional<Triage> needsDecision(String why) {
        return Optional.of(new Triage(Resolution.DECISION, causes(), why));
    }

    /** Returns the unknown result that replaces this one while a change is pending; see {@link #isUnsettled}. */
    public Finding unsettled(String why) {
        return new Finding(
                check,
                title,
                severity,
                Status.UNKNOWN,
                why,
                Observation.NONE,
                Repair.NONE,
                Optional.empty(),
                Fingerprint.of(Status.UNKNOWN, severity, List.of()),
                Basis.NONE.with(DataGap.NONE.concerning(List.of(DataGap.PENDING_CHANGE))));
    }

    /** Returns a copy of a failure or an unknown result that these waivers accept. */
    public Finding waivedBy(List<Waiver> added) {
        boolean isUnknown = status == Status.UNKNOWN;
        List<String> subjects = isUnknown ? List.of(Waiver.UNKNOWN) : basis.subjects();
        List<Waiver> waivers = Stream.concat(basis.waivers().stream(), added.stream())
                .distinct()
                .toList();
        Repair adviceOnly = new Repair(steps(), snippet(), Optional.empty(), /* fixable= */ false, Optional.empty());
        return new Finding(
                check,
                title,
                severity,
                Status.WAIVED,
                isUnknown ? "unknown: " + message : message,
                observation,
                adviceOnly,
                Optional.of(Waiver.joined(waivers)),
                Fingerprint.of(Status.WAIVED, severity, subjects),
                Basis.of(subjects, basis.details(), waivers).with(gap()));
    }

    private Finding with(String otherMessage, Observation otherObservation, Repair otherRepair) {
        return new Finding(
                check,
                title,
                severity,
                status,
                otherMessage,
                otherObservation,
                otherRepair,
                waiver,
                fingerprint,
                basis);
    }

    // ------------------------------------------------------------------ parts

    /**
     * What a check expected and found.
     *
     * @param expected the value that the policy requires; empty unless the check failed
     * @param actual the value on the node; empty unless the check failed
     * @param evidence the data that was read
     */
    public record Observation(String expected, String actual, List<String> evidence) {

        public static final Observation NONE = new Observation("", "", List.of());

        public Observation {
            evidence = List.copyOf(evidence);
        }
    }

    /**
     * How to resolve a failure.
     *
     * @param steps the manual steps
     * @param snippet the rendered file that the steps refer to
     * @param remedy the automatic fix; retained only when a fix is planned
     * @param fixable whether {@code holdfast fix} can fix it
     * @param triage present if the status is fail
     */
    public record Repair(
            List<Advice> steps,
            Optional<RenderedFile> snippet,
            Optional<Remedy> remedy,
            boolean fixable,
            Optional<Triage> triage) {

        public static final Repair NONE =
                new Repair(List.of(), Optional.empty(), Optional.empty(), false, Optional.empty());

        public Repair {
            steps = List.copyOf(steps);
        }
    }

    /**
     * What resolves a failure, and what causes it.
     *
     * @param causes the causes that it can share with failures of other checks; empty if they do not explain all of it
     * @param faults the entries of its fingerprint; retained only when a change is planned, and never stored
     * @param refusal why the failure needs a decision; otherwise empty
     */
    public record Triage(Resolution resolution, List<String> causes, List<FaultEntry> faults, String refusal) {
        public Triage {
            causes = List.copyOf(causes);
            faults = List.copyOf(faults);
        }

        public Triage(Resolution resolution, List<String> causes, String refusal) {
            this(resolution, causes, List.of(), refusal);
        }
    }

    /**
     * A file as it would be written to the node.
     *
     * @param others the other files of the same fix
     */
    public record RenderedFile(String path, String content, List<RenderedFile> others) {
        public RenderedFile {
            others = List.copyOf(others);
        }

        public RenderedFile(String path, String content) {
            this(path, content, List.of());
        }

        private List<RenderedFile> withOthers() {
            return Stream.concat(Stream.of(this), others.stream()).toList();
        }

        /** The first of these files, with the rest as its {@link #others}. */
        public static Optional<RenderedFile> of(List<RenderedFile> files) {
            return files.stream()
                    .findFirst()
                    .map(first -> new RenderedFile(first.path(), first.content(), files.subList(1, files.size())));
        }
    }

    /** The outcome of a check. */
    public enum Status {
        PASS,
        FAIL,
        SKIP,
        UNKNOWN,
        WAIVED;

        /** Returns the name used in reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
