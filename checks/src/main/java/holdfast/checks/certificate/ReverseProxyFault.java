package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateText.day;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Plural;
import holdfast.model.policy.CaFile;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A certificate that another program on the node should no longer serve. */
sealed interface ReverseProxyFault {

    FaultId id();

    String text();

    String advice();

    static List<ReverseProxyFault> find(ReverseProxy proxy, Certificates files, CaFile roots, Instant now) {
        List<ReverseProxyFault> faults = new ArrayList<>();
        Optional<Certificate> outdated = proxy.outdated(files, now);
        outdated.ifPresent(certificate -> faults.add(new NotReloaded(proxy, certificate, now)));
        proxy.expiredIssuer(roots, now)
                .filter(issuer -> !outdated.equals(Optional.of(issuer)))
                .ifPresent(issuer -> faults.add(new ExpiredIssuer(proxy, issuer)));
        return faults;
    }

    /** The certificate has expired, or the node has a newer one. */
    record NotReloaded(ReverseProxy proxy, Certificate certificate, Instant now) implements ReverseProxyFault {
        @Override
        public FaultId id() {
            return FaultId.of("proxy-not-reloaded", proxy.program(), proxy.port(), certificate.fingerprint());
        }

        @Override
        public String text() {
            return "%s on port %s serves %s".formatted(proxy.program(), proxy.port(), describeCertificate());
        }

        private String describeCertificate() {
            String expiry = day(certificate.notAfter());
            if (!certificate.notAfter().isBefore(now)) {
                return "an earlier certificate of this node, valid until " + expiry;
            }
            String names = certificate.names().isEmpty() ? certificate.subject() : Plural.list(certificate.names(), 3);
            return "a certificate for %s that expired on %s".formatted(names, expiry);
        }

        @Override
        public String advice() {
            return proxy.advice();
        }
    }

    record ExpiredIssuer(ReverseProxy proxy, Certificate issuer) implements ReverseProxyFault {
        @Override
        public FaultId id() {
            return FaultId.of("proxy-ca-expired", proxy.program(), proxy.port(), issuer.fingerprint());
        }

        @Override
        public String text() {
            return "%s on port %s serves a chain whose CA %s (signed by %s) expired on %s"
                    .formatted(
                            proxy.program(), proxy.port(), issuer.subject(), issuer.issuer(), day(issuer.notAfter()));
        }

        @Override
        public String advice() {
            return "get a renewed chain from the issuing CA; " + proxy.advice();
        }
    }
}
