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
import holdfast.base.text.Cidr;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiDaemon;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that only pveproxy listens on port 8006, that its services are running, and that it responds to a request over
 * TLS. {@link WebLogin} then tests what the web interface needs.
 */
@CheckInfo(
        id = "pveproxy.listening",
        title = "The API and the web interface respond on their port",
        problem = "The API or the web interface is down, or listens on the wrong address",
        severity = Severity.HIGH,
        tags = {"api"},
        references = {
            "Proxmox VE Administration Guide, pveproxy - Proxmox VE API Proxy Daemon",
            "ss(8), openssl-s_client(1)"
        },
        headlines = {
            @Headline(subject = "pmxcfs-down", text = "The API is down because /etc/pve is not available"),
            @Headline(subject = "service-inactive|no-listener", text = "The API is down"),
            @Headline(subject = "crash-loop", text = "A service of the API keeps failing"),
            @Headline(subject = "other-program", text = "Another program uses the API's port"),
            @Headline(subject = "no-handshake|no-connection|no-response", text = "The API does not respond"),
            @Headline(subject = "no-daemon-response", text = "pvedaemon does not respond"),
            @Headline(subject = "http-status", text = "The API returns an error"),
            @Headline(subject = "login-page|lost-script", text = "The login page of the web interface is broken"),
            @Headline(subject = "ticket-key-in-future", text = "Web sessions end after five minutes"),
            @Headline(subject = "access-list-denies-all", text = "The API denies every address"),
            @Headline(subject = "listen-address|loopback-only", text = "The API listens on the wrong address")
        })
public final class Listening implements Check.OfNode<Listening.Facts> {

    private static final Set<String> WILDCARDS = Set.of("*", "0.0.0.0", "[::]");

    /**
     * The state of the API.
     *
     * @param endpoint what responds on the port
     * @param services the units behind it
     * @param disk the certificates, which can explain a failure
     * @param standalone whether the node is known to be in no cluster
     * @param pmxcfs present if the cluster file system is known to be down
     */
    record Facts(
            ApiEndpoint endpoint,
            Map<String, ServiceState> services,
            Reading<ApiDaemon> daemon,
            Reading<NodeCertificates> disk,
            boolean standalone,
            Optional<Pmxcfs> pmxcfs,
            Reading<WebLogin> login) {

        /** Returns why pveproxy cannot load its certificate. */
        Optional<String> certificateFault() {
            return disk.toOptional().flatMap(NodeCertificates::servedFault);
        }

        ApiDiagnosis diagnosis() {
            return login.map(WebLogin::diagnosis).orElse(ApiDiagnosis.NONE);
        }

        /** Returns the address in LISTEN_IP if pveproxy does not listen on it, and cannot. */
        Optional<ApiCause> missingAddress() {
            return listenIp(endpoint.settings())
                    .map(Listening::withoutBracketsAndZone)
                    .filter(diagnosis()::lacks)
                    .filter(ip -> endpoint.listeners().stream().noneMatch(bound -> isSameAddress(bound.address(), ip)))
                    .map(ip -> new ApiCause.MissingAddress(ip, diagnosis().placeOf("LISTEN_IP")));
        }

        /** Whether a service does not work, for a reason that only the diagnosis can show. */
        private boolean needsDiagnosis() {
            ServiceState daemon = services.get("pvedaemon.service");
            boolean isDaemonDown = daemon != null && !daemon.isActive();
            return (isDaemonDown || endpoint.status().isEmpty()) && !hasKnownCause();
        }

        private boolean hasKnownCause() {
            boolean lacksFiles = pmxcfs.isPresent() || certificateFault().isPresent();
            return lacksFiles || endpoint.foreign().isPresent() || ProxyAccess.deniesAll(endpoint.settings());
        }

        /** Returns a remark about quorum, or nothing on a standalone node. */
        String inCluster(String remark) {
            return standalone ? "" : remark;
        }

        /** Returns the other programs on the port, with their process IDs. */
        List<String> otherProcesses() {
            return endpoint.listeners().stream()
                    .flatMap(listener -> listener.holders().stream())
                    .filter(process -> !process.startsWith(ApiEndpoint.OWNER))
                    .distinct()
                    .toList();
        }
    }

    private record Api(ApiEndpoint endpoint, Map<String, ServiceState> services, Reading<WebLogin> login) {}

    private record Node(Reading<NodeCertificates> disk, Reading<Membership> membership) {}

    private static final List<String> SERVICES = List.of("pveproxy.service", "pvedaemon.service");

    @Override
    public Probe<Facts> probe(Policy policy) {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        Probe<Api> api = Probe.both(
                Probe.both(ApiEndpoint.probe(port), ServiceState.PROBE, Map::entry),
                Probe.attempt(WebLogin.probe(port)),
                (running, login) -> new Api(running.getKey(), running.getValue(), login));
        Probe<Node> node =
                Probe.both(Probe.attempt(NodeCertificates.PROBE), Probe.attempt(Membership.PROBE), Node::new);
        return Probe.both(
                Probe.both(api, node, Map::entry),
                Probe.both(Probe.attempt(ApiDaemon.PROBE), Probe.attempt(Pmxcfs.PROBE), Map::entry),
                (read, behind) -> facts(read.getKey(), read.getValue(), behind.getKey(), behind.getValue()));
    }

    private static Facts facts(Api api, Node node, Reading<ApiDaemon> daemon, Reading<Pmxcfs> pmxcfs) {
        boolean standalone = node.membership().matches(membership -> !membership.clustered());
        return new Facts(
                api.endpoint(),
                api.services(),
                daemon,
                node.disk(),
                standalone,
                pmxcfs.toOptional().filter(Pmxcfs::isDown),
                api.login());
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict api = evaluateFixed(facts, policy);
        if (api instanceof Verdict.Fail failure && facts.needsDiagnosis()) {
            return explained(failure, facts);
        }
        if (!(api instanceof Verdict.Pass pass)) {
            return api;
        }
        String pageUrl = "https://%s:%d/".formatted(facts.endpoint().host(), policy.get(PolicyKeys.PVEPROXY_PORT));
        return switch (facts.login()) {
            case Reading.Known(var login) -> login.evaluate(pass, pageUrl);
            case Reading.Unknown(var why) -> unknown("the login page could not be tested: %s", why);
        };
    }

    /** Adds the service's own error, and the repair of the cause if that is known. */
    private static Verdict.Fail explained(Verdict.Fail failure, Facts facts) {
        String error = facts.diagnosis().lastError();
        Verdict.Fail quoted = error.isEmpty() ? failure : failure.and("; the last error in the journal is: " + error);
        return facts.missingAddress()
                .or(() -> ApiCause.ofError(facts.diagnosis()))
                .map(cause -> quoted.remedy(ServicesFix.after(cause, facts)))
                .orElse(quoted);
    }

    /** Evaluates the API alone. A fix that has started it must not be rolled back because the login page is damaged. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        Verdict result = examine(facts, policy);
        if (facts.pmxcfs().isPresent() && result instanceof Verdict.Fail symptom) {
            Pmxcfs pmxcfs = facts.pmxcfs().get();
            return fail("the API does not work: %s", pmxcfs.fault().orElseThrow())
                    .comparedOn("pmxcfs-down")
                    .expected(symptom.expected())
                    .actual(symptom.actual())
                    .evidence(symptom.evidence())
                    .remedy(new Remedy.Refused(
                            "holdfast never restarts pve-cluster", pmxcfs.repair(), Optional.empty()));
        }
        return result instanceof Verdict.Fail fail ? FaultId.addTo(fail, ids(facts)) : result;
    }

    private static Verdict examine(Facts facts, Policy policy) {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        ApiEndpoint endpoint = facts.endpoint();
        for (String name : SERVICES) {
            ServiceState service = facts.services().get(name);
            if (service == null) {
                return unknown("systemd did not report the state of %s", name);
            }
            if (!service.isActive() || service.isCrashLooping()) {
                return failure(new ApiFault.ServiceDown(service), facts, port);
            }
        }
        if (endpoint.listeners().isEmpty()) {
            return failure(new ApiFault.NoListener(), facts, port);
        }
        Optional<String> otherProgram = endpoint.foreign();
        if (otherProgram.isPresent()) {
            return failure(new ApiFault.OtherProgram(otherProgram.get()), facts, port);
        }
        if (endpoint.listeners().stream()
                .anyMatch(listener -> listener.processes().isEmpty())) {
            return unknown("ss did not report which process listens on port %d", port);
        }
        Verdict response = response(facts, port);
        return addressFault(endpoint, policy.get(PolicyKeys.PVEPROXY_ADDRESSES))
                .map(fault -> FaultId.withFurther(failure(fault, facts, port), response))
                .orElse(response);
    }

    private static Verdict failure(ApiFault fault, Facts facts, int port) {
        return fault.failure(facts, port).evidence(evidence(facts, port));
    }

    /** Checks the listen addresses. Without a list in the policy, it expects all addresses or the one in LISTEN_IP. */
    private static Optional<ApiFault> addressFault(ApiEndpoint endpoint, List<String> listed) {
        List<String> bound =
                endpoint.listeners().stream().map(ApiEndpoint.Listener::address).toList();
        if (!listed.isEmpty()) {
            return bound.stream().map(Listening::withoutBracketsAndZone).allMatch(listed::contains)
                    ? Optional.empty()
                    : Optional.of(new ApiFault.WrongAddress(bound, listed, String.join(", ", listed)));
        }
        Optional<String> listenIp = listenIp(endpoint.settings());
        if (listenIp.isPresent() && !bound.stream().allMatch(address -> isSameAddress(address, listenIp.get()))) {
            String expected = listenIp.get() + " (LISTEN_IP in /etc/default/pveproxy)";
            return Optional.of(new ApiFault.WrongAddress(bound, List.of(listenIp.get()), expected));
        }
        if (listenIp.isEmpty() && bound.stream().noneMatch(WILDCARDS::contains)) {
            return Optional.of(new ApiFault.WrongAddress(bound, List.of(), "all addresses"));
        }
        boolean isLoopback = bound.stream()
                .map(Listening::withoutBracketsAndZone)
                .allMatch(ip -> ip.startsWith("127.") || ip.equals("::1"));
        return isLoopback ? Optional.of(new ApiFault.LoopbackOnly(bound)) : Optional.empty();
    }

    /** Returns the value of the last assignment, without quotes and comment. */
    static Optional<String> listenIp(List<String> settings) {
        return settings.reversed().stream()
                .filter(line -> line.matches("(export\\s+)?LISTEN_IP=.*"))
                .findFirst()
                .map(line -> line.replaceFirst("^[^=]*=", "").replaceFirst("\\s+#.*$", ""))
                .map(value -> value.replaceAll("[\"']", "").strip())
                .filter(ip -> !ip.isEmpty());
    }

    /** An address has several notations, and {@code ::} is shown as {@code *}. */
    private static boolean isSameAddress(String bound, String wanted) {
        String shown = withoutBracketsAndZone(bound);
        String boundIp = shown.equals("*") ? "::" : shown;
        String wantedIp = withoutBracketsAndZone(wanted);
        Optional<InetAddress> address = Cidr.address(boundIp);
        return boundIp.equals(wantedIp) || (address.isPresent() && address.equals(Cidr.address(wantedIp)));
    }

    private static String withoutBracketsAndZone(String address) {
        return address.replaceAll("[\\[\\]]", "").replaceFirst("%.*", "");
    }

    private static Verdict response(Facts facts, int port) {
        if (facts.endpoint().status().isEmpty()) {
            return withoutResponse(facts, port);
        }
        String status = facts.endpoint().status().get();
        if (status.startsWith("5")) {
            return failure(new ApiFault.ServerError(status), facts, port);
        }
        return status.startsWith("200") || status.startsWith("401")
                ? daemonResponse(facts, port, status)
                : Verdict.unrecognized(List.of("GET /api2/json/access/domains: " + status));
    }

    private static Verdict withoutResponse(Facts facts, int port) {
        ApiEndpoint endpoint = facts.endpoint();
        if (!endpoint.connected()) {
            return failure(new ApiFault.NoConnection(endpoint.requestAddress()), facts, port);
        }
        if (!endpoint.chain().isEmpty()) {
            return failure(new ApiFault.NoResponse(), facts, port);
        }
        if (ProxyAccess.isRestrictive(endpoint.settings())) {
            if (ProxyAccess.deniesAll(endpoint.settings())) {
                return failure(new ApiFault.AccessListDeniesAll(endpoint.settings()), facts, port);
            }
            if (!endpoint.error().isEmpty() && facts.certificateFault().isEmpty()) {
                return nodeNotAdmitted(endpoint.settings());
            }
        }
        return failure(new ApiFault.NoHandshake(facts.certificateFault()), facts, port);
    }

    private static Verdict nodeNotAdmitted(List<String> settings) {
        Verdict.Unknown untested = unknown(
                "the API could not be tested: pveproxy closes connections from all of the node's addresses; add one to ALLOW_FROM in /etc/default/pveproxy (%s), then: systemctl reload pveproxy spiceproxy",
                String.join("; ", settings));
        return untested.loading(Service.PVEPROXY.reload());
    }

    /** pveproxy has responded with this status, for which it does not need pvedaemon. */
    private static Verdict daemonResponse(Facts facts, int port, String status) {
        if (facts.daemon() instanceof Reading.Unknown(var why)) {
            return unknown("pvedaemon could not be tested: %s", why);
        }
        Optional<String> fault = facts.daemon().orThrow().fault();
        if (fault.isPresent()) {
            return failure(new ApiFault.DaemonHangs(fault.get()), facts, port);
        }
        String proxyRequest = "curl -ki https://%s:%d/api2/json/access/domains"
                .formatted(facts.endpoint().host(), port);
        String daemonRequest = "curl -i http://%s/api2/json/access/domains".formatted(ApiDaemon.ADDRESS);
        return pass("pveproxy responds on port %d over TLS (%s)", port, status)
                .evidence("HTTP " + status, proxyRequest)
                .evidence("pvedaemon responds", daemonRequest);
    }

    private static List<String> evidence(Facts facts, int port) {
        List<String> lines = new ArrayList<>();
        facts.services().values().stream()
                .filter(service -> SERVICES.contains(service.id()))
                .map(ServiceState::describe)
                .sorted()
                .forEach(lines::add);
        facts.endpoint()
                .listeners()
                .forEach(listener -> lines.add("%s:%d in use by %s"
                        .formatted(listener.address(), port, String.join(", ", listener.processes()))));
        facts.endpoint().status().ifPresent(status -> lines.add("GET /api2/json/access/domains: " + status));
        lines.addAll(facts.endpoint().settings());
        facts.certificateFault().ifPresent(lines::add);
        return lines;
    }

    /** The service states and settings that the evidence shows. A service in a crash loop has no stable state. */
    private static Stream<FaultId> ids(Facts facts) {
        Stream<FaultId> services = facts.services().values().stream()
                .filter(service -> SERVICES.contains(service.id()))
                .map(Listening::id);
        return Stream.concat(
                services, Stream.of(FaultId.of("settings", facts.endpoint().settings())));
    }

    private static FaultId id(ServiceState service) {
        String state = service.hasCrashedRepeatedly() ? "crash-loop" : service.active();
        return FaultId.of("service", service.id(), state, service.unitFile());
    }
}
