package holdfast.remote.node.ssh;

import holdfast.base.text.Glob;
import holdfast.remote.node.ssh.config.SshPatterns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.sshd.common.NamedFactory;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.cipher.BuiltinCiphers;
import org.apache.sshd.common.cipher.Cipher;
import org.apache.sshd.common.kex.BuiltinDHFactories;
import org.apache.sshd.common.kex.KeyExchangeFactory;
import org.apache.sshd.common.mac.BuiltinMacs;
import org.apache.sshd.common.mac.Mac;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.signature.Signature;

/** Which algorithms are proposed, and in which order. */
final class Algorithms {

    static {
        CurveRegistrar.select();
    }

    /** See docs/internals/adr/0001-key-exchange.md. */
    static final List<KeyExchangeFactory> KEX = List.copyOf(NamedFactory.setUpTransformedFactories(
            true,
            List.of(
                    BuiltinDHFactories.mlkem768x25519,
                    BuiltinDHFactories.curve25519,
                    BuiltinDHFactories.curve25519_libssh,
                    BuiltinDHFactories.ecdhp256,
                    BuiltinDHFactories.ecdhp384,
                    BuiltinDHFactories.ecdhp521,
                    BuiltinDHFactories.dhg16_512,
                    BuiltinDHFactories.dhg14_256,
                    BuiltinDHFactories.dhg18_512,
                    // Twenty times as expensive, so used only if the server offers nothing else.
                    BuiltinDHFactories.sntrup761x25519,
                    BuiltinDHFactories.sntrup761x25519_openssh),
            HostCertificateExchange::of));

    static final List<NamedFactory<Cipher>> CIPHERS = List.of(
            BuiltinCiphers.cc20p1305_openssh,
            BuiltinCiphers.aes128gcm,
            BuiltinCiphers.aes256gcm,
            BuiltinCiphers.aes128ctr,
            BuiltinCiphers.aes192ctr,
            BuiltinCiphers.aes256ctr);

    static final List<NamedFactory<Mac>> MACS = List.of(
            BuiltinMacs.hmacsha256etm, BuiltinMacs.hmacsha512etm, BuiltinMacs.hmacsha256, BuiltinMacs.hmacsha512);

    private static final List<NamedFactory<Signature>> PLAIN = List.of(
            BuiltinSignatures.ed25519,
            BuiltinSignatures.nistp256,
            BuiltinSignatures.nistp384,
            BuiltinSignatures.nistp521,
            BuiltinSignatures.rsaSHA512,
            BuiltinSignatures.rsaSHA256);

    private static final List<NamedFactory<Signature>> CERTIFICATES = List.of(
            BuiltinSignatures.ed25519_cert,
            BuiltinSignatures.nistp256_cert,
            BuiltinSignatures.nistp384_cert,
            BuiltinSignatures.nistp521_cert,
            BuiltinSignatures.rsaSHA512_cert,
            BuiltinSignatures.rsaSHA256_cert);

    static final List<NamedFactory<Signature>> SIGNATURES;

    static {
        List<NamedFactory<Signature>> all = new ArrayList<>(PLAIN);
        all.addAll(CERTIFICATES);
        SIGNATURES = List.copyOf(all);
    }

    private Algorithms() {}

    /**
     * Returns the host key algorithms for a host. Those of its known keys come first, so that the server presents a key
     * that can be verified.
     */
    static List<NamedFactory<Signature>> hostKeys(
            Set<String> knownTypes, Optional<String> configured, Consumer<String> notices) {
        List<NamedFactory<Signature>> defaults =
                Stream.concat(CERTIFICATES.stream(), PLAIN.stream()).toList();
        Function<String, NamedFactory<Signature>> byName =
                name -> NamedResource.findByName(name, String::compareTo, SIGNATURES);
        return configured.map(list -> choose(list, defaults, byName, notices)).orElse(defaults).stream()
                .sorted(Comparator.comparing(factory -> Preference.of(factory.getName(), knownTypes)))
                .toList();
    }

    /** What a host key algorithm makes the server present, the most wanted first. */
    private enum Preference {
        KNOWN_TYPE,
        /** Without a known authority, the key within the certificate is verified, as in ssh. */
        CERTIFICATE_OF_KNOWN_TYPE,
        OTHER_KEY,
        OTHER_CERTIFICATE;

        static Preference of(String algorithm, Set<String> knownTypes) {
            String plain = algorithm.replace("-cert-v01@openssh.com", "");
            boolean hasKnownKey = knownTypes.contains(plain.startsWith("rsa-sha2-") ? "ssh-rsa" : plain);
            if (plain.equals(algorithm)) {
                return hasKnownKey ? KNOWN_TYPE : OTHER_KEY;
            }
            if (knownTypes.contains("cert")) {
                return KNOWN_TYPE;
            }
            return hasKnownKey ? CERTIFICATE_OF_KNOWN_TYPE : OTHER_CERTIFICATE;
        }
    }

    /** Whether {@code HostKeyAlgorithms} lets a login use a key of this type. */
    static boolean allows(Optional<String> configured, String type) {
        Set<String> types = Set.of(type);
        return hostKeys(types, configured, notice -> {}).stream()
                .anyMatch(factory -> isKnown(factory.getName(), types));
    }

    /** The signature algorithms for these host key types. Certificates have the type {@code cert}. */
    static List<NamedFactory<Signature>> ofTypes(Set<String> types) {
        return hostKeys(types, Optional.empty(), notice -> {}).stream()
                .filter(factory -> isKnown(factory.getName(), types))
                .toList();
    }

    /** Whether the server presents one of these types with this algorithm, possibly within a certificate. */
    static boolean isKnown(String algorithm, Set<String> types) {
        return Preference.of(algorithm, types).compareTo(Preference.OTHER_KEY) < 0;
    }

    static List<KeyExchangeFactory> kex(String configured, Consumer<String> notices) {
        return choose(
                configured,
                KEX,
                name -> Optional.ofNullable(NamedResource.findByName(name, String::compareTo, KEX))
                        .orElseGet(() -> NamedResource.findByName(name, String::compareTo, allKex())),
                notices);
    }

    private static List<KeyExchangeFactory> allKex() {
        return NamedFactory.setUpTransformedFactories(
                true,
                BuiltinDHFactories.VALUES.stream()
                        .filter(factory ->
                                !factory.isGroupExchange() && !factory.getName().endsWith("-sha1"))
                        .toList(),
                HostCertificateExchange::of);
    }

    static List<NamedFactory<Cipher>> ciphers(String configured, Consumer<String> notices) {
        return choose(configured, CIPHERS, name -> NamedResource.findByName(name, String::compareTo, CIPHERS), notices);
    }

    static List<NamedFactory<Mac>> macs(String configured, Consumer<String> notices) {
        return choose(configured, MACS, name -> NamedResource.findByName(name, String::compareTo, MACS), notices);
    }

    /**
     * Parses an ssh_config algorithm list, which replaces the defaults or modifies them with {@code +}, {@code -} or
     * {@code ^}.
     */
    private static <T extends NamedResource> List<T> choose(
            String configured, List<T> defaults, Function<String, ? extends T> byName, Consumer<String> notices) {
        char change = configured.charAt(0);
        boolean changes = change == '+' || change == '-' || change == '^';
        List<String> names = Arrays.stream((changes ? configured.substring(1) : configured).split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        if (change == '-') {
            return defaults.stream()
                    .filter(item -> names.stream().noneMatch(pattern -> Glob.matches(pattern, item.getName())))
                    .toList();
        }
        Set<T> named = new LinkedHashSet<>();
        for (String name : names) {
            List<T> matching = defaults.stream()
                    .filter(item -> SshPatterns.isPattern(name) && Glob.matches(name, item.getName()))
                    .toList();
            named.addAll(matching);
            T found = byName.apply(name);
            if (found != null) {
                named.add(found);
            } else if (matching.isEmpty()) {
                notices.accept("ignoring unsupported algorithm %s in the SSH configuration".formatted(name));
            }
        }
        Set<T> result = new LinkedHashSet<>();
        if (change == '+') {
            result.addAll(defaults);
        }
        result.addAll(named);
        if (change == '^') {
            result.addAll(defaults);
        }
        if (result.isEmpty()) {
            notices.accept("none of the SSH algorithms in '%s' is supported: using the defaults".formatted(configured));
            return defaults;
        }
        return List.copyOf(result);
    }
}
