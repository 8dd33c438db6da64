package holdfast.remote.node.ssh;

import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.ProjectKeyFile;
import holdfast.remote.node.ssh.config.HostSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys and certificate authorities that one project has for one host.
 *
 * @param name the name under which the project lists the host
 * @param entries never empty, and without revocations
 */
record Pins(ProjectKeyFile file, String name, List<KnownHosts.Entry> entries) {

    /** Returns empty if the project has nothing for the host. */
    static Optional<Pins> find(HostSettings host, ProjectKeyFile file, KnownHosts lines) {
        List<KnownHosts.Entry> entries = new ArrayList<>();
        for (String name : names(host)) {
            lines.find(name).stream()
                    .filter(entry -> entry.marker() != KnownHosts.Marker.REVOKED)
                    .forEach(entries::add);
            if (entries.stream().anyMatch(entry -> entry.marker() == KnownHosts.Marker.PLAIN)) {
                return Optional.of(new Pins(file, name, entries));
            }
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(new Pins(file, host.knownHostsName(), entries));
    }

    /**
     * Returns the names under which a project can list a host, starting with the one that ssh uses. With the others, a
     * user's own {@code HostKeyAlias}, {@code HostName} or {@code Port} cannot hide the project's keys.
     */
    static List<String> names(HostSettings host) {
        return Stream.of(
                        host.knownHostsName(),
                        HostKeyScanner.Endpoint.nameOf(host.host(), host.port()),
                        HostKeyScanner.Endpoint.nameOf(host.alias(), host.port()),
                        HostKeyScanner.Endpoint.nameOf(host.alias(), 22),
                        HostKeyScanner.Endpoint.nameOf(host.host(), 22))
                .distinct()
                .toList();
    }

    HostKeyScanner.PinnedKeys keys() {
        List<HostKey> keys = entries.stream()
                .filter(entry -> entry.marker() == KnownHosts.Marker.PLAIN)
                .flatMap(entry -> HostKey.of(entry.type(), entry.blob()).stream())
                .toList();
        return new HostKeyScanner.PinnedKeys(file, keys);
    }
}
