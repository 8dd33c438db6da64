package holdfast.checks.pveproxy;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Certificates;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks that the API port rejects protocols older than TLS 1.2, and cipher suites without forward secrecy. */
@CheckInfo(
        id = "pveproxy.tls",
        title = "The API requires TLS 1.2 or newer, with forward secrecy",
        problem = "The API accepts outdated TLS versions or cipher suites",
        severity = Severity.MEDIUM,
        tags = {"tls", "api"},
        references = {
            "RFC 8996: TLS 1.0 and 1.1 must not be used",
            "RFC 9325 4.1: suites without forward secrecy should not be used",
            "Proxmox VE Administration Guide, pveproxy: SSL Cipher Suite"
        },
        headlines = {
            @Headline(subject = "outdated-protocol", text = "The API accepts an outdated TLS version"),
            @Headline(subject = "no-forward-secrecy", text = "The API accepts a cipher suite without forward secrecy")
        })
public final class Tls implements Check.OfNode<Tls.Facts> {

    record Facts(ApiEndpoint endpoint, Reading<Certificates> files) {}

    /** A handshake that the port should have rejected. {@code session} names its protocol and cipher suite. */
    private record WeakHandshake(String kind, String session, String remark) {

        static WeakHandshake outdated(String session) {
            return new WeakHandshake("outdated-protocol", session, "");
        }

        static WeakHandshake staticKey(String session) {
            return new WeakHandshake("no-forward-secrecy", session, ", which has no forward secrecy");
        }

        /** The protocol version and the cipher suite, without the words between them. */
        Stream<FaultId> ids() {
            return Stream.of(session.split("[\\s,()]+"))
                    .filter(word -> word.matches("[A-Z0-9].*"))
                    .map(word -> FaultId.of(kind, word));
        }

        String text() {
            return session + remark;
        }
    }

    private static final String FILE = "/etc/default/pveproxy";

    private static final String ENABLED_SUITES = ScriptFile.beside(Tls.class, "enabled-suites.sh");

    private static final Advice LIST_MANUALLY = Advice.onNode(
                    "remove CIPHERS from %s, or list only suites that begin with ECDHE, and then reload pveproxy"
                            .formatted(FILE),
                    "systemctl reload pveproxy")
            .loading(Service.PVEPROXY.reload());

    /** An invalid value takes the API down at the next reload, although the reload exits with 0. */
    static final Change.Validate ACCEPTED = new Change.Validate(
                    "{ [ ! -e %1$s ] || bash -n %1$s; } && ".formatted(FILE)
                            + "perl -MPVE::APIServer::Utils -e 'my $set = PVE::APIServer::Utils::read_proxy_config(\"pveproxy\"); die \"TLS 1.2 and TLS 1.3 are both disabled\\n\" if $set->{DISABLE_TLS_1_2} && $set->{DISABLE_TLS_1_3}'",
                    FILE + " with the Proxmox VE parser")
            .manual("perl -MPVE::APIServer::Utils -e 'PVE::APIServer::Utils::read_proxy_config(\"pveproxy\")'");

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                ApiEndpoint.probe(policy.get(PolicyKeys.PVEPROXY_PORT)), Probe.attempt(Certificates.PROBE), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        ApiEndpoint endpoint = facts.endpoint();
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        List<WeakHandshake> accepted = new ArrayList<>();
        endpoint.outdated()
                .orElse(Optional.empty())
                .map(WeakHandshake::outdated)
                .ifPresent(accepted::add);
        endpoint.staticKey()
                .orElse(Optional.empty())
                .map(WeakHandshake::staticKey)
                .ifPresent(accepted::add);
        if (!accepted.isEmpty()) {
            return failure(accepted, facts, port);
        }
        if (endpoint.chain().isEmpty()) {
            return unknown(
                    "port %d does not complete a TLS handshake with the node itself: see pveproxy.listening", port);
        }
        if (endpoint.outdated().then(_ -> endpoint.staticKey()) instanceof Reading.Unknown(var why)) {
            return unknown(
                    "cannot determine whether port %d accepts outdated TLS versions or cipher suites: %s", port, why);
        }
        String client = "OPENSSL_CONF=/dev/null openssl s_client -connect %s:%d ".formatted(endpoint.host(), port);
        return pass("port %d rejects TLS 1.1 and older, and cipher suites without forward secrecy", port)
                .evidence("TLS 1.1 and older are refused", client + "-max_protocol TLSv1.1 -cipher ALL:@SECLEVEL=0")
                .evidence("static key exchange is refused", client + "-tls1_2 -cipher kRSA:@SECLEVEL=0");
    }

    private static Verdict failure(List<WeakHandshake> accepted, Facts facts, int port) {
        List<String> texts = accepted.stream().map(WeakHandshake::text).toList();
        List<String> settings = ciphers(facts.endpoint());
        Verdict.Fail failure = fail("port %d accepts %s", port, String.join(", and ", texts))
                .comparedOn("port", port)
                .comparedOn("setting", settings)
                .expected("TLS 1.2 or newer, with forward secrecy")
                .actual(String.join("; ", texts))
                .evidence(texts)
                .alsoEvidence(settings.stream().map(line -> FILE + ": " + line).toList())
                .remedy(remedy(facts, port));
        return FaultId.addTo(failure, accepted.stream().flatMap(WeakHandshake::ids));
    }

    /** Whether the port serves the certificate and the chain that are on disk. */
    private static boolean serves(ApiEndpoint endpoint, Certificates files) {
        if (endpoint.chain().isEmpty()) {
            return false;
        }
        String served = endpoint.chain().getFirst().fingerprint();
        return files.served().matches(disk -> disk.fingerprint().equals(served))
                && endpoint.sent().certificates().containsAll(files.chain().certificates());
    }

    private static Remedy remedy(Facts facts, int port) {
        ApiEndpoint endpoint = facts.endpoint();
        Optional<String> otherProgram = endpoint.foreign();
        if (otherProgram.isPresent()) {
            return Remedy.refused(
                    "port %d is in use by %s instead of pveproxy".formatted(port, otherProgram.get()),
                    "configure that program to accept only TLS 1.2 and newer, with ECDHE cipher suites");
        }
        // A reload also reads the certificate again, and an unusable one takes the API down.
        if (!facts.files().matches(files -> serves(endpoint, files))) {
            return Remedy.refused(
                    "a reload would replace the certificate being served with a different one, so the certificate must be fixed first",
                    Advice.holdfast(
                            "see certificate.served, and follow its advice", "scan --checks certificate.served"));
        }
        Remedy.Steps typical = steps(endpoint, DefaultCiphers.ALL);
        return ciphers(endpoint).isEmpty()
                ? typical
                : typical.given(Change.Precondition.keeps(
                        ENABLED_SUITES,
                        "the default list could enable further cipher suites",
                        new WithinEnabled(endpoint)));
    }

    /** A record, so that equal facts give equal remedies. */
    private record WithinEnabled(ApiEndpoint endpoint) implements Function<List<String>, Remedy> {
        @Override
        public Remedy apply(List<String> output) {
            List<String> details = output.stream().skip(1).toList();
            return switch (output.isEmpty() ? "" : output.getFirst()) {
                case "unset", "invalid" -> steps(endpoint, DefaultCiphers.ALL);
                case "enabled" -> within(details);
                default ->
                    Remedy.refused(
                            "the cipher suites that %s enables could not be listed, so the fix could enable further ones: %s"
                                    .formatted(FILE, Clean.line(String.join(" ", details), TextSize.VALUE)),
                            LIST_MANUALLY);
            };
        }

        private Remedy within(List<String> enabled) {
            return DefaultCiphers.within(enabled)
                    .<Remedy>map(edit -> steps(endpoint, edit))
                    .orElseGet(() -> Remedy.refused(
                            "CIPHERS in %s enables none of Proxmox VE's default suites, so the fix would enable suites that it excludes"
                                    .formatted(FILE),
                            LIST_MANUALLY));
        }
    }

    private static Remedy.Steps steps(ApiEndpoint endpoint, DefaultCiphers edit) {
        List<Change> changes = new ArrayList<>();
        // Without such a line, pveproxy has not been reloaded since the line was removed.
        if (!ciphers(endpoint).isEmpty()) {
            changes.add(new Change.EditFile(FILE, edit, /* live= */ false));
        }
        changes.add(ACCEPTED);
        changes.add(ApiEndpoint.RELOAD);
        // firewall.exposure trusts an access list only if both of its services have loaded the file since it changed.
        if (ProxyAccess.isRestrictive(endpoint.settings())) {
            changes.add(new Change.Reload(
                            "! systemctl is-active -q spiceproxy.service || systemctl reload spiceproxy.service",
                            "reload spiceproxy, which reads the same file",
                            Service.PVEPROXY.reload())
                    .keepingVote()
                    .manual("systemctl reload spiceproxy"));
        }
        return Remedy.steps(changes.toArray(Change[]::new))
                .settlingWithin(ApiEndpoint.SETTLE)
                .guarded()
                .caveat("clients from before 2014 may no longer be able to connect");
    }

    private static List<String> ciphers(ApiEndpoint endpoint) {
        return endpoint.settings().stream()
                .filter(line -> line.matches("(?:export\\s+)?CIPHERS=.*"))
                .toList();
    }
}
