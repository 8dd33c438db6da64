package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.MigrationTunnel;
import holdfast.model.proxmox.MigrationTunnel.Fault;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects the members' tests of the tunnel for live migrations, and explains those that fail. */
final class TunnelFaults {

    /** Overrides each keyword of sshd that can forbid the forwarding. */
    private static final List<String> PERMITTING = List.of(
            "DisableForwarding no", "AllowTcpForwarding local", "AllowStreamLocalForwarding local", "PermitOpen any");

    /** By source and target. */
    private final Map<String, MigrationTunnel> tunnels = new TreeMap<>();

    private final Set<String> sources = new TreeSet<>();

    /** Both members of a pair test its tunnel. Only a success can come from the cache, so any other result takes precedence. */
    void add(MemberLogins member) {
        member.tunnelSources().forEach(source -> sources.add(source.shortest()));
        for (MigrationTunnel tunnel : member.tunnels()) {
            tunnels.merge(tunnel.from() + " " + tunnel.to(), tunnel, TunnelFaults::worse);
        }
    }

    private static MigrationTunnel worse(MigrationTunnel first, MigrationTunnel second) {
        if (second.fails()) {
            return second;
        }
        return first.fails() || second.isKnown() ? first : second;
    }

    int tested() {
        return tunnels.size();
    }

    List<MigrationTunnel> failed() {
        return tunnels.values().stream().filter(MigrationTunnel::fails).toList();
    }

    List<String> unknown() {
        return tunnels.values().stream()
                .filter(tunnel -> !tunnel.isKnown())
                .map(tunnel -> "the test of the migration tunnel from %s to %s timed out or lost its connection"
                        .formatted(name(tunnel.from()), name(tunnel.to())))
                .toList();
    }

    static FaultId id(MigrationTunnel tunnel) {
        return FaultId.of(MigrationTunnel.FAULT, tunnel.from(), tunnel.to());
    }

    static String describe(MigrationTunnel tunnel) {
        return describe(name(tunnel.from()), tunnel);
    }

    private static String describe(String sources, MigrationTunnel tunnel) {
        return "a live migration from %s to %s would fail, because %s"
                .formatted(sources, name(tunnel.to()), causes(tunnel));
    }

    /** Describes the first failed tunnel, together with those that fail for the same causes on the same target. */
    String summary() {
        List<MigrationTunnel> failed = failed();
        MigrationTunnel first = failed.getFirst();
        List<String> alike = new ArrayList<>();
        for (MigrationTunnel tunnel : failed) {
            if (tunnel.to().equals(first.to()) && causes(tunnel).equals(causes(first))) {
                alike.add(name(tunnel.from()));
            }
        }
        String summary = describe(Plural.list(alike, 4), first);
        int others = failed.size() - alike.size();
        return others == 0 ? summary : "%s; so would %s".formatted(summary, Plural.count(others, "other migration"));
    }

    private static String causes(MigrationTunnel tunnel) {
        return tunnel.faults().stream().map(fault -> cause(fault, tunnel)).collect(Collectors.joining(", and "));
    }

    private static String cause(Fault fault, MigrationTunnel tunnel) {
        String settings = tunnel.settings().isEmpty() ? "" : " (%s)".formatted(String.join(", ", tunnel.settings()));
        return switch (fault) {
            case OUTPUT -> "root's shell on %s prints text before it runs a command".formatted(name(tunnel.to()));
            case REFUSED -> "sshd on %s refuses to forward a Unix socket%s".formatted(name(tunnel.to()), settings);
            case NOT_REQUESTED -> "ssh on %s is configured not to forward anything".formatted(name(tunnel.from()));
        };
    }

    List<Advice> advice() {
        Set<Advice> steps = new LinkedHashSet<>();
        for (MigrationTunnel tunnel : failed()) {
            for (Fault fault : tunnel.faults()) {
                steps.add(repair(fault, tunnel));
            }
        }
        return List.copyOf(steps);
    }

    private Advice repair(Fault fault, MigrationTunnel tunnel) {
        return switch (fault) {
            case OUTPUT ->
                Advice.onNode(
                        "on %s, keep /root/.bashrc from printing anything unless the shell is interactive"
                                .formatted(name(tunnel.to())),
                        "sed -i '1i case $- in *i*) ;; *) return ;; esac' /root/.bashrc");
            case REFUSED -> permitForwarding(tunnel);
            case NOT_REQUESTED ->
                Advice.onNode(
                        "on %s, remove ClearAllForwardings from the files that this command lists"
                                .formatted(name(tunnel.from())),
                        "grep -rils ClearAllForwardings /etc/ssh /root/.ssh/config");
        };
    }

    private Advice permitForwarding(MigrationTunnel tunnel) {
        if (tunnel.settings().isEmpty()) {
            return Advice.of(
                    "in /etc/pve/priv/authorized_keys, remove the options no-port-forwarding, permitopen and restrict from the key of root on "
                            + name(tunnel.from()));
        }
        return SshRepairs.forRootFrom(
                "on %s, permit forwarding for root from the cluster's present members".formatted(name(tunnel.to())),
                "live-migration",
                sources,
                PERMITTING);
    }

    private static String name(String member) {
        return Clean.line(member, TextSize.NAME);
    }
}
