package holdfast.checks.ha;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.HighAvailability;
import holdfast.remote.probe.Probe;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Checks that maintenance or a failure has left nothing behind in HA. */
@CheckInfo(
        id = "ha.state",
        since = 2,
        title = "HA is armed, with no failed resource and no node in maintenance",
        problem = "An HA resource is in error or frozen, HA is disarmed, or a node is in maintenance mode",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "Proxmox VE Administration Guide, High Availability, Error Recovery",
            "Proxmox VE Administration Guide, High Availability, Node Maintenance"
        },
        headlines = {
            @Headline(subject = "resource-state \\S+ error", text = "An HA resource is in error"),
            @Headline(subject = "resource-state \\S+ freeze", text = "An HA resource is frozen"),
            @Headline(subject = "resource-state", text = "An HA resource is waiting for its recovery"),
            @Headline(subject = "disarmed", text = "HA is disarmed"),
            @Headline(subject = "maintenance", text = "A node is in maintenance mode")
        })
public final class State implements Check.OfCluster<HaStatus> {

    private static final Probe<HaStatus> PROBE = Probe.both(ClusterFiles.PROBE, new Probe.Now(), (files, _) -> {
        HighAvailability ha = files.highAvailability().orThrow();
        return new HaStatus(
                ha,
                ha.services().stream().map(HighAvailability.Service::id).collect(Collectors.toSet()),
                files.now().orThrow());
    });

    @Override
    public Probe<HaStatus> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<HaStatus>> members, Policy policy) {
        // A member without quorum reports an outdated status.
        return Member.known(members).values().stream()
                .max(Comparator.comparingLong(status -> status.ha().timestamp()))
                .map(State::evaluate)
                .orElseGet(() -> Member.unread(members).orElseThrow());
    }

    private static Verdict evaluate(HaStatus status) {
        HighAvailability ha = status.ha();
        Faults faults = new Faults();
        status.faults().stream()
                .filter(fault -> fault.id().key().matches("disarmed|resource-state"))
                .forEach(fault -> faults.add(fault.id(), fault.text(), fault.advice()));
        ha.nodes().keySet().stream()
                .filter(ha::inMaintenance)
                .forEach(node -> faults.add(
                        FaultId.of("maintenance", node),
                        node + " is in maintenance mode",
                        "when the work is done: ha-manager crm-command node-maintenance disable " + Shell.quote(node)));
        return faults.failure("HA is armed, no resource is in error or frozen, and no node is in maintenance mode")
                .orElseGet(() -> {
                    if (!status.unrecognized().isEmpty()) {
                        return Verdict.unrecognized(status.unrecognized());
                    }
                    if (ha.services().isEmpty()) {
                        return Verdict.nothingToExamine("HA manages no guests");
                    }
                    return status.isStale(ha.timestamp())
                            ? Verdict.unknown("the HA status is outdated, because no HA manager (CRM) is active")
                            : Verdict.pass(
                                            "HA is armed, with %s and no node in maintenance mode",
                                            Plural.count(ha.services().size(), "healthy resource"))
                                    .evidence(
                                            "resources",
                                            ha.services().stream()
                                                    .map(service -> service.id() + " " + service.state())
                                                    .toList(),
                                            "ha-manager status");
                });
    }
}
