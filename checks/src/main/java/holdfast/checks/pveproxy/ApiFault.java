package holdfast.checks.pveproxy;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.Verdict;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A reason why {@link Listening} fails. */
sealed interface ApiFault {

    String LIST_OF_REALMS = "HTTP 200 for the list of realms, which requires no login";

    Remedy HUNG_DAEMON = Remedy.refused(
            "restarting pvedaemon ends its running tasks and consoles, and does not help if it waits for a storage",
            "journalctl -u pvedaemon -n 50",
            "check that /etc/pve and the storages respond: timeout 5 ls /etc/pve && timeout 30 pvesm status",
            "then: systemctl restart pvedaemon");

    /** The test fails while /etc/pve hangs. Without that key, the start of pveproxy would replace the cluster's CA. */
    Advice RESTART = Advice.onNode(
                    "if that shows no cause, restart pveproxy, which ends open consoles; on a member without quorum, that takes 93 seconds",
                    "timeout 5 test -e /etc/pve/priv/pve-root-ca.key && systemctl restart pveproxy")
            .loading(Service.PVEPROXY.restart());

    Remedy UNKNOWN_CAUSE = unknownCause("check that /etc/pve is available: timeout 5 ls /etc/pve");

    /** Returns the failure without evidence, which is the same for all faults. */
    Verdict.Fail failure(Listening.Facts facts, int port);

    /** pveproxy or pvedaemon is stopped, has failed, or keeps restarting. */
    record ServiceDown(ServiceState service) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            Optional<String> otherProgram = facts.endpoint().foreign();
            String portNote = otherProgram
                    .map(name -> "; port %d is in use by %s".formatted(port, name))
                    .orElse("");
            return fail("%s%s", text(), portNote)
                    .comparedOn(service.hasCrashedRepeatedly() ? "crash-loop" : "service-inactive", service.id())
                    .comparedOn("other-program", otherProgram.stream().toList())
                    .expected("pveproxy and pvedaemon active")
                    .actual(service.describe())
                    .remedy(ServicesFix.of(facts, port));
        }

        private String text() {
            String name = service.id().replace(".service", "");
            if (service.isFailed() && service.restarts() > 0) {
                return name + " has failed, and systemd has given up restarting it";
            }
            return service.isCrashLooping() ? name + " keeps restarting" : service.describe();
        }
    }

    record NoListener() implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            String reason = "pveproxy is running but not listening on this port: a restart would hide the cause"
                    + facts.inCluster(", and takes 93 seconds without quorum");
            String checkPort = "check that pveproxy.port in the policy (%d) is correct".formatted(port);
            return fail("nothing listens on port %d although pveproxy is active", port)
                    .comparedOn("no-listener", port)
                    .expected("pveproxy on port %d".formatted(port))
                    .actual("no listener")
                    .remedy(Remedy.refused(reason, "journalctl -u pveproxy -n 50", checkPort, RESTART));
        }
    }

    record OtherProgram(String program) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            return fail("port %d is in use by %s instead of pveproxy", port, program)
                    .comparedOn("other-program", port, program)
                    .expected("pveproxy on port %d".formatted(port))
                    .actual(program)
                    .remedy(ServicesFix.portInUse(facts, port));
        }
    }

    /** pveproxy listens on other addresses than the required ones, which {@code expected} describes. */
    record WrongAddress(List<String> bound, List<String> required, String expected) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            return fail("pveproxy listens on %s instead of %s", String.join(", ", bound), expected)
                    .comparedOn("listen-address", bound)
                    .comparedOn("required-address", required)
                    .expected(expected)
                    .actual(String.join(", ", bound))
                    .remedy(chooseAddress(facts, correction(facts)));
        }

        private List<CharSequence> correction(Listening.Facts facts) {
            Optional<String> configured = Listening.listenIp(facts.endpoint().settings());
            if (configured.isEmpty() && required.isEmpty()) {
                return List.of();
            }
            if (configured.filter(required::contains).isEmpty()) {
                return List.of("otherwise, set LISTEN_IP in %s to %s"
                        .formatted(facts.diagnosis().placeOf("LISTEN_IP"), String.join(" or ", required)));
            }
            return List.of(
                    "if the user www-data cannot read the setting, allow it: chmod a+r " + ApiDiagnosis.SETTINGS);
        }
    }

    record LoopbackOnly(List<String> bound) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            String addresses = String.join(", ", bound);
            String correction =
                    "otherwise, remove LISTEN_IP from %s, or set it to an address that the administrators and all members can reach"
                            .formatted(facts.diagnosis().placeOf("LISTEN_IP"));
            return fail(
                            "pveproxy listens only on %s, so neither clients nor other members can reach the API directly",
                            addresses)
                    .comparedOn("loopback-only", bound)
                    .expected("a non-loopback address")
                    .actual(addresses)
                    .remedy(chooseAddress(facts, List.of(correction)));
        }
    }

    record ServerError(String status) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            return fail("the API returns HTTP %s", status)
                    .comparedOn("http-status", status.substring(0, Math.min(3, status.length())))
                    .expected(LIST_OF_REALMS)
                    .actual(status)
                    .remedy(unknownCause(
                            "list the modules that an add-on has changed: dpkg -V | grep /usr/share/perl5/",
                            "if that lists a file, restore it: apt install --reinstall $(dpkg -S FILE | cut -d: -f1)"));
        }
    }

    record AccessListDeniesAll(List<String> settings) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            return fail("the access list in /etc/default/pveproxy denies every address")
                    .comparedOn("access-list-denies-all", port)
                    .expected("an access list that admits the administrators and the cluster members")
                    .actual(String.join("; ", settings))
                    .advice(
                            "in %s, list the administrators' and the nodes' networks in ALLOW_FROM, with DENY_FROM=\"all\" and POLICY=\"allow\""
                                    .formatted(facts.diagnosis().placeOf("ALLOW_FROM", "DENY_FROM", "POLICY")),
                            ProxyAccess.reload("then load the list"));
        }
    }

    record NoConnection(Optional<String> address) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            return fail("cannot connect to port %d on %s: %s", port, address.orElse("?"), errorOrTimeout(facts))
                    .comparedOn("no-connection", port, address.orElse(""))
                    .expected("a response over TLS")
                    .actual("no TCP connection")
                    .remedy(unknownCause(
                            "look for a rule that blocks the node's own connections, and remove it: iptables-save | grep -w %1$d; nft list ruleset | grep -w %1$d"
                                    .formatted(port)));
        }
    }

    record NoHandshake(Optional<String> certificateFault) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            String cause = certificateFault.orElseGet(() -> errorOrTimeout(facts));
            return fail("port %d accepts connections, but the TLS handshake does not complete: %s", port, cause)
                    .comparedOn("no-handshake", port)
                    .expected(LIST_OF_REALMS)
                    .actual("no TLS handshake")
                    .remedy(
                            certificateFault.isPresent()
                                    ? facts.disk().orThrow().repairServed()
                                    : UNKNOWN_CAUSE);
        }
    }

    record NoResponse() implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            String cause = errorOrTimeout(facts);
            return fail("port %d completes the TLS handshake, but did not respond to an HTTP request: %s", port, cause)
                    .comparedOn("no-response", port)
                    .expected(LIST_OF_REALMS)
                    .actual("no HTTP response")
                    .remedy(UNKNOWN_CAUSE);
        }
    }

    /** pveproxy responds, but pvedaemon does not. */
    record DaemonHangs(String symptom) implements ApiFault {
        @Override
        public Verdict.Fail failure(Listening.Facts facts, int port) {
            return fail("%s, so logins and changes through the API fail", symptom)
                    .comparedOn("no-daemon-response")
                    .expected("HTTP 200 from pvedaemon for the list of realms, which requires no login")
                    .actual(symptom)
                    .remedy(HUNG_DAEMON);
        }
    }

    private static String errorOrTimeout(Listening.Facts facts) {
        String error = facts.endpoint().error();
        return error.isEmpty() ? "no response within the time limit" : error;
    }

    private static Remedy unknownCause(String... search) {
        List<CharSequence> steps = new ArrayList<>(List.of("journalctl -u pveproxy -n 50"));
        steps.addAll(List.of(search));
        steps.add(RESTART);
        return new Remedy.Refused(
                "the services are running but the API does not work, and a restart would hide the cause",
                steps,
                Optional.empty());
    }

    /** @param correction empty if pveproxy only has to load its settings */
    private static Remedy chooseAddress(Listening.Facts facts, List<CharSequence> correction) {
        Optional<ApiCause> missing = facts.missingAddress();
        if (missing.isPresent()) {
            return ServicesFix.after(missing.get(), facts);
        }
        String downtime = facts.inCluster(" (without quorum, the API is down for 93 seconds)");
        List<CharSequence> steps = new ArrayList<>();
        steps.add(PolicyEntry.add(PolicyKeys.PVEPROXY_ADDRESSES, PolicyEntry.Placeholder.ADDRESS)
                .step("if the address is intended, as behind a reverse proxy, list it in the policy"));
        steps.addAll(correction);
        steps.add(
                facts.certificateFault().isPresent()
                        ? "before you restart pveproxy, fix its certificate: see certificate.expiry"
                        : Advice.onNode(
                                        "restart pveproxy, because a reload keeps its address" + downtime,
                                        "systemctl restart pveproxy")
                                .loading(Service.PVEPROXY.restart()));
        return new Remedy.Refused(
                "an administrator must choose the API's listen address: changing it requires a restart, and clients and members may depend on it",
                steps,
                Optional.empty());
    }
}
