package holdfast.model.netfilter;

import holdfast.model.netfilter.RuleCondition.Fit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the kernel does with a packet apart from its rules.
 *
 * @param kernelSettings the enabled kernel settings, such as {@code forwarding vmbr1}; empty if they were not read
 * @param transparentSockets the sockets that TPROXY can use; empty if they were not read
 */
record Routing(
        Interfaces interfaces,
        Optional<Set<String>> kernelSettings,
        Optional<List<ListeningSocket>> transparentSockets) {

    Fit forwards(String link, boolean ipv6) {
        return enabled(ipv6 ? "forwarding6 all" : "forwarding " + link);
    }

    /** Whether a packet from this interface may be translated to a loopback address. */
    Fit routesToLoopback(String link, boolean ipv6) {
        if (ipv6) {
            return Fit.PERHAPS;
        }
        return enabled("route_localnet all") == Fit.YES ? Fit.YES : enabled("route_localnet " + link);
    }

    Fit isTransparent(PacketKind packets, Endpoint endpoint) {
        Predicate<ListeningSocket> receives =
                socket -> socket.transport().kind().protocol() == packets.protocol() && socket.listensOn(endpoint);
        return transparentSockets
                .map(sockets -> Fit.of(sockets.stream().anyMatch(receives)))
                .orElse(Fit.PERHAPS);
    }

    private Fit enabled(String setting) {
        return kernelSettings.map(all -> Fit.of(all.contains(setting))).orElse(Fit.PERHAPS);
    }
}
