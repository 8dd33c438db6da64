package holdfast.audit.check;

import com.google.errorprone.annotations.FormatMethod;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.PolicyKey;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The result of a check for one node or cluster, with the message for the operator. */
public sealed interface Verdict {

    /** Introduces an exemption in reports. */
    String EXEMPTED = "exempted by policy";

    String because();

    /**
     * Returns a pass or skip whose message says that it depends on an exemption. Other results are returned unchanged.
     *
     * @param key the policy key
     * @param values its values that apply here; the result is unchanged if there are none
     */
    default Verdict exempting(PolicyKey<?> key, Collection<?> values) {
        if (values.isEmpty()) {
            return this;
        }
        String exemption =
                key + ": " + Plural.list(values.stream().map(Object::toString).toList(), 10);
        String message = "%s; %s (%s)".formatted(because(), EXEMPTED, exemption);
        return switch (this) {
            case Pass pass -> new Pass(message, pass.evidence(), pass.reason(), Optional.of(exemption), pass.details());
            case NotApplicable skip -> new NotApplicable(skip.reason(), message, Optional.of(exemption));
            default -> this;
        };
    }

    /**
     * The node complies with the policy.
     *
     * @param evidence what was observed, each with its source
     * @param reason why the pass is no evidence for a control
     * @param exemption see {@link #exempting}
     * @param details values that other commands read, each after its key
     */
    record Pass(
            String because,
            List<String> evidence,
            Optional<SkipReason> reason,
            Optional<String> exemption,
            List<String> details)
            implements Verdict {

        /** The key of the details that {@link #noting} adds. */
        public static final String NOTE = "note";

        /** The longest observed value that is shown. */
        private static final int VALUE = 200;

        public Pass {
            evidence = List.copyOf(evidence);
        }

        public Pass(String because, List<String> evidence) {
            this(because, evidence, Optional.empty(), Optional.empty(), List.of());
        }

        public Pass(String because) {
            this(because, List.of());
        }

        /** Returns a copy with text appended to the message. */
        public Pass and(String more) {
            return new Pass(because + more, evidence, reason, exemption, details);
        }

        /** Returns a pass that has nothing to examine if there are no such objects. */
        public Pass examining(Collection<?> objects) {
            return objects.isEmpty() ? withReason(SkipReason.NOTHING_TO_EXAMINE) : this;
        }

        public Pass withDetail(FaultId detail) {
            return new Pass(
                    because,
                    evidence,
                    reason,
                    exemption,
                    Stream.concat(
                                    details.stream(),
                                    Stream.of(Clean.line(detail.key() + " " + detail.value(), 2 * VALUE)))
                            .toList());
        }

        /** Adds what the pass does not show. The console prints it even without -v. */
        public Pass noting(String note) {
            return and("; " + note).withDetail(new FaultId(NOTE, note));
        }

        public Pass withReason(SkipReason why) {
            return new Pass(because, evidence, Optional.of(why), exemption, details);
        }

        /**
         * Returns a copy with one more observation, such as {@code MaxSessions 10 (sshd -T)}.
         *
         * @param observed typed values only: no text of a file or command, no secret, no time stamp and no counter
         * @param source the file or command that shows it on the node
         */
        public Pass evidence(String observed, String source) {
            String line = "%s (%s)".formatted(Clean.line(observed, VALUE), source);
            return new Pass(
                    because,
                    Stream.concat(evidence.stream(), Stream.of(line)).distinct().toList(),
                    reason,
                    exemption,
                    details);
        }

        /** Like {@link #evidence(String, String)}, for a list such as {@code tokens: a, b and 3 more}. */
        public Pass evidence(String label, Collection<String> items, String source) {
            return evidence(label + ": " + (items.isEmpty() ? "none" : Plural.list(items, 8)), source);
        }
    }

    /**
     * The node does not comply with the policy.
     *
     * @param because what is wrong and where, in one sentence
     * @param expected what the policy requires
     * @param actual what was found
     * @param evidence the supporting data, line by line
     * @param severity overrides the check's severity
     * @param advice manual steps in order, used if there is no remedy; may be empty
     * @param remedy the fix; empty if there is none
     * @param identity the {@code key=value} entries from {@link #comparedOn}, sorted
     */
    record Fail(
            String because,
            String expected,
            String actual,
            List<String> evidence,
            Optional<Severity> severity,
            List<Advice> advice,
            Optional<Remedy> remedy,
            List<String> identity)
            implements Verdict {
        public Fail {
            evidence = List.copyOf(evidence);
            advice = List.copyOf(advice);
            identity = identity.stream().distinct().sorted().toList();
        }

        /** Returns a copy with text appended to the message. */
        public Fail and(String more) {
            return new Fail(because + more, expected, actual, evidence, severity, advice, remedy, identity);
        }

        public Fail expected(String wanted) {
            return new Fail(because, wanted, actual, evidence, severity, advice, remedy, identity);
        }

        public Fail actual(String found) {
            return new Fail(because, expected, found, evidence, severity, advice, remedy, identity);
        }

        public Fail evidence(List<String> lines) {
            return new Fail(because, expected, actual, lines, severity, advice, remedy, identity);
        }

        /**
         * Adds to what identifies this failure across runs: a later run reports drift if the keys or values differ.
         * They must not depend on wording, line numbers or measurements. Their order does not matter.
         *
         * @param key the kind of fault, in kebab case
         * @param values names, ids or settings that have this fault; a collection counts as its elements
         */
        public Fail comparedOn(String key, Object... values) {
            Stream<String> entries = Stream.of(values)
                    .flatMap(value -> value instanceof Collection<?> all ? all.stream() : Stream.of(value))
                    .map(value -> key + "=" + value);
            List<String> all = Stream.concat(identity.stream(), values.length == 0 ? Stream.of(key) : entries)
                    .toList();
            return new Fail(because, expected, actual, evidence, severity, advice, remedy, all);
        }

        /** Returns a copy with more evidence appended. */
        public Fail alsoEvidence(List<String> lines) {
            return evidence(Stream.concat(evidence.stream(), lines.stream()).toList());
        }

        public Fail severity(Severity other) {
            return new Fail(because, expected, actual, evidence, Optional.of(other), advice, remedy, identity);
        }

        public Fail remedy(Remedy fix) {
            return new Fail(because, expected, actual, evidence, severity, advice, Optional.of(fix), identity);
        }

        /** Returns the remedy's files that are rendered from templates, which a scan shows. */
        public List<Change.WriteFile> snippets() {
            return remedy.map(Remedy::written).orElse(List.of());
        }

        /** Returns the remedy's manual steps if there is a remedy, so that the advice always matches the plan. */
        @Override
        public List<Advice> advice() {
            return remedy.map(Remedy::advice).filter(steps -> !steps.isEmpty()).orElse(advice);
        }

        /** Sets the manual steps to show if there is no remedy. */
        public Fail advice(CharSequence... steps) {
            return advice(List.of(steps));
        }

        public Fail advice(Collection<? extends CharSequence> steps) {
            return new Fail(because, expected, actual, evidence, severity, Advice.listOf(steps), remedy, identity);
        }
    }

    /** The check is skipped. */
    record NotApplicable(SkipReason reason, String because, Optional<String> exemption) implements Verdict {

        public NotApplicable(String because) {
            this(SkipReason.NOT_APPLICABLE, because, Optional.empty());
        }
    }

    /**
     * The result could not be determined. It counts as neither a pass nor a failure.
     *
     * @param evidence the input that was not recognized, line by line
     * @param loads what the message advises to reload or restart
     * @param causes the check whose failure is the only reason for this result, and the members on which it fails
     */
    record Unknown(String because, List<String> evidence, ServiceLoads loads, List<String> causes) implements Verdict {
        public Unknown {
            evidence = List.copyOf(evidence);
            causes = List.copyOf(causes);
        }

        public Unknown(String because, List<String> evidence) {
            this(because, evidence, ServiceLoads.NONE, List.of());
        }

        public Unknown(String because) {
            this(because, List.of());
        }

        public Unknown evidence(List<String> lines) {
            return new Unknown(because, lines, loads, causes);
        }

        public Unknown loading(ServiceLoads services) {
            return new Unknown(because, evidence, services, causes);
        }

        /** Names the only cause. A check of one node passes no members. */
        public Unknown causedBy(String check, List<String> members) {
            return new Unknown(
                    because,
                    evidence,
                    loads,
                    Stream.concat(Stream.of(check), members.stream()).toList());
        }
    }

    /** The result for input that was not recognized; {@code lines} is not empty. */
    static Unknown unrecognized(List<String> lines) {
        String more = lines.size() == 1 ? "" : " (and %d more)".formatted(lines.size() - 1);
        return new Unknown("unrecognized input: " + Clean.line(lines.getFirst(), TextSize.VALUE) + more, lines);
    }

    @FormatMethod
    static Pass pass(String because, Object... args) {
        return new Pass(because.formatted(args));
    }

    @FormatMethod
    static Fail fail(String because, Object... args) {
        return new Fail(
                because.formatted(args), "", "", List.of(), Optional.empty(), List.of(), Optional.empty(), List.of());
    }

    @FormatMethod
    static NotApplicable notApplicable(String because, Object... args) {
        return new NotApplicable(because.formatted(args));
    }

    @FormatMethod
    static Unknown unknown(String because, Object... args) {
        return new Unknown(because.formatted(args));
    }

    @FormatMethod
    static NotApplicable skip(SkipReason reason, String because, Object... args) {
        return new NotApplicable(reason, because.formatted(args), Optional.empty());
    }

    @FormatMethod
    static NotApplicable notConfigured(String because, Object... args) {
        return skip(SkipReason.NOT_CONFIGURED, because, args);
    }

    @FormatMethod
    static NotApplicable nothingToExamine(String because, Object... args) {
        return skip(SkipReason.NOTHING_TO_EXAMINE, because, args);
    }
}
