package holdfast.maintenance;

import holdfast.node.NodeException;
import holdfast.proxmox.HighAvailability;
import holdfast.text.Shell;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides whether a node may be taken down, and what happens to each of its guests. Changes nothing. */
record Gate(Operations operations, MaintenanceRequest request) {

    static final String BOOTS = "host.boots";
    private static final String MEMBER_LOGIN = "cluster.member-login";
    static final String RUNNING = "updates.running";

    /** Returns the plan to show before a run. Tasks are not considered, because the run waits for them. */
    NodePlan preview(MaintainedNode node) throws InterruptedException {
        try {
            Optional<String> holder = operations.lockHolder(node);
            if (holder.isPresent()) {
                return NodePlan.refused(node, holder.get());
            }
            NodePlan plan = plan(node, request.upgrade() ? operations.simulate(node.name(), true) : List.of());
            return plan.hasWork() ? plan.refusing(unready(node)) : plan;
        } catch (NodeException e) {
            return NodePlan.refused(node, e.why());
        }
    }

    /** Returns the reasons against taking the node down that can disappear without the operator. */
    List<String> unready(MaintainedNode node) throws NodeException, InterruptedException {
        ClusterStatus cluster = operations.cluster(node);
        List<String> reasons = new ArrayList<>(cluster.faults());
        NodeStatus status = operations.status(node.name());
        reasons.addAll(status.notUp());
        reasons.addAll(status.neededElsewhere());
        reasons.addAll(cluster.haActivity());
        return reasons.isEmpty() ? operations.obstacles(node) : reasons;
    }

    NodePlan plan(MaintainedNode node, List<PackageChange> packages) throws NodeException, InterruptedException {
        NodeStatus status = operations.status(node.name());
        List<OpenFinding> findings = readiness(node);
        Optional<String> reboot = rebootReason(status, findings);
        if (packages.isEmpty() && reboot.isEmpty() && request.command().isEmpty()) {
            return new NodePlan(node, List.of(), packages, reboot, List.of(), List.of(), false, false);
        }
        ClusterStatus cluster = operations.cluster(node);
        List<GuestMove> guests = GuestMove.of(cluster);
        List<String> refusals = new ArrayList<>();
        if (status.isController()) {
            refusals.add(
                    "holdfast is running on this node; run it on a machine outside the cluster, or exclude the node with --limit");
        }
        for (GuestMove move : guests) {
            if (move.interrupts() && status.controllerGuests().contains(move.guest())) {
                refusals.add(
                        "holdfast is running in %s, which would be shut down; run it on a machine outside the cluster"
                                .formatted(move.guest()));
            } else {
                move.refusal(request).ifPresent(refusals::add);
            }
        }
        refusals.addAll(haRefusals(node, cluster.ha()));
        boolean mayReboot = request.reboot() != MaintenanceRequest.Reboot.NEVER
                || request.command().isPresent();
        findings.stream()
                .filter(finding -> finding.check().equals(MEMBER_LOGIN)
                        || (mayReboot && finding.check().equals(BOOTS)))
                .forEach(finding -> refusals.add(finding.describe()));
        packages.forEach(change -> change.refusal().ifPresent(refusals::add));
        return new NodePlan(
                node,
                guests,
                packages,
                reboot,
                osds(status.cephDaemons()),
                refusals,
                status.quorumServer().isPresent(),
                true);
    }

    List<OpenFinding> readiness(MaintainedNode node) throws NodeException, InterruptedException {
        return operations.scan(node, Set.of(BOOTS, MEMBER_LOGIN, RUNNING)::contains);
    }

    /** If it is unknown whether the installed versions are running, a reboot is the only way to be sure. */
    Optional<String> rebootReason(NodeStatus status, List<OpenFinding> findings) {
        return switch (request.reboot()) {
            case NEVER -> Optional.empty();
            case ALWAYS -> Optional.of("--reboot always");
            case IF_NEEDED ->
                findings.stream()
                        .filter(finding -> finding.check().equals(RUNNING))
                        .map(finding -> finding.failed() ? finding.message() : finding.describe())
                        .findFirst()
                        .or(() -> status.rebootRequested()
                                ? Optional.of("/run/reboot-required exists")
                                : Optional.empty());
        };
    }

    static List<String> osds(Collection<String> daemons) {
        return daemons.stream()
                .filter(daemon -> daemon.matches("osd\\.\\d+"))
                .sorted()
                .toList();
    }

    private static List<String> haRefusals(MaintainedNode node, HighAvailability ha) {
        if (ha.disarmed() && !ha.services().isEmpty()) {
            return List.of("HA is disarmed and moves no guests; arm it first: ha-manager crm-command arm-ha");
        }
        return ha.on(node.member()).stream()
                .filter(service -> service.state().equals("error"))
                .map(service ->
                        "HA resource %s is in state error, so HA will not move it; disable it first: ha-manager set %s --state disabled"
                                .formatted(service.id(), Shell.word(service.id())))
                .toList();
    }
}
