package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.remote.remedy.Advice;
import java.util.List;

/**
 * A service's own access list refuses a client, whatever the firewall allows.
 *
 * @param by the list or its line
 * @param isCertain false if it only may refuse the client
 * @param advice how to admit the client
 */
public record RefusedClient(String by, boolean isCertain, Advice advice) {

    /** A list that names the hosts of an IPv4 network as a range omits its first and last address. */
    static AddressSet hosts(Cidr network) {
        List<Cidr> ends = network.isIpv6() || network.prefix() > 30 ? List.of() : network.boundaries();
        return AddressSet.of(network).minus(AddressSet.of(network.isIpv6(), ends));
    }
}
