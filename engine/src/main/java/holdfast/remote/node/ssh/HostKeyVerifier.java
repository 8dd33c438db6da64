package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.Glob;
import holdfast.base.text.Reasons;
import holdfast.base.text.Shell;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.HostSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.sshd.common.config.keys.OpenSshCertificate;

/** Decides which host keys are trusted, from the run's known_hosts files (read once) and the {@link HostKeys} mode. */
final class HostKeyVerifier {

    private final HostKeys mode;
    private final Optional<Path> project;
    private final Map<Path, KnownHosts> files = new ConcurrentHashMap<>();
    private final Map<Path, RevokedKeys> revoked = new ConcurrentHashMap<>();
    private final Map<String, byte[]> unknownKeys = new ConcurrentHashMap<>();
    private final ReentrantLock adding = new ReentrantLock();

    HostKeyVerifier(HostKeys mode, Optional<Path> project) {
        this.project = project;
        this.mode = mode;
    }

    /** A host key is not trusted. The message says what to do. */
    static final class UntrustedKeyException extends Exception {

        private static final long serialVersionUID = 1L;

        /** Whether another key is known for the host. */
        final boolean isChanged;

        UntrustedKeyException(String message) {
            this(false, message);
        }

        UntrustedKeyException(boolean isChanged, String message) {
            super(message);
            this.isChanged = isChanged;
        }

        String why() {
            return String.valueOf(getMessage());
        }
    }

    /** Returns the types of a host's known keys in file order, certificates first. */
    Set<String> knownTypes(HostSettings host) throws UntrustedKeyException {
        Set<String> types = new LinkedHashSet<>();
        List<KnownHosts.Entry> entries = entries(host, host.knownHostsName());
        if (entries.stream().noneMatch(entry -> entry.marker() == KnownHosts.Marker.PLAIN)) {
            entries = new ArrayList<>(entries);
            entries.addAll(withoutPort(host));
        }
        for (KnownHosts.Entry entry : entries) {
            if (entry.marker() == KnownHosts.Marker.AUTHORITY) {
                types.add("cert");
            }
        }
        for (KnownHosts.Entry entry : entries) {
            if (entry.marker() == KnownHosts.Marker.PLAIN) {
                types.add(entry.type());
            }
        }
        return types;
    }

    /**
     * Accepts or rejects a key. The key exchange signature and any certificate signature have already been verified.
     *
     * @throws UntrustedKeyException if the key is unknown, changed or revoked
     */
    void verify(HostSettings host, PublicKey key) throws UntrustedKeyException {
        String name = host.knownHostsName();
        List<KnownHosts.Entry> entries = entries(host, name);
        List<KnownHosts.Entry> portless = withoutPort(host);
        byte[] blob = Blobs.of(Blobs.plain(key));
        refuseRevoked(host, blob, entries, portless);
        if (key instanceof OpenSshCertificate certificate) {
            byte[] authority = Blobs.of(certificate.getCaPubKey());
            refuseRevoked(host, authority, entries, portless);
            if (has(entries, KnownHosts.Marker.AUTHORITY, authority)) {
                // A certificate without principals says nothing about this host, but the key itself may be known.
                if (!principals(certificate).isEmpty() || !isKnown(blob, entries, portless)) {
                    verify(host, certificate);
                }
                return;
            }
            // As in ssh, a certificate without a trusted CA is treated as a plain key.
        }
        if (has(entries, KnownHosts.Marker.PLAIN, blob)) {
            return;
        }
        refuseChanged(host, blob, entries);
        if (has(portless, KnownHosts.Marker.PLAIN, blob)) {
            return;
        }
        // The stricter of the command line and the SSH configuration applies.
        if (mode == HostKeys.STRICT || !allowsNewKeys(host)) {
            unknownKeys.put(name, blob);
            throw unknown(host, blob);
        }
        add(host, name, blob);
    }

    /** Whether a host has no known key, and its SSH configuration lets the user add one at a prompt. */
    boolean needsConfirmation(HostSettings host) throws UntrustedKeyException {
        return mode == HostKeys.STRICT
                && allowsNewKeys(host)
                && knownTypes(host).isEmpty();
    }

    /** A key that is not stored would be accepted again after it has been replaced. */
    private static boolean allowsNewKeys(HostSettings host) {
        boolean isStrict = host.hostKeys().equals(Optional.of(HostKeys.STRICT));
        return !isStrict && !host.userKnownHosts().isEmpty();
    }

    /** Returns the key that was rejected only because it is unknown: never a changed or a revoked one. */
    Optional<byte[]> unknownKey(HostSettings host) {
        return Optional.ofNullable(unknownKeys.get(host.knownHostsName()));
    }

    /**
     * Returns a key's status in the files without accepting or adding it. Unlike during a login, a known key of another
     * type is not a conflict: a machine has several keys and only one was requested.
     */
    ScannedHostKeys.KnownHostsStatus status(HostSettings host, PublicKey key) {
        byte[] blob = Blobs.of(Blobs.plain(key));
        String type = Blobs.typeOf(blob);
        try {
            List<KnownHosts.Entry> entries = entries(host, host.knownHostsName());
            List<KnownHosts.Entry> portless = withoutPort(host);
            refuseRevoked(host, blob, entries, portless);
            if (has(entries, KnownHosts.Marker.PLAIN, blob)) {
                return new ScannedHostKeys.Known();
            }
            refuseChanged(
                    host,
                    blob,
                    entries.stream().filter(entry -> entry.type().equals(type)).toList());
            return has(portless, KnownHosts.Marker.PLAIN, blob)
                    ? new ScannedHostKeys.Known()
                    : new ScannedHostKeys.NotKnown();
        } catch (UntrustedKeyException e) {
            return new ScannedHostKeys.Refused(e.why(), e.isChanged);
        }
    }

    void add(HostSettings host, String name, byte[] blob) throws UntrustedKeyException {
        adding.lock();
        try {
            // Another connection to the same host may have added the key already.
            List<KnownHosts.Entry> now = entries(host, name);
            if (has(now, KnownHosts.Marker.PLAIN, blob)) {
                return;
            }
            refuseChanged(host, blob, now);
            if (host.userKnownHosts().isEmpty()) {
                throw unknown(host, blob);
            }
            Path file = host.userKnownHosts().get(0);
            try {
                file(file).add(name, Blobs.typeOf(blob), blob, host.hashKnownHosts());
            } catch (IOException e) {
                throw new UntrustedKeyException(
                        "failed to add the host key of %s to %s: %s".formatted(host.alias(), file, Reasons.of(e)));
            }
        } finally {
            adding.unlock();
        }
    }

    private static UntrustedKeyException unknown(HostSettings host, byte[] blob) {
        String scan = "ssh-keyscan " + (host.port() == 22 ? "" : "-p " + host.port() + " ") + host.host();
        if (host.hostKeyAlias().isPresent()) {
            scan += " | sed "
                    + Shell.quote("s/^[^ ]*/%s/".formatted(host.hostKeyAlias().get()));
        }
        String advice = host.userKnownHosts().isEmpty()
                ? "set UserKnownHostsFile to a file that has the key (it is currently none or /dev/null)"
                : "add the key: %s >> %s".formatted(scan, host.userKnownHosts().getFirst());
        return new UntrustedKeyException(
                "unknown host key for %s (%s %s): verify the fingerprint on the host's console, then %s%s"
                        .formatted(
                                host.alias(),
                                Blobs.typeOf(blob),
                                Blobs.fingerprint(blob),
                                allowsNewKeys(host) ? "use --host-keys accept-new, or " : "",
                                advice));
    }

    private static void refuseChanged(HostSettings host, byte[] blob, List<KnownHosts.Entry> entries)
            throws UntrustedKeyException {
        String type = Blobs.typeOf(blob);
        List<KnownHosts.Entry> plain = entries.stream()
                .filter(entry -> entry.marker() == KnownHosts.Marker.PLAIN)
                .toList();
        if (plain.isEmpty()) {
            return;
        }
        KnownHosts.Entry expected = plain.stream()
                .filter(entry -> entry.type().equals(type))
                .findFirst()
                .orElse(plain.get(0));
        throw new UntrustedKeyException(
                /* isChanged= */ true,
                "host key changed for %s: expected %s in known_hosts %s, got %s %s; for a reinstalled node in the inventory, run 'holdfast inventory sync'; for another host, verify the fingerprint on its console, then remove the old key: ssh-keygen -f %s -R '%s'"
                        .formatted(
                                host.alias(),
                                Blobs.fingerprint(expected.blob()),
                                expected.place(),
                                type,
                                Blobs.fingerprint(blob),
                                expected.file(),
                                host.knownHostsName()));
    }

    private void refuseRevoked(
            HostSettings host, byte[] blob, List<KnownHosts.Entry> entries, List<KnownHosts.Entry> portless)
            throws UntrustedKeyException {
        for (Path path : host.revokedHostKeys()) {
            if (revoked(path).has(blob)) {
                throw new UntrustedKeyException(
                        "%s presented a key that is revoked in %s (%s %s): do not log in to this host"
                                .formatted(host.alias(), path, Blobs.typeOf(blob), Blobs.fingerprint(blob)));
            }
        }
        for (List<KnownHosts.Entry> list : List.of(entries, portless)) {
            for (KnownHosts.Entry entry : list) {
                if (entry.marker() == KnownHosts.Marker.REVOKED && Arrays.equals(entry.blob(), blob)) {
                    throw new UntrustedKeyException(
                            "%s presented a key that is revoked in known_hosts %s: %s %s; do not log in to this host"
                                    .formatted(
                                            host.alias(), entry.place(), Blobs.typeOf(blob), Blobs.fingerprint(blob)));
                }
            }
        }
    }

    private static Collection<String> principals(OpenSshCertificate certificate) {
        return Objects.requireNonNullElse(certificate.getPrincipals(), List.of());
    }

    /** As for any plain key, an entry without a port counts only if the port has no key of its own. */
    private static boolean isKnown(byte[] blob, List<KnownHosts.Entry> entries, List<KnownHosts.Entry> portless) {
        boolean hasOwnKey = entries.stream().anyMatch(entry -> entry.marker() == KnownHosts.Marker.PLAIN);
        return has(hasOwnKey ? entries : portless, KnownHosts.Marker.PLAIN, blob);
    }

    private static void verify(HostSettings host, OpenSshCertificate certificate) throws UntrustedKeyException {
        String id = Clean.line(String.valueOf(certificate.getId()), 80);
        if (certificate.getType() != OpenSshCertificate.Type.HOST) {
            throw new UntrustedKeyException(
                    "%s presented certificate '%s', which is not a host certificate".formatted(host.alias(), id));
        }
        if (!OpenSshCertificate.isValidNow(certificate)) {
            throw new UntrustedKeyException(
                    "the host certificate '%s' of %s has expired or is not yet valid: renew it, or check this machine's clock"
                            .formatted(id, host.alias()));
        }
        if (!certificate.getCriticalOptions().isEmpty()) {
            throw new UntrustedKeyException("the host certificate '%s' of %s contains unsupported critical options"
                    .formatted(id, host.alias()));
        }
        String name = host.hostKeyAlias().orElse(host.host()).toLowerCase(Locale.ROOT);
        Collection<String> principals = principals(certificate);
        if (principals.isEmpty()) {
            throw new UntrustedKeyException(
                    "the host certificate '%s' of %s has no principals, so any host could present it; sign the host key again with its name: ssh-keygen -s CA_KEY -h -I %s -n %s HOST_KEY.pub"
                            .formatted(id, host.alias(), Shell.word(name), Shell.word(name)));
        }
        if (principals.stream().noneMatch(principal -> Glob.matches(principal, name))) {
            throw new UntrustedKeyException("the host certificate '%s' of %s is valid for %s, not for %s"
                    .formatted(id, host.alias(), Clean.line(String.join(", ", principals), 200), name));
        }
    }

    private static boolean has(List<KnownHosts.Entry> entries, KnownHosts.Marker marker, byte[] blob) {
        return entries.stream().anyMatch(entry -> entry.marker() == marker && Arrays.equals(entry.blob(), blob));
    }

    /** Returns the entries without a port, which ssh also accepts for the host's other ports. */
    private List<KnownHosts.Entry> withoutPort(HostSettings host) throws UntrustedKeyException {
        return host.port() == 22 || host.hostKeyAlias().isPresent()
                ? List.of()
                : entries(host, HostSettings.knownHostsName(host.host(), 22));
    }

    /** A project can add plain keys, but can neither replace a key or authority of the user nor add another type. */
    private List<KnownHosts.Entry> entries(HostSettings host, String name) throws UntrustedKeyException {
        List<KnownHosts.Entry> entries = ownEntries(host, name);
        if (project.isPresent() && !hasOwnKey(host)) {
            file(project.get()).find(name).stream()
                    .filter(entry -> entry.marker() == KnownHosts.Marker.PLAIN)
                    .forEach(entries::add);
        }
        return entries;
    }

    private boolean hasOwnKey(HostSettings host) throws UntrustedKeyException {
        List<KnownHosts.Entry> own = ownEntries(host, host.knownHostsName());
        own.addAll(ownEntries(host, host.hostKeyAlias().orElse(HostSettings.knownHostsName(host.host(), 22))));
        return own.stream().anyMatch(entry -> entry.marker() != KnownHosts.Marker.REVOKED);
    }

    private List<KnownHosts.Entry> ownEntries(HostSettings host, String name) throws UntrustedKeyException {
        List<KnownHosts.Entry> entries = new ArrayList<>();
        // As ssh does, skip a global file that only root can read, as on a Proxmox VE node.
        List<Path> global =
                host.globalKnownHosts().stream().filter(Files::isReadable).toList();
        for (List<Path> paths : List.of(host.userKnownHosts(), global)) {
            for (Path path : paths) {
                entries.addAll(file(path).find(name));
            }
        }
        return entries;
    }

    private RevokedKeys revoked(Path path) throws UntrustedKeyException {
        RevokedKeys known = revoked.get(path);
        if (known == null) {
            try {
                known = RevokedKeys.read(path);
            } catch (IOException e) {
                throw new UntrustedKeyException("cannot read RevokedHostKeys file %s, so all host keys are rejected: %s"
                        .formatted(path, Reasons.of(e)));
            }
            revoked.put(path, known);
        }
        return known;
    }

    private KnownHosts file(Path path) throws UntrustedKeyException {
        KnownHosts known = files.get(path);
        if (known == null) {
            adding.lock();
            try {
                known = files.get(path);
                if (known == null) {
                    known = KnownHosts.read(path);
                    files.put(path, known);
                }
            } catch (IOException e) {
                throw new UntrustedKeyException("cannot read %s: %s".formatted(path, Reasons.of(e)));
            } finally {
                adding.unlock();
            }
        }
        return known;
    }
}
