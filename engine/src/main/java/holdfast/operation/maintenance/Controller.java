package holdfast.operation.maintenance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/**
 * The machine that runs holdfast, so that maintenance does not take it down.
 *
 * @param macAddresses those of its network interfaces
 */
public record Controller(String hostName, String bootId, List<String> macAddresses) {

    /** Describes this machine. A system without Linux's {@code /proc} is not a node. */
    public static Controller local() {
        try {
            List<String> addresses = new ArrayList<>();
            for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                byte[] address = each.getHardwareAddress();
                if (address != null && address.length == 6) {
                    addresses.add(HexFormat.ofDelimiter(":").formatHex(address));
                }
            }
            return new Controller(kernel("hostname"), kernel("random/boot_id"), addresses);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine whether this machine is a node or a guest", e);
        }
    }

    private static String kernel(String name) throws IOException {
        Path file = Path.of("/proc/sys/kernel", name);
        return Files.exists(file) ? Files.readString(file).strip() : "";
    }
}
