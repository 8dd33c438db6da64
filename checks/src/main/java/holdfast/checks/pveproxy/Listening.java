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
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiDaemon;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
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
            @Headline(subject = "crash-loop", text = "pveproxy keeps restarting"),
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

    private static final Remedy HUNG_DAEMON = Remedy.refused(
            "restarting pvedaemon ends its running tasks and consoles, and does not help if it waits for a storage",
            "journalctl -u pvedaemon -n 50",
            "check that /etc/pve and the storages respond: timeout 5 ls /etc/pve && timeout 30 pvesm status",
            "then: systemctl restart pvedaemon");

    /** The test fails while /etc/pve hangs. Without that key, the start of pveproxy would replace the cluster's CA. */
    private static final Advice RESTART = Advice.onNode(
                    "if that shows no cause, restart pveproxy, which ends open consoles; on a member without quorum, that takes 93 seconds",
                    "timeout 5 test -e /etc/pve/priv/pve-root-ca.key && systemctl restart pveproxy")
            .loading(Service.PVEPROXY.restart());

    private static final Remedy UNKNOWN_CAUSE = Remedy.refused(
            "the services are running but the API does not respond, and a restart would hide the cause",
            "journalctl -u pveproxy -n 50",
            "check that /etc/pve is available: timeout 5 ls /etc/pve",
            RESTART);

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

        /** Whether pveproxy tries to run, and does not respond for a reason that only its log can show. */
        boolean isProxyFailing() {
            ServiceState proxy = services.get("pveproxy.service");
            boolean isStarted = proxy != null && !proxy.active().equals("inactive");
            return isStarted
                    && pmxcfs.isEmpty()
                    && certificateFault().isEmpty()
                    && endpoint.foreign().isEmpty()
                    && !ProxyAccess.deniesAll(endpoint.settings())
                    && endpoint.status().isEmpty();
        }

        /** Returns a remark about quorum, or nothing on a standalone node. */
        String inCluster(String remark) {
            return standalone ? "" : remark;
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
        if (api instanceof Verdict.Fail failure && facts.isProxyFailing()) {
            return facts.login().<Verdict>map(login -> login.explain(failure)).orElse(api);
        }
        if (!(api instanceof Verdict.Pass pass)) {
            return api;
        }
        String pageUrl = "https://%s:%d/".formatted(facts.endpoint().host(), policy.get(PolicyKeys.PVEPROXY_PORT));
        return switch (facts.login()) {
            case Reading.Known<WebLogin>(var login) -> login.evaluate(pass, pageUrl);
            case Reading.Unknown<WebLogin>(var why) -> unknown("the login page could not be tested: %s", why);
        };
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
        List<String> evidence = evidence(facts, port);
        for (String name : SERVICES) {
            ServiceState service = facts.services().get(name);
            if (service == null) {
                return unknown("systemd did not report the state of %s", name);
            }
            if (!service.isActive() || service.isCrashLooping()) {
                return service(service, port, facts, evidence);
            }
        }
        if (endpoint.listeners().isEmpty()) {
            return fail("nothing listens on port %d although pveproxy is active", port)
                    .comparedOn("no-listener", port)
                    .expected("pveproxy on port %d".formatted(port))
                    .actual("no listener")
                    .evidence(evidence)
                    .remedy(Remedy.refused(
                            "pveproxy is running but not listening on this port: a restart would hide the cause"
                                    + facts.inCluster(", and takes 93 seconds without quorum"),
                            "journalctl -u pveproxy -n 50",
                            "check that pveproxy.port in the policy (%d) is correct".formatted(port),
                            RESTART));
        }
        Optional<String> otherProgram = endpoint.foreign();
        if (otherProgram.isPresent()) {
            return fail("port %d is in use by %s instead of pveproxy", port, otherProgram.get())
                    .comparedOn("other-program", port, otherProgram.get())
                    .expected("pveproxy on port %d".formatted(port))
                    .actual(otherProgram.get())
                    .evidence(evidence)
                    .remedy(ServicesFix.portInUse(holders(endpoint), port));
        }
        if (endpoint.listeners().stream()
                .anyMatch(listener -> listener.processes().isEmpty())) {
            return unknown("ss did not report which process listens on port %d", port);
        }
        Verdict response = response(facts, port, evidence);
        return addresses(facts, policy, evidence)
                .map(first -> FaultId.withFurther(first, response))
                .orElse(response);
    }

    private static Verdict service(ServiceState service, int port, Facts facts, List<String> evidence) {
        String name = service.id().replace(".service", "");
        String holder = facts.endpoint()
                .foreign()
                .map(owner -> "; port %d is in use by %s".formatted(port, owner))
                .orElse("");
        return fail("%s%s", service.isCrashLooping() ? name + " keeps restarting" : service.describe(), holder)
                .comparedOn(service.isCrashLooping() ? "crash-loop" : "service-inactive", service.id())
                .comparedOn("other-program", facts.endpoint().foreign().stream().toList())
                .expected("pveproxy and pvedaemon active")
                .actual(service.describe())
                .evidence(evidence)
                .remedy(ServicesFix.of(facts, holders(facts.endpoint()), port));
    }

    /** Returns the other programs on the port, with their process IDs. */
    private static List<String> holders(ApiEndpoint endpoint) {
        return endpoint.listeners().stream()
                .flatMap(listener -> listener.holders().stream())
                .filter(process -> !process.startsWith(ApiEndpoint.OWNER))
                .distinct()
                .toList();
    }

    /** Checks the listen addresses. Without a list in the policy, it expects all addresses or the one in LISTEN_IP. */
    private static Optional<Verdict> addresses(Facts facts, Policy policy, List<String> evidence) {
        ApiEndpoint endpoint = facts.endpoint();
        List<String> bound =
                endpoint.listeners().stream().map(ApiEndpoint.Listener::address).toList();
        Optional<String> listenIp = endpoint.settings().stream()
                .filter(line -> line.matches("(export\\s+)?LISTEN_IP=.*"))
                .map(line -> line.replaceFirst("^[^=]*=", "")
                        .replaceFirst("\\s+#.*$", "")
                        .replaceAll("[\"']", "")
                        .strip())
                .reduce((first, last) -> last)
                .filter(ip -> !ip.isEmpty());
        List<String> expected = policy.get(PolicyKeys.PVEPROXY_ADDRESSES);
        boolean matches;
        String wanted;
        if (!expected.isEmpty()) {
            matches = bound.stream().allMatch(address -> expected.contains(bare(address)));
            wanted = String.join(", ", expected);
        } else if (listenIp.isPresent()) {
            matches = bound.stream().allMatch(address -> same(address, listenIp.get()));
            wanted = listenIp.get() + " (LISTEN_IP in /etc/default/pveproxy)";
        } else {
            matches = bound.stream().anyMatch(WILDCARDS::contains);
            wanted = "all addresses";
        }
        if (!matches) {
            return Optional.of(fail("pveproxy listens on %s instead of %s", String.join(", ", bound), wanted)
                    .comparedOn("listen-address", bound)
                    .comparedOn(
                            "required-address",
                            expected.isEmpty() ? listenIp.stream().toList() : expected)
                    .expected(wanted)
                    .actual(String.join(", ", bound))
                    .evidence(evidence)
                    .remedy(listenAddressRefused(facts)));
        }
        boolean loopback =
                bound.stream().map(Listening::bare).allMatch(ip -> ip.startsWith("127.") || ip.equals("::1"));
        if (loopback && expected.isEmpty()) {
            return Optional.of(fail(
                            "pveproxy listens only on %s, so neither clients nor other members can reach the API directly",
                            String.join(", ", bound))
                    .comparedOn("loopback-only", bound)
                    .expected("a non-loopback address")
                    .actual(String.join(", ", bound))
                    .evidence(evidence)
                    .remedy(listenAddressRefused(facts)));
        }
        return Optional.empty();
    }

    private static Remedy listenAddressRefused(Facts facts) {
        return Remedy.refused(
                "an administrator must choose the API's listen address: changing it requires a restart, and clients and members may depend on it",
                PolicyEntry.add(PolicyKeys.PVEPROXY_ADDRESSES, PolicyEntry.Placeholder.ADDRESS)
                        .step("if the address is intended, as behind a reverse proxy, list it in the policy"),
                "otherwise, set or remove LISTEN_IP in /etc/default/pveproxy, over SSH; the administrators and all members must be able to reach that address",
                "make sure that the user www-data can read that file",
                facts.certificateFault().isPresent()
                        ? "before you restart pveproxy, fix its certificate: see certificate.expiry"
                        : Advice.onNode(
                                        "then restart pveproxy%s"
                                                .formatted(facts.inCluster(
                                                        " (without quorum, the API is down for 93 seconds)")),
                                        "systemctl restart pveproxy")
                                .loading(Service.PVEPROXY.restart()));
    }

    /** An address has several notations, and {@code ::} is shown as {@code *}. */
    private static boolean same(String bound, String wanted) {
        String one = bare(bound).equals("*") ? "::" : bare(bound);
        Optional<InetAddress> address = Cidr.address(one);
        return one.equals(bare(wanted)) || (address.isPresent() && address.equals(Cidr.address(bare(wanted))));
    }

    private static String bare(String address) {
        return address.replaceAll("[\\[\\]]", "").replaceFirst("%.*", "");
    }

    private static Verdict response(Facts facts, int port, List<String> evidence) {
        ApiEndpoint endpoint = facts.endpoint();
        if (endpoint.status().isPresent()) {
            String status = endpoint.status().get();
            if (status.startsWith("5")) {
                return fail("the API returns HTTP %s: pmxcfs or pvedaemon is not working", status)
                        .comparedOn("http-status", status.substring(0, Math.min(3, status.length())))
                        .expected("HTTP 200 for the list of realms, which requires no login")
                        .actual(status)
                        .evidence(evidence)
                        .remedy(UNKNOWN_CAUSE);
            }
            return status.startsWith("200") || status.startsWith("401")
                    ? daemonResponse(facts, port, status, evidence)
                    : Verdict.unrecognized(List.of("GET /api2/json/access/domains: " + status));
        }
        if (endpoint.connected() && endpoint.chain().isEmpty() && ProxyAccess.isRestrictive(endpoint.settings())) {
            String settings = String.join("; ", endpoint.settings());
            if (ProxyAccess.deniesAll(endpoint.settings())) {
                return fail("the access list in /etc/default/pveproxy denies every address")
                        .comparedOn("access-list-denies-all", port)
                        .expected("an access list that admits the administrators and the cluster members")
                        .actual(settings)
                        .evidence(evidence)
                        .advice(
                                "in /etc/default/pveproxy, list the administrators' and the nodes' networks in ALLOW_FROM, with DENY_FROM=\"all\" and POLICY=\"allow\"",
                                ProxyAccess.reload("then"));
            }
            if (!endpoint.error().isEmpty() && facts.certificateFault().isEmpty()) {
                return unknown(
                                "the API could not be tested: pveproxy closes connections from all of the node's addresses; add one to ALLOW_FROM in /etc/default/pveproxy (%s), then: systemctl reload pveproxy spiceproxy",
                                settings)
                        .loading(Service.PVEPROXY.reload());
            }
        }
        if (!endpoint.connected()) {
            return fail(
                            "cannot connect to port %d on %s: %s",
                            port, endpoint.requestAddress().orElse("?"), errorOrTimeout(endpoint))
                    .comparedOn("no-connection", port, endpoint.requestAddress().orElse(""))
                    .expected("a response over TLS")
                    .actual("no TCP connection")
                    .evidence(evidence)
                    .remedy(UNKNOWN_CAUSE);
        }
        Optional<String> cause = endpoint.chain().isEmpty() ? facts.certificateFault() : Optional.empty();
        return fail(
                        endpoint.chain().isEmpty()
                                ? "port %d accepts connections, but the TLS handshake does not complete: %s"
                                : "port %d completes the TLS handshake, but did not respond to an HTTP request: %s",
                        port,
                        cause.orElseGet(() -> errorOrTimeout(endpoint)))
                .comparedOn(endpoint.chain().isEmpty() ? "no-handshake" : "no-response", port)
                .expected("HTTP 200 for the list of realms, which requires no login")
                .actual(endpoint.chain().isEmpty() ? "no TLS handshake" : "no HTTP response")
                .evidence(evidence)
                .remedy(cause.isPresent() ? facts.disk().orThrow().repairServed() : UNKNOWN_CAUSE);
    }

    /** pveproxy has responded with this status, for which it does not need pvedaemon. */
    private static Verdict daemonResponse(Facts facts, int port, String status, List<String> evidence) {
        if (facts.daemon() instanceof Reading.Unknown<ApiDaemon>(var why)) {
            return unknown("pvedaemon could not be tested: %s", why);
        }
        Optional<String> fault = facts.daemon().orThrow().fault();
        if (fault.isPresent()) {
            return fail("%s, so logins and changes through the API fail", fault.get())
                    .comparedOn("no-daemon-response")
                    .expected("HTTP 200 from pvedaemon for the list of realms, which requires no login")
                    .actual(fault.get())
                    .evidence(evidence)
                    .remedy(HUNG_DAEMON);
        }
        return pass("pveproxy responds on port %d over TLS (%s)", port, status)
                .evidence(
                        "HTTP " + status,
                        "curl -ki https://%s:%d/api2/json/access/domains"
                                .formatted(facts.endpoint().host(), port))
                .evidence(
                        "pvedaemon responds",
                        "curl -i http://%s/api2/json/access/domains".formatted(ApiDaemon.ADDRESS));
    }

    private static String errorOrTimeout(ApiEndpoint endpoint) {
        return endpoint.error().isEmpty() ? "no response within the time limit" : endpoint.error();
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
        return Stream.concat(
                facts.services().values().stream()
                        .filter(service -> SERVICES.contains(service.id()))
                        .map(service -> FaultId.of(
                                "service",
                                service.id(),
                                service.isCrashLooping() ? "crash-loop" : service.active(),
                                service.unitFile())),
                Stream.of(FaultId.of("settings", facts.endpoint().settings())));
    }
}
