package holdfast.remote.probe;

import java.util.List;

/**
 * What an SSH server offered in a key exchange (RFC 4253, 7.1), in its own order.
 *
 * @param software its identification, such as {@code OpenSSH_9.2p1 Debian-2+deb12u3}
 * @param hostKeys host key algorithms
 * @param macs message authentication codes
 */
public record OfferedAlgorithms(
        String software, List<String> keyExchanges, List<String> hostKeys, List<String> ciphers, List<String> macs) {

    public OfferedAlgorithms {
        keyExchanges = List.copyOf(keyExchanges);
        hostKeys = List.copyOf(hostKeys);
        ciphers = List.copyOf(ciphers);
        macs = List.copyOf(macs);
    }
}
