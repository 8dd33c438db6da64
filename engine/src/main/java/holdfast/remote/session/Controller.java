package holdfast.remote.session;

import holdfast.base.text.Cidr;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The machine that runs holdfast. Maintenance must not take it down, and a fix must know if it is a node.
 *
 * @param macAddresses those of its network interfaces
 * @param addresses likewise, including loopback
 */
public record Controller(String hostName, String bootId, List<String> macAddresses, List<Cidr> addresses) {

    /** Describes this machine. A system without Linux's {@code /proc} is not a node. */
    public static Controller local() {
        try {
            List<String> macAddresses = new ArrayList<>();
            List<Cidr> addresses = new ArrayList<>();
            for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                byte[] hardware = each.getHardwareAddress();
                if (hardware != null && hardware.length == 6) {
                    macAddresses.add(HexFormat.ofDelimiter(":").formatHex(hardware));
                }
                for (InetAddress address : Collections.list(each.getInetAddresses())) {
                    // The bytes omit the zone of an IPv6 address.
                    addresses.add(Cidr.of(InetAddress.getByAddress(address.getAddress())));
                }
            }
            return new Controller(kernel("hostname"), kernel("random/boot_id"), macAddresses, addresses);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine whether this machine is a node or a guest", e);
        }
    }

    /** Describes this machine if it runs Proxmox VE. */
    public static Optional<Controller> ifProxmox() {
        return Files.exists(Path.of("/usr/bin/pmxcfs")) ? Optional.of(local()) : Optional.empty();
    }

    /** Whether a node with these values is this machine. The containers of one kernel share its boot ID. */
    public boolean is(String nodeHostName, String nodeBootId) {
        return hostName.equals(nodeHostName) && bootId.equals(nodeBootId);
    }

    private static String kernel(String name) throws IOException {
        Path file = Path.of("/proc/sys/kernel", name);
        return Files.exists(file) ? Files.readString(file).strip() : "";
    }
}
