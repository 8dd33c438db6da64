package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.checks.certificate.CertificateText.reloading;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.CaFile;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.model.proxmox.NodeNames;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the certificate on port 8006 covers the node's names, and is served with the chain that a client needs to
 * trust it.
 */
@CheckInfo(
        id = "certificate.names",
        title = "The API certificate covers the node's host names",
        problem = "The API certificate has a host name mismatch or an incomplete chain",
        severity = Severity.MEDIUM,
        tags = {"tls", "api"},
        references = {
            "RFC 6125: names in certificates",
            "RFC 8446 4.4.2: a server sends its certificate with the certificate chain",
            "pve-cluster PVE/Cluster/Setup.pm: the names in a node's certificate"
        },
        headlines = {
            @Headline(subject = "staging-ca", text = "The API certificate is from a staging CA"),
            @Headline(subject = "missing-name|no-names", text = "The API certificate is not valid for the node's name"),
            @Headline(subject = "issuer-missing", text = "The API certificate has no chain to a trusted CA"),
            @Headline(subject = "chain-invalid", text = "The API certificate's chain is invalid")
        })
public final class CertificateNames implements Check.OfNode<CertificateNames.Facts> {

    record Facts(NodeCertificates disk, ApiEndpoint endpoint) {

        Certificates files() {
            return disk.files();
        }

        Instant now() {
            return disk.now();
        }

        Certificate served() {
            return endpoint.chain().getFirst();
        }

        /** Whether the cluster CA issued the served certificate. If so, its contents and how to renew it are known. */
        boolean isIssuedByClusterCa() {
            return files().authority().matches(authority -> authority.subject().equals(served().issuer()));
        }
    }

    /** The names that the certificate lacks, and whether its chain lacks an issuer. At least one of both applies. */
    private record Mismatch(List<String> missing, boolean isChainIncomplete) {

        String text(Facts facts, int port) {
            String names = "the certificate on port %d is not valid for %s".formatted(port, list(missing));
            if (!isChainIncomplete) {
                return names;
            }
            String chain =
                    "its issuer %s does not chain to a root CA that this node trusts, so an intermediate certificate may be missing"
                            .formatted(facts.served().issuer());
            return missing.isEmpty()
                    ? "the certificate on port %d cannot be verified: %s".formatted(port, chain)
                    : names + "; " + chain;
        }

        String expected() {
            return missing.isEmpty()
                    ? "a certificate chain up to a CA that clients trust"
                    : "a certificate for " + list(missing);
        }

        String actual(Facts facts) {
            return missing.isEmpty()
                    ? facts.endpoint().chain().size() + " in the served chain"
                    : describe(facts.served());
        }

        Remedy remedy(Facts facts) {
            return isChainIncomplete ? chainRemedy(facts) : namesRemedy(facts, missing);
        }
    }

    /** The maximum number of a certificate's names that a message lists. */
    private static final int MAX_LISTED = 10;

    /** The names of the test CAs of Let's Encrypt, today's and the former one. */
    private static final Pattern STAGING = Pattern.compile("(?i)\\(STAGING\\)|\\bFake LE ");

    /** The option --acme replaces its entire value, so the command repeats the domains in it. */
    private static final String USE_PRODUCTION =
            "pvenode config set --acme \"account=production$(sed -n 's/^acme:.*\\(domains=[^,]*\\).*/,\\1/p' /etc/pve/local/config)\""
                    + " && pvenode acme cert order --force 1";

    static final Advice UPLOAD = reloading(
            "upload a certificate with its full chain", "pvenode cert set FULLCHAIN.pem KEY.pem --force 1 --restart 1");

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(NodeCertificates.PROBE, ApiEndpoint.probe(policy.get(PolicyKeys.PVEPROXY_PORT)), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        if (facts.endpoint().chain().isEmpty()) {
            return unknown("port %d serves no certificate to the node itself: see pveproxy.listening", port);
        }
        Mismatch mismatch = new Mismatch(missingNames(facts, policy), isChainIncomplete(facts, policy));
        Verdict result = validity(facts, port);
        // If the cluster CA is unknown, it may be the issuer that seems to be missing.
        boolean lacksIssuer =
                mismatch.isChainIncomplete() && facts.files().authority().isKnown();
        if (lacksIssuer || !mismatch.missing().isEmpty()) {
            result = FaultId.withFurther(failure(mismatch, facts, port), result);
        }
        return isStaging(facts) ? FaultId.withFurther(staging(facts, port), result) : result;
    }

    private static List<String> missingNames(Facts facts, Policy policy) {
        Certificate served = facts.served();
        List<String> missing = new ArrayList<>(policy.get(PolicyKeys.CERTIFICATES_NAMES));
        missing.removeIf(served::isFor);
        if (facts.isIssuedByClusterCa() && facts.files().names() instanceof Reading.Known(var names)) {
            missingNodeNames(names, served)
                    .filter(name -> !missing.contains(name))
                    .forEach(missing::add);
        }
        return missing;
    }

    private static boolean isStaging(Facts facts) {
        return STAGING.matcher(facts.served().issuer()).find();
    }

    private static boolean isChainIncomplete(Facts facts, Policy policy) {
        if (!facts.endpoint().issuerMissing() || isStaging(facts) || facts.isIssuedByClusterCa()) {
            return false;
        }
        CaFile roots = policy.get(PolicyKeys.CERTIFICATES_CA_FILE);
        return !facts.endpoint().sent().leadsTo(certificate -> roots.trusts(certificate, facts.now()));
    }

    /** Adding its root to the trusted CAs would only hide the fault, so this fails even then. */
    private static Verdict staging(Facts facts, int port) {
        String issuer = facts.served().issuer();

        return fail("the certificate on port %d is from a staging CA, which clients do not trust: %s", port, issuer)
                .comparedOn("staging-ca", port)
                .expected("a certificate from a production CA")
                .actual("issuer " + issuer)
                .evidence(evidence(facts))
                .remedy(otherSource(facts, port).orElse(productionOrder(facts.files())));
    }

    private static Remedy productionOrder(Certificates files) {
        if (!files.acme()) {
            return Remedy.refused(
                    "another ACME client has ordered the certificate",
                    UPLOAD.prefixed("have that client order from the CA's production directory, then "));
        }
        return Remedy.refused(
                "a production account requires your agreement to the CA's terms of service",
                Advice.onNode(
                        "register a production account, unless the cluster has one",
                        "pvenode acme account register production MAIL --directory https://acme-v02.api.letsencrypt.org/directory"),
                reloading("then order a certificate with that account", USE_PRODUCTION));
    }

    private static Verdict validity(Facts facts, int port) {
        if (!facts.endpoint().defects().isEmpty()) {
            return invalidChain(facts, port);
        }
        if (facts.files().authority() instanceof Reading.Unknown(var why)) {
            return unknown("cannot determine whether the cluster CA issued the certificate on port %d: %s", port, why);
        }
        if (facts.files().names() instanceof Reading.Unknown(var why)) {
            return unknown("the node's names could not be read: %s", why);
        }
        List<String> names = facts.served().names();
        if (names.isEmpty() && !facts.isIssuedByClusterCa()) {
            return withoutNames(facts, port);
        }
        String client =
                "openssl s_client -connect %s:%d".formatted(facts.endpoint().host(), port);
        return pass("port %d serves a certificate for %s", port, list(names)).evidence("names", names, client);
    }

    private static Verdict invalidChain(Facts facts, int port) {
        String defects = String.join("; ", facts.endpoint().defects());
        return fail("OpenSSL rejects the certificate chain on port %d: %s", port, defects)
                .comparedOn("chain-invalid", port, facts.served().fingerprint())
                .expected("a certificate chain that is valid for a TLS server")
                .actual(defects)
                .evidence(evidence(facts))
                .advice(invalidChainAdvice(facts));
    }

    private static Verdict withoutNames(Facts facts, int port) {
        String names = nodeNames(facts.files().names().orThrow());
        Advice listNames = PolicyEntry.add(PolicyKeys.CERTIFICATES_NAMES, PolicyEntry.Placeholder.HOST)
                .step("list the host names that clients use in the policy");
        return fail("the certificate on port %d has no subject alternative names; the node's names are %s", port, names)
                .comparedOn("no-names", port)
                .comparedOn("certificate", facts.served().fingerprint())
                .severity(Severity.LOW)
                .expected("a certificate for " + names)
                .actual(describe(facts.served()))
                .evidence(evidence(facts))
                .remedy(Remedy.refused(
                        "holdfast cannot determine which host names clients use for this node", listNames, UPLOAD));
    }

    private static CharSequence invalidChainAdvice(Facts facts) {
        if (!facts.isIssuedByClusterCa()) {
            return UPLOAD.prefixed("have the issuing CA correct the certificate or its chain, then ");
        }
        return facts.disk().renew(List.of("pve-ssl.pem")) instanceof Remedy.Steps steps
                ? steps.advice().getLast().prefixed("check the node's clock, then: ")
                : CertificateText.resolveFirst("certificate.expiry");
    }

    private static Verdict failure(Mismatch mismatch, Facts facts, int port) {
        String defects = facts.endpoint().defects().stream()
                .map("; OpenSSL reports: "::concat)
                .collect(Collectors.joining());
        Verdict.Fail failure = fail("%s%s", mismatch.text(facts, port), defects)
                .comparedOn("port", port)
                .comparedOn("missing-name", mismatch.missing())
                .comparedOn("issuer-missing", mismatch.isChainIncomplete())
                .comparedOn("certificate", facts.served().fingerprint())
                .expected(mismatch.expected())
                .actual(mismatch.actual(facts))
                .evidence(evidence(facts))
                .remedy(otherSource(facts, port).orElseGet(() -> mismatch.remedy(facts)));
        // Clients may trust a root CA that the node does not.
        return mismatch.missing().isEmpty() ? failure.severity(Severity.LOW) : failure;
    }

    /** Returns the missing names among those that Proxmox VE reliably writes into the node certificate. */
    private static Stream<String> missingNodeNames(NodeNames names, Certificate served) {
        List<String> required = new ArrayList<>(List.of(names.name()));
        names.settled().stream().forEach(required::add);
        if (names.addresses().stream().noneMatch(served::isFor)) {
            names.addresses().stream().findFirst().ifPresent(required::add);
        }
        return required.stream().filter(name -> !served.isFor(name));
    }

    /** Returns a refusal if the served certificate is not the one in pveproxy's file. */
    private static Optional<Remedy> otherSource(Facts facts, int port) {
        Optional<String> otherProgram = facts.endpoint().foreign();
        if (otherProgram.isPresent()) {
            return Optional.of(Remedy.refused(
                    "port %d is in use by %s, which has its own certificate".formatted(port, otherProgram.get()),
                    CertificateText.resolveFirst("pveproxy.listening")));
        }
        String served = facts.served().fingerprint();
        boolean servesFile =
                facts.files().served().matches(disk -> disk.fingerprint().equals(served));
        if (!servesFile) {
            return Optional.of(Remedy.refused(
                    "the served certificate differs from %s, which must be fixed first"
                            .formatted(facts.files().servedFile()),
                    CertificateText.resolveFirst("certificate.served")));
        }
        return Optional.empty();
    }

    private static Remedy chainRemedy(Facts facts) {
        if (facts.files().servedFile().equals("pve-ssl.pem")) {
            return facts.disk().renew(List.of("pve-ssl.pem"));
        }
        return Remedy.refused(
                "only the issuing CA can provide the missing intermediate certificate",
                UPLOAD,
                PolicyEntry.set(PolicyKeys.CERTIFICATES_CA_FILE, PolicyEntry.Placeholder.FILE)
                        .step("if your clients trust its root CA, add that CA to the policy"));
    }

    private static Remedy namesRemedy(Facts facts, List<String> missing) {
        if (facts.isIssuedByClusterCa() && facts.files().servedFile().equals("pve-ssl.pem")) {
            if (facts.files().names().matches(names -> areIncludedByProxmox(names, missing))) {
                return facts.disk().renew(List.of("pve-ssl.pem"));
            }
            return Remedy.refused(
                    "the certificate that Proxmox VE generates can contain only the node's name, domain and address",
                    CertificateText.REGISTER_ACCOUNT,
                    CertificateText.firstOrder("then order a certificate through ACME"),
                    Advice.or(UPLOAD));
        }
        return facts.files().acme()
                ? Remedy.refused(
                        "the certificate covers the node's ACME domains, and holdfast cannot determine which other names the CA can validate",
                        "add the missing names to the node's ACME domains in the web interface, under System > Certificates",
                        reloading("then order a new certificate", "pvenode acme cert order --force 1"))
                : Remedy.refused("a certificate from an external CA must be ordered manually", UPLOAD);
    }

    private static boolean areIncludedByProxmox(NodeNames names, List<String> wanted) {
        Set<String> included = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        included.addAll(List.of(names.name(), "localhost", "127.0.0.1", "::1"));
        names.searched().stream().forEach(included::add);
        included.addAll(names.addresses());
        return included.containsAll(wanted);
    }

    private static List<String> evidence(Facts facts) {
        List<String> lines = new ArrayList<>();
        for (Certificate certificate : facts.endpoint().chain()) {
            lines.add("served: %s, issued by %s".formatted(certificate.subject(), certificate.issuer()));
        }
        lines.add("certificate names: " + list(facts.served().names()));
        facts.files().names().ifKnown(names -> lines.add("node names: " + nodeNames(names)));
        return lines;
    }

    private static String nodeNames(NodeNames names) {
        return list(Stream.concat(
                        Stream.concat(Stream.of(names.name()), names.qualified().stream()), names.addresses().stream())
                .toList());
    }

    private static String describe(Certificate served) {
        return "a certificate for " + list(served.names());
    }

    private static String list(List<String> names) {
        return names.isEmpty() ? "no name" : Plural.list(names, MAX_LISTED);
    }
}
