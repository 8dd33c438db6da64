package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.CertificateKeys;
import holdfast.model.proxmox.CertificateKeys.State;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.model.proxmox.Reissue;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that every certificate that the node uses is readable, has its key, and stays valid long enough. */
@CheckInfo(
        id = "certificate.expiry",
        title = "No API or cluster CA certificate has expired or expires soon",
        problem = "A certificate has expired, expires soon or cannot be used",
        severity = Severity.HIGH,
        tags = {"tls"},
        references = {
            "Proxmox VE Administration Guide, Certificate Management",
            "pve-manager bin/pveupdate",
            "HomeSecExplorer Proxmox Hardening Guide 2.3.2"
        })
public final class Expiry implements Check.OfNode<NodeCertificates> {

    /** pveupdate renews certificates once a day, at a random time between 1:00 and 6:00. */
    private static final Duration RENEWAL_GRACE = Duration.ofHours(36);

    private static final List<String> FILES = List.of("pve-ssl.pem", "pveproxy-ssl.pem", "pve-root-ca.pem");

    /**
     * One certificate file, or a CA in its chain.
     *
     * @param error why it is unusable; empty if it is readable
     * @param renewalDays the number of remaining days at which Proxmox VE renews it automatically; empty if it does not
     * @param overdue when its renewal becomes overdue; until then, a close expiry date is not a finding
     */
    private record CertificateFile(
            String file,
            long daysLeft,
            Instant notAfter,
            String error,
            Optional<Integer> renewalDays,
            Instant overdue) {

        static CertificateFile of(
                String file, Reading<Certificate> reading, Optional<Integer> renewalDays, Instant now) {
            return switch (reading) {
                case Reading.Known<Certificate>(var known) ->
                    new CertificateFile(
                            file,
                            known.daysLeft(now),
                            known.notAfter(),
                            "",
                            renewalDays,
                            renewalDays
                                    .map(days -> known.notAfter().minus(Duration.ofDays(days)))
                                    // A certificate with a shorter lifetime is renewed every day.
                                    .map(due -> due.isBefore(known.notBefore()) ? known.notBefore() : due)
                                    .map(due -> due.plus(RENEWAL_GRACE))
                                    .orElse(Instant.EPOCH));
                case Reading.Unknown<Certificate>(var why) ->
                    new CertificateFile(file, 0, Instant.EPOCH, why, renewalDays, Instant.EPOCH);
            };
        }

        boolean expired(Instant now) {
            return notAfter.isBefore(now);
        }

        FaultMessage fault(Instant now, int failDays) {
            if (!error.isEmpty()) {
                return new FaultMessage(
                        FaultId.of("unusable", file, notAfter), "%s cannot be used: %s".formatted(file, error));
            }
            return expired(now)
                    ? new FaultMessage(
                            FaultId.of("expired", file, notAfter),
                            "%s expired %s ago, on %s"
                                    .formatted(file, Plural.count(-daysLeft - 1, "day"), day(notAfter)))
                    : new FaultMessage(
                            FaultId.of("expires-soon", file, notAfter)
                                    .qualified(daysLeft < failDays ? Waiver.URGENT : ""),
                            "%s expires in %s, on %s%s"
                                    .formatted(
                                            file,
                                            Plural.count(daysLeft, "day"),
                                            day(notAfter),
                                            renewalDays
                                                    .map(
                                                            ": pveupdate should have renewed it %d days before expiry"
                                                                    ::formatted)
                                                    .orElse("")));
        }

        boolean fails(Instant now, int days) {
            return !error.isEmpty() || expired(now) || (daysLeft < days && now.isAfter(overdue));
        }
    }

    @Override
    public Probe<NodeCertificates> probe(Policy policy) {
        return NodeCertificates.PROBE;
    }

    @Override
    public Verdict evaluate(NodeCertificates facts, Policy policy) {
        Certificates certificates = facts.files();
        Instant now = facts.now();
        List<CertificateFile> certificateFiles = new ArrayList<>();
        certificateFiles.add(CertificateFile.of("pve-ssl.pem", certificates.node(), renewedBelow(certificates), now));
        // pveproxy ignores a custom certificate without its key, which certificate.served reports.
        certificates
                .custom()
                .filter(custom -> certificates.customKey())
                .map(custom -> CertificateFile.of(
                        "pveproxy-ssl.pem",
                        custom,
                        certificates.acme() ? Optional.of(Reissue.ACME_DAYS) : Optional.empty(),
                        now))
                .ifPresent(certificateFiles::add);
        certificateFiles.add(CertificateFile.of("pve-root-ca.pem", certificates.authority(), Optional.empty(), now));
        certificates
                .chain()
                .trusting(policy.get(PolicyKeys.CERTIFICATES_CA_FILE).authorities())
                .limitingIssuer()
                .filter(issuer -> !certificates.authority().matches(issuer::equals))
                .ifPresent(issuer -> certificateFiles.add(CertificateFile.of(
                        "%s: CA %s (signed by %s)"
                                .formatted(certificates.servedFile(), issuer.subject(), issuer.issuer()),
                        Reading.known(issuer),
                        Optional.empty(),
                        now)));
        List<String> evidence = certificateFiles.stream().map(Expiry::describe).toList();
        int failDays = policy.get(PolicyKeys.CERTIFICATES_FAIL_DAYS);
        int warnDays = policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS);
        List<CertificateFile> byExpiry = certificateFiles.stream()
                .sorted(Comparator.comparing(CertificateFile::notAfter))
                .toList();
        List<CertificateFile> failing = byExpiry.stream()
                .filter(one -> one.fails(now, Math.max(failDays, warnDays)))
                .toList();
        List<CertificateKeys.Key> wrongKeys = wrongKeys(facts);
        if (!failing.isEmpty() || !wrongKeys.isEmpty()) {
            List<FaultMessage> faults = new ArrayList<>();
            Map<FaultId, Remedy> remedies = new HashMap<>();
            for (CertificateKeys.Key key : wrongKeys) {
                FaultId id = FaultId.of("key-unusable", key.certificate());
                faults.add(new FaultMessage(id, key.fault().orElseThrow()));
                remedies.put(id, remedy(List.of(), List.of(key), facts));
            }
            for (CertificateFile one : failing) {
                FaultMessage fault = one.fault(now, failDays);
                faults.add(fault);
                remedies.put(fault.id(), remedy(List.of(one), List.of(), facts));
            }
            Verdict.Fail fail = Faults.of(faults.stream(), id -> remedies.get(id) instanceof Remedy.Steps)
                    .expected("readable certificates with matching keys and more than %s left (a warning below %d)"
                            .formatted(Plural.count(failDays, "day"), warnDays))
                    .evidence(evidence)
                    .alsoEvidence(certificates.authorityNote().map("pve-root-ca.pem: "::concat).stream()
                            .toList())
                    .remedy(remedy(failing, wrongKeys, facts));
            fail = FaultId.addTo(fail, Stream.of(FaultId.of("limit-days", failDays, warnDays)));
            boolean isUrgent = !wrongKeys.isEmpty()
                    || failing.getFirst().expired(now)
                    || failing.getFirst().daysLeft() < failDays;
            return isUrgent ? fail : fail.severity(Severity.LOW);
        }
        return passed(facts, certificateFiles, byExpiry.getFirst());
    }

    private static Verdict passed(
            NodeCertificates facts, List<CertificateFile> certificateFiles, CertificateFile soonest) {
        List<String> matching = new ArrayList<>();
        for (CertificateKeys.Key key : facts.keys().all()) {
            if (key.unread().isPresent()) {
                return new Verdict.Unknown(key.unread().get());
            }
            if (key.is(State.MATCHES)) {
                matching.add(key.name());
            }
        }
        Verdict.Pass pass = pass(
                        "the next certificate to expire is %s, in %s",
                        soonest.file(), Plural.count(soonest.daysLeft(), "day"))
                .evidence(
                        "expiry",
                        certificateFiles.stream()
                                .map(one -> one.file() + " "
                                        + one.notAfter()
                                                .atOffset(ZoneOffset.UTC)
                                                .toLocalDate())
                                .toList(),
                        "pvenode cert info")
                .evidence("keys that match their certificates", matching, "openssl pkey -pubout");
        return facts.files()
                .authorityNote()
                .map(note -> pass.evidence(note, "/etc/pve/pve-root-ca.pem"))
                .orElse(pass);
    }

    /** Omits the key of an unusable certificate, which is a fault of its own. */
    private static List<CertificateKeys.Key> wrongKeys(NodeCertificates facts) {
        List<CertificateKeys.Key> keys = new ArrayList<>();
        if (facts.files().node().isKnown()) {
            keys.add(facts.keys().node());
        }
        if (facts.files().custom().filter(Reading::isKnown).isPresent()) {
            keys.add(facts.keys().custom());
        }
        if (facts.files().authority().isKnown()) {
            keys.add(facts.keys().authority());
        }
        keys.removeIf(key -> key.fault().isEmpty());
        return keys;
    }

    /** Proxmox VE renews only certificates that the cluster CA has signed. */
    private static Optional<Integer> renewedBelow(Certificates certificates) {
        return certificates.node() instanceof Reading.Known<Certificate>(var node)
                        && certificates
                                .authority()
                                .matches(authority -> node.issuer().equals(authority.subject()))
                ? Optional.of(Reissue.NODE_DAYS)
                : Optional.empty();
    }

    /** Covers every failing certificate, because the check would otherwise still fail after the fix. */
    private static Remedy remedy(
            List<CertificateFile> failing, List<CertificateKeys.Key> wrongKeys, NodeCertificates facts) {
        if (wrongKeys.contains(facts.keys().authority())) {
            return Reissue.authorityKeyRefused(facts.keys()).orElseThrow();
        }
        List<String> files = new ArrayList<>();
        failing.forEach(one -> files.add(one.file()));
        // A wrong key is no reason to replace a custom certificate: the renewal is refused for it.
        if (wrongKeys.contains(facts.keys().node())) {
            files.add("pve-ssl.pem");
        }
        if (!FILES.containsAll(files)) {
            return Remedy.refused(
                    "only the issuing CA can provide a chain that stays valid",
                    facts.files().acme()
                            ? Advice.onNode("order a new certificate", "pvenode acme cert renew --force 1")
                                    .loading(Service.PVEPROXY.reload())
                            : Advice.onNode(
                                            "replace that CA's certificate in the chain with a renewed one, then",
                                            "pvenode cert set FULLCHAIN.pem KEY.pem --force 1 --restart 1")
                                    .loading(Service.PVEPROXY.reload()),
                    "if it is a cross-signature that clients do not need, remove it, or name their root CA in certificates.ca_file");
        }
        return facts.renew(files);
    }

    private static String describe(CertificateFile one) {
        return one.error().isEmpty()
                ? "%s: valid until %s, %s left"
                        .formatted(one.file(), day(one.notAfter()), Plural.count(one.daysLeft(), "day"))
                : "%s: %s".formatted(one.file(), one.error());
    }

    private static String day(Instant instant) {
        return instant.toString().substring(0, 10);
    }
}
