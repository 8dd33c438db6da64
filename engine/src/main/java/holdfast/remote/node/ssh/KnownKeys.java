package holdfast.remote.node.ssh;

import holdfast.remote.node.HostKey;
import holdfast.remote.node.ssh.config.SshPatterns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Looks up host keys in text in {@code known_hosts} format (sshd(8)), including hashed names. */
public final class KnownKeys {

    private final KnownHosts lines;

    private KnownKeys(KnownHosts lines) {
        this.lines = lines;
    }

    /** Parses text received from elsewhere, ignoring malformed lines. */
    public static KnownKeys of(String text) {
        return new KnownKeys(KnownHosts.of(text, Path.of("known_hosts")));
    }

    /** Reads a file; a missing file has no keys. */
    public static KnownKeys read(Path file) throws IOException {
        return new KnownKeys(KnownHosts.read(file));
    }

    /** Returns the text without the plain keys of the name. Other hosts on the same line keep their key. */
    public static String without(String text, String name) {
        List<String> lines = new ArrayList<>(List.of(text.split("(?<=\n)", -1)));
        of(text).lines.find(name).stream()
                .filter(entry -> entry.marker() == KnownHosts.Marker.PLAIN)
                .map(entry -> entry.line() - 1)
                .forEach(index -> lines.set(index, forOtherHosts(lines.get(index), name)));
        return String.join("", lines);
    }

    /** Returns the line without the name, or nothing if it applies to no other host. */
    private static String forOtherHosts(String line, String name) {
        String[] hostsAndKey = line.stripLeading().split("(?=[ \t])", 2);
        List<String> others = Stream.of(hostsAndKey[0].split(",", -1))
                .filter(host -> !host.isEmpty() && !host.equalsIgnoreCase(name))
                .toList();
        boolean isHashed = hostsAndKey[0].startsWith("|");
        if (isHashed || others.stream().allMatch(host -> host.startsWith("!"))) {
            return "";
        }
        String hosts = String.join(",", others);
        String exception = SshPatterns.matchesHost(name, hosts) ? ",!" + name : "";
        return hosts + exception + hostsAndKey[1];
    }

    /** Whether this key is marked as revoked for the name. */
    public boolean revokes(String name, HostKey key) {
        return lines.find(name).stream()
                .filter(entry -> entry.marker() == KnownHosts.Marker.REVOKED)
                .anyMatch(entry -> HostKey.of(entry.type(), entry.blob())
                        .filter(key::equals)
                        .isPresent());
    }

    /** Returns the keys for a name, excluding revoked ones. Like ssh, compares names in lower case. */
    public List<HostKey> keysOf(String name) {
        List<KnownHosts.Entry> entries = new ArrayList<>(lines.find(name.toLowerCase(Locale.ROOT)));
        if (!name.equals(name.toLowerCase(Locale.ROOT))) {
            // Other tools may have hashed the name without converting it to lower case.
            entries.addAll(lines.find(name));
        }
        Set<HostKey> keys = new LinkedHashSet<>();
        Set<HostKey> revoked = new HashSet<>();
        for (KnownHosts.Entry entry : entries) {
            switch (entry.marker()) {
                case PLAIN -> HostKey.of(entry.type(), entry.blob()).ifPresent(keys::add);
                case REVOKED -> HostKey.of(entry.type(), entry.blob()).ifPresent(revoked::add);
                case AUTHORITY -> {
                    // A CA key is not a host key.
                }
            }
        }
        keys.removeAll(revoked);
        return List.copyOf(keys);
    }
}
