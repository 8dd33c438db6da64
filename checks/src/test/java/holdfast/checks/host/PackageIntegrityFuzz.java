package holdfast.checks.host;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.testkit.Fuzzing;

/** No output that counts a changed program is parsed as a clean result. */
public final class PackageIntegrityFuzz {

    private PackageIntegrityFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        Fuzzing.unlessRefused(() -> PackageIntegrity.Facts.parse(new String(data, UTF_8)))
                .filter(facts ->
                        facts.programs().isEmpty() && facts.unrecognized().isEmpty())
                .ifPresent(facts -> require(facts.count() <= 0, "a clean result counts no program"));
    }
}
