package holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A short run of the {@code bench/fuzz} targets. The timeout verifies that no node output stalls a parser. */
@Tag("slow")
final class FuzzTest {

    static List<FuzzTarget> targets() throws IOException {
        return FuzzTarget.ofThisModule();
    }

    @ParameterizedTest
    @MethodSource("targets")
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void parsersKeepTheirInvariants(FuzzTarget target) throws Throwable {
        target.run();
    }

    @Test
    void eachTargetHasSeeds() throws IOException {
        assertThat(targets()).isNotEmpty().noneMatch(target -> target.seeds().isEmpty());
    }
}
