package holdfast.model.accounts;

import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sources whose SSH connections the kernel blocks now.
 *
 * @param configured those that the Proxmox VE firewall blocks
 * @param banned those that fail2ban blocks
 */
public record SshFilter(SourceAddresses blocked, SourceAddresses configured, SourceAddresses banned) {
    public static final SshFilter UNKNOWN =
            new SshFilter(SourceAddresses.NONE, SourceAddresses.NONE, SourceAddresses.NONE);

    public static SshFilter of(PacketFilter filter) {
        List<Reachability> results = filter.sockets().stream()
                .filter(socket -> !socket.isLocal() && (socket.program().startsWith("sshd") || socket.port() == 22))
                .flatMap(socket -> Stream.of(false, true).flatMap(ipv6 -> filter.callers(socket, ipv6).stream()))
                .toList();
        return new SshFilter(
                blockedBy(results, ".*"),
                blockedBy(results, "-A (PVEFW|GROUP)-.*"),
                blockedBy(results, ".*(f2b-|@addr6?-set-).*"));
    }

    private static SourceAddresses blockedBy(List<Reachability> results, String rule) {
        SourceAddresses decided = results.stream()
                .flatMap(result -> result.decisions().stream()
                        .filter(decision -> decision.effect() == Reachability.Effect.DROPPED
                                && result.rule(decision.addresses()).orElse("").matches(rule)))
                .map(decision -> SourceAddresses.of(decision.addresses()))
                .reduce(SourceAddresses.NONE, SourceAddresses::or);
        return results.stream()
                .map(result -> SourceAddresses.of(result.possible()))
                .reduce(decided, SourceAddresses::minus);
    }
}
