package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.certificate.CertificateText.day;
import static holdfast.checks.certificate.CertificateText.reloading;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.AutomaticRenewal;
import holdfast.model.proxmox.CertificateKeys;
import holdfast.model.proxmox.CertificateKeys.State;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.model.proxmox.Reissue;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
        },
        headlines = {
            @Headline(subject = "unusable", text = "A certificate cannot be used"),
            @Headline(subject = "key-unusable", text = "A certificate has no matching private key"),
            @Headline(subject = "expired", text = "A certificate has expired"),
            @Headline(subject = "expires-soon", text = "A certificate expires soon")
        })
public final class Expiry implements Check.OfNode<NodeCertificates> {

    private static final String NODE = "pve-ssl.pem";
    private static final String CUSTOM = "pveproxy-ssl.pem";
    private static final String AUTHORITY = "pve-root-ca.pem";

    /** One certificate file, or a CA in its chain. It is unusable if its life is unknown. */
    private record CertificateFile(String file, Reading<CertificateLife> life) {

        Instant notAfter() {
            return life.map(known -> known.certificate().notAfter()).orElse(Instant.EPOCH);
        }

        boolean fails() {
            return life.map(CertificateLife::fails).orElse(true);
        }

        boolean isUrgent() {
            return life.map(CertificateLife::isUrgent).orElse(true);
        }

        FaultMessage fault() {
            return switch (life) {
                case Reading.Unknown(var why) ->
                    new FaultMessage(id("unusable"), "%s cannot be used: %s".formatted(file, why));
                case Reading.Known(var known) ->
                    known.state() == CertificateLife.State.EXPIRED ? expired(known) : expiresSoon(known);
            };
        }

        private FaultId id(String kind) {
            return FaultId.of(kind, file, notAfter());
        }

        private FaultMessage expired(CertificateLife known) {
            String days = Plural.count(-daysLeft(known) - 1, "day");
            return new FaultMessage(id("expired"), "%s expired %s ago, on %s".formatted(file, days, day(notAfter())));
        }

        private FaultMessage expiresSoon(CertificateLife known) {
            FaultId id = id("expires-soon").qualified(isUrgent() ? Waiver.URGENT : "");
            return new FaultMessage(
                    id, "%s expires in %s, on %s%s".formatted(file, left(known), day(notAfter()), cause(known)));
        }

        String describeExpiry() {
            return file + " " + notAfter().atOffset(ZoneOffset.UTC).toLocalDate();
        }
    }

    @Override
    public Probe<NodeCertificates> probe(Policy policy) {
        return NodeCertificates.PROBE;
    }

    @Override
    public Verdict evaluate(NodeCertificates facts, Policy policy) {
        List<CertificateFile> certificateFiles = certificateFiles(facts, policy);

        List<CertificateFile> byExpiry = certificateFiles.stream()
                .sorted(Comparator.comparing(CertificateFile::notAfter))
                .toList();
        List<CertificateFile> failing =
                byExpiry.stream().filter(CertificateFile::fails).toList();
        List<CertificateKeys.Key> wrongKeys = wrongKeys(facts);
        if (failing.isEmpty() && wrongKeys.isEmpty()) {
            return passed(facts, certificateFiles, byExpiry.getFirst());
        }
        int failDays = policy.get(PolicyKeys.CERTIFICATES_FAIL_DAYS);
        int warnDays = policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS);
        Verdict.Fail failure = failure(failing, wrongKeys, facts)
                .comparedOn("limit-days", failDays + " " + warnDays)
                .expected(expected(failing, policy))
                .evidence(certificateFiles.stream().map(Expiry::describe).toList())
                .alsoEvidence(authorityNote(facts).map("pve-root-ca.pem: "::concat).stream()
                        .toList());
        boolean isUrgent = !wrongKeys.isEmpty() || failing.stream().anyMatch(CertificateFile::isUrgent);
        return isUrgent ? failure : failure.severity(Severity.LOW);
    }

    /** A fault is marked as fixable if it would have a fix on its own. */
    private static Verdict.Fail failure(
            List<CertificateFile> failing, List<CertificateKeys.Key> wrongKeys, NodeCertificates facts) {
        List<FaultMessage> faults = new ArrayList<>();
        Map<FaultId, Remedy> remedies = new HashMap<>();
        for (CertificateKeys.Key key : wrongKeys) {
            FaultId id = FaultId.of("key-unusable", key.certificate());
            faults.add(new FaultMessage(id, key.fault().orElseThrow()));
            remedies.put(id, remedy(List.of(), List.of(key), facts));
        }
        for (CertificateFile file : failing) {
            FaultMessage fault = file.fault();
            faults.add(fault);
            remedies.put(fault.id(), remedy(List.of(file), List.of(), facts));
        }
        return Faults.of(faults.stream(), id -> remedies.get(id) instanceof Remedy.Steps)
                .remedy(remedy(failing, wrongKeys, facts));
    }

    /** Applies the policy's limits and Proxmox VE's renewal rules to each kind of certificate. */
    private record LifeRules(NodeCertificates facts, Policy policy) {

        /** Proxmox VE renews only certificates that the cluster CA has signed. */
        CertificateLife ofNode(Certificate node) {
            if (!facts.files().authority().matches(authority -> node.issuer().equals(authority.subject()))) {
                return scaled(node, Optional.empty());
            }
            return unscaled(node, Optional.of(facts.rules().then(rules -> rules.ofNode(node))));
        }

        CertificateLife ofCustom(Certificate custom) {
            if (!facts.files().acme()) {
                return scaled(custom, Optional.empty());
            }
            return scaled(custom, Optional.of(facts.rules().then(rules -> rules.ofAcme(custom))));
        }

        CertificateLife ofAuthority(Certificate authority) {
            return unscaled(authority, facts.rules().toOptional().flatMap(rules -> rules.ofAuthority(authority)));
        }

        CertificateLife ofIssuer(Certificate issuer) {
            return unscaled(issuer, Optional.empty());
        }

        private CertificateLife scaled(Certificate certificate, Optional<Reading<AutomaticRenewal>> renewal) {
            ExpiryLimits limits = ExpiryLimits.scaled(policy, certificate.lifetime());
            return new CertificateLife(
                    certificate, limits, ExpiryLimits.of(policy).warn(), renewal, facts.now());
        }

        /** For the CAs and a certificate from the cluster CA, which no ACME client renews. */
        private CertificateLife unscaled(Certificate certificate, Optional<Reading<AutomaticRenewal>> renewal) {
            ExpiryLimits limits = ExpiryLimits.of(policy);
            return new CertificateLife(certificate, limits, limits.warn(), renewal, facts.now());
        }
    }

    private static List<CertificateFile> certificateFiles(NodeCertificates facts, Policy policy) {
        Certificates files = facts.files();
        LifeRules rules = new LifeRules(facts, policy);
        List<CertificateFile> all = new ArrayList<>();
        all.add(new CertificateFile(NODE, files.node().map(rules::ofNode)));
        // pveproxy ignores a custom certificate without its key, which certificate.served reports.
        if (files.custom().isPresent() && files.customKey()) {
            all.add(new CertificateFile(CUSTOM, files.custom().get().map(rules::ofCustom)));
        }
        all.add(new CertificateFile(AUTHORITY, files.authority().map(rules::ofAuthority)));
        Optional<Certificate> limiting = files.chain()
                .trusting(policy.get(PolicyKeys.CERTIFICATES_CA_FILE).authorities())
                .limitingIssuer()
                .filter(issuer -> !files.authority().matches(issuer::equals));
        if (limiting.isPresent()) {
            Certificate issuer = limiting.get();
            String name = "%s: CA %s (signed by %s)".formatted(files.servedFile(), issuer.subject(), issuer.issuer());
            all.add(new CertificateFile(name, Reading.known(rules.ofIssuer(issuer))));
        }
        return all;
    }

    private static String expected(List<CertificateFile> failing, Policy policy) {
        ExpiryLimits limits = failing.stream()
                .flatMap(one -> one.life().stream())
                .map(CertificateLife::limits)
                .findFirst()
                .orElse(ExpiryLimits.of(policy));
        return "readable certificates with matching keys and more than %s left (a warning below %s)"
                .formatted(RenewalTimerAdvice.describe(limits.fail()), RenewalTimerAdvice.describe(limits.warn()));
    }

    private static String cause(CertificateLife life) {
        if (life.knownRenewal().isEmpty()) {
            return "";
        }
        AutomaticRenewal renewal = life.knownRenewal().get();
        if (renewal.schedule().isEmpty()) {
            return ": pve-daily-update.timer, which renews it, is not active";
        }
        if (life.state() == CertificateLife.State.EXPIRES_BEFORE_NEXT_RUN) {
            return ", which can be before the next run of pve-daily-update.timer";
        }
        return renewal.window().equals(renewal.lead())
                ? ": pveupdate should have renewed it %s before expiry"
                        .formatted(RenewalTimerAdvice.describe(renewal.lead()))
                : ": pveupdate should renew it in every run";
    }

    /** An unrecognized rule matters only for an ACME certificate, which can have any lifetime, or close to an expiry. */
    private static Optional<String> unknownRenewal(NodeCertificates facts, List<CertificateFile> certificateFiles) {
        if (facts.rules() instanceof Reading.Unknown(var why)) {
            return Optional.of("could not determine when Proxmox VE renews certificates: " + why);
        }
        for (CertificateFile one : certificateFiles) {
            CertificateLife life = one.life().orThrow();
            if (life.renewal().orElse(null) instanceof Reading.Unknown(var why)
                    && (one.file().equals(CUSTOM) || life.isWithinNotice())) {
                return Optional.of("could not determine when Proxmox VE renews %s: %s".formatted(one.file(), why));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> authorityNote(NodeCertificates facts) {
        String renewal = facts.rules().matches(RenewalRules::renewsAuthority) ? "; 'pvecm updatecerts' adds it" : "";
        return facts.files().authorityNote().map(note -> note + renewal);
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
        Optional<String> unknownRenewal = unknownRenewal(facts, certificateFiles);
        if (unknownRenewal.isPresent()) {
            return new Verdict.Unknown(unknownRenewal.get());
        }
        List<String> dates =
                certificateFiles.stream().map(CertificateFile::describeExpiry).toList();
        String timeLeft = left(soonest.life().orThrow());
        Verdict.Pass pass = pass("the next certificate to expire is %s, in %s", soonest.file(), timeLeft)
                .evidence("expiry", dates, "pvenode cert info")
                .evidence("keys that match their certificates", matching, "openssl pkey -pubout");
        Verdict.Pass described = authorityNote(facts)
                .map(note -> pass.evidence(note, "/etc/pve/pve-root-ca.pem"))
                .orElse(pass);
        return certificateFiles.stream()
                .filter(one -> one.file().equals(AUTHORITY) && one.life().matches(CertificateLife::isWithinNotice))
                .findFirst()
                .map(authority -> described.noting(authorityRenewalNote(authority)))
                .orElse(described);
    }

    private static String authorityRenewalNote(CertificateFile authority) {
        return "pveupdate renews the cluster CA with its existing key; give the renewed /etc/pve/pve-root-ca.pem to its clients before "
                + day(authority.notAfter());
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

    /** Covers every failing certificate, because the check would otherwise still fail after the fix. */
    private static Remedy remedy(
            List<CertificateFile> failing, List<CertificateKeys.Key> wrongKeys, NodeCertificates facts) {
        if (wrongKeys.contains(facts.keys().authority())) {
            return Reissue.authorityKeyRefused(facts).orElseThrow();
        }
        List<String> files = new ArrayList<>();
        failing.forEach(one -> files.add(one.file()));
        // A wrong key is no reason to replace a custom certificate: the renewal is refused for it.
        if (wrongKeys.contains(facts.keys().node())) {
            files.add(NODE);
        }
        if (!List.of(NODE, CUSTOM, AUTHORITY).containsAll(files)) {
            return expiringChain(facts.files());
        }
        Remedy renewal = facts.renew(files);
        List<String> withWrongKey =
                wrongKeys.stream().map(CertificateKeys.Key::certificate).toList();
        for (CertificateFile one : failing) {
            boolean isUsable = one.life().isKnown() && !withWrongKey.contains(one.file());
            if (isUsable && renewal instanceof Remedy.Steps steps) {
                renewal = restricted(steps, one.file(), one.life().orThrow());
            }
        }
        return renewal;
    }

    private static Remedy expiringChain(Certificates files) {
        Advice renew = files.acme()
                ? reloading("order a new certificate", "pvenode acme cert renew --force 1")
                : reloading(
                        "replace that CA's certificate in the chain with a renewed one, then",
                        "pvenode cert set FULLCHAIN.pem KEY.pem --force 1 --restart 1");
        return Remedy.refused(
                "only the issuing CA can provide a chain that stays valid",
                renew,
                "if it is a cross-signature that clients do not need, remove it, or name their root CA in certificates.ca_file");
    }

    /** A usable certificate is replaced only if it is due, and if its successor passes. */
    private static Remedy restricted(Remedy.Steps renewal, String file, CertificateLife life) {
        boolean isExpired = life.state() == CertificateLife.State.EXPIRED;
        if (!isExpired && life.renewal().orElse(null) instanceof Reading.Unknown(var why)) {
            return Remedy.refused("could not determine whether %s is due for renewal: %s".formatted(file, why))
                    .advising(renewal.advice());
        }
        if (life.knownRenewal().isEmpty()) {
            return renewal;
        }
        AutomaticRenewal automatic = life.knownRenewal().get();
        // The node certificate gets a new lifetime, whatever the current one has.
        boolean successorFails = file.equals(CUSTOM) && life.stateAfterRenewal() != CertificateLife.State.VALID;
        if (automatic.isDue(life.now()) && !successorFails) {
            return renewal;
        }
        Remedy.Refused rest = automatic.schedule().isPresent()
                ? RenewalTimerAdvice.of(automatic)
                : Remedy.refused(
                        "while the timer is stopped, a renewed certificate would be reported too",
                        Advice.holdfast("start the timer", "fix --checks certificate.renewal"));
        return isExpired ? renewal.leaving(rest) : rest;
    }

    private static String describe(CertificateFile one) {
        return switch (one.life()) {
            case Reading.Known(var life) ->
                "%s: valid until %s, %s left".formatted(one.file(), day(one.notAfter()), left(life));
            case Reading.Unknown(var why) -> "%s: %s".formatted(one.file(), why);
        };
    }

    private static long daysLeft(CertificateLife life) {
        return life.certificate().daysLeft(life.now());
    }

    private static String left(CertificateLife life) {
        return daysLeft(life) == 0 ? RenewalTimerAdvice.describe(life.left()) : Plural.count(daysLeft(life), "day");
    }
}
