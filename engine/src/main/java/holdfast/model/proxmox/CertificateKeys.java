package holdfast.model.proxmox;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether the private keys of a node belong to their certificates. The node compares them, and sends only the result.
 *
 * @param node the key of {@code pve-ssl.pem}
 * @param custom the key of {@code pveproxy-ssl.pem}
 * @param authority the key of the cluster CA
 * @param usesKeyFile whether {@code TLS_KEY_FILE} replaces {@code pveproxy-ssl.key}
 */
public record CertificateKeys(Key node, Key custom, Key authority, boolean usesKeyFile) {

    static final Probe<Sections> PROBE = Probe.command(
                    "proxmox.certificate-keys",
                    Perl.command(PerlScript.beside(CertificateKeys.class, "certificate-keys.pl")),
                    Duration.ofSeconds(8),
                    output -> complete(Sections.parse(output.stdout())))
            .withSources("Whether each key matches its certificate: `openssl pkey` on `pve-ssl.key`,"
                    + " `pveproxy-ssl.key` or `TLS_KEY_FILE`, and `/etc/pve/priv/pve-root-ca.key`");

    /** The result of a comparison. */
    public enum State {
        MATCHES,
        /** There is no custom certificate with a key, so pveproxy uses the node certificate. */
        UNUSED,
        /** The key is valid, but the certificate has another one or is unusable. */
        DIFFERS,
        MISSING,
        INVALID,
        ENCRYPTED,
        /** The user of pveproxy cannot open the key or the settings that name it. */
        INACCESSIBLE
    }

    /**
     * One private key.
     *
     * @param name its name in messages
     * @param certificate the file name of its certificate
     */
    public record Key(String name, String certificate, Reading<State> state) {

        public boolean is(State other) {
            return state.matches(other::equals);
        }

        /** Returns why the key cannot be used with its certificate; empty if it can, or if that is unknown. */
        public Optional<String> fault() {
            return state.toOptional().flatMap(known -> switch (known) {
                case MATCHES, UNUSED -> Optional.empty();
                case DIFFERS -> Optional.of(name + " does not match " + certificate);
                case MISSING -> Optional.of(name + " does not exist");
                case INVALID -> Optional.of(name + " is not a private key in PEM format");
                case ENCRYPTED -> Optional.of(name + " is encrypted with a passphrase");
                case INACCESSIBLE -> Optional.of("the user www-data cannot read /etc/default/pveproxy or " + name);
            });
        }

        /** Returns why the state is unknown; empty if it is known. */
        public Optional<String> unread() {
            return state instanceof Reading.Unknown<State>(var why)
                    ? Optional.of("%s could not be compared with %s: %s".formatted(name, certificate, why))
                    : Optional.empty();
        }
    }

    public List<Key> all() {
        return List.of(node, custom, authority);
    }

    /** Returns the key that pveproxy should use. */
    public Key served() {
        return custom.is(State.UNUSED) ? node : custom;
    }

    /** If the probe failed, the state of each key is unknown, so that a check can still report other faults. */
    static CertificateKeys of(Reading<Sections> output) {
        boolean usesKeyFile =
                output.matches(sections -> sections.section("TLS_KEY_FILE").isPresent());
        return new CertificateKeys(
                new Key("pve-ssl.key", "pve-ssl.pem", state(output, "pve-ssl.key")),
                new Key(
                        usesKeyFile ? "the key in TLS_KEY_FILE" : "pveproxy-ssl.key",
                        "pveproxy-ssl.pem",
                        state(output, "pveproxy-ssl.key")),
                new Key("pve-root-ca.key", "pve-root-ca.pem", state(output, "pve-root-ca.key")),
                usesKeyFile);
    }

    private static Sections complete(Sections sections) {
        if (sections.section("pve-root-ca.key").isEmpty()) {
            throw new IllegalArgumentException("the output is truncated");
        }
        return sections;
    }

    private static Reading<State> state(Reading<Sections> output, String section) {
        return output.then(sections -> sections.text(section)).then(CertificateKeys::parse);
    }

    private static Reading<State> parse(String text) {
        for (State state : State.values()) {
            if (state.name().toLowerCase(Locale.ROOT).equals(text)) {
                return Reading.known(state);
            }
        }
        return Reading.unknown("unrecognized input: %s", text);
    }
}
