package holdfast.checks.network;

import static holdfast.testkit.Fuzzing.require;

import holdfast.testkit.Fuzzing;
import java.nio.charset.StandardCharsets;

/** Any output is parsed or rejected, and a bond never has more working members than expected ones. */
public final class DevicesFuzz {

    private DevicesFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        Fuzzing.unlessRefused(() -> Devices.parse(new String(data, StandardCharsets.UTF_8)))
                .ifPresent(devices -> require(
                        devices.bonds().stream().allMatch(bond -> bond.working() <= bond.expected()),
                        "members are counted once"));
    }
}
