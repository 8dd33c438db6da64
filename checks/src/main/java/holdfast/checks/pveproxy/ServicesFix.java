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

    /** In the order of their start: pveproxy forwards privileged requests to pvedaemon. */
    private static final List<String> UNITS = List.of("pvedaemon.service", "pveproxy.service");

    private ServicesFix() {}

    /** Returns the fix for the stopped services. */
    static Remedy of(Listening.Facts facts, int port) {
        if (!facts.otherProcesses().isEmpty()) {
            return portInUse(facts, port);
        }
        List<Change> changes = new ArrayList<>();
        boolean startsProxy = false;
        for (String id : UNITS) {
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
        boolean needsCertificate =
                facts.endpoint().chain().isEmpty() && facts.certificateFault().isPresent();
        if (needsCertificate) {
            switch (facts.disk().orThrow().repairServed()) {
                case Remedy.Steps repair -> changes.addAll(0, repair.changes());
                case Remedy.Refused refused -> {
                    return refused.then(Remedy.steps(changes.toArray(Change[]::new)));
                }
            }
        }
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new)).settlingWithin(SETTLE);
        if (!needsCertificate && down(facts).stream().allMatch(ServicesFix::needsOnlyRestart)) {
            steps = steps.advising(List.of(restart(facts)));
        }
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
                    "apt install --reinstall pve-manager",
                    "then start the service: systemctl enable --now " + name));
        }
        if (service.isCrashLooping()) {
            return Optional.of(endingWithRestart(
                    "systemd is already restarting %s, so another start would not help".formatted(name),
                    List.of("find the error, and remove its cause: journalctl -u %s -n 50".formatted(name)),
                    facts));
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

    static Remedy portInUse(Listening.Facts facts, int port) {
        return endingWithRestart(
                "port %d is in use by %s, and holdfast never stops a program that it did not start"
                        .formatted(port, String.join(", ", facts.otherProcesses())),
                List.of(
                        "show the program's service, and check whether it is needed: systemctl status $(fuser %d/tcp)"
                                .formatted(port),
                        "stop that service until you have given it another port: systemctl disable --now SERVICE",
                        "if the program was started in a shell, end it instead: fuser -k -TERM %d/tcp".formatted(port)),
                facts);
    }

    /** Refuses a start that would fail. */
    static Remedy after(ApiCause cause, Listening.Facts facts) {
        return endingWithRestart(cause.reason(), cause.repair(), facts);
    }

    private static Remedy endingWithRestart(String reason, List<CharSequence> repair, Listening.Facts facts) {
        if (toRestart(facts).contains("pveproxy") && facts.disk().matches(ServicesFix::startReplacesAuthority)) {
            return Reissue.authorityKeyRefused(facts.disk().orThrow()).orElseThrow();
        }
        List<CharSequence> steps = new ArrayList<>(repair);
        steps.add(restart(facts).prefixed("then "));
        return new Remedy.Refused(reason, steps, Optional.empty());
    }

    /** Without reset-failed, systemd refuses to start a unit that has reached its start limit. */
    private static Advice restart(Listening.Facts facts) {
        List<String> names = toRestart(facts);
        Advice restart = Advice.onNode(
                "restart " + String.join(" and ", names),
                "systemctl reset-failed %1$s; systemctl restart %1$s".formatted(String.join(" ", names)));
        return names.contains("pveproxy") ? restart.loading(Service.PVEPROXY.restart()) : restart;
    }

    /** A running pvedaemon is never among them, because its restart ends tasks and consoles. */
    private static List<String> toRestart(Listening.Facts facts) {
        List<String> down = down(facts).stream().map(ServiceState::id).toList();
        if (!down.contains("pvedaemon.service")) {
            return List.of("pveproxy");
        }
        boolean proxyWorks = !down.contains("pveproxy.service")
                && facts.endpoint().status().isPresent()
                && facts.endpoint().foreign().isEmpty();
        return proxyWorks ? List.of("pvedaemon") : List.of("pvedaemon", "pveproxy");
    }

    private static List<ServiceState> down(Listening.Facts facts) {
        return facts.services().values().stream()
                .filter(service -> UNITS.contains(service.id()))
                .filter(service -> !service.isActive() || service.isCrashLooping())
                .toList();
    }

    private static boolean needsOnlyRestart(ServiceState service) {
        return service.isFailed() && service.unitFile().equals("enabled");
    }
}
