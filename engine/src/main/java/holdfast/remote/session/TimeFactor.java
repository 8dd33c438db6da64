package holdfast.remote.session;

import holdfast.remote.probe.ScriptFile;
import java.time.Duration;

/** The factor for the time limits of everything that reads a node. */
public record TimeFactor(int value) {

    public static final TimeFactor NONE = new TimeFactor(1);
    public static final int MAX = 10;

    /** Ends the message of every result that is unknown because of such a limit. */
    public static final String ADVICE = "if the node is only slow, increase --time-factor";

    private static final String SCRIPT = ScriptFile.beside(TimeFactor.class, "time-factor.sh");

    public TimeFactor {
        if (value < 1 || value > MAX) {
            throw new IllegalArgumentException("the time factor must be 1 to " + MAX);
        }
    }

    public Duration scale(Duration limit) {
        return limit.multipliedBy(value);
    }

    /** Shell text that also scales the limits inside the script that follows it. */
    String preamble() {
        return value == 1 ? "" : "export HOLDFAST_TIME_FACTOR=%d\n%s".formatted(value, SCRIPT);
    }
}
