package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.model.policy.InputPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What holdfast predicts of Proxmox VE's firewall. It is in this package so that the acceptance suite can use the model. */
public final class FirewallPrediction {

    private final ReachModel model;

    public FirewallPrediction(String clusterFile, String hostFile, Cidr localNetwork, boolean nftables) {
        model = new ReachModel(
                FirewallFile.parse(Kind.CLUSTER, clusterFile),
                FirewallFile.parse(Kind.HOST, hostFile),
                Optional.of(localNetwork),
                nftables,
                InputPolicy.DROP);
    }

    public boolean allows(String source, String protocol, int port) {
        return model.decide(protocol, Cidr.parse(source).orElseThrow(), port) instanceof ReachModel.Decision.Allowed;
    }

    /** Returns what a macro matches, such as {@code tcp 80}, {@code udp 161:162} or {@code 47}; empty for an unknown macro. */
    public static Optional<List<String>> macro(String name) {
        return Macros.tcp(name).map(tcp -> {
            List<String> matches = new ArrayList<>(Macros.protocols(name));
            tcp.forEach(ports -> matches.add("tcp " + text(ports)));
            Macros.udp(name).forEach(ports -> matches.add("udp " + text(ports)));
            return matches;
        });
    }

    private static String text(Macros.Ports ports) {
        return ports.first() == ports.last() ? Integer.toString(ports.first()) : ports.first() + ":" + ports.last();
    }
}
