package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.checks.certificate.CertificateText.day;
import static holdfast.checks.certificate.CertificateText.reloading;

import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.List;

/** A reason why the certificate on the API port fails {@link Served}. */
sealed interface ServedFault {

    Verdict.Fail failure(Served.Facts facts, Policy policy);

    /** There is no fix, because a reload would discard a custom certificate that pveproxy still has in memory. */
    record CustomKeyMissing() implements ServedFault {
        @Override
        public Verdict.Fail failure(Served.Facts facts, Policy policy) {
            return fail("pveproxy-ssl.pem has no key, so pveproxy uses pve-ssl.pem instead from its next start or reload")
                    .comparedOn("custom-key-missing")
                    .expected("pveproxy-ssl.key beside pveproxy-ssl.pem")
                    .actual("pveproxy-ssl.key does not exist")
                    .evidence(List.of("/etc/pve/local/pveproxy-ssl.key does not exist"))
                    .remedy(remedy());
        }

        private static Remedy remedy() {
            return Remedy.refused(
                    "holdfast does not have the key of the custom certificate",
                    upload("install the certificate again, with its key"),
                    Advice.or(reloading("if you no longer need the certificate, remove it", "pvenode cert delete 1")));
        }
    }

    record FileUnusable(int port, String file, String why) implements ServedFault {
        @Override
        public Verdict.Fail failure(Served.Facts facts, Policy policy) {
            Certificate served = facts.served();
            return fail("port %d serves a certificate that is not in %s: %s", port, file, why)
                    .comparedOn("file-unusable", file)
                    .comparedOn("served", port, served.fingerprint())
                    .expected("the certificate in " + file)
                    .actual(served.subject())
                    .evidence(List.of(evidence("served", served)))
                    .remedy(ServedFix.repair(facts, policy));
        }
    }

    record OtherProgram(int port, String program, Certificate disk) implements ServedFault {
        @Override
        public Verdict.Fail failure(Served.Facts facts, Policy policy) {
            Verdict.Fail failure = fail(
                    "port %d serves the certificate of %s, which is listening on that port instead of pveproxy",
                    port, program);
            return withBothCertificates(failure, facts, port, disk)
                    .comparedOn("other-program", program)
                    .remedy(Remedy.refused(
                            "another program uses the port, so reloading pveproxy would have no effect",
                            CertificateText.resolveFirst("pveproxy.listening")));
        }
    }

    record NotReloaded(int port, String file, Certificate disk) implements ServedFault {
        @Override
        public Verdict.Fail failure(Served.Facts facts, Policy policy) {
            Verdict.Fail failure =
                    fail("port %d serves an older certificate than %s: pveproxy was not reloaded", port, file);
            return withBothCertificates(failure, facts, port, disk)
                    .comparedOn("not-reloaded")
                    .remedy(ServedFix.reload(facts, policy));
        }
    }

    record ChainNotReloaded(int port, String file, Certificate disk) implements ServedFault {
        @Override
        public Verdict.Fail failure(Served.Facts facts, Policy policy) {
            List<Certificate> chain = facts.endpoint().chain();
            return fail("port %d serves an older certificate chain than %s: pveproxy was not reloaded", port, file)
                    .comparedOn("chain-not-reloaded", file, disk.fingerprint())
                    .expected("all certificates of " + file)
                    .actual(chain.size() + " in the served chain")
                    .evidence(chain.stream()
                            .map(certificate -> evidence("served", certificate))
                            .toList())
                    .remedy(ServedFix.reload(facts, policy));
        }
    }

    record UntrustedIssuer(int port, String issuer) implements ServedFault {
        @Override
        public Verdict.Fail failure(Served.Facts facts, Policy policy) {
            return fail("port %d serves a certificate that is self-signed or issued by the cluster CA", port)
                    .comparedOn("untrusted-issuer", issuer)
                    .comparedOn("served", port, facts.served().fingerprint())
                    .expected("a certificate from a CA that browsers and API clients trust")
                    .actual("issuer " + issuer)
                    .evidence(List.of(evidence("served", facts.served())))
                    .remedy(remedy());
        }

        private static Remedy remedy() {
            return Remedy.refused(
                    "a certificate from an external CA requires a host name, account or file that holdfast does not have",
                    CertificateText.REGISTER_ACCOUNT,
                    CertificateText.firstOrder("then order a certificate"),
                    Advice.or(upload("upload your own")));
        }
    }

    private static Verdict.Fail withBothCertificates(
            Verdict.Fail failure, Served.Facts facts, int port, Certificate disk) {
        Certificate served = facts.served();
        String file = facts.files().servedFile();
        return failure.comparedOn("served", port, served.fingerprint())
                .comparedOn("on-disk", file, disk.fingerprint())
                .expected(disk.fingerprint())
                .actual(served.fingerprint())
                .evidence(List.of(evidence("served", served), evidence(file, disk)));
    }

    private static String evidence(String place, Certificate certificate) {
        return "%s: %s, valid until %s, SHA-256 %s"
                .formatted(place, certificate.subject(), day(certificate.notAfter()), certificate.fingerprint());
    }

    private static Advice upload(String instruction) {
        return reloading(instruction, "pvenode cert set CERT.pem KEY.pem --force 1 --restart 1");
    }
}
