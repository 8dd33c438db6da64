package holdfast.checks.certificate;

import holdfast.base.text.Shell;
import holdfast.model.policy.CaFile;
import holdfast.model.proxmox.CertificateChain;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A socket of another program that may serve the node's certificate.
 *
 * @param unit its systemd service, or {@code -}
 * @param status 0, {@link #TIMED_OUT}, or another value if it rejected every handshake
 */
record ReverseProxy(String port, String program, String unit, List<Handshake> handshakes, int status) {

    /** The chain that a client gets for a server name. */
    record Handshake(String name, Certificate leaf, CertificateChain chain) {

        static Handshake parse(String text) {
            String[] parts = text.split("roots:", 2);
            List<Certificate> sent = Certificates.parse(parts[0]);
            if (parts.length < 2 || sent.isEmpty()) {
                throw new IllegalArgumentException("a served certificate is not readable");
            }
            return new Handshake(
                    text.lines().findFirst().orElseThrow(),
                    sent.getFirst(),
                    CertificateChain.parse(parts[0], parts[1]));
        }
    }

    /** The name of a section, after its first word. */
    private record Listener(
            String socket,
            @FieldSyntax(".*") String program,
            @FieldSyntax(".*") String unit) {}

    private static final int TIMED_OUT = 124;
    private static final int ACME_LIFETIME_DAYS = 100;

    static final Probe<List<ReverseProxy>> PROBE = Probe.command(
                    "proxmox.reverse-proxies",
                    Perl.command(PerlScript.beside(ReverseProxy.class, "proxies.pl")),
                    Duration.ofSeconds(30),
                    output -> parse(Sections.parse(output.stdout())))
            .withSources("Reverse proxies on the node: `ss`, `openssl s_client`, and the ports and server names in"
                    + " their configuration");

    private static List<ReverseProxy> parse(Sections sections) {
        if (sections.number("tested") != sections.all().size() - 1) {
            throw new IllegalArgumentException("the list of reverse proxies is incomplete");
        }
        return sections.all().keySet().stream()
                .filter(name -> name.startsWith("proxy "))
                .sorted()
                .map(name -> parse(name, sections.section(name).orElseThrow()))
                .distinct()
                .toList();
    }

    private static ReverseProxy parse(String name, Sections.Section section) {
        Listener listener = RowFormat.words(Listener.class)
                .parse(name.substring("proxy ".length()))
                .orElseThrow();
        String port = listener.socket().replaceFirst(".*:", "");
        List<Handshake> handshakes = Stream.of(section.text().split("(?m)^name ", -1))
                .filter(text -> !text.isBlank())
                .map(Handshake::parse)
                .toList();
        return new ReverseProxy(port, listener.program(), listener.unit(), handshakes, section.exit());
    }

    /** Returns why its certificates are not known. A proxy may reject all clients on one of a port's addresses. */
    Optional<String> unread(List<ReverseProxy> all) {
        if (status == TIMED_OUT) {
            return Optional.of("%s on port %s timed out".formatted(program, port));
        }
        if (status == 0 || all.stream().filter(this::isSameListener).anyMatch(other -> !other.handshakes.isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(
                "%s on port %s completed no TLS handshake with the node; test it from a client: openssl s_client -connect NAME:%s"
                        .formatted(program, port, port));
    }

    private boolean isSameListener(ReverseProxy other) {
        return other.port.equals(port) && other.program.equals(program);
    }

    /** A default certificate does no harm beside one that matches the requested name. */
    private Stream<Handshake> inUse() {
        List<Handshake> matching =
                handshakes.stream().filter(one -> one.leaf().isFor(one.name())).toList();
        return (matching.isEmpty() ? handshakes : matching).stream();
    }

    /** Returns an expired CA that clients with these further root CAs need. */
    Optional<Certificate> expiredIssuer(CaFile roots, Instant now) {
        return inUse().flatMap(one -> one.chain().trusting(roots.authorities()).limitingIssuer().stream())
                .filter(issuer -> issuer.notAfter().isBefore(now))
                .findFirst();
    }

    /** Returns a served certificate that one of the node's has replaced, or that has expired. */
    Optional<Certificate> outdated(Certificates files, Instant now) {
        List<Certificate> served = handshakes.stream()
                .flatMap(one -> Certificates.parse(one.chain().certificates()).stream())
                .toList();
        List<Certificate> chain = Certificates.parse(files.chain().certificates());
        boolean hasOtherChain = files.served().matches(served::contains) && !served.containsAll(chain);
        return served.stream()
                .filter(old -> (hasOtherChain && hasRenewedIssuer(chain, old)) || isReplaced(old, files, now))
                .findFirst()
                .or(() -> expiredLeaf(now));
    }

    private Optional<Certificate> expiredLeaf(Instant now) {
        return inUse().map(Handshake::leaf)
                .filter(leaf -> leaf.notAfter().isBefore(now))
                .findFirst();
    }

    private static boolean hasRenewedIssuer(List<Certificate> chain, Certificate old) {
        return chain.stream()
                .skip(1)
                .filter(issuer -> issuer.subject().equals(old.subject()))
                .anyMatch(issuer -> issuer.notAfter().isAfter(old.notAfter()));
    }

    /**
     * A proxy may order its own certificate for the same names. It counts as an outdated copy only if no ACME client
     * has ordered it, or if that client is late: they renew with a third of the lifetime left.
     */
    private static boolean isReplaced(Certificate old, Certificates files, Instant now) {
        boolean isLate = now.plus(old.lifetime().dividedBy(4)).isAfter(old.notAfter());
        boolean isReplacedByNode =
                files.node().matches(node -> isSuccessor(node, old) && (isLate || isLongLivedFromSameCa(old, node)));
        boolean isReplacedByServed = files.served()
                .matches(current -> isSuccessor(current, old)
                        && (isLate || (!files.acme() && isLongLivedFromSameCa(old, current))));
        return isReplacedByNode || isReplacedByServed;
    }

    private static boolean isSuccessor(Certificate current, Certificate old) {
        boolean hasSameSubject = !old.subject().isEmpty() && old.subject().equals(current.subject());
        boolean hasSameNames = !old.names().isEmpty() && Set.copyOf(old.names()).equals(Set.copyOf(current.names()));
        boolean isNewer =
                old.notBefore().isBefore(current.notBefore()) || old.notAfter().isBefore(current.notAfter());
        return (hasSameSubject || hasSameNames) && isNewer;
    }

    private static boolean isLongLivedFromSameCa(Certificate old, Certificate current) {
        return old.lifetime().toDays() > ACME_LIFETIME_DAYS && old.issuer().equals(current.issuer());
    }

    String advice() {
        String copy = "if %s has its own certificate and key files, update them".formatted(program);
        // A published port belongs to Docker's own service, which does not serve the certificate.
        return unit.equals("-") || program.equals("docker-proxy")
                ? copy + "; then reload the program on port " + port
                : copy + "; then: systemctl reload-or-restart " + Shell.word(unit);
    }
}
