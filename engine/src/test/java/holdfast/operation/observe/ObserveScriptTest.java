package holdfast.operation.observe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.PerlScript;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the counting script with sockets that receive nothing, and with a clock that steps whenever it is read. */
final class ObserveScriptTest {

    private static final String STAND_INS = """
            BEGIN {
                my $now = 1_800_000_000;
                *CORE::GLOBAL::time = sub () { $now += $ENV{STEP} };
                *CORE::GLOBAL::socket = sub { CORE::socket($_[0], 1, 2, 0) };
                *CORE::GLOBAL::bind = *CORE::GLOBAL::setsockopt = sub { 1 };
                *CORE::GLOBAL::getsockopt = sub { pack "LL", 0, 0 };
                alarm 60;
            }
            """;

    @ParameterizedTest
    @ValueSource(ints = {-3600, 3600})
    void clockStepChangesNeitherTheEndNorTheReportedDuration(int step, @TempDir Path directory) throws Exception {
        String script = STAND_INS
                + PerlScript.beside(ObservationPlan.class, "observe.pl").text();
        ProcessBuilder builder = new ProcessBuilder("perl", "-e", script, "1", "5", "100").redirectErrorStream(true);
        builder.environment().put("STEP", Integer.toString(step));
        builder.environment().put("STATE_DIRECTORY", directory.toString());
        builder.environment().put("RUNTIME_DIRECTORY", directory.toString());

        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        String[] period = Files.readString(directory.resolve("counts")).split(" ", -1);
        long start = Long.parseLong(period[1]);
        assertThat(Long.parseLong(period[2]) - start).as("counted seconds").isBetween(1L, 60L);
        assertThat(Long.parseLong(period[3]) - start).as("planned seconds").isOne();
    }
}
