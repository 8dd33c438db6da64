package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The certificate of a cluster's CA, without its dates and its serial number, which change when it is renewed.
 *
 * @param item its key, its names and its constraints, one in each line, as {@code config.drift} stores them
 */
public record AuthorityCertificate(CaIdentity identity, String item) {

    private static final String KEY = "key ";
    private static final String USAGE = "key usage ";

    /** The names of the bits of the extension keyUsage (RFC 5280, 4.2.1.3). */
    private static final List<String> USAGES = List.of(
            "digitalSignature",
            "nonRepudiation",
            "keyEncipherment",
            "dataEncipherment",
            "keyAgreement",
            "keyCertSign",
            "cRLSign",
            "encipherOnly",
            "decipherOnly");

    /** The two key identifiers constrain nothing. keyUsage and basicConstraints have lines of their own. */
    private static final Set<String> UNLISTED_EXTENSIONS = Set.of("2.5.29.14", "2.5.29.35", "2.5.29.15", "2.5.29.19");

    /** Only the identity, which a scan needs before it evaluates the node. */
    public static final Probe<Optional<CaIdentity>> IDENTITY = Probe.command(
                    Certificates.NAME, Certificates.COMMAND, Certificates.LIMIT, output -> {
                        Sections sections = Sections.parse(output.stdout());
                        // The last section shows that the output is complete.
                        return sections.section("pveproxy-ssl.key")
                                .flatMap(_ -> sections.text("pve-root-ca.pem")
                                        .then(AuthorityCertificate::parse)
                                        .toOptional())
                                .map(AuthorityCertificate::identity);
                    })
            .withSources("The cluster's CA: `/etc/pve/pve-root-ca.pem`");

    /** Whether the node is known to have the private key of this certificate. */
    public static final Probe<Boolean> HAS_PRIVATE_KEY = Probe.attempt(CertificateKeys.PROBE)
            .map(output -> CertificateKeys.of(output).authority().is(CertificateKeys.State.MATCHES));

    static Reading<AuthorityCertificate> parse(String pem) {
        return Certificates.first("pve-root-ca.pem", pem)
                .map(certificate -> of(Certificates.chain(pem).getFirst(), certificate.fingerprint()));
    }

    private static AuthorityCertificate of(X509Certificate x509, String fingerprint) {
        String key = CaIdentity.KEY_PREFIX + Digests.sha256(x509.getPublicKey().getEncoded());
        List<String> lines = new ArrayList<>();
        lines.add(KEY + key);
        lines.add("subject " + x509.getSubjectX500Principal().getName());
        lines.add("issuer " + x509.getIssuerX500Principal().getName());
        lines.add(basicConstraints(x509.getBasicConstraints()));
        Optional.ofNullable(x509.getKeyUsage()).ifPresent(bits -> lines.add(USAGE + usages(bits)));
        for (String extension : otherExtensions(x509)) {
            lines.add("extension %s %s".formatted(extension, Digests.sha256(x509.getExtensionValue(extension))));
        }
        String item = lines.stream().map(line -> Clean.line(line) + "\n").collect(Collectors.joining());
        return new AuthorityCertificate(new CaIdentity(fingerprint, key), item);
    }

    private static String basicConstraints(int pathLength) {
        if (pathLength < 0) {
            return "not marked as a CA";
        }
        return "path length " + (pathLength == Integer.MAX_VALUE ? "unlimited" : pathLength);
    }

    private static String usages(boolean[] bits) {
        return IntStream.range(0, Math.min(bits.length, USAGES.size()))
                .filter(bit -> bits[bit])
                .mapToObj(USAGES::get)
                .collect(Collectors.joining(" "));
    }

    private static SortedSet<String> otherExtensions(X509Certificate x509) {
        SortedSet<String> all = new TreeSet<>(Objects.requireNonNullElse(x509.getCriticalExtensionOIDs(), Set.of()));
        all.addAll(Objects.requireNonNullElse(x509.getNonCriticalExtensionOIDs(), Set.of()));
        all.removeAll(UNLISTED_EXTENSIONS);
        return all;
    }

    /** Returns the key in an item; see {@link CaIdentity#key}. */
    public static Optional<String> keyIn(String item) {
        return item.lines()
                .filter(line -> line.startsWith(KEY + CaIdentity.KEY_PREFIX))
                .map(line -> line.substring(KEY.length()))
                .findFirst();
    }

    /** Whether an item has exactly the constraints that Proxmox VE gives a renewed CA. */
    public static boolean hasDefaultConstraints(String item) {
        return item.lines()
                .filter(line -> !line.startsWith(KEY + CaIdentity.KEY_PREFIX) && !line.matches("(?:subject|issuer) .*"))
                .toList()
                .equals(List.of(basicConstraints(Integer.MAX_VALUE), USAGE + "keyCertSign cRLSign"));
    }

    /** Whether an item equals an earlier one, except for a key usage that the earlier one lacks. */
    public static boolean isRenewal(String earlier, String later) {
        return later.equals(earlier)
                || later.lines()
                        .filter(line -> !line.startsWith(USAGE))
                        .toList()
                        .equals(earlier.lines().toList());
    }
}
