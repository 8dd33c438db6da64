package holdfast.checks.pveproxy;

import holdfast.model.proxmox.CertificateKeys.State;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.model.proxmox.Reissue;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fix that starts the services behind the API. It does not try to repair a running service that fails to respond.
 */
final class ServicesFix {

    /** pveproxy first runs "pvecm updatecerts", which waits 80 s for quorum. The measured start time was 93 s. */
    private static final Duration START = Duration.ofMinutes(2);

    private static final Duration SETTLE = Duration.ofSeconds(100);

    private ServicesFix() {}

    /** Returns the fix for the stopped services. */
    static Remedy of(Listening.Facts facts, int port) {
        if (!facts.otherProcesses().isEmpty()) {
            return portInUse(facts.otherProcesses(), port);
        }
        List<Change> changes = new ArrayList<>();
        boolean startsProxy = false;
        // pveproxy forwards privileged requests to pvedaemon.
        for (String id : List.of("pvedaemon.service", "pveproxy.service")) {
            ServiceState service = facts.services().get(id);
            if (service == null) {
                continue;
            }
            Optional<Remedy> refusal = refusal(id, service, facts);
            if (refusal.isPresent()) {
                return refusal.get();
            }
            if (!service.isActive()) {
                changes.add(service.unit(id).start(START));
                startsProxy |= id.equals("pveproxy.service");
            }
        }
        if (startsProxy && facts.disk().matches(ServicesFix::startReplacesAuthority)) {
            return Reissue.authorityKeyRefused(facts.disk().orThrow()).orElseThrow();
        }
        if (facts.endpoint().chain().isEmpty() && facts.certificateFault().isPresent()) {
            switch (facts.disk().orThrow().repairServed()) {
                case Remedy.Steps repair -> changes.addAll(0, repair.changes());
                case Remedy.Refused refused -> {
                    return refused.then(Remedy.steps(changes.toArray(Change[]::new)));
                }
            }
        }
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new)).settlingWithin(SETTLE);
        return startsProxy && !facts.standalone()
                ? steps.noting(
                        "pveproxy waits for quorum when it starts, which takes up to 93 seconds if there is none")
                : steps;
    }

    private static Optional<Remedy> refusal(String id, ServiceState service, Listening.Facts facts) {
        String name = id.replace(".service", "");
        if (service.load().equals("not-found")) {
            return Optional.of(Remedy.refused(
                    "%s does not exist on this node: its package is missing or damaged".formatted(id),
                    "dpkg -V pve-manager",
                    "apt install --reinstall pve-manager"));
        }
        if (service.isCrashLooping()) {
            return Optional.of(
                    Remedy.refused(
                            "%s keeps crashing, so starting it again would not help".formatted(name),
                            "journalctl -u %s -n 50".formatted(name),
                            "check for the usual causes: an invalid value in /etc/default/pveproxy, or /etc/pve not being mounted"));
        }
        if (service.unit(id).isChanging()) {
            String delay = facts.inCluster(", which takes 93 seconds without quorum");
            return Optional.of(Remedy.refused(
                    "%s is currently %s%s".formatted(name, service.active(), delay), "scan again in two minutes"));
        }
        return Optional.empty();
    }

    /** "pvecm updatecerts" overwrites the certificate of a CA that has no key. */
    private static boolean startReplacesAuthority(NodeCertificates disk) {
        return disk.files().authority().isKnown() && disk.keys().authority().is(State.MISSING);
    }

    static Remedy portInUse(List<String> holders, int port) {
        return Remedy.refused(
                "port %d is in use by %s, and holdfast never stops a program that it did not start"
                        .formatted(port, String.join(", ", holders)),
                "identify the program and check whether it is needed: ss -ltnp 'sport = :%d'".formatted(port),
                Advice.onNode("stop the program or move it to another port, then run", "systemctl restart pveproxy")
                        .loading(Service.PVEPROXY.restart()));
    }
}
