package holdfast.checks;

import holdfast.testkit.FuzzTarget;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Briefly runs the fuzz targets that {@code bench/fuzz} runs for hours, as in the engine module. */
final class FuzzTest {

    static List<FuzzTarget> targets() throws IOException {
        return FuzzTarget.ofThisModule();
    }

    @ParameterizedTest
    @MethodSource("targets")
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void parserInvariantsHold(FuzzTarget target) throws Throwable {
        target.run();
    }
}
