package holdfast.testkit;

import holdfast.audit.check.Check;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Finds the {@link Mutation}s of healthy output under which a check still passes, and that no {@link IrrelevantInput} covers. */
public final class Mutator {

    private final List<FakeSource> members;
    private final Policy policy;

    /** For each place and kind, the surviving lines with the checks that pass. */
    private final Map<String, Map<String, List<String>>> survivors = new TreeMap<>();

    private record Subject(
            Check<?> check,
            Probe<?> probe,
            Function<List<FakeSource>, Verdict> evaluate,
            List<IrrelevantInput> irrelevant) {}

    private Mutator(List<FakeSource> members, Policy policy) {
        this.members = members.stream().map(FakeSource::cachingCopy).toList();
        this.policy = policy;
    }

    /**
     * Checks that neither pass nor are skipped on the unchanged output are left out.
     *
     * @throws AssertionError with the surviving mutations
     */
    public static void assertDetected(List<? extends Check<?>> checks, List<FakeSource> members, Policy policy) {
        Mutator mutator = new Mutator(members, policy);
        mutator.run(checks);
        if (!mutator.survivors.isEmpty()) {
            throw new AssertionError(mutator.report());
        }
    }

    private void run(List<? extends Check<?>> checks) {
        Map<ProbeCommand, List<Subject>> readers = new LinkedHashMap<>();
        for (Check<?> check : checks) {
            boolean isSkipped = CheckBench.evaluator(check, policy).apply(members) instanceof Verdict.NotApplicable;
            Subject subject = new Subject(
                    check,
                    check.probe(policy),
                    CheckBench.evaluator(check, policy),
                    IrrelevantInput.ALL.stream()
                            .filter(input -> input.concerns(check.id(), isSkipped))
                            .toList());
            if (passes(subject, members)) {
                subject.probe()
                        .commands()
                        .filter(command ->
                                !CheckBench.supplementary(check, policy).contains(command.name()))
                        .distinct()
                        .forEach(command -> readers.computeIfAbsent(command, key -> new ArrayList<>())
                                .add(subject));
            }
        }
        readers.forEach((command, subjects) -> {
            if (members.getFirst().output(command) instanceof Reading.Known<Output>(var output)) {
                Mutation.of(output.stdout()).forEach(mutation -> apply(command, mutation, subjects));
            }
        });
    }

    private void apply(ProbeCommand command, Mutation mutation, List<Subject> subjects) {
        List<FakeSource> mutated = members.stream()
                .map(member -> member.output(command) instanceof Reading.Known<Output>(var output)
                        ? member.copy()
                                .gives(
                                        command.name(),
                                        new Output(output.exit(), mutation.apply(output.stdout()), output.stderr()))
                        : member)
                .toList();
        for (Subject subject : subjects) {
            if (subject.irrelevant().stream().noneMatch(input -> input.covers(command.name(), mutation))
                    && passes(subject, mutated)) {
                survivors
                        .computeIfAbsent(
                                IrrelevantInput.place(command.name(), mutation) + " "
                                        + mutation.kind().label(),
                                key -> new LinkedHashMap<>())
                        .computeIfAbsent(mutation.line(), key -> new ArrayList<>())
                        .add(subject.check().id());
            }
        }
    }

    private static boolean passes(Subject subject, List<FakeSource> sources) {
        Verdict verdict = subject.evaluate().apply(sources);
        return verdict instanceof Verdict.Pass || verdict instanceof Verdict.NotApplicable;
    }

    private String report() {
        StringBuilder text = new StringBuilder(
                "Checks still pass after these mutations. Make the parser report the input, or declare it in %s.\n"
                        .formatted(IrrelevantInput.DIRECTORY));
        survivors.forEach((place, lines) -> {
            List<String> last = List.of();
            for (Map.Entry<String, List<String>> line : lines.entrySet()) {
                List<String> checks = line.getValue().stream().distinct().toList();
                if (!checks.equals(last)) {
                    text.append("%s %s\n".formatted(String.join(",", checks), place));
                }
                if (place.endsWith(" word")) {
                    text.append("    ").append(line.getKey()).append('\n');
                }
                last = checks;
            }
        });
        return text.toString();
    }
}
