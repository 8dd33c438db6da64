package holdfast.model.proxmox;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A server's certificates, from which a client builds a path to a root CA.
 *
 * @param certificates the server's own certificate, followed by any others in any order
 * @param roots trusted root CAs
 */
public record CertificateChain(List<X509Certificate> certificates, List<X509Certificate> roots) {

    private static final Comparator<X509Certificate> EXPIRY =
            Comparator.comparing(certificate -> certificate.getNotAfter().toInstant());

    /** Parses two PEM texts. Only root CAs count in the node's store: an intermediate CA there does not help its clients. */
    public static CertificateChain parse(String certificates, String store) {
        return new CertificateChain(
                Certificates.chain(certificates),
                Certificates.chain(store).stream()
                        .filter(root -> root.getSubjectX500Principal().equals(root.getIssuerX500Principal()))
                        .toList());
    }

    public CertificateChain trusting(List<X509Certificate> more) {
        return new CertificateChain(
                certificates, Stream.concat(roots.stream(), more.stream()).toList());
    }

    /** Whether any path has such a certificate. */
    public boolean leadsTo(Predicate<X509Certificate> goal) {
        return firstToExpire(goal).isPresent();
    }

    /**
     * Returns the CA whose expiry leaves no valid path; empty if the server's own certificate expires first. If no path
     * leads to a trusted root, clients are assumed to trust the end of each path.
     */
    public Optional<Certificates.Certificate> limitingIssuer() {
        return firstToExpire(roots::contains)
                .or(() -> firstToExpire(
                        one -> isIssuer(one, one) || issuers(one).findAny().isEmpty()))
                .filter(one -> !one.equals(certificates.getFirst()))
                .flatMap(one -> Certificates.parse(List.of(one)).stream().findFirst());
    }

    /** Visits the issuers with the latest expiry first, so one that expires earlier is visited only if it is needed. */
    private Optional<X509Certificate> firstToExpire(Predicate<X509Certificate> goal) {
        Set<X509Certificate> visited = new LinkedHashSet<>();
        Queue<X509Certificate> next = new PriorityQueue<>(EXPIRY.reversed());
        certificates.stream().limit(1).forEach(next::add);
        while (!next.isEmpty()) {
            X509Certificate one = next.remove();
            if (visited.add(one)) {
                if (goal.test(one)) {
                    return visited.stream().min(EXPIRY);
                }
                issuers(one).forEach(next::add);
            }
        }
        return Optional.empty();
    }

    private Stream<X509Certificate> issuers(X509Certificate certificate) {
        return Stream.concat(certificates.stream(), roots.stream()).filter(issuer -> isIssuer(issuer, certificate));
    }

    private static boolean isIssuer(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
