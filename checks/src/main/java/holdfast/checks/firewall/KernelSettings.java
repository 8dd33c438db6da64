package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.MemberLogins;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Restores the kernel settings that pve-firewall changes when it loads its rules and does not reset when it unloads
 * them.
 */
final class KernelSettings {

    private KernelSettings() {}

    /**
     * Returns the step whose undo restores the settings.
     *
     * @param node the node's name in the cluster
     * @param address where the other members reach it; empty if the settings are restored only from the node itself
     */
    static Change.SideEffect restored(Traffic traffic, String node, Optional<Cidr> address) {
        SortedMap<String, String> before = new TreeMap<>(traffic.settings());
        before.remove("ipv4/ip_forward");
        // Bridge netfilter is disabled while its module is not loaded.
        List.of("iptables", "ip6tables").forEach(tool -> before.putIfAbsent("bridge/bridge-nf-call-" + tool, "0"));
        String assignments = before.entrySet().stream()
                .map(setting -> Shell.quote(setting.getKey() + "=" + setting.getValue()))
                .collect(Collectors.joining(" "));
        // The daemon writes the settings again every ten seconds for as long as it has its rules loaded.
        String restore = """
            n=0; while [ $n -lt 30 ] && iptables-legacy-save -t filter | grep -q PVEFW-INPUT; do n=$((n + 1)); sleep 1; done
            for s in %s; do f=/proc/sys/net/${s%%=*}; [ ! -e "$f" ] || [ "$(cat "$f")" = "${s#*=}" ] || echo "${s#*=}" >"$f" || exit; done""".formatted(assignments);
        String undo =
                address.map(remote -> onMember(restore, node, remote, before)).orElse(restore);
        return new Change.SideEffect(
                "let the firewall change kernel settings on %s (bridge netfilter, conntrack)".formatted(node),
                undo,
                address.isPresent() ? List.of(Effect.Kind.MEMBER.of(node)) : List.of());
    }

    /** Runs the restore from any member. An unreachable one must not block the undo for the entire cluster. */
    private static String onMember(String restore, String node, Cidr address, SortedMap<String, String> before) {
        String note =
                "@note the kernel settings of %s could not be restored; run on that node: sysctl -w net.bridge.bridge-nf-call-iptables=%s"
                        .formatted(node, before.get("bridge/bridge-nf-call-iptables"));
        return """
                        %srestore=%s
                        on_node() { if [ "$(readlink /etc/pve/local)" = %s ]; then sh -c "$restore"; else peer_ssh %s %s "$restore"; fi; }
                        on_node || on_node || on_node || echo %s""".formatted(
                        MemberLogins.PEER_SSH,
                        Shell.quote(restore),
                        Shell.quote("nodes/" + node),
                        Shell.quote(node),
                        Shell.quote(address.shortest()),
                        Shell.quote(note));
    }
}
