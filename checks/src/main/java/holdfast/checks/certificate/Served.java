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
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.CertificateKeys;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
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

        Instant now() {
            return disk.now();
        }
    }

    private static final Remedy.Steps RELOAD = Remedy.steps(ApiEndpoint.RELOAD).settlingWithin(ApiEndpoint.SETTLE);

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
        String manual = api instanceof Verdict.Fail ? " [manual fix]" : "";
        Faults faults = new Faults();
        for (ReverseProxy proxy : facts.proxies().orElse(List.of())) {
            Optional<Certificate> outdated = proxy.outdated(facts.files(), facts.now());
            outdated.ifPresent(old -> faults.add(
                    FaultId.of("proxy-not-reloaded", proxy.program(), proxy.port(), old.fingerprint()),
                    "%s on port %s serves %s %s%s"
                            .formatted(
                                    proxy.program(),
                                    proxy.port(),
                                    old.notAfter().isBefore(facts.now())
                                            ? "a certificate for %s that expired on"
                                                    .formatted(
                                                            old.names().isEmpty()
                                                                    ? old.subject()
                                                                    : Plural.list(old.names(), 3))
                                            : "an earlier certificate of this node, valid until",
                                    old.notAfter().toString().substring(0, 10),
                                    manual),
                    proxy.advice()));
            proxy.expiredIssuer(policy.get(PolicyKeys.CERTIFICATES_CA_FILE), facts.now())
                    .filter(issuer -> !outdated.equals(Optional.of(issuer)))
                    .ifPresent(issuer -> faults.add(
                            FaultId.of("proxy-ca-expired", proxy.program(), proxy.port(), issuer.fingerprint()),
                            "%s on port %s serves a chain whose CA %s (signed by %s) expired on %s%s"
                                    .formatted(
                                            proxy.program(),
                                            proxy.port(),
                                            issuer.subject(),
                                            issuer.issuer(),
                                            issuer.notAfter().toString().substring(0, 10),
                                            manual),
                            "get a renewed chain from the issuing CA; " + proxy.advice()));
        }
        Optional<String> unread = switch (facts.proxies()) {
            case Reading.Unknown<List<ReverseProxy>>(var why) -> Optional.of(why);
            case Reading.Known<List<ReverseProxy>>(var all) ->
                all.stream().flatMap(proxy -> proxy.unread(all).stream()).findFirst();
        };
        return faults.failure("the node's current certificate on every port")
                .map(proxies -> api instanceof Verdict.Fail own && proxies instanceof Verdict.Fail others
                        ? Faults.merged(List.of(own, others))
                        : proxies)
                .orElseGet(() -> api instanceof Verdict.Pass && unread.isPresent()
                        ? unknown("the certificates of reverse proxies could not be read: %s", unread.get())
                        : withUnusedRenewal(api, facts.files()));
    }

    /** Scripts that renew a certificate sometimes write it to pve-ssl.pem, over which a custom certificate takes precedence. */
    private static Verdict withUnusedRenewal(Verdict result, Certificates files) {
        Optional<Certificate> custom =
                files.custom().filter(file -> files.customKey()).flatMap(Reading::toOptional);
        boolean isUnused = custom.isPresent()
                && files.authority().isKnown()
                && files.node()
                        .matches(node -> !isSelfIssued(files, node)
                                && node.notAfter().isAfter(custom.get().notAfter()));
        return isUnused && result instanceof Verdict.Pass pass
                ? pass.noting(
                        "pve-ssl.pem has a newer certificate from another CA, which is not served, because pveproxy-ssl.pem takes precedence; make the renewal install it with: pvenode cert set CERT.pem KEY.pem --force 1 --restart 1")
                : result;
    }

    /** The fix reloads only pveproxy. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        boolean lacksCustomKey =
                facts.files().custom().isPresent() && !facts.files().customKey();
        boolean isServing = !facts.endpoint().chain().isEmpty();
        Verdict result = lacksCustomKey && isServing ? missingCustomKey() : compare(facts, policy);
        CertificateKeys.Key key = facts.disk().keys().served();
        if (key.fault().isEmpty()
                || !facts.files().served().isKnown()
                || facts.endpoint().listeners().isEmpty()) {
            return result instanceof Verdict.Pass && key.unread().isPresent()
                    ? unknown("%s", key.unread().get())
                    : result;
        }
        String fault = key.fault().get();
        Verdict.Fail wrongKey = fail("%s, so pveproxy cannot load its certificate", fault)
                .expected("the private key of " + key.certificate())
                .actual(fault)
                .evidence(List.of(fault))
                .remedy(repair(facts, policy));
        FaultId id = FaultId.of("key-unusable", key.certificate());
        if (result instanceof Verdict.Fail other) {
            // The other failure keeps its fingerprint, but its advice could load the key.
            return id.recordIn(Faults.merged(List.of(wrongKey, other))).remedy(repair(facts, policy));
        }
        return wrongKey.comparedOn(id.key(), id.value());
    }

    /** There is no fix, because a reload would discard a custom certificate that pveproxy still has in memory. */
    private static Verdict missingCustomKey() {
        return fail("pveproxy-ssl.pem has no key, so pveproxy uses pve-ssl.pem instead from its next start or reload")
                .comparedOn("custom-key-missing")
                .expected("pveproxy-ssl.key beside pveproxy-ssl.pem")
                .actual("pveproxy-ssl.key does not exist")
                .evidence(List.of("/etc/pve/local/pveproxy-ssl.key does not exist"))
                .remedy(Remedy.refused(
                        "holdfast does not have the key of the custom certificate",
                        Advice.onNode(
                                        "install the certificate again, with its key",
                                        "pvenode cert set CERT.pem KEY.pem --force 1 --restart 1")
                                .loading(Service.PVEPROXY.reload()),
                        Advice.or(Advice.onNode(
                                        "if you no longer need the certificate, remove it", "pvenode cert delete 1")
                                .loading(Service.PVEPROXY.reload()))));
    }

    private static Verdict compare(Facts facts, Policy policy) {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        if (facts.endpoint().chain().isEmpty()) {
            return unknown("port %d serves no certificate to the node itself: see pveproxy.listening", port);
        }
        Certificate served = facts.endpoint().chain().get(0);
        String file = facts.files().servedFile();
        return switch (facts.files().served()) {
            case Reading.Unknown<Certificate>(var why) ->
                fail("port %d serves a certificate that is not in %s: %s", port, file, why)
                        .comparedOn("file-unusable", file)
                        .comparedOn("served", port, served.fingerprint())
                        .expected("the certificate in " + file)
                        .actual(served.subject())
                        .evidence(List.of("served: " + describe(served)))
                        .remedy(repair(facts, policy));
            case Reading.Known<Certificate>(var disk)
            when !disk.fingerprint().equals(served.fingerprint())
                    && facts.endpoint().foreign().isPresent() ->
                fail(
                                "port %d serves the certificate of %s, which is listening on that port instead of pveproxy",
                                port, facts.endpoint().foreign().get())
                        .comparedOn("other-program", facts.endpoint().foreign().get())
                        .comparedOn("served", port, served.fingerprint())
                        .comparedOn("on-disk", file, disk.fingerprint())
                        .expected(disk.fingerprint())
                        .actual(served.fingerprint())
                        .evidence(List.of("served: " + describe(served), file + ": " + describe(disk)))
                        .remedy(Remedy.refused(
                                "another program uses the port, so reloading pveproxy would have no effect",
                                "see pveproxy.listening"));
            case Reading.Known<Certificate>(var disk)
            when !disk.fingerprint().equals(served.fingerprint()) ->
                fail("port %d serves an older certificate than %s: pveproxy was not reloaded", port, file)
                        .comparedOn("not-reloaded")
                        .comparedOn("served", port, served.fingerprint())
                        .comparedOn("on-disk", file, disk.fingerprint())
                        .expected(disk.fingerprint())
                        .actual(served.fingerprint())
                        .evidence(List.of("served: " + describe(served), file + ": " + describe(disk)))
                        .remedy(reload(facts, policy));
            case Reading.Known<Certificate>(var disk)
            when facts.endpoint().foreign().isEmpty()
                    && !facts.endpoint()
                            .sent()
                            .certificates()
                            .containsAll(facts.files().chain().certificates()) ->
                fail("port %d serves an older certificate chain than %s: pveproxy was not reloaded", port, file)
                        .comparedOn("chain-not-reloaded", file, disk.fingerprint())
                        .expected("all certificates of " + file)
                        .actual(facts.endpoint().chain().size() + " in the served chain")
                        .evidence(facts.endpoint().chain().stream()
                                .map(one -> "served: " + describe(one))
                                .toList())
                        .remedy(reload(facts, policy));
            case Reading.Known<Certificate>(var disk)
            when policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED) && isSelfIssued(facts.files(), served) ->
                fail("port %d serves a certificate that is self-signed or issued by the cluster CA", port)
                        .comparedOn("untrusted-issuer", disk.issuer())
                        .comparedOn("served", port, served.fingerprint())
                        .expected("a certificate from a CA that browsers and API clients trust")
                        .actual("issuer " + disk.issuer())
                        .evidence(List.of("served: " + describe(served)))
                        .remedy(Remedy.refused(
                                "a certificate from an external CA requires a host name, account or file that holdfast does not have",
                                "register an ACME account, unless the cluster has one: pvenode acme account register default MAIL",
                                Advice.onNode(
                                                "then order a certificate",
                                                "pvenode config set --acme domains=NAME && pvenode acme cert order")
                                        .loading(Service.PVEPROXY.reload()),
                                Advice.or(Advice.onNode(
                                                "upload your own",
                                                "pvenode cert set CERT.pem KEY.pem --force 1 --restart 1")
                                        .loading(Service.PVEPROXY.reload()))));
            case Reading.Known<Certificate>(var disk) ->
                pass("port %d serves %s, issued by %s", port, file, disk.issuer())
                        .evidence(
                                "served fingerprint " + displayed(served),
                                "openssl s_client -connect %s:%d </dev/null | openssl x509 -noout -fingerprint -sha256"
                                        .formatted(facts.endpoint().host(), port))
                        .evidence("%s has the fingerprint %s".formatted(file, displayed(disk)), "pvenode cert info");
        };
    }

    /** A fix after which this check still fails would be rolled back, together with that of certificate.expiry. */
    private static Remedy repair(Facts facts, Policy policy) {
        Remedy repair = facts.disk().repairServed();
        boolean isListening = facts.endpoint().foreign().isEmpty();
        if (repair instanceof Remedy.Refused || (isListening && !policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED))) {
            return repair;
        }
        return Remedy.refused(
                isListening
                        ? "the policy does not accept a certificate from the cluster CA"
                        : "pveproxy is not listening on its port",
                Advice.holdfast(
                        "repair the node certificate first", "fix --checks certificate.expiry,pveproxy.listening"));
    }

    /** No undo can bring back the certificate that pveproxy has in memory. */
    private static Remedy reload(Facts facts, Policy policy) {
        String file = facts.files().servedFile();
        if (facts.files()
                .isServedFileExpired(policy.get(PolicyKeys.CERTIFICATES_CA_FILE).authorities(), facts.now())) {
            return Remedy.refused(
                    "reloading pveproxy would load an expired certificate",
                    "fix %s: see certificate.expiry".formatted(file));
        }
        Optional<String> unread = facts.disk().keys().served().unread();
        if (unread.isPresent()) {
            return Remedy.refused(unread.get(), "scan again");
        }
        return RELOAD.noting("undo cannot restore the certificate that pveproxy has loaded now");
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

    private static String describe(Certificate certificate) {
        return "%s, valid until %s, SHA-256 %s"
                .formatted(
                        certificate.subject(),
                        certificate.notAfter().toString().substring(0, 10),
                        certificate.fingerprint());
    }
}
