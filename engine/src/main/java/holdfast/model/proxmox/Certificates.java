package holdfast.model.proxmox;

import holdfast.base.text.Cidr;
import holdfast.base.text.Digests;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The certificate files of a node. Only certificates leave the node: a key stored in the same file is filtered out
 * there.
 *
 * @param node {@code /etc/pve/local/pve-ssl.pem}, issued by the cluster's CA
 * @param custom {@code /etc/pve/local/pveproxy-ssl.pem}, uploaded or from ACME; empty if absent
 * @param customKey whether {@code pveproxy-ssl.key} exists or {@code TLS_KEY_FILE} names another key; without one,
 *     pveproxy ignores the certificate
 * @param authority {@code /etc/pve/pve-root-ca.pem}
 * @param authorityNote why some clients reject that CA; see {@link #strictClientNote}
 * @param standalone whether the node is known to be in no cluster
 * @param nodeName the node's directory name in {@code /etc/pve/nodes}; empty if it could not be read
 * @param names the node's names and addresses
 * @param acme whether Proxmox VE orders this node's certificate automatically through ACME
 * @param chain all certificates of the file that pveproxy should serve, with the root CAs that the node has for them
 */
public record Certificates(
        Reading<Certificate> node,
        Optional<Reading<Certificate>> custom,
        boolean customKey,
        Reading<Certificate> authority,
        Optional<String> authorityNote,
        boolean standalone,
        Optional<String> nodeName,
        Reading<NodeNames> names,
        boolean acme,
        CertificateChain chain) {

    private static final Pattern OWN_FOLDER = Pattern.compile("nodes/([A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?)");

    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";
    private static final int LONGEST = 100_000;

    /** Shared with {@link AcmeOrders}, so that the command runs once for both. */
    static final String NAME = "proxmox.certificates";

    static final String COMMAND = Perl.command(PerlScript.beside(Certificates.class, "certificates.pl"));
    static final Duration LIMIT = Duration.ofSeconds(8);

    /** {@code /etc/pve/local} is missing while pmxcfs is not mounted; the result is then unknown. */
    public static final Probe<Certificates> PROBE = probe(output -> output.ok()
            ? Reading.known(of(Sections.parse(output.stdout())))
            : Reading.unknown("%s", output.errorMessage()));

    /** Returns a probe that shares its command with {@link #PROBE}. */
    static <T> Probe<T> probe(Function<Output, Reading<T>> parse) {
        return Probe.any(NAME, COMMAND, LIMIT, parse)
                .withSources("Certificates: `pve-ssl.pem`, `pveproxy-ssl.pem` and `config` in `/etc/pve/local`,"
                        + " `/etc/pve/pve-root-ca.pem`, `/etc/ssl/certs`, and the renewal tasks in"
                        + " `/var/log/pve/tasks`");
    }

    static Certificates of(Sections sections) {
        Reading<Membership.Members> members = sections.text("members").then(NodeNames::members);
        Optional<String> name = sections.section("local")
                .filter(Sections.Section::ok)
                .map(section -> OWN_FOLDER.matcher(section.text().strip()))
                .filter(Matcher::matches)
                .map(match -> match.group(1));
        boolean absent = sections.file("pveproxy-ssl.pem").matches(Optional::isEmpty);
        boolean hasKey = sections.section("pveproxy-ssl.key")
                .orElseThrow(() -> new IllegalArgumentException("the certificate data is incomplete"))
                .ok();
        return new Certificates(
                sections.text("pve-ssl.pem").then(text -> first("pve-ssl.pem", text)),
                absent
                        ? Optional.empty()
                        : Optional.of(sections.text("pveproxy-ssl.pem").then(text -> first("pveproxy-ssl.pem", text))),
                hasKey,
                sections.text("pve-root-ca.pem").then(text -> first("pve-root-ca.pem", text)),
                chain(sections.text("pve-root-ca.pem").orElse("")).stream()
                        .findFirst()
                        .flatMap(Certificates::strictClientNote),
                members.matches(known -> known.clusterName().isEmpty()),
                name,
                name.map(own -> members.then(known -> NodeNames.of(own, known, sections)))
                        .orElseGet(() -> Reading.unknown("could not determine the node name from /etc/pve/local")),
                sections.section("acme").map(Sections.Section::ok).orElse(false),
                CertificateChain.parse(
                        sections.text(!absent && hasKey ? "pveproxy-ssl.pem" : "pve-ssl.pem")
                                .orElse(""),
                        sections.text("roots").orElse("")));
    }

    /** Returns a note for a CA without a key usage, as pve-cluster created them before version 9.1.2. */
    public static Optional<String> strictClientNote(X509Certificate authority) {
        return authority.getKeyUsage() == null
                ? Optional.of("the CA has no keyUsage extension, so Python 3.13 and later reject it by default")
                : Optional.empty();
    }

    /** Returns the certificate that pveproxy should serve: the custom one if its key exists. */
    public Reading<Certificate> served() {
        return custom.isPresent() && customKey ? custom.get() : node;
    }

    /** Whether that certificate has expired, or a CA that clients with these further root CAs need. */
    public boolean isServedFileExpired(List<X509Certificate> roots, Instant now) {
        return Stream.concat(served().stream(), chain.trusting(roots).limitingIssuer().stream())
                .anyMatch(one -> one.notAfter().isBefore(now));
    }

    public String servedFile() {
        return custom.isPresent() && customKey ? "pveproxy-ssl.pem" : "pve-ssl.pem";
    }

    /** The first certificate of a PEM text: the leaf of a chain. */
    static Reading<Certificate> first(String file, String pem) {
        List<Certificate> all = parse(pem);
        return all.isEmpty() ? Reading.unknown("%s contains no readable certificate", file) : Reading.known(all.get(0));
    }

    /** Returns all parsable certificates in a text, in order. */
    public static List<Certificate> parse(String text) {
        return parse(chain(text));
    }

    public static List<Certificate> parse(List<X509Certificate> chain) {
        List<Certificate> found = new ArrayList<>();
        for (X509Certificate x509 : chain) {
            try {
                found.add(Certificate.of(x509));
            } catch (CertificateException e) {
                // Not a valid certificate: skip it.
            }
        }
        return found;
    }

    /** Returns the same certificates as X.509 objects. */
    static List<X509Certificate> chain(String text) {
        List<X509Certificate> found = new ArrayList<>();
        for (int at = text.indexOf(BEGIN); at >= 0 && found.size() < 10; at = text.indexOf(BEGIN, at + 1)) {
            int start = at + BEGIN.length();
            int end = start;
            while (end < text.length() && isBase64OrSpace(text.charAt(end))) {
                end++;
            }
            if (end - start > LONGEST || !text.startsWith(END, end)) {
                continue;
            }
            try {
                CertificateFactory factory = CertificateFactory.getInstance("X.509");
                // The factory reads text byte by byte.
                byte[] bytes = Base64.getMimeDecoder().decode(text.substring(start, end));
                if (factory.generateCertificate(new ByteArrayInputStream(bytes)) instanceof X509Certificate x509) {
                    found.add(x509);
                }
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                // Not a valid certificate: skip it.
            }
        }
        return found;
    }

    /** A regular expression would take longer than parsing the certificate. */
    private static boolean isBase64OrSpace(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || "+/= \t\n\u000b\f\r".indexOf(c) >= 0;
    }

    /**
     * An X.509 certificate.
     *
     * @param subject RFC 2253
     * @param issuer RFC 2253
     * @param notBefore the start of its validity
     * @param notAfter the end of its validity
     * @param fingerprint SHA-256 of its DER form, 64 lowercase hexadecimal digits
     * @param names its subject alternative names
     * @param addresses those of type IP address; an address listed as a DNS name does not count
     */
    public record Certificate(
            String subject,
            String issuer,
            Instant notBefore,
            Instant notAfter,
            String fingerprint,
            List<String> names,
            List<String> addresses) {

        /** The types of host names and IP addresses among the alternative names (RFC 5280, GeneralName). */
        private static final Integer HOST = 2;

        private static final Integer ADDRESS = 7;

        public Certificate {
            names = List.copyOf(names);
            addresses = List.copyOf(addresses);
        }

        static Certificate of(X509Certificate x509) throws CertificateException {
            List<String> names = new ArrayList<>();
            List<String> addresses = new ArrayList<>();
            var alternatives = x509.getSubjectAlternativeNames();
            if (alternatives != null) {
                alternatives.forEach(entry -> {
                    if (ADDRESS.equals(entry.get(0)) || HOST.equals(entry.get(0))) {
                        names.add(String.valueOf(entry.get(1)));
                    }
                    if (ADDRESS.equals(entry.get(0))) {
                        addresses.add(String.valueOf(entry.get(1)));
                    }
                });
            }
            return new Certificate(
                    x509.getSubjectX500Principal().getName(),
                    x509.getIssuerX500Principal().getName(),
                    x509.getNotBefore().toInstant(),
                    x509.getNotAfter().toInstant(),
                    Digests.sha256(x509.getEncoded()),
                    names,
                    addresses);
        }

        /**
         * Whether the certificate is valid for this host (RFC 6125). The common name is ignored, and a wildcard matches
         * one label above a domain of at least two labels.
         *
         * @param host a name or an IP address
         */
        public boolean isFor(String host) {
            Optional<InetAddress> address = Cidr.address(host);
            if (address.isPresent()) {
                return addresses.stream().map(Cidr::address).anyMatch(address::equals);
            }
            String name = host.toLowerCase(Locale.ROOT);
            int dot = name.indexOf('.');
            String above = dot > 0 && name.indexOf('.', dot + 1) > 0 ? "*" + name.substring(dot) : name;
            return names.stream()
                    .map(one -> one.toLowerCase(Locale.ROOT))
                    .anyMatch(one -> one.equals(name) || one.equals(above));
        }

        public Duration lifetime() {
            return Duration.between(notBefore, notAfter);
        }

        /** Returns the days until expiry, rounded down; negative once expired. */
        public long daysLeft(Instant now) {
            return Math.floorDiv(Duration.between(now, notAfter).toSeconds(), 86_400L);
        }
    }
}
