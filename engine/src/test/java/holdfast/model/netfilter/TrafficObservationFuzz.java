package holdfast.model.netfilter;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Any counts are either unknown, or consist of flows that can be evaluated. */
public final class TrafficObservationFuzz {

    private TrafficObservationFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        TrafficObservation.parse(new String(data, ISO_8859_1), false).stream()
                .flatMap(observation -> observation.flows().stream())
                .forEach(flow -> require(
                        flow.source().getAddress().length
                                == flow.connection().to().getAddress().length,
                        "both addresses are of one family"));
    }
}
