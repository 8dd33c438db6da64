package holdfast.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Verdict;
import holdfast.audit.checkfile.DataCheck;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;

/** Finds the built-in checks of check files, without the fixes that are written in Java. */
public final class LibraryChecks {

    private static final Library HSE = Library.read(List.of("hse"), Catalogue.registry());

    private LibraryChecks() {}

    public static DataCheck hse(String name) {
        return HSE.checks().stream()
                .filter(check -> check.check().id().equals("hse." + name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a check with this definition that fails on every node. */
    public static Check.OfNode<?> failing(String name) {
        return new Check.OfNode<String>() {
            @Override
            public CheckDefinition definition() {
                return hse(name).check().definition();
            }

            @Override
            public Probe<String> probe(Policy policy) {
                return Probe.constant("");
            }

            @Override
            public Verdict evaluate(String facts, Policy policy) {
                return Verdict.fail("a condition of the file fails").comparedOn("condition");
            }
        };
    }

    /** Returns the remedy of a failure. */
    public static Remedy remedy(Verdict verdict) {
        return ((Verdict.Fail) verdict).remedy().orElseThrow();
    }

    /** Returns the fix as it is planned for the output of its query. */
    public static Remedy planned(Remedy remedy, String output) {
        for (Change change : ((Remedy.Steps) remedy).changes()) {
            if (change instanceof Change.Precondition query && query.keeping().isPresent()) {
                return query.keeping().get().apply(output.lines().toList());
            }
        }
        throw new AssertionError("the fix has no query");
    }

    public static List<String> purposes(Remedy remedy) {
        return ((Remedy.Steps) remedy)
                .changes().stream()
                        .filter(Change.Run.class::isInstance)
                        .map(change -> ((Change.Run) change).purpose())
                        .toList();
    }
}
