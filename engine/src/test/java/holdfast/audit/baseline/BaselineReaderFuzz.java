package holdfast.audit.baseline;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.problem.Problems;
import java.io.IOException;
import java.io.StringReader;

/** Any text is either read as a baseline, or refused with a problem. */
public final class BaselineReaderFuzz {

    private BaselineReaderFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) throws IOException {
        Problems problems = new Problems();
        String text = new String(data, UTF_8);
        boolean isRead = BaselineReader.read("baseline.yml", new StringReader(text), problems)
                .isPresent();
        require(text.isBlank() || isRead == problems.isEmpty(), "a refusal has a reason, and a result has no problem");
    }
}
