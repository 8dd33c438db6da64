package holdfast.remote.node.local;

import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The identity of the local machine. */
public final class ThisMachine {

    private static final Path KERNEL_HOSTNAME = Path.of("/proc/sys/kernel/hostname");

    private ThisMachine() {}

    /** Returns the kernel's host name, without a DNS lookup where possible. */
    public static String name() {
        try {
            if (Files.isReadable(KERNEL_HOSTNAME)) {
                return Files.readString(KERNEL_HOSTNAME).strip();
            }
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            // The message still contains the name: "NAME: NAME: nodename nor servname provided".
            return String.valueOf(e.getMessage()).replaceFirst(":.*", "");
        } catch (IOException e) {
            return "localhost";
        }
    }

    /** The current user's UID. */
    public static long userId() {
        return new UnixSystem().getUid();
    }

    /** The addresses of all interfaces. */
    public static List<InetAddress> addresses() throws SocketException {
        return NetworkInterface.networkInterfaces()
                .flatMap(found -> found.getInterfaceAddresses().stream())
                .map(InterfaceAddress::getAddress)
                .toList();
    }
}
