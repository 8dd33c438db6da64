package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.Glob;
import holdfast.base.text.Reasons;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.ProjectKeyFile;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.ProjectKeys;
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

/**
 * Decides which host keys are trusted, from the run's known_hosts files (read once) and the {@link HostKeys} mode.
 *
 * <ol>
 *   <li>A revoked key is always rejected.
 *   <li>A host that has {@link Pins} must present one of them. In a trusted project, that is enough.
 *   <li>Otherwise the user's own files decide, as in ssh.
 * </ol>
 */
final class HostKeyVerifier {

    private final HostKeys mode;
    private final ProjectKeys project;
    private final Map<Path, KnownHosts> files = new ConcurrentHashMap<>();
    private final Map<Path, RevokedKeys> revoked = new ConcurrentHashMap<>();
    private final Map<String, byte[]> unknownKeys = new ConcurrentHashMap<>();
    private final Set<HostSettings> checkedSeparately = ConcurrentHashMap.newKeySet();
    private final ReentrantLock adding = new ReentrantLock();

    HostKeyVerifier(HostKeys mode, ProjectKeys project) {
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

    /** Returns the key types that a login asks for first. */
    Set<String> knownTypes(HostSettings host) throws UntrustedKeyException {
        Set<String> pinned = pinnedLoginTypes(host);
        return pinned.isEmpty() ? ownTypes(host) : pinned;
    }

    /** Returns the project's key types that a login can use. In an untrusted project, the user must know them too. */
    private Set<String> pinnedLoginTypes(HostSettings host) throws UntrustedKeyException {
        Optional<Pins> pins = pins(host);
        if (pins.isEmpty()) {
            return Set.of();
        }
        Set<String> types = types(pins.get().entries());
        types.removeIf(type -> !Algorithms.allows(host.hostKeyAlgorithms(), type));
        Set<String> own = pins.get().file().isTrusted() ? Set.of() : ownTypes(host);
        if (!own.isEmpty()) {
            types.retainAll(own);
        }
        return types;
    }

    /**
     * Returns the project's key types if a login can use none of them. A key exchange has only one host key, so the
     * host must then present the project's key in a separate one, and the user's key at the login.
     */
    Set<String> typesToCheckSeparately(HostSettings host) throws UntrustedKeyException {
        Optional<Pins> pins = pins(host);
        boolean isNeeded = pins.isPresent()
                && !checkedSeparately.contains(host)
                && pinnedLoginTypes(host).isEmpty();
        return isNeeded ? types(pins.orElseThrow().entries()) : Set.of();
    }

    /** Verifies the result of that key exchange. The key is empty if the host has none of the types. */
    void verifySeparately(HostSettings host, Optional<PublicKey> key) throws UntrustedKeyException {
        Pins pins = pins(host).orElseThrow();
        if (key.isEmpty()) {
            throw notPinned(host, pins, "no key of that type", "");
        }
        refuseRevoked(host, key.get());
        verifyPinned(host, pins, key.get());
        checkedSeparately.add(host);
    }

    private Set<String> ownTypes(HostSettings host) throws UntrustedKeyException {
        List<KnownHosts.Entry> entries = entries(host, host.knownHostsName());
        if (entries.stream().noneMatch(entry -> entry.marker() == KnownHosts.Marker.PLAIN)) {
            entries.addAll(withoutPort(host));
        }
        return types(entries);
    }

    /** Returns the types in file order, certificates first. */
    private static Set<String> types(List<KnownHosts.Entry> entries) {
        Set<String> types = new LinkedHashSet<>();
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
        refuseRevoked(host, key);
        Optional<Pins> pins = pins(host);
        if (pins.isPresent() && !checkedSeparately.contains(host)) {
            verifyPinned(host, pins.get(), key);
            if (pins.get().file().isTrusted()) {
                return;
            }
        }
        try {
            verifyOwn(host, key);
        } catch (UntrustedKeyException e) {
            throw pins.filter(found -> !found.file().isTrusted())
                    .map(found -> withTrustAdvice(e, found))
                    .orElse(e);
        }
    }

    private static UntrustedKeyException withTrustAdvice(UntrustedKeyException problem, Pins pins) {
        return new UntrustedKeyException(
                problem.isChanged,
                "the host key matches %s, but that is enough only after you have reviewed the project and run 'holdfast config --trust' there; %s"
                        .formatted(pins.file().path(), problem.why()));
    }

    private void verifyPinned(HostSettings host, Pins pins, PublicKey key) throws UntrustedKeyException {
        byte[] blob = Blobs.of(Blobs.plain(key));
        if (has(pins.entries(), KnownHosts.Marker.PLAIN, blob)) {
            return;
        }
        if (key instanceof OpenSshCertificate certificate
                && has(pins.entries(), KnownHosts.Marker.AUTHORITY, Blobs.of(certificate.getCaPubKey()))) {
            verify(host, certificate);
            return;
        }
        throw notPinned(host, pins, blob);
    }

    private UntrustedKeyException notPinned(HostSettings host, Pins pins, byte[] blob) {
        String type = Blobs.typeOf(blob);
        return notPinned(host, pins, type + " " + Blobs.fingerprint(blob), type);
    }

    private UntrustedKeyException notPinned(HostSettings host, Pins pins, String presented, String type) {
        KnownHosts.Entry expected = expected(pins.entries(), type);
        boolean isAuthority = expected.marker() == KnownHosts.Marker.AUTHORITY;
        return new UntrustedKeyException(
                /* isChanged= */ true,
                "host key changed for %s: the project expects %s%s in %s, got %s; check your VPN and jump host; %sfor a reinstalled node, run: %s"
                        .formatted(
                                host.alias(),
                                isAuthority ? "a certificate from " : "",
                                Blobs.fingerprint(expected.blob()),
                                expected.place(),
                                presented,
                                project.nodes().contains(host.alias()) ? "" : adviceWithoutSync(host, pins, expected),
                                project.syncCommand()));
    }

    private static String adviceWithoutSync(HostSettings host, Pins pins, KnownHosts.Entry expected) {
        // An authority, or a key under another name, can belong to another host and must stay.
        boolean isOwnLine =
                expected.marker() == KnownHosts.Marker.PLAIN && pins.name().equals(host.knownHostsName());
        String step = isOwnLine
                ? "remove the old key (%s), and add the new one to that file".formatted(removal(expected, host))
                : "add its key to that file as " + host.knownHostsName();
        return "for a host outside the inventory, verify the fingerprint, then %s; ".formatted(step);
    }

    /** Returns the entry that a message names: a key of the presented type, or else any key, or else an authority. */
    private static KnownHosts.Entry expected(List<KnownHosts.Entry> entries, String type) {
        List<KnownHosts.Entry> plain = plain(entries);
        return plain.stream()
                .filter(entry -> entry.type().equals(type))
                .findFirst()
                .orElse(plain.isEmpty() ? entries.getFirst() : plain.getFirst());
    }

    private static List<KnownHosts.Entry> plain(List<KnownHosts.Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.marker() == KnownHosts.Marker.PLAIN)
                .toList();
    }

    private static String removal(KnownHosts.Entry entry, HostSettings host) {
        return "ssh-keygen -f %s -R %s"
                .formatted(Shell.word(entry.file().toString()), Shell.quote(host.knownHostsName()));
    }

    private void verifyOwn(HostSettings host, PublicKey key) throws UntrustedKeyException {
        String name = host.knownHostsName();
        List<KnownHosts.Entry> entries = entries(host, name);
        List<KnownHosts.Entry> portless = withoutPort(host);
        byte[] blob = Blobs.of(Blobs.plain(key));
        if (key instanceof OpenSshCertificate certificate) {
            byte[] authority = Blobs.of(certificate.getCaPubKey());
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
        boolean hasTrustedPins =
                pins(host).filter(pins -> pins.file().isTrusted()).isPresent()
                        && !pinnedLoginTypes(host).isEmpty();
        return mode == HostKeys.STRICT
                && allowsNewKeys(host)
                && !hasTrustedPins
                && ownTypes(host).isEmpty();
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
            refuseRevoked(host, blob);
            Optional<Pins> pins = pins(host);
            if (pins.isPresent()) {
                List<KnownHosts.Entry> pinned = plain(pins.get().entries());
                boolean isPinned = has(pinned, KnownHosts.Marker.PLAIN, blob);
                if (!isPinned && types(pinned).contains(type)) {
                    throw notPinned(host, pins.get(), blob);
                }
                if (pins.get().file().isTrusted()) {
                    return isPinned ? new ScannedHostKeys.Known() : new ScannedHostKeys.NotKnown();
                }
            }
            List<KnownHosts.Entry> entries = entries(host, host.knownHostsName());
            List<KnownHosts.Entry> portless = withoutPort(host);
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

    private void refuseChanged(HostSettings host, byte[] blob, List<KnownHosts.Entry> entries)
            throws UntrustedKeyException {
        if (plain(entries).isEmpty()) {
            return;
        }
        String type = Blobs.typeOf(blob);
        KnownHosts.Entry expected = expected(entries, type);
        throw new UntrustedKeyException(
                /* isChanged= */ true,
                "host key changed for %s: expected %s in known_hosts %s, got %s %s; for a host outside the inventory, verify the fingerprint on its console, then remove the old key (%s); for a reinstalled node, run: %s"
                        .formatted(
                                host.alias(),
                                Blobs.fingerprint(expected.blob()),
                                expected.place(),
                                type,
                                Blobs.fingerprint(blob),
                                removal(expected, host),
                                project.syncCommand()));
    }

    private void refuseRevoked(HostSettings host, PublicKey key) throws UntrustedKeyException {
        refuseRevoked(host, Blobs.of(Blobs.plain(key)));
        if (key instanceof OpenSshCertificate certificate) {
            refuseRevoked(host, Blobs.of(certificate.getCaPubKey()));
        }
    }

    private void refuseRevoked(HostSettings host, byte[] blob) throws UntrustedKeyException {
        for (Path path : host.revokedHostKeys()) {
            if (revoked(path).has(blob)) {
                throw new UntrustedKeyException(
                        "%s presented a key that is revoked in %s (%s %s): do not log in to this host"
                                .formatted(host.alias(), path, Blobs.typeOf(blob), Blobs.fingerprint(blob)));
            }
        }
        for (KnownHosts.Entry entry : allEntries(host)) {
            if (entry.marker() == KnownHosts.Marker.REVOKED && Arrays.equals(entry.blob(), blob)) {
                throw new UntrustedKeyException(
                        "%s presented a key that is revoked in known_hosts %s: %s %s; do not log in to this host"
                                .formatted(host.alias(), entry.place(), Blobs.typeOf(blob), Blobs.fingerprint(blob)));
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
        String id = Clean.line(String.valueOf(certificate.getId()), TextSize.NAME);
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
                    .formatted(id, host.alias(), Clean.line(String.join(", ", principals), TextSize.VALUE), name));
        }
    }

    private static boolean has(List<KnownHosts.Entry> entries, KnownHosts.Marker marker, byte[] blob) {
        return entries.stream().anyMatch(entry -> entry.marker() == marker && Arrays.equals(entry.blob(), blob));
    }

    /** Returns the entries without a port, which ssh also accepts for the host's other ports. */
    private List<KnownHosts.Entry> withoutPort(HostSettings host) throws UntrustedKeyException {
        return host.port() == 22 || host.hostKeyAlias().isPresent()
                ? List.of()
                : entries(host, HostKeyScanner.Endpoint.nameOf(host.host(), 22));
    }

    Optional<Pins> pins(HostSettings host) throws UntrustedKeyException {
        for (ProjectKeyFile file : project.files()) {
            Optional<Pins> pins = Pins.find(host, file, file(file.path()));
            if (pins.isPresent()) {
                return pins;
            }
        }
        return Optional.empty();
    }

    /** Returns the entries of all files, for every name under which a key could be accepted. */
    private List<KnownHosts.Entry> allEntries(HostSettings host) throws UntrustedKeyException {
        List<Path> paths = ownFiles(host);
        project.files().forEach(file -> paths.add(file.path()));
        List<KnownHosts.Entry> entries = new ArrayList<>();
        for (String name : Pins.names(host)) {
            entries.addAll(entries(paths, name));
        }
        return entries;
    }

    /** Returns the entries that the user trusts. */
    private List<KnownHosts.Entry> entries(HostSettings host, String name) throws UntrustedKeyException {
        List<Path> paths = ownFiles(host);
        project.files().stream().filter(ProjectKeyFile::isTrusted).forEach(file -> paths.add(file.path()));
        return entries(paths, name);
    }

    private List<KnownHosts.Entry> entries(List<Path> paths, String name) throws UntrustedKeyException {
        List<KnownHosts.Entry> entries = new ArrayList<>();
        for (Path path : paths) {
            entries.addAll(file(path).find(name));
        }
        return entries;
    }

    private static List<Path> ownFiles(HostSettings host) {
        List<Path> paths = new ArrayList<>(host.userKnownHosts());
        // As ssh does, skip a global file that only root can read, as on a Proxmox VE node.
        host.globalKnownHosts().stream().filter(Files::isReadable).forEach(paths::add);
        return paths;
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
