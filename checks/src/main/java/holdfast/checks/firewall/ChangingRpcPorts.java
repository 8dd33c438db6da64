package holdfast.checks.firewall;

import holdfast.base.text.Plural;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change.Precondition;
import holdfast.remote.remedy.Change.Precondition.Identity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ports that the kernel assigns to mountd, statd and lockd of an NFS server. A rule for one would be useless after the
 * next reboot, so a plan names them in one line, without their numbers.
 */
final class ChangingRpcPorts {

    /** The ports that the advice gives to these services. */
    static final List<Map.Entry<String, Integer>> FIXED =
            List.of(Map.entry("lockd", 32_766), Map.entry("mountd", 20_048), Map.entry("statd", 32_765));

    private static final int NFS = 2049;
    private static final int FIRST_ASSIGNED = 32_768;

    private final boolean servesNfs;
    private final Set<Integer> configuredPorts = new TreeSet<>();
    private final Set<String> blockedServices = new TreeSet<>();

    /** Takes the ports of tunnels, because their sockets belong to the kernel, like those of lockd. */
    ChangingRpcPorts(PacketFilter filter, List<KnownClient> known, List<Integer> tunnelPorts) {
        servesNfs = filter.allSockets().stream().anyMatch(socket -> socket.port() == NFS);
        known.stream().filter(KnownClient::allowed).forEach(client -> configuredPorts.add(client.port()));
        configuredPorts.addAll(tunnelPorts);
    }

    boolean includes(Listener listener) {
        boolean isAssigned = listener.port() >= FIRST_ASSIGNED
                && !configuredPorts.contains(listener.port())
                && !listener.isWellKnown();
        return servesNfs && isAssigned && listener.program().matches("|rpc\\.(?:mountd|statd)");
    }

    void add(Listener listener, List<Loss> losses) {
        if (losses.stream().anyMatch(loss -> !loss.lost().isEmpty())) {
            blockedServices.add(
                    listener.belongsToKernel() ? "lockd" : listener.program().substring("rpc.".length()));
        }
    }

    void report(String node, TrafficFindings findings) {
        if (blockedServices.isEmpty()) {
            return;
        }
        String loss = "showmount and NFS version 3 on " + node;
        String text = "%s, because their ports (%s) change at each start; NFS version 4 does not use them"
                .formatted(loss, Plural.list(blockedServices, 3));
        findings.addLoss(Precondition.ends(text, "")
                .identifiedBy(Identity.of(List.of(loss)))
                .keptBy(Advice.onNode(
                        "to keep version 3, first set fixed ports on %s, which pauses NFS briefly".formatted(node),
                        command(blockedServices))));
    }

    /** Returns the command that gives these services their {@link #FIXED} ports. */
    static String command(Collection<String> services) {
        StringBuilder settings = new StringBuilder();
        for (Map.Entry<String, Integer> service : FIXED) {
            if (services.contains(service.getKey())) {
                settings.append("[%s]\\nport=%d\\n".formatted(service.getKey(), service.getValue()));
                settings.append(service.getKey().equals("lockd") ? "udp-port=%d\\n".formatted(service.getValue()) : "");
            }
        }
        return "printf '\\n%s' >>/etc/nfs.conf && systemctl restart rpc-statd nfs-server".formatted(settings);
    }
}
