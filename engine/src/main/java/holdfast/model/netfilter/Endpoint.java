package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.net.InetAddress;

/** An address and a port. */
public record Endpoint(InetAddress address, int port) {

    /** The address in its short form. */
    public String host() {
        return new Cidr(address, isIpv6() ? 128 : 32).shortest();
    }

    public boolean isIpv6() {
        return address.getAddress().length == 16;
    }
}
