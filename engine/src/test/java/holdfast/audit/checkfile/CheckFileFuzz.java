package holdfast.audit.checkfile;

import holdfast.base.problem.Problems;
import holdfast.model.fact.Fact;
import holdfast.model.fact.linux.CommandFact;
import holdfast.model.fact.linux.FileFact;
import holdfast.testkit.Fuzzing;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Any text gives checks or errors, and the cases of a valid check run. */
public final class CheckFileFuzz {

    private static final List<Fact<?>> FACTS = List.of(new FileFact(), new CommandFact());

    private CheckFileFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        Problems problems = new Problems();
        List<DataCheck> checks = CheckFile.parse("fuzz.yml", new String(data, StandardCharsets.UTF_8), FACTS, problems);
        Fuzzing.require(!checks.isEmpty() || !problems.isEmpty(), "a file without checks has an error");
        for (DataCheck check : checks) {
            check.runCases();
            Fuzzing.require(!check.explanation().isEmpty(), "a check has a page");
        }
    }
}
