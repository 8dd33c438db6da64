package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.CaFile;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.CertificateKeys;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that port 8006 serves the certificate on disk, and that its CA is of the kind that the policy requires. */
@CheckInfo(
        id = "certificate.served",
        title = "The web interface serves the certificate that is on disk",
        problem = "The web interface serves the wrong certificate",
        severity = Severity.MEDIUM,
        tags = {"tls", "api"},
        references = {
            "pve-manager PVE/Service/pveproxy.pm: pveproxy-ssl.pem is used if its key also exists",
            "Proxmox VE Administration Guide, Certificate Management"
        },
        headlines = {
            @Headline(
                    subject = "key-unusable|custom-key-missing",
                    text = "The API certificate has no matching private key"),
            @Headline(
                    subject = "(?:chain-|proxy-)?not-reloaded|file-unusable|other-program|proxy-ca-expired",
                    text = "The web interface serves the wrong certificate"),
            @Headline(subject = "untrusted-issuer", text = "The web interface has no certificate from a trusted CA"),
            @Headline(subject = "served|on-disk")
        })
public final class Served implements Check.OfNode<Served.Facts> {

    record Facts(NodeCertificates disk, ApiEndpoint endpoint, Reading<List<ReverseProxy>> proxies) {

        Certificates files() {
            return disk.files();
        }

        Certificate served() {
            return endpoint.chain().getFirst();
        }

        Instant now() {
            return disk.now();
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(NodeCertificates.PROBE, ApiEndpoint.probe(policy.get(PolicyKeys.PVEPROXY_PORT)), Map::entry),
                Probe.attempt(ReverseProxy.PROBE),
                (api, proxies) -> new Facts(api.getKey(), api.getValue(), proxies));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict api = evaluateFixed(facts, policy);
        String mark = api instanceof Verdict.Fail ? " [manual fix]" : "";
        CaFile roots = policy.get(PolicyKeys.CERTIFICATES_CA_FILE);
        Faults faults = new Faults();
        for (ReverseProxy proxy : facts.proxies().orElse(List.of())) {
            for (ReverseProxyFault fault : ReverseProxyFault.find(proxy, facts.files(), roots, facts.now())) {
                faults.add(fault.id(), fault.text() + mark, fault.advice());
            }
        }
        if (faults.failure("the node's current certificate on every port").orElse(null)
                instanceof Verdict.Fail proxies) {
            return api instanceof Verdict.Fail own ? Faults.merged(List.of(own, proxies)) : proxies;
        }
        Optional<String> unread = whyUnread(facts.proxies());
        if (api instanceof Verdict.Pass && unread.isPresent()) {
            return unknown("the certificates of reverse proxies could not be read: %s", unread.get());
        }
        return withUnusedRenewal(api, facts.files());
    }

    private static Optional<String> whyUnread(Reading<List<ReverseProxy>> proxies) {
        return switch (proxies) {
            case Reading.Unknown(var why) -> Optional.of(why);
            case Reading.Known(var all) ->
                all.stream().flatMap(proxy -> proxy.unread(all).stream()).findFirst();
        };
    }

    /** Scripts that renew a certificate sometimes write it to pve-ssl.pem, over which a custom certificate takes precedence. */
    private static Verdict withUnusedRenewal(Verdict result, Certificates files) {
        return hasUnusedRenewal(files) && result instanceof Verdict.Pass pass
                ? pass.noting(
                        "pve-ssl.pem has a newer certificate from another CA, which is not served, because pveproxy-ssl.pem takes precedence; make the renewal install it with: pvenode cert set CERT.pem KEY.pem --force 1 --restart 1")
                : result;
    }

    private static boolean hasUnusedRenewal(Certificates files) {
        Optional<Certificate> custom = files.custom().flatMap(Reading::toOptional);
        boolean servesCustom = custom.isPresent() && files.customKey();
        if (!servesCustom || !files.authority().isKnown()) {
            return false;
        }
        Instant customExpiry = custom.get().notAfter();
        return files.node()
                .matches(node -> !isSelfIssued(files, node) && node.notAfter().isAfter(customExpiry));
    }

    /** The fix reloads only pveproxy. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        boolean lacksCustomKey =
                facts.files().custom().isPresent() && !facts.files().customKey();
        boolean isServing = !facts.endpoint().chain().isEmpty();
        Verdict result = lacksCustomKey && isServing
                ? new ServedFault.CustomKeyMissing().failure(facts, policy)
                : compare(facts, policy);
        CertificateKeys.Key key = facts.disk().keys().served();
        boolean isListening = !facts.endpoint().listeners().isEmpty();
        if (key.fault().isPresent() && facts.files().served().isKnown() && isListening) {
            return withUnusableKey(result, key, ServedFix.repair(facts, policy));
        }
        return result instanceof Verdict.Pass && key.unread().isPresent()
                ? unknown("%s", key.unread().get())
                : result;
    }

    private static Verdict withUnusableKey(Verdict result, CertificateKeys.Key key, Remedy repair) {
        String fault = key.fault().orElseThrow();
        Verdict.Fail wrongKey = fail("%s, so pveproxy cannot load its certificate", fault)
                .expected("the private key of " + key.certificate())
                .actual(fault)
                .evidence(List.of(fault))
                .remedy(repair);
        FaultId id = FaultId.of("key-unusable", key.certificate());
        if (result instanceof Verdict.Fail other) {
            // The other failure keeps its fingerprint, but its advice could load the key.
            return id.recordIn(Faults.merged(List.of(wrongKey, other))).remedy(repair);
        }
        return wrongKey.comparedOn(id.key(), id.value());
    }

    private static Verdict compare(Facts facts, Policy policy) {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        if (facts.endpoint().chain().isEmpty()) {
            return unknown("port %d serves no certificate to the node itself: see pveproxy.listening", port);
        }
        Optional<ServedFault> fault = switch (facts.files().served()) {
            case Reading.Unknown(var why) ->
                Optional.of(new ServedFault.FileUnusable(port, facts.files().servedFile(), why));
            case Reading.Known(var disk) -> fault(disk, facts, policy);
        };
        return fault.isPresent() ? fault.get().failure(facts, policy) : passed(facts, port);
    }

    private static Optional<ServedFault> fault(Certificate disk, Facts facts, Policy policy) {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        String file = facts.files().servedFile();
        Optional<String> otherProgram = facts.endpoint().foreign();
        if (!disk.fingerprint().equals(facts.served().fingerprint())) {
            return otherProgram.isPresent()
                    ? Optional.of(new ServedFault.OtherProgram(port, otherProgram.get(), disk))
                    : Optional.of(new ServedFault.NotReloaded(port, file, disk));
        }
        var chainOnDisk = facts.files().chain().certificates();
        if (otherProgram.isEmpty() && !facts.endpoint().sent().certificates().containsAll(chainOnDisk)) {
            return Optional.of(new ServedFault.ChainNotReloaded(port, file, disk));
        }
        if (policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED) && isSelfIssued(facts.files(), facts.served())) {
            return Optional.of(new ServedFault.UntrustedIssuer(port, disk.issuer()));
        }
        return Optional.empty();
    }

    private static Verdict passed(Facts facts, int port) {
        String file = facts.files().servedFile();
        Certificate disk = facts.files().served().orThrow();
        String client = "openssl s_client -connect %s:%d </dev/null | openssl x509 -noout -fingerprint -sha256"
                .formatted(facts.endpoint().host(), port);
        return pass("port %d serves %s, issued by %s", port, file, disk.issuer())
                .evidence("served fingerprint " + displayed(facts.served()), client)
                .evidence("%s has the fingerprint %s".formatted(file, displayed(disk)), "pvenode cert info");
    }

    /** The fingerprint as OpenSSL and Proxmox VE print it. */
    private static String displayed(Certificate certificate) {
        return HexFormat.ofDelimiter(":")
                .withUpperCase()
                .formatHex(HexFormat.of().parseHex(certificate.fingerprint()));
    }

    /** Whether the certificate is self-signed or issued by the cluster CA. */
    private static boolean isSelfIssued(Certificates files, Certificate served) {
        return served.issuer().equals(served.subject())
                || files.authority().matches(authority -> authority.subject().equals(served.issuer()));
    }
}
